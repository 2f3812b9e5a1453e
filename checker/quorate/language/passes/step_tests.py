"""Statements for the end of a body, which test the step that the body has taken."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.language import ir
from quorate.language.analyses.changes import state_change_condition
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import guard_against_order_ends, passed_orders
from quorate.language.ir import build
from quorate.language.traverse import assigned_variables, with_fresh_uids


class StepTests:
    """Adds tests for some `steps` to the actions of a spec. A step that changes nothing is not tested."""

    def __init__(self, spec: ir.Spec, steps: Sequence[ir.StepMatch]) -> None:
        self._spec, self._steps = spec, steps
        self._analysis = Analysis(spec)

    def applies_to(self, action: ir.ActionDecl) -> bool:
        """Whether a step of the action can be one of the steps."""
        return any(step.applies_to(action) for step in self._steps)

    def restrict_action(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action with only these steps."""
        moves = ir.Require(self._state_change_condition(action), action.span)
        return replace(action, body=(*action.body, moves, *self.match_statements(action)))

    def match_statements(self, action: ir.ActionDecl) -> tuple[ir.Statement, ...]:
        """The statements that pass if the step matches, also if it changes nothing."""
        return *self._definedness_statements(action), ir.Require(self._match_condition(action), action.span)

    def record_match_in_flag(self, action: ir.ActionDecl, flag: ir.Read) -> ir.ActionDecl:
        """The action that stores whether its step is one of these."""
        return self._assign_flag_if_changed(action, flag, self._match_condition(action))

    def toggle_flag_on_match(self, action: ir.ActionDecl, flag: ir.Read) -> ir.ActionDecl:
        """The action that negates the flag in each of these steps."""
        if not self.applies_to(action):
            return action
        return self._assign_flag_if_changed(action, flag, build.compare(flag, "!=", self._match_condition(action)))

    def _assign_flag_if_changed(self, action: ir.ActionDecl, flag: ir.Read, value: ir.Expr) -> ir.ActionDecl:
        then = (*self._definedness_statements(action), ir.Assign(flag.name, value, flag.span))
        return replace(
            action, body=(*action.body, ir.Choice(((self._state_change_condition(action), then),), (), flag.span))
        )

    def _state_change_condition(self, action: ir.ActionDecl) -> ir.Expr:
        return state_change_condition(self._spec, assigned_variables(self._spec, action), action.span)

    def _match_condition(self, action: ir.ActionDecl) -> ir.Expr:
        """The condition that a step matches. With an argument past the end of an order, it is false."""
        cases = [
            build.all_of([guard_against_order_ends(step.where, self._analysis), *filter(None, [step.condition])])
            for step in self._steps
            if step.applies_to(action)
        ]
        return with_fresh_uids(build.any_of(cases or [build.boolean(False, action.span)]))

    def _definedness_statements(self, action: ir.ActionDecl) -> tuple[ir.Statement, ...]:
        """A bound that is always true and evaluates the condition first, if that can pass the end of an order.
        The condition must then be undefined, as in a property, and not disable the step."""
        if not passed_orders(self._spec, [step.condition for step in self._steps if step.applies_to(action)]):
            return ()
        return (
            ir.Within(
                build.evaluate_then_true(self._match_condition(action)),
                Constraint("true"),
                action.span,
                origin=ir.Origin.EVALUATION,
            ),
        )


def append_if_state_changed(
    spec: ir.Spec, action: ir.ActionDecl, then: tuple[ir.Statement, ...], ignored: Iterable[str] = ()
) -> tuple[ir.Statement, ...]:
    """The body of the action, followed by more statements if it has changed a variable that is not ignored."""
    changed = state_change_condition(spec, assigned_variables(spec, action).difference(ignored), action.span)
    return (*action.body, ir.Choice(((changed, then),), (), action.span))
