"""Random runs of a spec as traces, in the format that `docs/trace-format.md` describes."""

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import State
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.scenarios.documents import trace_value

from tests.catalogue import loaded

Json = dict[str, Any]

NAMELESS = ("action", "timeout", "on")
"""The kinds of steps that a trace need not name."""


@dataclass(frozen=True)
class Walk:
    """A run: its steps, each with the state before it."""

    writer: EventWriter
    steps: tuple[tuple[State, TakenStep], ...]

    def events(self, plain: bool = False) -> list[Json]:
        """Return the complete trace. With `plain`, it has no ids, so receipts repeat the content of the message."""
        names: dict[tuple[str, Value], list[str]] = {}
        network_of = self.writer.spec.network_of
        found: list[Json] = [self.writer.header(self.steps[0][0])]
        for before, done in self.steps:
            found.append(event := self.writer.event(before, done))
            received = None if plain else self.writer.received(done)
            if received is not None:
                alike = names[received]
                once = network_of(received[0]).kind != "set"
                takes = once and self.writer.spec.actions[done.taken.action].takes_message
                name = alike.pop(0) if takes else alike[-1]
                if not event["action"].startswith("lose "):
                    event["received"] = name
            crashes = self.writer.spec.actions[done.taken.action].kind == "crash"
            if crashes:  # a `breaking` network loses the messages from the node or to it
                lost = done.taken.choices[0][1]
                names = {m: ids for m, ids in names.items() if not (network_of(m[0]).breaking and lost in m[1][-2:])}
            messages = zip(event["sent"], self.writer.sent(before, done), strict=True)
            for number, (message, sent) in enumerate(messages):
                if not plain:
                    message["id"] = f"{event.get('node', '')}.{len(found)}.{number}"
                    names.setdefault(sent, []).append(message["id"])
            if crashes:
                found.append(self.writer.restart(event["node"], done))
            if event["action"] == "crash" and event["sent"]:
                found[-1]["sent"], event["sent"] = event["sent"], []
        return found


class EventWriter:
    """Writes steps of an instance as events, without the limits of the instance."""

    def __init__(self, full_spec: ir.Spec, decl: ir.InstanceDecl) -> None:
        self.full_spec, self.decl = full_spec, replace(decl, limits=())
        self.driver = Driver(instantiate(prepare_for_instance(full_spec, self.decl), self.decl))
        self.spec = self.driver.spec
        self.visible = [(i, v) for i, v in enumerate(self.spec.variables) if v.kind in ("state", "durable", "volatile")]

    def overrides(self) -> dict[str, str]:
        """Return the settings that a trace cannot contain."""
        return {n: family.size.span.text for n, family in self.decl.quorums if isinstance(family, ir.OfSize)}

    def header(self, state: State) -> Json:
        domains = self.driver.domains(state)
        constants = self.driver.instance.valuations[self.driver.valuation_index(state)].constants
        sets = [*(ty.Sort(s.name) for s in self.spec.sorts), *(ty.Order(o.name) for o in self.spec.orders)]
        return {
            "trace": 1,
            "spec": self.spec.name,
            "nodes": {t.name: [trace_value(domains, t, i) for i in range(domains.size(t))] for t in sets},
            "complete": sorted({v.short_name for _, v in self.visible}),
            "messages": True,
            "ordered": True,
            "constants": {c.name: trace_value(domains, c.type, constants[c.name]) for c in self.spec.constants},
        }

    def event(self, before: State, done: TakenStep) -> Json:
        event, role = self.step(before, done), self.spec.actions[done.taken.action].role
        old = self.fields(before, event.get("node"), role)
        new = self.fields(done.taken.state, event.get("node"), role)
        event["set"] = {place: value for place, value in new.items() if old[place] != value}
        return event

    def step(self, before: State, done: TakenStep) -> Json:
        """Return the event without the fields."""
        action, domains = self.spec.actions[done.taken.action], self.driver.domains(before)
        event: Json = {"action": action.label}
        choices = list(done.taken.choices)
        if action.role is not None:
            binder, node = choices.pop(0)
            event["node"] = trace_value(domains, binder.type, node)
        if (received := self.received(done)) is not None:
            event["received"] = self.message(*received, domains)
        plain = [(b, value) for b, value in choices if not isinstance(b.type, ty.Message)]
        event["args"] = {b.name: trace_value(domains, b.type, value) for b, value in plain}
        event["sent"] = [self.message(*sent, domains) for sent in self.sent(before, done)]
        return event

    def restart(self, node: Any, done: TakenStep) -> Json:
        """Return the restart of a node, with the durable fields that differ from their initial values."""
        role = self.spec.actions[done.taken.action].role
        domains, first = self.driver.domains(done.taken.state), next(iter(self.driver.initial()))
        fields = {}
        for i, v in self.visible:
            if v.role == role and v.kind == "durable" and isinstance(v.type, ty.Map):
                number = done.taken.choices[0][1]
                value = done.taken.state[i][number]
                if value != first[i][number]:
                    fields[v.short_name] = trace_value(domains, v.type.value, value)
        return {"node": node, "action": "restart", "set": fields}

    def fields(self, state: State, node: Any, role: str | None) -> Json:
        """Return all places of the state, with the names that a node would use."""
        domains, found = self.driver.domains(state), {}
        for i, v in self.visible:
            if v.role is None or not isinstance(v.type, ty.Map):
                found[v.name] = trace_value(domains, v.type, state[i])
                continue
            for key, value in zip(domains.values(v.type.key, v.span), state[i], strict=True):
                name = trace_value(domains, v.type.key, key)
                own = v.role == role and name == node
                found[v.short_name if own else f"{name}.{v.short_name}"] = trace_value(domains, v.type.value, value)
        return found

    def received(self, done: TakenStep) -> tuple[str, Value] | None:
        given = done.taken.choices[: len(self.spec.actions[done.taken.action].parameters)]
        taken = [(b.type.name, value) for b, value in given if isinstance(b.type, ty.Message)]
        return taken[0] if taken and not self.spec.actions[done.taken.action].sends_queued_message else None

    def sent(self, before: State, done: TakenStep) -> Sequence[tuple[str, Value]]:
        sets = {m.name for m in self.spec.messages if self.spec.network_of(m.name).kind == "set"}
        carried = TraceWriter(self.driver, before).messages_sent_by(before, done.taken) if self.spec.has_transit else ()
        recorded = ((str(self.spec.variables[i].message), message) for i, message in done.sent)
        return [*(each for each in carried if each[0] not in sets), *(each for each in recorded if each[0] in sets)]

    def message(self, kind: str, message: Value, domains: Any) -> Json:
        layout = domains.fields(ty.Message(kind))
        fields = {n: trace_value(domains, t, value) for (n, t), value in zip(layout, message, strict=True)}
        ends = {end: fields.pop(end) for end in ("from", "to") if end in fields}
        return {"type": kind, **ends, "fields": fields}


@cache
def writer_for(path: Path) -> EventWriter:
    """Return the first instance of a spec whose quorums can be given on the command line."""
    spec = loaded(path).spec
    decl = next(d for d in spec.instances if not any(isinstance(f, ir.Listed) for _, f in d.quorums))
    return EventWriter(spec, decl)


def walk(writer: EventWriter, rng: random.Random, length: int) -> Walk:
    """Return a random run: in each state, some enabled action with some choices."""
    state, steps = rng.choice(list(writer.driver.initial())), []
    for _ in range(length):
        numbers = list(range(len(writer.spec.actions)))
        rng.shuffle(numbers)
        done = next((rng.choice(found) for n in numbers if (found := list(ways(writer.driver, state, n)))), None)
        if done is None:
            break
        steps.append((state, done))
        state = done.taken.state
    return Walk(writer, tuple(steps))


def ways(driver: Driver, state: State, action: int) -> Iterator[TakenStep]:
    return (result for result in driver.try_action(state, action, {}) if isinstance(result, TakenStep))
