"""The finite domain of each type in an instance: its size, and its values in order.

Values are plain Python objects (see `Value`). The size of a domain is known before it is listed.
"""

import itertools
import math
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import field, replace
from typing import Any, assert_never

from quorate.language import types as ty
from quorate.language.analyses.type_sizes import MAX_TYPE_SIZE
from quorate.language.analyses.unbounded_types import bound_offsets, type_bounds_read, unbounded_types_in
from quorate.language.ir import Spec, UnionDecl
from quorate.language.passes.sparse_maps.selection import why_not_sparse
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen_by_identity

# Booleans and integers are Python's own. An element of a sort, order, enum or quorum family is its position. `none` is
# None. Records and messages are tuples of their fields; maps are tuples of their values, in the order of the keys; sets
# are frozensets; sequences are tuples; bags are sorted tuples of (message, count); queues are tuples of (kind,
# message). An enum with fields is a record, see `ir.UnionDecl`.
Value = Any

MAX_VALUES = 10**6
"""A domain with more values than this is never listed."""

_MAX_CACHED = 4096  # sorted sets that each `set_sorter` function keeps


@frozen_by_identity
class Domains:
    """The values of every type of a spec, for given sizes, quorum families and bounds of integer ranges.

    `sizes`: the number of elements of each sort and order. `families`: the members of each quorum family, in order.
    `bounds`: the least and the greatest value of a range. `names`: the element names of those sorts and orders that
    do not use the default names.
    """

    spec: Spec
    sizes: Mapping[str, int]
    families: Mapping[str, tuple[frozenset[int], ...]]
    bounds: Callable[[ty.Range], tuple[int, int]]
    names: Mapping[str, Sequence[str | int]] = field(default_factory=dict)
    _listed: dict[ty.Type, tuple[Value, ...]] = field(default_factory=dict, repr=False)

    # --- named types ---------------------------------------------------------------------------------

    def fields(self, type_: ty.Record | ty.Message) -> tuple[tuple[str, ty.Type], ...]:
        """The names and types of the fields of a record or message."""
        return ty.fields(self.spec, type_)

    def enumerators(self, name: str) -> tuple[str, ...]:
        return next(e.values for e in self.spec.enums if e.name == name)

    def union_case(self, union: UnionDecl, value: Value) -> tuple[str, list[tuple[str, ty.Type, Value]]]:
        """The name of the case of a value, and the name, type and value of each of its fields."""
        names, enum = [name for name, _ in union.fields], union.fields[0][1]
        assert isinstance(enum, ty.Enum)
        fields = [(name, type_, value[names.index(name)]) for name, type_ in union.cases[value[0]]]
        return self.enumerators(enum.name)[value[0]], fields

    def max_length(self, type_: ty.Seq) -> int:
        """The greatest length of a sequence."""
        return self.bounds(type_.index)[1] if isinstance(type_.index, ty.Range) else self.size(type_.index) - 1

    def without_bounds(self) -> Domains:
        """These domains, in which the unbounded types have no end. Their values cannot be listed."""

        def bounds(type_: ty.Range) -> tuple[int, int]:
            low, high = self.bounds(type_)
            return -MAX_TYPE_SIZE if type_bounds_read(type_.low) else low, MAX_TYPE_SIZE if type_bounds_read(
                type_.high
            ) else high

        return Domains(self.spec, self.sizes, self.families, bounds, self.names)

    # --- sizes --------------------------------------------------------------------------------------

    def size(self, type_: ty.Type) -> int:
        """The number of values of the type, computed without listing them; at most `MAX_TYPE_SIZE`."""
        match type_:
            case ty.Bool():
                return 2
            case ty.Range():
                low, high = self.bounds(type_)
                return min(MAX_TYPE_SIZE, max(0, high - low + 1))
            case ty.Sort(name) | ty.Order(name):
                return self.sizes[name]
            case ty.Quorum(name):
                return len(self.families[name])
            case ty.Enum(name):
                return len(self.enumerators(name))
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                return min(MAX_TYPE_SIZE, sum(math.prod(self.size(item) for _, item in case) for case in union.cases))
            case ty.Record() | ty.Message():
                return min(MAX_TYPE_SIZE, math.prod(self.size(item) for _, item in self.fields(type_)))
            case ty.Option(item):
                return min(MAX_TYPE_SIZE, 1 + self.size(item))
            case ty.Map(key, value):
                return _capped_power(self.size(value), self.size(key))
            case ty.Set(item):
                return _capped_power(2, self.size(item))
            case ty.Seq(_, item):
                return _count_sequences(self.size(item), self.max_length(type_))
            case ty.Int() | ty.Bag() | ty.Queue():
                return MAX_TYPE_SIZE
            case _:
                assert_never(type_)

    # --- values -------------------------------------------------------------------------------------

    def values(self, type_: ty.Type, span: Span) -> tuple[Value, ...]:
        """All values in order. Raises SpecError (Q0508, at `span`) if there are too many to list."""
        found = self._listed.get(type_)
        if found is None:
            size = self.size(type_)
            if size > MAX_VALUES:
                error = too_many_diagnostic(f"`{ty.show(type_)}` has {shown_size(size)} values", span)
                subsets = "to choose from the subsets of one set, write `in subsets(…)`; or choose smaller sizes"
                error = replace(error, hint=subsets) if isinstance(type_, ty.Set) else error
                for name in unbounded_types_in(type_, self.spec)[:1]:
                    small = f"--set {name}={bound_offsets(self.spec)[name] + 100}"
                    hint = f"give a small bound, as in `{small}`; in a trace, log the value in `args` instead"
                    error = replace(error, hint=hint)
                raise SpecError([self.add_sparse_notes(error, type_)])
            found = self._listed[type_] = tuple(self._enumerate(type_, span)) if size else ()
        return found

    def add_sparse_notes(self, error: Diagnostic, *listed: ty.Type) -> Diagnostic:
        """The error about too many values, with a note if they are the keys of a map that is not sparse."""
        notes = tuple(why for type_ in dict.fromkeys(listed) if (why := why_not_sparse(self.spec, type_)))
        hint = "choose a smaller key type, or build each such map from `[]` or `[k in s -> e]`"
        return replace(error, hint=hint, notes=notes) if notes else error

    def _enumerate(self, type_: ty.Type, span: Span) -> Iterator[Value] | Sequence[Value]:
        match type_:
            case ty.Bool():
                return (False, True)
            case ty.Range():
                low, high = self.bounds(type_)
                return range(low, high + 1)
            case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return range(self.size(type_))
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                return itertools.chain.from_iterable(
                    itertools.product([case], *([None] if item is None else self.values(item, span) for item in layout))
                    for case, layout in enumerate(ty.case_layouts(union))
                )
            case ty.Record() | ty.Message():
                return itertools.product(*(self.values(item, span) for _, item in self.fields(type_)))
            case ty.Option(item):
                return (None, *self.values(item, span))
            case ty.Map(key, value):
                keys = self.values(key, span)
                return itertools.product(self.values(value, span) if keys else (), repeat=len(keys))
            case ty.Set(item):
                return all_subsets(self.values(item, span))
            case ty.Seq(_, item):
                lengths = range(self.max_length(type_) + 1)
                items = self.values(item, span) if len(lengths) > 1 else ()
                return itertools.chain.from_iterable(itertools.product(items, repeat=n) for n in lengths)
            case ty.Int() | ty.Bag() | ty.Queue():
                raise ValueError(f"{ty.show(type_)} is not listed")
            case _:
                assert_never(type_)

    def contains_value(self, type_: ty.Type, value: Value) -> bool:
        """Whether the type contains the value, decided without listing its values."""
        match type_:
            case ty.Range():
                low, high = self.bounds(type_)
                return value in range(low, high + 1)
            case ty.Bool() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return value in range(self.size(type_))
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                layouts = dict(enumerate(ty.case_layouts(union)))
                return value[0] in layouts and all(
                    part is None if item is None else self.contains_value(item, part)
                    for item, part in zip(layouts[value[0]], value[1:], strict=True)
                )
            case ty.Record() | ty.Message():
                return all(
                    self.contains_value(item, part) for (_, item), part in zip(self.fields(type_), value, strict=True)
                )
            case ty.Option(item):
                return value is None or self.contains_value(item, value)
            case ty.Map(key, item):
                return len(value) == self.size(key) and all(self.contains_value(item, part) for part in value)
            case ty.Set(item):
                return all(self.contains_value(item, part) for part in value)
            case ty.Seq(_, item):
                return len(value) <= self.max_length(type_) and all(self.contains_value(item, part) for part in value)
            case ty.Bag(item):
                return all(self.contains_value(item, part) for part, _ in value)
            case ty.Queue():
                return all(self.contains_value(ty.Message(kind), part) for kind, part in value)
            case ty.Int():
                return True
            case _:
                assert_never(type_)

    def members(self, name: str) -> tuple[tuple[int, ...], ...]:
        """The elements of each member of a quorum family, in order."""
        return tuple(tuple(sorted(member)) for member in self.families[name])

    # --- order --------------------------------------------------------------------------------------

    def optional_sort_key(self, type_: ty.Type) -> Callable[[Value], Any] | None:
        """A sort key for the order of `values`; None if that is Python's own order."""
        match type_:
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return None
            case ty.Option(item):
                inner = self.sort_key(item)
                return lambda v: () if v is None else (inner(v),)
            case ty.Record() | ty.Message():
                keys = [self.optional_sort_key(item) for _, item in self.fields(type_)]
                if all(k is None for k in keys):
                    return None
                each = [k or _identity for k in keys]
                return lambda v: tuple([k(x) for k, x in zip(each, v, strict=True)])
            case ty.Map(_, value):
                inner = self.sort_key(value)
                return lambda v: tuple([inner(x) for x in v])
            case ty.Set(item):
                # Greatest elements first: this orders sets like the binary numbers whose bits are their elements.
                inner = self.sort_key(item)
                return lambda v: sorted(map(inner, v), reverse=True)
            case ty.Seq(_, item):
                inner = self.sort_key(item)
                return lambda v: (len(v), tuple([inner(x) for x in v]))
            case ty.Bag(item):
                inner = self.sort_key(item)
                return lambda v: tuple([(inner(x), n) for x, n in v])
            case ty.Queue(kinds):
                inners = {kind: self.sort_key(ty.Message(kind)) for kind in kinds}
                return lambda v: tuple([(kind, inners[kind](x)) for kind, x in v])
            case _:
                assert_never(type_)

    def sort_key(self, type_: ty.Type) -> Callable[[Value], Any]:
        return self.optional_sort_key(type_) or _identity

    def set_sorter(self, item: ty.Type) -> Callable[[Collection[Value]], tuple[Value, ...]]:
        """A function that sorts a set of `item`s. It caches recent sets."""
        key = self.optional_sort_key(item)
        seen: dict[Collection[Value], tuple[Value, ...]] = {}

        def listed(items: Collection[Value]) -> tuple[Value, ...]:
            found = seen.get(items)
            if found is None:
                if len(seen) >= _MAX_CACHED:
                    seen.clear()
                found = seen[items] = tuple(sorted(items, key=key))
            return found

        return listed

    def position_finder(self, type_: ty.Type, span: Span) -> Callable[[Value], int | None]:
        """A function from a value to its position in `values`, or to None if the type does not contain it."""
        match type_:
            case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum() | ty.Bool():
                return int
            case ty.Range():
                low, high = self.bounds(type_)
                return lambda v: v - low if low <= v <= high else None
            case _:
                return {value: i for i, value in enumerate(self.values(type_, span))}.get

    # --- ranges -------------------------------------------------------------------------------------

    def range_without_default(self, type_: ty.Type) -> ty.Range | None:
        """The empty range, such as `0..n` for a negative n, that the default value of the type is outside of."""
        match type_:
            case ty.Set(ty.Entry(key=key, value=value, complete=False)) | ty.Map(key, value):
                return self.range_without_default(value) if self.size(key) else None
            case ty.Seq(index):
                return self.range_without_default(index)
            case _:
                return type_ if isinstance(type_, ty.Range) and not self.size(type_) else None

    def range_checker(self, type_: ty.Type) -> Callable[[Value], tuple[int, int, int] | None] | None:
        """A function that finds an integer or a length outside its range, as (integer, low, high), or returns None.

        The result is None instead of a function if the type has no ranges.
        """
        match type_:
            case ty.Range():
                low, high = self.bounds(type_)
                return lambda v: None if low <= v <= high else (v, low, high)
            case ty.Option(item):
                inner = self.range_checker(item)
                return inner and _check_optional(inner)
            case ty.Record() | ty.Message():
                parts = [
                    (i, f) for i, (_, t) in enumerate(self.fields(type_)) if (f := self.range_checker(t)) is not None
                ]
                return (lambda v: _least_violation(f(v[i]) for i, f in parts)) if parts else None
            case ty.Set(ty.Entry()) if empty := self.range_without_default(type_):
                return lambda _: (0, *self.bounds(empty))
            case ty.Seq(_, item) if ty.is_unbounded_sequence(type_):
                longest, items = self.max_length(type_), _check_items(self.range_checker(item), lambda v: v)
                return lambda v: (len(v), 0, longest) if len(v) > longest else None if items is None else items(v)
            case ty.Map(_, item) | ty.Set(item) | ty.Seq(_, item):
                return _check_items(self.range_checker(item), lambda v: v)
            case ty.Bag(item):
                return _check_items(self.range_checker(item), lambda v: (x for x, _ in v))
            case ty.Queue(kinds):
                by_kind = {kind: f for kind in kinds if (f := self.range_checker(ty.Message(kind))) is not None}
                return (lambda v: _least_violation(by_kind[k](x) for k, x in v if k in by_kind)) if by_kind else None
            case ty.Bool() | ty.Int() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return None
            case _:
                assert_never(type_)


def too_many_diagnostic(what: str, span: Span | None, limit: int = MAX_VALUES) -> Diagnostic:
    """The diagnostic for a domain that has to be listed but is too large."""
    message = f"{what}, too many to enumerate: the limit is {limit:,}"
    return Diagnostic("Q0508", message, span, "choose smaller sizes or a narrower type")


def shown_size(size: int) -> str:
    return f"{size:,}" if size < MAX_TYPE_SIZE else "more than a million million million"


def _identity(value: Value) -> Any:
    return value


def _capped_power(base: int, exponent: int) -> int:
    if base <= 1:
        return 1 if exponent == 0 else base
    return min(MAX_TYPE_SIZE, base**exponent) if exponent < 64 else MAX_TYPE_SIZE


def _count_sequences(items: int, longest: int) -> int:
    """The number of sequences of at most this length."""
    if items <= 1:
        return 1 + items * longest
    return min(MAX_TYPE_SIZE, sum(items**n for n in range(longest + 1))) if longest < 64 else MAX_TYPE_SIZE


def all_subsets(items: Sequence[Value]) -> Iterator[frozenset[Value]]:
    """The sets of these items, in order if the items are."""
    for mask in range(1 << len(items)):
        yield frozenset(item for i, item in enumerate(items) if mask >> i & 1)


type _RangeChecker = Callable[[Value], tuple[int, int, int] | None]


def _check_optional(inner: _RangeChecker) -> _RangeChecker:
    return lambda v: None if v is None else inner(v)


def _check_items(inner: _RangeChecker | None, items: Callable[[Value], Any]) -> _RangeChecker | None:
    return None if inner is None else lambda v: _least_violation(inner(x) for x in items(v))


def _least_violation(found: Iterator[tuple[int, int, int] | None]) -> tuple[int, int, int] | None:
    return min((f for f in found if f is not None), default=None)
