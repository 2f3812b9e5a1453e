"""The runs of a breadth-first search to its goals, without those that are a prefix of another one."""

from collections.abc import Hashable, Iterable
from typing import NamedTuple

from quorate.support.breadth_first import BreadthFirst
from quorate.support.frozen import frozen


@frozen
class CoverageGoal:
    """A goal: its kind, and a name that is unique for this kind."""

    kind: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"


class CoveringRun[State: Hashable, Step](NamedTuple):
    """A run, and the goals that it covers. `steps` has the step from each state to the next one."""

    states: tuple[State, ...]
    steps: tuple[Step, ...]
    covers: tuple[CoverageGoal, ...]


class ShortestRuns[State: Hashable, Step]:
    """The `states` of a search, and the place where it has first `reached` each goal.

    A place is a state, alone or with a step from it and the next state.
    """

    def __init__(self, starts: Iterable[State] = ()) -> None:
        self.states = BreadthFirst(starts)
        self.reached: dict[CoverageGoal, tuple[State, tuple[Step, State] | None]] = {}
        self._first_steps: dict[State, Step] = {}  # the step by which each state was found

    def add_step(self, state: State, step: Step, after: State, goals: Iterable[CoverageGoal]) -> bool:
        """Record a step that reaches some goals. Return whether the state `after` it is new."""
        if is_new := self.states.add(after, state):
            self._first_steps[after] = step
        for goal in goals:
            self.reached.setdefault(goal, (after, None) if is_new else (state, (step, after)))
        return is_new

    def add_goal(self, goal: CoverageGoal, state: State) -> None:
        self.reached.setdefault(goal, (state, None))

    def covering_runs(self) -> list[CoveringRun[State, Step]]:
        """Return runs that together cover the reached goals, from the shortest to the longest."""
        ends = list[tuple[State, tuple[Step, State] | None, list[CoverageGoal]]]()
        by_state, by_last_step = dict[State, list[CoverageGoal]](), dict[tuple[State, int], list[CoverageGoal]]()
        for goal in sorted(self.reached, key=self._length_of_run, reverse=True):
            state, last = self.reached[goal]
            if (goals := by_last_step.get((state, id(last[0]))) if last else by_state.get(state)) is None:
                ends.append((state, last, goals := []))
                if last:
                    by_last_step[state, id(last[0])] = goals
                for each in self.states.path_to(state):
                    by_state.setdefault(each, goals)
            goals.append(goal)
        return [self._build_run(*end) for end in reversed(ends)]

    def _length_of_run(self, goal: CoverageGoal) -> int:
        state, last = self.reached[goal]
        return self.states.depths[self.states.numbers[state]] + (last is not None)

    def _build_run(
        self, state: State, last: tuple[Step, State] | None, goals: Iterable[CoverageGoal]
    ) -> CoveringRun[State, Step]:
        states = self.states.path_to(state)
        steps = tuple(self._first_steps[each] for each in states[1:])
        if last:
            states, steps = (*states, last[1]), (*steps, last[0])
        return CoveringRun(states, steps, tuple(sorted(goals, key=str)))
