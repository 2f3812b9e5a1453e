"""Terms for functions, which include records, tuples and sequences."""

from collections.abc import Callable, Sequence
from typing import Any

from quorate.tla.translate.operations import sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import after_evaluating, with_operands
from quorate.tla.translate.typed.logic import as_type, call_helper, conditional, equality, evaluate_once
from quorate.tla.translate.typed.terms import FALSE, TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.typed.types import (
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
    find_member,
)

NO_ENTRIES = Term(Form.TUPLE, (Seq(EMPTY),))

_TAG_SUFFIXES = ("type", "kind", "tag")
_MAX_CHAIN_LENGTH = 16  # of cases, because a spec has a limit on nesting


def for_each_member(ty: Types, term: Term, make: Callable[[Term], Term]) -> Term:
    """Return a case distinction that applies `make` to the term as each member of its union type."""
    if len(term.type) < 2:
        return make(term) if term.type else UNDEFINED

    def chain(it: Term) -> Term:
        cases = [(one, make(one)) for one in (as_type(it, (member,)) for member in reversed(it.type))]
        if not (typed := [(one, value) for one, value in cases if value.type]):
            return UNDEFINED
        (last, result), *others = typed
        result = with_operands(ty, [last] * (len(typed) < len(cases)), result)  # the members without a value come here
        for one, value in others:
            result = conditional(ty, logic.has_member_type(it, one.type[0]), value, result)
        return result

    return evaluate_once(term, chain)


def tuple_of(items: Sequence[Term]) -> Term:
    if not items or not all(item.type for item in items):
        return UNDEFINED if items else NO_ENTRIES
    return Term(Form.TUPLE, (Tuple(tuple(item.type for item in items)),), tuple(items))


def record(ty: Types, fields: tuple[str, ...], items: Sequence[Term]) -> Term:
    if not all(item.type for item in items):
        return UNDEFINED
    member = Record(fields)
    for name, item in zip(fields, items, strict=True):
        ty.widen_field(member, name, item.type, item.literal)
        if name.lower().endswith(_TAG_SUFFIXES) and item.literal is not None and not isinstance(item.literal, int):
            ty.names.setdefault(member, set()).add(getattr(item.literal, "name", item.literal))
    return Term(Form.RECORD, (member,), tuple(items))


def function(ty: Types, key: Local, keys: Term, value: Term) -> Term:
    """Return the term for `[key \\in keys |-> value]`."""
    if not key.type or not value.type:
        return logic.if_empty(sets.image([(key, keys)], UNDEFINED), NO_ENTRIES)
    return Term(Form.FUNCTION, (_function_type(ty, keys, value.type),), (keys, value), binds=(key,))


def _function_type(ty: Types, keys: Term, values: Type) -> Indexed:
    domain = sets.static_domain(keys)
    plain = keys.without_names
    if domain is None and plain.form is Form.RANGE and plain.args[0].literal == 1:
        return Seq(values)
    return ty.make_map(sets.item_type(keys), values, domain)


def all_functions(ty: Types, keys: Term, values: Term) -> Term:
    """Return the set `[keys -> values]`."""
    if not keys.type or not values.type:
        return UNDEFINED
    only_empty = sets.enumeration(ty, [NO_ENTRIES])
    if not sets.item_type(keys) or not sets.item_type(values):
        none = sets.NO_ELEMENTS if sets.item_type(values) else logic.if_empty(values, sets.NO_ELEMENTS)
        return conditional(ty, equality(ty, keys, sets.NO_ELEMENTS), only_empty, none)
    member = _function_type(ty, keys, sets.item_type(values))

    def listed(among: Term, range_: Term) -> Term:
        def extended(key: Term, partial: Term) -> Term:
            shorter, value = sets.element_name("f", partial), sets.element_name("value", range_)
            if isinstance(member, Seq):
                return sets.image([(shorter, partial), (value, range_)], append(ty, shorter.term, value.term))
            longer = merge(ty, singleton(ty, key, value.term), shorter.term)
            return sets.image([(shorter, partial), (value, range_)], longer)

        return sets.fold(ty, among, only_empty, ("key", "partial"), extended, sets.choose_any)

    every = call_helper(ty, "functions", {"keys": keys, "values": values}, listed, isinstance(member, Seq))
    return Term(Form.ALL_FUNCTIONS, (SetOf((member,)),), (values, every))


def is_function_type(ty: Types, among: Term) -> bool:
    """Whether a set is `[S -> T]`, and has all values of a type. A bound name ranges over it without listing it."""
    if among.form is not Form.ALL_FUNCTIONS or not isinstance(member := sets.item_type(among)[0], Map):
        return False
    domain = sets.static_domain(among.args[0])
    return ty.is_total(member) and (isinstance(domain, Interval) or ty.covers(domain, member.value))


def singleton(ty: Types, key: Term, value: Term) -> Term:
    """Return the function `key :> value`."""
    if not key.type or not value.type:
        return UNDEFINED
    type_ = (ty.make_map(key.type, value.type, None),)
    return Term(Form.UPDATED, type_, (as_type(NO_ENTRIES, type_), key, value))


def _is_singleton(table: Term) -> bool:
    return table.form is Form.UPDATED and table.args[0].form is Form.AS and table.args[0].args == (NO_ENTRIES,)


def merge(ty: Types, first: Term, second: Term) -> Term:
    """Return the function `first @@ second`."""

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

            return call_helper(ty, "merged", {"first": left, "second": right}, combined)
        type_ = (
            ty.make_map(
                ty.join(ty.key_type(one), ty.key_type(other)), ty.join(ty.value_type(one), ty.value_type(other)), None
            ),
        )
        if _is_singleton(left):
            return Term(Form.UPDATED, type_, (as_type(right, type_), *left.args[1:]))
        if _is_singleton(right) and not right.can_fail and left.type == type_ and not left.args:
            has_key = sets.contains(ty, domain_of(ty, left), right.args[1])
            return conditional(ty, has_key, left, Term(Form.UPDATED, type_, (left, *right.args[1:])))
        return Term(Form.MERGE, type_, (left, right))

    return for_each_member(ty, first, lambda left: for_each_member(ty, second, lambda right: both(left, right)))


# --- reading ----------------------------------------------------------------------------------------


def domain_of(ty: Types, whole: Term) -> Term:
    """Return `DOMAIN whole`."""

    def of_member(one: Term) -> Term:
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

    return for_each_member(ty, whole, of_member)


def is_function(ty: Types, whole: Term) -> Term:
    ty.meetings.update((member, None) for member in whole.type)
    return logic.test_by_member(ty, whole, lambda one: TRUE if isinstance(one.type[0], Record | Indexed) else FALSE)


def apply(ty: Types, whole: Term, key: Term) -> Term:
    """Return `whole[key]`."""
    if not key.type:
        return UNDEFINED
    if len(whole.type) > 1 and isinstance(name := key.literal, str) and not find_member(whole.type, Map):
        types = [
            ty.field_type(member, name) for member in whole.type if isinstance(member, Record) and name in member.fields
        ]
        if types and types[0] and all(member == types[0] for member in types):
            return Term(Form.FIELD, types[0], (whole,), name)
        return call_helper(
            ty, f"{name}_of", {"r": whole}, lambda it: for_each_member(ty, it, lambda one: _apply_member(ty, one, key))
        )
    return for_each_member(ty, whole, lambda one: _apply_member(ty, one, key))


def _apply_member(ty: Types, whole: Term, key: Term) -> Term:
    """Return `whole[key]` for a function whose type has only one member."""
    match whole.type[0]:
        case Record(fields) as member if _is_plain_key(member, key):
            return field(ty, whole, key.literal) if key.literal in fields else UNDEFINED
        case Tuple(items) as member if _is_plain_key(member, key):
            return field(ty, whole, key.literal) if 1 <= key.literal <= len(items) else UNDEFINED
        case Record() | Tuple() as member if ty.overlap(ty.key_type(member), key.type):
            return call_helper(ty, "entry", {"r": whole, "key": key}, lambda it, k: _switch_on_key(ty, it, k, field))
        case Seq() | Map() as member if ty.overlap(ty.key_type(member), key.type) and ty.value_type(member):
            return Term(Form.INDEX, ty.value_type(member), (whole, key), has_key=_surely_has_key(ty, member, key))
    return UNDEFINED


def _is_plain_key(member: Record | Tuple, key: Term) -> bool:
    """Whether the key is a literal string for a record, or a literal number for a tuple.

    Any other key is compared with the fields, so that a proof states that a model value differs from them.
    """
    return type(key.literal) is (str if isinstance(member, Record) else int)


def _surely_has_key(ty: Types, member: Seq | Map, key: Term) -> bool:
    """Whether the key is in the domain in every instance and state."""
    if not isinstance(member, Map) or member.domain is None:
        return False
    among = key.data.among if key.form is Form.LOCAL else None
    return ty.covers(member.domain, key.type) or (among is not None and sets.static_domain(among) == member.domain)


def _switch_on_key(
    ty: Types, whole: Term, key: Term, make: Callable[[Types, Term, Any], Term], other: Term = UNDEFINED
) -> Term:
    """Return a case distinction with one value for each field of a record or a tuple that the key can be."""
    member = whole.type[0]
    names = member.fields if isinstance(member, Record) else range(1, len(find_member(whole.type, Tuple).items) + 1)

    def is_key(name: Any) -> Term:
        return equality(ty, key, logic.atom(ty, name) if isinstance(name, str) else number(name))

    def among(some: Sequence[Any]) -> Term:
        if len(some) > _MAX_CHAIN_LENGTH:
            first, second = some[: len(some) // 2], some[len(some) // 2 :]
            return conditional(ty, logic.disjunction(map(is_key, first)), among(first), among(second))
        result = other
        for name in reversed(some):
            result = conditional(ty, is_key(name), make(ty, whole, name), result)
        return result

    return among(names)


def all_fields(ty: Types, whole: Term) -> list[Term]:
    """Return the parts of a record or a tuple."""
    member = whole.type[0]
    names = member.fields if isinstance(member, Record) else range(1, len(components(member)) + 1)
    return [field(ty, whole, name) for name in names]


def field(ty: Types, whole: Term, name: Any) -> Term:
    """Return a field of a record, or a position of a tuple."""
    member: Any = whole.type[0]
    if whole.form in (Form.RECORD, Form.TUPLE):
        return whole.args[member.fields.index(name) if isinstance(member, Record) else name - 1]
    type_ = ty.field_type(member, name) if isinstance(member, Record) else member.items[name - 1]
    return Term(Form.FIELD, type_, (whole,), name) if type_ else UNDEFINED


# --- changing ---------------------------------------------------------------------------------------


def replace_entry(ty: Types, whole: Term, key: Term, make: Callable[[Term], Term]) -> Term:
    """Return `[whole EXCEPT ![key] = make(@)]`, which is `whole` if the key is not in its domain."""
    if not key.type:
        return UNDEFINED

    def changed(it: Term, at: Term) -> Term:
        new = make(apply(ty, it, at))
        if sum(isinstance(member, Record | Indexed) for member in it.type) < 2:
            return for_each_member(ty, it, lambda one: _with_entry(ty, one, at, new))
        return evaluate_once(new, lambda value: for_each_member(ty, it, lambda one: _with_entry(ty, one, at, value)))

    return evaluate_once(whole, lambda it: evaluate_once(key, lambda at: changed(it, at), "key"), "changed")


def _with_entry(ty: Types, whole: Term, key: Term, new: Term) -> Term:
    """Return a function with a new value at a key. Its type has only one member."""
    member = whole.type[0]
    if not isinstance(member, Record | Indexed):
        return UNDEFINED
    if isinstance(member, Record | Tuple):
        if not _is_plain_key(member, key):
            return evaluate_once(
                new, lambda it: _switch_on_key(ty, whole, key, lambda _, r, f: _with_field(ty, r, f, it), whole)
            )
        return _with_field(ty, whole, key.literal, new) if _apply_member(ty, whole, key).type else whole
    if not ty.overlap(ty.key_type(member), key.type):
        return whole
    values = ty.join(ty.value_type(member), new.type)
    type_ = Seq(values) if isinstance(member, Seq) else ty.make_map(member.key, values, member.domain)
    updated = Term(Form.UPDATED, (type_,), (whole, key, new))
    fails_outside = isinstance(member, Seq) or ty.is_total(member)
    if fails_outside and not ty.cautious and ty.join(ty.key_type(member), key.type) == ty.key_type(member):
        return updated
    return conditional(ty, sets.contains(ty, domain_of(ty, whole), key), updated, whole)


def _with_field(ty: Types, whole: Term, name: Any, new: Term) -> Term:
    member: Any = whole.type[0]
    if isinstance(member, Tuple):
        return tuple_of([new if i == name else field(ty, whole, i) for i in range(1, len(member.items) + 1)])
    ty.widen_field(member, name, new.type, new.literal)
    return Term(Form.WITH, whole.type, (whole, new), name) if new.type else UNDEFINED


def expand_with(ty: Types, whole: Term, name: str, new: Term) -> Term:
    """Return the expansion of a WITH term: a copy of the record with one field replaced."""
    member = find_member(whole.type, Record)

    def copy(old: Term, value: Term) -> Term:
        return Term(
            Form.RECORD, old.type, tuple(value if other == name else field(ty, old, other) for other in member.fields)
        )

    value = Term(Form.AS, ty.field_type(member, name), (new,))
    return call_helper(ty, f"with_{name}", {"r": whole, "value": value}, copy)


# --- sequences --------------------------------------------------------------------------------------


def as_sequence(ty: Types, term: Term) -> Term:
    if not (member := find_member(term.type, Indexed)):
        return UNDEFINED
    if not ty.value_type(member) or ty.overlap(ty.key_type(member), INT):
        return as_type(term, (Seq(ty.value_type(member)),))
    # A function with other keys is a sequence if it is empty.
    return conditional(ty, logic.comparison("<=", length(ty, term), number(0)), NO_ENTRIES, UNDEFINED)


def item_type(sequence: Term) -> Type:
    return member.item if (member := find_member(sequence.type, Seq)) else EMPTY


def length(ty: Types, term: Term) -> Term:
    """Return the number of entries of a tuple, a sequence or another function."""
    match (term := logic.as_kind(term, Indexed)).type:
        case (Tuple(items),):
            return number(len(items))
        case (Seq(item),):
            return Term(Form.LENGTH, INT, (term,)) if item else logic.if_empty(term, number(0))
    return sets.size(domain_of(ty, term))


def may_have_other_keys(type_: Type) -> bool:
    """Whether a function of this type may not be a sequence."""
    member = find_member(type_, Map)
    return member is not None and not (isinstance(member.domain, Interval) and member.domain.low == 1)


def sequence_length(ty: Types, term: Term) -> Term:
    """Return `Len(s)`, which is undefined for any other function."""

    def checked(table: Term) -> Term:
        count = length(ty, table)
        return conditional(ty, equality(ty, domain_of(ty, table), sets.interval(number(1), count)), count, UNDEFINED)

    if may_have_other_keys((indexed := logic.as_kind(term, Indexed)).type):
        return call_helper(ty, "Len", {"f": indexed}, checked)
    return with_operands(ty, [indexed], length(ty, indexed))


def head(ty: Types, term: Term) -> Term:
    first = apply(ty, term, number(1))
    return after_evaluating(ty, [sequence_length(ty, term)], first) if may_have_other_keys(term.type) else first


def append(ty: Types, sequence: Term, item: Term) -> Term:
    if not (sequence := as_sequence(ty, sequence)).type or not item.type:
        return UNDEFINED
    return Term(Form.APPEND, (Seq(ty.join(item_type(sequence), item.type)),), (sequence, item))


def concatenate(ty: Types, first: Term, second: Term) -> Term:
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
    return call_helper(ty, "SubSeq", {"s": sequence, "first": as_type(first, INT), "last": as_type(last, INT)}, sliced)


def select_items(name: Local, sequence: Term, condition: Term, item: Term) -> Term:
    """Return the sequence of an item for each one of another sequence that satisfies a condition."""
    return Term(Form.SELECT, (Seq(item.type),), (sequence, condition, item), binds=(name,))
