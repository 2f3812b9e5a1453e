"""One server as a process on loopback. It answers each line of its standard input with its status, and ends with it.

A line has values to write, or is `kill`. The arguments are the directory, the version, the name, and all ports.
"""

import json
import os
import select
import signal
import sys
import time
from pathlib import Path
from typing import Any

from case_studies.pysyncobj.library import load_library
from case_studies.pysyncobj.server import Message, Server

NAMES = "abc"
DISK_SECONDS = 0.07
"""The time that a follower needs for a message with new entries."""


class SlowServer:
    """A server with a slow disk. `shortened`: a message has removed entries from the end of its log, and added none."""

    def __init__(self, directory: str, version: str, name: str, *ports: str) -> None:
        library = load_library(version == "corrected")
        nodes = {other: library.TCPNode(f"127.0.0.1:{port}") for other, port in zip(NAMES, ports, strict=True)}
        times = {"raftMinTimeout": 1.5, "raftMaxTimeout": 3.0, "connectionRetryTime": 0.2}
        self.server = Server(library, name, nodes, Path(directory), **times)
        self.server.raft._SyncObj__transport.setOnMessageReceivedCallback(self._receive)
        self.shortened = False

    def _receive(self, sender: Any, message: Message) -> None:
        before = self.server.tracer.state()["log"]
        self.server.tracer.receive(sender, message)
        after = self.server.tracer.state()["log"]
        self.shortened |= after.items() < before.items()
        if len(after) > len(before):
            time.sleep(DISK_SECONDS)

    def serve(self) -> None:
        while True:
            self.server.raft.doTick(0.02)
            if select.select([sys.stdin], [], [], 0)[0]:
                if not (line := sys.stdin.readline()):
                    return
                self._answer(line.split())

    def _answer(self, values: list[str]) -> None:
        if values == ["kill"]:
            # Between two steps: the library writes to disk several times in a step, and the spec only once.
            os.kill(os.getpid(), signal.SIGKILL)
        for value in values:
            self.server.write(value, large=value.startswith("large"))
        status = {"leads": self.server.raft._isLeader(), "applied": self.server.applied, "shortened": self.shortened}
        print(json.dumps(status), flush=True)


if __name__ == "__main__":
    SlowServer(*sys.argv[1:]).serve()
