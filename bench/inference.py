"""`python -m bench.inference`: how often `quorate infer` finds the lemmas that a spec lacks.

Each case is a whole command with one solver process and an empty cache. Limits are in CPU seconds.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice
from math import ceil
from pathlib import Path
from random import Random
from shutil import copy, copytree
from tempfile import TemporaryDirectory

import click
from quorate.infer.text.patch import Premises, make_patch
from quorate.language import ir
from quorate.language.load import load, reload
from quorate.language.syntax import tree
from quorate.language.syntax.parser import parse
from quorate.source import SpecError

from bench.measure import Failed, baseline_option, python, run, time_limit
from bench.proofs import from_empty_cache

ROOT = Path(__file__).parent.parent
SPECS, PROTOCOLS, EDITS = ROOT / "specs", ROOT / "bench" / "protocols", ROOT / "bench" / "edits"
DESIGNS = ROOT / "bench" / "designs"

MAX_REMOVED = 3
PATIENCE = 10
"""The elapsed time that a command gets, as a multiple of its CPU time. The machine may be busy."""

SAFETY = ("ElectionSafety", "LogMatching", "LeaderCompleteness", "StateMachineSafety")
INSIGHTS = ("AckedIsKept", "VoterAsksForIt", "LaterLeaderHasIt", "LaterLeadersHaveIt", "CommitIsCommitted")
RAFT_PARTS = ("election", "matching", "no_helpers", "insights", "four")


@dataclass(frozen=True)
class Case:
    """A spec that is proved in a copy of the gallery and of its other `bases`.

    `search`: it lacks lemmas. `without`: the source of clauses that is switched off, if any.
    """

    name: str
    text: str
    search: bool = True
    seed: int = 0
    bases: tuple[Path, ...] = ()
    without: str = ""


def without_proof(name: str) -> Case:
    """A spec of the gallery without its lemmas, `proof` lines and comments."""
    spec = _loaded(name)
    lemmas = _lemmas(spec)
    lines = [Premises(p.name, (), p.action) for p in (*spec.proofs, *spec.step_proofs) if p.name not in lemmas]
    return Case(name, _without_comments(make_patch(spec, [], lines, lemmas).text))


def without_clauses(spec: ir.Spec, chance: Random) -> Case:
    """A spec without some clauses of the lemmas in its own file. No `proof` names a lemma that loses all."""
    clauses = _lemma_clauses(spec)
    removed = chance.sample(sorted(clauses), min(len(clauses), chance.randint(1, MAX_REMOVED)))
    emptied = {name for name, _ in removed} - {name for name, _ in clauses.keys() - removed}
    spans = [clauses[name, number].span for name, number in removed if name not in emptied]
    lines = {line for span in spans for line in range(span.line, span.end_line + 1)}
    text = "\n".join(line for number, line in enumerate(spec.source.lines, 1) if number not in lines)
    text = make_patch(reload(spec, "declared", text), [], [], sorted(emptied)).text
    title = ", ".join((Path(spec.source.name).stem, *(f"{name} {number}" for name, number in sorted(removed))))
    return Case(title, _without_comments(text) + "\n", bases=tuple(Path(base.name) for base in spec.bases))


def _lemma_clauses(spec: ir.Spec) -> dict[tuple[str, int], tree.ExprTree]:
    """The clauses by their lemma and number."""
    return {
        (item.name.text, number): clause
        for item in parse(spec.source)[0].items
        if isinstance(item, tree.PropertyItem) and item.kind == "lemma" and item.name
        for number, clause in enumerate(item.clauses, 1)
    }


def _without_comments(text: str) -> str:
    return re.sub(r"^ *#.*\n| *#.*", "", text, flags=re.MULTILINE)


def _loaded(name: str) -> ir.Spec:
    return load(SPECS / f"{name}.spec").spec


def _lemmas(spec: ir.Spec) -> list[str]:
    return [p.name for p in spec.properties if p.kind == "lemma"]


def draw_removals(paths: Iterable[Path], seed: int) -> Iterator[Case]:
    """Cases without end. Each round takes all specs with lemmas in random order, so each part is a sample too."""
    chance = Random(seed)
    specs = [spec for path in paths if _lemma_clauses(spec := load(path).spec)]
    while specs:
        for spec in chance.sample(specs, len(specs)):
            with suppress(SpecError):  # a `proof` gives arguments to a removed clause
                yield without_clauses(spec, chance)


def gallery() -> Iterator[str]:
    """The specs with lemmas that extend no other."""
    for path in sorted(SPECS.glob("*.spec")):
        spec = _loaded(path.stem)
        if _lemmas(spec) and not spec.bases:
            yield path.stem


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


def run_case(
    case: Case, limit: float, checkout: Path = ROOT, compiled: Path | None = None
) -> tuple[float | None, bool]:
    """The CPU seconds until a case is proved, or None beyond the limit, and whether its text has changed.

    The cache is empty, except for the compiled code in the directory `compiled`.
    """
    program = ("-m", "bench.without_source", case.without) if case.without else ("-m", "quorate")
    command = ("infer", "--write", "--time-limit", f"{PATIENCE * limit:g}") if case.search else ("prove",)
    options = ("--seed", str(case.seed), "--jobs", "1")
    limited = ("sh", "-c", f'ulimit -t {ceil(limit)} && exec "$@"', "sh")
    with TemporaryDirectory() as directory, TemporaryDirectory() as cache:
        path = Path(copytree(SPECS, Path(directory) / "specs")) / "case.spec"
        for base in (base for base in case.bases if not path.with_name(base.name).exists()):
            copy(base, path.parent)
        path.write_text(case.text, encoding="utf-8")
        if compiled:
            Path(cache, "native").symlink_to(compiled)
        try:
            finished = run([*limited, *python(checkout, cache), *program, *command, str(path), *options], ROOT)
        except Failed:
            return None, False
        return finished.cpu if finished.cpu <= limit else None, path.read_text(encoding="utf-8") != case.text


def seconds(case: Case, limit: float) -> float | None:
    """The CPU seconds until the case is proved; None if it is not within the limit."""
    return run_case(case, limit)[0]


def table(cases: Iterable[Case], limit: float) -> None:
    print_results(((case, seconds(case, limit)) for case in cases), limit)


def print_results(results: Iterable[tuple[Case, float | None]], limit: float) -> None:
    click.echo("| case | CPU s |\n|---|--:|")
    proved: list[bool] = []
    for case, cpu in results:
        proved.append(cpu is not None)
        click.echo(f"| {case.name} | {'not proved' if cpu is None else round(cpu, 1)} |")
    click.echo(f"\n{sum(proved)} of {len(proved)} are proved within {limit:g} s")


@click.group()
def main() -> None:
    """Measure the search for lemmas."""


def _stems(directory: Path) -> click.Choice[str]:
    return click.Choice(sorted(path.stem for path in directory.glob("*.spec")))


@main.command()
@time_limit(55)
@click.argument("others", nargs=-1, type=click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path))
@click.option("--seed", default=1, show_default=True, help="The seed of the draw.")
@click.option("--cases", type=click.IntRange(1), default=40, show_default=True, help="The number of cases to count.")
@baseline_option("Another checkout of Quorate to run the cases.", ROOT)
def finish(others: Sequence[Path], seed: int, cases: int, limit: float, baseline: Path) -> None:
    """Remove one to three clauses from the proofs of the gallery and of the specs OTHERS.

    A case does not count if it is still proved as it is.
    """
    drawn = draw_removals([*sorted(SPECS.glob("*.spec")), *others], seed)
    runs = ((case, *run_case(case, limit, baseline)) for case in drawn)
    counted = ((case, cpu) for case, cpu, is_changed in runs if is_changed or cpu is None)
    print_results(islice(counted, cases), limit)


@main.command()
@time_limit(600)
@click.argument("names", nargs=-1)
def nothing(names: Sequence[str], limit: float) -> None:
    """Delete all lemmas of the specs NAMES (default: all that extend no other)."""
    table(map(without_proof, names or gallery()), limit)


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
