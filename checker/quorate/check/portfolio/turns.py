"""The loop that gives turns to the plain search and the members, as the `policy` says."""

from __future__ import annotations

from contextlib import AbstractContextManager, closing, nullcontext, suppress
from dataclasses import dataclass, field, replace
from math import inf

from quorate.check.engines import automatic, has_compiler
from quorate.check.portfolio.merge import Results, harmless
from quorate.check.portfolio.plain_search import Boundary, PlainSearch
from quorate.check.portfolio.policy import FEW_STATES, Policy, is_large
from quorate.check.portfolio.team import Seat, Team
from quorate.interpret.instance import instantiate
from quorate.language import ir
from quorate.search.agenda import open_results
from quorate.search.check import check
from quorate.search.liveness.results import doubt_reason
from quorate.search.problem import Options
from quorate.search.progress import Decision, OnProgress, Progress
from quorate.support import machine
from quorate.support.budget import STOPS, Stopped, Stopwatch, cause_of
from quorate.verdict import Assurance, Cut, Verdict, cut_text

_NO_PROGRESS = Progress(0, 0, 0, 0, 0.0)


def take_turns(spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress, policy: Policy) -> Verdict:
    """The verdict of the plain search and the members of the policy. Raises what `check` raises."""
    results = Results(decl, options, open_results(spec, decl, deadlock=options.deadlock), harmless=harmless(spec))
    if results.has_liveness:
        policy = policy.for_liveness()
    search = PlainSearch(lambda report, on_boundary: check(spec, decl, options, report, engine=automatic(on_boundary)))
    with closing(Team(spec, results, policy)) as team, closing(search):
        scheduler = _Scheduler(search, team, results, policy, progress)
        try:
            while not scheduler.has_answer():
                ready = scheduler.ready()  # also ends the attempts whose memory the plain search needs
                if ready and (seconds := scheduler.due_to_members()) > 0:
                    team.give_turn(ready[0], scheduler.open(), min(seconds, policy.turn))
                elif search.verdict is None:
                    with scheduler.idle_cores_for(ready):
                        search.resume()
                    scheduler.after_plain_turn()
                else:
                    break
                scheduler.report()
        except STOPS as stop:
            return scheduler.verdict(stop)
        return scheduler.verdict(None)


@dataclass
class _Scheduler:
    plain: PlainSearch
    team: Team
    results: Results
    """The verdicts of the members."""
    policy: Policy
    progress: OnProgress
    clock: Stopwatch = field(default_factory=Stopwatch)
    has_members: bool = False
    """Whether the members get turns. Before, the plain search runs alone."""

    def has_answer(self) -> bool:
        """Whether no engine is needed any more."""
        results, plain = self.results, self.plain.verdict
        if plain is not None and (not plain.cut or replace(results, parts=[plain]).has_failed):
            return True
        if not self.has_members:
            return False
        return results.has_failed or bool(results.doubts) or (results.is_conclusive and not self.open())

    @property
    def _members_must_wait(self) -> bool:
        """Whether the plain search is still due the states that decide about warnings."""
        states = (self.plain.progress or _NO_PROGRESS).states
        return self.results.options.denies_warnings and not self.results.has_liveness and states <= FEW_STATES

    def idle_cores_for(self, ready: list[Seat]) -> AbstractContextManager[None]:
        """The block for a turn of the plain search. If this turn compiles it on one core, a member uses the others."""
        is_idle = self.plain.boundary is not None and (self.results.options.threads or machine.cores()) > 1
        if ready and is_idle and not self._members_must_wait and has_compiler():
            return self.team.running(ready[0], self.open())
        return nullcontext()

    def after_plain_turn(self) -> None:
        plain, now = self.plain, self.plain.progress
        if plain.verdict is not None:
            is_long = plain.verdict.cut == "memory"
            self.team.memory_is_free()
        elif self._members_must_wait:
            is_long = False
        elif now is not None and plain.is_timed:
            seconds = min(plain.seconds, plain.processor_seconds)
            share = 1 if self.team.has_begun else min(1, self.policy.share(now))
            is_long = seconds * share >= self.policy.moment
        else:
            is_long = plain.boundary is Boundary.HEAD_START
        self.has_members = self.has_members or (is_long and has_compiler())

    def due_to_members(self) -> float:
        """The seconds that the members may still have before the plain search goes on."""
        plain = self.plain
        if not self.has_members or self.results.options.budget.is_late:
            return 0.0
        if plain.verdict is not None:
            return 0.0 if plain.verdict.cut == "interrupted" else inf
        if plain.boundary is Boundary.HEAD_START:
            return self._rest_of_head_start()
        share = self.policy.most if self.team.is_confirming else self.policy.share(plain.progress or _NO_PROGRESS)
        return plain.seconds * share - self.team.seconds

    def _rest_of_head_start(self) -> float:
        """It is the trial of the first member, but leaves the plain search half of a time limit."""
        first, left = self.team.seats[0], self.results.options.budget.seconds_left
        if first not in self.ready() or first.tried >= self.policy.trial:
            return 0.0
        return inf if left is None else (left - first.seconds) / 2

    def ready(self) -> list[Seat]:
        """The members that can go on, with the next one first. If only hunts are left, they get half of all time."""
        ready = self.team.ready(self.open())
        has_end = self.plain.verdict is None or any(seat.member.is_exhaustive for seat in ready)
        return ready if has_end or all(2 * seat.seconds < self.clock.seconds for seat in ready) else []

    # --- the state of the properties ----------------------------------------------------------------

    def _decisions(self) -> dict[str, Decision]:
        plain, parts = self.plain, [*self.results.parts, *filter(None, [self.plain.verdict])]
        decided = replace(self.results, parts=parts).decided.items()
        early = plain.progress.results if plain.verdict is None and plain.progress is not None else ()
        found = (*(Decision(name, result.status, part.engine) for name, (result, part) in decided), *early)
        return {each.name: each for each in found}

    def open(self) -> tuple[str, ...]:
        decided = self._decisions()
        return tuple(p.name for p in self.results.wanted if p.name not in decided)

    def report(self) -> None:
        """Report the progress of the plain search, or before and after it that of the first member at work."""
        if self.progress is None or self.has_answer():
            return
        now = self.plain.progress
        if self.has_members and (self.plain.verdict is not None or self.plain.boundary is not None):
            busy = (seat for seat in self.team.seats if seat.attempt is not None)
            now = next((replace(s.pulse.progress or _NO_PROGRESS, stage=f"engine {s.member.name}") for s in busy), now)
        if self.has_members:
            decided = tuple(self._decisions().values())
            now = replace(now or _NO_PROGRESS, seconds=self.clock.seconds, decided=decided, open=self.open())
        if now is not None:
            self.progress(now)

    # --- the end ------------------------------------------------------------------------------------

    def verdict(self, stop: BaseException | None) -> Verdict:
        """End all engines, and merge what they have found. `stop` is the exception that has ended the turns."""
        has_answer = self.has_answer()
        plain = self._plain_verdict(stop or Stopped("superseded"))
        plain = replace(plain, is_large=is_large(self.results.decl, plain))
        if not self.has_members:
            return plain
        if not has_answer:
            try:
                self.team.collect()
            except STOPS as late:
                stop = late if isinstance(late, KeyboardInterrupt) else stop
        cut: Cut = "" if plain.cut == "superseded" else plain.cut
        if stop is not None:
            cut = cause_of(stop)
        elif cut != "interrupted" and not has_answer and self.results.options.budget.is_late:
            cut = "time"
        reason = cut_text(cut) if cut and cut != plain.cut else plain.reason
        reason = f"out of time after {self.clock.seconds:.1f} s" if cut == "time" else reason
        if self.results.doubts and cut != "interrupted":
            cut, reason = "", doubt_reason(self.results.doubts)
        verdict = self.results.merged(plain, cut, reason, self.clock.seconds)
        if verdict.assurance is Assurance.INCONCLUSIVE and verdict.doubts and not verdict.reason:
            verdict = replace(verdict, reason=f"a run may violate {', '.join(p.name for p in verdict.doubts)}")
        return replace(verdict, notes=(*verdict.notes, *dict.fromkeys(self.team.notes)))

    def _plain_verdict(self, stop: BaseException) -> Verdict:
        """Its verdict, which is empty if it was stopped outside of its searches. Raises `stop` if no engine has one."""
        with suppress(Stopped, MemoryError, type(stop)):  # but not a first interrupt
            self.plain.stop(stop)
        if self.plain.verdict is not None:
            return self.plain.verdict
        if not self.results.parts:
            raise stop
        spec, decl, cut = self.team.spec, self.results.decl, cause_of(stop)
        sizes = instantiate(spec, decl).sizes
        return Verdict(spec.name, decl.name, "native", Assurance.INCONCLUSIVE, (), sizes, reason=cut_text(cut), cut=cut)
