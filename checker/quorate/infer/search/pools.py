"""The clauses that the goals of each scope may assume, and what is known against them.

A counterexample adds the clauses that exclude it to the *pool* of its scope. As in endive (Schultz, Dardik and
Tripakis, 2022), clauses that exclude more counterexamples are preferred.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable
from itertools import islice

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource, ObservedState
from quorate.infer.search.goals import InductionGoal
from quorate.infer.search.scopes import ScopeSolver

_BATCH = 12
"""The clauses that one counterexample adds to the pool. More save counterexamples, but make each query larger."""
_CAUSE_BATCH = 4
"""The same for the clauses from its cause, which differ less."""
_REMEMBERED = 24
"""The earlier counterexamples that a clause should exclude too. Each new clause is evaluated in all of them."""
_FAILURE_COST = 0.5
"""Each counterexample to a clause adds this to its cost, so that a clause that is hard to prove gets replaced."""
_RANK_COST = 0.1
"""Each clause that the source prefers adds this to the cost. It is small, so the source's order decides close cases."""
_EXCLUSION_BONUS = 1.5
"""A clause that excludes all earlier counterexamples costs this much less. It favours general clauses."""


class Pools:
    """The pool of each scope. `source` is called when clauses are needed."""

    def __init__(self, source: Callable[[], ClauseSource]) -> None:
        self.source = source
        self.costs: dict[Conjecture, float] = {}
        """All clauses that were ever offered."""
        self.failures: Counter[Conjecture] = Counter()
        """The number of counterexamples to each clause."""
        self.aside: set[Conjecture] = set()
        """The clauses that this attempt no longer uses."""
        self.rejected: set[Conjecture] = set()
        """The clauses that are never used again."""
        self._offered: defaultdict[ScopeSolver, set[Conjecture]] = defaultdict(set)
        self._earlier: defaultdict[Conjecture | None, list[ObservedState]] = defaultdict(list)
        """The counterexamples to each clause, and to the obligations of the spec."""

    def sort_by_cost(self, clauses: Iterable[Conjecture]) -> list[Conjecture]:
        return sorted(
            clauses, key=lambda clause: (self.costs[clause] + _FAILURE_COST * self.failures[clause], clause.key)
        )

    def usable_clauses(self, solver: ScopeSolver) -> set[Conjecture]:
        return self._offered[solver] - self.aside - self.rejected

    def add(self, solver: ScopeSolver, clauses: Iterable[Conjecture]) -> None:
        for clause in clauses:
            self.costs.setdefault(clause, clause.cost)
            self._offered[solver].add(clause)

    def remove(self, clauses: set[Conjecture]) -> None:
        """Do without these clauses, until a counterexample brings them back."""
        for pool in self._offered.values():
            pool.difference_update(clauses)

    def add_derived(self, solver: ScopeSolver, observed: ObservedState, needed: Collection[Conjecture]) -> bool:
        """Add derived clauses that exclude a counterexample. False if there is none."""
        barred = self._barred_clauses(solver, needed).union(self.failures)
        found = list(islice(self.source().derived_exclusions(observed, barred), _BATCH))
        self.add(solver, (self._widen_clause(clause, barred) for clause in found))
        return bool(found)

    def add_causes(
        self, solver: ScopeSolver, observed: ObservedState, needed: Collection[Conjecture], goal: InductionGoal
    ) -> bool:
        """Like `add_derived`, with clauses from the cause of the counterexample."""
        if goal.preservation is None:
            return False
        barred = self._barred_clauses(solver, needed)
        found = list(islice(self.source().cause_exclusions(observed, *goal.preservation, barred), _CAUSE_BATCH))
        self.add(solver, (self._widen_clause(clause, barred) for clause in found))
        return bool(found)

    def add_searched(
        self,
        solver: ScopeSolver,
        observed: ObservedState,
        needed: Collection[Conjecture],
        goal: InductionGoal,
        effort: int,
    ) -> bool:
        """Like `add_derived`, with clauses of other pools, or else from a search."""
        clause = goal.origin if isinstance(goal.origin, Conjecture) else None
        source, barred = self.source(), self._barred_clauses(solver, needed)
        earlier = self._earlier[clause][-_REMEMBERED:]
        self._earlier[clause].append(observed)
        if known := [other for other in self.costs if other not in barred and source.excludes(other, observed)]:
            self.add(solver, self.sort_by_cost(known)[:_BATCH])
            return True
        for level in range(effort, effort + 2):
            answer = source.search_exclusions(observed, earlier, _BATCH, level, goal.about, barred)
            if answer.found or answer.exhausted:
                break
        for rank, each in enumerate(answer.found):
            cost = each.conjecture.cost + _RANK_COST * rank - _EXCLUSION_BONUS * len(each.also) / (1 + len(earlier))
            wider = self._widen_clause(each.conjecture, barred)
            self.costs[wider] = min(cost, self.costs.get(wider, cost))
            self.add(solver, [wider])
        self.add(solver, late := list(islice(source.derived_exclusions(observed, barred, late=True), _BATCH)))
        return bool(answer.found or late)

    def _widen_clause(self, clause: Conjecture, barred: Collection[Conjecture]) -> Conjecture:
        """The widened clause. Once that has failed, it is the clause itself."""
        return clause if (wider := self.source().widened(clause)) in barred else wider

    def _barred_clauses(self, solver: ScopeSolver, needed: Collection[Conjecture]) -> set[Conjecture]:
        return self.aside | self.rejected | {*self._offered[solver], *needed}
