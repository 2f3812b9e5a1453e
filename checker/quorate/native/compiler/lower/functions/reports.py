"""How the function of an action reports its steps and the bounds that cut them.

A step that a constraint cuts is computed to its end by the same code as other steps. Then it is checked and forgotten.
"""

from dataclasses import replace

from quorate.bounds import Bound
from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import STATE_BEFORE, THE_WORKER
from quorate.support.frozen import frozen

CHECK_CUT_STEP = "check_cut_step"

BEYOND = c.Name("beyond", c.BOOL)
"""A parameter in models for walks: check all steps that constraints cut, and take none."""


@frozen
class Reports:
    """The reports at one point of a step. If `takes` is true, the kernel gets the steps and cuts.

    If `checks` is true, a step goes on after one of the `constraints` has cut it. `outside` is then true.
    """

    constraints: frozenset[Bound] = frozenset()
    takes: c.Term = c.TRUE
    checks: c.Term = c.TRUE
    outside: c.Term = c.FALSE

    def cut_step(self, bound: Bound) -> c.Body:
        """Statements that end a step at a bound."""
        return self._count_cut(bound), c.Leave()

    def _count_cut(self, bound: Bound) -> c.IfStatement:
        is_first = c.conjunction(self.takes, c.negation(self.outside))
        return c.IfStatement(is_first, (c.CallStatement(c.operation("cut", THE_WORKER, c.Bound(bound))),))

    def check_bound(self, lower: LoweringContext, condition: ir.Expr, bound: Bound) -> tuple[c.Body, Reports]:
        """Statements that test a bound, and the reports after them."""
        is_cut = c.negation(lower.without_cuts().condition(condition))
        if bound not in self.constraints:
            return (c.IfStatement(is_cut, (c.IfStatement(self.outside, (c.Leave(),)), *lower.escape.cut(bound))),), self
        outside = c.Name("outside", c.BOOL)
        test = c.Let(outside, c.disjunction(self.outside, is_cut))
        cut = c.IfStatement(outside, (self._count_cut(bound), c.leave_unless(self.checks)))
        return (test, cut), replace(self, outside=outside)

    def report_step(self, action: int, touched: int, after: c.Name, emit: c.Statement) -> c.IfStatement:
        """The statement that ends a step to the state `after`. `touched`: the goals that it can affect."""
        check = c.CallStatement(c.operation(CHECK_CUT_STEP, THE_WORKER, touched, STATE_BEFORE, action, after))
        return c.IfStatement(self.outside, (check,), (c.IfStatement(self.takes, (emit,)),))
