"""Chooses the maps of a spec that are stored as sets of entries. The choice is the same for all instances."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import inhabited
from quorate.language.analyses.type_sizes import estimated_size
from quorate.language.ir import build
from quorate.language.passes.sparse_maps.rewriting import Rewriting
from quorate.language.traverse import bottom_up, computed_names, everything, freshened
from quorate.source import Diagnostic, Span, SpecError


def with_sparse_maps(spec: ir.Spec) -> ir.Spec:
    """The spec with sets of entries for its maps with large keys.

    Most sets of entries are not maps. So a type stays as it is if all its values are tried somewhere.
    """
    stored = _wanted(spec)
    while stored:
        rewriting = Rewriting(spec, stored)
        new = rewriting.of(spec)
        new = replace(new, definitions=(*rewriting.operations.definitions.values(), *new.definitions))
        types = {each.type for each in _enumerated(new)}
        listed = {t.erased(_as_written(part)) for type_ in types for part in t.types_in(type_, new)}
        if listed.isdisjoint(stored):
            return new
        stored = {type_: complete for type_, complete in stored.items() if type_ not in listed}
    return spec


def why_not_sparse(spec: ir.Spec, key: t.Type) -> tuple[str, Span] | None:
    """The reason why a map with these large keys has stayed total, and its place."""
    for each in _enumerated(spec):
        for part in t.types_in(each.type, spec):
            if isinstance(part, t.Map) and part.key == key and t.erased(part) in _wanted(spec):
                cause = "is a constant" if isinstance(each, ir.ConstantDecl) else "takes every value of its type"
                return f"`{t.show(part)}` is not sparse, because `{each.name}` {cause}", each.span
    return None


def has_sparse_maps(spec: ir.Spec) -> bool:
    return t.Entry in map(type, everything(spec))


def rewrite_expression(spec: ir.Spec, expr: ir.Expr) -> ir.Expr:
    """An expression that is not part of the spec, for the maps as the spec stores them. Raises SpecError."""
    entries = {part.item for part in everything(spec) if isinstance(part, t.Set) and isinstance(part.item, t.Entry)}
    if not entries:
        return expr
    rewriting = Rewriting(spec, {t.erased(_as_written(t.Set(each))): each.complete for each in entries})
    expr = rewriting.of(freshened(expr))
    for each in _enumerated(expr):
        if any(isinstance(part, t.Entry) for part in t.types_in(each.type, spec)):
            message = f"`{each.name}` cannot take every value of `{t.show(each.type)}`, because its maps are sparse"
            raise SpecError([Diagnostic("Q0508", message, each.span, "move the formula into a `define` of the spec")])
    own = Analysis(replace(spec, definitions=tuple(rewriting.operations.definitions.values())))

    def unfolded(part: ir.Expr) -> ir.Expr:
        if not isinstance(part, ir.Call) or part.name not in own.definitions:
            return part
        strict = [each for each in part.arguments if not isinstance(each, ir.Local | ir.Read)]
        return build.after(strict, own.unfolded(part))

    return freshened(bottom_up(expr, unfolded))


def _wanted(spec: ir.Spec) -> dict[t.Type, bool]:
    """The erased types of the maps with large keys, each with whether it needs an entry for every key.

    Plain records count as large if the spec has a map with only some of them as keys. So do very many
    records or numbers.
    """

    def has_many_keys(type_: t.Map) -> bool:
        return isinstance(type_.key, t.Record | t.Range | t.Option) and estimated_size(type_.key, spec) > _MANY_KEYS

    maps = {part for part in everything(spec) if type(part) is t.Map}
    maps = {each for each in maps if isinstance(each.key, _COMPOUND) or has_many_keys(each)}
    if not maps:
        return {}
    partial = {part.type for part in everything(spec) if isinstance(part, ir.Binder) and part.sparse}
    without_default = {t.erased(each) for each in maps if not has_default(each.value, spec.orders)}

    def is_complete(type_: t.Type) -> bool:
        return type_ in without_default or (isinstance(type_, t.Map) and is_complete(type_.value))

    def is_large(type_: t.Map) -> bool:
        has_record = any(isinstance(part, t.Record) for part in t.types_in(type_.key))
        if not t.is_flat(type_.key, spec):
            return True
        is_partial = (has_record and type_.key in partial) or has_many_keys(type_)
        return is_partial and not is_complete(t.erased(type_))

    large = (each for each in maps if is_large(each) and not _may_lack_values(each.key, spec))
    return {t.erased(each): is_complete(t.erased(each)) for each in large}


def _may_lack_values(key: t.Type, spec: ir.Spec) -> bool:
    """Whether a map within a key has values of a range that can be empty. A set of entries would not show this."""
    values = (part.value for part in t.types_in(key, spec) if isinstance(part, t.Map))
    return any(inhabited(each, spec, spec.span) for each in values)


_MANY_KEYS = 1_000_000  # more cannot be enumerated; fewer would change the form of these maps in traces
_COMPOUND = (t.Record, t.Option, t.Set, t.Seq, t.Map)


def _enumerated(whole: ir.Spec | ir.Expr) -> Iterator[ir.Binder | ir.ConstantDecl | ir.VariableDecl]:
    """The constants, and the variables and bound names that take every value."""
    given: set[int] = set()
    for part in everything(whole):
        given.update(binder.uid for binder in computed_names(part))
        match part:
            case ir.Binder(domain=None) if part.uid not in given:
                yield part
            case ir.ConstantDecl() | ir.VariableDecl(initial=None):
                yield part


def _as_written(type_: t.Type) -> t.Type:
    match type_:
        case t.Set(t.Entry(key=key, value=value)) | t.Map(key, value):
            return t.Map(_as_written(key), _as_written(value))
        case t.Option(item) | t.Set(item) | t.Seq(_, item):
            return replace(type_, item=_as_written(item))
        case t.Bool() | t.Int() | t.Range() | t.Sort() | t.Order() | t.Quorum() | t.Enum():
            return type_
        case t.Record() | t.Message() | t.Bag() | t.Queue():
            return type_
        case _:
            assert_never(type_)
