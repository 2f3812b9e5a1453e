"""The loop that gives time slices to the plain search and the secondary engines, as the `Policy` says."""

from contextlib import AbstractContextManager, closing, nullcontext, suppress
from dataclasses import dataclass, field, replace
from math import inf

from quorate.check.engines import automatic_engine, has_compiler
from quorate.check.portfolio.merge import PortfolioResults, error_free_properties
from quorate.check.portfolio.plain_search import NextStage, PlainSearch
from quorate.check.portfolio.policy import LARGE_INSTANCE_STATES, Policy, is_large
from quorate.check.portfolio.pool import EnginePool, EngineSlot
from quorate.interpret.instance import instantiate
from quorate.language import ir
from quorate.search.agenda import open_results
from quorate.search.check import check
from quorate.search.liveness.results import suspected_run_reason
from quorate.search.options import Options
from quorate.search.progress import Decision, OnProgress, Progress
from quorate.support import machine
from quorate.support.budget import STOPS, Stopped, Stopwatch, cause_of
from quorate.verdict import Assurance, Cut, Verdict, cut_text

_NO_PROGRESS = Progress(0, 0, 0, 0, 0.0)


def run_portfolio(
    spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress, policy: Policy
) -> Verdict:
    """Check an instance with all engines of the policy, and return the merged verdict. Raises what `check` raises."""
    results = PortfolioResults(
        decl,
        options,
        open_results(spec, decl, deadlock=options.deadlock),
        error_free_properties=error_free_properties(spec),
    )
    if results.has_liveness:
        policy = policy.adapt_to_liveness()
    search = PlainSearch(
        lambda report, on_boundary: check(spec, decl, options, report, engine=automatic_engine(on_boundary))
    )
    with closing(EnginePool(spec, results, policy)) as pool, closing(search):
        scheduler = _Scheduler(search, pool, results, policy, progress)
        try:
            while not scheduler.has_answer():
                ready = scheduler.schedule()  # also ends the processes whose memory the plain search needs
                if ready and (seconds := scheduler.seconds_owed_to_secondaries()) > 0:
                    pool.run_slice(ready[0], scheduler.undecided_properties(), min(seconds, policy.slice_seconds))
                elif search.verdict is None:
                    with scheduler.use_idle_cores(ready):
                        search.resume()
                    scheduler.enable_secondaries_if_due()
                else:
                    break
                scheduler.report_progress()
        except STOPS as stop:
            return scheduler.finish(stop)
        return scheduler.finish(None)


@dataclass
class _Scheduler:
    """Decides which engine gets the next time slice, and when the check ends."""

    plain: PlainSearch
    pool: EnginePool
    results: PortfolioResults
    """The verdicts of the secondary engines."""
    policy: Policy
    progress: OnProgress
    clock: Stopwatch = field(default_factory=Stopwatch)
    secondaries_enabled: bool = False
    """False as long as the plain search runs alone."""

    def has_answer(self) -> bool:
        """Return whether the outcome is settled, so that all engines can stop."""
        results, plain = self.results, self.plain.verdict
        if plain is not None and (not plain.cut or replace(results, verdicts=[plain]).has_failed):
            return True
        if not self.secondaries_enabled:
            return False
        return (
            results.has_failed
            or bool(results.suspected_properties)
            or (results.is_conclusive and not self.undecided_properties())
        )

    @property
    def _secondaries_must_wait(self) -> bool:
        """Whether warnings fail the build, and the plain search has too few states yet to produce them all."""
        states = (self.plain.progress or _NO_PROGRESS).states
        return (
            self.results.options.denies_warnings and not self.results.has_liveness and states <= LARGE_INSTANCE_STATES
        )

    def use_idle_cores(self, ready: list[EngineSlot]) -> AbstractContextManager[None]:
        """Return a context for one slice of the plain search. While it compiles, a secondary engine runs too."""
        is_idle = self.plain.next_stage is not None and (self.results.options.threads or machine.cores()) > 1
        if ready and is_idle and not self._secondaries_must_wait and has_compiler():
            return self.pool.run_in_background(ready[0], self.undecided_properties())
        return nullcontext()

    def enable_secondaries_if_due(self) -> None:
        """Enable the secondary engines if the plain search is long, lacks memory, or gives them a head start."""
        plain, now = self.plain, self.plain.progress
        if plain.verdict is not None:
            is_long = plain.verdict.cut == "memory"
            self.pool.clear_memory_blocks()
        elif self._secondaries_must_wait:
            is_long = False
        elif now is not None and plain.is_timed:
            seconds = min(plain.seconds, plain.processor_seconds)
            share = 1 if self.pool.has_started else min(1, self.policy.secondary_time_share(now))
            is_long = seconds * share >= self.policy.startup_seconds
        else:
            is_long = plain.next_stage is NextStage.HEAD_START
        self.secondaries_enabled = self.secondaries_enabled or (is_long and has_compiler())

    def seconds_owed_to_secondaries(self) -> float:
        """Return how long the secondary engines may run before the plain search resumes."""
        plain = self.plain
        if not self.secondaries_enabled or self.results.options.budget.is_late:
            return 0.0
        if plain.verdict is not None:
            return 0.0 if plain.verdict.cut == "interrupted" else inf
        if plain.next_stage is NextStage.HEAD_START:
            return self._head_start_seconds_left()
        earned = (
            plain.seconds * self.policy.max_share
            if self.pool.is_confirming
            else self.policy.secondary_seconds(plain.progress or _NO_PROGRESS, plain.seconds)
        )
        return earned - self.pool.charged_seconds

    def _head_start_seconds_left(self) -> float:
        """Return how much longer the first engine may run alone. It leaves the plain search half of a time limit."""
        first = self.pool.slots[0]
        left = self.results.options.budget.seconds_left
        is_over = self.policy.is_head_start_over(first.head_start_used, first.seconds, first.setup_seconds)
        if first not in self.schedule() or is_over:
            return 0.0
        return inf if left is None else (left - first.seconds) / 2

    def schedule(self) -> list[EngineSlot]:
        """Return the runnable slots, the next first. If only hunts are left, they get half of the total time."""
        ready = self.pool.schedule(self.undecided_properties())
        has_end = self.plain.verdict is None or any(slot.engine.is_exhaustive for slot in ready)
        return ready if has_end or all(2 * slot.seconds < self.clock.seconds for slot in ready) else []

    # --- the state of the properties ----------------------------------------------------------------

    def _decisions(self) -> dict[str, Decision]:
        """Return the decision on each property so far, with the early results of the running plain search."""
        plain = self.plain
        parts = [part for part in (*self.results.verdicts, plain.verdict) if part is not None]
        decided = replace(self.results, verdicts=parts).decided_results.items()
        early = plain.progress.results if plain.verdict is None and plain.progress is not None else ()
        decisions = (*(Decision(name, result.status, source.engine) for name, (result, source) in decided), *early)
        return {decision.name: decision for decision in decisions}

    def undecided_properties(self) -> tuple[str, ...]:
        decided = self._decisions()
        return tuple(p.name for p in self.results.requested if p.name not in decided)

    def report_progress(self) -> None:
        """Report the progress of the plain search, or of the first busy engine if the plain search is not running."""
        if self.progress is None or self.has_answer():
            return
        now = self.plain.progress
        if self.secondaries_enabled and (self.plain.verdict is not None or self.plain.next_stage is not None):
            busy = (slot for slot in self.pool.slots if slot.process is not None)
            now = next(
                (replace(s.heartbeat.progress or _NO_PROGRESS, stage=f"engine {s.engine.name}") for s in busy), now
            )
        if self.secondaries_enabled:
            decided = tuple(self._decisions().values())
            now = replace(
                now or _NO_PROGRESS, seconds=self.clock.seconds, decided=decided, open=self.undecided_properties()
            )
        if now is not None:
            self.progress(now)

    # --- the end ------------------------------------------------------------------------------------

    def finish(self, stop: BaseException | None) -> Verdict:
        """Stop all engines, and return their merged verdict. `stop` is the exception that ended the loop, if any."""
        has_answer = self.has_answer()
        plain = self._stop_plain_search(stop or Stopped("superseded"))
        plain = replace(plain, is_large=is_large(self.results.decl, plain))
        if not self.secondaries_enabled:
            return plain
        if not has_answer:
            try:
                self.pool.stop_and_collect()
            except STOPS as late:
                stop = late if isinstance(late, KeyboardInterrupt) else stop
        cut: Cut = "" if plain.cut == "superseded" else plain.cut
        if stop is not None:
            cut = cause_of(stop)
        elif cut != "interrupted" and not has_answer and self.results.options.budget.is_late:
            cut = "time"
        reason = cut_text(cut) if cut and cut != plain.cut else plain.reason
        reason = f"out of time after {self.clock.seconds:.1f} s" if cut == "time" else reason
        if self.results.suspected_properties and cut != "interrupted":
            cut = ""
            reason = suspected_run_reason(self.results.suspected_properties)
        verdict = self.results.merge(plain, cut, reason, self.clock.seconds)
        if verdict.assurance is Assurance.INCONCLUSIVE and verdict.doubts and not verdict.reason:
            verdict = replace(verdict, reason=f"a run may violate {', '.join(p.name for p in verdict.doubts)}")
        return replace(verdict, notes=(*verdict.notes, *dict.fromkeys(self.pool.notes)))

    def _stop_plain_search(self, stop: BaseException) -> Verdict:
        """Stop the plain search, and return its verdict or an empty one. Raises `stop` if no engine has a verdict."""
        with suppress(Stopped, MemoryError, type(stop)):  # but not a first interrupt
            self.plain.stop(stop)
        if self.plain.verdict is not None:
            return self.plain.verdict
        if not self.results.verdicts:
            raise stop
        spec = self.pool.spec
        decl = self.results.decl
        cut = cause_of(stop)
        sizes = instantiate(spec, decl).sizes
        return Verdict(spec.name, decl.name, "native", Assurance.INCONCLUSIVE, (), sizes, reason=cut_text(cut), cut=cut)
