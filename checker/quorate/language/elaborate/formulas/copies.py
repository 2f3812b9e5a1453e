"""Operands that the typed form needs more than once, or in another order than they are written."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import islice

from quorate.language import ir
from quorate.language.analyses.expanded_size import MOST_OPERATIONS
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.traverse import free, freshened, subterms

_SMALL = 400  # operations


def shared(first: ir.Expr, second: ir.Expr, body: Callable[[ir.Expr, ir.Expr], ir.Expr]) -> ir.Expr:
    """The expression that `body` builds from two operands, which it evaluates in this order, and then uses again.

    It gets names for them, unless copies are harmless. Analyses see more in a copy, and equal ranges stay equal.
    """
    if _may_be_copied(first) and _may_be_copied(second):
        return body(first, second)
    return build.let("first", first, lambda a: build.let("second", second, lambda b: body(a, b)))


def _may_be_copied(expr: ir.Expr) -> bool:
    """Whether the expression is small, and stays so. Each copy of a copy of a name would multiply its expansion."""
    parts = [*islice(subterms(expr), _SMALL)]
    return len(parts) < _SMALL and not any(isinstance(part, ir.If | ir.LetIn) and free(part) for part in parts)


def copied(ex: Expressions, expr: ir.Expr) -> ir.Expr:
    """The expression with new uids. Reports one that has grown too large, as copies of copies do."""
    if any(islice(subterms(expr), MOST_OPERATIONS, None)):
        message = f"this expression expands to more than {MOST_OPERATIONS:,} operations"
        ex.report.error("Q0417", message, expr.span, "name its operands with `let`")
    return freshened(expr)


def after(ex: Expressions, earlier: Iterable[ir.Expr], value: ir.Expr) -> ir.Expr:
    """The value, once the `earlier` operands are evaluated. For a typed form that has them in a later place."""
    return build.after([copied(ex, each) for each in earlier if not ex.symbols.total(each)], value)
