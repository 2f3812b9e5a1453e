"""A short search for the step that leads to the goal of a liveness property. It only orders advice."""

from __future__ import annotations

from collections import deque
from contextlib import suppress

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter
from quorate.search.liveness.replay import Violation

FAULTS = ("crash", "stop", "lie", "lose", "partition")
"""The kinds of steps that cannot be fair."""

_MAX_STEPS = 5_000


def nearest_first(interpreter: Interpreter, steps: list[EnabledStep], violation: Violation) -> list[EnabledStep]:
    """Return the steps, reordered so that the first starts a shortest way to the goal without faults.

    They keep their order if a short search finds no such way.
    """
    if len({step.action for step in steps}) < 2:
        return steps
    queue = deque((step.state, step) for step in steps)
    seen, work = {step.state for step in steps}, 0
    while queue:
        state, first = queue.popleft()
        with suppress(EvaluationError):  # the check may have ended before it came to this state
            if violation.goal(state) or not violation.again(state):
                return sorted(steps, key=lambda step: step is not first)
            for action, after in interpreter.expand(state).steps if work < _MAX_STEPS else ():
                work += 1
                if after not in seen and interpreter.spec.actions[action].kind not in FAULTS:
                    seen.add(after)
                    queue.append((after, first))
    return steps
