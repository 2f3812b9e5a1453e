"""The state of an unfinished search: the clauses that are inductive already, and the goal that blocks the rest."""

from collections.abc import Callable
from contextlib import closing

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search.goals import InductionGoal
from quorate.infer.search.inductive_clauses import InductiveClauses
from quorate.infer.search.scopes import ScopeSolver
from quorate.infer.search.strengthening import StrengtheningSearch
from quorate.infer.text.formulas import clause_text
from quorate.verdict.repair import Blocker


def inductive_clauses(search: StrengtheningSearch, tick: Callable[[], None]) -> list[Conjecture]:
    """The largest part of the needed clauses that is inductive together with the properties, in the first scope.

    It has a solver of its own, so that the search does not depend on when it is asked. `tick` may raise.
    """
    clauses, first = search.needed_clauses(), search.solvers[0]
    supports = {goal: search.support(goal) for goal in search.goals_of(clauses) if (goal, first) in search.supports}
    with closing(ScopeSolver(search.goals, first.scope, lambda _: tick())) as solver:
        inductive = InductiveClauses(solver, supports)
        inductive.update(clauses)
    return [clause for clause in clauses if clause in inductive.clauses]


def find_blocker(search: StrengtheningSearch) -> Blocker | None:
    """The goal with the most counterexamples, of those that lack a support or rest on one that does."""
    closed = needed = search.needed_clauses()

    def is_closed(goal: InductionGoal) -> bool:
        is_decided = all((goal, solver) in search.supports for solver in search.solvers)
        return is_decided and all(p in closed for p in search.support(goal) if isinstance(p, Conjecture))

    while (fewer := [c for c in closed if all(map(is_closed, search.goals.clause_goals(c)))]) != closed:
        closed = fewer
    open_ = (goal for goal in search.goals_of(needed) if search.refutations[goal] and not is_closed(goal))
    if (goal := max(open_, key=search.refutations.__getitem__, default=None)) is None:
        return None
    clause = clause_text(search.goals.plan.spec, goal.origin.formula) if isinstance(goal.origin, Conjecture) else ""
    return Blocker(search.obligation_served(goal), clause, goal.action, search.refutations[goal])
