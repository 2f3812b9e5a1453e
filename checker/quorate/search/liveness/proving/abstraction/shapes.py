"""Values without their counters. A value is a `Shape`, and a point for each of its holes."""

from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from quorate.interpret.domains import Domains, Value
from quorate.language import types as t
from quorate.search.liveness.proving.abstraction.evaluation import ListSet
from quorate.search.liveness.proving.abstraction.forgotten import (
    Contents,
    ForgottenCollection,
    can_grow,
    has_counter,
    is_counter,
    length_of,
)
from quorate.search.liveness.proving.abstraction.zones import (
    AbstractionChanged,
    Cases,
    Number,
    Point,
    Unsupported,
    point_of,
    refuse,
)

type Strip = Callable[[Value, list[Point]], Hashable]
"""Replaces the counters in a value by holes, and appends them to a list."""


class _Hole(Enum):
    HOLE = auto()


class _Members(NamedTuple):
    """A set with holes, in ascending order."""

    items: tuple[Hashable, ...]


class _ForgottenShape(NamedTuple):
    """A forgotten collection. The `length` of a sequence is a hole."""

    contents: Contents
    length: Hashable


@dataclass
class Growth:
    """The types of collections that are `forgotten`, because one has had more than `max_items` items."""

    max_items: int
    forgotten: set[t.Type] = field(default_factory=set)


class Shape:
    """A value with holes. `name` says what it is the value of. Equal ones are the same object.

    Each hole has a `place`, which identifies it among the values of this name, and a line (`layouts`).
    """

    __slots__ = ("clocks", "lines", "name", "number", "places", "value")

    def __init__(self, name: Hashable, value: Value, number: int) -> None:
        self.name, self.value, self.number = name, value, number
        self.places = tuple(_hole_places(value, ()))
        self.lines: tuple[int, ...] = ()
        self.clocks: tuple[int, ...] = ()


class Item(NamedTuple):
    """A value, as its shape and a point for each hole."""

    shape: Shape
    points: tuple[Point, ...]

    def value(self, cases: Cases) -> Value:
        """Return the value for the interpreter."""
        return _fill_holes(self.shape.value, map(cases.number, self.points), cases)


def tuple_stripper(domains: Domains, *types: t.Type, growth: Growth | None = None) -> Strip:
    """Return a function that replaces the counters in a tuple of these types by holes.

    Only with `growth` may they have collections that can grow.
    """
    parts = [
        (i, _value_stripper(domains, item_type, growth))
        for i, item_type in enumerate(types)
        if has_counter(domains.spec, item_type)
    ]

    def stripped(values: Value, points: list[Point]) -> Hashable:
        items = list(values)
        for i, strip in parts:
            items[i] = strip(items[i], points)
        return tuple(items)

    return stripped


def _value_stripper(domains: Domains, type_: t.Type, growth: Growth | None) -> Strip:
    spec = domains.spec
    if is_counter(spec, type_):
        return _make_hole
    if not has_counter(spec, type_):
        return lambda value, _: value
    if isinstance(type_, t.Record | t.Message):
        return tuple_stripper(domains, *(field_type for _, field_type in t.fields(spec, type_)), growth=growth)
    if (grows := can_grow(spec, type_)) and growth and (type_ in growth.forgotten or isinstance(type_, t.Map)):
        contents = Contents(domains, type_)
        is_counted = isinstance(type_, t.Seq)
        return lambda value, points: _ForgottenShape(
            contents, _make_hole(length_of(value), points) if is_counted else None
        )
    item = t.component_types(type_)[-1]
    inner = _value_stripper(domains, item, None if isinstance(type_, t.Set) else growth)
    key = domains.sort_key(item)

    def each_of(values: Value, points: list[Point]) -> tuple[Hashable, ...]:
        if grows and (growth is None or isinstance(values, ForgottenCollection) or len(values) > growth.max_items):
            (growth or refuse()).forgotten.add(type_)
            raise AbstractionChanged
        return tuple(
            [inner(member, points) for member in (sorted(values, key=key) if isinstance(type_, t.Set) else values)]
        )

    match type_:
        case t.Option():
            return lambda value, points: None if value is None else inner(value, points)
        case t.Set():
            return lambda value, points: _set_with_holes(each_of(value, points))
        case t.Seq() | t.Map():
            return each_of
        case _:
            raise Unsupported


def with_exact_numbers(value: Value) -> Hashable:
    """Return a value with holes, in which each number outside of the holes is replaced by its exact value."""
    if isinstance(value, ListSet):
        return frozenset(map(with_exact_numbers, value))
    if type(value) is _Members:
        return _Members(tuple(map(with_exact_numbers, value.items)))
    if type(value) is tuple:
        return tuple(map(with_exact_numbers, value))
    return value.__index__() if isinstance(value, Number) else value


def _make_hole(value: Value, points: list[Point]) -> Hashable:
    points.append(point_of(value))
    return _Hole.HOLE


def _set_with_holes(items: tuple[Hashable, ...]) -> Hashable:
    return _Members(items) if any(True for _ in _hole_places(items, ())) else frozenset(items)


def _hole_places(value: Value, place: tuple[int, ...]) -> Iterator[tuple[int, ...]]:
    if value is _Hole.HOLE:
        yield place
    elif isinstance(value, tuple):
        for i, item in enumerate(value):
            yield from _hole_places(item, (*place, i))


def _fill_holes(value: Value, numbers: Iterator[Value], cases: Cases) -> Value:
    if type(value) is tuple:
        return tuple([_fill_holes(item, numbers, cases) for item in value])
    if type(value) is _Members:
        return ListSet(_fill_holes(value.items, numbers, cases))
    if type(value) is _ForgottenShape:
        return ForgottenCollection(value.contents, cases, next(numbers) if value.length else None)
    return next(numbers) if value is _Hole.HOLE else value
