"""The first comment of an exported file, which names its module and has its checksum."""

import re
from pathlib import Path

from quorate.files import read_bytes, text_of
from quorate.source import SpecError
from quorate.support.checksums import CONDITION, is_as_written

_MARK = re.compile(
    rf"^\\\* (?P<module>\S+), written by `quorate export[^`\n]*`(?:, which replaces it {CONDITION}\w*)?\.\n", re.M
)
_MAX_BYTES = 1 << 26


def export_mark(module: str) -> str:
    return f"\\* {module}, written by `quorate export`, which replaces it {CONDITION}."


def is_unedited_export(file: Path) -> bool:
    """Return whether a file is an export as it was written. A configuration counts only if its module is, too."""
    text = _read_text(file)
    if not ((mark := _MARK.search(text)) and is_as_written(text)):
        return False
    return is_as_written(_read_text(file.parent / f"{mark['module']}.tla"))


def loses_edits(file: Path, export: str) -> bool:
    """Return whether text of the user may be lost if an export replaces a file.

    Without a checksum, only a file that says the same as the export is known to have no edit.
    """
    text = _read_text(file)
    is_same = _MARK.sub("", text, count=1) == _MARK.sub("", export, count=1)
    return not (is_same or (_MARK.search(text) and is_as_written(text)))


def _read_text(file: Path) -> str:
    try:
        return text_of(read_bytes(str(file), _MAX_BYTES)) if file.is_file() else ""
    except SpecError:
        return ""
