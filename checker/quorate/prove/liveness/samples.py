"""Samples of the reachable states of an instance. Advice and searches use them; no proof depends on them."""

from collections.abc import Callable, Iterator
from itertools import islice
from random import Random

from quorate.interpret.interpreter import Interpreter, State
from quorate.search.liveness.fair_steps import Enabled, FairSteps


def sample_reachable_states(
    interpreter: Interpreter, max_states: int, tick: Callable[[], None]
) -> Iterator[tuple[State, Enabled]]:
    """Reachable states with their steps. Most continue a run, so that they include late states of large instances.

    `tick` may raise.
    """
    steps, random, todo = FairSteps(interpreter), Random(0), [*islice(interpreter.initial(), max_states)]
    seen = set(todo)
    for _ in range(max_states):
        if not todo:
            return
        tick()
        state = todo.pop(random.randrange(len(todo)) if random.random() < 0.2 else -1)
        enabled = steps.enabled(state)
        new = [*{step.taken.state: None for step in enabled.steps if step.taken.state not in seen}]
        seen.update(new)
        todo += random.sample(new, len(new))
        yield state, enabled
