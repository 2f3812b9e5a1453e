"""The premises that each goal needs in each scope."""

from collections.abc import Iterator, MutableMapping

from quorate.infer.search.goals import InductionGoal, Premise
from quorate.infer.search.scopes import ScopeSolver

GoalInScope = tuple[InductionGoal, ScopeSolver]


class Supports(MutableMapping[GoalInScope, frozenset[Premise]]):
    """The support of each goal that is decided in a scope. The search reads their unions after each query."""

    def __init__(self) -> None:
        self._by_goal: dict[InductionGoal, dict[ScopeSolver, frozenset[Premise]]] = {}
        self._unions: dict[InductionGoal, frozenset[Premise]] = {}

    def all_premises(self, goal: InductionGoal) -> frozenset[Premise]:
        """The premises that a goal needs in some scope."""
        if goal not in self._unions:
            self._unions[goal] = frozenset().union(*self._by_goal.get(goal, {}).values())
        return self._unions[goal]

    def __getitem__(self, key: GoalInScope) -> frozenset[Premise]:
        return self._by_goal[key[0]][key[1]]

    def __setitem__(self, key: GoalInScope, support: frozenset[Premise]) -> None:
        self._by_goal.setdefault(key[0], {})[key[1]] = support
        self._unions.pop(key[0], None)

    def __delitem__(self, key: GoalInScope) -> None:
        del self._by_goal[key[0]][key[1]]
        self._unions.pop(key[0], None)

    def __iter__(self) -> Iterator[GoalInScope]:
        return ((goal, solver) for goal, solvers in self._by_goal.items() for solver in solvers)

    def __len__(self) -> int:
        return sum(map(len, self._by_goal.values()))
