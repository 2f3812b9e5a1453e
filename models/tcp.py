"""A host for real machines: asyncio, TCP on loopback, JSON lines.

Nodes find each other by files: each node writes its port to `NAME.port` in the cluster's directory. So a restarted node
can use another port, and nodes can be added at any time.

Each connection begins with the cluster's secret, which only its owner can read. Other connections are closed, and their
data is ignored.
"""

import asyncio
import contextlib
import hmac
import json
import secrets
from collections import deque
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Protocol

from models.codec import Malformed, decode_envelope, encode_envelope
from models.node import Effects, Envelope, Event, Message, Receive, Start, Timeout
from models.trace import line

HOST = "127.0.0.1"
RETRY = 0.05  # seconds between attempts to connect
PENDING = 1000  # messages that wait for a connection; older ones are lost
LIMIT = 2**24  # the maximum length of a line, and of unread data, in bytes


def make_secret(directory: Path) -> None:
    """Writes the secret of a new cluster."""
    path = _secret(directory)
    path.touch(mode=0o600, exist_ok=False)
    path.write_text(secrets.token_hex(), encoding="ascii")


def _secret(directory: Path) -> Path:
    return directory / "secret"


class Stepping(Protocol):
    """A machine or a client."""

    def step(self, event: Event, now: float) -> Effects: ...


class TcpHost:
    """Passes events to a machine, and carries out their effects.

    `keep` is called with the effects of each step before any message is sent. It writes the trace and the journal.
    """

    def __init__(
        self,
        name: str,
        machine: Stepping,
        directory: Path,
        messages: Mapping[str, type[Message]],
        receivers: Callable[[Message], Iterable[str]],
        keep: Callable[[Effects], None],
    ) -> None:
        self.name = name
        self.machine = machine
        self.directory = directory
        self.messages = messages
        self.receivers = receivers
        self.keep = keep
        self.secret = _secret(directory).read_bytes()
        self.links: dict[str, Link] = {}
        self.timers: dict[str, asyncio.Handle] = {}
        self.connections: set[asyncio.StreamWriter] = set()
        self.server: asyncio.Server | None = None

    async def start(self) -> None:
        self.server = await asyncio.start_server(self._listen, HOST, 0, limit=LIMIT)
        port = self.server.sockets[0].getsockname()[1]
        port_file = self.directory / f"{self.name}.port.new"
        port_file.write_text(str(port), encoding="ascii")
        port_file.replace(self.directory / f"{self.name}.port")
        self.pass_event(Start())

    async def stop(self) -> None:
        for timer in self.timers.values():
            timer.cancel()
        for link in self.links.values():
            link.close()
        for writer in self.connections:
            writer.close()
        if self.server:
            self.server.close()
        await asyncio.sleep(0)

    def now(self) -> float:
        """Milliseconds."""
        return asyncio.get_running_loop().time() * 1000

    def pass_event(self, event: Event) -> None:
        effects = self.machine.step(event, self.now())
        self.keep(effects)
        for envelope in effects.sent:
            self.post(envelope)
        for timer, delay in effects.timers.items():
            self.set_timer(timer, delay)

    def set_timer(self, timer: str, delay: float | None) -> None:
        if old := self.timers.pop(timer, None):
            old.cancel()
        if delay is not None:
            self.timers[timer] = asyncio.get_running_loop().call_later(delay / 1000, self.expire, timer)

    def expire(self, timer: str) -> None:
        """Process a timeout after the messages that have already arrived, since they may stop the timer. On a busy
        machine, both may be late."""
        self.timers[timer] = asyncio.get_running_loop().call_soon(self.pass_event, Timeout(timer))

    def post(self, envelope: Envelope) -> None:
        text = f"{line(encode_envelope(envelope))}\n".encode()
        names = [envelope.to] if envelope.to is not None else self.receivers(envelope.message)
        for name in names:
            if name != self.name:
                if name not in self.links:
                    self.links[name] = Link(self.directory / f"{name}.port", self.secret)
                self.links[name].send(text)

    async def _listen(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Receive messages until the other side closes the connection or sends invalid data."""
        self.connections.add(writer)
        try:
            with contextlib.suppress(EOFError, ConnectionError, Malformed, ValueError, asyncio.CancelledError):
                if hmac.compare_digest(await reader.readexactly(len(self.secret)), self.secret):
                    while text := await reader.readline():
                        self.pass_event(Receive(_message(text, self.messages)))
        finally:
            self.connections.discard(writer)
            writer.close()


def _message(text: bytes, messages: Mapping[str, type[Message]]) -> Envelope:
    try:
        return decode_envelope(json.loads(text), messages)
    except RecursionError:
        raise Malformed("nested too deeply") from None


class Link:
    """A connection to another host. Messages that cannot be delivered are lost. But messages sent before the other host
    first listens are kept, so only a crash loses messages."""

    def __init__(self, port_file: Path, secret: bytes) -> None:
        self.port_file = port_file
        self.secret = secret
        self.writer: asyncio.StreamWriter | None = None
        self.pending: deque[bytes] = deque(maxlen=PENDING)  # messages that wait for a connection
        self.task = asyncio.create_task(self._keep_connected())

    def send(self, text: bytes) -> None:
        if self.writer is None:
            self.pending.append(text)
        elif self.writer.transport.get_write_buffer_size() < LIMIT:
            self.writer.write(text)

    def close(self) -> None:
        self.task.cancel()

    async def _keep_connected(self) -> None:
        connected = False
        while True:
            with contextlib.suppress(OSError, ValueError):
                port = int(self.port_file.read_text(encoding="ascii"))
                reader, self.writer = await asyncio.open_connection(HOST, port)
                connected = True
                self.writer.writelines((self.secret, *self.pending))
                try:
                    await reader.read(1)  # the other side never writes: readable data means that it has closed
                finally:
                    self.writer.close()
                    self.writer = None
            if connected:
                self.pending.clear()
            await asyncio.sleep(RETRY)
