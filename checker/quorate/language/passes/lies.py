"""The reduction that delays a lie until an equal one has left the network, and the cases in which it is safe.

A Byzantine node can send any message at any time, so a bag or a queue could grow forever. A guard prevents this. Take a
run with a lie that the guard forbids. Send this lie only when the equal one is gone, and in a queue, delay the later
lies with it. The receivers get the same messages in the same order, so only the times of the lies differ. A lie that
is sent `one_at_a_time` even waits for all others: it can as well be sent when it is next to arrive.

The guard therefore loses no behaviour if the spec uses the lies only in the ways that `_can_delay_lies` lists.
Otherwise it is left out. If nothing else limits the messages, it is added as a bound, and the agenda has the runs
beyond it.
"""

from dataclasses import replace
from itertools import takewhile

from quorate.bounds import EQUAL_LIES
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import liveness_formulas, monitored_steps
from quorate.language.ir import build
from quorate.language.passes.constraints import step_constraints
from quorate.language.passes.history import influential_variables
from quorate.language.passes.limits import may_start_with_messages
from quorate.language.traverse import (
    assigned_variables,
    substitute,
    subterms,
    walk_parts,
    walk_with_callees,
    with_fresh_uids,
)

_ABOUT_STATES = ("invariant", "lemma", "reachable", "terminal")


def with_delayed_lies(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec in which each lie has the guard if that hides nothing, or else the bound if it needs one."""
    carried = {a.message for a in spec.actions if a.is_handler and spec.network_of(a.message).kind in ("bag", "fifo")}
    lies = [a for a in spec.actions if a.kind == "lie" and a.message in carried]
    watched = [step for property_ in spec.liveness for step in monitored_steps(property_)]
    if not lies or step_constraints(decl.constraints) or any(step.action is None for step in watched):
        return spec  # such formulas may forbid a delay

    def waiting(lie: ir.ActionDecl) -> ir.ActionDecl:
        guard: ir.Statement = ir.Require(is_due := _may_send_condition(spec, lie), lie.span, origin=ir.Origin.NEW_LIE)
        if not _can_delay_lies(
            spec, decl, [each for each in lies if assigned_variables(spec, each) & assigned_variables(spec, lie)]
        ):
            if "messages" in dict(decl.limits):
                return lie
            guard = ir.Within(is_due, EQUAL_LIES, lie.span, origin=ir.Origin.NEW_LIE)
        guards = tuple(takewhile(lambda statement: isinstance(statement, ir.Require), lie.body))
        return replace(lie, body=(*guards, guard, *lie.body[len(guards) :]))

    return replace(spec, actions=tuple(waiting(a) if a in lies else a for a in spec.actions))


def _may_send_condition(spec: ir.Spec, lie: ir.ActionDecl) -> ir.Expr:
    """The condition that no message is in transit for which the lie waits."""
    span, kind = lie.span, next(decl for decl in spec.messages if decl.name == lie.message)
    put = next(part for part in walk_parts(lie.body) if isinstance(part, ir.BagWith | ir.Enqueue))
    if isinstance(put, ir.Enqueue):
        assert isinstance(put.message, ir.Construct)
        channels = next(part for part in subterms(put.queue) if isinstance(part, ir.Read))
        equal = ir.InTransit(channels, put.message.fields, type=t.Bag(put.message.type), span=span)
        length = ir.QueueLength(put.queue if lie.one_at_a_time else equal, type=t.Int(), span=span)
        return build.compare(length, "==", ir.Const(0, type=t.Int(), span=span))
    flying = ir.BagItems(put.bag, type=t.Set(put.message.type), span=span)
    if not lie.one_at_a_time:
        return build.not_(build.compare(put.message, "in", flying))
    other = ir.Binder("m", put.message.type, flying, span)
    lies = next(s.condition for s in lie.body if isinstance(s, ir.Require) and s.origin is ir.Origin.BYZANTINE)
    is_lie = substitute(with_fresh_uids(lies), {lie.parameters[0].uid: build.sender(kind, build.use(other))})
    return build.not_(build.quantified("exists", [other], is_lie))


def without_new_lie_guard(lie: ir.ActionDecl) -> ir.ActionDecl:
    """The action without the guard that its message is new."""
    guard = new_lie_guard(lie)
    return replace(lie, body=tuple(each for each in lie.body if each is not guard))


def new_lie_guard(action: ir.ActionDecl) -> ir.Require | ir.Within | None:
    guards = (each for each in action.body if isinstance(each, ir.Require | ir.Within))
    return next((each for each in guards if each.origin is ir.Origin.NEW_LIE), None)


def has_equal_lies_bound(spec: ir.Spec) -> bool:
    """Whether a result of `with_delayed_lies` has the bound `EQUAL_LIES`."""
    return any(isinstance(new_lie_guard(action), ir.Within) for action in spec.actions)


def _can_delay_lies(spec: ir.Spec, decl: ir.InstanceDecl, lies: list[ir.ActionDecl]) -> bool:
    """Whether the lies of one bag, or of the queues between two roles, have only uses that cannot notice a delay.

    * A property of states can ask whether one was sent or is in transit, but not how often or in which order. Each
      state has a twin with the same answers, in which the lies that are still in transit were sent last. No lie can
      follow a step that a constraint cuts, so its state has no such twin.
    * In a bag, the first of two equal lies is not delayed, so anything can ask whether it was sent. An action outside
      of roles can also send one or ask whether one is in transit, unless its fairness matters. These uses fix the time
      of the first lie, as `initially` does, so no property of steps may be there to see the second.
    """
    assigned = {name for lie in lies for name in assigned_variables(spec, lie)}
    stores = [v for v in spec.variables if v.name in assigned]
    sent = frozenset(v.name for v in stores if v.kind == "sent")
    transit = assigned - sent
    of_states = [p for p in spec.properties if p.kind in _ABOUT_STATES]
    others = tuple(p for p in spec.properties if p.kind not in _ABOUT_STATES)
    watched = [step for property_ in spec.liveness for step in monitored_steps(property_)]
    outside = [a for a in spec.actions if a.role is None and a.kind in ("action", "timeout") and a.origin is None]

    def uses(root: object) -> int:
        return sum(isinstance(part, ir.Read) and part.name in transit for part in walk_with_callees(spec, root))

    def uses_as_set(root: object) -> int:
        bags = (part.bag for part in walk_with_callees(spec, root) if isinstance(part, ir.BagItems))
        reads = (bag.store if isinstance(bag, ir.InTransit) else bag for bag in bags)
        return sum(isinstance(read, ir.Read) and read.name in transit for read in reads)

    if any(property_.slow for property_ in spec.liveness):  # slow steps notice the moment between two lies
        return False
    if any(lie.ghost_updates or any(step.applies_to(lie) for step in watched) for lie in lies):
        return False
    if uses(of_states) > (0 if decl.constraints else uses_as_set(of_states)):
        return False
    if uses((others, [*liveness_formulas(spec)], decl.formulas, [action.ghost_updates for action in spec.actions])):
        return False
    sees_steps = any(p.kind == "step" for p in others)
    if not sees_steps and all(v.kind != "channels" for v in stores):
        return not (spec.liveness and uses(outside))
    if sees_steps and any(may_start_with_messages(spec, v) for v in stores):
        return False
    return not uses(outside) and not influential_variables(replace(spec, properties=others), sent, decl.formulas)
