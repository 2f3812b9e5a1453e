"""A test of an engine's "holds": the interpreter takes random steps, and must find nothing that the engine has not.

The seed is fixed and the work is counted, so the same search always gets the same test.
"""

import random
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import State
from quorate.interpret.metered import MeteredInterpreter
from quorate.language.analyses.expressions import Analysis
from quorate.search.answer import DEADLOCK, ERROR
from quorate.search.problem import Goal, Problem
from quorate.source import SpecError
from quorate.support.work import Meter, TooCostly

MIN_WORK_UNITS = 300_000
"""The work of a sample, about a tenth of a second."""

STEPS_PER_WORK = 2_000
"""A long search gets one more unit of work for this many of its steps."""

_RANDOM_STARTS = 200  # random initial states, if they are not listed
_MAX_RUN_STEPS = 200  # steps of a run
_IDLE_RUNS = 3  # in a row without a new state


class EnginesDiffer(Exception):
    """The interpreter contradicts the answer of an engine, which means that one of them has a bug."""

    def __init__(self, problem: Problem, what: str) -> None:
        instance = problem.interpreter.instance
        place = f"`{instance.spec.name}`, instance `{instance.decl.name}`"
        super().__init__(f"the search of {place} differs from the interpreter: {what}. Use `--engine interpreter`")


def sample_work(steps: int) -> int:
    """Return how much work the sample gets after a search with this many steps."""
    return MIN_WORK_UNITS + steps // STEPS_PER_WORK


class SampledSteps:
    """Takes random steps of a problem, for which an engine has found the `found_subjects` and no others.

    Take the steps in `explore_then_check`. The methods raise EnginesDiffer.
    """

    def __init__(self, problem: Problem, found: Collection[int], work: int) -> None:
        self.problem, self._found_subjects, self._work = problem, found, work
        self.meter, self.rng = Meter(0), random.Random(0)
        self._reached: dict[State, None] = {}
        self._steps: dict[tuple[State, State], None] = {}
        self._cut_steps: list[tuple[State, State]] = []  # by a constraint

    @cached_property
    def interpreter(self) -> MeteredInterpreter:
        """The interpreter whose work is counted."""
        return MeteredInterpreter(self.problem.interpreter, self.meter)

    @contextmanager
    def explore_then_check(self) -> Iterator[None]:
        """Run the body until it has used two thirds of the work. Then evaluate the goals on what it has reached."""
        with self._limit_work(2 * self._work // 3):
            yield
        self._evaluate_goals(self._work // 3 + max(0, self.meter.left))

    @contextmanager
    def _limit_work(self, work: int) -> Iterator[None]:
        """Limit the work of the body. It also ends at what is too large or too deep only for the interpreter."""
        self.meter.limit = self.meter.spent + work
        with suppress(TooCostly, SpecError, RecursionError):
            yield

    # --- steps

    def initial(self) -> State:
        """Return a random state in which the search begins."""
        if self.problem.starts:
            return self.rng.choice(self.problem.starts)
        pattern = self.rng.choice(self._patterns)
        pools = self.problem.interpreter.machine(pattern).variable_values(pattern)
        return (*map(self.rng.choice, pools), pattern[-1])

    @cached_property
    def _patterns(self) -> Sequence[State]:
        return self.problem.interpreter.sample_patterns(_RANDOM_STARTS, self.rng)

    def add_reached(self, state: State) -> bool:
        """Add a reachable state. Returns whether it is new."""
        self.meter.spend(len(state))
        is_new = state not in self._reached
        self._reached[state] = None
        return is_new

    def expand(self, state: State) -> Expansion:
        """Return all steps from a reachable state, after checking them for errors and a deadlock."""
        expansion = self._record_expansion(state, self.interpreter.expand(state))
        if expansion.beyond:
            self._cut_steps.append((state, self.rng.choice(expansion.beyond)))
        if self.problem.deadlock and expansion.stuck:
            try:
                if not self.interpreter.may_stop(state):
                    self._require_found(DEADLOCK, "there is a deadlock")
            except EvaluationError:
                self._require_found(ERROR, "a `terminal` property is undefined")
        return expansion

    def _record_expansion(self, state: State, expansion: Expansion) -> Expansion:
        if expansion.has_error:
            self._require_found(ERROR, "a step is undefined or out of range")
        self.meter.spend((1 + len(expansion.steps)) * (4 + len(state)))
        if expansion.steps:
            self._steps[state, self.rng.choice(expansion.steps)[1]] = None
        return expansion

    def new_successor(self, expansion: Expansion) -> State | None:
        """Return a random state after one of the steps that is not reached yet. All actions have the same chance."""
        new: dict[int, list[State]] = {}
        for action, after in expansion.steps:
            if after not in self._reached:
                new.setdefault(action, []).append(after)
        return self.rng.choice(self.rng.choice([*new.values()])) if new else None

    def add_random_runs(self, runs: list[list[State]]) -> None:
        """Add runs from the initial states, until they find nothing new."""
        idle = 0
        while idle < _IDLE_RUNS:
            count_before = len(self._reached)
            runs.append(run := [self.initial()])
            self.add_reached(run[0])
            while len(run) <= _MAX_RUN_STEPS and (after := self._some_successor(run[-1], run)) is not None:
                run.append(after)
                self.add_reached(after)
            idle = 0 if len(self._reached) > count_before else idle + 1

    def _some_successor(self, state: State, avoided: Sequence[State]) -> State | None:
        """Return a random successor of a state that is not `avoided`, or None if there is none."""
        actions = range(len(self.problem.interpreter.spec.actions))
        for action in self.rng.sample(actions, len(actions)):
            steps = self._record_expansion(state, self.interpreter.expand_action(action, state)).steps
            self.meter.spend(len(steps) * len(avoided) // 2)
            others: list[State] = [after for _, after in steps if after not in avoided]
            if others:
                return self.rng.choice(others)
        return None

    # --- goals

    def _evaluate_goals(self, work: int) -> None:
        """Evaluate each open or partial goal with a share of the remaining work. A violation gets the most."""
        analysis = Analysis(self.problem.interpreter.spec)
        goals = [
            (i, g)
            for i, g in enumerate(self.problem.goals)
            if (i not in self._found_subjects or g.is_partial(analysis)) and not self.problem.ignores(i)
        ]
        goals.sort(key=lambda numbered_goal: numbered_goal[1].is_violation)  # these matter most, and get what is left
        states: list[tuple[State | None, State]] = [(None, state) for state in self._reached]
        for number, (subject, goal) in enumerate(goals):
            share = work // (len(goals) - number) // (1 if goal.is_violation else 4)
            cases = [*(self._steps if goal.kind == "step" else states), *(self._cut_steps if goal.is_violation else ())]
            with self._limit_work(share):
                self.meter.spend(len(cases))
                self._evaluate_goal(subject, goal, self.rng.sample(cases, len(cases)))
            work -= share - max(0, self.meter.left)

    def _evaluate_goal(self, subject: int, goal: Goal, cases: Iterable[tuple[State | None, State]]) -> None:
        for before, state in cases:
            self.meter.spend(8)
            try:
                if self.interpreter.holds(goal.clauses, state, before) is not goal.is_violation:
                    self._require_found(subject, f"`{goal.name}` is {'violated' if goal.is_violation else 'reached'}")
            except EvaluationError:
                self._require_found(ERROR, f"`{goal.name}` is undefined")

    def _require_found(self, subject: int, what: str) -> None:
        """Raise EnginesDiffer unless the engine has found this subject too."""
        if subject not in self._found_subjects:
            raise EnginesDiffer(self.problem, what)
