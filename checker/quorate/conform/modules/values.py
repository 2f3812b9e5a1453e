"""Compares the JSON of a trace with the values of TLA+; see `docs/trace-format.md`."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from functools import lru_cache

from quorate.conform.read.events import Json
from quorate.tla.values import Function, ModelValue, Value, entries, is_same


def describes(logged: Json, value: Value) -> bool:
    """Whether this JSON is a way to write the value."""
    match value:
        case bool():
            return logged is value
        case int():
            return logged == value and not isinstance(logged, bool)
        case str():
            return bool(logged == value)
        case ModelValue(name):
            return bool(logged == name)
        case frozenset():
            return isinstance(logged, list) and _describes_elements(logged, value)
    if isinstance(logged, dict):
        items = paired(logged, table := entries(value))
        return items is not None and all(describes(item, table[key]) for key, item in items.items())
    if not isinstance(logged, list) or len(logged) != len(value):
        return False
    if isinstance(value, tuple) and all(map(describes, logged, value)):
        return True
    pairs = [Function({"key": key, "value": item}) for key, item in entries(value).items()]
    return _describes_elements(logged, pairs)


def paired(logged: Mapping[str, Json], table: Mapping[Value, Value]) -> dict[Value, Json] | None:
    """Return the members of an object by the keys of a function, or None if they have other keys."""
    keys = {text: key for key in table for text in key_texts(key) if text in logged}
    items = {key: logged[text] for text, key in keys.items()}
    return items if len(logged) == len(items) == len(table) else None


def _describes_elements(logged: Sequence[Json], elements: Collection[Value]) -> bool:
    """Whether each item describes an element, and each element has an item."""
    if len(logged) < len(elements):
        return False
    similar: dict[frozenset[object], list[Value]] = defaultdict(list)
    for each in elements:
        similar[_atoms_of_value(each)].append(each)
    missing = {*elements}
    for item in logged:
        found = [each for each in similar[_atoms_of_json(item)] if describes(item, each)]
        if not (found := found or [each for each in elements if describes(item, each)]):
            return False
        missing.difference_update(found)
    return all(any(describes(item, each) for item in logged) for each in missing)


@lru_cache(1 << 16)
def _atoms_of_value(value: Value) -> frozenset[object]:
    """Return the atoms of a value without its keys. They find the likely element of a large set for an item."""
    if not isinstance(value, frozenset | tuple | Function):
        return frozenset({value.name if isinstance(value, ModelValue) else value})
    return frozenset().union(*map(_atoms_of_value, value.values() if isinstance(value, Function) else value))


def _atoms_of_json(logged: Json) -> frozenset[object]:
    if not isinstance(logged, dict | list):
        return frozenset({logged})
    return frozenset().union(*map(_atoms_of_json, logged.values() if isinstance(logged, dict) else logged))


def key_texts(key: Value) -> tuple[str, ...]:
    """Return the ways to write a key as the name of a member, or between brackets."""
    match key:
        case bool():
            return str(key).lower(), str(key).upper()
        case int() | ModelValue():
            return (str(key),)
        case str():
            return key, f'"{key}"'
        case tuple() if all(items := [key_texts(each) for each in key]):
            plain, quoted = ([each[side] for each in items] for side in (0, -1))
            lists = [comma.join(each) for each in (plain, quoted) for comma in (",", ", ")]
            return (*lists, *(f"<<{each}>>" for each in lists))
    return ()


def keys_for(text: str, table: Mapping[Value, Value]) -> list[Value]:
    return [key for key in table if text in key_texts(key)]


def is_equal(first: Value, second: Value) -> bool:
    """Like `is_same`, but quick for long values that share most of their parts."""
    if first is second:
        return True
    if isinstance(first, tuple) and isinstance(second, tuple):
        return len(first) == len(second) and all(map(is_equal, first, second))
    return is_same(first, second)


def foreign_part(logged: Json) -> str | None:
    """Return a part that no value of TLA+ has, as JSON."""
    pending = [logged]
    for each in pending:
        if each is None or isinstance(each, float):
            return json.dumps(each)
        pending += each.values() if isinstance(each, dict) else each if isinstance(each, list) else ()
    return None
