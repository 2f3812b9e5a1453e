"""Layout of text for terminals and files: colours, wrapping and aligned columns.

The caller describes the terminal with a `Style`.
"""

import re
import sys
from collections.abc import Iterable, Sequence
from typing import Literal

from quorate.source import printable as printable
from quorate.support.frozen import frozen

type Tone = Literal["plain", "strong", "good", "bad", "warn", "soft", "name"]

type Cell = tuple[str, Tone]

_ESCAPES: dict[Tone, str] = {"strong": "1", "good": "32;1", "bad": "31;1", "warn": "33", "soft": "2", "name": "36"}


@frozen
class Style:
    """The capabilities of the output: `width` in characters, colours, and characters beyond ASCII.

    A `terminal` breaks a longer line within a word.
    """

    width: int = 100
    color: bool = False
    unicode: bool = True
    terminal: bool = False

    @property
    def arrow(self) -> str:
        return "→" if self.unicode else "->"

    @property
    def dots(self) -> str:
        return "…" if self.unicode else "..."

    def fit_to_terminal(self, text: str) -> str:
        """The text, wrapped between words for a terminal. Programs get whole lines."""
        width = self.width if self.terminal else sys.maxsize
        return "\n".join(piece for line in text.split("\n") for piece in wrap_advice(line, width))

    def indent_lines(self, text: str, by: int, tone: Tone = "plain", hanging: int = 2) -> list[str]:
        """The text in painted lines that fit after `by` spaces. Lines after the first have `hanging` more."""
        return [" " * by + self.paint(line, tone) for line in wrap(text, self.width - by, hanging)]

    def paragraph(self, text: str, tone: Tone) -> str:
        """The text in painted lines from the left margin."""
        return "\n".join(self.indent_lines(text, 0, tone))

    def paint(self, text: str, tone: Tone) -> str:
        """The text with the escape sequences of a tone, or unchanged if colours are off."""
        escape = _ESCAPES.get(tone)
        return f"\x1b[{escape}m{text}\x1b[0m" if self.color and escape and text else text


_COLOR = rf"\x1b\[(?:0|{'|'.join(_ESCAPES.values())})m"
_CONTROL = re.compile(rf"({_COLOR})|[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")
_COMMAND = re.compile(r"^([^\S\n]*):(?=:[^\n]*::)|(#)#(?=\w*\[)", re.MULTILINE)
"""Commands that CI runners execute in a step's output: `::error::` at the start of a line, `##[error]` anywhere."""


def sanitize(text: str, *, color: bool = False) -> str:
    """The text without control characters and commands for CI runners, which names, comments and logs may contain.

    `color`: keep the escape sequences of `Style.paint`.
    """
    return escape_ci_commands(_CONTROL.sub(lambda found: (color and found[1]) or "?", text), "?")


def escape_ci_commands(text: str, escape: str) -> str:
    """The text without commands for CI runners. `escape`, formatted with its code, replaces one character of each."""
    return _COMMAND.sub(lambda found: (found[1] or found[2] or "") + escape.format(ord(found[0][-1])), text)


def flow_items(items: Sequence[str], width: int) -> list[str]:
    """The items, separated by `; `, in lines of at most `width`.

    An item is wrapped only if it does not fit on a line of its own. Its continuation lines are indented by two.
    """
    lines: list[str] = []
    for i, item in enumerate(items):
        piece = item if i == len(items) - 1 else f"{item};"
        if lines and len(lines[-1]) + 1 + len(piece) <= width:
            lines[-1] += f" {piece}"
        else:
            lines.extend(wrap(piece, width, indent=2))
    return lines


NBSP = "\u00a0"
"""A non-breaking space, which `wrap` replaces by a space."""

_PASTABLE_COMMAND = re.compile(r"`(?:quorate|fair)\s[^`]*`\S*")
_MIN_LAST_COLUMN = 20  # the last column of a table


def wrap(text: str, width: int, indent: int = 0) -> list[str]:
    """The text in lines of at most `width`, wrapped at spaces, or within a word that is longer than a line.

    A `quorate …` command or a `fair …` line stays whole, so that it can be pasted.
    """
    text = _PASTABLE_COMMAND.sub(lambda command: command[0].replace(" ", NBSP), text)
    width = max(width, indent + 8)
    lines: list[str] = []
    while len(text) > (available := width - (indent if lines else 0)):
        cut = text.rfind(" ", 1, available + 1)
        fits_next = text[: max(cut, 0)].strip() and len(text[cut + 1 :].partition(" ")[0]) <= width - indent
        cut = cut if cut > available // 3 or fits_next else available
        if inside := next((each for each in _PASTABLE_COMMAND.finditer(text) if each.start() < cut < each.end()), None):
            cut = inside.start() or inside.end()
        if cut == len(text):
            break
        lines.append(text[:cut].rstrip())
        text = text[cut:].lstrip()
    lines.append(text)
    return [(line if i == 0 else " " * indent + line).replace(NBSP, " ") for i, line in enumerate(lines)]


def wrap_advice(text: str, width: int) -> list[str]:
    """Like `wrap`, but words, `code` and a final `: quorate …` stay whole, so that they can be pasted."""
    if len(text) <= width:
        return [text.replace(NBSP, " ")]
    first, *pieces = re.findall(r" *(?:(?<=: )quorate .*|(?:`[^`]*`|[^ ])+)", text) or [""]
    lines, indent = [first], " " * (len(first) - len(first.lstrip()) + 2)
    for piece in pieces:
        if len(lines[-1] + piece) <= width:
            lines[-1] += piece
        else:
            lines.append(indent + piece.lstrip())
    return [line.replace(NBSP, " ") for line in lines]


def table(rows: Iterable[Sequence[Cell]], style: Style, *, indent: int = 2, right: frozenset[int] = frozenset()) -> str:
    """Rows of cells in aligned columns. Columns whose number is in `right` are right-aligned.

    The last cell of a row is wrapped within its column. If that is too narrow, the cell is below the others.
    """
    cells = [list(row) for row in rows]
    count = max((len(row) for row in cells), default=0)
    widths = [max((len(row[i][0]) for row in cells if i < len(row) - 1), default=0) for i in range(count)]
    lines = []
    for row in cells:
        lead, plain = [" " * indent], indent
        for i, (text, tone) in enumerate(row[:-1]):
            pad = " " * (widths[i] - len(text))
            lead.append((pad + style.paint(text, tone) if i in right else style.paint(text, tone) + pad) + "  ")
            plain += widths[i] + 2
        text, tone = row[-1]
        if len(row) - 1 in right:
            text = text.rjust(max(len(r[-1][0]) for r in cells if len(r) == len(row)))
        if style.terminal and style.width - plain < min(_MIN_LAST_COLUMN, len(text)):
            lines.append(style.fit_to_terminal(" " * indent + "  ".join(cell for cell, _ in row[:-1] if cell)))
            lines += style.indent_lines(text, indent + 4, tone, hanging=0)
            continue
        pieces = wrap(text, max(_MIN_LAST_COLUMN, style.width - plain))
        lines.append("".join(lead) + style.paint(pieces[0], tone))
        lines.extend(" " * plain + style.paint(piece, tone) for piece in pieces[1:])
    return "\n".join(line.rstrip() for line in lines)


def paint_answer(cell: Cell, style: Style) -> str:
    """A sentence of the form `answer: details` in lines that fit, with the answer in its tone."""
    text, tone = cell
    first, *others = wrap(text, style.width, indent=2)
    answer = re.split(r"(?<=[^:]:)(?!:)", first, maxsplit=1)[0]  # a qualified name has `::`
    return "\n".join([style.paint(answer, tone) + first.removeprefix(answer), *others])


def named_answer(name: str, cell: Cell, style: Style) -> str:
    """`name: answer: details`, on one line unless it is for a terminal."""
    return style.fit_to_terminal(f"{name}: {paint_answer(cell, Style(sys.maxsize, style.color))}")


def count_or_no(number: int, noun: str) -> str:
    """`no errors`, `1 error`."""
    return f"{number or 'no'} {noun}{'' if number == 1 else 's'}"


def format_seconds(duration: float) -> str:
    """A duration with suitable precision: `0.04 s`, `1.2 s`, `12 s`, `3 min 20 s`, `2 h 5 min`."""
    if duration < 0.005:
        return "<0.01 s"
    if duration < 9.95:
        return f"{duration:.2f} s" if duration < 0.995 else f"{duration:.1f} s"
    minutes, rest = divmod(round(duration), 60)
    if minutes == 0:
        return f"{rest} s"
    return f"{minutes} min {rest} s" if minutes < 60 else f"{minutes // 60} h {minutes % 60} min"
