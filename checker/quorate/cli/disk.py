"""The options of `quorate check` for a search on disk, and the command that resumes such a search."""

import functools
import shlex
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from quorate.cli import command_line
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.options import parse_duration, parse_memory
from quorate.cli.output.console import Console
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

_FLAGS = {
    "space": "--disk-space",
    "resume": "--resume",
    "interval": "--checkpoint",
    "cluster": "--cluster",
    "shards": "--shards",
}
_SHORTAGES = {"disk": ("--disk-space", " when the disk has more space"), "memory": ("--memory", " with more memory")}


def disk_options(body: Callable[..., Exit]) -> Callable[..., Exit]:
    """Adds `--disk` and the options that need it, which are passed as one argument `storage`."""

    @click.option("--disk", metavar="DIR", help="Move the states to this directory when memory runs out.")
    @click.option("--disk-space", "space", callback=parse_memory, metavar="SIZE", help="Limit for DIR, such as 500G.")
    @click.option("--resume", is_flag=True, default=None, help="Continue the search in DIR.")
    @click.option(
        "--checkpoint",
        "interval",
        callback=parse_duration,
        metavar="SECONDS",
        help="Time between checkpoints; default: 10m.",
    )
    @click.option("--cluster", metavar="ADDRESS", help="Search on a Ray cluster: HOST:PORT, auto or local.")
    @click.option(
        "--shards", type=click.IntRange(1, 1024), metavar="N", help="Processes on the cluster; default: one a machine."
    )
    @functools.wraps(body)
    def command(disk: str | None, **given: Any) -> Exit:
        own = {name: value for name in _FLAGS if (value := given.pop(name)) is not None}
        return body(storage=_storage_from_options(disk, own), **given)

    return command


def _storage_from_options(directory: str | None, given: dict[str, Any]) -> Storage | None:
    from quorate.native.disk.storage import Storage

    if directory is None:
        for name in given:
            raise usage_error(
                "Q0713", f"`{_FLAGS[name]}` needs `--disk`", "add `--disk DIR`, the directory for the states"
            )
        return None
    if not directory:
        raise usage_error("Q0714", "`--disk`: the name of the directory is empty", "name a new or empty directory")
    if "shards" in given and "cluster" not in given:
        raise usage_error("Q0713", "`--shards` needs `--cluster`", "add `--cluster local`, or remove `--shards`")
    return Storage(Path(directory), **given)


def print_resume_advice(console: Console, verdict: Verdict, storage: Storage) -> None:
    """Prints how to continue a search that ended early, also with `--quiet`."""
    if not verdict.cut:
        return
    say, census = replace(console, quiet=False).note, verdict.census
    if verdict.cut == "memory" and census.states and not census.frontier:
        say("Liveness properties are checked in memory, also with `--disk`. Use more memory or a smaller instance.")
        return
    limit, need = _SHORTAGES.get(verdict.cut, ("", ""))
    dropped = [limit] if limit else []
    if command_line.arguments_with(without=dropped) != command_line.current_arguments():
        need = f" without the limit of `{limit}`"
    words = command_line.arguments_with(*[] if storage.resume else ["--resume"], without=dropped)
    say(f"To continue{need}: quorate {shlex.join(words)}")
