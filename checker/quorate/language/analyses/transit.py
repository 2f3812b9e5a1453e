"""The messages in transit: where they are stored, and which of them an expression is about."""

from collections.abc import Iterable
from dataclasses import replace
from typing import cast

from quorate.language import ir
from quorate.language import types as ty


def transit_variables(spec: ir.Spec) -> dict[str, ir.VariableDecl]:
    """The bag or the channels of each kind of messages that has these."""
    return {kind: v for v in spec.variables if v.kind in ("flying", "channels") for kind in message_kinds_in(v.type)}


def message_kinds_in(type_: ty.Type) -> list[str]:
    """The kinds of the messages in the bags and queues of a value."""
    parts = (part for part in ty.types_in(type_) if isinstance(part, ty.Bag | ty.Queue))
    return [ty.show(kind) for part in parts for kind in ty.component_types(part)]


def sent_sets_covering(spec: ir.Spec, store: ir.VariableDecl) -> list[ir.VariableDecl]:
    """The sets of sent messages that include those in a variable. A message that waits in a node is not yet sent."""
    kinds = message_kinds_in(store.type) if store.role is None else []
    return [v for v in spec.variables if v.kind == "sent" and v.message in kinds] if kinds else []


def waiting_bags_covering(spec: ir.Spec, store: ir.VariableDecl) -> dict[str, ir.VariableDecl]:
    """For the queues of an outbox: by kind, the variable whose bag for each sender has the same messages."""
    match store:
        case ir.VariableDecl(kind="queued", role=str(), type=ty.Map(node, ty.Map(_, ty.Queue(kinds)))):
            own = {v.type: v for v in spec.variables if v.kind == "queued" and v.role == store.role}
            return {kind: own[ty.Map(node, ty.Bag(ty.Message(kind)))] for kind in kinds}
        case _:
            return {}


def in_transit_set(spec: ir.Spec, store: ir.VariableDecl, kind: str) -> ir.BagItems:
    """The set of the messages of a kind in a bag or in channels."""
    message, read = ty.Message(kind), ir.Read(store.name, type=store.type, span=store.span)
    pattern = ir.InTransit(read, (None,) * len(ty.fields(spec, message)), type=ty.Bag(message), span=store.span)
    return ir.BagItems(pattern, type=ty.Set(message), span=store.span)


def in_transit_with_fields(spec: ir.Spec, kind: str, fields: Iterable[ir.Expr | None]) -> ir.InTransit:
    """The messages in transit with these fields."""
    return replace(
        cast(ir.InTransit, in_transit_set(spec, transit_variables(spec)[kind], kind).bag), fields=tuple(fields)
    )


def in_transit_on_link(spec: ir.Spec, kind: str, *ends: ir.Expr | None) -> ir.InTransit:
    """The messages in transit with this sender and receiver."""
    return in_transit_with_fields(spec, kind, (*(None for _ in ty.fields(spec, ty.Message(kind))[:-2]), *ends))


def in_transit_copies_of(spec: ir.Spec, message: ir.Expr) -> ir.InTransit:
    assert isinstance(message.type, ty.Message)
    layout = ty.fields(spec, message.type)
    fields = (ir.FieldOf(message, name, type=ty.erase_ranges(type_), span=message.span) for name, type_ in layout)
    return in_transit_with_fields(spec, message.type.name, fields)


def count_expression(pattern: ir.InTransit) -> ir.Expr:
    return ir.QueueLength(pattern, type=ty.Int(), span=pattern.span)


def positions_expression(pattern: ir.InTransit) -> ir.Expr:
    return ir.Positions(pattern, type=ty.Set(ty.Int()), span=pattern.span)


def match_sum_over_copies(spec: ir.Spec, total: ir.Fold) -> tuple[ir.InTransit, ir.Expr] | None:
    """For `sum m in flying M: copies(m) * x`: the pattern and `x`. This is the sum of `x` over all copies."""
    match total.binders[0], total.body:
        case ir.Binder(uid=uid, domain=ir.BagItems(ir.InTransit() as pattern)), ir.Binary(right=term):
            one = ir.Const(1, type=term.type, span=term.span)
            a, b = (term.left, term.right) if isinstance(term, ir.Binary) and term.operator == "*" else (term, one)
            for count, factor in ((a, b), (b, a)):
                if isinstance(count, ir.QueueLength) and isinstance(own := count.operand, ir.InTransit):
                    message = message_of_pattern(spec, own)
                    if isinstance(message, ir.Local) and message.uid == uid and own.store == pattern.store:
                        return pattern, factor
    return None


def message_of_pattern(spec: ir.Spec, pattern: ir.InTransit) -> ir.Expr | None:
    """The message whose fields the pattern has, as in `copies(m)`."""
    match pattern.fields:
        case (ir.FieldOf(ir.Node(type=ty.Message(pattern.kind) as kind) as one), *_):
            found = [(x.operand, x.field) for x in pattern.fields if isinstance(x, ir.FieldOf)]
            return one if found == [(one, name) for name, _ in ty.fields(spec, kind)] else None
        case _:
            return None
