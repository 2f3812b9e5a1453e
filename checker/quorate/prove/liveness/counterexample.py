"""Confirmation of counterexamples to the obligations of a ranking, by the interpreter.

This computes the sets and the helpful steps of concrete states, without the formulas of the obligations.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property

from quorate.bounds import EndOf
from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.spans import span_place, span_text
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.control_paths import control_paths_of
from quorate.prove.liveness.claim import LivenessClaim
from quorate.prove.liveness.order_ends import ending_orders
from quorate.prove.planning.known_start import is_start_known
from quorate.prove.planning.obligations import Obligation
from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.verdict import Clause
from quorate.verdict.values import show

_Group = tuple[int, tuple[Value, ...]]
"""A fair step: the number of its action, and its parameters."""

Refutation = tuple[State | None, Clause]
"""The state after the step that violates an obligation, if it is about a step, and why it is violated."""


@frozen
class RankingInState:
    """The ranking of one property in concrete states. `names` has the values of the names that the property binds."""

    claim: LivenessClaim
    interpreter: Interpreter
    names: Env

    def find_refutation(self, o: Obligation, state: State) -> Refutation | None:
        """The step or state that violates the obligation; None if it is not a counterexample."""
        if o.kind == "start":
            return self.refute_start(state)
        if not (self.is_true(self.claim.clause.goal, state) if o.kind == "stable" else self.is_goal_pending(state)):
            return None
        if o.kind == "helpful":
            stuck = self.satisfies_assumptions(state) and not self.helpful_steps(state)
            what = "no fair step is enabled that always makes the ranking smaller"
            return (None, self.make_explanation(what, self.claim.ranking.span)) if stuck else None
        for taken in self.interpreter.steps(state):
            if isinstance(taken, EnabledStep) and self.interpreter.spec.actions[taken.action].qualified == o.action:
                found = self.explain_step_violation(o, state, taken.state)
                if found is not None and (o.kind == "pending" or self.satisfies_step_premise(state, taken)):
                    return taken.state, found
        return None

    def satisfies_step_premise(self, before: State, taken: EnabledStep) -> bool:
        spec, names = self.interpreter.spec, {binder.uid: value for binder, value in taken.choices}
        premise = self.claim.step_premises(spec).get(spec.actions[taken.action].qualified)
        return premise is None or bool(self.interpreter.evaluate(premise, before, names))

    def explain_step_violation(self, o: Obligation, before: State, after: State) -> Clause | None:
        """Why a step violates the obligation."""
        if self.is_true(self.claim.clause.goal, after):
            return None
        if o.kind == "stable":
            goal = self.claim.clause.goal
            assumed = self.satisfies_assumptions(before) and self.satisfies_assumptions(after)
            return self.make_explanation(f"not ({span_text(goal.span)})", goal.span) if assumed else None
        if o.kind == "pending":
            condition = self.claim.condition
            stopped = condition is not None and not self.is_true(condition, after)
            return (
                self.make_explanation(f"not ({span_text(condition.span)})", condition.span)
                if condition and stopped
                else None
            )
        if not (self.satisfies_assumptions(before) and self.satisfies_assumptions(after)):
            return None
        if o.kind == "ranking":
            return self.explain_growth(before, after)
        if o.kind == "stays" and not self.loses_element(before, after):
            return self.explain_lost_help(o.fair_step, before, after)
        return None

    def explain_lost_help(self, name: str, before: State, after: State) -> Clause | None:
        """The arguments with which the fair step of this name is helpful only in the first state."""
        actions, domains = self.fair_interpreter.spec.actions, self.interpreter.instance.valuations[0].domains
        for number, values in sorted(self.helpful_steps(before, strict=True) - self.helpful_steps(after), key=repr):
            if (action := actions[number]).qualified == name:
                pairs = zip(action.parameters, values, strict=True)
                shown = ", ".join(f"{b.name} = {show(to_value(domains, b.type, value))}" for b, value in pairs)
                what = f"{name}{f' with {shown}' if shown else ''} is no longer helpful, and the ranking is not smaller"
                return self.make_explanation(what, self.claim.ranking.span)
        return None

    def refute_start(self, state: State) -> Refutation | None:
        condition, clause = self.claim.ranking.condition, self.claim.clause
        if condition is None or self.is_true(clause.goal, state) or self.is_true(condition, state):
            return None
        if clause.premise is None and not (
            is_start_known(self.interpreter.spec) and self.interpreter.is_initial(state)
        ):
            return None
        if not all(
            self.is_true(formula, state) for formula in (clause.initially, clause.premise) if formula is not None
        ):
            return None
        return None, self.make_explanation(f"not ({span_text(condition.span)})", condition.span)

    # --- states

    def is_true(self, expr: ir.Expr, state: State) -> bool:
        return bool(self.interpreter.evaluate(expr, state, self.names))

    def is_goal_pending(self, state: State) -> bool:
        """Whether the goal is not reached yet."""
        condition = self.claim.condition
        return (condition is None or self.is_true(condition, state)) and not self.is_true(self.claim.clause.goal, state)

    def satisfies_assumptions(self, state: State) -> bool:
        return all(self.is_true(formula, state) for formula in self.claim.liveness.assumed)

    def set_elements(self, each: ir.RankingSet, state: State) -> set[tuple[Value, ...]]:
        return {
            tuple(names[b.uid] for b in each.binders)
            for names in bindings(self.interpreter, each.binders, state, dict(self.names))
            if each.where is None or self.interpreter.evaluate(each.where, state, names)
        }

    def loses_element(self, before: State, after: State) -> bool:
        return any(self.set_elements(each, before) - self.set_elements(each, after) for each in self.claim.ranking.sets)

    def explain_growth(self, before: State, after: State) -> Clause | None:
        """The set that grows although no earlier one shrinks, with an element that enters it."""
        for each in self.claim.ranking.sets:
            old, new = self.set_elements(each, before), self.set_elements(each, after)
            if new - old:
                return self.make_explanation(
                    f"{span_text(each.span)} grows", each.span, each.binders, min(new - old, key=repr)
                )
            if old - new:
                return None
        return None

    def helpful_steps(self, state: State, *, strict: bool = False) -> set[_Group]:
        """The fair steps that are enabled, and that make progress with every outcome.

        As in the obligations, a step that writes what the ranking reads must make the ranking smaller. Others may also
        reach the goal. An outcome past the end of an order counts as progress unless the test is `strict`, but a real
        end acts like a guard.
        """
        helps: dict[_Group, bool] = {}
        for taken in self.fair_interpreter.steps(state):
            if isinstance(taken, FailedStep) or (isinstance(taken, CutStep) and taken.bound in self.real_ends):
                continue
            action = self.fair_interpreter.spec.actions[taken.action]
            if len(taken.choices) < len(action.parameters):
                raise ValueError("the domain of a parameter ends at the bound of an order")
            if not self.is_fair(taken, state):
                continue
            group = taken.action, tuple(value for _, value in taken.choices[: len(action.parameters)])
            better = not strict if isinstance(taken, CutStep) else self.makes_progress(action, state, taken.state)
            helps[group] = helps.get(group, True) and better
        return {group for group, always in helps.items() if always}

    def makes_progress(self, action: ir.ActionDecl, before: State, after: State) -> bool:
        if not self.is_true(self.claim.clause.goal, after):
            return self.loses_element(before, after)
        with suppress(EvaluationError):  # the ranking need not be defined at the goal, and then nothing is known of it
            if self.loses_element(before, after):
                return True
        return self.ranking_variables.isdisjoint(written_variables(self.fair_interpreter.spec, action))

    @cached_property
    def real_ends(self) -> frozenset[EndOf]:
        return frozenset(map(EndOf, ending_orders(self.interpreter.spec)))

    @cached_property
    def ranking_variables(self) -> frozenset[str]:
        """The variables that the ranking reads."""
        analysis, sets = Analysis(self.interpreter.spec), self.claim.ranking.sets
        found = [each.where for each in sets] + [binder.domain for each in sets for binder in each.binders]
        return frozenset[str]().union(*(analysis.variables_read(expr) for expr in found if expr is not None))

    @cached_property
    def fair_interpreter(self) -> Interpreter:
        """The interpreter with only the fair steps that the proof can use."""
        instance = self.interpreter.instance
        return Interpreter(replace(instance, spec=self.claim.with_fair_steps(instance.spec)))

    def is_fair(self, taken: EnabledStep | CutStep, state: State) -> bool:
        """Whether the condition of the step's fairness is true."""
        fairness = self.fair_interpreter.spec.actions[taken.action].fairness
        where = None if fairness is None else fairness.where
        names = {binder.uid: value for binder, value in taken.choices}
        return where is None or bool(self.interpreter.evaluate(where, state, names))

    def make_explanation(
        self, what: str, at: Span, binders: Sequence[ir.Binder] = (), values: Sequence[Value] = ()
    ) -> Clause:
        """What fails, with the values of the names."""
        domains = self.interpreter.instance.valuations[0].domains
        names = {b: self.names[b.uid] for b in self.claim.clause.binders} | dict(zip(binders, values, strict=True))
        shown = tuple((b.name, to_value(domains, b.type, value)) for b, value in names.items())
        return Clause(what, shown, span_place(at))


def written_variables(spec: ir.Spec, action: ir.ActionDecl) -> frozenset[str]:
    """The variables that an action can write, without ghost state."""
    return frozenset[str]().union(*(path.writes for path in control_paths_of(spec, replace(action, ghost_updates=()))))
