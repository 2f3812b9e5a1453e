"""Scenarios as JSON: steps have the form of trace events, with all fields of the node after the step."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import assert_never

from quorate.conform.read.events import Json
from quorate.conform.resolve.actions import message_parameter
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.conform.stepping.trace_values import InvalidValue, default_value
from quorate.interpret.display import element_name, from_value, to_value
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import State
from quorate.interpret.process_events import describe_thread_variables, late_procedure, process_of, short_name
from quorate.interpret.replay import TraceWriter, keeps_connections
from quorate.language import types as ty
from quorate.scenarios.generation import Scenarios, Suite
from quorate.scenarios.path_labels import PathLabels
from quorate.scenarios.runs import CoverageGoal
from quorate.scenarios.steps import Scenario
from quorate.verdict import ShownValue, show
from quorate.verdict.threads import ProcessEvent, Request

_Goals = Sequence[CoverageGoal]


def to_json(found: Scenarios) -> Json:
    """The scenarios of a spec as one JSON value; `docs/scenarios.md` describes it."""
    suites = [_suite_to_json(suite) for suite in found.suites]
    missed = (*found.missed_goals, *(goal for suite in found.suites for goal in suite.unfit))
    return document(found.spec.name, suites, missed, found.impossible, found.excluded if found.proved else ())


def document(name: str, suites: list[Json], missed: _Goals, impossible: _Goals = (), unreachable: _Goals = ()) -> Json:
    return {
        "format": "quorate-scenarios",
        "version": 1,
        "spec": name,
        "missed": [str(goal) for goal in missed],
        "impossible": [str(goal) for goal in impossible],
        "unreachable": [str(goal) for goal in unreachable],
        "instances": suites,
    }


def _suite_to_json(suite: Suite) -> Json:
    writer = _ScenarioWriter(suite.driver, suite.labels)
    return {
        "instance": suite.instance,
        "sizes": dict(suite.driver.instance.sizes),
        "nodes": writer.nodes(),
        "states": suite.states,
        "exhausted": suite.exhausted,
        "scenarios": [writer.scenario(i, scenario) for i, scenario in enumerate(suite.scenarios, start=1)],
    }


class _ScenarioWriter:
    """Converts the scenarios of one instance."""

    def __init__(self, driver: Driver, labels: PathLabels) -> None:
        self.driver, self.spec, self.labels = driver, driver.spec, labels
        threads = describe_thread_variables(self.spec)
        hidden = {name for name, data in threads.items() if data.kind != "variable"}
        kinds = "state", "durable", "volatile"
        self._shown = [(i, v) for i, v in enumerate(self.spec.variables) if v.kind in kinds and v.name not in hidden]

    def nodes(self) -> Json:
        """The elements of each sort and order, as the header of a trace lists them."""
        domains = self.driver.instance.valuations[0].domains
        generated = {each.receiver for each in self.spec.called_procedures if each.role is None}
        types: list[ty.Sort | ty.Order] = [ty.Sort(s.name) for s in self.spec.sorts if s.name not in generated]
        types += [ty.Order(o.name) for o in self.spec.orders]
        return {t.name: [trace_value(domains, t, x) for x in domains.values(t, self.spec.span)] for t in types}

    def scenario(self, number: int, scenario: Scenario) -> Json:
        first = scenario.states[0]
        domains = self.driver.domains(first)
        constants = self.driver.instance.valuations[self.driver.valuation_index(first)].constants
        return {
            "name": f"scenario {number}",
            "covers": [str(goal) for goal in scenario.covers],
            "constants": {c.name: trace_value(domains, c.type, constants[c.name]) for c in self.spec.constants},
            "initial": self._state(first),
            "steps": [
                self._step(before, done) for before, done in zip(scenario.states[:-1], scenario.steps, strict=True)
            ],
        }

    def _state(self, state: State) -> Json:
        """The variables by name. Fields of a role are maps from nodes to values."""
        domains = self.driver.domains(state)
        return {variable.name: trace_value(domains, variable.type, state[i]) for i, variable in self._shown}

    def _step(self, before: State, done: TakenStep) -> Json:
        domains, action = self.driver.domains(before), self.spec.actions[done.taken.action]
        choices = list(done.taken.choices)
        step: dict[str, Json] = {"action": action.label}
        node: int | None = None
        if action.role is not None:
            binder, node = choices.pop(0)
            step = {"node": trace_value(domains, binder.type, node), **step}
        message = message_parameter(action)
        if message is not None and isinstance(message.type, ty.Message):
            binder, value = choices.pop(next(i for i, (binder, _) in enumerate(choices) if binder is message))
            step["received"] = self._message(domains, message.type.name, value)
        if action.sends_queued_message:
            del choices[-1]  # the message is in `sent`
        if choices:
            step["args"] = {binder.name: trace_value(domains, binder.type, value) for binder, value in choices}
        event = TraceWriter(self.driver, before).show_step(before, done.taken).process if self.spec.processes else None
        if event is not None:
            step = self._process_step(before, done, event, step.get("node"))
        if path := self.labels.label(action.qualified, done.branches):
            step["path"] = path
        sent = (each for each in self._sent_messages(before, done) if late_procedure(self.spec, each[0]) is None)
        step["sent"] = [self._message(domains, kind, m) for kind, m in sent]
        step["after"] = self._fields_after(before, done.taken.state, action.role, node)
        return step

    def _process_step(self, before: State, done: TakenStep, event: ProcessEvent, node: Json) -> dict[str, Json]:
        """The members that name a step of a process, and its call."""
        domains, action = self.driver.domains(before), self.spec.actions[done.taken.action]
        process, choices = process_of(self.spec, action), done.taken.choices
        late = late_procedure(self.spec, action.message)
        name = short_name(late) if late else action.family_name.rpartition(".")[2]
        step: dict[str, Json] = {"action": f"lose {name}" if event.kind == "lost" else name, "event": event.kind}
        if process is not None:
            values = {x.name: trace_value(domains, x.type, value) for x, value in choices[: len(process.parameters)]}
            node, *_ = values.values()
            step["thread"] = {"process": process.name, "args": dict([*values.items()][1:]), "line": event.line}
        if node is not None and (late is None or late.role is not None):
            step = {"node": node, **step}
        if event.request is not None:
            step["call"] = self._call(domains, event.request, event.result)
        picks = (each for each in choices[len(action.parameters) :] if each[0].name in dict(event.choices))
        if args := {binder.name: trace_value(domains, binder.type, value) for binder, value in picks}:
            step["args"] = args
        if event.late:
            step["late"] = [self._call(domains, each.request) for each in event.late]
        return step

    def _call(self, domains: Domains, request: Request, result: Sequence[ShownValue] = ()) -> Json:
        called = next(each for each in self.spec.called_procedures if each.name == request.qualified)

        def value(type_: ty.Type, shown: ShownValue) -> Json:
            type_ = ty.erase_ranges(type_)
            return trace_value(domains, type_, from_value(domains, type_, shown))

        call: dict[str, Json] = {"procedure": request.procedure}
        if request.callee is not None:
            role = next(each.type for each in self.spec.roles if each.name == request.role)
            names = [show(to_value(domains, role, node)) for node in range(domains.size(role))]
            call["node"] = trace_value(domains, role, names.index(request.callee))
        if request.arguments is not None:
            call["args"] = {x.name: value(x.type, dict(request.arguments)[x.name]) for x in called.parameters}
        if called.result is not None and result:
            call["result"] = value(called.result, result[0])
        return call

    def _sent_messages(self, before: State, done: TakenStep) -> Iterator[tuple[str, Value]]:
        """The messages that a step sends, in the order of its statements, and a broadcast in that of the nodes."""
        domains = self.driver.domains(before)

        def without_receiver(sent: tuple[int, Value]) -> tuple[str | None, list[Value]]:
            kind = self.spec.variables[sent[0]].message
            fields = zip(domains.fields(ty.Message(kind)), sent[1], strict=True) if kind else ()
            return kind, [value for (name, _), value in fields if name != "to"]

        for (kind, _), copies in groupby(done.sent, without_receiver):
            # With other networks, variables of the kind "sent" only support the `sent` operator.
            if kind is not None and self.spec.network_of(kind).kind == "set":
                messages = sorted((message for _, message in copies), key=domains.optional_sort_key(ty.Message(kind)))
                yield from ((kind, message) for message in messages)
        writer = TraceWriter(self.driver, before)
        # A crash that keeps its connections puts the old queues back, and holds back what its restart adds to them.
        left = Counter(writer.messages_sent_by(before, done.taken)) if keeps_connections(done.taken) else None
        for i, old, new in done.transit_changes:
            for each in writer.new_messages(
                (*before[:i], old, *before[i + 1 :]), (*before[:i], new, *before[i + 1 :]), None
            ):
                if left is None or left[each]:
                    yield each
                if left:
                    left -= Counter([each])

    def _fields_after(self, before: State, after: State, role: str | None, node: int | None) -> Json:
        """All fields of the node, and all other changes."""
        domains, found = self.driver.domains(after), {}
        for i, variable in self._shown:
            if variable.role is None or not isinstance(variable.type, ty.Map):
                if before[i] != after[i]:
                    found[variable.name] = trace_value(domains, variable.type, after[i])
                continue
            for key, (old, new) in enumerate(zip(before[i], after[i], strict=True)):
                if variable.role == role and key == node:
                    found[variable.short_name] = trace_value(domains, variable.type.value, new)
                elif old != new:
                    found[f"{trace_value(domains, variable.type.key, key)}.{variable.short_name}"] = trace_value(
                        domains, variable.type.value, new
                    )
        return found

    def _message(self, domains: Domains, kind: str, message: Value) -> Json:
        layout = domains.fields(ty.Message(kind))
        values = {name: trace_value(domains, type_, v) for (name, type_), v in zip(layout, message, strict=True)}
        ends = {end: values.pop(end) for end in ("from", "to") if end in values}
        return {"type": kind, **ends, "fields": values}


def trace_value(domains: Domains, type_: ty.Type, value: Value) -> Json:
    """A value in the format of traces. Keys of maps are omitted if they have the value that an omitted key has."""
    match type_:
        case ty.Bool() | ty.Int() | ty.Range() | ty.Order():
            return value
        case ty.Sort():
            return element_name(domains.spec, type_, value)
        case ty.Enum(name):
            return domains.enumerators(name)[value]
        case ty.Option(item):
            return None if value is None else trace_value(domains, item, value)
        case ty.Quorum(name):
            of = next(q.of for q in domains.spec.quorums if q.name == name)
            return [trace_value(domains, of, x) for x in domains.members(name)[value]]
        case ty.Record() if union := ty.union_decl(domains.spec, type_):
            name, own = domains.union_case(union, value)
            return {ty.CASE: name, **{field: trace_value(domains, t, x) for field, t, x in own}} if own else name
        case ty.Record() | ty.Message():
            fields = zip(domains.fields(type_), value, strict=True)
            return {name: trace_value(domains, t, x) for (name, t), x in fields}
        case ty.Set(item):
            return [trace_value(domains, item, x) for x in sorted(value, key=domains.optional_sort_key(item))]
        case ty.Seq(_, item):
            return [trace_value(domains, item, x) for x in value]
        case ty.Map(key, item):
            keys = domains.values(key, domains.spec.span)
            entries = [(k, x) for k, x in zip(keys, value, strict=True) if not _is_blank(domains, item, x)]
            return {_json_key(trace_value(domains, key, k)): trace_value(domains, item, x) for k, x in entries}
        case ty.Bag() | ty.Queue():
            raise ValueError(f"a trace cannot contain values of type {ty.show(type_)}")
        case _:
            assert_never(type_)


def _is_blank(domains: Domains, type_: ty.Type, value: Value) -> bool:
    try:
        return bool(value == default_value(domains, type_))
    except InvalidValue:
        return False


def _json_key(value: Json) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
