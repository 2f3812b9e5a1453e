"""The messages that have no effect in a run that is stuck. One of them is often the reply that it waits for."""

from collections import Counter
from collections.abc import Container, Iterator
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from quorate.interpret.connecting import repeat_step
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter, State
from quorate.interpret.replay import TraceWriter, consumed_message
from quorate.interpret.runs import Run
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.liveness import original_action_numbers
from quorate.search.liveness.assumptions import join_words

_MAX_KINDS = 3  # that a text names


class _Arrival(NamedTuple):
    """A message of some kind at a node. Equal messages differ in their `copy`, unless they may be duplicates."""

    role: str
    node: Value
    kind: str
    message: Value
    copy: int


def describe_ignored(interpreter: Interpreter, run: Run) -> str:
    """Return a sentence about the messages that never have an effect on their receiver, or an empty text.

    They arrive in the run, or wait in its last state.
    """
    actions, last = interpreter.spec.actions, run.states[-1]
    steps = [*zip(run.states, run.steps, strict=False), *((last, step) for step in interpreter.enabled_steps(last))]
    is_ignored: dict[_Arrival, bool] = {}
    for number, (before, step) in reversed([*enumerate(steps)]):
        action = actions[step.action]
        if (
            action.kind == "on"
            and action.role
            and not action.process_step
            and (message := consumed_message(action, step))
        ):
            copy = 0 if _may_repeat_messages(interpreter.spec.network_of(message[0])) else number
            arrival = _Arrival(action.role, step.choices[0][1], *message, copy)
            is_ignored[arrival] = is_ignored.get(arrival, True) and _has_no_effect(interpreter, run.start, before, step)
    ignored = dict.fromkeys((arrival.role, arrival.kind) for arrival in is_ignored if is_ignored[arrival])
    facts = [*_describe_kinds([*ignored][:_MAX_KINDS])]
    received = {(arrival.kind, arrival.message) for arrival in is_ignored}
    for handler in islice(_refusing_handlers(interpreter, last, received), _MAX_KINDS):
        facts.append(f"`{handler.message}` was sent, but `{handler.qualified}` is not enabled for it")
    return "; ".join(facts)


def _may_repeat_messages(network: ir.Network) -> bool:
    """Whether the network duplicates messages, or loses them so that they are sent again."""
    return network.kind == "set" or network.lossy


def _describe_kinds(kinds: list[tuple[str, str]]) -> Iterator[str]:
    for role in dict.fromkeys(role for role, _ in kinds):
        names = [f"`{kind}`" for receiver, kind in kinds if receiver == role]
        yield f"`{role}` receives {join_words(names)} and ignores {'it' if len(names) == 1 else 'them'}"


def _refusing_handlers(
    interpreter: Interpreter, state: State, received: Container[tuple[str | None, Value]]
) -> Iterator[ir.ActionDecl]:
    """Yield the handlers with a waiting message that is not among the `received` ones.

    This leaves out kinds that several roles handle, and those on fair-lossy links, which may have lost the message.
    """
    spec = interpreter.spec
    cut = {spec.actions[step.action].qualified for step in interpreter.steps(state) if isinstance(step, CutStep)}
    handlers = [
        action for number in original_action_numbers(spec).values() if (action := spec.actions[number]).kind == "on"
    ]
    kinds = Counter(handler.message for handler in handlers)
    for handler in handlers:
        is_plain = kinds[handler.message] == 1 and not spec.network_of(handler.message).fair
        if (
            is_plain
            and not handler.process_step
            and handler.qualified not in cut
            and (binder := handler.parameters[-1]).domain is not None
        ):
            with suppress(EvaluationError):
                choices = bindings(interpreter, handler.parameters, state, {})
                if any((handler.message, names[binder.uid]) not in received for names in choices):
                    yield handler


def _has_no_effect(interpreter: Interpreter, start: State, before: State, step: EnabledStep) -> bool:
    """Whether a handler changes no variable of the spec, and sends nothing, not even a message that was sent before."""
    variables = interpreter.spec.variables
    kind = interpreter.spec.actions[step.action].message
    spec_variables = (
        n
        for n, variable in enumerate(variables)
        if not variable.is_network_state and variable.kind not in ("limit", "observer")
    )
    if any(before[number] != step.state[number] for number in spec_variables):
        return False
    others = {number for number, variable in enumerate(variables) if variable.message not in (None, kind)}
    unsent = tuple(start[number] if number in others else value for number, value in enumerate(before))
    again = repeat_step(interpreter, unsent, step)
    return again is not None and not any(TraceWriter(interpreter, unsent).messages_sent_by(unsent, again))
