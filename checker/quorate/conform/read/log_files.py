"""The lines of a log: from a file, a compressed file, a pipe, or a file that is still being written."""

from __future__ import annotations

import io
import os
import select
import stat
from collections.abc import Generator, Iterator
from itertools import islice
from typing import Any, Final

from quorate.source import Diagnostic, SpecError, unreadable

STANDARD_INPUT: Final = "-"

_BLOCK = 1 << 16
_LONGEST_LINE = 1 << 26
_SIGNATURES = {b"\x1f\x8b": "gzip", b"BZh": "bzip2", b"\xfd7zXZ": "xz", b"\x28\xb5\x2f\xfd": "zstd"}


class LogFile:
    """One log. A regular file is read again for each pass. Other logs are read once, except for the lines in memory.

    With `follow`, the end of a regular file is not the end of the log, and None stands for "no new line yet".
    """

    def __init__(self, name: str, follow: bool = False) -> None:
        self.name, self.follow = name, follow
        self._status = self._look()
        self._regular = name != STANDARD_INPUT and stat.S_ISREG(self._status.st_mode)
        self._held: list[bytes] = []
        self._rest = None if self._regular and not follow else self._read()

    def lines(self, hold: bool = True) -> Iterator[bytes | None]:
        """The lines from the first one. Without `hold`, this must be the last pass. Raises SpecError."""
        if self._rest is None:
            yield from self._read()
            return
        yield from self._held
        for line in self._rest:
            if hold and line is not None:
                self._held.append(line)
            yield line

    def count(self, most: int) -> int:
        """The number of lines, or `most` if there are more."""
        return sum(1 for _ in islice(self.lines(), most))

    def check_unchanged(self) -> None:
        """Raise SpecError (Q0705) if the passes can have read different lines."""
        if self._rest is None:
            now = self._look()
            if (now.st_size, now.st_mtime_ns) != (self._status.st_size, self._status.st_mtime_ns):
                raise self._error("Q0705", "it changed during the check", "use `--follow`, or check a copy of the file")

    def _look(self) -> os.stat_result:
        try:
            return os.stat(0 if self.name == STANDARD_INPUT else self.name)
        except OSError as error:
            raise unreadable(self.name, error) from None

    def _error(self, code: str, reason: str, hint: str) -> SpecError:
        return SpecError([Diagnostic(code, f"`{self.name}` cannot be read: {reason}", hint=hint)])

    def _read(self) -> Iterator[bytes | None]:
        rest = bytearray()
        for block in self._blocks():
            if block is None:
                yield None
            elif end := block.rfind(b"\n") + 1:
                yield from io.BytesIO(rest + block[:end])
                rest = bytearray(block[end:])
            else:
                rest += block
                if len(rest) > _LONGEST_LINE:
                    raise self._error("Q1020", "a line is longer than 64 MiB", "write one event on each line")
        if rest:
            yield bytes(rest)

    def _blocks(self) -> Iterator[bytes | None]:
        named, again = self.name != STANDARD_INPUT, True
        try:
            while again:
                with open(self.name if named else 0, "rb", closefd=named) as stream:
                    again = yield from self._followed(stream) if self.follow else self._complete(stream)
        except OSError as error:
            raise unreadable(self.name, error) from None

    def _complete(self, stream: io.BufferedReader) -> Generator[bytes, None, bool]:
        method = _compression(stream.peek(8))
        if method == "zstd":
            raise self._error("Q1020", "it is compressed with zstd", self._pipe_hint(method))
        content, damage = (stream, ()) if method is None else _decompressor(method, stream)
        try:
            while block := content.read1(_BLOCK):
                yield block
        except damage:
            hint = f"test it with `{method} -t`"
            raise self._error("Q1020", f"its {method} data is damaged or incomplete", hint) from None
        return False

    def _followed(self, stream: io.BufferedReader) -> Generator[bytes | None, None, bool]:
        """The content as it arrives. Returns whether the log continues in a new file of the same name."""
        file, size = stream.fileno(), 0
        while True:
            rotated = self._regular and self._is_rotated(file)
            block = os.read(file, _BLOCK) if select.select([file], [], [], 0)[0] else None
            if block == b"" and (rotated or not self._regular):
                return rotated
            if block and not size and (method := _compression(block)):
                raise self._error("Q1020", "a compressed log cannot be followed", self._pipe_hint(method))
            if self._regular and os.fstat(file).st_size < size:
                raise self._error("Q0705", "it became shorter during the check", "rotate the log by renaming it")
            size += len(block or b"")
            yield block or None

    def _is_rotated(self, file: int) -> bool:
        """Whether the name now belongs to another file, to which the program has begun to write."""
        try:
            named = os.stat(self.name)
        except FileNotFoundError:
            return False
        return named.st_size > 0 and not os.path.samestat(named, os.fstat(file))

    def _pipe_hint(self, method: str) -> str:
        return f"pipe the output of `{method} -dc {self.name}` into `--trace -`"


def _compression(start: bytes) -> str | None:
    return next((method for signature, method in _SIGNATURES.items() if start.startswith(signature)), None)


def _decompressor(method: str, stream: io.BufferedReader) -> tuple[Any, tuple[type[Exception], ...]]:
    """The content of a compressed stream, and the errors that damaged data causes."""
    if method == "gzip":
        import gzip
        import zlib

        return gzip.GzipFile(fileobj=stream), (OSError, EOFError, zlib.error)
    if method == "bzip2":
        import bz2

        return bz2.BZ2File(stream), (OSError, EOFError)
    import lzma

    return lzma.LZMAFile(stream), (lzma.LZMAError, EOFError)
