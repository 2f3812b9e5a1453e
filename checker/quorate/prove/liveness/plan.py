"""Adds the obligations for liveness properties to the plan of a proof."""

from __future__ import annotations

from dataclasses import replace

from quorate.prove.liveness.claim import claims
from quorate.prove.liveness.conditions import obstacle
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.obligations import Obligation, ProofPlan
from quorate.prove.refusals import translating


def with_liveness(plan: ProofPlan) -> ProofPlan:
    """The plan with the obligations of all liveness properties that can be proved.

    Raises SpecError (Q0902) if one of them contains an unsupported construct.
    """
    known = claims(plan.spec)
    usable = [known[p.name] for p in plan.spec.liveness if p.name not in plan.refused and not obstacle(plan, p, known)]
    found: list[Obligation] = []
    assumed = []
    for claim in usable:
        with translating(claim.liveness):
            proof = RankingObligations(plan, claim, known)
            found += proof.all()
            assumed.append((claim.liveness.name, proof.assumed(proof.here)))
    return replace(plan, obligations=(*plan.obligations, *found), assumed=tuple((n, f) for n, f in assumed if f))
