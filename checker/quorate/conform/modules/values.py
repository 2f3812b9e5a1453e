"""Compares the JSON of a trace with the values of TLA+; see `docs/trace-format.md`."""

import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from decimal import Decimal
from functools import lru_cache
from typing import NamedTuple

from quorate.conform.modules.keys import key_as_json
from quorate.conform.read.events import Json
from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Value, entries, is_same

type _Index = dict[frozenset[object], list[Value]]
_MAX_INDEXES = 64


class LoggedValue(NamedTuple):
    """The JSON of an argument, which `SetIndexes` find in sets."""

    logged: Json
    indexes: SetIndexes

    def describes(self, value: Value) -> bool:
        return describes(self.logged, value)

    def find_in(self, items: frozenset[Value] | range) -> Sequence[Value]:
        """Return the elements that it describes."""
        logged = self.logged
        if isinstance(items, range):
            return [logged] if type(logged) is int and logged in items else []
        index = None if _may_list_pairs(logged) else self.indexes.index_of(items)
        similar = items if index is None else index.get(_atoms_of_json(logged), ())
        return [each for each in similar if describes(logged, each)]


class SetIndexes:
    """The indexes of the last sets. Their key is the identity, because Python takes `{0, 1}` to be `BOOLEAN`."""

    def __init__(self) -> None:
        self._indexes: dict[int, tuple[object, _Index | None]] = {}

    def index_of(self, items: frozenset[Value]) -> _Index | None:
        """Return None for a set with an inexact number, whose atom differs from that of its JSON."""
        if (entry := self._indexes.pop(id(items), None)) is None:
            index = _index_by_atoms(items)
            entry = items, None if any(type(atom) is InexactNumber for atoms in index for atom in atoms) else index
            if len(self._indexes) >= _MAX_INDEXES:
                del self._indexes[next(iter(self._indexes))]
        self._indexes[id(items)] = entry
        return entry[1]


def _may_list_pairs(logged: Json) -> bool:
    """Whether some JSON may have the entries of a function as objects. Its atoms then include the keys."""
    if isinstance(logged, list):
        return any(
            (isinstance(each, dict) and len(each) == 2 and "key" in each) or _may_list_pairs(each) for each in logged
        )
    return isinstance(logged, dict) and any(map(_may_list_pairs, logged.values()))


def describes(logged: Json, value: Value) -> bool:
    """Whether this JSON is a way to write the value."""
    match value:
        case bool():
            return logged is value
        case int():
            return logged == value and not isinstance(logged, bool)
        case InexactNumber():
            return not isinstance(logged, bool) and logged in (json.loads(value.text), Decimal(value.text))
        case str():
            return bool(logged == value)
        case ModelValue(name):
            return bool(logged == name)
        case frozenset():
            return isinstance(logged, list) and _describes_elements(logged, value)
    if isinstance(logged, dict):
        return _describes_entries(logged, entries(value))
    if not isinstance(logged, list) or len(logged) != len(value):
        return False
    if isinstance(value, tuple) and all(map(describes, logged, value)):
        return True
    pairs = [Function({"key": key, "value": item}) for key, item in entries(value).items()]
    return _describes_elements(logged, pairs)


def _describes_entries(logged: Mapping[str, Json], table: Mapping[Value, Value]) -> bool:
    """Whether each member describes an entry, and each entry has a member."""
    if len(logged) != len(table):
        return False
    if logged.keys() == table.keys():
        return all(describes(item, table[name]) for name, item in logged.items())
    similar, missing = _index_by_atoms(table), {*table}
    for text, item in logged.items():
        keys = keys_for(text, similar[_atoms_of_json(key_as_json(text))]) or keys_for(text, table)
        if not (found := [key for key in keys if describes(item, table[key])]):
            return False
        missing.difference_update(found)
    return not missing


def _describes_elements(logged: Sequence[Json], elements: Collection[Value]) -> bool:
    """Whether each item describes an element, and each element has an item."""
    if len(logged) < len(elements):
        return False
    similar, missing = _index_by_atoms(elements), {*elements}
    for item in logged:
        found = [each for each in similar[_atoms_of_json(item)] if describes(item, each)]
        if not (found := found or [each for each in elements if describes(item, each)]):
            return False
        missing.difference_update(found)
    return all(any(describes(item, each) for item in logged) for each in missing)


def _index_by_atoms(values: Iterable[Value]) -> _Index:
    """Return an index that finds the likely ones among many values for some JSON."""
    similar = defaultdict(list)
    for each in values:
        similar[_atoms_of_value(each)].append(each)
    return similar


@lru_cache(1 << 16)
def _atoms_of_value(value: Value) -> frozenset[object]:
    """Return the atoms of a value without its keys."""
    if not isinstance(value, frozenset | tuple | Function):
        return frozenset({value.name if isinstance(value, ModelValue) else value})
    return frozenset().union(*map(_atoms_of_value, value.values() if isinstance(value, Function) else value))


def _atoms_of_json(logged: Json) -> frozenset[object]:
    if not isinstance(logged, dict | list):
        return frozenset({logged})
    return frozenset().union(*map(_atoms_of_json, logged.values() if isinstance(logged, dict) else logged))


def keys_for(text: str, keys: Iterable[Value]) -> list[Value]:
    """Return the keys that the name of a member, or the text between brackets, can stand for."""
    logged = key_as_json(text)
    return [key for key in keys if (_spells(text, key) if isinstance(key, str) else describes(logged, key))]


def _spells(text: str, key: str) -> bool:
    return text == key or (text.startswith('"') and text in (f'"{key}"', json.dumps(key, ensure_ascii=False)))


def is_equal(first: Value, second: Value) -> bool:
    """Like `is_same`, but quick for long values that share most of their parts."""
    if first is second:
        return True
    if isinstance(first, tuple) and isinstance(second, tuple):
        return len(first) == len(second) and all(map(is_equal, first, second))
    return is_same(first, second)


def find_non_tla_part(logged: Json) -> str | None:
    """Return a part that no value of TLA+ has, as JSON."""
    pending = [logged]
    for each in pending:
        if each is None or isinstance(each, float):
            return json.dumps(each)
        pending += each.values() if isinstance(each, dict) else each if isinstance(each, list) else ()
    return None
