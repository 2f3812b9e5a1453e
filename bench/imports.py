"""`python -m bench.imports DIRECTORY [NAME…]`: the verdicts and counts of `quorate check X.tla`, beside those of TLC.

DIRECTORY has files `manifest.json` with TLC's results, as a checkout of tlaplus/Examples does. The models are the
exhaustive ones with a violation or at most a million states. A NAME selects those whose name contains it. Times are CPU
seconds, for whole commands. Quorate's evaluator is compiled already. The exit code is 1 if a
result differs from TLC's.
"""

import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum
from pathlib import Path
from random import Random
from statistics import median

import click
from quorate.source import SpecError
from quorate.tla.errors import UnsupportedProperty

from bench.measure import Failed, python, run, time_limit
from bench.reach import ROOT
from bench.tla_models import VIOLATIONS, WARM_UP, Answer, Model, Result, models, quorate_answer, tlc_answer
from bench.tla_mutants import KINDS, Edit, Edits

SMALL, LARGE = 10_000, 500_000
"""Mutants are of models with at most SMALL states. Models with more than LARGE states get a median of their own."""

MUTANT_SECONDS = 20
DRAWS = 20
"""The most mutants that are drawn to get one that TLC decides."""


class Standing(Enum):
    """How an answer compares with TLC's."""

    SAME = "same"
    UNREDUCED = "same unreduced"  # the counts are compared without symmetry, because a `CHOOSE` breaks it
    SAFETY = "same for safety"
    REFUSED = "refused"
    UNKNOWN = "unknown"
    CRASHED = "CRASHED"
    DIFFERS = "DIFFERS"


_WITHOUT_VERDICT = {
    Result.REFUSED: Standing.REFUSED,
    Result.UNKNOWN: Standing.UNKNOWN,
    Result.CRASHED: Standing.CRASHED,
}


@dataclass(frozen=True)
class Checker:
    """Compares Quorate with TLC. With `any_failure`, all violations and evaluation errors count as equal."""

    warm: Path
    limit: float
    jars: Sequence[Path]
    any_failure: bool = False

    def compared(self, model: Model) -> tuple[Standing, Answer]:
        ours, without = quorate_answer(model, self.warm, self.limit), list[str]()
        if ours.code == UnsupportedProperty.code:
            without = [f"--without={each.text}" for each in model.configuration().properties]
            ours = quorate_answer(model, self.warm, self.limit, without)
        found = standing(model.expected, ours, safety_only=bool(without), any_failure=self.any_failure)
        if found is Standing.DIFFERS and ours.result is model.expected.result is Result.SUCCESS:
            return self._recounted(model, ours, without)
        return found, ours

    def _recounted(self, model: Model, ours: Answer, without: Sequence[str]) -> tuple[Standing, Answer]:
        """Compares the count of the plain search. If the symmetries differ, both tools count without any."""

        def compare(theirs: Answer, symmetry: str) -> tuple[Standing, Answer]:
            again = quorate_answer(model, self.warm, self.limit, [*without, "--engine=plain", symmetry])
            if again.result is Result.REFUSED:
                again = quorate_answer(model, self.warm, self.limit, [*without, symmetry])
            found = standing(theirs, again, safety_only=bool(without), any_failure=self.any_failure)
            return found, replace(again, cpu=ours.cpu)

        if model.configuration().symmetry is None:
            return compare(model.expected, "--no-symmetry")
        if (reduced := compare(model.expected, "--symmetry"))[0] is not Standing.DIFFERS:
            return reduced
        with model.without_symmetry() as plain:
            theirs = tlc_answer(plain, self.jars, 20 * self.limit) if self.jars else Answer(Result.UNKNOWN)
        if theirs.result is Result.UNKNOWN:
            return Standing.UNKNOWN, replace(ours, message="TLC has no count without symmetry")
        found, again = compare(theirs, "--no-symmetry")
        return Standing.UNREDUCED if found is Standing.SAME else found, again


def standing(theirs: Answer, ours: Answer, *, safety_only: bool, any_failure: bool) -> Standing:
    same, failures = Standing.SAFETY if safety_only else Standing.SAME, (*VIOLATIONS, Result.ERROR)
    if ours.result in _WITHOUT_VERDICT:
        return _WITHOUT_VERDICT[ours.result]
    if ours.result is Result.SUCCESS and theirs.result is Result.SUCCESS:
        return same if ours.states == theirs.states else Standing.DIFFERS
    if ours.result is theirs.result or (any_failure and ours.result in failures and theirs.result in failures):
        return same
    if safety_only and ours.result is Result.SUCCESS and theirs.result is not Result.DEADLOCK:
        # TLC's failure can be in a property that was left out.
        return same if theirs.result is Result.LIVENESS else Standing.UNKNOWN
    return Standing.DIFFERS


def row(model: Model, found: Standing, ours: Answer, more: str = "") -> str:
    states = "-" if ours.states is None else f"{ours.states:,}"
    notes = [more, ours.result.value * (ours.result in (*VIOLATIONS, Result.ERROR)), ours.code, ours.message]
    if found not in (Standing.SAME, Standing.UNREDUCED, Standing.SAFETY, Standing.REFUSED):
        notes.append(f"(TLC: {model.expected.result.value}, {model.expected.states or '-'} states)")
    return f"{model.name:58} {found.value:15}{states:>10}{ours.cpu:7.1f}  {' '.join(filter(None, notes))}".rstrip()


def originals(chosen: Sequence[Model], checker: Checker) -> Iterator[Standing]:
    """Prints a row for each model, and the medians of the ratios of times where all properties were checked."""
    ratios: list[tuple[int, float]] = []
    for model in chosen:
        (found, ours), more = checker.compared(model), ""
        if checker.jars and found in (Standing.SAME, Standing.UNREDUCED):
            theirs = tlc_answer(model, checker.jars, 20 * checker.limit)
            more = f"TLC has no time: {theirs.result.value}"
            if theirs.result is model.expected.result:
                ratios.append((ours.states or 0, theirs.cpu / ours.cpu))
                more = f"TLC {theirs.cpu:.1f} s, ratio {theirs.cpu / ours.cpu:.1f}"
        click.echo(row(model, found, ours, more))
        yield found
    for least, words in ((-1, ""), (LARGE, f" with over {LARGE:,} states")):
        if some := [ratio for states, ratio in ratios if states > least]:
            click.echo(f"TLC's CPU time over ours: median {median(some):.1f} in {len(some)} models{words}")


def possible_edits(chosen: Sequence[Model]) -> list[list[tuple[Model, list[Edit]]]]:
    """For each kind of edit that applies, the small models with their edits."""
    parsed = []
    for model in (each for each in chosen if 0 < (each.expected.states or 0) <= SMALL):
        with suppress(SpecError):
            parsed.append((model, Edits(model)))
    kinds = ([(model, edits) for model, each in parsed if (edits := list(kind(each)))] for kind in KINDS)
    return [each for each in kinds if each]


def mutants(chosen: Sequence[Model], checker: Checker, count: int, seed: int) -> Iterator[Standing]:
    """Prints a row for each mutant. The kinds of edits take turns, and no edit is drawn twice."""
    random, kinds = Random(seed), possible_edits(chosen)
    for _ in range(count * DRAWS):
        if not (count and kinds):
            return
        model, edits = random.choice(kinds[0])
        edit = edits.pop(random.randrange(len(edits)))
        kinds[0] = [each for each in kinds[0] if each[1]]
        with model.copied() as copy:
            edit.apply(copy)
            mutant = replace(copy, expected=tlc_answer(copy, checker.jars, MUTANT_SECONDS))
            if mutant.expected.result is not Result.UNKNOWN:
                found, ours = checker.compared(mutant)
                click.echo(row(mutant, found, ours, str(edit)))
                count, kinds = count - 1, [*kinds[1:], kinds[0]]
                yield found
        kinds = [each for each in kinds if each]


def print_shares(counts: Counter[Standing]) -> None:
    same = counts[Standing.SAME] + counts[Standing.UNREDUCED]
    shares = {"same with all properties": same, "same only without symmetry": counts[Standing.UNREDUCED]}
    shares["same at least for safety"] = same + counts[Standing.SAFETY]
    shares |= {each.value: counts[each] for each in (*_WITHOUT_VERDICT.values(), Standing.DIFFERS)}
    for name, number in shares.items():
        click.echo(f"{name}: {number} of {counts.total()} ({100 * number / counts.total():.0f} %)")


_JAR = click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path)


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path))
@click.argument("names", nargs=-1)
@click.option("--tlc", "jars", type=_JAR, multiple=True, help="Also run TLC, with this JAR; repeatable.")
@click.option("--mutants", "count", type=click.IntRange(1), help="Compare this many mutants of the small models.")
@click.option("--seed", default=0, show_default=True, help="The seed for the mutants.")
@time_limit(120)
def main(
    directory: Path, names: Sequence[str], jars: Sequence[Path], count: int | None, seed: int, limit: float
) -> None:
    if count and not jars:
        raise click.UsageError("`--mutants` needs `--tlc JAR`")
    if not (chosen := [each for each in models(directory) if not names or any(n in each.name for n in names)]):
        raise click.UsageError(f"no `manifest.json` below `{directory}` has such a model")
    try:
        with tempfile.TemporaryDirectory() as warm:
            run([*python(ROOT, warm), "-c", WARM_UP], ROOT)
            click.echo(f"{'model':58} {'result':15}{'states':>10}{'CPU s':>7}")
            if count:
                checker = Checker(Path(warm), min(limit, MUTANT_SECONDS), jars, any_failure=True)
                counts = Counter(mutants(chosen, checker, count, seed))
            else:
                counts = Counter(originals(chosen, Checker(Path(warm), limit, jars)))
    except Failed as error:
        raise click.ClickException(str(error)) from None
    if not counts:
        raise click.ClickException(f"TLC has decided no mutant of a model with at most {SMALL:,} states")
    print_shares(counts)
    raise SystemExit(1 if counts[Standing.DIFFERS] else 0)


if __name__ == "__main__":
    main()
