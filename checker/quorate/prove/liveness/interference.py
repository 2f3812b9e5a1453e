"""Proofs without the fair steps that do not stay helpful.

One helpful step is enough, so a proof may use any subset of the fair steps. Whether a step stays helpful does not
depend on the others. So the best subset has all steps that stay helpful, and one more fair step never breaks a proof.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from quorate.prove.liveness.claim import LivenessClaim, claims_of, liveness_claims
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.results import DischargeResult

Discharge = Callable[[Obligation, bool], DischargeResult]
"""Tries to prove an obligation. If the flag is set, it tries only briefly."""


def drop_unstable_steps(
    plan: ProofPlan, results: Sequence[DischargeResult], discharge: Discharge
) -> tuple[ProofPlan, tuple[DischargeResult, ...]]:
    """The plan and its results without the fair steps that may not stay helpful, as far as the others are enough."""
    for claim in liveness_claims(plan.spec).values():
        own = [r for r in results if _is_about(r.obligation, claim)]
        unstable = [
            *dict.fromkeys(r.obligation.fair_step for r in own if r.status != "proved" and r.obligation.fair_step)
        ]
        helpful = next((r for r in own if r.obligation.kind == "helpful" and r.status == "proved"), None)
        if helpful is not None and unstable:
            smaller, proof = _ignore_steps(plan, claim, helpful, unstable, discharge)
            plan = _with_smaller_claim(plan, smaller, proof.obligation)
            planned = set(plan.obligations)
            results = [proof if r is helpful else r for r in results if r is helpful or r.obligation in planned]
    return plan, tuple(results)


def with_helpers_only(plan: ProofPlan, name: str, helpers: Sequence[Collection[str]]) -> ProofPlan:
    """The plan in which the proof of each clause of a property ignores all fair steps but its `helpers`."""
    for clause, claim in claims_of(plan.spec, name).items():
        others = (a.qualified for a in claim.with_fair_steps(plan.spec).actions if a.qualified not in helpers[clause])
        smaller = replace(claim, ranking=replace(claim.ranking, ignored=tuple(others)))
        goal = RankingObligations(plan, smaller, {}).some_step_is_helpful_formula()
        for helpful in [o for o in plan.obligations if _is_about(o, claim) and o.kind == "helpful"]:
            plan = _with_smaller_claim(plan, smaller, replace(helpful, goal=goal, decided=""))
    return plan


def _is_about(o: Obligation, claim: LivenessClaim) -> bool:
    return (o.about, o.clause) == (claim.liveness.name, claim.ranking.clause)


def _ignore_steps(
    plan: ProofPlan, claim: LivenessClaim, helpful: DischargeResult, unstable: Sequence[str], discharge: Discharge
) -> tuple[LivenessClaim, DischargeResult]:
    """The claim that ignores as many unstable steps as it can, and the proof that one of the others is helpful.

    If it cannot ignore all, the proof fails. Its report then shows only the steps that it needs.
    """
    for steps in (unstable, *([step] for step in unstable if len(unstable) > 1)):
        smaller = replace(claim, ranking=replace(claim.ranking, ignored=(*claim.ranking.ignored, *steps)))
        goal = RankingObligations(plan, smaller, {}).some_step_is_helpful_formula()
        result = discharge(replace(helpful.obligation, goal=goal, decided=""), steps is not unstable)
        if result.status == "proved":
            claim, helpful = smaller, result
            if steps is unstable:
                break
    return claim, helpful


def _with_smaller_claim(plan: ProofPlan, claim: LivenessClaim, helpful: Obligation) -> ProofPlan:
    """The plan with the obligations of a claim that ignores some steps."""
    ranking = claim.ranking
    rankings = (ranking if (r.name, r.clause) == (ranking.name, ranking.clause) else r for r in plan.spec.rankings)
    kept = (o for o in plan.obligations if not (_is_about(o, claim) and o.fair_step in ranking.ignored))
    obligations = (helpful if _is_about(o, claim) and o.kind == "helpful" else o for o in kept)
    return replace(plan, spec=replace(plan.spec, rankings=tuple(rankings)), obligations=tuple(obligations))
