"""`python -m bench.inference`: how often `quorate infer` finds the lemmas that a spec lacks.

Each case is a whole command with one solver process and an empty cache.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from shutil import copytree
from tempfile import TemporaryDirectory

import click
from quorate.infer.text.patch import Premises, make_patch
from quorate.language import ir
from quorate.language.load import load

from bench.measure import Failed, baseline_option, python, run, time_limit
from bench.proofs import from_empty_cache

ROOT = Path(__file__).parent.parent
SPECS, PROTOCOLS, EDITS = ROOT / "specs", ROOT / "bench" / "protocols", ROOT / "bench" / "edits"
DESIGNS = ROOT / "bench" / "designs"

LARGE = ("paxos", "raft", "viewstamped_replication", "zab")
DRAWN, SEED = 60, 1

SAFETY = ("ElectionSafety", "LogMatching", "LeaderCompleteness", "StateMachineSafety")
INSIGHTS = ("AckedIsKept", "VoterAsksForIt", "LaterLeaderHasIt", "LaterLeadersHaveIt", "CommitIsCommitted")
RAFT_PARTS = ("election", "matching", "no_helpers", "insights", "four")


@dataclass(frozen=True)
class Case:
    """A spec that is proved in a copy of the gallery, so it can extend those specs. `search`: it lacks lemmas."""

    name: str
    text: str
    search: bool = True
    seed: int = 0


@dataclass(frozen=True)
class Deletion:
    """A spec of the gallery without one lemma, or without all lemmas and all `proof` lines."""

    spec: str
    lemma: str = ""

    def case(self) -> Case:
        return Case(f"{self.spec}, {self.lemma}" if self.lemma else self.spec, self.text())

    def text(self) -> str:
        """The spec without comments. No `proof` names a deleted lemma."""
        spec = _loaded(self.spec)
        gone = [self.lemma] if self.lemma else _lemmas(spec)
        lines = [] if self.lemma else [p for p in (*spec.proofs, *spec.step_proofs) if p.name not in gone]
        return _without_comments(make_patch(spec, [], [Premises(p.name, (), p.action) for p in lines], gone).text)


def _without_comments(text: str) -> str:
    return re.sub(r"^ *#.*\n| *#.*", "", text, flags=re.MULTILINE)


def _loaded(name: str) -> ir.Spec:
    return load(SPECS / f"{name}.spec").spec


def _lemmas(spec: ir.Spec) -> list[str]:
    return [p.name for p in spec.properties if p.kind == "lemma"]


def drawn() -> list[Deletion]:
    """The draw is in random order, so each part of it is a random sample too."""
    return Random(SEED).sample([Deletion(name, lemma) for name in LARGE for lemma in _lemmas(_loaded(name))], DRAWN)


def gallery() -> Iterator[Deletion]:
    """The specs with lemmas that extend no other."""
    for path in sorted(SPECS.glob("*.spec")):
        spec = _loaded(path.stem)
        if _lemmas(spec) and not spec.bases:
            yield Deletion(path.stem)


def files(directory: Path, names: Sequence[str] = ()) -> list[Case]:
    """The specs of a directory with these names, or else all."""
    paths = [directory / f"{name}.spec" for name in names] or sorted(directory.glob("*.spec"))
    return [Case(path.stem, path.read_text(encoding="utf-8")) for path in paths]


def raft_part(name: str) -> Case:
    """Raft with some of its properties and lemmas."""
    spec = _loaded("raft")
    helpers = {proof.name for proof in spec.proofs}.intersection(_lemmas(spec))
    properties = {
        "election": SAFETY[:1],
        "matching": SAFETY[:2],
        "no_helpers": [claim.name for claim in spec.claims if claim.name not in helpers],
        "insights": SAFETY + INSIGHTS,
        "four": SAFETY,
    }[name]
    text = _reduced(spec.source.text, properties, ghosts=name != "election")
    return Case(name, text, search=name != "no_helpers")


def _reduced(text: str, properties: Sequence[str], ghosts: bool) -> str:
    """The text with only these properties, and without assertions, proofs, instances and what only they mention."""
    kept: list[str] = []
    for declaration in re.split(r"\n(?=\S)", _without_comments(text)):
        match re.findall(r"\w+", declaration):
            case ["invariant" | "lemma" | "step" | "reachable", name, *_] if name not in properties:
                pass
            case ["ghost" | "after", *words] if not ghosts or "assert" in words:
                pass
            case ["proof" | "instance", *_]:
                pass
            case _:
                kept.append(declaration)
    for declaration in kept[::-1]:
        named = re.match(r"(?:define|record) (\w+)", declaration)
        if named and not any(re.search(rf"\b{named[1]}\b", other) for other in kept if other != declaration):
            kept.remove(declaration)
    return "\n".join(kept)


def seconds(case: Case, patience: float) -> float | None:
    """The CPU seconds until the case is proved; None if it is not, or the search takes `patience` elapsed seconds."""
    command = ("infer", "--write", "--time-limit", f"{patience:g}") if case.search else ("prove",)
    options = ("--seed", str(case.seed), "--jobs", "1")
    with TemporaryDirectory() as directory, TemporaryDirectory() as cache:
        path = Path(copytree(SPECS, Path(directory) / "specs")) / "case.spec"
        path.write_text(case.text, encoding="utf-8")
        try:
            return run([*python(ROOT, cache), "-m", "quorate", *command, str(path), *options], ROOT).cpu
        except Failed:
            return None


def table(cases: Iterable[Case], limit: float) -> None:
    click.echo("| case | CPU s |\n|---|--:|")
    proved: list[bool] = []
    for case in cases:
        cpu = seconds(case, limit)
        proved.append(cpu is not None and cpu <= limit)
        click.echo(f"| {case.name} | {'not proved' if cpu is None else round(cpu, 1)} |")
    click.echo(f"\n{sum(proved)} of {len(proved)} are proved within {limit:g} s")


@click.group()
def main() -> None:
    """Measure the search for lemmas."""


def _stems(directory: Path) -> click.Choice[str]:
    return click.Choice(sorted(path.stem for path in directory.glob("*.spec")))


@main.command()
@time_limit(120)
@click.option("--first", type=click.IntRange(1, DRAWN), default=1, help="The first case of the draw to run.")
@click.option("--last", type=click.IntRange(1, DRAWN), default=DRAWN, help="The last case of the draw to run.")
def repair(first: int, last: int, limit: float) -> None:
    """Delete each of 60 lemmas of Paxos, Raft, Viewstamped Replication and Zab alone."""
    table(map(Deletion.case, drawn()[first - 1 : last]), limit)


@main.command()
@time_limit(600)
@click.argument("names", nargs=-1)
def nothing(names: Sequence[str], limit: float) -> None:
    """Delete all lemmas of the specs NAMES (default: all that extend no other)."""
    table(map(Deletion.case, [Deletion(name) for name in names] or gallery()), limit)


@main.command()
@time_limit(60)
@click.argument("names", nargs=-1, type=_stems(PROTOCOLS), metavar="[NAMES]...")
@click.option("--seeds", type=click.IntRange(1), default=1, help="Run each protocol with this many seeds.")
def protocols(names: Sequence[str], seeds: int, limit: float) -> None:
    """Prove the protocols NAMES of bench/protocols (default: all), which have no lemmas."""
    cases = files(PROTOCOLS, names)
    seeded = [replace(case, name=f"{case.name}, seed {seed}", seed=seed) for case in cases for seed in range(seeds)]
    table(seeded if seeds > 1 else cases, limit)


@main.command()
@click.argument("names", nargs=-1, type=_stems(DESIGNS), metavar="[NAMES]...")
@baseline_option("Another checkout of Quorate for the proof of Raft.", ROOT)
def designs(names: Sequence[str], baseline: Path) -> None:
    """Prove the designs NAMES of bench/designs (default: all), each in five times as long as Raft's proof takes."""
    raft = from_empty_cache(baseline, "raft")[0].seconds
    click.echo(f"Raft's proof takes {raft:.1f} CPU s\n")
    table(files(DESIGNS, names), round(5 * raft))


@main.command()
@time_limit(90)
@click.argument("names", nargs=-1, type=_stems(EDITS), metavar="[NAMES]...")
def edits(names: Sequence[str], limit: float) -> None:
    """Repair the proofs of Raft and Zab after the changes NAMES of bench/edits (default: all)."""
    table(files(EDITS, names), limit)


@main.command()
@time_limit(300)
@click.argument("parts", nargs=-1, type=click.Choice(RAFT_PARTS), metavar="[PARTS]...")
def raft(parts: Sequence[str], limit: float) -> None:
    """Prove the PARTS of Raft (default: all).

    \b
    election    election safety, without lemmas or ghost state
    matching    election safety and log matching, with the ghost state
    no_helpers  all properties, with only the inductive lemmas and no search
    insights    the four safety invariants, with the ghost state and the five lemmas that need insight
    four        the same without these lemmas
    """
    table(map(raft_part, parts or RAFT_PARTS), limit)


if __name__ == "__main__":
    main()
