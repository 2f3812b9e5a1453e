"""The store of all caches: verdicts, proofs, compiled code and the tables of the parser.

An entry is a file with its content, followed by a digest of its name and content. The digest is at the end because
linkers and loaders ignore it there. It detects damage, not forgery: `cache_directory` decides whom to trust.
"""

import os
import re
from contextlib import suppress
from pathlib import Path

from quorate.support.digests import digest

_MAX_ENTRIES = 5_000  # entries in one directory; most have 5 to 100 kB
_DISPOSABLE = re.compile(r"[0-9a-f]{32}\b")  # other files may be the user's


class Store:
    """The entries in a directory, which several processes may share. Without a directory, it is always empty.

    Entries whose name starts with a digest are deleted if there are too many, the least recently used first.
    """

    def __init__(self, place: Path | None) -> None:
        self.place = place

    def get(self, name: str) -> bytes | None:
        """The content of an entry; None if it is missing or damaged."""
        if self.place is None:
            return None
        try:
            stored = (self.place / name).read_bytes()
        except OSError:
            return None
        with suppress(OSError):
            os.utime(self.place / name)  # the time of the last use
        content = stored.rpartition(b"\n")[0]
        return content if stored == _append_digest(name, content) else None

    def path(self, name: str) -> Path | None:
        """The file of an entry; None if it is missing or damaged."""
        return None if self.place is None or self.get(name) is None else self.place / name

    def put(self, name: str, content: bytes) -> Path | None:
        """Write an entry atomically, and return its file; None if the directory cannot be written."""
        if self.place is None:
            return None
        draft = self.place / f"{name}.{os.urandom(8).hex()}"
        try:
            self.place.mkdir(parents=True, exist_ok=True)
            draft.write_bytes(_append_digest(name, content))
            path = draft.replace(self.place / name)
        except OSError:
            return None
        finally:
            with suppress(OSError):
                draft.unlink()
        with suppress(OSError):  # another process may delete entries at the same time
            _prune(self.place)
        return path


def _append_digest(name: str, content: bytes) -> bytes:
    return content + b"\n" + digest(name, content).encode()


def _prune(place: Path) -> None:
    if len(names := os.listdir(place)) > _MAX_ENTRIES:  # delete a quarter, so that this is rarely necessary
        entries = [place / name for name in names if _DISPOSABLE.match(name)]
        for path in sorted(entries, key=os.path.getmtime)[: -_MAX_ENTRIES * 3 // 4]:
            path.unlink(missing_ok=True)
