"""Solver processes with a time limit for each request, which also holds if the solver ignores its own limits.

A process that exceeds the limit is killed and replaced, and its request is answered `unknown`. In a browser, the solver
runs in this process, and only its own limits apply.
"""

import atexit
import json
import os
import signal
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from quorate.prove.solver.process.requests import Request, SolverAnswer
from quorate.prove.solver.profile import Profile
from quorate.support import host, processes

_PHASES = {"prove": "solver queries", "instantiate": "instantiation", "recheck": "second solver"}

_ALLOCATOR = {"MALLOC_MMAP_THRESHOLD_": str(16 << 20), "MALLOC_TRIM_THRESHOLD_": str(64 << 20)}
"""With these settings, glibc keeps the 16 MiB of a deleted context of Z3 for the next one.

To get new pages from the system takes longer than most queries of a small proof.
"""

_MAX_IDLE = 4
_idle: deque[processes.Process] = deque()
"""The processes that `close` has released. To start a new one takes longer than most proofs of small specs."""


@atexit.register
def end_idle_solvers() -> None:
    """End the processes that wait to be used again."""
    while (process := _take_idle_process()) is not None:
        processes.end(process)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_idle.clear)  # two parents would read each other's answers


def _new_process() -> processes.Process:
    """Start a solver in this package's directory, because `import z3` prefers a library in the working directory."""
    command, pipe = processes.module_command("quorate.prove.solver.process.worker"), processes.PIPE
    directory = Path(__file__).parent
    return processes.start(command, stdin=pipe, stdout=pipe, stderr=pipe, directory=directory, variables=_ALLOCATOR)


def _take_idle_process() -> processes.Process | None:
    with suppress(IndexError):
        while (process := _idle.pop()).poll() is not None:
            pass
        return process
    return None


class SolverStartError(Exception):
    """A solver process ended before it accepted a request. The message is the last line that it wrote."""

    def __str__(self) -> str:
        return f"the solver cannot be started: {super().__str__()}"


class SolverProcess:
    """A solver process, which starts with the first request. Another thread may close it at any time."""

    def __init__(self, profile: Profile | None = None) -> None:
        self.profile = profile or Profile()
        self.process: processes.Process | None = None
        self.in_process_handler: Callable[[Request], SolverAnswer] | None = None
        self.ready = False
        self.closed = False
        self.losses = 0
        """The number of processes that ended without an answer."""
        self.busy = False
        """Whether the process owes an answer. Such a process must not be used again."""
        self.lock = threading.Lock()

    def reserve_process(self) -> processes.Process | None:
        """The process, reserved for a request; None after `close`."""
        with self.lock:
            self.busy = True
            if self.process is None and not self.closed:
                idle = _take_idle_process()
                self.process = idle or _new_process()
                self.ready = idle is not None
            return self.process

    def ask(self, request: Request, seconds: float) -> SolverAnswer:
        """The answer to a request, or `unknown` if it takes longer than `seconds` of elapsed time.

        The `seconds` in the answer are the CPU time of the process. Raises SolverStartError.
        """
        if host.IN_BROWSER and not self.closed:
            return self._ask_in_process(request)
        begin, is_first = time.monotonic(), self.process is None
        process = self.reserve_process()
        if process is None:
            return _stopped_answer(0.0)
        timer = threading.Timer(seconds, process.kill)
        timer.daemon = True  # or Python waits for it at exit, when signals are held back
        try:
            timer.start()
            if not self.ready:
                self._await_start(process, begin + seconds)
            line = self._exchange_line(process, json.dumps({**request, "reset": is_first}))
        finally:
            timer.cancel()
        if not line:
            self.losses += 1
            self._release_or_end_process()
            return _stopped_answer(time.monotonic() - begin)
        answer: SolverAnswer = json.loads(line)
        self.busy = answer["answer"] == "error"  # the solver may be out of memory
        self.profile.add(_PHASES.get(request["op"], "finite scopes"), answer["seconds"])
        if "started" in answer:
            self.profile.add("start of solvers", answer["started"])
        return answer

    def _ask_in_process(self, request: Request) -> SolverAnswer:
        """The answer of a solver in this process."""
        from quorate.prove.solver.process.worker import Solvers

        self.in_process_handler = self.in_process_handler or Solvers().handle_request
        return self.in_process_handler(request)

    def _await_start(self, process: processes.Process, end: float) -> None:
        """Wait for a new process. Raises SolverStartError or MemoryError if it ends before it accepts a request."""
        assert process.stdout is not None and process.stderr is not None
        self.ready = process.stdout.readline() == processes.READY
        if self.ready or self.closed or time.monotonic() >= end:
            return
        code = process.wait()
        last = (process.stderr.read().strip().splitlines() or [f"it ended with code {code}"])[-1]
        raise MemoryError if _is_out_of_memory(code, last) else SolverStartError(last)

    def _exchange_line(self, process: processes.Process, request: str) -> str:
        """The answer of a process, as a line; empty if the process has ended."""
        assert process.stdin is not None and process.stdout is not None
        try:
            process.stdin.write(request + "\n")
            process.stdin.flush()
            return process.stdout.readline()
        except OSError:
            with suppress(OSError):
                process.stdin.close()  # or Python tries to send the request again later, and prints that error
            return ""

    def close(self) -> None:
        """Release the process, or end it if it is busy. Later requests are answered `unknown`."""
        self.closed, self.in_process_handler = True, None
        self._release_or_end_process()

    def _release_or_end_process(self) -> None:
        with self.lock:
            process, self.process = self.process, None
            if process is None:
                return
            if self.busy or len(_idle) >= _MAX_IDLE:
                processes.end(process)
            else:
                _idle.append(process)


def _is_out_of_memory(code: int, last: str) -> bool:
    """Whether a process ended because of a lack of memory.

    The system kills such a process or, if its address space is limited, it crashes.
    """
    if code == -signal.SIGKILL or last in ("MemoryError", "RuntimeError: can't start new thread"):
        return True
    if code >= 0:
        return False
    import resource  # a browser does not have it

    return resource.getrlimit(resource.RLIMIT_AS)[0] != resource.RLIM_INFINITY


def _stopped_answer(seconds: float) -> SolverAnswer:
    return {"answer": "unknown", "reason": "the solver was stopped", "seconds": seconds}
