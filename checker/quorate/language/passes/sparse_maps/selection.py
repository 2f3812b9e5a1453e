"""Chooses the maps of a spec that are stored as sets of entries. The choice is the same for all instances."""

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.analyses.type_sizes import estimated_size
from quorate.language.ir import build
from quorate.language.passes.sparse_maps.rewriting import SparseMapRewriter
from quorate.language.traverse import computed_binders, rewrite_bottom_up, walk_parts, with_fresh_uids
from quorate.source import Diagnostic, Span, SpecError


def with_sparse_maps(spec: ir.Spec) -> ir.Spec:
    """The spec with sets of entries for its maps with large keys.

    Most sets of entries are not maps. So a type stays as it is if all its values are tried somewhere.
    """
    stored = _sparse_candidate_types(spec)
    while stored:
        rewriting = SparseMapRewriter(spec, stored)
        new = rewriting.rewrite(spec)
        new = replace(new, definitions=(*rewriting.operations.definitions.values(), *new.definitions))
        types = {each.type for each in _enumerated_declarations(new)}
        listed = {t.erase_ranges(_with_total_map_types(part)) for type_ in types for part in t.types_in(type_, new)}
        if listed.isdisjoint(stored):
            return new
        stored = {type_: complete for type_, complete in stored.items() if type_ not in listed}
    return spec


def why_not_sparse(spec: ir.Spec, key: t.Type) -> tuple[str, Span] | None:
    """The reason why a map with these large keys has stayed total, and its place."""
    for each in _enumerated_declarations(spec):
        for part in t.types_in(each.type, spec):
            if isinstance(part, t.Map) and part.key == key and t.erase_ranges(part) in _sparse_candidate_types(spec):
                cause = "is a constant" if isinstance(each, ir.ConstantDecl) else "takes every value of its type"
                return f"`{t.show(part)}` is not sparse, because `{each.name}` {cause}", each.span
    return None


def has_sparse_maps(spec: ir.Spec) -> bool:
    return t.Entry in map(type, walk_parts(spec))


def rewrite_expression(spec: ir.Spec, expr: ir.Expr) -> ir.Expr:
    """An expression that is not part of the spec, for the maps as the spec stores them. Raises SpecError."""
    entries = {part.item for part in walk_parts(spec) if isinstance(part, t.Set) and isinstance(part.item, t.Entry)}
    if not entries:
        return expr
    rewriting = SparseMapRewriter(
        spec, {t.erase_ranges(_with_total_map_types(t.Set(each))): each.complete for each in entries}
    )
    expr = rewriting.rewrite(with_fresh_uids(expr))
    for each in _enumerated_declarations(expr):
        if any(isinstance(part, t.Entry) for part in t.types_in(each.type, spec)):
            message = f"`{each.name}` cannot take every value of `{t.show(each.type)}`, because its maps are sparse"
            raise SpecError([Diagnostic("Q0508", message, each.span, "move the formula into a `define` of the spec")])
    own = Analysis(replace(spec, definitions=tuple(rewriting.operations.definitions.values())))

    def unfolded(part: ir.Expr) -> ir.Expr:
        if not isinstance(part, ir.Call) or part.name not in own.definitions:
            return part
        strict = [each for each in part.arguments if not isinstance(each, ir.Local | ir.Read)]
        return build.evaluate_after(strict, own.unfold_call(part))

    return with_fresh_uids(rewrite_bottom_up(expr, unfolded))


def _sparse_candidate_types(spec: ir.Spec) -> dict[t.Type, bool]:
    """The erased types of the maps with large keys, each with whether it needs an entry for every key.

    Plain records count as large if the spec has a map with only some of them as keys. So do very many
    records or numbers.
    """

    def has_many_keys(type_: t.Map) -> bool:
        return isinstance(type_.key, t.Record | t.Range | t.Option) and estimated_size(type_.key, spec) > _MANY_KEYS

    maps = {part for part in walk_parts(spec) if type(part) is t.Map}
    maps = {each for each in maps if isinstance(each.key, _COMPOUND) or has_many_keys(each)}
    if not maps:
        return {}
    partial = {part.type for part in walk_parts(spec) if isinstance(part, ir.Binder) and part.sparse}
    without_default = {t.erase_ranges(each) for each in maps if not has_default(each.value, spec.orders)}

    def is_complete(type_: t.Type) -> bool:
        return type_ in without_default or (isinstance(type_, t.Map) and is_complete(type_.value))

    def is_large(type_: t.Map) -> bool:
        has_record = any(isinstance(part, t.Record) for part in t.types_in(type_.key))
        if not t.is_flat(type_.key, spec):
            return True
        is_partial = (has_record and type_.key in partial) or has_many_keys(type_)
        return is_partial and not is_complete(t.erase_ranges(type_))

    large = (each for each in maps if is_large(each) and not _has_possibly_empty_value_range(each.key, spec))
    return {t.erase_ranges(each): is_complete(t.erase_ranges(each)) for each in large}


def _has_possibly_empty_value_range(key: t.Type, spec: ir.Spec) -> bool:
    """Whether a map within a key has values of a range that can be empty. A set of entries would not show this."""
    values = (part.value for part in t.types_in(key, spec) if isinstance(part, t.Map))
    return any(nonempty_type_conditions(each, spec, spec.span) for each in values)


_MANY_KEYS = 1_000_000  # more cannot be enumerated; fewer would change the form of these maps in traces
_COMPOUND = (t.Record, t.Option, t.Set, t.Seq, t.Map)


def _enumerated_declarations(whole: ir.Spec | ir.Expr) -> Iterator[ir.Binder | ir.ConstantDecl | ir.VariableDecl]:
    """The constants, and the variables and bound names that take every value."""
    given: set[int] = set()
    for part in walk_parts(whole):
        given.update(binder.uid for binder in computed_binders(part))
        match part:
            case ir.Binder(domain=None) if part.uid not in given:
                yield part
            case ir.ConstantDecl() | ir.VariableDecl(initial=None):
                yield part


def _with_total_map_types(type_: t.Type) -> t.Type:
    match type_:
        case t.Set(t.Entry(key=key, value=value)) | t.Map(key, value):
            return t.Map(_with_total_map_types(key), _with_total_map_types(value))
        case t.Option(item) | t.Set(item) | t.Seq(_, item):
            return replace(type_, item=_with_total_map_types(item))
        case t.Bool() | t.Int() | t.Range() | t.Sort() | t.Order() | t.Quorum() | t.Enum():
            return type_
        case t.Record() | t.Message() | t.Bag() | t.Queue():
            return type_
        case _:
            assert_never(type_)
