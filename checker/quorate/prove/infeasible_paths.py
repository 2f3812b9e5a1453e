"""Infeasible control paths: their conditions contradict each other, or the invariants.

A path is infeasible only if an unbounded query is unsatisfiable. A finite scope is tried first: if a structure there
satisfies the conditions, the unbounded query is not needed.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import closing

from quorate.language import ir
from quorate.language.control_paths import Path
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, plan
from quorate.prove.planning.transitions import Transition
from quorate.prove.prove import for_proof
from quorate.prove.solver.budget import steps as solver_steps
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger, ProofOptions
from quorate.prove.solver.finite_scope import Core, FiniteModel
from quorate.prove.solver.phases import CORE, CORE_WITH_MORE_WORK, NAMED_PREMISES
from quorate.prove.solver.queries import ObligationWork, QuerySession
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.cache_directory import directory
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


def contradictory(spec: ir.Spec, budget: Budget = UNLIMITED) -> frozenset[PathName]:
    """The paths whose conditions are contradictory, so that no state satisfies them, as far as found in time.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    with closing(queries.discharger):
        return queries.never(queries.steps, budget, with_invariants=False)


def excluded(spec: ir.Spec, ways: Collection[PathName], budget: Budget = UNLIMITED) -> Excluded:
    """The paths in `ways` that are shown, within the budget, to contradict the invariants and lemmas.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    with closing(queries.discharger):
        found = queries.never(
            [step for step in queries.steps if _name(step.path) in ways], budget, with_invariants=True
        )
        return Excluded(found, bool(found) and queries.all_proved())


def _name(path: Path) -> PathName:
    return path.action, path.label


class _PathQueries:
    """Queries about the paths of a spec."""

    def __init__(self, spec: ir.Spec) -> None:
        self.plan = plan(for_proof(spec))
        self.steps = self.plan.transitions
        self.discharger = Discharger(self.plan, ProofOptions(jobs=1), HintCache(directory()))
        self.session = QuerySession(self.discharger.writer, self.discharger.children[0])

    def never(self, steps: Iterable[Transition], budget: Budget, *, with_invariants: bool) -> frozenset[PathName]:
        """The infeasible paths. Several paths may share a label; it counts only if all of them are infeasible.

        Paths that were not decided within the budget count as feasible.
        """
        steps = list(steps)
        possible = {_name(step.path) for step in steps if budget.is_late or not self.impossible(step, with_invariants)}
        return frozenset(_name(step.path) for step in steps) - possible

    def impossible(self, step: Transition, with_invariants: bool) -> bool:
        """Whether the path is infeasible. Without invariants, guards that depend on a proof are left out too."""
        given = [fact for fact in step.guards if with_invariants or not fact.source]
        known = self.plan.invariants if with_invariants else ()
        o = _contradiction(step, (*self.plan.axioms, *self.plan.ranges, *given), known)
        outcome = self.discharger.checks[2].decide(o.facts, t.FALSE, smallest=False)
        if isinstance(outcome, FiniteModel):
            return False
        work, queries = ObligationWork(o, solver_steps(self.discharger.options.timeout)), NAMED_PREMISES[:_FIRST]
        if with_invariants and isinstance(outcome, Core):
            work.core = frozenset(o.facts[i].name for i in outcome.facts)
            queries += (*CORE, *CORE_WITH_MORE_WORK)
        return self.session.first_proof(work, queries) is not None

    def all_proved(self) -> bool:
        """Whether the cache has a proof of every obligation in its current form, by this version of the program."""
        found = (self.discharger.cache.find(o) for o in self.plan.obligations if not o.decided)
        return all(each is not None and each[1] for each in found)


def _contradiction(step: Transition, givens: Iterable[Assumption], known: tuple[Assumption, ...]) -> Obligation:
    path = step.path
    facts = tuple(fact for fact in givens if fact.formula.op != "true")
    name = f"never {path.action} [{path.label}]"
    return Obligation(name, "defined", path.span, t.FALSE, facts, known, path=path)
