"""Run-length encoding of maps over an order without an end. Only the latest values of a run are remembered."""

from collections.abc import Iterable, Sequence
from itertools import groupby
from typing import NamedTuple

from quorate.conform.stepping.folding import UNBOUNDED_END, UnknownValue
from quorate.interpret.domains import Value

_MAX_RUNS = 64


class Fields(tuple[Value, ...]):
    """A record. Runs of records are encoded field by field, so a field that is always the same stays known."""

    __slots__ = ()


class KeyRun(NamedTuple):
    """The value at the keys from `low` up to `end`, which is excluded."""

    low: int
    end: int
    value: Value


def compact_runs(order: str, runs: Sequence[KeyRun], keep: int) -> tuple[KeyRun, ...]:
    """The same map in few runs. Neighbours are joined if they have `none` and `true` in the same places."""
    groups = [list(group) for _, group in groupby(runs, lambda run: (run.end == UNBOUNDED_END, _shape(run.value)))]
    if len(groups) > _MAX_RUNS:
        groups[:-_MAX_RUNS] = [[run for group in groups[:-_MAX_RUNS] for run in group]]
    return tuple(KeyRun(group[0].low, group[-1].end, _join_runs(order, group, keep)) for group in groups)


def _shape(value: Value) -> object:
    if isinstance(value, Fields):
        return tuple(map(_shape, value))
    if isinstance(value, UnknownValue):
        return "value" if value.some else "anything"
    return value if value is None or isinstance(value, bool) else "value"


def _join_runs(order: str, runs: Sequence[KeyRun], keep: int) -> Value:
    values = [run.value for run in runs]
    if len(runs) == 1:
        return values[0]
    if all(isinstance(value, Fields) for value in values):
        columns = ([KeyRun(low, end, value[i]) for low, end, value in runs] for i in range(len(values[0])))
        return Fields(_join_runs(order, column, keep) for column in columns)
    if not any(map(has_unknown, values)) and values.count(values[0]) == len(values):
        return values[0]
    items = _latest_values(reversed(runs), keep)
    some = all(value.some if isinstance(value, UnknownValue) else value is not None for value in values)
    return UnknownValue(order, items, runs[-1].end, len(items) == runs[-1].end - runs[0].low, some)


def _latest_values(runs: Iterable[KeyRun], keep: int) -> tuple[Value, ...]:
    """The last values of the runs, back to the first one that is unknown. The runs are given from the last one."""
    found: list[Value] = []
    for low, end, value in runs:
        items = _last_items(value, min(end - low, keep - len(found)))
        found += items[::-1]
        if len(items) < end - low:
            break
    return tuple(found[::-1])


def _last_items(value: Value, count: int) -> tuple[Value, ...]:
    """The values at the last keys of a run; fewer than `count` if the others are unknown."""
    if isinstance(value, UnknownValue):
        return value.items[max(0, len(value.items) - count) :]
    if not has_unknown(value):
        return (value,) * count
    if not isinstance(value, Fields):
        return ()
    return tuple(map(Fields, zip(*(_last_items(field, count)[::-1] for field in value), strict=False)))[::-1]


def has_unknown(value: Value) -> bool:
    return isinstance(value, UnknownValue) or (isinstance(value, tuple) and any(map(has_unknown, value)))


def value_at_keys(value: Value, low: int, end: int) -> Value:
    """The value of a run at some of its keys."""
    if isinstance(value, tuple):
        return type(value)(value_at_keys(field, low, end) for field in value)
    if not isinstance(value, UnknownValue):
        return value
    first = value.end - len(value.items)
    items = value.items[max(0, low - first) : max(0, end - first)]
    whole = len(items) == end - low
    if whole and items[0] == items[-1] and items.count(items[0]) == len(items):
        return items[0]
    return UnknownValue(value.order, items, end, whole, value.some)
