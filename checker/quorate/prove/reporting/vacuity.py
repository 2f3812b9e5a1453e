"""Vacuity of a proof: whether the axioms, properties and guards are satisfiable together, and an initial state exists.

Contradictory premises would prove everything, so such a spec is reported instead of proved. A proof that is true but
nearly empty gets a message: its assumptions limit the size of a sort, or the image of a refinement never changes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import chain

from quorate.language import types as ty
from quorate.language.ir import build
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.reporting.size_limits import are_refuted, exceeds_scopes, has_sum, size_limits
from quorate.prove.solver.finite_scope import (
    FiniteCheck,
    contradiction,
    counted_scopes,
    further_scopes,
    named_scopes,
    scope,
    without_slots,
)
from quorate.prove.solver.grounding import FiniteScope
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status

_SECONDS = 10.0


@frozen
class Vacuity:
    """The result of checking whether a proof is vacuous.

    `reason`: why a proof would be vacuous, or empty. `idle`: actions that are not enabled in any state tried, and
    liveness properties whose assumptions are not true in any. `size_limit`: how the assumptions limit the sizes, or
    empty. `unchanged`: refinements whose image no step changes in any state tried.
    """

    reason: str = ""
    idle: tuple[str, ...] = ()
    size_limit: str = ""
    unchanged: tuple[str, ...] = ()

    def qualified(self, result: PropertyResult) -> PropertyResult:
        """The result of a property with a message, if it is a proved refinement whose image never changes."""
        if result.status is Status.HOLDS and result.name in self.unchanged:
            return replace(result, message="no step changes its image in any small state")
        return result


def vacuity(plan: ProofPlan, checks: Sequence[FiniteCheck]) -> Vacuity:
    """Search for a finite structure that satisfies the premises."""
    if not _can_start(plan, checks):
        return _impossible(
            checks,
            "no initial state with a few elements of each sort satisfies the axioms and assumptions, "
            "so a proof would be vacuous",
        )
    premises = (*plan.axioms, *plan.ranges, *plan.invariants)
    if not _seems_possible(plan, checks, premises):  # contradictory ones are false in the initial state anyway
        return _impossible(
            checks, "no state with a few elements of each sort satisfies all properties: they are contradictory"
        )
    guards: dict[str, list[tuple[Assumption, ...]]] = {}
    for transition in plan.transitions:
        guards.setdefault(transition.path.action, []).append((*premises, *transition.guards))
    idle = [name for name, ways in guards.items() if not _seems_possible(plan, checks, *ways)]
    for name, facts in plan.assumed:
        known = (*plan.axioms, *plan.ranges, *(f for f in plan.invariants if not exceeds_scopes(plan, f)))
        if not (_possible_anywhere(plan, checks, (*known, *facts)) and _seems_possible(plan, checks, premises + facts)):
            idle.append(name)
    changes = {name: [(*premises, *facts) for facts in ways] for name, ways in image_changes(plan)}
    return Vacuity(
        idle=tuple(idle),
        size_limit=_size_limit(plan, checks),
        unchanged=tuple(name for name, ways in changes.items() if not _seems_possible(plan, checks, *ways)),
    )


def _impossible(checks: Sequence[FiniteCheck], reason: str) -> Vacuity:
    if any(check.too_large for check in checks):
        reason = "the search for a model of the premises exceeds `--solver-limit`, so a proof may be vacuous"
    return Vacuity(reason)


def _can_start(plan: ProofPlan, checks: Sequence[FiniteCheck]) -> bool:
    facts = (*plan.axioms, *plan.initial)
    if not any(has_sum(plan, fact) for fact in facts):
        return _possible_anywhere(plan, checks, facts)
    from quorate.prove.reporting.initial_state import has_initial_state  # most proofs do not need it

    return has_initial_state(plan, chain((check.scope for check in checks), _other_scopes(plan, facts)))


def image_changes(plan: ProofPlan) -> Iterator[tuple[str, list[tuple[Assumption, ...]]]]:
    """Each refinement of a spec that has steps, with the conditions under which a transition changes its image."""
    for refinement in plan.spec.refinements:
        if refinement.steps and refinement.name not in plan.refused:
            images = [image for _, image in refinement.images]
            same = build.all_of([build.compare(x, "==", build.old(x)) for x in images])
            changes = ((step, t.not_(plan.evaluator.truth(same, step.after))) for step in plan.transitions)
            yield refinement.name, [(*step.guards, Assumption("change", x)) for step, x in changes if x != t.FALSE]


def _size_limit(plan: ProofPlan, checks: Sequence[FiniteCheck]) -> str:
    """How the assumptions and initial conditions limit the sizes. Empty if the largest usual scope satisfies them."""
    if not plan.spec.initially and not any(p.kind == "assume" for p in plan.spec.properties):
        return ""
    facts = (*plan.axioms, *plan.initial)
    exact = tuple(fact for fact in facts if not exceeds_scopes(plan, fact))
    if len(exact) == len(facts) and _possible(checks[-1:], facts):
        return ""
    words = {1: "one element", 2: "two elements"}
    if limits := [f"at most {words[most]} of {sort}" for sort, most in size_limits(plan, facts)]:
        return f"the assumptions allow {' and '.join(limits)}"
    sorts = [sort for sort in checks[0].scope.sizes if isinstance(sort, ty.Sort | ty.Order)]
    sorts = [sort for sort in sorts if sort not in plan.vocabulary.enums]
    several = (each for each in _other_scopes(plan, exact) if all(each.sizes[sort] > 1 for sort in sorts))
    if _possible(checks, exact) or _possible_in(checks, several, exact):
        return ""
    return "of the small sizes, the assumptions allow only those with a single element of some sort"


def _seems_possible(plan: ProofPlan, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Like `_possible_anywhere`, but for the facts with sums it is enough that the solver does not refute them."""
    if not any(has_sum(plan, fact) for fact in chain(*alternatives)):
        return _possible_anywhere(plan, checks, *alternatives)
    open_ = (facts for facts in alternatives if not are_refuted(plan, facts))
    return any(_possible_anywhere(plan, checks, [f for f in facts if not has_sum(plan, f)]) for facts in open_)


def _possible_anywhere(plan: ProofPlan, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether the facts are satisfiable in one of the usual scopes, or with fewer or more elements."""
    return _possible(checks, *alternatives) or _possible_in(checks, _other_scopes(plan, *alternatives), *alternatives)


def _other_scopes(plan: ProofPlan, *alternatives: Sequence[Assumption]) -> Iterator[FiniteScope]:
    formulas = {fact.formula: None for facts in alternatives for fact in facts}
    yield from further_scopes(plan, tuple(formulas))
    yield from counted_scopes(plan, chain(*alternatives))
    two = scope(plan, 2)
    yield from (replace(two, sizes={**two.sizes, ty.Order(order.name): 1}) for order in plan.spec.orders)
    if objects := plan.evaluator.signature.reified:  # a formula can name more sets than there are elements
        yield from (replace(two, sizes={**two.sizes, **dict.fromkeys(objects, size)}) for size in (3, 4))
    yield from named_scopes(plan, tuple(formulas))


def _possible_in(
    checks: Sequence[FiniteCheck], scopes: Iterable[FiniteScope], *alternatives: Sequence[Assumption]
) -> bool:
    """Like `_possible`, in the structures that the checks have missed, and in other scopes."""
    for each in chain(without_slots(checks), scopes):
        with closing(FiniteCheck(each, _SECONDS, grounding=checks[0].grounding)) as check:
            if _possible([check], *alternatives):
                return True
    return False


def _possible(checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether one of the alternatives is satisfiable. All are tried in small structures before any in larger ones."""
    return any(contradiction(check, facts) is False for check in checks for facts in alternatives)
