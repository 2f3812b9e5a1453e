"""`quorate lint`: reports errors and warnings in specs, without exploring them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.options import color_option, quiet_option, specs_argument
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import JsonCommand, format_options, report_of

if TYPE_CHECKING:
    from quorate.cli.output.report_files import Formats


@click.command("lint", cls=JsonCommand)
@specs_argument
@format_options
@color_option
@quiet_option
def command(files: tuple[str, ...], formats: Formats, color: Literal["auto", "always", "never"], quiet: bool) -> Exit:
    """Report errors and warnings in specs, without exploring them.

    Warnings do not change the exit code.
    """
    from quorate.cli.load_specs import read

    console = Console(color, quiet)
    found = read(files)
    code = Exit.USAGE if found.errors else Exit.OK
    console.diagnose((*found.errors, *found.warnings))
    formats.write(console, report_of(found.results, found.warnings, code))
    if not (formats.fill_stdout or quiet):
        console.out(_tally(len(files), len(found.errors), len(found.warnings)))
    return code


def _tally(files: int, errors: int, warnings: int) -> str:
    def count(number: int, noun: str) -> str:
        return f"{number or 'no'} {noun}{'' if number == 1 else 's'}"

    return f"{count(files, 'file')}: {count(errors, 'error')}, {count(warnings, 'warning')}"
