"""Three processes that use the library's own TCP transport, with stalls and kills."""

import json
import select
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from itertools import count
from pathlib import Path
from typing import Any

from case_studies.pysyncobj.node import NAMES

TIMEOUT = 400.0
"""Seconds for the whole run, which needs about fifteen."""


class Processes:
    """The servers. Each wait raises TimeoutError when the time for the run is over."""

    def __init__(self, directory: Path, corrected: bool) -> None:
        version = "corrected" if corrected else "released"
        self._command = [sys.executable, "-m", "case_studies.pysyncobj.node", str(directory.resolve()), version]
        self._deadline = time.monotonic() + TIMEOUT
        self._cleanup = ExitStack()
        self._ports = [self._reserve_port() for _ in NAMES]
        self._numbers = count(1)
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.shortened = False

    def _reserve_port(self) -> str:
        """A free port. On Linux it stays bound, so that no other program gets it while its server is down."""
        holder = self._cleanup.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        port = str(holder.getsockname()[1])
        if sys.platform != "linux":
            holder.close()
        return port

    def start(self, name: str) -> None:
        command, root = [*self._command, name, *self._ports], Path(__file__).parents[2]
        process = subprocess.Popen(command, cwd=root, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.running[name] = self._cleanup.enter_context(process)
        self._cleanup.callback(process.kill)

    def end(self, name: str, command: bytes = b"") -> None:
        self.running.pop(name).communicate(command, timeout=self._time_left())

    def leader(self, names: str) -> str:
        """Wait until one of these servers leads."""
        return next(name for _ in self._polls() for name in names if self._ask(name)["leads"])

    def write(self, names: str, size: str = "small") -> None:
        """Write several values at once, until these servers have applied them. A new leader can discard values."""
        values = [f"{size}{next(self._numbers)}" for _ in range(8)]
        for poll in self._polls():
            if poll % 100 == 0:
                self._ask(self.leader(names), *values)
            done = [values[-1] in self._ask(name)["applied"] for name in names]
            if all(done) or self.shortened:
                return

    def _ask(self, name: str, *values: str) -> Any:
        process = self.running[name]
        assert process.stdin is not None and process.stdout is not None
        process.stdin.write(" ".join(values).encode() + b"\n")
        process.stdin.flush()
        if not select.select([process.stdout], [], [], self._time_left())[0]:
            raise TimeoutError(f"the server {name} does not answer")
        if not (line := process.stdout.readline()):
            raise RuntimeError(f"the server {name} has ended")
        status = json.loads(line)
        self.shortened |= status["shortened"]
        return status

    def _polls(self) -> Iterator[int]:
        for poll in count():
            yield poll
            time.sleep(min(0.1, self._time_left()))

    def _time_left(self) -> float:
        if (left := self._deadline - time.monotonic()) <= 0:
            raise TimeoutError(f"the run has not ended after {TIMEOUT:g} seconds")
        return left

    def close(self) -> None:
        with suppress(BrokenPipeError):
            self._cleanup.close()


def stalls_and_kills(directory: Path, corrected: bool) -> None:
    """Write values while one leader is stalled and another is killed.

    Large values come last, because with them a follower of the released version may never catch up after a fault.
    The deviation depends on timing. So a run of the released version continues until a log has become shorter.
    """
    with closing(Processes(directory, corrected)) as cluster:
        for name in NAMES:
            cluster.start(name)
        cluster.write(NAMES)
        stalled = cluster.leader(NAMES)
        cluster.running[stalled].send_signal(signal.SIGSTOP)
        cluster.write(NAMES.replace(stalled, ""))
        killed = cluster.leader(NAMES.replace(stalled, ""))
        cluster.running[stalled].send_signal(signal.SIGCONT)
        cluster.end(killed, b"kill\n")
        cluster.start(killed)
        cluster.write(NAMES)
        cluster.write(NAMES, "large")
        while not corrected and not cluster.shortened:
            cluster.write(NAMES, "large")
        for name in NAMES:
            cluster.end(name)
