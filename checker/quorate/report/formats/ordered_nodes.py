"""The nodes of orders in JSON. Programs read their numbers, and reports print their names.

Values in JSON have no types, so the member `ordered_nodes` lists the places of these numbers for each prefix of names.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from copy import deepcopy
from typing import Any

from quorate.verdict.values import NodeName, OrderedNode

MEMBER = "ordered_nodes"


class NumberText(str):
    """The number of an ordered node as text, as JSON has it for the node of a step."""

    node: OrderedNode


def number_text(name: NodeName) -> NumberText:
    text = NumberText(name.node)
    text.node = name.node
    return text


def with_node_places(document: dict[str, Any]) -> dict[str, Any]:
    """The document with the JSON pointers to its ordered nodes, if it has any."""
    places: dict[str, list[str]] = {}
    for pointer, node in _nodes_in(document, ""):
        places.setdefault(node.prefix, []).append(pointer)
    return document | {MEMBER: places} if places else document


def _nodes_in(data: object, pointer: str) -> Iterator[tuple[str, OrderedNode]]:
    match data:
        case OrderedNode():
            yield pointer, data
        case NumberText():
            yield pointer, data.node
        case dict() | list():
            for key, part in data.items() if isinstance(data, dict) else enumerate(data):
                yield from _nodes_in(part, f"{pointer}/{key}")


def with_named_nodes(document: Mapping[str, Any], places: Mapping[str, Sequence[str]]) -> dict[str, Any]:
    """A copy of the document with nodes at the places. A program may have removed some of these, which is no error."""
    named = deepcopy({name: part for name, part in document.items() if name != MEMBER})
    for prefix, pointers in places.items():
        for pointer in pointers:
            with suppress(LookupError, TypeError, ValueError):
                _name_node(named, pointer.split("/")[1:], prefix)
    return named


def _name_node(data: Any, path: Sequence[str], prefix: str) -> None:
    for part in path[:-1]:
        data = data[int(part) if isinstance(data, list) else part]
    key = int(path[-1]) if isinstance(data, list) else path[-1]
    if type(data[key]) is int:
        data[key] = OrderedNode(data[key], prefix)
    elif type(data[key]) is str:
        data[key] = NodeName(OrderedNode(int(data[key]), prefix))
