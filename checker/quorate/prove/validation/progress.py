"""The interpreter's side of a ranking: its sets and its helpful steps in any state, with counted work."""

from collections.abc import Iterator, Sequence
from enum import Enum, auto

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.prove.liveness.claim import LivenessClaim
from quorate.prove.validation.reference import ReferenceInterpreter
from quorate.support.frozen import frozen


class Helpfulness(Enum):
    """What a fair step does. A proof must count one that `SHRINKS` as helpful, and must not count one with `NO`."""

    SHRINKS = auto()  # it is enabled, and each outcome takes an element out of a set
    MAYBE = auto()  # some outcomes reach the goal instead, or go past the end of an order
    NO = auto()


@frozen
class RankingValues:
    """A clause for these values of its `names`. The actions of the `reference` are the fair steps of its proof.

    All methods raise EvaluationError, CutOff and TooCostly.
    """

    claim: LivenessClaim
    reference: ReferenceInterpreter
    names: Env

    def is_true(self, formula: ir.Expr | None, state: State) -> bool:
        """Whether a formula is true. A missing one is."""
        return formula is None or bool(self.reference.value(formula, state, self.names))

    def is_goal_pending(self, state: State) -> bool:
        return self.is_true(self.claim.condition, state) and not self.is_true(self.claim.clause.goal, state)

    def satisfies_assumptions(self, state: State) -> bool:
        return all(self.is_true(formula, state) for formula in self.claim.liveness.assumed)

    def needs_progress(self, state: State) -> bool:
        """Whether the proof has to show progress."""
        return self.is_goal_pending(state) and self.satisfies_assumptions(state)

    def bindings(
        self, binders: Sequence[ir.Binder], state: State, names: Env, *, of_step: bool = False
    ) -> Iterator[Env]:
        """The names together with each choice of values for the binders, which may be the parameters of a step."""
        if not binders:
            yield names
            return
        for value in (self.reference.parameter_values if of_step else self.reference.binder_values)(
            binders[0], state, names
        ):
            yield from self.bindings(binders[1:], state, {**names, binders[0].uid: value}, of_step=of_step)

    # --- sets

    def set_elements(self, each: ir.RankingSet, state: State) -> set[tuple[Value, ...]]:
        return {
            tuple(names[b.uid] for b in each.binders)
            for names in self.bindings(each.binders, state, self.names)
            if each.where is None or self.reference.value(each.where, state, names)
        }

    def loses_element(self, sets: Sequence[ir.RankingSet], before: State, after: State) -> bool:
        return any(self.set_elements(each, before) - self.set_elements(each, after) for each in sets)

    def is_before(self, hint: ir.Least, state: State, a: Value, b: Value) -> bool:
        return bool(self.reference.value(hint.order, state, {**self.names, hint.least.uid: a, hint.other.uid: b}))

    def has_least_elements(self, state: State) -> bool:
        for hint in self.claim.ranking.least:
            values = self.reference.binder_values(hint.least, state, self.names)
            if values and not any(all(self.is_before(hint, state, a, b) for b in values) for a in values):
                return False
        return True

    # --- steps

    @property
    def fair_actions(self) -> range:
        return range(len(self.reference.spec.actions))

    def action_index(self, action: str) -> int:
        return [each.qualified for each in self.reference.spec.actions].index(action)

    def strong_step_arguments(self, strong: ir.StrongStep, state: State) -> tuple[Value, ...]:
        return tuple(self.reference.value(argument, state, self.names) for argument in strong.arguments)

    def fair_step_outcomes(self, action: int, arguments: Sequence[Value], state: State) -> list[State | None]:
        """The states after a fair step, or None past the end of an order. Empty if it does not count as enabled."""
        decl, names = self.reference.spec.actions[action], dict[int, Value]()
        for binder, value in zip(decl.parameters, arguments, strict=True):
            if value not in self.reference.parameter_values(binder, state, names):
                return []
            names[binder.uid] = value
        found = self.reference.all_outcomes(action, state, names)
        where = None if decl.fairness is None else decl.fairness.where
        return found if not found or where is None or self.reference.value(where, state, names) else []

    def classify_helpfulness(self, action: int, arguments: Sequence[Value], state: State) -> Helpfulness:
        outcomes = self.fair_step_outcomes(action, arguments, state)
        others = [
            after
            for after in outcomes
            if after is None or not self.loses_element(self.claim.ranking.sets, state, after)
        ]
        if not outcomes or not all(after is None or self.is_true(self.claim.clause.goal, after) for after in others):
            return Helpfulness.NO
        return Helpfulness.MAYBE if others else Helpfulness.SHRINKS

    def can_progress(self, state: State) -> bool:
        """Whether some fair step may count as helpful."""
        for action in self.fair_actions:
            parameters = self.reference.spec.actions[action].parameters
            for names in self.bindings(parameters, state, {}, of_step=True):
                if self.classify_helpfulness(action, [names[b.uid] for b in parameters], state) is not Helpfulness.NO:
                    return True
        return False
