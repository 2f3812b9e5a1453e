"""Operands that occur more than once in the typed form, which has no `let` for expressions."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice

from quorate.language import ir
from quorate.language.analyses.expanded_size import MOST_OPERATIONS
from quorate.language.elaborate import generated
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.totality import total
from quorate.language.ir import build
from quorate.language.traverse import freshened, subterms


def copied(ex: Expressions, expr: ir.Expr) -> ir.Expr:
    """The expression with new uids. Reports one that has grown too large, as copies of copies do."""
    if any(islice(subterms(expr), MOST_OPERATIONS, None)):
        message = f"this expression expands to more than {MOST_OPERATIONS:,} operations"
        ex.report.error("Q0417", message, expr.span, "name its operands with `let`")
    return freshened(expr)


def after(ex: Expressions, earlier: Iterable[ir.Expr], value: ir.Expr) -> ir.Expr:
    """The value, once the `earlier` operands are evaluated. For a typed form that has them in a later place."""
    tests = [generated.evaluated(copied(ex, each)) for each in earlier if not total(ex.symbols, each)]
    return ir.If(build.all_of(tests), value, copied(ex, value), type=value.type, span=value.span) if tests else value
