"""`Order.key` as terms, for a `CHOOSE` among values that a spec orders in another way."""

from __future__ import annotations

from functools import partial

from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.terms import FALSE, TRUE, Form, Term, number, truth
from quorate.tla.translate.types import INT, Enum, Map, Record, Seq, SetOf, Sort, Tuple, Types, find

_LEAST = "least"


class Unordered(Exception):
    """The values of two members of a union alternate in the order."""


def first(ty: Types, among: Term) -> Term:
    """The least element of a set. Raises Unordered."""

    def least(items: Term) -> Term:
        def is_least(one: Term) -> Term:
            return sets.for_all(items, lambda other: _by_difference(ty, one, other, TRUE), "other")

        name = sets.each_of("one", items)
        return sets.any_of(name, items, is_least(name.term))

    if ty.is_ordered(sets.item_type(among)):
        return sets.chosen(sets.each_of("e", among), among, TRUE)
    return logic.helper(ty, _LEAST, {"items": among}, least)


def without_greater_numbers(ty: Types, choice: Term) -> Term:
    """The same choice, which only the least of its numbers fits. A tie among numbers is harmless."""
    if INT[0] not in choice.type:
        return choice

    def rivals(items: Term) -> Term:
        one, other = sets.each_of("one", items), sets.each_of("other", items)
        numbers = sets.image([(other, items)], logic.as_type(other.term, INT), logic.is_member(other.term, INT[0]))
        is_least = logic.equality(ty, logic.as_type(one.term, INT), first(ty, numbers))
        return sets.image([(one, items)], one.term, logic.implication(logic.is_member(one.term, INT[0]), is_least))

    fitting = sets.image([(name := choice.binds[0], choice.args[0])], name.term, choice.args[1])
    among = logic.helper(ty, "rivals", {"items": fitting}, rivals)
    return sets.chosen(sets.each_of("e", among), among, TRUE) if sets.item_type(among) == choice.type else choice


def is_order_written(ty: Types) -> bool:
    """Whether `first` has spelled out the order. A proof can then use it, unlike the order of a plain `choose`."""
    return any(each.word == _LEAST for each in ty.helpers.values())


def _by_difference(ty: Types, a: Term, b: Term, if_equal: Term) -> Term:
    is_equal = logic.equality(ty, a, b)
    return if_equal if is_equal is TRUE else logic.conditional(ty, is_equal, if_equal, _precedes(ty, a, b))


def _precedes(ty: Types, a: Term, b: Term) -> Term:
    """Whether `a` is the lesser of two different values of one type."""
    if a.type == INT:
        return logic.comparison("<", a, b)
    return logic.helper(ty, "precedes", {"a": a, "b": b}, partial(_compared, ty))


def _compared(ty: Types, a: Term, b: Term) -> Term:
    def of_members(one: Term, other: Term) -> Term:
        if one.type == other.type:
            return FALSE if logic.equality(ty, one, other) is TRUE else _precedes(ty, one, other)
        if (opposite := _of_kinds(ty, other, one)) is not None:
            return logic.negation(opposite)
        if (found := _of_kinds(ty, one, other)) is None:
            raise Unordered
        return found

    if ty.is_ordered(a.type):
        return logic.equality(ty, a, first(ty, sets.enumeration(ty, [a, b])))
    match a.type:
        case (Record() | Tuple(),):
            result = FALSE
            for pair in reversed([*zip(functions.parts(ty, a), functions.parts(ty, b), strict=True)]):
                result = _by_difference(ty, *pair, result)
            return result
        case (SetOf(),):
            in_one = sets.union(ty, sets.related(ty, Form.MINUS, a, b), sets.related(ty, Form.MINUS, b, a))
            return _by_difference(ty, sets.size(a), sets.size(b), sets.contains(ty, a, first(ty, in_one)))
        case (Seq() | Map(),):
            return _of_functions(ty, a, b)
    return logic.holds_for(ty, a, lambda one: logic.holds_for(ty, b, partial(of_members, one)))


def _of_functions(ty: Types, a: Term, b: Term) -> Term:
    """The domains decide, and then the first entry that differs."""

    def entries(key: Term) -> tuple[Term, Term]:
        return functions.applied(ty, a, key), functions.applied(ty, b, key)

    keys = functions.keys(ty, a)
    differing = sets.filtered(keys, lambda key: logic.negation(logic.equality(ty, *entries(key))), "k")
    by_entries = FALSE
    if sets.item_type(differing):
        by_entries = logic.shared(first(ty, differing), lambda key: _precedes(ty, *entries(key)), "key")
    return _by_difference(ty, keys, functions.keys(ty, b), by_entries)


def _of_kinds(ty: Types, a: Term, b: Term) -> Term | None:
    """`_precedes` for two members of a union. None if no rule takes them in this order."""
    (one,), (other,) = a.type, b.type
    low, high = ty.ends(other)
    if ty.ends(one)[1] < low:
        return TRUE
    match one, other:
        case Enum(), Sort() if not any(low < ty.order.key(each) < high for each in ty.atoms(one)):
            earlier = (logic.atom(ty, each) for each in ty.atoms(one) if ty.order.key(each) < low)
            return logic.disjunction(logic.equality(ty, a, each) for each in earlier)
        case Seq() | Map(), Record():  # model values come before the names of fields, and all other keys after them
            keys = functions.keys(ty, a)
            is_late = partial(logic.holds_for, ty, test=lambda key: truth(not find(key.type, Sort | Enum)))
            sizes = sets.size(keys), number(len(other.fields))
            return _by_difference(ty, *sizes, logic.negation(sets.for_all(keys, is_late, "k")))
    return None
