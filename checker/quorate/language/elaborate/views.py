"""Elaboration of the line `view` of an instance."""

from dataclasses import replace
from typing import get_args

from quorate.language import ir
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, Scope, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import tree as s


def elaborate_view(line: s.ViewLine | s.ViewWithoutLine, ex: Expressions) -> ir.View:
    """Both forms as the variables that are hidden, and the values that are compared instead. Reports errors."""
    declared = _declared_variable_names(ex.symbols)
    if isinstance(line, s.ViewWithoutLine):
        return ir.View(
            tuple(_resolve_hidden_variable(tree, declared, ex.symbols) for tree in line.variables), (), line.span
        )
    names = [_named_variable(tree, ex.symbols) for tree in line.values]
    computed = (tree for tree, name in zip(line.values, names, strict=True) if name is None)
    values = tuple(replace(ex.infer_without_context(tree, Scope()), span=tree.span) for tree in computed)
    return ir.View(tuple(name for name in declared if name not in names), values, line.span)


def _declared_variable_names(symbols: Symbols) -> tuple[str, ...]:
    """The variables and fields that the spec declares. A view cannot hide generated ones, such as the network."""
    known = (*symbols.names.values(), *(member for role in symbols.roles.values() for member in role.members.values()))
    return tuple(v.name for v in known if isinstance(v, ir.VariableDecl) and v.kind in get_args(ir.DeclaredKind))


def _named_variable(tree: s.ExprTree, symbols: Symbols) -> str | None:
    """The variable that `x` or `Role.field` names, or None for any other expression."""
    found: object = None
    match tree:
        case s.Name():
            found = symbols.lookup(tree)
        case s.Dot(operand=s.Name() as role, name=field) if role.text in symbols.roles:
            symbols.lookup(role)
            found = symbols.lookup_member(field, symbols.roles[role.text])
    if isinstance(found, BrokenName):
        raise ElaborationFailed
    return found.name if isinstance(found, ir.VariableDecl) else None


def _resolve_hidden_variable(tree: s.ExprTree, declared: tuple[str, ...], symbols: Symbols) -> str:
    if (name := _named_variable(tree, symbols)) is not None and name in declared:
        return name
    word = s.Word(tree.span, " ".join(tree.span.text.split()))
    message = f"`{word.text}` is not a declared variable, so a view cannot hide it"
    if fields := [name for name in declared if name.endswith(f".{word.text}")]:
        symbols.report.error("Q0513", message, tree.span, f"write `{fields[0]}`")
    hint = "name a `state` or `ghost` variable, or a field as `Role.field`"
    symbols.fail_with_suggestion(word, Alternatives(declared), "Q0513", message, hint)
