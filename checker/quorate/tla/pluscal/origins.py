"""Maps places in the code of a module to places in its file, where those of a translation are in the algorithm."""

from bisect import bisect_left
from dataclasses import field

from quorate.source import Span
from quorate.support.frozen import frozen, frozen_by_identity

type Position = tuple[int, int]
"""A line and a column, from 1."""


@frozen
class MappedSpan(Span):
    """A place in a file, with the place `in_code` that it is shown for.

    Several expressions can have one place in an algorithm. Their spans still differ, so a span identifies a definition.
    """

    in_code: Span = field(repr=False)


def span_in_code(span: Span) -> Span:
    return span.in_code if isinstance(span, MappedSpan) else span


@frozen_by_identity
class Origins:
    """The `spans` in an algorithm of the tokens at some sorted `positions` of its translation.

    A translation that is not in the file has the `inserted` lines of the code, which is `extra_lines` longer than the
    file. Where it has no token with an origin, it is shown at the algorithm's `header`.
    """

    positions: tuple[Position, ...]
    spans: tuple[Span, ...]
    header: Span
    inserted: range = range(0)
    extra_lines: int = 0

    def locate(self, span: Span) -> MappedSpan:
        """Return the place in the file that is shown for a place in the code."""
        start, end = (span.line, span.column), (span.end_line, span.end_column)
        within = range(bisect_left(self.positions, start), bisect_left(self.positions, end))
        if 0 < len(within) < len(self.spans):
            first, last = self.spans[within[0]], self.spans[within[-1]]
            shown = first.to(last) if (last.line, last.column) >= (first.line, first.column) else first
        elif span.line in self.inserted or span.end_line in self.inserted:
            shown = self.header
        else:
            shown = Span(
                span.source,
                self._line_in_file(span.line),
                span.column,
                self._line_in_file(span.end_line),
                span.end_column,
            )
        return MappedSpan(span.source, shown.line, shown.column, shown.end_line, shown.end_column, span)

    def _line_in_file(self, line_of_code: int) -> int:
        return line_of_code - self.extra_lines * (line_of_code >= self.inserted.stop)
