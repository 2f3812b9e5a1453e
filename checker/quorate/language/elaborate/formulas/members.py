"""Conversions between a union of types and its members. The union is an enum with one case for each member.

A conversion to the union is always defined. One to a member is undefined for the values of the other members.
"""

from collections.abc import Callable
from types import UnionType

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.ranges import has_value_formula
from quorate.language.elaborate.context import Symbols, TypeName
from quorate.language.elaborate.formulas import tested_options
from quorate.language.elaborate.formulas.coercions import lift_to_type, read_type, strip_option, types_match
from quorate.language.elaborate.formulas.sequence_bounds import convert_sequence_bound
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids

# A union has at most one member of each of these kinds, since their values are written alike.
NUMBERS = t.Range | t.Order
SETS = t.Set | t.Quorum
INDEXED = t.Seq | t.Map

type _Conversion = Callable[[Symbols, ir.Expr, t.Type], ir.Expr | None]


def union_members(symbols: Symbols, type_: t.Type | None) -> dict[str, t.Type]:
    """The members of a union by the names of their cases. Other types have none."""
    found = symbols.records.get(type_.name) if isinstance(type_, t.Record) else None
    return found.members if isinstance(found, ir.UnionDecl) else {}


def has_type_unions(symbols: Symbols) -> bool:
    """Whether the spec has a union of types."""
    return any(isinstance(each, ir.UnionDecl) and each.untagged for each in symbols.records.values())


def case_of_kind(symbols: Symbols, type_: t.Type | None, kind: UnionType | type) -> str | None:
    """The case of the only member of this kind."""
    found = [case for case, member in union_members(symbols, type_).items() if isinstance(member, kind)]
    return found[0] if len(found) == 1 else None


def _case_for_type(symbols: Symbols, union: t.Type, type_: t.Type) -> str | None:
    return next((case for case, member in union_members(symbols, union).items() if types_match(member, type_)), None)


def _case_constant(symbols: Symbols, union: t.Type, case: str, at: ir.Expr) -> ir.Expr:
    enum = symbols.records[t.show(union)].fields[0][1]
    return ir.Const([*union_members(symbols, union)].index(case), type=enum, span=at.span)


def is_member_formula(symbols: Symbols, value: ir.Expr, case: str) -> ir.Expr:
    """Whether a copy of the value is of this member. It is false for none."""
    if isinstance(value.type, t.Option):
        return build.all_of(
            [has_value_formula(with_fresh_uids(value)), is_member_formula(symbols, build.unwrap(value), case)]
        )
    tag = _case_constant(symbols, value.type, case, value)
    return build.compare(ir.FieldOf(with_fresh_uids(value), t.CASE, type=tag.type, span=value.span), "==", tag)


def project_to_member(symbols: Symbols, value: ir.Expr, case: str) -> ir.Expr:
    """The value, which can be in an option, as one of this member."""
    value = build.unwrap(value) if isinstance(value.type, t.Option) else value
    members = union_members(symbols, value.type)
    if isinstance(value, ir.Construct) and isinstance(own := value.fields[1 + [*members].index(case)], ir.Lift):
        return own.operand
    return build.unwrap(ir.FieldOf(value, case, type=t.Option(read_type(members[case])), span=value.span))


def narrow_to_kind(symbols: Symbols, value: ir.Expr, kind: UnionType | type) -> ir.Expr:
    """The value of a union as its only member of this kind, or that in a tested option. Others stay as they are."""
    value = tested_options.unwrap_if_tested(symbols, value)
    case = case_of_kind(symbols, value.type, kind)
    return value if case is None else project_to_member(symbols, value, case)


def narrow_to_ordered(symbols: Symbols, value: ir.Expr) -> ir.Expr:
    """The operand of a comparison. Options are ordered themselves."""
    return value if isinstance(value.type, t.Option) else narrow_to_kind(symbols, value, NUMBERS)


def widen_to_type(symbols: Symbols, value: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The value as one of a type that includes its own, or None. Like `lift_to_type`, it is always defined."""
    if (found := lift_to_type(value, wanted)) is not None:
        return found
    if (case := _case_for_type(symbols, wanted, value.type)) is None:
        return _convert_contents(symbols, value, wanted, widen_to_type)
    fields = [_case_constant(symbols, wanted, case, value)]
    for name, member in union_members(symbols, wanted).items():
        type_, span = t.Option(read_type(member)), value.span
        fields.append(ir.Lift(value, type=type_, span=span) if name == case else ir.NoneValue(type=type_, span=span))
    return ir.Construct(tuple(fields), type=wanted, span=value.span)


def convert_value(symbols: Symbols, value: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The value as one of the wanted type, or None. It is undefined if the type does not have the value."""
    for target in (wanted, *union_members(symbols, wanted).values()):
        value = convert_sequence_bound(value, target)
    if (found := widen_to_type(symbols, value, wanted)) is not None:
        return found
    if (case := _case_for_type(symbols, value.type, wanted)) is not None:
        return project_to_member(symbols, value, case)
    return _convert_contents(symbols, value, wanted, convert_value)


def _convert_contents(symbols: Symbols, value: ir.Expr, wanted: t.Type, convert: _Conversion) -> ir.Expr | None:
    """Converts the content of an option, or the items of a set or of a written sequence."""
    if not any(union_members(symbols, part) for type_ in (value.type, wanted) for part in t.types_in(type_)):
        return None
    span, type_ = value.span, read_type(wanted)
    match value.type, wanted:
        case t.Option(), t.Option():
            inner, nothing = convert(symbols, build.unwrap(value), wanted), ir.NoneValue(type=type_, span=span)
            if isinstance(value, ir.NoneValue):
                return inner and nothing
            return inner and ir.If(has_value_formula(with_fresh_uids(value)), inner, nothing, type=type_, span=span)
        case _, t.Option(item):
            inner = convert(symbols, value, item)
            return inner and lift_to_type(inner, wanted)
        case t.Set(own), t.Set(item):
            each = ir.Binder("member", own, value, span)
            image = convert(symbols, ir.Local(each.name, each.uid, type=read_type(own), span=span), item)
            return image and ir.SetOf((each,), None, image, type=t.Set(image.type), span=span)
        case t.Seq(own), t.Seq(index, item) if isinstance(value, ir.SeqLiteral) and own == index:
            items = tuple(filter(None, (convert(symbols, one, item) for one in value.items)))
            return ir.SeqLiteral(items, type=wanted, span=span) if len(items) == len(value.items) else None
        case _:
            return None


def join_types(symbols: Symbols, first: t.Type, second: t.Type) -> t.Type | None:
    """The type that includes both, if one has a union where the other has a member of it."""
    match first, second:
        case (t.Option(), _) | (_, t.Option()):
            item = join_types(symbols, strip_option(first) or first, strip_option(second) or second)
            return item and t.Option(item)
        case t.Set(one), t.Set(other):
            item = join_types(symbols, one, other)
            return item and t.Set(item)
        case t.Seq(index, one), t.Seq(_, other):
            item = join_types(symbols, one, other)
            return item and t.Seq(index, item)
        case _:
            return next((a for a, b in ((first, second), (second, first)) if _case_for_type(symbols, a, b)), None)


def wanted_member_type(symbols: Symbols, tree: s.ExprTree, wanted: t.Type | None) -> t.Type | None:
    """Where a union is wanted, the member that gives its type to an expression such as `{}`."""
    if not (members := union_members(symbols, strip_option(wanted))):
        return wanted
    kind: UnionType
    match tree:
        case s.SetDisplay() | s.SetImage() | s.RangeSet() | s.BinaryOperation(_, "union" | "intersect" | "minus"):
            kind = SETS
        case s.Name(_, text) if isinstance(symbols.names.get(text), TypeName) and not symbols.is_single_node(tree):
            kind = SETS
        case s.SeqDisplay() | s.SeqImage() | s.MapImage() | s.MapDisplay() | s.BinaryOperation(_, "+"):
            kind = INDEXED
        case s.Apply(_, s.Word(_, "append" | "merge" | "updated")):
            kind = INDEXED
        case s.Number() | s.Name(_, "zero") | s.Dot(_, _, s.Word(_, "next" | "prev")):
            kind = NUMBERS
        case _:
            return wanted
    case = case_of_kind(symbols, strip_option(wanted), kind)
    return wanted if case is None else members[case]
