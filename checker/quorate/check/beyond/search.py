"""The two searches beyond an instance that holds: a short look by counted work, and a long one for a given time."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import cached_property

from quorate.check.beyond import work
from quorate.check.beyond.instances import LargerSettings, Settings, left_out_claims, refutable_claims, setting_words
from quorate.check.engines import automatic_engine, has_compiler
from quorate.hunt.growing import AllowedSizes
from quorate.language import ir
from quorate.language.analyses.expressions import has_assertions
from quorate.search.check import check
from quorate.search.engine import Engine
from quorate.search.options import Options
from quorate.search.progress import OnProgress, Progress, stage_progress
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, Stopped, cause_of, stop_for
from quorate.support.resource_limits import strict_guard
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict import Assurance, Cut, Outcome, PropertyResult, Verdict
from quorate.verdict.check import LargerRun, Look, Trial, outcome

LOOK_TIMEOUT_SECONDS = 10.0
"""The seconds after which a part of a short look is given up, if its work was counted far too low."""

_STAGE = "the look beyond the instance"
_ROUNDS, _FAIR_ROUNDS, _STEPS = 16, 12, 4_000  # of a short hunt; the steps are those of its first round
_FEW_STATES = 100  # an instance with more is seldom small enough for the interpreter if its bounds are higher


def can_look_beyond(verdict: Verdict, known: Collection[str]) -> bool:
    """Whether the whole instance was searched, and each of its violations is expected or `known`."""
    is_complete = verdict.assurance is Assurance.EXHAUSTIVE or verdict.error_free is Assurance.EXHAUSTIVE
    return is_complete and outcome(verdict, known) in (Outcome.PASSED, Outcome.KNOWN)


@contextmanager
def _until_superseded() -> Iterator[None]:
    """A block that the limits of `work` can end."""
    try:
        yield
    except Stopped as stop:
        if stop.limit != "superseded":
            raise


@dataclass
class SearchBeyond:
    """The searches beyond one instance, which was checked with these `options`. Short looks can share a `meter`."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    options: Options
    meter: Meter = field(default_factory=lambda: Meter(work.LOOK_WORK))
    _trials: dict[tuple[str, ...], Trial] = field(default_factory=dict)
    _run: LargerRun | None = None
    _notes: list[str] = field(default_factory=list)
    _cut: Cut = ""
    _hunted: set[str] = field(default_factory=set)
    """The liveness properties that have had their short hunt."""

    def is_refuted(self, name: str, progress: OnProgress) -> bool:
        """Whether a short hunt finds a run that violates a liveness property. It is for `Options.is_refuted`.

        With a near time limit there is none, because it must not change the verdict. Raises KeyboardInterrupt.
        """
        left = self.options.budget.seconds_left
        is_news = name in self._claims and name not in self._hunted and not self.decl.expected_violations
        if is_news and (left is None or left > 6 * LOOK_TIMEOUT_SECONDS):
            if progress is not None and self._higher_bounds:
                warning = f"no run of the instance violates {name}; looking beyond its bounds"
                progress(Progress(0, 0, 0, 0, 0.0, is_brief=True, warning=warning))
            with self._short_budget() as budget:
                self._hunt_fair_runs(name, budget, None)
            if self._cut == "interrupted":
                raise KeyboardInterrupt
        return self._run is not None and self._run.violation.name == name

    def add_short_look(self, verdict: Verdict, progress: OnProgress = None) -> Verdict:
        """Return the verdict with a short look, unless there is nothing to look for."""
        if can_look_beyond(verdict, self.options.known):
            with self._short_budget() as budget:
                self._run_short_look(verdict, budget, stage_progress(progress, _STAGE))
                self._look_for_known(verdict, budget, stage_progress(progress, _STAGE))
        return self._add_result(verdict)

    def search_larger_instances(self, verdict: Verdict, seconds: float, progress: OnProgress = None) -> Verdict:
        """Return the verdict of a larger instance with a violation, or else this one with what was tried."""
        if not can_look_beyond(verdict, self.options.known):
            return self._add_result(verdict)
        budget = Budget(seconds, self.options.budget.memory)
        self._notes += (f"{name} was left out, because {why}" for name, why in self._left_out.items())
        try:
            self._run_short_look(verdict, budget, stage_progress(progress, _STAGE))
            larger = replace(self._larger_settings, allowed=AllowedSizes(self.spec, listing_work=PER_SECOND))
            largest = larger.more_elements(bounds := larger.higher_bounds())
            self._notes += larger.notes(largest)
            planned = [*filter(None, [bounds] if largest == bounds else [bounds, largest])]
            for number, settings in enumerate(planned):
                turn = budget.sub_budget((budget.seconds_left or 0) / (len(planned) - number))
                self._search_until_timeout(
                    settings, verdict, turn, stage_progress(progress, ", ".join(setting_words(settings)))
                )
            self._drop_needless_sorts(largest, [name for name in largest if name not in bounds], verdict, budget)
        except STOPS as stop:
            self._cut = "" if cause_of(stop) == "time" else cause_of(stop)
        verdict = self._add_result(replace(verdict, look=Look()))
        if (violated := verdict.larger) is None:
            return verdict
        return replace(violated, seconds=verdict.seconds + budget.clock.seconds)

    def _add_result(self, verdict: Verdict) -> Verdict:
        """Return the verdict with what was tried, and with the violation of a run in place of its property's result."""
        run = self._run
        if run is not None and any(p.name == run.violation.name for p in verdict.violations):
            run = None
        if (look := Look(tuple(self._trials.values()), run, tuple(self._notes), self._cut)) == Look():
            return verdict
        verdict = replace(verdict, look=look, cut="interrupted" if look.cut == "interrupted" else verdict.cut)
        if run is None:
            return verdict
        results = {(p.name, p.kind): p for p in (*verdict.properties, run.violation)}
        return replace(verdict, assurance=Assurance.VIOLATED, properties=tuple(results.values()), reason="")

    @cached_property
    def _larger_settings(self) -> LargerSettings:
        return LargerSettings(AllowedSizes(self.spec, listing_work=work.INTERPRETER_WORK // 4), self.decl)

    @cached_property
    def _searched(self) -> ir.Spec:
        return self._larger_settings.searched_spec

    @cached_property
    def _higher_bounds(self) -> Settings:
        return self._larger_settings.higher_bounds(keep_observed=True)

    @cached_property
    def _claims(self) -> dict[str, str]:
        claims = refutable_claims(self.spec, self.decl, deadlock=self.options.deadlock)
        return {name: kind for name, kind in claims.items() if name not in self._left_out}

    @cached_property
    def _left_out(self) -> dict[str, str]:
        claims = refutable_claims(self.spec, self.decl, deadlock=self.options.deadlock)
        reasons = left_out_claims(self.spec, self.decl, self.options.known)
        return {name: reasons[name] for name in claims if name in reasons}

    @cached_property
    def _model_size(self) -> int:
        return work.model_size(self.spec)

    def _options(self, budget: Budget, threads: int | None = 1) -> Options:
        return Options(budget=budget, deadlock=self.options.deadlock, threads=threads, arguments=self.options.arguments)

    # --- the short look -----------------------------------------------------------------------------

    @contextmanager
    def _short_budget(self) -> Iterator[Budget]:
        """Run a block with a time limit, which only a very slow machine or model reaches. A stop ends only it."""
        try:
            with strict_guard(budget := self.options.budget.sub_budget(LOOK_TIMEOUT_SECONDS)):
                yield budget
        except STOPS as stop:
            self._cut = cause_of(stop)

    def _run_short_look(self, verdict: Verdict, budget: Budget, progress: OnProgress) -> None:
        """Search with higher bounds: briefly in the interpreter, and then for safety and for each liveness property."""
        safety = [name for name, kind in self._claims.items() if kind != "liveness"]
        liveness = [p.name for p in verdict.properties if p.only_within_bounds and p.name in self._claims]
        has_safety = bool(safety) or has_assertions(self.spec)
        if (
            self._run
            or not (has_safety or liveness)
            or self.meter.left < work.INTERPRETER_WORK
            or not self._higher_bounds
        ):
            return
        if verdict.census.states <= _FEW_STATES or not has_compiler():
            spent = work.INTERPRETER_WORK if has_compiler() else self.meter.left // 2
            self.meter.record_spent(spent)
            degree = 1 + verdict.census.transitions // max(1, verdict.census.states)
            states = work.affordable_steps(self._model_size, spent) // degree
            options = replace(self._options(budget), states=max(1, states))
            stages = work.limit_stages(spent, progress)
            if self._explore(
                self._higher_bounds, [*safety, *liveness], options, stages, work.metered_interpreter(spent)
            ):
                return
        if has_safety and self._try_charge_hunt(1):
            self._hunt(self._higher_bounds, safety, self._options(budget), work.limit_slow_steps(progress), _ROUNDS)
        for name in liveness:
            self._hunt_fair_runs(name, budget, progress)

    def _look_for_known(self, verdict: Verdict, budget: Budget, progress: OnProgress) -> None:
        """Look again as if no violation were known, so that the report shows what a baseline excuses."""
        if self.options.known and self._run is None and not verdict.failures:
            plain = SearchBeyond(self.spec, self.decl, replace(self.options, known=frozenset()))
            plain._run_short_look(verdict, budget, progress)
            self._run = plain._run

    def _try_charge_hunt(self, models: int) -> bool:
        """Charge the work of a short hunt with so many models, if it is useful and possible. Return whether it is."""
        cost = models * work.compile_work(self._model_size) + work.WALK_WORK
        if self._run or cost > self.meter.left or not has_compiler():
            return False
        self.meter.spend(cost)
        return True

    def _hunt_fair_runs(self, name: str, budget: Budget, progress: OnProgress) -> None:
        is_new = name not in self._hunted
        self._hunted.add(name)
        if not (is_new and self._higher_bounds and self._try_charge_hunt(2)):
            return
        from quorate.hunt.liveness import LivenessHunt
        from quorate.hunt.rounds import Hunt

        plan = Hunt(0, _FAIR_ROUNDS, _STEPS, offers=work.affordable_offers(self._model_size), follows_leads=False)
        decl = self._larger_settings.instance(self._higher_bounds, [name])
        hunt = LivenessHunt(self._searched, decl, plan, self._options(budget), work.limit_slow_steps(progress))
        try:
            with _until_superseded():
                while not hunt.is_over:
                    hunt.take_turn()
        except SpecError as error:
            self._record_trial(self._higher_bounds, 0, error.diagnostics[0].message)
        else:
            self._record_violations(self._higher_bounds, hunt.steps, hunt.violated.values(), budget)

    # --- the long search ----------------------------------------------------------------------------

    def _search_until_timeout(self, settings: Settings, verdict: Verdict, budget: Budget, progress: OnProgress) -> None:
        """Search until the budget ends. After a run that is not shown, go on without its property."""
        is_same_system = settings.keys() <= self._higher_bounds.keys()
        proved = {p.name for p in verdict.properties if p.kind == "liveness" and not p.only_within_bounds}
        names = [name for name in self._claims if not (is_same_system and name in proved)]
        while self._run is None and (names or has_assertions(self.spec)) and not budget.is_late:
            if not has_compiler():
                self._explore(settings, names, self._options(budget), progress, automatic_engine())
                return
            ended_by = self._hunt(settings, names, self._options(budget, self.options.threads), progress)
            if ended_by.isdisjoint(names):
                return
            names = [name for name in names if name not in ended_by]

    def _drop_needless_sorts(
        self, settings: Settings, sorts: Collection[str], verdict: Verdict, budget: Budget
    ) -> None:
        """Search again without the new element of each sort, since a run may use it in place of an old one."""
        for name in sorts:
            if (run := self._run) and len(run.settings) > 1 and f"{name}={settings[name]}" in run.settings:
                lower = {each: value for each, value in settings.items() if each != name}
                again = SearchBeyond(self.spec, self.decl, self.options)
                again._search_until_timeout(lower, verdict, budget.sub_budget(LOOK_TIMEOUT_SECONDS / 5), None)
                if again._run:
                    settings, self._run = lower, again._run

    # --- single searches ----------------------------------------------------------------------------

    def _explore(
        self, settings: Settings, names: Collection[str], options: Options, progress: OnProgress, engine: Engine
    ) -> bool:
        """Explore an instance. Return whether no hunt can add to this."""
        try:
            with _until_superseded(), suppress(TooCostly):
                verdict = check(
                    self._searched, self._larger_settings.instance(settings, names), options, progress, engine=engine
                )
                self._record_verdict(settings, verdict, options.budget)
                return bool(verdict.violations) or not verdict.cut
        except SpecError as error:
            self._record_trial(settings, 0, error.diagnostics[0].message)
            return True
        return False

    def _hunt(
        self, settings: Settings, names: Collection[str], options: Options, progress: OnProgress, rounds: int = 0
    ) -> set[str]:
        """Hunt, briefly if there are `rounds`. Return the properties with a run, whether or not it is shown."""
        from quorate.hunt.hunt import hunt
        from quorate.hunt.rounds import Hunt

        plan = Hunt(0, rounds, _STEPS, offers=work.affordable_offers(self._model_size)) if rounds else Hunt(seed=1)
        try:
            verdict = hunt(self._searched, self._larger_settings.instance(settings, names), plan, options, progress)
        except SpecError as error:
            self._record_trial(settings, 0, error.diagnostics[0].message)
            return set()
        self._record_verdict(settings, verdict, options.budget)
        return {p.name for p in (*verdict.violations, *verdict.doubts)}

    def _record_verdict(self, settings: Settings, verdict: Verdict, budget: Budget) -> None:
        if verdict.cut == "interrupted":
            self._record_trial(settings, verdict.census.transitions)
            raise stop_for(verdict.cut)
        self._record_violations(settings, verdict.census.transitions, verdict.violations, budget)

    def _record_violations(
        self, settings: Settings, steps: int, violations: Collection[PropertyResult], budget: Budget
    ) -> None:
        """Keep the first violation that can be shown, or else the reason why one is not."""
        self._record_trial(settings, steps)
        for violation in (p for p in violations if p.trace is not None and p.name not in self.options.known):
            from quorate.check.beyond.runs import find_objection, reduce_run

            options = self._options(Budget(LOOK_TIMEOUT_SECONDS / 2, budget.memory))
            if violation.kind == "range":
                self._record_trial(settings, 0, f"a range is too small for these settings: {violation.message}")
            elif objection := find_objection(self._larger_settings, settings, violation, options):
                self._record_trial(settings, 0, objection)
            else:
                self._run = reduce_run(self._larger_settings, settings, violation, options, go_on=bool(self._left_out))
                return

    def _record_trial(self, settings: Settings, steps: int, note: str = "") -> None:
        words = setting_words(settings)
        before = self._trials.get(words, Trial(words, 0))
        self._trials[words] = Trial(words, before.steps + steps, note or before.remark)
