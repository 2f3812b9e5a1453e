"""Groups of permutations of model values and strings."""

from collections.abc import Mapping, Sequence
from typing import Any

from quorate.tla.values.forms import Atom, Function, ModelValue, Value

type Permutation = tuple[Atom, ...]
"""The image of each atom of some list. That list is the identity."""


def extend_group(
    group: Sequence[Permutation], generators: Sequence[Permutation], max_size: int
) -> list[Permutation] | None:
    """Return a group and its products with the generators, or None if these are too many. The identity stays first."""
    mappings = [dict(zip(group[0], generator, strict=True)) for generator in generators]
    elements = dict.fromkeys(todo := [*group])
    for element in todo:
        for product in (tuple(images[atom] for atom in element) for images in mappings):
            if product not in elements:
                todo.append(product)
            elements[product] = None
        if len(elements) > max_size:
            return None
    return [*elements]


def permute_value(value: Value, images: Mapping[Any, Atom]) -> Value:
    """Return a value with each atom replaced by its image, if it has one."""
    match value:
        case ModelValue() | str():
            return images.get(value, value)
        case frozenset() | tuple():
            return type(value)(permute_value(each, images) for each in value)
        case Function():
            return Function({permute_value(key, images): permute_value(each, images) for key, each in value.items()})
    return value
