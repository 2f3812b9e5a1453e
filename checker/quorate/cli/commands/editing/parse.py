"""`quorate parse`: the former spelling of `quorate lint --outline`, which reports no warnings."""

from __future__ import annotations

from typing import Literal

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import read_specs
from quorate.cli.options import color_option, specs_argument
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document
from quorate.cli.output.report_files import JsonCommand, json_option


@click.command("parse", cls=JsonCommand)
@specs_argument
@json_option
@color_option
def command(files: tuple[str, ...], json_target: str | None, color: Literal["auto", "always", "never"]) -> Exit:
    """Print the outline of specs: all declarations with their types."""
    from quorate.cli.output.outline import outline_document, outline_text

    console = Console(color)
    found = read_specs(files)
    console.diagnose(found.errors)
    code = Exit.USAGE if found.errors else Exit.OK
    if json_target is not None:
        save_document(outline_document(found, found.errors, code), json_target, console)
    if json_target != "-" and found.loaded:
        console.print_result("\n\n".join(outline_text(loaded.written, console.style) for _, loaded in found.loaded))
    return code
