"""Fair-lossy links: a message can be lost, but it arrives if it is sent again and again.

All handlers of such a network are strongly fair, and a step `lose M` removes a message in transit. A duplicating
network has no such step, because its set of all sent messages already allows that one is never received. Only fairness
depends on the difference. So the step and the messages in transit are added here, for the fair runs alone.

A handler takes its message out of transit, or leaves a duplicate. Each receiver has its own copy, so what one node
receives says nothing about the others. Each arrival counts for fairness, also one that changes nothing else. So
fairness does not force a message to arrive at a better time, or its duplicates to end.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.passes.lies import repeatable
from quorate.language.passes.round_ends import needs_round_ends
from quorate.language.passes.step_tests import if_changed
from quorate.language.traverse import everything, freshened, map_body, reached
from quorate.source import Span
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the model of fair-lossy links",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)
"""Only the actions that `handle` a message receive one, and only a `Send` sends one. Bags and queues are unchanged."""

USES_LINK = "uses a link"


def has_more_steps(spec: ir.Spec) -> bool:
    """Whether the fair runs of the spec have steps that the spec itself does not have."""
    return needs_losses(spec) or needs_round_ends(spec) or any(_may_be_idle(spec, action) for action in spec.actions)


def needs_losses(spec: ir.Spec) -> bool:
    """Whether only the fair runs of the spec have steps that lose messages."""
    return bool(spec.liveness) and any(map(is_fair_set, spec.networks))


def is_fair_set(network: ir.Network) -> bool:
    """Whether the network is fair-lossy and duplicates."""
    return network.fair and network.kind == "set"


def flying_name(kind: str, role: str | None = None) -> str:
    """The variable with the messages of a kind in transit. If they have no receiver, each role has one."""
    return f"flying {kind}" if role is None else f"flying {kind} to {role}"


def is_fair_at_times(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler whose `fair where` depends on the state, or a crash within such a handler.

    A duplicate in transit would have to arrive at such a time. So this handler can receive each message that was ever
    sent, and is fair only to those in transit.
    """
    if not action.handles:
        return False
    handlers = (a for a in spec.actions if (a.kind, a.role, a.message) == ("on", action.role, action.message))
    conditions = tuple(handler.fairness.where for handler in handlers if handler.fairness is not None)
    constants = {constant.name for constant in spec.constants}
    return any(isinstance(part, ir.Read) and part.name not in constants for part in reached(spec, conditions))


def _may_be_idle(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler of fair-lossy links that can leave its message in transit, or send it again."""
    if not spec.liveness or action.kind != "on" or not (network := spec.network_of(action.message)).fair:
        return False
    built = (part.type for part in reached(spec, action.body) if isinstance(part, ir.Construct))
    return network.kind == "set" or t.Message(str(action.message)) in built


def with_link_flag(spec: ir.Spec, action: ir.ActionDecl) -> tuple[ir.Spec, ir.ActionDecl]:
    """The spec and the action with a ghost variable `USES_LINK`, which a step sets if it receives or sends a message on
    the links that `with_losses` adds. Such a step can change what is in transit, even if the message is not new."""
    kinds = {each.message for each in spec.actions if each.handles and is_fair_set(spec.network_of(each.message))}
    stores = {v.name for v in spec.variables if v.message in kinds}
    flag = ir.VariableDecl(USES_LINK, action.span, t.Bool(), None, "ghost")

    def flagged(old: ir.Statement) -> Iterator[ir.Statement]:
        if isinstance(old, ir.Send) and old.variable in stores:
            some = build.compare(old.messages, "!=", ir.SetLiteral((), type=old.messages.type, span=old.span))
            yield ir.Assign(USES_LINK, build.any_of([_read(flag), some]), old.span)
        yield old

    body = map_body((repeatable(action) if action.message in kinds else action).body, flagged)
    if action.handles and action.message in kinds:
        body = (*body, ir.Assign(USES_LINK, build.truth(True, action.span), action.span))
    procedures = tuple(replace(each, body=map_body(each.body, flagged)) for each in spec.procedures)
    return replace(spec, variables=(*spec.variables, flag), procedures=procedures), replace(action, body=body)


def with_arrivals(spec: ir.Spec) -> ir.Spec:
    """The spec in which each step of a handler changes the state, so that it counts as taken."""
    if not any(_may_be_idle(spec, action) for action in spec.actions):
        return spec
    false = build.truth(False, spec.span)
    observer = ir.VariableDecl("idle arrivals", spec.span, t.Bool(), false, "observer", origin=ir.Origin.ARRIVALS)

    def observed(action: ir.ActionDecl) -> ir.ActionDecl:
        negate = ir.Assign(observer.name, build.not_(_read(observer)), action.span)
        return replace(action, body=(*if_changed(spec, action, (negate,)), negate))  # twice after another change

    actions = tuple(observed(action) if _may_be_idle(spec, action) else action for action in spec.actions)
    return replace(spec, variables=(*spec.variables, observer), actions=actions)


def with_losses(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with sets of the messages in transit. All sent ones are kept only if they are read or limited."""
    if not needs_losses(spec):
        return spec
    counted = "messages" in dict(decl.limits)
    fair = (v for v in spec.variables if v.kind == "sent" and is_fair_set(spec.network_of(v.message)))
    sets = {v.name: tuple(_links(spec, v)) for v in fair}
    links = {name: found for name, found in sets.items() if found}
    bare = _InTransit(links, ()).spec(spec)
    read = {part.name for part in everything((bare, decl.constraints)) if isinstance(part, ir.Read)}
    return _InTransit(links, {name for name in links if counted or name in read}).spec(spec)


def _links(spec: ir.Spec, sent: ir.VariableDecl) -> Iterator[_Links]:
    """The links of a kind of messages to each role that handles it."""
    kind = str(sent.message)
    has_receiver = any(decl.name == kind and decl.receiver is not None for decl in spec.messages)
    handlers = {action.role: action for action in spec.actions if action.handles and action.message == kind}
    for role, handler in handlers.items():
        variable = replace(sent, name=flying_name(kind), kind="flying")
        if has_receiver:
            yield _Links(variable)
        else:
            node = handler.parameters[0]
            variable = replace(variable, name=flying_name(kind, role), type=t.Map(node.type, sent.type))
            links = _Links(variable, role, node)
            initial = None if sent.initial is None else links.holding(sent.initial)
            yield replace(links, variable=replace(variable, initial=initial))


@frozen
class _Links:
    """The messages of one kind in transit to the nodes of one role.

    If they name their receiver, `variable` is one set. Otherwise it has a set for each node of the `role`, and `node`
    is the parameter of a handler for such a node.
    """

    variable: ir.VariableDecl
    role: str | None = None
    node: ir.Binder | None = None

    def to(self, node: ir.Binder) -> ir.Expr:
        """The set from which a node receives."""
        return _read(self.variable) if self.node is None else build.at(_read(self.variable), build.use(node))

    def holding(self, messages: ir.Expr) -> ir.Expr:
        """The value of the variable if just these messages are in transit."""
        messages = freshened(messages)
        return messages if self.node is None else build.map_of(replace(self.node, uid=ir.new_uid()), messages)

    def send(self, messages: ir.Expr, span: Span) -> ir.Assign:
        messages = freshened(messages)
        if self.node is None:
            return build.send(_read(self.variable), messages, span)
        node = replace(self.node, uid=ir.new_uid())
        more = build.set_operation("union", self.to(node), messages)
        return ir.Assign(self.variable.name, build.map_of(node, more), span)

    def take(self, node: ir.Binder, message: ir.Binder) -> ir.Statement:
        rest = _without(self.to(node), message)
        if self.node is None:
            return ir.Assign(self.variable.name, rest, self.variable.span)
        return build.assign_at(_read(self.variable), build.use(node), rest)

    def loss(self) -> ir.ActionDecl:
        """The step that loses a message. One without a receiver is lost for one node, so this is a step of its role."""
        span, kind = self.variable.span, str(self.variable.message)
        if self.node is None:
            lost = ir.Binder("m", t.Message(kind), _read(self.variable), span)
            body = (ir.Assign(self.variable.name, _without(_read(self.variable), lost), span),)
            return ir.ActionDecl("lose", span, "lose", None, (lost,), body, kind)
        node = replace(self.node, uid=ir.new_uid())
        lost = ir.Binder("m", t.Message(kind), self.to(node), span)
        return ir.ActionDecl("lose", span, "lose", self.role, (node, lost), (self.take(node, lost),), kind)


@frozen
class _InTransit:
    """Makes handlers, and the crashes within them, receive from sets of messages in transit.

    `links` has these for the name of each set of sent messages. `kept` names the latter sets that remain.
    """

    links: Mapping[str, tuple[_Links, ...]]
    kept: Collection[str]

    def spec(self, spec: ir.Spec) -> ir.Spec:
        others = (v for v in spec.variables if v.name in self.kept or v.name not in self.links)
        links = [each for found in self.links.values() for each in found]
        losses = [each.loss() for each in links]
        return replace(
            spec,
            variables=(*others, *(each.variable for each in links)),
            actions=(
                *(self._action(action, at_times=is_fair_at_times(spec, action)) for action in spec.actions),
                *losses,
            ),
            procedures=tuple(replace(p, body=map_body(p.body, self._statement)) for p in spec.procedures),
            initially=tuple(new for formula in spec.initially for new in self._initially(formula)),
            liveness=tuple(_excluding(property_, losses) for property_ in spec.liveness),
        )

    def _initially(self, formula: ir.Expr) -> Iterator[ir.Expr]:
        """The formulas that replace an initial one. An equation for the initial messages puts them in transit."""
        match formula:
            case ir.Binary("==", ir.Read(name), value) if name in self.links and self._starts_open(name):
                for each in self.links[name]:
                    yield replace(formula, left=_read(each.variable), right=each.holding(value))
                if name in self.kept:
                    yield formula
            case _:
                yield formula

    def _starts_open(self, name: str) -> bool:
        return self.links[name][0].variable.initial is None

    def _action(self, action: ir.ActionDecl, *, at_times: bool) -> ir.ActionDecl:
        is_fair = any(found[0].variable.message == action.message for found in self.links.values())
        # A lost lie can be sent again.
        body = map_body((repeatable(action) if is_fair else action).body, self._statement)
        if not action.handles or not is_fair:
            return replace(action, body=body)
        node, message = action.parameters
        assert isinstance(message.domain, ir.Read)
        (links,) = (each for each in self.links[message.domain.name] if each.role in (None, action.role))
        span = action.span
        guards = tuple(itertools.takewhile(lambda statement: isinstance(statement, ir.Require), body))
        stays = ir.Binder("is duplicated", t.Bool(), None, span, origin=ir.Origin.DUPLICATED)
        taken = ir.Choice(((build.not_(build.use(stays)), (links.take(node, message),)),), (), span)
        body = (*guards, ir.Pick(stays, None, span), taken, *body[len(guards) :])
        if not at_times:
            return replace(action, parameters=(node, replace(message, domain=links.to(node))), body=body)
        if action.interrupts:
            return replace(action, body=body)
        assert action.fairness is not None and action.fairness.where is not None
        where = build.all_of([action.fairness.where, build.compare(build.use(message), "in", links.to(node))])
        return replace(action, body=body, fairness=replace(action.fairness, where=where))

    def _statement(self, statement: ir.Statement) -> Iterator[ir.Statement]:
        if isinstance(statement, ir.Send) and statement.variable in self.links:
            yield from (each.send(statement.messages, statement.span) for each in self.links[statement.variable])
            if statement.variable not in self.kept:
                return
        yield statement  # last, because the new messages may depend on those sent before


def _excluding(property_: ir.Liveness, losses: Iterable[ir.ActionDecl]) -> ir.Liveness:
    """The property in which `assuming no lose M` also excludes the losses for the nodes of each role."""
    more = (loss.qualified for loss in losses if loss.role is not None and loss.label in property_.excluded)
    return replace(property_, excluded=(*property_.excluded, *more))


def _without(messages: ir.Expr, message: ir.Binder) -> ir.Expr:
    one = build.set_of(t.Set(message.type), (build.use(message),), messages.span)
    return build.set_operation("minus", messages, one)


def _read(variable: ir.VariableDecl) -> ir.Read:
    return ir.Read(variable.name, type=variable.type, span=variable.span)
