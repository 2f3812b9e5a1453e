"""Finds the algorithm of a module, and the markers of its translation.

The algorithm begins at the first header that parses as the start of one. Other mentions are prose, unless the comments
have statements too. Then they may be an algorithm with a damaged header, and no later one is taken in its place.
"""

import re
from collections.abc import Iterator
from itertools import islice
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.errors import BadAlgorithm, Refusal
from quorate.tla.pluscal.embedding import EmbeddedAlgorithm
from quorate.tla.pluscal.parser import is_start_of_algorithm, parse_algorithm
from quorate.tla.pluscal.tokens import Token, read_tokens
from quorate.tla.read.lexical import Comment, Places, Text, module_starts

_HEADER = r"--(?:fair|algorithm)"
"""What `pcal` searches for."""
_MENTION = re.compile(rf"(?P<header>{_HEADER})|(?i:{_HEADER}|\bend\s+algorithm|\balgorithm\s+\w+\s*\{{)")
_STATEMENT = re.compile(r":=|≔|;\s*(?:\}|end\b)")
_LOOSE_HEADER = re.compile(rf"{_MENTION.pattern}|(?i:(?<![\w-])(?:--\s*|[-\u2013\u2014])(?:fair\s+)?algorithm\b)")
_LOOSE_STATEMENT = re.compile(rf"{_STATEMENT.pattern}|(?:\{{|\bbegin\s)\s*\w+:\s*(?:skip|assert|await|while|print)\b")
_STATEMENT_START = re.compile(
    r":=|≔|process (?:\( )?\w+ (?:=|\\in|∈) |procedure \w+ \(|\w+ : (?:assert|await|when|goto|call|skip)\b"
)
"""The start of a statement or a declaration, with a space between its tokens."""
_MARKER = re.compile(r"\s*(?:\\\*|\(\*)[\s*]*(BEGIN|END)\s+TRANSLATION")


class _Mention(NamedTuple):
    """A place that may belong to an algorithm. It `is_in_place` in a comment of the module, and not after `\\*`."""

    span: Span
    offset: int
    comment: Comment | None
    is_start: bool
    is_in_place: bool


def find_algorithm(text: Text) -> EmbeddedAlgorithm | None:
    """Return the algorithm of a module. One that is not in place only counts beside a translation.

    If it is not clear which text is the algorithm, the result can be neither translated nor compared.
    """
    markers = _find_markers(text)
    mentions = list(_find_mentions(text, has_markers=bool(markers)))
    starts = [mention for mention in mentions if mention.is_start]
    start = min(starts, key=lambda mention: not mention.is_in_place, default=None)
    end = start.offset if start else len(text.source.text)
    has_statements = any(text.code[x.start()] == " " for x in _STATEMENT.finditer(text.source.text, 0, end))
    rival = next((x for x in mentions if x.offset < end and (x.is_start or has_statements)), None)
    if (chosen := start or rival) is None:
        return None
    error = _unclear_header_error(rival, start) if rival else None
    algorithm = EmbeddedAlgorithm(text, chosen.span, chosen.offset + 2, chosen.comment, markers, error)
    return algorithm if chosen.is_in_place or markers or algorithm.has_translation else None


def find_lookalikes(text: Text) -> list[Span]:
    """Return the places of all that looks like an algorithm, whether or not it can be translated.

    These are the valid headers, statements that follow the first algorithm in its comment, and statements before or
    after it with something like a header. If a module has markers and no valid header, statements are enough.
    """
    source = text.source
    starts = [mention for mention in _find_mentions(text, has_markers=False) if mention.is_start]
    if not starts:
        return _find_loose_algorithm(text, 0, len(source.text), needs_header=not _find_markers(text))
    tokens = list(read_tokens(source, starts[0].offset + 2))
    try:
        end = parse_algorithm(tokens).end
    except Refusal:
        end = tokens[-1].span
    places = Places(source)
    rest = [token for token in tokens if (token.span.line, token.span.column) > (end.line, end.column)]
    dropped = (span for span in _find_statements(rest) if _is_outside_code(text, places.offset(span.line, span.column)))
    return [
        *(start.span for start in starts),
        *_find_loose_algorithm(text, 0, starts[0].offset),
        *islice(dropped, 1),
        *_find_loose_algorithm(text, places.offset(end.end_line, end.end_column), len(source.text)),
    ]


def _find_loose_algorithm(text: Text, start: int, end: int, *, needs_header: bool = True) -> list[Span]:
    """Return the place of the first text between two offsets that looks like an algorithm, if there is one."""
    statement, header = (
        next((x for x in pattern.finditer(text.source.text, start, end) if _is_outside_code(text, x.start())), None)
        for pattern in (_LOOSE_STATEMENT, _LOOSE_HEADER)
    )
    if statement and (header or not needs_header):
        return [Places(text.source).span(*(header or statement).span())]
    return []


def _find_statements(tokens: list[Token]) -> Iterator[Span]:
    """Yield the places of assignments, processes, procedures, and braces that close nothing."""
    depth = 0
    for index, token in enumerate(tokens):
        depth += (token.text == "{") - (token.text == "}")
        if depth < 0 or _STATEMENT_START.match(" ".join(following.text for following in tokens[index : index + 5])):
            yield token.span


def _find_mentions(text: Text, *, has_markers: bool) -> Iterator[_Mention]:
    """Yield the mentions outside of code and of other modules.

    Without markers, only what `pcal` takes for a header counts.
    """
    source, places = text.source, Places(text.source)
    for match in _MENTION.finditer(source.text):
        offset, span = match.start(), places.span(*match.span())
        if (match["header"] or has_markers) and _is_outside_code(text, offset):
            comment = next((comment for comment in text.comments if _contains(comment.span, span)), None)
            is_start = bool(match["header"]) and is_start_of_algorithm(read_tokens(source, offset + 2))
            is_in_place = bool(comment) and "\\*" not in source.line(span.line)[: span.column - 1]
            yield _Mention(span, offset, comment, is_start, is_in_place)


def _unclear_header_error(rival: _Mention, start: _Mention | None) -> BadAlgorithm:
    if start:
        message = f"it is not clear whether this or line {start.span.line} belongs to the algorithm"
        return BadAlgorithm(message, rival.span, "if this is the algorithm, correct its header; or else reword it")
    hint = "begin it with `--algorithm Name` or `--fair algorithm Name`, and then `variables`, `begin` or `{`"
    return BadAlgorithm("this algorithm has no valid header", rival.span, hint)


def marker_comments(text: Text) -> list[tuple[str, Comment]]:
    """Return each comment that begins like a marker, with its word `BEGIN` or `END`."""
    matches = ((_MARKER.match(comment.text), comment) for comment in text.comments if not comment.trailing)
    return [(match[1], comment) for match, comment in matches if match]


def _find_markers(text: Text) -> tuple[int, int] | None:
    begin = None
    for word, comment in marker_comments(text):
        if word == "BEGIN":
            begin = comment.span.end_line
        elif begin is not None and begin < comment.span.line:
            return begin, comment.span.line
    return None


def _is_outside_code(text: Text, offset: int) -> bool:
    """Whether an offset is outside of code and of other modules."""
    if text.code[offset] != " ":
        return False
    return len(text.code) - len(text.code.lstrip()) <= offset < len(text.code.rstrip()) or not _is_in_module(
        text, offset
    )


def _is_in_module(text: Text, offset: int) -> bool:
    """Whether an offset is in any module of the file."""
    last_footer = text.source.text.rfind("====", 0, offset)
    return any(last_footer < start < offset for start in module_starts(text.source))


def _contains(outer: Span, inner: Span) -> bool:
    return (outer.line, outer.column) <= (inner.line, inner.column) < (outer.end_line, outer.end_column)
