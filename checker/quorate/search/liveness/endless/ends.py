"""Whether the spec observes the end of an order that a loop uses up. Then the order is finite in the real system."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from quorate.interpret.interpreter import State
from quorate.interpret.runs import Run
from quorate.search.liveness.endless.last_element import ranges_over
from quorate.search.liveness.endless.unrolling import RepeatedRun
from quorate.search.liveness.endless.view import ClauseView
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.longer.counterparts import Counterparts
from quorate.search.liveness.longer.resizing import begun, label_of
from quorate.support.frozen import frozen

_ROUNDS = 3  # for which the short order has room
_MOST_STEPS = 200  # after the end of the short order has stopped the run


@frozen
class ShortRun:
    """The `states` of a run that are left in the system of a `view`, in which the `order` is short."""

    run: RepeatedRun
    order: str
    view: ClauseView
    states: tuple[State, ...]

    @cached_property
    def _longer(self) -> Counterparts:
        return Counterparts(self.view.system.interpreter, self.run.system)

    @cached_property
    def _rest(self) -> list[tuple[State, State]]:
        """The last state and those after it, each with its counterpart, while the fair steps take turns.

        A position that lags behind reaches the end only there. Steps to the goal of both systems are left out.
        """
        system, goal, turns = self.view.system, self.run.view.violation.goal, dict[Group | None, int]()
        found, seen = [(self.states[-1], self.run.states[len(self.states) - 1])], set[tuple[State, Group | None]]()
        root = [action for action in system.bounds.spec.actions if action.fairness], self.view.target.clause.goal
        can_test = ranges_over(system.bounds.spec, root, self.order)
        while can_test and len(found) < _MOST_STEPS:
            state, counterpart = found[-1]
            fair = [each for each in system.enabled(state).steps if each.group is not None]
            pairs = zip(fair, self._longer.of_steps([each.taken for each in fair], counterpart), strict=True)
            onward = [(step, other) for step, other in pairs if other and not goal(other)]
            step, other = min(onward, key=lambda pair: turns.get(pair[0].group, 0), default=(None, None))
            if step is None or other is None or (state, step.group) in seen:
                break
            seen.add((state, step.group))
            turns[step.group] = len(found)
            found.append((step.taken.state, other))
        return found

    @property
    def observes_the_end(self) -> bool:
        """Whether a state from the loop on has the goal, or a fair step that a longer order lacks or does not force."""
        longer, start = self._longer, self.run.rounds[0]
        for state, counterpart in (*zip(self.states[start:], self.run.states[start:], strict=False), *self._rest[1:]):
            fair = [each.taken for each in self.view.system.enabled(state).steps if each.group is not None]
            unfair = {label_of(each.taken) for each in self.run.system.enabled(counterpart).steps if each.group is None}
            pairs = zip(fair, longer.of_steps(fair, counterpart), strict=True)
            is_alike = all(other and longer.agree(s.state, other) and label_of(s) not in unfair for s, other in pairs)
            if self.view.violation.goal(state) or not is_alike:
                return True
        return False

    @property
    def is_in_doubt(self) -> bool:
        """Whether the fair steps go on too long, or the goal of `eventually always` is true only as the order ends.

        Other steps may make it false again, so this does not show that the run is harmless.
        """
        short, long = self.view.violation, self.run.view.violation
        return len(self._rest) >= _MOST_STEPS or any(long.again(b) and not short.again(a) for a, b in self._rest)


def shortened(run: RepeatedRun) -> Iterator[ShortRun]:
    """The run in a short version of each order that it uses up."""
    system, tops = run.system, [run.view.outline(run.states[run.rounds[at]]).tops for at in (_ROUNDS, -1)]
    for number, name in enumerate(system.bounds.orders):
        if tops[0][number] < tops[1][number]:
            short = system.with_sizes(tops[0][number] + 1 if n == number else k for n, k in enumerate(system.sizes))
            if (part := begun(Run(run.states[0], tuple(run.steps[:-1])), short.interpreter)) is not None:
                yield ShortRun(run, name, ClauseView(short, run.view.target), part.states)
