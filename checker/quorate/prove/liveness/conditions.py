"""Liveness properties that cannot be proved, with the reason: conditions that are checked before any obligation."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.analyses.unbounded_types import ranking_bound_errors
from quorate.language.canonical import canonical_form
from quorate.prove.liveness.claim import LivenessClaim, claims_of
from quorate.prove.liveness.fair_steps import needs_retries
from quorate.prove.liveness.orders import missing_maximum_reasons, order_count_reasons, order_size_reasons
from quorate.prove.liveness.unsupported import unsupported_reason
from quorate.prove.planning.obligations import ProofPlan


def find_proof_obstacle(plan: ProofPlan, property_: ir.Liveness) -> str:
    """The reason why the property cannot be proved, as a sentence without a full stop; empty if there is none."""
    return unsupported_reason(plan.spec, property_) or next(_obstacles(plan, property_), "")


def _obstacles(plan: ProofPlan, property_: ir.Liveness) -> Iterator[str]:
    claims = claims_of(plan.spec, property_.name)
    if not claims:
        yield "it has no `proof` with `decreases`"
    for clause in property_.clauses[len(claims) :]:
        yield f"the clause in line {clause.span.line} has no proof; write one `proof {property_.name}` for each clause"
    for claim in claims.values():
        yield from _claim_obstacles(plan, claim)


def _claim_obstacles(plan: ProofPlan, claim: LivenessClaim) -> Iterator[str]:
    property_ = claim.liveness
    for error in ranking_bound_errors(plan.spec, claim.ranking):
        yield f"in its `proof`, {error.message}; {error.hint}"
    finiteness = Finiteness(plan.spec, unbounded_orders(plan.spec))
    yield from _infinite_set_reasons(finiteness, claim.ranking)
    yield from missing_maximum_reasons(finiteness, property_, claim.ranking)
    yield from order_size_reasons(finiteness, property_, claim.ranking)
    yield from order_count_reasons(plan, finiteness.unbounded_names)
    if claim.ranking.strong is not None:
        yield from _strong_source_obstacles(plan.spec, claim, claim.ranking.strong)


def _infinite_set_reasons(finiteness: Finiteness, ranking: ir.Ranking) -> Iterator[str]:
    """The reasons why a set of the ranking may be infinite. Obligations show that integers have bounds."""
    for each in (*ranking.sets, *(ir.RankingSet((hint.least,), None, hint.span) for hint in ranking.least)):
        for binder in each.binders:
            if not finiteness.can_be_bounded(binder.type):
                yield f"`{binder.name}` has infinitely many possible values, so its set may be infinite"
        for binder in finiteness.unbounded_binders(each.binders, each.where):
            order = finiteness.unbounded_orders_in(binder.type)[0]
            yield (
                f"the set in line {each.span.line} may be infinite, since {order} has no end; bound `{binder.name}` "
                f"from above, and if runs use only finitely many elements of {order}, state this with `assuming`"
            )


def _strong_source_obstacles(spec: ir.Spec, claim: LivenessClaim, strong: ir.StrongStep) -> Iterator[str]:
    """The reasons why the other property does not show that the strongly fair step is enabled again and again."""
    source = claims_of(spec, strong.source).get(0)
    if source is None:
        yield f"`{strong.source}`, which it uses, has no `proof` with `decreases`"
    elif len(source.liveness.clauses) > 1:
        yield f"`{strong.source}` has several clauses; `by strong` needs a property with one"
    elif source.clause.premise is None:
        yield f"`{strong.source}` states `eventually`, which is true once; `by strong` needs `leads to`"
    elif missing := [name for name in source.liveness.excluded if name not in claim.liveness.excluded]:
        yield f"`{strong.source}` has the line `assuming no {missing[0]}`, which is missing here"
    elif _slow_lines(source.liveness) != _slow_lines(claim.liveness):
        yield f"`{strong.source}` must have the same lines with `assuming slow`"
    if any(line.action == strong.action for line in claim.liveness.slow):
        yield f"`by strong` cannot use `{strong.action}`, because it is slow"
    if strong.action in claim.liveness.excluded:
        yield f"the line `assuming no {strong.action}` excludes the step that `by strong` uses"
    if any(action.qualified == strong.action and needs_retries(spec, action) for action in spec.actions):
        yield f"`by strong` cannot use `{strong.action}`, because the proof does not know if its message is in transit"


def _slow_lines(property_: ir.Liveness) -> object:
    return {canonical_form(line) for line in property_.slow}, property_.unawaited
