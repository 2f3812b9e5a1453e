"""Collections that grow without a bound, such as a log, or the keys that a server has seen.

Their contents are forgotten, so each read can give any item. A sequence keeps its length, which is a counter.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from math import inf
from typing import Any, cast

from quorate.interpret.domains import Domains, Value
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.endless import node_types
from quorate.language.analyses.unbounded import type_bounds_read
from quorate.search.liveness.proving.abstraction.zones import Cases, Number, Opaque, point_of, refuse

_MOST_CHOICES = 32  # for an item


def is_counter(spec: ir.Spec, type_: t.Type) -> bool:
    if isinstance(type_, t.Order):
        return type_ not in node_types(spec)
    return isinstance(type_, t.Range) and bool(type_bounds_read(type_.high))


def has_counter(spec: ir.Spec, type_: t.Type) -> bool:
    return any(is_counter(spec, each) for each in t.types_in(type_, spec))


def can_grow(spec: ir.Spec, type_: t.Type) -> bool:
    """Whether a type is a collection without a greatest size."""
    return isinstance(type_, t.Set | t.Seq | t.Map) and has_counter(spec, t.component_types(type_)[0])


class EndlessDomains(Domains):
    """Domains in which unbounded types have no last number. One without a first raises Unsupported."""

    @staticmethod
    def of(domains: Domains) -> EndlessDomains:
        def bounds(type_: t.Range) -> tuple[int, int]:
            low, high = domains.bounds(type_)
            if type_bounds_read(type_.low):
                refuse()
            return low, cast(int, inf) if type_bounds_read(type_.high) else high

        return EndlessDomains(domains.spec, domains.sizes, domains.families, bounds, domains.names)

    def max_length(self, type_: t.Seq) -> int:
        return cast(int, inf) if can_grow(self.spec, type_) else super().max_length(type_)

    def range_checker(self, type_: t.Type) -> Callable[[Value], tuple[int, int, int] | None] | None:
        usual = super().range_checker(type_)
        if usual is None or not isinstance(type_, t.Set | t.Seq | t.Map):
            return usual
        return lambda value: value.check_type(type_) if isinstance(value, Forgotten) else usual(value)


class Contents:
    """The items that a forgotten collection of a declared type can have."""

    def __init__(self, domains: Domains, type_: t.Type) -> None:
        self.type, item = type_, t.component_types(type_)[-1]
        is_listed = not has_counter(domains.spec, item) and domains.size(item) <= _MOST_CHOICES
        self.items = domains.values(item, domains.spec.span) if is_listed else ()
        self.outside = domains.range_checker(item) or (lambda _: None)


class Forgotten(Opaque):
    """Such a collection in the current case. It raises Unsupported for an operation that can be undefined."""

    def __init__(self, contents: Contents, cases: Cases, length: Number | int | None) -> None:
        self._contents, self._cases, self._length, self._version = contents, cases, length, object()

    def check_type(self, declared: t.Type) -> None:
        if declared != self._contents.type:
            refuse()

    def length(self) -> Number | int:
        return refuse() if self._length is None else self._length

    def at(self, key: Any) -> Value:
        self._check_key(key)
        *others, last = self._contents.items or refuse()
        if (read := (self._version, point_of(key))) not in self._cases.guesses:
            self._cases.guesses[read] = next((each for each in others if self._cases.either()), last)
        return self._cases.guesses[read]

    def with_at(self, key: Any, item: Value) -> Forgotten:
        self._check_key(key)
        return self._updated([item], self._length)

    def append(self, item: Value) -> Forgotten:
        return self._updated([item], self.length() + 1)

    def suffix(self, start: Any) -> Forgotten:
        return self._updated((), self.length() + 1 - start) if 1 <= start <= self.length() + 1 else refuse()

    def prefix(self, end: Any) -> Forgotten:
        return self._updated((), end) if 0 <= end <= self.length() else refuse()

    def _check_key(self, key: Any) -> None:
        if self._length is not None and not 1 <= key <= self._length:
            refuse()

    def _updated(self, added: Iterable[Value], length: Number | int | None) -> Forgotten:
        return refuse() if any(map(self._contents.outside, added)) else Forgotten(self._contents, self._cases, length)

    def __contains__(self, item: Value) -> bool:
        return self._cases.either()

    def __or__(self, other: Iterable[Value]) -> Forgotten:
        return self._updated(other, None)

    def __sub__(self, other: object) -> Forgotten:
        return self._updated((), None)

    def __eq__(self, other: Any) -> bool:
        if self is other or other is None:
            return self is other
        if self._length is None:
            return self._cases.either()
        return self._length == length_of(other) and (self._length == 0 or self._cases.either())


def length_of(sequence: Value) -> Number | int:
    return sequence.length() if isinstance(sequence, Forgotten) else len(sequence)
