"""Spans of the source, in the forms that verdicts use."""

from quorate.source import Span
from quorate.verdict import Place


def span_text(span: Span) -> str:
    """The source text of a span, without surrounding parentheses."""
    found = span.text
    while found.startswith("(") and found.endswith(")") and _is_parenthesized(found):
        found = found[1:-1].strip()
    return found


def _is_parenthesized(text: str) -> bool:
    """Whether the first and the last character are a pair of parentheses."""
    depth = 0
    for i, character in enumerate(text):
        depth += (character == "(") - (character == ")")
        if depth == 0:
            return i == len(text) - 1
    return False


def span_place(span: Span) -> Place:
    """The location of a span, in the form that verdicts use."""
    span = span.as_written
    return Place(span.source.name, span.line, span.column, span.source.line(span.line))
