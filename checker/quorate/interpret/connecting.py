"""The steps that connect two given states. A replay finds them without listing all successors of each state."""

from collections.abc import Callable, Iterator, Sequence

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.execute import run_body
from quorate.interpret.interpreter import EnabledStep, Interpreter, State

MANY_CHOICES = 500
"""After this number of choices of one action, the others wait until the likely steps of all actions were tried."""


def steps_between(interpreter: Interpreter, before: State, after: State) -> Iterator[EnabledStep]:
    """All steps from one state to the other, some of them twice. Those of actions with few choices come in order.

    Of an action with many choices, those come first whose parameters occur in the difference of the states.
    """
    unfinished: dict[int, Iterator[EnabledStep | None]] = {}
    for action in range(len(interpreter.spec.actions)):
        attempts = _selected_steps(interpreter, before, action, lambda values: values)
        for count, step in enumerate(attempts, start=1):
            if step is not None and step.state == after:
                yield step
            if count == MANY_CHOICES:
                unfinished[action] = attempts
                break
    changed = set(_changed_parts(before, after))

    def likely(values: Sequence[Value]) -> Sequence[Value]:
        return [value for value in values if value in changed] or values

    guesses = [_selected_steps(interpreter, before, action, likely) for action in unfinished]
    for attempts in (*guesses, *unfinished.values()):
        yield from (step for step in attempts if step is not None and step.state == after)


def repeat_step(interpreter: Interpreter, state: State, step: EnabledStep) -> EnabledStep | None:
    """The step with the same action and choices from another state, or None if it is not enabled there."""
    chosen = {value for _, value in step.choices}
    attempts = _selected_steps(
        interpreter, state, step.action, lambda values: [each for each in values if each in chosen]
    )
    return next((each for each in attempts if each is not None and each.choices == step.choices), None)


def steps_of(interpreter: Interpreter, state: State, action: int) -> Iterator[EnabledStep]:
    """The enabled steps of one action."""
    return filter(None, _selected_steps(interpreter, state, action, lambda values: values))


def _selected_steps(
    interpreter: Interpreter, state: State, action: int, select: Callable[[Sequence[Value]], Sequence[Value]]
) -> Iterator[EnabledStep | None]:
    """The steps of an action with the selected values of its parameters, and None after each choice of these."""
    parameters, body = interpreter.spec.actions[action].parameters, interpreter.machine(state).bodies[action]

    def completed(names: Env, bound: int) -> Iterator[EnabledStep | None]:
        if bound == len(parameters):
            for end in run_body(body, list(state), {**names, OLD: state}):
                if isinstance(end, tuple):
                    chosen = tuple((binder, names[binder.uid]) for binder in parameters)
                    yield EnabledStep(action, chosen + end[1].get(PICKS, ()), tuple(end[0]))
            yield None
            return
        try:
            values = interpreter.choices(parameters[bound], state, names, state)
        except EvaluationError:
            return
        for value in select(values):
            yield from completed({**names, parameters[bound].uid: value}, bound + 1)

    return completed({}, 0)


def _changed_parts(old: Value, new: Value) -> Iterator[Value]:
    """The parts of a value that another one does not have, and the keys at which the two differ."""
    yield new
    if isinstance(new, frozenset):
        for item in new ^ old if isinstance(old, frozenset) else new:
            yield from _changed_parts(None, item)
    elif isinstance(new, tuple):
        is_comparable = isinstance(old, tuple) and len(old) == len(new)
        for key, item in enumerate(new):
            if not is_comparable:
                yield from _changed_parts(None, item)
            elif item != old[key]:
                yield key
                yield from _changed_parts(old[key], item)
