"""Infeasible control paths: their conditions contradict each other, or the invariants.

A path is infeasible only if an unbounded query is unsatisfiable. A finite scope is tried first: if a structure there
satisfies the conditions, the unbounded query is not needed.
"""

from collections.abc import Collection, Iterable
from contextlib import closing

from quorate.language import ir
from quorate.language.control_paths import Path
from quorate.prove.logic import terms as t
from quorate.prove.options import ProofOptions
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, plan_obligations
from quorate.prove.planning.transitions import Transition
from quorate.prove.prove import spec_with_proof_network
from quorate.prove.solver.budget import seconds_to_steps as solver_steps
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.finite_scope import FiniteModel, UnsatCore
from quorate.prove.solver.phases import CORE, CORE_WITH_MORE_WORK, NAMED_PREMISES
from quorate.prove.solver.queries import ObligationWork, QuerySession
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.cache_directory import directory
from quorate.support.frozen import frozen

PathName = tuple[str, str]
"""The action and the label of a control path."""

_QUICK_ATTEMPTS = 3  # the number of quick attempts to use; the others are for obligations with many premises


@frozen
class ExcludedPaths:
    """Paths that are not enabled in any state that satisfies the invariants.

    `proved`: the cache has a proof of all invariants.
    """

    paths: frozenset[PathName]
    proved: bool


def find_contradictory_paths(spec: ir.Spec, budget: Budget = UNLIMITED) -> frozenset[PathName]:
    """Return the paths whose conditions no state satisfies, as far as they are found within the budget.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    with closing(queries.discharger):
        return queries.find_infeasible(queries.steps, budget, with_invariants=False)


def find_excluded_paths(spec: ir.Spec, path_names: Collection[PathName], budget: Budget = UNLIMITED) -> ExcludedPaths:
    """Return those of the named paths that are shown, within the budget, to contradict the invariants and lemmas.

    Raises SpecError (Q0901, Q0902) if the spec cannot be turned into obligations.
    """
    queries = _PathQueries(spec)
    with closing(queries.discharger):
        infeasible = queries.find_infeasible(
            [step for step in queries.steps if _path_name(step.path) in path_names], budget, with_invariants=True
        )
        return ExcludedPaths(infeasible, bool(infeasible) and queries.has_all_proofs_cached())


def _path_name(path: Path) -> PathName:
    return path.action, path.label


class _PathQueries:
    """Queries about the paths of a spec."""

    def __init__(self, spec: ir.Spec) -> None:
        self.plan = plan_obligations(spec_with_proof_network(spec))
        self.steps = self.plan.transitions
        self.discharger = Discharger(self.plan, ProofOptions(jobs=1), HintCache(directory()))
        self.session = QuerySession(self.discharger.writer, self.discharger.children[0])

    def find_infeasible(
        self, steps: Iterable[Transition], budget: Budget, *, with_invariants: bool
    ) -> frozenset[PathName]:
        """Return the names of the infeasible paths.

        Several paths may share a label, which counts only if all of them are infeasible. Paths that were not decided
        within the budget count as feasible.
        """
        steps = list(steps)
        possible = {
            _path_name(step.path) for step in steps if budget.is_late or not self.is_infeasible(step, with_invariants)
        }
        return frozenset(_path_name(step.path) for step in steps) - possible

    def is_infeasible(self, step: Transition, with_invariants: bool) -> bool:
        """Whether the path is infeasible. Without invariants, guards that depend on a proof are left out too."""
        guards = [fact for fact in step.guards if with_invariants or not fact.source]
        invariants = self.plan.invariants if with_invariants else ()
        obligation = _infeasibility_obligation(step, (*self.plan.axioms, *self.plan.ranges, *guards), invariants)
        outcome = self.discharger.checks[2].decide(obligation.facts, t.FALSE, smallest=False, model=False)
        if isinstance(outcome, FiniteModel):
            return False
        work = ObligationWork(obligation, solver_steps(self.discharger.options.timeout))
        queries = NAMED_PREMISES[:_QUICK_ATTEMPTS]
        if with_invariants and isinstance(outcome, UnsatCore):
            work.core = frozenset(obligation.facts[i].name for i in outcome.facts)
            queries += (*CORE, *CORE_WITH_MORE_WORK)
        return self.session.first_proof(work, queries) is not None

    def has_all_proofs_cached(self) -> bool:
        """Whether the cache has a proof of every obligation in its current form, by this version of the program."""
        entries = (self.discharger.cache.find_proof(o) for o in self.plan.obligations if not o.decided)
        return all(entry is not None and entry[1] for entry in entries)


def _infeasibility_obligation(
    step: Transition, givens: Iterable[Assumption], invariants: tuple[Assumption, ...]
) -> Obligation:
    """Return the obligation that these facts contradict each other, so that the step is never enabled."""
    path = step.path
    facts = tuple(fact for fact in givens if fact.formula.op != "true")
    name = f"never {path.action} [{path.label}]"
    return Obligation(name, "defined", path.span, t.FALSE, facts, invariants, path=path)
