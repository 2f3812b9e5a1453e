"""Decides goals in one finite scope: the result is a counterexample, or the cheapest premises that suffice."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress

from quorate.infer.search.goals import Goals, InductionGoal, Premise
from quorate.infer.search.sat import SatSolver
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.language import types as ty
from quorate.prove.logic.environment import SymbolicState
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import Sort, Uninterpreted
from quorate.prove.logic.terms import Term, subterms
from quorate.prove.logic.values import NotInLogic
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.slots import make_grounder, with_slots
from quorate.source import SpecError
from quorate.support.work import PER_SECOND, TooCostly

_SLICE_SECONDS = 0.5  # seconds of work for grounding, after which a time limit can end it


class ScopeSolver:
    """A SAT solver for the goals of one plan. It learns from each query. Large sets of messages get slots.

    While it grounds a large goal, it calls `working`, which may raise.
    """

    def __init__(self, goals: Goals, scope: FiniteScope, working: Callable[[InductionGoal], None]) -> None:
        self.goals, self.scope, self.working = goals, scope, working
        self.grounder = make_grounder(scope if scope.slots else with_slots(scope, goals.plan.spec))
        self._sat = SatSolver(self.grounder.circuit)
        self._grounded: dict[InductionGoal, list[int]] = {}

    def close(self) -> None:
        self._sat.close()

    @property
    def work_seconds(self) -> float:
        """The work of all queries so far, with their grounding."""
        return self._sat.work_seconds + self.grounder.meter.spent / PER_SECOND

    def decide(
        self, goal: InductionGoal, premises: Sequence[Premise], free: int = 0
    ) -> FiniteModel | frozenset[Premise] | None:
        """A counterexample in which all premises hold, or some that suffice. Earlier premises are preferred.

        The first `free` ones are equally good. The result is None if the solver cannot decide the goal.
        """
        sat, fixed, optional = (
            self._sat,
            self._goal_literals(goal),
            self._literals(goal, map(self.goals.formula, premises)),
        )
        answer, low, high = sat.is_satisfiable([*fixed, *optional[:free]]), free, free
        if answer and free < len(premises):
            answer, low, high = sat.is_satisfiable([*fixed, *optional]), free + 1, len(premises)
        if answer is not False:
            return FiniteModel(self.scope, sat.true_variables()) if answer else None
        core = sat.core()
        while low < (high := max((i + 1 for i in range(high) if optional[i] in core), default=0)):
            middle = (low + high) // 2  # bisect for the shortest prefix that suffices
            if sat.is_satisfiable([*fixed, *optional[:middle]]) is False:
                core, high = sat.core(), middle
            else:
                low = middle + 1
        used = [x for x in dict.fromkeys(optional) if x in core and x not in fixed]
        if len(costly := [x for x in used if x not in optional[:free]]) > 1:
            kept = [*fixed, *optional[:free], costly[-1]]  # the bisection has shown that the last one is needed
            core = sat.minimize_core(kept, costly[:-1], core)
        return frozenset(premises[optional.index(x)] for x in core.intersection(optional).difference(fixed))

    def follows(self, goal: InductionGoal, premises: Sequence[Premise]) -> bool | None:
        """Whether the goal follows; None if the solver cannot decide it."""
        answer = self._sat.is_satisfiable(
            [*self._goal_literals(goal), *self._literals(goal, map(self.goals.formula, premises))]
        )
        return None if answer is None else not answer

    def decode_state(self, model: FiniteModel, values: SymbolicState) -> tuple[Instance, State] | None:
        """The state with these values in a counterexample; None if they are not values of their types."""
        plan = self.goals.plan
        decoder = Decoder(plan.spec, plan.evaluator, FiniteStructure(model, self.grounder))
        try:
            instance = decoder.decode_instance()
            state = decoder.decode_state(instance, {name: values(name) for name in plan.state})
        except SpecError, NotInLogic, EvaluationError, LookupError, ValueError:
            return None
        tests = (instance.valuations[0].domains.range_checker(v.type) for v in plan.spec.variables)
        return (
            None if any(test and test(value) for test, value in zip(tests, state, strict=False)) else (instance, state)
        )

    def _goal_literals(self, goal: InductionGoal) -> list[int]:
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
                values = self.grounder.ground_scalar(term, {})
                yield from (-literal for element, literal in values.items() if element > earlier[term.sort])
                earlier[term.sort] += 1

    def _literals(self, goal: InductionGoal, formulas: Iterable[Term]) -> list[int]:
        return [self._literal(goal, formula) for formula in formulas]

    def _literal(self, goal: InductionGoal, formula: Term) -> int:
        """Each slice keeps the subformulas that it has finished. Slices grow, so that one of them finishes all."""
        grounder, seconds = self.grounder, 0.0
        while True:
            with suppress(TooCostly), grounder.limit_work(seconds := seconds + _SLICE_SECONDS):
                return grounder.ground_closed_formula(formula)
            self.working(goal)
