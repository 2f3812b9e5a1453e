"""Infeasible control paths: their conditions contradict each other, or the invariants.

A path is infeasible only if an unbounded query is unsatisfiable. A finite scope is tried first: if a structure there
satisfies the conditions, the unbounded query is not needed.
"""

from __future__ import annotations

import math
import time
from collections.abc import Collection, Iterable
from itertools import chain, islice

from quorate.language import ir
from quorate.language.control_paths import Path
from quorate.prove.logic import terms as t
from quorate.prove.obligations import Obligation, plan
from quorate.prove.prove import growing
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger, ProofOptions
from quorate.prove.solver.finite_scope import Core, FiniteModel
from quorate.prove.solver.strategies import brief, narrow, quick
from quorate.prove.transitions import Assumption, Transition
from quorate.support.frozen import frozen

PathName = tuple[str, str]
"""The action and the label of a control path."""

_FIRST = 3  # the number of quick attempts to use; the others are for obligations with many premises


@frozen
class Excluded:
    """Paths that are not enabled in any state that satisfies the invariants. `proved`: the cache has a proof of all
    invariants."""

    ways: frozenset[PathName]
    proved: bool


def contradictory(spec: ir.Spec, deadline: float | None = None) -> frozenset[PathName]:
    """The paths whose conditions are contradictory, so that no state satisfies them, as far as known by the deadline.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    try:
        return queries.never(queries.steps, deadline, with_invariants=False)
    finally:
        queries.discharger.close()


def excluded(spec: ir.Spec, ways: Collection[PathName], deadline: float | None = None) -> Excluded:
    """The paths in `ways` that are shown, before the deadline, to contradict the invariants and lemmas.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    try:
        found = queries.never(
            [step for step in queries.steps if _name(step.path) in ways], deadline, with_invariants=True
        )
        return Excluded(found, bool(found) and queries.all_proved())
    finally:
        queries.discharger.close()


def _name(path: Path) -> PathName:
    return path.action, path.label


class _PathQueries:
    """Queries about the paths of a spec."""

    def __init__(self, spec: ir.Spec) -> None:
        self.plan = plan(growing(spec))
        self.steps = self.plan.transitions
        self.discharger = Discharger(self.plan, ProofOptions(jobs=1), HintCache.default())

    def never(
        self, steps: Iterable[Transition], deadline: float | None, *, with_invariants: bool
    ) -> frozenset[PathName]:
        """The infeasible paths. Several paths may share a label; it counts only if all of them are infeasible.

        Paths that were not decided before the deadline count as feasible.
        """
        steps, end = list(steps), math.inf if deadline is None else deadline
        possible = {
            _name(step.path) for step in steps if time.monotonic() > end or not self.impossible(step, with_invariants)
        }
        return frozenset(_name(step.path) for step in steps) - possible

    def impossible(self, step: Transition, with_invariants: bool) -> bool:
        """Whether the path is infeasible. Without invariants, guards that depend on a proof are left out too."""
        given = [fact for fact in step.guards if with_invariants or not fact.source]
        known = self.plan.invariants if with_invariants else ()
        work = self.discharger.work(_contradiction(step, (*self.plan.axioms, *self.plan.ranges, *given), known))
        outcome = self.discharger.checks[0].decide(work.facts, t.FALSE, smallest=False)
        if isinstance(outcome, FiniteModel):
            return False
        if self.discharger.attempts(work, islice(quick(0, few=True), _FIRST)):
            return True
        if not with_invariants or not isinstance(outcome, Core):
            return False
        work.selected |= {work.facts[i].name for i in outcome.facts}
        return self.discharger.attempts(work, chain(brief(0), narrow(0))) is not None

    def all_proved(self) -> bool:
        """Whether the cache has a proof of every obligation in its current form, by this version of the program."""
        return all(o.decided or self.discharger.is_proved(o) for o in self.plan.obligations)


def _contradiction(step: Transition, givens: Iterable[Assumption], known: tuple[Assumption, ...]) -> Obligation:
    path = step.path
    facts = tuple(fact for fact in givens if fact.formula.op != "true")
    name = f"never {path.action} [{path.label}]"
    return Obligation(name, "defined", path.span, t.FALSE, facts, known, path=path)
