"""The constraints of an instance. As in TLC, what they cut off is checked, but neither counted nor explored."""

from collections.abc import Collection
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.changes import state_change_condition
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import is_about_steps
from quorate.language.analyses.order_bounds import guard_against_order_ends
from quorate.language.ir import build
from quorate.language.traverse import (
    assigned_variables,
    binders,
    rewrite_bottom_up,
    substitute,
    subterms,
    with_fresh_uids,
)


def with_constraints(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec without the initial states in which a constraint is false. Steps that violate one are cut."""
    if not (constraints := decl.constraints):
        return spec
    analysis = Analysis(spec)

    def within(constraint: ir.Expr) -> ir.Within:
        condition = guard_against_order_ends(with_fresh_uids(constraint), analysis)
        return ir.Within(condition, constraint_bound(constraint), constraint.span)

    def constrained(action: ir.ActionDecl) -> ir.ActionDecl:
        changed = assigned_variables(spec, action)
        tests = [each for each in state_constraints(constraints) if analysis.variables_read(each) & changed]
        tests += [
            allow_stuttering(_specialize_for_action(each, action), spec, changed)
            for each in step_constraints(constraints)
        ]
        return replace(action, body=(*action.body, *map(within, tests)))

    return replace(
        spec,
        actions=tuple(map(constrained, spec.actions)),
        initially=(*spec.initially, *state_constraints(constraints)),
    )


def constraint_bound(constraint: ir.Expr) -> Constraint:
    return Constraint(" ".join(constraint.span.text.split()))


def state_constraints(constraints: tuple[ir.Expr, ...]) -> tuple[ir.Expr, ...]:
    return tuple(each for each in constraints if not is_about_steps(each))


def step_constraints(constraints: tuple[ir.Expr, ...]) -> tuple[ir.Expr, ...]:
    return tuple(filter(is_about_steps, constraints))


def allow_stuttering(constraint: ir.Expr, spec: ir.Spec, assigned: Collection[str] | None = None) -> ir.Expr:
    """The constraint, but true for a step that changes nothing. If cut, it would count as enabled for fairness."""
    span = constraint.span
    return ir.Or((build.not_(state_change_condition(spec, assigned, span)), constraint), type=t.Bool(), span=span)


def _specialize_for_action(constraint: ir.Expr, action: ir.ActionDecl) -> ir.Expr:
    """The constraint for the steps of one action, in which the `IdleStep` of every other action is false."""

    def own(part: ir.Expr) -> ir.Expr:
        if not isinstance(part, ir.IdleStep):
            return part
        if part.action != action.qualified:
            return build.boolean(False, part.span)
        chosen = (b for each in subterms(part) for b in binders(each) if b.origin is ir.Origin.PARAMETER)
        values = {name.uid: build.use(given) for name, given in zip(chosen, action.parameters, strict=True)}

        def unbound(each: ir.Expr) -> ir.Expr:
            return each.body if isinstance(each, ir.Quantified) and each.binders[0].uid in values else each

        return substitute(rewrite_bottom_up(part.items[0], unbound), values)

    return rewrite_bottom_up(constraint, own)


def applied_step_constraints(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Expr, ...]:
    """The constraints on steps as they are applied: they also depend on variables that they do not name."""
    return tuple(allow_stuttering(each, spec) for each in step_constraints(decl.constraints))


def with_only_cut_steps(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec | None:
    """The spec with only the initial states and steps that the constraints remove from a result of
    `prepare_for_instance`.

    It has the same variables and actions, and the other bounds still apply. None if there are no constraints.
    """
    if not decl.constraints:
        return None
    declared = (formula for formula in spec.initially if all(formula is not each for each in decl.constraints))
    initially = (
        *declared,
        _negated_conjunction(state_constraints(decl.constraints) or (build.boolean(True, decl.span),)),
    )
    return replace(spec, actions=tuple(map(_keep_only_cut_steps, spec.actions)), initially=initially)


def constraint_statements(action: ir.ActionDecl) -> list[ir.Within]:
    """The statements with which constraints cut the steps of an action. They are consecutive."""
    bounds = (each for each in action.body if isinstance(each, ir.Within))
    return [each for each in bounds if isinstance(each.bound, Constraint) and each.origin is not ir.Origin.EVALUATION]


def disable_action(action: ir.ActionDecl) -> ir.ActionDecl:
    """An action without steps, which keeps the place and the name of this one."""
    never = ir.Require(build.boolean(False, action.span), action.span)
    return replace(action, parameters=(), body=(never,), ghost_updates=(), fairness=None)


def _keep_only_cut_steps(action: ir.ActionDecl) -> ir.ActionDecl:
    """The action with only the steps that lead out of a constraint."""
    if not (tests := constraint_statements(action)):
        return disable_action(action)
    first = action.body.index(tests[0])
    leaves = ir.Require(_negated_conjunction(tuple(test.condition for test in tests)), tests[0].span)
    return replace(action, body=(*action.body[:first], leaves, *action.body[first + len(tests) :]))


def _negated_conjunction(formulas: tuple[ir.Expr, ...]) -> ir.Expr:
    span = formulas[0].span
    return ir.Not(ir.And(formulas, type=t.Bool(), span=span), type=t.Bool(), span=span)
