"""The results for the liveness properties of an instance.

They are about the fair runs of the instance without its other properties, and thus without ghost state. If no such run
violates a property, `scope` decides whether this covers all runs, and `endless` looks for one beyond the bounds.
The interpreter replays each violation and checks that it is fair.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import place, text
from quorate.language import ir
from quorate.language.analyses.endless import endless_orders
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes import fair_loss, observers, slow_steps
from quorate.language.passes.limits import with_limits
from quorate.language.passes.pipelines import for_fair_graphs
from quorate.language.passes.recurrences import as_stated
from quorate.search.answer import TooManyStates
from quorate.search.liveness import scope
from quorate.search.liveness.assumptions import assumptions, fair_actions, listed
from quorate.search.liveness.bound_names import computes_integers, with_exact_ranges
from quorate.search.liveness.confirmation import Confirmation
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.questions import FairRuns, FoundRun, Question, Undefined, Unfinished
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.liveness.results import known, of_error
from quorate.support.budget import STOPS, UNLIMITED, Budget, Stopwatch, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import Clause, Cut, PropertyResult, Status, cut_text

ALLOWED = Allowlist(
    "the check of liveness",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)


@frozen
class LivenessResults:
    """The results in order of declaration. `vacuous` has clauses whose premise is never true. If a limit was reached,
    `cut` is the limit, and some results are unknown. `notes` are additional sentences. `states` are those that the
    searches for fair runs have stored. `unseen` has the properties for which a hunt has found nothing at all.
    `undecided` has the properties with a clause that is not decided, also if another clause is violated."""

    properties: tuple[PropertyResult, ...]
    vacuous: tuple[Clause, ...] = ()
    cut: Cut = ""
    seconds: float = 0.0
    notes: tuple[str, ...] = ()
    states: int = 0
    unseen: frozenset[str] = frozenset()
    undecided: frozenset[str] = frozenset()

    @property
    def is_whole(self) -> bool:
        """Whether all formulas were evaluated, so that none can hide an undefined operation."""
        return not self.undecided and all(result.status is not Status.UNKNOWN for result in self.properties)


def unknown(property_: ir.Liveness, why: str) -> PropertyResult:
    """The result for a property that was not decided."""
    return known(property_, Status.UNKNOWN, why)


def check_liveness(
    spec: ir.Spec, decl: ir.InstanceDecl, runs_of: Callable[[FairSteps], FairRuns], budget: Budget = UNLIMITED
) -> LivenessResults:
    """Decide all liveness properties of an instance. `runs_of` may raise Stopped, TooManyStates and Undefined.

    `budget` limits the work beyond the bounds of the instance.
    """
    if unchecked := unsupported(spec, decl):
        return LivenessResults(unchecked)
    clock = Stopwatch()
    unlimited, graphs, refused = graphs_of(spec, decl)
    parts: list[LivenessResults] = []
    for each in graphs:
        cut = parts[-1].cut if parts else ""
        parts.append(_cut_short(each, cut) if cut else _on_graph(each, decl, endless_orders(spec), runs_of, budget))
    results = [*(result for part in parts for result in part.properties), *refused]
    subjects = dict.fromkeys([*((p.name, p.kind) for p in unlimited.liveness), *((r.name, r.kind) for r in results)])
    bounds = scope.bound_names(unlimited, decl)
    found = tuple(_combined([r for r in results if (r.name, r.kind) == each], bounds) for each in subjects)
    holding = {result.name for result in found if result.status is Status.HOLDS}
    relied = assumptions(unlimited, [(p, fair_actions(unlimited, p)) for p in unlimited.liveness if p.name in holding])
    vacuous = tuple(clause for part in parts for clause in part.vacuous)
    cut, states = parts[-1].cut if parts else "", sum(part.states for part in parts)
    has_own = fair_loss.has_more_steps(spec) or any(v.kind == "observer" for each in graphs for v in each.variables)
    has_own |= any(property_.slow for property_ in unlimited.liveness)
    size = [_size(states, cut)] if states and has_own else []
    notes = (*size, *dict.fromkeys(note for part in parts for note in part.notes), *relied)
    undecided = frozenset(result.name for result in results if result.status is Status.UNKNOWN)
    return LivenessResults(found, vacuous, cut, clock.seconds, notes, states, undecided=undecided)


def _size(states: int, cut: Cut) -> str:
    """A sentence about the states of the fair runs, which can be many more than those of the instance."""
    counted = "1 state" if states == 1 else f"{states:,} states"
    return f"the search for fair runs {'was stopped after' if cut else 'took'} {counted} of its own"


def unsupported(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[PropertyResult, ...]:
    """The results for the liveness properties of an instance if it has a construct that prevents their check."""
    wanted = checked_liveness(spec, decl)
    obstacle = _obstacle(replace(spec, properties=(), liveness=wanted), decl)
    return tuple(unknown(p, f"not checked: {obstacle}") for p in wanted if obstacle)


def graphs_of(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Spec, list[ir.Spec], list[PropertyResult]]:
    """The spec of the fair runs, the specs that have its clauses between them, and results for the other clauses."""
    unlimited = for_fair_graphs(spec, decl)
    observable, refused = _observable(unlimited, decl)
    return unlimited, list(observers.split_liveness(observable)), refused


def _obstacle(spec: ir.Spec, decl: ir.InstanceDecl) -> str | None:
    """The first construct that the check does not handle, or one of the translations that the spec needs."""
    tests: list[Callable[[ir.Spec, ir.InstanceDecl], str | None]] = [ALLOWED.obstacle]
    tests += [fair_loss.ALLOWED.obstacle] * fair_loss.needs_losses(spec)
    tests += [observers.obstacle] * any(map(observers.is_observed, spec.liveness))
    return next(filter(None, (test(spec, decl) for test in tests)), None) or slow_steps.obstacle(spec)


def _observable(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Spec, list[PropertyResult]]:
    """The spec with clauses whose names fit into variables of their types, and results for the other clauses."""

    def is_open(clause: ir.LeadsTo) -> bool:
        return observers.needs_observers(clause) and any(computes_integers(spec, b) for b in clause.binders)

    if not any(is_open(clause) for property_ in spec.liveness for clause in property_.clauses):
        return spec, []
    interpreter = Interpreter(instantiate(with_limits(spec, decl, changes_only=True), decl))
    kept, refused = [], []
    for property_ in spec.liveness:
        clauses = [with_exact_ranges(interpreter, each) if is_open(each) else each for each in property_.clauses]
        kept.append(replace(property_, clauses=tuple(filter(None, clauses))))
        if None in clauses:
            refused.append(unknown(property_, "not checked: `forall` chooses a record with a field outside its range"))
    return replace(spec, liveness=tuple(kept)), refused


def _holds(property_: ir.Liveness, vacuous: str, *, all_runs: bool) -> PropertyResult:
    """The result for some clauses that no run of the instance violates. `vacuous` is a reason, or empty."""
    return replace(known(property_, Status.HOLDS, vacuous), vacuous=bool(vacuous), only_within_bounds=not all_runs)


def _combined(results: Sequence[PropertyResult], bounds: Sequence[str]) -> PropertyResult:
    """The result for a property from those for its clauses: the weakest one. It is vacuous only if all are."""
    found = min(results, key=lambda r: (r.status is not Status.VIOLATED, r.status is Status.HOLDS, r.vacuous))
    if found.status is not Status.HOLDS or not any(result.only_within_bounds for result in results):
        return found
    within = f"only within the bounds of {listed(bounds)}" if bounds else "only within the bounds"
    return replace(found, message=f"{found.message}; {within}" if found.vacuous else within, only_within_bounds=True)


def _cut_short(spec: ir.Spec, cut: Cut, found: Sequence[PropertyResult] = ()) -> LivenessResults:
    """The results that were found before a limit was reached. The others are unknown."""
    why, decided = cut_text(cut), {result.name for result in found}
    return LivenessResults((*found, *(unknown(p, why) for p in spec.liveness if p.name not in decided)), cut=cut)


def _on_graph(
    unlimited: ir.Spec,
    decl: ir.InstanceDecl,
    without_end: frozenset[str],
    runs_of: Callable[[FairSteps], FairRuns],
    budget: Budget,
) -> LivenessResults:
    """Decide the properties of a spec from `split_liveness`. `without_end` has the endless orders as written."""
    found: list[PropertyResult] = []
    vacuous: list[Clause] = []
    cut: Cut = ""
    states = 0
    confirmation = Confirmation.of(unlimited, decl, without_end, budget)
    steps, bounds, exact = confirmation.steps, confirmation.bounds, confirmation.exact
    small = steps.interpreter.spec
    remarks = tuple(filter(None, (bounds.obstacle, None if exact else scope.ALLOWED.obstacle(small, decl))))
    try:
        if next(steps.interpreter.initial(), None) is None:
            why = "vacuous: it is about no initial state"
            unused = (Clause(text(c.span), (), place(c.span)) for p in small.liveness for c in p.clauses)
            return LivenessResults(tuple(_holds(p, why, all_runs=exact) for p in small.liveness), tuple(unused))
        with closing(runs_of(steps)) as runs:
            remarks, states = (*runs.notes, *remarks), runs.states
            for property_ in small.liveness:
                checker = _Checker(confirmation, runs, property_)
                found += checker.results()
                vacuous += checker.vacuous
    except Undefined as undefined:
        found += (unknown(property_, "an operation is undefined") for property_ in small.liveness)
        found.append(of_error(steps.interpreter, undefined.run, undefined.error))
    except TooManyStates as many:
        cut, states = "states", many.seen
    except STOPS as stop:
        cut, states = cause_of(stop), stop.states if isinstance(stop, Unfinished) else states
    return replace(_cut_short(small, cut, found), vacuous=tuple(vacuous), notes=remarks, states=states)


def vacuity(runs: FairRuns, property_: ir.Liveness) -> str:
    """Why the property says nothing about these runs, or an empty text."""
    if all(clause.premise is not None and not runs.begins(clause) for clause in property_.clauses):
        if all(
            clause.binders and isinstance(clause.premise, ir.Const) and clause.premise.value
            for clause in property_.clauses
        ):
            return "vacuous: its `forall` has no element"
        return "vacuous: the left side of `leads to` is never true"
    restricted = property_.assumed or property_.excluded
    if restricted and all(runs.find(Question(property_, None, within)) is None for within in (False, True)):
        return "vacuous: no fair run satisfies the assumptions"
    return ""


@dataclass
class _Checker:
    """Decides one property. `vacuous` has its clauses whose premise is never true."""

    confirmation: Confirmation
    runs: FairRuns
    property_: ir.Liveness
    vacuous: list[Clause] = field(default_factory=list)

    def results(self) -> Iterator[PropertyResult]:
        """The result for the property, and for an undefined operation in it."""
        try:
            yield self.result()
        except Undefined as undefined:
            yield unknown(self.property_, "an operation is undefined")
            yield of_error(self.confirmation.steps.interpreter, undefined.run, undefined.error)

    def result(self) -> PropertyResult:
        property_, endless, runs = self.property_, self.confirmation.endless, self.runs
        found = self.violation()
        if found is not None and (result := self.confirmation.confirmed(property_, *found)):
            return result
        if property_.clauses[0].form == "always":
            return _holds(property_, "", all_runs=self.covers_all_runs())
        if found is not None and (within := self.confirmation.longer.steps_within) is not None:
            self.confirmation = replace(self.confirmation, steps=within)
            self.runs = ReferenceRuns(within, endless.budget)
            found = self.violation()
            if found is not None and (result := self.confirmation.confirmed(property_, *found)):
                return result
        all_runs = self.covers_all_runs()
        if not all_runs and (run := endless.find(property_, runs.leads(property_), runs.states)):
            return self.confirmation.beyond(run)
        return self.without_violation(all_runs=all_runs) if found is None else self.confirmation.doubted(property_)

    def covers_all_runs(self) -> bool:
        """Whether the instance has each run that would violate the property without the bounds."""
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
        property_ = as_stated(self.property_)
        unused = [c for c in property_.clauses if c.premise is not None and not self.runs.begins(c)]
        self.vacuous += (Clause(text(clause.span), (), place(clause.span)) for clause in unused)
        limited = self.runs.limited() and self.runs.find(Question(property_, None)) is None
        if limited and self.violation(within_bounds=True) is not None:
            return unknown(property_, "each fair run goes beyond the bounds of the instance")
        return _holds(property_, vacuity(self.runs, property_), all_runs=all_runs)
