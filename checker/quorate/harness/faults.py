"""The faults of a simulated run. They have no unit of time, and any of them can be deleted from a plan."""

import random
from collections.abc import Iterable, Sequence
from typing import Literal

from quorate.support.frozen import frozen


@frozen
class Crash:
    """The node loses its volatile state, and restarts after it has been `down` for this time."""

    at: float
    node: str
    down: float

    @property
    def nodes(self) -> tuple[str, ...]:
        return (self.node,)

    def describe(self, unit: str) -> str:
        sequel = f"is down for {self.down:.4g} {unit}" if self.down else "restarts at once"
        return f"{self.node} crashes, and {sequel}"


@frozen
class Partition:
    """Messages from `side` to the other nodes are blocked, and also those to `side`, unless it is `one_way`.

    Clients reach both sides.
    """

    at: float
    lasts: float
    side: frozenset[str]
    one_way: bool = False

    @property
    def nodes(self) -> tuple[str, ...]:
        return tuple(self.side)

    def blocks(self, sender: str, receiver: str) -> bool:
        return (sender in self.side) != (receiver in self.side) and (sender in self.side or not self.one_way)

    def describe(self, unit: str) -> str:
        way, to = ("from", "to") if self.one_way else ("between", "and")
        return f"for {self.lasts:.4g} {unit} no messages pass {way} {', '.join(sorted(self.side))} {to} the others"


type Mishap = Literal["loss", "duplication", "delay"]


@frozen
class MessageFault:
    """A fault of the next message of a type on a link, from the time `at` on and after `skip` others.

    The message or its copy is `late` by this time. Unlike a number of the message, its time and type change little
    when other items of a plan are deleted.
    """

    at: float
    mishap: Mishap
    sender: str
    receiver: str
    type: str
    skip: int = 0
    late: float = 0.0

    @property
    def nodes(self) -> tuple[str, ...]:
        return self.sender, self.receiver

    def describe(self, unit: str) -> str:
        late = f"{self.late:.4g} {unit}"
        what = {"loss": "is lost", "duplication": f"arrives again after {late}", "delay": f"is late by {late}"}
        which = f" number {self.skip + 1}" if self.skip else ""
        return f"`{self.type}`{which} from {self.sender} to {self.receiver} {what[self.mishap]}"


def draw_partition(rng: random.Random, at: float, lasts: float, nodes: Sequence[str], most: int) -> Partition:
    """Return a partition that cuts off at least one of the nodes, and at `most` so many."""
    return Partition(at, lasts, frozenset(rng.sample(nodes, rng.randint(1, most))), one_way=rng.random() < 0.3)


def blocked_until(partitions: Iterable[Partition], sender: str, receiver: str) -> float:
    """Return the end of the last partition that blocks a link, or 0 if none does."""
    return max((each.at + each.lasts for each in partitions if each.blocks(sender, receiver)), default=0.0)
