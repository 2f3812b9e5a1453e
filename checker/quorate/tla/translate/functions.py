"""Terms for functions, which include records, tuples and sequences."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from quorate.tla.translate import logic, sets
from quorate.tla.translate.definedness import after, with_operands
from quorate.tla.translate.logic import as_type, conditional, equality, helper, shared
from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.types import (
    EMPTY,
    INT,
    Indexed,
    Interval,
    Map,
    Record,
    Seq,
    SetOf,
    Tuple,
    Type,
    Types,
    components,
    find,
)

NO_ENTRIES = Term(Form.TUPLE, (Seq(EMPTY),))

_TAGS = ("type", "kind", "tag")
_LONGEST_CHAIN = 16  # of cases, because a spec has a limit on nesting


def by_member(ty: Types, term: Term, make: Callable[[Term], Term]) -> Term:
    """A value that is made for each member of the term's type."""
    if len(term.type) < 2:
        return make(term) if term.type else UNDEFINED

    def chain(it: Term) -> Term:
        made = [(one, make(one)) for one in (as_type(it, (member,)) for member in reversed(it.type))]
        if not (typed := [(one, value) for one, value in made if value.type]):
            return UNDEFINED
        (last, result), *others = typed
        result = with_operands(ty, [last] * (len(typed) < len(made)), result)  # the members without a value come here
        for one, value in others:
            result = conditional(ty, logic.is_member(it, one.type[0]), value, result)
        return result

    return shared(term, chain)


def tuple_of(items: Sequence[Term]) -> Term:
    if not items or not all(each.type for each in items):
        return UNDEFINED if items else NO_ENTRIES
    return Term(Form.TUPLE, (Tuple(tuple(each.type for each in items)),), tuple(items))


def record(ty: Types, fields: tuple[str, ...], items: Sequence[Term]) -> Term:
    if not all(each.type for each in items):
        return UNDEFINED
    member = Record(fields)
    for name, item in zip(fields, items, strict=True):
        ty.store(member, name, item.type, item.literal)
        if name.lower().endswith(_TAGS) and item.literal is not None and not isinstance(item.literal, int):
            ty.names.setdefault(member, set()).add(getattr(item.literal, "name", item.literal))
    return Term(Form.RECORD, (member,), tuple(items))


def function(ty: Types, key: Local, keys: Term, value: Term) -> Term:
    if not key.type or not value.type:
        return logic.if_empty(sets.image([(key, keys)], UNDEFINED), NO_ENTRIES)
    return Term(Form.FUNCTION, (_functions_on(ty, keys, value.type),), (keys, value), binds=(key,))


def _functions_on(ty: Types, keys: Term, values: Type) -> Indexed:
    domain, plain = sets.domain(keys), keys.unnamed
    if domain is None and plain.form is Form.RANGE and plain.args[0].literal == 1:
        return Seq(values)
    return ty.map(sets.item_type(keys), values, domain)


def all_functions(ty: Types, keys: Term, values: Term) -> Term:
    """`[S -> T]`"""
    if not keys.type or not values.type:
        return UNDEFINED
    only_empty = sets.enumeration(ty, [NO_ENTRIES])
    if not sets.item_type(keys) or not sets.item_type(values):
        none = sets.NO_ELEMENTS if sets.item_type(values) else logic.if_empty(values, sets.NO_ELEMENTS)
        return conditional(ty, equality(ty, keys, sets.NO_ELEMENTS), only_empty, none)
    member = _functions_on(ty, keys, sets.item_type(values))

    def listed(among: Term, range_: Term) -> Term:
        def extended(key: Term, partial: Term) -> Term:
            shorter, value = sets.each_of("f", partial), sets.each_of("value", range_)
            if isinstance(member, Seq):
                return sets.image([(shorter, partial), (value, range_)], appended(ty, shorter.term, value.term))
            longer = merged(ty, singleton(ty, key, value.term), shorter.term)
            return sets.image([(shorter, partial), (value, range_)], longer)

        return sets.fold(ty, among, only_empty, ("key", "partial"), extended, sets.any_of)

    every = helper(ty, "functions", {"keys": keys, "values": values}, listed, isinstance(member, Seq))
    return Term(Form.ALL_FUNCTIONS, (SetOf((member,)),), (values, every))


def singleton(ty: Types, key: Term, value: Term) -> Term:
    if not key.type or not value.type:
        return UNDEFINED
    type_ = (ty.map(key.type, value.type, None),)
    return Term(Form.UPDATED, type_, (as_type(NO_ENTRIES, type_), key, value))


def _is_singleton(table: Term) -> bool:
    return table.form is Form.UPDATED and table.args[0].form is Form.AS and table.args[0].args == (NO_ENTRIES,)


def merged(ty: Types, first: Term, second: Term) -> Term:
    """`f @@ g`"""

    def both(left: Term, right: Term) -> Term:
        one, other = left.type[0], right.type[0]
        if not isinstance(one, Record | Indexed) or not isinstance(other, Record | Indexed):
            return UNDEFINED
        if one == Seq(EMPTY) or other == Seq(EMPTY):
            return logic.if_empty(left, right) if one == Seq(EMPTY) else logic.if_empty(right, left)
        if isinstance(one, Record) and isinstance(other, Record):
            fields = tuple(ty.order.sorted({*one.fields, *other.fields}))

            def combined(a: Term, b: Term) -> Term:
                return record(ty, fields, [field(ty, a if name in one.fields else b, name) for name in fields])

            return helper(ty, "merged", {"first": left, "second": right}, combined)
        type_ = (ty.map(ty.join(ty.keys(one), ty.keys(other)), ty.join(ty.values(one), ty.values(other)), None),)
        if _is_singleton(left):
            return Term(Form.UPDATED, type_, (as_type(right, type_), *left.args[1:]))
        if _is_singleton(right) and not right.can_fail and left.type == type_ and not left.args:
            has_key = sets.contains(ty, keys(ty, left), right.args[1])
            return conditional(ty, has_key, left, Term(Form.UPDATED, type_, (left, *right.args[1:])))
        return Term(Form.MERGE, type_, (left, right))

    return by_member(ty, first, lambda left: by_member(ty, second, lambda right: both(left, right)))


# --- reading ----------------------------------------------------------------------------------------


def keys(ty: Types, whole: Term) -> Term:
    """`DOMAIN f`"""

    def of(one: Term) -> Term:
        match one.type[0]:
            case Record(fields):
                return sets.enumeration(ty, [logic.atom(ty, name) for name in fields])
            case Seq(()):
                return logic.if_empty(one, sets.NO_ELEMENTS)
            case Tuple() | Seq():
                return sets.interval(number(1), length(ty, one))
            case Map(key):
                return Term(Form.KEYS, (SetOf(key),), (one,))
        return UNDEFINED

    return by_member(ty, whole, of)


def is_function(ty: Types, whole: Term) -> Term:
    return logic.holds_for(ty, whole, lambda one: TRUE if isinstance(one.type[0], Record | Indexed) else FALSE)


def applied(ty: Types, whole: Term, key: Term) -> Term:
    """`f[k]`"""
    if not key.type:
        return UNDEFINED
    if len(whole.type) > 1 and isinstance(name := key.literal, str) and not find(whole.type, Map):
        types = [ty.field(each, name) for each in whole.type if isinstance(each, Record) and name in each.fields]
        if types and types[0] and all(each == types[0] for each in types):
            return Term(Form.FIELD, types[0], (whole,), name)
        return helper(ty, f"{name}_of", {"r": whole}, lambda it: by_member(ty, it, lambda one: _entry(ty, one, key)))
    return by_member(ty, whole, lambda one: _entry(ty, one, key))


def _entry(ty: Types, whole: Term, key: Term) -> Term:
    match whole.type[0]:
        case Record(fields) if key.literal is not None:
            return field(ty, whole, key.literal) if key.literal in fields else UNDEFINED
        case Tuple(items) if key.literal is not None:
            is_position = key.type == INT and 1 <= key.literal <= len(items)
            return field(ty, whole, key.literal) if is_position else UNDEFINED
        case Record() | Tuple() as member if ty.overlap(ty.keys(member), key.type):
            return helper(ty, "entry", {"r": whole, "key": key}, lambda it, k: _cases(ty, it, k, field))
        case Seq() | Map() as member if ty.overlap(ty.keys(member), key.type) and ty.values(member):
            return Term(Form.INDEX, ty.values(member), (whole, key), has_key=_has_key(ty, member, key))
    return UNDEFINED


def _has_key(ty: Types, member: Seq | Map, key: Term) -> bool:
    """Whether the key is in the domain in every instance and state."""
    if not isinstance(member, Map) or member.domain is None:
        return False
    among = key.data.among if key.form is Form.LOCAL else None
    return ty.covers(member.domain, key.type) or (among is not None and sets.domain(among) == member.domain)


def _cases(
    ty: Types, whole: Term, key: Term, make: Callable[[Types, Term, Any], Term], other: Term = UNDEFINED
) -> Term:
    """One value for each field of a record or a tuple that the key can be."""
    member = whole.type[0]
    names = member.fields if isinstance(member, Record) else range(1, len(find(whole.type, Tuple).items) + 1)

    def is_key(name: Any) -> Term:
        return equality(ty, key, logic.atom(ty, name) if isinstance(name, str) else number(name))

    def among(some: Sequence[Any]) -> Term:
        if len(some) > _LONGEST_CHAIN:
            first, second = some[: len(some) // 2], some[len(some) // 2 :]
            return conditional(ty, logic.disjunction(map(is_key, first)), among(first), among(second))
        result = other
        for name in reversed(some):
            result = conditional(ty, is_key(name), make(ty, whole, name), result)
        return result

    return among(names)


def parts(ty: Types, whole: Term) -> list[Term]:
    """The parts of a record or a tuple."""
    member = whole.type[0]
    names = member.fields if isinstance(member, Record) else range(1, len(components(member)) + 1)
    return [field(ty, whole, name) for name in names]


def field(ty: Types, whole: Term, name: Any) -> Term:
    """A field of a record, or a position of a tuple."""
    member: Any = whole.type[0]
    if whole.form in (Form.RECORD, Form.TUPLE):
        return whole.args[member.fields.index(name) if isinstance(member, Record) else name - 1]
    type_ = ty.field(member, name) if isinstance(member, Record) else member.items[name - 1]
    return Term(Form.FIELD, type_, (whole,), name) if type_ else UNDEFINED


# --- changing ---------------------------------------------------------------------------------------


def replaced(ty: Types, whole: Term, key: Term, make: Callable[[Term], Term]) -> Term:
    """`[f EXCEPT ![k] = make(@)]`, which is f if k is not in its domain."""
    if not key.type:
        return UNDEFINED

    def changed(it: Term, at: Term) -> Term:
        new = make(applied(ty, it, at))
        if sum(isinstance(each, Record | Indexed) for each in it.type) < 2:
            return by_member(ty, it, lambda one: _with(ty, one, at, new))
        return shared(new, lambda value: by_member(ty, it, lambda one: _with(ty, one, at, value)))

    return shared(whole, lambda it: shared(key, lambda at: changed(it, at), "key"), "changed")


def _with(ty: Types, whole: Term, key: Term, new: Term) -> Term:
    member = whole.type[0]
    if not isinstance(member, Record | Indexed):
        return UNDEFINED
    if isinstance(member, Record | Tuple):
        if key.literal is None:
            return shared(new, lambda it: _cases(ty, whole, key, lambda _, r, f: _with_field(ty, r, f, it), whole))
        return _with_field(ty, whole, key.literal, new) if _entry(ty, whole, key).type else whole
    if not ty.overlap(ty.keys(member), key.type):
        return whole
    values = ty.join(ty.values(member), new.type)
    type_ = Seq(values) if isinstance(member, Seq) else ty.map(member.key, values, member.domain)
    updated = Term(Form.UPDATED, (type_,), (whole, key, new))
    fails_outside = isinstance(member, Seq) or ty.is_total(member)
    if fails_outside and not ty.cautious and ty.join(ty.keys(member), key.type) == ty.keys(member):
        return updated
    return conditional(ty, sets.contains(ty, keys(ty, whole), key), updated, whole)


def _with_field(ty: Types, whole: Term, name: Any, new: Term) -> Term:
    member: Any = whole.type[0]
    if isinstance(member, Tuple):
        return tuple_of([new if i == name else field(ty, whole, i) for i in range(1, len(member.items) + 1)])
    ty.store(member, name, new.type, new.literal)
    return Term(Form.WITH, whole.type, (whole, new), name) if new.type else UNDEFINED


def with_field(ty: Types, whole: Term, name: str, new: Term) -> Term:
    """The expansion of a WITH term: a copy of the record with one field replaced."""
    member = find(whole.type, Record)

    def copy(old: Term, value: Term) -> Term:
        return Term(
            Form.RECORD, old.type, tuple(value if each == name else field(ty, old, each) for each in member.fields)
        )

    value = Term(Form.AS, ty.field(member, name), (new,))
    return helper(ty, f"with_{name}", {"r": whole, "value": value}, copy)


# --- sequences --------------------------------------------------------------------------------------


def as_sequence(ty: Types, term: Term) -> Term:
    if not (member := find(term.type, Indexed)):
        return UNDEFINED
    if not ty.values(member) or ty.overlap(ty.keys(member), INT):
        return as_type(term, (Seq(ty.values(member)),))
    # A function with other keys is a sequence if it is empty.
    return conditional(ty, logic.comparison("<=", length(ty, term), number(0)), NO_ENTRIES, UNDEFINED)


def item_type(sequence: Term) -> Type:
    return found.item if (found := find(sequence.type, Seq)) else EMPTY


def length(ty: Types, term: Term) -> Term:
    match (term := logic.as_kind(term, Indexed)).type:
        case (Tuple(items),):
            return number(len(items))
        case (Seq(item),):
            return Term(Form.LENGTH, INT, (term,)) if item else logic.if_empty(term, number(0))
    return sets.size(keys(ty, term))


def may_have_other_keys(type_: Type) -> bool:
    """Whether a function of this type may not be a sequence."""
    member = find(type_, Map)
    return member is not None and not (isinstance(member.domain, Interval) and member.domain.low == 1)


def sequence_length(ty: Types, term: Term) -> Term:
    """`Len(s)`, which is undefined for any other function."""

    def checked(table: Term) -> Term:
        count = length(ty, table)
        return conditional(ty, equality(ty, keys(ty, table), sets.interval(number(1), count)), count, UNDEFINED)

    if may_have_other_keys((indexed := logic.as_kind(term, Indexed)).type):
        return helper(ty, "Len", {"f": indexed}, checked)
    return with_operands(ty, [indexed], length(ty, indexed))


def head(ty: Types, term: Term) -> Term:
    first = applied(ty, term, number(1))
    return after(ty, [sequence_length(ty, term)], first) if may_have_other_keys(term.type) else first


def appended(ty: Types, sequence: Term, item: Term) -> Term:
    if not (sequence := as_sequence(ty, sequence)).type or not item.type:
        return UNDEFINED
    return Term(Form.APPEND, (Seq(ty.join(item_type(sequence), item.type)),), (sequence, item))


def concatenated(ty: Types, first: Term, second: Term) -> Term:
    first, second = as_sequence(ty, first), as_sequence(ty, second)
    return (
        Term(Form.CONCAT, ty.join(first.type, second.type), (first, second))
        if first.type and second.type
        else UNDEFINED
    )


def tail(ty: Types, sequence: Term) -> Term:
    sequence = as_sequence(ty, sequence)
    return Term(Form.TAIL, sequence.type, (sequence,)) if item_type(sequence) else UNDEFINED


def subsequence(ty: Types, sequence: Term, first: Term, last: Term) -> Term:
    def sliced(items: Term, i: Term, j: Term) -> Term:
        return conditional(ty, logic.comparison(">", i, j), NO_ENTRIES, Term(Form.SLICE, items.type, (items, i, j)))

    if not first.type or not last.type:
        return UNDEFINED
    if not item_type(sequence := as_sequence(ty, sequence)):
        return conditional(ty, logic.comparison(">", first, last), sequence, UNDEFINED)
    return helper(ty, "SubSeq", {"s": sequence, "first": as_type(first, INT), "last": as_type(last, INT)}, sliced)


def selected(name: Local, sequence: Term, condition: Term, item: Term) -> Term:
    """The sequence of an item for each one of another sequence that satisfies a condition."""
    return Term(Form.SELECT, (Seq(item.type),), (sequence, condition, item), binds=(name,))
