"""Partial synchrony: from some point on, a slow step is enabled only if no other fair step is.

A fair step marks that point, and the slow steps get a guard. To exclude only the runs with early timeouts would be
wrong: a timeout that never gets its turn would stay enabled, so a run of ever busy handlers would count as unfair.
`slow_turns` adds what their fairness then means.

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
from quorate.language.analyses.liveness import original_action_numbers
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
    """The reason why there is no formula for the fair steps, which slow steps need."""
    for action in (action for each in spec.liveness if each.slow for action in spec.actions if action.fairness):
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
    tests = [*_none_enabled_guards(spec, awaited_actions(without_outcomes(with_fair_copies(spec)), property_), span)]

    def slowed(action: ir.ActionDecl) -> ir.ActionDecl:
        if not is_named_slow(property_, action):
            return action
        own = tuple(takewhile(lambda statement: isinstance(statement, ir.Require), action.body))
        required = required_guards(spec, property_, action)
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


def is_named_slow(property_: ir.Liveness, action: ir.ActionDecl) -> bool:
    """Whether the action is slow, or a crash within a slow step. A step that cannot begin cannot crash either."""
    return any(line.action == (action.within or action.qualified) for line in property_.slow)


def required_guards(spec: ir.Spec, property_: ir.Liveness, action: ir.ActionDecl) -> list[ir.Require]:
    """The formulas after `requiring` that apply to the action, about its parameters."""
    step = spec.actions[original_action_numbers(spec)[action.within]] if action.within else action
    names = {old.uid: build.use(new) for old, new in zip(step.parameters, action.parameters, strict=True)}
    lines = (line for line in property_.slow if line.action == step.qualified)
    return [ir.Require(substitute(x.condition, names), x.span) for x in lines if x.condition is not None]


def awaited_actions(spec: ir.Spec, property_: ir.Liveness) -> list[ir.ActionDecl]:
    """The fair actions for which the slow steps wait."""
    others = {*property_.unawaited, *(line.action for line in property_.slow)}
    return [action for action in spec.actions if action.fairness is not None and action.qualified not in others]


def limits_in(spec: ir.Spec, action: ir.ActionDecl) -> list[Limit]:
    """The bounds of unbounded types that can cut the action."""
    return [*dict.fromkeys(part for part in walk_with_callees(spec, action.body) if isinstance(part, Limit))]


def _none_enabled_guards(
    spec: ir.Spec, awaited: Sequence[ir.ActionDecl], span: Span
) -> Iterator[ir.Require | ir.Within]:
    """The statements that pass if none of these actions is enabled."""
    for formula in map(EnabledConditions(spec).formula, awaited):
        yield ir.Require(build.not_(formula), span, origin=ir.Origin.NOTHING_DUE)
    for action in awaited:
        for bound in limits_in(spec, action):
            yield ir.Within(build.not_(EnabledConditions(spec, bound).formula(action)), bound, span)
