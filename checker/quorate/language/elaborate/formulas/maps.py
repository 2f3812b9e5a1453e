"""Elaboration of maps with some of their keys: `[]`, `[k in s -> e]`, `keys`, `merge` and `updated`.

A map is total, and has the default value at all other keys. So each of these is a comprehension over the whole key
type. `language.passes.sparse_maps` recognises them.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default, has_default
from quorate.language.elaborate.context import NeedsType
from quorate.language.elaborate.formulas.binders import local
from quorate.language.elaborate.formulas.coercions import fits, value_of
from quorate.language.elaborate.formulas.copies import after, shared
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.traverse import freshened
from quorate.source import Span


def empty(ex: Expressions, type_: t.Map, span: Span) -> ir.Expr:
    """`[]`"""
    return ir.MapOf(_key(type_, span), _absent(ex, type_, span), type=type_, span=span)


def keys(ex: Expressions, whole: ir.Expr, span: Span) -> ir.Expr:
    """`keys(m)`"""
    key = _key(_type_of(ex, whole), span)
    return ir.SetOf((key,), _has(ex, whole, key), local(key, span), type=t.Set(key.type), span=span)


def merged(ex: Expressions, first: ir.Expr, second: ir.Expr, span: Span) -> ir.Expr:
    """`merge(m, n)`. It is undefined if `n` is, also if `m` has every key."""
    type_ = _type_of(ex, first)
    key = _key(type_, span)

    def both(a: ir.Expr, b: ir.Expr) -> ir.Expr:
        own = _at(freshened(a), key)
        value = ir.If(_has(ex, a, key), own, _at(b, key), type=own.type, span=span)
        return after(ex, [b], ir.MapOf(key, value, type=type_, span=span))

    return shared(first, second, both)


def over_set(ex: Expressions, binder: ir.Binder, body: ir.Expr, wanted: t.Type | None, span: Span) -> ir.Expr:
    """`[k in s -> e]`. Without a wanted type, values that have no default become options."""
    assert binder.domain is not None
    if not (isinstance(wanted, t.Map) and fits(binder.type, wanted.key)):
        if any(isinstance(part, t.Int | t.Message) for part in t.types_in(binder.type)):
            raise NeedsType("[… -> …]", span)
        if not has_default(body.type, ex.symbols.orders.values()):
            body = ir.Lift(body, type=t.Option(body.type), span=body.span)
        wanted = t.Map(binder.type, body.type)
    if not fits(body.type, wanted.value):
        ex.mismatch(body, t.show(value_of(wanted.value)))
    key = replace(binder, type=wanted.key, domain=None, sparse=True)
    inside = build.compare(local(key, key.span), "in", binder.domain)
    value = ir.If(inside, body, _absent(ex, wanted, span), type=body.type, span=span)
    found = ir.MapOf(key, value, type=wanted, span=span)
    if not ex.symbols.has_integers(wanted.key):
        return found
    lookup = _at(empty(ex, wanted, span), binder)  # undefined for an element that is not a key
    return after(ex, [build.quantified("forall", [binder], build.evaluated(lookup))], found)


def _type_of(ex: Expressions, whole: ir.Expr) -> t.Map:
    if not isinstance(whole.type, t.Map):
        is_sequence = isinstance(whole.type, t.Seq)
        ex.mismatch(whole, "Map", "the positions of a sequence are `1..length(…)`" if is_sequence else None)
    return whole.type


def _key(type_: t.Map, span: Span) -> ir.Binder:
    return ir.Binder("key", type_.key, None, span, sparse=True)


def _at(whole: ir.Expr, key: ir.Binder) -> ir.Expr:
    assert isinstance(whole.type, t.Map)
    return ir.At(whole, local(key, key.span), type=value_of(whole.type.value), span=whole.span)


def _has(ex: Expressions, whole: ir.Expr, key: ir.Binder) -> ir.Expr:
    return build.compare(_at(whole, key), "!=", _absent(ex, _type_of(ex, whole), key.span))


def _absent(ex: Expressions, type_: t.Map, span: Span) -> ir.Expr:
    """The value at the keys that a map does not have."""
    if not has_default(type_.value, ex.symbols.orders.values()):
        message = f"a `{t.show(type_)}` has all its keys, because `{t.show(type_.value)}` has no default value"
        hint = f"declare the map as `{t.show(t.Map(type_.key, t.Option(type_.value)))}`"
        ex.report.error("Q0315", message, span, hint)
    return empty(ex, type_.value, span) if isinstance(type_.value, t.Map) else default(type_.value, span)
