"""Expressions of TLA+ as runs of tokens: the substitution of names, and a layout that keeps bulleted lists aligned."""

from collections.abc import Callable, Iterator
from functools import cached_property

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.pluscal.layout import Block, Piece, beside, word
from quorate.tla.pluscal.tokens import Token

OPENING = {"(": ")", "[": "]", "{": "}", "<<": ">>", "⟨": "⟩", "〈": "〉"}
CLOSING = frozenset(OPENING.values())
_TIGHT_OPERATORS = frozenset({
    "+", "-", "*", "%", "^", ".", "..", "'", "@", "!", ":>", "\\", "\\div", "\\o", "\\cup", "\\cap", "\\union",
    "\\intersect", "\\X",
})  # fmt: skip
"""They bind more tightly than `=`."""


@frozen
class Group:
    """The expression in parentheses that has replaced the name at `span`."""

    inner: Expression
    span: Span


@frozen
class Expression:
    """Its layout is that of the spans of its items."""

    items: tuple[Token | Group, ...]

    @property
    def span(self) -> Span:
        return self.items[0].span.to(self.items[-1].span)

    @cached_property
    def size(self) -> int:
        """The number of tokens."""
        return sum(1 if isinstance(item, Token) else item.inner.size + 2 for item in self.items)

    @property
    def only_token(self) -> Token | None:
        return self.items[0] if len(self.items) == 1 and isinstance(self.items[0], Token) else None

    @property
    def is_true(self) -> bool:
        return self.only_token is not None and self.only_token.text == "TRUE"

    @property
    def needs_parentheses(self) -> bool:
        """Whether it may bind too weakly for an operand of `=` or `\\in`."""
        depth = 0
        for text in (item.text for item in self.items if isinstance(item, Token)):
            depth += (text in OPENING) - (text in CLOSING)
            is_operand = text in OPENING or text in CLOSING or text[0] in '"_' or text[0].isalnum()
            if depth == 0 and not is_operand and text not in _TIGHT_OPERATORS:
                return True
        return False

    def names(self) -> Iterator[Token]:
        """Yield each name that is not a field of a record."""
        for item, is_name in self._items_with_names():
            if isinstance(item, Group):
                yield from item.inner.names()
            elif is_name:
                yield item

    def substitute(self, replace_name: Callable[[Token], Token | Group]) -> Expression:
        """Replace each name that is not a field of a record."""
        items = list[Token | Group]()
        for item, is_name in self._items_with_names():
            if isinstance(item, Group):
                items.append(Group(item.inner.substitute(replace_name), item.span))
            else:
                items.append(replace_name(item) if is_name else item)
        return Expression(tuple(items))

    def lay_out(self, write_name: Callable[[Token], Block] | None = None) -> Block:
        """Return the text, in which `write_name` has replaced each name that is not a field of a record."""
        blocks = list[Block]()
        for item, is_name in self._items_with_names():
            if isinstance(item, Group):
                blocks.append(beside(word("(", item.span), item.inner.lay_out(write_name), word(")", item.span)))
            else:
                blocks.append(write_name(item) if is_name and write_name else word(item.text, item.span))
        return _align([item.span for item in self.items], blocks)

    def _items_with_names(self) -> Iterator[tuple[Token | Group, bool]]:
        texts = ["", *(item.text if isinstance(item, Token) else "" for item in self.items), ""]
        for before, item, after in zip(texts, self.items, texts[2:], strict=False):
            is_field = before in (".", "!") or (before in ("[", ",") and after in ("|->", "↦", ":"))
            yield item, isinstance(item, Token) and item.is_name and not is_field


def _align(spans: list[Span], blocks: list[Block]) -> Block:
    """Put blocks where the spans are, and move them to the right as far as wider blocks make necessary.

    The first item of a line keeps its distance to its reference point: the last earlier item that does not begin to its
    right. No distance shrinks, so the item is still left of, below or right of the same bullets.
    """
    is_one_line = spans[0].line == spans[-1].line
    margin = min(span.column for span in spans)
    lines = list[list[Piece]]()
    references = list[tuple[int, int]]()  # old and new columns, both increasing
    width, previous = 0, None
    for span, block in zip(spans, blocks, strict=True):
        while references and references[-1][0] > span.column:
            references.pop()
        old_column, new_column = references[-1] if references else (margin, 0)
        column = new_column + span.column - old_column
        if previous is None or previous.line != span.line:
            lines.append([])
            width = 0
        else:
            after_gap = width + span.column - previous.end_column
            column = after_gap if is_one_line else max(column, after_gap)
        lines[-1] += Piece(" " * (column - width)), *block.lines[0]
        lines += ([Piece(" " * column), *line] for line in block.lines[1:])
        references.append((span.column, column))
        width, previous = column + block.last_width, span
    return Block(tuple(map(tuple, lines)))
