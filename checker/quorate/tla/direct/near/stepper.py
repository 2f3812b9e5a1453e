"""The steps and the conjuncts of a model, on states that are words of the evaluator, with a count of the work."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from quorate.native.library import Stop
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget
from quorate.tla.direct.evaluator.interface import Row, Runtime, Words, WordStep
from quorate.tla.direct.model.system import ClaimLevel
from quorate.tla.direct.near.model import SearchedModel
from quorate.tla.direct.search.safety import FIRST_GOAL, FinishedSearch, Goal, run_search, with_goals

_MAX_WORK_OF_QUERY = 1 << 20  # some milliseconds; an action with more steps yields only the first ones
_WORK_PER_MICROSECOND = 200
_QUERY_MICROSECONDS = 8
_MAX_HUNTED_STATES = 50_000


class BrokenConjunct(NamedTuple):
    """The number of a conjunct that is not true."""

    conjunct: int
    is_undefined: bool


class CountingStepper:
    """Evaluates a model, which it loads into a `runtime`. Its methods raise NoValue and Stopped."""

    def __init__(self, model: SearchedModel, runtime: Runtime) -> None:
        self.runtime, system, g = runtime, model.system, model.system.graph
        roots = system.roots()._replace(actions=system.steps_by_label(is_simulation=False))
        self.actions = range(len(roots.actions))
        self._levels = [each.claim.level for each in model.conjuncts]
        tested = (ClaimLevel.IN_STEPS if each is ClaimLevel.IN_STEPS else ClaimLevel.IN_STATES for each in self._levels)
        goals = [Goal(level, g.negation(each.formula)) for level, each in zip(tested, model.conjuncts, strict=True)]
        goals += (Goal(ClaimLevel.IN_STEPS, g.negation(each)) for each in roots.step_constraints)
        runtime.load_model(
            system.root_node(with_goals(system, roots, goals)), system.variables, FIRST_GOAL + len(goals)
        )
        runtime.limit_work(_MAX_WORK_OF_QUERY)
        self._findings = FIRST_GOAL + len(goals)
        self._constraints = self._select(range(len(self._levels), len(goals)))
        self._has_constraints, self._has_step_claims = bool(system.constraints), ClaimLevel.IN_STEPS in self._levels
        self._tested = {number for number, level in enumerate(self._levels) if level is not ClaimLevel.INITIALLY}
        self._wanted = self._select(self._tested)
        self._broken_in: dict[Words, BrokenConjunct | None] = {}
        self._microseconds = self._action_queries = 0

    def _select(self, conjuncts: Sequence[int] | set[int]) -> bytes:
        return bytes(finding - FIRST_GOAL in conjuncts for finding in range(self._findings))

    @property
    def effort(self) -> int:
        """The counted work so far, in about microseconds. Only the thread of the queries can read it."""
        return self._microseconds + self.runtime.work_of_queries // _WORK_PER_MICROSECOND

    def charge(self, microseconds: int) -> None:
        self._microseconds += microseconds

    def steps(self, state: Words, action: int) -> list[WordStep]:
        """Return the steps of an action. If the runtime then `has_failed`, some may be missing."""
        self._microseconds += _QUERY_MICROSECONDS
        self._action_queries += 1
        return self.runtime.action_steps(state, action)

    def is_within_constraints(self, before: Words, after: Words) -> bool:
        return not self._has_constraints or self._first_broken(before + after, self._constraints) is None

    # --- conjuncts ----------------------------------------------------------------------------------

    def stop_testing(self, conjunct: int) -> None:
        self._tested.discard(conjunct)
        self._wanted = self._select(self._tested)
        self._broken_in = {state: None for state, broken in self._broken_in.items() if broken is None}

    def find_broken_in_state(self, state: Words) -> BrokenConjunct | None:
        """Return the first tested conjunct about states that is not true."""
        if state not in self._broken_in:
            self._broken_in[state] = self._first_broken(state, self._wanted)
        return self._broken_in[state]

    def find_broken_by_step(self, before: Words, after: Words) -> BrokenConjunct | None:
        """Return the first tested conjunct that is not true for a step, or after it."""
        broken = self.find_broken_in_state(after)
        return broken or (self._first_broken(before + after, self._wanted) if self._has_step_claims else None)

    def breaks(self, conjunct: int, before: Words, after: Words) -> bool:
        """Whether a conjunct, which need not be tested, is false for a step or after it."""
        self._microseconds += _QUERY_MICROSECONDS
        words = before + after if self._levels[conjunct] is ClaimLevel.IN_STEPS else after
        return bool(self.runtime.meets_goal_in_words(FIRST_GOAL + conjunct, words))

    def false_initial_claims(self, start: Words) -> Iterator[int]:
        numbers = (number for number, level in enumerate(self._levels) if level is ClaimLevel.INITIALLY)
        return (number for number in numbers if self.breaks(number, start, start))

    def _first_broken(self, words: Words, wanted: bytes) -> BrokenConjunct | None:
        self._microseconds += _QUERY_MICROSECONDS
        finding = self.runtime.first_goal(words, wanted)
        return BrokenConjunct(finding - FIRST_GOAL, self.runtime.has_failed) if finding else None

    # --- the search in C ----------------------------------------------------------------------------

    def affordable_states(self, microseconds: int) -> int:
        """Return the states that a search in C can visit in this time, to judge by the queries so far."""
        work_of_state = len(self.actions) * self.runtime.work_of_queries // max(1, self._action_queries)
        return min(_MAX_HUNTED_STATES, 1 + microseconds * _WORK_PER_MICROSECOND // (1 + work_of_state))

    def find_shortest_runs(
        self, starts: Sequence[Row], states: int, budget: Budget, progress: OnProgress
    ) -> dict[int, list[Row]]:
        """Search breadth first, and return a run to each false conjunct. The search can free all earlier words."""
        numbers = [number for number, level in enumerate(self._levels) if level is not ClaimLevel.INITIALLY]
        stops = [Stop.NEVER if wanted else Stop.IGNORED for wanted in self._select(numbers)]
        options = Options(budget=budget, deadlock=False, threads=1, symmetry=False, states=states)
        with run_search(self.runtime, stops, options, progress, [*map(self.runtime.pack, starts)]) as (search, end):
            self.runtime.limit_work(0)
            finished = FinishedSearch.from_memory(self.runtime, search, end)
            return {number: run for number in numbers if (run := finished.run_to(FIRST_GOAL + number))}
