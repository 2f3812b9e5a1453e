"""Folding by types gives `f[k] \\in Int` a value although `f[k]` may have none. So such an operand is still evaluated.

No rule that folds needs to know this: `with_operands` finds what it has dropped.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.translate import logic
from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Form, Local, Routine, Term
from quorate.tla.translate.types import BOOL, Types

_LAZY = frozenset({Op.CALL, Op.AND, Op.OR, Op.BOX, Op.ANGLE, Op.ENABLED})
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
    doubtful = [each for each in operands if each.can_fail and (result.form is Form.KEYS or each not in result.args)]
    if not doubtful:
        return result
    kept = _written(ty, result, set(doubtful))

    def is_kept(term: Term) -> bool:
        return not term.can_fail or term in kept or (not term.is_partial and all(map(is_kept, _parts(term))))

    return after(ty, (each for each in doubtful if not is_kept(each)), result)


def _parts(term: Term) -> Iterator[Term]:
    yield from term.args
    if term.form is Form.CALL:
        yield term.data.body


def _written(ty: Types, term: Term, leaves: set[Term]) -> set[Term | Local]:
    """The parts and names that the text of a term has, without those within the `leaves`."""
    found = set[Term | Local]()

    def visit(part: Term) -> None:
        if part in found:
            return
        found.add(part.data if part.form is Form.LOCAL else part)
        if part in leaves or (part.form is Form.KEYS and ty.is_total(part.args[0].type[0])):  # type: ignore[arg-type]
            return
        if part.form is Form.LET:
            visit(part.args[1])
        for each in part.args if part.form is not Form.LET or part.binds[0] in found else ():
            visit(each)

    visit(term)
    return found
