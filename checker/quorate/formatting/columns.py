"""The columns of the lexemes and comments of a text: indentation, spacing and alignment.

Words and comments that are aligned in the old text remain aligned.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.formatting.spacing import blank_counts
from quorate.language.syntax.logical_lines import LogicalLine
from quorate.source import Source

INDENTATION = 4
_COMMENT = "#"


@dataclass(slots=True, eq=False)
class Piece:
    """A lexeme or comment of a row.

    `old` and `new` are its columns, from 0; `new` is -1 until it is known. `blanks` is the least distance from the
    piece `before` it. `below` is a piece of an earlier row that determines its column. Pieces of several rows can be
    aligned if they have the same `place`: the text of a symbol, or the number of a word in its row.
    """

    text: str
    row: int
    old: int
    place: str | int
    blanks: int = 0
    before: Piece | None = None
    below: Piece | None = None
    new: int = -1

    @property
    def is_aligned(self) -> bool:
        """Whether there is more than one blank before it."""
        return self.before is not None and self.old - self.before.old - len(self.before.text) > 1


Rows = Sequence[Sequence[Piece]]


def assign_columns(source: Source, lines: Iterable[LogicalLine]) -> Rows:
    """The pieces of each row of a source, with their new columns. `lines` are the logical lines of the source."""
    rows = _split_rows(source, lines)
    _indent(rows, lines)
    columns = _aligned_columns(rows)
    for piece in sorted((piece for row in rows for piece in row), key=lambda piece: (piece.old, piece.row)):
        if piece.below is not None:
            piece.new = piece.below.new
        elif piece.new < 0:
            column = columns.get(piece, [piece])
            start = max(_earliest_column(rows, other) for other in column)
            for other in column:
                other.new = start
    return rows


def _split_rows(source: Source, lines: Iterable[LogicalLine]) -> Rows:
    rows: list[list[Piece]] = [[] for _ in source.lines]
    for line in (line for top in lines for line in top.walk()):
        for lexeme, distance in zip(line.lexemes, blank_counts(line.lexemes), strict=True):
            number = lexeme.span.line - 1
            row = rows[number]
            place = lexeme.text if lexeme.kind == "symbol" else len(row)
            before = row[-1] if row else None
            row.append(Piece(lexeme.text, number, lexeme.span.column - 1, place, distance, before))
    for number, (text, row) in enumerate(zip(source.lines, rows, strict=True)):
        before = row[-1] if row else None
        rest = text[before.old + len(before.text) :] if before is not None else text
        if comment := rest.strip():
            old = len(text) - len(rest.lstrip())
            row.append(Piece(comment, number, old, _COMMENT, 2, before))
    return rows


# --- indentation ------------------------------------------------------------------------------------


def _indent(rows: Rows, lines: Iterable[LogicalLine]) -> None:
    """Sets the new column of the first piece of each row, or the piece that it is below."""
    around: list[Piece] = []  # the first pieces of the last logical line, and of the lines whose blocks contain it
    done = 0
    for line, level in _with_levels(lines, 0):
        first, last = line.lexemes[0].span.line - 1, line.lexemes[-1].span.line - 1
        head = rows[first][0]
        head.new = INDENTATION * level
        _indent_comments(rows, range(done, first), [head, *reversed(around)])
        around[level:] = [head]
        above = rows[first]
        for row in filter(None, rows[first + 1 : last + 1]):
            _indent_continuation(row[0], head, above)
            above = row
        done = last + 1
    _indent_comments(rows, range(done, len(rows)), around[::-1])


def _with_levels(lines: Iterable[LogicalLine], level: int) -> Iterator[tuple[LogicalLine, int]]:
    for line in lines:
        yield line, level
        yield from _with_levels(line.children, level + 1)


def _indent_continuation(piece: Piece, head: Piece, above: Sequence[Piece]) -> None:
    """Moves a row within a logical line together with the first row, or with the piece that it is aligned with."""
    distance = piece.old - head.old
    aligned = [other for other in above if other.old == piece.old] if distance % INDENTATION else []
    piece.below = aligned[0] if aligned else None
    piece.new = max(0, head.new + distance)


def _indent_comments(rows: Rows, numbers: Iterable[int], heads: Sequence[Piece]) -> None:
    """Indents comments between logical lines like the nearest of `heads`, or aligns them with the comment above."""
    for number in numbers:
        for comment in rows[number]:
            above = rows[number - 1][-1] if number and rows[number - 1] else comment
            if (above.place, above.old) == (_COMMENT, comment.old) and (above.before or above.below):
                comment.below = above
            nearest = min(heads, key=lambda head: (abs(head.old - comment.old), -head.old), default=comment)
            comment.new = max(0, nearest.new)


# --- alignment --------------------------------------------------------------------------------------


def _aligned_columns(rows: Rows) -> dict[Piece, list[Piece]]:
    """The aligned pieces, each with its whole column. A column ends at an empty row."""
    found: defaultdict[tuple[int, int, str | int], list[Piece]] = defaultdict(list)
    paragraph = 0
    for row in rows:
        paragraph += not row
        for piece in row[1:]:
            if piece.blanks:
                found[paragraph, piece.old, piece.place].append(piece)
    return {piece: column for column in found.values() if any(p.is_aligned for p in column) for piece in column}


def _earliest_column(rows: Rows, piece: Piece) -> int:
    """The first column where a piece can be, after the text before it. An aligned comment also keeps its column."""
    assert piece.before is not None
    least = piece.before.new + len(piece.before.text) + piece.blanks
    first = rows[piece.row][0]
    stays = piece.place == _COMMENT and piece.is_aligned
    return max(least, piece.old + first.new - first.old) if stays else least
