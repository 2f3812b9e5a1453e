"""CPU time, elapsed time and peak memory of child processes, and medians of several runs."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory, TemporaryFile
from typing import NamedTuple

import click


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


class Capped(NamedTuple):
    """The output, CPU seconds and exit code of a program. The seconds are above the cap if it was killed."""

    output: str
    cpu: float
    code: int


def run_capped(command: Sequence[str], cap: float) -> Capped:
    """Run a program, and kill it when it and its descendants have used `cap` CPU seconds together."""
    with TemporaryFile("w+", encoding="utf-8") as output:
        child = subprocess.Popen(command, stdout=output, stderr=output, start_new_session=True)
        seconds = 0.0
        try:
            while not os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) and seconds <= cap:
                time.sleep(0.2)
                seconds = max(seconds, _cpu_seconds(child.pid))
        finally:
            os.killpg(child.pid, signal.SIGKILL)
            child.wait()
        output.seek(0)
        return Capped(output.read(), seconds, child.returncode)


def _cpu_seconds(pid: int) -> float:
    """Return those of a process and all its descendants, on Linux."""
    try:
        ticks = sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]))
        children = [x for each in Path(f"/proc/{pid}/task").glob("*/children") for x in each.read_text().split()]
    except OSError:  # it has ended
        return 0.0
    return ticks / os.sysconf("SC_CLK_TCK") + sum(_cpu_seconds(int(each)) for each in children)


def python(checkout: Path, cache: Path | str | None = None) -> list[str]:
    """The command that starts Python with the Quorate of a checkout, and with a cache directory."""
    variables = [f"PYTHONPATH={package(checkout).parent}", *([f"QUORATE_CACHE={cache}"] if cache else [])]
    return ["env", *variables, sys.executable]


def installed_quorate(cache: Path | str) -> list[str]:
    """The command of the Quorate of this Python. With an empty cache, an editable one compiles its evaluators."""
    return ["env", f"QUORATE_CACHE={cache}", sys.executable, "-m", "quorate"]


def first_run(arguments: Sequence[str], cwd: Path | None = None, codes: Sequence[int] = (0,)) -> Finished:
    """Run the installed Quorate with an empty cache."""
    with TemporaryDirectory() as cache:
        return run([*installed_quorate(cache), *arguments], cwd, codes)


def package(checkout: Path) -> Path:
    """The directory of Quorate's package. In early versions, it was `checker` itself."""
    current = checkout / "checker" / "quorate"
    return current if current.is_dir() else current.parent


def baseline_option[F: Callable[..., object]](
    text: str = "Another checkout of Quorate to compare with.", default: Path | None = None
) -> Callable[[F], F]:
    """The option `--baseline`, which names a checkout."""
    checkout = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)
    return click.option("--baseline", type=checkout, default=default, help=text)


def jars_option[F: Callable[..., object]](*, required: bool) -> Callable[[F], F]:
    """The option `--tlc`. Its parameter is `jars`."""
    file = click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path)
    return click.option("--tlc", "jars", type=file, multiple=True, required=required, help="A JAR for TLC; repeatable.")


def time_limit[F: Callable[..., object]](default: float) -> Callable[[F], F]:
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
