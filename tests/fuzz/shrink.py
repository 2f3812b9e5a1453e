"""Shrinking of failing specs: remove declarations, lines and parts of formulas as long as the failure remains."""

import re
from collections.abc import Callable, Iterator

Span = tuple[int, int]


def shrunk(text: str, fails: Callable[[str], bool], tries: int = 300) -> str:
    """The smallest text found for which `fails` is still true; it may be asked so many times."""
    before = ""
    while text != before:
        before = text
        for parts in (_declarations, _lines, _groups):
            kept = 0  # parts at the end that have to stay as they are
            while kept < len(spans := parts(text)):
                start, end = spans[-1 - kept]
                for simple in _simpler(text[start:end]):
                    if tries <= 0:
                        return text
                    tries -= 1
                    if fails(attempt := text[:start] + simple + text[end:]):
                        text = attempt
                        break
                else:
                    kept += 1
    return text


def _declarations(text: str) -> list[Span]:
    """All after the first, with their indented lines."""
    return [found.span() for found in re.finditer(r"^\S.*\n(?:[ \t]+.*\n)*", text, re.MULTILINE)][1:]


def _lines(text: str) -> list[Span]:
    """Indented lines, with those that are indented more deeply."""
    return [found.span() for found in re.finditer(r"^( +)\S.*\n(?:\1 +.*\n)*", text, re.MULTILINE)]


def _groups(text: str) -> list[Span]:
    """The expressions in parentheses, except arguments."""
    return [(found.start(), _close(text, found.start())) for found in re.finditer(r"(?<!\w)\(", text)]


def _close(text: str, start: int) -> int:
    depth = 0
    for i in range(start, len(text)):
        depth += {"(": 1, ")": -1}.get(text[i], 0)
        if depth == 0:
            return i + 1
    return len(text)


def _simpler(part: str) -> Iterator[str]:
    """Replacements for a part: an empty text, or for a group a literal, its first word, or an inner group."""
    if not part.startswith("("):
        yield ""
        return
    inner = [part[start:end] for start, end in _groups(part)[1:]]
    for simple in ("true", "false", "0", part[1:-1].split(" ")[0], *inner):
        if 0 < len(simple) < len(part):
            yield simple
