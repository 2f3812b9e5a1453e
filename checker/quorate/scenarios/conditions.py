"""The cases of a condition, as in modified condition/decision coverage (MC/DC) and boundary value analysis.

In each case, one part alone decides the value. An ordered comparison has a case for each of `<`, `==` and `>`.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import can_pass_the_end
from quorate.language.analyses.preconditions import Preconditions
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
    """Splits conditions. Its preconditions are those under which an expression is certainly defined."""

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
        """The formula, but true where its `operand` may be undefined."""
        conditions = self.conditions(operand)
        return build.compare(build.all_of(conditions), "=>", formula) if conditions else formula

    def conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        found = super().conditions(expr)
        if isinstance(expr, ir.Extreme):  # it also needs an element
            test = build.boolean(True, expr.span) if expr.where is None else expr.where
            return (*found, with_fresh_uids(build.quantified("exists", (expr.binder,), test)))
        return found

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        span = operation.span
        match operation:
            case ir.Unwrap(operand=operand):
                return (build.compare(operand, "!=", ir.NoneValue(type=operand.type, span=span)),)
            case ir.Previous(operand=operand):
                return (_is_positive(operand),)
            case ir.At(ir.Node(type=ty.Seq()) as sequence, key):
                return _is_positive(key), build.compare(key, "<=", ir.Length(sequence, type=key.type, span=span))
            case ir.Divide(right=divisor) if not self.analysis.is_total_root(operation):
                return (_is_positive(divisor),)
            case ir.At(ir.Node(type=ty.Map(key=ty.Range(low, high))), key):
                return build.compare(low, "<=", key), build.compare(key, "<=", high)
            case ir.Call():
                return ()
            case _ if self.analysis.is_total_root(operation) or can_pass_the_end(operation):
                return ()
            case _:
                return self.fallback_conditions(operation)

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        return (build.boolean(False, expr.span),)


def _is_positive(number: ir.Expr) -> ir.Expr:
    return build.compare(number, ">", ir.Const(0, type=number.type, span=number.span))


def _is_ordered(*operands: ir.Expr) -> bool:
    return all(isinstance(each.type, ty.Int | ty.Range | ty.Order) for each in operands)
