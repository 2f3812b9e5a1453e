"""Errors in a module as the output of SANY and of `pcal`, from which editors take their places."""

import os
from collections.abc import Iterable, Iterator, Sequence
from pathlib import PurePath

from quorate.report.formats.tlc_runs import location_text
from quorate.source import Diagnostic, printable

_PCAL_ERROR = "\nUnrecoverable error:\n -- "
NO_ALGORITHM = f"{_PCAL_ERROR}Beginning of algorithm string --algorithm not found."
"""The VS Code extension gives each module to `pcal`, and ignores an error with these words."""


def sany_success_lines(files: Iterable[str]) -> list[str]:
    names = [*map(PurePath, files)]
    return [*map(_parsing_line, names), *(f"Semantic processing of module {printable(name.stem)}" for name in names)]


def sany_error_lines(root: str, errors: Sequence[Diagnostic]) -> Iterator[str]:
    """Like SANY, this stops at the first file that has errors."""
    files = [error.span.source.name if error.span else root for error in errors]
    shown = [error for error, file in zip(errors, files, strict=True) if file == files[0]]
    yield from map(_parsing_line, dict.fromkeys(map(PurePath, (root, files[0]))))
    yield "Semantic errors, or a Parse Error:\n"  # scripts search for either
    yield f"*** Errors: {len(shown)}\n"
    for error in shown:
        if span := error.span:
            yield location_text(files[0], (span.line, span.column, span.end_line, max(1, span.end_column - 1))) + "\n"
        yield _error_text(error) + "\n"


def pcal_error_lines(error: Diagnostic) -> Iterator[str]:
    yield _PCAL_ERROR + _error_text(error)
    if error.span:
        yield f"    at line {error.span.line}, column {error.span.column}."


def _parsing_line(file: PurePath) -> str:
    return f"Parsing file {printable(os.path.abspath(file))}"


def _error_text(error: Diagnostic) -> str:
    return printable(f"error[{error.code}]: {error.message}" + (f"; {error.help}" if error.help else ""))
