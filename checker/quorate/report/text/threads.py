"""The steps and states of processes as text, which reads like the log of a service."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Literal

from quorate.report.stored_names import interrupted_step
from quorate.report.text.state_changes import brief_text, diff_values, selector_text
from quorate.support.frozen import frozen
from quorate.verdict import BagValue, MapValue, RecordValue, SetValue, ShownValue, Step, Trace, show
from quorate.verdict.threads import Pause, ProcessEvent, Request, ThreadData

type Detail = Literal["report", "scenario", "stored"]
"""How much an event says. A scenario has no lines and results, and a stored name lacks the arguments of a call too.

An edit of the spec can change all these, and the run still has the same step.
"""

RETURNS = "returns"
CONTINUES = "continues"
PICKS = "picks"
CAN_STILL_RUN = "can still run"
NEVER_RUNS = "never runs"
HAS_RUN = "after it has run"

type _Keys = tuple[ShownValue, ...]


# --- steps ------------------------------------------------------------------------------------------


def actor_text(event: ProcessEvent, detail: Detail = "report") -> str:
    """Return the thread of an event with its line, as `c0 run:31`, or else `late`."""
    if event.thread is None:
        return "late"
    return f"{event.thread.name}:{event.line}" if detail == "report" else event.thread.name


def deed_text(step: Step, detail: Detail = "report", arrow: str = "→") -> str:
    """Return what happens in a step of a thread or a late request, such as `get() → 1`."""
    event = step.process
    assert event is not None
    has_arguments = detail != "stored" or event.thread is None
    call = "wait" if event.request is None else request_text(event.request, has_arguments=has_arguments)
    result = [show(value) for value in event.result if detail == "report"]
    match event.kind:
        case "start":
            words = ["starts"]
        case "reply":
            words = [call, RETURNS, *result]
        case "resume":
            words = [CONTINUES]
        case "timeout" if event.has_run:
            words = [call, "times out", HAS_RUN]
        case "timeout" if event.may_run is not None:
            words = [call, "times out, and", CAN_STILL_RUN if event.may_run else NEVER_RUNS]
        case "timeout":
            words = [call, "times out"]
        case "lost":
            words = [call, "is lost"]
        case _:
            words = [call, *(f"{arrow} {value}" for value in result)]
    return " ".join(words) + choices_text(event) + _fault_text(step) + abandoned_text(event)


def step_kind_text(step: Step) -> str | None:
    """Return a step of a thread or a late request without its values, such as `Client.run:31 get returns`."""
    event = step.process
    if event is None:
        return None
    if event.thread is None or event.kind == "fault":
        return f"`late {event.request.qualified}`" if event.kind == "late" and event.request else None
    deed = deed_text(replace(step, process=replace(event, choices=(), late=(), may_run=None)), "stored")
    return f"`{event.thread.role}.{event.thread.process}:{event.line} {deed}`"


def _fault_text(step: Step) -> str:
    """Return the crash or stop in which the step of a thread ends."""
    if step.kind not in ("crash", "stop"):
        return ""
    number = interrupted_step(step)[1]
    where = f" at sync {number}" if number else ""
    return f"; crashes{where} and restarts" if step.kind == "crash" else f"; stops{where}"


def request_text(request: Request, *, has_arguments: bool = True) -> str:
    if request.arguments is None or not has_arguments:
        return request.procedure
    callee = f"{request.callee}." if request.callee else ""
    return f"{callee}{request.procedure}({', '.join(show(value) for _, value in request.arguments)})"


def choices_text(event: ProcessEvent) -> str:
    picks = ", ".join(f"{name} = {brief_text(value)}" for name, value in event.choices)
    return f"; {PICKS} {picks}" if picks else ""


def abandoned_text(event: ProcessEvent) -> str:
    """Return the requests that a crash or stop leaves in transit."""
    others = (each for each in event.late if each.thread != event.thread)
    return "".join(f"; {request_text(each.request)} {CAN_STILL_RUN}" for each in others)


def is_answered_at_once(trace: Trace, n: int) -> bool:
    """Return whether step `n` runs a procedure, and the next one is the reply to it."""
    if not 1 <= n < len(trace.steps):
        return False
    first, second = trace.steps[n - 1].process, trace.steps[n].process
    if first is None or second is None:
        return False
    return (first.kind, second.kind) == ("procedure", "reply") and first.thread == second.thread


def joined_deed_text(procedure: Step, reply: Step, arrow: str) -> str:
    """Return the text for a procedure and the reply that follows it."""
    event = reply.process
    assert event is not None
    ending = choices_text(event) + _fault_text(reply) + abandoned_text(event)
    return f"{deed_text(procedure, arrow=arrow)}; {CONTINUES}{ending}"


# --- changes ----------------------------------------------------------------------------------------


def thread_change_texts(trace: Trace, n: int, i: int, arrow: str) -> Iterator[str]:
    """Yield the changes of the variable `i` of a process in step `n`.

    A position is named only if the next call of the thread does not show it: at a `wait`, a label, or the end.
    """
    data, step = trace.variables[i].thread, trace.steps[n - 1]
    assert data is not None
    before, after = (_entries(trace.states[state][i], data.depth) for state in (n - 1, n))
    own = step.process and step.process.thread
    own_keys = own and own.process == data.process and [own.node, *(show(value) for _, value in own.arguments)]
    for keys in (keys for keys in after | before if before.get(keys) != after.get(keys)):
        is_own = [*map(show, keys)] == own_keys
        if data.kind != "position":
            name = data.name if is_own else f"{_formula_name(data, keys)}.{data.name}"
            yield from (f"{name}{c.path}: {c.text}" for c in diff_values(before.get(keys), after.get(keys), arrow))
        elif is_own and step.kind not in ("crash", "stop"):
            pause = _pause(data, after.get(keys))
            yield from filter(None, (_arrival_text(pause), _early_call_text(trace, n) if pause.kind == "call" else ""))


def _early_call_text(trace: Trace, n: int) -> str:
    """Return the call that step `n` makes, if other steps come before its row. Its arguments may be stale by then."""
    own = trace.steps[n - 1].process
    events = ((later, trace.steps[later].process) for later in range(n, len(trace.steps)))
    later, event = next(((at, x) for at, x in events if x and own and x.thread == own.thread), (n, None))
    if later == n or event is None or event.request is None or not event.request.arguments:
        return ""
    return f"calls {request_text(event.request)}"


def _arrival_text(pause: Pause) -> str:
    if pause.kind == "idle":
        return "ends"
    if pause.kind == "done":
        return ""
    return f"is {pause.label}" if pause.label else f"waits in line {pause.line}" if pause.kind == "wait" else ""


def _entries(value: ShownValue, depth: int) -> dict[_Keys, ShownValue]:
    """Return the values within nested maps, by their keys."""
    if depth <= 0 or not isinstance(value, MapValue):
        return {(): value}
    return {(key, *keys): x for key, inner in value.entries for keys, x in _entries(inner, depth - 1).items()}


def _pause(data: ThreadData, value: ShownValue) -> Pause:
    """Return the meaning of a position. A sparse map lacks the idle threads."""
    idle = Pause("idle", "idle", "idle", None, 0, "")
    return next((each for each in data.pauses if each.value == value), idle)


def _formula_name(data: ThreadData, keys: _Keys) -> str:
    """Return a thread as a formula names it: `n0.elect` or `Api.handle(t0)`."""
    node, *arguments = [*map(show, keys)] or ["?"]
    return f"{node}.{data.process}" + (f"({', '.join(arguments)})" if arguments else "")


# --- states -----------------------------------------------------------------------------------------


@frozen
class ThreadState:
    """Where a thread is, and the values that it has there. Both have the names that a formula uses."""

    name: str
    pause: Pause
    values: Mapping[str, ShownValue]

    @property
    def formula(self) -> str:
        """The condition that the thread is at this place."""
        pause = self.pause
        test = f"{self.name} is {pause.name}"
        if pause.kind in ("call", "done"):
            return f"{test} and {'not ' * (pause.kind == 'call')}{self.name}.{pause.name}.done"
        return test


def thread_value_text(data: ThreadData, keys: Sequence[ShownValue], value: ShownValue) -> str:
    """Return the value that a variable of a process has at these keys, which begin with those of a thread."""
    thread = _formula_name(data, tuple(keys[: data.depth]))
    if data.kind == "position":
        return f"{thread} {place_text(_pause(data, value))}"
    return f"{thread}.{data.name}{''.join(map(selector_text, keys[data.depth :]))} = {brief_text(value)}"


def lemma_facts(trace: Trace, n: int) -> dict[str, str]:
    """Return where each thread is in state `n`, with the values that it has there, as a lemma would say it."""
    facts = {}
    for thread in (each for i in position_variables(trace) for each in thread_states(trace, n, i)):
        line = "" if thread.pause.kind == "idle" else f" (line {thread.pause.line})"
        values = (f", {name} == {show(value)}" for name, value in thread.values.items())
        facts[thread.name] = thread.formula + line + "".join(values)
    return facts


def place_text(pause: Pause) -> str:
    """Return where a thread is, for a reader of the source."""
    if pause.kind == "idle":
        return "is idle"
    return f"{'has a reply to take' if pause.kind == 'done' else 'waits'} in line {pause.line}: {pause.text}"


def thread_states(trace: Trace, n: int, i: int) -> Iterator[ThreadState]:
    """Yield the threads in state `n` whose positions are in the variable `i`."""
    data, role = trace.variables[i].thread, trace.variables[i].role
    assert data is not None
    fields = [
        (variable, variable.thread, _entries(value, data.depth))
        for variable, value in zip(trace.variables, trace.states[n], strict=True)
        if variable.thread is not None and (variable.role, variable.thread.process) == (role, data.process)
    ]
    for keys, value in _entries(trace.states[n][i], data.depth).items():
        name, pause = _formula_name(data, keys), _pause(data, value)
        values = {
            f"{name}.{field.name}": entries[keys]
            for variable, field, entries in fields
            if keys in entries and (variable.name in pause.live or (field.kind == "variable" and pause.kind != "idle"))
        }
        yield ThreadState(name, pause, values)


def shown_value(trace: Trace, n: int, i: int) -> ShownValue:
    """Return the variable `i` in state `n`. Late requests of global procedures lose their generated receiver."""
    value = trace.states[n][i]
    if not trace.variables[i].network:
        return value
    late = (each for step in trace.steps if step.process for each in step.process.late)
    kinds = {each.message.name for each in late if each.request.callee is None}

    def plain(item: ShownValue) -> ShownValue:
        return replace(item, fields=item.fields[:-1]) if isinstance(item, RecordValue) and item.name in kinds else item

    match value:
        case BagValue(items):
            return BagValue(tuple((plain(item), copies) for item, copies in items))
        case SetValue(members):
            return SetValue(tuple(map(plain, members)))
    return value


def position_variables(trace: Trace) -> list[int]:
    return [i for i, each in enumerate(trace.variables) if each.thread is not None and each.thread.kind == "position"]
