"""Conversion between the explorer's values and those of reports, which have element names instead of positions."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import assert_never

from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.language import types as ty
from quorate.language.element_names import element_prefixes, ordered_node_prefixes
from quorate.language.ir import Spec, UnionDecl
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue, show
from quorate.verdict.values import OrderedNode


class Opaque:
    """A value that is not known, such as an entry from before the start of a trace. Reports show it as `?`."""


def element_name(spec: Spec, of: ty.Type, position: int) -> str:
    """The name of an element of a sort or order."""
    if isinstance(of, ty.Sort) and position == 0 and of.name in spec.fixed_sizes:
        return of.name
    return (
        f"{element_prefixes(s.name for s in spec.sorts)[of.name]}{position}"
        if isinstance(of, ty.Sort)
        else str(position)
    )


def node_prefixes(spec: Spec) -> Mapping[str, str]:
    """The prefix of each order with a role. Its elements are shown as `n0`, and those of other orders as numbers."""
    orders = tuple(role.name for role in spec.roles if isinstance(role.type, ty.Order))
    return ordered_node_prefixes(tuple(s.name for s in spec.sorts), orders) if orders else {}


def with_numbered_nodes(domains: Domains) -> Domains:
    """The domains that show ordered nodes as numbers, as instances and logs write them."""
    numbers = {name: range(domains.sizes[name]) for name in node_prefixes(domains.spec)}
    return replace(domains, names={**numbers, **domains.names}) if numbers else domains


def to_value(domains: Domains, type_: ty.Type, value: Value) -> ShownValue:
    """The value in the form that reports use."""
    if isinstance(value, Opaque):
        return "?"
    match type_:
        case ty.Order(name) if name in domains.names:
            label: ShownValue = domains.names[name][value]
            return label
        case ty.Order(name) if prefix := node_prefixes(domains.spec).get(name):
            return OrderedNode(value, prefix)
        case ty.Bool() | ty.Int() | ty.Range() | ty.Order():
            shown: ShownValue = value
            return shown
        case ty.Sort(name):
            return domains.names[name][value] if name in domains.names else element_name(domains.spec, type_, value)
        case ty.Enum(name):
            return domains.enumerators(name)[value]
        case ty.Quorum(name):
            of = next(q.of for q in domains.spec.quorums if q.name == name)
            return SetValue(tuple(to_value(domains, of, x) for x in domains.members(name)[value]))
        case ty.Record() if union := ty.union_decl(domains.spec, type_):
            name, own = domains.union_case(union, value)
            if union.untagged:
                return to_value(domains, *own[0][1:])
            return RecordValue(name, tuple((field, to_value(domains, t, x)) for field, t, x in own)) if own else name
        case ty.Record(name) | ty.Message(name):
            fields = zip(domains.fields(type_), value, strict=True)
            return RecordValue(name, tuple((field, to_value(domains, t, x)) for (field, t), x in fields))
        case ty.Option(item):
            return None if value is None else to_value(domains, item, value)
        case ty.Map(key, item):
            keys = domains.values(key, domains.spec.span)
            pairs = zip(keys, value, strict=True)
            return MapValue(tuple((to_value(domains, key, k), to_value(domains, item, x)) for k, x in pairs))
        case ty.Set(ty.Entry(key=key, value=item) as entry):
            entries = (
                (to_value(domains, key, k), to_value(domains, item, x)) for k, x in _sort_items(domains, entry, value)
            )
            return MapValue(tuple(entries), sparse=not entry.complete)
        case ty.Set(item):
            return SetValue(tuple(to_value(domains, item, x) for x in _sort_items(domains, item, value)))
        case ty.Seq(_, item):
            return SeqValue(tuple(to_value(domains, item, x) for x in value))
        case ty.Bag(item):
            return BagValue(tuple((to_value(domains, item, x), n) for x, n in value))
        case ty.Queue():
            return SeqValue(tuple(to_value(domains, ty.Message(kind), x) for kind, x in value))
        case _:
            assert_never(type_)


def _sort_items(domains: Domains, item: ty.Type, items: Value) -> list[Value]:
    try:
        return sorted(items, key=domains.optional_sort_key(item))
    except EvaluationError:  # opaque values cannot be compared
        return sorted(items, key=lambda x: show(to_value(domains, item, x)))


def from_value(domains: Domains, type_: ty.Type, shown: ShownValue) -> Value:
    """The inverse of `to_value`. Raises ValueError if the type has no such value."""
    match type_, shown:
        case ty.Bool(), bool():
            return shown
        case ty.Int(), int() if not isinstance(shown, bool):
            return shown
        case ((ty.Order() | ty.Range()), int()) if not isinstance(shown, bool):
            low, high = domains.bounds(type_) if isinstance(type_, ty.Range) else (0, domains.size(type_) - 1)
            return low + _require_position(shown, range(low, high + 1), type_)
        case ty.Sort(name), str():
            names = [element_name(domains.spec, type_, i) for i in range(domains.sizes[name])]
            return _require_position(shown, names, type_)
        case ty.Enum(name), str():
            return _require_position(shown, domains.enumerators(name), type_)
        case ty.Quorum(name), SetValue(items):
            of = next(q.of for q in domains.spec.quorums if q.name == name)
            return _require_position(tuple(from_value(domains, of, x) for x in items), domains.members(name), type_)
        case ty.Record(), _ if (union := ty.union_decl(domains.spec, type_)) and union.untagged:
            return _from_member(domains, union, shown)
        case ty.Record(), str() | RecordValue() if union := ty.union_decl(domains.spec, type_):
            return _from_case(domains, union, RecordValue(shown, ()) if isinstance(shown, str) else shown)
        case ((ty.Record(name) | ty.Message(name)), RecordValue(given, fields)) if given == name:
            layout = domains.fields(type_)
            if [f for f, _ in layout] != [f for f, _ in fields]:
                raise ValueError(f"the fields are not those of {name}")
            return tuple(from_value(domains, t, x) for (_, t), (_, x) in zip(layout, fields, strict=True))
        case ty.Option(), None:
            return None
        case ty.Option(item), _:
            return from_value(domains, item, shown)
        case _:
            return _from_collection(domains, type_, shown)


def _from_member(domains: Domains, union: UnionDecl, shown: ShownValue) -> Value:
    for case in union.members:
        with suppress(ValueError):
            return _from_case(domains, union, RecordValue(case, ((case, shown),)))
    raise ValueError(f"not a value of {union.name}: {shown!r}")


def _from_case(domains: Domains, union: UnionDecl, shown: RecordValue) -> Value:
    case = from_value(domains, union.fields[0][1], shown.name)
    types, given = dict(union.cases[case]), dict(shown.fields)
    if [*types] != [*given]:
        raise ValueError(f"the fields are not those of {shown.name}")
    return (case, *(from_value(domains, types[f], given[f]) if f in types else None for f, _ in union.fields[1:]))


def _from_collection(domains: Domains, type_: ty.Type, shown: ShownValue) -> Value:
    match type_, shown:
        case ty.Map(key, item), MapValue(entries):
            given = {from_value(domains, key, k): from_value(domains, item, x) for k, x in entries}
            keys = domains.values(key, domains.spec.span)
            if set(given) != set(keys) or len(entries) != len(keys):
                raise ValueError(f"not a value of {ty.show(type_)}: some keys are missing or given twice")
            return tuple(given[k] for k in keys)
        case ty.Set(ty.Entry(key=key, value=item)), MapValue(entries):
            return frozenset((from_value(domains, key, k), from_value(domains, item, x)) for k, x in entries)
        case ty.Set(item), SetValue(items):
            return frozenset(from_value(domains, item, x) for x in items)
        case ty.Seq(_, item), SeqValue(items):
            return tuple(from_value(domains, item, x) for x in items)
        case ty.Bag(item), BagValue(pairs):
            counts, key_of = ((from_value(domains, item, x), n) for x, n in pairs), domains.sort_key(item)
            return tuple(sorted(counts, key=lambda pair: key_of(pair[0])))
        case ty.Queue(kinds), SeqValue(items):
            names = [x.name for x in items if isinstance(x, RecordValue) and x.name in kinds]
            if len(names) != len(items):
                raise ValueError(f"not a value of {ty.show(type_)}")
            pairs_ = zip(names, items, strict=True)
            return tuple((name, from_value(domains, ty.Message(name), x)) for name, x in pairs_)
        case _:
            raise ValueError(f"not a value of {ty.show(type_)}: {shown!r}")


def _require_position(value: Value, values: Sequence[Value], type_: ty.Type) -> int:
    if value not in values:
        raise ValueError(f"not a value of {ty.show(type_)}: {value!r}")
    return values.index(value)
