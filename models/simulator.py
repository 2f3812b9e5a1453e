"""A deterministic simulator: virtual time, disks, crashes, and a network that loses, delays, duplicates and reorders.

The plan determines the whole run. Events are processed in the order of their times.
"""

import heapq
import random
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from quorate.harness.faults import Crash, Partition, blocked_until

from models import trace
from models.client import Client, HistoryEvent
from models.node import Effects, Envelope, Event, Receive, Start, Timeout
from models.plan import Change, Plan, SlowDisk
from models.protocols import Machine, Protocol
from models.store import Operation
from models.trace import Json


@dataclass
class Run:
    """The result of a plan. `failure` is None if there was none; its first word is the kind of failure."""

    plan: Plan
    failure: str | None = None
    time: float = 0.0  # virtual, in milliseconds
    events: int = 0
    trace: list[Json] = field(default_factory=list)
    history: list[Json] = field(default_factory=list)


TOO_MANY = 50_000  # events in one run; a normal run has about a thousand


class Failure(Exception):
    """A property was violated."""


@dataclass
class Host:
    """A machine with a disk and a clock. `process` is None while it is down."""

    name: str
    number: int
    rate: float  # the speed of its clock
    disk: dict[str, Any] = field(default_factory=dict)
    process: Machine | Client | None = None
    boot: int = 0
    timers: dict[str, int] = field(default_factory=dict)  # the valid setting of each timer, by number
    slow_until: float = 0.0
    latency: float = 0.0
    busy_until: float = 0.0  # until then it waits for its disk, and processes no events
    writing: tuple[dict[str, Any], Effects] | None = None
    sent: int = 0  # the number of messages


class Simulation:
    """One run. With `record`, it keeps the trace.

    With `continue_after_failure`, it continues after nodes disagree, so that the history shows what clients observe.
    """

    def __init__(
        self, plan: Plan, protocol: Protocol, record: bool = False, continue_after_failure: bool = False
    ) -> None:
        self.plan = plan
        self.protocol = protocol
        self.record = record
        self.continue_after_failure = continue_after_failure
        self.rng = random.Random(plan.seed)
        self.now = 0.0
        self.run = Run(plan)
        self.agreed: dict[int, str] = {}
        self.hosts: dict[str, Host] = {}
        self.clients: list[Client] = []
        self.cuts: list[Partition] = []
        self._queue: list[tuple[float, int, Callable[[], None]]] = []
        self._count = 0
        self._settings = 0
        self._last_arrival: dict[tuple[str, str], float] = {}

    # --- the run ----------------------------------------------------------------------------------

    def execute(self) -> Run:
        self.set_up()
        try:
            while self._queue and not self.finished():
                self.now, _, callback = heapq.heappop(self._queue)
                if self.now > self.plan.end:
                    raise Failure(f"progress: some operations are unanswered after {self.plan.end:.0f} ms")
                callback()
                self.run.events += 1
                if self.run.events > TOO_MANY:
                    raise Failure(f"progress: some operations are unanswered after {TOO_MANY} events")
            self.check_acknowledged()
        except Failure as failure:
            self.run.failure = self.run.failure or str(failure)
        self.run.time = self.now
        return self.run

    def set_up(self) -> None:
        if self.record:
            # The nodes do not know exactly when a connection breaks, so the events of these traces are unordered.
            plan, ordered = self.plan, not self.protocol.fifo
            self.run.trace.append(self.protocol.header(plan, plan.features, plan.joining, ordered))
        for name in self.plan.names:
            self.add_host(name)
        for host in self.hosts.values():
            self.start_process(host)
        for host in list(self.hosts.values()):
            self.pass_event(host, host.boot, Start())
        for process in range(self.plan.clients if self.protocol.serves else 0):
            self.add_client(process, self.plan.clients, self.operations(process))
        for fault in self.plan.faults:
            self.schedule(fault.at, partial(self.inject, fault))

    def finished(self) -> bool:
        """Whether there are no more faults and all operations are answered. Protocols without clients get some time to
        agree."""
        if self.now < self.plan.calm:
            return False
        if self.protocol.serves:
            return all(client.done for client in self.clients)
        return self.protocol.settled(self.machines())

    def machines(self) -> list[Machine]:
        return [host.process for host in self.hosts.values() if host.process and not isinstance(host.process, Client)]

    def schedule(self, time: float, callback: Callable[[], None]) -> None:
        self._count += 1
        heapq.heappush(self._queue, (time, self._count, callback))

    # --- hosts ------------------------------------------------------------------------------------

    def add_host(self, name: str) -> Host:
        skew = self.plan.skew
        host = Host(name, len(self.hosts), 1 + self.rng.uniform(-skew, skew))
        self.hosts[name] = host
        return host

    def add_client(self, process: int, stride: int, operations: Iterator[Operation]) -> None:
        host = self.add_host(f"c{process}")
        rng = random.Random(f"{self.plan.seed} {host.name}")
        client = Client(process, stride, self.plan.names, operations, rng, self.report)
        self.clients.append(client)
        host.process = client
        self.schedule(1.0, lambda: self.pass_event(host, host.boot, Start()))

    def operations(self, process: int) -> Iterator[Operation]:
        """Return the client's operations. Each write has a unique value, so a history shows which write a read
        returned."""
        rng = random.Random(f"{self.plan.seed} operations {process}")
        for n in range(1, self.plan.operations + 1):
            key, value = f"k{rng.randrange(self.plan.keys)}", 100 * (process + 1) + n
            match "read" if process < self.plan.readers else rng.choice(("read", "read", "write", "write", "cas")):
                case "read":
                    yield Operation("read", key)
                case "write":
                    yield Operation("write", key, value)
                case _:
                    seen = [line["value"][1] for line in self.run.history if line["value"][0] == key]
                    plain = [v for v in seen if isinstance(v, int)]
                    yield Operation("cas", key, (plain[-1] if plain else None, value))

    def start(self, host: Host) -> None:
        self.start_process(host)
        self.pass_event(host, host.boot, Start())

    def start_process(self, host: Host) -> None:
        rng = random.Random(f"{self.plan.seed} {host.name} {host.boot}")
        machine = self.protocol.build(host.name, self.plan, rng, host.boot, self.record)
        fresh = machine.node.state() if self.record else {}
        machine.restore(host.disk)
        if host.boot and self.record:
            self.run.trace.append(trace.restart(host.name, self.local(host), fresh, machine.node.state()))
        host.process = machine

    def crash(self, host: Host, down: float) -> None:
        if host.process is None:
            return
        if host.writing is not None:
            durable, effects = host.writing
            if self.rng.random() < 0.5:  # the write had reached the disk: the step took place, but sent no messages
                host.disk = durable
                self.record_effects(effects)
        host.process, host.writing, host.busy_until = None, None, 0.0
        host.boot += 1
        host.timers.clear()
        if self.protocol.fifo:
            for other in self.machines():
                other.node.disconnected(host.name)
        if self.record:
            self.run.trace.append(trace.crash(host.name, self.local(host)))
        self.schedule(self.now + down, lambda: self.start(host))

    def local(self, host: Host) -> float:
        """Return the time on the host's clock."""
        return self.now * host.rate

    # --- steps ------------------------------------------------------------------------------------

    def pass_event(self, host: Host, boot: int, event: Event) -> None:
        """Pass an event to the host, unless it has crashed since. If it is waiting for its disk, it gets the event
        later."""
        if host.process is None or boot != host.boot:
            return
        if host.busy_until > self.now:
            self.schedule(host.busy_until, lambda: self.pass_event(host, boot, event))
            return
        effects = host.process.step(event, self.local(host))
        if not effects.write:
            self.carry_out(host, effects)
            return
        assert not isinstance(host.process, Client)
        durable = host.process.durable()
        latency = host.latency if self.now < host.slow_until else 0.0
        if not latency:
            host.disk = durable
            self.carry_out(host, effects)
            return
        host.writing, host.busy_until = (durable, effects), self.now + latency
        boots = {other.name: other.boot for other in self.hosts.values()}
        self.schedule(host.busy_until, lambda: self.written(host, boots))

    def written(self, host: Host, boots: Mapping[str, int]) -> None:
        """Continue the step that waited for the disk. `boots` are the start numbers of all hosts when it began."""
        if boots[host.name] == host.boot and host.writing:
            host.disk, effects = host.writing
            host.writing = None
            if self.protocol.fifo:  # the connection has been broken since
                effects.sent = [e for e in effects.sent if e.to is None or self.hosts[e.to].boot == boots[e.to]]
            self.carry_out(host, effects)

    def carry_out(self, host: Host, effects: Effects) -> None:
        self.record_effects(effects)
        for envelope in effects.sent:
            self.post(host, envelope)
        for timer, delay in effects.timers.items():
            self.set_timer(host, timer, delay)

    def record_effects(self, effects: Effects) -> None:
        for step in effects.steps:
            self.run.trace.append(trace.event(step))
        for index, value in effects.delivered:
            if self.agreed.setdefault(index, value) != value:
                self.report_failure(f"agreement: {value!r} and {self.agreed[index]!r} are delivered at {index}")

    def report_failure(self, failure: str) -> None:
        if not self.continue_after_failure:
            raise Failure(failure)
        self.run.failure = self.run.failure or failure

    def set_timer(self, host: Host, timer: str, delay: float | None) -> None:
        self._settings += 1
        host.timers[timer] = setting = self._settings
        if delay is None:
            return
        boot = host.boot

        def expire() -> None:
            if host.timers.get(timer) == setting:
                self.pass_event(host, boot, Timeout(timer))

        self.schedule(self.now + delay / host.rate, expire)

    # --- the network ------------------------------------------------------------------------------

    def post(self, host: Host, envelope: Envelope) -> None:
        if envelope.to is not None:
            self.transmit(host, envelope, envelope.to)
            return
        assert host.process and not isinstance(host.process, Client)
        for name in host.process.node.receivers(envelope.message):
            if name != host.name:
                self.transmit(host, envelope, name)

    def transmit(self, host: Host, envelope: Envelope, to: str) -> None:
        if to == host.name or to not in self.hosts:
            return
        host.sent += 1
        chance = Chance(self.plan.seed, host.number, host.sent)
        lost = self.now < self.plan.calm and chance.roll() < self.plan.loss
        if self.protocol.fifo and not self.is_client(host.name) and not self.is_client(to):
            self.arrive_in_order(host, envelope, self.hosts[to], self.delay(chance) * (10 if lost else 1))
        elif not lost and not self.blocked_until(host.name, to):
            self.schedule(self.now + self.delay(chance), partial(self.arrive, envelope, self.hosts[to]))
            if chance.roll() < self.plan.duplication:
                self.schedule(self.now + self.delay(chance), partial(self.arrive, envelope, self.hosts[to]))

    def is_client(self, name: str) -> bool:
        return isinstance(self.hosts[name].process, Client)

    def delay(self, chance: Chance) -> float:
        low, high = self.plan.delay
        delay = low + (high - low) * chance.roll()
        return delay * 10 if chance.roll() < self.plan.tail else delay

    def arrive(self, envelope: Envelope, host: Host) -> None:
        self.pass_event(host, host.boot, Receive(envelope))

    def arrive_in_order(self, sender: Host, envelope: Envelope, host: Host, delay: float) -> None:
        """Deliver a message as TCP does: lost messages are repeated, and a partition only delays them. Only a crash
        loses any."""
        if host.process is None:
            return
        link = (sender.name, host.name)
        time = max(self.now, self.blocked_until(*link)) + delay
        time = self._last_arrival[link] = max(time, self._last_arrival.get(link, 0.0))
        boots = (sender.boot, host.boot)

        def arrive() -> None:
            if boots != (sender.boot, host.boot):
                return  # a crash breaks the connection, which also loses unread messages
            if host.busy_until > self.now:
                self.schedule(host.busy_until, arrive)
                return
            self.pass_event(host, host.boot, Receive(envelope))

        self.schedule(time, arrive)

    def blocked_until(self, sender: str, to: str) -> float:
        """Return the time at which messages between the two can pass again, or 0 if they can now."""
        is_of_client = self.is_client(sender) or self.is_client(to)
        return 0.0 if is_of_client else blocked_until(self.cuts, sender, to)

    # --- faults -----------------------------------------------------------------------------------

    def inject(self, fault: Crash | Partition | SlowDisk | Change) -> None:
        match fault:
            case Crash(_, node, down):
                self.crash(self.hosts[node], down)
            case Partition(at, lasts):
                self.cuts.append(fault)
                self.schedule(at + lasts, lambda: self.cuts.remove(fault))
            case SlowDisk(at, lasts, node, latency):
                self.hosts[node].slow_until, self.hosts[node].latency = at + lasts, latency
            case Change(_, f, node):
                self.change(f, node)

    def change(self, f: str, node: str) -> None:
        """Request a membership change, as an operator: a client with a single operation."""
        if f == "join" and node not in self.hosts:
            self.start(self.add_host(node))
        process = 1000 + len(self.clients)
        self.add_client(process, 1000, iter([Operation(f, node)]))
        self.schedule(self.now, lambda: None)

    # --- what must hold ---------------------------------------------------------------------------

    def report(self, event: HistoryEvent) -> None:
        if event.f in ("read", "write", "cas"):
            self.run.history.append(event.shown(len(self.run.history), self.now))

    def check_acknowledged(self) -> None:
        """Check that every operation reported as done has been agreed on."""
        texts = set(self.agreed.values())
        for client in self.clients:
            for command in client.acknowledged:
                local = self.plan.local_reads and command.operation.f == "read"
                if not local and command.text() not in texts:
                    raise Failure(f"durability: {command.text()} was acknowledged and is not in the log")


class Chance:
    """A short stream of random numbers for one message.

    So the fate of a message does not depend on other events, and a plan without one of its faults gives a similar run.
    """

    def __init__(self, seed: int, host: int, message: int) -> None:
        self._state = (seed * 0x9E3779B97F4A7C15 + host * 0xBF58476D1CE4E5B9 + message * 0x94D049BB133111EB) & _MASK

    def roll(self) -> float:
        """Return a number between 0 and 1 (SplitMix64; Steele, Lea and Flood, OOPSLA 2014)."""
        self._state = (self._state + 0x9E3779B97F4A7C15) & _MASK
        z = self._state
        z = ((z ^ (z >> 30)) * 0xBF58476D1CE4E5B9) & _MASK
        z = ((z ^ (z >> 27)) * 0x94D049BB133111EB) & _MASK
        return (z ^ (z >> 31)) / 2**64


_MASK = 2**64 - 1


def simulate(plan: Plan, protocol: Protocol, record: bool = False, continue_after_failure: bool = False) -> Run:
    """Run the plan; see `Simulation`."""
    return Simulation(plan, protocol, record, continue_after_failure).execute()
