"""Output files, which are written atomically, and JSON on stdout."""

from __future__ import annotations

import json
import os
import shutil
from pathlib import Path
from typing import Any

from quorate.cli.errors import usage
from quorate.cli.output.console import Console


def save_document(data: Any, target: str, console: Console) -> None:
    """Writes JSON to a file, or to stdout if the target is `-`. Raises SpecError (Q0715) if that fails."""
    text = json.dumps(data, ensure_ascii=True, indent=1)
    if target == "-":
        console.document(text)
    else:
        save_text(text + "\n", target)


def save_text(text: str, target: str) -> None:
    """Like `save_bytes`. Characters that cannot be encoded, which names of files can contain, become `?`."""
    save_bytes(text.encode(errors="replace"), target)


def save_bytes(content: bytes, target: str) -> None:
    """Writes a file atomically, and keeps its permissions. Raises SpecError (Q0715) if that fails.

    Pipes and devices such as `/dev/null` are written directly.
    """
    path = Path(target)
    special = os.path.exists(path) and not path.is_file()  # unlike Path.exists, it accepts names that are too long
    # Not derived from the name of the file, which may have the maximal length.
    draft = path if special else path.with_name(f".quorate.{os.getpid()}")
    try:
        draft.write_bytes(content)
        if not special:
            if path.exists():
                shutil.copymode(path, draft)
            draft.replace(path)
    except OSError as error:
        if not special:
            draft.unlink(missing_ok=True)
        raise usage("Q0715", f"`{target}` cannot be written: {error.strerror}") from None
