"""The condition of `while`: a formula that stays true from the premise to the goal, and is true in few other states."""

from collections.abc import Callable, Iterator
from functools import reduce
from operator import or_

from quorate.infer.rankings.candidates import Candidate
from quorate.infer.rankings.sample import Moves, Sample
from quorate.infer.rankings.search import Table
from quorate.language import ir
from quorate.language.ir import build


def moves_around(sample: Sample, formula: ir.Expr) -> tuple[Moves, Moves]:
    """The moves before which a formula is true, and those after which it is."""
    return sample.measure((), formula).get((), (0, 0))


def find_condition(sample: Sample, premise: ir.Expr, table: Table, is_readable: Callable[[Candidate], bool]) -> ir.Expr:
    """The premise, with further cases until no move makes the formula false."""
    before, after = moves_around(sample, premise)
    cases = {premise: before}
    options = list(_possible_cases(sample, table)) if before & ~after & sample.steps else []
    while escaping := before & ~after & sample.steps:
        useful = [each for each in options if each[2] & escaping]
        useful.sort(
            key=lambda each: (
                (each[1] & ~before & ~sample.pending).bit_count(),
                -(each[2] & escaping).bit_count() / each[0].cost,
            ),
        )
        if (best := next((each for each in useful if is_readable(each[0])), None)) is None:
            return build.boolean(True, premise.span)
        case, old, new = best
        cases[case.condition] = old
        before, after = before | old, after | new
    if len(cases) > 1 and before == sample.all:
        return build.boolean(True, premise.span)
    for formula in [*cases][1:]:
        if reduce(or_, (moves for other, moves in cases.items() if other is not formula)) == before:
            del cases[formula]
    return build.any_of([*cases])


def _possible_cases(sample: Sample, table: Table) -> Iterator[tuple[Candidate, Moves, Moves]]:
    """The conditions, alone and with one that is true in all pending states."""
    conditions = [(each, *members[()]) for each, members in table.items() if not each.binders and members]
    yield from conditions
    for fact, old, new in conditions:
        if old & sample.pending == sample.pending and old != sample.all:
            yield from ((each.restrict(fact), before & old, after & new) for each, before, after in conditions)
