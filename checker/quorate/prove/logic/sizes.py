"""The size of a set as a term: a count of the values of few variables, or a sum of the lengths of intervals."""

from functools import reduce

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SetV, Signature, add_shape_totals

_ZERO, _ONE = t.integer(0), t.integer(1)


def set_size_term(signature: Signature, item: ty.Type, whole: SetV) -> Term:
    """The number of elements. A comprehension whose items have all its names as parts counts the values of these."""
    members = [] if whole.members is None else [*whole.members()]
    if len(members) == 1 and set(members[0].variables) <= set(signature.flatten_to_row(item, members[0].value)):
        return _count_as_interval_sum(add_shape_totals([t.count(members[0].variables, members[0].condition)]))
    return signature.count_values(item, whole.contains)


def _count_as_interval_sum(count: Term) -> Term:
    """An equal sum, if the count has an integer that only has to be between some limits."""
    if count.op != "count":
        return count
    parts = count.args[0].args if count.args[0].op == "and" else count.args
    for v in (v for v in count.bound if v.sort == t.INT):
        own = [x for x in parts if v.name in x.free]
        lows, highs = ([limit for x in own if (limit := _bound_in_literal(x, v, side))] for side in (1, 0))
        if lows and highs and len(lows) + len(highs) == len(own):
            low = reduce(lambda a, b: t.ite(t.le(a, b), b, a), lows)
            high = reduce(lambda a, b: t.ite(t.le(a, b), a, b), highs)
            is_counted = t.and_(*(x for x in parts if x not in own), t.le(low, high))
            length = t.arithmetic("add", t.arithmetic("sub", high, low), _ONE)
            return t.total(tuple(x for x in count.bound if x != v), t.ite(is_counted, length, _ZERO))
    return count


def _bound_in_literal(literal: Term, v: Term, side: int) -> Term | None:
    """The term `e`, if the literal says `v <= e` (side 0) or `e <= v` (side 1)."""
    is_strict = literal.op == "not"
    atom = literal.args[0] if is_strict else literal
    if atom.op != "le":
        return None
    sides = atom.args[::-1] if is_strict else atom.args
    if sides[side] != v or v.name in (limit := sides[1 - side]).free:
        return None
    return t.arithmetic("add" if side else "sub", limit, _ONE) if is_strict else limit
