"""Folding by types gives `f[k] \\in Int` a value although `f[k]` may have none. So such an operand is still evaluated.

`with_operands` compares a folded result with its operands, and puts back those that are missing.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cache

from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.translate import logic
from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Form, Local, Routine, Term
from quorate.tla.translate.types import BOOL, Types

_LAZY = frozenset({Op.CALL, Op.AND, Op.OR, Op.BOX, Op.ANGLE, Op.ENABLED, Op.FLATTEN})
"""Operators whose translation sees to its operands itself."""


def strict_operands(expr: Expr) -> Sequence[Expr]:
    """Those that TLC evaluates whenever it evaluates the expression."""
    if expr.op in (Op.IF, Op.IMPLIES):
        return expr.args[:1]
    return () if expr.op in _LAZY else expr.args[:-1] if expr.binds else expr.args


def is_defined(ty: Types, term: Term) -> Term:
    """A formula that is true if the term has a value, and undefined otherwise."""
    if not term.can_fail or not term.type:
        return TRUE if term.type else UNDEFINED
    routine = ty.helpers.setdefault((is_defined, term.type), Routine("isDefined", None, (Local("x", term.type),), TRUE))
    return Term(Form.CALL, BOOL, (term,), routine)


def after(ty: Types, earlier: Iterable[Term], result: Term) -> Term:
    """The result, once the `earlier` terms are evaluated."""
    test = logic.conjunction(is_defined(ty, each) for each in earlier)
    if test is TRUE or not result.type or not test.type:
        return result if test.type else UNDEFINED
    if result.type == BOOL:
        return logic.negation(test) if result is FALSE else logic.conjunction([test, result])
    return Term(Form.IF, result.type, (test, result, UNDEFINED))


def with_operands(ty: Types, operands: Iterable[Term], result: Term) -> Term:
    """The result of an operation, which is undefined if one of these operands is."""
    doubtful = [each for each in operands if each.can_fail]
    if not doubtful:
        return result
    evaluated = _evaluated(ty, result, set(doubtful))

    def is_kept(term: Term) -> bool:
        is_spliced = term.form is result.form in (Form.AND, Form.OR) and term.args == result.args[: len(term.args)]
        if not term.can_fail or term in evaluated or is_spliced:
            return True
        return not term.is_partial and term.form is not Form.CALL and all(map(is_kept, term.args))

    return after(ty, (each for each in doubtful if not is_kept(each)), result)


def _evaluated(ty: Types, whole: Term, leaves: set[Term]) -> set[Term | Local]:
    """The parts and names that the text of a term always evaluates, without those within the `leaves`."""

    @cache
    def of(term: Term) -> set[Term | Local]:
        match term.form, term.args:
            case Form.LOCAL, _:
                return {term.data}
            case Form.KEYS, (table,) if term not in leaves and ty.is_total(table.type[0]):  # type: ignore[arg-type]
                return set()
            case _ if term in leaves:
                return {term}
            case Form.LET, (value, body):
                return {term, *of(body), *(of(value) if term.binds[0] in of(body) else ())}
            case Form.IF, (test, yes, no):
                return {term, *of(test), *(of(yes) & of(no) if no.type else of(yes))}
        is_lazy = term.binds or term.form in (Form.AND, Form.OR, Form.IMPLIES)
        return {term, *(part for each in term.args[: 1 if is_lazy else None] for part in of(each))}

    return of(whole)
