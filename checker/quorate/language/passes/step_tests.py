"""Statements for the end of a body, which test the step that the body has taken."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.language import ir
from quorate.language.analyses.changes import changes
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import false_past_the_end, passed_orders
from quorate.language.ir import build
from quorate.language.traverse import freshened, written


class StepTests:
    """Adds tests for some `steps` to the actions of a spec. A step that changes nothing is not tested."""

    def __init__(self, spec: ir.Spec, steps: Sequence[ir.StepMatch]) -> None:
        self._spec, self._steps = spec, steps
        self._analysis = Analysis(spec)

    def concern(self, action: ir.ActionDecl) -> bool:
        """Whether a step of the action can be one of the steps."""
        return any(step.is_of(action) for step in self._steps)

    def restricted(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action with only these steps."""
        guard = ir.Require(self._matches(action), action.span)
        moves = ir.Require(self._changes(action), action.span)
        return replace(action, body=(*action.body, moves, *self._defined(action), guard))

    def recording(self, action: ir.ActionDecl, flag: ir.Read) -> ir.ActionDecl:
        """The action that stores whether its step is one of these."""
        return self._assigning(action, flag, self._matches(action))

    def toggling(self, action: ir.ActionDecl, flag: ir.Read) -> ir.ActionDecl:
        """The action that negates the flag in each of these steps."""
        if not self.concern(action):
            return action
        return self._assigning(action, flag, build.compare(flag, "!=", self._matches(action)))

    def _assigning(self, action: ir.ActionDecl, flag: ir.Read, value: ir.Expr) -> ir.ActionDecl:
        then = (*self._defined(action), ir.Assign(flag.name, value, flag.span))
        return replace(action, body=(*action.body, ir.Choice(((self._changes(action), then),), (), flag.span)))

    def _changes(self, action: ir.ActionDecl) -> ir.Expr:
        return changes(self._spec, written(self._spec, action), action.span)

    def _matches(self, action: ir.ActionDecl) -> ir.Expr:
        """The condition that a step matches. With an argument past the end of an order, it is false."""
        cases = [
            build.all_of([false_past_the_end(step.where, self._analysis), *filter(None, [step.condition])])
            for step in self._steps
            if step.is_of(action)
        ]
        return freshened(build.any_of(cases or [build.truth(False, action.span)]))

    def _defined(self, action: ir.ActionDecl) -> tuple[ir.Statement, ...]:
        """A bound that is always true and evaluates the condition first, if that can pass the end of an order.
        The condition must then be undefined, as in a property, and not disable the step."""
        if not passed_orders(self._spec, [step.condition for step in self._steps if step.is_of(action)]):
            return ()
        return (
            ir.Within(
                build.evaluated(self._matches(action)), Constraint("true"), action.span, origin=ir.Origin.EVALUATION
            ),
        )


def if_changed(
    spec: ir.Spec, action: ir.ActionDecl, then: tuple[ir.Statement, ...], ignored: Iterable[str] = ()
) -> tuple[ir.Statement, ...]:
    """The body of the action, followed by more statements if it has changed a variable that is not ignored."""
    changed = changes(spec, written(spec, action).difference(ignored), action.span)
    return (*action.body, ir.Choice(((changed, then),), (), action.span))
