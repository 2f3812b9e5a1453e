"""The plan of a simulated run: sizes, the quality of the network, and a schedule of faults.

A plan and its seed determine a run completely. `planned` draws a plan from a seed. Crashes and partitions are those of
`quorate test`; a crash during a write may lose it or not.
"""

import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from quorate.harness.faults import Crash, Partition, draw_partition
from quorate.harness.shrink import deletions

from models.raft import Timing


@dataclass(frozen=True, slots=True)
class SlowDisk:
    """Each write takes `latency`, and the node waits for it. This also has the effect of a paused process."""

    at: float
    lasts: float
    node: str
    latency: float

    @property
    def nodes(self) -> frozenset[str]:
        return frozenset({self.node})

    def describe(self, unit: str) -> str:
        return f"for {self.lasts:.0f} {unit} each write of {self.node} takes {self.latency:.0f} {unit}"


@dataclass(frozen=True, slots=True)
class Change:
    """An operator requests that the node joins or leaves."""

    at: float
    f: str
    node: str

    @property
    def nodes(self) -> frozenset[str]:
        return frozenset()  # it may be a new node

    def describe(self, unit: str) -> str:
        return f"{self.node} is to {self.f}"


Fault = Crash | Partition | SlowDisk | Change


@dataclass(frozen=True, slots=True)
class Features:
    """The extensions of Raft that are in use."""

    snapshots: bool = False
    membership: bool = False

    @property
    def names(self) -> tuple[str, ...]:
        return ("snapshots",) * self.snapshots + ("membership",) * self.membership


@dataclass(frozen=True, slots=True)
class Plan:
    """Everything that defines a run. Times are in milliseconds.

    Faults happen before `calm`. From then on no message is lost, and all operations must be answered by `end`.
    """

    protocol: str
    seed: int
    nodes: int = 3
    clients: int = 2
    operations: int = 8  # the number of operations per client
    readers: int = 0  # the number of clients that only read
    keys: int = 2
    loss: float = 0.0  # probability that a message is lost
    duplication: float = 0.0  # probability that it arrives twice
    delay: tuple[float, float] = (1.0, 8.0)
    tail: float = 0.0  # probability that it takes ten times as long
    skew: float = 0.0  # clocks are up to this fraction too fast or too slow
    faults: tuple[Fault, ...] = ()
    calm: float = 2500.0
    end: float = 20000.0
    snapshot_every: int | None = None
    local_reads: bool = False
    timing: Timing | None = None  # the timing of the nodes; None selects the default of the protocol

    @property
    def names(self) -> tuple[str, ...]:
        """Return the names of the initial nodes. For Paxos, `nodes` is the number of acceptors."""
        if self.protocol != "paxos":
            return tuple(f"s{i}" for i in range(self.nodes))
        return (*(f"a{i}" for i in range(self.nodes)), "p0", "p1", "l0", "l1")

    @property
    def joining(self) -> tuple[str, ...]:
        return tuple(fault.node for fault in self.faults if isinstance(fault, Change) and fault.f == "join")

    @property
    def features(self) -> Features:
        changes = any(isinstance(fault, Change) for fault in self.faults)
        return Features(self.snapshot_every is not None, changes)

    def describe(self) -> str:
        """Return a description of the plan for the user."""
        low, high = self.delay
        lines = [
            f"{self.protocol}, seed {self.seed}: {self.nodes} nodes, {self.clients} clients, each with "
            f"{self.operations} operations on {self.keys} keys",
            f"messages: {low:g} to {high:g} ms, {self.tail:.0%} ten times that, {self.loss:.0%} lost, "
            f"{self.duplication:.0%} twice; clocks up to {self.skew:.0%} off",
            *(f"at {fault.at:.0f} ms: {fault.describe('ms')}" for fault in self.faults),
        ]
        return "\n".join(lines)


def planned(protocol: str, seed: int, nodes: int | None = None, features: Features | None = None) -> Plan:
    """Return a plan with faults of all kinds, in random numbers."""
    features = features or Features()
    rng = random.Random(f"{protocol} {seed}")
    plan = Plan(
        protocol,
        seed,
        nodes=nodes or rng.choice((3, 3, 5)),
        clients=rng.randint(1, 3),
        operations=rng.randint(4, 10),
        keys=rng.randint(1, 3),
        loss=rng.choice((0.0, 0.02, 0.1)),
        duplication=rng.choice((0.0, 0.05)),
        delay=rng.choice(((1.0, 3.0), (1.0, 10.0), (1.0, 40.0))),
        tail=rng.choice((0.0, 0.02)),
        skew=rng.choice((0.0, 0.1, 0.3)),
        snapshot_every=rng.choice((3, 10)) if features.snapshots else None,
    )
    return _with_faults(plan, rng, features)


def _with_faults(plan: Plan, rng: random.Random, features: Features) -> Plan:
    faults: list[Fault] = []
    for _ in range(rng.randint(0, 6)):
        at, lasts = rng.uniform(100, plan.calm - 400), rng.uniform(50, 800)
        node = rng.choice(plan.names)
        match rng.choice(("crash", "crash", "partition", "disk")):
            case "crash":
                faults.append(Crash(at, node, lasts))
            case "partition":
                faults.append(draw_partition(rng, at, lasts, plan.names, plan.nodes // 2))
            case _:
                faults.append(SlowDisk(at, lasts, node, rng.choice((5.0, 30.0, 150.0))))
    if features.membership:
        faults += _changes(plan, rng)
    return replace(plan, faults=tuple(sorted(faults, key=lambda fault: fault.at)))


def _changes(plan: Plan, rng: random.Random) -> list[Fault]:
    """Return membership changes: some new servers join, and some leave."""
    members, found = list(plan.names), list[Fault]()
    at = 400.0
    for number in range(rng.randint(1, 3)):
        if len(members) > 2 and rng.random() < 0.5:
            found.append(Change(at, "leave", members.pop(rng.randrange(len(members)))))
        else:
            members.append(f"s{plan.nodes + number}")
            found.append(Change(at, "join", members[-1]))
        at += rng.uniform(0, 600)
    return found


def simpler(plan: Plan) -> Iterator[Plan]:
    """Return plans with something removed, the largest reductions first."""
    faults = plan.faults
    yield from (replace(plan, faults=fewer) for fewer in deletions(faults))
    for name in ("loss", "duplication", "tail", "skew"):
        if getattr(plan, name):
            yield _with(plan, name, 0.0)
    for nodes in range(1, plan.nodes):
        if not _names_another(plan, nodes):
            yield replace(plan, nodes=nodes)
    for name in ("clients", "operations", "keys"):
        for smaller in sorted({1, getattr(plan, name) // 2, getattr(plan, name) - 1}):
            if 0 < smaller < getattr(plan, name):
                yield _with(plan, name, smaller)
    for calm in (plan.calm / 2, plan.calm * 0.9):
        if all(fault.at < calm for fault in faults):
            yield replace(plan, calm=calm)
    if plan.delay != (1.0, 2.0):
        yield replace(plan, delay=(1.0, 2.0))


def _with(plan: Plan, name: str, value: Any) -> Plan:
    return replace(plan, **{name: value})


def _names_another(plan: Plan, nodes: int) -> bool:
    """Whether a fault names a node that the smaller plan does not have."""
    there = {*replace(plan, nodes=nodes).names}
    named = {name for fault in plan.faults for name in fault.nodes}
    return bool(named - there)
