"""The clauses of a pool that are inductive together, found as in Houdini (Flanagan and Leino, 2001).

They need no further clause. So a goal that follows from them is done, even if cheaper clauses would suffice too.
"""

from collections.abc import Mapping, Sequence
from math import inf

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search.goals import InductionGoal, Premise
from quorate.infer.search.scopes import ScopeSolver


class InductiveClauses:
    """The inductive clauses in the scope of one solver. The `supports` of some goals may be known already."""

    def __init__(self, solver: ScopeSolver, supports: Mapping[InductionGoal, frozenset[Premise]] | None = None) -> None:
        self._solver = solver
        self.clauses: set[Conjecture] = set()
        self.work_seconds = 0.0
        self._supports = dict(supports or {})
        self._failed: set[InductionGoal] = set()

    def update(self, pool: Sequence[Conjecture], max_seconds: float = inf) -> bool:
        """Find them in a pool, unless the work of all updates passes a limit. True if some are new."""
        solver, clauses, is_stable = self._solver, list(pool), False
        start = solver.work_seconds - self.work_seconds
        while not is_stable:
            is_stable = True
            for clause in clauses[::-1]:
                if self.work_seconds > max_seconds:
                    return False
                goals = sorted(solver.goals.clause_goals(clause), key=lambda goal: goal not in self._failed)
                if not all(self._follows(goal, clauses) for goal in goals):
                    clauses.remove(clause)
                    is_stable = False
                self.work_seconds = solver.work_seconds - start
        earlier, self.clauses = self.clauses, set(clauses)
        return not self.clauses <= earlier

    def _follows(self, goal: InductionGoal, clauses: Sequence[Conjecture]) -> bool:
        if goal not in self._supports or not self._supports[goal].issubset(clauses):
            self._solver.working(goal)
            premises = () if goal.initial else clauses
            if not isinstance(support := self._solver.decide(goal, premises, len(premises)), frozenset):
                self._failed.add(goal)
                return False
            self._supports[goal] = support
        return True
