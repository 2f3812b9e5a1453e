"""Describes the generated steps and variables of processes in the terms of their source, from the spec's tables."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product
from typing import Literal
from weakref import WeakKeyDictionary

from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.execute import run_body
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.sparse_maps.selection import rewrite_expression
from quorate.language.traverse import statements
from quorate.verdict import RecordValue, ShownValue, Step, show
from quorate.verdict.threads import LateRequest, NamedValues, Pause, ProcessEvent, Request, Thread, ThreadData

LATE_REQUESTS = "late requests"
"""The name under which all steps that run or lose a late request are counted."""

_GENERATED_CHOICES = ir.Origin.LATE, ir.Origin.RECORDED, ir.Origin.DUPLICATED, ir.Origin.TURNS

_rewritten: WeakKeyDictionary[Interpreter, dict[int, ir.Expr]] = WeakKeyDictionary()


# --- names ------------------------------------------------------------------------------------------


def process_of(spec: ir.Spec, action: ir.ActionDecl) -> ir.Process | None:
    """Return the process whose thread takes the steps of an action."""
    name = action.process_step and action.process_step.process
    return next((each for each in spec.processes if each.qualified == name), None)


def late_procedure(spec: ir.Spec, message: str | None) -> ir.CalledProcedure | None:
    """Return the procedure whose late requests are messages of this kind."""
    return next((each for each in spec.called_procedures if message in each.messages), None)


def is_of_process(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Return whether an action is a step of a thread, or runs or loses a late request."""
    return action.process_step is not None or late_procedure(spec, action.message) is not None


def called_procedure(spec: ir.Spec, name: str | None) -> ir.CalledProcedure | None:
    return next((each for each in spec.called_procedures if each.name == name), None)


def short_name(procedure: ir.CalledProcedure) -> str:
    return procedure.name if procedure.role is None else procedure.name.removeprefix(f"{procedure.role}.")


def counted_name(spec: ir.Spec, action: ir.ActionDecl) -> str:
    """Return the name under which the steps of an action are counted. Each `call` and `wait` has one, with its line."""
    if late_procedure(spec, action.message) is not None:
        return LATE_REQUESTS
    if (step := action.process_step) is None or (process := process_of(spec, action)) is None:
        return action.qualified
    if step.kind not in ("procedure", "resume") or action.interrupts:
        return action.family_name
    position = process.positions[step.position]
    return f"{process.qualified}:{span_place(position.span).line} {position.procedure or 'wait'}"


def step_title(spec: ir.Spec, action: ir.ActionDecl) -> str:
    """Return the name of an action in the words of a run, but for no node: `Node.pay:15 charge times out`."""
    if (called := late_procedure(spec, action.message)) is not None:
        return f"late {called.name}" + " is lost" * (action.kind == "lose")
    if (step := action.process_step) is None or (process := process_of(spec, action)) is None:
        return action.qualified
    position = process.positions[step.position]
    call = (position.procedure or "wait").rpartition(".")[2]
    timeout = f"{call} times out" + " after it has run" * (position.kind == "done")
    deed = {"start": "starts", "procedure": call, "reply": f"{call} returns", "resume": "continues"}.get(step.kind)
    fault = {"crash": " and crashes", "stop": " and stops"}.get(action.kind, "")
    return f"{process.qualified}:{span_place(position.span).line} {deed or timeout}{fault}"


def written_step_names(spec: ir.Spec) -> list[str]:
    """Return the names that the spec has given to its steps, with one for each process and called procedure."""
    own = (each for each in spec.actions if each.kind in ("action", "timeout", "on") and not is_of_process(spec, each))
    names = *(each.label for each in own), *(each.name for each in spec.processes)
    return [*dict.fromkeys((*names, *map(short_name, spec.called_procedures)))]


def written_name(action: ir.ActionDecl) -> str:
    """Return the name by which a spec refers to an action."""
    return action.qualified if action.process_step is None else action.family_name


# --- variables --------------------------------------------------------------------------------------


def describe_thread_variables(spec: ir.Spec) -> dict[str, ThreadData]:
    """Return what each variable of a process holds, by its name."""
    found = {}
    for process in spec.processes:
        depth = len(process.parameters)
        pauses = tuple(map(_describe_pause, _position_values(spec, process), process.positions))
        found[process.variable] = ThreadData("position", process.name, depth, pauses=pauses)
        for field in process.fields:
            kind: Literal["variable", "local"] = "variable" if field.kind == "variable" else "local"
            found[field.variable] = ThreadData(kind, process.name, depth, field.name)
    return found


def _position_values(spec: ir.Spec, process: ir.Process) -> Sequence[str]:
    types = (part for each in spec.variables if each.name == process.variable for part in _value_types(each.type))
    names = {part.name for part in types if isinstance(part, ty.Enum)}
    return next((enum.values for enum in spec.enums if enum.name in names), ())


def _value_types(type_: ty.Type) -> Iterator[ty.Type]:
    """Yield a type, and then those of the values of its nested maps, which can be sparse."""
    yield type_
    match type_:
        case ty.Map(_, value) | ty.Set(ty.Entry(value=value)):
            yield from _value_types(value)


def _describe_pause(value: str, position: ir.Position) -> Pause:
    place = span_place(position.span)
    text = place.text.partition("#")[0].strip()
    return Pause(value, position.kind, position.name, position.label, place.line, text, position.live)


# --- steps ------------------------------------------------------------------------------------------


class ProcessEvents:
    """Describes the steps from one state."""

    def __init__(self, interpreter: Interpreter, state: State) -> None:
        self._interpreter, self._spec, self._state = interpreter, interpreter.spec, state
        self._domains = interpreter.domains(state)

    def describe(self, taken: EnabledStep, step: Step) -> Step:
        """Return the step with its meaning for processes, if it has one. It may be disabled, and lack choices."""
        action = self._spec.actions[taken.action]
        picks = taken.choices[len(action.parameters) :]
        choices = self._shown([pick for pick in picks if pick[0].origin not in _GENERATED_CHOICES])
        event = ProcessEvent("fault", counted_name(self._spec, action), choices=choices)
        late_picks = [value for binder, value in picks if binder.origin is ir.Origin.LATE]
        if (called := late_procedure(self._spec, action.message)) is not None and step.received is not None:
            event = replace(event, kind="lost", request=_request_in(called, step.received))
            if action.kind != "lose":
                event = replace(event, kind="late", result=self._result_of_procedure(taken))
            return replace(step, node=step.node if called.role else None, process=event)
        if (process := process_of(self._spec, action)) is not None:
            event = self._describe_thread_step(process, taken, event, late_picks)
            assert event.thread is not None
            if action.role is None:  # the first argument is the caller
                step = replace(step, node=event.thread.node, arguments=step.arguments[1:])
        elif not late_picks:
            return step
        return replace(step, process=replace(event, late=tuple(self._late_requests(action, taken, step, event))))

    def _describe_thread_step(
        self, process: ir.Process, taken: EnabledStep, event: ProcessEvent, late_picks: Sequence[Value]
    ) -> ProcessEvent:
        described = self._spec.actions[taken.action].process_step
        assert described is not None
        keys = [value for _, value in taken.choices[: len(process.parameters)]]
        position = process.positions[described.position]
        request = self._request_at(process, keys, described.position)
        thread, line = self._thread(process, keys), span_place(position.span).line
        event = replace(event, kind=described.kind, thread=thread, line=line, request=request)
        called = called_procedure(self._spec, position.procedure)
        match described.kind:
            case "procedure":
                return replace(event, result=self._result_of_procedure(taken))
            case "reply" if self.position_of(process, keys) == described.position:
                return replace(event, result=self._stored_result(process, keys, position))
            case "timeout" if position.kind == "call" and called is not None and called.messages and late_picks:
                return replace(event, may_run=bool(late_picks[0]))
            case _:
                return replace(event, has_run=described.kind == "timeout" and position.kind == "done")

    def _shown(self, choices: Sequence[tuple[ir.Binder, Value]]) -> NamedValues:
        return tuple((binder.name, to_value(self._domains, binder.type, value)) for binder, value in choices)

    def _thread(self, process: ir.Process, keys: Sequence[Value]) -> Thread:
        (_, node), *arguments = self._shown([*zip(process.parameters, keys, strict=True)])
        return Thread(process.role, show(node), process.name, tuple(arguments))

    # --- the state of a thread ----------------------------------------------------------------------

    def _read(self, name: str, process: ir.Process, keys: Sequence[Value]) -> tuple[ty.Type, Value] | None:
        """Return the type and the value that a variable has for a thread, or None if it has no such entry."""
        at = next((i for i, variable in enumerate(self._spec.variables) if variable.name == name), None)
        if at is None:
            return None
        type_, value = self._spec.variables[at].type, self._state[at]
        for key in keys:
            match type_:
                case ty.Map(key_type, item):
                    type_, value = item, value[self._domains.values(key_type, process.span).index(key)]
                case ty.Set(ty.Entry(value=item)) if key in dict(value):
                    type_, value = item, dict(value)[key]
                case _:
                    return None
        return type_, value

    def position_of(self, process: ir.Process, keys: Sequence[Value]) -> int:
        entry = self._read(process.variable, process, keys)
        return ir.IDLE if entry is None else int(entry[1])

    def _request_at(self, process: ir.Process, keys: Sequence[Value], number: int) -> Request | None:
        """Return the call at a position. It has its callee and arguments only while the thread waits for it to run."""
        position = process.positions[number]
        if (called := called_procedure(self._spec, position.procedure)) is None:
            return None
        if position.kind != "call" or self.position_of(process, keys) != number:
            return Request(short_name(called), called.role)
        names = {binder.uid: key for binder, key in zip(process.parameters, keys, strict=True)}
        callee = None if position.callee is None else show(self._evaluate(position.callee, names))
        pairs = zip(called.parameters, position.arguments, strict=True)
        arguments = tuple((binder.name, self._evaluate(argument, names)) for binder, argument in pairs)
        return Request(short_name(called), called.role, callee, arguments)

    def _evaluate(self, expr: ir.Expr, names: Env) -> ShownValue:
        cache = _rewritten.setdefault(self._interpreter, {})
        if id(expr) not in cache:
            cache[id(expr)] = rewrite_expression(self._spec, expr)
        stored = cache[id(expr)]
        return to_value(self._domains, stored.type, self._interpreter.evaluate(stored, self._state, names))

    def _stored_result(
        self, process: ir.Process, keys: Sequence[Value], position: ir.Position
    ) -> tuple[ShownValue, ...]:
        fields = (each for each in process.fields if each.kind == "result" and each.variable in position.live)
        own = (each for each in fields if each.name.rpartition(".")[0] == position.name)
        entries = filter(None, (self._read(each.variable, process, keys) for each in own))
        return tuple(to_value(self._domains, *entry) for entry in entries)[:1]

    def _result_of_procedure(self, taken: EnabledStep) -> tuple[ShownValue, ...]:
        """Run the step again for its result, which the state does not have unless a later step reads it."""
        action = self._spec.actions[taken.action]
        lets = (each.binder for each in statements(action.body) if isinstance(each, ir.Let))
        if not (binders := [each for each in lets if each.origin is ir.Origin.RESULT]):
            return ()
        count = len(action.parameters)
        names: Env = {binder.uid: value for binder, value in taken.choices[:count]} | {OLD: self._state}
        for end in run_body(self._interpreter.machine(self._state).bodies[taken.action], list(self._state), names):
            if isinstance(end, tuple) and end[1].get(PICKS, ()) == taken.choices[count:]:
                bound = [(each, end[1][each.uid]) for each in binders if each.uid in end[1]]
                return tuple(value for _, value in self._shown(bound[-1:]))
        return ()

    # --- late requests ------------------------------------------------------------------------------

    def _late_requests(
        self, action: ir.ActionDecl, taken: EnabledStep, step: Step, event: ProcessEvent
    ) -> Iterator[LateRequest]:
        """Yield the requests that a step leaves in transit, each with a thread that was waiting for such a request."""
        waiting = [(event.thread, event.request)] if event.may_run else []
        if action.kind in ("crash", "stop"):
            waiting += (each for each in self._waiting_threads(action.role, taken) if each[0] != event.thread)
        for message in step.sent:
            if (called := late_procedure(self._spec, message.name)) is not None:
                request = _request_in(called, message)
                caller = next((each for each in waiting if each[1] == request), None)
                if caller is not None and caller[0] is not None:
                    waiting.remove(caller)
                    yield LateRequest(caller[0], request, message)

    def _waiting_threads(self, role: str | None, taken: EnabledStep) -> Iterator[tuple[Thread, Request | None]]:
        """Yield the threads of the node that takes a step, each with the request that it waits for."""
        for process in (each for each in self._spec.processes if each.role == role):
            domains = (self._domains.values(binder.type, binder.span) for binder in process.parameters[1:])
            for keys in product([taken.choices[0][1]], *domains):
                yield self._thread(process, keys), self._request_at(process, keys, self.position_of(process, keys))


def _request_in(called: ir.CalledProcedure, message: RecordValue) -> Request:
    arguments = tuple(
        (binder.name, value) for binder, (_, value) in zip(called.parameters, message.fields, strict=False)
    )
    return Request(short_name(called), called.role, called.role and show(message.fields[-1][1]), arguments)
