"""Edits of a spec file in place. All other bytes stay: a byte order mark, and the end of each line."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.errors import usage_error
from quorate.cli.output.output_files import save_bytes
from quorate.files import STANDARD_INPUT, compression_of, line_end_of
from quorate.language.syntax.parser import read_source
from quorate.source import Source, SpecError
from quorate.verdict.repair import TextChange

_BYTE_ORDER_MARK = "\ufeff"


def require_editable(file: str) -> None:
    """Raises SpecError (Q0715) unless `edit_in_place` can write the file, so that no search ends in vain."""
    real = os.path.realpath(file)
    if file == STANDARD_INPUT or not os.path.isfile(real):
        raise usage_error("Q0715", f"`{file}` cannot be written: it is not a regular file", "leave out `--write`")
    if not os.access(real, os.W_OK) or not os.access(os.path.dirname(real), os.W_OK):
        raise usage_error("Q0715", f"`{file}` cannot be written", "check that the file and its directory are writable")
    if method := compression_of(_read_bytes(file)):
        raise usage_error("Q0715", f"`{file}` cannot be written: it is compressed", f"unpack it with `{method} -d`")


def edit_in_place(file: str, sources: Sequence[Source], changes: Sequence[TextChange]) -> None:
    """Applies changes to the file of the first source, atomically. A symbolic link remains one.

    Raises SpecError (Q0715) if the file cannot be written, or if one of the sources is no longer the text of its file.
    """
    require_editable(file)
    before = _read_bytes(file)
    for source in sources:
        if not is_current(source):
            message = f"`{file}` is not written: `{source.name}` has changed during the search"
            raise usage_error("Q0715", message, "run the command again, or paste the lemmas")
    save_bytes(apply_changes(before, changes), os.path.realpath(file))


def _read_bytes(file: str) -> bytes:
    try:
        return Path(file).read_bytes()
    except OSError as error:
        raise usage_error("Q0715", f"`{file}` cannot be written: {error.strerror}") from None


def is_current(source: Source) -> bool:
    """Whether the file of a source still has its text."""
    try:
        return read_source(source.name).text == source.text
    except SpecError:
        return False


def apply_changes(content: bytes, changes: Sequence[TextChange]) -> bytes:
    """The content of a file after changes, which are in order. New lines end like the first line."""
    text = content.decode(errors="surrogateescape")  # the file can have changed since it was read
    ends = list(re.finditer(r"\r\n?|\n", text))
    starts = [len(text) - len(text.lstrip(_BYTE_ORDER_MARK)), *(end.end() for end in ends)]
    stops = [*(end.start() for end in ends), len(text)]

    def offset(line: int, column: int) -> int:
        return min(starts[line - 1] + column - 1, stops[line - 1])

    line_end = line_end_of(content)
    for change in reversed(changes):
        start, stop = offset(change.line, change.column), offset(change.end_line, change.end_column)
        text = text[:start] + change.text.replace("\n", line_end) + text[stop:]
    return text.encode(errors="surrogateescape")
