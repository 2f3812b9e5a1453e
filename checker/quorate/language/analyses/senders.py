"""A verdict's assumptions about the delivery of messages."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language import types as t
from quorate.language.traverse import walk_with_callees


def delivery_notes(spec: ir.Spec) -> Iterator[str]:
    """The network of each kind of messages, if they differ, and the kinds that a stop does not lose."""
    if sum(network.span is not None for network in spec.networks) > 1:  # that of late requests is not written
        yield f"the networks are assumed to be {'; '.join(_describe_networks(spec))}"
    yield from _never_lost_notes(spec)


def _describe_networks(spec: ir.Spec) -> Iterator[str]:
    for network in spec.networks:
        kinds = [decl.name for decl in spec.messages if spec.network_of(decl.name) is network]
        if kinds and network.span is not None:
            yield f"`{network.span.text}` for {', '.join(kinds)}"


def _never_lost_notes(spec: ir.Spec) -> Iterator[str]:
    """A note for each kind of messages that arrives in its round although the node that sends it can stop."""
    if spec.network is None or not spec.network.synchronous:
        return
    stopping = {action.role for action in spec.actions if action.kind == "stop"}
    steps = tuple(action.body for action in spec.actions if action.role in stopping)
    sent = {part.type for part in walk_with_callees(spec, steps) if isinstance(part, ir.Construct)}
    handled = {action.message for action in spec.actions if action.is_handler}
    for decl in spec.messages:
        if decl.sender is None and decl.name in handled and t.Message(decl.name) in sent:
            yield (
                f"`{decl.name}` has no sender, so it is assumed to arrive even if the node that sent it stops; to let "
                "it be lost then, declare it with `from`"
            )
