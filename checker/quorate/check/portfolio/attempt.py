"""The work of a member on one question, in a child process that runs only during its turns.

The child has its own process group, which includes its compilers. It reads the question from a file, and writes pickled
messages to its output. It ends when its input is closed, so it does not outlive this process.
"""

from __future__ import annotations

import os
import pickle
import signal
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from quorate.check.portfolio.members import Question
from quorate.search.progress import Progress
from quorate.support import processes
from quorate.support.frozen import frozen
from quorate.verdict import Verdict


@frozen
class Pulse:
    """The report of a running child: the bytes that it uses, and the progress of its engine if that has begun."""

    memory: int = 0
    progress: Progress | None = None


@frozen
class NoVerdict:
    """The end of an attempt without a verdict. `error` is empty if the engine does not apply, or was stopped."""

    error: str = ""


class Attempt:
    """An attempt, which begins at once. Call `close` at the end. Raises OSError."""

    def __init__(self, question: Question) -> None:
        self.pulse = Pulse()
        self._end: Verdict | NoVerdict | None = None
        self._ended = threading.Event()
        pickled = pickle.dumps(question)
        self._scratch = tempfile.TemporaryDirectory(prefix="quorate-", ignore_cleanup_errors=True)
        file = Path(self._scratch.name) / "question"
        file.write_bytes(pickled)
        command = processes.module("quorate.check.portfolio.child", str(file))
        self._process = processes.start(command, stdin=processes.PIPE, stdout=processes.PIPE)
        threading.Thread(target=self._listen, daemon=True).start()

    def run(self, seconds: float) -> Verdict | NoVerdict | None:
        """Give it a turn of at most these seconds. The result is None if it needs more."""
        with self.running():
            self._ended.wait(seconds)
        return self._end

    @contextmanager
    def running(self) -> Iterator[None]:
        """A block in which it runs. Afterwards it is suspended."""
        try:
            processes.signal_group(self._process, signal.SIGCONT)
            yield
        finally:
            processes.signal_group(self._process, signal.SIGSTOP)

    def interrupt(self) -> None:
        """Ask it to end in its next turn, with what it has."""
        with suppress(OSError):
            os.kill(self._process.pid, signal.SIGINT)

    def close(self) -> None:
        """End the process, and free its memory and its files."""
        processes.signal_group(self._process, signal.SIGKILL)
        self._process.wait()
        assert self._process.stdin is not None
        self._process.stdin.close()
        self._scratch.cleanup()

    def _listen(self) -> None:
        assert self._process.stdout is not None
        with self._process.stdout as output, open(output.fileno(), "rb", closefd=False) as messages:
            try:
                while isinstance(message := pickle.load(messages), Pulse):
                    self.pulse = message
            except (EOFError, pickle.UnpicklingError):
                message = NoVerdict("its process ended without an answer")
        self._end = message
        self._ended.set()
