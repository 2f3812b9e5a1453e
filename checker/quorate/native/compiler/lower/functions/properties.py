"""C functions for properties: one for each goal, and one that decides whether a state without steps is a deadlock."""

from collections.abc import Sequence
from functools import partial

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.local_properties import LocalProperty
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.functions.actions import ERROR, FIRST_GOAL
from quorate.native.compiler.lower.values import ACTION, STATE_AFTER, STATE_BEFORE, THE_WORKER, LoweredValue
from quorate.native.compiler.shapes import size
from quorate.search.problem import Goal

NODE = c.Name("node", c.WORD)
"""A parameter of the functions for local properties: the node to check, counted from 1, or 0 for all nodes."""

NO_ACTION = (1 << 32) - 1


def goal_function(encoding: Encoding, number: int, goal: Goal, local: LocalProperty | None = None) -> c.Function:
    """The function that checks one goal in a state or, for step properties, in a step.

    `local`: the form of a local property. The function then has the parameter NODE.
    """
    is_step = goal.kind == "step"
    parameters = (STATE_BEFORE, ACTION, STATE_AFTER) if is_step else (STATE_BEFORE,)

    def report(finding: int) -> c.CallStatement:
        return c.CallStatement(c.operation("found_step" if is_step else "found", THE_WORKER, finding, *parameters))

    error = (report(ERROR), c.Leave())
    escape = Escape(error, lambda bound: error)
    lower = ExpressionLowering(encoding, escape, parameters[-1], STATE_BEFORE if is_step else None)
    found = report(FIRST_GOAL + number)
    missed: c.Body = (found, c.Leave()) if goal.is_violation else (c.Leave(),)
    if local is None:
        conditions = [c.negation(lower.condition(clause)) for clause in goal.clauses]
    else:
        conditions = list(map(partial(_is_violated_for_node, lower), local.nodes, local.conditions))
    clauses = tuple(c.IfStatement(condition, missed) for condition in conditions)
    comment = f"{goal.kind} {goal.name}"
    body: c.Body = clauses if goal.is_violation else (*clauses, found)
    node = () if local is None else (NODE,)
    return c.Function(c.identifier("goal", number, goal.name), "void", (THE_WORKER, *node, *parameters), body, comment)


def _is_violated_for_node(lower: ExpressionLowering, binder: ir.Binder, condition: ir.Expr) -> c.Term:
    """Whether the condition is false for the node to check, or for one of all nodes."""
    shape, name = lower.encoding.shapes.shape_of(binder.type), c.Name(binder.name, c.WORD)
    lower.names[binder.uid] = LoweredValue(shape, name)
    nodes = c.Range(c.Select(NODE, NODE - 1, c.ZERO), c.Select(NODE, NODE, c.Constant(size(shape))))
    violated = c.negation(lower.condition(condition))
    return c.Exists(name, nodes, violated, partial=not lower.is_total(condition), every=lower.may_fail(condition))


def terminal_function(encoding: Encoding, properties: Sequence[ir.Property], deadlock: bool) -> c.Function:
    """The function that returns whether a state without steps is allowed. Without a deadlock check, all are."""
    error = (c.CallStatement(c.operation("undefined", THE_WORKER, ERROR, NO_ACTION)), c.Return(c.TRUE))
    lower = ExpressionLowering(encoding, Escape(error, lambda bound: error), STATE_BEFORE)
    accepted = [
        c.Attempt((*(c.leave_unless(lower.condition(clause)) for clause in p.clauses), c.Return(c.TRUE)))
        for p in (properties if deadlock else ())
    ]
    return c.Function(
        "terminal", "bool", (THE_WORKER, STATE_BEFORE), (*accepted, c.Return(c.FALSE if deadlock else c.TRUE))
    )
