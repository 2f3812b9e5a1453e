"""Variables with one value for each thread: maps from the node, and then from each parameter of the process."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.ir import build
from quorate.language.traverse import substitute, with_fresh_uids
from quorate.source import Span


def cell_declaration(
    name: str, parameters: Sequence[ir.Binder], type_: t.Type, initial: ir.Expr | None, span: Span
) -> ir.VariableDecl:
    """The variable with a value of this type for each choice of the parameters, which `initial` can use."""
    for binder in reversed(parameters):
        type_ = t.Map(binder.type, type_)
        initial = initial and ir.MapOf(binder, initial, type=type_, span=span)
    role = t.show(parameters[0].type)
    return ir.VariableDecl(name, span, type_, initial and with_fresh_uids(initial), "volatile", role)


def cell_value(variable: ir.VariableDecl, keys: Sequence[ir.Expr], span: Span) -> ir.Expr:
    """The value of the thread that the keys select, or the map of those that begin with these keys."""
    value: ir.Expr = ir.Read(variable.name, type=variable.type, span=span)
    for key in keys:
        assert isinstance(value.type, t.Map)
        value = ir.At(value, key, type=read_type(value.type.value), span=span)
    return value


def cell_assignment(variable: ir.VariableDecl, keys: Sequence[ir.Expr], value: ir.Expr, span: Span) -> ir.Statement:
    for count in reversed(range(len(keys))):
        value = build.with_at(cell_value(variable, keys[:count], span), keys[count], value)
    return ir.Assign(variable.name, replace(value, span=span), span)


def cell_reset(variable: ir.VariableDecl, keys: Sequence[ir.Expr], span: Span) -> ir.Statement:
    """The statement that gives the initial value to all threads that begin with these keys."""
    value = variable.initial
    for key in keys:
        assert isinstance(value, ir.MapOf)
        value = substitute(value.body, {value.binder.uid: key})
    assert value is not None
    return cell_assignment(variable, keys, with_fresh_uids(value), span)
