"""Whether the spec observes the end of an order that a loop uses up. Then the order is finite in the real system."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.interpret.interpreter import State
from quorate.interpret.runs import Run
from quorate.search.liveness.endless.unrolling import RepeatedRun
from quorate.search.liveness.endless.view import ClauseView
from quorate.search.liveness.longer.counterparts import Counterparts
from quorate.search.liveness.longer.resizing import begun
from quorate.support.frozen import frozen

_ROUNDS = 3  # for which the short order has room


@frozen
class ShortRun:
    """The `states` of a run that are left in the system of a `view`, in which the `order` is short."""

    run: RepeatedRun
    order: str
    view: ClauseView
    states: tuple[State, ...]

    @property
    def observes_the_end(self) -> bool:
        """Whether a state of the loop has the goal, or a fair step that a longer order does not have."""
        longer, start = Counterparts(self.view.system.interpreter, self.run.system), self.run.rounds[0]
        for state, counterpart in zip(self.states[start:], self.run.states[start:], strict=False):
            fair = [each.taken for each in self.view.system.enabled(state).steps if each.group is not None]
            pairs = zip(fair, longer.of_steps(fair, counterpart), strict=True)
            if self.view.violation.goal(state) or not all(other and longer.agree(s.state, other) for s, other in pairs):
                return True
        return False

    @property
    def may_settle(self) -> bool:
        """Whether the goal of `eventually always` is true where the run stops, only because the order ends there.

        Other steps may make it false again, so this does not show that the run is harmless.
        """
        counterpart = self.run.states[len(self.states) - 1]
        return self.run.view.violation.again(counterpart) and not self.view.violation.again(self.states[-1])


def shortened(run: RepeatedRun) -> Iterator[ShortRun]:
    """The run in a short version of each order that it uses up."""
    system, tops = run.system, [run.view.outline(run.states[run.rounds[at]]).tops for at in (_ROUNDS, -1)]
    for number, name in enumerate(system.bounds.orders):
        if tops[0][number] < tops[1][number]:
            short = system.with_sizes(tops[0][number] + 1 if n == number else k for n, k in enumerate(system.sizes))
            if (part := begun(Run(run.states[0], tuple(run.steps[:-1])), short.interpreter)) is not None:
                yield ShortRun(run, name, ClauseView(short, run.view.target), part.states)
