"""Finds the lemmas that the proof of a spec lacks. The prover says what fails, and the search adds what is missing.

Both take turns until the prover accepts the amended text. Only its verdict is reported.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from enum import Enum, auto
from functools import cache, partial

from quorate.explore.engine import Unavailable
from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.results import Repair, RepairOptions, RepairProgress, Stage
from quorate.infer.search.goals import Goals, InductionGoal
from quorate.infer.search.remedies import Additions, Remedies, first_scopes
from quorate.infer.search.strengthening import Attempt, Strengthening
from quorate.infer.text.amendment import Amendment, Premises, amended
from quorate.infer.text.formulas import clause_text
from quorate.infer.violations import RunFinder
from quorate.language import ir
from quorate.prove.prove import growing, planned, prove
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import Diagnostic, SpecError
from quorate.support.cache_directory import directory
from quorate.verdict import Assurance, Cut, ObligationResult, PropertyResult, Status, Verdict

_ATTEMPTS = (Attempt(0, 60, 7), Attempt(1, 150, 12), Attempt(1, 400, 20), Attempt(2, 600, 32))
_STATES = (20_000, 1_000_000)  # searched for a run: before the search for lemmas, and after its first failed attempt
_ROUNDS = 30  # of the prover
_DETOURS = 5  # the rounds in which an undecided obligation makes the search look for other lemmas
_BRIEF = 1.5  # seconds of work for an obligation, while a better lemma may still make it easy
_KNOWN = 1.0  # the price of a clause that an earlier search needed, or that a false lemma has beside the false one


def repair(
    spec: ir.Spec, options: RepairOptions, progress: Callable[[RepairProgress], None] = lambda _: None
) -> Repair:
    """Prove a spec as its file declares it, with the lemmas that it has and those that a search finds.

    An interrupt ends the search like its time limit. Raises SpecError like `prove`.
    """
    session = _Session(spec, options, progress)
    cut: Cut = ""
    try:
        session.run()
    except _Wrong as wrong:
        session.result = Repair(wrong.verdict)
    except _OutOfTime:
        cut = "time"
    except KeyboardInterrupt:
        cut = "interrupted"
    return session.outcome(cut)


class _OutOfTime(Exception):
    """The time limit of the search is exceeded."""


class _Wrong(Exception):
    """A run violates a property that is not a lemma, or a lemma of a spec that has no other properties."""

    def __init__(self, verdict: Verdict) -> None:
        self.verdict = verdict


class _Stuck(Exception):
    """All attempts have failed."""


class _Effort(Enum):
    """Of the prover: without its portfolio, with `_BRIEF` for each obligation, or as the options say."""

    QUICK = auto()
    BRIEF = auto()
    FULL = auto()


class _Restart(Exception):
    """A lemma or a `proof` of the spec was given up, so the obligations have changed."""


class _Session:
    def __init__(self, spec: ir.Spec, options: RepairOptions, progress: Callable[[RepairProgress], None]) -> None:
        self.spec, self.options, self.progress = spec, options, progress
        self.start = time.monotonic()
        self.end = math.inf if options.total is None else self.start + options.total
        self.hints = HintCache(directory() if options.proof.cache else None)
        self.runs = RunFinder(spec, self.tick)
        self.source = cache(self._source)
        self.now = RepairProgress("checking")
        self.false: dict[str, PropertyResult] = {}
        self.dropped: list[Premises] = []
        self.known = [Conjecture(clause_text(spec, formula), formula, _KNOWN) for formula in options.known]
        self.stuck = ""
        self.result = Repair(Verdict(spec.name, "every size", "prover", Assurance.INCONCLUSIVE, ()))
        """The best result so far."""

    def outcome(self, cut: Cut) -> Repair:
        found, is_open = self.result, not (self.result.proved or self.result.verdict.violations)
        return replace(
            found,
            false=tuple(self.false.values()),
            unproved=tuple(clause.formula for clause in self.known) if is_open and not found.amendment else (),
            stuck=self.stuck if is_open else "",
            cut=cut if is_open else "",
            counterexamples=self.now.counterexamples,
            seconds=time.monotonic() - self.start,
        )

    def tick(self) -> None:
        self.progress(self.now)
        if time.monotonic() >= self.end:
            raise _OutOfTime

    def enter(self, stage: Stage) -> None:
        self.now = replace(self.now, stage=stage, subject="")
        self.tick()

    def _source(self) -> ClauseSource:
        self.enter("exploring")
        try:
            return ClauseSource(growing(self.spec), self.options.proof.seed, lambda _: self.tick())
        except Unavailable as reason:
            message = f"the search for lemmas needs compiled code: {reason}"
            raise SpecError(
                [Diagnostic("Q0714", message, hint="`quorate prove` without `--repair` needs none")]
            ) from None

    # --- the prover and the explorer

    def proof(self, spec: ir.Spec, options: ProofOptions) -> Verdict:
        left = None if self.options.total is None else max(0.0, self.end - time.monotonic())
        found = prove(spec, replace(options, total=left), lambda _: self.progress(self.now), self.hints)
        if found.cut:
            raise KeyboardInterrupt if found.cut == "interrupted" else _OutOfTime
        return found

    def failing(self, amendment: Amendment | None, effort: _Effort) -> list[ObligationResult]:
        """The obligations to work on next: those of safety first. A verdict without such becomes the result."""
        options = replace(self.options.proof, explore=0.0, budget=Budget(shrink=0.0, explore=0.0), failures=None)
        timeout = options.timeout if effort is _Effort.FULL else min(options.timeout, _BRIEF)
        options = replace(options, timeout=timeout, portfolio=effort is not _Effort.QUICK)
        verdict = self.proof(amendment.spec if amendment else self.spec, options)
        self.give_up_false(verdict)
        failing = [o for o in verdict.obligations if o.status is not Status.HOLDS and o.kind != "refused"]
        safety = [o for o in failing if all(p.name != o.property for p in self.spec.liveness)]
        if not safety and verdict.assurance is not Assurance.PROVED and not options.portfolio:
            return self.failing(amendment, _Effort.BRIEF)  # its properties are not tested yet
        holding = {p.name for p in verdict.properties if p.status is Status.HOLDS}
        if amendment is None or (not safety and holding.issuperset(amendment.names)):
            self.result = Repair(verdict, amendment)
        return safety or failing

    def give_up_false(self, verdict: Verdict | None) -> None:
        """Raises _Wrong if the verdict shows that the protocol is wrong, and _Restart if only lemmas are false."""
        if verdict is None:
            return
        lemmas = {p.name for p in self.spec.properties if p.kind == "lemma"} - self.false.keys()
        false = {p.name: p for p in verdict.violations if p.name in lemmas}
        self.false |= false
        has_purpose = any(p.kind in ("invariant", "step", "liveness") for p in self.spec.claims)
        if any(p.kind != "lemma" or not has_purpose for p in verdict.violations):
            raise _Wrong(verdict)
        if false:
            raise _Restart

    def explore(self, failing: Sequence[ObligationResult], states: int) -> None:
        self.enter("exploring")
        self.give_up_false(self.runs.violation({o.property for o in failing}, self.false, states))

    # --- the search

    def run(self) -> None:
        while True:
            with suppress(_Restart):
                self.strengthen()
                if not self.result.proved and self.result.amendment is None:
                    self.enter("proving")  # for counterexamples that are small and classified
                    timeout = min(self.options.proof.timeout, _BRIEF)
                    self.result = Repair(self.proof(self.spec, replace(self.options.proof, timeout=timeout)))
                    self.give_up_false(self.result.verdict)
                return

    def amendment(self, additions: Additions) -> Amendment | None:
        if additions == Additions() and not self.dropped and not self.false:
            return None
        clauses = [clause.formula for clause in additions.clauses]
        return amended(self.spec, clauses, [*self.dropped, *additions.proofs], list(self.false))

    def strengthen(self) -> None:
        """Search until the prover has nothing to object, or nothing is left to try."""
        self.enter("checking")
        base = self.amendment(Additions())
        if not (failing := self.failing(base, _Effort.QUICK)):
            return
        self.explore(failing, _STATES[0])
        plan = planned(base.spec if base else self.spec)
        profile = self.options.proof.profile
        search: Strengthening = Strengthening(
            Goals(plan), self.source, profile, lambda goal: self.working(search, goal)
        )
        with closing(search):
            for each in first_scopes(plan):
                search.add_scope(each)
            search.offer(clause for clause in (*self.known, *self.rest_of_false()) if self.source().survives(clause))
            self.rounds(Remedies(search), base, failing)

    def rest_of_false(self) -> Iterator[Conjecture]:
        """The clauses of false lemmas, some of which may be true."""
        for p in growing(self.spec).properties if self.false else ():
            if p.name in self.false and len(p.clauses) > 1:
                yield from (Conjecture(f"{p.name}.{i}", clause, _KNOWN) for i, clause in enumerate(p.clauses))

    def working(self, search: Strengthening, goal: InductionGoal) -> None:
        self.known = search.needed() or self.known
        stage: Stage = "reducing" if self.now.stage == "reducing" else "searching"
        self.now = RepairProgress(stage, search.counterexamples, len(self.known), goal.name)
        self.tick()

    def rounds(self, remedies: Remedies, amendment: Amendment | None, failing: list[ObligationResult]) -> None:
        """The first remedy that changes the amendment is taken. If none is left, the prover gets its full time."""
        effort = _Effort.QUICK
        undecided: list[tuple[int, Amendment | None]] = []
        with suppress(_Stuck):
            for _ in range(_ROUNDS):
                self.stuck, before = failing[0].name, remedies.additions()
                steps: list[Callable[[Sequence[ObligationResult]], None]] = [remedies.require, remedies.enlarge]
                if effort is _Effort.BRIEF and all(o.status is Status.UNKNOWN for o in failing):
                    undecided.append((len(failing), amendment))
                    steps.append(remedies.narrow)
                    if amendment is not None and len(undecided) <= _DETOURS:
                        steps.append(partial(remedies.avoid, names=amendment.names))
                for remedy in steps:
                    remedy(failing)
                    self.close(remedies.search, failing, _ATTEMPTS[:1] if undecided else _ATTEMPTS)
                    if (after := remedies.additions()) != before:
                        amendment = self.amendment(after)
                        break
                else:
                    if effort is _Effort.BRIEF:
                        break
                self.enter("proving")
                effort = _Effort.BRIEF
                if not (failing := self.failing(amendment, effort)):
                    return
        if undecided:
            self.enter("proving")
            self.failing(min(reversed(undecided), key=lambda each: each[0])[1], _Effort.FULL)

    def close(self, search: Strengthening, failing: Sequence[ObligationResult], attempts: Sequence[Attempt]) -> None:
        """Make the obligations of the search true in its scopes. Raises _Stuck."""
        if search.is_closed:
            return
        for number, limits in enumerate(attempts):
            if (o := search.attempt(limits)) is None:
                self.enter("reducing")
                search.reduce()
                return self.enter("searching")
            self.stuck = o.name
            if number == 0:
                self.explore(failing, _STATES[1])
            elif o.kind == "derived" and o.place.source.name == self.spec.source.name:
                self.dropped.append(Premises(o.about, ()))  # it may be inductive
                raise _Restart
        raise _Stuck
