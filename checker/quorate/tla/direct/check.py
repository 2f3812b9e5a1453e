"""The verdict about a module, from the searches for safety and for fair runs."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.interpret.replay import place
from quorate.native.build import compiler_notes
from quorate.native.library import Search, Stop
from quorate.search.answer import Answer, End
from quorate.search.check import Extent, extent
from quorate.search.engine import Unavailable
from quorate.search.problem import Options
from quorate.search.progress import OnProgress, Progress, in_stage
from quorate.search.reporting.forecast import Forecast
from quorate.source import INSTANCE_OF_MODULES, Diagnostic, Span
from quorate.support.budget import STOPS, Stopwatch, cause_of
from quorate.tla.direct.assumptions import BRIEF_WORK, check_long_assumptions
from quorate.tla.direct.liveness import FairRuns, UndefinedInGraph
from quorate.tla.direct.replay import DEADLOCK_RESULT, Replay, open_result
from quorate.tla.direct.runtime import Kernel, NoValue, Remark, Remarks, Runtime, opened
from quorate.tla.direct.safety import DEADLOCK, ERROR, FIRST_GOAL, Goal, run_to, searched, with_goals
from quorate.tla.direct.sampling import Sampler
from quorate.tla.direct.symmetry import Symmetry
from quorate.tla.direct.system import Claim, Occasion, System
from quorate.tla.direct.traces import Traces
from quorate.tla.errors import Undefined
from quorate.tla.loading import Doubt, LoadedModule, Request, deep_calls
from quorate.tla.values import ModelValue
from quorate.verdict import ActionCount, Assurance, Census, Clause, PropertyResult, Status, Verdict, cut_text
from quorate.verdict.agenda import NO_DEADLOCK, NO_ERRORS, Item, Topic

_ENGINE = "native"
_WORK_AT_LIMIT = 100_000  # for the reference, which lists huge sets lazily
_DEADLOCK_ADVICE = "if the deadlock is an intended end, add `CHECK_DEADLOCK FALSE` to the configuration"


class DirectCheck:
    """Raises a Refusal, and Unavailable if only a translation can do what is requested."""

    def __init__(self, request: Request) -> None:
        self._request = request
        self._remarks = Remarks()
        with deep_calls(request.path):
            self._module = LoadedModule(request, is_exact=True, work=BRIEF_WORK)
            self._model, config = self._module.model, self._module.model.config
            self._remarks.places[Remark.TIE] |= dict.fromkeys(self._module.reference.ambiguous)
            named = {each.text for each in (*config.invariants, *config.properties, *config.postcondition)}
            if not {each.text for each in config.postcondition} <= {*request.without} <= named:
                raise Unavailable("it has a `POSTCONDITION`, or leaves out a part of the specification")
            self._system = System(self._model, request.without) if self._module.has_behaviour or named else None
        self.name = self._model.modules.root.name

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """They are complete after a verdict."""
        ties, clashes = (self._remarks.places[each] for each in (Remark.TIE, Remark.CLASH))
        return *self._module.warnings(), *Doubt.TIE.at(ties), *Doubt.CLASH.at(clashes)

    def open_results(self, options: Options, *, liveness: bool = True) -> list[PropertyResult]:
        """The properties on the agenda, all undecided."""
        if self._system is None:
            return []
        deadlock = [DEADLOCK_RESULT] * (options.deadlock and self._model.config.check_deadlock)
        return [*map(open_result, self._system.safety), *deadlock, *map(open_result, self._system.liveness * liveness)]

    def verdict(self, options: Options, progress: OnProgress = None, *, liveness: bool = True) -> Verdict:
        """Raises a Refusal, Unavailable, and each of `STOPS` if it comes before the search."""
        if options.symmetry and not self._model.config.symmetry:
            raise Unavailable("it has no `SYMMETRY`")
        clock, results = Stopwatch(), self.open_results(options, liveness=liveness)
        items = (
            NO_DEADLOCK if each is DEADLOCK_RESULT else Item(Topic.PROPERTY, each.name, each.place) for each in results
        )
        notes = [f"`{name}` of the module is left out" for name in sorted({*self._request.without})]
        verdict = Verdict(self.name, INSTANCE_OF_MODULES, _ENGINE, Assurance.INCONCLUSIVE, (*results,), self._sizes())
        verdict = replace(verdict, notes=(*notes, *compiler_notes()), agenda=(*items, NO_ERRORS))
        try:
            with deep_calls(self._request.path):
                if self._module.unchecked:
                    check_long_assumptions(self._module, self._remarks, options.budget)
                if self._system is None:
                    return replace(self._of_assumptions(verdict), seconds=clock.seconds)
                verdict = _Searches(self._system, self._module, self._remarks, self._hunt(options)).decide(
                    verdict, options, progress
                )
        except NoValue:
            raise Unavailable("its evaluation has failed where the reference has a value") from None
        return replace(verdict, seconds=clock.seconds)

    def _hunt(self, options: Options) -> str:
        config = ["--config", self._request.config] if self._request.config else []
        libraries = [word for each in self._request.libraries for word in ("--library", each)]
        without = [word for each in self._request.without for word in ("--without", each)]
        return shlex.join(["quorate", "hunt", self._request.path, *config, *libraries, *without, *options.arguments])

    def _of_assumptions(self, verdict: Verdict) -> Verdict:
        """The verdict about a configuration without a behaviour. A false assumption has been refused already."""
        spans, unchecked = [each.span for each in self._model.assumptions if each.span], self._module.unchecked
        result = PropertyResult("ASSUME", "assumption", Status.HOLDS, place(spans[0]) if spans else None)
        if unchecked:
            reason = f"the assumption at {unchecked[0].place} cannot be evaluated"
            return replace(verdict, properties=(replace(result, status=Status.UNKNOWN, message=reason),), reason=reason)
        whole = Assurance.EXHAUSTIVE
        return replace(verdict, properties=(result,) * bool(spans), assurance=whole, error_free=whole)

    def _sizes(self) -> tuple[tuple[str, str], ...]:
        """A set of model values is shown by its size. Settings such as `a = a` are left out."""
        config, found = self._model.config, list[tuple[str, str]]()
        for name, _, value, replacement in ((x.name.text, x.module, x.value, x.replacement) for x in config.settings):
            if replacement is not None:
                found.append((name, f"<- {replacement.text}"))
            elif isinstance(value, frozenset) and value and all(isinstance(each, ModelValue) for each in value):
                found.append((name, str(len(value))))
            elif value is not None and (text := self._model.order.text(value)) != name:
                found.append((name, text))
        return *found, *(("constraint", each.text) for each in (*config.constraints, *config.action_constraints))


class _Searches:
    """The searches for one verdict. They add their `remarks`, and recommend the command `hunt` if they are too long."""

    def __init__(self, system: System, module: LoadedModule, remarks: Remarks, hunt: str) -> None:
        self._system, self._reference, self._remarks, self._hunt = system, module.reference, remarks, hunt
        self._config = system.model.config
        self._premises = [*dict.fromkeys(system.premises())]

    def decide(self, verdict: Verdict, options: Options, progress: OnProgress) -> Verdict:
        wanted = [each for each in self._system.liveness if open_result(each) in verdict.properties]
        decided, end = self._safety(verdict, options, progress)
        if wanted and (end is not End.COMPLETE or any(each.is_error for each in decided.properties)):
            why = "not checked: the search did not cover all states"
            decided = _with_results(decided, [replace(open_result(each), message=why) for each in wanted])
            decided = replace(decided, error_free=None)
        elif wanted:
            try:
                decided = self._liveness(decided, wanted, options, in_stage(progress, "fair runs"))
            except UndefinedInGraph as failure:
                decided, _ = self._safety(verdict, replace(options, symmetry=False), progress, failure.goals)
                if not decided.cut and not any(each.is_error for each in decided.properties):
                    raise NoValue from None
        return _concluded(decided)

    def _opened(self, kernel: Kernel, options: Options) -> AbstractContextManager[Runtime]:
        system = self._system
        return opened(kernel, system.lowering, system.model.order, options.budget, self._remarks)

    def _replay(self, runtime: Runtime) -> Replay:
        return Replay(self._system, self._reference, Traces(self._system, runtime))

    def _sampler(self, runtime: Runtime) -> Sampler:
        return Sampler(
            self._system, self._reference, self._replay(runtime), may_clash=bool(self._remarks.places[Remark.CLASH])
        )

    # --- safety -------------------------------------------------------------------------------------

    def _safety(
        self, verdict: Verdict, options: Options, progress: OnProgress, more: Sequence[Goal] = ()
    ) -> tuple[Verdict, End]:
        system, g = self._system, self._system.graph
        stop = Stop.ALONE if options.stop_at_first else Stop.NEVER if system.liveness else Stop.TOGETHER
        goals = [Goal(each.occasion, g.negation(each.formula), stop) for each in system.safety]
        goals += (*(Goal(Occasion.IN_STATES, each.occurs) for each in self._premises), *more)
        is_symmetric = system.symmetry is not None and options.symmetry is not False
        has_view = is_symmetric or self._config.view is not None or system.lowering.uses_level
        roots = with_goals(system, system.roots(), goals)._replace(view=system.view * has_view)
        stops = [
            stop if DEADLOCK_RESULT in verdict.properties else Stop.IGNORED,
            Stop.ALONE,
            *(each.stop for each in goals),
        ]
        forecast = Forecast(options, self._hunt)

        def report(now: Progress) -> None:
            warning = forecast.warning_after(now)
            if progress is not None:
                progress(replace(now, warning=warning))

        with self._opened(Kernel.VIEW if has_view else Kernel.PLAIN, options) as runtime:
            system.lowering.statements.finish()
            symmetric = system.root_node(roots._replace(initial=g.true, initial_goals=()))
            symmetry = Symmetry(system, runtime, [symmetric]) if is_symmetric else None
            runtime.load_model(system.root_node(roots), system.variables, len(stops))
            if symmetry:
                runtime.permute(symmetry.group)
            with searched(runtime, stops, options, report) as (search, end):
                self._remarks.add(runtime)
                answer = _answer_of(search, end)
                verdict = self._with_findings(verdict, runtime, search, extent(answer, options))
                verdict = replace(verdict, notes=(*verdict.notes, *filter(None, [forecast.note(answer)])))
                return self._with_reductions(verdict, runtime, symmetry), end

    def _with_findings(self, verdict: Verdict, runtime: Runtime, search: Search, reach: Extent) -> Verdict:
        system, replay = self._system, self._replay(runtime)
        if (packed := run_to(search, ERROR)) and not any(packed[0]):
            with self._reference.limited(_WORK_AT_LIMIT if runtime.is_too_large else sys.maxsize):
                raise replay.initial_error()

        def run(finding: int) -> list[tuple] | None:  # type: ignore[type-arg]
            return None if (found := run_to(search, finding)) is None else [*map(runtime.variables, found)]

        violated = {claim: rows for number, claim in enumerate(system.safety, FIRST_GOAL) if (rows := run(number))}
        results = [replay.violation(claim, rows) for claim, rows in violated.items()]
        results += [replay.deadlock(rows)] if DEADLOCK_RESULT in verdict.properties and (rows := run(DEADLOCK)) else []
        results += [replay.error(rows)] if (rows := run(ERROR)) else []
        if error := next((each for each in results if each.is_error), None):
            reach = Extent(Assurance.INCONCLUSIVE, error.message, cut=reach.cut)
        is_covered = reach.assurance in (Assurance.EXHAUSTIVE, Assurance.BOUNDED)
        if is_covered and not results and not search.counts().states:
            span = system.model.behaviour().inits[0].expr.span
            raise Undefined("the model has no initial state", span, "check `Init`, the constants and the constraints")
        if is_covered:
            origins = {each.origin for each in violated}
            self._sampler(runtime).check_search(runtime, search, [x for x in system.safety if x.origin not in origins])
        unseen = (_unseen(each, reach) for each in verdict.properties if each.kind != Occasion.IN_RUNS.kind)
        verdict = _with_results(_with_results(verdict, [*unseen]), results)
        notes = [_DEADLOCK_ADVICE] * any(each.kind == DEADLOCK_RESULT.kind for each in results)
        return replace(
            verdict,
            assurance=reach.assurance,
            reason=reach.reason,
            depth_bound=reach.depth,
            cut=reach.cut,
            census=self._census(search, is_whole=reach.assurance is Assurance.EXHAUSTIVE),
            notes=(*verdict.notes, *notes),
            error_free=reach.assurance if is_covered else None,
        )

    def _census(self, search: Search, *, is_whole: bool) -> Census:
        system, counts, (taken, discovered, cuts) = self._system, search.counts(), search.by_action()
        actions: dict[tuple[str, Span | None], ActionCount] = {}
        for (name, span, _), number in system.actions.labels.items():
            old = actions.get((name, span), ActionCount(name, 0, 0, place(span) if span else None))
            actions[name, span] = replace(
                old, taken=old.taken + taken[number], discovered=old.discovered + discovered[number]
            )
        bounds = (
            (str(Constraint(each.name)), count) for each, count in zip(system.constraints, cuts, strict=False) if count
        )
        vacuous = (
            Clause(system.model.modules.code(span), (), place(span)) for span in self._vacuous(search) if is_whole
        )
        frontier = counts.states - counts.expanded
        return Census(
            counts.states, counts.transitions, counts.depth, frontier, (*actions.values(),), (*bounds,), (*vacuous,)
        )

    def _vacuous(self, search: Search) -> Iterator[Span]:
        """The implications whose premise is true for none of their uses."""
        first = FIRST_GOAL + len(self._system.safety)
        occurring = {each.span for number, each in enumerate(self._premises, first) if search.finding(number)}
        return iter(dict.fromkeys(each.span for each in self._premises if each.span not in occurring))

    def _with_reductions(self, verdict: Verdict, runtime: Runtime, symmetry: Symmetry | None) -> Verdict:
        """The verdict with the view and the symmetry that it assumes."""
        config, notes = self._config, list[str]()
        assumed = [f"VIEW {config.view.text}"] if config.view else []
        if symmetry and config.symmetry and (moved := symmetry.moved):
            sets = [
                x.name.text for x in config.settings if isinstance(x.value, frozenset) and x.value and x.value <= moved
            ]
            verdict = replace(verdict, census=replace(verdict.census, symmetry=(*sets,) or (config.symmetry.text,)))
            if ties := symmetry.doubts():
                assumed.append(f"SYMMETRY {config.symmetry.text}")
                where = min((each.span.place for each in ties if each.span), default="one place")
                notes.append(
                    f"the result at {where} may distinguish symmetric values; `--no-symmetry` checks all states"
                )
        if symmetry and config.symmetry and symmetry.is_reduced:
            notes.append(
                f"a constant distinguishes values that `{config.symmetry.text}` permutes, so these are not merged"
            )
        return replace(verdict, view=", ".join(assumed), assumes_view=bool(assumed), notes=(*verdict.notes, *notes))

    # --- liveness -----------------------------------------------------------------------------------

    def _liveness(self, verdict: Verdict, claims: Sequence[Claim], options: Options, progress: OnProgress) -> Verdict:
        """The search for fair runs uses no view and no symmetry, which can hide them."""
        system, results = self._system, {each: open_result(each) for each in claims}
        try:
            with self._opened(Kernel.FAIR, options) as runtime:
                runs = FairRuns(system, runtime, claims)
                try:
                    runs.search(options, progress)
                except STOPS as stop:
                    verdict = replace(verdict, cut=cause_of(stop))
                runtime.load_model(system.root_node(system.roots()), system.variables, FIRST_GOAL)
                replay = self._replay(runtime)
                results |= {claim: replay.endless_violation(claim, lasso) for claim, lasso in runs.violations.items()}
                if not verdict.cut:
                    held = [each for each in claims if each not in runs.violations]
                    self._sampler(runtime).check_fair_runs(runs.behaviour, held)
                    results |= {each: _of_all_runs(each, runs, verdict.census) for each in held}
        except STOPS as stop:
            verdict = replace(verdict, cut=cause_of(stop))
        found = [
            replace(x, message=x.message or cut_text(verdict.cut)) if x.status is Status.UNKNOWN else x
            for x in results.values()
        ]
        if open_ := [each for each in found if each.status is Status.UNKNOWN or each.is_error]:
            reason = "; ".join(f"{each.name} is not decided: {each.message}" for each in open_)
            verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, error_free=None)
        return _with_results(verdict, found)


def _of_all_runs(claim: Claim, runs: FairRuns, census: Census) -> PropertyResult:
    """The result for a property that no fair run within the constraints violates."""
    is_cut = bool(census.bounds)
    if is_cut and runs.behaviour is None:
        return replace(open_result(claim), message="every fair run leaves the constraints")
    vacuous = "vacuous: its premise is never true" if claim in runs.unbegun else ""
    vacuous = "vacuous: the specification has no behaviour" if runs.behaviour is None else vacuous
    message = "; ".join(filter(None, (vacuous, "only within the constraints" * is_cut)))
    return replace(
        open_result(claim), status=Status.HOLDS, message=message, vacuous=bool(vacuous), only_within_bounds=is_cut
    )


def _answer_of(search: Search, end: End) -> Answer:
    counts = search.counts()
    frontier = counts.states - counts.expanded
    return Answer(end, counts.states, counts.transitions, counts.depth, frontier, (), (), {}, (), counts.seconds)


def _unseen(result: PropertyResult, reach: Extent) -> PropertyResult:
    is_covered = reach.assurance in (Assurance.EXHAUSTIVE, Assurance.BOUNDED)
    return replace(result, status=Status.HOLDS) if is_covered else replace(result, message=reach.unseen)


def _with_results(verdict: Verdict, results: Sequence[PropertyResult]) -> Verdict:
    """The verdict with these results in place of those for the same properties, and with the first error."""
    new = {(each.name, each.kind): each for each in reversed(results)}
    kept = [new.pop((each.name, each.kind), each) for each in verdict.properties]
    return replace(verdict, properties=(*kept, *new.values()))


def _concluded(verdict: Verdict) -> Verdict:
    return replace(verdict, assurance=Assurance.VIOLATED, reason="") if verdict.violations else verdict
