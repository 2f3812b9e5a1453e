"""Preloads: code that runs before an unchanged program, and puts it on the clock of `quorate test`.

A preload takes `now` out of each input, and prints `idle` when the program has nothing left to do. It runs in the
user's interpreter, so it imports nothing of Quorate. It removes itself from the environment, so the program's own child
processes are not affected.
"""

import json
import os
from collections.abc import Sequence
from pathlib import Path

_HERE = Path(__file__).resolve().parent
_SETTINGS = {
    "python": ("PYTHONPATH", os.pathsep, str(_HERE / "python")),
    "node": ("NODE_OPTIONS", " ", f"--require {json.dumps(str(_HERE / 'node.cjs'), ensure_ascii=False)}"),
}
"""For each language: the variable that loads the preload, the separator of its entries, and the entry."""


def with_preload(language: str, command: Sequence[str]) -> tuple[list[str], dict[str, str]]:
    """Return the command, and the environment variables that load the preload for `python` or `node` into it."""
    variable, separator, entry = _SETTINGS[language]
    return list(command), {variable: separator.join(filter(None, [entry, os.environ.get(variable)]))}
