"""The results for the liveness properties of an instance.

They are about the fair runs of the instance without its other properties, and thus without ghost state. If no such run
violates a property, `proving` tries to extend this to all runs, and `disproving` looks for one beyond the bounds.
The interpreter replays each violation and checks that it is fair.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace

from quorate.bounds import Bound
from quorate.interpret.replay import span_place, span_text
from quorate.language import ir
from quorate.language.passes import fair_loss
from quorate.language.passes.recurrences import without_violation_tick
from quorate.search.answer import TooManyStates
from quorate.search.liveness.assumptions import assumptions, fair_actions, listed
from quorate.search.liveness.diagnosis import Diagnosis
from quorate.search.liveness.disproving.confirmation import Confirmation
from quorate.search.liveness.disproving.judgement import Confirmed, Open
from quorate.search.liveness.disproving.larger_instances import LargerInstances
from quorate.search.liveness.graphs import Graph, smallest_graphs, unsupported
from quorate.search.liveness.obstacles import Obstacle, Unproved, Vacuous, describe_obstacle, describe_used_up
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction.check import Failure
from quorate.search.liveness.proving.wider import WiderSystem
from quorate.search.liveness.questions import FairRuns, FoundRun, Question, RunsOf, Undefined, Unfinished
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.liveness.results import LivenessResults, known, of_error, unknown
from quorate.search.liveness.vacuity import contradiction, dead_end_note, vacuity
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.budget import STOPS, Stopwatch, cause_of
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
    if unchecked := unsupported(spec, decl):
        return LivenessResults(unchecked)
    clock = Stopwatch()
    unlimited, graphs, refused = smallest_graphs(spec, decl)
    wider, parts = WiderSystem(spec, decl, runs_of, met, progress), list[LivenessResults]()
    options, obstacles = options or Options(), dict[str, Obstacle]()
    for each in graphs:
        cut = parts[-1].cut if parts else ""
        parts.append(_cut_short(each.spec, cut) if cut else _on_graph(each, wider, options, obstacles))
    results = [*(result for part in parts for result in part.properties), *refused]
    subjects = dict.fromkeys([*((p.name, p.kind) for p in unlimited.liveness), *((r.name, r.kind) for r in results)])
    bounds = scope.bound_names(unlimited, decl, met)
    found = tuple(_combined([r for r in results if (r.name, r.kind) == each], bounds) for each in subjects)
    holding = {result.name for result in found if result.status is Status.HOLDS}
    relied = assumptions(unlimited, [(p, fair_actions(unlimited, p)) for p in unlimited.liveness if p.name in holding])
    vacuous = tuple(clause for part in parts for clause in part.vacuous)
    cut, states = parts[-1].cut if parts else "", sum(part.states for part in parts)
    has_own = fair_loss.fair_runs_have_extra_steps(spec) or any(
        v.kind == "observer" for each in graphs for v in each.spec.variables
    )
    has_own |= any(property_.slow for property_ in unlimited.liveness)
    size = [_size(states, cut)] if states and has_own else []
    reasons = _describe_obstacles(found, obstacles, command_line("check", spec, decl.name, options.arguments))
    notes = (*size, *dict.fromkeys(note for part in parts for note in part.notes), *reasons, *relied)
    undecided = frozenset(result.name for result in results if result.status is Status.UNKNOWN)
    return LivenessResults(found, vacuous, cut, clock.seconds, notes, states, undecided=undecided)


def _describe_obstacles(
    results: Sequence[PropertyResult], obstacles: Mapping[str, Obstacle], command: str
) -> Iterator[str]:
    """Yield one note for all properties that have the same obstacle, and hold only within the bounds."""
    alike: dict[Obstacle, list[str]] = {}
    for result in results:
        if result.only_within_bounds and (obstacle := obstacles.get(result.name)):
            if isinstance(obstacle, Vacuous) and not result.vacuous:  # only some clauses are
                obstacle = Unproved(obstacle.stops, whole=(), failure=None)
            alike.setdefault(obstacle, []).append(result.name)
    return (note_text(describe_obstacle(names, obstacle, command)) for obstacle, names in alike.items())


def _size(states: int, cut: Cut) -> str:
    """A sentence about the states of the fair runs, which can be many more than those of the instance."""
    counted = "1 state" if states == 1 else f"{states:,} states"
    return f"the search for fair runs {'was stopped after' if cut else 'took'} {counted} of its own"


def _holds(property_: ir.Liveness, vacuous: str, *, all_runs: bool) -> PropertyResult:
    """The result for some clauses that no run of the instance violates. `vacuous` is a reason, or empty."""
    return replace(known(property_, Status.HOLDS, vacuous), vacuous=bool(vacuous), only_within_bounds=not all_runs)


def _combined(results: Sequence[PropertyResult], bounds: Sequence[str]) -> PropertyResult:
    """The result for a property from those for its clauses: the weakest one. It is vacuous only if all are."""
    found = min(
        results, key=lambda r: (r.status is not Status.VIOLATED, r.status is Status.HOLDS, not r.trace, r.vacuous)
    )
    if found.trace is None:
        found = replace(found, open_run=next((each.open_run for each in results if each.open_run), None))
    if found.status is not Status.HOLDS or not any(result.only_within_bounds for result in results):
        return found
    within = f"only within the bounds of {listed(bounds)}" if bounds else "only within the bounds"
    return replace(found, message=f"{found.message}; {within}" if found.vacuous else within, only_within_bounds=True)


def _cut_short(spec: ir.Spec, cut: Cut, found: Sequence[PropertyResult] = ()) -> LivenessResults:
    """The results that were found before a limit was reached. The others are unknown."""
    why, decided = cut_text(cut), {result.name for result in found}
    return LivenessResults((*found, *(unknown(p, why) for p in spec.liveness if p.name not in decided)), cut=cut)


def _on_graph(graph: Graph, wider: WiderSystem, options: Options, obstacles: dict[str, Obstacle]) -> LivenessResults:
    """Decide the properties of one graph of the instance of `wider`, and add their `obstacles`."""
    decl, runs_of = wider.decl, wider.runs_of
    found: list[PropertyResult] = []
    vacuous: list[Clause] = []
    cut: Cut = ""
    states = 0
    confirmation = Confirmation.of(graph.spec, wider.spec, decl, options, wider.progress)
    steps, bounds, exact = confirmation.steps, confirmation.bounds, confirmation.exact
    small = steps.interpreter.spec
    remarks = tuple(filter(None, (bounds.obstacle, None if exact else scope.ALLOWED.obstacle(small, decl))))
    try:
        if next(steps.interpreter.initial(), None) is None:
            why = "vacuous: it is about no initial state"
            unused = (Clause(span_text(c.span), (), span_place(c.span)) for p in small.liveness for c in p.clauses)
            return LivenessResults(tuple(_holds(p, why, all_runs=exact) for p in small.liveness), tuple(unused))
        with closing(graph.fair_runs(steps, runs_of)) as runs:
            remarks, states = (*runs.notes, *remarks), runs.states
            for property_ in small.liveness:
                checker = _Checker(confirmation, runs, wider, property_, options)
                found += checker.results()
                vacuous += checker.vacuous
                remarks += tuple(checker.notes)
                if checker.obstacle:
                    obstacles.setdefault(property_.name, checker.obstacle)
    except Undefined as undefined:
        found += (unknown(property_, "an operation is undefined") for property_ in small.liveness)
        found.append(of_error(steps.interpreter, undefined.run, undefined.error))
    except TooManyStates as many:
        cut, states = "states", many.seen
    except STOPS as stop:
        cut, states = cause_of(stop), stop.states if isinstance(stop, Unfinished) else states
    for property_ in (each for each in small.liveness if each.name not in {result.name for result in found}):
        if cut and (open_run := confirmation.endless.open_run(property_)):
            found.append(replace(unknown(property_, cut_text(cut)), open_run=confirmation.result(open_run)))
    return replace(_cut_short(small, cut, found), vacuous=tuple(vacuous), notes=remarks, states=states)


@dataclass
class _Checker:
    """Decides one property. `vacuous` has its clauses whose premise is never true.

    If it holds only within the bounds, and has no open run, it gets an `obstacle`.
    """

    confirmation: Confirmation
    runs: FairRuns
    wider: WiderSystem
    property_: ir.Liveness
    options: Options
    vacuous: list[Clause] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    obstacle: Obstacle | None = None

    @property
    def diagnosis(self) -> Diagnosis:
        return Diagnosis(self.confirmation, self.wider)

    def results(self) -> Iterator[PropertyResult]:
        """The result for the property, and for an undefined operation in it."""
        try:
            yield self.result()
        except Undefined as undefined:
            yield unknown(self.property_, "an operation is undefined")
            yield of_error(self.confirmation.steps.interpreter, undefined.run, undefined.error)

    def result(self) -> PropertyResult:
        property_, longer, runs = self.property_, self.confirmation.longer, self.runs
        found = self.violation()
        if found and isinstance(judgement := self.confirmation.judge(property_, *found), Confirmed):
            return judgement.violation
        if found and (within := longer.steps_within) is not None:
            self.confirmation = replace(self.confirmation, steps=within)
            self.runs = ReferenceRuns(within, self.options.budget, longer.progress)
            found = self.violation()
            if found and isinstance(judgement := self.confirmation.judge(property_, *found), Confirmed):
                return judgement.violation
        if self.covers_all_runs():
            return self.without_violation(all_runs=True)
        # Even a refuted run leaves a doubt here, because the search for fair runs gives no other one.
        return self.beyond_bounds(runs, self.confirmation.doubt(property_, *found) if found else None)

    def beyond_bounds(self, runs: FairRuns, doubt: Open | None) -> PropertyResult:
        """The result if a bound may hide a violation. `runs` are those of the instance, and `doubt` is one of them."""
        property_, endless, shown = self.property_, self.confirmation.endless, self.confirmation.result
        run = endless.find(property_, runs.leads(property_), runs.states)
        if not isinstance(run, Confirmed):
            run = endless.replay(property_, self.wider.violations(property_.name, runs.states)) or run
        if run is not None:
            return shown(run)
        if (failure := self.abstract_failure()) is None:
            return self.without_violation(all_runs=True)
        larger = LargerInstances(self.wider, endless, self.options, runs.states, stops_at_ends=self.runs is not runs)
        if run := larger.violation(property_):
            return shown(run)
        self.notes += (*endless.notes(property_), *self.wider.notes)
        if doubt is not None:
            return shown(doubt)
        result = self.without_violation(all_runs=False)
        if (open_run := endless.open_run(property_)) is not None:
            return replace(result, open_run=shown(open_run))
        if result.status is Status.HOLDS:
            self.obstacle = self.obstacle or self.diagnosis.find_unproved(property_, failure)
        return result

    def covers_all_runs(self) -> bool:
        """Whether the instance or a wider system has each run that would violate the property without the bounds."""
        return self.is_unbounded() or self.wider.satisfies(self.property_.name, self.runs.states)

    def abstract_failure(self) -> Failure | None:
        return self.wider.abstract_failure(self.property_.name, self.options.budget, self.options.is_refuted)

    def is_unbounded(self) -> bool:
        """Whether the instance itself has them."""
        clauses = self.property_.clauses
        return self.confirmation.exact and not any(scope.is_stopped(self.runs, clause) for clause in clauses)

    def violation(self, *, within_bounds: bool = False) -> tuple[ir.LeadsTo, FoundRun] | None:
        """The first clause that a fair run violates, and the run."""
        for clause in self.property_.clauses:
            run = self.runs.find(Question(self.property_, clause, within_bounds))
            if run is not None:
                return clause, run
        return None

    def without_violation(self, *, all_runs: bool) -> PropertyResult:
        """The result for a property that no run violates. It is unknown if a bound disables a step of each run."""
        if self.property_.clauses[0].form == "always":
            return _holds(self.property_, "", all_runs=all_runs)
        property_ = without_violation_tick(self.property_)
        unused = [c for c in property_.clauses if c.premise is not None and not self.runs.begins(c)]
        self.vacuous += (Clause(span_text(clause.span), (), span_place(clause.span)) for clause in unused)
        limited = not all_runs and self.runs.limited() and self.runs.find(Question(property_, None)) is None
        stopped = self.violation(within_bounds=True) if limited else None
        if stopped and not self.wider.has_room(property_.name, self.runs.states):
            used_up = self.diagnosis.find_used_up(self.property_, stopped[1])
            return unknown(property_, note_text(describe_used_up(used_up, self.confirmation.command)))
        vacuous = vacuity(self.runs, property_)
        if vacuous and (why := contradiction(self.runs, self.confirmation.steps.interpreter.spec, property_)):
            return unknown(property_, why)
        if not vacuous and (hidden := dead_end_note(self.runs, self.confirmation.steps.interpreter, property_)):
            self.notes.append(hidden)
        return self.vacuous_result(vacuous) if vacuous else _holds(property_, "", all_runs=all_runs)

    def vacuous_result(self, reason: str) -> PropertyResult:
        """The result for a property that says nothing about the runs of the instance."""
        all_runs = self.is_unbounded()
        if not all_runs and (obstacle := self.diagnosis.find_vacuous(self.property_, self.runs)):
            self.obstacle = obstacle
            reason += f", {'but' if obstacle.is_cause else 'perhaps'} only because of a bound"
        return _holds(self.property_, reason, all_runs=all_runs)
