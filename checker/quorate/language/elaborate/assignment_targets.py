"""Assignment targets: a variable, a field of a node, or a part of one of these.

An assignment to a part is translated to an assignment of the whole variable, with that part replaced.
"""

from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, Scope, StateAccesses
from quorate.language.elaborate.formulas import name_resolution, unions
from quorate.language.elaborate.formulas.coercions import read_type, short_text
from quorate.language.elaborate.formulas.collections import fail_not_indexable
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class AssignmentTarget:
    """A variable or a part of it, with its type and current value.

    `steps` is the path from the variable to the part. Each step is (span, the value that contains the part, the key or
    field name).
    """

    variable: ir.VariableDecl
    type: t.Type
    current: ir.Expr
    steps: tuple[tuple[Span, ir.Expr, ir.Expr | str], ...] = ()


def resolve_target(ex: Expressions, target: s.ExprTree, scope: Scope, after: bool) -> AssignmentTarget:
    """The target that an expression denotes. `after` is true in ghost updates, which can assign ghost state only."""
    match target:
        case s.Name(span, text):
            return _resolve_variable(ex, s.Word(span, text), scope, after)
        case s.Dot(span, operand, word):
            node = _node_before_dot(ex, operand, word, scope)
            if node is not None:
                return _resolve_node_field(ex, span, node, word, scope, after)
            return _resolve_record_field(ex, span, resolve_target(ex, operand, scope, after), word)
        case s.Subscript(span, operand, key):
            return _resolve_entry(ex, span, resolve_target(ex, operand, scope, after), key, scope)
        case _:
            message = f"`{short_text(target.span)}` cannot be assigned to"
            ex.report.error("Q0408", message, target.span, "assign to a variable, a field or an entry")


def updated_variable_value(where: AssignmentTarget, value: ir.Expr) -> ir.Expr:
    """The value of the whole variable with this part replaced."""
    for position, (span, whole, part) in reversed([*enumerate(where.steps)]):
        # after the first step, `whole` contains keys of earlier steps, whose bound names must stay unique
        operand = with_fresh_uids(whole) if position else whole
        if isinstance(part, str):
            value = ir.WithField(type=whole.type, span=span, operand=operand, field=part, value=value)
        else:
            value = ir.WithAt(type=whole.type, span=span, operand=operand, key=part, value=value)
        if isinstance(whole, ir.Unwrap):  # a field of a record in an option: put the new record back into the option
            value = ir.Lift(type=whole.operand.type, span=span, operand=value)
    return value


# --- the variable ------------------------------------------------------------------------------


def _resolve_variable(ex: Expressions, word: s.Word, scope: Scope, after: bool) -> AssignmentTarget:
    if word.text in scope.names:
        bound = scope.names[word.text]
        if bound.expr is None:
            raise ElaborationFailed
        if bound.variable is not None:
            ex.symbols.uses.record_local(word, bound.span, None)
            return _thread_variable_target(word.span, bound.variable, bound.expr)
        note = ("it is bound here", bound.span)
        hint = "only state variables can be assigned; bind a new name with `let`"
        if ex.symbols.has_processes(scope.role):
            hint += f", or begin a process with `volatile {word.text}: … = …`"
        ex.report.error("Q0408", f"`{word.text}` cannot be assigned to", word.span, hint, note)
    symbol = ex.symbols.resolve(word, scope.role)
    match symbol:
        case ir.VariableDecl():
            if symbol.role is not None:
                return _node_field_target(ex, word.span, symbol, scope.node, after)
            _check_assignable(ex, symbol, word.span, after)
            scope.reads.record_access("state", word.span)
            if symbol.kind == "state":
                scope.reads.record_access("outside", word.span)
            return AssignmentTarget(
                symbol, symbol.type, ir.Read(type=read_type(symbol.type), span=word.span, name=symbol.name)
            )
        case None:
            name_resolution.fail_undeclared_name(ex, word, "name", scope)
        case _:
            _report_no_variable(ex, word, symbol.span)


def _thread_variable_target(span: Span, decl: ir.VariableDecl, value: ir.Expr) -> AssignmentTarget:
    """The variable of a thread, whose `value` selects the node and then each parameter of the process."""
    steps: list[tuple[Span, ir.Expr, ir.Expr | str]] = []
    part, type_ = value, decl.type
    while isinstance(part, ir.At) and isinstance(type_, t.Map):
        steps.insert(0, (span, part.operand, part.key))
        part, type_ = part.operand, type_.value
    return AssignmentTarget(decl, type_, replace(value, span=span), tuple(steps))


def _report_no_variable(ex: Expressions, word: s.Word, declared: Span) -> NoReturn:
    hint, note = "only state variables can be assigned", ("it is declared here", declared)
    ex.report.error("Q0408", f"`{word.text}` cannot be assigned to", word.span, hint, note)


def _check_assignable(ex: Expressions, decl: ir.VariableDecl, span: Span, after: bool) -> None:
    note = ("it is declared here", decl.span)
    short = decl.short_name
    if decl.kind == "fault":
        hint = "the fault `stop` sets it, in a step that is always enabled"
        ex.report.error("Q0408", f"`{short}` cannot be assigned to", span, hint, note)
    if decl.name in ex.symbols.processes:
        hint = "only the thread itself changes its position and its variables"
        ex.report.error("Q0408", f"the process `{short}` cannot be assigned to", span, hint, note)
    if after and decl.kind != "ghost":
        hint = f"an `after` block can assign only `ghost` variables; assign `{short}` in the action"
        ex.report.error("Q0412", f"`{short}` is not a ghost variable", span, hint, note)
    if not after and decl.kind == "ghost":
        hint = "assign it in an `after` block for this action"
        ex.report.error("Q0415", f"a step cannot assign the ghost variable `{short}`", span, hint, note)


def _node_before_dot(ex: Expressions, tree: s.ExprTree, word: s.Word, scope: Scope) -> ir.Expr | None:
    """The node before the dot, or None if the expression is not a node of a role."""
    value = name_resolution.unwrap_if_option(
        name_resolution.elaborate_dot_operand(ex, tree, word, replace(scope, reads=StateAccesses()))
    )
    role = ex.symbols.role_of(value.type)
    return name_resolution.elaborate_dot_operand(ex, tree, word, scope) if role is not None else None


def _resolve_node_field(
    ex: Expressions, span: Span, node: ir.Expr, word: s.Word, scope: Scope, after: bool
) -> AssignmentTarget:
    node = name_resolution.unwrap_if_option(node)
    assert isinstance(node.type, t.Sort | t.Order)
    role = ex.symbols.roles[node.type.name]
    decl = name_resolution.require_role_member(ex, role, word.in_role(role.name))
    if isinstance(decl, BrokenName):
        raise ElaborationFailed
    if not isinstance(decl, ir.VariableDecl):
        _report_no_variable(ex, word, decl.span)
    if not name_resolution.is_self(node, role, scope):
        if scope.role is not None and not after:
            hint = f"send a message that `{role.name}` handles, or move this action out of the role"
            ex.report.error("Q0401", "a node cannot change another node's state", span, hint)
        scope.reads.record_access("nodes", span)
    return _node_field_target(ex, span, decl, node, after)


def _node_field_target(
    ex: Expressions, span: Span, decl: ir.VariableDecl, node: ir.Expr, after: bool
) -> AssignmentTarget:
    _check_assignable(ex, decl, span, after)
    assert isinstance(decl.type, t.Map)
    whole = ir.Read(type=decl.type, span=span, name=decl.name)
    here = ir.At(type=read_type(decl.type.value), span=span, operand=whole, key=node)
    return AssignmentTarget(decl, decl.type.value, here, ((span, whole, node),))


# --- fields and entries ----------------------------------------------------------------------------------


def _resolve_record_field(ex: Expressions, span: Span, base: AssignmentTarget, word: s.Word) -> AssignmentTarget:
    current = name_resolution.unwrap_if_option(base.current)
    if not isinstance(current.type, t.Record):
        name_resolution.fail_no_such_field(ex, current.type, word)
    if unions.union_declaration(ex, current.type) is not None:
        hint = f"assign a whole value to `{short_text(current.span)}`"
        ex.report.error("Q0408", f"a field of the enum `{current.type.name}` cannot be assigned to", span, hint)
    read = name_resolution.elaborate_field(ex, span, current, word)
    type_ = dict(name_resolution.fields_of(ex, current.type))[word.text]
    return AssignmentTarget(base.variable, type_, read, (*base.steps, (span, current, word.text)))


def _resolve_entry(
    ex: Expressions, span: Span, base: AssignmentTarget, key: s.ExprTree, scope: Scope
) -> AssignmentTarget:
    match base.type:
        case t.Map(key_type, item) | t.Seq(key_type, item):
            position = ex.check(key, key_type, scope)
        case _:
            fail_not_indexable(ex, base.type, span)
    here = ir.At(type=read_type(item), span=span, operand=base.current, key=position)
    return AssignmentTarget(base.variable, item, here, (*base.steps, (span, base.current, position)))
