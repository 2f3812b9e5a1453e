"""The properties and the fairness of a spec on one behaviour, which ends in a loop or by stuttering."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from quorate.interpret.closures import Env
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.replay import due_groups


class Lasso:
    """After its last state, the behaviour goes on with `states[loop_from]`. Behaviours share the values `known`."""

    def __init__(
        self, interpreter: Interpreter, known: dict[Any, Any], states: Sequence[State], loop_from: int
    ) -> None:
        self._known = known
        self._interpreter, self._states, self._loop_from = interpreter, states, loop_from
        self._steps = [*zip(states, [*states[1:], states[loop_from]], strict=True)]

    def satisfies(self, property_: ir.Property | ir.Liveness) -> bool:
        """Raises EvaluationError."""
        holds = self._holds
        if isinstance(property_, ir.Property) and property_.kind == "step":
            return all(holds(property_.clauses, after, before) for before, after in self._steps)
        if isinstance(property_, ir.Property):
            return all(holds(property_.clauses, each) for each in self._states)
        loop = self._steps[self._loop_from :]
        is_assumed = (
            all(holds(property_.assumed, state) for state, _ in loop)
            and all(holds(property_.assumed_of_steps, after, before) for before, after in loop if after != before)
            and all(any(self._events(each.goal, each.taken, {})[self._loop_from :]) for each in property_.recurring)
        )
        choices = ((clause, names) for clause in property_.clauses for names in self._choices(clause.binders, {}))
        return not is_assumed or all(self._follows(*each) for each in choices)

    def is_fair(self, fair_steps: FairSteps) -> bool:
        loop = self._steps[self._loop_from :]
        enabled = [fair_steps.enabled(state) for state, _ in loop]
        pairs = zip(enabled, loop, strict=True)
        return due_groups(fair_steps, enabled) <= {
            group for found, step in pairs for taken, group in found.steps if taken.state == step[1]
        }

    def _value(self, formula: ir.Expr, state: State, names: Env, old: State | None = None) -> Any:
        if (key := (id(formula), state, old, *names.items())) not in self._known:
            self._known[key] = self._interpreter.evaluate(formula, state, names, old)
        return self._known[key]

    def _holds(self, clauses: Sequence[ir.Expr], state: State, old: State | None = None) -> bool:
        return all(self._value(each, state, {}, old) for each in clauses)

    def _choices(self, binders: Sequence[ir.Binder], names: Env) -> Iterator[Env]:
        if not binders:
            yield names
            return
        for value in self._interpreter.choices(binders[0], self._states[0], names):
            yield from self._choices(binders[1:], {**names, binders[0].uid: value})

    def _events(self, formula: ir.Expr, steps: Sequence[ir.StepMatch], names: Env) -> list[bool]:
        """For each position, whether the next step is one of these; without any, whether the formula is true."""
        evaluate = self._value
        if not steps:
            return [evaluate(formula, each, names) for each in self._states]
        conditions = [each.condition for each in steps if each.condition is not None]
        return [a != b and any(evaluate(each, b, names, a) for each in conditions) for a, b in self._steps]

    def _follows(self, clause: ir.LeadsTo, names: Env) -> bool:
        if clause.initially is not None and not self._value(clause.initially, self._states[0], names):
            return True
        goals, start = self._events(clause.goal, clause.taken, names), self._loop_from
        if clause.form != "eventually":
            missed = goals if clause.taken else [not each for each in goals]
            return not any(missed[start if clause.form == "eventually always" else 0 :])
        if clause.premise is None:
            return any(goals)
        delay = bool(clause.trigger and not clause.taken)
        premises = self._events(clause.premise, clause.trigger, names)
        return all(any(goals[min(i + delay, start) :]) for i, is_true in enumerate(premises) if is_true)
