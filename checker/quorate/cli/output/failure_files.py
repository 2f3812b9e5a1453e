"""The directory in which `quorate test` saves a run that has failed. Each function raises SpecError."""

import itertools
import os
import shlex
from collections.abc import Iterable
from pathlib import Path

from quorate.cli import command_line
from quorate.cli.errors import usage_error
from quorate.cli.output.output_files import make_directory, save_text
from quorate.cli.output.replacing import is_same_file, require_replaceable
from quorate.support.checksums import is_as_written

_PLAN = "plan.json"
_SAVED = {
    _PLAN: rb'\{"format": "quorate-plan"',
    "trace.ndjson": rb'\{"trace": 1, "inputs": true, "ordered": true',
    "history.ndjson": rb'\{"process": "c\d+", "type": "invoke"',
    "messages.ndjson": rb'\{"node": "[^"]*", "input": ',
    "nodes.stderr": rb"==> ",
}
"""The files of a failure, each with the beginning of an earlier one."""

_NOTHING = rb"(?!)"


def choose_directory(wanted: str, replayed: str | None) -> str:
    """Return the directory, or if that has an edited plan, the first of its subdirectories 2, 3, ... without one."""
    directories = itertools.chain([wanted], (os.path.join(wanted, str(number)) for number in itertools.count(2)))
    chosen = next(each for each in directories if not _is_edited_plan(_saved_paths(each, replayed).get(_PLAN)))
    _check_directory(chosen, replayed)
    return chosen


def _is_edited_plan(path: str | None) -> bool:
    if path is None or not os.path.isfile(path):
        return False
    try:
        text = Path(path).read_text("utf-8", "replace")
    except OSError:  # `require_replaceable` refuses it
        return False
    return '"quorate-plan"' in text and not is_as_written(text)


def _check_directory(directory: str, replayed: str | None) -> None:
    """Refuse a directory in which a run would replace a file of the user."""
    if os.path.lexists(directory) and not os.path.isdir(directory):
        raise usage_error("Q0715", f"`{directory}` is not a directory", "name another one with `--out`")
    has_plan = os.path.exists(os.path.join(directory, _PLAN))  # a user's own trace or history can begin alike
    for name, path in _saved_paths(directory, replayed).items():
        require_replaceable(path, _SAVED[name] if has_plan else _NOTHING)


def save_run(files: Iterable[tuple[str, str]], wanted: str, replayed: str | None) -> str:
    """Write the files of a run, except for a plan that was `replayed`. Return a note on how to repeat the run."""
    from quorate.harness.options import OPTIONS_OF_PLANS

    directory = choose_directory(wanted, replayed)  # the user may have edited a plan during the test
    make_directory(Path(directory))
    paths = _saved_paths(directory, replayed)
    for name, text in files:
        if name in paths:
            save_text(text, paths[name], _SAVED[name])
    replaced = [*OPTIONS_OF_PLANS.values(), "--replay"]
    again = command_line.arguments_with("--replay", os.path.join(directory, _PLAN), without=replaced)
    why = "" if directory == wanted else f", because {os.path.join(wanted, _PLAN)} may have your edits"
    return f"The run is saved in {directory}{why}. To repeat it:\n  quorate {shlex.join(again)}"


def _saved_paths(directory: str, replayed: str | None) -> dict[str, str]:
    paths = {name: os.path.join(directory, name) for name in _SAVED}
    return {name: path for name, path in paths.items() if replayed is None or not is_same_file(path, replayed)}
