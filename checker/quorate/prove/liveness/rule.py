"""The proof rule for liveness: the obligations that a ranking needs. It reads only the spec, and builds no formula."""

from collections import Counter
from collections.abc import Iterator
from itertools import repeat
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import control_paths_of
from quorate.prove.liveness.claim import LivenessClaim, liveness_claims, needs_bounds
from quorate.prove.planning.transitions import ObligationKind


class RequiredObligation(NamedTuple):
    """An obligation of a liveness property. `path` is the canonical form of its path, or of None for one state."""

    kind: ObligationKind
    path: object = canonical_form(None)


def required_obligations(spec: ir.Spec, claim: LivenessClaim) -> Counter[RequiredObligation]:
    """The least number of obligations of each kind and path that prove a clause without an obstacle.

    The proof also needs that all steps are defined and within their ranges, and a proof of the source of `by strong`.
    """
    found = Counter(map(RequiredObligation, _required_state_kinds(spec, claim)))
    fair_steps = len(claim.with_fair_steps(spec).actions)
    for action in spec.actions:
        kinds = list(_required_step_kinds(spec, claim, action, fair_steps))
        found.update(
            RequiredObligation(kind, path)
            for path in map(canonical_form, control_paths_of(spec, action))
            for kind in kinds
        )
    return found


def _required_state_kinds(spec: ir.Spec, claim: LivenessClaim) -> Iterator[ObligationKind]:
    clause, ranking, total = claim.clause, claim.ranking, Analysis(spec).is_total
    formulas = (clause.initially, clause.premise, clause.goal, *claim.liveness.assumed, ranking.condition)
    groups: list[tuple[ir.Expr | None, ...]] = [tuple(binder.domain for binder in clause.binders)]
    groups += [(formula,) for formula in (*formulas, *(ranking.strong.arguments if ranking.strong else ()))]
    groups += [(hint.order, hint.least.domain) for hint in ranking.least]
    for group in (*groups, *((each.where, *(b.domain for b in each.binders)) for each in ranking.sets)):
        if not all(expr is None or total(expr) for expr in group):
            yield "defined"
    if ranking.condition is not None:
        yield "start"
    sets = (*ranking.sets, *(ir.RankingSet((hint.least,), None, hint.span) for hint in ranking.least))
    for binder in (b for each in sets for b in each.binders if needs_bounds(b, each)):
        if any(isinstance(part, ty.Int | ty.Range) for part in ty.types_in(binder.type, spec)):
            yield from repeat("finite", 2)  # from above and from below
    for _ in ranking.least:
        yield from repeat("order", 2)  # total and transitive
    if ranking.strong is None:
        yield "helpful"
    else:
        yield from repeat("strong", 2)  # the premise of the source is true, and its goal enables the step
        yield from repeat("strong", len(liveness_claims(spec)[ranking.strong.source].liveness.assumed))


def _required_step_kinds(
    spec: ir.Spec, claim: LivenessClaim, action: ir.ActionDecl, fair_steps: int
) -> Iterator[ObligationKind]:
    excluded, strong = claim.liveness.excluded, claim.ranking.strong
    for fairness in action.fairness_conditions:
        if fairness.where and not Analysis(spec).is_total(fairness.where):
            yield "defined"
    if claim.condition is not None:
        yield "pending"
    if action.qualified in excluded:
        return
    if claim.clause.form == "eventually always":
        yield "stable"
    yield from repeat("ranking", len(claim.ranking.sets))
    if strong is None:
        yield from repeat("stays", fair_steps)
    elif strong.action == action.qualified:
        yield "strong"
