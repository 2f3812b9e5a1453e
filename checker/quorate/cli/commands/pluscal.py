"""`quorate pluscal`: writes the translation of an algorithm into its module."""

import os
from itertools import count
from pathlib import Path

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.next_command import recommend_page
from quorate.cli.options import console_options
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_bytes
from quorate.source import Diagnostic, SpecError, printable
from quorate.support.checksums import is_as_written


@click.command("pluscal")
@click.argument("files", nargs=-1, required=True, type=click.Path(), metavar="FILE...")
@click.option("-nocfg", is_flag=True, hidden=True, expose_value=False)  # for scripts; no configuration is ever written
@console_options
def command(files: tuple[str, ...], console: Console) -> Exit:
    """Translate the PlusCal in each FILE, and write the result between its BEGIN and END TRANSLATION lines.

    The rest of the file stays as it is, and so does a translation that already agrees with its algorithm. If text is
    replaced that this command has not written, the earlier file is kept as NAME.old, or as NAME.2.old and so on. Other
    commands do not need this: they translate a module without a translation in memory.
    """
    errors = list[Diagnostic]()
    for file in files:
        try:
            outcome = translate_file(file)
        except SpecError as error:
            console.diagnose(error.diagnostics)
            errors += error.diagnostics
        else:
            if not console.quiet:
                console.print_result(f"{printable(file)}: {outcome}")
    recommend_page(console, errors)
    return Exit.USAGE if errors else Exit.OK


def translate_file(file: str) -> str:
    """Update the translation in a file, and return what to say about it. Raises SpecError."""
    from quorate.cli.output.spec_files import apply_changes, require_editable
    from quorate.tla.loading import allow_deep_calls
    from quorate.tla.pluscal.updating import update_translation
    from quorate.tla.read.lexical import read_source

    if not os.path.exists(file) and os.path.isfile(f"{file}.tla"):  # as for `pcal`
        file += ".tla"
    source = read_source(file)
    with allow_deep_calls(file):
        changes, renamings = update_translation(source)
    if not changes:
        return "the translation is current"
    require_editable(file)
    before = Path(file).read_bytes()
    if read_source(file).text != source.text:
        raise usage_error("Q0715", f"`{file}` is not written, because it has just changed", "run the command again")
    outcome = "translated"
    replaced = "".join(f"{line}\n" for each in changes for line in source.lines[each.line - 1 : each.end_line - 1])
    if replaced.strip() and not is_as_written(replaced):
        save_bytes(before, backup := _backup_name(file))
        outcome += f"; the earlier file is kept as {printable(backup)}"
    save_bytes(apply_changes(before, changes), os.path.realpath(file))
    return outcome + "".join(f"; the {renaming.description}" for renaming in renamings)


def _backup_name(file: str) -> str:
    """Return `NAME.old`, or `NAME.2.old` and so on if that is taken. An earlier copy can be the last of its text."""
    stem = file.removesuffix(".tla")
    names = (f"{stem}.old" if number == 1 else f"{stem}.{number}.old" for number in count(1))
    return next(name for name in names if not os.path.lexists(name))
