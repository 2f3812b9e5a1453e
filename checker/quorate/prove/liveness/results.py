"""The results for liveness properties, and the assumptions that their proofs make."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from quorate.explore.liveness.assumptions import assumptions, fair_actions
from quorate.interpret.replay import place as place_of
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import endless_orders
from quorate.language.traverse import everything
from quorate.prove.kernel import Accepted
from quorate.prove.liveness.claim import Claim, claims
from quorate.prove.liveness.conditions import obstacle
from quorate.prove.liveness.finiteness import Finiteness
from quorate.prove.liveness.orders import needing_an_end
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.results import Discharged
from quorate.verdict import PropertyResult, Status


def liveness_results(
    plan: ProofPlan, results: Sequence[Discharged], accepted: Accepted, idle: Sequence[str]
) -> Iterator[PropertyResult]:
    """The result of each liveness property. `idle` has those whose assumptions are not true in any small state."""
    known, proved = claims(plan.spec), accepted.proved
    for p in plan.spec.liveness:
        status = Status.HOLDS if p.name in proved else Status.UNKNOWN
        message = "" if p.name in proved else _why(plan, p, known, results)
        if root := accepted.finite_only.get(p.name):
            message = f"it depends on {root}, {needing_an_end(plan.spec)[root]}"
        if p.name in idle:
            message = "no small state satisfies its assumptions and the invariants, so a proof would be vacuous"
        if is_vacuous := p.name in proved and p.name in plan.never_start:
            orders = " or ".join(sorted(endless_orders(plan.spec)))
            message = f"vacuous: its premise is never true unless {orders} has an end"
        yield PropertyResult(p.name, p.kind, status, place_of(p.span), message=message, vacuous=is_vacuous)


def _why(plan: ProofPlan, p: ir.Liveness, known: Mapping[str, Claim], results: Sequence[Discharged]) -> str:
    """The reason why a property is not proved."""
    if reason := obstacle(plan, p, known):
        return reason
    failed = next((r for r in results if r.obligation.about == p.name and r.status != "proved"), None)
    if failed is None:
        return "its own obligations are proved, but it depends on properties that are not proved"
    what = "was not decided" if failed.status == "unknown" else "has a counterexample"
    if failed.obligation.kind == "helpful" and not all(a.is_fair_alone for a in fair_actions(plan.spec, p)):
        what += ", but proofs do not use `fair any`"
    return f"{failed.obligation.name.removeprefix(f'{p.name}: ')}: this {what}"


def liveness_notes(plan: ProofPlan, found: Iterable[PropertyResult]) -> Iterator[str]:
    """The assumptions of the proofs: fair steps, endless orders, and finitely many elements."""
    known = claims(plan.spec)
    proved = [known[p.name] for p in found if p.status is Status.HOLDS]
    yield from assumptions(plan.spec, [(claim.liveness, _used(plan, claim)) for claim in proved])
    if proved and (orders := " and ".join(sorted(endless_orders(plan.spec)))):
        is_open = any(claim.liveness.name in plan.ends for claim in proved)
        doubt = "; it is not known whether the assumptions allow this" if is_open else ""
        yield f"liveness is proved for {orders} without an end{doubt}"
    sorts = {name: None for claim in proved for name in _counted(plan, claim)}
    if sorts:
        yield f"liveness is proved for any finite number of elements of {', '.join(sorts)}"


def _used(plan: ProofPlan, claim: Claim) -> list[ir.ActionDecl]:
    """The fair steps that the proof can use."""
    strong = claim.ranking.strong
    alone = (action for action in fair_actions(plan.spec, claim.liveness) if action.is_fair_alone)
    return [a for a in alone if strong is None or a.qualified == strong.action]


def _counted(plan: ProofPlan, claim: Claim) -> Iterator[str]:
    """The sorts and orders whose elements form the sets of a ranking. Endless orders have a bound instead."""
    finiteness = Finiteness(plan.spec, endless_orders(plan.spec))
    ranking = claim.ranking
    for binder in (*(b for each in ranking.sets for b in each.binders), *(hint.least for hint in ranking.least)):
        if not isinstance(binder.domain, ir.SetLiteral):
            for part in everything(finiteness.parts(binder.type)):  # a range can mention a size
                if isinstance(part, ty.Sort | ty.Order) and part.name not in finiteness.endless:
                    yield part.name
