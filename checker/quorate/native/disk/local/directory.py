"""The directory of one shard: its lock, its checkpoint, and the files of states as plain bytes.

Only files with the names that this module makes up are ever changed or deleted, and symbolic links are not followed.
"""

import errno
import fcntl
import os
import re
import stat
import time
from collections.abc import Collection, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import IO

from quorate.native.disk.checkpoint import Manifest, OtherFormat, decode, encode
from quorate.native.disk.errors import SearchSuspended, damage_error, resume_error, unusable_error
from quorate.search.answer import End
from quorate.support.budget import Budget

LOCK, CHECKPOINT, DRAFT = "quorate.lock", "quorate.checkpoint", "quorate.checkpoint.new"
_STATES = re.compile(r"quorate-([0-9a-f]{16})\.(?:index|states)")
_TOLERATED = re.compile(r"lost\+found|shard-\d+")
_LARGEST_CHECKPOINT = 1 << 30


def file_names(name: int) -> tuple[str, str]:
    """The two files that make up a `StateFile`; see files.h."""
    return f"quorate-{name:016x}.index", f"quorate-{name:016x}.states"


def _make_durable(descriptor: int) -> None:
    """Like `fsync`, which on macOS leaves the data in the cache of the drive. `record` cannot import this function."""
    os.fsync(descriptor)
    if hasattr(fcntl, "F_FULLFSYNC"):
        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in (errno.ENOTSUP, errno.ENOTTY, errno.EINVAL):  # as on some network file systems
                raise


class SearchDirectory:
    """A locked directory, which is created if necessary. `patience`: the seconds to wait for the lock."""

    def __init__(self, path: Path, patience: float = 0.0) -> None:
        self.path = path
        self._durable: set[int] = set()
        with self._translate_os_errors(), ExitStack() as stack:
            if not path.exists():
                path.mkdir(parents=True, exist_ok=True)
            self.descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
            stack.callback(os.close, self.descriptor)
            names = sorted(name for name in os.listdir(self.descriptor) if not _TOLERATED.fullmatch(name))
            if names and LOCK not in names and CHECKPOINT not in names:
                raise unusable_error(path, f"has other files than those of a search, such as `{names[0]}`")
            self._lock(stack.enter_context(self._open(LOCK, "ab")), Budget(patience))
            self._held = stack.pop_all()

    def close(self) -> None:
        self._held.close()

    def read_checkpoint(self) -> Manifest | None:
        """The last checkpoint, or None if no search has begun here."""
        with self._translate_os_errors():
            if CHECKPOINT in os.listdir(self.descriptor):
                with self._open(CHECKPOINT, "rb") as file:
                    content = file.read(min(os.fstat(file.fileno()).st_size, _LARGEST_CHECKPOINT))
                try:
                    manifest = decode(content)
                except OtherFormat as version:
                    reason = f"Quorate {version} wrote it in another format"
                    raise resume_error(self.path, reason, "use that version") from None
                if manifest is not None:
                    return manifest
            elif not self._state_files():
                return None
        raise damage_error(self.path / CHECKPOINT)

    def sync(self, names: Collection[int]) -> None:
        """Make files survive a loss of power."""
        with self._translate_os_errors():
            for each in (each for name in names if name not in self._durable for each in file_names(name)):
                with self._open(each, "rb") as file:
                    os.fsync(file.fileno())
            _make_durable(self.descriptor)  # the drive then writes the files too
        self._durable = set(names)

    def write_checkpoint(self, manifest: Manifest) -> None:
        """Replace the checkpoint atomically."""
        with self._translate_os_errors():
            self._delete({DRAFT}.intersection(os.listdir(self.descriptor)))
            with self._open(DRAFT, "xb") as file:
                file.write(encode(manifest))
                file.flush()
                _make_durable(file.fileno())
            os.replace(DRAFT, CHECKPOINT, src_dir_fd=self.descriptor, dst_dir_fd=self.descriptor)
            _make_durable(self.descriptor)

    def keep_only(self, names: Collection[int]) -> int:
        """Delete all other files of states. Returns the bytes of those that remain."""
        with self._translate_os_errors():
            self._delete(each for each, name in self._state_files().items() if name not in names)
            return sum(os.lstat(each, dir_fd=self.descriptor).st_size for each in self._state_files())

    def delete_search(self) -> None:
        """Delete all files of the search, and no others."""
        self.keep_only(())
        with self._translate_os_errors():
            self._delete({DRAFT, CHECKPOINT, LOCK}.intersection(os.listdir(self.descriptor)))

    def size(self, name: str) -> int:
        with self._translate_os_errors(), self._open(name, "rb") as file:
            return os.fstat(file.fileno()).st_size

    def read(self, name: str, offset: int, size: int) -> bytes:
        with self._translate_os_errors(), self._open(name, "rb") as file:
            file.seek(offset)
            return file.read(size)

    def write(self, name: str, offset: int, content: bytes) -> None:
        with self._translate_os_errors(), self._open(name, "r+b" if offset else "xb") as file:
            file.seek(offset)
            file.write(content)

    def exception_for(self, number: int) -> Exception:
        """The exception for an error number of the system."""
        if number in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG):
            return SearchSuspended(End.DISK)
        if number == errno.ENOMEM:
            return SearchSuspended(End.MEMORY)
        return unusable_error(self.path, f"cannot be used: {os.strerror(number).lower()}")

    @contextmanager
    def _translate_os_errors(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            raise self.exception_for(error.errno or errno.EIO) from None

    def _open(self, name: str, mode: str) -> IO[bytes]:
        def opener(_: str, flags: int) -> int:
            descriptor = os.open(name, flags | os.O_NOFOLLOW | os.O_NONBLOCK, 0o666, dir_fd=self.descriptor)
            if stat.S_ISREG(os.fstat(descriptor).st_mode):
                return descriptor
            os.close(descriptor)
            raise damage_error(self.path / name)

        return open(name, mode, opener=opener)

    def _lock(self, file: IO[bytes], patience: Budget) -> None:
        while True:
            try:
                return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                if patience.is_late:
                    hint = "wait until it ends, or choose another directory"
                    raise unusable_error(self.path, "is in use by another search", hint) from None
                time.sleep(0.05)

    def _state_files(self) -> dict[str, int]:
        return {each: int(match[1], 16) for each in os.listdir(self.descriptor) if (match := _STATES.fullmatch(each))}

    def _delete(self, names: Iterable[str]) -> None:
        for name in names:
            os.unlink(name, dir_fd=self.descriptor)
