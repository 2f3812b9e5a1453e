"""Keeps the evaluation of operands that may be undefined, although folding by types has dropped them.

Folding gives `f[k] \\in Int` a value although `f[k]` may have none. `with_operands` compares a folded result with its
operands, and puts back those that are missing.
"""

from collections.abc import Iterable, Sequence
from functools import cache

from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, TRUE, UNDEFINED, Form, Local, Routine, Term
from quorate.tla.translate.typed.types import BOOL, Types

_LAZY_OPERATORS = frozenset({Op.CALL, Op.AND, Op.OR, Op.BOX, Op.ANGLE, Op.ENABLED, Op.FLATTEN})
"""Operators whose translation sees to its operands itself."""


def strict_operands(expr: Expr) -> Sequence[Expr]:
    """Return the operands that TLC evaluates whenever it evaluates the expression."""
    if expr.op in (Op.IF, Op.IMPLIES):
        return expr.args[:1]
    return () if expr.op in _LAZY_OPERATORS else expr.args[:-1] if expr.binds else expr.args


def require_defined(ty: Types, term: Term) -> Term:
    """Return a formula that is true if the term has a value, and undefined otherwise."""
    if not term.can_fail or not term.type:
        return TRUE if term.type else UNDEFINED
    routine = ty.helpers.setdefault(
        (require_defined, term.type), Routine("isDefined", None, (Local("x", term.type),), TRUE)
    )
    return Term(Form.CALL, BOOL, (term,), routine)


def after_evaluating(ty: Types, earlier: Iterable[Term], result: Term) -> Term:
    """Return a term that evaluates the `earlier` terms, and then has the result."""
    test = logic.conjunction(require_defined(ty, term) for term in earlier)
    if test is TRUE or not result.type or not test.type:
        return result if test.type else UNDEFINED
    if result.type == BOOL:
        return logic.negation(test) if result is FALSE else logic.conjunction([test, result])
    return Term(Form.IF, result.type, (test, result, UNDEFINED))


def with_operands(ty: Types, operands: Iterable[Term], result: Term) -> Term:
    """Return the result of an operation, made undefined if one of these operands is."""
    fallible = [operand for operand in operands if operand.can_fail]
    if not fallible:
        return result
    evaluated = _always_evaluated(ty, result, set(fallible))

    def is_evaluated(term: Term) -> bool:
        is_spliced = term.form is result.form in (Form.AND, Form.OR) and term.args == result.args[: len(term.args)]
        if not term.can_fail or term in evaluated or is_spliced:
            return True
        return not term.is_partial and term.form is not Form.CALL and all(map(is_evaluated, term.args))

    return after_evaluating(ty, (operand for operand in fallible if not is_evaluated(operand)), result)


def _always_evaluated(ty: Types, whole: Term, leaves: set[Term]) -> set[Term | Local]:
    """Return the parts and names that the text of a term always evaluates, without those within the `leaves`."""

    @cache
    def visit(term: Term) -> set[Term | Local]:
        match term.form, term.args:
            case Form.LOCAL, _:
                return {term.data}
            case Form.KEYS, (table,) if term not in leaves and ty.is_total(table.type[0]):  # type: ignore[arg-type]
                return set()
            case _ if term in leaves:
                return {term}
            case Form.LET, (value, body):
                return {term, *visit(body), *(visit(value) if term.binds[0] in visit(body) else ())}
            case Form.IF, (test, yes, no):
                return {term, *visit(test), *(visit(yes) & visit(no) if no.type else visit(yes))}
        is_lazy = term.binds or term.form in (Form.AND, Form.OR, Form.IMPLIES)
        return {term, *(part for operand in term.args[: 1 if is_lazy else None] for part in visit(operand))}

    return visit(whole)
