"""The lines of logs that a reader leaves out, so that the verdict can name them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from quorate.verdict import CheckNotDone

NOT_TEXT = "data that is not text"
_MAX_RANGES = 10


class UncheckedLines:
    """Line numbers, by their description and file. Several passes can add the same line."""

    def __init__(self) -> None:
        self._lines: dict[tuple[str, str], set[int]] = defaultdict(set)

    def add(self, what: str, file: str, line: int) -> None:
        self._lines[what, file].add(line)

    def checks_not_done(self) -> Iterator[CheckNotDone]:
        for (what, file), lines in self._lines.items():
            yield CheckNotDone(f"{what} ({_format_line_ranges(lines)} of {file})")


def _format_line_ranges(lines: set[int]) -> str:
    """Line numbers as text, with ranges."""
    starts, ends = (sorted(n for n in lines if n + step not in lines) for step in (-1, 1))
    ranges = list(zip(starts, ends, strict=True))[:_MAX_RANGES]
    text = ", ".join(str(start) if start == end else f"{start}-{end}" for start, end in ranges)
    more = sum(n > ranges[-1][1] for n in lines)
    return f"line{'s' * (len(lines) > 1)} {text}" + f" and {more:,} more" * bool(more)
