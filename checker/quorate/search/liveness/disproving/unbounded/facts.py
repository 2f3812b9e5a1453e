"""A state as a set of facts about elements of orders, so that states can be compared up to a shift of these."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from enum import Enum
from functools import lru_cache
from typing import NamedTuple

from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import EnabledStep, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import counter_type_name

type Element = tuple[int, int]
"""The number of an order, and a position in it. An unbounded type counts as an order here."""


class Placement(Enum):
    """Where the state keeps a fact."""

    HELD = "in a variable or field"
    STORED = "as a member of a set, or an entry of a map or sequence over an order"
    WAITING = "as a message in a bag or queue"


class StatePart(NamedTuple):
    """A part of a state. `shape` is its place and value without the `elements`.

    `number` is the number of copies of a message in a bag, or its position in a queue, from 1.
    """

    shape: Hashable
    elements: tuple[Element, ...] = ()
    placement: Placement = Placement.HELD
    number: int = 0


type Reader = Callable[[Value], Sequence[StatePart]]

_CACHE_SIZE = 4096  # members or entries of each type


class FactReader:
    """Reads the facts of values for some `orders`. They do not depend on the sizes of these, unless a value mentions
    the last element. Different states have different facts. `variables` has a reader for each variable."""

    def __init__(self, domains: Domains, orders: Sequence[str]) -> None:
        self.domains, self.orders = domains, orders
        self._readers: dict[ty.Type, Reader] = {}
        self.variables = [self.reader(variable.type) for variable in domains.spec.variables]

    def changed_facts(self, before: State, after: State) -> tuple[frozenset[StatePart], frozenset[StatePart]]:
        """Return the facts that a step removes, and those that it adds."""
        removed, added = set[StatePart](), set[StatePart]()
        for number, read in enumerate(self.variables):
            if before[number] != after[number]:
                old, new = set(read(before[number])), set(read(after[number]))
                removed.update(_with_place(number, old - new))
                added.update(_with_place(number, new - old))
        return frozenset(removed), frozenset(added)

    def fact_of_values(self, binders: Iterable[ir.Binder], values: Iterable[Value]) -> StatePart:
        """Return one fact for the values of some names, or of the first of them."""
        return _join_facts(
            fact for b, value in zip(binders, values, strict=False) for fact in self.reader(b.type)(value)
        )

    def fact_of_choices(self, step: EnabledStep) -> StatePart:
        return self.fact_of_values((binder for binder, _ in step.choices), (value for _, value in step.choices))

    def mentions(self, type_: ty.Type) -> bool:
        """Return whether values of the type can contain elements of the orders."""
        return any(counter_type_name(part) in self.orders for part in ty.types_in(type_, self.domains.spec))

    def reader(self, type_: ty.Type) -> Reader:
        """Return the function that lists the facts of a value of this type."""
        read = self._readers.get(type_)
        if read is None:
            read = self._readers[type_] = self._build_reader(type_)
        return read

    def _build_reader(self, type_: ty.Type) -> Reader:
        waiting = any(isinstance(part, ty.Bag | ty.Queue) for part in ty.types_in(type_, self.domains.spec))
        match type_ if waiting or self.mentions(type_) else None:
            case ty.Order() | ty.Range():
                order = self.orders.index(str(counter_type_name(type_)))
                return lambda value: (StatePart("element", ((order, value),)),)
            case ty.Option(item):
                some = self.reader(item)
                return lambda value: (StatePart(None),) if value is None else some(value)
            case ty.Record() | ty.Message() as record:
                fields = [_reader_at(name, self.reader(field)) for name, field in self.domains.fields(record)]
                return lambda value: [
                    fact for read, field_value in zip(fields, value, strict=True) for fact in read(field_value)
                ]
            case ty.Map(key, item) if self.mentions(key):
                return self._map_reader(key, item)
            case ty.Seq(index, item) if self.mentions(index):
                length = self.reader(index)
                entry = self._entry_reader(index, item)
                return lambda value: [
                    *length(len(value)),
                    *(entry(*numbered_item) for numbered_item in enumerate(value, start=1)),
                ]
            case ty.Map(_, item) | ty.Seq(_, item):
                read = self.reader(item)
                return lambda value: [
                    fact for number, item_value in enumerate(value) for fact in _with_place(number, read(item_value))
                ]
            case ty.Set(item):
                return self._set_reader(item)
            case ty.Bag(item):
                message = self._single_fact_reader(item, Placement.WAITING)
                return lambda value: [message(message_value)._replace(number=copies) for message_value, copies in value]
            case ty.Queue(kinds):
                messages = {kind: self._single_fact_reader(ty.Message(kind), Placement.WAITING) for kind in kinds}
                return lambda value: list(_queue_facts(value, messages))
            case _:
                return lambda value: (StatePart(value),)

    def _single_fact_reader(self, type_: ty.Type, placement: Placement) -> Callable[[Value], StatePart]:
        read = self.reader(type_)
        return lru_cache(_CACHE_SIZE)(lambda value: _join_facts(read(value), placement))

    def _entry_reader(self, key: ty.Type, item: ty.Type) -> Callable[[Value, Value], StatePart]:
        read_key, read_item = self.reader(key), self.reader(item)
        return lru_cache(_CACHE_SIZE)(lambda k, value: _join_facts((*read_key(k), *read_item(value)), Placement.STORED))

    def _map_reader(self, key: ty.Type, item: ty.Type) -> Reader:
        """Return a reader for the value at the last key, and the entries that differ from it."""
        keys = self.domains.values(key, self.domains.spec.span)
        entry = self._entry_reader(key, item)
        usual = self.reader(item)
        return lambda value: [
            *usual(value[-1]),
            *(entry(k, entry_value) for k, entry_value in zip(keys, value, strict=True) if entry_value != value[-1]),
        ]

    def _set_reader(self, item: ty.Type) -> Reader:
        """Return a reader for the members of a set.

        If a set of elements has the last one, the reader gives the elements that it lacks instead.
        """
        member = self._single_fact_reader(item, Placement.STORED)
        ordered = self.domains.set_sorter(item)
        if not isinstance(item, ty.Order):
            return lambda value: [member(member_value) for member_value in ordered(value)]
        every = range(self.domains.size(item))
        return lambda value: [
            StatePart(every[-1] in value),
            *(member(element) for element in every if (element in value) != (every[-1] in value)),
        ]


def _reader_at(place: Hashable, read: Reader) -> Reader:
    return lambda value: _with_place(place, read(value))


def _with_place(place: Hashable, facts: Iterable[StatePart]) -> list[StatePart]:
    return [StatePart((place, f.shape), f.elements, f.placement, f.number) for f in facts]


def _join_facts(facts: Iterable[StatePart], placement: Placement = Placement.HELD) -> StatePart:
    parts = list(facts)
    return StatePart(tuple(fact.shape for fact in parts), tuple(e for fact in parts for e in fact.elements), placement)


def _queue_facts(queue: Value, messages: dict[str, Callable[[Value], StatePart]]) -> Iterator[StatePart]:
    for position, (kind, message) in enumerate(queue, start=1):
        fact = messages[kind](message)
        yield fact._replace(shape=(kind, fact.shape), number=position)
