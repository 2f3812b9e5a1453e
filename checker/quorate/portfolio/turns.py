"""Checks an instance with the plain search, and gives the members their turns as the `policy` says."""

from __future__ import annotations

from contextlib import closing, suppress
from dataclasses import dataclass, field, replace
from math import inf

from quorate.engines import has_compiler
from quorate.explore.answer import DEADLOCK, ERROR, Answer, End
from quorate.explore.check import check
from quorate.explore.engine import UNREPEATABLE, Engine
from quorate.explore.interpreted.left_out import left_out
from quorate.explore.liveness.results import doubt_reason
from quorate.explore.problem import Options, Problem
from quorate.explore.progress import Decision, OnProgress, Progress
from quorate.interpret.instance import instantiate
from quorate.language import ir
from quorate.portfolio.merge import Results, harmless, wanted
from quorate.portfolio.policy import Policy
from quorate.portfolio.team import Team
from quorate.support.budget import STOPS, Budget, Stopped, Stopwatch, cause_of
from quorate.verdict import Assurance, Cut, Status, Verdict, cut_text


def take_turns(
    spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress, plain: Engine, policy: Policy
) -> Verdict:
    """The verdict of the `plain` search and the members of the policy. Raises what `check` raises."""
    results = Results(decl, options, wanted(spec, decl, options), harmless=harmless(spec))
    if any(p.kind == "liveness" for p in results.wanted):
        # No exhaustive member can spare the plain search, so none gets a head start.
        policy = replace(policy, trial=0, small_frontier=0)
    with closing(Team(spec, results, policy)) as team:
        return _Turns(team, results, options, progress, plain).verdict()


@dataclass
class _Turns:
    team: Team
    results: Results
    options: Options
    progress: OnProgress
    plain: Engine
    clock: Stopwatch = field(default_factory=Stopwatch)
    searching: Stopwatch | None = None
    """It runs since the plain search first reported its progress."""
    has_begun: bool = False
    """Whether the moment of the plain search is over."""
    of_plain: dict[str, Decision] = field(default_factory=dict)
    """The results of the plain search that are known before its verdict."""
    work: int = 0
    """The work of the plain search, which is also its position in the race."""
    extra: Budget | None = None
    """The time for the race. It runs since the check is known to fail."""

    def verdict(self) -> Verdict:
        plain, race = self._plain_verdict(), self.team.race
        race.enter(self.work, self.results.failures(plain))
        is_contested = self._is_contested(plain)
        if not self.has_begun and not ((is_contested or plain.cut == "memory") and has_compiler()):
            return plain
        alone = replace(self.results, parts=[plain])
        self.of_plain = {name: Decision(name, p.status, plain.engine) for name, (p, _) in alone.decided.items()}
        cut = self._without_plain(plain.cut) if is_contested or (plain.cut and not alone.has_failed) else plain.cut
        late = f"out of time after {self.clock.seconds:.1f} s"
        reason = late if cut == "time" else plain.reason if cut == plain.cut else cut_text(cut)
        if race.is_doubtful and cut != "interrupted":
            cut, reason = "", doubt_reason(race.names)
        replace(self.results, parts=[*self.results.parts, plain]).require_agreement()
        plain, *parts = (
            race.without_losers(each, self.results.failures(each)) for each in (plain, *self.results.parts)
        )
        verdict = replace(self.results, parts=parts).merged(plain, cut, reason, self.clock.seconds)
        unsure = [UNREPEATABLE] * (self.extra is not None and self.extra.is_late)
        return replace(verdict, notes=(*verdict.notes, *dict.fromkeys(self.team.notes), *unsure))

    def _is_contested(self, plain: Verdict) -> bool:
        """Whether there is a violation, and a member may find another one with less work."""
        is_decided = all(p.status is not Status.UNKNOWN and not p.is_error for p in plain.properties)
        if not self.team.race.names or (
            not plain.census.frontier and is_decided and len(self.results.failures(plain)) == 1
        ):
            return False
        return any(seat.position <= self.team.race.position for seat in self.team.seats)

    # --- the plain search ---------------------------------------------------------------------------

    def _plain_verdict(self) -> Verdict:
        spec, decl, options = self.team.spec, self.results.decl, replace(self.options, count_work=self._count)
        try:
            return check(spec, decl, options, self._pause, engine=replace(self.plain, explore=self._explore))
        except STOPS as stop:
            if not self.results.parts:
                raise
            cut, sizes = cause_of(stop), instantiate(spec, decl).sizes
        return Verdict(spec.name, decl.name, "native", Assurance.INCONCLUSIVE, (), sizes, reason=cut_text(cut), cut=cut)

    def _explore(self, problem: Problem, options: Options, progress: OnProgress) -> Answer:
        """The search for all but liveness, which notes its results as soon as they are known."""
        names = {i: goal.name for i, goal in enumerate(problem.goals) if goal.kind != "probe"}
        names |= {DEADLOCK: "Deadlock"} if problem.deadlock else {}

        def note(subject: int, engine: str, *, found: bool) -> None:
            bad = subject == DEADLOCK or problem.goals[subject].is_violation
            seen, unseen = (Status.VIOLATED, Status.HOLDS) if bad else (Status.REACHED, Status.UNREACHED)
            self.of_plain[names[subject]] = Decision(names[subject], seen if found else unseen, engine)

        def report(now: Progress) -> None:
            self.of_plain.clear()  # a search that starts again with more room has to find them again
            for subject in names.keys() & {problem.subjects[number] for number in now.found}:
                note(subject, "native", found=True)
            self._pause(now)

        answer = self.plain.answer(problem, replace(options, may_optimise=self._may_optimise), report)
        if problem.whole and answer.end is End.COMPLETE and (outside := left_out(problem, options)).end is End.COMPLETE:
            found = {each.subject for each in (*answer.found, *outside.found)}
            for subject in names if ERROR not in found else ():
                note(subject, answer.engine, found=subject in found)
        return answer

    def _count(self, work: int) -> None:
        self.work = max(self.work, work)

    def _may_optimise(self, now: Progress) -> bool:
        is_alone = all(seat.has_given_up or seat.member.is_reserve for seat in self.team.seats)
        return is_alone or self.team.policy.may_optimise(self.clock.processor_seconds, now)

    def _pause(self, now: Progress) -> None:
        """Give the members the time that is due to them. Raises Stopped if the plain search is no longer needed."""
        if now.is_brief and not self.has_begun:
            self._report(now)
            return
        searching = self.searching = self.searching or Stopwatch()
        if not self.has_begun:
            alone = min(searching.seconds, searching.processor_seconds)
            self.has_begun = alone >= self.team.policy.moment and has_compiler()
        self._report(now)
        if not self.has_begun:
            return
        share = self.team.policy.most if self.team.is_confirming else self.team.policy.share(now)
        due = (searching.seconds - self.team.seconds) * share
        while not self._is_over():
            ready, race, seconds = self.team.ready(self._open()), self.team.race, self.team.policy.turn
            if not race.names:
                seconds = min(seconds, due - self.team.seconds)
            elif self.work > race.position or (not ready and race.position == inf):
                break
            elif ready and self.work <= ready[0].position:
                return
            if not ready or seconds <= 0 or self.options.budget.is_late:
                return
            self.team.give_turn(ready[0], self._open(), seconds)
            self._report(now)
        raise Stopped("time")

    # --- the members alone --------------------------------------------------------------------------

    def _without_plain(self, cut: Cut) -> Cut:
        """Let the members go on after the plain search. The result is why the work has ended."""
        self.has_begun = True
        try:
            if cut != "interrupted":
                self._go_on()
                cut = "time" if self.options.budget.is_late else cut
        except STOPS as stop:
            cut = cause_of(stop)
        if not self._is_over():
            with suppress(*STOPS):
                self.team.collect()
        return cut

    def _go_on(self) -> None:
        self.team.memory_is_free()
        while not self._is_over() and not self.options.budget.is_late and (ready := self.team.ready(self._open())):
            has_end = self.team.race.names or any(seat.member.is_exhaustive for seat in ready)
            if not has_end and 2 * ready[0].seconds >= self.clock.seconds:
                return
            self.team.give_turn(ready[0], self._open(), self.team.policy.turn)
            shown = min(ready, key=self.team.seats.index)
            now = shown.pulse.progress or Progress(0, 0, 0, 0, 0.0)
            self._report(replace(now, stage=f"engine {shown.member.name}"))

    # --- the state of the properties ----------------------------------------------------------------

    def _decisions(self) -> dict[str, Decision]:
        decided = self.results.decided.items()
        return {name: Decision(name, result.status, part.engine) for name, (result, part) in decided} | self.of_plain

    def _open(self) -> tuple[str, ...]:
        decided = self._decisions()
        return tuple(p.name for p in self.results.wanted if p.name not in decided)

    def _is_over(self) -> bool:
        """Whether no engine is needed any more. A race also ends when no engine is left in it."""
        if not (self.team.race.names or self.results.has_failed):
            return self.results.is_conclusive and not self._open()
        self.extra = self.extra or self.options.budget.extra(self.clock.seconds)
        return self.extra.is_late or (not self.team.race.names and self.results.excludes_errors and not self._open())

    def _report(self, now: Progress) -> None:
        if self.progress is None or self._is_over():
            return
        if self.team.race.has_violation:
            now = replace(now, seconds=self.clock.seconds, stage="found a violation, looking for an earlier one")
        elif self.has_begun:
            now = replace(now, seconds=self.clock.seconds, decided=(*self._decisions().values(),), open=self._open())
        self.progress(now)
