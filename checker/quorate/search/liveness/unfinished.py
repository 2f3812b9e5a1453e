"""Tests liveness on parts of a graph, while the search for safety goes on and when it has reached a limit.

A part is the first levels, or the run to a stuck state. A step that leaves it stays enabled, as one that a bound cuts.
So a run stops only in a state that enables no fair step. Each run is classified like one of the whole graph. A test can
find a violation, but never clears a property.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from functools import cached_property, partial

from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.search.answer import ERROR, Answer, End, TooManyStates
from quorate.search.capabilities import Unavailable
from quorate.search.engine import FirstRuns
from quorate.search.first_levels import FIRST_TEST_STATES, GROWTH, budget_after_time_limit
from quorate.search.liveness.disproving.classification import ConfirmedRun
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.graphs import Graph, smallest_graphs, unsupported_results
from quorate.search.liveness.queries import FairRuns, RunQuery, UndefinedFormula
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.liveness.results import LivenessResults
from quorate.search.liveness.stuck import StepsAlongRun, stuck_goal
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress, Progress, stage_progress
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, Stopped, cause_of
from quorate.verdict import PropertyResult, Status

SHARE = 256
"""A search has stored so many states for each one of a test, which has no compiled code."""
_SHARE_AT_LIMIT, _MIN_STATES_AT_LIMIT = 16, 1 << 14
_MAX_STATES_BESIDE_RUN = 5_000

type _PartOfGraph = Callable[[FairSteps, Options], FairRuns]


class UnfinishedTests:
    """The tests of one instance, with growing numbers of states."""

    def __init__(
        self, spec: ir.Spec, decl: ir.InstanceDecl, first_runs: FirstRuns, options: Options, progress: OnProgress
    ) -> None:
        self._spec, self._decl, self._first_runs, self._options = spec, decl, first_runs, options
        self._progress = stage_progress(progress, "fair runs so far", is_brief=True)
        self._violations: dict[str, PropertyResult] = {}
        self._next_states, self._is_over = FIRST_TEST_STATES, False
        self._may_end_check = options.stop_at_first and not decl.expected

    @property
    def ends_check(self) -> bool:
        """Whether a violation was found after which no search must go on."""
        return self._may_end_check and not self._violations.keys() <= self._options.known

    def during_search(self, progress: OnProgress) -> OnProgress:
        """Return the callback for the search for safety. It makes the tests that are due, and may end the search."""

        def report(now: Progress) -> None:
            if now.growth is not None and not now.is_brief:
                self._test_up_to(now.states // SHARE, self._options.budget)
            if self.ends_check:
                raise Stopped("superseded")
            if progress is not None:
                progress(now)

        return report if self._may_end_check else progress

    def search_with_stuck_states(self, problem: Problem, search: Callable[[Problem], Answer]) -> Answer:
        """Search with the goal of `stuck.py`. If that ends the search in vain, or may cause an error, repeat it."""
        is_wanted = self._may_end_check and not (problem.view or self._options.inspects_states) and self._graphs
        goal = is_wanted and stuck_goal(self._spec, self._decl, problem.interpreter.spec, self._options.known)
        if not goal:
            return search(problem)
        subject = len(problem.goals)
        try:
            answer = search(replace(problem, goals=(*problem.goals, goal), stop_on=problem.stop_on | {subject}))
        except Unavailable:
            return search(problem)
        runs = {finding.subject: finding.run for finding in answer.found}
        answer = replace(answer, found=tuple(each for each in answer.found if each.subject != subject))
        if ERROR not in runs and (subject not in runs or runs.keys() & problem.stop_on or answer.end is not End.FOUND):
            return answer
        try:
            if subject in runs:
                self._test(partial(self._runs_along, problem.interpreter, runs[subject]), self._options.budget)
        except STOPS as stop:
            return replace(answer, end=End.from_exception(stop))
        return answer if self.ends_check and ERROR not in runs else search(problem)

    def finish_tests(self, answer: Answer) -> Answer:
        """Make the tests that are still due. Return the answer, which has `FOUND` a violation that has ended it."""
        budget = self._options.budget
        try:
            if answer.end in (End.DEPTH, End.STATES, End.MEMORY, End.DISK, End.TIME):
                budget = budget_after_time_limit(budget) if answer.end is End.TIME else budget
                most = max(min(GROWTH * answer.states, _MIN_STATES_AT_LIMIT), answer.states // _SHARE_AT_LIMIT)
                self._test_up_to(max(most, FIRST_TEST_STATES), budget)
            elif answer.end is End.COMPLETE and self._may_end_check:  # so the run does not depend on the time
                self._test_up_to(answer.states // SHARE, budget)
        except STOPS as stop:
            if cause_of(stop) == "interrupted":
                return replace(answer, end=End.INTERRUPTED)
        return replace(answer, end=End.FOUND) if self.ends_check and answer.end is End.SUPERSEDED else answer

    def add_violations(self, results: LivenessResults) -> LivenessResults:
        """Return the results with the violations that only the tests have found."""
        shown = {each.name for each in results.properties if each.status is Status.VIOLATED}
        missed = {name: each for name, each in self._violations.items() if name not in shown}
        properties = tuple(missed.get(each.name, each) for each in results.properties)
        return replace(results, properties=properties, undecided=results.undecided.union(missed))

    @cached_property
    def _graphs(self) -> list[Graph]:
        return [] if unsupported_results(self._spec, self._decl) else smallest_graphs(self._spec, self._decl)[1]

    def _test_up_to(self, states: int, budget: Budget) -> None:
        """Make the tests with at most so many states. Raises `STOPS`, but not for a lack of memory."""
        while self._next_states <= states and not (self._is_over or self.ends_check):
            self._is_over = not self._test(self._runs_of_first_levels, budget)
            self._next_states *= GROWTH

    def _runs_of_first_levels(self, steps: FairSteps, options: Options) -> FairRuns:
        return self._first_runs(steps, options, self._progress, self._next_states)

    def _runs_along(self, source: Interpreter, run: Sequence[State], steps: FairSteps, options: Options) -> FairRuns:
        along = StepsAlongRun(steps, source, run)
        return ReferenceRuns(along, options.budget, self._progress, _MAX_STATES_BESIDE_RUN + GROWTH * len(run))

    def _test(self, part: _PartOfGraph, budget: Budget) -> bool:
        """Look for violations in a part of each graph, and return whether that was possible."""
        try:
            for graph in self._graphs:
                self._violations |= {each.name: each for each in self._find_violations(graph, part, budget)}
        except UndefinedFormula, Unavailable, SpecError, TooManyStates:  # only the whole check reports these
            return False
        except Stopped as stop:
            if stop.limit != "memory":  # the search itself may still fit
                raise
            return False
        return True

    def _find_violations(self, graph: Graph, part: _PartOfGraph, budget: Budget) -> Iterator[PropertyResult]:
        """Yield a confirmed violation of some properties that have none so far."""
        if all(each.name in self._violations for each in graph.spec.liveness):
            return
        options = replace(self._options, budget=budget, states=None)
        classifier = RunClassifier.for_graph(graph.spec, self._spec, self._decl, options, self._progress)
        with closing(graph.fair_runs(classifier.steps, lambda steps, _: part(steps, options))) as runs:
            for property_ in classifier.steps.interpreter.spec.liveness:
                for clause in () if property_.name in self._violations else property_.clauses:
                    run = runs.find(RunQuery(property_, clause))
                    if run and isinstance(found := classifier.classify(property_, clause, run), ConfirmedRun):
                        yield found.violation
                        break
