"""The cases of a condition, as in modified condition/decision coverage (MC/DC) and boundary value analysis.

In each case, one part alone decides the value. An ordered comparison has a case for each of `<`, `==` and `>`.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.preconditions import Preconditions
from quorate.language.analyses.ranges import has_value_formula, in_range_conditions
from quorate.language.ir import build
from quorate.language.traverse import with_fresh_uids

_RELATIONS: tuple[ir.BinaryOperator, ...] = ("<", "==", ">")
_TRUE_FOR = {"<": {"<"}, "<=": {"<", "=="}, "==": {"=="}, "!=": {"<", ">"}, ">=": {"==", ">"}, ">": {">"}}


class Case(NamedTuple):
    """A `formula` under which a condition has some value, and the `text` of the part that decides it.

    Unless it `is_one_of_several`, the formula says no more than that the condition has this value.
    """

    text: str
    formula: ir.Expr
    is_one_of_several: bool


def text_of(expr: ir.Expr) -> str:
    return " ".join(expr.span.text.split())


class Conditions(Preconditions):
    """Splits conditions. Where one of its preconditions is false, the expression is certainly undefined.

    An operation without a rule has none. So a missing rule can make the formula of a goal undefined, but never true.
    """

    def cases(self, condition: ir.Expr, value: bool, names: Mapping[int, ir.Expr]) -> Iterator[Case]:
        """Yield the cases in which a condition has this value. `names` has the values of the locals."""
        match condition:
            case ir.Not(operand=operand):
                yield from self.cases(operand, not value, names)
            case ir.Local(uid=uid) if uid in names:
                yield from self.cases(names[uid], value, names)
            case ir.Call() if self.analysis.expansion.is_small(condition):
                yield from self.cases(self.analysis.unfold_call(condition), value, names)
            case ir.And(items=items) | ir.Or(items=items):
                others = items if isinstance(condition, ir.And) else [*map(build.not_, items)]
                has_several = isinstance(condition, ir.And) is not value
                for i, item in enumerate(items):
                    for case in self.cases(item, value, names):
                        formula = self.replace_conjunct(others, i, case.formula)
                        yield Case(case.text, formula, has_several or case.is_one_of_several)
            case ir.Binary(operator, left, right) if operator in _TRUE_FOR and _is_ordered(left, right):
                relations = [each for each in _RELATIONS if (each in _TRUE_FOR[operator]) is value]
                for relation in relations:
                    text = f"`{text_of(condition)}` has {relation}"
                    yield Case(text, build.compare(left, relation, right), len(relations) > 1)
            case _:
                text = f"`{text_of(condition)}` is {str(value).lower()}"
                yield Case(text, condition if value else build.not_(condition), False)

    def replace_conjunct(self, conjuncts: Sequence[ir.Expr], position: int, new: ir.Expr) -> ir.Expr:
        """The conjunction with one part replaced. That part may have kept the later ones defined."""
        later = (self.true_if_undefined(each, each) for each in conjuncts[position + 1 :])
        return build.all_of([*conjuncts[:position], new, *later])

    def true_if_undefined(self, operand: ir.Expr, formula: ir.Expr) -> ir.Expr:
        """The formula, but true where its `operand` is certainly undefined."""
        conditions = self.conditions(operand)
        return build.compare(build.all_of(conditions), "=>", formula) if conditions else formula

    def conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        found = super().conditions(expr)
        return (*found, *self.root_conditions(expr)) if isinstance(expr, ir.Extreme) else found

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        match operation:
            case ir.Unwrap(operand=operand):
                return (has_value_formula(operand),)
            case ir.Previous(operand=operand):
                return (_is_positive(operand),)
            case ir.Divide(right=divisor) if not self.analysis.is_total_root(operation):
                return (_is_positive(divisor),)
            case ir.First(operand=operand):
                return (_is_positive(ir.Size(operand, type=ty.Int(), span=operation.span)),)
            case ir.Extreme(binder=binder, where=where):
                test = build.boolean(True, operation.span) if where is None else where
                return (with_fresh_uids(build.quantified("exists", (binder,), test)),)
            case ir.At(operand, key) | ir.WithAt(operand, key):
                if isinstance(operand.type, ty.Map):
                    return in_range_conditions(key, operand.type.key, self.analysis.spec)
                return _is_positive(key), _is_within_length(key, operand)
            case ir.Prefix(operand, end):
                return (_is_within_length(end, operand),)
            case ir.Suffix(operand, start) if not isinstance(start.type, ty.Order):
                one = ir.Const(1, type=ty.Int(), span=start.span)
                before = ir.Binary("-", start, one, type=ty.Int(), span=start.span)
                return _is_positive(start), _is_within_length(before, operand)
            case ir.Append(operand, type=ty.Seq(ty.Range(high=high))) if not ty.is_unbounded_sequence(operation.type):
                return (build.not_(_is_within_length(high, operand)),)
            case ir.Enqueue(message=message):  # the queue is always stored
                return in_range_conditions(message, message.type, self.analysis.spec)
            case _:
                return ()

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        return ()


def _is_within_length(position: ir.Expr, sequence: ir.Expr) -> ir.Expr:
    return build.compare(position, "<=", ir.Length(sequence, type=position.type, span=position.span))


def _is_positive(number: ir.Expr) -> ir.Expr:
    return build.compare(number, ">", ir.Const(0, type=number.type, span=number.span))


def _is_ordered(*operands: ir.Expr) -> bool:
    return all(isinstance(each.type, ty.Int | ty.Range | ty.Order) for each in operands)
