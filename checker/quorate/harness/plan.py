"""The plan of a run: its nodes, and a list of requests and faults. Times are in simulated seconds."""

import json
import math
import random
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, field, replace
from typing import Literal

from quorate.harness.faults import Crash, MessageFault, Mishap, Partition, draw_partition
from quorate.harness.system import Groups, all_nodes, crashing_roles, is_breaking
from quorate.harness.workloads import WORKLOADS, Json, draw_arguments
from quorate.language import ir
from quorate.support.frozen import frozen

type Topology = Literal["grid", "total"]

_MISHAPS: tuple[Mishap, ...] = ("loss", "duplication", "delay")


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
class Plan:
    """All that determines a run, besides the program. It has faults for some `seconds`, and then a `calm`.

    The `seed` gives the random numbers of the nodes. In a plan that is newly drawn, it also chooses further faults of
    messages, with the probabilities in `rates` and a `mean_delay`. A run lists them in its own plan.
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
        return {m: 0.0 if m == "loss" else _short(rng.expovariate() * self.mean_delay) for m in mishaps}


def kind_of(item: Item) -> str:
    """Return `request`, or the name of a fault."""
    return item.mishap if isinstance(item, MessageFault) else type(item).__name__.lower()


def item_to_json(item: Item) -> Json:
    members = {name: value for name, value in asdict(item).items() if name != "mishap"}
    return {"kind": kind_of(item), **members, **({"side": sorted(item.side)} if isinstance(item, Partition) else {})}


def describe_item(item: Item) -> str:
    return f"at {item.at:g} s: {item.describe('s')}"


def draw_plan(
    spec: ir.Spec, empty: Plan, faults: Collection[str], calls: Sequence[ir.ActionDecl], operations: int
) -> Plan:
    """Return the plan with requests and faults for its seed. Each seed has its own mixture, which can lack any kind."""
    rng = random.Random(f"plan {empty.seed}")
    seconds, nodes = empty.seconds, all_nodes(empty.groups)
    requests = _draw_requests(spec, empty, calls, operations, rng)
    items: list[Item] = [*requests]
    for _ in range(rng.choice((0, 1, 2, 4)) if "partition" in faults and len(nodes) > 1 else 0):
        at = _draw_fault_time(empty, requests, rng)
        lasts = _short(min(rng.uniform(0.05, 0.35) * seconds, seconds - at))
        items.append(draw_partition(rng, at, lasts, nodes, len(nodes) // 2))
    crashing = [node for role in crashing_roles(spec) for node in empty.groups[role]]
    for _ in range(rng.choice((0, 1, 3, 6)) if "crash" in faults else 0):
        at = _draw_fault_time(empty, requests, rng)
        down = 0.0 if is_breaking(spec) else rng.choice((0.0, rng.uniform(0, 0.2) * seconds))
        items.append(Crash(at, rng.choice(crashing), _short(min(down, seconds - at))))
    rates = {mishap: rng.choice((0.0, 0.05, 0.2)) for mishap in _MISHAPS if mishap in faults}
    return replace(empty, items=tuple(items), rates=rates, mean_delay=rng.choice((0.002, 0.025, 0.1)) * seconds)


def _draw_fault_time(plan: Plan, requests: Sequence[Request], rng: random.Random) -> float:
    """Half of the faults come while a request is under way, which takes too little of a run to be hit by chance."""
    latest = 0.95 * plan.seconds
    if requests and rng.random() < 0.5:
        return _short(min(rng.choice(requests).at + rng.uniform(0, 4) * plan.latency, latest))
    return _short(rng.uniform(0, latest))


def _draw_requests(
    spec: ir.Spec, plan: Plan, calls: Sequence[ir.ActionDecl], operations: int, rng: random.Random
) -> list[Request]:
    kinds: list[ir.ActionDecl | None] = [*calls, *[None] * (plan.workload is not None)]
    if not kinds:
        return []
    weights = [rng.choice((1, 3, 9)) for _ in kinds]
    crowding = rng.choice((0.0, 0.3, 0.6))  # the share of the requests that overlap with an earlier one
    times: list[float] = []
    for _ in range(operations):
        is_close = bool(times) and rng.random() < crowding
        times.append(times[-1] + rng.uniform(0, 4) * plan.latency if is_close else rng.uniform(0, plan.seconds))
    requests: list[Request] = []
    choices = random.Random(f"requests {plan.seed}")
    reuse = choices.choice((0.0, 0.3, 0.6))  # the share of the calls that are retries, and of the keys that are old
    keys = choices.choice((1, 1, 2, 3))  # with one key, most requests are in conflict
    elements: dict[str, list[str]] = {}

    def choose_element(sort: str, new: str) -> str:
        used = elements.setdefault(sort, [])
        used.append(choices.choice(used) if used and choices.random() < reuse else new)
        return used[-1]

    for number, at in enumerate(sorted(_short(min(time, plan.seconds)) for time in times), 1):
        if (action := rng.choices(kinds, weights)[0]) is not None:
            body = {"type": action.name, **draw_arguments(spec, action, plan.groups, rng, number, choose_element)}
            node = rng.choice(nodes := plan.groups[action.role or ""])
            earlier = [each for each in requests if each.action == action.name and each.node in nodes]
            if len(body) > 1 and earlier and choices.random() < reuse:
                retried = choices.choice(earlier)
                body, node = retried.body, choices.choice((retried.node, node))
            requests.append(Request(at, node, f"c{number}", body, action.name))
        elif plan.workload is not None:
            body = WORKLOADS[plan.workload].draw(rng, number)
            body = body | {"key": choices.randrange(keys)} if "key" in body else body
            requests.append(Request(at, rng.choice(plan.servers), f"c{number}", body))
    return requests


def _short(seconds: float) -> float:
    """Round a time, so that reports and saved plans are easy to read."""
    return float(f"{seconds:.5g}")
