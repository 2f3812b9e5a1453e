"""Finds the algorithm of a module, and the markers of its translation."""

from __future__ import annotations

import re

from quorate.source import Span
from quorate.tla.lexical import Comment, Places, Text, module_starts
from quorate.tla.pluscal.embedding import EmbeddedAlgorithm

_HEADER = re.compile(r"--(?:fair\b(?:(?!--).)*?)?algorithm\b", re.DOTALL)
_DAMAGED_HEADER = re.compile(r"--\s*(?:fair|algorithm)|\bend\s+algorithm|\balgorithm\s+\w+\s*\{", re.IGNORECASE)
_PLAIN_START = re.compile(r"\s+\w+\s*(?:[{;]|\\\*|\(\*|(?:variables?|define|macro|procedure|process|fair|begin)\b)")
_MARKER = re.compile(r"\s*(?:\\\*|\(\*)[\s*]*(BEGIN|END)\s+TRANSLATION")


def find_algorithm(text: Text) -> EmbeddedAlgorithm | None:
    """Return the first algorithm in a comment of the module.

    Beside a translation, it can also be outside of the module, or be other text that looks like an algorithm.
    """
    source = text.source
    places, markers = Places(source), _find_markers(text)
    module_offsets = range(len(text.code) - len(text.code.lstrip()), len(text.code.rstrip()))
    candidates = list[tuple[tuple[bool, ...], EmbeddedAlgorithm]]()
    for header in (*_HEADER.finditer(source.text), *(_DAMAGED_HEADER.finditer(source.text) if markers else ())):
        start, span = header.start(), places.span(*header.span())
        is_outside = start not in module_offsets
        if text.code[start] != " " or (is_outside and _is_in_module(text, start)):
            continue
        before = source.line(span.line)[: span.column - 1]
        comment = next((comment for comment in text.comments if _contains(comment.span, span)), None)
        is_plain = bool(_PLAIN_START.match(source.text, header.end()))
        is_in_sentence = not (is_plain or re.fullmatch(r"[\s(*]*", before))
        is_disabled = "\\*" in before
        algorithm = EmbeddedAlgorithm(text, span, start + 2, comment, markers)
        is_usual = comment and not is_in_sentence and not is_disabled
        if is_usual or markers or (is_plain and algorithm.has_translation):
            candidates.append(((header.re is not _HEADER, is_disabled, not is_plain, is_outside), algorithm))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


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


def _is_in_module(text: Text, offset: int) -> bool:
    """Whether an offset is in any module of the file."""
    last_footer = text.source.text.rfind("====", 0, offset)
    return any(last_footer < start < offset for start in module_starts(text.source))


def _contains(outer: Span, inner: Span) -> bool:
    return (outer.line, outer.column) <= (inner.line, inner.column) < (outer.end_line, outer.end_column)
