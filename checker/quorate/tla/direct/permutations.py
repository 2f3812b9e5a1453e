"""Groups of permutations of model values and strings."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, TypeAlias

from quorate.tla.values import Atom, Function, ModelValue, Value

Permutation: TypeAlias = tuple[Atom, ...]
"""The image of each atom of some list. That list is the identity."""


def extend_group(
    group: Sequence[Permutation], generators: Sequence[Permutation], most: int
) -> list[Permutation] | None:
    """Return a group and its products with the generators, or None if these are too many. The identity stays first."""
    mappings = [dict(zip(group[0], each, strict=True)) for each in generators]
    found = dict.fromkeys(todo := [*group])
    for known in todo:
        for product in (tuple(images[each] for each in known) for images in mappings):
            todo += [product] * (product not in found)
            found[product] = None
        if len(found) > most:
            return None
    return [*found]


def rename(value: Value, images: Mapping[Any, Atom]) -> Value:
    """Return a value with each atom replaced by its image, if it has one."""
    match value:
        case ModelValue() | str():
            return images.get(value, value)
        case frozenset() | tuple():
            return type(value)(rename(each, images) for each in value)
        case Function():
            return Function({rename(key, images): rename(each, images) for key, each in value.items()})
    return value
