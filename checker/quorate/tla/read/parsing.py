"""Runs the parser of tree-sitter on code without comments.

For each token, the parser counts the characters before it in its line, in 16 bits. So a long line is passed to it as
several shorter rows. The `start_point` and `end_point` of a node refer to those rows: use `locate_byte` instead.
"""

import re
import warnings
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from functools import cache, lru_cache

import tree_sitter_tlaplus
from tree_sitter import Language, Node, Parser, Range

from quorate.tla.read.nesting import last_significant_column

_MISREAD_NAMES = re.compile(r"\[\s*(?:Nat|Int|Real)(?=\s*(?:\|->|↦|:|\\in\b|∈))|\b(?:Nat|Int|Real)(?=\s*\()")
"""Fields, bound names and operators that the grammar takes for sets of numbers."""
_ROW_LENGTH = 1000


def parse_code(code: str) -> Node:
    """Return the syntax tree of code that has passed `check_nesting`."""
    # The parser gets another word for each misread name. Nodes take their text from the buffer, which is restored.
    buffer = bytearray(_MISREAD_NAMES.sub(lambda name: name[0].lower(), code).encode())
    tree = Parser(_language(), included_ranges=[*_split_long_lines(code)]).parse(buffer)
    buffer[:] = code.encode()
    return tree.root_node


def _split_long_lines(code: str) -> Iterator[Range]:
    """Yield adjacent ranges that cover the code, and that present a long line to the parser as several rows.

    Each further row of a line begins to the right of all its bullets, so it closes no list.
    """
    start_point, start_byte = (0, 0), 0
    row = byte = 0
    for line in code.split("\n"):
        indent = last_significant_column(line) + 1 if len(line) > _ROW_LENGTH else len(line)
        done = column = 0
        for cut in range(indent + _ROW_LENGTH, len(line), _ROW_LENGTH):
            size = len(line[done:cut].encode())
            byte += size
            yield Range(start_point, (row, column + size), start_byte, byte)
            row += 1
            column = len(line[cut - indent : cut].encode())  # the parser counts the characters in so many bytes
            start_point, start_byte, done = (row, column), byte, cut
        row += 1
        byte += len(line[done:].encode()) + 1
    yield Range(start_point, (row, 0), start_byte, byte)


def locate_byte(code: str, byte: int) -> tuple[int, int]:
    """Return the line and the column, both from 0, of a byte of the code, such as the start of a node."""
    line_starts, continuation_bytes = _index_bytes(code)
    offset = byte - bisect_left(continuation_bytes, byte)
    line = bisect_right(line_starts, offset) - 1
    return line, offset - line_starts[line]


@lru_cache(maxsize=256)
def _index_bytes(code: str) -> tuple[list[int], list[int]]:
    """Return the offsets of the lines in characters, and of the bytes that continue a character."""
    line_starts = [0, *(newline.end() for newline in re.finditer("\n", code))]
    return line_starts, [found.start() for found in re.finditer(rb"[\x80-\xbf]", code.encode())]


def name_of_infix(text: str) -> str | None:
    """Return the internal name of an infix operator, such as `\\plus` for `+`. None if the text is not one."""
    tree = parse_code(f"---- MODULE M ----\na {text} b == 0\n====")
    units = [] if tree.has_error else tree.named_children[0].named_children
    name = units[3].child_by_field_name("name") if len(units) == 5 else None
    return f"\\{name.named_children[0].type}" if name and name.type == "infix_op_symbol" else None


@cache
def _language() -> Language:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # some versions of the grammar are an integer
        return Language(tree_sitter_tlaplus.language())
