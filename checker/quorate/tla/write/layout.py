"""Breaks text into lines. A group stands on one line if it fits, and otherwise breaks at its own marks."""

from collections.abc import Iterable
from enum import Enum

WIDTH = 112
INDENT = "    "


class Mark(Enum):
    """A place for a line break. Each value is its text on one line, and whether it breaks only if the line is full."""

    BREAK = " ", False
    GAP = " ", True
    JOINT = "", True


class Group:
    def __init__(self, *parts: Doc | Mark) -> None:
        self.parts = parts
        self.width: int = sum(map(_width, parts))


type Doc = str | Group


def _width(part: Doc | Mark) -> int:
    return len(part) if isinstance(part, str) else len(part.value[0]) if isinstance(part, Mark) else part.width


def comma_list(items: Iterable[Doc], opening: str = "", closing: str = "") -> Doc:
    parts: list[Doc | Mark] = [part for item in items for part in (",", Mark.GAP, item)][2:]
    return Group(opening, *[Mark.JOINT] * bool(opening and parts), *parts, closing)


def has_piece(doc: Doc | Mark, word: str) -> bool:
    """Whether one of the pieces of the text is this one."""
    return any(has_piece(part, word) for part in doc.parts) if isinstance(doc, Group) else doc == word


def flat_text(doc: Doc | Mark) -> str:
    return (
        doc if isinstance(doc, str) else doc.value[0] if isinstance(doc, Mark) else "".join(map(flat_text, doc.parts))
    )


def break_lines(doc: Doc, indent: str) -> list[str]:
    """Return the lines of a document, each with this indent or a deeper one."""
    result = [indent]

    def add(part: Doc, following: int) -> None:
        if isinstance(part, str) or len(result[-1]) + part.width + following <= WIDTH:
            result[-1] += flat_text(part)
            return
        inner = result[-1][: len(result[-1]) - len(result[-1].lstrip())] + INDENT
        for position, child in enumerate(part.parts):
            rest = part.parts[position + 1 : position + 6]
            end = next((i for i, later in enumerate(rest) if isinstance(later, Mark)), len(rest))
            ahead = sum(map(_width, rest[:end])) + following * (end == len(rest))
            if not isinstance(child, Mark):
                add(child, min(ahead, WIDTH // 4))
            elif child.value[1] and len(result[-1]) + 1 + ahead <= WIDTH:
                result[-1] += flat_text(child)
            else:
                result.append(inner)

    add(doc, 0)
    return result
