"""Layered layout of a graph: a layer for each depth, with each node near its neighbours in the previous layer."""

import math
from collections.abc import Sequence

from quorate.support.frozen import frozen

_NODE_SPACING = 56  # pixels between neighbours
_LAYER_SPACING = 74  # pixels between layers
_ROW_SPACING = 44  # pixels between the rows of one layer
_SWEEPS = 4


@frozen
class Point:
    """A position in pixels from the upper left corner."""

    x: float
    y: float


def layout(depths: Sequence[int], arcs: Sequence[tuple[int, int]]) -> list[Point]:
    """The position of each node, given its depth. Equal graphs have equal layouts. A wide layer has several rows."""
    layers = _layers(depths)
    near: tuple[dict[int, list[int]], dict[int, list[int]]] = ({}, {})
    for source, target in arcs:
        if depths[source] < depths[target]:
            near[0].setdefault(target, []).append(source)
            near[1].setdefault(source, []).append(target)
    for sweep in range(_SWEEPS):
        _sort_by_barycentre(layers if sweep % 2 == 0 else layers[::-1], near[sweep % 2])
    return _assign_positions(layers, len(depths))


def _layers(depths: Sequence[int]) -> list[list[int]]:
    layers: dict[int, list[int]] = {}
    for node, depth in enumerate(depths):
        layers.setdefault(depth, []).append(node)
    return [layers[depth] for depth in sorted(layers)]


def _sort_by_barycentre(layers: list[list[int]], near: dict[int, list[int]]) -> None:
    """Sorts each layer by the mean position of the neighbours in the layers before it (barycentre heuristic)."""
    place: dict[int, float] = {}
    for layer in layers:
        middle = {node: (i + 0.5) / len(layer) for i, node in enumerate(layer)}
        for node in layer:
            if known := [place[n] for n in near.get(node, ()) if n in place]:
                middle[node] = sum(known) / len(known)
        layer.sort(key=middle.__getitem__)
        place |= {node: (i + 0.5) / len(layer) for i, node in enumerate(layer)}


def _assign_positions(layers: list[list[int]], count: int) -> list[Point]:
    most = max(14, math.ceil(1.5 * math.sqrt(count)))
    width = min(most, max(map(len, layers), default=0)) * _NODE_SPACING
    places = [Point(0.0, 0.0)] * count
    y = 44.0
    for layer in layers:
        rows = math.ceil(len(layer) / most)
        for i, node in enumerate(layer):
            row, column = i % rows, i // rows
            wide = (len(layer) - row + rows - 1) // rows
            x = 40 + (width - wide * _NODE_SPACING) / 2 + (column + 0.5) * _NODE_SPACING
            places[node] = Point(round(x, 1), round(y + row * _ROW_SPACING, 1))
        y += (rows - 1) * _ROW_SPACING + _LAYER_SPACING
    return places
