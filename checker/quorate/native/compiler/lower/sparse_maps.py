"""Shorter code for operations of sparse maps than their definitions give (`language.passes.sparse_maps`).

The shape of a key shows which of its integers can be out of range, so only these are tested.
"""

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import LoweredValue, bind_name, fits, truth, with_statements


def try_shortcut(lower: LoweringContext, expr: ir.Expr) -> LoweredValue | None:
    """The value of the expression, or None if it needs the general translation."""
    match expr:
        case ir.FieldOf(ir.Unwrap(ir.Call(name, (key,)), type=ty.Entry() as entry), "key") if _is_map_operation(
            lower, name, "key"
        ):
            value, shape = lower.value(key), lower.encoding.shapes.shape_of(entry.key)
            return value if value.shape == shape else lower.fit_to_shape(value, shape)
        case ir.Binary("!=", ir.Call(name, (key,), type=ty.Option(ty.Entry() as entry)), ir.NoneValue()) if (
            _is_map_operation(lower, name, "key")
        ):
            let, value = bind_name(lower.value(key), "key")
            return with_statements(let, truth(fits(value, lower.encoding.shapes.shape_of(entry.key))))
        case ir.Call(name, (ir.Node(type=ty.Set(ty.Entry(complete=False))) as whole, key)) if _is_map_operation(
            lower, name, "at"
        ):
            return _current_value(lower, whole, key)
        case _:
            return None


def _is_map_operation(lower: LoweringContext, definition: str, operation: ir.MapOperation) -> bool:
    return lower.encoding.analysis.definitions[definition].operation == operation


def remember_entry(lower: LoweringContext, whole: ir.Expr, key: LoweredValue, entry: LoweredValue) -> None:
    """Remember the entry in a loop over the keys of a map, so that a lookup of this key needs no search."""
    if isinstance(key.term, c.Name):
        lower.cache[_lookup_cache_key(lower, whole, key)] = entry.field("value")


def _current_value(lower: LoweringContext, whole: ir.Expr, key: ir.Expr) -> LoweredValue | None:
    """The value of a key that a loop has taken from the same map."""
    match key:
        case ir.Local() | ir.FieldOf(ir.Unwrap(ir.Call(_, (ir.Local(),)))):
            return lower.cache.get(_lookup_cache_key(lower, whole, lower.value(key)))
        case _:
            return None


def _lookup_cache_key(lower: LoweringContext, whole: ir.Expr, key: LoweredValue) -> object:
    return key.term, whole, tuple(lower.names[uid] for uid in sorted(free_uids(whole))), lower.state, lower.old
