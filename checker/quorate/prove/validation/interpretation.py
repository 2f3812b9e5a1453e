"""An interpretation of the symbols of the logic, made from values of the interpreter.

It shares only the names of symbols with the translation (`logic/values.py`). A part of a value that has no meaning,
such as the inside of `none`, is random: no formula may depend on it.
"""

from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import assert_never

from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.language import types as ty
from quorate.prove.logic.symbols import (
    CollectionSort,
    FieldName,
    FoldedDefinition,
    Membership,
    Owner,
    Part,
    Presence,
    Sort,
    SpecVariable,
    Uninterpreted,
    instance_sorts,
)
from quorate.prove.logic.terms import Symbol
from quorate.prove.validation.reference import ReferenceInterpreter
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.support.work import TooCostly

type Row = tuple[int, ...]
type Table = dict[Row, int]
"""The values of a symbol by its arguments. A missing entry is false or zero; a relation has only true entries."""

type _Writer = Callable[[Row, Value], None]
type _Key = tuple[tuple[Presence, ...], Row]
_OneArgument = ty.Bool | ty.Int | ty.Range | ty.Sort | ty.Order | ty.Quorum | ty.Enum | ty.Set | ty.Map | ty.Seq

_MAX_OBJECTS = 32  # of a type whose values are all listed; of a larger one, only those that occur are elements


class Interpretation:
    """The tables of all symbols, for one state at a time. A table keeps its identity, so closures can refer to it.

    Elements are numbers from zero. `objects` has, for each sort of objects, the number of each value that occurs.
    A folded definition gets its value for some arguments when that is first read.
    """

    reference: ReferenceInterpreter
    domains: Domains
    state: State

    def __init__(self, sampler: Sampler, reified: Sequence[CollectionSort], is_wide: Callable[[ty.Type], bool]) -> None:
        self._is_wide = is_wide
        self.sampler, self.spec, self.meter = sampler, sampler.spec, sampler.meter
        self.tables: defaultdict[Symbol, Table] = defaultdict(dict)
        self.sizes: dict[Sort, int] = {}
        self.objects: defaultdict[Sort, dict[Value, int]] = defaultdict(dict)
        self.integers: set[int] = set()
        self._unfolded: set[tuple[Uninterpreted, Row]] = set()
        self._sorts = {sort.type: sort for sort in reified}
        self._loaded: ReferenceInterpreter | None = None
        self._values: dict[Owner, tuple[ty.Type, Value]] = {}
        self._listed: dict[CollectionSort, bool] = {}
        self._owned: defaultdict[Owner, list[Table]] = defaultdict(list)
        self._writers: dict[tuple[Uninterpreted, ty.Type], _Writer] = {}

    def load(self, reference: ReferenceInterpreter, state: State) -> None:
        """Take the sorts and constants of an instance, and the variables of a state. Other symbols are unspecified."""
        if reference is not self._loaded or sum(map(len, self.objects.values())) > _MAX_OBJECTS:
            self._load_instance(reference)
        self.state = state
        for owner in {call[0].owner for call in self._unfolded}:
            self._clear_tables_of(owner)
        self._unfolded.clear()
        for v, value in zip(self.spec.variables, state, strict=False):
            self.assign(SpecVariable(v.name), v.type, value)

    def _load_instance(self, reference: ReferenceInterpreter) -> None:
        self.meter.spend(20 + len(self.tables) // 8)
        self.reference, self.domains, self._loaded = reference, reference.domains, None
        for table in self.tables.values():
            table.clear()
        self.sizes.clear()
        self.objects.clear()
        self._listed, self._values = {}, {}
        self.integers, spec = {*self.sampler.integers}, self.spec
        sorts: list[ty.Bool | ty.Sort | ty.Order | ty.Enum | ty.Quorum] = [ty.Bool(), *instance_sorts(spec)]
        sorts += [*(ty.Enum(d.name) for d in spec.enums), *(ty.Quorum(d.name) for d in spec.quorums)]
        self.sizes.update((sort, self.domains.size(sort)) for sort in sorts)
        for name, family in self.domains.families.items():
            rows = ((element, quorum) for quorum, members in enumerate(family) for element in sorted(members))
            self.tables[Membership(ty.Quorum(name))].update(dict.fromkeys(rows, True))
        for c in spec.constants:
            self.assign(SpecVariable(c.name), c.type, reference.instance.valuations[0].constants[c.name])
        self._loaded = reference

    def assign(self, owner: Owner, type_: ty.Type, value: Value) -> None:
        """Give a value to the symbols of an owner."""
        self.meter.spend(3)
        if self._values.get(owner) != (type_, value):
            self._clear_tables_of(owner)
            self.write(Uninterpreted(owner), (), type_, value)
            self._values[owner] = type_, value

    def _clear_tables_of(self, owner: Owner) -> None:
        self._values.pop(owner, None)
        for table in self._owned[owner]:
            table.clear()

    def write(self, symbol: Uninterpreted, row: Row, type_: ty.Type, value: Value) -> None:
        """Enter a value into the tables of a symbol and its parts, for these first arguments."""
        self._cached_writer(symbol, type_)(row, value)

    def folded_entry(self, symbol: Uninterpreted, row: Row) -> int:
        """An entry of a folded definition, which the interpreter computes. It is zero where that is undefined."""
        assert isinstance(symbol.owner, FoldedDefinition)
        self.meter.spend(10)
        definition = next(d for d in self.spec.definitions if d.name == symbol.owner.name)
        options, scalars = [*reversed(symbol.path)], [*reversed(row)]
        names = {b.uid: self._decode_argument(b.type, options, scalars) for b in definition.parameters}
        call = (
            Uninterpreted(symbol.owner, symbol.path[: len(symbol.path) - len(options)]),
            row[: len(row) - len(scalars)],
        )
        if call not in self._unfolded:
            with suppress(EvaluationError):
                self.write(*call, definition.type, self.reference.value(definition.body, self.state, names))
            self._unfolded.add(call)
        return self.tables[symbol].get(row, 0)

    # --- elements

    def object_count(self, sort: Sort) -> int:
        """The number of objects of a sort so far."""
        return len(self.objects[sort])

    def elements(self, sort: Sort) -> tuple[Sequence[int], bool]:
        """Elements of a sort, and whether these are all."""
        if isinstance(sort, ty.Int):
            return sorted(self.integers), False
        if not isinstance(sort, CollectionSort):
            return range(self.sizes[sort]), True
        if sort not in self._listed:
            self._listed[sort] = self._list_objects(sort)
        return range(len(self.objects[sort])), self._listed[sort]

    def _list_objects(self, sort: CollectionSort) -> bool:
        """Add the values of small types as elements. Returns whether the sort has no others."""
        small = [
            each
            for each in self.sampler.types
            if ty.erase_ranges(each) == sort.type and self.domains.size(each) <= _MAX_OBJECTS
        ]
        for type_ in small:
            for value in self.domains.values(type_, self.spec.span):
                self._intern_object(sort, value)
        return bool(small) and not any(isinstance(x, ty.Int | ty.Range) for x in ty.types_in(sort.type, self.spec))

    def _intern_object(self, sort: CollectionSort, value: Value) -> int:
        known = self.objects[sort]
        if value not in known:
            with self.meter.ignore_limit():
                known[value] = len(known)
                self.write(Uninterpreted(sort), (known[value],), sort.type, value)
        return known[value]

    def _collection_sort(self, type_: ty.Set | ty.Map | ty.Seq) -> CollectionSort:
        """The sort of objects for a type. One that no formula mentions gets a number of its own."""
        erased = ty.erase_ranges(type_)
        assert isinstance(erased, ty.Set | ty.Map | ty.Seq)
        return self._sorts.get(erased) or self._sorts.setdefault(erased, CollectionSort(erased, -1 - len(self._sorts)))

    # --- keys and elements of sets, as arguments

    def _encode_key(self, type_: ty.Type, value: Value) -> _Key:
        """The pattern of the options in a value, and its scalars."""
        match type_:
            case ty.Bool() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return (), (value,)
            case ty.Int() | ty.Range():
                self.integers.add(value)
                return (), (value,)
            case ty.Record() | ty.Message():
                self.meter.spend(3 * len(value))
                keys = [
                    self._encode_key(f, each) for (_, f), each in zip(self.domains.fields(type_), value, strict=True)
                ]
                return sum((options for options, _ in keys), ()), sum((row for _, row in keys), ())
            case ty.Option(item):
                options, row = ((), ()) if value is None else self._encode_key(item, value)
                return ("absent" if value is None else "present", *options), row
            case ty.Set() | ty.Map() | ty.Seq():
                return (), (self._intern_object(self._collection_sort(type_), value),)
            case ty.Bag() | ty.Queue():
                raise TypeError("a key cannot contain a bag or a queue")
            case _:
                assert_never(type_)

    def _encode_wide_key(self, type_: ty.Type, value: Value) -> Row:
        """The scalars of a value, with a flag for each option. Inside an absent one, all are 0."""
        match type_:
            case ty.Record() | ty.Message():
                fields = self.domains.fields(type_)
                self.meter.spend(3 * len(fields))
                return tuple(
                    [x for i, (_, f) in enumerate(fields) for x in self._encode_wide_key(f, value and value[i])]
                )
            case ty.Option(item):
                return value is not None, *self._encode_wide_key(item, value)
            case ty.Set() | ty.Map() | ty.Seq() if value is None and not self.object_count(
                self._collection_sort(type_)
            ):
                return self._encode_key(type_, self.sampler.random_value(self.domains, type_))[
                    1
                ]  # the object 0 must exist
            case _ if isinstance(type_, _OneArgument):
                return (0,) if value is None else self._encode_key(type_, value)[1]
            case _:
                raise TypeError(f"{ty.show(type_)} cannot be in a key")

    def _decode_argument(self, type_: ty.Type, options: list[Part], scalars: list[int]) -> Value:
        if not self._is_wide(type_):
            return self._decode_key(type_, options, scalars)
        options.pop()
        return self._decode_wide_key(type_, scalars)

    def _decode_wide_key(self, type_: ty.Type, scalars: list[int], is_present: bool = True) -> Value:
        """The inverse of `_encode_wide_key`."""
        match type_:
            case ty.Record() | ty.Message():
                return tuple([self._decode_wide_key(f, scalars, is_present) for _, f in self.domains.fields(type_)])
            case ty.Option(item):
                is_present &= bool(scalars.pop())
                inside = self._decode_wide_key(item, scalars, is_present)
                return inside if is_present else None
            case _ if isinstance(type_, _OneArgument):
                return self._decode_key(type_, [], scalars) if is_present else scalars.pop()
            case _:
                raise TypeError(f"{ty.show(type_)} cannot be in a key")

    def _decode_key(self, type_: ty.Type, options: list[Part], scalars: list[int]) -> Value:
        """The inverse of `_encode_key`. It takes options and scalars from the ends of the lists."""
        match type_:
            case ty.Record() | ty.Message():
                return tuple([self._decode_key(field, options, scalars) for _, field in self.domains.fields(type_)])
            case ty.Option(item):
                return self._decode_key(item, options, scalars) if options.pop() == "present" else None
            case ty.Set() | ty.Map() | ty.Seq():
                if (number := scalars.pop()) < 0:
                    raise TooCostly  # the value occurs nowhere
                return [*self.objects[self._collection_sort(type_)]][number]
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return scalars.pop()
            case ty.Bag() | ty.Queue():
                raise TypeError("a key cannot contain a bag or a queue")
            case _:
                assert_never(type_)

    # --- values, as entries of tables

    def _cached_writer(self, symbol: Uninterpreted, type_: ty.Type) -> _Writer:
        found = self._writers.get((symbol, type_))
        if found is None:
            found = self._writers[symbol, type_] = self._new_writer(symbol, type_)
        return found

    def _new_writer(self, symbol: Uninterpreted, type_: ty.Type) -> _Writer:
        match type_:
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return self._scalar_writer(symbol, type_)
            case ty.Record() | ty.Message():
                return _tuple_writer(
                    [self._cached_writer(symbol.extend_path(FieldName(f)), t) for f, t in self.domains.fields(type_)]
                )
            case ty.Option(item):
                return self._option_writer(symbol, item)
            case ty.Set(item):
                entries = self._entry_writer(symbol, item, ty.Bool())
                return lambda row, value: entries(
                    row, [(x, True) for x in sorted(value, key=self.domains.optional_sort_key(item))]
                )
            case ty.Map(key, item):
                entries, span = self._entry_writer(symbol, key, item), self.spec.span
                return lambda row, value: entries(row, zip(self.domains.values(key, span), value, strict=True))
            case ty.Seq():
                return self._sequence_writer(symbol, type_)
            case ty.Bag(item):
                parts = (
                    self._cached_writer(symbol.extend_path("bag"), ty.Set(item)),
                    self._entry_writer(symbol.extend_path("copies"), item, ty.Int()),
                )
                return lambda row, value: _tuple_writer(parts)(row, (dict(value), value))
            case ty.Queue(kinds):
                return lambda row, value: self._write_queue(symbol, row, kinds, value)
            case _:
                assert_never(type_)

    def _scalar_writer(self, symbol: Uninterpreted, type_: ty.Type) -> _Writer:
        table, is_integer = self.tables[symbol], isinstance(type_, ty.Int | ty.Range)
        self._owned[symbol.owner].append(table)

        def write(row: Row, value: Value) -> None:
            if is_integer:
                self.integers.add(value)
            if value or not isinstance(type_, ty.Bool):
                table[row] = value

        return write

    def _option_writer(self, symbol: Uninterpreted, item: ty.Type) -> _Writer:
        flag = self._cached_writer(symbol.extend_path("flag"), ty.Bool())
        inside = self._cached_writer(symbol.extend_path("value"), item)

        def write(row: Row, value: Value) -> None:
            flag(row, value is not None)
            if value is None:
                self._write_random(inside, row, item)
            else:
                inside(row, value)

        return write

    def _entry_writer(self, symbol: Uninterpreted, key: ty.Type, item: ty.Type) -> _Writer:
        """The writer for pairs of a key and a value. Each pattern of options in the keys has symbols of its own."""
        writers: dict[tuple[Presence, ...], _Writer] = {}
        wide: tuple[Presence, ...] = ("wide",) if self._is_wide(key) else ()

        def write(row: Row, entries: Value) -> None:
            for each, value in entries:
                self.meter.spend(4)
                options, scalars = (wide, self._encode_wide_key(key, each)) if wide else self._encode_key(key, each)
                if options not in writers:
                    writers[options] = self._cached_writer(symbol.extend_path(*options), item)
                writers[options](row + scalars, value)

        return write

    def _sequence_writer(self, symbol: Uninterpreted, type_: ty.Seq) -> _Writer:
        length, item = (
            self._cached_writer(symbol.extend_path("length"), type_.index),
            self._cached_writer(symbol.extend_path("item"), type_.item),
        )

        def write(row: Row, value: Value) -> None:
            self.meter.spend(2 + 2 * len(value))
            length(row, len(value))
            for position, each in enumerate(value, start=1):
                item((*row, position), each)
            has_more = not isinstance(type_.index, ty.Order) or len(value) < self.domains.max_length(type_)
            for position in (0, len(value) + 1) if has_more else (0,):
                self._write_random(item, (*row, position), type_.item)

        return write

    def _write_queue(self, symbol: Uninterpreted, link: Row, kinds: Sequence[str], queue: Value) -> None:
        self.meter.spend(2 * len(kinds) + 4 * len(queue))
        for kind in kinds:
            lane, places = symbol.extend_path(FieldName(kind)), [i for i, (of, _) in enumerate(queue) if of == kind]
            self.write(lane.extend_path("queued"), link, ty.Int(), len(places))
            for number, place in enumerate(places, start=1):
                self.write(lane.extend_path("item"), (*link, number), ty.Message(kind), queue[place][1])
                self.write(lane.extend_path("age"), (*link, number), ty.Int(), len(queue) - 1 - place)

    def _write_random(self, write: _Writer, row: Row, type_: ty.Type) -> None:
        with suppress(NoValue):
            write(row, self.sampler.random_value(self.domains, type_))


def _tuple_writer(writers: Sequence[_Writer]) -> _Writer:
    def write(row: Row, value: Value) -> None:
        for part, each in zip(writers, value, strict=True):
            part(row, each)

    return write
