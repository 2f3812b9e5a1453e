"""Rankings on reachable states of an instance. Advice uses these samples; no proof depends on them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from random import Random

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.prove.liveness.claim import LivenessClaim
from quorate.prove.liveness.counterexample import RankingInState, written_variables
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.support.budget import Budget
from quorate.support.frozen import frozen

Point = tuple[tuple[Value, ...], State]
"""The values of the names that the property binds, and a state."""


@frozen
class Move:
    """A step between two points, which are given by their numbers. `arrives`: it reaches the goal."""

    before: int
    after: int
    action: str
    group: Group | None
    arrives: bool


@frozen
class MeasuredSet:
    """A set of a ranking: its text, its variables, and the moves in which it gains and loses elements."""

    text: str
    reads: frozenset[str]
    grows: frozenset[int]
    shrinks: frozenset[int]


def sample_reachable_states(
    interpreter: Interpreter, max_states: int, budget: Budget
) -> Iterator[tuple[State, Enabled]]:
    """Reachable states with their steps. Most continue a run, so that they include late states of large instances."""
    steps, random, todo = FairSteps(interpreter), Random(0), [*islice(interpreter.initial(), max_states)]
    seen = set(todo)
    for _ in range(max_states):
        if not todo:
            return
        budget.check()
        state = todo.pop(random.randrange(len(todo)) if random.random() < 0.2 else -1)
        enabled = steps.enabled(state)
        new = [*{step.taken.state: None for step in enabled.steps if step.taken.state not in seen}]
        seen.update(new)
        todo += random.sample(new, len(new))
        yield state, enabled


class Sample:
    """The steps from states that satisfy the assumptions but not the goal. Raises EvaluationError and Stopped.

    `waiting`: the points that need a helpful step. `pending`: the moves in which the ranking must not grow.
    """

    def __init__(self, claim: LivenessClaim, interpreter: Interpreter, most: int, budget: Budget) -> None:
        self.claim, self.interpreter, self.budget = claim, interpreter, budget
        self.points: dict[Point, int] = {}
        self.moves: list[Move] = []
        self.waiting: set[int] = set()
        self.pending: set[int] = set()
        self._analysis = Analysis(interpreter.spec)
        self._writes = {
            action.qualified: written_variables(interpreter.spec, action) for action in interpreter.spec.actions
        }
        for state, enabled in sample_reachable_states(interpreter, most, budget):
            for names in bindings(interpreter, claim.clause.binders, state, {}):
                self._add_point(names, state, enabled)

    def _add_point(self, names: Env, state: State, enabled: Enabled) -> None:
        ranking, values = RankingInState(self.claim, self.interpreter, names), tuple(names.values())
        if not ranking.is_goal_pending(state) or not ranking.satisfies_assumptions(state):
            return
        before = self.points.setdefault((values, state), len(self.points))
        if not enabled.cut and self.claim.ranking.strong is None:  # a step that a bound disables may be helpful
            self.waiting.add(before)
        for taken, group in enabled.steps:
            action = self.interpreter.spec.actions[taken.action]
            if action.qualified not in self.claim.liveness.excluded:
                arrives = ranking.is_true(self.claim.clause.goal, taken.state)
                if not arrives and ranking.satisfies_assumptions(taken.state):
                    self.pending.add(len(self.moves))
                after = self.points.setdefault((values, taken.state), len(self.points))
                self.moves.append(
                    Move(before, after, action.qualified, group if action.is_fair_alone else None, arrives)
                )

    def measure_set(self, text: str, names: Sequence[ir.Binder], each: ir.RankingSet) -> MeasuredSet:
        """How the moves change a set. `names` are the binders by which it refers to the names of the property."""
        parts = [each.where, *(binder.domain for binder in each.binders)]
        reads = frozenset[str]().union(*(self._analysis.variables_read(part) for part in parts if part is not None))
        places = [i for i, variable in enumerate(self.interpreter.spec.variables) if variable.name in reads]
        known: dict[object, set[tuple[Value, ...]]] = {}
        sets = []
        for values, state in self.points:
            key = (values, self.interpreter.valuation_index(state), *(state[i] for i in places))
            if key not in known:
                self.budget.check()
                bound = {binder.uid: value for binder, value in zip(names, values, strict=True)}
                known[key] = RankingInState(self.claim, self.interpreter, bound).set_elements(each, state)
            sets.append(known[key])
        grows = frozenset(n for n in self.pending if not sets[self.moves[n].after] <= sets[self.moves[n].before])
        shrinks = frozenset(n for n, move in enumerate(self.moves) if not sets[move.before] <= sets[move.after])
        return MeasuredSet(text, reads, grows, shrinks)

    def find_forbidden_growth(self, ranking: Sequence[MeasuredSet]) -> tuple[MeasuredSet, Move] | None:
        """A set with a move in which it grows although no earlier set shrinks."""
        for place, each in enumerate(ranking):
            if wrong := each.grows.difference(*(earlier.shrinks for earlier in ranking[:place])):
                return each, self.moves[min(wrong)]
        return None

    def helpful_steps_by_point(
        self, ranking: Sequence[MeasuredSet], *, any_arrival: bool = False
    ) -> dict[int, set[Group]]:
        """The helpful steps of each point, as in `RankingInState`. `any_arrival`: to reach the goal always helps."""
        smaller = frozenset[int]().union(*(each.shrinks for each in ranking))
        free = {a for a, written in self._writes.items() if any_arrival or not any(written & s.reads for s in ranking)}
        good: dict[int, set[Group]] = {point: set() for point in self.waiting}
        bad: dict[int, set[Group]] = {point: set() for point in self.waiting}
        for n, move in enumerate(self.moves):
            if move.group is not None and move.before in good:
                (good if n in smaller or (move.arrives and move.action in free) else bad)[move.before].add(move.group)
        return {point: groups - bad[point] for point, groups in good.items()}

    def count_defects(self, ranking: Sequence[MeasuredSet]) -> int:
        """The number of points without a helpful step, or with one that does not stay helpful."""
        self.budget.check()
        helpful = self.helpful_steps_by_point(ranking)
        wrong = {point for point, groups in helpful.items() if not groups}
        for n in self.pending.difference(*(each.shrinks for each in ranking)):
            move = self.moves[n]
            if move.before in helpful and move.after in helpful and helpful[move.before] - helpful[move.after]:
                wrong.add(move.before)
        return len(wrong)
