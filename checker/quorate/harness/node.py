"""A node as a process, and the lines that it exchanges with the harness."""

import json
import math
import os
import select
import signal
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from quorate.harness.stderr_log import StderrLog
from quorate.harness.workloads import Json
from quorate.source import Diagnostic, SpecError
from quorate.support import machine, processes
from quorate.support.resource_limits import lacking_resource
from quorate.verdict.program import Misbehaviour

MAX_ANSWER_BYTES = 8 << 20
_EXIT_SECONDS = 2.0
_MAX_DEPTH = 100


class NodeFailed(Exception):
    """A node has broken the protocol, which ends the run."""

    def __init__(self, kind: Misbehaviour, node: str, message: str, line: str = "") -> None:
        self.kind, self.node, self.message, self.line = kind, node, message, line


class NodeProcess:
    """One start of a node. The caller must `kill` it. Raises SpecError (Q1401) if the command cannot be started."""

    def __init__(self, name: str, command: Sequence[str], variables: Mapping[str, str], log: StderrLog) -> None:
        self.name, self._log = name, log
        pipe = processes.PIPE
        try:
            self._process = processes.start(command, stdin=pipe, stdout=pipe, stderr=pipe, variables=variables)
        except (OSError, ValueError) as error:
            if lacking_resource(error):
                raise
            message = f"`{command[0]}` cannot be started: {getattr(error, 'strerror', error)}"
            hint = "after `--`, give the command that starts one node, as in `-- python node.py`"
            raise SpecError([Diagnostic("Q1401", message, hint=hint)]) from None
        streams = self._process.stdin, self._process.stdout, self._process.stderr
        self._streams = [stream for stream in streams if stream is not None]
        self._stdin, self._stdout, self._stderr = (stream.fileno() for stream in self._streams)
        os.set_blocking(self._stdin, False)
        self._open = [self._stdout, self._stderr]
        self._unwritten = b""
        self._unread = bytearray()
        self._lines = 0
        self._last_input = ""

    @property
    def has_answered(self) -> bool:
        return self._lines > 0

    def answer(self, line: Json, seconds: float) -> Iterator[Json]:
        """Give an input, and return the lines of the answer, of which the last has `idle`. Raises NodeFailed."""
        self.check_silent()
        self._log.begin_input()
        self._last_input = json.dumps(line)
        self._unwritten = f"{self._last_input}\n".encode()
        deadline, size = time.monotonic() + seconds, 0
        while True:
            end = self._unread.find(b"\n") + 1
            if size + (end or len(self._unread)) > MAX_ANSWER_BYTES:
                raise self._failure("flood", f"prints more than {MAX_ANSWER_BYTES >> 20} MiB for one input")
            if time.monotonic() > deadline:
                raise self._failure("hang", f"does not print `idle` within {seconds:g} s of real time")
            if not end:
                self._check_running()
                self._transfer(deadline - time.monotonic())
                continue
            text, size = bytes(self._unread[:end]), size + end
            del self._unread[:end]
            self._lines += 1
            yield (output := self._parse(text))
            if "idle" in output:
                return

    def check_silent(self) -> None:
        """Raise NodeFailed if the node has printed something or exited since its last answer."""
        if self._last_input:
            self._transfer(0)
            if self._unread:
                raise self._wrong_line(bytes(self._unread.partition(b"\n")[0]), "comes after `idle`", self._lines + 1)
            self._check_running()

    def check_alive(self, seconds: float) -> None:
        """Like `check_silent`, after the node has had these seconds to exit."""
        if processes.ends_within(self._process, seconds):
            raise self._exit_failure()
        self.check_silent()

    def wrong_output(self, output: Json, why: str, kind: Misbehaviour = "output") -> NodeFailed:
        """Return the failure for the line that was read last."""
        return self._wrong_line(json.dumps(output).encode(), why, self._lines, kind)

    def kill(self) -> None:
        """End the node and the processes that it has started."""
        if self._process.returncode is None:
            descendants = machine.descendants(self._process.pid)
            processes.end(self._process)
            for each in descendants:
                with suppress(OSError):
                    os.kill(each, signal.SIGKILL)
        for stream in self._streams:
            stream.close()

    def _transfer(self, seconds: float) -> None:
        """Write and read what the pipes take and have, as soon as one is ready."""
        if self._unwritten:
            try:
                self._unwritten = self._unwritten[os.write(self._stdin, self._unwritten) :]
            except BlockingIOError:
                pass
            except BrokenPipeError:  # its exit shows in the output
                self._unwritten = b""
        for pipe in select.select(self._open, [self._stdin] if self._unwritten else [], [], max(0.0, seconds))[0]:
            if not (data := os.read(pipe, 1 << 16)):
                self._open.remove(pipe)
            elif pipe == self._stdout:
                self._unread += data
            else:
                self._log.add(data)

    def _check_running(self) -> None:
        if self._stdout not in self._open:
            raise self._exit_failure()

    def _exit_failure(self) -> NodeFailed:
        deadline = time.monotonic() + _EXIT_SECONDS
        while self._open and time.monotonic() < deadline:
            self._transfer(deadline - time.monotonic())
        if not processes.ends_within(self._process, _EXIT_SECONDS):
            return self._failure("exit", "closes its standard output")
        code = self._process.wait()
        return self._failure("exit", f"exits with code {code}" if code >= 0 else f"is ended by signal {-code}")

    def _parse(self, text: bytes) -> Json:
        try:
            output = _DECODER.decode(text.decode())
        except ValueError, RecursionError:
            raise self._wrong_line(text, "is not JSON; write logs to stderr", self._lines) from None
        if why := _why_invalid(output):
            raise self._wrong_line(text, why, self._lines)
        assert isinstance(output, dict)
        return output

    def _wrong_line(self, text: bytes, why: str, number: int, kind: Misbehaviour = "output") -> NodeFailed:
        line = text.decode(errors="replace").rstrip("\n")
        return NodeFailed(kind, self.name, f"line {number:,} of the output of {self.name} {why}", line)

    def _failure(self, kind: Misbehaviour, what: str) -> NodeFailed:
        return NodeFailed(kind, self.name, f"{self.name} {what}", self._last_input)


def _finite_number(text: str) -> float:
    if not math.isfinite(number := float(text)):
        raise ValueError(text)
    return number


_DECODER = json.JSONDecoder(parse_float=_finite_number, parse_constant=_finite_number)


def _is_too_deep(value: Any, levels: int) -> bool:
    parts = value.values() if type(value) is dict else value if type(value) is list else ()
    return not levels or any(_is_too_deep(part, levels - 1) for part in parts if type(part) in (dict, list))


def _is_exception(unhandled: Any) -> bool:
    """Whether the member `unhandled` of a preload is null, or has a time, a description and whether it is cancelled."""
    match unhandled:
        case None | [int() | float(), str(), bool()]:
            return True
        case _:
            return False


def _why_invalid(output: Any) -> str:
    """Return why a line is neither a message, an event nor `idle`; empty if it is one of them."""
    if _is_too_deep(output, _MAX_DEPTH):
        return f"is nested more than {_MAX_DEPTH} levels deep"
    match output:
        case {"idle": wake, **rest} if rest.keys() <= {"unread", "unhandled"} and _is_exception(rest.get("unhandled")):
            is_time = wake is None or (type(wake) in (int, float) and abs(wake) < 1e300)
            return "" if is_time else "needs a number of seconds or null as `idle`"
        case {"event": dict(), **rest} if not rest:
            return ""
        case {"dest": str(), "body": {"type": str()}} if "idle" not in output and "event" not in output:
            return ""
        case _:
            return "is not a message with `dest` and a `body` with a `type`, nor only `idle` or `event`"
