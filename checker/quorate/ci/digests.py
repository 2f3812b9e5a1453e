"""Digests of files and texts, for keys of the cache."""

from __future__ import annotations

import os
from collections.abc import Iterable
from hashlib import blake2b
from pathlib import Path

from quorate.files import read_bytes, text_of
from quorate.source import Source, SpecError


def digest(*parts: str) -> str:
    """A digest of a sequence of texts. It includes their lengths, so `("ab", "c")` and `("a", "bc")` differ."""
    found = blake2b(digest_size=16)
    for part in parts:
        content = part.encode(errors="surrogatepass")  # names of files may contain invalid Unicode
        found.update(len(content).to_bytes(8, "big") + content)
    return found.hexdigest()


def start_of(path: str | Path) -> str:
    """The first 8 MiB of a file. Specs are smaller; the limit is for links to devices that can be read endlessly."""
    return text_of(read_bytes(os.path.abspath(path), 1 << 23)[: 1 << 23])


def digest_of(path: str | Path) -> str:
    """The digest of a file's text, or an empty text if it cannot be read."""
    try:
        return digest(start_of(path))
    except SpecError:
        return ""


def digests(sources: Iterable[Source]) -> tuple[tuple[str, str], ...]:
    """The names and digests of sources. Uses the texts in memory, because the files may have changed."""
    return tuple((source.name, digest(source.text)) for source in sources)
