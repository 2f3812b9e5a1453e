"""Adds the obligations for liveness properties to the plan of a proof."""

from dataclasses import replace

from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.prove.liveness.claim import liveness_claims
from quorate.prove.liveness.conditions import find_proof_obstacle
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.liveness.orders import mark_orders_unbounded
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.refusals import attribute_refusal_to


def add_liveness_obligations(plan: ProofPlan) -> ProofPlan:
    """The plan with the obligations of all liveness properties that can be proved.

    Then no obligation may use that an unbounded order has a last element, also none of an invariant.

    Raises SpecError (Q0902) if one of them contains an unsupported construct.
    """
    known = liveness_claims(plan.spec)
    provable = [p for p in plan.spec.liveness if p.name not in plan.refused and not find_proof_obstacle(plan, p)]
    usable = [claim for claim in known.values() if claim.liveness in provable]
    if not usable:
        return plan
    plan = mark_orders_unbounded(plan, unbounded_orders(plan.spec))
    found: list[Obligation] = []
    for claim in usable:
        with attribute_refusal_to(claim.liveness):
            found += RankingObligations(plan, claim, known).generate_all()
    return replace(plan, obligations=(*plan.obligations, *found))
