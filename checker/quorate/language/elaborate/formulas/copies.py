"""Operands that the typed form needs more than once, or in another order than they are written."""

from collections.abc import Callable, Iterable
from itertools import islice

from quorate.language import ir
from quorate.language.analyses.expanded_size import MAX_OPERATIONS
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.traverse import free_uids, subterms, with_fresh_uids

_MAX_COPIED_OPERATIONS = 400  # operations


def share_operands(first: ir.Expr, second: ir.Expr, body: Callable[[ir.Expr, ir.Expr], ir.Expr]) -> ir.Expr:
    """The expression that `body` builds from two operands, which it evaluates in this order, and then uses again.

    It gets names for them, unless copies are harmless. Analyses see more in a copy, and equal ranges stay equal.
    """
    if _may_be_copied(first) and _may_be_copied(second):
        return body(first, second)
    return build.let("first", first, lambda a: build.let("second", second, lambda b: body(a, b)))


def _may_be_copied(expr: ir.Expr) -> bool:
    """Whether the expression is small, and stays so. Each copy of a copy of a name would multiply its expansion."""
    parts = [*islice(subterms(expr), _MAX_COPIED_OPERATIONS)]
    return len(parts) < _MAX_COPIED_OPERATIONS and not any(
        isinstance(part, ir.If | ir.LetIn) and free_uids(part) for part in parts
    )


def copy_expression(ex: Expressions, expr: ir.Expr) -> ir.Expr:
    """The expression with new uids. Reports one that has grown too large, as copies of copies do."""
    if any(islice(subterms(expr), MAX_OPERATIONS, None)):
        message = f"this expression expands to more than {MAX_OPERATIONS:,} operations"
        ex.report.error("Q0417", message, expr.span, "name its operands with `let`")
    return with_fresh_uids(expr)


def evaluate_partial_operands_first(ex: Expressions, earlier: Iterable[ir.Expr], value: ir.Expr) -> ir.Expr:
    """The value, once the `earlier` operands are evaluated. For a typed form that has them in a later place."""
    return build.evaluate_after([copy_expression(ex, each) for each in earlier if not ex.symbols.is_total(each)], value)
