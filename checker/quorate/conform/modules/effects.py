"""Compares what an event says about the variables with a step of the module."""

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.conform.modules.values import describes, is_equal, keys_for
from quorate.conform.read.events import Json
from quorate.tla.reporting.clauses import path_text
from quorate.tla.values.forms import Function, Order, State, Value, entries

_MAX_VALUE_LENGTH = 200  # characters of a value in a difference


class Entries(dict[str, Json]):
    """What a trace says about some entries of a function, by the text of their keys. These can be `Entries` too."""


class Difference(NamedTuple):
    """The `value` that a step gives to the entry of a variable, and the `logged` one or else the `old` one.

    A value is None if there is no such entry. `absent` is a logged key that the value lacks.
    """

    variable: str
    keys: tuple[Value, ...]
    value: Value | None
    logged: Json = None
    old: Value | None = None
    absent: str | None = None

    def text(self, order: Order) -> str:
        path, value, logged = path_text(f"{self.variable}'", self.keys, order), self.value, self.logged
        if self.absent is not None:
            return f"after the step, {path} has no entry for `{self.absent}`"
        if inner := self._first_inner_difference():
            return inner.text(order)
        if isinstance(value, frozenset) and isinstance(logged, list):
            for item in (item for item in logged if not any(describes(item, each) for each in value)):
                return f"the trace has {_json_text(item)} in {path}, but the step does not"
            for each in (each for each in order.sorted(value) if not any(describes(item, each) for item in logged)):
                return f"the step has {_clip_text(order.text(each))} in {path}, but the trace does not"
        new = f"has no {path}" if value is None else f"has {path} = {_clip_text(order.text(value))}"
        if logged is not None:
            return f"the step {new}, but the trace has {_json_text(logged)}"
        old = "absent" if self.old is None else _clip_text(order.text(self.old))
        return f"the step {new}, but the trace leaves it {old}"

    def _first_inner_difference(self) -> Difference | None:
        """Return the first entry that differs among those that the trace and the step both have."""
        value, logged = self.value, self.logged
        if isinstance(value, tuple) and isinstance(logged, list):
            logged = {str(position): item for position, item in enumerate(logged, 1)}
        if not isinstance(value, tuple | Function) or not isinstance(logged, dict):
            return None
        table = entries(value)
        items = ((key, item) for text, item in logged.items() for key in keys_for(text, table))
        wrong = ((key, item) for key, item in items if not describes(item, table[key]))
        return next((Difference(self.variable, (*self.keys, key), table[key], item) for key, item in wrong), None)


class LoggedEffects(NamedTuple):
    """The members `set` and `is` by variable. In `set`, a variable with empty `Entries` is unchanged."""

    changed: Mapping[str, Json]
    present: Mapping[str, Json]

    def differences(self, before: State, after: State) -> Iterator[Difference]:
        for name, logged in self.changed.items():
            yield from _differences(Difference(name, (), after[name], logged, before[name]), is_complete=True)
        for name, logged in self.present.items():
            yield from _differences(Difference(name, (), after[name], logged), is_complete=False)


def _differences(part: Difference, spellings: Sequence[Json] = (), *, is_complete: bool) -> Iterator[Difference]:
    """Yield the differences within a part. If the log `is_complete`, the entries that it omits must not change.

    `spellings` has what the log says about the part under each way to write its key.
    """
    variable, path, value, logged, old, _ = part
    if not isinstance(logged, Entries):
        yield from [part] * (value is None or not describes(logged, value))
        return
    if not logged and value is not None and old is not None and is_equal(value, old):
        return
    if not isinstance(value, tuple | Function):
        yield part._replace(logged=None, absent=next(iter(logged), None))
        return
    table, earlier = entries(value), entries(old) if isinstance(old, tuple | Function) else {}
    items = [item for each in spellings or [logged] if isinstance(each, Entries) for item in each.items()]
    keys, named = {text: keys_for(text, table) for text, _ in items}, defaultdict[Value, list[Json]](list)
    for text, inner in items:
        for key in keys[text]:
            named[key].append(inner)
    is_complete = is_complete and all(isinstance(each, Entries) for each in spellings)
    for text, inner in logged.items():
        parts = [Difference(variable, (*path, key), table[key], inner, earlier.get(key)) for key in keys[text]]
        found = [[*_differences(each, named[each.keys[-1]], is_complete=is_complete)] for each in parts]
        yield from min(found, key=len, default=[part._replace(absent=text)])
    if not is_complete:
        return
    if not logged and not (earlier and table):
        yield part._replace(logged=None)
        return
    for key in {**earlier, **table}:
        new, was = table.get(key), earlier.get(key)
        if key not in named and (new is None or was is None or not is_equal(new, was)):
            yield Difference(variable, (*path, key), new, None, was)


def _json_text(logged: Json) -> str:
    return _clip_text(json.dumps(logged, ensure_ascii=False))


def _clip_text(text: str) -> str:
    return text if len(text) <= _MAX_VALUE_LENGTH else text[: _MAX_VALUE_LENGTH - 3] + "..."
