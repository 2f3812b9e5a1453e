"""The parts of a trace: terms, their events, and the messages between them."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from case_studies.zookeeper.recording import Kind, Line, Unsupported

Json = dict[str, Any]


class Origin(StrEnum):
    LOGGED = "logged"
    MOVED = "moved"
    INFERRED = "inferred"


def epoch(zxid: int) -> int:
    return zxid >> 32


def counter(zxid: int) -> int:
    return zxid & 0xFFFFFFFF


@dataclass
class Indices:
    """The position of a zxid in a history. `starts` has the length of the history with which each epoch began."""

    starts: dict[int, int] = field(default_factory=lambda: {0: 0})

    def __call__(self, zxid: int) -> int:
        if epoch(zxid) not in self.starts:
            raise Unsupported(f"no log shows the leader of the zxid {zxid:#x}")
        return self.starts[epoch(zxid)] + counter(zxid)


@dataclass(eq=False)
class Term:
    """What a server does from one vote to the next, or to its death. It has at most one connection to a leader.

    `stored` has the requests on its disk when the process ends, by zxid. `unused` counts the lines without an event,
    by reason. The leader's translation sets `acknowledged`, and `before_uptodate`: the number of proposals and commits
    that it sends between NewLeader and CommitLeader.
    """

    server: str
    vote: Line
    lines: list[Line]
    stored: dict[int, str]
    index: Indices
    events: list[Json] = field(default_factory=list)
    unused: Counter[str] = field(default_factory=Counter)
    acknowledged: bool = False
    before_uptodate: int = 0

    def first(self, kind: Kind) -> Line | None:
        return next((line for line in self.lines if line.kind is kind), None)

    @property
    def leader(self) -> str | None:
        elected = self.first(Kind.ELECTED)
        return elected.server if elected else None

    def id(self, kind: str, zxid: int = 0) -> str:
        """The id of a message on this term's connection."""
        return f"{kind} {zxid:#x} after {self.vote.place}"

    def to_leader(self, kind: str, zxid: int = 0) -> Json:
        return {"id": self.id(kind, zxid), "type": kind, "to": self.leader}

    def from_leader(self, kind: str, zxid: int = 0, /, **fields: object) -> Json:
        return {"id": self.id(kind, zxid), "type": kind, "to": self.server, "fields": fields}

    def written(self, zxid: int) -> Json:
        """The fields after the server has logged this transaction, according to its disk."""
        entry = {"epoch": epoch(zxid), "value": self.stored[zxid]} if zxid in self.stored else None
        return {"last": self.index(zxid), f"history[{self.index(zxid)}]": entry}

    def step(
        self, origin: Origin, line: Line, action: str, sent: Sequence[Json] = (), /, **members: Json | str
    ) -> None:
        event = {"node": self.server, "action": action, "code": line.place, "x-origin": origin}
        self.events.append({**event, **members, "sent": sent})

    def receive(self, origin: Origin, line: Line, message: str, sent: Sequence[Json] = (), /, **members: Json) -> None:
        self.step(origin, line, f"on {message.split()[0]}", sent, received=message, **members)
