"""`quorate fmt`: formats specs."""

import codecs
import os
from collections.abc import Iterator
from difflib import unified_diff
from pathlib import Path

import click

from quorate.cli import command_line
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, worst_exit_code
from quorate.cli.next_command import NextCommand, recommend_page
from quorate.cli.options import console_options, only_specs_option, specs_by_default
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_bytes
from quorate.files import STANDARD_INPUT, compression_of, line_end_of, pipe_hint
from quorate.report.text.style import Tone
from quorate.source import Diagnostic, Source, SpecError


@click.command("fmt")
@click.argument("files", nargs=-1, type=click.Path(), callback=specs_by_default, metavar="[FILE]...")
@click.option("--check", is_flag=True, help="Write no file. The exit code is 1 if a file is not formatted.")
@click.option("--diff", is_flag=True, help="Write no file. Print the changes.")
@only_specs_option
@console_options
def command(files: tuple[str, ...], check: bool, diff: bool, only_specs: bool, console: Console) -> Exit:
    """Format specs: their indentation, the blanks between symbols, and empty lines.

    FILE can be a directory, for all specs below it, or `-`, to format standard input and print the result. The default
    is the specs in this directory. Comments, line breaks and aligned columns are kept. Tabs and no-break spaces become
    spaces.
    """
    codes, errors = list[Exit](), list[Diagnostic]()
    for file in _files_to_format(files, only_specs):
        code, found = _format_file(file, check, diff, console)
        codes.append(code)
        errors += found
    if not codes and only_specs:
        return Exit.OK
    if not codes:
        console.note("there are no specs to format")
        console.note(str(NextCommand("write a first one", ["init"])))
    elif worst_exit_code(codes) is Exit.VIOLATED and STANDARD_INPUT not in files:
        words = [word for word in command_line.current_arguments() if word not in ("--check", "--diff")]
        console.note(str(NextCommand("format the files", words)))
    recommend_page(console, errors)
    return worst_exit_code(codes)


def _files_to_format(given: tuple[str, ...], only_specs: bool) -> Iterator[str]:
    from quorate.ci.spec_files import specs_at, without_non_specs

    given = without_non_specs(given) if only_specs else given
    yield from [STANDARD_INPUT] if STANDARD_INPUT in given else []
    yield from specs_at([Path(file) for file in given if file != STANDARD_INPUT])


def _format_file(file: str, check: bool, diff: bool, console: Console) -> tuple[Exit, tuple[Diagnostic, ...]]:
    from quorate.formatting.formatter import format_source
    from quorate.language.syntax.parser import read_source

    try:
        source = read_source(file)
        text = format_source(source)
    except SpecError as error:
        console.diagnose(error.diagnostics)
        return Exit.USAGE, tuple(error.diagnostics)
    changed = text != source.text
    if diff:
        _print_changes(source, text, console)
    elif file == STANDARD_INPUT and not check:
        console.print_verbatim(text)
    elif changed:
        if not check:
            _save_formatted(text, file)
        if not console.quiet:
            console.print_result(f"{source.name}: {'not formatted' if check else 'formatted'}")
    return Exit.VIOLATED if check and changed else Exit.OK, ()


def _save_formatted(text: str, file: str) -> None:
    """Writes a file with the byte order mark and the line ends that it had. A symbolic link remains one."""
    before = Path(file).read_bytes()
    if method := compression_of(before):
        raise usage_error("Q0715", f"`{file}` cannot be written: it is compressed", pipe_hint(method, file))
    mark = codecs.BOM_UTF8 if before.startswith(codecs.BOM_UTF8) else b""
    save_bytes(mark + text.replace("\n", line_end_of(before)).encode(), os.path.realpath(file))


def _print_changes(source: Source, text: str, console: Console) -> None:
    tones: dict[str, Tone] = {"+": "good", "-": "bad"}
    changes = unified_diff(_diff_lines(source.text), _diff_lines(text), source.name, source.name, lineterm="")
    lines = [console.style.paint(line, tones.get(line[0], "plain")) for line in changes]
    if lines:
        console.print_result("\n".join(lines))


def _diff_lines(text: str) -> list[str]:
    """The lines of a text, as `diff` shows them."""
    lines = text.split("\n")
    return lines[:-1] if not lines[-1] else [*lines[:-1], f"{lines[-1]}\n\\ No newline at end of file"]
