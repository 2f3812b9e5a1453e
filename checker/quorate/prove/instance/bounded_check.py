"""Bounded model checking as an engine of `check`: a SAT solver searches all runs up to a number of steps at once.

The engine does not visit single states, so it has no state counts. The interpreter replays each run that it finds.
If it finds none, its formulas are validated like those of a proof.
"""

from collections.abc import Callable
from contextlib import closing

from quorate.interpret.interpreter import State
from quorate.prove.instance.queries import Statement, StatementKind
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.instance.validation import is_sampled, validate_run
from quorate.prove.logic import terms as t
from quorate.prove.logic.terms import Term
from quorate.prove.planning.transitions import locate_errors_at
from quorate.search.answer import ERROR, Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.engine import Engine
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import Progress
from quorate.support.budget import STOPS, Budget, Stopwatch
from quorate.support.work import TooCostly

DEFAULT_DEPTH = 10
"""The default number of steps."""


def explore(problem: Problem, options: Options, progress: Callable[[Progress], None] | None = None) -> Answer:
    """Search all runs of at most `options.depth` steps. Deadlocks are not detected."""
    clock = Stopwatch()
    search = _BoundedSearch(problem, DEFAULT_DEPTH if options.depth is None else options.depth, options.budget)
    try:
        with locate_errors_at(problem.interpreter.spec.span):
            for valuation in range(len(problem.interpreter.instance.valuations)):
                search.search_valuation(valuation)
        reached = End.FOUND if search.has_stopping_finding else End.DEPTH
    except TimeoutError, TooCostly:
        reached = End.TIME
    except STOPS as stop:
        reached = End.from_exception(stop)
    zeros = (0,) * len(problem.interpreter.spec.actions)
    found = tuple(
        SearchFinding(subject, run) for subject, run in sorted(search.found.items(), key=lambda item: len(item[1]))
    )
    return Answer(
        end=reached,
        states=0,
        transitions=0,
        depth=search.depth if reached is End.DEPTH else min(search.searched, default=0),
        frontier=0,
        taken=zeros,
        discovered=zeros,
        bounds={},
        found=found,
        seconds=clock.seconds,
    )


ENGINE = Engine("bmc", explore, Preserves.SHORTEST_RUNS)


class _BoundedSearch:
    """The search in all valuations of an instance, with the shortest runs found so far."""

    def __init__(self, problem: Problem, depth: int, budget: Budget) -> None:
        self.problem, self.depth, self.budget = problem, depth, budget
        self.found: dict[int, tuple[State, ...]] = {}
        self.searched = [0] * len(problem.interpreter.instance.valuations)
        """For each valuation, the number of steps up to which all its runs were searched."""

    @property
    def has_stopping_finding(self) -> bool:
        return self.problem.last_level(self.found) is not None

    @property
    def depth_limit(self) -> int:
        """The number of steps after which the search ends. A finding can end it before the full depth."""
        level = self.problem.last_level(self.found)
        return self.depth if level is None else min(self.depth, level)

    def search_valuation(self, valuation: int) -> None:
        left = self.budget.seconds_left
        seconds = 60.0 if left is None else max(0.1, left)
        with closing(Unrolling(self.problem.interpreter, valuation, seconds)) as unrolling:
            assumed: list[int] = []
            for number in range(self.depth + 1):
                if number > self.depth_limit:
                    return
                unrolling.add_state()
                fact = unrolling.statement_formula(Statement(StatementKind.ENTERED, number))
                if number:
                    has_error = t.not_(unrolling.statement_formula(Statement(StatementKind.DEFINED, number)))
                    self.search_for_target(unrolling, assumed, ERROR, has_error, number - 1)
                self.search_for_goals(unrolling, [*assumed, unrolling.ground_formula(fact)], number)
                if number and unrolling.cut_paths:
                    cut = unrolling.ground_formula(unrolling.cut_off_formula(number))
                    self.search_for_goals(unrolling, [*assumed, cut], number, only_violations=True)
                assumed.append(unrolling.ground_formula(fact))
                self.searched[valuation] = number
            if self.depth and not self.has_stopping_finding and is_sampled(unrolling):
                validate_run(unrolling)

    def search_for_goals(
        self, unrolling: Unrolling, run: list[int], number: int, *, only_violations: bool = False
    ) -> None:
        for subject, goal in enumerate(self.problem.goals):
            if goal.kind == "probe" or (goal.kind == "step" and number == 0):
                continue
            if goal.is_violation or not only_violations:
                defined = unrolling.defined_formula(goal.clauses, number)
                holds = unrolling.holds_formula(goal.clauses, number)
                target = t.and_(defined, t.not_(holds)) if goal.is_violation else holds
                self.search_for_target(unrolling, run, subject, target, number)
                self.search_for_target(unrolling, run, ERROR, t.not_(defined), number)

    def search_for_target(
        self, unrolling: Unrolling, assumed: list[int], subject: int, target: Term, last: int
    ) -> None:
        """Search for a run that ends in `target`, and keep it if it is the shortest for its subject."""
        if subject in self.found and len(self.found[subject]) <= last + 1:
            return
        self.budget.check()
        literal = unrolling.ground_formula(target)
        model = unrolling.check.find_model([*assumed, literal])
        if model is not None:
            self.found[subject] = unrolling.decode_run(model, last)
