"""The search for a run to each goal: breadth first for shortest runs, and then a hunt for the goals that remain."""

from collections.abc import Sequence
from contextlib import suppress

from quorate.check.engines import SMALL_STATES, automatic_engine
from quorate.conform.stepping.single_step import Driver
from quorate.hunt.rounds import Hunt, run_rounds
from quorate.hunt.strategies import PORTFOLIO
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.runs import Run
from quorate.scenarios.goals import OPTIONAL_KINDS, Goals
from quorate.scenarios.runs import CoverageGoal
from quorate.scenarios.steps import Scenario, scenario_of, with_crash, with_follow_up, with_step
from quorate.scenarios.walks import Counting
from quorate.search.answer import DEADLOCK, ERROR, Answer, End
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import Progress
from quorate.support.budget import Budget, stop_for

_NO_STEP = CoverageGoal("border", "no enabled step")
_HUNT_ROUNDS = 4


class _HuntProblem(Problem):
    """A hunt that also looked for undefined operations would go on evaluating the goals that it has found."""

    def ignores(self, subject: int) -> bool:
        return subject == ERROR


class GoalSearch:
    """Finds `runs` to the `wanted` goals. If it has `exhausted` the states, no run reaches the others."""

    def __init__(self, driver: Driver, goals: Goals, wanted: Sequence[CoverageGoal]) -> None:
        self._driver, self._goals, self._wanted = driver, goals, wanted
        self._interpreter = Interpreter(driver.instance)
        self.runs = list[Scenario]()
        self.states, self.exhausted = 0, False

    def run(self, most_states: int, budget: Budget, progress: Counting | None) -> None:
        """Visit about `most_states` states, and take about as many steps in each round of the hunt.

        A small limit does not justify the compilation of a hunt. Raises one of `STOPS`, and keeps the runs so far.
        """

        def report(now: Progress) -> None:
            if progress is not None:
                progress(now.states, most_states)

        if not self._wanted:
            return
        goals = {goal: self._goals.for_search(goal) for goal in self._wanted}
        problem = Problem(self._interpreter, (*goals.values(),), deadlock=True, enough=frozenset(range(len(goals))))
        # With more threads, chance would decide where the limit ends the search.
        options = Options(budget=budget.first_fraction(0.67), states=most_states, threads=1)
        answer = automatic_engine().answer(problem, options, report)
        is_confirmed = self._add_runs(answer)
        self.states, self.exhausted = answer.states, answer.end is End.COMPLETE and is_confirmed
        if answer.end not in (End.COMPLETE, End.INTERRUPTED) and self._wanted and most_states > SMALL_STATES:
            problem = _HuntProblem(self._interpreter, tuple(goals[goal] for goal in self._wanted))
            plan = Hunt(rounds=_HUNT_ROUNDS, steps=most_states, portfolio=tuple(filter(None, PORTFOLIO)))
            with suppress(Unavailable):
                hunted = run_rounds(problem, plan, Options(budget=budget), report)
                self._add_runs(hunted)
                _raise_stop(hunted)
        _raise_stop(answer)

    def _add_runs(self, answer: Answer) -> bool:
        """Add the runs of a search for the wanted goals. Return whether only unreachable goals can be missing."""
        reached, is_confirmed = set[CoverageGoal](), True
        for finding in answer.found:
            if finding.subject == ERROR:
                is_confirmed = False  # an undefined formula can hide a goal
                continue
            goal = _NO_STEP if finding.subject == DEADLOCK else self._wanted[finding.subject]
            if (run := self._run_to(goal, finding.run)) is not None:
                self.runs.append(run._replace(covers=(goal,)))
                reached.add(goal)
            elif goal.kind not in OPTIONAL_KINDS:
                is_confirmed = False
        self._wanted = [goal for goal in self._wanted if goal not in reached]
        return is_confirmed

    def _run_to(self, goal: CoverageGoal, states: Sequence[State]) -> Scenario | None:
        """The run through these states with the step of the goal, if the interpreter confirms it. Raises NotARun."""
        driver, state = self._driver, states[-1]
        run = scenario_of(driver, Run.from_states(self._interpreter, states))
        if goal.kind == "reachable":
            return run if self._interpreter.holds(self._goals.for_search(goal).clauses, state) else None
        if goal.kind == "border":
            steps = self._interpreter.expand(state)
            return run if (not steps.steps if goal == _NO_STEP else goal.name in map(str, steps.cut)) else None
        for way in self._goals.ways[goal]:
            if step := self._goals.first_step(way, driver, state):
                return (with_crash if goal.kind == "crash" else with_follow_up)(driver, with_step(run, step))
        return None


def _raise_stop(answer: Answer) -> None:
    if answer.end in (End.TIME, End.MEMORY, End.INTERRUPTED):
        raise stop_for(answer.end.value)
