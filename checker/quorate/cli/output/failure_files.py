"""The directory in which `quorate test` saves a run that has failed. Each function raises SpecError."""

import os
import shlex
from collections.abc import Iterable
from pathlib import Path

from quorate.cli import command_line
from quorate.cli.errors import usage_error
from quorate.cli.output.output_files import make_directory, save_text
from quorate.cli.output.replacing import is_same_file, require_replaceable

_PLAN = "plan.json"
_SAVED = {
    _PLAN: rb'\{"format": "quorate-plan"',
    "trace.ndjson": rb'\{"trace": 1, "inputs": true, "ordered": true',
    "history.ndjson": rb'\{"process": "c\d+", "type": "invoke"',
}
"""The files of a failure, each with the beginning of an earlier one."""

_NOTHING = rb"(?!)"


def check_directory(directory: str, replayed: str | None) -> None:
    """Refuse a directory in which a run would replace a file of the user."""
    if os.path.lexists(directory) and not os.path.isdir(directory):
        raise usage_error("Q0715", f"`{directory}` is not a directory", "name another one with `--out`")
    has_plan = os.path.exists(os.path.join(directory, _PLAN))  # a user's own trace or history can begin alike
    for name, path in _saved_paths(directory, replayed).items():
        require_replaceable(path, _SAVED[name] if has_plan else _NOTHING)


def save_run(files: Iterable[tuple[str, str]], directory: str, replayed: str | None) -> str:
    """Write the files of a run, except for a plan that was `replayed`. Return a note on how to repeat the run."""
    from quorate.harness.options import OPTIONS_OF_PLANS

    make_directory(Path(directory))
    paths = _saved_paths(directory, replayed)
    for name, text in files:
        if name in paths:
            save_text(text, paths[name], _SAVED[name])
    replaced = [*OPTIONS_OF_PLANS.values(), "--replay"]
    again = command_line.arguments_with("--replay", os.path.join(directory, _PLAN), without=replaced)
    return f"The run is saved in {directory}. To repeat it:\n  quorate {shlex.join(again)}"


def _saved_paths(directory: str, replayed: str | None) -> dict[str, str]:
    paths = {name: os.path.join(directory, name) for name in _SAVED}
    return {name: path for name, path in paths.items() if replayed is None or not is_same_file(path, replayed)}
