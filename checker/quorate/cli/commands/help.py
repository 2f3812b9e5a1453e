"""`quorate help`: prints the text of `--help`."""

import click

from quorate.cli.app import quorate
from quorate.cli.errors import unknown_command
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.source import SpecError


@click.command("help")
@click.argument("name", required=False, metavar="[COMMAND]")
def command(name: str | None) -> Exit:
    """Print the options of COMMAND, or list the commands."""
    Console().print_result(help_text(name))
    return Exit.OK


def help_text(name: str | None) -> str:
    """The help of a command, or of the program. Raises SpecError (Q0711)."""
    root = click.get_current_context().find_root()
    if name is None:
        return root.get_help()
    if (found := quorate.get_command(root, name)) is None:
        raise SpecError([unknown_command(name)])
    return found.context_class(found, root, name).get_help()
