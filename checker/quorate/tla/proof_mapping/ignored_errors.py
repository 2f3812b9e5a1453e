"""The errors on which a check of a module may stop, although they cannot make its proof false.

A translation leaves out each value that no result depends on, such as that of `y' = Head(q)` before a false guard. TLC
evaluates many of these. Any operator can have an operand of the wrong kind there, so no proof excludes such errors.
"""

from quorate.tla.resolve.expressions import Expr, Op, walk_reachable
from quorate.tla.translate.operations.incomparable import has_mixed_collections
from quorate.tla.translate.translation import Translation


def find_ignored_errors(translation: Translation) -> list[str]:
    """Return the words for each kind of error that the module may have."""
    reachable = walk_reachable([formula.expr for formula in translation.translated_formulas()])
    ty = translation.ty
    parts = [part for part in reachable if isinstance(part, Expr)]
    kinds = {
        "errors in fairness": translation.has_guarded_properties and not translation.has_all_fairness,
        "comparisons of different kinds": bool(ty.incomparable_at) or ty.has_mixed_tests or has_mixed_collections(ty),
        "errors in unused values": True,
        "32-bit overflow": any(map(_may_overflow, parts)),
    }
    return [words for words, may_occur in kinds.items() if may_occur]


def _may_overflow(e: Expr) -> bool:
    return e.data != "%" if e.op is Op.ARITHMETIC else e.op is Op.NEGATIVE and e.args[0].op is not Op.LITERAL
