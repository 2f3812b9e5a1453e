"""The errors on which a check of a module may stop, although they cannot make its proof false.

A translation leaves out each value that no result depends on, such as that of `y' = Head(q)` before a false guard. TLC
evaluates many of these. So a proof excludes such errors only if each operator of the module has a value everywhere.
"""

from __future__ import annotations

from quorate.tla.resolve.expressions import Expr, Op, reachable_from
from quorate.tla.translate.clashes import has_mixed_collections
from quorate.tla.translate.translation import Translation

_TOTAL = frozenset({
    Op.LITERAL, Op.VARIABLE, Op.BOUND, Op.CALL, Op.LAMBDA, Op.NOT, Op.AND, Op.OR, Op.IMPLIES, Op.IFF, Op.IF, Op.EQUAL,
    Op.FORALL, Op.EXISTS, Op.COMPARE, Op.NEGATIVE, Op.SET, Op.RANGE, Op.FILTER, Op.IMAGE, Op.FLATTEN, Op.CARDINALITY,
    Op.IN, Op.SUBSET_EQ, Op.UNION, Op.INTERSECTION, Op.DIFFERENCE, Op.NAT, Op.INT, Op.STRINGS, Op.SEQUENCES, Op.SUBSETS,
    Op.PRODUCT, Op.FUNCTIONS, Op.RECORD, Op.RECORDS, Op.TUPLE, Op.FUNCTION, Op.DOMAIN, Op.SINGLETON, Op.MERGE,
    Op.PRIME, Op.UNCHANGED, Op.BOX, Op.ANGLE, Op.ALWAYS, Op.EVENTUALLY, Op.LEADS_TO,
})  # fmt: skip
"""For operands of the right kind. The translation notices the others."""


def find_ignored_errors(translation: Translation) -> list[str]:
    """Return the words for each kind of error that the module may have."""
    reachable = reachable_from([formula.expr for formula in translation.translated_formulas()])
    ty, parts = translation.ty, [each for each in reachable if isinstance(each, Expr)]
    kinds = {
        "errors in fairness": translation.has_guarded_properties and not translation.has_all_fairness,
        "comparisons of different kinds": bool(ty.clashes) or ty.has_mixed_tests or has_mixed_collections(ty),
        "errors in unused values": ty.has_partial_terms or not all(map(_is_total, parts)),
        "32-bit overflow": any(map(_may_overflow, parts)),
    }
    return [words for words, may_occur in kinds.items() if may_occur]


def _is_total(e: Expr) -> bool:
    return e.op in _TOTAL or (e.op is Op.ARITHMETIC and e.data in "+-*")


def _may_overflow(e: Expr) -> bool:
    return e.data != "%" if e.op is Op.ARITHMETIC else e.op is Op.NEGATIVE and e.args[0].op is not Op.LITERAL
