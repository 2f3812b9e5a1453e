"""The random requests and faults of a seed, as far as they are known before its run."""

import random
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from quorate.harness.faults import Crash, Mishap, draw_partition
from quorate.harness.plan import Item, Plan, Request, StormLimits, round_time
from quorate.harness.system import all_nodes, crashing_roles, is_breaking
from quorate.harness.workloads import WORKLOADS, draw_arguments, find_action
from quorate.language import ir

type ChooseNode = Callable[[Sequence[str]], str]

_MISHAPS: tuple[Mishap, ...] = ("loss", "duplication", "delay")


def draw_plan(spec: ir.Spec, empty: Plan, faults: Collection[str], operations: int, most_operations: int) -> Plan:
    """Return the plan for the seed of an empty one. Each seed has its own mixture, which can lack any kind of fault.

    An even seed has `operations` requests and faults at random times, and every second of these has a storm too. An
    odd seed leaves all faults to a storm, and at least half of the `most_operations`.
    """
    rng = random.Random(f"plan {empty.seed}")
    is_only_storm = empty.seed % 2 == 1
    requests = _draw_requests(
        spec, empty, min(operations, -(-most_operations // 2)) if is_only_storm else operations, rng
    )
    storm = StormLimits(tuple(faults), most_operations - len(requests), needs_calm=not is_only_storm)
    plan = replace(empty, items=tuple(requests), storm=storm if empty.seed % 4 else None)
    return plan if is_only_storm else _add_faults(spec, plan, faults, requests, rng)


def _add_faults(
    spec: ir.Spec, plan: Plan, faults: Collection[str], requests: Sequence[Request], rng: random.Random
) -> Plan:
    seconds, nodes = plan.seconds, all_nodes(plan.groups)
    items: list[Item] = [*requests]
    for _ in range(rng.choice((0, 1, 2, 4)) if "partition" in faults and len(nodes) > 1 else 0):
        at = _draw_fault_time(plan, requests, rng)
        lasts = round_time(min(rng.uniform(0.05, 0.35) * seconds, seconds - at))
        items.append(draw_partition(rng, at, lasts, nodes, len(nodes) // 2))
    crashing = [node for role in crashing_roles(spec) for node in plan.groups[role]]
    for _ in range(rng.choice((0, 1, 3, 6)) if "crash" in faults else 0):
        at = _draw_fault_time(plan, requests, rng)
        down = 0.0 if is_breaking(spec) else rng.choice((0.0, rng.uniform(0, 0.2) * seconds))
        items.append(Crash(at, rng.choice(crashing), round_time(min(down, seconds - at))))
    rates = {mishap: rng.choice((0.0, 0.05, 0.2)) for mishap in _MISHAPS if mishap in faults}
    return replace(plan, items=tuple(items), rates=rates, mean_delay=rng.choice((0.002, 0.025, 0.1)) * seconds)


def _draw_fault_time(plan: Plan, requests: Sequence[Request], rng: random.Random) -> float:
    """Half of the faults come while a request is under way, which takes too little of a run to be hit by chance."""
    latest = 0.95 * plan.seconds
    if requests and rng.random() < 0.5:
        return round_time(min(rng.choice(requests).at + rng.uniform(0, 4) * plan.latency, latest))
    return round_time(rng.uniform(0, latest))


def _draw_requests(spec: ir.Spec, plan: Plan, operations: int, rng: random.Random) -> list[Request]:
    source = RequestSource(spec, plan, rng)
    if source.is_empty:
        return []
    crowding = rng.choice((0.0, 0.3, 0.6))  # the share of the requests that overlap with an earlier one
    times: list[float] = []
    for _ in range(operations):
        is_close = bool(times) and rng.random() < crowding
        times.append(times[-1] + rng.uniform(0, 4) * plan.latency if is_close else rng.uniform(0, plan.seconds))
    return [source.draw(at, rng.choice) for at in sorted(round_time(min(time, plan.seconds)) for time in times)]


class RequestSource:
    """Draws calls and requests of the workload for a plan. `requests` has those of the plan and these, by client."""

    def __init__(self, spec: ir.Spec, plan: Plan, rng: random.Random) -> None:
        self.requests = {item.client: item for item in plan.items if isinstance(item, Request)}
        self._spec, self._plan, self._rng = spec, plan, rng
        self._kinds: list[ir.ActionDecl | None] = [find_action(spec, name) for name in plan.calls]
        self._kinds += [None] * (plan.workload is not None)
        self._weights = [rng.choice((1, 3, 9)) for _ in self._kinds]
        self._choices = random.Random(f"requests {plan.seed}")
        self._reuse = self._choices.choice((0.0, 0.3, 0.6))  # the share of retried calls, and of old elements
        self._keys = self._choices.choice((1, 1, 2, 3))  # with one key, most requests are in conflict
        self._elements: dict[str, list[str]] = {}

    @property
    def is_empty(self) -> bool:
        return not self._kinds

    def draw(self, at: float, choose_node: ChooseNode) -> Request:
        """Return a request of a new client for this time."""
        number, choices = len(self.requests) + 1, self._choices
        if (action := self._rng.choices(self._kinds, self._weights)[0]) is None:
            body = WORKLOADS[self._plan.workload or ""].draw(self._rng, number)
            body = body | {"key": choices.randrange(self._keys)} if "key" in body else body
            return self._add(Request(at, choose_node(self._plan.servers), f"c{number}", body))
        arguments = draw_arguments(self._spec, action, self._plan.groups, self._rng, number, self._choose_element)
        body, node = {"type": action.name, **arguments}, choose_node(nodes := self._plan.groups[action.role or ""])
        earlier = [each for each in self.requests.values() if each.action == action.name and each.node in nodes]
        if arguments and earlier and choices.random() < self._reuse:
            retried = choices.choice(earlier)
            body, node = retried.body, choices.choice((retried.node, node))
        return self._add(Request(at, node, f"c{number}", body, action.name))

    def read_after(self, change: Request, at: float, node: str) -> Request:
        """Return a request of a new client that shows whether a request of the workload has had its effect."""
        key = {"key": change.body["key"]} if "key" in change.body else {}
        return self._add(
            Request(at, node, f"c{len(self.requests) + 1}", WORKLOADS[self._plan.workload or ""].last | key)
        )

    def _add(self, request: Request) -> Request:
        self.requests[request.client] = request
        return request

    def _choose_element(self, sort: str, new: str) -> str:
        used = self._elements.setdefault(sort, [])
        used.append(self._choices.choice(used) if used and self._choices.random() < self._reuse else new)
        return used[-1]
