"""`quorate init`: starts a project with the files that the manual shows."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

import click

from quorate.bundle.manual import ManualPage
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import create
from quorate.report.text.style import Cell, table

_SETTINGS = """\
# The settings of `quorate ci` and of pytest. `quorate explain ci` describes all of them.
paths = ["."]       # where the specs are
time-limit = "10m"  # for each instance, and for each proof
"""
_WORKFLOWS = {"github": ".github/workflows/specs.yml", "gitlab": ".gitlab-ci.yml"}


@click.command("init")
@click.argument("directory", type=click.Path(path_type=Path), default=".", metavar="[DIR]")
@click.option("--ci", "system", type=click.Choice(list(_WORKFLOWS)), help="Add a workflow that runs `quorate ci`.")
def command(directory: Path, system: str | None) -> Exit:
    """Start a project in DIR, by default in this directory: a small spec with a bug, and the settings.

    Files that exist are not changed.
    """
    console = Console()

    def add(name: str, text: str, remark: str) -> list[Cell]:
        if create(directory / name, text):
            return [("created", "good"), (str(directory / name), "name"), (remark, "plain")]
        return [("kept", "warn"), (str(directory / name), "name"), ("it exists already", "plain")]

    rows = [add("lock.spec", ManualPage("README.md").listing("lock.spec"), "a lock service with a bug")]
    if _pyproject_has_settings(directory):  # `quorate.toml` would hide them
        rows.append([("kept", "warn"), (str(directory / "pyproject.toml"), "name"), ("it has the settings", "plain")])
    else:
        rows.append(add("quorate.toml", _SETTINGS, "the settings of `quorate ci`"))
    if system:
        workflow = ManualPage("docs/ci.md").listing(_WORKFLOWS[system])
        rows.append(add(_WORKFLOWS[system], workflow, "put Quorate's repository and commit into the line with COMMIT"))
    steps = {
        "quorate check lock.spec": "find the bug",
        "quorate explain tutorial": "repair the lock, and prove it correct",
        "quorate examples": "list Paxos, Raft and other protocols",
    }
    next_rows: list[list[Cell]] = [[(step, "strong"), (f"# {why}", "plain")] for step, why in steps.items()]
    change = "" if directory == Path() else f"  cd {shlex.quote(str(directory))}\n"
    console.out(f"{table(rows, console.style, indent=0)}\n\nNext:\n{change}{table(next_rows, console.style)}")
    return Exit.OK


def _pyproject_has_settings(directory: Path) -> bool:
    path = directory / "pyproject.toml"
    return os.path.isfile(path) and os.access(path, os.R_OK) and b"tool.quorate" in path.read_bytes()
