"""The operations of maps, on sets of entries. Each keeps the set canonical: equal maps are equal sets."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default_value
from quorate.language.ir import build
from quorate.source import Span


class SparseMapOperations:
    """Lookups and updates are calls of generated `definitions`, so that each operand is evaluated once.

    `within` gives the conditions that a value is in the ranges of a type.
    """

    def __init__(self, within: Callable[[ir.Expr, t.Type], tuple[ir.Expr, ...]]) -> None:
        self._within = within
        self.definitions: dict[tuple[str, t.Entry], ir.DefinitionDecl] = {}

    def key_set(self, whole: ir.Expr, span: Span) -> ir.Expr:
        each = self._entry_binder(whole)
        return ir.SetOf((each,), None, _entry_field(each, "key"), type=t.Set(_entry_type(whole).key), span=span)

    def sum_of_values(self, bag: ir.Expr, initial: ir.Expr, span: Span) -> ir.Expr:
        """The sum of all values, without a lookup for each."""
        each, so_far = self._entry_binder(bag), ir.Binder("sum", t.Int(), None, span)
        more = ir.Binary("+", build.use(so_far), _entry_field(each, "value"), type=t.Int(), span=span)
        return ir.Fold("sum", (each, so_far), initial, None, more, type=t.Int(), span=span)

    def has_key_expression(self, whole: ir.Expr, key: ir.Expr, span: Span) -> ir.Expr:
        return self._call_generated_definition(
            "has", self._has_key_body, _entry_type(whole), span, entries=whole, key=key
        )

    def lookup_expression(self, whole: ir.Expr, key: ir.Expr, span: Span) -> ir.Expr:
        entry = _entry_type(whole)
        found = self._call_generated_definition("at", self._lookup_body, entry, span, entries=whole, key=key)
        return ir.FieldOf(build.unwrap(found), "value", type=entry.value, span=span) if entry.complete else found

    def update_expression(self, whole: ir.Expr, key: ir.Expr, value: ir.Expr, span: Span) -> ir.Expr:
        return self._call_generated_definition(
            "with", self._update_body, _entry_type(whole), span, entries=whole, key=key, value=value
        )

    def map_of(self, type_: t.Set, key: ir.Binder, value: ir.Expr, span: Span) -> ir.Expr:
        """The map with these values at the choices for `key`."""
        own = ir.Local(key.name, key.uid, type=t.erase_ranges(key.type), span=span)
        entry = ir.Construct((own, value), type=t.erase_ranges(type_.item), span=span)
        entries = ir.SetOf((key,), None, entry, type=type_, span=span)
        if _entry_type(entries).complete:
            return entries
        each = self._entry_binder(entries)
        return build.set_where(each, self._not_default_formula(_entry_field(each, "value")))

    def range_checked_key(self, key: ir.Expr, type_: t.Type, span: Span) -> ir.Expr:
        """The key, which is undefined at `span` if it is outside of the type.

        `lookup_expression` and `update_expression` need such a key.
        """
        found = self.key_option_if_in_range(key, type_, span)
        return key if found is None else ir.FieldOf(build.unwrap(found), "key", type=t.erase_ranges(type_), span=span)

    def key_option_if_in_range(self, key: ir.Expr, type_: t.Type, span: Span) -> ir.Expr | None:
        """An option that is `none` if the key is outside of the type. None if the type has no ranges."""
        entry = t.Entry(key=type_, value=t.Bool(), complete=True)  # a wrapper, because options are not nested
        if ("key", entry) not in self.definitions and not self._within(key, type_):
            return None
        return self._call_generated_definition("key", partial(self._key_check_body, entry), entry, span, key=key)

    def _key_check_body(self, entry: t.Entry, key: ir.Expr) -> ir.Expr:
        option, span = t.Option(entry), key.span
        some = ir.Lift(ir.Construct((key, build.boolean(True, span)), type=entry, span=span), type=option, span=span)
        fits = build.all_of(self._within(key, entry.key))
        return ir.If(fits, some, ir.NoneValue(type=option, span=span), type=option, span=span)

    def _call_generated_definition(
        self, name: ir.MapOperation, body: Callable[..., ir.Expr], entry: t.Entry, span: Span, **given: ir.Expr
    ) -> ir.Expr:
        if (name, entry) not in self.definitions:
            types: dict[str, t.Type] = {"entries": t.Set(entry), "key": t.erase_ranges(entry.key), "value": entry.value}
            parameters = tuple(ir.Binder(each, types[each], None, span) for each in given)
            value = body(*map(build.use, parameters))
            unique = f"map {name} {len(self.definitions) + 1}"
            self.definitions[name, entry] = ir.DefinitionDecl(unique, span, parameters, value.type, value, name)
        definition = self.definitions[name, entry]
        return ir.Call(definition.name, tuple(given.values()), type=definition.type, span=span)

    def _has_key_body(self, whole: ir.Expr, key: ir.Expr) -> ir.Expr:
        each = self._entry_binder(whole)
        return build.quantified("exists", [each], build.compare(_entry_field(each, "key"), "==", key))

    def _lookup_body(self, whole: ir.Expr, key: ir.Expr) -> ir.Expr:
        """The value, or for a complete map the entry as an option. At most one entry matches, in any order."""
        each, entry, span = self._entry_binder(whole), _entry_type(whole), whole.span
        value = (
            ir.Lift(build.use(each), type=t.Option(entry), span=span) if entry.complete else _entry_field(each, "value")
        )
        found = ir.Binder("found", value.type, None, span)
        absent, matches = default_value(value.type, span), build.compare(_entry_field(each, "key"), "==", key)
        return ir.Fold("fold", (each, found), absent, matches, value, type=value.type, span=span)

    def _update_body(self, whole: ir.Expr, key: ir.Expr, value: ir.Expr) -> ir.Expr:
        each, entry, span = self._entry_binder(whole), _entry_type(whole), whole.span
        others = build.set_where(each, build.compare(_entry_field(each, "key"), "!=", key))
        new = build.set_of(t.Set(entry), [ir.Construct((key, value), type=entry, span=span)], span)
        if not entry.complete:
            new = ir.If(
                self._not_default_formula(value), new, build.set_of(t.Set(entry), (), span), type=new.type, span=span
            )
        return build.set_operation("union", others, new)

    def _not_default_formula(self, value: ir.Expr) -> ir.Expr:
        return build.compare(value, "!=", default_value(value.type, value.span))

    def _entry_binder(self, whole: ir.Expr) -> ir.Binder:
        return ir.Binder("entry", _entry_type(whole), whole, whole.span)


def _entry_type(whole: ir.Expr) -> t.Entry:
    assert isinstance(whole.type, t.Set) and isinstance(whole.type.item, t.Entry)
    return replace(whole.type.item, value=t.erase_ranges(whole.type.item.value))


def _entry_field(entry: ir.Binder, name: str) -> ir.Expr:
    assert isinstance(entry.type, t.Entry)
    return ir.FieldOf(build.use(entry), name, type=t.erase_ranges(dict(entry.type.fields)[name]), span=entry.span)
