"""The context for lowering expressions: names in scope, the states to read, and what an undefined operation does."""

from abc import ABC, abstractmethod
from collections.abc import Iterator
from dataclasses import field, replace
from typing import Self

from quorate.bounds import Bound
from quorate.language import ir
from quorate.language import types as ty
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.values import (
    LoweredValue,
    bind_name,
    convert,
    fits,
    value_of_code,
    with_statements,
    zero,
)
from quorate.native.compiler.shapes import FiniteShape, Shape, is_wide
from quorate.support.frozen import frozen

MAX_INLINED = 300
"""Operations of an expanded call. A larger one stays a call."""


@frozen
class RecursionLevel:
    """A level of a recursion that is unrolled. Its measure is at most `most`. `calls` counts those of all levels."""

    of: ir.Recursive
    most: float
    depth: int
    calls: Iterator[int]


@frozen
class LoweringContext(ABC):
    """Translates the expressions of one function to terms. They read `state` and, in `old(…)`, the state `old`.

    The only implementation is `expressions.ExpressionLowering`. Modules for single kinds of expressions import only
    this class, so that there is no import cycle.
    """

    encoding: Encoding
    escape: Escape
    state: c.Name
    old: c.Name | None = None
    names: dict[int, LoweredValue] = field(default_factory=dict)
    cache: dict[object, LoweredValue] = field(default_factory=dict)
    unrolling: RecursionLevel | None = None

    @abstractmethod
    def value(self, expr: ir.Expr) -> LoweredValue:
        """The value of an expression."""

    def without_cuts(self) -> Self:
        """The context for ghost updates and bounds, in which passing the end of an order is undefined."""
        undefined = self.escape.undefined
        return replace(self, escape=Escape(undefined, lambda bound: undefined))

    def condition(self, expr: ir.Expr) -> c.Term:
        """The term of a boolean expression."""
        return self.value(expr).term

    def set_value(self, expr: ir.Expr) -> LoweredValue:
        """The value of a set, or the set of members of a quorum."""
        value = self.value(expr)
        is_quorum = isinstance(value.shape, FiniteShape) and isinstance(value.shape.type, ty.Quorum)
        return self.encoding.members(value) if is_quorum else value

    def is_total(self, *exprs: ir.Expr | None) -> bool:
        """Whether the expressions are defined in all states."""
        return self.encoding.analysis.is_total(*exprs)

    def is_inlined(self, call: ir.Call) -> bool:
        """Whether the body of the definition takes the place of a call."""
        return self.encoding.subroutines is None or self.encoding.sizes.size(call) <= MAX_INLINED

    def may_fail(self, expr: ir.Expr) -> bool:
        """Whether the expression has a partial operation that no test in it protects."""
        return not self.encoding.protection.is_defined(expr)

    def fail_unless(self, condition: c.Term) -> c.IfStatement:
        """Treat the operation as undefined unless the condition holds."""
        return c.IfStatement(c.negation(condition), self.escape.undefined)

    def cut_unless(self, condition: c.Term, bound: Bound) -> c.IfStatement:
        """Treat the bound as reached unless the condition holds."""
        return c.IfStatement(c.negation(condition), self.escape.cut(bound))

    def defined_if(self, condition: c.Term, value: LoweredValue) -> LoweredValue:
        """A value that is defined only where the condition holds."""
        return value if condition is c.TRUE else with_statements([self.fail_unless(condition)], value)

    def dummy_value(self, type_: ty.Type) -> LoweredValue:
        """A value for code that never runs."""
        shape = self.encoding.least_shape(type_)
        return zero(shape) if is_wide(shape) else value_of_code(shape, c.ZERO)

    def fit_to_shape(self, value: LoweredValue, place: Shape) -> LoweredValue:
        """The value, converted to the shape of its place. It is undefined if an integer is out of range."""
        let, value = bind_name(value, "new")
        return with_statements(let, self.defined_if(fits(value, place), convert(value, place)))
