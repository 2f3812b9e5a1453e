"""Implicit conversions: which values fit a type, and lifting a value into an option.

Nothing is guessed: a conversion is a lift or nothing.
"""

from __future__ import annotations

from quorate.language import ir
from quorate.language import types as t
from quorate.source import Span


def value_of(type_: t.Type) -> t.Type:
    """The type of an expression that reads a variable of this type: Int for a range."""
    match type_:
        case t.Range():
            return t.Int()
        case t.Option(t.Range()):
            return t.Option(t.Int())
        case _:
            return type_


def fits(actual: t.Type, wanted: t.Type) -> bool:
    return t.erased(actual) == t.erased(wanted)


def lifted(expr: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The expression converted to the wanted type, by a lift if necessary, or None if it does not fit."""
    if fits(expr.type, wanted):
        return expr
    if isinstance(wanted, t.Option) and fits(expr.type, wanted.item):
        return ir.Lift(type=value_of(wanted), span=expr.span, operand=expr)
    return None


def plain(type_: t.Type | None) -> t.Type | None:
    """The type without the option around it."""
    return type_.item if isinstance(type_, t.Option) else type_


def conversion(actual: t.Type, wanted: t.Type, text: str) -> str | None:
    """A hint for the usual conversion from one type to another, if there is one. `text` is the user's expression."""
    match actual, wanted:
        case t.Option(item), _ if fits(item, wanted):
            return f"it can be none: test `{text} != none` first, or write `the {text}`"
        case t.Option(), t.Bool():
            return f"to test whether it has a value, write `{text} != none`"
        case t.Set() | t.Quorum(), t.Bool():
            return f"to test whether it has elements, write `{text} != {{}}`" if isinstance(actual, t.Set) else None
        case t.Int(), t.Order(order) | t.Option(t.Order(order)):
            return f"elements of the order `{order}` are not numbers: use `zero`, `.next` and `.prev`"
        case _, t.Set(item) if fits(actual, item):
            return f"for a set with this element, write `{{{text}}}`"
        case t.Quorum(), t.Set():
            return f"for the set of its members, write `{{x in {text} | true}}`"
        case t.Set() | t.Quorum(), t.Int():
            return f"for the number of its elements, write `size({text})`"
        case (t.Map(_, t.Seq(t.Range() as own)), t.Map(_, t.Seq(t.Range() as other))) | (
            t.Set(t.Seq(t.Range() as own)),
            t.Set(t.Seq(t.Range() as other)),
        ) if own != other:
            return "only a single sequence is converted: declare both with the same bound"
        case _, t.Map(key, item) if fits(actual, item):
            return f"to give each key this value, write `[k in {t.show(key)} -> {text}]`"
        case t.Seq(index), _ if fits(index, wanted):
            return f"for its last position, write `length({text})`"
        case _:
            return None


def brief(span: Span) -> str:
    """The text of a span, shortened for a message."""
    text = span.text
    return text if len(text) <= 40 else text[:37] + "…"
