"""The results for liveness properties, and the assumptions that their proofs make."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.interpret.spans import span_place as place_of
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.traverse import walk_parts
from quorate.prove.kernel import AcceptedProof, MissingWitness
from quorate.prove.liveness.choices import has_partial_outcome
from quorate.prove.liveness.claim import LivenessClaim, liveness_claims
from quorate.prove.liveness.conditions import find_proof_obstacle
from quorate.prove.liveness.order_ends import OrderEndAnalysis
from quorate.prove.liveness.orders import finite_only_properties
from quorate.prove.liveness.unsupported import unsupported_reason
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.results import DischargeResult
from quorate.search.liveness.assumptions import assumption_notes, fair_actions
from quorate.verdict import PropertyResult, Status
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.notes import gap_note

_KINDS_NEEDING_ENABLED_STEP = ("helpful", "stays", "strong")


def liveness_results(
    plan: ProofPlan, results: Sequence[DischargeResult], accepted: AcceptedProof
) -> Iterator[PropertyResult]:
    """The result of each liveness property."""
    proved = accepted.proved
    for p in plan.spec.liveness:
        status = Status.HOLDS if p.name in proved else Status.UNKNOWN
        message = "" if p.name in proved else _explain_unproved(plan, p, results)
        if root := accepted.finite_only.get(p.name):
            message = f"it depends on {root}, {finite_only_properties(plan.spec)[root]}"
        if is_vacuous := accepted.missing_witnesses.get(p.name) in (MissingWitness.RUN, MissingWitness.FAIR_RUN):
            message = _vacuity_message(plan.spec, p, accepted.missing_witnesses[p.name])
        code = UNSUPPORTED if unsupported_reason(plan.spec, p) else ""
        yield PropertyResult(p.name, p.kind, status, place_of(p.span), message=message, code=code, vacuous=is_vacuous)


def _vacuity_message(spec: ir.Spec, p: ir.Liveness, missing_witness: MissingWitness) -> str:
    if missing_witness is MissingWitness.FAIR_RUN:
        return "it may be vacuous: no fair run satisfies its assumptions in the instances tried"
    has_premise = any(c.binders or c.initially or not isinstance(c.premise, ir.Const | None) for c in p.clauses)
    premise = "its premise" if len(p.clauses) == 1 else "the premise of one of its clauses"
    parts = [premise] * has_premise + ["`assuming`"] * bool(p.assumed) or ["the assumptions"]
    missing = f"it may be vacuous: no run was found that satisfies {' and '.join(parts)}"
    if orders := " or ".join(sorted(OrderEndAnalysis(spec).spared_orders)):
        return f"{missing}, unless {orders} has an end; bound only the elements that runs use"
    return f"{missing}; declare a small instance that has such a run"


def _explain_unproved(plan: ProofPlan, p: ir.Liveness, results: Sequence[DischargeResult]) -> str:
    """The reason why a property is not proved."""
    if reason := find_proof_obstacle(plan, p):
        return reason
    failed = next((r for r in results if r.obligation.about == p.name and r.status != "proved"), None)
    if failed is None:
        return "its own obligations are proved, but it depends on others that are not proved"
    what = "was not decided" if failed.status == "unknown" else "has a counterexample"
    conditions = (each for action in fair_actions(plan.spec, p) for each in action.fairness_conditions)
    if failed.obligation.kind == "helpful" and any(has_partial_outcome(plan.spec, each) for each in conditions):
        what += ", but proofs do not use a `fair any` whose condition with `old` may be undefined"
    if failed.obligation.kind in _KINDS_NEEDING_ENABLED_STEP:
        what += "".join(sorted({f"; {_describe_retries(network)}" for network in plan.spec.networks if network.fair}))
    for order, span in (
        OrderEndAnalysis(plan.spec).observed_orders.items()
        if failed.obligation.kind in _KINDS_NEEDING_ENABLED_STEP
        else ()
    ):
        what += f"; the proof must hold if {order} has an end, since line {span.line} can observe that"
    return f"the obligation `{failed.obligation.name.removeprefix(f'{p.name}: ')}` {what}"


def _describe_retries(network: ir.Network) -> str:
    """What a proof can use of these fair-lossy links."""
    if network.kind == "fifo":
        return "proofs do not use retries on `fair lossy, fifo` links"
    if network.by_kind:
        return "messages that keep changing help only if each one that the handler accepts does, also an old one"
    return "on fair-lossy links, a handler helps only while one fair step keeps causing the same message"


def liveness_notes(plan: ProofPlan, found: Iterable[PropertyResult]) -> Iterator[str]:
    """The assumptions of the proofs: fair steps, unbounded orders, and finitely many elements."""
    names = {p.name for p in found if p.status is Status.HOLDS}
    proved = [claim for claim in liveness_claims(plan.spec).values() if claim.liveness.name in names]
    yield from assumption_notes(
        plan.spec, [(p, _usable_fair_actions(plan, p)) for p in plan.spec.liveness if p.name in names]
    )
    ends = OrderEndAnalysis(plan.spec)
    if proved and (orders := " and ".join(sorted(ends.unbounded - ends.observed_orders.keys()))):
        yield gap_note(f"liveness is proved for {orders} without an end")
    for order, span in ends.observed_orders.items() if proved else ():
        why = f"line {span.line} can observe its end"
        yield gap_note(f"liveness is proved for any finite number of elements of {order}: {why}")
    sorts = {name: None for claim in proved for name in _ranked_sort_names(plan, claim)}
    if sorts:
        yield gap_note(f"liveness is proved for any finite number of elements of {', '.join(sorts)}")


def _usable_fair_actions(plan: ProofPlan, p: ir.Liveness) -> list[ir.ActionDecl]:
    """The fair steps that the proof can use."""
    strong = [ranking.strong for ranking in plan.spec.rankings if ranking.name == p.name]
    parts = (replace(a, fairness=each) for a in fair_actions(plan.spec, p) for each in a.fairness_conditions)
    return [
        a for a in parts if any(step is None or (step.action == a.qualified and a.is_fair_alone) for step in strong)
    ]


def _ranked_sort_names(plan: ProofPlan, claim: LivenessClaim) -> Iterator[str]:
    """The sorts and orders whose elements form the sets of a ranking. Unbounded orders have a bound instead."""
    finiteness = Finiteness(plan.spec, unbounded_orders(plan.spec))
    ranking = claim.ranking
    for binder in (*(b for each in ranking.sets for b in each.binders), *(hint.least for hint in ranking.least)):
        if not isinstance(binder.domain, ir.SetLiteral):
            for part in walk_parts(finiteness.contained_types(binder.type)):  # a range can mention a size
                if isinstance(part, ty.Sort | ty.Order) and part.name not in finiteness.unbounded_names:
                    yield part.name
