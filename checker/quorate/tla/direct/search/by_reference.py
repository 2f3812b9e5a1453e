"""The search of a model whose steps draw random values, read the clock, write files, or read a changed register.

Such steps cannot be taken twice, or in several threads. So the reference evaluator takes each once, in the order of
TLC with one worker. A run that it finds is one of the module, for the values that were drawn.
"""

from collections import Counter
from dataclasses import replace
from typing import NamedTuple

from quorate.bounds import Constraint
from quorate.search.answer import Answer, End
from quorate.search.extent import Extent, search_extent
from quorate.search.options import Options
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import STOPS, Stopwatch
from quorate.tla.direct.evaluator.interface import Row
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.postconditions import DeepestRun, Postconditions
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, ClaimEvaluator, error_result, no_initial_state_error
from quorate.tla.direct.results.traces import TraceFormatter
from quorate.tla.direct.results.verdicts import (
    extent_after_errors,
    mark_if_violated,
    with_exit,
    with_safety_results,
    with_view,
)
from quorate.tla.effects.host import Host
from quorate.tla.effects.printing import format_line
from quorate.tla.errors import Undefined
from quorate.tla.reference import Evaluator
from quorate.tla.reference.obstacles import Choice
from quorate.tla.reporting.shown import to_shown
from quorate.verdict import ActionCount, Census, PropertyResult, Status, Step, Trace, Verdict

ENGINE = "interpreter"
_NOTE = (
    "the module uses registers, random values, times or files, so the search is slow: it has one thread and no symmetry"
)


class Visit(NamedTuple):
    """A state, and the step by which the search has come to it."""

    row: Row
    depth: int = 0
    parent: Visit | None = None
    choice: Choice | None = None


class OrderedSearch:
    """One breadth-first search with the reference evaluator, in the order of TLC with one worker."""

    def __init__(
        self, system: System, reference: Evaluator, host: Host, options: Options, *, uses_view: bool = True
    ) -> None:
        self._uses_view = uses_view
        self._system, self._reference, self._host, self._options = system, reference, host, options
        self._config = system.model.config
        self._order, self._behaviour = system.model.order, system.model.behaviour()
        self._wording = TraceFormatter(system)
        self._claims = ClaimEvaluator(system, reference, self._wording)
        self._visits: list[Visit] = []
        self._views: set[str] = set()  # as texts, because Python takes 1 and TRUE to be equal
        self._results: dict[str, PropertyResult] = {}
        self._witnesses: dict[str, PropertyResult] = {}
        self._taken, self._discovered, self._cuts = Counter[str](), Counter[str](), Counter[str]()
        self._expanded, self._clock = 0, Stopwatch()
        self._current: Visit | None = None

    def decide(self, verdict: Verdict, progress: OnProgress, post: Postconditions | None = None) -> Verdict:
        """Search the model and return the verdict, as `Searches` does.

        Raises a Refusal, also for an error in the initial states.
        """
        errors = list[PropertyResult]()
        self._host.has_exited = False
        try:
            with self._host.deciding_by_reference():
                end = self._search(progress, has_deadlock=DEADLOCK_RESULT in verdict.properties)
        except STOPS as stop:
            end = End.from_exception(stop)
        except Undefined as error:
            if self._current is None:
                raise
            end, errors = End.FOUND, [error_result(error, self._trace_to(self._current))]
        results = [*self._results.values(), *self._witnesses.values(), *errors]
        answer = self._current_answer(end)
        has_exited = end is End.DEPTH and self._host.has_exited
        reach = extent_after_errors(self._extent_of(answer), results)
        verdict = with_safety_results(verdict, results, reach, self._statistics(answer))
        verdict = with_view(verdict, self._system) if self._uses_view else verdict
        verdict = replace(verdict, notes=(*verdict.notes, *[_NOTE] * bool(self._system.effects.volatile)))
        if post and self._visits and (has_exited or end is End.COMPLETE):
            post.evaluate(
                self._system,
                verdict,
                self._find_deepest_run,
                may_exit=self._host.has_exited,
                has_exited=self._host.has_exited,
            )
        return mark_if_violated(replace(with_exit(verdict) if has_exited else verdict, engine=ENGINE))

    def _extent_of(self, answer: Answer) -> Extent:
        return search_extent(answer, replace(self._options, depth=None))

    def _store_initial_states(self, progress: OnProgress) -> bool:
        """Store and check the initial states. Return whether a violation ends the search."""
        for state in self._reference.initial_states():
            self._report_progress(progress)
            self._claims.check_comparable(state, self._behaviour.inits[0].expr.span)
            self._store_and_check(Visit((*state.values(), *[1] * self._system.has_level)))
            if self._should_stop():
                return True
        if not self._visits and not self._results:
            raise no_initial_state_error(self._system.model)
        return False

    def _search(self, progress: OnProgress, *, has_deadlock: bool) -> End:
        if self._store_initial_states(progress):
            return End.FOUND
        depth = -1
        for visit in self._visits:  # the list grows
            if visit.depth > depth and (self._host.has_exited or visit.depth == self._options.depth):
                return End.DEPTH
            if self._options.states is not None and len(self._visits) > self._options.states:
                return End.STATES
            depth = visit.depth
            self._expand(visit, progress, has_deadlock=has_deadlock)
            if self._should_stop():
                return End.FOUND
            self._expanded += 1
        return End.COMPLETE

    def _expand(self, visit: Visit, progress: OnProgress, *, has_deadlock: bool) -> None:
        """Take the steps from a state."""
        self._current, has_step = visit, False
        level = [visit.depth + 2] * self._system.has_level
        for choice, state in self._reference.named_successors(self._claims.state_of(visit.row)):
            self._report_progress(progress)
            self._claims.check_comparable(state, self._behaviour.next.expr.span)
            self._current = after = Visit((*state.values(), *level), visit.depth + 1, visit, choice)
            self._store_and_check(after)
            self._current, has_step = visit, True
            if self._should_stop():
                break
        if has_deadlock and not has_step:
            deadlock = replace(DEADLOCK_RESULT, status=Status.VIOLATED, trace=self._trace_to(visit))
            self._results.setdefault(deadlock.name, deadlock)

    def _store_and_check(self, visit: Visit) -> None:
        """Store a state if it is new and within the constraints, and check what TLC checks for it."""
        run = [each.row for each in (visit.parent, visit) if each]
        cut = self._claims.cutting_constraint(visit.row, visit.parent and visit.parent.row)
        is_new = cut is None and self._store_if_new(visit)
        if visit.choice and cut is None:
            self._taken[visit.choice.action] += 1
            self._discovered[visit.choice.action] += is_new
        elif cut is not None:
            self._cuts[cut] += 1
        is_due = {
            ClaimLevel.INITIALLY: visit.parent is None,
            ClaimLevel.IN_STATES: is_new or cut is not None,
            ClaimLevel.IN_STEPS: visit.parent is not None,
        }
        for claim in self._system.safety_claims:
            is_open = is_due[claim.level] and claim.name not in self._results
            if is_open and (result := self._claims.violation_at_end(claim, run)):
                self._results[claim.name] = replace(result, trace=self._trace_to(visit))
        for condition in self._system.possible:
            if self._claims.ends_in_witness(condition, run) and condition.name not in self._witnesses:
                reached = replace(condition.undecided_result, status=Status.REACHED, trace=self._trace_to(visit))
                self._witnesses[condition.name] = reached

    def _store_if_new(self, visit: Visit) -> bool:
        values = visit.row[: len(self._system.model.variables)]
        if not self._uses_view:
            values = visit.row
        elif self._config.view:
            values = (self._reference.value(self._config.view.text, self._claims.state_of(visit.row)),)
        if (view := format_line(values, self._order)) in self._views:
            return False
        self._views.add(view)
        self._visits.append(visit)
        return True

    def _should_stop(self) -> bool:
        return self._options.stop_at_first and not self._results.keys() <= self._options.known

    def _report_progress(self, progress: OnProgress) -> None:
        """Report the progress. Raises Stopped at a limit."""
        self._options.budget.check()
        if progress is not None:
            now = self._current_answer(End.COMPLETE)
            progress(Progress(now.states, now.transitions, now.depth, now.frontier, now.seconds))

    def _current_answer(self, end: End) -> Answer:
        states = len(self._visits)
        depth = self._visits[-1].depth if self._visits else 0
        sizes = states, self._taken.total(), depth, states - self._expanded
        return Answer(end, *sizes, (), (), {}, (), self._clock.seconds)

    def _statistics(self, answer: Answer) -> Census:
        actions = (ActionCount(name, taken, self._discovered[name]) for name, taken in self._taken.items())
        bounds = ((str(Constraint(name)), count) for name, count in self._cuts.items())
        return Census(answer.states, answer.transitions, answer.depth, answer.frontier, (*actions,), (*bounds,))

    def _find_deepest_run(self) -> DeepestRun:
        last = self._visits[-1]
        return DeepestRun(
            self._trace_to(last), [self._claims.state_of(visit.row) for visit in (last.parent, last) if visit]
        )

    def _trace_to(self, last: Visit) -> Trace:
        run = [last]
        while parent := run[-1].parent:
            run.append(parent)
        choices = (visit.choice for visit in reversed(run) if visit.choice)
        steps = (
            Step(
                choice.action, "action", tuple((name, to_shown(value, self._order)) for name, value in choice.arguments)
            )
            for choice in choices
        )
        return self._wording.build_trace([visit.row for visit in reversed(run)], [*steps])
