"""Creates files for the user to edit. Unlike reports, they never replace a file."""

from __future__ import annotations

from pathlib import Path

from quorate.cli.errors import usage


def create(path: Path, text: str) -> bool:
    """Writes a new file and its directories. Returns False if the name is taken. Raises SpecError (Q0715)."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        hint = "name another directory"
        raise usage("Q0715", f"`{path.parent}` cannot be a directory: {error.strerror}", hint) from None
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
        raise usage("Q0715", f"`{path}` cannot be written: {error.strerror}") from None
    return True
