"""Terms for the values of a type, and for operations that give one of these where they would be undefined."""

from dataclasses import replace

from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, TRUE, Form, Local, Term, number
from quorate.tla.translate.typed.types import Boolean, Enum, Integer, Map, Record, Seq, SetOf, Sort, Tuple, Type, Types


def with_default(ty: Types, term: Term) -> Term:
    """Return a term that has the value of this one if that is defined. Some common operations then always have one."""
    match term.form, term.args:
        case Form.EXTREME, (among,):
            is_defined = logic.negation(logic.equality(ty, among, sets.NO_ELEMENTS))
        case Form.CHOOSE, _:
            is_defined, _ = fitting_values(term)
        case Form.TAIL, (sequence,):
            is_defined = logic.comparison(">", functions.length(ty, sequence), number(0))
        case Form.INDEX, (table, key):
            is_defined = sets.contains(ty, functions.domain_of(ty, table), key)
        case Form.UPDATED, (table, key, _) if table.type == term.type and _has_fixed_keys(ty, term.type):
            return logic.conditional(ty, sets.contains(ty, functions.domain_of(ty, table), key), term, table)
        case _:
            return term
    return logic.conditional(ty, is_defined, term, some_value(ty, term.type))


def with_same_set(ty: Types, term: Term, value: Term) -> Term:
    """Return a term that has the `value` if that is the one of this term, and else keeps the set of its bound name.

    So a filter is still a subset of its set, and a function still has its domain.
    """
    name, among, body = term.binds[0], term.args[0], term.args[-1]
    if term.form is Form.IMAGE and len(term.binds) == 1 and body.data is name:
        return replace(term, args=(among, sets.contains(ty, value, name.term), body))
    if term.form is Form.FUNCTION and not (isinstance(member := term.type[0], Map) and ty.is_total(member)):
        has_key = sets.contains(ty, functions.domain_of(ty, value), name.term)
        entry = logic.conditional(ty, has_key, functions.apply(ty, value, name.term), some_value(ty, body.type))
        return replace(term, args=(among, entry))
    return value


def _has_fixed_keys(ty: Types, type_: Type) -> bool:
    """Whether an update of such a function is an `EXCEPT`, which ignores a key outside of the domain."""
    return isinstance(member := type_[0], Seq) or (isinstance(member, Map) and ty.is_total(member))


def fitting_values(choice: Term) -> tuple[Term, Term]:
    """Return the condition that a `CHOOSE` has a value, and the set of the values that fit."""
    (name,), (among, test) = choice.binds, choice.args
    fitting = Term(Form.IMAGE, (SetOf(name.type),), (among, test, name.term), binds=(name,))
    return logic.quantifier(Form.EXISTS, name, among, test), fitting


def all_values(type_: Type) -> Term:
    return Term(Form.ALL_VALUES, (SetOf(type_),))


def some_value(ty: Types, type_: Type) -> Term:
    """Return a term for one value of a type."""
    match member := type_[0] if type_ else Boolean():
        case Boolean():
            value = FALSE
        case Integer():
            value = number(0)
        case Enum(atom):
            value = logic.atom(ty, atom)
        case Sort():
            value = sets.choose_any(Local("some", (member,)), all_values((member,)), TRUE)
        case SetOf():
            value = sets.NO_ELEMENTS
        case Record(fields):
            value = Term(Form.RECORD, (member,), tuple(some_value(ty, ty.field_type(member, x)) for x in fields))
        case Tuple(items):
            value = Term(Form.TUPLE, (member,), tuple(some_value(ty, item) for item in items))
        case Map(key, item) if ty.is_total(member):
            keys = Term(Form.KEY_TYPE, (SetOf(key),), data=member)
            value = Term(Form.FUNCTION, (member,), (keys, some_value(ty, item)), binds=(Local("key", key),))
        case _:
            value = functions.NO_ENTRIES
    return logic.as_type(value, type_)
