"""The files that `quorate.prebuild` adds to a wheel. A checkout has none, and the cache replaces each that is missing.

A name has a digest of the file's sources, so an edit of them is never served stale. The files are as trusted as this
code, and are never written after the installation.
"""

from pathlib import Path

DIRECTORY = Path(__file__).parents[1] / "prebuilt"


def find(name: str) -> Path | None:
    """The file of this name, if the installation has it."""
    return DIRECTORY / name if (DIRECTORY / name).is_file() else None
