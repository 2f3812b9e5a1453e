"""Warnings about a proof that is true but nearly empty: an action is never enabled, the assumptions keep a sort tiny,
or the image of a refinement never changes. They do not affect what is proved.

Finite scopes suggest them, and the solver must confirm them, because a scope lacks most sizes and integers.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import chain

from quorate.language.ir import build
from quorate.prove.counting.sums import distinct_totals
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.reporting.size_limits import describe_size_limits, has_sum, is_quickly_provable
from quorate.prove.solver.finite_scope import (
    FiniteCheck,
    FiniteModel,
    FiniteResult,
    UnsatCore,
    fallback_scopes,
    scopes_with_more_slots,
)
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.witness.start import InitialStateSearch
from quorate.support.frozen import frozen
from quorate.support.work import TooCostly
from quorate.verdict import PropertyResult, Status

_SECONDS, _MIN_QUERY_SECONDS = 4.0, 0.01
"""The work of the finite scopes for all warnings about one proof, and a rest that is too small for a query."""


@frozen
class ProofWarnings:
    """`is_contradictory`: no state satisfies all properties. `never_enabled`: the actions that no such state enables.

    `size_limit`: how the assumptions limit the sizes, or empty. `unchanged`: the refinements whose image no step
    changes in such a state. `is_partial`: the work has not been enough to look for all of them. It has ended before the
    test of the `untested` refinements has.
    """

    is_contradictory: bool = False
    never_enabled: tuple[str, ...] = ()
    size_limit: str = ""
    unchanged: tuple[str, ...] = ()
    is_partial: bool = False
    untested: tuple[str, ...] = ()

    def annotate_result(self, result: PropertyResult) -> PropertyResult:
        """The result of a property with a message, if it is a proved refinement whose image may never change."""
        if result.status is Status.HOLDS and result.name in self.unchanged:
            return replace(result, message="no step changes its image in any small state")
        if result.status is Status.HOLDS and result.name in self.untested:
            return replace(result, message="it was not decided whether any step changes its image")
        return result


def find_scope_warnings(plan: ProofPlan, starts: InitialStateSearch) -> ProofWarnings:
    """Return the warnings that each proved property needs, for a spec that has an initial state."""
    return ProofWarnings(size_limit=describe_size_limits(plan, starts), untested=tuple(dict(_image_changes(plan))))


def add_vacuity_warnings(found: ProofWarnings, plan: ProofPlan, checks: Sequence[FiniteCheck]) -> ProofWarnings:
    """Return the warnings with those that need finite scopes. Derived properties follow from the others."""
    derived = {proof.name for proof in plan.spec.proofs}
    premises = (*plan.axioms, *plan.ranges, *(fact for fact in plan.invariants if fact.source not in derived))
    guards: dict[str, list[tuple[Assumption, ...]]] = {}
    for transition in plan.transitions:
        guards.setdefault(transition.path.action, []).append((*premises, *transition.guards))
    queries = _FeasibilityQueries(plan, checks)
    try:
        if not queries.may_be_satisfiable(premises):
            return replace(found, is_contradictory=queries.has_contradiction(premises))
        for name, changes in _image_changes(plan):
            if queries.are_impossible([(*premises, *facts) for facts in changes]):
                found = replace(found, unchanged=(*found.unchanged, name))
            found = replace(found, untested=found.untested[1:])
        for name, ways in guards.items():
            if queries.are_impossible(ways):
                found = replace(found, never_enabled=(*found.never_enabled, name))
    except TooCostly:
        return replace(found, is_partial=True)
    return found


def _image_changes(plan: ProofPlan) -> Iterator[tuple[str, list[tuple[Assumption, ...]]]]:
    """Each refinement of a spec that has steps, with the conditions under which a transition changes its image."""
    for refinement in plan.spec.refinements:
        if refinement.steps and refinement.name not in plan.refused:
            images = [image for _, image in refinement.images]
            same = build.all_of([build.compare(x, "==", build.old(x)) for x in images])
            changes = ((step, t.not_(plan.evaluator.truth(same, step.after))) for step in plan.transitions)
            yield refinement.name, [(*step.guards, Assumption("change", x)) for step, x in changes if x != t.FALSE]


class _FeasibilityQueries:
    """Decides whether facts are possible. Its methods raise TooCostly once the finite scopes have used their work."""

    def __init__(self, plan: ProofPlan, checks: Sequence[FiniteCheck]) -> None:
        self._plan, self._checks = plan, checks
        self._seconds_left = _SECONDS

    def are_impossible(self, ways: Sequence[Sequence[Assumption]]) -> bool:
        return not self.may_be_satisfiable(*ways) and all(map(self.has_contradiction, ways))

    def has_contradiction(self, facts: Sequence[Assumption]) -> bool:
        """Whether the solver refutes the facts for every size. In a large spec, it needs the core of a finite scope."""
        plan = self._plan
        if is_quickly_provable(plan, facts, t.FALSE):
            return True
        if any(has_sum(plan, fact) for fact in facts):
            return False
        cores = (
            x
            for check in self._checks
            if isinstance(x := self._decide_within_budget(check, facts, smallest=True), UnsatCore)
        )
        encodings = (ENCODINGS["sizes"], ENCODINGS["marks"])
        return any(
            is_quickly_provable(plan, [facts[i] for i in core.minimized], t.FALSE, each)
            for core in cores
            for each in encodings
        )

    def may_be_satisfiable(self, *alternatives: Sequence[Assumption]) -> bool:
        """Like `_is_satisfiable_in_some_scope`, but for the facts with sums it is enough that the solver does not
        refute them.
        """
        plan = self._plan
        if not any(has_sum(plan, fact) for fact in chain(*alternatives)):
            return self._is_satisfiable_in_some_scope(*alternatives)
        sums = distinct_totals(fact.formula for fact in chain(*alternatives))
        if all(v.sort != t.INT for x in sums for v in x.bound) and self._has_model(self._checks[:1], *alternatives):
            return True
        open_ = (facts for facts in alternatives if not is_quickly_provable(plan, facts, t.FALSE))
        return any(self._is_satisfiable_in_some_scope([f for f in facts if not has_sum(plan, f)]) for facts in open_)

    def _is_satisfiable_in_some_scope(self, *alternatives: Sequence[Assumption]) -> bool:
        """Whether one of the alternatives is satisfiable in the usual scopes, or with fewer or more elements."""
        if self._has_model(self._checks, *alternatives):
            return True
        if all(
            is_quickly_provable(self._plan, facts, t.FALSE) for facts in alternatives
        ):  # other scopes would use up the work
            return False
        for each in chain(scopes_with_more_slots(self._checks), fallback_scopes(self._plan, [*chain(*alternatives)])):
            with closing(FiniteCheck(each, _SECONDS, grounding=self._checks[0].grounding)) as check:
                if self._has_model([check], *alternatives):
                    return True
        return False

    def _has_model(self, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
        """Whether one of the alternatives is satisfiable. All are tried in small structures before larger ones."""
        results = (
            self._decide_within_budget(check, facts, smallest=False) for check in checks for facts in alternatives
        )
        return any(isinstance(each, FiniteModel) for each in results)

    def _decide_within_budget(self, check: FiniteCheck, facts: Sequence[Assumption], *, smallest: bool) -> FiniteResult:
        before = check.seconds_spent
        with check.limited_grounding(self._seconds_left):
            result = check.decide(tuple(facts), t.FALSE, smallest=smallest, model=False, work=self._seconds_left)
        self._seconds_left -= check.seconds_spent - before
        if self._seconds_left <= _MIN_QUERY_SECONDS:
            raise TooCostly
        return result
