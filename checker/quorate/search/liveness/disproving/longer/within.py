"""The steps of an instance, with the fairness that they have when its orders go on."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.interpret.interpreter import Interpreter, State
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import Budget, Stopwatch

_BETWEEN_REPORTS = 256  # states


class StepsWithin(FairSteps):
    """Fair steps in which a choice of an element after the last one is enabled and never taken, as with `.next`.

    All states and steps are those of the instance. A state gains a group only if each run to it enables that group with
    longer orders. So no run is lost that is fair there, but a run that is fair here needs to be confirmed.
    """

    def __init__(self, instance: Interpreter, counterparts: Counterparts, budget: Budget, progress: OnProgress) -> None:
        """Raises Stopped."""
        super().__init__(instance)
        self._gained: dict[State, frozenset[Group]] = {}
        clock = Stopwatch()
        for number, (state, counterpart) in enumerate(_pairs(instance, counterparts), start=1):
            budget.check()
            if progress and number % _BETWEEN_REPORTS == 0:
                progress(Progress(len(self._gained), 0, 0, 0, clock.seconds))
            groups = frozenset[Group]() if counterpart is None else counterparts.groups(counterpart)
            self._gained[state] = groups & self._gained.get(state, groups)

    def enabled(self, state: State) -> Enabled:
        found = super().enabled(state)
        gained = self._gained[state] - found.groups
        return Enabled(found.steps, found.cut | gained, found.bounded or bool(gained))


def _pairs(instance: Interpreter, counterparts: Counterparts) -> Iterator[tuple[State, State | None]]:
    """Each reachable state with the counterparts that its runs lead to, and with None if one of them has none that
    agrees with it."""

    def paired(state: State, other: State | None) -> tuple[State, State | None]:
        return state, other if other is not None and counterparts.agree(state, other) else None

    todo = [paired(state, each) for state in instance.initial() for each in counterparts.of_initial(state) or (None,)]
    seen = set(todo)
    while todo:
        state, counterpart = todo.pop()
        yield state, counterpart
        steps = list(instance.enabled_steps(state))
        for step, other in zip(steps, counterparts.of_steps(steps, counterpart), strict=True):
            if (after := paired(step.state, other)) not in seen:
                seen.add(after)
                todo.append(after)
