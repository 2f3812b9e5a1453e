"""The last accepted steps before a rejected event, in the form that reports use."""

from collections.abc import Iterable, Sequence

from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.interpreter import State
from quorate.interpret.replay import TraceWriter
from quorate.verdict import Trace

_MAX_SHOWN = 100
"""If a state has more messages of one kind, the report omits those that the last steps neither send nor receive."""


def last_steps(driver: Driver, last: Sequence[tuple[State, TakenStep]]) -> Trace | None:
    """The trace of these steps, each given with the state before it."""
    if not last:
        return None
    states = [before for before, _ in last]
    writer = TraceWriter(driver, states[0])
    steps = tuple(writer.show_step(before, done.taken) for before, done in last)
    states.append(last[-1][1].taken.state)
    world = driver.valuation_index(states[0])
    constants = tuple(
        (name, writer.show_constant(name, value)) for name, value in driver.instance.open_constants(world)
    )
    return Trace(writer.variables, tuple(map(writer.show_state, _drop_old_messages(states, last))), steps, constants)


def _drop_old_messages(states: Sequence[State], steps: Iterable[tuple[State, TakenStep]]) -> list[State]:
    """The states, without messages that these steps neither send nor receive, if there are many."""
    used = {value for _, done in steps for _, value in done.taken.choices if isinstance(value, tuple)}
    many = [i for i, value in enumerate(states[0]) if isinstance(value, frozenset) and len(value) > _MAX_SHOWN]
    old = {i: states[0][i] - used for i in many}
    return [tuple(value - old[i] if i in old else value for i, value in enumerate(s)) for s in states]
