"""`quorate lsp`: runs the language server."""

import click

from quorate.cli.errors import usage_error
from quorate.support.host import install_command
from quorate.support.version import __version__


@click.command("lsp")
@click.option("--stdio", is_flag=True, expose_value=False, help="Has no effect. Some editors pass this option.")
def command() -> int:
    """Run the language server on standard input and output.

    An editor starts this command. It reports errors as you type, finds and renames names, and checks and proves specs.
    It needs the extra `lsp`. `quorate explain editors` has the settings for each editor.
    """
    try:
        from quorate.lsp.server import serve
    except ModuleNotFoundError as error:
        if (error.name or "").partition(".")[0] not in ("pygls", "lsprotocol"):
            raise
        hint = f"install it in the environment of Quorate: `{install_command('pygls>=3,<4')}`"
        raise usage_error("Q0730", "the language server needs the package `pygls`", hint) from None
    return 0 if serve(__version__) else 1  # the protocol defines these exit codes
