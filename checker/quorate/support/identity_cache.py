"""Memoisation by the identity of an argument, for large values that share their parts."""

from collections.abc import Callable

_MAX_ENTRIES = 1 << 16


def cache_by_identity[A, R](convert: Callable[[A, Callable[[A], R]], R]) -> Callable[[A], R]:
    """Return a function that converts each recent object only once. `convert` also gets that function, for the parts.

    `functools.lru_cache` would hash all parts of a value at each call, and would confuse `(1,)` with `(True,)`.
    """
    entries: dict[int, tuple[A, R]] = {}  # an entry keeps its object alive, so that no other one gets its identity

    def convert_once(value: A) -> R:
        if (entry := entries.get(id(value))) is None:
            if len(entries) >= _MAX_ENTRIES:
                entries.clear()
            entry = entries[id(value)] = value, convert(value, convert_once)
        return entry[1]

    return convert_once
