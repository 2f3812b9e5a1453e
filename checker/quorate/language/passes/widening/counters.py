"""Counters on which little depends, such as the number of an attempt that is only copied into messages.

Such a counter no longer grows once it has passed each constant with which it is compared. Three things keep the fair
runs:

* A step that stores a value of it negates a variable. So it still counts for fairness, although the real step may
  have changed nothing. The counterpart of a real run takes such a step when it is due, which the property must not
  notice.
* Messages that differ only in the counter become equal. If they can be lost, or be received where that does not
  count for fairness, this may happen to each real one. So their handler is no longer fair, except `by kind`: if a
  link delivers ever new messages, one of their finitely many counterparts is sent and received again and again. Its
  last receipt before each sending need not leave a duplicate.
* All other places, and all comparisons, have the same values as before.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import MessageField, Place, increment_operand, unobserved_increments
from quorate.language.analyses.enabled import always_consumes_message
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.ir import build
from quorate.language.passes.fair_kinds import only_by_kind
from quorate.language.traverse import assigned_variables, children, map_statements, rebuild, subterms, with_fresh_uids

_COUNTED = "has stored a counter"


def with_saturating_counters(spec: ir.Spec) -> ir.Spec:
    """The spec in which these counters stop."""
    (property_,) = spec.liveness
    idle = unobserved_increments(spec)
    differing = set[Place]().union(*idle.values())
    if not idle or monitored_steps(property_):
        return spec
    kinds = {place.kind for place in differing if isinstance(place, MessageField)}
    false = build.boolean(False, spec.span)
    flag = ir.VariableDecl(_COUNTED, spec.span, t.Bool(), false, "state", origin=ir.Origin.COUNTER_STORED)

    def stopping(expr: ir.Expr) -> ir.Expr:
        changed = rebuild(expr, [*map(stopping, children(expr))])
        if id(expr) not in idle or (operand := increment_operand(spec, changed)) is None:
            return changed
        compared = sorted((each for each in idle[id(expr)] if isinstance(each, ir.Node)), key=repr)
        if not (passed := [build.compare(with_fresh_uids(operand), ">", each) for each in compared]):
            return operand
        return ir.If(build.all_of(passed), with_fresh_uids(operand), changed, type=expr.type, span=expr.span)

    def changed(statement: ir.Statement) -> Iterator[ir.Statement]:
        match statement:
            case ir.Assign(variable, value):
                yield replace(statement, value=stopping(value))
                built = (part.type for part in subterms(value) if isinstance(part, ir.Construct))
                if variable in differing or not {*map(t.Message, kinds)}.isdisjoint(built):
                    yield build.toggle_flag_once(flag)
            case ir.Let(_, value):
                yield replace(statement, value=stopping(value))
            case ir.Invoke(_, arguments):
                yield replace(statement, arguments=tuple(map(stopping, arguments)))
            case _:
                yield statement

    approximation = replace(map_statements(spec, changed), variables=(*spec.variables, flag))
    merged = [action for action in approximation.actions if action.is_handler and action.message in kinds]
    unfair = [action for action in merged if _may_lose_messages(spec, action)]
    dropped = (each for action in unfair for each in action.fairness_conditions)
    if any(f.choice or not Analysis(spec).is_total(f.where, f.outcome) for f in dropped) or (unfair and property_.slow):
        return spec
    slow = {each.action for each in property_.slow}
    for action in (
        each for each in approximation.actions if each.fairness and flag.name in assigned_variables(approximation, each)
    ):
        is_noticed = action.qualified in property_.excluded or (slow and action.qualified not in slow)
        if is_noticed and not always_consumes_message(approximation, action):
            return spec
    actions = (replace(a, fairness=only_by_kind(spec, a)) if a in unfair else a for a in approximation.actions)
    return replace(approximation, actions=tuple(actions))


def _may_lose_messages(spec: ir.Spec, handler: ir.ActionDecl) -> bool:
    """Whether messages can leave the network again and again, other than by a step that counts for their fairness."""
    network = spec.network_of(handler.message)
    if network.kind == "set":
        return network.fair  # there, one real message can also become two, which would both have to arrive
    takers = (a for a in spec.actions if a.takes_message and a.message == handler.message and a.kind != "lose")
    always_counts = all(a.kind == "on" and not any(f.where or f.outcome for f in a.fairness_conditions) for a in takers)
    is_lossy = network.lossy and f"lose {handler.message}" not in spec.liveness[0].excluded
    return is_lossy or not always_counts or network.breaking or network.synchronous
