"""Finds the lemmas that the proof of a spec lacks. The prover says what fails, and the search adds what is missing.

Both take turns until the prover accepts the amended text. Only its verdict is reported.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import closing
from dataclasses import replace
from functools import cache

from quorate.explore.engine import Unavailable
from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.results import Repair, RepairOptions, RepairProgress, Stage
from quorate.infer.search.goals import Goals, InductionGoal
from quorate.infer.search.strengthening import Attempt, Strengthening
from quorate.infer.text.amendment import Amendment, Premises, amended
from quorate.infer.text.formulas import clause_text
from quorate.infer.violations import RunFinder
from quorate.language import ir
from quorate.prove.logic.symbols import instance_sorts
from quorate.prove.obligations import Obligation, ProofPlan
from quorate.prove.prove import growing, planned, prove
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.finite_scope import scope
from quorate.prove.solver.grounding import FiniteScope
from quorate.source import Diagnostic, SpecError
from quorate.support.cache_directory import directory
from quorate.verdict import Assurance, Cut, ObligationResult, PropertyResult, Status, Verdict

_ATTEMPTS = (Attempt(0, 60, 4), Attempt(1, 150, 8), Attempt(1, 400, 16), Attempt(2, 600, 32))
_STATES = (20_000, 1_000_000)  # searched for a run: before the search for lemmas, and after its first failed attempt
_ROUNDS = 12  # of the prover
_BRIEF = 3.0  # seconds of work for an obligation, while a better lemma may still make it easy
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
    """A run violates a property that is not a lemma."""

    def __init__(self, verdict: Verdict) -> None:
        self.verdict = verdict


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

    def proof(self, spec: ir.Spec, timeout: float, portfolio: bool = True, explained: bool = False) -> Verdict:
        """The verdict of the prover. Its counterexamples are only shrunk and classified if they are `explained`."""
        options = self.options.proof
        options = options if explained else replace(options, explore=0.0, budget=Budget(shrink=0.0, explore=0.0))
        left = None if self.options.total is None else max(0.0, self.end - time.monotonic())
        options = replace(
            options, timeout=min(timeout, options.timeout), portfolio=portfolio, total=left, failures=None
        )
        found = prove(spec, options, lambda _: self.progress(self.now), self.hints)
        if found.cut:
            raise KeyboardInterrupt if found.cut == "interrupted" else _OutOfTime
        return found

    def give_up_false(self, verdict: Verdict | None) -> None:
        """Raises _Wrong if the verdict shows that the protocol is wrong, and _Restart if only lemmas are false."""
        lemmas = {p.name for p in self.spec.properties if p.kind == "lemma"}
        violations = [p for p in verdict.violations if p.kind != "lemma" or p.name in lemmas] if verdict else []
        if verdict is None or not violations:
            return
        self.false |= {p.name: p for p in violations if p.kind == "lemma"}
        if any(p.kind != "lemma" for p in violations):
            raise _Wrong(verdict)
        raise _Restart

    def explore(self, failing: Iterable[ObligationResult], states: int) -> None:
        self.enter("exploring")
        self.give_up_false(self.runs.violation({o.property for o in failing}, self.false, states))

    # --- the search

    def run(self) -> None:
        while True:
            try:
                return self.strengthen()
            except _Restart:
                continue

    def amendment(self, clauses: Sequence[Conjecture] = (), proofs: Sequence[Premises] = ()) -> Amendment | None:
        if not (clauses or proofs or self.dropped or self.false):
            return None
        return amended(self.spec, [clause.formula for clause in clauses], [*self.dropped, *proofs], list(self.false))

    def attempt_proof(self, amendment: Amendment | None, timeout: float, portfolio: bool = True) -> Verdict:
        """The verdict about the spec with an amendment. It becomes the result if it has nothing unproved to offer."""
        verdict = self.proof(amendment.spec if amendment else self.spec, timeout, portfolio)
        holding = {p.name for p in verdict.properties if p.status is Status.HOLDS}
        is_safe = not [o for o in _failing(verdict) if not _is_liveness(self.spec, o)]
        if amendment is None or (portfolio and is_safe and holding.issuperset(amendment.names)):
            self.result = Repair(verdict, amendment)
        self.give_up_false(verdict)
        return verdict

    def strengthen(self) -> None:
        """Search until the result is proved, or nothing is left to try."""
        self.enter("checking")
        base = self.amendment()
        verdict = self.attempt_proof(base, _BRIEF, portfolio=False)
        if not _refuted(verdict):
            verdict = self.attempt_proof(base, _BRIEF)
        if _refuted(verdict):
            self.explore(_failing(verdict), _STATES[0])
            plan = planned(base.spec if base else self.spec)
            with closing(Strengthening(Goals(plan), self.source, self.options.proof.profile, lambda _: None)) as search:
                search.working = lambda goal: self.working(search, goal)
                for each in (2, 3):
                    search.add_scope(scope(plan, each))
                self.rounds(search, verdict)
        elif _failing(verdict) and base is not None:
            self.attempt_proof(base, math.inf)
        if not self.result.proved and self.result.amendment is None:
            self.enter("proving")
            self.result = Repair(self.proof(self.spec, math.inf, explained=True))
            new = [p for p in self.result.verdict.violations if p.name not in self.false]
            self.give_up_false(self.result.verdict if new else None)

    def working(self, search: Strengthening, goal: InductionGoal) -> None:
        self.known = search.needed() or self.known
        self.now = RepairProgress("searching", search.counterexamples, len(self.known), goal.name)
        self.tick()

    def rounds(self, search: Strengthening, verdict: Verdict) -> None:
        plan = search.goals.plan
        false = (
            [p for p in growing(self.spec).properties if p.name in self.false and len(p.clauses) > 1]
            if self.false
            else []
        )
        rest = [Conjecture(f"{p.name}.{i}", clause, _KNOWN) for p in false for i, clause in enumerate(p.clauses)]
        search.offer(clause for clause in (*self.known, *rest) if self.source().survives(clause))
        previous = None
        for _ in range(_ROUNDS):
            refuted = _refuted(verdict)
            safety = [o for o in refuted if not _is_liveness(self.spec, o)]
            labels = {(o.kind, o.property, o.action) for o in safety or refuted}
            search.require(o for o in plan.obligations if (o.kind, o.about, o.action) in labels and not o.decided)
            if not self.closed(search, verdict):
                return
            clauses, proofs = _additions(search)
            if (clauses, proofs) == previous:  # the counterexamples need other sizes
                for o in refuted:
                    search.add_scope(_scope_of(plan, o))
                if not self.closed(search, verdict):
                    return
                clauses, proofs = _additions(search)
                if (clauses, proofs) == previous:
                    self.stuck = _failing(verdict)[0].name
                    return
            previous = clauses, proofs
            self.enter("proving")
            amendment = self.amendment(clauses, proofs)
            verdict = self.attempt_proof(amendment, _BRIEF)
            if _failing(verdict) and not _refuted(verdict):
                verdict = self.attempt_proof(amendment, math.inf)
            if not _failing(verdict):
                return

    def closed(self, search: Strengthening, verdict: Verdict) -> bool:
        """Whether the search makes its obligations true in its scopes."""
        for limits in _ATTEMPTS:
            if (goal := search.attempt(limits)) is None:
                search.reduce()
                return True
            self.stuck = goal.name
            if limits is _ATTEMPTS[0]:
                self.explore(_failing(verdict), _STATES[1])
            if goal.initial:
                break
        return False


def _failing(verdict: Verdict) -> list[ObligationResult]:
    return [o for o in verdict.obligations if o.status is not Status.HOLDS and o.kind != "refused"]


def _refuted(verdict: Verdict) -> list[ObligationResult]:
    return [o for o in verdict.obligations if o.status is Status.VIOLATED]


def _is_liveness(spec: ir.Spec, o: ObligationResult) -> bool:
    return any(p.name == o.property for p in spec.liveness)


def _additions(search: Strengthening) -> tuple[list[Conjecture], list[Premises]]:
    """The needed clauses, and the premises to add to each `proof`."""
    clauses = search.needed()
    lines: dict[tuple[str, str], set[str | int]] = {}
    for goal in search.roots:
        if isinstance(o := goal.origin, Obligation) and o.named:
            names = (p if isinstance(p, str) else clauses.index(p) for p in search.support(goal))
            lines.setdefault((o.about, o.action), set()).update(names)
    return clauses, [Premises(name, tuple(sorted(names, key=str)), by) for (name, by), names in lines.items() if names]


def _scope_of(plan: ProofPlan, o: ObligationResult) -> FiniteScope:
    """The scope in which the prover has refuted an obligation."""
    sizes = dict(o.failure.sizes if o.failure else ())
    own = {sort: int(sizes[sort.name]) for sort in instance_sorts(plan.spec) if sort.name in sizes}
    two = scope(plan, 2)
    found = scope(plan, 2 + max((size - two.sizes[sort] for sort, size in own.items()), default=0))
    return replace(found, sizes={**found.sizes, **own})
