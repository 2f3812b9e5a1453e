"""Options that a condition has tested for `none`. Where only the value fits, `the` is implied.

The implied `the` is checked like a written one. So this analysis decides which specs are accepted, and no verdict.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Scope, Symbols
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.syntax import tree as s


def scope_assuming(scope: Scope, condition: s.ExprTree | None, truth: bool = True) -> Scope:
    """The scope where the condition has this truth value."""
    found = _options_with_value(condition, truth)
    return replace(scope, tested=scope.tested | found) if found else scope


def short_circuit_scopes(
    scope: Scope, conditions: Sequence[s.ExprTree], truth: bool
) -> Iterator[tuple[s.ExprTree, Scope]]:
    """Each condition, with the scope where all earlier ones have this truth value."""
    for condition in conditions:
        yield condition, scope
        scope = scope_assuming(scope, condition, truth)


def scope_after_statement(scope: Scope, statement: s.StatementTree) -> Scope:
    """The scope with what the statement tests, and without what it assigns."""
    match statement:
        case s.RequireStatement(_, condition) | s.AssertStatement(_, _, condition):
            return scope_assuming(scope, condition)
        case s.PickStatement(where=where):
            return scope_assuming(scope, where)
        case s.LetStatement(_, name, value) if value in scope.tested:
            return replace(scope, tested=scope.tested | {s.Name(name.span, name.text)})
        case _ if scope.tested:
            assigned = {tree.target for tree in s.walk(statement) if isinstance(tree, s.AssignStatement)}
            return replace(scope, tested=frozenset(each for each in scope.tested if assigned.isdisjoint(s.walk(each))))
        case _:
            return scope


def _options_with_value(condition: s.ExprTree | None, truth: bool) -> set[s.ExprTree]:
    match condition:
        case s.Comparison(_, (option, s.Name(_, "none")) | (s.Name(_, "none"), option), (operator,)):
            return {option} if operator == ("!=" if truth else "==") else set()
        case s.Unary(_, "not", operand):
            return _options_with_value(operand, not truth)
        case s.Connective(_, operator, items) if (operator == "and") == truth:
            return {option for item in items for option in _options_with_value(item, truth)}
        case _:
            return set()


def unwrap_if_tested(symbols: Symbols, expr: ir.Expr) -> ir.Expr:
    """The value in a tested option. Other expressions stay as they are."""
    if isinstance(expr.type, t.Option) and has_value(symbols, expr):
        return ir.Unwrap(expr, type=read_type(expr.type.item), span=expr.span)
    return expr


def has_value(symbols: Symbols, expr: ir.Expr) -> bool:
    if isinstance(expr, ir.Lift) or expr.span in symbols.tested_option_spans:
        return True
    return isinstance(expr, ir.If) and has_value(symbols, expr.then) and has_value(symbols, expr.otherwise)
