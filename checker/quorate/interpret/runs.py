"""A run of the interpreter, and how one is found from what an engine or another instance knows of it."""

from collections.abc import Callable, Iterable, Sequence
from itertools import pairwise

from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import step_between
from quorate.support.frozen import frozen


@frozen
class Run:
    """A start state, and steps from it."""

    start: State
    steps: tuple[EnabledStep, ...] = ()

    @property
    def states(self) -> tuple[State, ...]:
        return (self.start, *(step.state for step in self.steps))

    @staticmethod
    def from_states(interpreter: Interpreter, states: Sequence[State], *, may_leave: bool = False) -> Run:
        """The run with these states. If several steps connect two of them, it has the first. Raises NotARun.

        With `may_leave`, the last step can violate a constraint.
        """
        last = (
            (interpreter, interpreter.cut_interpreter)
            if may_leave and interpreter.cut_interpreter is not None
            else (interpreter,)
        )
        pairs = enumerate(pairwise(states), start=1)
        steps = (step_between(last if n == len(states) - 1 else (interpreter,), *pair, n) for n, pair in pairs)
        return Run(states[0], tuple(steps))

    @staticmethod
    def from_marks[Mark](
        interpreter: Interpreter, start: State, marks: Iterable[Mark], mark_of: Callable[[EnabledStep], Mark]
    ) -> Run | None:
        """The run that takes the first step with each mark in turn, such as a label. None if one is not enabled."""
        state, steps = start, []
        for mark in marks:
            step = next((each for each in interpreter.enabled_steps(state) if mark_of(each) == mark), None)
            if step is None:
                return None
            state = step.state
            steps.append(step)
        return Run(start, tuple(steps))
