"""One run of a plan: the nodes in lock step, with a simulated clock, network and clients."""

import hashlib
import heapq
import itertools
import json
import os
import tempfile
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from quorate.harness.clients import LAST_TRIES, Clients
from quorate.harness.faults import Crash, MessageFault, Mishap, Partition, blocked_until
from quorate.harness.node import NodeFailed, NodeProcess
from quorate.harness.plan import Item, Plan, Request, describe_item
from quorate.harness.recording import Recording, begin_recording
from quorate.harness.stderr_log import StderrLog
from quorate.harness.steps import Message, Step, Translator
from quorate.harness.storm import START_COST, Storm
from quorate.harness.system import (
    all_nodes,
    crashing_roles,
    is_breaking,
    is_client,
    network_faults,
    option_error,
    restart_messages,
    roles_reading_shared_state,
)
from quorate.harness.workloads import Json, find_workload
from quorate.language import ir
from quorate.source import Source
from quorate.support.frozen import frozen
from quorate.verdict.program import NodeFailure

MAX_MESSAGES = 10_000
MAX_TICKS = 100_000
MAX_BYTES = 64 << 20
_MAX_TICKS_AT_ONCE = 1000
_LONG_RUN = 500  # messages
_LINGER_SECONDS = 0.05  # of real time, in which a node may still exit after its last answer
_HARNESS = "c0"
_SERVICES = ("lin-kv", "seq-kv", "lww-kv", "lin-tso")


@frozen
class Program:
    """How to start a node, and how to read its messages.

    `message_names` has those that a map file translates, and `declared` is that of each `Step`.
    """

    command: tuple[str, ...]
    variables: Mapping[str, str]
    glue: Source | None
    answer_seconds: float
    start_seconds: float  # for the first answer of a process
    message_names: Mapping[str, str]
    declared: frozenset[tuple[str, str]]


@frozen
class Overrun:
    """A limit of the harness that has ended a run at this time. It is no failure of the program.

    It `hides_failure` if a node is overdue with something, so that the run might have failed if it had gone on.
    """

    time: float
    message: str
    hides_failure: bool


class _LimitReached(Exception):
    pass


@frozen
class Record:
    """The course of a run. Its `plan` has the items that had an effect, in their order.

    `stderr` has the end of each node's standard error, and `excerpts` the lines of it for a report. `messages` has a
    line of JSON for each of their inputs and outputs. `unsimulated` has what the nodes have used although their preload
    cannot simulate it. `hiding_crashes` have hit a node that had not yet handled the exception of a task.

    `until` is the time at which the run was to end, if that is before its last requests. `history_times` has the time
    of each event of the history. `cost` stands for the real time of the run and its check, in inputs.
    """

    plan: Plan
    trace: Recording
    history: list[Json]
    has_last_reads: bool
    accepted_calls: int
    failure: NodeFailure | None
    stderr: Mapping[str, str]
    excerpts: Mapping[str, str]
    messages: list[str]
    unsimulated: tuple[str, ...]
    overrun: Overrun | None
    hiding_crashes: tuple[Crash, ...]
    until: float | None
    history_times: list[float]
    cost: int


@dataclass
class _Host:
    name: str
    role: str
    directory: str
    process: NodeProcess | None = None
    log: StderrLog = field(default_factory=StderrLog)
    starts: int = 0
    wake: float | None = None
    down_until: float = 0.0
    last_tick: float = 0.0
    ticks_at_once: int = 0
    unread_since: float | None = None  # since then, its program has had input that it has not read
    unhandled: tuple[float, str, bool] | None = None  # when and how a task has failed, and whether it is cancelled


def simulate(spec: ir.Spec, program: Program, plan: Plan, until: float | None = None) -> Record:
    """Run a plan to its end, a failure of a node or a limit, or `until` a time. Raises SpecError (Q1400 to Q1402)."""
    with tempfile.TemporaryDirectory(prefix="quorate-", ignore_cleanup_errors=True) as directory:
        return _Simulation(spec, program, plan, directory).run(until)


def _place_in_plan(item: Item) -> tuple[float, bool, str]:
    """A storm adds a duplication long after its time. Its plan must have the same order as that of its replay."""
    return item.at, isinstance(item, MessageFault), item.describe("s")


class _Simulation:
    def __init__(self, spec: ir.Spec, program: Program, plan: Plan, directory: str) -> None:
        self.spec, self.program, self.plan = spec, program, plan
        self.translator = Translator(program.glue, program.answer_seconds)
        roles = [(name, role) for role, names in plan.groups.items() for name in names]
        self.hosts = {name: _Host(name, role, os.path.join(directory, str(i))) for i, (name, role) in enumerate(roles)}
        self.notes = Path(directory, "unsimulated")
        self.notes.touch()
        self.trace = begin_recording(plan.groups, program.message_names)
        self.handlers = {(action.role, action.message) for action in spec.actions if action.kind == "on"}
        self.timed_roles = roles_reading_shared_state(spec)
        self.clients = Clients(plan)
        self.accepted_calls = 0
        self.now = 0.0
        self.used: list[Item] = []
        self.hiding_crashes: list[Crash] = []
        self.messages: list[str] = []
        self.history_times: list[float] = []
        self.storm = plan.storm and Storm(spec, plan, plan.storm)
        self.queue: list[tuple[float, int, Callable[[], None]]] = []
        self.order = itertools.count()
        self.ids = itertools.count(1)
        self.inputs = self.ticks = self.bytes = 0

        self.partitions: list[Partition] = []
        numbered = [(i, item) for i, item in enumerate(plan.items) if isinstance(item, MessageFault)]
        self.later_faults = sorted(numbered, key=lambda each: each[1].at, reverse=True)
        self.armed_faults: dict[tuple[tuple[str, str, str], int], list[tuple[int, MessageFault]]] = {}
        """The faults whose time has come, by their link and type, and the number of the message that they hit."""
        self.sent_at: dict[tuple[str, str, str], list[float]] = {}  # by link and type
        self.sent_on: Counter[tuple[str, str]] = Counter()
        self.sent_types: Counter[str] = Counter()
        self.last_arrival: dict[tuple[str, str, ir.Network | None], float] = {}

    # --- the run ----------------------------------------------------------------------------------

    def run(self, until: float | None) -> Record:
        failure = overrun = None
        try:
            self._begin()
            if until is None:
                self._advance(self.plan.seconds)
                until = self.plan.seconds if self._can_skip_calm() else None
            if until is None:
                self._advance(self.plan.seconds + self.plan.calm)
                self._check_inputs_read()
                self._check_exceptions_handled()
                self.clients.check_calls_answered()
                for requests in self.clients.last_requests():
                    for request in requests:
                        self._request(request)
                    self._advance(self.now + self.plan.calm / LAST_TRIES)
                self._check_exceptions_handled()
            else:
                self._advance(until)
            for host in self.hosts.values():
                if host.process is not None:
                    host.process.check_alive(_LINGER_SECONDS / len(self.hosts))
        except NodeFailed as failed:
            failure = NodeFailure(failed.kind, failed.node, self.now, failed.message, failed.line)
        except _LimitReached as reached:
            left = [f"; {each}" for each in self._describe_overdue()]
            overrun = Overrun(self.now, f"by {self.now:.3g} s, {reached}{''.join(left[:1])}", bool(left))
        finally:
            for host in self.hosts.values():
                self._kill(host)
        return Record(
            replace(
                self.plan, items=tuple(sorted(self.used, key=_place_in_plan)), rates={}, mean_delay=0.0, storm=None
            ),
            self.trace,
            self.clients.history,
            self.clients.has_last_reads,
            self.accepted_calls,
            failure,
            stderr={name: host.log.text for name, host in self.hosts.items()},
            excerpts={name: host.log.excerpt for name, host in self.hosts.items()},
            messages=self.messages,
            unsimulated=tuple(sorted({*self.notes.read_text("utf-8", "replace").splitlines()})),
            overrun=overrun,
            hiding_crashes=tuple(self.hiding_crashes),
            until=until,
            history_times=self.history_times,
            cost=self.inputs + START_COST * sum(host.starts for host in self.hosts.values()),
        )

    def _can_skip_calm(self) -> bool:
        """Whether a storm ends with its faults. It goes on if the calm is cheap, or a failure may have begun."""
        workload = find_workload(self.plan.workload)
        if self.plan.storm is None or self.plan.storm.needs_calm or (workload and workload.level == "eventual"):
            return False
        is_suspect = any(host.unhandled or host.unread_since is not None for host in self.hosts.values())
        is_open = is_suspect or self.hiding_crashes or self.clients.unanswered_call
        return self.sent_on.total() > _LONG_RUN and not is_open

    def _describe_overdue(self) -> Iterator[str]:
        """Return what fails the run if it stays so. Until the middle of the calm, faults explain a lack of answers."""
        hosts, middle = self.hosts.values(), self.plan.seconds + self.plan.calm / 2
        yield from (f"{host.name} has not yet handled {host.unhandled[1]}" for host in hosts if host.unhandled)
        if self.now <= middle:
            return
        for host in hosts:
            if host.unread_since is not None and host.unread_since <= middle:
                yield f"{host.name} has left input unread since {host.unread_since:g} s"
        if call := self.clients.unanswered_call:
            yield f"{call.node} has not yet replied to the call at {call.at:g} s"
        if self.clients.is_retrying:
            yield "a last request has not yet succeeded"

    def _check_inputs_read(self) -> None:
        """Fail a node that has stopped reading. The spec would accept this, because a node may ignore messages."""
        for host in self.hosts.values():
            if host.unread_since is not None and host.unread_since <= self.plan.seconds + self.plan.calm / 2:
                message = f"{host.name} leaves input unread from {host.unread_since:g} s to the end of the run"
                raise NodeFailed("no answer", host.name, message)

    def _check_exceptions_handled(self) -> None:
        """Fail a node that leaves the exception of a task unhandled, although it gets the time of a second run."""
        end = self.now
        for host in self.hosts.values():
            while host.unhandled is not None and host.unhandled[0] <= end:
                if self.now >= 2 * end and host.unhandled[2]:  # a request that is no longer needed, or a bug
                    hint = "if you expect that, read its `exception()`"
                    raise _LimitReached(f"{host.name} has only cancelled a task that had failed ({hint})")
                if self.now >= 2 * end:
                    message = f"{host.name} never handles the exception that ended a task at {host.unhandled[0]:g} s"
                    raise NodeFailed("exception", host.name, message, host.unhandled[1])
                self._advance(self.now + self.plan.calm / LAST_TRIES)

    def _begin(self) -> None:
        timed = (item for item in self.plan.items if not isinstance(item, MessageFault))
        for each in sorted(timed, key=describe_item):  # the order at one time must not depend on that in the plan
            self._schedule(each.at, partial(self._carry_out, each))
        for host in self.hosts.values():
            os.mkdir(host.directory)
            self._start(host)
        for host in self.hosts.values():
            self._initialise(host)

    def _schedule(self, time: float, action: Callable[[], None], rank: int | None = None) -> None:
        heapq.heappush(self.queue, (time, next(self.order) if rank is None else rank, action))

    def _advance(self, end: float) -> None:
        while self.queue and self.queue[0][0] <= end:
            self.now, _, action = heapq.heappop(self.queue)
            action()
        self.now = end

    def _carry_out(self, item: Request | Crash | Partition) -> None:
        if isinstance(item, Partition):
            self.used.append(item)
            self.partitions = [each for each in self.partitions if each.at + each.lasts > self.now]
            self.partitions.append(replace(item, lasts=min(item.lasts, self.plan.seconds - item.at)))
        elif (host := self.hosts[item.node]).process is None:
            return
        elif isinstance(item, Request):
            self.used.append(item)
            self._request(item)
        elif host.role in crashing_roles(self.spec):
            self.used.append(item)
            if host.unhandled is not None:
                self.hiding_crashes.append(item)
            self._crash(host, min(item.down, self.plan.seconds - item.at))

    # --- nodes ------------------------------------------------------------------------------------

    def _start(self, host: _Host) -> None:
        host.starts += 1
        if host.starts > 1 and host.log.text:
            host.log.add(f"--- restarted at {self.now:g} s ---\n".encode())
        seed = int.from_bytes(hashlib.sha256(ascii((self.plan.seed, host.name, host.starts)).encode()).digest()[:6])
        own = {"QUORATE_SEED": str(seed), "QUORATE_NODE": host.name, "QUORATE_DATA": host.directory}
        variables = {**self.program.variables, **own, "QUORATE_UNSIMULATED": str(self.notes)}
        host.process = NodeProcess(host.name, self.program.command, variables, host.log)

    def _initialise(self, host: _Host) -> None:
        names = all_nodes(self.plan.groups)
        roles = {role: list(nodes) for role, nodes in self.plan.groups.items()}
        body = {"type": "init", "node_id": host.name, "node_ids": names, "role": host.role, "roles": roles}
        self._tell(host, body)
        if self.plan.workload == "broadcast":
            self._tell(host, {"type": "topology", "topology": self.plan.neighbours})

    def _tell(self, host: _Host, body: Json) -> None:
        self._give(host, self._client_message(_HARNESS, host.name, body))

    def _request(self, request: Request) -> None:
        message = self._client_message(request.client, request.node, request.body)
        self.clients.send(request, message)
        self._time_history()
        self._give(self.hosts[request.node], message, request)

    def _time_history(self) -> None:
        self.history_times += [self.now] * (len(self.clients.history) - len(self.history_times))

    def _client_message(self, client: str, node: str, body: Json) -> Message:
        number = next(self.ids)
        return Message(str(number), client, node, {**body, "msg_id": body.get("msg_id", number)})

    def _kill(self, host: _Host) -> None:
        if host.process is not None:
            host.process.kill()
        host.process = host.wake = host.unread_since = host.unhandled = None

    def _crash(self, host: _Host, down: float) -> None:
        assert host.process is not None
        host.process.check_silent()
        self._kill(host)
        self.clients.give_up_calls(host.name)
        if down and not is_breaking(self.spec):
            host.down_until = self.now + down
            self._schedule(host.down_until, partial(self._restart, host), -next(self.order))  # before held messages
        else:
            self._restart(host)

    def _restart(self, host: _Host) -> None:
        self._start(host)
        self._initialise(host)
        if is_breaking(self.spec):
            for other in (each for each in self.hosts.values() if each is not host):
                self._tell(other, {"type": "disconnected", "node": host.name})

    def _give(self, host: _Host, message: Message | None, request: Request | None = None) -> None:
        """Give an input to a node, and carry out its answer. A tick that is due comes first, as an input of its own."""
        while message is not None and host.wake is not None and host.wake <= self.now:
            self._tick(host, host.wake)
        has_handler = message is not None and (host.role, self.trace.kinds.get(message.id)) in self.handlers
        if message is not None and has_handler:
            self.trace.arrived.add((host.role, self.trace.kinds[message.id]))
        step = Step(host.name, self.now, message, has_handler, declared=self.program.declared)
        line = {} if message is None else {"src": message.src, "dest": message.dest, "body": message.body}
        wake = self._read_answer(host, {**line, "now": self.now}, step)
        if request and request.action and not any(m.dest == request.client and m.type == "error" for m in step.sent):
            arguments = {name: value for name, value in request.body.items() if name != "type"}
            step.call = {"action": request.action, **({"args": arguments} if arguments else {})}
            self.accepted_calls += 1
        events = self.translator.events(step)
        if host.starts > 1 and message is not None and (message.src, message.type) == (_HARNESS, "init"):
            events = self.trace.with_restart(step, events, restart_messages(self.spec, host.role))
        if host.role in self.timed_roles and not any("sent" in event for event in events):
            events.append({**step.stamp, "sent": []})  # a silent step may be possible only now
        self.trace.add(step, events)
        for item in self.storm.follow(self.now, host.name, step.sent) if self.storm else ():
            self._schedule(item.at, partial(self._carry_out, item))
        for each in step.sent:
            if (each.dest, each.type) == (_HARNESS, "error"):
                raise NodeFailed("output", host.name, f"{host.name} replies with an error to c0", each.line)
            if is_client(each.dest):
                self.clients.receive(host.name, each)
                self._time_history()
            else:
                self._transmit(host, each)
        if wake is not None and wake != host.wake:
            self._schedule(max(wake, self.now), partial(self._tick, host, wake))
        host.wake = wake

    def _read_answer(self, host: _Host, line: Json, step: Step) -> float | None:
        """Add the outputs to the step, and return the time of the node's next timer."""
        assert host.process is not None
        seconds = self.program.answer_seconds if host.process.has_answered else self.program.start_seconds
        self.inputs += 1
        self.messages.append(json.dumps({"node": host.name, "input": line}))
        for output in host.process.answer(line, seconds):
            text = json.dumps(output, sort_keys=True)
            self.messages.append(f'{{"node": {json.dumps(host.name)}, "output": {text}}}')
            self.bytes += len(text)
            if "idle" in output:
                break
            if "event" in output:
                step.logged.append(output["event"])
                step.logged_after.append(len(step.sent))
                continue
            src, dest = output.get("src", host.name), output["dest"]
            if dest in _SERVICES and dest not in self.hosts:
                message = f"{host.name} sends to Maelstrom's service `{dest}`, which `quorate test` does not provide"
                raise option_error(message, f"let your program play it as a last node: add `--nodes other={dest}`")
            if dest not in self.hosts and not is_client(dest):
                why = f"goes to `{dest}`, which is neither a node nor a client; `--nodes` has {', '.join(self.hosts)}"
                raise host.process.wrong_output(output, why)
            if src != host.name and not (isinstance(src, str) and is_client(src) and src != _HARNESS):
                raise host.process.wrong_output(output, "has a `src` that is neither this node nor a client")
            step.sent.append(Message(str(next(self.ids)), src, dest, output["body"]))
            if len(step.sent) > MAX_MESSAGES:
                raise host.process.wrong_output(output, f"follows {MAX_MESSAGES:,} messages of one answer", "flood")
        if self.bytes > MAX_BYTES:
            raise _LimitReached(f"the nodes have printed more than {MAX_BYTES >> 20} MiB")
        host.unhandled = output.get("unhandled") and tuple(output["unhandled"])
        if not output.get("unread"):
            host.unread_since = None
        elif host.unread_since is None:
            host.unread_since = self.now
        return None if output["idle"] is None else float(output["idle"])

    def _tick(self, host: _Host, wake: float) -> None:
        if wake != host.wake:
            return
        host.wake = None
        host.ticks_at_once = host.ticks_at_once + 1 if host.last_tick == self.now else 0
        host.last_tick = self.now
        self.ticks += 1
        if host.ticks_at_once > _MAX_TICKS_AT_ONCE:
            message = f"{host.name} stops the clock: {_MAX_TICKS_AT_ONCE:,} times, its `idle` is not in the future"
            raise NodeFailed("flood", host.name, message, json.dumps({"idle": wake}))
        if self.ticks > MAX_TICKS:
            raise _LimitReached(f"the nodes have had more than {MAX_TICKS:,} ticks")
        self._give(host, None)

    # --- the network ------------------------------------------------------------------------------

    def _transmit(self, host: _Host, message: Message) -> None:
        link = host.name, message.dest
        self.sent_on[link] += 1
        self.sent_types[message.type] += 1
        if self.sent_on.total() > MAX_MESSAGES:
            raise _LimitReached(self._describe_traffic())
        kind = self.trace.kinds.get(message.id, self.trace.kind_of(message.body))
        network = self.spec.network and self.spec.network_of(kind)
        earlier = self.sent_at.get((*link, message.type), ())
        skip = len(earlier) - bisect_left(earlier, self.now)
        late = self._choose_mishaps(host.name, message, network)
        if "loss" in late:
            return
        first = self.now + self.plan.latency + late.get("delay", 0.0)
        times = [first, first + late["duplication"]] if "duplication" in late else [first]
        if self.plan.keeps_order or (network is not None and network.kind == "fifo"):
            channel = *link, None if self.plan.keeps_order else network
            times[1:] = (min(time, self.plan.seconds) for time in times[1:])  # a copy must not block the calm phase
            times = [max(time, first, self.last_arrival.get(channel, 0.0)) for time in times]
            self.last_arrival[channel] = times[-1]
        starts = host.starts, self.hosts[message.dest].starts
        deliver = partial(self._deliver, host, message, network, starts)
        ranks = next(self.order), next(self.order)  # the second is that of a copy, also if a storm adds it later
        for time, rank in zip(times, ranks, strict=False):
            self._schedule(time, partial(deliver, rank), rank)
        # On a link that keeps its order, a late copy would have held back the messages that have arrived since.
        if self.storm and len(times) == 1 and "duplication" in network_faults(network) and not self.plan.keeps_order:
            fault = MessageFault(self.now, "duplication", *link, message.type, skip)
            self.storm.remember(message, partial(self._repeat, fault, first, deliver, ranks[1]))

    def _repeat(self, fault: MessageFault, first: float, deliver: Callable[[int], None], rank: int, at: float) -> None:
        """Deliver an old message again `at` a time. In the plan, it was duplicated when it was sent."""
        if at > first:
            self.used.append(fault := replace(fault, late=round(at - first, 9)))
            self._schedule(first + fault.late, partial(deliver, rank), rank)

    def _choose_mishaps(self, sender: str, message: Message, network: ir.Network | None) -> dict[Mishap, float]:
        """Return the faults of a message that is being sent, each with its delay, and note them as used."""
        if self.now >= self.plan.seconds:
            return {}
        key = sender, message.dest, message.type
        earlier = self.sent_at.setdefault(key, [])

        def skipped_since(time: float) -> int:
            return len(earlier) - bisect_left(earlier, time)

        while self.later_faults and self.later_faults[-1][1].at <= self.now:
            place, fault = self.later_faults.pop()
            own = fault.sender, fault.receiver, fault.type
            number = bisect_left(self.sent_at.get(own, ()), fault.at) + fault.skip
            self.armed_faults.setdefault((own, number), []).append((place, fault))
        due = [each for _, each in sorted(self.armed_faults.pop((key, len(earlier)), ()))]
        mishaps = self.plan.draw_mishaps(sender, message.dest, self.sent_on[sender, message.dest])
        mishaps |= self.storm.draw_mishaps() if self.storm else {}
        mishaps |= {each.mishap: each.late for each in due}
        mishaps = {mishap: late for mishap, late in mishaps.items() if mishap in network_faults(network)}
        if "loss" in mishaps:
            mishaps = {"loss": 0.0}
        self.used += (MessageFault(self.now, m, *key, skipped_since(self.now), late) for m, late in mishaps.items())
        earlier.append(self.now)
        return {mishap: min(late, self.plan.seconds - self.now) for mishap, late in mishaps.items()}

    def _deliver(
        self, sender: _Host, message: Message, network: ir.Network | None, starts: tuple[int, int], rank: int
    ) -> None:
        """Give a message to its receiver. If that is cut off or down, the message is lost if it may be, or waits."""
        host = self.hosts[message.dest]
        if network is not None and network.breaking and starts != (sender.starts, host.starts):
            return
        reachable = max(blocked_until(self.partitions, sender.name, host.name), host.down_until)
        if reachable <= self.now:
            self._give(host, message)
        elif "loss" not in network_faults(network):
            self._schedule(reachable, partial(self._deliver, sender, message, network, starts, rank), rank)

    def _describe_traffic(self) -> str:
        (sender, receiver), most = self.sent_on.most_common(1)[0]
        text = f"the nodes have sent more than {MAX_MESSAGES:,} messages, {most:,} of them from {sender} to {receiver}"
        return text + ", and {1:,} of the type `{0}`".format(*self.sent_types.most_common(1)[0])
