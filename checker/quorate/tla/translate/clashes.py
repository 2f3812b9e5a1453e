"""The conditions under which TLC stops at a comparison, as terms. `tla.clashes` has the rule for values."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from quorate.source import Span
from quorate.tla.resolve.closures import UNLISTED, Closure
from quorate.tla.resolve.expressions import Op
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.logic import conjunction, disjunction, equality, holds_for, negation
from quorate.tla.translate.terms import FALSE, UNDEFINED, Local, Routine, Term, number
from quorate.tla.translate.types import (
    BOOL,
    INT,
    Enum,
    Indexed,
    Integer,
    Map,
    Member,
    Record,
    SetOf,
    Sort,
    Tuple,
    Type,
    Types,
    components,
)
from quorate.tla.values import ModelValue

_ELEMENTS = dict.fromkeys(UNLISTED, Map) | {Op.NAT: Integer, Op.INT: Integer, Op.STRINGS: Enum, Op.SUBSETS: SetOf}
_KINDS_OF_IDENTIFIERS: dict[type, type] = {str: Enum, int: Integer}


def clash_of(ty: Types, a: Term, b: Term) -> Term:
    if any(isinstance(each.literal, ModelValue) for each in (a, b)) or not may_clash(ty, a.type, b.type):
        return FALSE

    def by_members(first: Term, second: Term) -> Term:
        return holds_for(ty, first, lambda one: holds_for(ty, second, partial(_clash_of_members, ty, one)))

    return logic.helper(ty, "incomparable", {"a": a, "b": b}, by_members)


def unless_clash(ty: Types, place: Span | None, clash: Term, result: Term) -> Term:
    """The result of a comparison. A clash fails in a definition of its own, so that the error has this place."""
    if (key := ("stops", place)) not in ty.helpers:
        test = Local("clash", BOOL)
        body = conjunction([test.term, UNDEFINED])
        ty.helpers[key] = Routine(f"stops_{len(ty.helpers)}", place, (test,), body)
    return logic.conditional(ty, logic.call(ty.helpers[key], [clash]), UNDEFINED, result)


def clash_in(ty: Types, among: Term | Closure, item: Term) -> Term:
    """Whether the item clashes with an element. In a set that is not listed, only the outermost kind counts."""
    if isinstance(among, Term):
        return for_some(among, partial(clash_of, ty, item))
    if not among.is_unlisted() or not item.type:
        return FALSE
    if (following := among.behind()) is not None:
        return clash_in(ty, following, item)
    if kind := _ELEMENTS.get(among.op):
        return holds_for(
            ty, item, lambda one: FALSE if kind_of(ty, one.type[0]) in (kind, None) else _has_kind(ty, one)
        )
    count = {Op.UNION: 2, Op.FILTER: 1, Op.DIFFERENCE: 1}.get(among.op, 0)
    return disjunction(clash_in(ty, each, item) for each in among.parts[:count])


def has_mixed_collections(ty: Types) -> bool:
    """Whether some term is a set or a function whose elements or keys may clash with each other."""
    sets_and_maps = (each for each in ty.of_terms if isinstance(each, SetOf | Map))
    sorted_types = {each.item if isinstance(each, SetOf) else each.key for each in sets_and_maps}
    return any(may_clash(ty, each, each) for each in sorted_types)


def for_some(among: Term, test: Callable[[Term], Term]) -> Term:
    return negation(sets.for_all(among, lambda each: negation(test(each)))) if sets.item_type(among) else FALSE


def kind_of(ty: Types, member: Member) -> type | None:
    """None if it has only model values."""
    if isinstance(member, Sort):
        return _KINDS_OF_IDENTIFIERS.get(type(next(iter(ty.sorts[member.name]), None)))
    if isinstance(member, Enum):
        return Enum if ty.has_strings((member,)) else None
    return Map if isinstance(member, Record | Indexed) else type(member)


def _has_kind(ty: Types, term: Term) -> Term:
    """Whether it is not one of the model values that share an enum with strings."""
    atoms = ty.atoms(member) if isinstance(member := term.type[0], Enum) else ()
    return conjunction(negation(equality(ty, term, logic.atom(ty, x))) for x in atoms if isinstance(x, ModelValue))


def may_clash(ty: Types, first: Type, second: Type) -> bool:
    """Unlike a term that compares them, this test joins no types."""

    def keys(member: Member) -> Type:
        if isinstance(member, Record):
            return (ty.enum(member.fields[0]),)
        return member.key if isinstance(member, Map) else INT if any(components(member)) else ()

    def values(member: Member) -> tuple[Type, ...]:
        if isinstance(member, Record):
            return tuple(ty.field(member, name) for name in member.fields)
        return (member.value,) if isinstance(member, Map) else components(member)

    def of_members(a: Member, b: Member) -> bool:
        if None in (kinds := {kind_of(ty, a), kind_of(ty, b)}) or len(kinds) > 1:
            return None not in kinds
        if type(a) is type(b) and isinstance(a, Record | Tuple):
            has_same_keys = a == b if isinstance(a, Record) else len(values(a)) == len(values(b))
            return has_same_keys and any(map(partial(may_clash, ty), values(a), values(b)))
        return may_clash(ty, keys(a), keys(b)) or any(may_clash(ty, x, y) for x in values(a) for y in values(b))

    return any(of_members(a, b) for a in first for b in second)


def _clash_of_members(ty: Types, a: Term, b: Term) -> Term:
    def is_alike(first: Term, second: Term) -> Term:
        return disjunction([equality(ty, first, second), clash_of(ty, first, second)])

    (one,), (other,) = a.type, b.type
    if not may_clash(ty, a.type, b.type):
        return FALSE
    if kind_of(ty, one) != kind_of(ty, other):
        return conjunction([_has_kind(ty, a), _has_kind(ty, b)])
    if isinstance(one, SetOf):
        sizes = equality(ty, sets.size(a), sets.size(b)), logic.comparison(">", sets.size(a), number(0))
        return conjunction([*sizes, sets.for_all(a, lambda item: sets.for_all(b, partial(clash_of, ty, item)))])
    differ = negation(equality(ty, a, b))
    if type(one) is type(other) and isinstance(one, Record | Tuple):
        return conjunction([differ, *map(is_alike, functions.parts(ty, a), functions.parts(ty, b))])
    keys, others = functions.keys(ty, a), functions.keys(ty, b)
    alike = sets.for_all(keys, lambda key: is_alike(functions.applied(ty, a, key), functions.applied(ty, b, key)))
    return disjunction([clash_of(ty, keys, others), conjunction([differ, equality(ty, keys, others), alike])])
