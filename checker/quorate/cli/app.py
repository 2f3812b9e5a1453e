"""The command group, with a one-line help text for each subcommand, so that `--help` does not import them."""

from __future__ import annotations

import importlib
import os

import click

from quorate.cli.exit_codes import Exit
from quorate.source import Diagnostic, SpecError
from quorate.support.version import __version__

VERBS = {
    "init": "Start a project, with a small spec and settings.",
    "examples": "List the example specs, or copy one.",
    "check": "Explore every reachable state of a spec's instances.",
    "hunt": "Search for deep bugs in instances that are too large to explore.",
    "simulate": "Take random walks through a spec's instances.",
    "explore": "Take steps by hand, and see why others are disabled.",
    "prove": "Prove a spec for all sizes.",
    "infer": "Find the lemmas that a proof needs.",
    "conform": "Check whether a recorded run is a behaviour of a spec.",
    "ci": "Check all specs of a project, for CI.",
    "generate": "Generate test scenarios for an implementation.",
    "export": "Translate a spec to TLA+.",
    "history": "Check the consistency of operations recorded by clients.",
    "lint": "Report errors and warnings in specs, without exploring them.",
    "fmt": "Format specs: indentation, spacing and empty lines.",
    "lsp": "Run the language server, for editors.",
    "parse": "Print the outline of specs.",
    "show": "Print a saved verdict or trace again.",
    "explain": "Explain an error code, or print a page of the manual.",
}
_EDITING = ("lint", "fmt", "lsp", "parse")


class Verbs(click.Group):
    """A command group that imports the module of a subcommand when it is used."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(VERBS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in VERBS:
            return None
        module = f"editing.{cmd_name}" if cmd_name in _EDITING else cmd_name
        command = importlib.import_module(f"quorate.cli.commands.{module}").command
        assert isinstance(command, click.Command)
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Commands"):
            formatter.write_dl(list(VERBS.items()))


@click.group(
    cls=Verbs,
    invoke_without_command=True,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
    epilog="""\b
    The manual: quorate explain list
    Exit codes: quorate explain exit-codes
    Shell completion: eval "$(_QUORATE_COMPLETE=bash_source quorate)"
    """,
)
@click.version_option(__version__, message="quorate %(version)s", help="Print the version.")
@click.option("--debug", is_flag=True, expose_value=False, help="Show the details of internal errors.")
@click.pass_context
def quorate(ctx: click.Context) -> None:
    """A specification language and model checker for distributed protocols."""
    try:
        os.getcwd()
    except FileNotFoundError:
        hint = "change to another directory"
        raise SpecError([Diagnostic("Q0705", "the working directory was deleted", hint=hint)]) from None
    if ctx.invoked_subcommand is None:
        click.echo(ctx.get_help(), err=True)
        ctx.exit(Exit.USAGE)
