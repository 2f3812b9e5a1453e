"""Traces and histories as text, in the format of `docs/trace-format.md`."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from models.log import Numbered
from models.node import Envelope, State, Step

Json = Any


def line(value: Json) -> str:
    """Return one line of a file, without the line break."""
    return json.dumps(value, separators=(", ", ": "))


def header(
    spec: str,
    nodes: Mapping[str, Sequence[str]],
    complete: Iterable[str],
    ordered: bool,
    features: Sequence[str],
    constants: Mapping[str, Json],
) -> Json:
    record: dict[str, Json] = {"trace": 1, "spec": spec, "nodes": nodes, "complete": list(complete), "messages": True}
    if ordered:
        record["ordered"] = True
    if features:
        record["features"] = list(features)
    if constants:
        record["constants"] = dict(constants)
    return record


def event(step: Step) -> Json:
    record: dict[str, Json] = {"node": step.node, "action": step.action, "time": round(step.time, 3)}
    if step.args:
        record["args"] = {name: shown(value) for name, value in step.args.items()}
    if step.received is not None:
        record["received"] = step.received
    if step.heard:
        record["heard"] = list(step.heard)
    if changed := changes(step.before, step.after):
        record["set"] = changed
    if step.sent:
        record["sent"] = [_sent(envelope) for envelope in step.sent]
    return record


def _sent(envelope: Envelope) -> Json:
    record: dict[str, Json] = {"id": envelope.id, "type": type(envelope.message).__name__}
    if (to := envelope.message.shown_to(envelope.to)) is not None:
        record["to"] = to
    record["fields"] = {name: shown(value) for name, value in envelope.message.shown().items()}
    return record


def crash(node: str, time: float) -> Json:
    return {"node": node, "action": "crash", "time": round(time, 3)}


def restart(node: str, time: float, fresh: State, restored: State) -> Json:
    record: dict[str, Json] = {"node": node, "action": "restart", "time": round(time, 3)}
    if changed := changes(fresh, restored):
        record["set"] = changed
    return record


def changes(before: State, after: State) -> dict[str, Json]:
    """Return the differences, by place: whole fields, single keys of maps, or single entries of logs."""
    found: dict[str, Json] = {}
    for name, new in after.items():
        old = before[name]
        if new is old or new == old:
            continue
        match old, new:
            case Numbered(), Numbered():
                found |= _numbered_changes(name, old, new)
            case dict(), dict() if old.keys() <= new.keys():
                found |= {f"{name}[{key}]": shown(new[key]) for key in new if key not in old or new[key] != old[key]}
            case _:
                found[name] = shown(new)
    return found


def _numbered_changes(name: str, old: Numbered, new: Numbered) -> dict[str, Json]:
    first = min(old.base, new.base) + 1
    if old.base == new.base and new.entries[: len(old.entries)] == old.entries:
        first = old.last + 1  # entries were only appended
    found: dict[str, Json] = {}
    for i in range(first, max(old.last, new.last) + 1):
        was, now = (log[i] if log.base < i <= log.last else None for log in (old, new))
        if was != now:
            found[f"{name}[{i}]"] = shown(now)
    return found


def shown(value: object) -> Json:
    match value:
        case None | bool() | int() | float() | str():
            return value
        case Enum():
            return value.value
        case frozenset() | set():
            return sorted(shown(item) for item in value)
        case tuple() | list():
            return [shown(item) for item in value]
        case dict():
            return {str(key): shown(item) for key, item in value.items()}
        case Numbered():
            return shown(dict(enumerate(value.entries, value.base + 1)))
        case _ if hasattr(value, "shown"):
            return {name: shown(item) for name, item in value.shown().items()}
        case _ if is_dataclass(value):
            return {f.name: shown(getattr(value, f.name)) for f in fields(value)}
        case _:
            raise TypeError(f"a trace cannot show {value!r}")
