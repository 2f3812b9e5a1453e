"""Terms that convert a value to another type. They are undefined if that type does not have the value."""

from __future__ import annotations

from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.logic import as_type
from quorate.tla.translate.terms import TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.types import Enum, Map, Member, Record, Seq, SetOf, Tuple, Type, Types, find, kind


def counterpart(ty: Types, member: Member, type_: Type) -> Member | None:
    """The member of a type that has the values of this kind."""
    found = next((each for each in type_ if kind(each) == kind(member)), None)
    if found is None and isinstance(member, Record) and (map_ := find(type_, Map)) and ty.has_strings(map_.key):
        return map_  # type: ignore[no-any-return]
    return None if isinstance(member, Enum) and found != member else found


def between_unions(ty: Types, term: Term, wanted: Type, word: str) -> Term:
    def chain(it: Term) -> Term:
        kept = [member for member in it.type if counterpart(ty, member, wanted)]
        result = None if kept == [*it.type] else UNDEFINED
        for member in reversed(kept):
            own = logic.atom(ty, member.atom) if member == ty.sentinel(it.type) else as_type(it, (member,))
            value = Term(Form.AS, wanted, (own,))
            result = Term(Form.IF, wanted, (logic.is_member(it, member), value, result)) if result else value
        return result or UNDEFINED

    return logic.helper(ty, word, {"x": term}, chain, wanted)


def between_members(ty: Types, term: Term, wanted: Member) -> Term:
    """A term that is written at the wanted member without this conversion."""
    have = term.type[0]
    if have in (SetOf(()), Seq(())):
        return logic.if_empty(term, sets.NO_ELEMENTS if isinstance(have, SetOf) else functions.NO_ENTRIES)
    if isinstance(wanted, SetOf):
        item = sets.each_of("e", term)
        return Term(Form.IMAGE, term.type, (term, TRUE, item.term), binds=(item,))
    if isinstance(have, Seq) and isinstance(wanted, Seq):
        item = Local("e", have.item)
        return functions.selected(item, term, TRUE, item.term)
    return logic.shared(term, lambda it: _rebuilt(ty, it, wanted), "converted")


def on_domain(ty: Types, function: Term, wanted: Map) -> Term:
    """A FUNCTION term at a type with a fixed domain, which must be its own."""
    (keys, body), domain = function.args, functions.keys(ty, as_type(functions.NO_ENTRIES, (wanted,)))
    same = Term(Form.FUNCTION, (wanted,), (domain, body), binds=function.binds)
    return logic.conditional(ty, logic.equality(ty, keys, domain), same, UNDEFINED)


def _rebuilt(ty: Types, whole: Term, wanted: Member) -> Term:
    have = whole.type[0]
    if isinstance(have, Tuple) or isinstance(wanted, Tuple):
        count = len((have if isinstance(have, Tuple) else wanted).items)  # type: ignore[union-attr]
        items = functions.tuple_of([functions.applied(ty, whole, number(i)) for i in range(1, count + 1)])
        return logic.conditional(ty, logic.equality(ty, functions.length(ty, whole), number(count)), items, UNDEFINED)
    keys = (
        sets.interval(number(1), functions.length(ty, whole)) if isinstance(wanted, Seq) else functions.keys(ty, whole)
    )
    key = sets.each_of("k", keys)
    return Term(Form.FUNCTION, (wanted,), (keys, functions.applied(ty, whole, key.term)), binds=(key,))
