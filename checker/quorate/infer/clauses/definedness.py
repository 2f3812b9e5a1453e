"""When an expression is defined, as a formula. Only the values of options and the items of sequences are considered."""

from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.preconditions import Preconditions
from quorate.language.ir import build


class Definedness(Preconditions):
    """When an expression is defined. It ignores folds and recursions, which can only lose a candidate."""

    def __init__(self, spec: ir.Spec) -> None:
        super().__init__(Analysis(spec))
        self._make = ExpressionMaker(spec)

    def condition_for(self, expr: ir.Expr) -> ir.Expr:
        return build.all_of(self.conditions(expr) or [build.boolean(True, expr.span)])

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        return self._make.guards(operation)

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        return ()

    def _fold_conditions(self, expr: ir.Fold) -> tuple[ir.Expr, ...]:
        return ()
