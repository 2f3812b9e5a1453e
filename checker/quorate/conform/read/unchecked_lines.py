"""The lines of logs that a reader leaves out, so that the verdict can name them."""

import re
from collections import defaultdict
from collections.abc import Iterator

from quorate.files import is_text
from quorate.verdict import CheckNotDone

NOT_TEXT = "data that is not text"
WRAPPED_EVENT = "an event inside of a logger's member"
REPEATED_KEY = "a key with two values"

_TEXT_AFTER_HOLE = re.compile(r"\x00[ -~]{8}")
_MAX_RANGES = 10


class UncheckedLines:
    """Line numbers, by their description and file. Several passes can add the same line."""

    def __init__(self) -> None:
        self._lines: dict[tuple[str, str], set[int]] = defaultdict(set)
        self._last_lines: dict[str, int] = {}

    def add(self, what: str, file: str, line: int) -> None:
        self._lines[what, file].add(line)

    def check_text(self, text: str, file: str, line: int) -> None:
        """Add a line if it is not text. It must get all lines of the file, in their order."""
        if not is_text(text):
            self.add(NOT_TEXT, file, line)
        if text.strip():
            self._last_lines[file] = line + ("\0" in text and bool(_TEXT_AFTER_HOLE.search(text)))

    def is_last(self, file: str, line: int) -> bool:
        """Whether nothing follows a line, so that a crash or a copy can have cut it."""
        return line >= self._last_lines.get(file, 0)

    def input_warnings(self) -> Iterator[str]:
        """The reasons why the log may have an event that was not read."""
        for (what, file), lines in self._lines.items():
            if what in (WRAPPED_EVENT, REPEATED_KEY) or (what == NOT_TEXT and not self.is_last(file, min(lines))):
                yield f"{what} can hide a deviation ({_format_line_ranges(lines)} of {file}); correct or delete it"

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
