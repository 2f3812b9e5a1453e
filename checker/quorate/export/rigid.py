"""Quantifiers around temporal formulas. TLC needs constant sets for them, which do not depend on a variable."""

from collections.abc import Iterable
from dataclasses import replace
from functools import cached_property

from quorate.export.expressions import TlaExpressions
from quorate.export.unsupported import export_error
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.failures import RangeAnalysis
from quorate.language.analyses.order_bounds import Last
from quorate.language.ir import build
from quorate.language.traverse import free_uids


def make_domains_constant(
    binders: Iterable[ir.Binder], expressions: TlaExpressions
) -> tuple[list[ir.Binder], list[ir.Expr]]:
    """The binders with constant domains, and the conditions under which a value is in its former domain."""
    found: list[ir.Binder] = []
    conditions: list[ir.Expr] = []
    widened: set[int] = set()
    for binder in binders:
        if expressions.domain_reads(binder) or (binder.domain is not None and free_uids(binder.domain) & widened):
            conditions.append(membership(binder))
            widened.add(binder.uid)
            binder = widen_domain(binder, expressions)
        found.append(binder)
    return found, conditions


def membership(binder: ir.Binder) -> ir.Expr:
    """Whether the name has a value of its domain, or else of its range."""
    domain = binder.domain
    if domain is None:
        if not isinstance(binder.type, ty.Range):
            raise _varying_domain_error(binder)
        domain = _interval(binder.type.low, binder.type.high)
    return build.compare(build.use(binder), "in", domain)


def widen_domain(binder: ir.Binder, expressions: TlaExpressions) -> ir.Binder:
    """The binder with a constant domain that has each value that it can ever have."""
    extents = _ConstantBounds(expressions, binder)
    if binder.domain is not None and not extents.fits_binder_type(binder.domain):
        return replace(binder, domain=extents.constant_superset(binder.domain))
    if not expressions.type_reads(binder.type):
        return replace(binder, domain=None)
    if isinstance(binder.type, ty.Range):
        return replace(binder, domain=extents.constant_superset(_interval(binder.type.low, binder.type.high)))
    raise _varying_domain_error(binder)


class _ConstantBounds:
    """Constant bounds of the integers in the domain of a binder."""

    def __init__(self, expressions: TlaExpressions, binder: ir.Binder) -> None:
        self.expressions, self.binder = expressions, binder

    @cached_property
    def _ranges(self) -> RangeAnalysis:
        return RangeAnalysis(self.expressions.spec)

    def fits_binder_type(self, domain: ir.Expr) -> bool:
        """Whether the type of the binder has all elements of a domain. A computed set can exceed its ranges."""
        type_ = self.binder.type
        if any(isinstance(part, ty.Int) for part in ty.types_in(type_)):
            return False
        is_stored = isinstance(type_, ty.Message) and isinstance(domain, ir.Read | ir.BagItems | ir.Heads)
        return is_stored or self._ranges.is_in_range(domain, ty.Set(type_))

    def constant_superset(self, numbers: ir.Expr) -> ir.Expr:
        match numbers:
            case _ if self._is_constant(numbers):
                return numbers
            case ir.Interval(low=low, high=high):
                return _interval(self.extreme_value(low, upper=False), self.extreme_value(high, upper=True))
            case _ if isinstance(type_ := self.binder.type, ty.Range) and self.fits_binder_type(numbers):
                return self.constant_superset(_interval(type_.low, type_.high))
            case ir.If(_, first, second):
                return build.set_operation("union", self.constant_superset(first), self.constant_superset(second))
            case ir.SetLiteral(items=(first, *rest)) if isinstance(self.binder.type, ty.Int | ty.Range):
                near = self.constant_superset(_interval(first, first))
                return build.set_operation("union", near, self.constant_superset(replace(numbers, items=tuple(rest))))
            case ir.Binary("minus" | "intersect", left, _):
                return self.constant_superset(left)
            case ir.Binary("union", left, right):
                return build.set_operation("union", self.constant_superset(left), self.constant_superset(right))
            case _:
                raise _varying_domain_error(self.binder)

    def extreme_value(self, number: ir.Expr, *, upper: bool) -> ir.Expr:
        """The greatest or the least value of an integer."""
        if self._is_constant(number):
            return number
        match number:
            case ir.Binary("+" | "-" as operator, left, right):
                other = self.extreme_value(right, upper=upper == (operator == "+"))
                return replace(number, left=self.extreme_value(left, upper=upper), right=other)
            case ir.Length() if not upper:
                return ir.Const(0, type=ty.Int(), span=number.span)
            case ir.Length(operand=ir.Node(type=ty.Seq(ty.Order(name), _))):
                return Last(name, type=ty.Int(), span=number.span)
            case ir.Length(operand=ir.Node(type=ty.Seq(ty.Range(_, high), _))):
                whole = number.operand
                if ty.is_unbounded_sequence(whole.type) and not self._ranges.is_in_range(
                    whole, self._declared_type(whole)
                ):
                    raise _varying_domain_error(self.binder)
                return self.extreme_value(high, upper=True)
        if not isinstance(declared := self._declared_type(number), ty.Range) or not self._ranges.is_in_range(
            number, declared
        ):
            raise _varying_domain_error(self.binder)
        return self.extreme_value(declared.high if upper else declared.low, upper=upper)

    def _declared_type(self, place: ir.Expr) -> ty.Type:
        """The type of an expression. For a part of a variable, it includes the declared ranges."""
        match place:
            case ir.Read(name):
                return next((v.type for v in self.expressions.spec.variables if v.name == name), place.type)
            case ir.At(operand, _) if isinstance(whole := self._declared_type(operand), ty.Map):
                return whole.value
            case _:
                return place.type

    def _is_constant(self, expr: ir.Expr) -> bool:
        return not free_uids(expr) and not self.expressions.analysis.variables_read(expr)


def _interval(low: ir.Expr, high: ir.Expr) -> ir.Expr:
    return ir.Interval(low=low, high=high, type=ty.Set(ty.Int()), span=low.span)


def _varying_domain_error(binder: ir.Binder) -> Exception:
    what = f"`{binder.name}`, whose values in a fair action or a liveness property have no constant bounds,"
    return export_error(what, binder.span, f"let `{binder.name}` range over a fixed range, such as `0..9`")
