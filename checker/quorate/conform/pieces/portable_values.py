"""Values that do not depend on an instance, so that they can pass from one piece of a trace to the next.

A portable value has the names of the trace for elements of sorts, its numbers for elements of orders, and runs for
maps and sets over folded orders.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import assert_never

from quorate.conform.pieces.runs_of_keys import Fields, KeyRun, compact_runs, has_unknown, value_at_keys
from quorate.conform.stepping.folding import FoldedOrder, UnknownValue
from quorate.conform.stepping.trace_values import ElementNames
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty

type _Convert = Callable[[Value], Value]


class _Conversion:
    """Converts the parts of values that are the same in both directions. `growing` has the sorts and orders whose
    elements differ between instances."""

    record: Callable[..., Value] = tuple

    def __init__(self, spec: ir.Spec, growing: Collection[str]) -> None:
        self._growing = growing
        self._fields = {r.name: r.fields for r in spec.records} | {m.name: m.layout for m in spec.messages}
        self._messages: dict[tuple[str, Value], Value] = {}

    def convert_message(self, kind: str, message: Value) -> Value:
        """Convert a message once, so that its copies have the same unknown parts."""
        if (kind, message) not in self._messages:
            self._messages[kind, message] = self.convert(ty.Record(kind), message)
        return self._messages[kind, message]

    def convert(self, type_: ty.Type, value: Value) -> Value:
        if value is None or isinstance(value, UnknownValue):
            return value
        match type_:
            case ty.Option(item):
                return self.convert(item, value)
            case ty.Sort(name) | ty.Order(name) if name in self._growing:
                return self._convert_element(type_, value)
            case ty.Entry(key=key, value=item):
                return self.record([self.convert(key, value[0]), self.convert(item, value[1])])
            case ty.Record(name):
                return self.record([self.convert(t, x) for (_, t), x in zip(self._fields[name], value, strict=True)])
            case ty.Message(name):
                return self.convert_message(name, value)
            case ty.Map(ty.Order(name), item) if name in self._growing:
                return self._convert_map(name, partial(self.convert, item), value)
            case ty.Set(ty.Order(name)) if name in self._growing:
                return self._convert_set(name, value)
            case ty.Set(item):
                return frozenset(self.convert(item, x) for x in value)
            case ty.Map(_, item) | ty.Seq(_, item):
                return tuple(self.convert(item, x) for x in value)
            case ty.Bag(item):
                return tuple((self.convert(item, x), copies) for x, copies in value)
            case ty.Queue():
                return tuple((kind, self.convert_message(kind, x)) for kind, x in value)
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return value
            case _:
                assert_never(type_)

    def _convert_element(self, type_: ty.Sort | ty.Order, value: Value) -> Value:
        raise NotImplementedError

    def _convert_map(self, order: str, item: _Convert, value: Value) -> Value:
        raise NotImplementedError

    def _convert_set(self, order: str, value: Value) -> Value:
        raise NotImplementedError


class ValueExporter(_Conversion):
    """Makes the values of one instance portable. A run remembers its last `keep` values."""

    record = Fields

    def __init__(
        self, spec: ir.Spec, names: Mapping[str, Sequence[str | int]], axes: Mapping[str, FoldedOrder], keep: int
    ) -> None:
        super().__init__(spec, {*names, *axes})
        self._names, self._axes, self._keep = names, axes, keep
        self.greatest: dict[str, int] = {}  # the last element of each sort that a value contained

    def _convert_element(self, type_: ty.Sort | ty.Order, value: Value) -> Value:
        if isinstance(type_, ty.Sort):
            self.greatest[type_.name] = max(value, self.greatest.get(type_.name, 0))
            return self._names[type_.name][value]
        axis = self._axes[type_.name]
        return axis.bounds[axis.require_single(value)]

    def _convert_map(self, order: str, item: _Convert, value: Value) -> Value:
        return compact_runs(
            order, [KeyRun(low, end, item(x)) for low, end, x in self._key_runs(order, value)], self._keep
        )

    def _convert_set(self, order: str, value: Value) -> Value:
        return tuple(self._key_runs(order, [i in value for i in range(len(self._axes[order]))]))

    def _key_runs(self, order: str, values: Sequence[Value]) -> Iterator[KeyRun]:
        bounds = self._axes[order].bounds
        starts = [i for i in range(len(values)) if not i or values[i] is not values[i - 1]]
        for first, following in zip(starts, [*starts[1:], len(values)], strict=True):
            yield KeyRun(bounds[first], bounds[following], values[first])


class ValueImporter(_Conversion):
    """Converts portable values for an instance, and adds the elements of sorts that they have to `names`.

    The results are valid only if `missing` stays empty. It collects, by order, the numbers that need an own element.
    `greatest` has, by order, the least possible last element of an instance that has these values.
    """

    def __init__(self, spec: ir.Spec, growing: Collection[str], names: ElementNames) -> None:
        super().__init__(spec, growing)
        self._names = names
        self.missing: dict[str, set[int]] = {}
        self.greatest: Counter[str] = Counter()

    def _convert_element(self, type_: ty.Sort | ty.Order, value: Value) -> Value:
        if isinstance(type_, ty.Sort):
            return self._names.element_number(type_.name, value)
        self.greatest[type_.name] = max(self.greatest[type_.name], value)
        return self._position(type_.name, value)

    def _position(self, order: str, number: int) -> int:
        axis = self._names.axes.get(order)
        if axis is None or number not in axis.elements:
            self.missing.setdefault(order, set()).add(number)
            return 0
        return axis.elements[number]

    def _convert_map(self, order: str, item: _Convert, value: Value) -> Value:
        axis, found = self._names.axes.get(order), []
        for run in value:
            first = self._position(order, run.low)
            self.greatest[order] = max(self.greatest[order], run.low - 1)  # the last run can be past the end
            elements = range(0) if axis is None else range(first, axis.element_from(run.end))
            if axis is None or not has_unknown(run.value):
                found += [item(run.value)] * len(elements)
            else:
                found += [item(value_at_keys(run.value, *axis.bounds[i : i + 2])) for i in elements]
        return tuple(found)

    def _convert_set(self, order: str, value: Value) -> Value:
        return frozenset(i for i, member in enumerate(self._convert_map(order, bool, value)) if member)
