"""Blocks of text, which keep their inner alignment when they are joined. Each piece knows where it comes from."""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from quorate.source import Span
from quorate.support.frozen import frozen

LINE_WIDTH = 78


class Piece(NamedTuple):
    text: str
    origin: Span | None = None


@frozen
class Block:
    lines: tuple[tuple[Piece, ...], ...]

    @property
    def text(self) -> str:
        return "\n".join("".join(piece.text for piece in line).rstrip() for line in self.lines)

    @property
    def last_width(self) -> int:
        return sum(len(piece.text) for piece in self.lines[-1])

    def origins(self) -> Iterator[tuple[int, int, Span]]:
        """Yield the row and the column, both from 0, of each piece that has an origin."""
        for row, line in enumerate(self.lines):
            column = 0
            for piece in line:
                if piece.origin:
                    yield row, column, piece.origin
                column += len(piece.text)


def word(text: str, origin: Span | None = None) -> Block:
    return Block(((Piece(text, origin),),))


def beside(*parts: Block | str) -> Block:
    """Continue the last line of each part with the next part, whose further lines are indented to match."""
    lines: list[list[Piece]] = [[]]
    width = 0
    for part in parts:
        block = word(part) if isinstance(part, str) else part
        lines[-1] += block.lines[0]
        lines += ([Piece(" " * width), *line] for line in block.lines[1:])
        width += block.last_width
    return Block(tuple(map(tuple, lines)))


def above(*parts: Block | str) -> Block:
    """Put the parts one below the other."""
    return Block(tuple(line for part in parts for line in (word(part) if isinstance(part, str) else part).lines))


def bullet_list(bullet: str, items: Iterable[Block | str]) -> Block:
    return above(*(beside(f"{bullet} ", item) for item in items))


def conjunction(items: Sequence[Block]) -> Block:
    """Return a bulleted list, or the only item."""
    return items[0] if len(items) == 1 else bullet_list("/\\", items)


def join_wrapped(items: Sequence[Block | str], separator: str = ",") -> Block:
    """Join items, with as many on each line as fit."""
    rows: list[Block] = []
    for number, item in enumerate(items, 1):
        cell = beside(item, separator if number < len(items) else "")
        if rows and len(cell.lines) == 1 and rows[-1].last_width + cell.last_width < LINE_WIDTH - 20:
            rows[-1] = beside(rows[-1], " ", cell)
        else:
            rows.append(cell)
    return above(*rows)


def join_vertically(items: Sequence[Block]) -> Block:
    """Join items with commas, one below the other."""
    return above(*(beside(item, ",") for item in items[:-1]), items[-1])
