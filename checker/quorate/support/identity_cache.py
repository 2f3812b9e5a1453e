"""Memoisation by the identity of an argument, for large values that share their parts."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

_MAX_ENTRIES = 1 << 16

_A = TypeVar("_A")
_R = TypeVar("_R")


def cache_by_identity(convert: Callable[[_A, Callable[[_A], _R]], _R]) -> Callable[[_A], _R]:
    """Return a function that converts each recent object only once. `convert` also gets that function, for the parts.

    `functools.lru_cache` would hash all parts of a value at each call, and would confuse `(1,)` with `(True,)`.
    """
    entries: dict[int, tuple[_A, _R]] = {}  # an entry keeps its object alive, so that no other one gets its identity

    def convert_once(value: _A) -> _R:
        if (entry := entries.get(id(value))) is None:
            if len(entries) >= _MAX_ENTRIES:
                entries.clear()
            entry = entries[id(value)] = value, convert(value, convert_once)
        return entry[1]

    return convert_once
