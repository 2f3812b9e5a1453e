"""Random runs as programs make them, with inputs, copies of broadcasts and invariants, and their reference answer."""

import random
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache
from itertools import combinations
from typing import Any

from quorate.conform.conformance import ConformanceOptions
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.runs import RunChecker
from quorate.interpret.interpreter import State
from quorate.verdict import Conformance

from tests.conform.checking import spec_of
from tests.conform.oracle import Copy, Json, Line, Oracle, Step, Where, subset
from tests.conform.random_traces import NETWORKS, SPEC, TOP, damaged
from tests.conform.walks import NAMELESS, EventWriter, walk

STEPS = """\
    action rest
        require y > 0
        y := 0

    action shout(v in 0..1)
        if v < x
            send B(v)

    action shout_twice
        require x > 0
        send B(0)
        send B(x)

    on B(m)
        require y != 1
        y := m.v + 1
"""
BROADCAST = "message B(v: 0..2) from Node\n"
PING = """\
    action ping(n in Node)
        require n != self and y == 0
        send P(x) to n

    on P(m)
        y := m.v

message P(v: 0..2) from Node to Node
"""
INVARIANTS = (
    "",
    "forall p, q in Node: p != q and p.x == 2 => q.y == 0",
    "forall p, q in Node: p.x <= q.x + 1",
    "forall p, q in Node: sent M(1) from p to q => q.x > 0 or q.y > 0",
)
SILENT = ("Node.up", "Node.rest")


@cache
def little(network: str, top: bool, invariant: str, steps: str = "") -> EventWriter:
    own = "" if network == NETWORKS[0] else f"network {NETWORKS[0]} for B\n"
    more = BROADCAST + own + TOP * top + (f"invariant Claim\n    {invariant}\n" if invariant else "")
    text = SPEC.format(network=network, faults="", top=STEPS + steps + more)
    spec = spec_of(text)
    return EventWriter(spec, spec.instances[0])


@dataclass
class RunOracle(Oracle):
    """Knows inputs, and a broadcast `B` with its own network. With `silent`, only these steps can be silent."""

    silent: tuple[str, ...] = ()
    keeps_invariants: bool = True

    def steps(self, state: State) -> list[Step]:
        if state not in self._steps:
            self._steps[state] = self.allowed_steps(state)
        return self._steps[state]

    def allowed_steps(self, state: State) -> list[Step]:
        clauses = [
            c for p in self.spec.properties if p.kind == "invariant" and self.keeps_invariants for c in p.clauses
        ]
        return [each for each in super().steps(state) if self.writer.driver.holds(clauses, each.done.taken.state)]

    def networks(self, here: Where, step: Step, received: str | None, ids: Sequence[str]) -> Iterable[tuple[Copy, ...]]:
        if any(kind == "B" for kind, _ in (*step.sent, step.taken or ("", None))):
            return {here.network}
        return super().networks(here, step, received, ids)

    def by_event(self, here: Where, line: Line, later: Sequence[Line]) -> Iterator[tuple[Any, ...]]:
        event = line.event
        if not line.head.get("inputs") or "node" not in event:
            yield from super().by_event(here, line, later)
        elif event.get("action") == "restart":
            for before in self.ends_of_input(here, replace(line, event={"node": event["node"]})):
                yield from super().by_event(before, line, later)
        else:
            for end in self.ends_of_input(here, line):
                if self.agrees(end.state, line, "Node", {}):
                    yield end.state, end.network, end.contents

    def ends_of_input(self, first: Where, line: Line) -> Iterator[Where]:
        event = line.event
        todo = [(first, tuple(range(len(event.get("sent", ())))), "action" in event or "received" in event)]
        seen = set(todo)
        while todo:
            here, unsent, needs_core = todo.pop()
            if not unsent and not needs_core:
                yield here
            new = set(self.within_input(here, line, unsent, needs_core)) - seen
            seen |= new
            todo += new

    def within_input(self, here: Where, line: Line, unsent: tuple[int, ...], needs_core: bool) -> Iterator[Any]:
        event = line.event
        if needs_core and "action" not in event:
            yield from ((each, unsent, False) for each in self.after_ignoring(here, event))
        for step in self.steps(here.state):
            action = self.spec.actions[step.number]
            if action.kind == "lose":
                for network in self.networks(here, step, None, ()):
                    yield replace(here, state=step.done.taken.state, network=network), unsent, needs_core
            if step.node != event["node"] or action.kind not in NAMELESS:
                continue
            is_core = needs_core and event.get("action", action.label) == action.label
            is_core = is_core and subset(event.get("args", {}), step.json["args"])
            is_free = action.kind != "on" and bool(step.sent or not self.silent or action.qualified in self.silent)
            for as_core in [True] * is_core + [False] * is_free:
                for chosen in combinations(unsent, len(step.sent)):
                    rest = tuple(i for i in unsent if i not in chosen)
                    part = {"sent": [event["sent"][i] for i in chosen]}
                    part |= {"received": event["received"]} if as_core and "received" in event else {}
                    if not self.overtakes(event.get("sent", ()), chosen, rest):
                        for state, network, contents in self.by_messages(here, replace(line, event=part), step):
                            after = replace(here, state=state, network=network, contents=contents)
                            yield after, rest, needs_core and not as_core

    def overtakes(self, sent: Sequence[Json], chosen: Sequence[int], rest: Sequence[int]) -> bool:
        pairs = ((sent[i], sent[j]) for i in rest for j in chosen if i < j)
        return self.kind == "fifo" and any("to" in a and a["to"] == b.get("to") for a, b in pairs)

    def after_ignoring(self, here: Where, event: Json) -> Iterator[Where]:
        node = self.nodes["Node"].index(event["node"])
        for copy in here.contents:
            kind, message, name = copy
            if name != event["received"] or (kind != "B" and message[-1] != node):
                continue
            if kind == "B" or self.kind == "set":
                yield here
            elif copy in here.network:
                at = here.network.index(copy)
                if self.kind != "fifo" or not any(each[1][-2:] == message[-2:] for each in here.network[:at]):
                    yield replace(here, network=(*here.network[:at], (kind, message, ""), *here.network[at + 1 :]))


@dataclass(frozen=True)
class Run:
    """The lines of a trace, in which a broadcast is still one message."""

    writer: EventWriter
    lines: tuple[Json, ...]
    silent: tuple[str, ...]

    def expected(self, invariants: bool = True) -> bool | None:
        found = RunOracle(self.writer, [self.lines], silent=self.silent, keeps_invariants=invariants).answer()
        return None if found is None else found[0]

    def found(self, rng: random.Random | None = None, **options: Any) -> Conformance:
        return checker(self.writer, self.silent, **options).check(list(with_copies(self.lines, rng))).answer


@cache
def checker(writer: EventWriter, silent: tuple[str, ...], **options: Any) -> RunChecker:
    return RunChecker(writer.full_spec, NameMap(hidden=silent, lost_steps=False), ConformanceOptions(**options))


def with_copies(lines: Sequence[Json], rng: random.Random | None = None) -> Iterator[Json]:
    """Return the lines with one copy of each broadcast for each node.

    With `rng`, the copies are in any order, and some omit their fields. A trace that fits still does so.
    """
    nodes = lines[0]["nodes"]["Node"]
    broadcasts = {m["id"] for line in lines for m in line.get("sent", ()) if m["type"] == "B"}
    for line in map(dict, lines):
        if line.get("received") in broadcasts:
            line["received"] += f"@{line['node']}"
        if "sent" in line:
            copies = (
                [{**m, "id": f"{m['id']}@{n}", "to": n} for n in nodes] if m["type"] == "B" else [m]
                for m in line["sent"]
            )
            line["sent"] = [c for each in copies for c in each]
            if rng is not None:
                line["sent"] = scattered(line["sent"], rng)
        yield line


def scattered(sent: Sequence[Json], rng: random.Random) -> list[Json]:
    """Return the messages with each copy of a broadcast in a random place, and perhaps without its fields."""
    result, share = [m for m in sent if m["type"] != "B"], rng.choice((0, 0.5, 1))
    for copy in (m for m in sent if m["type"] == "B"):
        result.insert(rng.randint(0, len(result)), {**copy, "fields": {}} if rng.random() < share else copy)
    return result


def random_run(rng: random.Random) -> Run:
    """Return a trace of inputs or of steps, perhaps with an error."""
    writer = little(rng.choice(NETWORKS), rng.random() < 0.25, rng.choice(INVARIANTS) if rng.random() < 0.6 else "")
    head, *events = walk(writer, rng, rng.randrange(4, 14)).events()
    events = [e for e in events if e["action"] != "crash" and not e["action"].startswith("lose ")]
    head = {"trace": 1, "nodes": head["nodes"], "messages": True, "ordered": rng.random() < 0.6}
    head["inputs"] = rng.random() < 0.75
    events = [each for each in events if each["action"] != "restart" or rng.random() < 0.8]
    share = rng.choice((0, 0, 0.5))
    for event in events:
        fields = event.pop("set")
        if event["action"] != "restart" and rng.random() < share:
            event["is"] = fields
        if rng.random() < 0.7:
            event.pop("args", None)
    if head["inputs"]:
        events = list(as_inputs(events, rng))
    if rng.random() < 0.4:
        events = list(damaged(events, rng))
    for message in (m for event in events for m in event.get("sent", ())):
        if rng.random() < 0.15:
            message["fields"] = rng.choice(({}, {"v": rng.randrange(3)}))
    silent = rng.choice(((), SILENT, SILENT[:1], SILENT[1:])) if head["inputs"] else ()
    return Run(writer, (head, *events), silent)


def random_burst(rng: random.Random) -> Run:
    """Return a trace in which one input sends equal messages, and another node receives some of them in any order."""
    writer = little(rng.choice(NETWORKS), False, "")
    head = writer.header(next(iter(writer.driver.initial())))
    one, other = head["nodes"]["Node"]
    kinds = rng.choice(("MM", "MMM", "NMNM", "NMNM", "NMNM", "NMMN", "BBB"))
    fields = {kind: rng.choice(({}, {}, {"v": 1})) for kind in "MNB"}
    sent = [
        {"id": f"m{i}", "type": kind, "fields": fields[kind]} | ({} if kind == "B" else {"to": other})
        for i, kind in enumerate(kinds)
    ]
    events: list[Json] = [{"node": one, "sent": sent}]
    equal = [each for each in sent if each["type"] == kinds[0]]
    received = rng.choices(sent, k=2) if rng.random() < 0.3 else rng.sample(equal, len(equal))
    for x, message in enumerate(received):  # an `N` must have the `x` of its receiver
        events.append({"node": other, "is": {"x": x}})
        events.append({"node": other, "action": f"on {message['type']}", "received": message["id"], "is": {"x": x}})
    head = {"trace": 1, "nodes": head["nodes"], "messages": True, "ordered": True, "inputs": True}
    return Run(writer, (head, *events), SILENT[:1])


def random_pings(rng: random.Random) -> Run:
    """Return a trace whose inputs send several messages by steps that have no other effect, between silent steps."""
    writer = little(rng.choice(NETWORKS), False, "", PING)
    head = writer.header(next(iter(writer.driver.initial())))
    nodes, events, arriving = head["nodes"]["Node"], list[Json](), list[Json]()
    for turn in range(2):
        values = sorted(rng.choices(range(3), k=rng.randint(1, 3)))
        if rng.random() < 0.4:
            rng.shuffle(values)
        event: Json = {"node": nodes[turn]}
        if arriving:
            event |= {"received": rng.choice(arriving)["id"]} | rng.choice(({}, {"action": "on P"}))
        arriving = [
            {"id": f"p{turn}{i}", "type": "P", "to": nodes[1 - turn], "fields": {"v": v}} for i, v in enumerate(values)
        ]
        events.append(event | {"sent": arriving} | rng.choice(({}, {}, {"is": {rng.choice("xy"): rng.randrange(3)}})))
    head = {"trace": 1, "nodes": head["nodes"], "messages": True, "ordered": True, "inputs": True}
    return Run(writer, (head, *events), rng.choice((SILENT, SILENT[:1])))


def as_inputs(events: Iterable[Json], rng: random.Random) -> Iterator[Json]:
    """Join some steps of a node to one input, and leave out most names."""
    last: Json = {}
    for event in events:
        if "node" in event and event["action"] != "restart":
            if rng.random() < 0.8:
                event = {name: value for name, value in event.items() if name not in ("action", "args")}
            cores = sum("action" in each or "received" in each for each in (last, event))
            is_new = event.get("received") not in [m["id"] for m in last.get("sent", ())]
            if last.get("node") == event["node"] and last.get("action") != "restart" and cores < 2 and is_new:
                last.pop("is", None)
                last |= {**event, "sent": [*last["sent"], *event["sent"]]}
                continue
        if last:
            yield last
        last = event
    if last:
        yield last
