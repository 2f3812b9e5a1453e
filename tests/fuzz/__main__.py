"""`python -m tests.fuzz`: compare all engines on random specs, and write the smallest spec on which they disagree.

The kinds `protocols`, `aggregates`, `bounded` and `guards` test the reduced search, and `hunted` the hunt for liveness.
`mutated` changes the specs of the gallery and the manual. `combined` and `two-states` mix features in one protocol.
A spec of `mappings` refines one in `tests/fuzz/abstract/`; copy that beside it to run it.

The accounts at the end show how often each engine decided each pair of features, and what each check skipped or
excused. A check reports this with `case.decided`, `case.skip` and `case.excuse`. `test_accounts.py` fails for a pair
that an engine never decides, unless `refusals.py` gives the reason.

`planted.py` lists faults that the comparison must find, each with the number of a random spec that shows it.
`--plant NAME --seconds 3600` searches for another one.
"""

import argparse
import signal
import sys
import time
from contextlib import nullcontext
from functools import partial
from pathlib import Path

from tests.fuzz.campaign import CHECKS, KINDS, Campaign
from tests.fuzz.case import Finding
from tests.fuzz.planted import FAULTS, planted
from tests.fuzz.planted_reductions import REDUCTION_FAULTS, planted_reduction
from tests.fuzz.shrink import shrunk
from tests.fuzz.solvers import solving_here


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.fuzz", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="the specs are the same for the same seed")
    parser.add_argument("--seconds", type=float, help="end after this time")
    parser.add_argument("--specs", type=int, help="end after this many specs of each kind")
    parser.add_argument("--first", type=int, default=0, help="the number of the first spec")
    parser.add_argument("--kind", choices=KINDS, help="only specs of this kind; default: one of each for each number")
    parser.add_argument("--check", choices=CHECKS, action="append", default=[], help="only this check, on each spec")
    parser.add_argument("--output", type=Path, default=Path("fuzz.spec"), help="where a failing spec is written")
    parser.add_argument("--tries", type=int, default=300, help="how many smaller versions of it are tried")
    parser.add_argument("--go-on", action="store_true", help="go on after a finding, and look for other kinds")
    plants = {**dict.fromkeys(FAULTS, planted), **dict.fromkeys(REDUCTION_FAULTS, planted_reduction)}
    parser.add_argument("--plant", choices=plants, help="look for this fault, which the checker has meanwhile")
    chosen = parser.parse_args()
    if chosen.seconds is None and chosen.specs is None:
        parser.error("give `--seconds` or `--specs`")
    campaign = Campaign(chosen.seed, chosen.check)
    with solving_here(), plants[chosen.plant](chosen.plant) if chosen.plant else nullcontext():
        run(campaign, chosen)
    print(campaign.table(), file=sys.stderr)
    return 1 if campaign.findings else 0


def run(campaign: Campaign, chosen: argparse.Namespace) -> None:
    """Compare one spec after the other. Ctrl-C and SIGTERM end this after the current spec."""
    signals: list[int] = []
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda received, _: signals.append(received))
    end = float("inf") if chosen.seconds is None else time.monotonic() + chosen.seconds
    last = sys.maxsize if chosen.specs is None else chosen.first + chosen.specs
    told = time.monotonic()
    kinds = [chosen.kind] if chosen.kind else KINDS
    for number, kind in ((number, kind) for number in range(chosen.first, last) for kind in kinds):
        if signals or time.monotonic() >= end:
            break
        found = campaign.compare(number, kind)
        if found is not None:
            path = chosen.output
            if chosen.go_on:
                path = path.with_stem(f"{path.stem}-{len(campaign.findings)}")
            which = f"{kind} spec {number} of seed {chosen.seed}"
            path.write_text(report(campaign, which, *found, chosen.tries), encoding="utf-8")
            print(f"{which}: {found[0].said}\nwritten to {path}", file=sys.stderr)
            if not chosen.go_on:
                break
        if time.monotonic() - told > 10:
            told = time.monotonic()
            print(campaign.progress(), file=sys.stderr)


def report(campaign: Campaign, which: str, finding: Finding, text: str, tries: int) -> str:
    """The smallest spec with the same disagreement, and a comment that describes it."""
    small = shrunk(text, partial(campaign.still, finding), tries)
    said = (campaign.examine(small, finding.check) or finding).said
    comment = f"{which.capitalize()}, made smaller.\n{said}"
    return "".join(f"# {line}\n" for line in comment.splitlines()) + small


if __name__ == "__main__":
    sys.exit(main())
