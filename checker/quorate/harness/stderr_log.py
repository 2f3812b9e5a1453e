"""What a node writes to its standard error, over all its starts."""

_KEPT_BYTES = 1 << 18
_EXCERPT_BYTES = 4000
_FIRST_LINES, _LAST_LINES = 8, 15


class StderrLog:
    """Keeps the end of the text, and the beginning of what the node has written for its last input."""

    def __init__(self) -> None:
        self._end = bytearray()
        self._beginning = b""
        self._recent_lines = 0

    def begin_input(self) -> None:
        self._beginning, self._recent_lines = b"", 0

    def add(self, data: bytes) -> None:
        self._end += data
        del self._end[:-_KEPT_BYTES]
        self._beginning = (self._beginning + data)[:_EXCERPT_BYTES]
        self._recent_lines += data.count(b"\n")

    @property
    def text(self) -> str:
        return self._end.decode(errors="replace")

    @property
    def excerpt(self) -> str:
        """The last lines, after the first for the last input: Python prints the reason last, and most others first."""
        last = self._end[-_EXCERPT_BYTES:].splitlines(keepends=True)[-_LAST_LINES:]
        earlier = max(0, self._recent_lines - sum(line.endswith(b"\n") for line in last))
        first = [line + b"\n" for line in self._beginning.splitlines()[: min(earlier, _FIRST_LINES)]]
        return b"".join([*first, b"...\n" * (earlier > len(first)), *last]).decode(errors="replace")
