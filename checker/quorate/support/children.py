"""The protocol with a child process that does one task: a job of `ci`, or an engine of the portfolio.

The child sends any number of messages, and then `Finished`. An interrupt asks it to finish early, with what it has. If
it ends without an answer, the parent receives `Finished` with a `Crash`. The child leads a process group, so Ctrl-C
reaches only the parent, and the programs that the child starts end with it.

A `ModuleChild` is a new Python. A `ForkedChild` (`forks.py`) starts faster, but only from a process without other
threads.
"""

import os
import signal
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from quorate.support import processes
from quorate.support.frozen import frozen
from quorate.support.lost_interrupts import repeat_lost_interrupts

if TYPE_CHECKING:
    from multiprocessing.connection import Connection

type Pipe = Connection

_EXIT_SECONDS = 15.0
"""The time that a process has to exit, once it is killed or has closed its pipe."""


@frozen
class Finished:
    """The last message: the answer of the task, or a `Crash`."""

    answer: Any


@frozen
class Crash:
    """The task ended without an answer. `message` is the reason."""

    message: str


# --- the parent -------------------------------------------------------------------------------------


class Child(ABC):
    """The parent's side of a running child. The parent must `kill` it unless it has finished, and close the `pipe`."""

    def __init__(self, pid: int, pipe: Pipe) -> None:
        self.pid, self.pipe = pid, pipe
        self.is_lost = False  # it has ended without a last message
        self._has_ended = False  # another process may then have its number

    def receive(self) -> object:
        """Wait for the next message."""
        try:
            return self.pipe.recv()
        except EOFError:
            reason = _describe_exit(self._wait_for_exit(_EXIT_SECONDS))
        except Exception as error:  # an incomplete message of a process that was killed
            reason = f"the answer of the process cannot be read: {error}"
        self.kill()
        self.is_lost = True
        return Finished(Crash(reason))

    def interrupt(self) -> None:
        """Ask the child to finish with a partial answer. Until it leads its group, it is not ready, and is killed."""
        if not self._has_ended:
            with suppress(OSError):
                os.kill(self.pid, signal.SIGINT if os.getpgid(self.pid) == self.pid else signal.SIGKILL)

    def signal_group(self, number: signal.Signals) -> None:
        """Send a signal to the child and the programs in its group."""
        if not self._has_ended:
            with suppress(OSError):
                os.killpg(self.pid, number)

    def kill(self) -> None:
        """End the child and all programs that it has started."""
        if not self._has_ended:
            self._kill_processes()
            self._has_ended = True
        self._wait_for_exit(_EXIT_SECONDS)

    @abstractmethod
    def _kill_processes(self) -> None: ...

    @abstractmethod
    def _wait_for_exit(self, seconds: float) -> int | None:
        """Return the exit code, or None if the child still runs after these seconds."""


class ModuleChild(Child):
    """Runs a Python module, which must `connect_to_parent`. Its input is closed when the parent ends.

    Raises OSError.
    """

    def __init__(self, module: str, *arguments: str) -> None:
        from multiprocessing.connection import Connection

        command = processes.module_command(module, *arguments)
        self.process = processes.start(command, stdin=processes.PIPE, stdout=processes.PIPE)
        assert self.process.stdout is not None
        with self.process.stdout as output:
            super().__init__(self.process.pid, Connection(os.dup(output.fileno()), writable=False))

    def send(self, request: object) -> None:
        """Send something to a child that reads the `requests_of_parent`. Raises BrokenPipeError if it has ended."""
        from multiprocessing.connection import Connection

        assert self.process.stdin is not None
        with Connection(os.dup(self.process.stdin.fileno()), readable=False) as requests:
            requests.send(request)

    def close_input(self) -> None:
        assert self.process.stdin is not None
        self.process.stdin.close()

    def _kill_processes(self) -> None:
        self.signal_group(signal.SIGKILL)
        self.close_input()

    def _wait_for_exit(self, seconds: float) -> int | None:
        processes.ends_within(self.process, seconds)
        return self.process.returncode


def _describe_exit(code: int | None) -> str:
    if code is not None and code < 0:
        cause = ", probably because memory ran out" if -code == signal.SIGKILL else ""
        return f"the process was killed by {signal.Signals(-code).name}{cause}"
    return f"the process exited with code {code} without an answer"


# --- the child --------------------------------------------------------------------------------------


def connect_to_parent() -> Pipe:
    """Return the pipe of a `ModuleChild`, which is its standard output."""
    from multiprocessing.connection import Connection

    processes.keep_children_in_group()
    return Connection(os.dup(1), readable=False)


def requests_of_parent() -> Pipe:
    """Return the pipe with what the parent of a `ModuleChild` sends."""
    from multiprocessing.connection import Connection

    return Connection(os.dup(0), writable=False)


def run_task[Answer, Other](task: Callable[[], Answer], if_interrupted: Other) -> Answer | Other | Crash:
    """Run the task of this process. It can be interrupted, and all that follows cannot."""
    processes.collect_garbage_rarely()
    repeat_lost_interrupts()
    try:
        try:
            signal.signal(signal.SIGINT, signal.default_int_handler)  # shells disable it for background jobs
            with suppress(OSError):
                os.setpgid(0, 0)  # from now on, the parent interrupts this process instead of killing it
            return task()
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
    except KeyboardInterrupt:
        return if_interrupted
    except BaseException as error:
        return _crash_from(error)


def send_answer(pipe: Pipe, answer: object) -> None:
    """Send the last message, unless the parent is gone."""
    with suppress(OSError):
        try:
            pipe.send(Finished(answer))
        except Exception as error:  # the answer cannot be pickled, so none of it is sent
            pipe.send(Finished(_crash_from(error)))


def _crash_from(error: BaseException) -> Crash:
    return Crash(f"{type(error).__name__}: {error}".rstrip(": ").partition("\n")[0])
