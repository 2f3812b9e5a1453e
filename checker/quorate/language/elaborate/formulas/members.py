"""Conversions between a union of types and its members. The union is an enum with one case for each member.

A conversion to the union is always defined. One to a member is undefined for the values of the other members.
"""

from __future__ import annotations

from collections.abc import Callable
from types import UnionType
from typing import TypeAlias

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.ranges import is_some
from quorate.language.elaborate.context import Symbols, TypeName
from quorate.language.elaborate.formulas import tested_options
from quorate.language.elaborate.formulas.coercions import fits, lifted, plain, value_of
from quorate.language.elaborate.formulas.sequence_bounds import resized
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import freshened

# A union has at most one member of each of these kinds, since their values are written alike.
NUMBERS = t.Range | t.Order
SETS = t.Set | t.Quorum
INDEXED = t.Seq | t.Map

_Conversion: TypeAlias = Callable[[Symbols, ir.Expr, t.Type], ir.Expr | None]


def of(symbols: Symbols, type_: t.Type | None) -> dict[str, t.Type]:
    """The members of a union by the names of their cases. Other types have none."""
    found = symbols.records.get(type_.name) if isinstance(type_, t.Record) else None
    return found.members if isinstance(found, ir.UnionDecl) else {}


def exist(symbols: Symbols) -> bool:
    """Whether the spec has a union of types."""
    return any(isinstance(each, ir.UnionDecl) and each.untagged for each in symbols.records.values())


def of_kind(symbols: Symbols, type_: t.Type | None, kind: UnionType | type) -> str | None:
    """The case of the only member of this kind."""
    found = [case for case, member in of(symbols, type_).items() if isinstance(member, kind)]
    return found[0] if len(found) == 1 else None


def _fitting(symbols: Symbols, union: t.Type, type_: t.Type) -> str | None:
    return next((case for case, member in of(symbols, union).items() if fits(member, type_)), None)


def _tag(symbols: Symbols, union: t.Type, case: str, at: ir.Expr) -> ir.Expr:
    enum = symbols.records[t.show(union)].fields[0][1]
    return ir.Const([*of(symbols, union)].index(case), type=enum, span=at.span)


def test(symbols: Symbols, value: ir.Expr, case: str) -> ir.Expr:
    """Whether a copy of the value is of this member. It is false for none."""
    if isinstance(value.type, t.Option):
        return build.all_of([is_some(freshened(value)), test(symbols, build.unwrapped(value), case)])
    tag = _tag(symbols, value.type, case, value)
    return build.compare(ir.FieldOf(freshened(value), t.CASE, type=tag.type, span=value.span), "==", tag)


def content(symbols: Symbols, value: ir.Expr, case: str) -> ir.Expr:
    """The value, which can be in an option, as one of this member."""
    value = build.unwrapped(value) if isinstance(value.type, t.Option) else value
    members = of(symbols, value.type)
    if isinstance(value, ir.Construct) and isinstance(own := value.fields[1 + [*members].index(case)], ir.Lift):
        return own.operand
    return build.unwrapped(ir.FieldOf(value, case, type=t.Option(value_of(members[case])), span=value.span))


def as_kind(symbols: Symbols, value: ir.Expr, kind: UnionType | type) -> ir.Expr:
    """The value of a union as its only member of this kind, or that in a tested option. Others stay as they are."""
    value = tested_options.content(symbols, value)
    case = of_kind(symbols, value.type, kind)
    return value if case is None else content(symbols, value, case)


def as_ordered(symbols: Symbols, value: ir.Expr) -> ir.Expr:
    """The operand of a comparison. Options are ordered themselves."""
    return value if isinstance(value.type, t.Option) else as_kind(symbols, value, NUMBERS)


def included(symbols: Symbols, value: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The value as one of a type that includes its own, or None. Like `lifted`, it is always defined."""
    if (found := lifted(value, wanted)) is not None:
        return found
    if (case := _fitting(symbols, wanted, value.type)) is None:
        return _inside(symbols, value, wanted, included)
    fields = [_tag(symbols, wanted, case, value)]
    for name, member in of(symbols, wanted).items():
        type_, span = t.Option(value_of(member)), value.span
        fields.append(ir.Lift(value, type=type_, span=span) if name == case else ir.NoneValue(type=type_, span=span))
    return ir.Construct(tuple(fields), type=wanted, span=value.span)


def converted(symbols: Symbols, value: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The value as one of the wanted type, or None. It is undefined if the type does not have the value."""
    for target in (wanted, *of(symbols, wanted).values()):
        value = resized(value, target)
    if (found := included(symbols, value, wanted)) is not None:
        return found
    if (case := _fitting(symbols, value.type, wanted)) is not None:
        return content(symbols, value, case)
    return _inside(symbols, value, wanted, converted)


def _inside(symbols: Symbols, value: ir.Expr, wanted: t.Type, convert: _Conversion) -> ir.Expr | None:
    """Converts the content of an option, or the items of a set or of a written sequence."""
    if not any(of(symbols, part) for type_ in (value.type, wanted) for part in t.types_in(type_)):
        return None
    span, type_ = value.span, value_of(wanted)
    match value.type, wanted:
        case t.Option(), t.Option():
            inner, nothing = convert(symbols, build.unwrapped(value), wanted), ir.NoneValue(type=type_, span=span)
            if isinstance(value, ir.NoneValue):
                return inner and nothing
            return inner and ir.If(is_some(freshened(value)), inner, nothing, type=type_, span=span)
        case _, t.Option(item):
            inner = convert(symbols, value, item)
            return inner and lifted(inner, wanted)
        case t.Set(own), t.Set(item):
            each = ir.Binder("member", own, value, span)
            image = convert(symbols, ir.Local(each.name, each.uid, type=value_of(own), span=span), item)
            return image and ir.SetOf((each,), None, image, type=t.Set(image.type), span=span)
        case t.Seq(own), t.Seq(index, item) if isinstance(value, ir.SeqLiteral) and own == index:
            items = tuple(filter(None, (convert(symbols, one, item) for one in value.items)))
            return ir.SeqLiteral(items, type=wanted, span=span) if len(items) == len(value.items) else None
        case _:
            return None


def joined(symbols: Symbols, first: t.Type, second: t.Type) -> t.Type | None:
    """The type that includes both, if one has a union where the other has a member of it."""
    match first, second:
        case (t.Option(), _) | (_, t.Option()):
            item = joined(symbols, plain(first) or first, plain(second) or second)
            return item and t.Option(item)
        case t.Set(one), t.Set(other):
            item = joined(symbols, one, other)
            return item and t.Set(item)
        case t.Seq(index, one), t.Seq(_, other):
            item = joined(symbols, one, other)
            return item and t.Seq(index, item)
        case _:
            return next((a for a, b in ((first, second), (second, first)) if _fitting(symbols, a, b)), None)


def suggested(symbols: Symbols, tree: s.ExprTree, wanted: t.Type | None) -> t.Type | None:
    """Where a union is wanted, the member that gives its type to an expression such as `{}`."""
    if not (members := of(symbols, plain(wanted))):
        return wanted
    kind: UnionType
    match tree:
        case s.SetDisplay() | s.SetImage() | s.RangeSet() | s.BinaryOperation(_, "union" | "intersect" | "minus"):
            kind = SETS
        case s.Name(_, text) if isinstance(symbols.names.get(text), TypeName) and not symbols.is_node(tree):
            kind = SETS
        case s.SeqDisplay() | s.SeqImage() | s.MapImage() | s.MapDisplay() | s.BinaryOperation(_, "+"):
            kind = INDEXED
        case s.Apply(_, s.Word(_, "append" | "merge" | "updated")):
            kind = INDEXED
        case s.Number() | s.Name(_, "zero") | s.Dot(_, _, s.Word(_, "next" | "prev")):
            kind = NUMBERS
        case _:
            return wanted
    case = of_kind(symbols, plain(wanted), kind)
    return wanted if case is None else members[case]
