"""Writes a formula on one line. A bulleted list nests by its columns, so it becomes infix with parentheses."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from tree_sitter import Node

from quorate.tla.read.lexical import STRING

_LISTS = ("conj_list", "disj_list")
_OPERATIONS = ("bound_infix_op", "bound_prefix_op", "bound_postfix_op")
_LOOSE_OPERATORS = ("implies", "equiv", "iff", "leads_to", "plus_arrow", "land", "lor")
_QUANTIFIERS = ("bounded_quantification", "unbounded_quantification")
_OPEN_ENDED = (*_QUANTIFIERS, "choose", "if_then_else", "case", "let_in", "label")
_BLANKS = re.compile(rf"({STRING})|\s+")


class _Edit(NamedTuple):
    start: int
    end: int
    text: bytes


def on_one_line(code: bytes, tree: Node, start: int, end: int) -> str:
    """Return the bytes from `start` to `end` of the code of a syntax tree, with infix operators for its bullets."""
    pieces, position = list[bytes](), start
    for edit in sorted(_list_edits_between(tree, start, end)):
        pieces += code[position : edit.start], edit.text
        position = edit.end
    text = b"".join([*pieces, code[position:end]]).decode()
    return _BLANKS.sub(lambda blanks: blanks[1] or " ", text).strip()


def _list_edits_between(tree: Node, start: int, end: int) -> Iterator[_Edit]:
    """Yield the edits that turn each bulleted list between two offsets into an infix formula."""
    todo = [tree]
    while todo:
        node = todo.pop()
        if node.type in _LISTS and start <= node.start_byte and _trimmed_end(node) <= end:
            yield from _edits_of_list(node, is_whole=(node.start_byte, _trimmed_end(node)) == (start, end))
        todo += (child for child in node.named_children if child.start_byte < end and start < child.end_byte)


def _edits_of_list(node: Node, *, is_whole: bool) -> Iterator[_Edit]:
    """Yield the edits that delete the first bullet of a list and add the parentheses that it then needs."""
    items = [bullet.named_children[-1] for bullet in node.named_children]
    yield _Edit(node.start_byte, items[0].start_byte, b"")
    enclosed = [item for item in items if len(items) > 1 and _binds_loosely(item)]
    if node.parent and node.parent.type in _OPERATIONS and not is_whole:
        enclosed.append(node)
    for part in enclosed:
        yield _Edit(part.start_byte, part.start_byte, b"(")
        yield _Edit(_trimmed_end(part), _trimmed_end(part), b")")


def _binds_loosely(item: Node) -> bool:
    """Whether an adjacent `/\\` or `\\/` could change the meaning of an item."""
    symbol = item.child_by_field_name("symbol")
    if item.type in _LISTS or (item.type == "bound_infix_op" and symbol and symbol.type in _LOOSE_OPERATORS):
        return True
    while item.type in _OPERATIONS:
        item = item.named_children[-1]
    return item.type in _OPEN_ENDED


def _trimmed_end(node: Node) -> int:
    """Return the end of the node's last word. A list can include the blanks that follow it."""
    return node.start_byte + len((node.text or b"").rstrip())
