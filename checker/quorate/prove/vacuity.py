"""Vacuity of a proof: whether the axioms, properties and guards are satisfiable together, and an initial state exists.

Contradictory premises would prove everything, so such a spec is reported instead of proved.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from itertools import chain

from quorate.prove.assumptions import Assumption
from quorate.prove.obligations import ProofPlan
from quorate.prove.solver.finite_scope import FiniteCheck, contradiction, counted_scopes, further_scopes
from quorate.support.frozen import frozen

_SECONDS = 10.0


@frozen
class Vacuity:
    """The result of checking whether a proof is vacuous.

    `reason`: why a proof would be vacuous, or empty. `idle`: actions that are not enabled in any state tried, and
    liveness properties whose assumptions are not true in any.
    """

    reason: str = ""
    idle: tuple[str, ...] = ()


def vacuity(plan: ProofPlan, checks: Sequence[FiniteCheck]) -> Vacuity:
    """Search for a finite structure that satisfies the premises."""
    if not _possible_anywhere(plan, checks, (*plan.axioms, *plan.initial)):
        return Vacuity(
            "no initial state with a few elements of each sort satisfies the axioms and assumptions, "
            "so a proof would be vacuous"
        )
    premises = (*plan.axioms, *plan.ranges, *plan.invariants)
    if not _possible_anywhere(plan, checks, premises):
        return Vacuity("no state with a few elements of each sort satisfies all properties: they are contradictory")
    guards: dict[str, list[tuple[Assumption, ...]]] = {}
    for transition in plan.transitions:
        guards.setdefault(transition.path.action, []).append((*premises, *transition.guards))
    situations = {**guards, **{name: [(*premises, *facts)] for name, facts in plan.assumed}}
    return Vacuity(idle=tuple(name for name, ways in situations.items() if not _possible_anywhere(plan, checks, *ways)))


def _possible_anywhere(plan: ProofPlan, checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether the facts are satisfiable in one of the usual scopes, or with fewer or more elements."""
    if _possible(checks, *alternatives):
        return True
    formulas = {fact.formula: None for facts in alternatives for fact in facts}
    for scope in chain(further_scopes(plan, tuple(formulas)), counted_scopes(plan, chain(*alternatives))):
        with closing(FiniteCheck(scope, _SECONDS)) as check:
            if _possible([check], *alternatives):
                return True
    return False


def _possible(checks: Sequence[FiniteCheck], *alternatives: Sequence[Assumption]) -> bool:
    """Whether one of the alternatives is; all are tried in small structures before any in larger ones."""
    return any(contradiction(check, facts) is False for check in checks for facts in alternatives)
