"""Values of TLA+: functions, and sets that are too large to list."""

import itertools
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any


class Undefined(Exception):
    """An expression has no value, such as a function outside of its domain."""


class Model(str):
    """A model value. It differs from all other values."""

    __slots__ = ()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Model) and str.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = str.__hash__


class Function(dict[Any, Any]):
    """A function. Records are functions of strings, and sequences are functions of 1, 2, …"""

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(frozenset(self.items()))

    def __call__(self, key: Any) -> Any:
        if key not in self:
            raise Undefined(f"{key} is not in the domain of {dict(self)}")
        return self[key]


def sequence(items: Iterable[Any]) -> Function:
    return Function(enumerate(items, 1))


@dataclass(frozen=True)
class Subsets:
    of: Any

    def __contains__(self, value: Any) -> bool:
        return all(item in self.of for item in value)

    def __iter__(self) -> Iterator[Any]:
        items = list(self.of)
        for size in range(len(items) + 1):
            yield from map(frozenset, itertools.combinations(items, size))


@dataclass(frozen=True)
class Functions:
    domain: Any
    range: Any

    def __contains__(self, value: Any) -> bool:
        return (
            isinstance(value, Function)
            and set(value) == set(self.domain)
            and all(item in self.range for item in value.values())
        )

    def __iter__(self) -> Iterator[Any]:
        keys = list(self.domain)
        for values in itertools.product(list(self.range), repeat=len(keys)):
            yield Function(zip(keys, values, strict=True))


@dataclass(frozen=True)
class Records:
    fields: tuple[tuple[str, Any], ...]

    def __contains__(self, value: Any) -> bool:
        names = {name for name, _ in self.fields}
        return isinstance(value, Function) and set(value) == names and all(value[n] in of for n, of in self.fields)

    def __iter__(self) -> Iterator[Any]:
        for values in itertools.product(*(list(of) for _, of in self.fields)):
            yield Function(zip((name for name, _ in self.fields), values, strict=True))


@dataclass(frozen=True)
class Either:
    sets: tuple[Any, ...]

    def __contains__(self, value: Any) -> bool:
        return any(value in of for of in self.sets)

    def __iter__(self) -> Iterator[Any]:
        return iter(frozenset(itertools.chain.from_iterable(self.sets)))


@dataclass(frozen=True)
class Sequences:
    of: Any

    def __contains__(self, value: Any) -> bool:
        return set(value) == set(range(1, len(value) + 1)) and all(item in self.of for item in value.values())


def union(left: Any, right: Any) -> Any:
    """The union, as a plain set if possible."""
    both = isinstance(left, frozenset) and isinstance(right, frozenset)
    return left | right if both else Either((left, right))
