"""How an assignment can fail, for code that removes it: its partial operations, and its integers out of range.

Both analyses list the forms that cannot fail. All others count as failing.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis, has_range
from quorate.language.ir import build
from quorate.language.traverse import children, walk_parts

_STRICT = (ir.Lift, ir.FieldOf, ir.WithField, ir.Construct, ir.SetLiteral, ir.BagWith, ir.BagWithAll, ir.Enqueue)
"""Operations that evaluate all their operands from left to right, and are always defined."""


def definedness_test(analysis: Analysis, expr: ir.Expr) -> ir.Expr | None:
    """A condition that is undefined or passes a bound exactly where the expression does, and is true elsewhere.

    It reads as little as possible. None if the expression is total.
    """
    if analysis.is_total(expr):
        return None
    span, true = expr.span, ir.Const(True, type=t.Bool(), span=expr.span)

    def inner(part: ir.Expr) -> ir.Expr:
        return definedness_test(analysis, part) or true

    match expr:
        case ir.If(condition, then, otherwise) if not analysis.is_total(then) or not analysis.is_total(otherwise):
            return ir.If(condition, inner(then), inner(otherwise), type=t.Bool(), span=span)
        case ir.If(condition):
            return inner(condition)
        case ir.LetIn(body=body):
            return replace(expr, body=inner(body), type=t.Bool())
        case ir.MapOf(binder, body):
            return ir.Quantified("forall", (binder,), None, inner(body), type=t.Bool(), span=span)
        case ir.SetOf(binders, where, item):
            return ir.Quantified("forall", binders, where, inner(item), type=t.Bool(), span=span)
        case _ if _is_strict(analysis, expr):
            parts = tuple(filter(None, (definedness_test(analysis, child) for child in children(expr))))
            return parts[0] if len(parts) == 1 else ir.And(parts, type=t.Bool(), span=span)
        case _:
            return build.evaluate_then_true(expr)


def _is_strict(analysis: Analysis, expr: ir.Expr) -> bool:
    match expr:
        case ir.Binary(operator="union" | "intersect" | "minus" | "+" | "-"):
            return True
        case ir.At() | ir.WithAt():
            return analysis.is_total_root(expr)
        case _:
            return isinstance(expr, _STRICT)


class RangeAnalysis:
    """Decides by the form of an expression that all its integers are in the ranges of a type.

    `initially`: the expressions are initial values, so that no ghost variable is known to have a value yet.
    """

    def __init__(self, spec: ir.Spec, *, initially: bool = False) -> None:
        self._spec = spec
        self._types = {v.name: v.type for v in spec.variables} | {c.name: c.type for c in spec.constants}
        unknown = {v.name for v in spec.variables if initially and v.kind == "ghost"}
        known = (type_ for name, type_ in self._types.items() if name not in unknown)
        self._inhabited = [part for type_ in known for part in _mandatory_part_types(type_, spec)]
        self._binders: dict[int, ir.Binder] = {}
        self._values: dict[int, list[ir.Expr]] = {}  # all that a `let` or a call can give to a name
        self._fitting: dict[tuple[int, t.Type], bool] = {}
        self._places: dict[int, t.Type | None] = {}
        parameters = {procedure.name: procedure.parameters for procedure in spec.procedures}
        for part in walk_parts((spec.actions, spec.procedures, spec.variables)):
            if isinstance(part, ir.Binder):
                self._binders[part.uid] = part
            elif isinstance(part, (ir.Let, ir.LetIn)):
                self._values.setdefault(part.binder.uid, []).append(part.value)
            elif isinstance(part, ir.Invoke):
                for binder, argument in zip(parameters[part.procedure], part.arguments, strict=True):
                    self._values.setdefault(binder.uid, []).append(argument)

    def is_in_range(self, expr: ir.Expr, type_: t.Type) -> bool:
        if not has_range(type_, self._spec):
            return True
        match expr, type_:
            case ir.NoneValue() | ir.Empty(), _:
                return True
            case ir.Const(value), t.Range(ir.Const(low), ir.Const(high)):
                return low <= value <= high
            case _, t.Range(low_bound, high_bound) if expr in (low_bound, high_bound) and type_ in self._inhabited:
                return True
            case ir.Local(uid=uid), _ if uid in self._values:
                if (uid, type_) not in self._fitting:
                    self._fitting[uid, type_] = all(self.is_in_range(value, type_) for value in self._values[uid])
                return self._fitting[uid, type_]
            case ir.Old(operand) | ir.LetIn(body=operand) | ir.Binary("minus" | "intersect", operand), _:
                return self.is_in_range(operand, type_)
            case ir.If(_, first, second) | ir.Binary("union", first, second), _:
                return self.is_in_range(first, type_) and self.is_in_range(second, type_)
            case (ir.Lift(part), t.Option(item)) | (ir.MapOf(_, part), t.Map(_, item)):
                return self.is_in_range(part, item)
            case ir.SetOf(item=part), t.Set(item):
                return self.is_in_range(part, item)
            case ir.Append() | ir.SeqLiteral((_, *_)), _ if t.is_unbounded_sequence(type_):
                return False
            case ir.SetLiteral(parts) | ir.SeqLiteral(parts), t.Set(item) | t.Seq(_, item):
                return all(self.is_in_range(part, item) for part in parts)
            case ir.WithAt(whole, _, part) | ir.Append(whole, part), t.Map(_, item) | t.Seq(_, item):
                return self.is_in_range(whole, type_) and self.is_in_range(part, item)
            case ir.Construct(parts), t.Record() | t.Message() as record:
                return all(map(self.is_in_range, parts, dict(t.fields(self._spec, record)).values()))
            case ir.WithField(whole, name, part), t.Record() as record:
                return self.is_in_range(whole, type_) and self.is_in_range(
                    part, dict(t.fields(self._spec, record))[name]
                )
            case _:
                return self._declared_type(expr) == type_

    def _declared_type(self, expr: ir.Expr) -> t.Type | None:
        """The type of the place that the expression reads, whose value was checked when it was assigned."""
        match expr:
            case ir.Read(name):
                return self._types[name]
            case ir.Local(uid=uid) if uid in self._values:
                if uid not in self._places:
                    first, *others = map(self._declared_type, self._values[uid])
                    self._places[uid] = first if all(other == first for other in others) else None
                return self._places[uid]
            case ir.Local(uid=uid) if uid in self._binders:
                binder = self._binders[uid]
                return binder.type if binder.domain is None else _item_type(self._declared_type(binder.domain))
            case ir.Old(operand) | ir.BagItems(operand):
                return self._declared_type(operand)
            case ir.Heads():
                return expr.type
            case ir.At(operand) | ir.Unwrap(operand):
                return _item_type(self._declared_type(operand))
            case ir.FieldOf(operand, name) if isinstance(whole := self._declared_type(operand), t.Record | t.Message):
                return dict(t.fields(self._spec, whole))[name]
            case _:
                return None


def _item_type(type_: t.Type | None) -> t.Type | None:
    match type_:
        case t.Option(item) | t.Set(item) | t.Bag(item) | t.Map(_, item) | t.Seq(_, item):
            return item
        case _:
            return None


def _mandatory_part_types(type_: t.Type, spec: ir.Spec) -> Iterator[t.Type]:
    """The types of the parts that every value of this type has. So a range among them is not empty."""
    yield type_
    match type_:
        case t.Map(t.Sort() | t.Order(), value):
            yield from _mandatory_part_types(value, spec)
        case t.Record():
            yield from (part for _, field in t.fields(spec, type_) for part in _mandatory_part_types(field, spec))
