"""The messages in transit: where they are stored, and which of them an expression is about."""

from __future__ import annotations

from quorate.language import ir
from quorate.language import types as ty


def stores(spec: ir.Spec) -> dict[str, ir.VariableDecl]:
    """The bag or the channels of each kind of messages that has these."""
    return {kind: v for v in spec.variables if v.kind in ("flying", "channels") for kind in kinds_in(v.type)}


def kinds_in(type_: ty.Type) -> list[str]:
    """The kinds of the messages in the bags and queues of a value."""
    parts = (part for part in ty.types_in(type_) if isinstance(part, ty.Bag | ty.Queue))
    return [ty.show(kind) for part in parts for kind in ty.component_types(part)]


def recorded(spec: ir.Spec, store: ir.VariableDecl) -> list[ir.VariableDecl]:
    """The sets of sent messages that include those in a variable. A message that waits in a node is not yet sent."""
    kinds = kinds_in(store.type) if store.role is None else []
    return [v for v in spec.variables if v.kind == "sent" and v.message in kinds] if kinds else []


def flying(spec: ir.Spec, store: ir.VariableDecl, kind: str) -> ir.BagItems:
    """The set of the messages of a kind in a bag or in channels."""
    message, read = ty.Message(kind), ir.Read(store.name, type=store.type, span=store.span)
    pattern = ir.InTransit(read, (None,) * len(ty.fields(spec, message)), type=ty.Bag(message), span=store.span)
    return ir.BagItems(pattern, type=ty.Set(message), span=store.span)


def one_message(spec: ir.Spec, pattern: ir.InTransit) -> ir.Expr | None:
    """The message whose fields the pattern has, as in `copies(m)`."""
    match pattern.fields:
        case (ir.FieldOf(ir.Node(type=ty.Message(pattern.kind) as kind) as one), *_):
            found = [(x.operand, x.field) for x in pattern.fields if isinstance(x, ir.FieldOf)]
            return one if found == [(one, name) for name, _ in ty.fields(spec, kind)] else None
        case _:
            return None
