"""The results for the liveness properties of an instance.

They are about the fair runs of the instance without its other properties, and thus without ghost state. If no such run
violates a property, `proving` tries to extend this to all runs, and `disproving` looks for one beyond the bounds.
The interpreter replays each violation and checks that it is fair.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import cache

from quorate.bounds import Bound
from quorate.interpret.spans import span_place, span_text
from quorate.language import ir
from quorate.language.passes import fair_loss
from quorate.language.passes.recurrences import without_violation_tick
from quorate.search.answer import TooManyStates
from quorate.search.liveness.assumptions import assumption_notes, fair_actions, join_words
from quorate.search.liveness.diagnosis import Diagnosis
from quorate.search.liveness.disproving.classification import ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.disproving.larger_instances import LargerInstances
from quorate.search.liveness.graphs import Graph, smallest_graphs, unsupported_results
from quorate.search.liveness.obstacles import (
    Obstacle,
    UnprovedBeyondBounds,
    VacuousWithinBounds,
    describe_obstacle,
    describe_used_up,
)
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction.check import Reason
from quorate.search.liveness.proving.over_approximation import OverApproximation
from quorate.search.liveness.queries import FairRuns, FoundRun, GraphUnfinished, RunQuery, RunsOf, UndefinedFormula
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.liveness.results import LivenessResults, liveness_result, result_of_error, undecided_result
from quorate.search.liveness.vacuity import (
    NO_FAIR_RUN,
    dead_end_note,
    missing_run_reason,
    stuck_state_reason,
    vacuity_reason,
    with_excluded_steps_slow,
    without_excluded_fairness,
)
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.budget import STOPS, Stopwatch, cause_of, stop_for
from quorate.verdict import Clause, Cut, PropertyResult, Status, cut_text
from quorate.verdict.notes import note_text


def check_liveness(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    runs_of: RunsOf,
    options: Options | None = None,
    met: Collection[Bound] = (),
    progress: OnProgress = None,
) -> LivenessResults:
    """Decide all liveness properties of an instance. `met` has those of its bounds that stop a step.

    `options` and `progress` are for the work beyond the bounds of the instance.
    """
    if unchecked := unsupported_results(spec, decl):
        return LivenessResults(unchecked)
    clock = Stopwatch()
    unlimited, graphs, refused = smallest_graphs(spec, decl)
    over_approx = OverApproximation(spec, decl, runs_of, met, progress)
    parts = list[LivenessResults]()
    options = options or Options()
    obstacles = dict[str, Obstacle]()
    for graph in graphs:
        cut = parts[-1].cut if parts else ""
        parts.append(
            _partial_results(graph.spec, cut) if cut else _decide_on_graph(graph, over_approx, options, obstacles)
        )
    results = [*(result for part in parts for result in part.properties), *refused]
    subjects = dict.fromkeys([*((p.name, p.kind) for p in unlimited.liveness), *((r.name, r.kind) for r in results)])
    bounds = scope.bound_names(unlimited, decl, met)
    combined = tuple(
        _combine_clause_results([r for r in results if (r.name, r.kind) == subject], bounds) for subject in subjects
    )
    holding = {result.name for result in combined if result.status is Status.HOLDS}
    relied = assumption_notes(
        unlimited, [(p, fair_actions(unlimited, p)) for p in unlimited.liveness if p.name in holding]
    )
    vacuous = tuple(clause for part in parts for clause in part.vacuous)
    cut = parts[-1].cut if parts else ""
    states = sum(part.states for part in parts)
    has_extra_states = fair_loss.fair_runs_have_extra_steps(spec) or any(
        v.kind == "observer" for graph in graphs for v in graph.spec.variables
    )
    has_extra_states |= any(property_.slow for property_ in unlimited.liveness)
    size = [_state_count_note(states, cut)] if states and has_extra_states else []
    reasons = _describe_obstacles(combined, obstacles, command_line("check", spec, decl.name, options.arguments))
    notes = (*size, *dict.fromkeys(note for part in parts for note in part.notes), *reasons, *relied)
    undecided = frozenset(result.name for result in results if result.status is Status.UNKNOWN)
    return LivenessResults(combined, vacuous, cut, clock.seconds, notes, states, undecided=undecided)


def _describe_obstacles(
    results: Sequence[PropertyResult], obstacles: Mapping[str, Obstacle], command: str
) -> Iterator[str]:
    """Yield one note for all properties that have the same obstacle, and hold only within the bounds."""
    alike: dict[Obstacle, list[str]] = {}
    for result in results:
        if result.only_within_bounds and (obstacle := obstacles.get(result.name)):
            if isinstance(obstacle, VacuousWithinBounds) and not result.vacuous:  # only some clauses are
                obstacle = UnprovedBeyondBounds(obstacle.stops, whole=(), failure=None)
            alike.setdefault(obstacle, []).append(result.name)
    return (note_text(describe_obstacle(names, obstacle, command)) for obstacle, names in alike.items())


def _state_count_note(states: int, cut: Cut) -> str:
    """Return a sentence about the states of the fair runs, which can be many more than those of the instance."""
    counted = "1 state" if states == 1 else f"{states:,} states"
    return f"the search for fair runs {'was stopped after' if cut else 'took'} {counted} of its own"


def _holding_result(property_: ir.Liveness, vacuous: str, *, all_runs: bool) -> PropertyResult:
    """Return the result for some clauses that no run of the instance violates. `vacuous` is a reason, or empty."""
    return replace(
        liveness_result(property_, Status.HOLDS, vacuous), vacuous=bool(vacuous), only_within_bounds=not all_runs
    )


def _combine_clause_results(results: Sequence[PropertyResult], bounds: Sequence[str]) -> PropertyResult:
    """Return the result for a property from those for its clauses: the weakest one. It is vacuous only if all are."""
    weakest = min(
        results, key=lambda r: (r.status is not Status.VIOLATED, r.status is Status.HOLDS, not r.trace, r.vacuous)
    )
    if weakest.trace is None:
        weakest = replace(
            weakest,
            open_run=next((clause_result.open_run for clause_result in results if clause_result.open_run), None),
        )
    if weakest.status is not Status.HOLDS or not any(result.only_within_bounds for result in results):
        return weakest
    within = f"only within the bounds of {join_words(bounds)}" if bounds else "only within the bounds"
    return replace(
        weakest, message=f"{weakest.message}; {within}" if weakest.vacuous else within, only_within_bounds=True
    )


def _partial_results(spec: ir.Spec, cut: Cut, results: Sequence[PropertyResult] = ()) -> LivenessResults:
    """Return the results that were found before a limit was reached. The others are unknown."""
    why = cut_text(cut)
    decided = {result.name for result in results}
    return LivenessResults(
        (*results, *(undecided_result(p, why) for p in spec.liveness if p.name not in decided)), cut=cut
    )


def _decide_on_graph(
    graph: Graph, over_approx: OverApproximation, options: Options, obstacles: dict[str, Obstacle]
) -> LivenessResults:
    """Decide the properties of one graph, and add their `obstacles`.

    `over_approx` has the instance, and searches its fair runs.
    """
    decl, runs_of = over_approx.decl, over_approx.runs_of
    results: list[PropertyResult] = []
    vacuous: list[Clause] = []
    cut: Cut = ""
    states = 0
    confirmation = RunClassifier.for_graph(graph.spec, over_approx.spec, decl, options, over_approx.progress)
    steps, bounds, exact = confirmation.steps, confirmation.bounds, confirmation.exact
    small = steps.interpreter.spec
    notes = tuple(filter(None, (bounds.obstacle, None if exact else scope.ALLOWED.obstacle(small, decl))))
    try:
        if next(steps.interpreter.initial(), None) is None:
            why = "vacuous: it is about no initial state"
            unused = (Clause(span_text(c.span), (), span_place(c.span)) for p in small.liveness for c in p.clauses)
            return LivenessResults(
                tuple(_holding_result(p, why, all_runs=exact) for p in small.liveness), tuple(unused)
            )
        with closing(graph.fair_runs(steps, runs_of)) as runs:
            notes, states = (*runs.notes, *notes), runs.states
            for property_ in small.liveness:
                checker = _PropertyChecker(confirmation, runs, over_approx, property_, options)
                results += checker.results()
                vacuous += checker.vacuous
                notes += tuple(checker.notes)
                if checker.obstacle:
                    obstacles.setdefault(property_.name, checker.obstacle)
    except UndefinedFormula as undefined:
        results += (undecided_result(property_, "an operation is undefined") for property_ in small.liveness)
        results.append(result_of_error(steps.interpreter, undefined.run, undefined.error))
    except TooManyStates as many:
        cut, states = "states", many.seen
    except STOPS as stop:
        cut, states = cause_of(stop), stop.states if isinstance(stop, GraphUnfinished) else states
    for property_ in (
        candidate for candidate in small.liveness if candidate.name not in {result.name for result in results}
    ):
        if cut and (open_run := confirmation.unbounded.open_run(property_)):
            results.append(
                replace(undecided_result(property_, cut_text(cut)), open_run=confirmation.result_with_run(open_run))
            )
    return replace(_partial_results(small, cut, results), vacuous=tuple(vacuous), notes=notes, states=states)


@dataclass
class _PropertyChecker:
    """Decides one property. `vacuous` has its clauses whose premise is never true.

    If it holds only within the bounds, it gets an `obstacle`.
    """

    confirmation: RunClassifier
    runs: FairRuns
    over_approx: OverApproximation
    property_: ir.Liveness
    options: Options
    vacuous: list[Clause] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    obstacle: Obstacle | None = None

    @property
    def diagnosis(self) -> Diagnosis:
        return Diagnosis(self.confirmation, self.over_approx)

    def results(self) -> Iterator[PropertyResult]:
        """Yield the result for the property, and for an undefined operation in it."""
        try:
            yield self.decide()
        except UndefinedFormula as undefined:
            yield undecided_result(self.property_, "an operation is undefined")
            yield result_of_error(self.confirmation.steps.interpreter, undefined.run, undefined.error)

    def decide(self) -> PropertyResult:
        """Search for a violation within the bounds, and then beyond them if they may hide one."""
        property_ = self.property_
        longer = self.confirmation.longer
        runs = self.runs
        violation = self.find_violation()
        if violation and isinstance(classification := self.confirmation.classify(property_, *violation), ConfirmedRun):
            return classification.violation
        if violation and (within := longer.steps_within) is not None:
            self.confirmation = replace(self.confirmation, steps=within)
            self.runs = ReferenceRuns(within, self.options.budget, longer.progress)
            violation = self.find_violation()
            if violation and isinstance(
                classification := self.confirmation.classify(property_, *violation), ConfirmedRun
            ):
                return classification.violation
        if (violation is None and self.is_covered_by_proof()) or self.covers_all_runs():
            return self.result_without_violation(all_runs=True)
        # Even a refuted run leaves a suspected violation here, because the search for fair runs gives no other one.
        return self.decide_beyond_bounds(
            runs, self.confirmation.as_open_run(property_, *violation) if violation else None
        )

    def decide_beyond_bounds(self, runs: FairRuns, suspected: OpenRun | None) -> PropertyResult:
        """Decide the property if a bound may hide a violation, by proofs and searches beyond the bounds.

        `runs` are those of the instance, and `suspected` is one of them.
        """
        property_ = self.property_
        unbounded_search = self.confirmation.unbounded
        shown = self.confirmation.result_with_run
        find_run = cache(lambda: self.find_unbounded_run(runs))
        if (failure := self.abstract_failure(find_run)) is None:
            return self.result_without_violation(all_runs=True)
        if (run := find_run()) is not None:
            return shown(run)
        larger = LargerInstances(
            self.over_approx, unbounded_search, self.options, runs.states, stops_at_ends=self.runs is not runs
        )
        if run := larger.find_violation(property_):
            return shown(run)
        self.notes += (*unbounded_search.notes(property_), *self.over_approx.notes)
        if suspected is not None:
            return shown(suspected)
        result = self.result_without_violation(all_runs=False)
        needs_faults = result.status is Status.UNKNOWN and result.message.startswith(NO_FAIR_RUN)
        if needs_faults and (run := unbounded_search.find_with_more_faults(property_)):
            return shown(run)
        if (open_run := unbounded_search.open_run(property_)) is not None:
            return shown(open_run) if result.status is Status.HOLDS else replace(result, open_run=shown(open_run))
        if result.status is Status.HOLDS:
            self.obstacle = self.obstacle or self.diagnosis.find_unproved(property_, failure)
        return result

    def find_unbounded_run(self, runs: FairRuns) -> ConfirmedRun | OpenRun | None:
        """Search for a run beyond the bounds, from the `runs` of the instance and those of over-approximations."""
        property_, search = self.property_, self.confirmation.unbounded
        run = search.find(property_, runs.truncated_runs(property_), runs.states)
        if isinstance(run, ConfirmedRun):
            return run
        return (
            search.replay_approximate_runs(property_, self.over_approx.violations(property_.name, runs.states)) or run
        )

    def is_covered_by_proof(self) -> bool:
        """Return whether a proof for every size takes the place of the work beyond the bounds, and note this."""
        name, decl = self.property_.name, self.over_approx.decl
        if name not in self.options.proved - decl.expected_violations or self.has_all_runs_itself():
            return False
        if decl.constraints or scope.ALLOWED.obstacle(self.confirmation.steps.interpreter.spec, decl):
            return False
        self.notes.append(f"beyond the bounds, {name} holds by its proof")
        return True

    def covers_all_runs(self) -> bool:
        """Return whether the instance or an over-approximation has each violating run of the unbounded system."""
        return self.has_all_runs_itself() or self.over_approx.satisfies(self.property_.name, self.runs.states)

    def abstract_failure(self, find_run: Callable[[], ConfirmedRun | OpenRun | None]) -> Reason | None:
        """Try to prove the property by an abstraction of counters. Return None on success, and else the failure.

        A long attempt stops after its head start to `find_run`, so a violation does not wait for all of it.
        """

        def is_refuted(name: str, progress: OnProgress) -> bool:
            in_larger_instance = self.options.is_refuted
            return find_run() is not None or bool(in_larger_instance and in_larger_instance(name, progress))

        return self.over_approx.abstract_failure(self.property_.name, self.options.budget, is_refuted)

    def has_all_runs_itself(self) -> bool:
        """Return whether the instance itself has each run that would violate the property without the bounds."""
        clauses = self.property_.clauses
        return self.confirmation.exact and not any(scope.is_stopped_by_bound(self.runs, clause) for clause in clauses)

    def find_violation(self, *, within_bounds: bool = False) -> tuple[ir.LeadsTo, FoundRun] | None:
        """Return the first clause that a fair run violates, and the run."""
        for clause in self.property_.clauses:
            run = self.runs.find(RunQuery(self.property_, clause, within_bounds))
            if run is not None:
                return clause, run
        return None

    def result_without_violation(self, *, all_runs: bool) -> PropertyResult:
        """Return the result for a property that no run violates.

        It is unknown if a bound disables a step of each run.
        """
        if self.property_.clauses[0].form == "always":
            return _holding_result(self.property_, "", all_runs=all_runs)
        property_ = without_violation_tick(self.property_)
        unused = [c for c in property_.clauses if c.premise is not None and not self.runs.has_true_premise(c)]
        self.vacuous += (Clause(span_text(clause.span), (), span_place(clause.span)) for clause in unused)
        limited = (
            not all_runs and self.runs.bound_disables_fair_step() and self.runs.find(RunQuery(property_, None)) is None
        )
        stopped = self.find_violation(within_bounds=True) if limited else None
        if stopped and not self.over_approx.has_headroom(property_.name, self.runs.states):
            used_up = self.diagnosis.find_used_up(self.property_, stopped[1])
            return undecided_result(property_, note_text(describe_used_up(used_up, self.confirmation.command)))
        if why := missing_run_reason(self.runs, self.confirmation.steps.interpreter.spec, property_):
            if not self.has_all_runs_itself() and (bound := self.diagnosis.find_vacuous(property_, self.runs)):
                why = note_text(why, describe_obstacle([property_.name], bound, self.confirmation.command))
            return undecided_result(property_, why)
        if vacuous := vacuity_reason(self.runs, property_):
            return self.vacuous_result(vacuous)
        interpreter = self.confirmation.steps.interpreter
        if stuck := stuck_state_reason(self.runs, interpreter, property_):
            spec, name = self.over_approx.spec, property_.name
            if unfair := self.holding_result_in(without_excluded_fairness(spec, name)):
                all_runs &= not unfair.only_within_bounds
            elif not (slow := self.holding_result_in(with_excluded_steps_slow(spec, name))) or slow.only_within_bounds:
                return undecided_result(property_, stuck)
        if hidden := dead_end_note(self.runs, interpreter, property_):
            self.notes.append(hidden)
        return _holding_result(property_, "", all_runs=all_runs)

    def holding_result_in(self, spec: ir.Spec | None) -> PropertyResult | None:
        """Decide the only property of a variant of the spec. Return its result if it holds, and not vacuously."""
        if spec is None:
            return None
        approx = self.over_approx
        options = replace(self.options, proved=frozenset(), is_refuted=None)  # these are about the original
        found = check_liveness(spec, approx.decl, approx.runs_of, options, approx.met, approx.progress)
        if found.cut in ("time", "memory", "superseded", "interrupted"):
            raise stop_for(found.cut)
        holds = all(result.status is Status.HOLDS and not result.vacuous for result in found.properties)
        return found.properties[0] if holds else None

    def vacuous_result(self, reason: str) -> PropertyResult:
        """The result for a property that says nothing about the runs of the instance."""
        all_runs = self.has_all_runs_itself()
        if not all_runs and (obstacle := self.diagnosis.find_vacuous(self.property_, self.runs)):
            self.obstacle = obstacle
            reason += f", {'but' if obstacle.is_cause else 'perhaps'} only because of a bound"
        return _holding_result(self.property_, reason, all_runs=all_runs)
