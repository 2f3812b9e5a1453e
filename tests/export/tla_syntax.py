"""The syntax of TLA+, from a parser that other people maintain."""

import warnings
from collections.abc import Iterator

import tree_sitter_tlaplus
from tree_sitter import Language, Node, Parser

with warnings.catch_warnings():
    warnings.simplefilter("ignore", DeprecationWarning)  # some versions of the grammar are an integer
    LANGUAGE = Language(tree_sitter_tlaplus.language())


def parse(text: str) -> Node:
    """The syntax tree of a module."""
    return Parser(LANGUAGE).parse(text.encode()).root_node


def first_error(node: Node) -> Node | None:
    """The first node that the grammar does not allow."""
    if node.type == "ERROR" or node.is_missing:
        return node
    return next((found for child in node.children if (found := first_error(child))), None) if node.has_error else None


STANDARD = frozenset({"Nat", "Int", "Seq", "Len", "Append", "Head", "Tail", "SubSeq", "Cardinality", "IsFiniteSet"})
"""Names from the modules that each exported module extends."""


def redefined(node: Node, visible: frozenset[str] = STANDARD) -> Iterator[str]:
    """The names that are declared where they already have a meaning. TLA+ forbids this, but its grammar does not."""
    for name in _bound(node):
        yield from [name] * (name in visible)
        visible |= {name}
    for child in node.named_children:
        if child.type == "quantifier_bound":  # its names are not visible in its set
            yield from redefined(child, visible.difference(_bound(node)))
            continue
        yield from redefined(child, visible)
        for name in _declared(child):
            yield from [name] * (name in visible)
            visible |= {name}


def _bound(node: Node) -> list[str]:
    """The names that are visible only inside of a node."""
    match node.type:
        case "operator_definition":
            return _names(node.children_by_field_name("parameter"))
        case "lambda" | "choose":
            return _names(node.named_children)
        case _:
            bounds = (child for child in node.named_children if child.type == "quantifier_bound")
            return [name for bound in bounds for name in _names(bound.named_children)]


def _declared(node: Node) -> list[str]:
    """The names that are visible after a node."""
    match node.type:
        case "operator_definition":
            return _names(node.children_by_field_name("name"))
        case "constant_declaration" | "variable_declaration":
            return _names(node.named_children)
        case _:
            return []


def _names(nodes: list[Node]) -> list[str]:
    return [node.text.decode() for node in nodes if node.type == "identifier"]
