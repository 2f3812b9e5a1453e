"""`Order.key` as terms, for a `CHOOSE` among values that a spec orders in another way."""

from functools import partial

from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, TRUE, Form, Term, boolean, number
from quorate.tla.translate.typed.types import INT, Enum, Map, Record, Seq, SetOf, Sort, Tuple, Types, find_member

_LEAST_HELPER = "least"


class InterleavedOrder(Exception):
    """The values of two members of a union alternate in the order."""


def least_element(ty: Types, among: Term) -> Term:
    """Return the least element of a set in TLC's order. Raises InterleavedOrder."""

    def least(items: Term) -> Term:
        def is_least(one: Term) -> Term:
            return sets.for_all(items, lambda other: _precedes_or_else(ty, one, other, TRUE), "other")

        name = sets.element_name("one", items)
        return sets.choose_any(name, items, is_least(name.term))

    if ty.is_ordered(sets.item_type(among)):
        return sets.choose_element(sets.element_name("e", among), among, TRUE)
    return logic.call_helper(ty, _LEAST_HELPER, {"items": among}, least)


def is_order_written(ty: Types) -> bool:
    """Whether `least_element` has spelled out the order.

    A proof can then use it, unlike the order of a plain `choose`.
    """
    return any(routine.word == _LEAST_HELPER for routine in ty.helpers.values())


def _precedes_or_else(ty: Types, a: Term, b: Term, if_equal: Term) -> Term:
    """Return the formula that `a` precedes `b` if they differ, and `if_equal` otherwise."""
    is_equal = logic.equality(ty, a, b)
    return if_equal if is_equal is TRUE else logic.conditional(ty, is_equal, if_equal, _precedes(ty, a, b))


def _precedes(ty: Types, a: Term, b: Term) -> Term:
    """Return the formula that `a` is the lesser of two different values of one type."""
    if a.type == INT:
        return logic.comparison("<", a, b)
    return logic.call_helper(ty, "precedes", {"a": a, "b": b}, partial(_precedes_body, ty))


def _precedes_body(ty: Types, a: Term, b: Term) -> Term:
    def of_members(one: Term, other: Term) -> Term:
        if one.type == other.type:
            return FALSE if logic.equality(ty, one, other) is TRUE else _precedes(ty, one, other)
        if (opposite := _member_precedes(ty, other, one)) is not None:
            return logic.negation(opposite)
        if (direct := _member_precedes(ty, one, other)) is None:
            raise InterleavedOrder
        return direct

    if ty.is_ordered(a.type):
        return logic.equality(ty, a, least_element(ty, sets.enumeration(ty, [a, b])))
    match a.type:
        case (Record() | Tuple(),):
            result = FALSE
            for pair in reversed([*zip(functions.all_fields(ty, a), functions.all_fields(ty, b), strict=True)]):
                result = _precedes_or_else(ty, *pair, result)
            return result
        case (SetOf(),):
            in_one = sets.union(ty, sets.set_relation(ty, Form.MINUS, a, b), sets.set_relation(ty, Form.MINUS, b, a))
            return _precedes_or_else(ty, sets.size(a), sets.size(b), sets.contains(ty, a, least_element(ty, in_one)))
        case (Seq() | Map(),):
            return _function_precedes(ty, a, b)
    return logic.test_by_member(ty, a, lambda one: logic.test_by_member(ty, b, partial(of_members, one)))


def _function_precedes(ty: Types, a: Term, b: Term) -> Term:
    """Return `_precedes` for two functions. The domains decide, and then the first entry that differs."""

    def entries(key: Term) -> tuple[Term, Term]:
        return functions.apply(ty, a, key), functions.apply(ty, b, key)

    keys = functions.domain_of(ty, a)
    differing = sets.filter_set(keys, lambda key: logic.negation(logic.equality(ty, *entries(key))), "k")
    by_entries = FALSE
    if sets.item_type(differing):
        by_entries = logic.evaluate_once(least_element(ty, differing), lambda key: _precedes(ty, *entries(key)), "key")
    return _precedes_or_else(ty, keys, functions.domain_of(ty, b), by_entries)


def _member_precedes(ty: Types, a: Term, b: Term) -> Term | None:
    """Return `_precedes` for two members of a union. None if no rule takes them in this order."""
    (one,), (other,) = a.type, b.type
    low, high = ty.order_bounds(other)
    if ty.order_bounds(one)[1] < low:
        return TRUE
    match one, other:
        case Enum(), Sort() if not any(low < ty.order.sort_key(atom) < high for atom in ty.atoms(one)):
            earlier = (logic.atom(ty, atom) for atom in ty.atoms(one) if ty.order.sort_key(atom) < low)
            return logic.disjunction(logic.equality(ty, a, literal) for literal in earlier)
        case Seq() | Map(), Record():  # model values come before the names of fields, and all other keys after them
            keys = functions.domain_of(ty, a)
            is_late = partial(
                logic.test_by_member, ty, test=lambda key: boolean(not find_member(key.type, Sort | Enum))
            )
            sizes = sets.size(keys), number(len(other.fields))
            return _precedes_or_else(ty, *sizes, logic.negation(sets.for_all(keys, is_late, "k")))
    return None
