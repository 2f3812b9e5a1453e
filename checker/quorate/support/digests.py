"""Digests of texts and of this program, for the keys of caches."""

import os
from collections.abc import Iterator
from functools import cache
from hashlib import blake2b
from pathlib import Path

from quorate.support.host import solver_version


def digest(*parts: str | bytes) -> str:
    """A digest of a sequence of texts. It includes their lengths, so `("ab", "c")` and `("a", "bc")` differ."""
    found = blake2b(digest_size=16)
    for part in parts:
        content = part if isinstance(part, bytes) else part.encode(errors="surrogatepass")  # as in some file names
        found.update(len(content).to_bytes(8, "big") + content)
    return found.hexdigest()


@cache
def source_digest(folder: Path) -> str:
    """The digest of the source files in a folder of this program and below it."""
    return digest(*_sources(str(folder)))


def _sources(folder: str) -> Iterator[bytes]:
    """The contents of source files in the order of their names. Most commands read them all, and `pathlib` is slow."""
    for entry in sorted(os.scandir(folder), key=lambda entry: entry.name):
        if entry.name.endswith((".py", ".lark", ".c", ".h")):
            with open(entry, "rb", buffering=0) as file:
                yield file.read()
        elif entry.name != "__pycache__" and entry.is_dir():
            yield from _sources(entry.path)


@cache
def program_digest() -> str:
    """The digest of this program and of the solver's version. Its own version does not follow edits of a checkout."""
    return digest(solver_version(), source_digest(Path(__file__).parents[1]))
