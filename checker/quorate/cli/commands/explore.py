"""`quorate explore`: takes steps of an instance by hand. The commands are in `explore_commands`."""

from __future__ import annotations

import io
import sys
from collections.abc import Iterator
from itertools import islice
from typing import TYPE_CHECKING

import click

from quorate.cli.errors import usage
from quorate.cli.exit_codes import Exit
from quorate.cli.options import console_options, set_option
from quorate.cli.output.console import Console
from quorate.source import SpecError, printable

if TYPE_CHECKING:
    from quorate.cli.explore_commands import Commands
    from quorate.verdict import Trace, Verdict


@click.command("explore")
@click.argument("spec", type=click.Path(), metavar="SPEC")
@click.option("-i", "--instance", metavar="NAME", help="Use this instance; default: the first.")
@set_option("Set a size, constant or limit; repeatable.")
@click.option(
    "--from", "saved", type=click.Path(), metavar="FILE.json", help="Begin at the end of a counterexample saved there."
)
@click.option(
    "--states",
    type=click.IntRange(1),
    default=100_000,
    show_default=True,
    metavar="N",
    help="The number of states after which `until` gives up.",
)
@console_options
def command(
    console: Console, spec: str, instance: str | None, overrides: dict[str, str], saved: str | None, states: int
) -> Exit:
    """Take steps of an instance by hand, and see why other steps are disabled.

    Type `help` for the commands. They can also come from a pipe; then the first wrong command ends the exploration with
    exit code 2.
    """
    from quorate.cli.explore_commands import Commands, Setup

    trace, verdict = _counterexample(saved) if saved is not None else (None, None)
    commands = Commands(console, Setup(spec, instance, overrides, states, verdict), trace)
    if not sys.stdin.isatty():
        return _script(commands)
    console.out(commands.greeting())
    return _dialogue(commands)


def _counterexample(file: str) -> tuple[Trace, Verdict | None]:
    """The first counterexample in a file, or else the first witness, and the verdict that contains it."""
    from quorate.cli.commands.show import saved_results
    from quorate.verdict import Trace

    found = saved_results(file)
    if isinstance(found, Trace):
        return found, None
    violated = [(p.trace, verdict) for verdict in found for p in verdict.violations if p.trace is not None]
    reached = [(p.trace, verdict) for verdict in found for p in verdict.properties if p.trace is not None]
    for first in violated + reached:
        return first
    raise usage("Q0717", f"`{file}` does not contain a counterexample", "save one with `quorate check --json=FILE`")


def _script(commands: Commands) -> Exit:
    """Runs the commands of a pipe or file. Raises SpecError at the first wrong one."""
    if isinstance(sys.stdin, io.TextIOWrapper):
        sys.stdin.reconfigure(errors="replace")
    for line in sys.stdin:
        if not commands.run(_cleaned(line)):
            break
    return Exit.OK


def _dialogue(commands: Commands) -> Exit:
    """Runs the commands that a user types. Errors and interrupts end only the command."""
    for line in _typed(commands):
        try:
            if not commands.run(_cleaned(line) or "steps"):
                break
        except SpecError as error:
            commands.console.diagnose(error.diagnostics)
        except KeyboardInterrupt as reason:
            commands.console.note(str(reason) or "interrupted")
    return Exit.OK


def _typed(commands: Commands) -> Iterator[str]:
    """The lines that a user types, with history and completion if the system supports them."""
    try:
        import readline
    except ImportError:
        pass
    else:
        readline.set_completer(lambda text, i: next(islice(commands.completions(text), i, None), None))
        readline.set_completer_delims(" ()[]{}<>=!,:.+-*|")
        readline.parse_and_bind("tab: complete")
    while True:
        try:
            yield input(f"[{commands.session.position}] ")
        except KeyboardInterrupt:
            commands.console.out("")
        except EOFError:
            commands.console.out("")
            return


def _cleaned(line: str) -> str:
    """The line without surrounding blanks, comments of a whole line, and control characters."""
    text = printable(line.expandtabs(1).strip())
    return "" if text.startswith("#") else text
