"""Which files an output may replace: only empty ones and earlier outputs, and none that the command reads.

An earlier output is recognised by its beginning, so no name, link or spelling of a path exposes a file of the user.
"""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate import files
from quorate.cli.errors import usage_error
from quorate.source import SpecError, has_spec_suffix, is_configuration, is_module

REPORTS = {
    "json": rb'\{\s*"format":\s*"quorate[.-]',
    "junit": rb"(<\?xml[^>]*>\s*)?<testsuite",
    "sarif": rb'\{\s*"\$schema": "[^"]*sarif',
    "gitlab": rb'\[(\s*\]\s*\Z|\s*\{\s*"description": .*"check_name")',
    "html": rb'<!doctype html.*<meta name="generator" content="Quorate">',
    "itf": rb'\{\s*"#meta": \{\s*"format": "ITF".*"Created by Quorate',
    "run": rb'\{\s*"variables": \[\s*(\],\s*"constants"|\{\s*"name": "[^"]*",\s*"role")',
    "graph": (
        rb'(// [^\n]*\n)+digraph [^\n]*\n  node \[shape=box, style="rounded,filled", fillcolor="#ffffff"'
        rb"|digraph [^\n]*\n  rankdir=TB; node \[shape=box, fontname=Helvetica\];"
    ),
    "tlc": rb'State 1:|strict digraph DiskGraph|\{\s*("vars":\s*\[[^]]*\],\s*)?"counterexample"',
}
"""The beginnings of reports, by format."""

ANY_REPORT = b"|".join(REPORTS.values())

REPORT_OR_STATES = ANY_REPORT + rb'|(?!\{"trace":1[,}]|[^\n]*"type":"invoke")\{("[\w.]+":\S|\}\n)'
"""Also the JSON without spaces that `--dump` writes, unless it begins a trace or a history.

This is all that is known before the search; see `report_or_states_of`."""

_OPEN_FILES = ("/dev", "/dev/fd", "/proc/self/fd")
_BEGINNING_BYTES = 1 << 16

_inputs: set[str] = set()
_reserved: set[str] = set()


@contextmanager
def protect_inputs() -> Iterator[None]:
    """A block for one command, in which no file is both read and replaced."""
    files.observers.append(_note_input)
    try:
        yield
    finally:
        files.observers.remove(_note_input)
        _inputs.clear()
        _reserved.clear()


def report_or_states_of(variables: Iterable[str]) -> bytes:
    """The beginning of a report, or of a dump with one of these variables. Other JSON may be a log of the user."""
    return b"|".join([ANY_REPORT, rb"\{\}\n", *(re.escape(f'{{"{name}":'.encode()) for name in variables)])


def reserve_report(target: str, earlier: bytes = ANY_REPORT) -> None:
    """Like `require_replaceable`, before the work begins. From now on, reading the file is an error."""
    require_replaceable(target, earlier)
    if not is_stream(target):
        _reserved.add(target)


def require_replaceable(target: str, earlier: bytes) -> None:
    """Raises SpecError (Q0714, Q0715, Q0725) unless the target is new, empty, or begins like an `earlier` output."""
    if not is_stream(target) and (kind := _kind_of_source(target)):
        raise usage_error("Q0714", f"`{target}` is the name of {kind}, and not of a report", "name another file")
    if replaces_content(target) and not _begins_like(target, earlier):
        message = f"`{target}` is not replaced, because it is not an earlier report"
        raise usage_error("Q0725", message, "name another file, or delete this file if you do not need it")


def replaces_content(target: str) -> bool:
    """Whether a target is a file that is not empty. Raises SpecError (Q0715, Q0725) for an unsafe link or an input."""
    if is_stream(target):
        return False
    if os.path.islink(target):
        resolve_safe_link(Path(target))
    if any(is_same_file(target, name) for name in _inputs):
        raise _input_error(target)
    return os.path.isfile(target) and os.path.getsize(target) > 0


def resolve_safe_link(link: Path) -> Path:
    """The file of a symbolic link. A checkout is not trusted, so its links must not lead to arbitrary files."""
    file = Path(os.path.realpath(link))
    if file.suffix != link.suffix:
        where = "which has another suffix"
    elif not any(file.is_relative_to(os.path.realpath(near)) for near in (link.parent, os.curdir)):
        where = "outside of the working directory"
    else:
        return file
    raise usage_error(
        "Q0715", f"`{link}` is a symbolic link to `{file}`, {where}", "name that file, or delete the link"
    )


def _begins_like(target: str, earlier: bytes) -> bool:
    """Whether a file can be read, and has such a beginning."""
    try:
        with open(target, "rb") as file:
            return re.match(earlier, file.read(_BEGINNING_BYTES), re.DOTALL) is not None
    except OSError:
        return False


def is_stream(target: str) -> bool:
    """Whether a target is a pipe, a device or an open file such as `/dev/stdout`, whose content is not replaced."""
    is_open_file = os.path.islink(target) and str(Path(target).parent) in _OPEN_FILES
    return is_open_file or (os.path.exists(target) and not os.path.isfile(target))


def is_same_file(first: str, second: str) -> bool:
    """Whether two names lead to one file that exists."""
    try:
        return os.path.samefile(first, second)
    except OSError, ValueError:
        return False


def _kind_of_source(name: str) -> str:
    if has_spec_suffix(name):
        return "a spec"
    if is_module(name) or is_configuration(name):
        return "a file of TLA+"
    return "settings or a map file" if name.endswith(".toml") else ""


def _note_input(name: str) -> None:
    _inputs.add(name)
    for target in _reserved:
        if is_same_file(target, name):
            raise _input_error(target)


def _input_error(target: str) -> SpecError:
    return usage_error("Q0725", f"`{target}` is not replaced, because the command reads it", "write to another file")
