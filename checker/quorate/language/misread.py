"""Errors for specs that have a meaning, but not the one that their text suggests. A property could hold by accident."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language import types as t
from quorate.language.traverse import walk_parts
from quorate.source import Diagnostic


def shadowed_member_errors(spec: ir.Spec) -> Iterator[Diagnostic]:
    """Yield an error for each `n.next` or `n.prev` of a node whose role has a member of this name."""
    orders = {order.name for order in spec.orders}
    for member in (*spec.variables, *spec.definitions):
        role, _, name = member.name.rpartition(".")
        if role not in orders or name not in ("next", "prev"):
            continue
        uses = (part for part in walk_parts(spec) if isinstance(part, ir.Next if name == "next" else ir.Previous))
        for span in dict.fromkeys(use.span for use in uses if use.type == t.Order(role)):
            message = f"`{span.text}` is the neighbour in the order `{role}`, and not the role's `{name}`"
            notes = (("it is declared here", member.span),)
            yield Diagnostic("Q0816", message, span, "rename the declaration", notes)


def merged_message_errors(spec: ir.Spec) -> Iterator[Diagnostic]:
    """Yield an error for each ghost update that would run once for several equal messages."""
    handled = {action.message for action in spec.actions if action.kind == "on"}
    for action in spec.actions:
        counts_copies = action.sends_queued_message and spec.network_of(action.message).kind != "set"
        if counts_copies and action.ghost_updates and action.message not in handled:
            message = f"no role handles `{action.message}`, so equal ones that wait for a sync leave in one step"
            hint = f"for a ghost update after each copy, give the receiver a handler `on {action.message}` with `skip`"
            yield Diagnostic("Q0818", message, action.span, hint)
