"""The results for liveness properties, and the assumptions that their proofs make."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from quorate.interpret.replay import span_place as place_of
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import unbounded_orders
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.traverse import walk_parts
from quorate.prove.kernel import Accepted, Lack
from quorate.prove.liveness.claim import Claim, claims
from quorate.prove.liveness.conditions import obstacle
from quorate.prove.liveness.ends import Ends
from quorate.prove.liveness.orders import needing_an_end
from quorate.prove.liveness.unsupported import unsupported
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.results import Discharged
from quorate.search.liveness.assumptions import assumptions, fair_actions
from quorate.verdict import PropertyResult, Status
from quorate.verdict.check import UNSUPPORTED

_ENABLING = ("helpful", "stays", "strong")


def liveness_results(plan: ProofPlan, results: Sequence[Discharged], accepted: Accepted) -> Iterator[PropertyResult]:
    """The result of each liveness property."""
    known, proved = claims(plan.spec), accepted.proved
    for p in plan.spec.liveness:
        status = Status.HOLDS if p.name in proved else Status.UNKNOWN
        message = "" if p.name in proved else _why(plan, p, known, results)
        if root := accepted.finite_only.get(p.name):
            message = f"it depends on {root}, {needing_an_end(plan.spec)[root]}"
        if is_vacuous := accepted.lacks.get(p.name) in (Lack.RUN, Lack.FAIR_RUN):
            message = _vacuous(plan.spec, p, accepted.lacks[p.name])
        code = UNSUPPORTED if unsupported(plan.spec, p) else ""
        yield PropertyResult(p.name, p.kind, status, place_of(p.span), message=message, code=code, vacuous=is_vacuous)


def _vacuous(spec: ir.Spec, p: ir.Liveness, lack: Lack) -> str:
    if lack is Lack.FAIR_RUN:
        return "it may be vacuous: no fair run satisfies its assumptions in the instances tried"
    clause = p.clauses[0]
    has_premise = clause.binders or clause.initially or not isinstance(clause.premise, ir.Const | None)
    parts = ["its premise"] * bool(has_premise) + ["`assuming`"] * bool(p.assumed) or ["the assumptions"]
    missing = f"it may be vacuous: no run was found that satisfies {' and '.join(parts)}"
    if orders := " or ".join(sorted(Ends(spec).spared)):
        return f"{missing}, unless {orders} has an end; bound only the elements that runs use"
    return f"{missing}; declare a small instance that has such a run"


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
    for order, span in Ends(plan.spec).observed.items() if failed.obligation.kind in _ENABLING else ():
        what += f"; the proof must hold if {order} has an end, since line {span.line} can observe that"
    return f"the obligation `{failed.obligation.name.removeprefix(f'{p.name}: ')}` {what}"


def liveness_notes(plan: ProofPlan, found: Iterable[PropertyResult]) -> Iterator[str]:
    """The assumptions of the proofs: fair steps, endless orders, and finitely many elements."""
    known = claims(plan.spec)
    proved = [known[p.name] for p in found if p.status is Status.HOLDS]
    yield from assumptions(plan.spec, [(claim.liveness, _used(plan, claim)) for claim in proved])
    ends = Ends(plan.spec)
    if proved and (orders := " and ".join(sorted(ends.endless - ends.observed.keys()))):
        yield f"liveness is proved for {orders} without an end"
    for order, span in ends.observed.items() if proved else ():
        yield f"liveness is proved for any finite number of elements of {order}: line {span.line} can observe its end"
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
    finiteness = Finiteness(plan.spec, unbounded_orders(plan.spec))
    ranking = claim.ranking
    for binder in (*(b for each in ranking.sets for b in each.binders), *(hint.least for hint in ranking.least)):
        if not isinstance(binder.domain, ir.SetLiteral):
            for part in walk_parts(finiteness.contained_types(binder.type)):  # a range can mention a size
                if isinstance(part, ty.Sort | ty.Order) and part.name not in finiteness.unbounded_names:
                    yield part.name
