"""`quorate fmt`: formats specs."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from difflib import unified_diff
from pathlib import Path
from typing import TYPE_CHECKING

import click

from quorate.cli.exit_codes import Exit, worst
from quorate.cli.options import console_options, files_argument
from quorate.cli.output.console import Console
from quorate.source import SpecError

if TYPE_CHECKING:
    from quorate.report.text.style import Tone
    from quorate.source import Source

STDIN = "-"


@click.command("fmt")
@files_argument
@click.option("--check", is_flag=True, help="Write no file. The exit code is 1 if a file is not formatted.")
@click.option("--diff", is_flag=True, help="Write no file. Print the changes.")
@console_options
def command(files: tuple[str, ...], check: bool, diff: bool, console: Console) -> Exit:
    """Format specs: their indentation, the blanks between symbols, and empty lines.

    FILE can be a directory, for all specs below it, or `-`, to format standard input and print the result. Comments,
    line breaks and aligned columns are kept.
    """
    codes = [_format(file, check, diff, console) for file in _files(files)]
    if not codes:
        console.note("there are no specs to format")
    return worst(codes)


def _files(given: tuple[str, ...]) -> Iterator[str]:
    from quorate.ci.spec_files import specs_at

    yield from [STDIN] if STDIN in given else []
    yield from specs_at([Path(file) for file in given if file != STDIN])


def _format(file: str, check: bool, diff: bool, console: Console) -> Exit:
    from quorate.formatting.formatter import formatted

    try:
        source = _read(file)
        text = formatted(source)
    except SpecError as error:
        console.diagnose(error.diagnostics)
        return Exit.USAGE
    changed = text != source.text
    if diff:
        _print_changes(source, text, console)
    elif file == STDIN and not check:
        console.exact(text)
    elif changed:
        if not check:
            _save(text, file)
        if not console.quiet:
            console.out(f"{source.name}: {'not formatted' if check else 'formatted'}")
    return Exit.VIOLATED if check and changed else Exit.OK


def _read(file: str) -> Source:
    from quorate.language.syntax.parser import MAX_BYTES, read_source, source_of

    return source_of("<stdin>", sys.stdin.buffer.read(MAX_BYTES + 1)) if file == STDIN else read_source(file)


def _save(text: str, file: str) -> None:
    """Writes a file with the line ends that it had. A symbolic link remains one."""
    from quorate.cli.output.output_files import save_text

    ends = "\r\n" if b"\r\n" in Path(file).read_bytes() else "\n"
    save_text(text.replace("\n", ends), os.path.realpath(file))


def _print_changes(source: Source, text: str, console: Console) -> None:
    tones: dict[str, Tone] = {"+": "good", "-": "bad"}
    changes = unified_diff(_lines(source.text), _lines(text), source.name, source.name, lineterm="")
    lines = [console.look.paint(line, tones.get(line[0], "plain")) for line in changes]
    if lines:
        console.out("\n".join(lines))


def _lines(text: str) -> list[str]:
    """The lines of a text, as `diff` shows them."""
    lines = text.split("\n")
    return lines[:-1] if not lines[-1] else [*lines[:-1], f"{lines[-1]}\n\\ No newline at end of file"]
