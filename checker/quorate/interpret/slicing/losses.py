"""The lost messages that would have helped a run that is stuck.

The run is repeated without the step that loses them. They would have helped if the steps that the run waits for can
then change what it depends on.
"""

from collections.abc import Callable, Container, Iterable, Sequence
from contextlib import suppress

from quorate.interpret.connecting import repeat_step
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.support.breadth_first import BreadthFirst
from quorate.support.work import TooCostly
from quorate.verdict import Trace

_LOSING = ("lose", "crash", "stop", "partition")  # kinds of steps
_MAX_TESTED = 12  # the last different losses


def find_harmful_losses(
    interpreter: MeteredInterpreter,
    trace: Trace,
    states: Sequence[State],
    step_at: Callable[[int], EnabledStep],
    awaited: Container[int],
    watched: Container[str],
) -> tuple[int, ...]:
    """Return the steps without whose loss the `awaited` actions could change a `watched` variable.

    The losses share the work of the interpreter's meter. One whose test is too costly is returned too.
    """
    variables = interpreter.spec.variables
    messages = [i for i, variable in enumerate(variables) if variable.holds_messages]
    positions = [
        i for i, variable in enumerate(variables) if variable.name in watched and not variable.is_network_state
    ]
    last_states = states[len(trace.steps) - len(trace.loop) :]
    stuck_values = {tuple(state[i] for i in positions) for state in last_states}

    def is_progress(state: State) -> bool:
        return tuple(state[i] for i in positions) not in stuck_values

    losses = {
        step: n
        for n, step in enumerate(trace.steps, start=1)
        if step.kind in _LOSING and any(states[n - 1][i] != states[n][i] for i in messages)
    }
    tested = sorted(losses.values())[-_MAX_TESTED:]
    harmless = set[int]()
    work = interpreter.meter.left // (len(tested) or 1)
    for n in tested:
        with suppress(TooCostly, EvaluationError), interpreter.meter.limit_work(work):
            end = _repeat_steps(interpreter, states[n - 1], map(step_at, range(n + 1, len(states))))
            if not _may_reach(interpreter, end, awaited, is_progress):
                harmless.add(n)
    return tuple(n for n in tested if n not in harmless)


def _repeat_steps(interpreter: Interpreter, state: State, steps: Iterable[EnabledStep]) -> State:
    """Return the state after those of the steps that are enabled at their turn."""
    for step in steps:
        if (repeated := repeat_step(interpreter, state, step)) is not None:
            state = repeated.state
    return state


def _may_reach(interpreter: Interpreter, start: State, actions: Container[int], goal: Callable[[State], bool]) -> bool:
    found = BreadthFirst([start])
    for state, _ in found:
        if goal(state):
            return True
        for action, after in interpreter.expand(state).steps:
            if action in actions:
                found.add(after, state)
    return False
