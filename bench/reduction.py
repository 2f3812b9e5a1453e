"""`python -m bench.reduction [NAME…]`: the time and memory of `quorate check --engine reduced` on large instances.

Each time is that of a whole command with one thread, which loads the spec and compiles its model. The last line
compares the wall times of two threads and one.
"""

import re
import tempfile
from dataclasses import dataclass
from pathlib import Path

import click

from bench.measure import Finished, python, run
from tests.mutants import load_mutant

ROOT = Path(__file__).parent.parent
AT_LENGTH = (
    "timeouts <= 2; crashes <= 1; "
    "check ElectionSafety, LeaderAppendOnly, LogMatching, TermsNeverDecrease, OneVoteInATerm, VoteIsKept, "
    "CommitIndexIncreases, EntryOfALaterTermIsCommitted, LeaderStepsDown"
)


@dataclass(frozen=True)
class Case:
    """An instance of a spec or mutant, with its lines separated by `;`.

    Without a `check` line, it checks all invariants and step properties. Orders have one more element than terms or
    entries, which is `zero`.
    """

    name: str
    file: str
    lines: str

    def text(self) -> str:
        path = ROOT / self.file
        text = load_mutant(path).source.text if path.suffix == ".mutant" else path.read_text(encoding="utf-8")
        lines = [*self.lines.split("; "), "engine reduced"]
        if "check " not in self.lines:
            lines.append("check " + ", ".join(re.findall(r"^(?:invariant|step) (\w+)", text, re.MULTILINE)))
        return "\n    ".join([f"{text}\ninstance measured", *lines]) + "\n"


RAFT, FIGURE_8 = "specs/raft.spec", "tests/mutants/raft_commits_entry_of_older_term.mutant"
CASES = (
    Case("raft-3-2-1", RAFT, f"Server = 3; Value = 1; Term = 3; Index = 2; {AT_LENGTH}"),
    Case("raft-5-2-1", RAFT, "Server = 5; Value = 1; Term = 3; Index = 2"),
    Case("raft-3-3-2", RAFT, "Server = 3; Value = 1; Term = 4; Index = 3"),
    Case("raft-3-4-2", RAFT, "Server = 3; Value = 1; Term = 5; Index = 3"),
    Case("figure-8", FIGURE_8, "Server = 3; Value = 1; Term = 5; Index = 2; expect violated LeaderCompleteness; "
         "check LeaderCompleteness; allow unchecked errors"),
    Case("paxos-5-4-2", "specs/paxos_proposers.spec", "Acceptor = 5; Ballot = 4; Value = 2"),
    Case("zab-5-2-1", "specs/zab.spec", "Server = 5; Value = 1; Epoch = 3; Index = 2; timeouts <= 0; crashes <= 1"),
    Case("dbft-4-3-2", "bench/reports/neo_320.spec", "Node = 4; View = 3; Block = 2; f = 1; faulty = 1 of Node; "
         "primary = [0 -> n0, 1 -> n1, 2 -> n2]; fixed = true; allow deadlock"),
)  # fmt: skip
SMALLEST = Case("smallest", "specs/paxos_proposers.spec", "Acceptor = 1; Ballot = 1; Value = 1")


def check(cache: Path, *arguments: str) -> Finished:
    return run([*python(ROOT, cache), "-m", "quorate", "check", "-q", *arguments], ROOT)


def measured(case: Case, directory: Path, threads: int = 1) -> Finished:
    path = directory / f"{case.name}.spec"
    path.write_text(case.text(), encoding="utf-8")
    return check(directory / "cache", str(path), "-i", "measured", "--jobs", str(threads), "--memory", "2G")


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice([case.name for case in CASES]))
def main(names: tuple[str, ...]) -> None:
    cases = [case for case in CASES if not names or case.name in names]
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        measured(SMALLEST, directory)  # compiles the search, which happens once for each installation
        print(f"{'instance':12} {'reduced states':>14} {'CPU s':>7} {'MB':>6}")
        for case in cases:
            done = measured(case, directory)
            states = "".join(re.findall(r"([\d,]+) reduced states", done.output)[:1])
            print(f"{case.name:12} {states:>14} {done.cpu:7.1f} {done.memory >> 20:6}", flush=True)
        case = cases[-1]
        one, two = (measured(case, directory, threads).wall for threads in (1, 2))
        print(f"\n{case.name}: {one:.1f} s with one thread, {two:.1f} s with two: {two / one:.2f}")


if __name__ == "__main__":
    main()
