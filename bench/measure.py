"""CPU time, elapsed time and peak memory of child processes, and medians of several runs."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import TypeVar

import click

_F = TypeVar("_F", bound=Callable[..., object])


class Failed(Exception):
    """A tool is missing or had an unexpected result. The message is the reason."""


@dataclass(frozen=True)
class Finished:
    """A successful child process: output, CPU seconds (user and system), wall seconds, peak bytes, and exit code."""

    output: str
    cpu: float
    wall: float
    memory: int
    code: int


@dataclass(frozen=True)
class Sample:
    """The result and cost of one exhaustive search. `memory`: bytes for all states; `compile`: wall seconds."""

    states: int
    transitions: int
    cpu: float
    wall: float
    memory: int
    compile: float


def run(command: Sequence[str], cwd: Path | None = None, codes: Sequence[int] = (0,)) -> Finished:
    """Run a program until it ends. Raises Failed if it cannot be run or its exit code is not in `codes`."""
    start = time.perf_counter()
    try:
        child = subprocess.Popen(command, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    except OSError as error:
        raise Failed(f"`{command[0]}` cannot be run: {error.strerror}") from None
    assert child.stdout is not None
    with child.stdout:
        output = child.stdout.read()
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    wall = time.perf_counter() - start
    if child.returncode not in codes:
        raise Failed(f"`{command[0]}` ended with code {child.returncode}: {output.strip()[-200:]}")
    return Finished(output, usage.ru_utime + usage.ru_stime, wall, usage.ru_maxrss * 1024, child.returncode)


def python(checkout: Path, cache: Path | str | None = None) -> list[str]:
    """The command that starts Python with the Quorate of a checkout, and with a cache directory."""
    variables = [f"PYTHONPATH={package(checkout).parent}", *([f"QUORATE_CACHE={cache}"] if cache else [])]
    return ["env", *variables, sys.executable]


def first_run(arguments: Sequence[str], cwd: Path | None = None, codes: Sequence[int] = (0,)) -> Finished:
    """Run the Quorate of this Python with an empty cache. An editable installation then compiles its evaluators."""
    with TemporaryDirectory() as cache:
        return run(["env", f"QUORATE_CACHE={cache}", sys.executable, "-m", "quorate", *arguments], cwd, codes)


def package(checkout: Path) -> Path:
    """The directory of Quorate's package. In early versions, it was `checker` itself."""
    current = checkout / "checker" / "quorate"
    return current if current.is_dir() else current.parent


def baseline_option(
    text: str = "Another checkout of Quorate to compare with.", default: Path | None = None
) -> Callable[[_F], _F]:
    """The option `--baseline`, which names a checkout."""
    checkout = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)
    return click.option("--baseline", type=checkout, default=default, help=text)


def jars_option(*, required: bool) -> Callable[[_F], _F]:
    """The option `--tlc`. Its parameter is `jars`."""
    file = click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path)
    return click.option("--tlc", "jars", type=file, multiple=True, required=required, help="A JAR for TLC; repeatable.")


def time_limit(default: float) -> Callable[[_F], _F]:
    """The option for the time after which a case counts as failed. Its parameter is `limit`."""
    positive, text = click.FloatRange(0, min_open=True), "Seconds for each case."
    return click.option("--time-limit", "limit", type=positive, default=default, show_default=True, help=text)


def medians(samples: Sequence[Sample]) -> Sample:
    """The median of each time and of the memory. The numbers of states and transitions must be equal in all samples."""

    def middle(quantity: Callable[[Sample], float]) -> float:
        return median(map(quantity, samples))

    first = samples[0]
    assert all((s.states, s.transitions) == (first.states, first.transitions) for s in samples)
    return Sample(
        first.states,
        first.transitions,
        middle(lambda s: s.cpu),
        middle(lambda s: s.wall),
        int(middle(lambda s: s.memory)),
        middle(lambda s: s.compile),
    )
