"""The names by which saved runs identify their steps. Stored files have them, so their notation of maps is fixed."""

from __future__ import annotations

from dataclasses import replace

from quorate.report.text.state_changes import brief
from quorate.report.text.trace import event
from quorate.verdict import MapValue, RecordValue, SeqValue, SetValue, ShownValue, Step, value_from_json, value_to_json
from quorate.verdict.values import TlaLiteral

_MOST_KEYS = 8  # with the same value, that are listed one by one


def stored_event(step: Step) -> str:
    """The event of a step, with maps as `[a0, a1: none; a2: 3]`, `[all: none]` or `[9: 3; others: none]`."""
    arguments = tuple((name, _stored(value)) for name, value in step.arguments)
    received = None if step.received is None else _record(step.received)
    return event(replace(step, arguments=arguments, received=received))


def _stored(value: ShownValue) -> ShownValue:
    """The value, in which each map is replaced by its text."""
    match value:
        case TlaLiteral():
            return value_from_json(value_to_json(value))
        case RecordValue():
            return _record(value)
        case SetValue(items):
            return SetValue(tuple(map(_stored, items)))
        case SeqValue(items, first):
            return SeqValue(tuple(map(_stored, items)), first)
        case MapValue(entries, sparse):
            pairs = [(brief(_stored(key)), brief(_stored(item))) for key, item in entries]
            return "[" + (", ".join(map(": ".join, pairs)) if sparse else _grouped(pairs)) + "]"
        case _:
            return value


def _record(value: RecordValue) -> RecordValue:
    return RecordValue(value.name, tuple((name, _stored(field)) for name, field in value.fields))


def _grouped(pairs: list[tuple[str, str]]) -> str:
    groups: dict[str, list[str]] = {}
    for key, text in pairs:
        groups.setdefault(text, []).append(key)
    most = max(groups, key=lambda text: len(groups[text]), default="")
    if len(groups) == 1 and len(pairs) > 2:
        return f"all: {most}"
    separator = "; " if len(groups) < len(pairs) else ", "
    if len(groups.get(most, ())) > _MOST_KEYS:
        del groups[most]  # it comes last
        groups[most] = ["others"]
    return separator.join(f"{', '.join(keys)}: {text}" for text, keys in groups.items())
