"""Finds, without evaluation, the actions in `<<A>>_v` that may give no value to a variable of `v` where that needs one.

A direct search notices such an action in the state where it happens. A translation reads it as disabled, so it needs
this test.
"""

from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op

type _Mapped = Mapping[Definition, str]
"""The variables of the instance whose `ENABLED` chooses their values, with their names."""

_ENABLING = (Op.ENABLED, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS)


class Omission(NamedTuple):
    """A `variable` that the action at `span` may leave out. `subject` names the action in a message."""

    subject: str
    variable: str
    span: Span | None


class _Visit(NamedTuple):
    """`mapped` is None outside of `ENABLED`. Each of the calls of `recursions` on the way is entered only once."""

    formula: Closure
    mapped: _Mapped | None = None
    recursions: frozenset[Expr] = frozenset()


def find_omissions(formulas: Iterable[Closure]) -> Iterator[Omission]:
    """Yield an omission for each `<<A>>_v` under `ENABLED`, `WF` or `SF` in these formulas that may have one."""
    todo = [_Visit(formula) for formula in formulas]
    numbers, seen = dict[object, int](), set[object]()

    @cache
    def identify(closure: Closure) -> int:
        """Return the same number for the same expression with the same arguments."""
        return numbers.setdefault((closure.expr, *map(identify, closure.arguments())), len(numbers))

    for formula, mapped, recursions in todo:  # the list grows
        if (key := (identify(formula), mapped is None)) in seen or not formula.primes:
            continue
        seen.add(key)
        if formula.op in _ENABLING:
            mapped = {each: each.name for each in formula.expr.data.variables} if formula.expr.data else {}
        if formula.op is Op.ANGLE and mapped is not None:
            action, unchanged = formula.parts
            if missing := _unassigned_variables(action, unchanged.parts[0].variables(mapped, primed=False), mapped):
                yield Omission(_action_name(action), min(missing), formula.expr.span)
        inner = None if formula.expr in recursions else _unfold_once(formula)
        if formula.op is Op.LAMBDA and isinstance(formula.expr.data, Definition) and formula.expr not in recursions:
            inner = Closure(formula.expr.data.body, formula.env)
        if inner and formula.expr.facts.recursions:
            recursions |= {formula.expr}
        todo += (_Visit(part, mapped, recursions) for part in ([inner] if inner else formula.parts))


def _action_name(action: Closure) -> str:
    """Return the name of an action for a message. That of a conjunction is that of its only action."""
    if action.op is Op.BOUND and (argument := action.unfold_once()):
        return _action_name(argument)
    actions = [part for part in action.parts if part.level is Level.ACTION] if action.op is Op.AND else []
    if len(actions) == 1:
        return _action_name(actions[0])
    return f"`{action.expr.data.name}`" if isinstance(action.expr.data, Definition) else "this action"


def _unfold_once(closure: Closure) -> Closure | None:
    """Return what a call or an argument stands for, also the entry of a function. An operator may not be known."""
    if closure.op is not Op.CALL:
        return closure.unfold_once()
    return (
        closure.call_body() if isinstance(closure.expr.data, Definition) or closure.expr.data in closure.env else None
    )


def _unassigned_variables(action: Closure, variables: set[str], mapped: _Mapped) -> set[str]:
    """Return those of the `variables` to which some branch of an action may give no value."""
    if not variables or action.op is Op.UNDEFINED or action.expr.data is False or _is_failing_assertion(action):
        return set()
    inner = _unfold_once(action)
    if action.level < Level.ACTION or (inner and action.op is Op.CALL and action.operator()[0].is_recursive):
        return variables
    if inner:
        return _unassigned_variables(inner, variables, mapped)
    parts = action.parts
    match action.op:
        case Op.AND:
            for part in parts:
                variables = _unassigned_variables(part, variables, mapped)
            return variables
        case Op.OR | Op.BOX | Op.IF:
            branches = parts[1:] if action.op is Op.IF else parts
            return {name for branch in branches for name in _unassigned_variables(branch, variables, mapped)}
        case Op.EXISTS | Op.COMPOSITION:
            return _unassigned_variables(parts[-1], variables, mapped)
        case Op.ANGLE:
            return _unassigned_variables(parts[0], variables, mapped)
        case Op.UNCHANGED:
            return variables - {item.variable_name(mapped) for item in parts[0].tuple_items(mapped)}
        case Op.EQUAL | Op.IN | Op.SUBSET_EQ if (target := parts[0].unfold(mapped)).op is Op.PRIME:
            return variables - {target.parts[0].variable_name(mapped)}
    return variables


def _is_failing_assertion(action: Closure) -> bool:
    return action.op is Op.ASSERT and action.expr.args[0].data is False
