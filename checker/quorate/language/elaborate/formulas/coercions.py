"""Implicit conversions: which values fit a type, and lifting a value into an option.

Nothing is guessed: a conversion is a lift or nothing.
"""

from quorate.language import ir
from quorate.language import types as t
from quorate.source import Span


def read_type(type_: t.Type) -> t.Type:
    """The type of an expression that reads a variable of this type: Int for a range."""
    match type_:
        case t.Range():
            return t.Int()
        case t.Option(t.Range()):
            return t.Option(t.Int())
        case _:
            return type_


def types_match(actual: t.Type, wanted: t.Type) -> bool:
    return t.erase_ranges(actual) == t.erase_ranges(wanted)


def lift_to_type(expr: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The expression converted to the wanted type, by a lift if necessary, or None if it does not fit."""
    if types_match(expr.type, wanted):
        return expr
    if isinstance(wanted, t.Option) and types_match(expr.type, wanted.item):
        return ir.Lift(type=read_type(wanted), span=expr.span, operand=expr)
    return None


def strip_option(type_: t.Type | None) -> t.Type | None:
    """The type without the option around it."""
    return type_.item if isinstance(type_, t.Option) else type_


def conversion_hint(actual: t.Type, wanted: t.Type, text: str) -> str | None:
    """A hint for the usual conversion from one type to another, if there is one. `text` is the user's expression."""
    match actual, wanted:
        case t.Option(item), _ if types_match(item, wanted):
            return f"it can be none: test `{text} != none` first, or write `the {text}`"
        case t.Option(), t.Bool():
            return f"to test whether it has a value, write `{text} != none`"
        case t.Set() | t.Quorum(), t.Bool():
            return f"to test whether it has elements, write `{text} != {{}}`" if isinstance(actual, t.Set) else None
        case t.Int(), t.Order(order) | t.Option(t.Order(order)):
            return f"elements of the order `{order}` are not numbers: use `zero`, `.next` and `.prev`"
        case _, t.Set(item) if types_match(actual, item):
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
        case _, t.Map(key, item) if types_match(actual, item):
            return f"to give each key this value, write `[k in {t.show(key)} -> {text}]`"
        case t.Seq(index), _ if types_match(index, wanted):
            return f"for its last position, write `length({text})`"
        case _:
            return None


def short_text(span: Span) -> str:
    """The text of a span, shortened for a message."""
    text = span.text
    return text if len(text) <= 40 else text[:37] + "…"
