"""Adds the obligations for liveness properties to the plan of a proof."""

from __future__ import annotations

from contextlib import closing
from dataclasses import replace

from quorate.language.analyses.endless import endless_orders
from quorate.prove.liveness.claim import claims
from quorate.prove.liveness.conditions import obstacle
from quorate.prove.liveness.models import assumed_end, for_assumptions, needs_an_end
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.liveness.orders import without_ends
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.refusals import translating
from quorate.prove.solver.process.worker_pool import SolverProcess


def with_liveness(plan: ProofPlan) -> ProofPlan:
    """The plan with the obligations of all liveness properties that can be proved.

    Then no obligation may use that an endless order has a last element, also none of an invariant.

    Raises SpecError (Q0902) if one of them contains an unsupported construct.
    """
    known = claims(plan.spec)
    usable = [known[p.name] for p in plan.spec.liveness if p.name not in plan.refused and not obstacle(plan, p, known)]
    if not usable:
        return plan
    plan = without_ends(plan, endless_orders(plan.spec))
    found: list[Obligation] = []
    assumed, ends, never_start = [], {}, set()
    with closing(SolverProcess()) as child:
        for claim in usable:
            with translating(claim.liveness):
                proof = RankingObligations(plan, claim, known)
                facts = proof.assumed(proof.here)
                plan = for_assumptions(plan, facts)
                if end := assumed_end(plan, facts, child):
                    ends[claim.liveness.name] = end
                if end != "certainly":
                    found += proof.all()
                    assumed += [(claim.liveness.name, facts)] if facts else []
                    if needs_an_end(plan, proof.premise(), child):
                        never_start.add(claim.liveness.name)
    plan = replace(plan, never_start=frozenset(never_start))
    return replace(plan, obligations=(*plan.obligations, *found), assumed=tuple(assumed), ends=ends)
