"""Runs the parser of tree-sitter on code without comments."""

from __future__ import annotations

import re
import warnings
from functools import cache

import tree_sitter_tlaplus
from tree_sitter import Language, Node, Parser

_MISREAD_NAMES = re.compile(r"\[\s*(?:Nat|Int|Real)(?=\s*(?:\|->|↦|:|\\in\b|∈))|\b(?:Nat|Int|Real)(?=\s*\()")
"""Fields, bound names and operators that the grammar takes for sets of numbers."""


def parse_code(code: str) -> Node:
    """Return the syntax tree of code that has passed `check_nesting`."""
    # The parser gets another word for each misread name. Nodes take their text from the buffer, which is restored.
    buffer = bytearray(_MISREAD_NAMES.sub(lambda name: name[0].lower(), code).encode())
    tree = _parser().parse(buffer)
    buffer[:] = code.encode()
    return tree.root_node


def name_of_infix(text: str) -> str | None:
    """Return the name under which scopes have an infix operator. None if the text is not the symbol of one."""
    tree = parse_code(f"---- MODULE M ----\na {text} b == 0\n====")
    units = [] if tree.has_error else tree.named_children[0].named_children
    name = units[3].child_by_field_name("name") if len(units) == 5 else None
    return f"\\{name.named_children[0].type}" if name and name.type == "infix_op_symbol" else None


@cache
def _parser() -> Parser:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # some versions of the grammar are an integer
        return Parser(Language(tree_sitter_tlaplus.language()))
