"""Links that are `fair lossy by kind`: of the messages of a kind that one node keeps sending to another, some arrive.

Each handler gets a copy with the sender as a further parameter. For each receiver and sender, this copy is one strongly
fair choice between all messages. It leaves no duplicate, so each of its steps uses up a message that was sent. If it
did, the duplicates of one old message could be received in place of all newer ones.

So it also assumes that the duplicates on a link end if the sender stops sending this kind. Apart from that, it adds
nothing in a loop with finitely many messages, since one of them is sent again and again.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language.ir import build
from quorate.language.passes.fair_loss import without_duplicate

_TO_NODE, _ON_LINK = "to one node", "on one link"  # in the names of choices


def with_fair_kinds(spec: ir.Spec) -> ir.Spec:
    """A result of `with_fair_copies` with these copies."""
    return replace(spec, actions=(*spec.actions, *_copies(spec)))


def only_by_kind(spec: ir.Spec, handler: ir.ActionDecl) -> ir.Fairness | None:
    """What remains of a handler's fairness if that for each single message is dropped."""
    if handler.fairness is None or not is_fair_by_kind(spec, handler):
        return None
    return replace(handler.fairness, choice=ir.FairChoice((handler.qualified, _TO_NODE), (0,)))


def is_fair_by_kind(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler of such links, other than as a member of a `fair any`."""
    if action.kind != "on" or action.fairness is None or not spec.network_of(action.message).by_kind:
        return False
    return action.fairness.choice is None or _TO_NODE in action.fairness.choice.actions


def is_link_copy(action: ir.ActionDecl) -> bool:
    """Whether `with_fair_kinds` has added the action."""
    choice = None if action.fairness is None else action.fairness.choice
    return choice is not None and _ON_LINK in choice.actions


def sender_parameters(spec: ir.Spec, handler: ir.ActionDecl) -> tuple[ir.Binder, ...]:
    """A new name for the sender of the handler's message, or none if that has no sender."""
    sender = _message_decl(spec, handler).sender
    return () if sender is None else (ir.Binder("sending node", sender, None, handler.span),)


def is_from_senders(spec: ir.Spec, handler: ir.ActionDecl, senders: tuple[ir.Binder, ...]) -> list[ir.Statement]:
    """The guards that the handler's message is from the result of `sender_parameters`."""
    decl, message = _message_decl(spec, handler), build.use(handler.parameters[-1])
    return [ir.Require(build.compare(build.sender(decl, message), "==", build.use(x)), x.span) for x in senders]


def _message_decl(spec: ir.Spec, handler: ir.ActionDecl) -> ir.MessageDecl:
    return next(decl for decl in spec.messages if decl.name == handler.message)


def _copies(spec: ir.Spec) -> Iterator[ir.ActionDecl]:
    for handler in spec.actions:
        if handler.fairness and is_fair_by_kind(spec, handler):
            (node, message), senders = handler.parameters, sender_parameters(spec, handler)
            choice = ir.FairChoice((handler.qualified, _ON_LINK), tuple(range(1 + len(senders))))
            yield replace(
                handler,
                parameters=(node, *senders, message),
                body=(*is_from_senders(spec, handler, senders), *without_duplicate(handler.body)),
                fairness=replace(handler.fairness, choice=choice),
            )
