"""Conditions that expressions about counters are defined.

An estimate can skip an operand that the real expression evaluates, such as B in `A and B` if A is uncertain. It also
drops unused arguments and terms that cancel. So these conditions are tested separately, and must be certain.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import is_some
from quorate.language.ir import build
from quorate.language.traverse import binders, children, substitute
from quorate.support.frozen import frozen


@frozen
class Definedness:
    """Builds the conditions for the `counters` that have windows. `concerns` finds the expressions with estimates."""

    analysis: Analysis
    counters: Collection[str]
    concerns: Callable[[ir.Expr], bool]

    def of(self, *exprs: ir.Expr | None) -> list[ir.Expr]:
        """Formulas whose conjunction is false or undefined if one of the expressions is undefined."""
        return [each for x in exprs if x and not self.analysis.total(x) for each in self._conditions(x)]

    def _conditions(self, x: ir.Expr) -> list[ir.Expr]:
        match x:
            case _ if not self.concerns(x):
                return [build.evaluated(x)]
            case ir.Call(_, arguments):
                return self.of(*arguments, self.analysis.unfolded(x))
            case ir.LetIn(binder, value, body):
                return self.of(value, substitute(body, {binder.uid: value}))
            case ir.And() | ir.Or() | ir.Binary("=>"):
                found: list[ir.Expr] = []
                for item in reversed(children(x)):
                    found = self.of(item) + _given(build.not_(item) if isinstance(x, ir.Or) else item, found)
                return found
            case ir.If(test, then, other):
                return self.of(test) + _given(test, self.of(then)) + _given(build.not_(test), self.of(other))
            case ir.Quantified(body=last) | ir.MapOf(body=last) | ir.SetOf(item=last) | ir.Extreme(key=last):
                where = None if isinstance(x, ir.MapOf) else x.where
                found = self.of(where) + _given(where, self.of(last))
                for name in reversed(binders(x)):
                    found = self.of(name.domain) + [build.quantified("forall", [name], each) for each in found]
                return [*found, *self._at_root(x)]
            case _:
                return [*self.of(*children(x)), *self._at_root(x)]

    def _at_root(self, x: ir.Expr) -> Iterator[ir.Expr]:
        match x:
            case _ if self.analysis.total_root(x):
                pass
            case ir.Next(type=t.Order(name)) if name in self.counters:
                pass
            case ir.Previous(operand, type=t.Order(name)) if name in self.counters:
                yield build.compare(operand, ">", ir.Const(0, type=x.type, span=x.span))
            case ir.Unwrap(operand):
                yield is_some(operand)
            case ir.At(ir.Node(type=t.Map(keys)), key) | ir.WithAt(ir.Node(type=t.Map(keys)), key):
                each = ir.Binder("key", keys, None, x.span)
                yield build.quantified("exists", [each], build.compare(build.use(each), "==", key))
            case _:  # a set needs the exact value, so no estimate skips it
                yield build.compare(x, "in", build.set_of(t.Set(x.type), [x], x.span))


def _given(test: ir.Expr | None, conditions: list[ir.Expr]) -> list[ir.Expr]:
    return [build.compare(test, "=>", build.all_of(conditions))] if test and conditions else conditions
