"""The messages in transit: where they are stored, and which of them an expression is about."""

from __future__ import annotations

from quorate.language import ir
from quorate.language import types as ty


def stores(spec: ir.Spec) -> dict[str, ir.VariableDecl]:
    """The bag or the channels of each kind of messages that has these."""
    found = {}
    for v in (v for v in spec.variables if v.kind in ("flying", "channels")):
        for part in (part for part in ty.types_in(v.type) if isinstance(part, ty.Bag | ty.Queue)):
            found |= {ty.show(kind): v for kind in ty.component_types(part)}
    return found


def one_message(spec: ir.Spec, pattern: ir.InTransit) -> ir.Expr | None:
    """The message whose fields the pattern has, as in `copies(m)`."""
    match pattern.fields:
        case (ir.FieldOf(ir.Node(type=ty.Message(pattern.kind) as kind) as one), *_):
            found = [(x.operand, x.field) for x in pattern.fields if isinstance(x, ir.FieldOf)]
            return one if found == [(one, name) for name, _ in ty.fields(spec, kind)] else None
        case _:
            return None
