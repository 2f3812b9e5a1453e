"""The plan of a run: its nodes, and a list of requests and faults. Times are in simulated seconds."""

import json
import math
import random
from collections.abc import Mapping
from dataclasses import asdict, field
from typing import Literal

from quorate.harness.faults import Crash, MessageFault, Mishap, Partition
from quorate.harness.system import Groups, all_nodes
from quorate.harness.workloads import Json
from quorate.support.frozen import frozen

type Topology = Literal["grid", "total"]


@frozen
class Request:
    """A new `client` sends this body to a node. It calls an `action` of the spec, or else belongs to the workload."""

    at: float
    node: str
    client: str
    body: Json
    action: str = ""

    @property
    def nodes(self) -> tuple[str, ...]:
        return (self.node,)

    def describe(self, unit: str) -> str:
        return f"{self.client} sends {json.dumps(self.body)} to {self.node}"


type Item = Request | Crash | Partition | MessageFault


@frozen
class StormLimits:
    """A storm may add these kinds of `faults` to a run, and so many `requests`.

    Unless it `needs_calm`, a long run may end with its faults, because the calm would cost half as much again.
    """

    faults: tuple[str, ...]
    requests: int
    needs_calm: bool


@frozen
class Plan:
    """All that determines a run, besides the program. It has faults for some `seconds`, and then a `calm`.

    The `seed` gives the random numbers of the nodes. In a plan that is newly drawn, it also chooses further faults of
    messages, with the probabilities in `rates` and a `mean_delay`, and the items of a `storm`. A run lists all of them
    in its own plan.
    """

    seed: int
    groups: Groups
    seconds: float
    calm: float
    workload: str | None = None
    items: tuple[Item, ...] = ()
    calls: tuple[str, ...] = ()  # the actions that clients can call
    rates: Mapping[Mishap, float] = field(default_factory=dict)
    mean_delay: float = 0.0
    topology: Topology = "grid"  # of the workload `broadcast`
    keeps_order: bool = False  # on each link, also if the network of the spec need not
    storm: StormLimits | None = None

    @property
    def latency(self) -> float:
        """The time that a message takes without a fault."""
        return self.seconds / 4000

    @property
    def servers(self) -> tuple[str, ...]:
        """The nodes that get the requests of the workload."""
        return next(iter(self.groups.values()))

    @property
    def neighbours(self) -> dict[str, list[str]]:
        """The neighbours of each node. In a grid, the servers fill the rows of a square. Other nodes adjoin all."""
        names, width = all_nodes(self.groups), math.ceil(math.sqrt(len(self.servers)))
        places = {name: divmod(i, width) for i, name in enumerate(self.servers) if self.topology == "grid"}

        def adjoin(a: str, b: str) -> bool:
            return math.dist(places[a], places[b]) == 1 if a in places and b in places else a != b

        return {a: [b for b in names if adjoin(a, b)] for a in names}

    def draw_mishaps(self, sender: str, receiver: str, number: int) -> dict[Mishap, float]:
        """Return the faults of the message with this number on a link by the `rates`, each with its delay."""
        if not self.rates:
            return {}
        rng = random.Random(f"{self.seed} {sender} {receiver} {number}")
        mishaps = [mishap for mishap, rate in self.rates.items() if rng.random() < rate]
        return {m: 0.0 if m == "loss" else round_time(rng.expovariate() * self.mean_delay) for m in mishaps}


def kind_of(item: Item) -> str:
    """Return `request`, or the name of a fault."""
    return item.mishap if isinstance(item, MessageFault) else type(item).__name__.lower()


def item_to_json(item: Item) -> Json:
    members = {name: value for name, value in asdict(item).items() if name != "mishap"}
    return {"kind": kind_of(item), **members, **({"side": sorted(item.side)} if isinstance(item, Partition) else {})}


def describe_item(item: Item) -> str:
    return f"at {item.at:g} s: {item.describe('s')}"


def round_time(seconds: float) -> float:
    """Round a time, so that reports and saved plans are easy to read."""
    return float(f"{seconds:.5g}")
