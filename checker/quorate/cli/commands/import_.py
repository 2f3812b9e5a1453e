"""`quorate import`: translates a TLA+ module to a spec."""

import os
import re
from dataclasses import replace
from pathlib import Path

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.next_command import NextCommand
from quorate.cli.options import console_options, module_options, set_option
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import create_new_file
from quorate.tla.request import ForImport


@click.command("import")
@click.argument("module", type=click.Path(), metavar="MODULE")
@click.option("-o", "--out", type=click.Path(), metavar="FILE", help="Output file; - is stdout. Default: NAME.spec.")
@module_options
@set_option("Set a size or constant, as a configuration writes it; repeatable.")
@click.option("--unbounded", is_flag=True, help="Give numbers and lengths no guessed ranges, for a proof.")
@console_options
def command(
    module: str,
    out: str | None,
    configs: tuple[str, ...],
    libraries: tuple[str, ...],
    without: tuple[str, ...],
    retranslate: bool,
    overrides: dict[str, str],
    unbounded: bool,
    console: Console,
) -> Exit:
    """Translate the TLA+ MODULE and its TLC configuration to a spec.

    The spec is compared with the module in its first states and on random runs. An existing file is not overwritten.
    To check a module without keeping a spec, give it to `quorate check`.
    """
    from quorate.ci.models import chosen_requests
    from quorate.cli.output.progress import SearchProgress
    from quorate.tla.importing.importer import Import
    from quorate.tla.request import ModuleOptions

    requests, warnings = chosen_requests(
        module, ModuleOptions(configs, libraries, without, overrides=overrides, retranslate=retranslate)
    )
    console.diagnose(warnings)
    request, *others = requests
    if others:
        names = ", ".join(f"`{each.config_path}`" for each in requests)
        raise usage_error("Q0713", f"a spec is written for one configuration, got {names}", "name one with `--config`")
    path = Path(out or _spec_file_name(request.config_path.stem))
    taken = usage_error(
        "Q0724", f"`{path}` exists, so nothing was written", "delete it, or name another file with `--out`"
    )
    if out != "-" and os.path.lexists(path):
        raise taken
    with SearchProgress(console, module):
        found = Import(replace(request, purpose=ForImport(unbounded)))
    console.diagnose(found.warnings)
    text = found.loaded.spec.source.text
    if out == "-":
        console.print_document(text.removesuffix("\n"))
        return Exit.OK
    if not create_new_file(path, text):
        raise taken
    console.print_result(f"created {path}")
    console.note(str(NextCommand("explore its states", ["check", str(path)])))
    return Exit.OK


def _spec_file_name(stem: str) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_", stem).lower() + ".spec"
