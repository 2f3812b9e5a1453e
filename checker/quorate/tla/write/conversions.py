"""Terms that convert a value to another type. They are undefined if that type does not have the value."""

from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.logic import as_type
from quorate.tla.translate.typed.terms import TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.typed.types import (
    Enum,
    Map,
    Member,
    Record,
    Seq,
    SetOf,
    Tuple,
    Type,
    Types,
    find_member,
    kind_key,
)


def corresponding_member(ty: Types, member: Member, type_: Type) -> Member | None:
    """Return the member of a type that has the values of this member's kind, or None."""
    alike = next((candidate for candidate in type_ if kind_key(candidate) == kind_key(member)), None)
    if alike is None and isinstance(member, Record) and (map_ := find_member(type_, Map)) and ty.has_strings(map_.key):
        return map_  # type: ignore[no-any-return]
    return None if isinstance(member, Enum) and alike != member else alike


def convert_union(ty: Types, term: Term, wanted: Type, word: str) -> Term:
    """Return the call of a helper that converts a union to the wanted type, member by member."""

    def chain(it: Term) -> Term:
        convertible = [member for member in it.type if corresponding_member(ty, member, wanted)]
        result = None if convertible == [*it.type] else UNDEFINED
        for member in reversed(convertible):
            as_member = logic.atom(ty, member.atom) if member == ty.sentinel(it.type) else as_type(it, (member,))
            value = Term(Form.AS, wanted, (as_member,))
            result = Term(Form.IF, wanted, (logic.has_member_type(it, member), value, result)) if result else value
        return result or UNDEFINED

    return logic.call_helper(ty, word, {"x": term}, chain, wanted)


def convert_member(ty: Types, term: Term, wanted: Member) -> Term:
    """Return an equal term that can be written at the wanted member without a further conversion."""
    have = term.type[0]
    if have in (SetOf(()), Seq(())):
        return logic.if_empty(term, sets.NO_ELEMENTS if isinstance(have, SetOf) else functions.NO_ENTRIES)
    if isinstance(wanted, SetOf):
        item = sets.element_name("e", term)
        return Term(Form.IMAGE, term.type, (term, TRUE, item.term), binds=(item,))
    if isinstance(have, Seq) and isinstance(wanted, Seq):
        item = Local("e", have.item)
        return functions.select_items(item, term, TRUE, item.term)
    return logic.evaluate_once(term, lambda it: _rebuild_by_entries(ty, it, wanted), "converted")


def convert_to_domain(ty: Types, function: Term, wanted: Map) -> Term:
    """Return a FUNCTION term at a type with a fixed domain. It is undefined unless that is its own domain."""
    (keys, body), domain = function.args, functions.domain_of(ty, as_type(functions.NO_ENTRIES, (wanted,)))
    converted = Term(Form.FUNCTION, (wanted,), (domain, body), binds=function.binds)
    return logic.conditional(ty, logic.equality(ty, keys, domain), converted, UNDEFINED)


def _rebuild_by_entries(ty: Types, whole: Term, wanted: Member) -> Term:
    have = whole.type[0]
    if isinstance(have, Tuple) or isinstance(wanted, Tuple):
        count = len((have if isinstance(have, Tuple) else wanted).items)  # type: ignore[union-attr]
        items = functions.tuple_of([functions.apply(ty, whole, number(i)) for i in range(1, count + 1)])
        return logic.conditional(ty, logic.equality(ty, functions.length(ty, whole), number(count)), items, UNDEFINED)
    keys = (
        sets.interval(number(1), functions.length(ty, whole))
        if isinstance(wanted, Seq)
        else functions.domain_of(ty, whole)
    )
    key = sets.element_name("k", keys)
    return Term(Form.FUNCTION, (wanted,), (keys, functions.apply(ty, whole, key.term)), binds=(key,))
