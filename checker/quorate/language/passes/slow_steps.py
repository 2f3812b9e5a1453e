"""Partial synchrony: from some point on, a slow step is enabled only if no other fair step is.

A fair step marks that point, and the slow steps get a guard. To exclude only the runs with early timeouts would be
wrong: a timeout that never gets its turn would stay enabled, so a run of ever busy handlers would count as unfair.

If a bound hides whether another step is enabled, it cuts the slow step too.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import takewhile

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.enabled import EnabledConditions
from quorate.language.analyses.expanded_size import ExpandedSizes
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.ir import build
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.traverse import substitute, walk_with_callees, with_fresh_uids
from quorate.source import Span

SLOWING = "timeouts become slow"
"""The name of the step, which saved runs contain."""

_IS_SLOW = "timeouts are slow"


def slow_steps_obstacle(spec: ir.Spec) -> str | None:
    """The reason why there is no formula for the steps that some slow steps wait for."""
    for action in (action for each in spec.liveness if each.slow for action in _fair_actions_not_slow(spec, each)):
        if not ExpandedSizes(spec).fits(action):
            return f"`{action.qualified}` is too large to expand for `assuming slow`"
        for part in walk_with_callees(spec, action):
            if isinstance(part, ir.Recursive | ir.Closure) and passed_orders(spec, part) & node_types(spec):
                return f"`assuming slow` does not support `{action.qualified}`, whose recursion can pass the last node"
    return None


def with_slow_steps(spec: ir.Spec, property_: ir.Liveness) -> ir.Spec:
    """A result of `prepare_for_fair_runs` with only this property, and with steps in place of its `assuming slow`."""
    span = property_.slow[0].span
    is_early = build.not_(ir.Read(_IS_SLOW, type=t.Bool(), span=span))
    tests = [
        *_none_enabled_guards(spec, _fair_actions_not_slow(without_outcomes(with_fair_copies(spec)), property_), span)
    ]
    steps = {action.qualified: action for action in spec.actions}

    def slowed(action: ir.ActionDecl) -> ir.ActionDecl:
        step = steps[action.within] if action.within else action  # a step that cannot begin cannot crash either
        if not (lines := [each for each in property_.slow if each.action == step.qualified]):
            return action
        names = {old.uid: build.use(new) for old, new in zip(step.parameters, action.parameters, strict=True)}
        own = tuple(takewhile(lambda statement: isinstance(statement, ir.Require), action.body))
        required = (ir.Require(substitute(x.condition, names), x.span) for x in lines if x.condition is not None)
        added = (
            replace(x, condition=build.any_of([is_early, with_fresh_uids(x.condition)])) for x in (*required, *tests)
        )
        return replace(action, body=(*own, *added, *action.body[len(own) :]))

    body = ir.Require(is_early, span), ir.Assign(_IS_SLOW, build.boolean(True, span), span)
    fair = ir.Fairness("weak", None, span)
    step = ir.ActionDecl(SLOWING, span, "action", None, (), body, fairness=fair, origin=ir.Origin.SLOWING)
    flag = ir.VariableDecl(_IS_SLOW, span, t.Bool(), build.boolean(False, span), "state", origin=ir.Origin.SLOWING)
    return replace(
        spec,
        variables=(*spec.variables, flag),
        actions=(*map(slowed, spec.actions), step),
        liveness=(replace(property_, slow=()),),
        rankings=(),
    )


def is_slow(action: ir.ActionDecl) -> bool:
    """Whether an action of `with_slow_steps` waits for others."""
    return any(isinstance(each, ir.Require) and each.origin is ir.Origin.NOTHING_DUE for each in action.body)


def _fair_actions_not_slow(spec: ir.Spec, property_: ir.Liveness) -> list[ir.ActionDecl]:
    slow = {each.action for each in property_.slow}
    return [action for action in spec.actions if action.fairness is not None and action.qualified not in slow]


def _none_enabled_guards(
    spec: ir.Spec, awaited: Sequence[ir.ActionDecl], span: Span
) -> Iterator[ir.Require | ir.Within]:
    """The statements that pass if none of these actions is enabled."""
    for formula in map(EnabledConditions(spec).formula, awaited):
        yield ir.Require(build.not_(formula), span, origin=ir.Origin.NOTHING_DUE)
    for action in awaited:
        bounds = (part for part in walk_with_callees(spec, action.body) if isinstance(part, Limit))
        for bound in dict.fromkeys(bounds):
            yield ir.Within(build.not_(EnabledConditions(spec, bound).formula(action)), bound, span)
