"""What a proof knows about slow steps (`assuming slow`). A state is *quiet* if it enables no awaited step.

**They happen only in quiet states.** So from some point on, each satisfies a premise. This formula may be
weaker than the real guard, and leaves out what it cannot say exactly, such as the handlers of links that duplicate,
and steps that can pass the end of an order in a finite scope.

**They do happen.** If quiet states recur, a slow step whose own guards stay true is taken (`slow_turns`). So it may
help only with further guards that make them recur. These say that no awaited step is enabled, except for handlers
that *drain*. Such a handler is taken if it is enabled again and again, and gets messages only from slow steps, from
excluded ones, or from other such handlers, without a cycle. Suppose that the guards stay true, and that only finitely
many states are quiet. Then slow steps end, so finitely many messages are sent to these handlers. Each is used up or
finally not accepted, so all later states are quiet after all.

The functions here take a spec in which no bound of an unbounded type disables a step, and only orders of nodes end.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.enabled import EnabledConditions
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.analyses.unbounded_types import can_disable
from quorate.language.ir import build
from quorate.language.passes.links import is_fair_set
from quorate.language.passes.slow_steps import awaited_actions, is_named_slow, required_guards
from quorate.language.traverse import assigned_variables, walk_with_callees
from quorate.prove.liveness.order_ends import ending_orders

_LASTING_GUARDS = ir.Origin.ADDRESSED, ir.Origin.NOT_STOPPED  # they cannot become true again


def slow_step_premises(spec: ir.Spec, property_: ir.Liveness) -> dict[str, ir.Expr]:
    """For the name of each slow action, a formula about its parameters and the state before its step."""
    if not property_.slow:
        return {}
    disabled = (_disabled_formula(spec, a) for a in awaited_actions(spec, property_) if not _uses_fair_set(spec, a))
    quiet = [formula for formula in disabled if passed_orders(spec, formula) <= node_types(spec)]
    slow = (action for action in spec.actions if is_named_slow(property_, action))
    parts = {a.qualified: [*(x.condition for x in required_guards(spec, property_, a)), *quiet] for a in slow}
    return {name: build.all_of(formulas) for name, formulas in parts.items() if formulas}


def with_waiting_guards(spec: ir.Spec, property_: ir.Liveness) -> ir.Spec:
    """The spec in which a slow step is enabled only where it may help, and is not fair if it cannot."""
    if not property_.slow:
        return spec
    draining = _draining_handlers(spec, property_)
    awaited = [action for action in awaited_actions(spec, property_) if action.qualified not in draining]
    is_known = not any(_uses_fair_set(spec, action) for action in awaited)

    slow = [action for action in spec.actions if is_named_slow(property_, action)]
    # A fair-lossy link can lose each message of a slow handler while that waits.
    useless = [a for a in slow if not is_known or (a.is_handler and spec.network_of(a.message).fair)]
    dropped = {_choice_key(x) for action in useless for x in action.fairness_conditions if x.choice is not None}

    def guarded(action: ir.ActionDecl) -> ir.ActionDecl:
        if action in useless:
            return replace(action, fairness=None)
        if action in slow:
            quiet = (ir.Require(_disabled_formula(spec, other), action.span) for other in awaited)
            action = replace(action, body=(*required_guards(spec, property_, action), *quiet, *action.body))
        return _without_choices(action, dropped)

    return replace(spec, actions=tuple(map(guarded, spec.actions)))


def _choice_key(fairness: ir.Fairness) -> object:
    return fairness.choice and (fairness.choice.actions, fairness.choice.number)


def _without_choices(action: ir.ActionDecl, keys: set[object]) -> ir.ActionDecl:
    """The action without these choices, which another member could satisfy in its place."""
    kept = [fairness for fairness in action.fairness_conditions if _choice_key(fairness) not in keys]
    return replace(action, fairness=replace(kept[0], more=tuple(kept[1:])) if kept else None)


def _disabled_formula(spec: ir.Spec, action: ir.ActionDecl) -> ir.Expr:
    return build.not_(EnabledConditions(spec).formula(action))


def _uses_fair_set(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether it depends on the messages in transit, which the proof lacks, whether the action is enabled."""
    written = assigned_variables(spec, action)
    kinds = [v.message for v in spec.variables if v.kind == "sent" and v.name in written]
    return any(is_fair_set(spec.network_of(kind)) for kind in (*kinds, *[action.message] * action.is_handler))


def _draining_handlers(spec: ir.Spec, property_: ir.Liveness) -> set[str]:
    if any(variable.kind == "queued" for variable in spec.variables):  # other steps send such a message later
        return set()
    going_on = [a for a in spec.actions if not is_named_slow(property_, a) and a.qualified not in property_.excluded]
    found = set[str]()
    while more := {
        handler.qualified
        for handler in going_on
        if handler.qualified not in found
        and _uses_up_messages(spec, handler)
        and all(sender.qualified in found for sender in _senders(spec, going_on, str(handler.message)))
    }:
        found |= more
    return found


def _uses_up_messages(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler, for which none of finitely many messages can be acceptable again and again."""
    if action.kind != "on" or not action.fairness or not action.is_fair_alone or action.fairness.where is not None:
        return False
    network = spec.network_of(action.message)
    if network.kind == "set" and not network.fair:
        return False
    rest = tuple(x for x in action.body if not (isinstance(x, ir.Require) and x.origin in _LASTING_GUARDS))
    return action.fairness.strength == "strong" or not (can_disable(spec, rest) or _passes_real_end(spec, rest))


def _passes_real_end(spec: ir.Spec, part: object) -> bool:
    return not passed_orders(spec, part).isdisjoint(map(ty.Order, ending_orders(spec)))


def _senders(spec: ir.Spec, actions: Sequence[ir.ActionDecl], kind: str) -> Iterator[ir.ActionDecl]:
    """The actions that may send a message of this kind."""
    for action in actions:
        built = (part.type for part in walk_with_callees(spec, action.body) if isinstance(part, ir.Construct))
        if ty.Message(kind) in built or (action.message == kind and not action.takes_message):
            yield action
