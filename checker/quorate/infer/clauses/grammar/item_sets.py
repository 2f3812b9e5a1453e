"""The stored sets over which a variable of a clause can range: `m in sent Vote`, or `o in inbox[p]` for each `p`."""

from collections.abc import Iterator

from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.infer.clauses.tables import TableLayout, is_scalar
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class ItemSet:
    """A set, or one for each choice of the `keys`. A variable for an item then also stands for these keys."""

    expr: ir.Expr
    layout: TableLayout
    keys: tuple[ir.Binder, ...] = ()

    def key_of(self, item: ir.Expr, position: int) -> ir.Expr:
        """Return a placeholder for a key of the set that has this item. No finished formula has one."""
        return ir.FieldOf(item, f"key {position}", type=ty.erase_ranges(self.keys[position].type), span=item.span)


def find_record_sets(
    make: ExpressionMaker, expr: ir.Expr, layout: TableLayout, keys: tuple[ir.Binder, ...] = ()
) -> Iterator[tuple[ty.Record, ItemSet]]:
    """Yield the sets of records in a value, also those in the entries of maps and in the fields of records."""
    match layout.type:
        case ty.Set(ty.Record() as record):
            yield record, ItemSet(expr, layout, keys)
        case ty.Map(key_type, value_type) if is_scalar(key_type):
            key = make.binder(key_type)
            entry = ir.At(expr, make.reference(key), type=ty.erase_ranges(value_type), span=make.span)
            yield from find_record_sets(make, entry, layout.parts[0], (*keys, key))
        case ty.Record() as record if not ty.union_decl(make.spec, record):
            for (name, type_), part in zip(ty.fields(make.spec, record), layout.parts, strict=True):
                field = ir.FieldOf(expr, name, type=ty.erase_ranges(type_), span=make.span)
                yield from find_record_sets(make, field, part, keys)
