"""The lines of a log: from a file, a compressed file, a pipe, or a file that is still being written."""

import os
import select
import stat
from collections.abc import Iterable, Iterator
from itertools import islice

from quorate import files
from quorate.files import STANDARD_INPUT, read_error, unreadable_error


class LogFile:
    """One log. A regular file is read again for each pass. Other logs are read once, except for the lines in memory.

    With `follow`, the end of a regular file is not the end of the log, and None stands for "no new line yet". With
    `content`, the log has these lines, and there is no file.
    """

    def __init__(self, name: str, follow: bool = False, content: Iterable[bytes] | None = None) -> None:
        self.name, self.follow = name, follow
        self._held = list(content or ())
        self._rest: Iterator[bytes | None] | None = iter(())
        if content is not None:
            return
        self._status = self._stat()
        self._regular = name != STANDARD_INPUT and stat.S_ISREG(self._status.st_mode)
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

    def count_lines(self, most: int) -> int:
        """The number of lines, or `most` if there are more."""
        return sum(1 for _ in islice(self.lines(), most))

    def check_unchanged(self) -> None:
        """Raise SpecError (Q0705) if the passes can have read different lines."""
        if self._rest is None:
            now = self._stat()
            if (now.st_size, now.st_mtime_ns) != (self._status.st_size, self._status.st_mtime_ns):
                hint = "use `--follow`, or check a copy of the file"
                raise read_error("Q0705", self.name, "it changed during the check", hint)

    def _stat(self) -> os.stat_result:
        try:
            return os.stat(0 if self.name == STANDARD_INPUT else self.name)
        except OSError as error:
            raise unreadable_error(self.name, error) from None

    def _read(self) -> Iterator[bytes | None]:
        return files.split_lines(self.name, self._follow_blocks()) if self.follow else files.read_file_lines(self.name)

    def _follow_blocks(self) -> Iterator[bytes | None]:
        """The content as it arrives. After a rotation, the log continues in the new file of the same name."""
        again = True
        while again:
            with files.open_stored(self.name) as stream:
                try:
                    yield from files.checked_blocks(self.name, self._poll_blocks(stream.fileno()))
                except OSError as error:
                    raise unreadable_error(self.name, error) from None
            again = self._regular

    def _poll_blocks(self, file: int) -> Iterator[bytes | None]:
        """The content of one file, until a pipe is closed or the file is rotated."""
        size = 0
        while True:
            rotated = self._regular and self._is_rotated(file)
            block = os.read(file, files.BLOCK_SIZE) if select.select([file], [], [], 0)[0] else None
            if block == b"" and (rotated or not self._regular):
                return
            if block and not size and (method := files.compression_of(block)):
                hint = files.pipe_hint(method, self.name)
                raise read_error("Q1020", self.name, "a compressed log cannot be followed", hint)
            if self._regular and os.fstat(file).st_size < size:
                raise read_error(
                    "Q0705", self.name, "it became shorter during the check", "rotate the log by renaming it"
                )
            size += len(block or b"")
            yield block or None

    def _is_rotated(self, file: int) -> bool:
        """Whether the name now belongs to another file, to which the program has begun to write."""
        try:
            named = os.stat(self.name)
        except FileNotFoundError:
            return False
        return named.st_size > 0 and not os.path.samestat(named, os.fstat(file))
