"""Faults and requests that follow what the nodes do. Each becomes an item of the run's plan, which replays alone."""

import math
import random
from collections.abc import Callable, Iterator, Sequence

from quorate.harness.drawing import RequestSource
from quorate.harness.faults import Crash, Mishap, Partition
from quorate.harness.plan import Plan, Request, StormLimits, round_time
from quorate.harness.steps import Message
from quorate.harness.system import all_nodes, crashing_roles, is_client
from quorate.harness.workloads import find_workload
from quorate.language import ir

type Repeat = Callable[[float], None]
"""Delivers an earlier message again, at this time."""

START_COST = 100
"""The number of inputs that take about as long as the start of a node."""

_CHANCES = {"partition": 0.08, "crash": 0.06, "delay": 0.08, "duplication": 0.8, "request": 0.5, "read": 0.5}
"""The probability of each reaction to a rare message. Each seed scales each of them."""

# Shares of the seconds with faults:
_RARE = 0.05  # a message is rare if its node has not sent this type for so long
_DULL = 0.02  # after so long without a rare message, the next node that sends to several others is cut off
_STALL = 0.05  # a stall of the network ends at the next multiple of this
_END = 0.95  # nothing begins later

_FREE_RESTARTS = 4  # each further one needs `START_COST` inputs, so starting nodes never takes most of a run
_EARLY_REQUESTS = 0.2  # the share of the requests that is available from the start; the others come with time


class Storm:
    """A rare message shows that a node has begun something. That is when faults, requests and old messages matter."""

    def __init__(self, spec: ir.Spec, plan: Plan, limits: StormLimits) -> None:
        self._plan, self._limits, self._rng = plan, limits, random.Random(f"storm {plan.seed}")
        scaled = {kind: chance * self._rng.choice((0.25, 1, 2)) for kind, chance in _CHANCES.items()}
        self._chances = {kind: scaled[kind] for kind in (*limits.faults, "request", "read") if kind in scaled}
        self._workload, self._source = find_workload(plan.workload), RequestSource(spec, plan, self._rng)
        self._planned_requests = len(self._source.requests)
        self._nodes = all_nodes(plan.groups)
        self._crashing = [node for role in crashing_roles(spec) for node in plan.groups[role]]
        self._last_sent: dict[tuple[str, str], float] = {}  # by node and type
        self._old: dict[str, dict[str, list[Repeat]]] = {}  # by receiver and type
        self._now = self._last_news = self._stalled_until = 0.0
        self._inputs = self._restarts = 0

    def follow(self, now: float, node: str, sent: Sequence[Message]) -> list[Request | Crash | Partition]:
        """Return what happens soon after an input, and repeat old messages. Call it before `sent` is transmitted."""
        self._now, self._inputs = now, self._inputs + 1
        if not sent or now >= _END * self._plan.seconds:
            return []
        changes = self._confirmed_changes(sent)
        to_nodes = [each for each in sent if not is_client(each.dest)]
        rarity = self._rate(node, [each.type for each in to_nodes] + [""] * bool(changes))
        is_dull = len({each.dest for each in to_nodes}) > 1 and now - self._last_news > _DULL * self._plan.seconds
        if rarity > 0.5 or is_dull:
            self._last_news = now
        self._stall_network(rarity)
        self._repeat_old_messages(node, rarity)
        return [
            *self._draw_faults(node, rarity, is_dull and rarity <= 0.5),
            *self._draw_requests(node, rarity, changes),
        ]

    def draw_mishaps(self) -> dict[Mishap, float]:
        """Hold a message until a stall ends. Then all arrive at once, so that nodes whose timers have expired race."""
        if (wait := self._stalled_until - self._now - self._plan.latency) <= 0:
            return {}
        return {"delay": round(wait + self._rng.random() * self._plan.latency, 9)}

    def remember(self, message: Message, repeat: Repeat) -> None:
        """Note a message that may arrive once more."""
        self._old.setdefault(message.dest, {}).setdefault(message.type, []).append(repeat)

    def _confirmed_changes(self, sent: Sequence[Message]) -> list[Request]:
        """Return the calls, and the requests other than reads, to which these messages reply without an error."""
        read = self._workload.last["type"] if self._workload and self._workload.change else None
        answered = (self._source.requests.get(each.dest) for each in sent if each.type != "error")
        return [each for each in answered if each is not None and (each.action or each.body["type"] != read)]

    def _rate(self, node: str, types: Sequence[str]) -> float:
        """Return how rare it is that this node sends one of these types, from 0 to 1."""
        earliest = min((self._last_sent.get((node, each), -math.inf) for each in types), default=self._now)
        self._last_sent |= {(node, each): self._now for each in types}
        return min(1.0, (self._now - earliest) / (_RARE * self._plan.seconds))

    def _stall_network(self, rarity: float) -> None:
        if self._now > self._stalled_until and self._happens("delay", rarity):
            period = _STALL * self._plan.seconds
            self._stalled_until = math.ceil((self._now + self._plan.latency) / period) * period

    def _repeat_old_messages(self, node: str, rarity: float) -> None:
        """The type is chosen first, because most messages are heartbeats."""
        if (old := self._old.get(node)) and self._happens("duplication", rarity):
            for _ in range(3):
                if repeats := self._rng.choice(list(old.values())):
                    repeats.pop(self._rng.randrange(len(repeats)))(self._soon())

    def _draw_faults(self, node: str, rarity: float, is_dull: bool) -> Iterator[Crash | Partition]:
        if len(self._nodes) > 1 and "partition" in self._chances and (is_dull or self._happens("partition", rarity)):
            lasts, side = round_time(self._rng.uniform(0.03, 0.15) * self._plan.seconds), self._aim(node, self._nodes)
            yield Partition(self._soon(), lasts, frozenset([side]), one_way=self._rng.random() < 0.3)
        if self._restarts < _FREE_RESTARTS + self._inputs // START_COST and self._happens("crash", rarity):
            self._restarts += 1
            yield Crash(self._soon(), self._aim(node, self._crashing), 0.0)

    def _draw_requests(self, node: str, rarity: float, changes: Sequence[Request]) -> Iterator[Request]:
        if not self._source.is_empty and self._happens("request", rarity):
            for _ in range(min(self._rng.randint(1, 3), self._requests_left())):
                yield self._source.draw(self._soon(), lambda nodes: self._aim(node, nodes))
        writes = [each for each in changes if not each.action]
        must_be_fresh = self._workload is not None and self._workload.level == "linearizable"
        if writes and must_be_fresh and self._happens("read", 1.0):
            for other in [each for each in self._plan.servers if each != node][: self._requests_left()]:
                yield self._source.read_after(writes[0], self._soon(), other)

    def _requests_left(self) -> int:
        """Requests cause rare messages, which cause requests, so without a pace the first seconds would use all."""
        share = min(1.0, _EARLY_REQUESTS + self._now / self._plan.seconds)
        return math.ceil(share * self._limits.requests) + self._planned_requests - len(self._source.requests)

    def _happens(self, kind: str, rarity: float) -> bool:
        return self._rng.random() < self._chances.get(kind, 0.0) * rarity

    def _soon(self) -> float:
        return round(self._now + self._rng.uniform(0.01, 3) * self._plan.latency, 9)

    def _aim(self, node: str, among: Sequence[str]) -> str:
        """Return mostly this node, if it is `among` those that are possible."""
        return node if node in among and self._rng.random() < 0.8 else self._rng.choice(among)
