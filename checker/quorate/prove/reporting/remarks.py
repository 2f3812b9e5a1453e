"""Remarks on a proof that is true but nearly empty: an action is never enabled, the assumptions keep a sort tiny, or
the image of a refinement never changes. They do not affect what is proved.

Finite scopes suggest them, and the solver must confirm them, because a scope lacks most sizes and integers.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import chain

from quorate.language.ir import build
from quorate.prove.counting.sums import totals
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.reporting.size_limits import follows, has_sum, size_limit
from quorate.prove.solver.finite_scope import Core, FiniteCheck, contradiction, other_scopes, without_slots
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.witness.start import Starts
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status

_SECONDS = 10.0


@frozen
class Remarks:
    """`is_contradictory`: no state satisfies all properties. `idle`: the actions that no such state enables.

    `size_limit`: how the assumptions limit the sizes, or empty. `unchanged`: the refinements whose image no step
    changes in such a state.
    """

    is_contradictory: bool = False
    idle: tuple[str, ...] = ()
    size_limit: str = ""
    unchanged: tuple[str, ...] = ()

    def qualified(self, result: PropertyResult) -> PropertyResult:
        """The result of a property with a message, if it is a proved refinement whose image never changes."""
        if result.status is Status.HOLDS and result.name in self.unchanged:
            return replace(result, message="no step changes its image in any small state")
        return result


def remarks_on(plan: ProofPlan, checks: Sequence[FiniteCheck], starts: Starts) -> Remarks:
    """The remarks for a spec that has an initial state. Derived properties follow from the others."""
    derived = {proof.name for proof in plan.spec.proofs}
    premises = (*plan.axioms, *plan.ranges, *(fact for fact in plan.invariants if fact.source not in derived))
    found = Remarks(size_limit=size_limit(plan, starts))
    if not _seems_possible(plan, checks, premises):
        return replace(found, is_contradictory=_has_contradiction(plan, checks, premises))
    guards: dict[str, list[tuple[Assumption, ...]]] = {}
    for transition in plan.transitions:
        guards.setdefault(transition.path.action, []).append((*premises, *transition.guards))
    changes = {name: [(*premises, *facts) for facts in ways] for name, ways in _image_changes(plan)}
    return replace(
        found,
        idle=tuple(name for name, ways in guards.items() if _are_impossible_ways(plan, checks, ways)),
        unchanged=tuple(name for name, ways in changes.items() if _are_impossible_ways(plan, checks, ways)),
    )


def _image_changes(plan: ProofPlan) -> Iterator[tuple[str, list[tuple[Assumption, ...]]]]:
    """Each refinement of a spec that has steps, with the conditions under which a transition changes its image."""
    for refinement in plan.spec.refinements:
        if refinement.steps and refinement.name not in plan.refused:
            images = [image for _, image in refinement.images]
            same = build.all_of([build.compare(x, "==", build.old(x)) for x in images])
            changes = ((step, t.not_(plan.evaluator.truth(same, step.after))) for step in plan.transitions)
            yield refinement.name, [(*step.guards, Assumption("change", x)) for step, x in changes if x != t.FALSE]


def _are_impossible_ways(plan: ProofPlan, checks: Sequence[FiniteCheck], ways: Sequence[Sequence[Assumption]]) -> bool:
    return not _seems_possible(plan, checks, *ways) and all(_has_contradiction(plan, checks, way) for way in ways)


def _has_contradiction(plan: ProofPlan, checks: Sequence[FiniteCheck], facts: Sequence[Assumption]) -> bool:
    """Whether the solver refutes the facts for every size. In a large spec, it needs the core of a finite scope."""
    if follows(plan, facts, t.FALSE):
        return True
    if any(has_sum(plan, fact) for fact in facts):
        return False
    cores = (x for check in checks if isinstance(x := check.decide(facts, t.FALSE, model=False), Core))
    encodings = (ENCODINGS["sizes"], ENCODINGS["marks"])
    return any(follows(plan, [facts[i] for i in core.few], t.FALSE, each) for core in cores for each in encodings)


def _seems_possible(plan: ProofPlan, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Like `_possible_anywhere`, but for the facts with sums it is enough that the solver does not refute them."""
    if not any(has_sum(plan, fact) for fact in chain(*alternatives)):
        return _possible_anywhere(plan, checks, *alternatives)
    sums = totals(fact.formula for fact in chain(*alternatives))
    if all(v.sort != t.INT for x in sums for v in x.bound) and _possible(checks[:1], *alternatives):
        return True
    open_ = (facts for facts in alternatives if not follows(plan, facts, t.FALSE))
    return any(_possible_anywhere(plan, checks, [f for f in facts if not has_sum(plan, f)]) for facts in open_)


def _possible_anywhere(plan: ProofPlan, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether one of the alternatives is satisfiable in the usual scopes, or with fewer or more elements."""
    if _possible(checks, *alternatives):
        return True
    for each in chain(without_slots(checks), other_scopes(plan, [*chain(*alternatives)])):
        with closing(FiniteCheck(each, _SECONDS, grounding=checks[0].grounding)) as check:
            if _possible([check], *alternatives):
                return True
    return False


def _possible(checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether one of the alternatives is satisfiable. All are tried in small structures before any in larger ones."""
    return any(contradiction(check, facts) is False for check in checks for facts in alternatives)
