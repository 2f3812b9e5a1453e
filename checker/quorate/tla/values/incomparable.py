"""Incomparable values: two values that differ only in parts of different kinds, such as a number and a string.

TLC stops when it compares them, in whichever order it takes their parts. A model value is comparable with everything.
"""

from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import chain, pairwise, starmap
from typing import Any

from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Order, Value, entries, is_same

KINDS: dict[type, str] = {
    bool: "a Boolean", int: "a number", InexactNumber: "a number", str: "a string", frozenset: "a set",
    **dict.fromkeys((tuple, Function), "a record or a function"),
}  # fmt: skip

type IncomparableKinds = tuple[str, str] | InexactNumber
"""The two kinds, or the inexact number on which a comparison depends."""
type _Path = tuple[object, ...]


def incomparable_kinds(first: Any, second: Any) -> IncomparableKinds | None:
    """Return the two kinds that make the values incomparable, or None if TLC can compare them."""
    first_kind, second_kind = KINDS.get(type(first)), KINDS.get(type(second))
    if first_kind != second_kind or first is second:
        return (first_kind, second_kind) if first_kind and second_kind and first_kind != second_kind else None
    if InexactNumber in (type(first), type(second)) and first != second:
        return first if isinstance(first, InexactNumber) else second
    if not isinstance(first, frozenset | tuple | Function) or len(first) != len(second):
        return None
    if isinstance(first, frozenset):
        return _kinds_if_all_incomparable((a, b) for a in first for b in second)
    left, right = entries(first), entries(second)
    if left.keys() != right.keys():
        return incomparable_kinds(frozenset(left), frozenset(right))
    return _kinds_if_all_incomparable((left[key], right[key]) for key in left if not is_same(left[key], right[key]))


def incomparable_with_element(items: frozenset[Value], value: Value) -> IncomparableKinds | None:
    """Return the kinds that make a value incomparable with an element of a set that lacks it, or None."""
    if has_kinds_of_elements(items, value):
        return None  # the usual case, in which a large set is not searched
    return min(filter(None, (incomparable_kinds(value, item) for item in items)), key=str, default=None)


def has_kinds_of_elements(items: frozenset[Value], value: Value) -> bool:
    """Whether a value has, at each position, the one kind that all elements of a set have there.

    If so, it is comparable with each element.
    """
    kinds = _element_kinds_by_path(id(items), items)
    return all(kinds.get(path, {kind}) == {kind} for path, kind in _part_kinds(value, ()))


def incomparable_within(value: Value, order: Order) -> IncomparableKinds | None:
    """Return the kinds of two incomparable neighbours in a set or a domain within a value, or None.

    TLC sorts these sets and domains in each state.
    """
    if not isinstance(value, frozenset | tuple | Function):
        return None
    keys = [] if isinstance(value, tuple) else order.sorted(value)
    inner = (
        incomparable_within(part, order)
        for part in (*keys, *(() if isinstance(value, frozenset) else entries(value).values()))
    )
    return next(filter(None, chain(starmap(incomparable_kinds, pairwise(keys)), inner)), None)


def have_same_kinds(first: frozenset[Value], second: frozenset[Value]) -> bool:
    """Whether the elements of two sets have one kind at each position that they share. Then all are comparable."""
    left, right = _element_kinds_by_path(id(first), first), _element_kinds_by_path(id(second), second)
    return all(len(left[path] | right[path]) == 1 for path in left.keys() & right.keys())


def kind_of(value: object) -> str | None:
    """Return the kind of a value, or None for a model value without a type, which is comparable with everything."""
    if isinstance(value, ModelValue) and value.type_letter:
        return f"a model value of type {value.type_letter}"
    return KINDS.get(type(value))


def may_be_incomparable(first: Any, second: Any, order: Order) -> bool:
    """Whether the first parts in which two values differ are of different kinds. TLC may then stop."""
    first_kind, second_kind = kind_of(first), kind_of(second)
    if first_kind != second_kind:
        return bool(first_kind and second_kind)
    if not isinstance(first, frozenset | tuple | Function) or len(first) != len(second):
        return False
    if isinstance(first, frozenset):
        pairs = [*zip(order.sorted(first), order.sorted(second), strict=True)]
    else:
        left, right = entries(first), entries(second)
        pairs = [(frozenset(left), frozenset(right)), *((left[key], right.get(key)) for key in order.sorted(left))]
    return next((may_be_incomparable(*pair, order) for pair in pairs if not is_same(*pair)), False)


def has_incomparable_elements(items: frozenset[Value], order: Order) -> bool:
    """Whether TLC may stop when it sorts a set."""
    if len(items) < 2 or all(len(kinds) == 1 for kinds in _element_kinds_by_path(id(items), items).values()):
        return False
    return any(may_be_incomparable(*pair, order) for pair in pairwise(order.sorted(items)))


def _kinds_if_all_incomparable(pairs: Iterable[tuple[Value, Value]]) -> IncomparableKinds | None:
    """Return the least pair of kinds if all pairs of values are incomparable, or else None."""
    all_kinds = set()
    for pair in pairs:
        if (kinds := incomparable_kinds(*pair)) is None:
            return None
        all_kinds.add(kinds)
    return min(all_kinds, key=str, default=None)


@lru_cache(256)
def _element_kinds_by_path(identity: int, items: frozenset[Value]) -> dict[_Path, set[str]]:
    """Return the kinds that the elements of a set have at each path.

    The cache needs the identity, because Python takes `{0, 1}` and `BOOLEAN` to be equal.
    """
    kinds: dict[_Path, set[str]] = {}
    for path, kind in {pair for item in items for pair in _part_kinds(item, ())}:
        kinds.setdefault(path, set()).add(kind)
    return kinds


def _part_kinds(value: Value, path: _Path) -> Iterator[tuple[_Path, str]]:
    """Yield the kind of each part, with the keys that lead to it. None leads to the elements of a set or a domain."""
    if kind := kind_of(value):
        yield path, value.key if isinstance(value, InexactNumber) else kind  # no other number is comparable with it
    if isinstance(value, tuple | Function):
        for key, item in entries(value).items():
            yield from _part_kinds(key, (*path, None))
            yield from _part_kinds(item, (*path, key))
    for item in value if isinstance(value, frozenset) else ():
        yield from _part_kinds(item, (*path, None))
