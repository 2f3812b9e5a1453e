"""Limits of zero, such as `crashes <= 0`, without their counters, which are in the centre.

Such a counter stays at zero, and its bound disables each step that it counts. A bound that is simply false does the
same, so the result has the same states, steps, undefined operations and bounds.
"""

from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language.ir import build
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT
from quorate.reduction.over_approximation import with_actions
from quorate.search.problem import Problem


def without_idle_counters(problem: Problem) -> Problem:
    """The problem in which no step reads or writes the counter of a limit of zero."""
    return with_actions(problem, tuple(map(_drop_zero_counter, problem.interpreter.spec.actions)))


def _drop_zero_counter(action: ir.ActionDecl) -> ir.ActionDecl:
    for i, statement in enumerate(action.body):
        match statement:
            case ir.Within(bound=Limit(name, 0)) if name in ACTION_KINDS_BY_LIMIT:
                never = replace(statement, condition=build.boolean(False, statement.span))
                return replace(action, body=(*action.body[:i], never), ghost_updates=())
    return action
