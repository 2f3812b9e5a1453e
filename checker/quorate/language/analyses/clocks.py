"""Clocks that a guard stops, as in `require now < end`. That is a bound, but no search counts the steps that it cuts.

This is a heuristic for warnings and notes. A *clock* is a number that only ticks change, that another step stores, and
that is used together with a duration. A *tick* is an action that only increases numbers.
"""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.traverse import free_uids, subterms, walk_with_callees
from quorate.source import Span


def stopped_clocks(spec: ir.Spec) -> dict[str, Span]:
    """The name of each such clock, with the comparison that stops it."""
    analysis, ticks = Analysis(spec), [action for action in spec.actions if _is_tick(action)]
    ends = {name: span for tick in ticks for name, span in _stopping_guards(analysis, tick)}
    others = [action.body for action in spec.actions if action not in ticks] if ends else []
    return {name: span for name, span in ends.items() if _is_clock(analysis, name, [*walk_with_callees(spec, others)])}


def clock_notes(spec: ir.Spec) -> Iterator[str]:
    for name, span in stopped_clocks(spec).items():
        yield f"`{span.text}` stops the clock `{name}`, so later times are not explored"


def _is_tick(action: ir.ActionDecl) -> bool:
    return all(isinstance(each, ir.Require) or _is_increment(each) for each in action.body)


def _is_increment(statement: ir.Statement) -> bool:
    """Whether it is `x := x + e`, also for a field."""
    match statement:
        case ir.Assign(name, ir.Binary("+", ir.Read(same)) | ir.WithAt(value=ir.Binary("+", ir.At(ir.Read(same))))):
            return same == name
        case _:
            return False


def _stopping_guards(analysis: Analysis, tick: ir.ActionDecl) -> Iterator[tuple[str, Span]]:
    """The guards that compare a number of the tick with a constant."""
    numbers = [each.variable for each in tick.body if isinstance(each, ir.Assign)]
    if not numbers or not analysis.expansion.fits(tick):
        return
    guards = (analysis.inline_calls(each.condition) for each in tick.body if isinstance(each, ir.Require))
    for test in (part for guard in guards for part in conjuncts(guard)):
        match test:
            case ir.Binary("<" | "<=" | "!=", time, end) | ir.Binary(">" | ">=", end, time):
                if not analysis.variables_read(end) and not free_uids(end):
                    yield from ((name, test.span) for name in numbers if analysis.variables_read(time) == {name})


def _is_clock(analysis: Analysis, name: str, steps: list[object]) -> bool:
    def has_duration(expr: ir.Expr) -> bool:
        sums = (part for part in subterms(expr) if isinstance(part, ir.Binary) and part.operator in ("+", "-"))
        return name in analysis.variables_read(expr) and any(sums)

    assignments = [part for part in steps if isinstance(part, ir.Assign)]
    return (
        all(each.variable != name for each in assignments)
        and any(name in analysis.variables_read(each.value) for each in assignments)
        and any(has_duration(part) for part in steps if isinstance(part, ir.Binary))
    )
