"""Starting and ending child processes.

The working directory may be a checkout of untrusted changes. Python adds it to the module path for `-c` and `-m`, and
some tools read files from it. So child processes are started in a way that does not load code from there.
"""

import atexit
import gc
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

type Process = subprocess.Popen[str]

PIPE, NOWHERE = subprocess.PIPE, subprocess.DEVNULL

READY = "ready\n"
"""The line that a child process writes when it accepts requests."""

_HOME = Path(__file__).resolve().parents[2]
"""The directory from which this package is imported."""

_PR_SET_CHILD_SUBREAPER = 36
_INSTALLED = ("site-packages", "dist-packages")

_started: set[Process] = set()
"""The programs that may still run. An interrupt can come before their owner is ready to end them."""

_group: int | None = 0
"""The process group of a child: 0 for a new one, or None for that of this process."""


def module_command(name: str, *arguments: str) -> list[str]:
    """The command line that runs a Python module."""
    return [sys.executable, "-m", name, *arguments]


def start(
    command: Sequence[str],
    *,
    stdin: int = NOWHERE,
    stdout: int = NOWHERE,
    stderr: int = NOWHERE,
    directory: Path | None = None,
    variables: Mapping[str, str] | None = None,
) -> Process:
    """Start a program in its own process group, which `end` kills. Raises OSError."""
    with _postpone_interrupts():
        process = subprocess.Popen(
            command, stdin=stdin, stdout=stdout, stderr=stderr, encoding="utf-8", errors="surrogateescape",
            cwd=directory, env={**os.environ, **_module_path_variables(), **(variables or {})}, process_group=_group,
        )  # fmt: skip
        _started.add(process)
    _started.difference_update([each for each in _started.copy() if each.returncode is not None])
    return process


@contextmanager
def _postpone_interrupts() -> Iterator[None]:
    """A block at whose end Ctrl-C and SIGTERM are handled. An interrupt within `Popen` would lose the new process."""
    arrived: list[int] = []

    def raise_arrived() -> None:
        for number in arrived:
            signal.raise_signal(number)

    with ExitStack() as restore:
        restore.callback(raise_arrived)
        for number in (signal.SIGINT, signal.SIGTERM) if threading.current_thread() is threading.main_thread() else ():
            if callable(handler := signal.getsignal(number)):
                restore.callback(signal.signal, number, handler)
                signal.signal(number, lambda received, _: arrived.append(received))
        yield


def running_pids() -> list[int]:
    """The numbers of the programs that `start` has started, and that are not known to have ended."""
    return [process.pid for process in _started.copy() if process.returncode is None]


@atexit.register
def end_all() -> None:
    """Kill all programs that `start` has started, and that still run."""
    for process in _started.copy():
        end(process)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_started.clear)


def ends_within(process: Process, seconds: float | None) -> bool:
    """Wait for a program, and return whether it has ended. None means no limit."""
    with suppress(subprocess.TimeoutExpired):
        process.wait(seconds)
    return process.returncode is not None


def end(process: Process) -> None:
    """Kill a program and all processes that it has started, if it is still running."""
    if process.poll() is None:
        with suppress(OSError):
            os.killpg(process.pid, signal.SIGKILL)
        process.kill()  # it may have no group of its own
        process.wait()


def signal_group(process: Process, number: signal.Signals) -> None:
    """Send a signal to a program and all processes that it has started, if it has a group of its own."""
    if process.returncode is None:  # afterwards, another process may have its number
        with suppress(OSError):
            os.killpg(process.pid, number)


@contextmanager
def suspend(process: Process) -> Iterator[None]:
    """A block in which a program does not run."""
    try:
        signal_group(process, signal.SIGSTOP)
        yield
    finally:
        signal_group(process, signal.SIGCONT)


def keep_children_in_group() -> None:
    """Start all further programs in the group of this process, whose parent suspends and ends the whole group."""
    global _group
    _group = None


def adopt_orphans() -> None:
    """On Linux, a process whose parent ends stays a descendant of this one."""
    if sys.platform == "linux":
        import ctypes

        ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def end_descendants(spared: Collection[int]) -> None:
    """Kill all others, whoever has started them, and wait for their end."""
    from quorate.support.machine import descendants

    while found := [x for x in descendants(os.getpid()) if not any(x == y or x in descendants(y) for y in spared)]:
        for each in found:
            with suppress(OSError):
                os.kill(each, signal.SIGKILL)
        for each in found:
            with suppress(ChildProcessError):
                os.waitpid(each, 0)


def run(
    command: Sequence[str], *, directory: Path | None = None, seconds: float | None = None
) -> subprocess.CompletedProcess[str]:
    """Run a program and wait for it. If the call fails, all its processes are killed.

    Raises OSError, or TimeoutError if it takes longer than `seconds`.
    """
    process = start(command, stdout=PIPE, stderr=PIPE, directory=directory)
    try:
        out, err = process.communicate(timeout=seconds)
    except subprocess.TimeoutExpired:
        end(process)
        raise TimeoutError(f"{command[0]} took more than {seconds:g} s") from None
    except BaseException:
        end(process)
        raise
    return subprocess.CompletedProcess(command, process.returncode, out, err)


@contextmanager
def environment(variables: Mapping[str, str]) -> Iterator[None]:
    """Set environment variables in this context."""
    before = {name: os.environ[name] for name in variables if name in os.environ}
    os.environ.update(variables)
    try:
        yield
    finally:
        for name in variables:
            os.environ.pop(name, None)
        os.environ.update(before)


def collect_garbage_rarely() -> None:
    """Call this when a process starts. Terms and states have no cycles, so frequent collections find nothing."""
    gc.freeze()
    gc.set_threshold(200_000)


def ignore_working_directory() -> None:
    """Remove the working directory from the module path, unless this package is in it."""
    sys.path[:] = [place for place in sys.path if not _is_working_directory(place)]


def _module_path_variables() -> dict[str, str]:
    """Environment variables that set Python's module path: it includes this package, but not the working directory."""
    places = [
        os.path.abspath(place)  # the child may have another working directory
        for place in os.environ.get("PYTHONPATH", "").split(os.pathsep)
        if place and not _is_working_directory(place)
    ]
    if _HOME.name not in _INSTALLED:  # such a directory may contain modules that shadow the standard library
        places.insert(0, str(_HOME))
    return {"PYTHONSAFEPATH": "1", "PYTHONPATH": os.pathsep.join(places)}


def _is_working_directory(place: str) -> bool:
    """Whether an entry of the module path is the working directory, and does not contain this package."""
    try:
        return os.path.samefile(place or ".", ".") and not os.path.samefile(_HOME, ".")
    except OSError:
        return not place
