"""Draws that a search can repeat: each is a function of the seed, the state, the call, and the names around the call.

Both evaluators compute the same value, so a step can be taken again, and `ENABLED` agrees with it. The key must differ
for all draws of one step, or they would be correlated. That is certain only for a call that is written in an action.
`runtime/operations/effects.h` has the same arithmetic.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from tree_sitter import Node

from quorate.tla.read.modules import text_of
from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Value

_WORD = (1 << 64) - 1
_BINDERS = frozenset({"bounded_quantification", "set_map", "set_filter", "function_literal", "choose"})
_INTRODUCTIONS = frozenset({"identifier", "tuple_of_identifiers", "quantifier_bound"})


class DrawSite(NamedTuple):
    """The position of a call in its file, with the bound names and the parameters that are visible there."""

    position: int
    names: Sequence[str]


def find_draw_site(call: Node) -> DrawSite | None:
    """Return the site of a call, or None if one step may evaluate it twice with the same values of these names."""
    names, inner = list[str](), call
    while (outer := inner.parent) and outer.type not in ("lambda", "function_definition", "module_definition"):
        body = outer.named_children[0 if outer.type == "set_map" else -1]
        if outer.type in _BINDERS and inner == body:
            names += _introduced_names(outer)
        elif outer.type == "operator_definition":
            parameters = [each for each in outer.children_by_field_name("parameter") if each.is_named]
            if outer.parent and outer.parent.type != "let_in":
                kinds = {*_node_types(outer)}
                is_action = "prime" in kinds and kinds.isdisjoint({"always", "operator_declaration"})
                return DrawSite(call.start_byte, [*names, *map(text_of, parameters)]) if is_action else None
            if parameters:
                return None
        inner = outer
    return None


def _introduced_names(node: Node) -> Iterator[str]:
    for each in (child for child in node.named_children if child.type in _INTRODUCTIONS):
        yield from [text_of(each)] if each.type == "identifier" else _introduced_names(each)


def _node_types(node: Node) -> Iterator[str]:
    todo = [node]
    while todo:
        yield (each := todo.pop()).type
        todo += each.named_children


def repeatable_element(key: Value, elements: Sequence[Value]) -> Value:
    return elements[_hash_value(key) % len(elements)]


def repeatable_subset(key: Value, elements: Sequence[Value], size: int) -> frozenset[Value]:
    """Return a subset by selection sampling (Knuth's Algorithm S)."""
    seed, taken = _hash_value(key), list[Value]()
    for index, element in enumerate(elements):
        if _mix(seed, index) % (len(elements) - index) < size - len(taken):
            taken.append(element)
    return frozenset(taken)


def _mix(state: int, word: int) -> int:
    """One step of SplitMix64."""
    z = (state + (word + 1) * 0x9E3779B97F4A7C15) & _WORD
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 & _WORD
    z = (z ^ z >> 27) * 0x94D049BB133111EB & _WORD
    return z ^ z >> 31


def _hash_value(value: Value) -> int:
    match value:
        case int():
            return _mix(0, value)
        case InexactNumber():
            return 0
        case ModelValue():
            return _hash_value(value.name)
        case str():
            return _hash_value((*map(ord, value),))
        case frozenset():
            return _mix(1, sum(map(_hash_value, value)))
    pairs = value.items() if isinstance(value, Function) else enumerate(value, 1)
    return _mix(2, sum(_mix(_hash_value(key), _hash_value(item)) for key, item in pairs))
