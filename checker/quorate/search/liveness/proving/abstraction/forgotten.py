"""Collections that grow without a bound, such as a log, or the keys that a server has seen.

Their contents are forgotten, so each read can give any item. A sequence keeps its length, which is a counter.
"""

from collections.abc import Callable, Iterable
from math import inf
from typing import Any, cast

from quorate.interpret.domains import Domains, Value
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.search.liveness.proving.abstraction.zones import Cases, Number, Opaque, point_of, refuse

_MAX_CHOICES = 32  # for an item


def is_counter(spec: ir.Spec, type_: t.Type) -> bool:
    if isinstance(type_, t.Order):
        return type_ not in node_types(spec)
    return isinstance(type_, t.Range) and bool(type_bounds_read(type_.high))


def has_counter(spec: ir.Spec, type_: t.Type) -> bool:
    return any(is_counter(spec, part) for part in t.types_in(type_, spec))


def can_grow(spec: ir.Spec, type_: t.Type) -> bool:
    """Return whether a type is a collection without a greatest size."""
    return isinstance(type_, t.Set | t.Seq | t.Map) and has_counter(spec, t.component_types(type_)[0])


class UnboundedDomains(Domains):
    """Domains in which unbounded types have no last number. One without a first raises Unsupported."""

    @staticmethod
    def from_domains(domains: Domains) -> UnboundedDomains:
        def bounds(type_: t.Range) -> tuple[int, int]:
            low, high = domains.bounds(type_)
            if type_bounds_read(type_.low):
                refuse()
            return low, cast(int, inf) if type_bounds_read(type_.high) else high

        return UnboundedDomains(domains.spec, domains.sizes, domains.families, bounds, domains.names)

    def max_length(self, type_: t.Seq) -> int:
        return cast(int, inf) if can_grow(self.spec, type_) else super().max_length(type_)

    def range_checker(self, type_: t.Type) -> Callable[[Value], tuple[int, int, int] | None] | None:
        usual = super().range_checker(type_)
        if usual is None or not isinstance(type_, t.Set | t.Seq | t.Map):
            return usual
        return lambda value: value.check_type(type_) if isinstance(value, ForgottenCollection) else usual(value)


class Contents:
    """The items that a forgotten collection of a declared type can have."""

    def __init__(self, domains: Domains, type_: t.Type) -> None:
        self.type, item = type_, t.component_types(type_)[-1]
        is_listed = not has_counter(domains.spec, item) and domains.size(item) <= _MAX_CHOICES
        self.items = domains.values(item, domains.spec.span) if is_listed else ()
        self.outside = domains.range_checker(item) or (lambda _: None)


class ForgottenCollection(Opaque):
    """A collection whose contents are forgotten, in the current case.

    It raises Unsupported for an operation that can be undefined.
    """

    def __init__(self, contents: Contents, cases: Cases, length: Number | int | None) -> None:
        self._contents = contents
        self._cases = cases
        self._length = length
        self._version = object()

    def check_type(self, declared: t.Type) -> None:
        if declared != self._contents.type:
            refuse()

    def length(self) -> Number | int:
        return refuse() if self._length is None else self._length

    def at(self, key: Any) -> Value:
        """Return a guess for the item at a key: each possible item in one case, and the same at each read."""
        self._check_key(key)
        *others, last = self._contents.items or refuse()
        if (read := (self._version, point_of(key))) not in self._cases.guesses:
            self._cases.guesses[read] = next((item for item in others if self._cases.split_case()), last)
        return self._cases.guesses[read]

    def with_entry(self, key: Any, item: Value) -> ForgottenCollection:
        self._check_key(key)
        return self._new_version([item], self._length)

    def append(self, item: Value) -> ForgottenCollection:
        return self._new_version([item], self.length() + 1)

    def suffix(self, start: Any) -> ForgottenCollection:
        return self._new_version((), self.length() + 1 - start) if 1 <= start <= self.length() + 1 else refuse()

    def prefix(self, end: Any) -> ForgottenCollection:
        return self._new_version((), end) if 0 <= end <= self.length() else refuse()

    def _check_key(self, key: Any) -> None:
        if self._length is not None and not 1 <= key <= self._length:
            refuse()

    def _new_version(self, added: Iterable[Value], length: Number | int | None) -> ForgottenCollection:
        return (
            refuse()
            if any(map(self._contents.outside, added))
            else ForgottenCollection(self._contents, self._cases, length)
        )

    def __contains__(self, item: Value) -> bool:
        return self._cases.split_case()

    def __or__(self, other: Iterable[Value]) -> ForgottenCollection:
        return self._new_version(other, None)

    def __sub__(self, other: object) -> ForgottenCollection:
        return self._new_version((), None)

    def __eq__(self, other: Any) -> bool:
        if self is other or other is None:
            return self is other
        if self._length is None:
            return self._cases.split_case()
        return self._length == length_of(other) and (self._length == 0 or self._cases.split_case())


def length_of(sequence: Value) -> Number | int:
    return sequence.length() if isinstance(sequence, ForgottenCollection) else len(sequence)
