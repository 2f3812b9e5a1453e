"""Windows, and the sums and other expressions that the passes for them build."""

from __future__ import annotations

from collections.abc import Sequence
from functools import reduce
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.source import Span

PINS = "the pin", "before the pin"
"""Two variables that have the `pin` of their window and the number before it, whatever their declarations say."""


class Unsupported(Exception):
    """The spec has a use that is not allowed."""


class Window(NamedTuple):
    """The numbers from 0 to `width`. If the window `moves`, 0 is vague, and otherwise `width`. If it has a `pin`,
    both are, and that place has any one real number.

    A step changes a number by at most `stride`, or else it is undefined.
    """

    width: int
    stride: int
    moves: bool
    pin: int = 0

    @property
    def has_origin(self) -> bool:
        """Whether its 0 is vague, and so is not the real one."""
        return self.moves or self.pin > 0


class Term(NamedTuple):
    """A part of a sum, with the name of its `counter` if it has one."""

    sign: int
    value: ir.Expr
    counter: str | None = None


def origin(counter: str, span: Span) -> ir.Read:
    """The variable that has the real number 0 in a window that moves or is pinned."""
    return ir.Read(f"zero of {counter}", type=t.Int(), span=span)


def retyped(type_: t.Type, item: t.Type) -> t.Type:
    """The type with another one inside of its maps and options."""
    match type_:
        case t.Option(inner):
            return t.Option(retyped(inner, item))
        case t.Map(key, inner):
            return t.Map(key, retyped(inner, item))
        case _:
            return item


def number(value: int, span: Span) -> ir.Expr:
    return ir.Const(value, type=t.Int(), span=span)


def equals(value: int, x: ir.Expr) -> ir.Expr:
    return build.compare(x, "==", number(value, x.span))


def plus(left: ir.Expr, right: ir.Expr, sign: int = 1) -> ir.Expr:
    return ir.Binary("+" if sign > 0 else "-", left, right, type=t.Int(), span=right.span)


def choice(test: ir.Expr, then: ir.Expr, other: ir.Expr) -> ir.Expr:
    return ir.If(test, then, other, type=t.erased(then.type), span=then.span)


def defined(test: ir.Expr, value: ir.Expr) -> ir.Expr:
    """The value if the test is true. Otherwise it is undefined."""
    return choice(test, value, build.unwrapped(ir.NoneValue(type=t.Option(value.type), span=value.span)))


def sum_of(terms: Sequence[Term], span: Span) -> ir.Expr:
    return reduce(lambda so_far, each: plus(so_far, each.value, each.sign), terms, number(0, span))


def cancelled(terms: Sequence[Term]) -> list[Term]:
    kept: list[Term] = []
    for term in terms:
        if (opposite := term._replace(sign=-term.sign)) in kept:
            kept.remove(opposite)
        else:
            kept.append(term)
    return kept
