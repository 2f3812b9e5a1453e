"""Finds, without evaluation, the fair actions that may give no value to a variable of their subscript.

A direct search notices such an action in the state where it happens. A translation never evaluates `ENABLED` for the
fairness of the specification, so it needs this test.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op


class Omission(NamedTuple):
    """A `variable` that the `action` of the fairness condition at `span` may leave out. Its name can be empty."""

    action: str
    variable: str
    span: Span | None


def find_omissions(formula: Closure) -> Iterator[Omission]:
    """Yield an omission for each fairness condition in a temporal formula that may have one."""
    if formula.level is not Level.TEMPORAL or _is_recursive_call(formula):
        return
    if (inner := formula.behind()) is not None:
        yield from find_omissions(inner)
    elif formula.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS):
        action, unchanged = formula.parts[0].parts
        needed = unchanged.parts[0].variables({}, primed=False)
        if missing := _unassigned(action, needed):
            name = action.expr.data.name if isinstance(action.expr.data, Definition) else ""
            yield Omission(name, min(missing), formula.expr.span)
    else:
        for part in formula.parts:
            yield from find_omissions(part)


def _unassigned(action: Closure, variables: set[str]) -> set[str]:
    """Return those of the `variables` to which some branch of an action may give no value."""
    if not variables or action.op is Op.UNDEFINED or action.expr.data is False or _is_failing_assertion(action):
        return set()
    if action.level < Level.ACTION or _is_recursive_call(action):
        return variables
    if (inner := action.behind()) is not None:
        return _unassigned(inner, variables)
    parts = action.parts
    match action.op:
        case Op.AND:
            for part in parts:
                variables = _unassigned(part, variables)
            return variables
        case Op.OR | Op.BOX | Op.IF:
            branches = parts[1:] if action.op is Op.IF else parts
            return {name for branch in branches for name in _unassigned(branch, variables)}
        case Op.EXISTS | Op.COMPOSITION:
            return _unassigned(parts[-1], variables)
        case Op.ANGLE:
            return _unassigned(parts[0], variables)
        case Op.UNCHANGED:
            return variables - {item.variable() for item in parts[0].items()}
        case Op.EQUAL | Op.IN | Op.SUBSET_EQ if (target := parts[0].unfolded()).op is Op.PRIME:
            return variables - {target.parts[0].variable()}
    return variables


def _is_recursive_call(closure: Closure) -> bool:
    return isinstance(closure.expr.data, Definition) and closure.expr.data.is_recursive


def _is_failing_assertion(action: Closure) -> bool:
    return action.op is Op.ASSERT and action.expr.args[0].data is False
