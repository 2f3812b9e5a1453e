"""Decides goals in one finite scope: the result is a counterexample, or the cheapest premises that suffice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress

from quorate.infer.search.goals import Goals, InductionGoal, Premise, SymbolicState
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.language import types as ty
from quorate.prove.logic.structure import Decoder, Structure
from quorate.prove.logic.symbols import Sort, Uninterpreted
from quorate.prove.logic.terms import Term, subterms
from quorate.prove.logic.values import NotInLogic
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.slots import with_slots
from quorate.source import SpecError
from quorate.support.work import TooCostly

_SECONDS = 2.0  # of work for one query; the prover decides the goals that need more
_SLICE = 0.5  # seconds of work for grounding, after which a time limit can end it


class ScopeSolver:
    """A SAT solver for the goals of one plan. It learns from each query. Large sets of messages get slots.

    While it grounds a large goal, it calls `working`, which may raise.
    """

    def __init__(
        self, goals: Goals, scope: FiniteScope, profile: Profile, working: Callable[[InductionGoal], None]
    ) -> None:
        self.goals, self.scope, self.working = goals, scope, working
        self.check = FiniteCheck(scope if scope.slots else with_slots(scope, goals.plan.spec), _SECONDS, profile)
        self._grounded: dict[InductionGoal, list[int]] = {}

    def close(self) -> None:
        self.check.close()

    def decide(
        self, goal: InductionGoal, premises: Sequence[Premise], free: int = 0
    ) -> FiniteModel | frozenset[Premise] | None:
        """A counterexample in which all premises hold, or some that suffice. Earlier premises are preferred.

        The first `free` ones are equally good. The result is None if the solver cannot decide the goal.
        """
        fixed, optional = self._fixed(goal), self._literals(goal, map(self.goals.formula, premises))
        answer = self.check.solve([*fixed, *optional[:free]], model=free == len(premises))
        low, high = free, free
        if answer["answer"] == "sat" and free < len(premises):
            answer, low, high = self.check.solve([*fixed, *optional]), free + 1, len(premises)
        if answer["answer"] == "sat":
            return FiniteModel(self.scope, frozenset(answer.get("model", ())))
        if answer["answer"] != "unsat":
            return None
        core = set(answer["core"])
        while low < (high := max((i + 1 for i in range(high) if optional[i] in core), default=0)):
            middle = (low + high) // 2  # bisect for the shortest prefix that suffices
            answer = self.check.solve([*fixed, *optional[:middle]], model=False)
            if answer["answer"] == "unsat":
                core, high = set(answer["core"]), middle
            else:
                low = middle + 1
        used = [x for x in dict.fromkeys(optional) if x in core and x not in fixed]
        if len(costly := [x for x in used if x not in optional[:free]]) > 1:
            kept = [*fixed, *optional[:free], costly[-1]]  # the bisection has shown that the last one is needed
            few = self.check.solve([*kept, *costly[:-1]], smallest=True, kept=kept, model=False).get("smallest", [])
            used = self.check.solve(few, model=False).get("core", used)
        return frozenset(premises[optional.index(x)] for x in used if x not in fixed)

    def follows(self, goal: InductionGoal, premises: Sequence[Premise]) -> bool | None:
        """Whether the goal follows; None if the solver cannot decide it."""
        given = [*self._fixed(goal), *self._literals(goal, map(self.goals.formula, premises))]
        answer = self.check.solve(given, model=False)["answer"]
        return {"unsat": True, "sat": False}.get(answer)

    def state(self, model: FiniteModel, values: SymbolicState) -> tuple[Instance, State] | None:
        """The state with these values in a counterexample; None if they are not values of their types."""
        plan = self.goals.plan
        decoder = Decoder(plan.spec, plan.evaluator, Structure(model, self.check.grounder))
        try:
            instance = decoder.instance()
            state = decoder.state(instance, {name: values(name) for name in plan.state})
        except (SpecError, NotInLogic, EvaluationError, LookupError, ValueError):
            return None
        tests = (instance.worlds[0].domains.outside(v.type) for v in plan.spec.variables)
        return (
            None if any(test and test(value) for test, value in zip(tests, state, strict=False)) else (instance, state)
        )

    def _fixed(self, goal: InductionGoal) -> list[int]:
        if goal not in self._grounded:
            *given, claim = *self._symmetry_breaking(goal), *self._literals(goal, (*goal.facts, goal.formula))
            self._grounded[goal] = [*given, -claim]
        return self._grounded[goal]

    def _symmetry_breaking(self, goal: InductionGoal) -> Iterator[int]:
        """Literals that make the n-th constant of a sort one of its first n elements, which are interchangeable."""
        if self.goals.has_choose:
            return  # `choose` can distinguish elements and quorums
        earlier: Counter[Sort] = Counter()
        for term in dict.fromkeys(subterms(goal.formula)):
            if isinstance(term.name, Uninterpreted) and not term.args and isinstance(term.sort, ty.Sort | ty.Quorum):
                values = self.check.grounder.scalar(term, {})
                yield from (-literal for element, literal in values.items() if element > earlier[term.sort])
                earlier[term.sort] += 1

    def _literals(self, goal: InductionGoal, formulas: Iterable[Term]) -> list[int]:
        return [self._literal(goal, formula) for formula in formulas]

    def _literal(self, goal: InductionGoal, formula: Term) -> int:
        """Each slice keeps the subformulas that it has finished. Slices grow, so that one of them finishes all."""
        grounder, seconds = self.check.grounder, 0.0
        while True:
            with suppress(TooCostly), grounder.limited(seconds := seconds + _SLICE):
                return grounder.literal(formula)
            self.working(goal)
