"""The values of a written spec as values of TLA+."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Mapping
from functools import cache, partial
from typing import Any

from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains
from quorate.language import types
from quorate.tla.translate import sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.types import (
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
    find,
)
from quorate.tla.values import Function, ModelValue, Value, entries, function
from quorate.tla.write.spec import Written
from quorate.verdict import MapValue, RecordValue, SeqValue, SetValue, ShownValue

_DEFAULTS: Mapping[type, ShownValue] = {
    Boolean: False, Integer: 0, SetOf: SetValue(()), Seq: SeqValue(()), Map: MapValue((), sparse=True),
}  # fmt: skip
"""The values that a sparse map leaves out."""
_LARGEST_TABLE = 10_000


class Decoder:
    def __init__(self, written: Written, translation: Translation) -> None:
        self._ty, self._products, self._settings = translation.ty, written.types.products, written.settings
        sorts = translation.parameters.sorts.items()
        self._sorts: Mapping[str, Any] = {name: self._settings.get(sort, sort.value) for name, sort in sorts}
        self._names: Mapping[str, Value] = {**written.types.atoms, **written.elements}
        self._tables: dict[tuple[Type, types.Type], dict[Value, object]] = {}

    def value(self, shown: ShownValue, type_: Type) -> Value:
        """Without a type, the sentinel that `none` stands for is not known, and the word stays."""
        ty = self._ty
        match shown:
            case None:
                return sentinel.atom if (sentinel := ty.sentinel(type_)) else ModelValue("none")
            case str():
                return self._names[shown]
            case int():
                return shown
            case SetValue(items):
                item = member.item if (member := find(type_, SetOf)) else EMPTY
                return frozenset(self.value(each, item) for each in items)
            case RecordValue(name, fields):
                product: Any = self._products[name]
                if isinstance(product, Record):
                    pairs = zip(product.fields, fields, strict=True)
                    return Function({key: self.value(each, ty.field(product, key)) for key, (_, each) in pairs})
                return tuple(map(self.value, (each for _, each in fields), product.items))
        member = find(type_, Indexed)
        keys, values = (ty.keys(member), ty.values(member)) if member else (EMPTY, EMPTY)
        if isinstance(shown, SeqValue):
            return tuple(self.value(each, values) for each in shown.items)
        assert isinstance(shown, MapValue)
        present = (pair for pair in shown.entries if pair[1] is not None or ty.sentinel(values))
        table = {self.value(key, keys): self.value(each, values) for key, each in present}
        if shown.sparse and isinstance(member, Map) and ty.is_total(member):
            default = None if ty.sentinel(values) else _DEFAULTS[type(values[0])]
            table = dict.fromkeys(self._keys(member), self.value(default, values)) | table
        return function(table)

    def of(self, written: types.Type, type_: Type, domains: Domains) -> Callable[[Any], Value]:
        """Like `value`, for the interpreter's values of a `written` type. States share parts, so each is remembered."""
        match written, type_:
            case types.Set(item), (SetOf(own),) if not isinstance(item, types.Entry):
                inner = self.of(item, own, domains)
                return cache(lambda items: frozenset(map(inner, items)))
            case types.Seq(_, item), (Seq(own),):
                inner = self.of(item, own, domains)
                return cache(lambda items: tuple(map(inner, items)))
            case types.Map(key, item), (Map() as member,):
                at, inner = self.of(key, member.key, domains), self.of(item, member.value, domains)
                keys, has_none = domains.values(key, domains.spec.span), self._ty.sentinel(member.value)

                def table(items: Iterable[object]) -> Value:
                    pairs = zip(keys, items, strict=True)
                    return function({at(k): inner(each) for k, each in pairs if has_none or each is not None})

                return cache(table)
        return cache(lambda value: self.value(to_value(domains, written, value), type_))

    def encoded(self, value: Any, type_: Type, written: types.Type, domains: Domains) -> object:
        """The value of the `written` type that stands for one of the module. Raises LookupError if it finds none."""
        ty, inner = self._ty, partial(self.encoded, domains=domains)
        match written, type_, value:
            case types.Range() | types.Int(), _, int() if domains.contains_value(written, value):
                return value
            case types.Set(item), (SetOf(own),), frozenset():
                return frozenset(inner(each, own, item) for each in value)
            case types.Seq(_, item), (Seq(own),), tuple() if len(value) <= domains.max_length(written):
                return tuple(inner(each, own, item) for each in value)
            case types.Map(key, item), (Map() as member,), tuple() | Function():
                keys = self._table(member.key, key, domains)
                return tuple(inner(entries(value)[each], member.value, item) for each in keys)
            case types.Record(), (Record() | Tuple() as member,), tuple() | Function():
                parts: dict[Value, Type] = dict(enumerate(components(member), 1))
                parts |= {name: ty.field(member, name) for name in member.fields} if isinstance(member, Record) else {}
                pairs = zip(parts, domains.fields(written), strict=True)
                return tuple(inner(entries(value)[at], parts[at], field) for at, (_, field) in pairs)
        return self._table(type_, written, domains)[value]

    def _table(self, type_: Type, written: types.Type, domains: Domains) -> dict[Value, object]:
        if (type_, written) not in self._tables and domains.size(written) <= _LARGEST_TABLE:
            values = domains.values(written, domains.spec.span)
            self._tables[type_, written] = {self.value(to_value(domains, written, v), type_): v for v in values}
        return self._tables[type_, written]

    def _keys(self, total: Map) -> Iterable[Value]:
        assert total.domain is not None
        if isinstance(total.domain, Interval):
            return sets.numbers(total.domain, self._settings)
        if isinstance(total.domain, Product):
            return itertools.product(*(self._sorts[name] for name in total.domain.sorts))
        return total.domain.values.union(*(self._sorts[name] for name in total.domain.sorts))
