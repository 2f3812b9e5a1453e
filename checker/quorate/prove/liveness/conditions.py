"""Liveness properties that cannot be proved, with the reason: conditions that are checked before any obligation."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.language import ir
from quorate.language.analyses.endless import unbounded_orders
from quorate.language.analyses.finiteness import Finiteness
from quorate.prove.liveness.claim import Claim
from quorate.prove.liveness.orders import missing_maxima, missing_sizes, unknown_counts
from quorate.prove.liveness.unsupported import unsupported
from quorate.prove.planning.obligations import ProofPlan


def obstacle(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> str:
    """The reason why the property cannot be proved, as a sentence without a full stop; empty if there is none."""
    return unsupported(plan.spec, property_) or next(_obstacles(plan, property_, known), "")


def _obstacles(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> Iterator[str]:
    claim = known.get(property_.name)
    if claim is None:
        yield "it has no `proof` with `decreases`"
        return
    finiteness = Finiteness(plan.spec, unbounded_orders(plan.spec))
    yield from _infinite_sets(finiteness, claim.ranking)
    yield from missing_maxima(finiteness, property_, claim.ranking)
    yield from missing_sizes(finiteness, property_, claim.ranking)
    yield from unknown_counts(plan, finiteness.unbounded_names)
    if claim.ranking.strong is not None:
        yield from _source(claim, claim.ranking.strong, known)


def _infinite_sets(finiteness: Finiteness, ranking: ir.Ranking) -> Iterator[str]:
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


def _source(claim: Claim, strong: ir.StrongStep, known: Mapping[str, Claim]) -> Iterator[str]:
    """The reasons why the other property does not show that the strongly fair step is enabled again and again."""
    source = known.get(strong.source)
    if source is None:
        yield f"`{strong.source}`, which it uses, has no `proof` with `decreases`"
    elif source.clause.premise is None:
        yield f"`{strong.source}` states `eventually`, which is true once; `by strong` needs `leads to`"
    elif missing := [name for name in source.liveness.excluded if name not in claim.liveness.excluded]:
        yield f"`{strong.source}` has the line `assuming no {missing[0]}`, which is missing here"
    if strong.action in claim.liveness.excluded:
        yield f"the line `assuming no {strong.action}` excludes the step that `by strong` uses"
