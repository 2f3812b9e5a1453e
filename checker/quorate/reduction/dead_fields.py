"""Dead variable reduction: a field gets its initial value back as soon as no step can read its present one.

A node often stops in the middle of a count, such as that of the votes for a new view when it commits. Each subset of
these votes would be a state of its own, and Byzantine nodes vote for everything.

Take a field that each step uses only at its own node, and that no goal or constraint reads. A *gate* of the field is a
condition on the other fields of a node. It is among the total guards with which an action begins, and each action of
the spec does one of these:

* it begins with the gate, too;
* it makes the gate false with each assignment to a variable of the gate, if it has any;
* it always overwrites the field.

The field is *dead* at a node if each action that reads it has a false gate there. Let two states differ only in a dead
field. An action that reads it is disabled in both, before anything can be undefined or meet a bound. Any other has the
same steps in both, after which the field is equal or still dead. So the states are bisimilar, and have the same
findings, actions and bounds. Fields are reset one after the other, because each can be in the gate of the next.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import takewhile

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.traverse import (
    expressions,
    free_uids,
    rewrite_bottom_up,
    substitute,
    walk_with_callees,
    with_fresh_uids,
)
from quorate.reduction.locality import locality
from quorate.reduction.native.actions import acting_node
from quorate.reduction.over_approximation import with_actions
from quorate.search.engine import GOALS
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

ALLOWED = Allowlist("the reset of dead fields", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS)


def with_dead_fields_reset(problem: Problem) -> Problem:
    """The problem whose steps end with these resets, or the same problem if no field can be dead."""
    spec, decl = problem.interpreter.spec, problem.interpreter.instance.decl
    if ALLOWED.obstacle(spec, *problem.goals):
        return problem
    analysis, places = Analysis(spec), locality(spec)
    owned = ((i, spec.actions[i], owner) for i, owner in enumerate(places.owners) if owner is not None)
    steps = {i: _describe_step(analysis, places.local, action, action.parameters[owner]) for i, action, owner in owned}
    formulas = (*decl.constraints, *(clause for goal in problem.goals for clause in goal.clauses))
    unseen, actions = places.local.difference(*map(analysis.variables_read, formulas)), [*spec.actions]
    for field in spec.variables:
        if (
            field.name not in unseen
            or not isinstance(field.initial, ir.MapOf)
            or analysis.variables_read(field.initial)
        ):
            continue
        if (is_live := _liveness_condition(analysis, [*steps.values()], field)) is None:
            continue
        for i, step in steps.items():
            if step.assignments_to(analysis.variables_read(is_live) | {field.name}):
                actions[i] = _append_statement(actions[i], _reset_statement(field, step.node, is_live))
    return with_actions(problem, tuple(actions))


def _append_statement(action: ir.ActionDecl, last: ir.Statement) -> ir.ActionDecl:
    if action.ghost_updates:
        return replace(action, ghost_updates=(*action.ghost_updates, last))
    return replace(action, body=(*action.body, last))


@frozen
class _Step:
    """An action of a `node`. Its `guards` are those of the first ones that are only about the acting node."""

    node: ir.Binder
    guards: tuple[ir.Expr, ...]
    reads: frozenset[str]
    assignments: tuple[ir.Assign, ...]
    overwrites: frozenset[str]

    def assignments_to(self, variables: frozenset[str]) -> list[ir.Assign]:
        return [each for each in self.assignments if each.variable in variables]

    def keeps_false(self, analysis: Analysis, gate: ir.Expr) -> bool:
        changes = self.assignments_to(analysis.variables_read(gate))
        return gate in self.guards or all(_makes_false(analysis, each, gate) for each in changes)


def _describe_step(analysis: Analysis, local: frozenset[str], action: ir.ActionDecl, node: ir.Binder) -> _Step:
    parts = [*walk_with_callees(analysis.spec, action)]
    assignments = [part for part in parts if isinstance(part, ir.Assign) and part.variable in local]
    reads = [part.name for part in parts if isinstance(part, ir.Read)]
    for each in assignments:
        reads.remove(each.variable)  # it copies the values of the other nodes
    guards = (
        substitute(each, {node.uid: acting_node(node.type, node.span)}) for each in _first_guards(analysis, action)
    )
    own = (each for each in guards if not free_uids(each) and frozenset() < analysis.variables_read(each) <= local)
    overwrites = frozenset(each.variable for each in action.body if isinstance(each, ir.Assign))
    return _Step(node, tuple(own), frozenset(reads), tuple(assignments), overwrites)


def _first_guards(analysis: Analysis, action: ir.ActionDecl) -> Iterator[ir.Expr]:
    """The conjuncts before which nothing is assigned, undefined or bounded."""

    def parts(condition: ir.Expr) -> Iterator[ir.Expr]:
        for each in conjuncts(condition):
            yield from (
                parts(analysis.unfold_call(each)) if isinstance(each, ir.Call) and analysis.is_total(each) else (each,)
            )

    if analysis.is_total(*(parameter.domain for parameter in action.parameters)):
        guards = takewhile(lambda statement: isinstance(statement, ir.Require), action.body)
        yield from takewhile(analysis.is_total, (part for each in guards for part in parts(*expressions(each))))


def _liveness_condition(analysis: Analysis, steps: Sequence[_Step], field: ir.VariableDecl) -> ir.Expr | None:
    """The condition that the field is not dead at the acting node. None if an action reads it without a gate."""
    keeping = [step for step in steps if field.name not in step.overwrites]

    def is_gate(guard: ir.Expr) -> bool:
        return field.name not in analysis.variables_read(guard) and all(
            step.keeps_false(analysis, guard) for step in keeping
        )

    gates = dict.fromkeys(tuple(filter(is_gate, step.guards)) for step in steps if field.name in step.reads)
    return build.any_of([build.boolean(False, field.span), *map(build.all_of, gates)]) if all(gates) else None


def _makes_false(analysis: Analysis, assignment: ir.Assign, gate: ir.Expr) -> bool:
    """Whether the gate is false after the assignment of a literal, or of an option that has a value."""
    value: ir.Expr
    match assignment.value:
        case ir.WithAt(value=ir.Const() | ir.NoneValue() as literal):
            value = literal
        case ir.WithAt(value=ir.Lift(item) as option):
            value = replace(option, operand=build.use(ir.Binder("unknown", item.type, None, item.span)))
        case _:
            return False

    def after(part: ir.Expr) -> ir.Expr:
        match part:
            case ir.At(ir.Read(assignment.variable)):
                return value
            case _:
                return analysis.simplify_root(part)

    return rewrite_bottom_up(gate, after) == build.boolean(False, gate.span)


def _reset_statement(field: ir.VariableDecl, owner: ir.Binder, is_live: ir.Expr) -> ir.Statement:
    assert isinstance(field.initial, ir.MapOf)
    span, node = field.span, build.use(owner)
    variable = ir.Read(field.name, type=field.type, span=span)
    is_live = rewrite_bottom_up(is_live, lambda part: node if part == acting_node(owner.type, span) else part)
    kept, initial = build.at(variable, node), substitute(field.initial.body, {field.initial.binder.uid: node})
    return build.assign_at(variable, node, with_fresh_uids(ir.If(is_live, kept, initial, type=kept.type, span=span)))
