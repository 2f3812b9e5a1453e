"""The properties and the fairness of a spec on one behaviour, which ends in a loop or by stuttering."""

from collections.abc import Iterator, Sequence
from typing import Any

from quorate.interpret.closures import Env
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.replay import due_groups


class Lasso:
    """A behaviour that goes on with `states[loop_from]` after its last state.

    `known` caches the values of formulas, and several lassos can share it.
    """

    def __init__(
        self, interpreter: Interpreter, known: dict[Any, Any], states: Sequence[State], loop_from: int
    ) -> None:
        self._cache = known
        self._interpreter, self._states, self._loop_from = interpreter, states, loop_from
        self._steps = [*zip(states, [*states[1:], states[loop_from]], strict=True)]

    def satisfies(self, property_: ir.Property | ir.Liveness) -> bool:
        """Whether the behaviour satisfies a property. Raises EvaluationError."""
        holds = self._all_hold
        if isinstance(property_, ir.Property) and property_.kind == "step":
            return all(holds(property_.clauses, after, before) for before, after in self._steps)
        if isinstance(property_, ir.Property):
            return all(holds(property_.clauses, state) for state in self._states)
        loop = self._steps[self._loop_from :]
        is_assumed = (
            all(holds(property_.assumed, state) for state, _ in loop)
            and all(holds(property_.assumed_of_steps, after, before) for before, after in loop if after != before)
            and all(
                any(self._truth_by_position(recurring.goal, recurring.taken, {})[self._loop_from :])
                for recurring in property_.recurring
            )
        )
        choices = ((clause, names) for clause in property_.clauses for names in self._bindings(clause.binders, {}))
        return not is_assumed or all(self._satisfies_clause(*choice) for choice in choices)

    def is_fair(self, fair_steps: FairSteps) -> bool:
        """Whether the loop is fair: it takes a step for each fairness condition that is enabled often enough in it."""
        loop = self._steps[self._loop_from :]
        enabled = [fair_steps.enabled(state) for state, _ in loop]
        pairs = zip(enabled, loop, strict=True)
        return due_groups(fair_steps, enabled) <= {
            group for options, step in pairs for taken, group in options.steps if taken.state == step[1]
        }

    def _evaluate(self, formula: ir.Expr, state: State, names: Env, old: State | None = None) -> Any:
        if (key := (id(formula), state, old, *names.items())) not in self._cache:
            self._cache[key] = self._interpreter.evaluate(formula, state, names, old)
        return self._cache[key]

    def _all_hold(self, clauses: Sequence[ir.Expr], state: State, old: State | None = None) -> bool:
        return all(self._evaluate(clause, state, {}, old) for clause in clauses)

    def _bindings(self, binders: Sequence[ir.Binder], names: Env) -> Iterator[Env]:
        """Yield `names` extended by each combination of values for the binders."""
        if not binders:
            yield names
            return
        for value in self._interpreter.choices(binders[0], self._states[0], names):
            yield from self._bindings(binders[1:], {**names, binders[0].uid: value})

    def _truth_by_position(self, formula: ir.Expr, steps: Sequence[ir.StepMatch], names: Env) -> list[bool]:
        """Return for each position whether its step is one of `steps`. Without `steps`, whether `formula` holds."""
        evaluate = self._evaluate
        if not steps:
            return [evaluate(formula, state, names) for state in self._states]
        conditions = [step.condition for step in steps if step.condition is not None]
        return [a != b and any(evaluate(condition, b, names, a) for condition in conditions) for a, b in self._steps]

    def _satisfies_clause(self, clause: ir.LeadsTo, names: Env) -> bool:
        if clause.initially is not None and not self._evaluate(clause.initially, self._states[0], names):
            return True
        goals = self._truth_by_position(clause.goal, clause.taken, names)
        start = self._loop_from
        if clause.form != "eventually":
            missed = goals if clause.taken else [not is_reached for is_reached in goals]
            return not any(missed[start if clause.form == "eventually always" else 0 :])
        if clause.premise is None:
            return any(goals)
        delay = bool(clause.trigger and not clause.taken)
        premises = self._truth_by_position(clause.premise, clause.trigger, names)
        return all(any(goals[min(i + delay, start) :]) for i, is_true in enumerate(premises) if is_true)
