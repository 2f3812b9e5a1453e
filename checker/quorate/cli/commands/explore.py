"""`quorate explore`: takes steps of an instance by hand. The commands are in `explore_commands`."""

import io
import sys
from collections.abc import Iterator
from itertools import islice
from typing import TYPE_CHECKING

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.options import (
    console_options,
    invariant_option,
    max_states_option,
    module_options,
    set_option,
    watch_option,
)
from quorate.cli.output.console import Console
from quorate.cli.steering import check_run_option, run_option
from quorate.source import SpecError, printable

if TYPE_CHECKING:
    from quorate.cli.explore_commands import Commands


@click.command("explore")
@click.argument("spec", type=click.Path(), metavar="SPEC")
@click.option("-i", "--instance", metavar="NAME", help="Use this instance; default: the first.")
@set_option("Set a size, constant or limit; repeatable.")
@click.option(
    "--from", "saved", type=click.Path(), metavar="FILE.json", help="Begin at the end of a counterexample saved there."
)
@run_option
@max_states_option(
    "The number of states after which `until` gives up; default: 10 million, or 100,000 without a C compiler.",
)
@invariant_option
@watch_option
@module_options
@console_options
def command(
    console: Console,
    spec: str,
    instance: str | None,
    overrides: dict[str, str],
    saved: str | None,
    about: str | None,
    states: int | None,
    invariants: tuple[str, ...],
    watches: tuple[str, ...],
    configs: tuple[str, ...],
    libraries: tuple[str, ...],
    without: tuple[str, ...],
    retranslate: bool,
) -> Exit:
    """Take steps of an instance by hand, and see why other steps are disabled.

    Type `help` for the commands. They can also come from a pipe; then the first wrong command ends the exploration with
    exit code 2. SPEC can also be a TLA+ module.
    """
    from quorate.check.steering.saved_runs import read_run
    from quorate.cli.explore_commands import Commands, SessionSetup
    from quorate.cli.load_specs import require_module
    from quorate.tla.request import ModuleOptions

    check_run_option(saved, about)
    run = None if saved is None else read_run(saved, about, [instance] if instance else [])
    require_module(choice := ModuleOptions(configs, libraries, without, retranslate=retranslate), [spec])
    commands = Commands(console, SessionSetup(spec, instance, overrides, states, run, invariants, watches, choice))
    try:
        if not sys.stdin.isatty():
            return _run_script(commands)
        console.print_result(commands.greeting_text())
        return _run_interactive(commands)
    finally:
        commands.session.close()


def _run_script(commands: Commands) -> Exit:
    """Runs the commands of a pipe or file. Raises SpecError at the first wrong one."""
    if isinstance(sys.stdin, io.TextIOWrapper):
        sys.stdin.reconfigure(errors="replace")
    for line in sys.stdin:
        if not commands.run(_clean_line(line)):
            break
    return Exit.OK


def _run_interactive(commands: Commands) -> Exit:
    """Runs the commands that a user types. Errors and interrupts end only the command."""
    for line in _prompt_lines(commands):
        try:
            if not commands.run(_clean_line(line) or "steps"):
                break
        except SpecError as error:
            commands.console.diagnose(error.diagnostics)
        except KeyboardInterrupt as reason:
            commands.console.note(str(reason) or "interrupted")
    return Exit.OK


def _prompt_lines(commands: Commands) -> Iterator[str]:
    """The lines that a user types, with history and completion if the system supports them."""
    try:
        import readline
    except ImportError:
        pass
    else:
        readline.set_completer(lambda text, i: next(islice(commands.completions(text), i, None), None))
        readline.set_completer_delims(" ()[]{}<>=!,:.+-*|")
        readline.parse_and_bind("bind ^I rl_complete" if readline.backend == "editline" else "tab: complete")
    while True:
        try:
            yield input(f"[{commands.session.position}] ")
        except KeyboardInterrupt:
            commands.console.print_result("")
        except EOFError:
            commands.console.print_result("")
            return


def _clean_line(line: str) -> str:
    """The line without surrounding blanks, comments of a whole line, and control characters."""
    text = printable(line.expandtabs(1).strip())
    return "" if text.startswith("#") else text
