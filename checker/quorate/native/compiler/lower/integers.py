"""Arithmetic. The shape of a result contains all results for the shapes of the operands."""

from typing import Literal

from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import LoweredValue, bind_names, with_statements


def integer_range(value: LoweredValue) -> sh.Integer:
    """The least and the greatest value of an integer, or the positions of an element of an order."""
    if isinstance(value.shape, sh.FiniteShape):
        return sh.Integer(0, value.shape.size - 1)
    assert isinstance(value.shape, sh.Integer)
    return value.shape


def signed_term(value: LoweredValue) -> c.Term:
    """An integer, or the position of an element, in a type that C compares and divides with a sign."""
    return c.operation(c.SIGNED, value.term)


def arithmetic(operator: Literal["+", "-", "*"], left: LoweredValue, right: LoweredValue) -> LoweredValue:
    """A sum, difference or product."""
    a, b = left.shape, right.shape
    assert isinstance(a, sh.Integer) and isinstance(b, sh.Integer)
    match operator:
        case "+":
            shape = sh.Integer(a.low + b.low, a.high + b.high)
        case "-":
            shape = sh.Integer(a.low - b.high, a.high - b.low)
        case "*":
            corners = [x * y for x in (a.low, a.high) for y in (b.low, b.high)]
            shape = sh.Integer(min(corners), max(corners))
    return LoweredValue(shape, c.operation(operator, left.term, right.term))


def lower_division(
    lower: LoweringContext, operator: Literal["/", "%"], left: LoweredValue, right: LoweredValue
) -> LoweredValue:
    """The quotient, rounded down, or the remainder."""
    a, b = integer_range(left), integer_range(right)
    least, most = max(1, b.low), max(1, b.high)
    if operator == "%":
        shape = sh.Integer(0, most - 1 if a.low < 0 else min(max(0, a.high), most - 1))
    else:
        corners = [x // y for x in (a.low, a.high) for y in (least, most)]
        shape = sh.Integer(min(corners), max(corners))
    lets, (left, right) = bind_names([left, right], "operand")
    function = operator if a.low >= 0 and b.low > 0 else "quotient" if operator == "/" else "modulo"
    result = LoweredValue(shape, c.operation(c.SIGNED, c.operation(function, signed_term(left), signed_term(right))))
    return with_statements(
        lets, lower.defined_if(c.TRUE if b.low > 0 else c.operation(">", signed_term(right), 0), result)
    )
