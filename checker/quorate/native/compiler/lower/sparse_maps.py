"""Shorter code for operations of sparse maps than their definitions give (`language.passes.sparse_maps`).

The shape of a key shows which of its integers can be out of range, so only these are tested.
"""

from __future__ import annotations

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.values import Lowered, after, fits, named, truth


def shortcut(lower: Lowering, expr: ir.Expr) -> Lowered | None:
    """The value of the expression, or None if it needs the general translation."""
    match expr:
        case ir.FieldOf(ir.Unwrap(ir.Call(name, (key,)), type=ty.Entry() as entry), "key") if _is(lower, name, "key"):
            value, shape = lower.value(key), lower.encoding.shapes.of(entry.key)
            return value if value.shape == shape else lower.fitted(value, shape)
        case ir.Binary("!=", ir.Call(name, (key,), type=ty.Option(ty.Entry() as entry)), ir.NoneValue()) if _is(
            lower, name, "key"
        ):
            let, value = named(lower.value(key), "key")
            return after(let, truth(fits(value, lower.encoding.shapes.of(entry.key))))
        case ir.Call(name, (ir.Node(type=ty.Set(ty.Entry(complete=False))) as whole, key)) if _is(lower, name, "at"):
            return _current_value(lower, whole, key)
        case _:
            return None


def _is(lower: Lowering, definition: str, operation: ir.MapOperation) -> bool:
    return lower.encoding.analysis.definitions[definition].operation == operation


def note_entry(lower: Lowering, whole: ir.Expr, key: Lowered, entry: Lowered) -> None:
    """Remember the entry in a loop over the keys of a map, so that a lookup of this key needs no search."""
    if isinstance(key.term, c.Name):
        lower.kept[_lookup(lower, whole, key)] = entry.field("value")


def _current_value(lower: Lowering, whole: ir.Expr, key: ir.Expr) -> Lowered | None:
    """The value of a key that a loop has taken from the same map."""
    match key:
        case ir.Local() | ir.FieldOf(ir.Unwrap(ir.Call(_, (ir.Local(),)))):
            return lower.kept.get(_lookup(lower, whole, lower.value(key)))
        case _:
            return None


def _lookup(lower: Lowering, whole: ir.Expr, key: Lowered) -> object:
    return key.term, whole, tuple(lower.names[uid] for uid in sorted(free_uids(whole))), lower.state, lower.old
