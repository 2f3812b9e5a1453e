"""Runs the parser of tree-sitter on code without comments."""

from __future__ import annotations

import re
import warnings
from functools import cache

import tree_sitter_tlaplus
from tree_sitter import Language, Node, Parser

_MISREAD = re.compile(r"\[\s*(?:Nat|Int|Real)(?=\s*(?:\|->|↦|:|\\in\b|∈))|\b(?:Nat|Int|Real)(?=\s*\()")
"""Fields, bound names and operators that the grammar takes for sets of numbers."""


def parse_code(code: str) -> Node:
    """Return the syntax tree of code that has passed `check_nesting`."""
    # The parser gets another word for each misread name. Nodes take their text from the buffer, which is restored.
    buffer = bytearray(_MISREAD.sub(lambda found: found[0].lower(), code).encode())
    tree = _parser().parse(buffer)
    buffer[:] = code.encode()
    return tree.root_node


@cache
def _parser() -> Parser:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # some versions of the grammar are an integer
        return Parser(Language(tree_sitter_tlaplus.language()))
