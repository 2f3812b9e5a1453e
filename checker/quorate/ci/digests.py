"""Digests of files, for keys of the cache."""

import os
from pathlib import Path

from quorate.files import read_bytes, text_of
from quorate.source import SpecError
from quorate.support.digests import digest


def read_text_prefix(path: str | Path) -> str:
    """Return the first 8 MiB of a file.

    Specs are smaller; the limit is for links to devices that can be read endlessly.
    """
    return text_of(read_bytes(os.path.abspath(path), 1 << 23)[: 1 << 23])


def file_digest(path: str | Path) -> str:
    """Return the digest of a file's text, or an empty text if it cannot be read."""
    try:
        return digest(read_text_prefix(path))
    except SpecError:
        return ""
