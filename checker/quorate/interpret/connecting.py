"""The steps that connect two given states. A replay finds them without listing all successors of each state."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.execute import ends
from quorate.interpret.interpreter import Interpreter, State, Taken

MANY_CHOICES = 500
"""After this number of choices of one action, the others wait until the likely steps of all actions were tried."""


def steps_between(interpreter: Interpreter, before: State, after: State) -> Iterator[Taken]:
    """All steps from one state to the other, some of them twice. Those of actions with few choices come in order.

    Of an action with many choices, those come first whose parameters occur in the difference of the states.
    """
    unfinished: dict[int, Iterator[Taken | None]] = {}
    for action in range(len(interpreter.spec.actions)):
        attempts = _attempts(interpreter, before, action, lambda values: values)
        for count, step in enumerate(attempts, start=1):
            if step is not None and step.state == after:
                yield step
            if count == MANY_CHOICES:
                unfinished[action] = attempts
                break
    changed = set(_difference(before, after))

    def likely(values: Sequence[Value]) -> Sequence[Value]:
        return [value for value in values if value in changed] or values

    guesses = [_attempts(interpreter, before, action, likely) for action in unfinished]
    for attempts in (*guesses, *unfinished.values()):
        yield from (step for step in attempts if step is not None and step.state == after)


def repeated(interpreter: Interpreter, state: State, step: Taken) -> Taken | None:
    """The step with the same action and choices from another state, or None if it is not enabled there."""
    chosen = {value for _, value in step.choices}
    attempts = _attempts(interpreter, state, step.action, lambda values: [each for each in values if each in chosen])
    return next((each for each in attempts if each is not None and each.choices == step.choices), None)


def steps_of(interpreter: Interpreter, state: State, action: int) -> Iterator[Taken]:
    """The enabled steps of one action."""
    return filter(None, _attempts(interpreter, state, action, lambda values: values))


def _attempts(
    interpreter: Interpreter, state: State, action: int, select: Callable[[Sequence[Value]], Sequence[Value]]
) -> Iterator[Taken | None]:
    """The steps of an action with the selected values of its parameters, and None after each choice of these."""
    parameters, body = interpreter.spec.actions[action].parameters, interpreter.machine(state).bodies[action]

    def completed(names: Env, bound: int) -> Iterator[Taken | None]:
        if bound == len(parameters):
            for end in ends(body, list(state), {**names, OLD: state}):
                if isinstance(end, tuple):
                    chosen = tuple((binder, names[binder.uid]) for binder in parameters)
                    yield Taken(action, chosen + end[1].get(PICKS, ()), tuple(end[0]))
            yield None
            return
        try:
            values = interpreter.choices(parameters[bound], state, names, state)
        except EvaluationError:
            return
        for value in select(values):
            yield from completed({**names, parameters[bound].uid: value}, bound + 1)

    return completed({}, 0)


def _difference(old: Value, new: Value) -> Iterator[Value]:
    """The parts of a value that another one does not have, and the keys at which the two differ."""
    yield new
    if isinstance(new, frozenset):
        for item in new ^ old if isinstance(old, frozenset) else new:
            yield from _difference(None, item)
    elif isinstance(new, tuple):
        is_comparable = isinstance(old, tuple) and len(old) == len(new)
        for key, item in enumerate(new):
            if not is_comparable:
                yield from _difference(None, item)
            elif item != old[key]:
                yield key
                yield from _difference(old[key], item)
