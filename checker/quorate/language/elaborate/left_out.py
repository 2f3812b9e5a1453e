"""Inherited assignments to ghost variables that a spec leaves out, where the target of a line depends on types."""

from dataclasses import replace

from quorate.language import types as t
from quorate.language.elaborate.context import Scope, StateAccesses
from quorate.language.elaborate.formulas import name_resolution
from quorate.language.elaborate.formulas.binders import bind_all
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.type_trees import elaborate_type
from quorate.language.syntax import tree as s


def is_left_out(ex: Expressions, tree: s.StatementTree, scope: Scope) -> bool:
    """Whether the statement assigns a variable that is left out. A new variable may have the same name."""
    match tree:
        case s.ForallStatement(_, bindings, _, s.AssignStatement() as line) if line.left_out:
            return is_left_out(ex, line, bind_all(ex, bindings, scope)[1])
        case s.AssignStatement(_, target, _, left_out) if left_out:
            return _type_if_left_out(ex, target, replace(scope, reads=StateAccesses()), dict(left_out)) is not None
        case _:
            return False


def _type_if_left_out(
    ex: Expressions, target: s.ExprTree, scope: Scope, left_out: dict[str, s.TypeTree]
) -> t.Type | None:
    """The type of the target, if it is one of these variables or a part of one."""

    def declared(name: str) -> t.Type | None:
        return elaborate_type(ex, left_out[name]) if name in left_out else None

    match target:
        case s.Name(_, text) if text not in scope.names:
            return (scope.role and declared(f"{scope.role.name}.{text}")) or declared(text)
        case s.Subscript(_, operand):
            match _type_if_left_out(ex, operand, scope, left_out):
                case t.Map(_, item) | t.Seq(_, item):
                    return item
        case s.Dot(_, operand, word):
            part = _type_if_left_out(ex, operand, scope, left_out)
            whole = part or name_resolution.elaborate_dot_operand(ex, operand, word, scope).type
            whole = whole.item if isinstance(whole, t.Option) else whole
            if (role := ex.symbols.role_of(whole)) is not None:
                return declared(f"{role.name}.{word.text}")
            if part is not None and isinstance(whole, t.Record):
                return dict(name_resolution.fields_of(ex, whole)).get(word.text)
    return None
