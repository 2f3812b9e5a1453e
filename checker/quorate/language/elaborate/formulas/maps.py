"""Elaboration of maps with some of their keys: `[]`, `[k in s -> e]`, `keys`, `merge` and `updated`.

A map is total, and has the default value at all other keys. So each of these is a comprehension over the whole key
type. `language.passes.sparse_maps` recognises them.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default_value, has_default
from quorate.language.elaborate.context import NeedsType
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.formulas.coercions import read_type, types_match
from quorate.language.elaborate.formulas.copies import evaluate_partial_operands_first, share_operands
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.traverse import with_fresh_uids
from quorate.source import Span


def empty_map(ex: Expressions, type_: t.Map, span: Span) -> ir.Expr:
    """`[]`"""
    return ir.MapOf(_key_binder(type_, span), _absent_value(ex, type_, span), type=type_, span=span)


def key_set(ex: Expressions, whole: ir.Expr, span: Span) -> ir.Expr:
    """`keys(m)`"""
    key = _key_binder(_require_map_type(ex, whole), span)
    return ir.SetOf((key,), _has_key_formula(ex, whole, key), binder_use(key, span), type=t.Set(key.type), span=span)


def merge_maps(ex: Expressions, first: ir.Expr, second: ir.Expr, span: Span) -> ir.Expr:
    """`merge(m, n)`. It is undefined if `n` is, also if `m` has every key."""
    type_ = _require_map_type(ex, first)
    key = _key_binder(type_, span)

    def both(a: ir.Expr, b: ir.Expr) -> ir.Expr:
        own = _entry_at(with_fresh_uids(a), key)
        value = ir.If(_has_key_formula(ex, a, key), own, _entry_at(b, key), type=own.type, span=span)
        return evaluate_partial_operands_first(ex, [b], ir.MapOf(key, value, type=type_, span=span))

    return share_operands(first, second, both)


def map_over_set(ex: Expressions, binder: ir.Binder, body: ir.Expr, wanted: t.Type | None, span: Span) -> ir.Expr:
    """`[k in s -> e]`. Without a wanted type, values that have no default become options."""
    assert binder.domain is not None
    if not (isinstance(wanted, t.Map) and types_match(binder.type, wanted.key)):
        if any(isinstance(part, t.Int | t.Message) for part in t.types_in(binder.type)):
            raise NeedsType("[… -> …]", span)
        if not has_default(body.type, ex.symbols.orders.values()):
            body = ir.Lift(body, type=t.Option(body.type), span=body.span)
        wanted = t.Map(binder.type, body.type)
    if not types_match(body.type, wanted.value):
        ex.fail_type_mismatch(body, t.show(read_type(wanted.value)))
    key = replace(binder, type=wanted.key, domain=None, sparse=True)
    inside = build.compare(binder_use(key, key.span), "in", binder.domain)
    value = ir.If(inside, body, _absent_value(ex, wanted, span), type=body.type, span=span)
    found = ir.MapOf(key, value, type=wanted, span=span)
    if not ex.symbols.has_range(wanted.key):
        return found
    lookup = _entry_at(empty_map(ex, wanted, span), binder)  # undefined for an element that is not a key
    return evaluate_partial_operands_first(
        ex, [build.quantified("forall", [binder], build.evaluate_then_true(lookup))], found
    )


def _require_map_type(ex: Expressions, whole: ir.Expr) -> t.Map:
    if not isinstance(whole.type, t.Map):
        is_sequence = isinstance(whole.type, t.Seq)
        ex.fail_type_mismatch(whole, "Map", "the positions of a sequence are `1..length(…)`" if is_sequence else None)
    return whole.type


def _key_binder(type_: t.Map, span: Span) -> ir.Binder:
    return ir.Binder("key", type_.key, None, span, sparse=True)


def _entry_at(whole: ir.Expr, key: ir.Binder) -> ir.Expr:
    assert isinstance(whole.type, t.Map)
    return ir.At(whole, binder_use(key, key.span), type=read_type(whole.type.value), span=whole.span)


def _has_key_formula(ex: Expressions, whole: ir.Expr, key: ir.Binder) -> ir.Expr:
    return build.compare(_entry_at(whole, key), "!=", _absent_value(ex, _require_map_type(ex, whole), key.span))


def _absent_value(ex: Expressions, type_: t.Map, span: Span) -> ir.Expr:
    """The value at the keys that a map does not have."""
    if not has_default(type_.value, ex.symbols.orders.values()):
        message = f"a `{t.show(type_)}` has all its keys, because `{t.show(type_.value)}` has no default value"
        hint = f"declare the map as `{t.show(t.Map(type_.key, t.Option(type_.value)))}`"
        ex.report.error("Q0315", message, span, hint)
    return empty_map(ex, type_.value, span) if isinstance(type_.value, t.Map) else default_value(type_.value, span)
