"""Inductive strengthening, guided by counterexamples to induction.

A counterexample adds the clauses that exclude it to a *pool*. A goal may assume the whole pool, and its *support* is
the cheapest part that suffices. Only the clauses in supports are *needed*, and get goals of their own.

Derived clauses are offered first, because they cost no search and are mostly easy to prove. Once a search gets costly,
it prefers the clauses of the pool that are inductive already.

No choice is final: a support comes from an unsatisfiable core, and a clause that keeps failing is withdrawn.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing
from functools import cache
from itertools import product
from math import inf

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource, ObservedState
from quorate.infer.search.goals import Goals, InductionGoal, Premise
from quorate.infer.search.inductive_clauses import InductiveClauses
from quorate.infer.search.pools import Pools
from quorate.infer.search.scopes import ScopeSolver
from quorate.infer.search.short_runs import ShortRuns
from quorate.infer.search.supports import GoalInScope, Supports
from quorate.prove.failures.counterexample import confirm_counterexample
from quorate.prove.logic.environment import SymbolicState
from quorate.prove.planning.obligations import Obligation
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import FiniteScope
from quorate.support.frozen import frozen

_INDUCTIVE_SHARE = 0.5
"""The work to find the inductive clauses of a pool, as a part of the work to find clauses."""
_INDUCTIVE_AFTER_SECONDS = 0.5
"""It begins after this work. Most searches need less, and keep their cheapest clauses."""


@frozen
class AttemptLimits:
    """The limits of one attempt."""

    effort: int
    """The level of effort for `ClauseSource.search_exclusions`."""
    counterexamples: int
    """The attempt fails after so many that need a search of the grammar."""
    max_failures: int
    """A clause with more counterexamples is put aside until the next attempt."""
    seconds: float = inf
    """The attempt fails after so much work. Work is counted in operations, so it does not depend on the machine."""
    uses_causes: bool = False
    """Whether the grammar is searched only if the cause of a counterexample gives no clause."""


class StrengtheningSearch:
    """One search. It calls `source` when it needs clauses, and `working`, which may raise, with each goal."""

    def __init__(
        self,
        goals: Goals,
        source: Callable[[], ClauseSource],
        working: Callable[[InductionGoal], None],
    ) -> None:
        self.goals, self.source, self.working = goals, source, working
        self.roots: dict[InductionGoal, Obligation] = {}
        """The goals of the obligations of the spec, each with its obligation."""
        self.solvers: list[ScopeSolver] = []
        """One for each scope, the smallest first."""
        self.pools = Pools(source)
        self.supports = Supports()
        self.askers: dict[Premise, GoalInScope] = {}
        """For each premise, the goal that has made it needed."""
        self.is_out_of_work = False
        """Whether the last attempt has ended at its limit on `seconds`."""
        self._inductive = cache(InductiveClauses)
        self.refutations: Counter[InductionGoal] = Counter()
        """The number of counterexamples to each goal."""
        self.obstacle: ObservedState | None = None
        """The last counterexample to an obligation that no derived clause has excluded."""
        self._runs: ShortRuns | None = None
        self.counterexamples = self._effort = 0
        self._dropped: set[Conjecture] | None = None
        """The clauses that reductions have dropped; None before the first one."""
        self._is_restored = False

    def close(self) -> None:
        for solver in self.solvers:
            solver.close()
        if self._runs is not None:
            self._runs.close()

    def failing_obligations(self, obligations: Iterable[Obligation], *, surely: bool = False) -> list[Obligation]:
        """The obligations that fail in a scope, although the needed clauses hold. `surely`: the interpreter agrees.

        New solvers answer this, so that later counterexamples do not depend on which others the cache has proved.
        """
        plan, left, found = self.goals.plan, list(obligations), list[Obligation]()
        for scope in (solver.scope for solver in self.solvers):
            with closing(ScopeSolver(self.goals, scope, self.working)) as solver:
                for o in left:
                    goal = self.goals.obligation_goal(o)
                    self.working(goal)
                    premises = [] if o.named else self.needed_clauses()
                    model = None if o in found else solver.decide(goal, premises, len(premises))
                    if isinstance(model, FiniteModel) and (
                        not surely or confirm_counterexample(plan, o, model, solver.grounder)
                    ):
                        found.append(o)
        return found

    def require(self, obligations: Iterable[Obligation], instead_of: Sequence[Obligation] = ()) -> None:
        self.roots = {goal: o for goal, o in self.roots.items() if o not in instead_of}
        self.roots |= {self.goals.obligation_goal(o): o for o in obligations}

    def add_scope(self, scope: FiniteScope) -> None:
        if all(solver.scope != scope for solver in self.solvers):
            self.solvers.append(ScopeSolver(self.goals, scope, self.working))

    def offer(self, clauses: Iterable[Conjecture]) -> None:
        """Add clauses to the pool of the first scope."""
        self.pools.add(self.solvers[0], clauses)

    def reject(self, clauses: Iterable[Conjecture]) -> None:
        """Never use these clauses again."""
        self.pools.rejected.update(clauses)
        self._withdraw(self.pools.rejected)

    # --- what is needed

    def needed_clauses(self) -> list[Conjecture]:
        """The clauses on which the obligations rest, the nearest first."""
        found, seen, todo = list[Conjecture](), set[Premise](), list(self.roots)
        for goal in todo:
            if new := self.support(goal) - seen:
                seen |= new
                for clause in self.pools.sort_by_cost(p for p in new if isinstance(p, Conjecture)):
                    found.append(clause)
                    todo += self.goals.clause_goals(clause)
        return found

    def obligation_served(self, goal: InductionGoal) -> str:
        """The name of the nearest obligation that rests on a goal; empty if none does."""
        seen, todo = set[Premise](), [(root, root) for root in self.roots]
        for root, each in todo:
            if each.origin == goal.origin:
                return self.roots[root].name
            new = self.support(each) - seen
            seen |= new
            todo += [(root, below) for p in new if isinstance(p, Conjecture) for below in self.goals.clause_goals(p)]
        return ""

    def support(self, goal: InductionGoal) -> frozenset[Premise]:
        return self.supports.all_premises(goal)

    def goals_of(self, clauses: Iterable[Conjecture]) -> Iterator[InductionGoal]:
        yield from self.roots
        for clause in clauses:
            yield from self.goals.clause_goals(clause)

    def _nameable_properties(self, goal: InductionGoal) -> list[str]:
        if not isinstance(goal.origin, Obligation) or not goal.origin.named:
            return []
        added: defaultdict[str, frozenset[str]] = defaultdict(frozenset)
        for root, o in self.roots.items():
            if o.kind == "derived":
                added[o.about] |= {p for p in self.support(root) if isinstance(p, str)}
        return self.goals.nameable_properties(goal.origin, added)

    # --- the search

    @property
    def is_closed(self) -> bool:
        return not any(self._open_goals(self.needed_clauses()))

    def _open_goals(self, needed: Sequence[Conjecture]) -> Iterator[GoalInScope]:
        """The goals without a support, those of the smallest scope first."""
        pairs = ((goal, solver) for solver in self.solvers for goal in self.goals_of(needed))
        return (pair for pair in pairs if pair not in self.supports)

    def run_attempt(self, limits: AttemptLimits) -> Obligation | None:
        """Find a support for each goal in each scope. If this fails, the result is an obligation that lacks one."""
        self._effort, self.is_out_of_work = limits.effort, False
        self.pools.aside.clear()
        self._reject_false()  # the sample grows
        searches = 0
        blamed, end = next(iter(self.roots.values())), inf
        while True:
            needed = self.needed_clauses()
            goal, solver = next(self._open_goals(needed), (None, None))
            if goal is None or solver is None:
                return None
            if solver is not self.solvers[0] and self._dropped is None:
                self._reduce(self.solvers[:1])  # each clause costs far more in the larger scopes
                continue
            self.working(goal)
            if (model := self._find_support(goal, solver, needed)) is None:
                continue
            self.counterexamples += 1
            self.refutations[goal] += 1
            observed = self._state_to_exclude(goal, solver, model)
            if observed and (
                self.pools.add_derived(solver, observed, needed)
                or self._refute_by_sampling(goal, observed)
                or self._postpone(goal)
            ):
                continue
            if isinstance(goal.origin, Conjecture) and self._try_bypass(goal.origin):
                continue
            is_excluded = False
            if observed:
                end = self._work_seconds() + limits.seconds if end == inf else end
                if self._prefer_inductive(solver):
                    continue
                is_excluded = limits.uses_causes and self.pools.add_causes(solver, observed, needed, goal)
            if not is_excluded:
                searches += 1
                if observed:
                    is_excluded = self.pools.add_searched(solver, observed, self.needed_clauses(), goal, limits.effort)
            if isinstance(goal.origin, Conjecture):
                self.pools.failures[goal.origin] += 1
                if not is_excluded or self.pools.failures[goal.origin] > limits.max_failures:
                    self.pools.aside.add(goal.origin)
                    self._withdraw({goal.origin})
            else:
                blamed, self.obstacle = goal.origin, observed
                if not is_excluded:
                    return blamed
            self.is_out_of_work = end < inf and self._work_seconds() > end
            if searches >= limits.counterexamples or self.is_out_of_work:
                return blamed

    def run_separate_attempt(self, limits: AttemptLimits) -> Obligation | None:
        """Like `run_attempt`, with new pools and supports. If it fails, the earlier ones return."""
        earlier = self.pools, self.supports, self.askers, self._dropped
        self.pools, self.supports, self.askers, self._dropped = Pools(self.source), Supports(), {}, None
        self.pools.rejected = earlier[0].rejected
        if (blamed := self.run_attempt(limits)) is not None:
            self.pools, self.supports, self.askers, self._dropped = earlier
            self._withdraw(self.pools.rejected)
        return blamed

    def _work_seconds(self) -> float:
        return self.source().work_seconds + sum(solver.work_seconds for solver in self.solvers)

    def restart(self) -> None:
        """After a failed attempt, take back each choice of a clause that has had a counterexample."""
        self._unpool(set(self.pools.failures))

    def _find_support(
        self, goal: InductionGoal, solver: ScopeSolver, needed: Sequence[Conjecture]
    ) -> FiniteModel | None:
        """Give the goal a support, reject clauses that it should not use, or return a counterexample."""
        others = self.pools.sort_by_cost(self.pools.usable_clauses(solver) - set(needed))
        found = solver.decide(goal, []) if goal.initial else self._inductive_support(goal, solver, needed)
        if found is None and not goal.initial:
            found = self._cheapest_support(goal, solver, self.pools.sort_by_cost(needed), others)
        if isinstance(found, FiniteModel):
            return found
        found = self.support(goal) if found is None else found  # the prover may decide it
        if restated := [clause for clause in others if clause in found and self._restates(clause, goal)]:
            self.reject(restated)
            return None
        for smaller in self.solvers:  # what a smaller scope has chosen may only be enough for its size
            if smaller is solver:
                break
            if not self.supports[goal, smaller] <= found:
                del self.supports[goal, smaller]
        self.supports[goal, solver] = found
        self.askers |= dict.fromkeys(found.difference(needed), (goal, solver))
        return None

    def _inductive_support(
        self, goal: InductionGoal, solver: ScopeSolver, needed: Sequence[Conjecture]
    ) -> frozenset[Premise] | None:
        """The cheapest support that has only inductive clauses, if there is one."""
        if not (clauses := self._inductive(solver).clauses & self.pools.usable_clauses(solver).union(needed)):
            return None
        free, others = map(self.pools.sort_by_cost, (clauses.intersection(needed), clauses.difference(needed)))
        return found if isinstance(found := self._cheapest_support(goal, solver, free, others), frozenset) else None

    def _prefer_inductive(self, solver: ScopeSolver) -> bool:
        """Take back each support that inductive clauses of the pool can replace. True if there is one."""
        needed, seconds = self.needed_clauses(), self.source().work_seconds
        if not needed or seconds < _INDUCTIVE_AFTER_SECONDS:
            return False
        inductive, pool = self._inductive(solver), self.pools.usable_clauses(solver).union(needed)
        if not inductive.update(
            self.pools.sort_by_cost(filter(self.goals.has_formula, pool)), _INDUCTIVE_SHARE * seconds
        ):
            return False
        others = set(needed) - inductive.clauses
        users = (goal for goal in self.goals_of(needed) if others.intersection(self.supports.get((goal, solver), ())))
        replaced = [goal for goal in users if self._inductive_support(goal, solver, needed) is not None]
        for goal in replaced:
            del self.supports[goal, solver]
        return bool(replaced)

    def _restates(self, clause: Conjecture, goal: InductionGoal) -> bool:
        """Whether a clause for a derived property says nothing new. It would be as hard to prove as that property."""
        is_derived = isinstance(goal.origin, Obligation) and goal.origin.kind == "derived"
        return is_derived and all(solver.follows(self.goals.implication_goal(clause), []) for solver in self.solvers)

    def _cheapest_support(
        self, goal: InductionGoal, solver: ScopeSolver, needed: Sequence[Conjecture], others: Sequence[Conjecture] = ()
    ) -> FiniteModel | frozenset[Premise] | None:
        """The cheapest support. Needed clauses are free. Properties are tried in two orders, to name few of them."""
        needed, others = self._usable_clauses(goal, needed), self._usable_clauses(goal, others)
        own = [p for p in self._ordered_support(goal) if isinstance(p, str) or p in needed]
        rest = [*(clause for clause in needed if clause not in own), *others]
        if not (unnamed := [name for name in self._nameable_properties(goal) if name not in own]):
            return solver.decide(goal, [*own, *rest], len(own) + len(rest) - len(others))
        found = solver.decide(goal, [*own, *reversed(unnamed), *rest], len(own))
        if isinstance(found, frozenset) and len(found.difference(own)) > 1:
            other = solver.decide(goal, [*own, *unnamed, *rest], len(own))
            if isinstance(other, frozenset) and len(other) < len(found):
                return other
        return found

    def _usable_clauses(self, goal: InductionGoal, clauses: Sequence[Conjecture]) -> list[Conjecture]:
        supported = filter(self.goals.has_formula, clauses)
        return [clause for clause in supported if self._effort > 0 or self.goals.is_direct(clause, goal)]

    def _ordered_support(self, goal: InductionGoal) -> list[Premise]:
        """The support of a goal so far, in a fixed order."""
        support = self.support(goal)
        clauses = self.pools.sort_by_cost(p for p in support if isinstance(p, Conjecture))
        return [*sorted(p for p in support if isinstance(p, str)), *clauses]

    def _withdraw(self, clauses: set[Conjecture]) -> None:
        for pair in [pair for pair, support in self.supports.items() if not support.isdisjoint(clauses)]:
            del self.supports[pair]

    def _unpool(self, clauses: set[Conjecture]) -> None:
        self._withdraw(clauses)
        self.pools.remove(clauses)

    def _state_to_exclude(self, goal: InductionGoal, solver: ScopeSolver, model: FiniteModel) -> ObservedState | None:
        """The state to exclude. There is none for a goal about the initial states, whose clause is rejected."""
        plan = self.goals.plan
        if goal.initial:
            if isinstance(goal.origin, Conjecture):
                self._accept_state(solver, model, plan.start.__getitem__)
                self.reject([goal.origin])
            return None
        state = solver.decode_state(model, plan.state.__getitem__)
        return None if state is None else self.source().prepare_state(*state)

    def _refute_by_sampling(self, goal: InductionGoal, observed: ObservedState) -> bool:
        """Reject the clauses that are false with the valuation of a counterexample. True if that of the goal is one.

        If the sample has hardly any steps, the first failure of a clause also starts a search for such a valuation.
        """
        source, clause = self.source(), goal.origin
        source.sample_instance(observed.instance)
        is_new = clause not in self.pools.failures
        if isinstance(clause, Conjecture) and is_new and source.is_shallow and source.survives_sample(clause):
            self._runs = self._runs or ShortRuns(self.goals, self.working)
            if (instance := self._runs.violating_instance(clause)) is not None:
                source.sample_instance(instance)
        self._reject_false()
        return goal.origin in self.pools.rejected

    def _reject_false(self) -> None:
        self.reject([clause for clause in self.pools.costs if not self.source().survives_sample(clause)])

    def _postpone(self, goal: InductionGoal) -> bool:
        """Take a derived clause out of the pools at its first failure. It returns if no other one can replace it."""
        clause = goal.origin
        if not isinstance(clause, Conjecture) or clause in self.pools.failures or not clause.is_derived:
            return False
        self.pools.failures[clause] += 1
        self._unpool({clause})
        return True

    def _try_bypass(self, clause: Conjecture) -> bool:
        """Do without a clause that fails, if those that were chosen after it have made it needless."""
        if clause not in (needed := self.needed_clauses()):
            return True
        rest, supports = self.pools.sort_by_cost(set(needed) - {clause}), {}
        for solver, goal in product(self.solvers, self.goals_of(rest)):
            if clause in self.supports.get((goal, solver), ()):
                if not isinstance(found := self._cheapest_support(goal, solver, rest), frozenset):
                    return False
                supports[goal, solver] = found
        self.supports.update(supports)
        self.pools.failures[clause] += 1
        return True

    def _accept_state(self, solver: ScopeSolver, model: FiniteModel, values: SymbolicState) -> None:
        """Add a state to the samples, and reject the clauses that are false in it."""
        if (state := solver.decode_state(model, values)) is not None:
            source = self.source()
            observed = source.prepare_state(*state)
            source.mark_reachable(observed)
            self.reject([clause for clause in self.pools.costs if not source.holds(clause, observed)])

    # --- reduction

    def is_supported(self, obligations: Sequence[Obligation]) -> bool:
        """Whether further obligations follow from some needed clauses or properties. They keep these supports."""
        needed = self.pools.sort_by_cost(self.needed_clauses())
        supports: dict[GoalInScope, frozenset[Premise]] = {}
        for solver, goal in product(self.solvers, map(self.goals.obligation_goal, obligations)):
            self.working(goal)
            if (found := self._cheapest_support(goal, solver, needed)) == frozenset():
                found = frozenset(
                    self._nameable_properties(goal)
                )  # a `proof` must name something, and premises can shorten it
            elif found is None:
                found = supports.get((goal, self.solvers[0]))  # the prover may decide it
            if not isinstance(found, frozenset) or not found:
                return False
            supports[goal, solver] = found
        self.supports.update(supports)
        return True

    def reduce(self) -> None:
        """After a successful attempt, do without each clause that the obligations do not need, the costliest first."""
        self._reduce(self.solvers)

    def _reduce(self, solvers: Sequence[ScopeSolver]) -> None:
        essential, before = set[Conjecture](), self.pools.sort_by_cost(self.needed_clauses())
        for clause in () if self._is_restored else reversed(before):
            if clause in self.needed_clauses() and not self._try_remove(clause, essential, solvers):
                essential.add(clause)
        self._dropped = {*(self._dropped or ()), *before}.difference(self.needed_clauses())

    def restore(self, goal: InductionGoal) -> None:
        """Let a goal rest on the dropped clauses too, and reduce no more."""
        if clauses := (self._dropped or set()) - self.pools.rejected:
            self.supports[goal, self.solvers[0]] |= clauses
            self._is_restored = True

    def _try_remove(self, clause: Conjecture, essential: set[Conjecture], solvers: Sequence[ScopeSolver]) -> bool:
        """Remove a clause and, as in Houdini, all that fail without it. False if an obligation would fail too.

        The first user of each clause is tried first, as it most likely needs it.
        """
        rest = self.pools.sort_by_cost(set(self.needed_clauses()) - {clause})
        gone = [clause]
        supports = dict(self.supports)
        usable = self._usable_clauses(whole := self.goals.implication_goal(clause), rest)
        implied = cache(lambda solver: solver.decide(whole, usable, len(usable)))
        pairs = [(goal, solver) for solver in solvers for goal in self.goals_of(rest)]
        while users := [pair for pair in pairs if not supports[pair].isdisjoint(gone)]:
            goal, solver = pair = first if (first := self.askers[gone[-1]]) in users else users[0]
            self.working(goal)
            is_named = isinstance(goal.origin, Obligation) and goal.origin.named
            if not is_named and len(gone) == 1 and isinstance(found := implied(solver), frozenset):
                supports[pair] = found | (supports[pair] - {clause})
            elif isinstance(found := self._cheapest_support(goal, solver, rest), frozenset):
                supports[pair] = found
            elif isinstance(goal.origin, Obligation) or goal.origin in essential:
                return False
            else:
                gone.append(goal.origin)
                rest.remove(goal.origin)
                pairs = [each for each in pairs if each[0].origin != goal.origin]
        self.supports.update(supports)
        return True
