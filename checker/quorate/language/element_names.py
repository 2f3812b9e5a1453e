"""The names of elements in instances and traces: `a0`, `a1`, … for a sort `Acceptor`, or an order with a role."""

from collections.abc import Iterable, Mapping
from functools import lru_cache


def element_prefixes(sorts: Iterable[str]) -> Mapping[str, str]:
    """For each sort, the shortest lower-case prefix of its name that is not a prefix of another sort's name.

    Names that differ only in case are used unchanged. A prefix that ends in a digit or `_` is followed by `_`. So all
    elements of an instance have different names.
    """
    return _cached_prefixes(tuple(sorts))


@lru_cache(maxsize=64)
def ordered_node_prefixes(sorts: tuple[str, ...], orders: tuple[str, ...]) -> Mapping[str, str]:
    """The prefixes for `orders` that have a role. They differ from those of the sorts, which do not depend on them."""
    among_all, taken = element_prefixes((*sorts, *orders)), set(element_prefixes(sorts).values())
    found = {}
    for order in orders:
        prefix = among_all[order]
        while prefix in taken:
            prefix += "_"
        found[order] = prefix
        taken.add(prefix)
    return found


@lru_cache(maxsize=64)
def _cached_prefixes(names: tuple[str, ...]) -> Mapping[str, str]:
    return {name: _shortest_unique_prefix(name, [other for other in names if other != name]) for name in names}


def _shortest_unique_prefix(name: str, others: list[str]) -> str:
    lower, lower_others = name.lower(), [other.lower() for other in others]
    if lower in lower_others:
        found = name
    else:
        ends = (k for k in range(1, len(lower)) if lower[k - 1] != ":")  # `c:0` would not be a name
        alone = (k for k in ends if not any(o.startswith(lower[:k]) for o in lower_others))
        found = lower[: next(alone, len(lower))]
    return f"{found}_" if found[-1].isdigit() or found[-1] == "_" else found


def element_position(element: str, prefix: str) -> int | None:
    """The position of the element with this name, or None if it is not an element of the sort."""
    digits = element[len(prefix) :]
    if not element.startswith(prefix) or not digits.isdecimal() or len(digits) > 9:
        return None
    return int(digits) if digits == str(int(digits)) else None


def is_element_name(name: str, sorts: Iterable[str]) -> bool:
    """Whether instances use the name for an element of one of the sorts."""
    return any(element_position(name, prefix) is not None for prefix in element_prefixes(sorts).values())
