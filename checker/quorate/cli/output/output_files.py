"""Output files, and JSON on stdout. Each function raises SpecError if it cannot or must not write."""

import os
import shutil
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from quorate.cli.errors import usage_error
from quorate.cli.output.console import Console
from quorate.cli.output.replacing import ANY_REPORT, is_stream, require_replaceable, resolve_safe_link

written_reports: set[str] = set()
"""The targets to which the running command has written a report."""


def save_document(data: Any, target: str, console: Console) -> None:
    """Writes JSON to a file, or to stdout if the target is `-`."""
    import json  # a check that only prints text does not need it

    save_report(json.dumps(data, ensure_ascii=True, indent=1) + "\n", target, console)


def save_report(text: str, target: str, console: Console) -> None:
    """Like `save_document`, for the text of any format."""
    if target == "-":
        console.print_document(text.removesuffix("\n"))
    else:
        save_text(text, target)
    written_reports.add(target)


def save_text(text: str, target: str, earlier: bytes = ANY_REPORT) -> None:
    """Like `save_pieces`. Characters that cannot be encoded, which names of files can contain, become `?`."""
    save_pieces([text.encode(errors="replace")], target, earlier)


def save_pieces(pieces: Iterable[bytes], target: str, earlier: bytes = ANY_REPORT) -> None:
    """Writes an output, which replaces only an `earlier` one."""
    require_replaceable(target, earlier)
    _write_file(pieces, target)


def save_bytes(content: bytes, target: str) -> None:
    """Writes a file whatever it contains, for a command that edits the user's files."""
    _write_file([content], target)


def _write_file(pieces: Iterable[bytes], target: str) -> None:
    """Writes a file atomically, and keeps its permissions.

    Pipes, devices and open files such as `/dev/stdout` are written directly. A symbolic link remains one.
    """
    path = Path(target)
    special = is_stream(target)
    if os.path.islink(path) and not special:
        path = resolve_safe_link(path)
    # Not derived from the name of the file, which may have the maximal length.
    draft = path if special else path.with_name(f".quorate.{os.getpid()}")
    try:
        if not special:
            draft.unlink(missing_ok=True)  # a checkout can have a link of this name
        with draft.open("ab" if special else "xb") as file:
            file.writelines(pieces)
        if not special:
            if path.exists():
                shutil.copymode(path, draft)
            draft.replace(path)
    except OSError as error:
        raise usage_error("Q0715", f"`{target}` cannot be written: {error.strerror}") from None
    finally:
        if not special:
            draft.unlink(missing_ok=True)


def create_new_file(path: Path, text: str) -> bool:
    """Writes a new file for the user to edit, and its directories. Returns False if the name is taken."""
    make_directory(path.parent)
    created = False
    try:
        with path.open("x", encoding="utf-8") as file:
            created = True
            file.write(text)
    except FileExistsError:
        return False
    except OSError as error:
        if created:  # a second attempt would keep the incomplete file
            path.unlink(missing_ok=True)
        raise usage_error("Q0715", f"`{path}` cannot be written: {error.strerror}") from None
    return True


def make_directory(path: Path) -> Path:
    """Creates a directory and its parents, unless it exists."""
    try:
        path.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise usage_error(
            "Q0715", f"`{path}` cannot be a directory: {error.strerror}", "name another directory"
        ) from None
    return path
