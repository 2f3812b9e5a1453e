"""A bounded load of reads and writes, from one client for each server, and its history."""

import json
import random
from collections.abc import Callable, Sequence
from typing import Any, TextIO

from kazoo.client import KazooClient  # type: ignore[import-untyped]
from kazoo.exceptions import ConnectionLoss  # type: ignore[import-untyped]
from kazoo.handlers.threading import KazooTimeoutError  # type: ignore[import-untyped]

KEYS = ("/x", "/y")


class Clients:
    """Sessions last as long as the run, because ZooKeeper orders operations only within a session."""

    def __init__(self, ports: Sequence[int], history: TextIO, timeout: float) -> None:
        retry = {"max_tries": -1, "max_delay": 0.5}
        self._clients = [KazooClient(f"127.0.0.1:{port}", timeout, connection_retry=retry) for port in ports]
        self._processes = list(range(len(ports)))
        self._history = history
        self._random = random.Random(0)
        self._values = 0
        self.writes = 0
        for client in self._clients:
            client.start(timeout)
            for key in KEYS:
                client.ensure_path(key)

    def round(self, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Each connected client does one operation. They are all in progress during `meanwhile`."""
        started = [(number, *self._start(number)) for number, client in enumerate(self._clients) if client.connected]
        meanwhile()
        for operation in started:
            self._finish(*operation)

    def _start(self, number: int) -> tuple[str, str, int | None, Any]:
        client, key = self._clients[number], self._random.choice(KEYS)
        if self._random.random() < 0.4:
            self._note(number, "invoke", "read", key, None)
            return "read", key, None, client.get_async(key)
        self._values += 1
        self._note(number, "invoke", "write", key, self._values)
        return "write", key, self._values, client.set_async(key, str(self._values).encode())

    def _finish(self, number: int, function: str, key: str, value: int | None, pending: Any) -> None:
        try:
            answer = pending.get(timeout=5)
        except ConnectionLoss, KazooTimeoutError:
            self._note(number, "fail" if function == "read" else "info", function, key, value)
            if function == "write":  # it may still happen, and a process has only one operation at a time
                self._processes[number] += len(self._clients)
            return
        if function == "write":
            self.writes += 1
        elif answer[0]:
            value = int(answer[0])
        self._note(number, "ok", function, key, value)

    def _note(self, number: int, kind: str, function: str, key: str, value: int | None) -> None:
        event = {"process": self._processes[number], "type": kind, "f": function, "value": [key, value]}
        print(json.dumps(event), file=self._history, flush=True)
