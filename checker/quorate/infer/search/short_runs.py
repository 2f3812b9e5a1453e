"""Bounded model checking in which the solver chooses the constants.

Some protocols take steps only if several constants fit together, which random values seldom do. The solver finds
values with which a short run violates a clause. They are only a proposal: the interpreter samples their valuation.
"""

from collections.abc import Callable, Mapping
from contextlib import suppress
from itertools import pairwise

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search.goals import Goals, InductionGoal
from quorate.infer.search.scopes import ScopeSolver
from quorate.infer.search.sizes import ScopeSizes
from quorate.interpret.instance import Instance
from quorate.prove.logic import terms as t
from quorate.prove.logic.environment import SymbolicState
from quorate.prove.logic.symbols import SpecVariable
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, SymbolicValue
from quorate.prove.planning.transitions import translate_transition
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.source import SpecError

_STEPS = 4  # so that each element of a sort can take part in a step of its own

_State = Mapping[str, SymbolicValue]


class ShortRuns:
    """The runs of at most a few steps, for all valuations of one scope."""

    def __init__(self, goals: Goals, working: Callable[[InductionGoal], None]) -> None:
        self.goals, self.plan = goals, goals.plan
        symbol, variables = self.plan.evaluator.signature.unknown_value, self.plan.spec.variables
        later = ({v.name: symbol(v.type, SpecVariable(v.name, i + 1)) for v in variables} for i in range(_STEPS))
        self.states: list[_State] = [self.plan.start, *later]
        steps = (self._step(i, *pair) for i, pair in enumerate(pairwise(self.states), start=1))
        self.facts = (*(fact.formula for fact in (*self.plan.axioms, *self.plan.initial)), *steps)
        scope = ScopeSizes(self.plan).largest_scope(self.facts)
        self.solver = None if scope is None else ScopeSolver(goals, scope, working)

    def close(self) -> None:
        if self.solver is not None:
            self.solver.close()

    def violating_instance(self, clause: Conjecture) -> Instance | None:
        """An instance in which a run violates the clause, if the solver finds one."""
        if self.solver is None:
            return None
        last = self.states[-1].__getitem__
        model = self.solver.decide(InductionGoal(clause, self.goals.clause_term(clause, last), self.facts), [])
        found = self.solver.decode_state(model, last) if isinstance(model, FiniteModel) else None
        return None if found is None else found[0]

    def _step(self, number: int, before: _State, after: _State) -> Term:
        """The formula that a step leads from one state to the other, or that they are equal."""
        e, variables = self.plan.evaluator, self.plan.spec.variables

        def becomes(values: SymbolicState) -> Term:
            return t.and_(*(e.signature.equal(v.type, after[v.name], values(v.name)) for v in variables))

        ways = [becomes(before.__getitem__)]
        for each in self.plan.transitions:
            with suppress(NotInLogic, SpecError):  # the proof leaves such a step out, too
                step = translate_transition(e, each.path, before, number)
                conditions = (*(f.formula for f in step.guards), *(c.formula for c in step.checks))
                ways.append(t.and_(*conditions, becomes(step.after.state)))
        return t.or_(*ways)
