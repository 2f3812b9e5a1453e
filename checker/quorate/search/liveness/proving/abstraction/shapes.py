"""Values without their counters. A value is a `Shape`, and a point for each of its holes."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple, TypeAlias

from quorate.interpret.domains import Domains, Value
from quorate.language import types as t
from quorate.search.liveness.proving.abstraction.evaluation import ListSet
from quorate.search.liveness.proving.abstraction.forgotten import (
    Contents,
    Forgotten,
    can_grow,
    has_counter,
    is_counter,
    length_of,
)
from quorate.search.liveness.proving.abstraction.zones import (
    Cases,
    Number,
    Point,
    Refined,
    Unsupported,
    point_of,
    refuse,
)

Strip: TypeAlias = Callable[[Value, list[Point]], Hashable]
"""Replaces the counters in a value by holes, and appends them to a list."""


class _Hole(Enum):
    HOLE = auto()


class _Members(NamedTuple):
    """A set with holes, in ascending order."""

    items: tuple[Hashable, ...]


class _Rest(NamedTuple):
    """A forgotten collection. The `length` of a sequence is a hole."""

    contents: Contents
    length: Hashable


@dataclass
class Growth:
    """The types of collections that are `forgotten`, because one has had more than `most` items."""

    most: int
    forgotten: set[t.Type] = field(default_factory=set)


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
        return _filled(self.shape.value, map(cases.number, self.points), cases)


def stripper(domains: Domains, *types: t.Type, growth: Growth | None = None) -> Strip:
    """The function for tuples of values of these types. Only with `growth` may they have collections that can grow."""
    parts = [(i, _stripper(domains, each, growth)) for i, each in enumerate(types) if has_counter(domains.spec, each)]

    def stripped(values: Value, points: list[Point]) -> Hashable:
        found = list(values)
        for i, strip in parts:
            found[i] = strip(found[i], points)
        return tuple(found)

    return stripped


def _stripper(domains: Domains, type_: t.Type, growth: Growth | None) -> Strip:
    spec = domains.spec
    if is_counter(spec, type_):
        return _hole
    if not has_counter(spec, type_):
        return lambda value, _: value
    if isinstance(type_, t.Record | t.Message):
        return stripper(domains, *(each for _, each in t.fields(spec, type_)), growth=growth)
    if (grows := can_grow(spec, type_)) and growth and (type_ in growth.forgotten or isinstance(type_, t.Map)):
        contents, is_counted = Contents(domains, type_), isinstance(type_, t.Seq)
        return lambda value, points: _Rest(contents, _hole(length_of(value), points) if is_counted else None)
    item = t.component_types(type_)[-1]
    inner, key = _stripper(domains, item, None if isinstance(type_, t.Set) else growth), domains.sort_key(item)

    def each_of(values: Value, points: list[Point]) -> tuple[Hashable, ...]:
        if grows and (growth is None or isinstance(values, Forgotten) or len(values) > growth.most):
            (growth or refuse()).forgotten.add(type_)
            raise Refined
        return tuple(
            [inner(each, points) for each in (sorted(values, key=key) if isinstance(type_, t.Set) else values)]
        )

    match type_:
        case t.Option():
            return lambda value, points: None if value is None else inner(value, points)
        case t.Set():
            return lambda value, points: _set(each_of(value, points))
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


def _filled(value: Value, numbers: Iterator[Value], cases: Cases) -> Value:
    if type(value) is tuple:
        return tuple([_filled(each, numbers, cases) for each in value])
    if type(value) is _Members:
        return ListSet(_filled(value.items, numbers, cases))
    if type(value) is _Rest:
        return Forgotten(value.contents, cases, next(numbers) if value.length else None)
    return next(numbers) if value is _Hole.HOLE else value
