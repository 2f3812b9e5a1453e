"""Sets and functions that are not computed in full. They are never part of a value."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import islice
from random import Random
from typing import Any

from quorate.tla.errors import TooLarge, Undefined, Unsupported
from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Value, mixes_kinds
from quorate.tla.values.incomparable import IncomparableKinds
from quorate.tla.values.inexact import inexact_number_error

MAX_ELEMENTS = 1_000_000

_KINDS = {
    bool: "a Boolean", int: "a number", str: "a string", ModelValue: "a model value", frozenset: "a set",
    tuple: "a sequence", Function: "a function",
}  # fmt: skip


@dataclass(slots=True)
class LazySet:
    """A set that is given by a membership test and a way to list its elements.

    `elements` raises Unsupported if the set is infinite, and can repeat one. `size` is given if it is known.
    `backwards` gives the elements from the other end, if that is as cheap. `kinds` has types of its elements. `base` is
    the set whose subsets these are, if they are. A set of functions has the values for each key as `factors`.
    An interval has its `numbers`. `draw` gives a random element without listing the others.
    """

    has: Callable[[Any], bool]
    elements: Callable[[], Iterable[Any]]
    size: int | None = None
    is_infinite: bool = False
    backwards: Callable[[], Iterable[Any]] | None = None
    kinds: tuple[type, ...] = ()
    base: AnySet | None = None
    factors: Mapping[Any, AnySet] | None = None
    numbers: range | None = None
    draw: Callable[[Random], Any] | None = None

    def __contains__(self, value: object) -> bool:
        return self.has(value)

    def __iter__(self) -> Iterator[Any]:
        return iter(self.elements())


@dataclass(slots=True)
class LazyFunction:
    domain: AnySet
    at: Callable[[Any], Value]


type AnySet = frozenset[Any] | LazySet


def enumerate_set(items: AnySet) -> frozenset[Any]:
    if isinstance(items, frozenset):
        return items
    check_size(items.size or 0)
    elements = list(islice(items, MAX_ELEMENTS + 1))
    check_size(len(elements))
    if len(members := frozenset(elements)) < len(elements):
        refuse_mixed_kinds(elements)
    return members


def refuse_mixed_kinds(elements: Iterable[Value]) -> None:
    """Raise Unsupported if Python would merge two elements of a set or a domain, such as 1 and TRUE."""
    if mixes_kinds(elements):
        message = "this set or domain has a number and a Boolean at one place"
        raise Unsupported(message, None, "give its elements one type")


def check_size(size: int) -> None:
    if size > MAX_ELEMENTS:
        raise TooLarge(f"this has more than {MAX_ELEMENTS:,} elements", None, "use smaller sets")


def incomparable_error(kinds: IncomparableKinds) -> Undefined:
    if isinstance(kinds, InexactNumber):
        return inexact_number_error(kinds)
    hint = "correct an operand; only a model value can be compared with values of any kind"
    return Undefined("this compares {} with {}".format(*kinds), None, hint)


def wrong_kind_error(wanted: str, *values: object) -> Undefined:
    """Return the error for operands of the wrong kinds."""
    for number in (each for each in values if isinstance(each, InexactNumber)):
        return inexact_number_error(number)
    kinds = (_KINDS.get(type(each), "a set" if isinstance(each, LazySet) else "a function") for each in values)
    return Undefined(f"this needs {wanted}, and gets {' and '.join(kinds)}", None, "guard it, or correct the operand")
