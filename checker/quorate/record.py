"""Records the steps of a Python program as a trace for `quorate conform`; see `docs/conformance.md`.

This module uses only the standard library, so a program can import it cheaply, or include a copy.
"""

import annotationlib
import atexit
import dataclasses
import enum
import errno
import fcntl
import functools
import inspect
import json
import os
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from contextlib import contextmanager
from io import FileIO
from typing import Any, Self

__all__ = ["RecordedStep", "Recorder", "recorded"]


_BLOCK = 1 << 16
"""The size of the buffer in bytes."""


class RecordedStep:
    """A step that is being recorded."""

    def __init__(self, new_id: Callable[[], str]) -> None:
        self._new_id = new_id
        self._sent: list[dict[str, Any]] = []
        self._deferred: list[Callable[[], object]] = []

    def send(self, kind: str, /, to: str | int | None = None, **fields: object) -> str:
        """Record a message, and return the id that its receiver passes as `received`. Without `to`, it goes to all."""
        name = self._new_id()
        self._sent.append({"id": name, "type": kind, "to": to, "fields": _plain(fields)})
        return name

    def defer[**P](self, function: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> None:
        """Call a function when the step is in the file. Use this to transmit messages."""
        self._deferred.append(functools.partial(function, *args, **kwargs))


class Recorder:
    """Writes the trace of one node to a file. If the file already has a trace, the node has restarted.

    `state` returns fields of the node by their names in the spec, including all durable ones. A step stays in a buffer
    if it sends nothing and changes only `volatile` fields: after a crash, it has left no effect. Other steps are
    written at once, and with `sync` they also survive a power failure. `header` has members for the trace's header.
    """

    def __init__(
        self,
        path: str | os.PathLike[str],
        node: str | int,
        state: Callable[[], Mapping[str, object]],
        *,
        volatile: Iterable[str] = (),
        header: Mapping[str, object] | None = None,
        sync: bool = False,
    ) -> None:
        self._node, self._state, self._volatile = node, state, frozenset(volatile)
        self._lock = threading.RLock()
        self._step: RecordedStep | None = None
        self._messages = 0
        self._known: dict[str, Any] = {}  # the first step reports all fields, so that initial values are checked
        fields = _plain(state())
        first = _plain({"trace": 1, "complete": list(fields), "messages": True, **(header or {})})
        self._file = _TraceFile(path, sync)
        self._file.add({"node": node, "action": "restart", "set": fields} if self._file.start else first)
        self._file.flush()
        atexit.register(self.close)

    @contextmanager
    def step(self, action: str, /, received: str | None = None, **args: object) -> Iterator[RecordedStep]:
        """Record the body of a `with` as one step. Steps of other threads wait until it ends.

        If the body raises an exception, the step is recorded only if it has changed or sent something.
        """
        event = {"node": self._node, "action": action, "args": _plain(args), "received": received}
        self._file.check_open()
        with self._lock:
            if self._step is not None:
                raise RuntimeError(f"the step `{action}` starts inside another step; end that step first")
            step = self._step = RecordedStep(self._new_id)
            before = self._known or _plain(self._state())
            try:
                yield step
            except BaseException as error:
                if step._sent or _plain(self._state()) != before:
                    self._write({**event, "note": f"ended by {type(error).__name__}"}, step)
                raise
            else:
                self._write(event, step)
            finally:
                self._step = None
        for function in step._deferred:
            function()

    def event(self, action: str, /, received: str | None = None, **args: object) -> None:
        """Record a step that has just happened and sent nothing."""
        with self.step(action, received, **args):
            pass

    @property
    def current(self) -> RecordedStep:
        """The step that this thread is in."""
        with self._lock:
            if self._step is None:
                raise RuntimeError("no step is being recorded; use `with recorder.step(...)` or `@recorded(...)`")
            return self._step

    def flush(self) -> None:
        """Write the steps in the buffer."""
        self._file.flush()

    def close(self) -> None:
        """Write the steps in the buffer and close the file. This also happens when the program exits."""
        atexit.unregister(self.close)
        self._file.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _new_id(self) -> str:
        """An id that is unique across restarts, because the file is longer at each start."""
        self._messages += 1
        return f"{self._node}.{self._file.start}.{self._messages}"

    def _write(self, event: Mapping[str, Any], step: RecordedStep) -> None:
        state = self._state()
        now, old = _plain(state), self._known
        changed = [name for name in now if name not in old or old[name] != now[name]]
        places: dict[str, Any] = {}
        for name in changed:
            is_map = isinstance(state[name], Mapping)
            places |= _changed_keys(name, old.get(name), now[name]) if is_map else {name: now[name]}
        line = {**event, "set": places, "sent": step._sent}
        self._file.add({member: value for member, value in line.items() if value not in (None, {}, [])})
        self._known = now
        if step._sent or step._deferred or not self._volatile.issuperset(changed):
            self._file.flush()


def recorded[**P, T](
    action: str | None = None, *, args: Iterable[str] = (), received: str | None = None
) -> Callable[[Callable[P, T]], Callable[P, T]]:
    """Return a decorator that records each call of a method as a step, with the attribute `recorder` of its object.

    `action` is the name in the spec, by default that of the method. `args` names the parameters that the action also
    has, and `received` names the parameter with the id of the handled message.
    """
    if callable(action):
        raise TypeError("`recorded` needs parentheses: write `@recorded()`")
    names = tuple(args)

    def decorate(method: Callable[P, T]) -> Callable[P, T]:
        signature = _signature(method, (*names, received) if received else names)

        @functools.wraps(method)
        def call(*positional: P.args, **keywords: P.kwargs) -> T:
            bound = signature.bind(*positional, **keywords)
            bound.apply_defaults()
            values = bound.arguments
            recorder: Recorder = bound.args[0].recorder
            message = values[received] if received else None
            with recorder.step(action or method.__name__, message, **{name: values[name] for name in names}):
                return method(*positional, **keywords)

        return call

    return decorate


def _signature(method: Callable[..., object], parameters: Iterable[str]) -> inspect.Signature:
    """The signature of a method. Raises TypeError unless it has these parameters and runs when it is called."""
    if inspect.iscoroutinefunction(method) or inspect.isgeneratorfunction(method) or inspect.isasyncgenfunction(method):
        raise TypeError(f"`{method.__name__}` can be suspended; use `with recorder.step(...)` for each atomic part")
    signature = inspect.signature(method, annotation_format=annotationlib.Format.STRING)  # they can be undefined
    for name in parameters:
        if name not in signature.parameters:
            raise TypeError(f"`{method.__name__}` has no parameter `{name}`")
    return signature


def _changed_keys(name: str, old: object, new: Mapping[str, Any]) -> dict[str, Any]:
    """The places of a map that have changed, or the whole map if a key was removed or cannot be part of a place."""
    if isinstance(old, dict) and old.keys() <= new.keys():
        keys = [key for key in new if key not in old or old[key] != new[key]]
        if all(key.isalnum() for key in keys):
            return {f"{name}[{key}]": new[key] for key in keys}
    return {name: new}


def _plain(value: Any) -> Any:
    """A copy of a value in the form that traces use. Raises TypeError if it has no such form."""
    match value:
        case enum.Enum():
            return value.name
        case None | int() | str():
            return value
        case Mapping():
            return {_key(_plain(key)): _plain(item) for key, item in value.items()}
        case Set():
            return sorted(map(_plain, value), key=json.dumps)
        case tuple() if hasattr(value, "_asdict"):
            return _plain(value._asdict())
        case list() | tuple():
            return [_plain(item) for item in value]
        case _ if dataclasses.is_dataclass(value):
            return {field.name: _plain(getattr(value, field.name)) for field in dataclasses.fields(value)}
        case _:
            raise TypeError(f"a trace cannot contain a `{type(value).__name__}`; convert it to a string or an integer")


def _key(key: object) -> str:
    return key if isinstance(key, str) else json.dumps(key)


def _make_durable(descriptor: int) -> None:
    """Make a file survive a power failure. On macOS, `fsync` leaves the data in the cache of the drive."""
    os.fsync(descriptor)
    if hasattr(fcntl, "F_FULLFSYNC"):
        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in (errno.ENOTSUP, errno.ENOTTY, errno.EINVAL):  # as on some network file systems
                raise


class _TraceFile:
    """A file to which one process appends lines. `start` is the length of the complete lines that it had before."""

    def __init__(self, path: str | os.PathLike[str], sync: bool) -> None:
        self._file, self._sync, self._process = FileIO(path, "a+"), sync, os.getpid()
        self._buffer, self._lock = bytearray(), threading.RLock()
        try:
            self._claim()
            if sync:
                self._sync_name()
        except BaseException:
            self._file.close()
            raise
        self.start = self._file.truncate(self._end_of_lines())

    def _claim(self) -> None:
        try:
            fcntl.flock(self._file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise RuntimeError(f"another recorder writes to `{self._file.name}`; use one file for each node") from None
        beginning = b'{"trace":'
        if not beginning.startswith(os.pread(self._file.fileno(), len(beginning), 0)):
            raise FileExistsError(f"`{self._file.name}` is not a trace; record to another file")

    def _sync_name(self) -> None:
        """Without its entry in the directory, a new file can be lost as a whole."""
        directory = os.open(os.path.dirname(os.path.realpath(self._file.name)), os.O_RDONLY)
        try:
            _make_durable(directory)
        finally:
            os.close(directory)

    def _end_of_lines(self) -> int:
        """The position after the last line break. A crash can leave a part of a line after it."""
        for start in reversed(range(0, self._file.seek(0, os.SEEK_END), _BLOCK)):
            if length := os.pread(self._file.fileno(), _BLOCK, start).rfind(b"\n") + 1:
                return start + length
        return 0

    def check_open(self) -> None:
        if self._file.closed or os.getpid() != self._process:
            raise RuntimeError("this recorder is closed, or belongs to another process")

    def add(self, line: Mapping[str, Any]) -> None:
        with self._lock:
            self.check_open()
            self._buffer += json.dumps(line).encode() + b"\n"
            if len(self._buffer) >= _BLOCK:
                self.flush()

    def flush(self) -> None:
        self.check_open()
        with self._lock:
            while self._buffer:
                del self._buffer[: self._file.write(self._buffer)]
            if self._sync:
                _make_durable(self._file.fileno())

    def close(self) -> None:
        """Close the file. A forked process does not write its copy of the buffer."""
        if os.getpid() == self._process and not self._file.closed:
            with self._lock, self._file:
                self.flush()
        self._file.close()
