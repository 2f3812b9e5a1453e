"""Finds the constants that are configured within a sort, although the assumptions may allow values outside of it.

`ASSUME Leader \\in Node \\cup {Nil}` allows `Nil`, so a proof for each `Leader` in `Node` would leave out a value.
"""

from collections.abc import Iterable

from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.values.forms import Value


def may_leave_sort(setting: Definition, elements: frozenset[Value], assumptions: Iterable[Definition]) -> bool:
    """Whether an assumption names a constant beside other values than these, and none confines it to them."""
    conjuncts = [x for each in assumptions for x in _split(each.body) if setting in x.facts.settings]
    own = [x for x in conjuncts if not any(_has_other_values(part, elements) for part in walk_reachable([x]))]
    is_confined = any(x.op in (Op.IN, Op.SUBSET_EQ) and x.args[0].data is setting for x in own)
    return len(own) < len(conjuncts) and not is_confined


def _split(formula: Expr) -> list[Expr]:
    return [x for part in formula.args for x in _split(part)] if formula.op is Op.AND else [formula]


def _has_other_values(part: Expr | Definition, elements: frozenset[Value]) -> bool:
    """A number counts only as an element of a set, because assumptions also compare sizes."""
    if not isinstance(part, Expr):
        return False
    if part.op is Op.SET:
        return any(x.op is Op.LITERAL and not _is_made_of(x.data, elements) for x in part.args)
    return part.op is Op.LITERAL and not isinstance(part.data, int) and not _is_made_of(part.data, elements)


def _is_made_of(value: Value, elements: frozenset[Value]) -> bool:
    return all(_is_made_of(x, elements) for x in value) if isinstance(value, frozenset) else value in elements
