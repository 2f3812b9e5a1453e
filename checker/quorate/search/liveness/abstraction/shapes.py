"""Values without their counters. A value is a `Shape`, and a point for each of its holes."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator
from enum import Enum, auto
from typing import NamedTuple, TypeAlias

from quorate.interpret.domains import Domains, Value
from quorate.language import types as t
from quorate.search.liveness.abstraction.evaluation import ListSet, is_counter
from quorate.search.liveness.abstraction.zones import Cases, Number, Point, Unsupported, point_of

_MOST_ITEMS = 6  # of a collection that has no bound

Strip: TypeAlias = Callable[[Value, list[Point]], Hashable]
"""Replaces the counters in a value by holes, and appends them to a list."""


class _Hole(Enum):
    HOLE = auto()


class _Members(NamedTuple):
    """A set with holes, in ascending order."""

    items: tuple[Hashable, ...]


class Shape:
    """A value with holes. `name` says what it is the value of. Equal ones are the same object.

    Each hole has a `place`, which identifies it among the values of this name, and a line (`layouts`).
    """

    __slots__ = ("clocks", "lines", "name", "number", "places", "value")

    def __init__(self, name: Hashable, value: Value, number: int) -> None:
        self.name, self.value, self.number = name, value, number
        self.places = tuple(_holes(value, ()))
        self.lines: tuple[int, ...] = ()
        self.clocks: tuple[int, ...] = ()


class Item(NamedTuple):
    shape: Shape
    points: tuple[Point, ...]

    def value(self, cases: Cases) -> Value:
        """The value for the interpreter."""
        return _filled(self.shape.value, map(cases.number, self.points)) if self.points else self.shape.value


def stripper(domains: Domains, *types: t.Type) -> Strip:
    """The function for tuples of values of these types."""
    parts = [(i, strip) for i, type_ in enumerate(types) if (strip := _stripper(domains, type_))]

    def stripped(values: Value, points: list[Point]) -> Hashable:
        found = list(values)
        for i, strip in parts:
            found[i] = strip(found[i], points)
        return tuple(found)

    return stripped


def _stripper(domains: Domains, type_: t.Type) -> Strip | None:
    """The function for a type, or None if it has no counter."""
    spec = domains.spec
    if not any(is_counter(spec, each) for each in t.types_in(type_, spec)):
        return None
    if is_counter(spec, type_):
        return _hole
    if isinstance(type_, t.Record | t.Message):
        return stripper(domains, *(each for _, each in t.fields(spec, type_)))
    *keys, item = t.component_types(type_)
    inner = _stripper(domains, item) or (lambda value, _: value)

    def each_of(values: Value, points: list[Point]) -> tuple[Hashable, ...]:
        if len(values) > _MOST_ITEMS and (not keys or is_counter(spec, keys[0])):
            raise Unsupported
        return tuple([inner(each, points) for each in values])

    match type_:
        case t.Option():
            return lambda value, points: None if value is None else inner(value, points)
        case t.Set():
            key = domains.sort_key(item)
            return lambda value, points: _set(each_of(sorted(value, key=key), points))
        case t.Seq() | t.Map():
            return each_of
        case _:
            raise Unsupported


def exact(value: Value) -> Hashable:
    """A value with holes, in which each other number is known."""
    if isinstance(value, ListSet):
        return frozenset(map(exact, value))
    if type(value) is _Members:
        return _Members(tuple(map(exact, value.items)))
    if type(value) is tuple:
        return tuple(map(exact, value))
    return value.__index__() if isinstance(value, Number) else value


def _hole(value: Value, points: list[Point]) -> Hashable:
    points.append(point_of(value))
    return _Hole.HOLE


def _set(items: tuple[Hashable, ...]) -> Hashable:
    return _Members(items) if any(True for _ in _holes(items, ())) else frozenset(items)


def _holes(value: Value, place: tuple[int, ...]) -> Iterator[tuple[int, ...]]:
    if value is _Hole.HOLE:
        yield place
    elif isinstance(value, tuple):
        for i, each in enumerate(value):
            yield from _holes(each, (*place, i))


def _filled(value: Value, numbers: Iterator[Value]) -> Value:
    if type(value) is tuple:
        return tuple([_filled(each, numbers) for each in value])
    if type(value) is _Members:
        return ListSet(_filled(value.items, numbers))
    return next(numbers) if value is _Hole.HOLE else value
