"""Two values *clash* if they differ only in parts of different kinds, such as a number and a string.

TLC stops when it compares them, in whichever order it takes their parts. A model value clashes with nothing.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import chain, pairwise, starmap
from typing import Any, TypeAlias

from quorate.tla.values import Function, Order, Value, entries, is_same

KINDS: dict[type, str] = {
    bool: "a Boolean", int: "a number", str: "a string", frozenset: "a set",
    **dict.fromkeys((tuple, Function), "a record or a function"),
}  # fmt: skip

Clash: TypeAlias = tuple[str, str]
"""The two kinds."""
_Path: TypeAlias = tuple[object, ...]


def clash_of(first: Any, second: Any) -> Clash | None:
    one, other = KINDS.get(type(first)), KINDS.get(type(second))
    if one != other or first is second:
        return (one, other) if one and other and one != other else None
    if not isinstance(first, frozenset | tuple | Function) or len(first) != len(second):
        return None
    if isinstance(first, frozenset):
        return _clash_of_all((a, b) for a in first for b in second)
    left, right = entries(first), entries(second)
    if left.keys() != right.keys():
        return clash_of(frozenset(left), frozenset(right))
    return _clash_of_all((left[key], right[key]) for key in left if not is_same(left[key], right[key]))


def clash_in(items: frozenset[Value], value: Value) -> Clash | None:
    """A clash with an element, for a value that is not in the set."""
    kinds = _kinds_in(id(items), items)
    if all(kinds.get(path, {kind}) == {kind} for path, kind in _kinds_of(value, ())):
        return None  # the usual case, in which a large set is not searched
    return min(filter(None, (clash_of(value, each) for each in items)), default=None)


def clash_within(value: Value, order: Order) -> Clash | None:
    """A clash of neighbours in a set or a domain within a value. TLC sorts these in each state."""
    if not isinstance(value, frozenset | tuple | Function):
        return None
    keys = [] if isinstance(value, tuple) else order.sorted(value)
    inner = (
        clash_within(each, order)
        for each in (*keys, *(() if isinstance(value, frozenset) else entries(value).values()))
    )
    return next(filter(None, chain(starmap(clash_of, pairwise(keys)), inner)), None)


def have_same_kinds(first: frozenset[Value], second: frozenset[Value]) -> bool:
    """Whether each part that the elements of both sets have is of one kind. Then no two of them clash."""
    left, right = _kinds_in(id(first), first), _kinds_in(id(second), second)
    return all(len(left[path] | right[path]) == 1 for path in left.keys() & right.keys())


def _clash_of_all(pairs: Iterable[tuple[Value, Value]]) -> Clash | None:
    found = set()
    for pair in pairs:
        if (clash := clash_of(*pair)) is None:
            return None
        found.add(clash)
    return min(found, default=None)


@lru_cache(256)
def _kinds_in(identity: int, items: frozenset[Value]) -> dict[_Path, set[str]]:
    """The cache needs the identity, because Python takes `{0, 1}` and `BOOLEAN` to be equal."""
    found: dict[_Path, set[str]] = {}
    for path, kind in {pair for each in items for pair in _kinds_of(each, ())}:
        found.setdefault(path, set()).add(kind)
    return found


def _kinds_of(value: Value, path: _Path) -> Iterator[tuple[_Path, str]]:
    """The kind of each part, with the keys that lead to it. None leads to the elements of a set or a domain."""
    if kind := KINDS.get(type(value)):
        yield path, kind
    if isinstance(value, tuple | Function):
        for key, item in entries(value).items():
            yield from _kinds_of(key, (*path, None))
            yield from _kinds_of(item, (*path, key))
    for item in value if isinstance(value, frozenset) else ():
        yield from _kinds_of(item, (*path, None))
