"""The names by which saved runs identify their steps. Stored files have them, so their notation is fixed."""

from dataclasses import replace

from quorate.report.formats.tla_notation import map_values
from quorate.report.text.state_changes import brief_text
from quorate.report.text.threads import Detail
from quorate.report.text.trace import event_text
from quorate.verdict import MapValue, RecordValue, SeqValue, SetValue, ShownValue, Step, value_from_json, value_to_json
from quorate.verdict.values import OrderedNode, TlaLiteral, stored_node

_MAX_KEYS = 8  # with the same value, that are listed one by one


def stored_event(step: Step) -> str:
    """The name of a step in saved runs."""
    return event_with_stored_maps(with_node_numbers(step), "stored")


def event_with_stored_maps(step: Step, detail: Detail = "report") -> str:
    """The event of a step, with maps as `[a0, a1: none; a2: 3]`, `[all: none]` or `[9: 3; others: none]`."""
    arguments = tuple((name, _to_stored_notation(value)) for name, value in step.arguments)
    received = None if step.received is None else _record_in_stored_notation(step.received)
    return event_text(replace(step, arguments=arguments, received=received), detail)


def with_node_numbers(step: Step) -> Step:
    """The step whose event has numbers for ordered nodes."""

    def numbered(part: ShownValue) -> ShownValue:
        return int(part) if isinstance(part, OrderedNode) else part

    arguments = tuple((name, map_values(value, numbered, ShownValue)) for name, value in step.arguments)
    return replace(step, node=stored_node(step.node), arguments=arguments, received=map_values(step.received, numbered))


def _to_stored_notation(value: ShownValue) -> ShownValue:
    """The value, in which each map is replaced by its text."""
    match value:
        case TlaLiteral():
            return value_from_json(value_to_json(value))
        case RecordValue():
            return _record_in_stored_notation(value)
        case SetValue(items):
            return SetValue(tuple(map(_to_stored_notation, items)))
        case SeqValue(items, first):
            return SeqValue(tuple(map(_to_stored_notation, items)), first)
        case MapValue(entries, sparse):
            pairs = [
                (brief_text(_to_stored_notation(key)), brief_text(_to_stored_notation(item))) for key, item in entries
            ]
            return "[" + (", ".join(map(": ".join, pairs)) if sparse else _group_keys_by_value(pairs)) + "]"
        case _:
            return value


def _record_in_stored_notation(value: RecordValue) -> RecordValue:
    return RecordValue(value.name, tuple((name, _to_stored_notation(field)) for name, field in value.fields))


def _group_keys_by_value(pairs: list[tuple[str, str]]) -> str:
    groups: dict[str, list[str]] = {}
    for key, text in pairs:
        groups.setdefault(text, []).append(key)
    most = max(groups, key=lambda text: len(groups[text]), default="")
    if len(groups) == 1 and len(pairs) > 2:
        return f"all: {most}"
    separator = "; " if len(groups) < len(pairs) else ", "
    if len(groups.get(most, ())) > _MAX_KEYS:
        del groups[most]  # it comes last
        groups[most] = ["others"]
    return separator.join(f"{', '.join(keys)}: {text}" for text, keys in groups.items())
