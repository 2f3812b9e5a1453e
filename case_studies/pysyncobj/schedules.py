"""Fixed schedules in one process, with a simulated clock and a queue for each direction of each connection.

As with TCP, no message is duplicated or overtakes another one of its connection. Each schedule returns its outcome.
"""

from collections import defaultdict, deque
from collections.abc import Iterable
from contextlib import closing
from functools import partial
from itertools import permutations
from pathlib import Path
from typing import Any

from case_studies.pysyncobj.library import load_library
from case_studies.pysyncobj.server import Message, Server

HEARTBEAT, ELECTION_TIMEOUT = 0.11, 1.41
"""Seconds, just above the library's defaults."""


class Cluster:
    """Servers whose names are letters. They take a step only when a method is called."""

    def __init__(self, names: str, directory: Path, corrected: bool) -> None:
        library = load_library(corrected)
        self._now = 0.0
        library.monotonicTime = lambda: self._now
        self._queues: dict[tuple[str, str], deque[Message]] = defaultdict(deque)
        # The library iterates over sets of nodes. With integers as ids, their order is the same in each run.
        self._nodes = {name: library.Node(number, name=name) for number, name in enumerate(names)}
        transports = {name: library.Transport(None, None, ()) for name in names}
        for name, transport in transports.items():
            transport.send = partial(self._send, name)
        self.servers = {name: Server(library, name, self._nodes, directory, transports[name]) for name in names}
        for name, other in permutations(names, 2):
            transports[name]._onNodeConnected(self._nodes[other])

    def _send(self, sender: str, receiver: Any, message: Message) -> bool:
        self._queues[sender, receiver.name].append(message)
        return True

    def tick(self, name: str, after: float = 0.0) -> None:
        self._now += after
        self.servers[name].raft.doTick()

    def deliver(self, sender: str, receiver: str, count: int | None = None) -> None:
        """Deliver the first messages of a queue, by default all."""
        queue = self._queues[sender, receiver]
        for _ in range(len(queue) if count is None else count):
            self.servers[receiver].tracer.receive(self._nodes[sender], queue.popleft())

    def exchange(self, name: str, others: str) -> None:
        """Deliver the messages of a server to some others, and their replies."""
        for other in others:
            self.deliver(name, other)
            self.deliver(other, name)

    def elect(self, name: str, voters: str) -> None:
        self.tick(name, after=ELECTION_TIMEOUT)
        self.exchange(name, voters)

    def write(self, leader: str, values: Iterable[str]) -> None:
        """Let the leader append and send values."""
        for value in values:
            self.servers[leader].write(value)
        self.tick(leader)
        self.tick(leader, after=HEARTBEAT)

    def lost(self, old: str, new: str, voters: str) -> str:
        """Elect a new leader, and name the writes that the old one has acknowledged and the new one does not have."""
        self.elect(new, voters)
        self.write(new, ["end"])
        for _ in range(10):
            self.exchange(new, voters)
            self.tick(new, after=HEARTBEAT)
            if "end" in self.servers[new].applied:
                lost = [value for value in self.servers[old].acknowledged if value not in self.servers[new].applied]
                return f"acknowledged and lost: {', '.join(lost) or 'nothing'}"
        raise RuntimeError("the new leader does not commit")

    def close(self) -> None:
        for server in self.servers.values():
            server.close()


def repeated_entries(directory: Path, corrected: bool) -> str:
    """A leader sends entries twice, and fails during the second time."""
    with closing(Cluster("abc", directory, corrected)) as cluster:
        cluster.elect("a", voters="bc")
        cluster.exchange("a", "bc")
        cluster.write("a", ["w1", "w2", "w3", "w4", "w5"])  # three messages: w1 and w2, w3 and w4, w5
        cluster.deliver("a", "b", 1)
        cluster.deliver("b", "a")  # this reply moves the next index back to w3
        cluster.tick("a", after=HEARTBEAT)  # so the second and third message are sent again
        cluster.deliver("a", "b", 2)
        cluster.deliver("b", "a")
        cluster.tick("a")  # all five writes are committed and acknowledged
        cluster.deliver("a", "b", 1)  # w3 and w4 again
        return cluster.lost(old="a", new="b", voters="c")


def late_reply(directory: Path, corrected: bool) -> str:
    """A reply arrives when its receiver is the leader again, two terms later."""
    with closing(Cluster("abcde", directory, corrected)) as cluster:
        cluster.elect("a", voters="bcde")
        cluster.exchange("a", "bcde")
        cluster.write("a", ["w1", "w2", "w3"])
        cluster.deliver("a", "b")  # the replies, up to index 4, are delayed
        cluster.elect("c", voters="de")
        cluster.exchange("c", "ade")  # this replaces the three writes in the log of a
        cluster.elect("a", voters="cd")
        cluster.write("a", ["w4"])  # at index 4
        cluster.exchange("a", "c")
        cluster.deliver("b", "a")
        cluster.tick("a")  # only a and c have w4
        return cluster.lost(old="a", new="d", voters="be")


def lagging_follower(directory: Path, corrected: bool) -> str:
    """A follower has a conflicting entry, and needs two messages to catch up."""
    with closing(Cluster("abc", directory, corrected)) as cluster:
        cluster.elect("a", voters="b")  # only a has the entry of this term
        cluster.elect("b", voters="c")
        cluster.exchange("b", "c")
        cluster.elect("c", voters="b")
        cluster.write("c", ["w1", "w2", "w3"])
        for _ in range(20):
            cluster.exchange("c", "ab")
            cluster.tick("c", after=HEARTBEAT)
        cluster.tick("a")
        return f"after 20 heartbeats, the follower has {len(cluster.servers['a'].applied)} of 3 writes"
