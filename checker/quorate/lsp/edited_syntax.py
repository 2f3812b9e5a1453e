"""Syntax errors near an edit. They are found without reading the rest of the file, so they can be shown at once."""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from functools import cache

from quorate.language.syntax.parser import allowed_keywords, parse
from quorate.source import Diagnostic, Source

_START = re.compile(r"( *)(?:replace +)?([a-z]+)(?: +[A-Za-z_]| *$)")
_ABOUT_THE_FILE = "Q0107"
_keywords = cache(allowed_keywords)


def errors_near_edit(before: Source, after: Source) -> tuple[Diagnostic, ...]:
    """The syntax errors in the declarations that have changed, and in their neighbours."""
    _, errors = parse(changed_excerpt(before, after))
    return tuple(error for error in errors if error.code != _ABOUT_THE_FILE)


def changed_excerpt(before: Source, after: Source) -> Source:
    """The new text with only the changed declarations and their neighbours. All other lines are empty.

    The neighbours are needed because a line can continue the line before it.
    """
    lines = after.lines
    first = _common_line_count(before.lines, lines)
    end = len(lines) - _common_line_count(reversed(before.lines[first:]), reversed(lines[first:]))
    heads = _declaration_heads(lines)
    starts = [*heads, len(lines)]
    low = starts[max(bisect_left(starts, first) - 1, 0)]
    high = starts[min(bisect_right(starts, end - 1) + 1, len(starts) - 1)]
    kept = (line if low <= i < high or i == heads[low] else "" for i, line in enumerate(lines[:high]))
    return Source(after.name, "\n".join(kept))


def _common_line_count(old: Iterable[str], new: Iterable[str]) -> int:
    """The number of equal lines at the start."""
    return [*(a == b for a, b in zip(old, new, strict=False)), False].index(False)


def _declaration_heads(lines: Sequence[str]) -> dict[int, int]:
    """A map from the first line of each declaration to itself, and from that of each member to that of its role."""
    found = {0: 0}
    role, depth = None, ""
    for number, line in enumerate(lines):
        match = _START.match(line)
        indentation, keyword = match.groups() if match is not None else ("", "")
        if not indentation and keyword in _keywords("item"):
            found[number] = number
            role, depth = number if keyword == "role" else None, ""
        elif role is not None and indentation and depth in ("", indentation) and keyword in _keywords("member"):
            found[number], depth = role, indentation
    return found
