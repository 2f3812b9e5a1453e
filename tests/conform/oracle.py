"""A reference implementation of conformance: a search through all behaviours of a spec for one with the events of a
trace.

It follows the text of `docs/trace-format.md` and ignores speed. It shares no code with the reader and the matcher of
`quorate conform`.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from itertools import permutations, takewhile
from typing import Any

from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty

from tests.conform.walks import NAMELESS, EventWriter, ways

Json = dict[str, Any]

Copy = tuple[str, Value, str]
"""A message in transit: its kind, its fields, and its id if it has one."""

Lane = Any
"""The source of ordered events: a node, or the number of a file for events without a node."""


@dataclass(frozen=True)
class Line:
    """An event, with the header of its file, and the number of missing events of its node before it."""

    event: Json
    head: Json
    lane: Lane
    missing: int


@dataclass(frozen=True)
class Step:
    """A step of the spec, with its node, the messages that it sends, and the message that it removes from the
    network."""

    writer: EventWriter
    before: State
    number: int
    done: TakenStep
    node: Any
    sent: tuple[tuple[str, Value], ...]
    taken: tuple[str, Value] | None

    @cached_property
    def json(self) -> Json:
        return self.writer.step(self.before, self.done)


@dataclass(frozen=True)
class Where:
    """The progress of a run: the events taken in each lane, the state, the messages in transit, the content of messages
    with ids, the hidden steps since the last event, and the missing steps in each lane."""

    taken: tuple[int, ...]
    state: State
    network: tuple[Copy, ...] = ()
    contents: frozenset[Copy] = frozenset()
    hidden: int = 0
    gaps: tuple[int, ...] = ()


@dataclass
class Oracle:
    """Decides whether some behaviour has the events of the given files, each with its header."""

    writer: EventWriter
    files: Sequence[Sequence[Json]]
    hidden: tuple[str, ...] = ()
    most_hidden: int = 1
    ignore: frozenset[str] = frozenset()
    limit: int = 2000
    _steps: dict[State, list[Step]] = field(default_factory=dict)

    def answer(self) -> tuple[bool, int] | None:
        """Return whether there is such a behaviour, and how many events one can have in this order. Returns None if the
        search takes too long."""
        start = [
            Where((0,) * len(self.lanes), state, gaps=tuple(lane[0].missing for lane in self.lanes))
            for state in self.writer.driver.initial()
            if self.writer.header(state)["constants"] == self.files[0][0].get("constants", {})
        ]
        seen, todo, best = set(start), start, 0
        while todo:
            here = todo.pop()
            best = max(best, sum(here.taken))
            if sum(here.taken) == len(self.lines):
                return True, best
            for new in self.following(here):
                if new not in seen:
                    seen.add(new)
                    todo.append(new)
            if len(seen) > self.limit:
                return None
        return False, best

    # --- the trace ----------------------------------------------------------------------------------

    @cached_property
    def lines(self) -> list[Line]:
        found, last, missing = [], Counter[Lane](), Counter[Lane]()
        for i, (head, *events) in enumerate(self.files):
            for event in events:
                lane = event.get("node", ("nobody", i))
                if "seq" in event:
                    missing[lane] += event["seq"] - last[lane] - 1
                    last[lane] = event["seq"]
                if event.get("action") not in self.ignore:
                    found.append(Line(event, head, lane, missing.pop(lane, 0)))
        return found

    @cached_property
    def ordered(self) -> bool:
        return len(self.files) == 1 and bool(self.files[0][0].get("ordered"))

    @cached_property
    def lanes(self) -> list[list[Line]]:
        """Return the events of each node or, if they are ordered, all of them in one sequence."""
        by: dict[Lane, list[Line]] = {}
        for line in self.lines:
            by.setdefault(line.lane, []).append(line)
        return list(by.values())

    @cached_property
    def senders(self) -> Mapping[str, Line]:
        return {m["id"]: line for line in self.lines for m in line.event.get("sent", ()) if "id" in m}

    def next_lines(self, here: Where) -> Iterator[int]:
        """Return the lanes whose next event may come now."""
        for i, (taken, lane) in enumerate(zip(here.taken, self.lanes, strict=True)):
            if taken < len(lane) and (not self.ordered or self.lines[sum(here.taken)] is lane[taken]):
                event = lane[taken].event
                names = [*event.get("heard", ()), event.get("received")]
                senders = [self.senders[name] for name in names if isinstance(name, str) and name in self.senders]
                if all(self.is_taken(here, sender) for sender in senders):
                    yield i

    def is_taken(self, here: Where, line: Line) -> bool:
        return any(any(each is line for each in lane[:n]) for n, lane in zip(here.taken, self.lanes, strict=True))

    # --- what may follow ----------------------------------------------------------------------------

    def following(self, here: Where) -> Iterator[Where]:
        for i in self.next_lines(here):
            line, taken = self.lanes[i][here.taken[i]], tuple(n + (j == i) for j, n in enumerate(here.taken))
            later = self.lanes[i][taken[i]].missing if taken[i] < len(self.lanes[i]) else 0
            gaps = tuple(later if j == i else n for j, n in enumerate(here.gaps))
            for state, network, contents in self.by_event(here, line, self.lanes[i][taken[i] :]):
                yield Where(taken, state, network, contents, 0, gaps)
        for step in self.steps(here.state):
            action = self.spec.actions[step.number]
            is_silent = action.kind == "lose" or action.origin is ir.Origin.NEXT_ROUND
            if not (is_silent or action.qualified in self.hidden or any(here.gaps)):
                continue
            after = [(step.done.taken.state, network) for network in self.networks(here, step, None, ())]
            if is_silent:
                yield from (Where(here.taken, *new, here.contents, here.hidden, here.gaps) for new in after)
                continue
            if action.qualified in self.hidden and here.hidden < self.most_hidden:
                yield from (Where(here.taken, *new, here.contents, here.hidden + 1, here.gaps) for new in after)
            for i, lane in enumerate(self.lanes):
                if here.gaps[i] and (action.role is None or step.node == lane[0].event.get("node")):
                    gaps = tuple(n - (j == i) for j, n in enumerate(here.gaps))
                    yield from (Where(here.taken, *new, here.contents, here.hidden, gaps) for new in after)

    @property
    def spec(self) -> Any:
        return self.writer.spec

    def steps(self, state: State) -> list[Step]:
        if state not in self._steps:
            self._steps[state] = [
                self.step(state, number, done)
                for number in range(len(self.spec.actions))
                for done in ways(self.writer.driver, state, number)
            ]
        return self._steps[state]

    def step(self, state: State, number: int, done: TakenStep) -> Step:
        action = self.spec.actions[number]
        node = None if action.role is None else self.nodes[action.role][done.taken.choices[0][1]]
        taken = self.writer.received(done) if action.kind in ("on", "lose") else None
        return Step(self.writer, state, number, done, node, tuple(self.writer.sent(state, done)), taken)

    @cached_property
    def nodes(self) -> dict[str, list[Any]]:
        """Return the nodes of each role."""
        known = self.writer.header(next(iter(self.writer.driver.initial())))["nodes"]
        return {role.name: known[ty.show(role.type)] for role in self.spec.roles}

    def by_event(
        self, here: Where, line: Line, later: Sequence[Line]
    ) -> Iterator[tuple[State, tuple[Copy, ...], frozenset[Copy]]]:
        event, role = line.event, self.role(line.event)
        name = event.get("action")
        if name in ("crash", "restart") and name not in {a.qualified.rpartition(".")[2] for a in self.spec.actions
                                                         if a.kind not in ("crash", "stop")}:  # fmt: skip
            yield from ((*new, here.contents) for new in self.by_crash(here, line, later, role))
            return
        is_idle = name is None and not any(event.get(member) for member in ("args", "received", "sent"))
        if is_idle and self.agrees(here.state, line, role, event.get("set", {})):
            yield here.state, here.network, here.contents
        named = {a.role for a in self.spec.actions if a.label == name}
        for step in self.steps(here.state):
            action = self.spec.actions[step.number]
            if action.role is not None and (action.role != role or step.node != event["node"]):
                continue
            if action.role is None and name is not None and role in named and role is not None:
                continue
            if name != action.label and (
                name is not None or action.kind not in NAMELESS or action.origin is ir.Origin.NEXT_ROUND
            ):
                continue
            if not subset(event.get("args", {}), step.json["args"]) or not self.fields(here.state, step, line, role):
                continue
            yield from self.by_messages(here, line, step)

    def by_messages(
        self, here: Where, line: Line, step: Step
    ) -> Iterator[tuple[State, tuple[Copy, ...], frozenset[Copy]]]:
        """Return the possible states after a step whose received and sent messages match the event."""
        event, received, contents = line.event, None, here.contents
        if "received" in event:
            message = self.writer.received(step.done)
            if message is None:
                return
            if isinstance(event["received"], str):
                received = event["received"]
                known = [copy[:2] for copy in contents if copy[2] == received]
                if known or received in self.senders:
                    if message not in known:
                        return
                elif not self.is_strange(message[0]):
                    return
                contents |= {(*message, received)}
            elif not fits(event["received"], step.json["received"]):
                return
        given = event.get("sent", [] if line.head.get("messages") else None)
        for ids in self.names(given, step):
            new = frozenset((*m, name) for m, name in zip(step.sent, ids, strict=True) if name)
            for network in self.networks(here, step, received, ids):
                yield step.done.taken.state, network, contents | new

    def is_strange(self, kind: str) -> bool:
        """Whether a message of this kind may have been sent without an event that has its id."""
        if not all(head.get("messages") for head, *_ in self.files) or any(line.missing for line in self.lines):
            return True
        if any("id" not in m for line in self.lines for m in line.event.get("sent", ()) if m["type"] == kind):
            return True
        return any(kind in self.sends(name) for name in self.hidden)

    def sends(self, name: str) -> set[str]:
        """Return the kinds of messages that an action may send, according to its text."""
        span = next(a.span for a in self.spec.actions if a.qualified == name)
        below = span.source.text.splitlines()[span.line :]
        body = takewhile(lambda line: not line or line.startswith("        "), below)
        return {m.name for line in body for m in self.spec.messages if f"send {m.name}(" in line}

    def names(self, given: Sequence[Json] | None, step: Step) -> Iterable[tuple[str, ...]]:
        """Return the possible ids of the messages that a step sends."""
        if given is None:
            return {("",) * len(step.sent)}
        if len(given) != len(step.sent):
            return set()
        queued = self.kind == "fifo"
        return {
            tuple(given[i].get("id", "") for i in order)
            for order in permutations(range(len(given)))
            if all(fits(given[i], m) for i, m in zip(order, step.json["sent"], strict=True))
            and not (queued and any(
                order[a] > order[b] and step.sent[a][1][-2:] == step.sent[b][1][-2:]
                for a in range(len(order)) for b in range(a + 1, len(order))
            ))
        }  # fmt: skip

    # --- the network --------------------------------------------------------------------------------

    @property
    def kind(self) -> str:
        return "set" if self.spec.network is None else str(self.spec.network.kind)

    def networks(self, here: Where, step: Step, received: str | None, ids: Sequence[str]) -> Iterable[tuple[Copy, ...]]:
        """Return the possible messages in transit after a step, where their identity matters."""
        if self.kind == "set":
            return {()}
        sent = [(*m, name) for m, name in zip(step.sent, ids or ("",) * len(step.sent), strict=True)]
        handled = {a.message for a in self.spec.actions if a.kind == "on"}
        sent = [copy for copy in sent if copy[0] in handled]
        left = [here.network]
        if step.taken is not None:
            owned = [i for i, copy in enumerate(here.network) if copy[:2] == step.taken]
            if self.kind == "fifo":  # the first one in its queue
                owned = [i for i in owned if not any(c[1][-2:] == step.taken[1][-2:] for c in here.network[:i])]
            if received is not None and received in self.senders:
                owned = [i for i in owned if here.network[i][2] == received]
            elif received is not None and any(copy[2] == received for copy in here.contents):
                return set()  # it was already received
            left = [(*here.network[:i], *here.network[i + 1 :]) for i in owned]
        return {self.swept((*network, *sent), sent, step.done.taken.state) for network in left}

    def swept(self, network: tuple[Copy, ...], sent: Sequence[Copy], state: State) -> tuple[Copy, ...]:
        """Return the network without broken queues, and without the messages of completed rounds."""
        there = Counter(self.under_way(state))
        if Counter(copy[:2] for copy in network) == there:
            return network if self.kind == "fifo" else tuple(sorted(network, key=str))
        ends = {m[-2:] for _, m in there}
        kept = tuple(copy for copy in network if copy[1][-2:] in ends)
        assert Counter(copy[:2] for copy in kept) == there, (network, there)
        return kept

    def under_way(self, state: State) -> Iterator[tuple[str, Value]]:
        for i, variable in enumerate(self.spec.variables):
            match variable.type:
                case ty.Bag(ty.Message(name)):
                    yield from ((name, message) for message, n in state[i] for _ in range(n))
                case ty.Map(_, ty.Map(_, ty.Queue())):
                    yield from (message for row in state[i] for queue in row for message in queue)

    # --- fields -------------------------------------------------------------------------------------

    @cached_property
    def places(self) -> Callable[[State, Any, str | None], Json]:
        return cache(self.writer.fields)

    def role(self, event: Json) -> str | None:
        """Return the role that takes the step. In these specs, roles do not share names of nodes."""
        return next((role for role, nodes in self.nodes.items() if event.get("node") in nodes), None)

    def agrees(self, state: State, line: Line, role: str | None, fields: Json) -> bool:
        """Whether the state has the values that the event states, and these fields."""
        known = self.places(state, line.event.get("node"), role)
        return subset({**line.event.get("is", {})}, known) and subset(fields, known)

    def fields(self, before: State, step: Step, line: Line, role: str | None) -> bool:
        node, given = line.event.get("node"), line.event.get("set", {})
        if not given and "is" not in line.event and "complete" not in line.head:
            return True
        old = self.places(before, node, role)
        new = self.places(step.done.taken.state, node, role)
        complete = {
            place
            for place in new
            if place.rpartition(".")[2] in line.head.get("complete", ()) and ("." not in place or role is None)
        }
        same = all(new[place] == old[place] for place in complete if place not in given)
        return same and self.agrees(step.done.taken.state, line, role, given)

    # --- crashes ------------------------------------------------------------------------------------

    def by_crash(
        self, here: Where, line: Line, later: Sequence[Line], role: str | None
    ) -> Iterator[tuple[State, tuple[Copy, ...]]]:
        event = line.event
        kinds = {a.kind for a in self.spec.actions if a.role == role}
        breaking = self.spec.network is not None and self.spec.network.breaking
        restart = event["action"] == "restart"
        lane = next(lane for lane in self.lanes if any(each is line for each in lane))
        at = next(i for i, each in enumerate(lane) if each is line)
        down = at > 0 and lane[at - 1].event.get("action") == "crash"
        if role is None:
            yield here.state, here.network
            return
        if "crash" not in kinds and "stop" in kinds:
            steps, idle = [] if restart else ["stop"], False
        else:
            idle = "crash" not in kinds or (restart and down and not breaking)
            steps = ["crash"] if not idle or (restart and line.missing and "crash" in kinds) else []
        if idle and self.is_back(here.state, line, role):
            yield here.state, here.network
        for step in self.steps(here.state):
            action = self.spec.actions[step.number]
            if action.kind not in steps or action.role != role or step.node != event["node"]:
                continue
            if not self.is_back(step.done.taken.state, line, role):
                continue
            if breaking and not restart and later and later[0].event.get("action") == "restart":
                yield here.state, here.network  # the node takes the step after its restart
            else:
                yield from ((step.done.taken.state, new) for new in self.networks(here, step, None, ()))

    def is_back(self, state: State, line: Line, role: str) -> bool:
        """Whether the state of a crashed node matches the event, after the crash or after the restart."""
        event = line.event
        if not self.agrees(state, line, role, event.get("set", {})):
            return False
        if event["action"] == "crash":
            return True
        first = self.places(next(iter(self.writer.driver.initial())), event["node"], role)
        now = self.places(state, event["node"], role)
        durable = {v.short_name for _, v in self.writer.visible if v.role == role and v.kind == "durable"}
        complete = durable & {*line.head.get("complete", ())} - {*event.get("set", {})}
        return all(now[name] == first[name] for name in complete)


def subset(some: Json, known: Json) -> bool:
    return all(name in known and known[name] == value for name, value in some.items())


def fits(given: Json, message: Json) -> bool:
    """Whether a message matches the given part of a message."""
    ends = {end: given[end] for end in ("type", "from", "to") if end in given}
    return subset(ends, message) and subset(given.get("fields", {}), message["fields"])
