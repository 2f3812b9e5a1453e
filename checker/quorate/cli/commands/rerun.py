"""`quorate rerun`: repeats a command when a file that it read is saved."""

import os
from contextlib import closing

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.support import processes


@click.command("rerun", context_settings={"ignore_unknown_options": True, "allow_interspersed_args": False})
@click.argument("arguments", nargs=-1, required=True, type=click.UNPROCESSED, metavar="COMMAND...")
def command(arguments: tuple[str, ...]) -> int:
    """Run COMMAND, such as `check lock.spec`, and again each time that you save a file that it read.

    A save cancels a run that has not ended. Press Ctrl-C to stop.
    """
    from quorate.cli.rerunning import Rerun

    if arguments[0] in ("rerun", "lsp") or "-" in arguments[1:2]:
        raise usage_error("Q0713", f"`{' '.join(arguments[:2])}` cannot be repeated", "try `quorate rerun check FILE`")
    console = Console()
    processes.adopt_orphans()
    try:
        while True:
            with closing(Rerun(arguments)) as current:
                if not current.ends_before_save():
                    current.cancel()
                elif not current.has_inputs:
                    console.note("this command has read no file, so there is nothing to wait for", "warn")
                    return current.code or Exit.OK
                else:
                    console.note(f"exit code {current.code}; waiting for a save, or Ctrl-C")
                    current.preload_imports()
                console.note(f"\n--- {os.path.relpath(current.wait_for_save())} has changed\n")
    except KeyboardInterrupt:
        return Exit.INTERRUPTED
