"""Comparisons by `<`, `<=`, `>` and `>=`. Those of records and enums are written out, so the typed form has none."""

from collections.abc import Sequence
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.coercions import read_type, strip_option
from quorate.language.elaborate.formulas.copies import evaluate_partial_operands_first, share_operands
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.traverse import with_fresh_uids
from quorate.source import Span

_Fields = Sequence[tuple[str, t.Type]]


def compare_in_order(
    ex: Expressions, left: ir.Expr, operator: ir.BinaryOperator, right: ir.Expr, span: Span
) -> ir.Expr:
    """Compare two values of one type, or report that it has no order. Both are always evaluated, the left one first."""
    require_order(ex, left.type, span)
    comparison = _Comparison(ex, span)
    if t.is_ordered(left.type):
        return comparison.of_values(left, operator, right)

    def of_records(a: ir.Expr, b: ir.Expr) -> ir.Expr:
        may_be_skipped = (a, b) if isinstance(a.type, t.Option) or _begins_with_enum(ex, a.type) else ()
        return evaluate_partial_operands_first(ex, may_be_skipped, comparison.of_values(a, operator, b))

    return share_operands(left, right, of_records)


def require_order(ex: Expressions, type_: t.Type, span: Span) -> None:
    """Report a type whose values cannot be compared. For a record, the error names the field that prevents it."""
    if (found := _unordered_part(ex, type_)) is None:
        return
    path, part = found
    if not path:
        _fail_unordered_type(ex, type_, span)
    message = f"values of type `{t.show(type_)}` are not ordered: the field `{'.'.join(path)}` is a `{t.show(part)}`"
    if isinstance(sort := strip_option(part), t.Sort):
        hint = f"declare `order {sort.name}` instead of `sort {sort.name}`, or compare single fields"
    else:
        hint = "give this field a range or an `order` as its type, or compare single fields"
    ex.report.error("Q0305", message, span, hint)


def has_order(ex: Expressions, type_: t.Type) -> bool:
    return _unordered_part(ex, type_) is None


def sort_keys(ex: Expressions, value: ir.Expr) -> list[ir.Expr]:
    """Return integers, elements of orders and options of these, of which the first that differs orders two values."""
    type_, span = value.type, value.span
    if t.is_ordered(type_):
        return [value]
    if isinstance(type_, t.Enum):
        return [_position_of_case(ex, value)]
    if not isinstance(type_, t.Option):
        fields = _record_fields(ex, type_)
        parts = (ir.FieldOf(with_fresh_uids(value), name, type=read_type(of), span=span) for name, of in fields)
        return [key for part in parts for key in sort_keys(ex, part)]

    def unless_none(key: ir.Expr) -> ir.Expr:
        lifted = key if isinstance(key.type, t.Option) else ir.Lift(key, type=t.Option(key.type), span=span)
        is_none = build.compare(with_fresh_uids(value), "==", ir.NoneValue(type=type_, span=span))
        return ir.If(is_none, ir.NoneValue(type=lifted.type, span=span), lifted, type=lifted.type, span=span)

    return [*map(unless_none, (ir.Const(0, type=t.Int(), span=span), *sort_keys(ex, build.unwrap(value))))]


def _position_of_case(ex: Expressions, value: ir.Expr) -> ir.Expr:
    def number(position: int) -> ir.Expr:
        return ir.Const(position, type=t.Int(), span=value.span)

    *earlier, last = range(len(ex.symbols.enums[t.show(value.type)].values))
    result = number(last)
    for position in reversed(earlier):
        is_case = build.compare(with_fresh_uids(value), "==", ir.Const(position, type=value.type, span=value.span))
        result = ir.If(is_case, number(position), result, type=t.Int(), span=value.span)
    return result


def _fail_unordered_type(ex: Expressions, type_: t.Type, span: Span) -> NoReturn:
    hint = "only integers, elements of an `order`, enums with `<`, and records and options of these can be compared"
    if isinstance(type_, t.Set | t.Quorum):
        hint = "to compare sets, write `subset`"
    elif isinstance(type_, t.Enum):
        hint = f"to order its cases, write `<` between them: `enum {type_.name} = low < high`"
    ex.report.error("Q0305", f"values of type `{t.show(type_)}` are not ordered", span, hint)


def _record_fields(ex: Expressions, type_: t.Type | None) -> _Fields:
    """The fields of a type that `record` declares. Other types have none."""
    declared = ex.symbols.records.get(type_.name) if type(type_) is t.Record else None
    return () if declared is None or isinstance(declared, ir.UnionDecl) else declared.fields


def _begins_with_enum(ex: Expressions, type_: t.Type) -> bool:
    fields = _record_fields(ex, strip_option(type_))
    return _begins_with_enum(ex, fields[0][1]) if fields else isinstance(strip_option(type_), t.Enum)


def _unordered_part(ex: Expressions, type_: t.Type) -> tuple[tuple[str, ...], t.Type] | None:
    """The first part of a type that has no order, with the names of the fields that lead to it."""
    if not (fields := _record_fields(ex, strip_option(type_))):
        return None if t.is_ordered(type_) or strip_option(type_) in ex.symbols.ordered_enums else ((), type_)
    for name, field_type in fields:
        if (found := _unordered_part(ex, field_type)) is not None:
            return (name, *found[0]), found[1]
    return None


class _Comparison:
    """The parts of one comparison. They all have its span, and the fields have those of their records."""

    def __init__(self, ex: Expressions, span: Span) -> None:
        self._ex, self._span = ex, span

    def of_values(self, a: ir.Expr, operator: ir.BinaryOperator, b: ir.Expr) -> ir.Expr:
        if t.is_ordered(a.type):
            return self._binary(a, operator, b)
        if isinstance(a.type, t.Enum):
            return self._compare_cases(a, operator, b)
        if isinstance(a.type, t.Option):
            return self._of_options(a, operator, b)
        return self._of_fields(a, operator, b, _record_fields(self._ex, a.type))

    def _of_fields(self, a: ir.Expr, operator: ir.BinaryOperator, b: ir.Expr, fields: _Fields) -> ir.Expr:
        """`a.x < b.x or a.x == b.x and …`, where only the last field gets the operator itself."""
        (name, type_), *rest = fields

        def first(record: ir.Expr) -> ir.Expr:
            return ir.FieldOf(with_fresh_uids(record), name, type=read_type(type_), span=record.span)

        if not rest:
            return self.of_values(first(a), operator, first(b))
        decides = self.of_values(first(a), "<" if operator in ("<", "<=") else ">", first(b))
        tie = self._and(self._binary(first(a), "==", first(b)), self._of_fields(a, operator, b, rest))
        return self._or(decides, tie)

    def _compare_cases(self, a: ir.Expr, operator: ir.BinaryOperator, b: ir.Expr) -> ir.Expr:
        """Test the cases in order, until one is that of an operand. With positions, reports would show numbers."""
        lesser, greater = (a, b) if operator in ("<", "<=") else (b, a)
        positions, is_strict = range(len(self._ex.symbols.enums[t.show(a.type)].values)), operator in ("<", ">")
        if isinstance(greater, ir.Const):
            return self._is_among(lesser, positions[: greater.value + (not is_strict)])
        if isinstance(lesser, ir.Const):
            return self._is_among(greater, positions[lesser.value + is_strict :])
        result = build.boolean(not is_strict, self._span)
        for position in reversed(positions[:-1]):
            case = ir.Const(position, type=a.type, span=self._span)
            is_lesser = self._binary(with_fresh_uids(lesser), "==", case)
            is_not_greater = self._binary(with_fresh_uids(greater), "!=", case)
            if is_strict:
                result = self._and(is_not_greater, self._or(is_lesser, result))
            else:
                result = self._or(is_lesser, self._and(is_not_greater, result))
        return result

    def _is_among(self, value: ir.Expr, positions: range) -> ir.Expr:
        if isinstance(value, ir.Const) or not positions:
            return build.boolean(isinstance(value, ir.Const) and value.value in positions, self._span)
        cases = (ir.Const(position, type=value.type, span=self._span) for position in positions)
        return self._or(*(self._binary(with_fresh_uids(value), "==", case) for case in cases))

    def _of_options(self, a: ir.Expr, operator: ir.BinaryOperator, b: ir.Expr) -> ir.Expr:
        """`none` is less than all records. An operand that was converted to an option needs no test."""
        lesser, greater = (a, b) if operator in ("<", "<=") else (b, a)
        is_least, has_value = self._none_tests(lesser, "=="), self._none_tests(greater, "!=")
        left, right = (each.operand if isinstance(each, ir.Lift) else build.unwrap(each) for each in (a, b))
        records = self.of_values(left, operator, right)
        if operator in ("<", ">"):
            return self._and(*has_value, self._or(*is_least, records))
        return self._or(*is_least, self._and(*has_value, records))

    def _none_tests(self, option: ir.Expr, operator: ir.BinaryOperator) -> list[ir.Expr]:
        if isinstance(option, ir.Lift):
            return []
        return [self._binary(with_fresh_uids(option), operator, ir.NoneValue(type=option.type, span=self._span))]

    def _binary(self, left: ir.Expr, operator: ir.BinaryOperator, right: ir.Expr) -> ir.Expr:
        return ir.Binary(operator, left, right, type=t.Bool(), span=self._span)

    def _and(self, *items: ir.Expr) -> ir.Expr:
        return ir.And(items, type=t.Bool(), span=self._span) if len(items) > 1 else items[0]

    def _or(self, *items: ir.Expr) -> ir.Expr:
        return ir.Or(items, type=t.Bool(), span=self._span) if len(items) > 1 else items[0]
