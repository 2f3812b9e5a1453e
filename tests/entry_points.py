"""Runs one project through a command, `quorate ci` and pytest, with the default settings of a user."""

import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from tests.ci.projects import Project, Ran

WAYS = ("command", "ci", "pytest")


def write_project(root: Path, files: Mapping[str, str]) -> Path:
    for name, text in files.items():
        Project(root).write(name, text)
    return root


def run_through(way: str, root: Path, *command: str, **variables: str) -> Ran:
    """Run `quorate` with the `command`, or `ci` or pytest, in `root`. Compiled code comes from the shared cache."""
    arguments = {
        "command": ["quorate", *command],
        "ci": ["quorate", "ci", "--no-cache"],
        "pytest": ["pytest", "-q", "--no-spec-cache", "-p", "no:cacheprovider", "--rootdir", "."],
    }[way]
    inherited = {key: value for key, value in os.environ.items() if not key.startswith(("GITHUB_", "PYTEST_"))}
    inherited.pop("QUORATE_LOOK", None)
    environment = {**inherited, "COLUMNS": "160", "NO_COLOR": "1", **variables}
    ran = subprocess.run(
        [sys.executable, "-m", *arguments], cwd=root, env=environment, capture_output=True, text=True, timeout=600
    )
    return Ran(ran.returncode, ran.stdout, ran.stderr)


def exit_code(way: str, code_of_command: int) -> int:
    """Return the exit code that is expected of a way. pytest has only one code for all failures."""
    return min(code_of_command, 1) if way == "pytest" else code_of_command
