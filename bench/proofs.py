"""`python -m bench.proofs`: the CPU time of proofs, compared with another checkout of Quorate and with mypyvy.

Times are those of whole commands, with their solver processes. The compared commands run in turn. The solver's steps do
not depend on the machine's load.
"""

import os
import re
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from shutil import copytree
from statistics import median
from tempfile import TemporaryDirectory
from typing import NamedTuple

import click

from bench.measure import Failed, baseline_option, package, python, run

ROOT = Path(__file__).parent.parent
RELATIONAL = ROOT / "bench" / "relational"

MYPYVY_EXAMPLES = {
    "paxos": "paxos_epr",
    "flexible_paxos": "flexible_paxos_epr",
    "sharded_store": "sharded_kv",
    "ring_election": "ring_leader_election",
    "learning_switch": "learning_switch_forall",
}
"""For each spec in `RELATIONAL`, the example of mypyvy that describes the same protocol."""

RAFT_EDITS = {
    "unchanged": ("", ""),
    "guard of advance_commit edited": ("mode == leader and commit < n", "mode == leader and commit < n and n <= last"),
    "guard of RequestVote edited": ("require m.from != self", "require m.from != self and m.term != zero"),
}
"""Replacements in `raft.spec`. It is proved again after each, with the cache of the earlier proofs."""

LARGEST = ("raft_membership", "raft_joint_consensus", "raft_complete", "real/raft_etcd", "zab_sync")
"""The proofs that `--relative` measures by default."""


class Cost(NamedTuple):
    """CPU seconds, the solver's steps, and the steps of failed queries. Only this checkout's steps are counted."""

    seconds: float = 0.0
    steps: float = 0
    wasted: float = 0


def medians(costs: Iterable[Cost]) -> Cost:
    return Cost(*map(median, zip(*costs, strict=True)))


def total(costs: Iterable[Cost]) -> Cost:
    return Cost(*map(sum, zip(*costs, strict=True)))


def proof(checkout: Path, spec: Path, cache: str, *options: str, steps: bool = True) -> Cost:
    """The cost at which the Quorate of a checkout proves a spec. Raises Failed if it does not.

    To count the `steps`, it ignores a cached verdict.
    """
    command = [*python(checkout, cache), "-m", package(checkout).name, "prove", str(spec), *options]
    if checkout != ROOT or not steps:
        return Cost(run(command, checkout).cpu)
    finished = run([*command, "--profile"], checkout)
    (counts,) = re.findall(r"solver steps: (\d+) of which (\d+)", finished.output.replace(",", ""))
    return Cost(finished.cpu, *map(int, counts))


def from_empty_cache(checkout: Path, name: str, edits: Iterable[tuple[str, str]] = ()) -> list[Cost]:
    """The cost of the first proof of a spec of the checkout, and of the proof after each edit."""
    with TemporaryDirectory() as cache, TemporaryDirectory() as directory:
        spec = Path(copytree(checkout / "specs", Path(directory) / "specs")) / f"{name}.spec"
        costs = [proof(checkout, spec, cache)]
        for old, new in edits:
            text = spec.read_text(encoding="utf-8")
            if old not in text:
                raise Failed(f"{spec.name} does not contain `{old}`")
            if old == new:
                proof(checkout, spec, cache, steps=False)  # stores the verdict
            spec.write_text(text.replace(old, new), encoding="utf-8")
            costs.append(proof(checkout, spec, cache, steps=old != new))
        return costs


def row(name: str, ours: Cost, other: Cost) -> None:
    """Print a row of a table. `other` is zero if there is nothing to compare with."""
    compared = f"{other.seconds:.2f} | {ours.seconds / other.seconds:.3f}" if other.seconds else "- | -"
    click.echo(f"| {name} | {ours.steps:,.0f} | {ours.wasted:,.0f} | {ours.seconds:.2f} | {compared} |")


def head(other: str) -> None:
    click.echo(f"\n| spec | solver steps | in failed queries | CPU s | {other}, CPU s | ratio |\n|---|" + "--:|" * 5)


def compare_with_baseline(names: Sequence[str], baseline: Path | None, runs: int) -> None:
    head("baseline from an empty cache")
    totals = []
    for name in names:
        edits = RAFT_EDITS if name == "raft" else {}
        samples = [
            (from_empty_cache(baseline, name) if baseline else [Cost()]) + from_empty_cache(ROOT, name, edits.values())
            for _ in range(runs)
        ]
        before, first, *later = map(medians, zip(*samples, strict=True))
        row(name, first, before)
        for edit, cost in zip(edits, later, strict=True):
            row(f"{name}, {edit}", cost, before)
        totals.append((first, before))
    row("all first proofs", *map(total, zip(*totals, strict=True)))


def compare_with_raft(names: Sequence[str], runs: int) -> None:
    """Ratios to the proof of `raft.spec` depend less on the machine and its load than seconds do."""
    head("raft")
    samples = [[from_empty_cache(ROOT, name)[0] for name in ("raft", *names)] for _ in range(runs)]
    raft, *others = map(medians, zip(*samples, strict=True))
    for name, cost in zip(names, others, strict=True):
        row(name, cost, raft)


def try_seeds(names: Sequence[str], seeds: int) -> None:
    """Prove each spec with each seed, from an empty cache. Raises Failed at the end if a proof did not succeed."""
    click.echo("\n| spec | median CPU s | most CPU s | seeds that failed |\n|---|--:|--:|---|")
    failures = 0
    for name in names:
        samples = {seed: _with_seed(name, seed) for seed in range(seeds)}
        times = [seconds for seconds in samples.values() if seconds is not None] or [0.0]
        failed = [str(seed) for seed, seconds in samples.items() if seconds is None]
        click.echo(f"| {name} | {median(times):.2f} | {max(times):.2f} | {', '.join(failed)} |")
        failures += len(failed)
    if failures:
        raise Failed(f"{failures} of {len(names) * seeds} proofs did not succeed")


def _with_seed(name: str, seed: int) -> float | None:
    with TemporaryDirectory() as cache, suppress(Failed):
        return proof(ROOT, ROOT / "specs" / f"{name}.spec", cache, "--seed", str(seed)).seconds
    return None


def compare_with_mypyvy(checkout: Path, runs: int) -> None:
    """The first run does not count, because both tools store the tables of their parsers in it."""
    head("mypyvy")
    for name, example in MYPYVY_EXAMPLES.items():
        with TemporaryDirectory() as cache:
            spec = RELATIONAL / f"{name}.spec"
            samples = [(proof(ROOT, spec, cache, "--no-cache"), _mypyvy(checkout, example)) for _ in range(runs + 1)]
        row(name, *map(medians, zip(*samples[1:], strict=True)))


def _mypyvy(checkout: Path, example: str) -> Cost:
    finished = run([sys.executable, "src/mypyvy.py", "verify", f"examples/{example}.pyv"], checkout)
    if "all ok!" not in finished.output:
        raise Failed(f"mypyvy did not prove {example}")
    return Cost(finished.cpu)


def _with_proofs(checkout: Path) -> Iterator[str]:
    for path in sorted((checkout / "specs").rglob("*.spec")):
        if re.search(r"^(lemma|proof) ", path.read_text(encoding="utf-8"), re.MULTILINE):
            yield str(path.relative_to(checkout / "specs").with_suffix(""))


@click.command()
@click.argument("names", nargs=-1)
@click.option("--all", "everything", is_flag=True, help="Prove all specs with lemmas (of the baseline, if given).")
@baseline_option()
@click.option("--runs", type=click.IntRange(1), default=3, help="Print the medians of this many runs.")
@click.option("--seeds", type=click.IntRange(1), help="Compare this many seeds of the solver instead.")
@click.option("--relative", is_flag=True, help="Compare with the proof of raft instead (default: the largest proofs).")
def main(
    names: Sequence[str], everything: bool, baseline: Path | None, runs: int, seeds: int | None, relative: bool
) -> None:
    """Measure the proofs of the specs NAMES (default: paxos, raft, zab). Set MYPYVY to a checkout of mypyvy."""
    usual = LARGEST if relative else ("paxos", "raft", "zab")
    chosen = list(_with_proofs(baseline or ROOT)) if everything else names or usual
    try:
        if seeds:
            try_seeds(chosen, seeds)
            return
        if relative:
            compare_with_raft(chosen, runs)
            return
        compare_with_baseline(chosen, baseline, runs)
        if mypyvy := os.environ.get("MYPYVY"):
            compare_with_mypyvy(Path(mypyvy), runs)
        else:
            click.echo("\nmypyvy is skipped, because MYPYVY is not set")
    except Failed as error:
        raise click.ClickException(str(error)) from None


if __name__ == "__main__":
    main()
