"""When an expression is defined, as a formula. Only the values of options and the items of sequences are considered."""

from __future__ import annotations

from dataclasses import replace

from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.language import ir
from quorate.language.analysis import Analysis
from quorate.language.traverse import binders, children


def definedness(make: ExpressionMaker, expr: ir.Expr) -> ir.Expr:
    return make.junction(ir.And, _conditions(make, expr))


def _conditions(make: ExpressionMaker, expr: ir.Expr) -> list[ir.Expr]:
    def given(condition: ir.Expr | None, *parts: ir.Expr) -> list[ir.Expr]:
        needed = [each for part in parts for each in _conditions(make, part)]
        return [make.test("=>", condition, make.junction(ir.And, needed))] if needed and condition else needed

    match expr:
        case ir.And(items=(first, *rest)):
            return given(None, first) + given(first, replace(expr, items=tuple(rest)))
        case ir.Or(items=(first, *rest)):
            return given(None, first) + given(make.negated(first), replace(expr, items=tuple(rest)))
        case ir.Binary(operator="=>", left=left, right=right):
            return given(None, left) + given(left, right)
        case ir.If(condition=test, then=then, otherwise=otherwise):
            return given(None, test) + given(test, then) + given(make.negated(test), otherwise)
        case ir.Call(arguments=arguments):
            return given(None, *arguments, Analysis(make.spec).unfolded(expr, make.uids))
        case ir.Quantified(body=body) | ir.MapOf(body=body) | ir.SetOf(item=body):
            where = None if isinstance(expr, ir.MapOf) else expr.where
            needed = given(None, *([where] if where else [])) + given(where, body)
            return [make.forall(binders(expr), make.junction(ir.And, needed))] if needed else []
        case _:
            return [] if binders(expr) else [*given(None, *children(expr)), *make.guards(expr)]
