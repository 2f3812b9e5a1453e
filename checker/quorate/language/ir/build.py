"""Constructors of typed expressions.

Types and spans are taken from the operands.
"""

from collections.abc import Callable, Sequence
from typing import Literal

from quorate.language import ir
from quorate.language import types as t
from quorate.source import Span


def boolean(value: bool, span: Span) -> ir.Expr:
    return ir.Const(type=t.Bool(), span=span, value=value)


def not_(operand: ir.Expr) -> ir.Expr:
    """The negation, with the same span."""
    return ir.Not(type=t.Bool(), span=operand.span, operand=operand)


def negate(formula: ir.Expr) -> ir.Expr:
    """The negation, without a double one."""
    return formula.operand if isinstance(formula, ir.Not) else not_(formula)


def any_of(items: Sequence[ir.Expr]) -> ir.Expr:
    """The disjunction of at least one condition."""
    return items[0] if len(items) == 1 else ir.Or(type=t.Bool(), span=items[0].span, items=tuple(items))


def all_of(items: Sequence[ir.Expr]) -> ir.Expr:
    """The conjunction of at least one condition."""
    return items[0] if len(items) == 1 else ir.And(type=t.Bool(), span=items[0].span, items=tuple(items))


def compare(left: ir.Expr, operator: ir.BinaryOperator, right: ir.Expr) -> ir.Expr:
    return ir.Binary(type=t.Bool(), span=left.span, operator=operator, left=left, right=right)


def use(binder: ir.Binder) -> ir.Local:
    """A use of the bound name."""
    return ir.Local(type=binder.type, span=binder.span, name=binder.name, uid=binder.uid)


def read(variable: ir.VariableDecl) -> ir.Read:
    return ir.Read(variable.name, type=t.erase_ranges(variable.type), span=variable.span)


def quantified(kind: Literal["forall", "exists"], binders: Sequence[ir.Binder], body: ir.Expr) -> ir.Expr:
    return ir.Quantified(type=t.Bool(), span=body.span, kind=kind, binders=tuple(binders), where=None, body=body)


def old(expr: ir.Expr) -> ir.Expr:
    """The value before the step."""
    return ir.Old(expr, type=expr.type, span=expr.span)


def unwrap(option: ir.Expr) -> ir.Expr:
    """The value of an option."""
    assert isinstance(option.type, t.Option)
    return ir.Unwrap(option, type=option.type.item, span=option.span)


def at(operand: ir.Expr, key: ir.Expr) -> ir.Expr:
    """A map at a key."""
    assert isinstance(operand.type, t.Map)
    return ir.At(type=operand.type.value, span=operand.span, operand=operand, key=key)


def key_type(operand: ir.Expr) -> t.Type:
    assert isinstance(operand.type, t.Map)
    return operand.type.key


def with_at(operand: ir.Expr, key: ir.Expr, value: ir.Expr) -> ir.Expr:
    """A map with the value of one key replaced."""
    return ir.WithAt(type=operand.type, span=operand.span, operand=operand, key=key, value=value)


def assign_at(variable: ir.Read, node: ir.Expr, value: ir.Expr) -> ir.Statement:
    """The statement that assigns the field of a node."""
    return ir.Assign(variable.name, with_at(variable, node, value), variable.span)


def toggle_flag_once(flag: ir.VariableDecl) -> ir.Statement:
    """The statement that makes a truth value differ from that before the step, however often it runs."""
    return ir.Assign(flag.name, not_(old(read(flag))), flag.span)


def map_of(binder: ir.Binder, body: ir.Expr) -> ir.Expr:
    return ir.MapOf(type=t.Map(binder.type, body.type), span=binder.span, binder=binder, body=body)


def set_where(binder: ir.Binder, condition: ir.Expr) -> ir.Expr:
    """The set of the elements that satisfy the condition."""
    return ir.SetOf(type=t.Set(binder.type), span=binder.span, binders=(binder,), where=condition, item=use(binder))


def set_of(type_: t.Set, items: Sequence[ir.Expr], span: Span) -> ir.Expr:
    """The set of these items."""
    return ir.SetLiteral(type=type_, span=span, items=tuple(items))


def sender(decl: ir.MessageDecl, message: ir.Expr) -> ir.Expr:
    assert decl.sender is not None
    return ir.FieldOf(type=decl.sender, span=message.span, operand=message, field="from")


def receiver(decl: ir.MessageDecl, message: ir.Expr) -> ir.Expr:
    assert decl.receiver is not None
    return ir.FieldOf(type=decl.receiver, span=message.span, operand=message, field="to")


def set_operation(operator: Literal["union", "minus"], left: ir.Expr, right: ir.Expr) -> ir.Expr:
    return ir.Binary(type=left.type, span=left.span, operator=operator, left=left, right=right)


def send(store: ir.Read, messages: ir.Expr, span: Span) -> ir.Send:
    """The statement that adds a set of messages to a variable."""
    return ir.Send(store.name, set_operation("union", store, messages), span)


def let(name: str, value: ir.Expr, body: Callable[[ir.Expr], ir.Expr]) -> ir.Expr:
    """The expression that `body` makes of a new name for the value."""
    binder = ir.Binder(name, value.type, None, value.span)
    inside = body(use(binder))
    return ir.LetIn(binder, value, inside, type=inside.type, span=inside.span)


def evaluate_after(earlier: Sequence[ir.Expr], value: ir.Expr) -> ir.Expr:
    """The value, once the `earlier` expressions are evaluated. It matters if one of them can fail."""
    return let("unused", earlier[0], lambda _: evaluate_after(earlier[1:], value)) if earlier else value


def evaluate_then_true(expr: ir.Expr) -> ir.Expr:
    """A condition that evaluates the expression, and is true if it has a value."""
    return evaluate_after([expr], boolean(True, expr.span))
