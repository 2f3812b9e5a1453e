"""Children that are forked from one server, so that Python starts only once. `children.py` has their protocol."""

from __future__ import annotations

import os
import signal
import tempfile
from collections.abc import Callable, Sequence
from contextlib import suppress
from multiprocessing.connection import Connection, wait
from multiprocessing.context import ForkServerContext, SpawnContext
from multiprocessing.process import BaseProcess

from quorate.support import machine
from quorate.support.children import Child
from quorate.support.processes import safe_paths

_LONGEST_TMPDIR = 64
"""In bytes. The fork server has a socket below this directory, and the path of a socket has at most 103 bytes."""


class ForkServer:
    """Starts children that have already imported some modules."""

    def __init__(self, modules: Sequence[str]) -> None:
        has_socket = len(os.fsencode(tempfile.gettempdir())) <= _LONGEST_TMPDIR
        self._context = ForkServerContext() if has_socket else SpawnContext()
        self._context.set_forkserver_preload(list(modules))

    def start(self, main: Callable[..., None], *arguments: object) -> Child:
        """Start a child that calls `main` with its pipe and the arguments."""
        ours, theirs = self._context.Pipe(duplex=False)
        process = self._context.Process(target=main, args=(theirs, *arguments), daemon=True)
        with theirs, safe_paths():
            process.start()
        return _ForkedChild(process, ours)


class _ForkedChild(Child):
    def __init__(self, process: BaseProcess, pipe: Connection) -> None:
        assert process.pid is not None
        super().__init__(process.pid, pipe)
        self._process = process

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
