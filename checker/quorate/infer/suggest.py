"""Suggested lemmas: the first step of a search, which finds clauses from which one failed obligation follows.

A suggestion is true in all explored states, but it is not proved, and it may need lemmas of its own.
"""

from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import replace
from functools import cache

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.search.goals import Goals, InductionGoal
from quorate.infer.search.sizes import ScopeSizes
from quorate.infer.search.strengthening import AttemptLimits, StrengtheningSearch
from quorate.infer.text.formulas import clause_texts
from quorate.language import ir
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import Obligation
from quorate.prove.prove import ProofProgress, build_full_plan
from quorate.search.capabilities import Unavailable
from quorate.source import SpecError
from quorate.support.budget import STOPS, cause_of
from quorate.verdict import InductionFailure, ObligationResult, Verdict
from quorate.verdict.proof import UNPROVED_SUGGESTIONS

_SECONDS = 10.0  # for one obligation
_BRIEF_SECONDS = 8.0  # for the first suggestion, with its sample
type _Progress = Callable[[ProofProgress], None]
_LIMITS = AttemptLimits(effort=0, counterexamples=30, max_failures=0)


def with_suggestions(
    spec: ir.Spec, verdict: Verdict, options: ProofOptions, progress: _Progress = lambda _: None
) -> Verdict:
    """The verdict of a proof, with lemmas for the counterexamples to induction that may be unreachable."""
    return _add_suggestions(
        spec, verdict, {o.name for o in verdict.obligations if _may_need_lemma(o)}, options, progress
    )


def with_first_suggestion(spec: ir.Spec, verdict: Verdict, options: ProofOptions, progress: _Progress) -> Verdict:
    """Like `with_suggestions`, for the one counterexample that a short report shows. A run would explain more."""
    broken = sorted((o for o in verdict.obligations if o.failure), key=lambda o: o.kind in ("defined", "range"))
    if verdict.violations or any(o.failure and (o.failure.spurious or o.failure.missing) for o in broken):
        return verdict
    turn = options.total.sub_budget(_BRIEF_SECONDS)

    def briefly(now: ProofProgress) -> None:
        progress(now)
        if turn.is_late:
            raise _TooLong

    with suppress(_TooLong, SpecError):
        wanted = {o.name for o in broken[:1] if _may_need_lemma(o)}
        return _add_suggestions(spec, verdict, wanted, options, briefly)
    return verdict


def _add_suggestions(
    spec: ir.Spec, verdict: Verdict, wanted: set[str], options: ProofOptions, progress: _Progress
) -> Verdict:
    if not wanted or verdict.cut:
        return verdict
    goals = Goals(build_full_plan(spec, in_transit=verdict.needs_declared_network))
    done = ProofProgress(len(verdict.obligations), len(verdict.obligations))
    source = cache(lambda: ClauseSource(goals.plan.spec, options.seed, lambda _: progress(done)))
    failures = {o.name: o.failure for o in verdict.obligations if o.failure}
    found: dict[str, tuple[str, ...]] = {}
    note = UNPROVED_SUGGESTIONS
    try:
        source()
        for o in (o for o in goals.plan.obligations if o.name in wanted):
            progress(done)
            clauses = _supporting_clauses(goals, o, failures[o.name], source, options)
            found[o.name] = clause_texts(spec, [clause.formula for clause in clauses])
        note = note if any(found.values()) else "no lemma was found to suggest; `quorate infer` tries harder"
    except Unavailable as reason:
        note = f"no lemmas are suggested, because that needs native code: {reason}"
    except STOPS as stop:
        verdict = replace(verdict, cut=cause_of(stop))
    obligations = (
        replace(o, failure=replace(o.failure, suggestions=found.get(o.name, ()))) if o.failure else o
        for o in verdict.obligations
    )
    return replace(verdict, obligations=tuple(obligations), notes=(*verdict.notes, note))


def _may_need_lemma(o: ObligationResult) -> bool:
    is_about_states = o.kind in ("kept", "step", "derived") or (o.kind in ("defined", "range") and bool(o.action))
    return o.failure is not None and not o.failure.reachable and is_about_states


class _StopSearch(Exception):
    """The search has reached the clauses' own obligations, or its time limit."""


class _TooLong(Exception):
    """The time for the first suggestion is over."""


def _supporting_clauses(
    goals: Goals, o: Obligation, failure: InductionFailure, source: Callable[[], ClauseSource], options: ProofOptions
) -> list[Conjecture]:
    """Clauses from which the obligation follows in the first small scope in which it needs any."""
    turn = options.total.sub_budget(_SECONDS)

    def working(goal: InductionGoal) -> None:
        if goal.origin is not o or turn.is_late:
            raise _StopSearch

    with closing(StrengtheningSearch(goals, source, working)) as search:
        search.require([o])
        sizes = ScopeSizes(goals.plan)
        for scope in (*sizes.first_scopes(), sizes.scope_for_failure(failure)):
            search.add_scope(scope)
        with suppress(_StopSearch):
            search.run_attempt(_LIMITS)
        return search.needed_clauses()
