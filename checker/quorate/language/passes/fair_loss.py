"""Fair-lossy links: a message can be lost, but it arrives if it is sent again and again.

All handlers of such a network are strongly fair, and a step `lose M` removes a message in transit. A duplicating
network has no such step, because its set of all sent messages already allows that one is never received. Only fairness
depends on the difference. So the step and the messages in transit are added here, for the fair runs alone.

A handler takes its message out of transit, or leaves a duplicate. Each receiver has its own copy, so what one node
receives says nothing about the others. Each arrival counts for fairness, also one that changes nothing else. So
fairness does not force a message to arrive at a better time, or its duplicates to end.

This defines the runs. Where it can, a search of all states uses the smaller model of `resending`.
"""

import itertools
from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.passes.lies import without_new_lie_guard
from quorate.language.passes.links import LinkVariable, TransitRewriter, is_fair_set, link_variables_by_sent_set
from quorate.language.passes.round_ends import needs_round_ends
from quorate.language.passes.step_tests import append_if_state_changed
from quorate.language.traverse import Body, map_body, walk_parts, walk_with_callees

ALLOWED = Allowlist(
    "the model of fair-lossy links",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)
"""Only the actions that `handle` a message receive one, and only a `Send` sends one. Bags and queues are unchanged."""

USES_LINK = "uses a link"


def fair_runs_have_extra_steps(spec: ir.Spec) -> bool:
    """Whether the fair runs of the spec have steps that the spec itself does not have."""
    return (
        needs_losses(spec)
        or needs_round_ends(spec)
        or any(_is_handler_that_may_stutter(spec, action) for action in spec.actions)
    )


def needs_losses(spec: ir.Spec) -> bool:
    """Whether only the fair runs of the spec have steps that lose messages."""
    return bool(spec.liveness) and any(map(is_fair_set, spec.networks))


def _is_handler_that_may_stutter(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler of fair-lossy links that can leave its message in transit, or send it again."""
    if not spec.liveness or action.kind != "on" or not (network := spec.network_of(action.message)).fair:
        return False
    built = (part.type for part in walk_with_callees(spec, action.body) if isinstance(part, ir.Construct))
    return network.kind == "set" or t.Message(str(action.message)) in built


def with_link_flag(spec: ir.Spec, action: ir.ActionDecl) -> tuple[ir.Spec, ir.ActionDecl]:
    """The spec and the action with a ghost variable `USES_LINK`, which a step sets if it receives or sends a message on
    the links that `with_losses` adds. Such a step can change what is in transit, even if the message is not new."""
    kinds = {each.message for each in spec.actions if each.is_handler and is_fair_set(spec.network_of(each.message))}
    stores = {v.name for v in spec.variables if v.message in kinds}
    flag = ir.VariableDecl(USES_LINK, action.span, t.Bool(), None, "ghost")

    def flagged(old: ir.Statement) -> Iterator[ir.Statement]:
        if isinstance(old, ir.Send) and old.variable in stores:
            some = build.compare(old.messages, "!=", ir.SetLiteral((), type=old.messages.type, span=old.span))
            yield ir.Assign(USES_LINK, build.any_of([build.read(flag), some]), old.span)
        yield old

    body = map_body((without_new_lie_guard(action) if action.message in kinds else action).body, flagged)
    if action.is_handler and action.message in kinds:
        body = (*body, ir.Assign(USES_LINK, build.boolean(True, action.span), action.span))
    procedures = tuple(replace(each, body=map_body(each.body, flagged)) for each in spec.procedures)
    return replace(spec, variables=(*spec.variables, flag), procedures=procedures), replace(action, body=body)


def with_arrival_observer(spec: ir.Spec) -> ir.Spec:
    """The spec in which each step of a handler changes the state, so that it counts as taken."""
    if not any(_is_handler_that_may_stutter(spec, action) for action in spec.actions):
        return spec
    false = build.boolean(False, spec.span)
    observer = ir.VariableDecl("idle arrivals", spec.span, t.Bool(), false, "observer", origin=ir.Origin.ARRIVALS)

    def observed(action: ir.ActionDecl) -> ir.ActionDecl:
        negate = ir.Assign(observer.name, build.not_(build.read(observer)), action.span)
        return replace(
            action, body=(*append_if_state_changed(spec, action, (negate,)), negate)
        )  # twice after another change

    actions = tuple(
        observed(action) if _is_handler_that_may_stutter(spec, action) else action for action in spec.actions
    )
    return replace(spec, variables=(*spec.variables, observer), actions=actions)


def with_losses(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with sets of the messages in transit. All sent ones are kept only if they are read or limited."""
    if not needs_losses(spec):
        return spec
    links, counted = link_variables_by_sent_set(spec), not {"messages", "timeouts"}.isdisjoint(dict(decl.limits))
    bare = TransitRewriter(links, ()).rewrite_spec(spec)
    read = {part.name for part in walk_parts((bare, decl.constraints)) if isinstance(part, ir.Read)}
    transit = TransitRewriter(links, {name for name in links if counted or name in read})
    spec, losses = transit.rewrite_spec(spec), [*map(_loss_action, transit.all_links)]
    return replace(
        spec,
        actions=(
            *(_with_message_removal(action, transit.links_into_handler(action)) for action in spec.actions),
            *losses,
        ),
        liveness=tuple(_exclude_role_losses(property_, losses) for property_ in spec.liveness),
    )


def with_last_duplicates(spec: ir.Spec) -> ir.Spec:
    """A result of `with_losses` in which no message stays in transit forever while its handler receives it.

    Each fair handler gets a copy that is as fair, and leaves no duplicate.
    """
    bodies = ((action, without_duplicate(action.body)) for action in spec.actions if action.is_fair_alone)
    copies = (replace(action, body=body) for action, body in bodies if len(body) > len(action.body))
    return replace(spec, actions=(*spec.actions, *copies))


def without_duplicate(body: Body) -> Body:
    """The body of a handler with only the outcomes that take its message out of transit."""

    def last(statement: ir.Statement) -> Iterator[ir.Statement]:
        yield statement
        if isinstance(statement, ir.Pick) and statement.binder.origin is ir.Origin.DUPLICATED:
            yield ir.Require(build.not_(build.use(statement.binder)), statement.span)

    return map_body(body, last)


def _with_message_removal(action: ir.ActionDecl, links: LinkVariable | None) -> ir.ActionDecl:
    """The action that takes its message from these links, or leaves a duplicate."""
    if links is None:
        return action
    guards = tuple(itertools.takewhile(lambda statement: isinstance(statement, ir.Require), action.body))
    stays = ir.Binder("is duplicated", t.Bool(), None, action.span, origin=ir.Origin.DUPLICATED)
    taken = ir.Choice(
        ((build.not_(build.use(stays)), (_remove_message_statement(links, *action.parameters),)),), (), action.span
    )
    return replace(action, body=(*guards, ir.Pick(stays, None, action.span), taken, *action.body[len(guards) :]))


def _loss_action(links: LinkVariable) -> ir.ActionDecl:
    """The step that loses a message. One without a receiver is lost for one node, so this is a step of its role."""
    span, kind = links.variable.span, str(links.variable.message)
    node = links.node and replace(links.node, uid=ir.new_uid())
    lost = ir.Binder("m", t.Message(kind), links.messages_to(node), span)
    parameters = (lost,) if node is None else (node, lost)
    return ir.ActionDecl(
        "lose", span, "lose", links.role, parameters, (_remove_message_statement(links, node, lost),), kind
    )


def _remove_message_statement(links: LinkVariable, node: ir.Binder | None, message: ir.Binder) -> ir.Statement:
    one = build.set_of(t.Set(message.type), (build.use(message),), links.variable.span)
    return links.assign_statement(node, build.set_operation("minus", links.messages_to(node), one))


def _exclude_role_losses(property_: ir.Liveness, losses: Iterable[ir.ActionDecl]) -> ir.Liveness:
    """The property in which `assuming no lose M` also excludes the losses for the nodes of each role."""
    more = (loss.qualified for loss in losses if loss.role is not None and loss.label in property_.excluded)
    return replace(property_, excluded=(*property_.excluded, *more))
