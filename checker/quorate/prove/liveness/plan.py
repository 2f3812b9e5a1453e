"""Adds the obligations for liveness properties to the plan of a proof."""

from __future__ import annotations

from dataclasses import replace

from quorate.language.analyses.endless import unbounded_orders
from quorate.prove.liveness.claim import claims
from quorate.prove.liveness.conditions import obstacle
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.liveness.orders import without_ends
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.refusals import translating


def with_liveness(plan: ProofPlan) -> ProofPlan:
    """The plan with the obligations of all liveness properties that can be proved.

    Then no obligation may use that an endless order has a last element, also none of an invariant.

    Raises SpecError (Q0902) if one of them contains an unsupported construct.
    """
    known = claims(plan.spec)
    usable = [known[p.name] for p in plan.spec.liveness if p.name not in plan.refused and not obstacle(plan, p, known)]
    if not usable:
        return plan
    plan = without_ends(plan, unbounded_orders(plan.spec))
    found: list[Obligation] = []
    for claim in usable:
        with translating(claim.liveness):
            found += RankingObligations(plan, claim, known).all()
    return replace(plan, obligations=(*plan.obligations, *found))
