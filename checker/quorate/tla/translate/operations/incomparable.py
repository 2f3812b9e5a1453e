"""The conditions under which TLC stops at a comparison, as terms. `tla.values.incomparable` has the rule for values."""

from collections.abc import Callable
from functools import partial

from quorate.tla.resolve.closures import LAZY_SETS, Closure
from quorate.tla.resolve.expressions import Op
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.logic import conjunction, disjunction, equality, negation, test_by_member
from quorate.tla.translate.typed.terms import FALSE, Term, number
from quorate.tla.translate.typed.types import (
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
from quorate.tla.values.forms import ModelValue

_ELEMENT_KINDS = dict.fromkeys(LAZY_SETS, Map) | {Op.NAT: Integer, Op.INT: Integer, Op.STRINGS: Enum, Op.SUBSETS: SetOf}
_KINDS_OF_IDENTIFIERS: dict[type, type] = {str: Enum, int: Integer}


def are_incomparable(ty: Types, a: Term, b: Term) -> Term:
    """Return the condition under which TLC cannot compare two terms."""
    if any(isinstance(side.literal, ModelValue) for side in (a, b)) or not may_be_incomparable(ty, a.type, b.type):
        return FALSE

    def by_members(first: Term, second: Term) -> Term:
        return test_by_member(
            ty, first, lambda one: test_by_member(ty, second, partial(_members_incomparable, ty, one))
        )

    return logic.call_helper(ty, "incomparable", {"a": a, "b": b}, by_members)


def has_incomparable_element(ty: Types, among: Term | Closure, item: Term) -> Term:
    """Return the condition that the item is incomparable with an element of a set.

    In a lazy set, only the outermost kind counts.
    """
    if isinstance(among, Term):
        return exists_in(among, partial(are_incomparable, ty, item))
    if not among.is_lazy_set() or not item.type:
        return FALSE
    if (following := among.unfold_once()) is not None:
        return has_incomparable_element(ty, following, item)
    if kind := _ELEMENT_KINDS.get(among.op):
        return test_by_member(
            ty, item, lambda one: FALSE if kind_of(ty, one.type[0]) in (kind, None) else _is_not_model_value(ty, one)
        )
    count = {Op.UNION: 2, Op.FILTER: 1, Op.DIFFERENCE: 1}.get(among.op, 0)
    return disjunction(has_incomparable_element(ty, part, item) for part in among.parts[:count])


def has_mixed_collections(ty: Types) -> bool:
    """Whether some term is a set or a function whose elements or keys may be incomparable."""
    sets_and_maps = (member for member in ty.term_members if isinstance(member, SetOf | Map))
    sorted_types = {member.item if isinstance(member, SetOf) else member.key for member in sets_and_maps}
    return any(may_be_incomparable(ty, type_, type_) for type_ in sorted_types)


def exists_in(among: Term, test: Callable[[Term], Term]) -> Term:
    """Return the formula that some element of a set satisfies a test."""
    return negation(sets.for_all(among, lambda item: negation(test(item)))) if sets.item_type(among) else FALSE


def kind_of(ty: Types, member: Member) -> type | None:
    """Return the kind that TLC compares a member as, or None if it has only model values."""
    if isinstance(member, Sort):
        return _KINDS_OF_IDENTIFIERS.get(type(next(iter(ty.sorts[member.name]), None)))
    if isinstance(member, Enum):
        return Enum if ty.has_strings((member,)) else None
    return Map if isinstance(member, Record | Indexed) else type(member)


def _is_not_model_value(ty: Types, term: Term) -> Term:
    """Return the condition that the term is not one of the model values that share an enum with strings."""
    atoms = ty.atoms(member) if isinstance(member := term.type[0], Enum) else ()
    return conjunction(negation(equality(ty, term, logic.atom(ty, x))) for x in atoms if isinstance(x, ModelValue))


def may_be_incomparable(ty: Types, first: Type, second: Type) -> bool:
    """Whether values of two types may be incomparable. Unlike a term that compares them, it joins no types."""

    def keys(member: Member) -> Type:
        if isinstance(member, Record):
            return (ty.enum_of(member.fields[0]),)
        return member.key if isinstance(member, Map) else INT if any(components(member)) else ()

    def values(member: Member) -> tuple[Type, ...]:
        if isinstance(member, Record):
            return tuple(ty.field_type(member, name) for name in member.fields)
        return (member.value,) if isinstance(member, Map) else components(member)

    def members_conflict(a: Member, b: Member) -> bool:
        if None in (kinds := {kind_of(ty, a), kind_of(ty, b)}) or len(kinds) > 1:
            return None not in kinds
        if type(a) is type(b) and isinstance(a, Record | Tuple):
            has_same_keys = a == b if isinstance(a, Record) else len(values(a)) == len(values(b))
            return has_same_keys and any(map(partial(may_be_incomparable, ty), values(a), values(b)))
        return may_be_incomparable(ty, keys(a), keys(b)) or any(
            may_be_incomparable(ty, x, y) for x in values(a) for y in values(b)
        )

    return any(members_conflict(a, b) for a in first for b in second)


def _members_incomparable(ty: Types, a: Term, b: Term) -> Term:
    """Return the condition that two terms are incomparable. The type of each has only one member."""

    def is_alike(first: Term, second: Term) -> Term:
        return disjunction([equality(ty, first, second), are_incomparable(ty, first, second)])

    (one,), (other,) = a.type, b.type
    if not may_be_incomparable(ty, a.type, b.type):
        return FALSE
    if kind_of(ty, one) != kind_of(ty, other):
        return conjunction([_is_not_model_value(ty, a), _is_not_model_value(ty, b)])
    if isinstance(one, SetOf):
        sizes = equality(ty, sets.size(a), sets.size(b)), logic.comparison(">", sets.size(a), number(0))
        return conjunction([*sizes, sets.for_all(a, lambda item: sets.for_all(b, partial(are_incomparable, ty, item)))])
    differ = negation(equality(ty, a, b))
    if type(one) is type(other) and isinstance(one, Record | Tuple):
        return conjunction([differ, *map(is_alike, functions.all_fields(ty, a), functions.all_fields(ty, b))])
    keys, others = functions.domain_of(ty, a), functions.domain_of(ty, b)
    alike = sets.for_all(keys, lambda key: is_alike(functions.apply(ty, a, key), functions.apply(ty, b, key)))
    return disjunction([are_incomparable(ty, keys, others), conjunction([differ, equality(ty, keys, others), alike])])
