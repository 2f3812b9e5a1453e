"""Tests whether more fairness would prevent a violation. It only selects and orders advice.

One search explores the states after the loop in which the goal is still pending, with a counted amount of work. Each
trial then looks there for a run that is fair with the added fairness too, and fails in the same way: it takes only fair
steps and those of the loop, and no other advice would apply to it. So a step that only leads to the next missing
`fair` passes. A fair run cannot stay in a state that was not explored, so a step also passes if the work is used up.
A step that is repeated up to a bound of the instance passes only if it brings the goal nearer.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from math import inf
from typing import NamedTuple

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.language.passes.slow_steps import is_slow
from quorate.search.liveness.fair_graph import FairGraph, GraphStep, fair_components
from quorate.search.liveness.fair_steps import FairSteps, Group
from quorate.search.liveness.replay import Loop, Violation
from quorate.support.breadth_first import BreadthFirst
from quorate.support.work import PER_SECOND, Meter, TooCostly

"""The kinds of steps that cannot be fair."""

_WORK = PER_SECOND // 2
_WORK_PER_STEP = 100  # to store it, and for all trials
_OTHER_ADVICE = -1  # a strongly fair group without steps, which keeps a run from repeating a state


class _Step(NamedTuple):
    """A step with its `group` if it is fair, and with the group that it would have. `target` is None at a bound."""

    action: int
    target: int | None
    group: Group | None
    new_group: Group


class _Explored(NamedTuple):
    steps: list[_Step]
    is_assumed: bool
    misses_goal: bool


class FairnessTrials:
    """The trials for one loop."""

    def __init__(self, interpreter: Interpreter, loop: Loop, violation: Violation) -> None:
        self._interpreter = MeteredInterpreter(interpreter, Meter(_WORK))
        self._fair_steps = FairSteps(self._interpreter)
        self._actions, self._violation = interpreter.spec.actions, violation
        self._repeated = {step.action for step in loop.steps}
        self._unfair = {step.action for each in loop.enabled for step, group in each.steps if group is None}
        self._slow = {number for number, action in enumerate(self._actions) if is_slow(action)}
        self._states = BreadthFirst(loop.states)
        self._starts = range(len(self._states))
        self._explored: dict[int, _Explored] = {}
        self._reached: list[int] = []
        with suppress(TooCostly):
            for number, (state, _) in enumerate(self._states):
                with suppress(EvaluationError):  # the check may have ended before it came to this state
                    if violation.goal(state):
                        self._reached.append(number)
                    else:
                        self._explored[number] = self._explore(state)
        goals = [n for n, explored in self._explored.items() if not explored.misses_goal]
        unexplored = [n for n in range(len(self._states)) if n not in self._explored]
        self._distances = self._measure_distances([*goals, *self._reached])
        self._hopeful = self._measure_distances([None, *goals, *unexplored])
        first_steps = ((n, step) for n in self._starts if n in self._explored for step in self._explored[n].steps)
        self._approaching = {step.action for n, step in first_steps if self._approaches_goal(n, step)}

    def distance_to_goal(self, step: EnabledStep) -> float:
        """Return the number of further steps to the goal, or infinity if the search has found no way."""
        return self._distances.get(self._states.numbers.get(step.state), inf)

    def prevents_violation(self, actions: Collection[int], *, are_strong: bool, weak: Collection[int] = ()) -> bool:
        """Return whether no run fails in the same way if these actions are fair.

        All other fair actions count as strongly fair, except for the `weak` ones.
        """
        is_strong = [are_strong if n in actions else n not in weak for n in range(len(self._actions))]
        graph = self._build_graph(actions, is_strong).without_actions(self._violation.excluded)
        pending = graph.reachable_states(self._starts, self._explored.__contains__)
        components = fair_components(graph, (state for state in pending if self._explored[state].is_assumed))
        return not any(self._explored[state].misses_goal for component in components for state in component)

    def _build_graph(self, actions: Collection[int], is_strong: Sequence[bool]) -> FairGraph:
        """Return the graph of the steps that a run may take if these actions are fair too."""
        numbers: dict[Group, int] = {}
        steps: list[list[GraphStep]] = [[] for _ in self._states.nodes]
        enabled = [frozenset[int]()] * len(steps)
        for state, explored in self._explored.items():
            groups = set[int]()
            delays_slow = any(step.action in actions and step.group is None for step in explored.steps)
            for step in explored.steps:
                if step.target is None and step.action in actions and step.action not in self._approaching:
                    continue
                group = step.group or (step.new_group if step.action in actions else None)
                number = None if group is None else numbers.setdefault(group, len(numbers))
                if number is not None:
                    groups.add(number)
                elif step.action not in self._unfair and self._approaches_goal(state, step):
                    groups.add(_OTHER_ADVICE)
                may_take = group is not None or step.action in self._repeated
                if may_take and step.target is not None and not (delays_slow and step.action in self._slow):
                    steps[state].append(GraphStep(step.target, step.action, number))
            enabled[state] = frozenset(groups)
        strong = (number for (action, _), number in numbers.items() if is_strong[action])
        return FairGraph(steps, enabled, frozenset((_OTHER_ADVICE, *strong)))

    def _approaches_goal(self, state: int, step: _Step) -> bool:
        """Return whether a step begins a shortest way to the goal. If no way is known, whether it may begin one."""
        if state not in self._distances:
            return step.target in self._hopeful
        return self._distances.get(step.target, inf) < self._distances[state]

    def _explore(self, state: State) -> _Explored:
        steps = [*self._steps_from(state)]
        self._interpreter.meter.spend(_WORK_PER_STEP * (1 + len(steps)))
        return _Explored(steps, self._violation.assumed(state), self._violation.again(state))

    def _steps_from(self, state: State) -> Iterator[_Step]:
        """Yield the steps that change a state or that a bound disables, without the faults that the loop lacks."""
        for step in self._interpreter.steps(state):
            action = self._actions[step.action]
            if not action.may_be_fair and step.action not in self._repeated:
                continue
            if not isinstance(step, EnabledStep | CutStep):
                raise step.error
            if isinstance(step, CutStep):
                target = None
            elif self._fair_steps.is_change(state, step.state):
                self._states.add(step.state, state)
                target = self._states.numbers[step.state]
            else:
                continue
            values = tuple(value for _, value in step.choices[: len(action.parameters)])
            yield _Step(step.action, target, self._fair_steps.group_of_step(state, step), (step.action, values))

    def _measure_distances(self, ends: Iterable[int | None]) -> dict[int | None, int]:
        """Return the distance from each state with a way to one of the `ends`. None is whatever is beyond a bound."""
        sources: dict[int | None, list[int]] = {}
        for state, explored in self._explored.items():
            for step in explored.steps:
                sources.setdefault(step.target, []).append(state)
        backwards = BreadthFirst(ends)
        for target, _ in backwards:
            for source in sources.get(target, ()):
                backwards.add(source, target)
        return dict(backwards)
