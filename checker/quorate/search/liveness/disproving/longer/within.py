"""The steps of an instance, with the fairness that they have when its orders go on."""

from collections.abc import Iterator

from quorate.interpret.interpreter import Interpreter, State
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import Budget, Stopwatch

_STATES_PER_REPORT = 256  # states


class StepsWithin(FairSteps):
    """Fair steps in which a choice of an element after the last one is enabled and never taken, as with `.next`.

    All states and steps are those of the instance. A state gains a group only if each run to it enables that group with
    longer orders. So no run is lost that is fair there, but a run that is fair here needs to be confirmed.
    """

    def __init__(self, instance: Interpreter, counterparts: Counterparts, budget: Budget, progress: OnProgress) -> None:
        """Explore the instance, and record the groups that each state gains. Raises Stopped."""
        super().__init__(instance)
        self._gained: dict[State, frozenset[Group]] = {}
        clock = Stopwatch()
        for number, (state, counterpart) in enumerate(_states_with_counterparts(instance, counterparts), start=1):
            budget.check()
            if progress and number % _STATES_PER_REPORT == 0:
                progress(Progress(len(self._gained), 0, 0, 0, clock.seconds))
            groups = frozenset[Group]() if counterpart is None else counterparts.enabled_groups(counterpart)
            self._gained[state] = groups & self._gained.get(state, groups)

    def enabled(self, state: State) -> Enabled:
        in_instance = super().enabled(state)
        gained = self._gained[state] - in_instance.groups
        return Enabled(in_instance.steps, in_instance.cut | gained, in_instance.bounded or bool(gained))


def _states_with_counterparts(
    instance: Interpreter, counterparts: Counterparts
) -> Iterator[tuple[State, State | None]]:
    """Yield each reachable state with the counterparts that its runs lead to.

    It is yielded with None if one of the runs has no counterpart that agrees with it.
    """

    def paired(state: State, other: State | None) -> tuple[State, State | None]:
        return state, other if other is not None and counterparts.agree(state, other) else None

    todo = [
        paired(state, start)
        for state in instance.initial()
        for start in counterparts.initial_counterparts(state) or (None,)
    ]
    seen = set(todo)
    while todo:
        state, counterpart = todo.pop()
        yield state, counterpart
        steps = list(instance.enabled_steps(state))
        for step, other in zip(steps, counterparts.step_counterparts(steps, counterpart), strict=True):
            if (after := paired(step.state, other)) not in seen:
                seen.add(after)
                todo.append(after)
