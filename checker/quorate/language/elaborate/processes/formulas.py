"""Formulas about a thread: `n.elect is working`, its fields, and the parts of a pending call.

Only lemmas and proofs can read locals, arguments and results. A dead one is blank, so an invariant about it could
hold by accident.
"""

from collections.abc import Sequence

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import ElaborationFailed, Scope
from quorate.language.elaborate.formulas import name_resolution
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.processes.cells import cell_value
from quorate.language.elaborate.processes.heads import Pause, ProcessHead, without_qualifier
from quorate.language.ir import build
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import tree as s
from quorate.language.traverse import substitute, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class _Thread:
    """A process with values for its first parameters, which begin with the node."""

    head: ProcessHead
    keys: tuple[ir.Expr, ...]

    def value_of(self, variable: ir.VariableDecl, span: Span) -> ir.Expr:
        return cell_value(variable, [*map(with_fresh_uids, self.keys)], span)

    def is_at(self, positions: Sequence[int], span: Span) -> ir.Expr:
        values = (ir.Const(position, type=self.head.position_type, span=span) for position in positions)
        return build.any_of([build.compare(self.value_of(self.head.position, span), "==", value) for value in values])


def elaborate_thread_formula(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr | None:
    """The value of an expression about a thread, or None for any other expression."""
    match tree:
        case s.Is(span, operand, word) if thread := _whole_thread(ex, operand, scope):
            return thread.is_at(_positions_named(ex, thread.head, word), span)
        case s.Dot(span, operand, word) if thread := _whole_thread(ex, operand, scope):
            return _elaborate_field(ex, thread, word, scope, span)
        case s.Dot(span, s.Dot(_, operand, call), word) if _may_be_thread(ex, operand):
            thread = _whole_thread(ex, operand, scope)
            pauses = _pauses_named(thread.head, call) if thread else []
            if thread is None or not pauses:
                return None
            return _elaborate_part_of_call(ex, thread, pauses, call, word, scope, span)
        case s.Apply(span) | s.Method(span) if thread := _whole_thread(ex, tree, scope):
            return thread.value_of(thread.head.position, span)
        case _:
            return None


# --- the thread -------------------------------------------------------------------------------------


def _may_be_thread(ex: Expressions, tree: s.ExprTree) -> bool:
    while isinstance(tree, s.Subscript):
        tree = tree.operand
    heads = ex.symbols.processes.values()
    if isinstance(tree, s.Dot | s.Method | s.Apply):
        return any(tree.name.in_role(head.role).text == head.name for head in heads)
    return isinstance(tree, s.Name) and any(tree.text == head.name for head in heads)


def _whole_thread(ex: Expressions, tree: s.ExprTree, scope: Scope) -> _Thread | None:
    """The thread that an expression names. Within its role, a process alone has the parameters of these names."""
    if not _may_be_thread(ex, tree) or (thread := _thread(ex, tree, scope)) is None:
        return None
    missing = thread.head.parameters[len(thread.keys) :]
    if isinstance(tree, s.Name) and all(each.name in scope.names for each in missing):
        own = ex.check_each([(s.Name(tree.span, each.name), each.type) for each in missing], scope)
        ex.symbols.uses.record(tree, "step", thread.head.role)  # the parameters have borrowed its span
        return _Thread(thread.head, (*thread.keys, *own))
    if missing:
        names = ", ".join(each.name for each in thread.head.parameters[1:])
        message = f"`{thread.head.name}` has one thread for each `{names}`"
        ex.report.error("Q0477", message, tree.span, f"name one of them: `{thread.head.name}({names})`")
    return thread


def _thread(ex: Expressions, tree: s.ExprTree, scope: Scope) -> _Thread | None:
    match tree:
        case s.Subscript(_, operand, key):
            outer = _thread(ex, operand, scope)
            if outer is None or len(outer.keys) == len(outer.head.parameters):
                return None
            return _Thread(outer.head, (*outer.keys, ex.check(key, outer.head.parameters[len(outer.keys)].type, scope)))
        case s.Name(span, text) | s.Apply(_, s.Word(span, text)) if scope.role and "self" in scope.names:
            node, word = scope.node, s.Word(span, text)
        case s.Dot(_, operand, word) | s.Method(_, operand, word) if not _is_type_with_cases(ex, operand):
            node = name_resolution.unwrap_if_option(name_resolution.elaborate_dot_operand(ex, operand, word, scope))
        case _:
            return None
    if (role := ex.symbols.role_of(node.type)) is None:
        return None
    if (head := ex.symbols.processes.get(f"{role.name}.{word.in_role(role.name).text}")) is None:
        return None
    ex.symbols.uses.record(word.in_role(role.name), "step", role.name)
    name_resolution.record_node_access(node, role, scope, tree.span)
    if not isinstance(tree, s.Apply | s.Method):
        return _Thread(head, (node,))
    parameters = head.parameters[1:]
    given = Arguments(ex, head.name, tree.arguments, tree.span, scope).match_to_parameters(parameters)
    return _Thread(head, (node, *ex.check_each([(a, p.type) for a, p in zip(given, parameters, strict=True)], scope)))


def _is_type_with_cases(ex: Expressions, tree: s.ExprTree) -> bool:
    return isinstance(tree, s.Name) and (tree.text in ex.symbols.enums or tree.text in ex.symbols.records)


# --- its position and fields ------------------------------------------------------------------------


def _pauses_named(head: ProcessHead, word: s.Word) -> list[Pause]:
    return [each for each in head.pauses.values() if without_qualifier(word.text) in (each.name, each.label)]


def _record_pause(ex: Expressions, word: s.Word, pause: Pause) -> None:
    ex.symbols.uses.record_numbered(word, pause.word, None)
    ex.symbols.uses.positions[word.span] = pause.position


def _positions_named(ex: Expressions, head: ProcessHead, word: s.Word) -> list[int]:
    if without_qualifier(word.text) == "idle":
        return [ir.IDLE]
    if pauses := _pauses_named(head, word):
        _record_pause(ex, word, pauses[0])
        return [position for pause in pauses for position in pause.positions]
    names = [*dict.fromkeys(["idle", *(pause.label or pause.name for pause in head.pauses.values())])]
    hint = f"use one of {', '.join(f'`{name}`' for name in names)}, or give a pause a label: `{word.text}: wait`"
    ex.symbols.fail_with_suggestion(
        word, Alternatives(names), "Q0201", f"`{head.name}` has no pause `{word.text}`", hint
    )


def _describe(ex: Expressions, head: ProcessHead, scope: Scope, span: Span) -> ir.Process:
    scope.reads.record_access("internal", span)
    try:
        return head.describe(head)
    except ElaborationFailed:
        if not ex.report.diagnostics:  # the process itself uses this formula
            ex.symbols.report_internal_access(scope.reads.internal)
        raise


def _stored_value(ex: Expressions, thread: _Thread, field: ir.ThreadField, span: Span) -> ir.Expr:
    return thread.value_of(ex.symbols.thread_variables[field.variable], span)


def _elaborate_field(ex: Expressions, thread: _Thread, word: s.Word, scope: Scope, span: Span) -> ir.Expr:
    head, name = thread.head, without_qualifier(word.text)
    if name in head.variables:
        ex.symbols.uses.record_local(word, head.variables[name].span, None)
        return thread.value_of(head.variables[name], span)
    fields = {each.name: each for each in _describe(ex, head, scope, span).fields if "." not in each.name}
    if name in fields:
        ex.symbols.uses.record_numbered(word, fields[name].span, fields[name].type)
        return _stored_value(ex, thread, fields[name], span)
    hint = "a thread keeps a local only if a step after a pause reads it"
    if _pauses_named(head, word):
        hint = f"write `{head.name} is {name}`; a call also has `.done`, `.result` and its arguments"
    known = Alternatives([*head.variables, *fields, *(x.name for x in head.pauses.values() if x.kind == "call")])
    ex.symbols.fail_with_suggestion(word, known, "Q0206", f"`{head.name}` keeps no `{name}`", hint)


def _elaborate_part_of_call(
    ex: Expressions, thread: _Thread, pauses: Sequence[Pause], call: s.Word, word: s.Word, scope: Scope, span: Span
) -> ir.Expr | None:
    """`.done`, `.result` or an argument. None if the call's name is that of a local too, and has no such part."""
    head, name, calls = thread.head, without_qualifier(word.text), [each for each in pauses if each.kind == "call"]
    if not calls or without_qualifier(call.text) in head.variables:
        return None
    if name == "done":
        _record_pause(ex, call, calls[0])
        return thread.is_at([each.position + 1 for each in calls], span)
    if len(pauses) > 1:
        hint = f"name one of them, such as `{calls[0].name}`"
        ex.report.error("Q0477", f"several pauses have the label `{call.text}`", call.span, hint)
    process = _describe(ex, head, scope, span)
    position, prefix = process.positions[calls[0].position], f"{calls[0].name}."
    parts = {
        field.name.removeprefix(prefix): _stored_value(ex, thread, field, span)
        for field in process.fields
        if field.name.startswith(prefix)
    }
    keys = {binder.uid: key for binder, key in zip(process.parameters, thread.keys, strict=True)}
    parameters = ex.symbols.procedure(position.procedure).parameters if position.procedure else ()
    for binder, value in zip(parameters, filter(None, (position.callee, *position.arguments)), strict=True):
        total = _without_unwrapping(value)
        parts.setdefault("node" if binder.name == "self" else binder.name, with_fresh_uids(substitute(total, keys)))
    if name in parts:
        _record_pause(ex, call, calls[0])
        for binder in (each for each in parameters if each.name == name):
            ex.symbols.uses.record_local(word, binder.span, binder.type)
        return parts[name]
    if any(field.name == without_qualifier(call.text) for field in process.fields):
        return None
    hint = f"it has {', '.join(f'`{each}`' for each in ('done', *parts))}; a result is kept only if a step reads it"
    ex.symbols.fail_with_suggestion(
        word, Alternatives(["done", *parts]), "Q0206", f"the call `{call.text}` keeps no `{name}`", hint
    )


def _without_unwrapping(argument: ir.Expr) -> ir.Expr:
    """The field that holds an argument, as it is stored."""
    if isinstance(argument, ir.Lift) and isinstance(argument.operand, ir.Unwrap):
        return argument.operand.operand
    return (
        argument.operand
        if isinstance(argument, ir.Unwrap) and isinstance(argument.operand.type, t.Option)
        else argument
    )
