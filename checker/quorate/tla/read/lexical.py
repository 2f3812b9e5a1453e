"""Separates the code of a module or a configuration from its comments, and from the text around a module."""

import re
from bisect import bisect_right
from collections.abc import Iterator
from contextlib import suppress
from itertools import accumulate

from quorate.files import decode_text, read_bytes
from quorate.source import Source, Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadModule, TooLarge

MAX_BYTES = 10_000_000

_HEADER = r"(?<!-)-{4,}\s*MODULE\b"
STRING = r'"(?:[^"\\\n]|\\.)*"'
BACKSLASH_OPERATORS = """
    A AA E EE X approx asymp bigcirc bullet cap cdot circ cong cup div doteq equiv exists forall geq gg in intersect
    land leq ll lnot lor mod neg notin o odot ominus oplus oslash otimes prec preceq propto sim simeq sqcap sqcup
    sqsubset sqsubseteq sqsupset sqsupseteq star subset subseteq succ succeq supset supseteq times union uplus wr
"""
_WIDE_CHARACTER = re.compile("[\U00010000-\U0010ffff]")
_MARKS = re.compile(rf"{STRING}|/\\|\\\*.*|\(\*|(?P<header>{_HEADER})|(?P<footer>={{4,}})")
_STRING_IN_COMMENT = r'"(?:(?!\(\*|\*\))[^"\\\n]|\\.)*"'
"""A string inside a comment, as in PlusCal. It cannot span `(*` or `*)`, so a lone `"` does not hide one."""
_COMMENT_BRACKET = re.compile(r"\(\*|\*\)")


@frozen
class Comment:
    """A comment with its delimiters, and whether code stands before it on its first line."""

    span: Span
    text: str
    trailing: bool


@frozen
class Text:
    """A file, and its `code`: the same lines and columns, with blanks in place of all that is not code."""

    source: Source
    code: str
    comments: tuple[Comment, ...]


def read_source(name: str) -> Source:
    content = read_bytes(name, MAX_BYTES)
    if len(content) > MAX_BYTES:
        raise TooLarge(f"`{name}` has more than {MAX_BYTES:,} bytes", None, "import a smaller model")
    return Source(name, decode_text(name, content))


class Places:
    """Converts between offsets in the text of a source and its lines and columns."""

    def __init__(self, source: Source) -> None:
        self._source = source
        self._starts = [0, *accumulate(len(line) + 1 for line in source.lines)]

    def span(self, start: int, end: int) -> Span:
        first, last = bisect_right(self._starts, start), bisect_right(self._starts, end)
        return Span(self._source, first, start - self._starts[first - 1] + 1, last, end - self._starts[last - 1] + 1)

    def offset(self, line: int, column: int) -> int:
        return self._starts[line - 1] + column - 1


def module_starts(source: Source, name: str = r"\w+") -> list[int]:
    """Return the offsets of the modules with this name."""
    return [header.start() for header in re.finditer(rf"{_HEADER}\s*{name}\b", source.text)]


def separate_comments(source: Source, module: int | None = None) -> Text:
    """Separate the code of a configuration, or of the module at an offset, from all other text.

    Raises BadModule if the module or a comment does not end.
    """
    source, module = _align_columns(source, module)
    text, places = source.text, Places(source)
    code, comments, done = list[str](), list[Comment](), 0
    for start, end, is_comment in _non_code_parts(text, places, module):
        code += text[done:start], re.sub(r"[^\n]", " ", text[start:end])
        if is_comment:
            trailing = bool(text[max(done, text.rfind("\n", 0, start)) : start].strip())
            comments.append(Comment(places.span(start, end), text[start:end], trailing))
        done = end
    return Text(source, "".join(code) + text[done:], tuple(comments))


def _align_columns(source: Source, module: int | None) -> tuple[Source, int | None]:
    """Return the file with blanks added so that its columns are those of TLC's parser, and the module's new offset.

    The nesting of bulleted lists depends on columns. TLC has a tab stop every eight columns, and counts the units of
    UTF-16. The text of a string must not change, so the padding for its tabs and wide characters follows it. Padding
    also follows each other wide character of a PlusCal algorithm. Outside of strings, a no-break space becomes a space.
    The other modules of the file stay as they are.
    """
    text, parts, done, column = source.text, list[str](), 0, 0

    def add(part: str, *, is_verbatim: bool) -> None:
        nonlocal column
        indent = " " * (column % 8)
        padded = indent + part if is_verbatim else (indent + part).replace("\u00a0", " ").expandtabs(8)
        column = len(_WIDE_CHARACTER.sub("  ", (indent + part).rpartition("\n")[2]).expandtabs(8))
        parts.append(padded[len(indent) :] + " " * (column - len(padded.rpartition("\n")[2])))

    def add_with_strings(stretch: str, string: str) -> None:
        for number, part in enumerate(re.split(f"({string})", stretch)):
            add(part, is_verbatim=number % 2 == 1)

    def add_prose(stretch: str) -> None:
        if "algorithm" in stretch:
            add_with_strings(stretch, f"{_STRING_IN_COMMENT}|{_WIDE_CHARACTER.pattern}")
        else:
            add(stretch, is_verbatim=False)

    offset = None
    for start, end, is_comment in _non_code_parts(text, Places(source), module):
        add_with_strings(text[done:start], STRING)
        if not is_comment:
            for first, last in _modules_between(source, start, end):
                add_prose(text[start:first])
                add(text[first:last], is_verbatim=True)
                start = last
        add_prose(text[start:end])
        if offset is None and module is not None:
            offset = sum(map(len, parts))
        done = end
    add_with_strings(text[done:], STRING)
    aligned = "".join(parts)
    return Source(source.name, aligned, written=source.written or (source if aligned != text else None)), offset


def _modules_between(source: Source, start: int, end: int) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each outermost module between two offsets, up to the first that does not end."""
    text, places = source.text[:end], Places(source)
    with suppress(BadModule):
        while header := re.compile(_HEADER).search(text, start):
            *_, (start, _, _) = _non_code_parts(text, places, header.start())
            yield header.start(), start


def _non_code_parts(text: str, places: Places, module: int | None) -> Iterator[tuple[int, int, bool]]:
    """Yield the start and end of each part that is not code, and whether it is a comment."""
    position = module or 0
    depth = 0
    is_module = module is not None
    yield 0, position, False
    while mark := _MARKS.search(text, position):
        position = _end_of_comment(text, mark.start(), places) if mark[0] == "(*" else mark.end()
        depth += bool(mark["header"]) - bool(mark["footer"])
        if mark[0].startswith(("(*", "\\*")):
            yield mark.start(), position, True
        elif is_module and depth == 0:
            yield position, len(text), False
            return
    if is_module:
        end = len(text.rstrip())
        raise BadModule("the module does not end", places.span(end, end), "add a line `====` at its end")


def _end_of_comment(text: str, start: int, places: Places) -> int:
    depth = 0
    for mark in _COMMENT_BRACKET.finditer(text, start):
        depth += 1 if mark[0] == "(*" else -1
        if depth == 0:
            return mark.end()
    raise BadModule("this comment does not end", places.span(start, start + 2), "close each `(*` with `*)`")
