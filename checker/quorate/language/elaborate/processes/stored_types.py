"""A finite type for the value of an expression, so that a thread can store it.

The type of an integer expression has no range, and that of a set can be too narrow. The result here includes every
value, by interval arithmetic on the declared ranges. An unbounded type stays itself.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import reduce
from typing import Literal

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import is_default
from quorate.language.elaborate.context import Symbols
from quorate.language.ir import build
from quorate.language.traverse import free_uids
from quorate.source import Source, Span

type Names = Mapping[int, t.Type | None]
"""The finite type of each bound name by its uid, or None if it has none."""

_MAX_VISITS = 10_000  # definitions that use each other can multiply the parts of an expression


class UnknownRange(Exception):
    """No range is known for an integer."""


def is_storable(type_: t.Type) -> bool:
    return not any(isinstance(part, t.Int | t.Message) for part in t.types_in(type_))


class StoredTypes:
    """The finite types of expressions. `variables` has the declared types of state and constants."""

    def __init__(self, symbols: Symbols, variables: Mapping[str, t.Type]) -> None:
        self._symbols, self._variables = symbols, variables
        self._visits = 0

    def of_statement(self, statement: ir.Let | ir.Pick, names: Names) -> t.Type | None:
        """The type of the name that a statement binds, or None if it cannot be stored."""
        self._visits = 0
        try:
            if isinstance(statement, ir.Let):
                found = self._of(statement.value, names)
            else:
                found = self._of_element(statement.binder, names)
        except UnknownRange:
            return None
        return found if is_storable(found) else None

    def _of_element(self, binder: ir.Binder, names: Names) -> t.Type:
        if binder.domain is None or not _has_integers(binder.type):
            return binder.type
        return _item(self._of(binder.domain, names))

    def _within(self, binders: Iterable[ir.Binder], names: Names) -> Names:
        for binder in binders:
            names = {**names, binder.uid: self._of_element(binder, names)}
        return names

    def _with_values(self, binders: Iterable[ir.Binder], values: Iterable[ir.Expr], names: Names) -> Names:
        found = dict(names)
        for binder, value in zip(binders, values, strict=True):
            try:
                found[binder.uid] = self._of(value, names)
            except UnknownRange:
                found[binder.uid] = None
        return found

    def _of_any(self, values: Iterable[ir.Expr], names: Names) -> t.Type:
        """A type for all of the values. An empty collection and `none` fit any type."""
        values = list(values)
        telling = [value for value in values if not _is_empty(value)]
        return reduce(_join, (self._of(value, names) for value in telling or values[:1]))

    def _of(self, expr: ir.Expr, names: Names) -> t.Type:
        self._visits += 1
        if self._visits > _MAX_VISITS:
            raise UnknownRange
        if not _has_integers(expr.type):
            return expr.type
        match expr:
            case ir.Const(value):
                return t.Range(_number(value), _number(value))
            case ir.NoneValue() | ir.SetLiteral(()) | ir.SeqLiteral(()):
                return _with_item(expr.type, _with_zeros(_item(expr.type)))
            case ir.Local(uid=uid) if (known := names.get(uid)) is not None:
                return known
            case ir.Read(name) if name in self._variables and self._variables[name] != t.Int():
                return self._variables[name]
            case ir.Read(type=t.Int()) | ir.SizeOf():
                return t.Range(expr, expr)
            case ir.FieldOf(ir.Node(type=t.Record(name)), field):
                return dict(self._symbols.records[name].fields)[field]
            case ir.FieldOf(ir.Node(type=t.Message(name)), field):
                return dict(self._symbols.messages[name].layout)[field]
            case ir.At(operand) | ir.Unwrap(operand) | ir.First(operand):
                return _item(self._of(operand, names))
            case ir.Lift(operand):
                return t.Option(self._of(operand, names))
            case ir.If(_, first, second) | ir.Binary("union", first, second):
                return self._of_any((first, second), names)
            case ir.Binary("minus" | "intersect", operand) | ir.Prefix(operand) | ir.Suffix(operand):
                return _with_item(expr.type, _item(self._of(operand, names)))
            case ir.Concat(first, second):
                parts = (part for part in (first, second) if not is_default(part) or part is second)
                return _with_item(expr.type, reduce(_join, (_item(self._of(part, names)) for part in parts)))
            case ir.WithAt(operand, _, item) | ir.Append(operand, item):
                return _with_item(expr.type, _join(_item(self._of(operand, names)), self._of(item, names)))
            case ir.SetLiteral(items) | ir.SeqLiteral(items):
                return _with_item(expr.type, self._of_any(items, names))
            case ir.SetOf(binders, _, item):
                return t.Set(self._of(item, self._within(binders, names)))
            case ir.MapOf(binder, item):
                return _with_item(expr.type, self._of(item, self._within([binder], names)))
            case ir.Extreme(_, binder):
                return self._of_element(binder, names)
            case ir.LetIn(binder, value, body):
                return self._of(body, self._with_values([binder], [value], names))
            case ir.Call(name, arguments):
                called = self._symbols.definition(name)
                return self._of(called.body, self._with_values(called.parameters, arguments, names))
            case _:
                return self._of_number(expr, names)

    def _of_number(self, expr: ir.Expr, names: Names) -> t.Type:
        match expr:
            case ir.Binary("+" | "-" | "*" as operator, left, right, type=t.Int()):
                return _calculate(operator, self._range(left, names), self._range(right, names))
            case ir.Divide("%", _, right) if not _is_unbounded(divisor := self._range(right, names)):
                return t.Range(_number(0), _operation("-", divisor.high, _number(1)))
            case ir.Divide("/", left):
                return _join(self._range(left, names), t.Range(_number(0), _number(0)))
            case ir.Interval(low, high):
                return t.Set(_join(self._range(low, names), self._range(high, names)))
            case ir.Length(ir.Node(type=t.Seq(index))):
                return index
            case ir.Size(operand) if isinstance(operand.type, t.Set):
                item = _item(self._of(operand, names))
                if isinstance(item, t.Order) and self._symbols.role_of(item) is None:
                    raise UnknownRange  # its `size` as a bound would give the order an end, also for liveness
                return t.Range(_number(0), _count(item))
            case _:
                raise UnknownRange

    def _range(self, expr: ir.Expr, names: Names) -> t.Range:
        if not isinstance(found := self._of(expr, names), t.Range):
            raise UnknownRange
        return found


# --- types ------------------------------------------------------------------------------------------


def _is_empty(expr: ir.Expr) -> bool:
    """Whether an expression is a literal without any number in it."""
    return _is_empty(expr.body) if isinstance(expr, ir.MapOf) else is_default(expr) and not isinstance(expr, ir.Const)


def _has_integers(type_: t.Type) -> bool:
    """Whether the values are integers, or have them as items. The fields of a record keep their declared ranges."""
    if isinstance(type_, t.Option | t.Set | t.Seq | t.Map):
        return _has_integers(_item(type_))
    return isinstance(type_, t.Int | t.Range)


def _item(type_: t.Type) -> t.Type:
    match type_:
        case t.Option(item) | t.Set(item) | t.Seq(_, item) | t.Map(_, item):
            return item
        case _:
            raise UnknownRange


def _with_item(type_: t.Type, item: t.Type) -> t.Type:
    match type_:
        case t.Option() | t.Set() | t.Seq():
            return replace(type_, item=item)
        case t.Map():
            return replace(type_, value=item)
        case _:
            raise UnknownRange


def _with_zeros(type_: t.Type) -> t.Type:
    """The type with `0..0` for its integers."""
    if isinstance(type_, t.Int | t.Range):
        return t.Range(_number(0), _number(0))
    return _with_item(type_, _with_zeros(_item(type_))) if _has_integers(type_) else type_


def _join(first: t.Type, second: t.Type) -> t.Type:
    """A type with the values of both."""
    if first == second:
        return first
    if not (isinstance(first, t.Range) and isinstance(second, t.Range)):
        return _with_item(first, _join(_item(first), _item(second)))
    for wide, other in (first, second), (second, first):
        if _is_unbounded(wide):
            if _has_all_integers(wide) or (not _is_unbounded(other) and _is_at_most(wide.low, other.low)):
                return wide
            raise UnknownRange
    return t.Range(_extreme("<=", first.low, second.low), _extreme(">=", first.high, second.high))


def _calculate(operator: Literal["+", "-", "*"], left: t.Range, right: t.Range) -> t.Range:
    for wide, other in (left, right), (right, left):
        if _is_unbounded(wide):
            if _has_all_integers(wide) or (operator == "+" and _is_at_most(_number(0), other.low)):
                return wide
            raise UnknownRange
    if operator == "*" and not (_is_at_most(_number(0), left.low) and _is_at_most(_number(0), right.low)):
        raise UnknownRange
    low, high = (right.high, right.low) if operator == "-" else (right.low, right.high)
    return t.Range(_operation(operator, left.low, low), _operation(operator, left.high, high))


def _count(type_: t.Type) -> ir.Expr:
    match type_:
        case t.Sort() | t.Enum() | t.Order():
            return ir.SizeOf(type_, type=t.Int(), span=_span_of(f"size({type_.name})"))
        case t.Bool():
            return _number(2)
        case t.Range(low, high) if not _is_unbounded(type_):
            return _extreme(">=", _number(0), _operation("+", _operation("-", high, low), _number(1)))
        case _:
            raise UnknownRange


def _is_unbounded(range_: t.Range) -> bool:
    return isinstance(range_.high, ir.Read) and range_.high.origin is ir.Origin.BOUND


def _has_all_integers(unbounded: t.Range) -> bool:
    return isinstance(unbounded.low, ir.Binary) and unbounded.low.right == unbounded.high


# --- bounds -----------------------------------------------------------------------------------------


def _span_of(text: str) -> Span:
    """The position of a computed bound, whose text is shown with its type."""
    return Span(Source("", text), 1, 1, 1, len(text) + 1)


def _number(value: int) -> ir.Expr:
    literal = ir.Const(abs(value), type=t.Int(), span=_span_of(str(value)))
    return literal if value >= 0 else ir.Binary("-", _number(0), literal, type=t.Int(), span=literal.span)


def _literal(bound: ir.Expr) -> int | None:
    match bound:
        case ir.Const(value):
            return value
        case ir.Binary("-", ir.Const(0), ir.Const(value)):
            return -value
        case _:
            return None


def _is_at_most(first: ir.Expr, second: ir.Expr) -> bool:
    a, b = _literal(first), _literal(second)
    return first == second or (a is not None and b is not None and a <= b)


def _operation(operator: Literal["+", "-", "*"], left: ir.Expr, right: ir.Expr) -> ir.Expr:
    a, b = _literal(left), _literal(right)
    if a is not None and b is not None:
        return _number({"+": a + b, "-": a - b, "*": a * b}[operator])
    span = _span_of(f"({left.span.text} {operator} {right.span.text})")
    return ir.Binary(operator, left, right, type=t.Int(), span=span)


def _extreme(wins: Literal["<=", ">="], first: ir.Expr, second: ir.Expr) -> ir.Expr:
    """The lesser or the greater of two bounds."""
    assert not free_uids(first) and not free_uids(second)
    for low, high in (first, second), (second, first):
        if _is_at_most(low, high):
            return low if wins == "<=" else high
    span = _span_of(f"{'min' if wins == '<=' else 'max'}({first.span.text}, {second.span.text})")
    return ir.If(build.compare(first, wins, second), first, second, type=t.Int(), span=span)
