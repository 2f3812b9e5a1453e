"""Children that are forked from this process, so that they have its imports. `children.py` has their protocol."""

import os
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from multiprocessing import get_context
from multiprocessing.connection import wait

from quorate.support import machine
from quorate.support.children import Child, Pipe

_INTERRUPTS = (signal.SIGINT, signal.SIGTERM)


class ForkedChild(Child):
    """Calls `main` with its pipe and the arguments. No other thread may run, because its locks would stay locked."""

    def __init__(self, main: Callable[..., None], *arguments: object) -> None:
        context = get_context("fork")
        ours, theirs = context.Pipe(duplex=False)
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, _INTERRUPTS)  # until the child has dropped our handlers

        def run_in_child(pipe: Pipe) -> None:
            ours.close()  # or the child would wait for a reader forever, if the parent is killed
            for number in _INTERRUPTS:
                signal.signal(number, signal.SIG_DFL)
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
            machine.exclude_inherited_memory()
            main(pipe, *arguments)

        self._process = context.Process(target=run_in_child, args=(theirs,), daemon=True)
        try:
            with theirs:
                self._process.start()
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
        assert self._process.pid is not None
        super().__init__(self._process.pid, ours)

    def _kill_processes(self) -> None:
        for leader in (self.pid, *machine.descendants(self.pid)):  # solvers and engines have their own groups
            with suppress(OSError):
                os.killpg(leader, signal.SIGKILL)
        self._process.kill()

    def _wait_for_exit(self, seconds: float) -> int | None:
        self._process.join(seconds)
        return self._process.exitcode


def wait_for_messages(children: Sequence[Child], seconds: float) -> list[Child]:
    """Return the children that have a message, as soon as there is one or after these seconds."""
    ready = wait([child.pipe for child in children], seconds)
    return [child for child in children if child.pipe in ready]
