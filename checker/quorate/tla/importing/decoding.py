"""Converts values between a translated spec and the TLA+ module from which it comes."""

import itertools
from collections.abc import Callable, Iterable, Mapping
from functools import cache, partial
from typing import Any

from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains
from quorate.language import types
from quorate.tla.translate.operations import sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.types import (
    EMPTY,
    Boolean,
    Indexed,
    Integer,
    Interval,
    Map,
    Product,
    Record,
    Seq,
    SetOf,
    Tuple,
    Type,
    components,
    find_member,
)
from quorate.tla.values.forms import Function, ModelValue, Value, entries, make_function
from quorate.tla.write.ranges import without_sentinel
from quorate.tla.write.spec import WrittenSpec
from quorate.verdict import MapValue, RecordValue, SeqValue, SetValue, ShownValue

_DEFAULTS: Mapping[type, ShownValue] = {
    Boolean: False, Integer: 0, SetOf: SetValue(()), Seq: SeqValue(()), Map: MapValue((), sparse=True),
}  # fmt: skip
"""The values that a sparse map leaves out."""
_MAX_TABLE_SIZE = 10_000


class Decoder:
    """Converts between the values of a written spec and those of its module."""

    def __init__(self, written: WrittenSpec, translation: Translation) -> None:
        self._ty = translation.ty
        self._products = written.types.products
        self._settings = written.settings
        sorts = translation.parameters.sorts.items()
        self._sorts: Mapping[str, Any] = {name: self._settings.get(sort, sort.value) for name, sort in sorts}
        self._names: Mapping[str, Value] = {**written.types.atoms, **written.elements}
        self._tables: dict[tuple[Type, types.Type], dict[Value, object]] = {}

    def value(self, shown: ShownValue, type_: Type) -> Value:
        """Return the TLA+ value for a value that a report of the spec shows.

        The spec's `none` stands for a special value of the module, such as `Nil`: the sentinel of `type_`. If the type
        has no sentinel or is not known, the result is the model value `none`.
        """
        ty = self._ty
        match shown:
            case None:
                return sentinel.atom if (sentinel := ty.sentinel(type_)) else ModelValue("none")
            case str():
                return self._names[shown]
            case int():
                return shown
            case SetValue(items):
                item = member.item if (member := find_member(type_, SetOf)) else EMPTY
                return frozenset(self.value(part, item) for part in items)
            case RecordValue(name, fields):
                product: Any = self._products[name]
                if isinstance(product, Record):
                    pairs = zip(product.fields, fields, strict=True)
                    return Function({key: self.value(part, ty.field_type(product, key)) for key, (_, part) in pairs})
                return tuple(map(self.value, (part for _, part in fields), product.items))
        member = find_member(type_, Indexed)
        keys, values = (ty.key_type(member), ty.value_type(member)) if member else (EMPTY, EMPTY)
        if isinstance(shown, SeqValue):
            return tuple(self.value(part, values) for part in shown.items)
        assert isinstance(shown, MapValue)
        present = (pair for pair in shown.entries if pair[1] is not None or ty.sentinel(values))
        table = {self.value(key, keys): self.value(part, values) for key, part in present}
        if shown.sparse and isinstance(member, Map) and ty.is_total(member):
            default = None if ty.sentinel(values) else _DEFAULTS[type(values[0])]
            table = dict.fromkeys(self._domain_values(member), self.value(default, values)) | table
        return make_function(table)

    def decoder_for(self, written: types.Type, type_: Type, domains: Domains) -> Callable[[Any], Value]:
        """Return a function that decodes the interpreter's values of a `written` type.

        States share parts, so the function caches its results.
        """
        match written, type_:
            case types.Set(item), (SetOf(item_type),) if not isinstance(item, types.Entry):
                decode_item = self.decoder_for(item, item_type, domains)
                return cache(lambda items: frozenset(map(decode_item, items)))
            case types.Seq(_, item), (Seq(item_type),):
                decode_item = self.decoder_for(item, item_type, domains)
                return cache(lambda items: tuple(map(decode_item, items)))
            case types.Map(key, item), (Map() as member,):
                decode_key = self.decoder_for(key, member.key, domains)
                decode_item = self.decoder_for(item, member.value, domains)
                keys = domains.values(key, domains.spec.span)
                has_none = self._ty.sentinel(member.value)

                def table(items: Iterable[object]) -> Value:
                    pairs = zip(keys, items, strict=True)
                    return make_function(
                        {decode_key(k): decode_item(entry) for k, entry in pairs if has_none or entry is not None}
                    )

                return cache(table)
        return cache(lambda value: self.value(to_value(domains, written, value), type_))

    def encode(self, value: Any, type_: Type, written: types.Type, domains: Domains) -> object:
        """Return the value of the `written` type for a value of the module. Raises LookupError if it finds none."""
        ty = self._ty
        encode = partial(self.encode, domains=domains)
        match written, type_, value:
            case types.Range() | types.Int(), _, int() if domains.contains_value(written, value):
                return value
            case types.Set(item), (SetOf(item_type),), frozenset():
                return frozenset(encode(element, item_type, item) for element in value)
            case types.Seq(_, item), (Seq(item_type),), tuple() if len(value) <= domains.max_length(written):
                return tuple(encode(element, item_type, item) for element in value)
            case types.Option(item), _, _:
                is_none = (sentinel := ty.sentinel(type_)) and value == sentinel.atom
                return None if is_none else encode(value, without_sentinel(ty, type_), item)
            case types.Map(key, item), (Map() as member,), tuple() | Function():
                keys, table = self._encoding_table(member.key, key, domains), entries(value)
                is_partial = not ty.is_total(member)
                return tuple(
                    None if is_partial and map_key not in table else encode(table[map_key], member.value, item)
                    for map_key in keys
                )
            case types.Record(), (Record() | Tuple() as member,), tuple() | Function():
                parts: dict[Value, Type] = dict(enumerate(components(member), 1))
                parts |= (
                    {name: ty.field_type(member, name) for name in member.fields} if isinstance(member, Record) else {}
                )
                pairs = zip(parts, domains.fields(written), strict=True)
                return tuple(encode(entries(value)[selector], parts[selector], field) for selector, (_, field) in pairs)
        return self._encoding_table(type_, written, domains)[value]

    def _encoding_table(self, type_: Type, written: types.Type, domains: Domains) -> dict[Value, object]:
        """Return the spec's value for each TLA+ value of a type. Raises KeyError if the type is too large."""
        if (type_, written) not in self._tables and domains.size(written) <= _MAX_TABLE_SIZE:
            values = domains.values(written, domains.spec.span)
            self._tables[type_, written] = {self.value(to_value(domains, written, v), type_): v for v in values}
        return self._tables[type_, written]

    def _domain_values(self, total: Map) -> Iterable[Value]:
        assert total.domain is not None
        if isinstance(total.domain, Interval):
            return sets.interval_values(total.domain, self._settings)
        if isinstance(total.domain, Product):
            return itertools.product(*(self._sorts[name] for name in total.domain.sorts))
        return total.domain.values.union(*(self._sorts[name] for name in total.domain.sorts))
