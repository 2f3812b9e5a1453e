"""Symbolic values of the language: scalars are first-order terms, and composite values are objects made of them.

A solver only sees scalars. A record is split into its fields, and an option into a flag and a value. Maps, sets and
sequences become functions of their arguments.
"""

import itertools
import math
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from enum import Flag
from functools import cache, cached_property, partial, reduce
from typing import Any, assert_never, cast

from quorate.language import types as ty
from quorate.language.ir import Const, Expr, Spec, UnionDecl
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import representative
from quorate.prove.logic.queues import (
    ONE,
    BagV,
    QueueV,
    copies_in_lane,
    ite_queue,
    queue_equality_formulas,
    stored_bag,
    stored_queue,
)
from quorate.prove.logic.symbols import (
    Arbitrary,
    CollectionSort,
    Element,
    FieldName,
    LogicVariable,
    Owner,
    Presence,
    Sort,
    Uninterpreted,
    show_sort,
)
from quorate.prove.logic.terms import Name, Term
from quorate.support.frozen import frozen, frozen_by_identity


@frozen_by_identity
class RecordV:
    """A record or message, by its fields in the order of the layout."""

    fields: Mapping[str, SymbolicValue]

    @cached_property
    def identity(self) -> Hashable:
        return _Identity(tuple((name, value_identity(value)) for name, value in self.fields.items()))


@frozen_by_identity
class OptionV:
    """An option.

    `item` only matters if the option is present. `is_padded`: otherwise its scalars are known to be blank.
    """

    some: Term
    item: SymbolicValue
    is_padded: bool = False


@frozen_by_identity
class SetV:
    """A set or quorum, by its membership predicate. `object`: the element that represents the set, if there is one.

    `members`: patterns with new variables for all its members, if these are known. They may overlap.
    `parts`: the sets whose union it is, if it is written as one.
    `sources`: the sets that another operation computes it from.
    """

    contains: Callable[[SymbolicValue], Term]
    object: Term | None = None
    members: Callable[[], Iterator[ValuePattern]] | None = None
    parts: tuple[SetV, ...] = ()
    sources: tuple[SetV, ...] = ()

    def likely_members(self) -> Iterator[ValuePattern]:
        """Patterns for the known members of this set, and of all those that it is computed from."""
        sets = [self]
        for each in sets:
            yield from each.members() if each.members else ()
            sets += [source for source in dict.fromkeys((*each.parts, *each.sources)) if source not in sets]


@frozen_by_identity
class MapV:
    at: Callable[[SymbolicValue], SymbolicValue]
    object: Term | None = None


@frozen_by_identity
class SeqV:
    """A sequence. `at` only matters for positions from one to the length."""

    length: Term
    at: Callable[[Term], SymbolicValue]
    object: Term | None = None


SymbolicValue = Term | RecordV | OptionV | SetV | MapV | SeqV | BagV["SymbolicValue"] | QueueV["SymbolicValue"]


def value_identity(value: SymbolicValue) -> Hashable:
    """A key that two values share only if they have the same parts. A collection is the same only as itself."""
    if isinstance(value, RecordV):
        return value.identity
    return (value.some, value_identity(value.item), value.is_padded) if isinstance(value, OptionV) else value


class _Identity:
    """A tuple that keeps its hash."""

    __slots__ = ("_digest", "_parts")

    def __init__(self, parts: tuple[Hashable, ...]) -> None:
        self._parts, self._digest = parts, hash(parts)

    def __hash__(self) -> int:
        return self._digest

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Identity) and self._parts == other._parts


class RangeEnds(Flag):
    """The ends of a range that a formula is about."""

    NONE = 0
    LOW = 1
    HIGH = 2
    BOTH = LOW | HIGH
    SIGN = 4
    """Only the lower ends that are literals, and none of a length."""


class NotInLogic(Exception):
    """The prover does not support a construct. The message is a sentence."""


@frozen
class ValuePattern:
    """A pattern for values of a type: variables, and the value over them. Integer ranges are not taken into account.

    Only values of the variables that satisfy the `condition` count. No two of them give the same value.
    """

    variables: tuple[Term, ...]
    value: SymbolicValue
    condition: Term = t.TRUE


type Options = tuple[Presence, ...]
type _Case = tuple[Term, Options, tuple[Term, ...]]
"""A case of a composite value: its condition, the pattern of its options, and its scalars."""


class Signature:
    """Translates the types of one spec to sorts, symbols and quantifiers.

    `bound` translates the limit of a range, which is an expression over constants, to a term.
    """

    max_shapes: float = 8
    """A type with more combinations of Booleans and absent options is *wide*: they get variables, and not copies.

    So is one that has over four times as many for all cases of its enums together.
    """

    def __init__(self, spec: Spec, bound: Callable[[Expr], Term]) -> None:
        self.spec, self.bound = spec, bound
        self.records = {r.name: r.fields for r in spec.records}
        self.messages = {m.name: m.layout for m in spec.messages}
        self.counter: Iterator[int] = itertools.count()
        self.collection_sorts: list[CollectionSort] = []
        self._representatives: dict[tuple[ty.Type, SymbolicValue], Term] = {}
        self._results: dict[Hashable, Any] | None = None
        self._arbitrary_values: dict[ty.Type, SymbolicValue] = {}
        self._blank_row = cache(lambda type_: tuple(map(_blank_value, self._row_sorts(type_))))
        self._counts = cache(lambda type_: (self._count_shapes(type_, max), self._count_shapes(type_, sum)))

    def fresh_name(self) -> LogicVariable:
        return LogicVariable("v", next(self.counter))

    def fresh_variable(self, sort: Sort) -> Term:
        return t.var(self.fresh_name(), sort)

    @contextmanager
    def sharing_results(self) -> Iterator[None]:
        """A block in which `share_result` computes each result once. States and definitions must not change in it."""
        outer, self._results = self._results, {}
        try:
            yield
        finally:
            self._results = outer

    def share_result[T](self, key: Hashable, compute: Callable[[], T]) -> T:
        """The result of a computation that depends only on the key, apart from the names of its bound variables."""
        if (results := self._results) is None:
            return compute()
        if (found := results.get(key)) is None:
            found = results[key] = compute()
        return cast(T, found)

    def with_shared_results[T](self, function: Callable[[SymbolicValue], T]) -> Callable[[SymbolicValue], T]:
        """The same function. Maps that are defined by other maps would look up a key exponentially often."""
        return lambda value: self.share_result((function, value_identity(value)), partial(function, value))

    # --- sorts

    def sort(self, type_: ty.Type) -> Sort:
        """The sort of a scalar type, or of the elements that represent sets, maps or sequences."""
        match type_:
            case ty.Bool():
                return t.BOOL
            case ty.Int() | ty.Range():
                return t.INT
            case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return type_
            case ty.Set() | ty.Map() | ty.Seq():
                return self.collection_sort(type_)
            case ty.Record() | ty.Message() | ty.Option() | ty.Bag() | ty.Queue():
                raise TypeError(f"{ty.show(type_)} is not a scalar type")
            case _:
                assert_never(type_)

    def collection_sort(self, type_: ty.Set | ty.Map | ty.Seq) -> CollectionSort:
        """The sort whose elements represent the values of a set, map or sequence type. Ranges do not matter."""
        erased = ty.erase_ranges(type_)
        assert isinstance(erased, ty.Set | ty.Map | ty.Seq)
        known = next((sort for sort in self.collection_sorts if sort.type == erased), None)
        if known is None:
            known = CollectionSort(erased, len(self.collection_sorts))
            self.collection_sorts.append(known)
        return known

    def fields(self, type_: ty.Record | ty.Message) -> tuple[tuple[str, ty.Type], ...]:
        if isinstance(type_, ty.Entry):
            raise NotInLogic("bounded model checking does not support sparse maps")
        return self.records[type_.name] if isinstance(type_, ty.Record) else self.messages[type_.name]

    def has_collection(self, type_: ty.Type) -> bool:
        return any(isinstance(part, ty.Set | ty.Map | ty.Seq) for part in ty.types_in(type_, self.spec))

    def is_wide(self, type_: ty.Type) -> bool:
        most, total = self._counts(type_)
        return most > self.max_shapes or total > 4 * self.max_shapes

    def _count_shapes(self, type_: ty.Type, of_cases: Callable[[Iterable[int]], int]) -> int:
        match type_:
            case ty.Option(item):
                return 1 + self._count_shapes(item, of_cases)
            case ty.Record() | ty.Message():
                cases = union.cases if (union := ty.union_decl(self.spec, type_)) else [self.fields(type_)]
                return of_cases(math.prod(self._count_shapes(field, of_cases) for _, field in case) for case in cases)
            case ty.Bool():
                return 2
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return 1
            case ty.Set() | ty.Map() | ty.Seq() | ty.Bag() | ty.Queue():
                return 1
            case _:
                assert_never(type_)

    # --- symbols

    def unknown_value(self, type_: ty.Type, owner: Owner) -> SymbolicValue:
        """An unknown value of the type."""
        return self._unknown_function_value(type_, Uninterpreted(owner), ())

    def _unknown_function_value(self, type_: ty.Type, name: Uninterpreted, args: tuple[Term, ...]) -> SymbolicValue:
        """An unknown value of the type, as a function of `args`.

        Its entries are kept, because each read of one field would otherwise build the whole entry again.
        """
        match type_:
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return t.app(name, args, self.sort(type_))
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                return normalize_union_value(
                    union,
                    {
                        f: self._unknown_function_value(ft, name.extend_path(FieldName(f)), args)
                        for f, ft in union.fields
                    },
                )
            case ty.Record() | ty.Message():
                return RecordV(
                    {
                        f: self._unknown_function_value(ft, name.extend_path(FieldName(f)), args)
                        for f, ft in self.fields(type_)
                    }
                )
            case ty.Option(item):
                return OptionV(
                    t.app(name.extend_path("flag"), args, t.BOOL),
                    self._unknown_function_value(item, name.extend_path("value"), args),
                )
            case ty.Set(item):
                return SetV(lambda v: self._membership_formula(item, name, args, v))
            case ty.Map(key, value):
                entry = cache(lambda path, a: self._unknown_function_value(value, name.extend_path(*path), args + a))
                return MapV(self.with_shared_results(lambda k: self.apply_to_composite(key, k, entry)))
            case ty.Seq(index, item):
                length, items = t.app(name.extend_path("length"), args, self.sort(index)), name.extend_path("item")
                return SeqV(length, cache(lambda p: self._unknown_function_value(item, items, (*args, p))))
            case ty.Bag(item):
                counts = self._unknown_function_value(ty.Map(item, ty.Int()), name.extend_path("copies"), args)
                assert isinstance(counts, MapV)
                return stored_bag(
                    partial(self._membership_formula, item, name.extend_path("bag"), args),
                    lambda m: as_term(counts.at(m)),
                )
            case ty.Queue(kinds):
                return stored_queue(kinds, name, args)
            case _:
                assert_never(type_)

    def queued_message(self, queue: QueueV[SymbolicValue], kind: str, number: Term) -> RecordV:
        """A stored message of a queue. Its sender and receiver are those of the link."""
        type_, args = ty.Message(kind), (*queue.link, number)
        message = queue.read_store(
            lambda store: self._unknown_function_value(type_, store.extend_path(FieldName(kind), "item"), args),
            ite_value,
        )
        assert isinstance(message, RecordV)
        return RecordV({**message.fields, **dict(zip(("from", "to"), queue.link, strict=True))})

    def _membership_formula(
        self, item: ty.Type, name: Uninterpreted, args: tuple[Term, ...], value: SymbolicValue
    ) -> Term:
        return as_term(
            self.apply_to_composite(item, value, lambda options, a: t.app(name.extend_path(*options), args + a, t.BOOL))
        )

    def apply_to_composite(
        self, type_: ty.Type, argument: SymbolicValue, result: Callable[[Options, tuple[Term, ...]], SymbolicValue]
    ) -> SymbolicValue:
        """A function applied to a composite argument, with one symbol for each pattern of options in the argument."""
        if self.is_wide(type_):
            return result(("wide",), self.flatten_to_row(type_, argument))
        cases = self.split_into_cases(type_, argument)
        value = result(*cases[-1][1:])
        for condition, options, args in reversed(cases[:-1]):
            value = ite_value(condition, result(options, args), value)
        return value

    def split_into_cases(self, type_: ty.Type, value: SymbolicValue) -> list[_Case]:
        """The value as cases, each with a condition, the pattern of its options, and its scalars.

        Sets, maps and sequences in it are represented by elements.
        """
        match type_, value:
            case ty.Record(), RecordV(fields) if (union := ty.union_decl(self.spec, type_)) and _has_unknown_case(
                fields
            ):
                tags = (_case_tag(union, position) for position in range(len(union.cases)))
                return [
                    (t.and_(t.eq(as_term(fields[ty.CASE]), tag), condition), options, args)
                    for tag in tags
                    for condition, options, args in self.split_into_cases(
                        type_, normalize_union_value(union, {**fields, ty.CASE: tag})
                    )
                ]
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                cases: list[_Case] = [(t.TRUE, (), ())]
                for name, field_type in self.fields(type_):
                    inner = self.split_into_cases(field_type, fields[name])
                    cases = [
                        (t.and_(c, d), s + r, a + b)
                        for c, s, a in cases
                        for d, r, b in inner
                        if t.and_(c, d) != t.FALSE
                    ]
                return cases
            case ty.Option(), OptionV(t.FALSE):
                return [(t.TRUE, ("absent",), ())]
            case ty.Option(item), OptionV(some, inside):
                cases = [(t.not_(some), ("absent",), ())]
                cases += [(t.and_(some, c), ("present", *s), a) for c, s, a in self.split_into_cases(item, inside)]
                return [case for case in cases if case[0] != t.FALSE]
            case _, (Term() | SetV() | MapV() | SeqV()):
                return [(t.TRUE, (), self.flatten_to_row(type_, value))]
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {value}")

    def flatten_to_row(self, type_: ty.Type, value: SymbolicValue) -> tuple[Term, ...]:
        """The scalars of a value, with a flag for each option. Rows are equal exactly if their values are."""
        match type_, value:
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                row = (x for name, field in self.fields(type_) for x in self.flatten_to_row(field, fields[name]))
                return self.share_result((type_, value_identity(value)), lambda: tuple(row))
            case ty.Option(item), OptionV(t.FALSE, _, False):
                return t.FALSE, *self._blank_row(item)
            case ty.Option(item), OptionV(some, inside, is_padded):
                return some, *(
                    x if is_padded else t.ite(some, x, _blank_value(x.sort)) for x in self.flatten_to_row(item, inside)
                )
            case ((ty.Set() | ty.Map() | ty.Seq()), (SetV() | MapV() | SeqV())):
                return (self.representative(type_, value),)
            case _, Term():
                return (value,)
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {value}")

    def _row_sorts(self, type_: ty.Type) -> list[Sort]:
        match type_:
            case ty.Record() | ty.Message():
                return [sort for _, field in self.fields(type_) for sort in self._row_sorts(field)]
            case ty.Option(item):
                return [t.BOOL, *self._row_sorts(item)]
            case _:
                return [self.sort(type_)]

    def representative(self, type_: ty.Type, value: SetV | MapV | SeqV) -> Term:
        """The element that represents a set, map or sequence."""
        if value.object is not None:
            return value.object
        if (type_, value) not in self._representatives:
            variable = self.fresh_variable(self.sort(type_))
            same = self.equal(type_, self.represented_collection(type_, variable), self._normalize_value(type_, value))
            self._representatives[type_, value] = representative(variable, same, {x.name for x in self.spec.constants})
        return self._representatives[type_, value]

    def _normalize_value(self, type_: ty.Type, value: SymbolicValue) -> SymbolicValue:
        """An equal value that is one of the type whatever its scalars are, as the axiom of a representative needs.

        The flags and blanks of a `row_pattern` fit only under its condition.
        """
        match type_, value:
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                parts = {name: self._normalize_value(part, fields[name]) for name, part in self.fields(type_)}
                return (
                    normalize_union_value(union, parts)
                    if (union := ty.union_decl(self.spec, type_))
                    else RecordV(parts)
                )
            case ty.Option(item), OptionV(some, inside):
                return OptionV(some, self._normalize_value(item, inside))
            case ty.Map(_, item), MapV(entry):
                return MapV(lambda key: self._normalize_value(item, entry(key)))
            case ty.Seq(_, item), SeqV(length, at):
                return SeqV(length, lambda position: self._normalize_value(item, at(position)))
            case _, (Term() | SetV()):  # each predicate is a set
                return value
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {value}")

    def represented_collection(self, type_: ty.Type, object_: Term) -> SymbolicValue:
        """The set, map or sequence that an element represents."""
        assert isinstance(object_.sort, CollectionSort)
        value = self._unknown_function_value(type_, Uninterpreted(object_.sort), (object_,))
        assert isinstance(value, SetV | MapV | SeqV)
        return replace(value, object=object_)

    def extensionality_axioms(self) -> Iterator[tuple[str, Term]]:
        """The extensionality axioms: elements that represent equal sets, maps or sequences are equal."""
        for sort in sorted(self.collection_sorts, key=show_sort):
            a, b = self.fresh_variable(sort), self.fresh_variable(sort)
            same = self.equal(
                sort.type, self.represented_collection(sort.type, a), self.represented_collection(sort.type, b)
            )
            yield show_sort(sort), t.forall((a, b), t.implies(same, t.eq(a, b)))

    # --- quantifiers

    def patterns(self, type_: ty.Type) -> list[ValuePattern]:
        """The patterns of all values that an expression of the type can have."""
        return [self.row_pattern(type_)] if self.is_wide(type_) else self.shapes(type_)

    def row_pattern(self, type_: ty.Type) -> ValuePattern:
        """One pattern for all values of the type. Its variables are the row of its value."""
        match type_:
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                x = self.fresh_variable(self.sort(type_))
                return ValuePattern((x,), x)
            case ty.Option(item):
                flag, inside = self.fresh_variable(t.BOOL), self.row_pattern(item)
                blank = t.and_(*(t.eq(v, _blank_value(v.sort)) for v in inside.variables))
                option = OptionV(flag, inside.value, is_padded=True)
                return ValuePattern((flag, *inside.variables), option, t.ite(flag, inside.condition, blank))
            case ty.Record() | ty.Message():
                parts = {name: self.row_pattern(field) for name, field in self.fields(type_)}
                record = RecordV({name: part.value for name, part in parts.items()})
                conditions = [part.condition for part in parts.values()]
                if union := ty.union_decl(self.spec, type_):
                    conditions += map(
                        t.iff, _option_flags(record), _option_flags(normalize_union_value(union, record.fields))
                    )
                return ValuePattern(tuple(v for p in parts.values() for v in p.variables), record, t.and_(*conditions))
            case ty.Set() | ty.Map() | ty.Seq() | ty.Bag() | ty.Queue():
                (only,) = self.shapes(type_)
                return only
            case _:
                assert_never(type_)

    def shapes(self, type_: ty.Type) -> list[ValuePattern]:
        """A pattern without a condition for each combination of Booleans and absent options in the type.

        Integers are unbounded here. `within_ranges_formula` adds the ranges for variables and constants, which obey
        them.
        """
        match type_:
            case ty.Bool():
                return [ValuePattern((), t.TRUE), ValuePattern((), t.FALSE)]
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                x = self.fresh_variable(self.sort(type_))
                return [ValuePattern((x,), x)]
            case ty.Option(item):
                absent = ValuePattern((), OptionV(t.FALSE, self.arbitrary_value(item)))
                return [absent, *(ValuePattern(s.variables, OptionV(t.TRUE, s.value)) for s in self.shapes(item))]
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                return [shape for case in range(len(union.cases)) for shape in self._case_shapes(union, case)]
            case ty.Record() | ty.Message():
                return _record_patterns({name: self.shapes(field) for name, field in self.fields(type_)})
            case ty.Set() | ty.Map() | ty.Seq():
                x = self.fresh_variable(self.sort(type_))
                return [ValuePattern((x,), self.represented_collection(type_, x))]
            case ty.Bag() | ty.Queue():
                raise NotInLogic("proofs cannot quantify over bags or queues")
            case _:
                assert_never(type_)

    def _case_shapes(self, union: UnionDecl, case: int) -> list[ValuePattern]:
        """The patterns of one case of an enum with fields."""
        choices = {union.fields[0][0]: [ValuePattern((), _case_tag(union, case))]}
        for (name, option), declared in zip(union.fields[1:], ty.case_layouts(union)[case], strict=True):
            if declared is None:
                assert isinstance(option, ty.Option)
                choices[name] = [ValuePattern((), OptionV(t.FALSE, self.arbitrary_value(option.item)))]
            else:
                choices[name] = self.shapes(option)[declared != option :]  # the first is `none`
        return _record_patterns(choices)

    def substitute_in_pattern(
        self, type_: ty.Type, pattern: SymbolicValue, values: Mapping[Name, Term]
    ) -> SymbolicValue:
        """The value of a pattern, with these terms in place of its variables."""
        match type_, pattern:
            case _, Term():
                return t.substitute(pattern, values)
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                return RecordV({f: self.substitute_in_pattern(ft, fields[f], values) for f, ft in self.fields(type_)})
            case ty.Option(item), OptionV(some, inside):
                return OptionV(t.substitute(some, values), self.substitute_in_pattern(item, inside, values))
            case _, (SetV() | MapV() | SeqV()):
                whole = pattern.object
                return pattern if whole is None else self.represented_collection(type_, t.substitute(whole, values))
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {pattern}")

    def forall_values(self, type_: ty.Type, body: Callable[[SymbolicValue], Term]) -> Term:
        """The formula stating that `body` holds for all values of the type, including those outside its ranges."""
        return t.and_(*(t.forall(s.variables, t.implies(s.condition, body(s.value))) for s in self.patterns(type_)))

    def exists_value(self, type_: ty.Type, body: Callable[[SymbolicValue], Term]) -> Term:
        """The formula stating that `body` holds for a value of the type, possibly outside its ranges."""
        return t.or_(*(t.exists(s.variables, t.and_(s.condition, body(s.value))) for s in self.patterns(type_)))

    def count_values(self, type_: ty.Type, body: Callable[[SymbolicValue], Term]) -> Term:
        """The number of values of the type for which `body` holds."""
        return add_shape_totals(
            [t.count(s.variables, t.and_(s.condition, body(s.value))) for s in self.patterns(type_)]
        )

    def forall_keys(self, type_: ty.Type, body: Callable[[SymbolicValue], Term]) -> Term:
        """The formula stating that `body` holds for all keys of a map, which are within their ranges."""
        return self.forall_values(type_, lambda k: t.implies(self.within_ranges_formula(type_, k), body(k)))

    # --- predicates

    def equal(self, type_: ty.Type, a: SymbolicValue, b: SymbolicValue) -> Term:
        """The formula stating that two values are equal. Sets, maps and sequences are compared elementwise."""
        match type_, a, b:
            case _, Term(), Term():
                return t.eq(a, b)
            case ((ty.Record() | ty.Message()), RecordV(x), RecordV(y)):
                if ty.union_decl(self.spec, type_) and t.eq(as_term(x[ty.CASE]), as_term(y[ty.CASE])) is t.FALSE:
                    return t.FALSE
                return t.and_(*(self.equal(ft, x[f], y[f]) for f, ft in self.fields(type_)))
            case ty.Option(item), OptionV(some_a, a_value, padded_a), OptionV(some_b, b_value, padded_b):
                if (padded_a or padded_b) and ty.is_flat(item, self.spec):  # this gives each variable an equation
                    return t.and_(*map(t.eq, self.flatten_to_row(type_, a), self.flatten_to_row(type_, b)))
                has_both = t.and_(some_a, some_b)
                both = t.TRUE if has_both is t.FALSE else t.implies(has_both, self.equal(item, a_value, b_value))
                return t.and_(t.iff(some_a, some_b), both)
            case ty.Set(item), SetV(in_a), SetV(in_b):
                return self.forall_values(item, lambda v: t.iff(in_a(v), in_b(v)))
            case ty.Map(key, value), MapV(a_at), MapV(b_at):
                return self.forall_keys(key, lambda k: self.equal(value, a_at(k), b_at(k)))
            case ty.Seq(index, item), SeqV(n, a_item), SeqV(m, b_item):
                p = self.fresh_variable(self.sort(index))
                inside = t.and_(t.lt(self.zero_position(index), p), t.le(p, n))
                return t.and_(t.eq(n, m), t.forall((p,), t.implies(inside, self.equal(item, a_item(p), b_item(p)))))
            case ty.Bag(item), BagV(in_a, a_times), BagV(in_b, b_times):
                counts = self.forall_values(item, lambda m: t.implies(in_a(m), t.eq(a_times(m, ONE), b_times(m, ONE))))
                return t.and_(self.equal(ty.Set(item), SetV(in_a), SetV(in_b)), counts)
            case ty.Queue(), QueueV(), QueueV():
                return t.and_(*queue_equality_formulas(self, a, b))
            case _:
                raise TypeError(f"cannot compare as {ty.show(type_)}: {a}, {b}")

    def within_ranges_formula(self, type_: ty.Type, value: SymbolicValue, ends: RangeEnds = RangeEnds.BOTH) -> Term:
        """The formula stating that all integers in the value are within these ends of their ranges."""
        fits = partial(self.within_ranges_formula, ends=ends)
        match type_, value:
            case ty.Range(low, _), Term() if ends is RangeEnds.SIGN:
                return t.le(self.bound(low), value) if isinstance(low, Const) else t.TRUE
            case ty.Range(low, high), Term():
                limits = {RangeEnds.LOW: t.le(self.bound(low), value), RangeEnds.HIGH: t.le(value, self.bound(high))}
                return t.and_(*(limit for end, limit in limits.items() if end in ends))
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                parts = (fits(ft, fields[f]) for f, ft in self.fields(type_))
                return self.share_result((type_, value_identity(value), ends), lambda: t.and_(*parts))
            case ty.Option(item), OptionV(some, inside):
                return t.TRUE if some is t.FALSE else t.implies(some, fits(item, inside))
            case ty.Queue(kinds), QueueV():
                each = (copy for kind in kinds for copy in copies_in_lane(self, value, kind))
                messages = ((c, fits(ty.Message(c.kind), c.message)) for c in each)
                return t.and_(*(t.forall(c.variables, t.implies(c.present, fit)) for c, fit in messages))
            case ((ty.Set(item) | ty.Bag(item)), (SetV(contains) | BagV(contains))):
                if not has_range(item, self):
                    return t.TRUE
                if isinstance(value, SetV) and value.parts:
                    return t.and_(*(fits(type_, part) for part in value.parts))
                if isinstance(value, SetV) and value.members:
                    members = ((x.variables, t.implies(x.condition, fits(item, x.value))) for x in value.members())
                    return t.and_(*itertools.starmap(t.forall, members))
                return self.forall_values(item, lambda v: t.implies(contains(v), fits(item, v)))
            case ty.Map(key, item), MapV(at):
                return self.forall_keys(key, lambda k: fits(item, at(k)))
            case ty.Seq(index, item), SeqV(length, place):
                p = self.fresh_variable(self.sort(index))
                zero = self.zero_position(index)
                inside = t.and_(t.lt(zero, p), t.le(p, length))
                size = t.TRUE if ends is RangeEnds.SIGN else t.and_(t.le(zero, length), fits(index, length))
                return t.and_(size, t.forall((p,), t.implies(inside, fits(item, place(p)))))
            case ((ty.Bool() | ty.Int() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum()), Term()):
                return t.TRUE
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {value}")

    def zero_position(self, index: ty.Type) -> Term:
        """The length of an empty sequence, which is the position before the first."""
        return t.built_in("zero", index) if isinstance(index, ty.Order) else t.integer(0)

    def next_position(self, index: ty.Type, value: Term) -> Term:
        """The next position or element."""
        if isinstance(index, ty.Order):
            return t.built_in("next", index, value)
        return t.arithmetic("add", value, t.integer(1))

    def arbitrary_value(self, type_: ty.Type) -> SymbolicValue:
        """An arbitrary value of the type."""
        if type_ not in self._arbitrary_values:
            self._arbitrary_values[type_] = self.unknown_value(type_, Arbitrary(ty.show(type_)))
        return self._arbitrary_values[type_]


def add_shape_totals(totals: list[Term]) -> Term:
    """The size or sum that has one of these parts for each shape of the elements."""
    require_countable(v for total in totals for v in total.bound)
    return reduce(partial(t.arithmetic, "add"), totals or [t.integer(0)])


def require_countable(variables: Iterable[Term]) -> None:
    if any(isinstance(v.sort, CollectionSort) for v in variables):
        raise NotInLogic("proofs for every size cannot count values that contain sets, maps or sequences")


def has_range(type_: ty.Type, signature: Signature) -> bool:
    """Whether values of the type can contain integers outside their ranges. The keys of a map cannot."""
    parts = (type_.value,) if isinstance(type_, ty.Map) else ty.component_types(type_, signature.spec)
    return isinstance(type_, ty.Range) or any(has_range(part, signature) for part in parts)


def has_sign(type_: ty.Type, signature: Signature) -> bool:
    """Like `has_range`, but only for ranges that begin at a literal."""
    if isinstance(type_, ty.Range):
        return isinstance(type_.low, Const)
    parts = (type_.value,) if isinstance(type_, ty.Map) else ty.component_types(type_, signature.spec)
    return any(has_sign(part, signature) for part in parts)


def _blank_value(sort: Sort) -> Term:
    return t.FALSE if sort == t.BOOL else t.integer(0) if sort == t.INT else t.built_in("blank", sort)


def _has_unknown_case(fields: Mapping[str, SymbolicValue]) -> bool:
    return not isinstance(as_term(fields[ty.CASE]).name, Element)


def _option_flags(record: RecordV) -> list[Term]:
    return [field.some for field in record.fields.values() if isinstance(field, OptionV)]


def _record_patterns(choices: Mapping[str, list[ValuePattern]]) -> list[ValuePattern]:
    """The pattern of a record for each choice of patterns for its fields."""
    found = []
    for part in itertools.product(*choices.values()):
        variables = tuple(v for s in part for v in s.variables)
        found.append(ValuePattern(variables, RecordV({name: s.value for name, s in zip(choices, part, strict=True)})))
    return found  # alternatives may share variables, since they are never nested


def _case_tag(union: UnionDecl, position: int) -> Term:
    enum = union.fields[0][1]
    assert isinstance(enum, ty.Enum)
    return t.app(Element(position, enum), (), enum)


def normalize_union_value(union: UnionDecl, unknown: Mapping[str, SymbolicValue]) -> RecordV:
    """An unknown value of an enum with fields. Its case decides which fields are none, so it needs no axiom."""
    fields, case = dict(unknown), as_term(unknown[ty.CASE])
    for name, option in union.fields[1:]:
        value, having = unknown[name], {i: dict(own)[name] for i, own in enumerate(union.cases) if name in dict(own)}
        assert isinstance(value, OptionV)
        has_it = t.or_(*(t.eq(case, _case_tag(union, position)) for position in having))
        fields[name] = OptionV(t.and_(has_it, value.some) if option in having.values() else has_it, value.item)
    return RecordV(fields)


def ite_value(condition: Term, a: SymbolicValue, b: SymbolicValue) -> SymbolicValue:
    """`a` if the condition holds, else `b`."""
    if condition.op == "true" or a is b:
        return a
    if condition.op == "false":
        return b
    match a, b:
        case Term(), Term():
            return t.ite(condition, a, b)
        case RecordV(x), RecordV(y):
            return RecordV({f: ite_value(condition, x[f], y[f]) for f in x})
        case OptionV(some_a, item_a), OptionV(some_b, item_b):
            absent = some_a.op == "false" or some_b.op == "false"
            known = item_b if some_a.op == "false" else item_a
            return OptionV(t.ite(condition, some_a, some_b), known if absent else ite_value(condition, item_a, item_b))
        case SetV(in_a), SetV(in_b):
            return SetV(lambda v: t.ite(condition, in_a(v), in_b(v)), sources=(a, b))
        case MapV(a_at), MapV(b_at):
            return MapV(lambda k: ite_value(condition, a_at(k), b_at(k)))
        case SeqV(n, a_item), SeqV(m, b_item):
            return SeqV(t.ite(condition, n, m), lambda i: ite_value(condition, a_item(i), b_item(i)))
        case BagV(in_a, x_times), BagV(in_b, y_times):
            either = partial(t.ite, condition)
            return BagV(
                lambda m: either(in_a(m), in_b(m)),
                lambda m, n: either(x_times(m, n), y_times(m, n)),
                (*a.added, *b.added),
            )
        case QueueV(), QueueV():
            return ite_queue(condition, a, b, ite_value)
        case _:
            raise TypeError(f"different values to choose from: {a}, {b}")


def as_term(value: SymbolicValue) -> Term:
    if not isinstance(value, Term):
        raise TypeError(f"not a scalar: {value}")
    return value
