"""Conditions about the ranges in a type: that a value is within them, and that some value is."""

from collections.abc import Iterable
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default_value, has_default
from quorate.language.ir import build
from quorate.source import Span


def in_range_conditions(value: ir.Expr, type_: t.Type, spec: ir.Spec) -> tuple[ir.Expr, ...]:
    """Formulas that are all true if a variable of this type can have the value. A type without ranges needs none."""
    if not _is_limited_by_range(type_, spec):
        return ()
    span = value.span

    def bound(of: t.Type, domain: ir.Expr | None = None) -> ir.Binder:
        return ir.Binder("x", of, domain, span)

    def fits(part: ir.Expr, of: t.Type) -> ir.Expr:
        return build.all_of(in_range_conditions(part, of, spec))

    def at_most(left: ir.Expr, right: ir.Expr) -> ir.Expr:
        return ir.Binary("<=", left, right, type=t.Bool(), span=span)

    match type_:
        case t.Range(low, high):
            return at_most(low, value), at_most(value, high)
        case t.Option(item):
            inside = ir.Unwrap(value, type=t.erase_ranges(item), span=span)
            return (build.any_of([build.not_(has_value_formula(value)), fits(inside, item)]),)
        case t.Record() | t.Message():
            parts = ((ir.FieldOf(value, f, type=t.erase_ranges(of), span=span), of) for f, of in t.fields(spec, type_))
            return tuple(formula for part, of in parts for formula in in_range_conditions(part, of, spec))
        case t.Map(key, item):
            x = bound(key)
            entry = build.at(value, build.use(x))
            if not t.component_types(key, spec) or not has_default(item, spec.orders):
                return (build.quantified("forall", (x,), fits(entry, item)),)
            # The map may be sparse. In this form, a search goes only through its entries.
            stored = build.compare(entry, "!=", default_value(item, span))
            entries = ir.Quantified("forall", (x,), stored, fits(entry, item), type=t.Bool(), span=span)
            has_keys = nonempty_type_conditions(key, spec, span)
            absent = fits(default_value(item, span), item)
            return entries, build.any_of([*map(build.not_, has_keys), absent])
        case t.Set(item):
            x = bound(t.erase_ranges(item), value)
            return (build.quantified("forall", (x,), fits(build.use(x), item)),)
        case t.Bag(item):
            return in_range_conditions(ir.BagItems(value, type=t.Set(item), span=span), t.Set(item), spec)
        case t.Seq(index, item):
            x = bound(index)
            position, erased = build.use(x), t.erase_ranges(index)
            zero, length = ir.Const(0, type=erased, span=span), ir.Length(value, type=erased, span=span)
            if not _is_limited_by_range(item, spec):
                return in_range_conditions(length, index, spec)
            outside = [at_most(position, zero), build.not_(at_most(position, length))]
            entry = ir.At(value, position, type=t.erase_ranges(item), span=span)
            items = build.quantified("forall", (x,), build.any_of([*outside, fits(entry, item)]))
            return *in_range_conditions(length, index, spec), items
        case t.Bool() | t.Int() | t.Sort() | t.Order() | t.Quorum() | t.Enum() | t.Queue():
            raise TypeError(f"no formula states the ranges of {t.show(type_)}")
        case _:
            assert_never(type_)


def nonempty_type_conditions(type_: t.Type, spec: ir.Spec, span: Span) -> tuple[ir.Expr, ...]:
    """Formulas that are all true if a variable of this type can have some value. A range may be empty."""

    def of(parts: Iterable[t.Type]) -> tuple[ir.Expr, ...]:
        return tuple(formula for part in parts for formula in nonempty_type_conditions(part, spec, span))

    match type_:
        case t.Range(low, high):
            is_evident = isinstance(low, ir.Const) and isinstance(high, ir.Const) and low.value <= high.value
            return () if is_evident else (ir.Binary("<=", low, high, type=t.Bool(), span=span),)
        case t.Seq(index):
            return of([index])
        case t.Map(key, item):
            x = ir.Binder("x", key, None, span)
            return tuple(build.quantified("forall", (x,), formula) for formula in of([item]))
        case t.Record() if decl := t.union_decl(spec, type_):
            cases = [of(field for _, field in layout) for layout in decl.cases]
            return (build.any_of([*map(build.all_of, cases)]),) if all(cases) else ()
        case t.Record() | t.Message():
            return of(t.component_types(type_, spec))
        case t.Option() | t.Set() | t.Bag() | t.Queue():
            return ()
        case t.Bool() | t.Int() | t.Sort() | t.Order() | t.Quorum() | t.Enum():
            return ()
        case _:
            assert_never(type_)


def _is_limited_by_range(type_: t.Type, spec: ir.Spec) -> bool:
    """Whether a range limits the integers in the values, or the length of a sequence in them."""
    parts = (type_.value,) if isinstance(type_, t.Map) else t.component_types(type_, spec)
    return isinstance(type_, t.Range) or any(_is_limited_by_range(part, spec) for part in parts)


def has_value_formula(option: ir.Expr) -> ir.Expr:
    """The condition that an option has a value."""
    return build.compare(option, "!=", ir.NoneValue(type=option.type, span=option.span))
