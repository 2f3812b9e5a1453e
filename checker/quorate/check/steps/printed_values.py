"""Reads the value of an argument as reports print it. Some forms, such as `[a0 -> 1, _ -> 0]`, are not expressions."""

from collections.abc import Sequence
from contextlib import suppress
from typing import assert_never

from quorate.check.steps.names import parse_argument, split_outside_brackets
from quorate.interpret.display import from_value, to_value
from quorate.interpret.domains import Domains, Value
from quorate.language import types as ty
from quorate.report.text.state_changes import brief_text
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue


def printed(domains: Domains, type_: ty.Type, value: Value) -> str:
    """The value as reports print it, without blanks."""
    return _compact(to_value(domains, type_, value))


def read_printed(domains: Domains, type_: ty.Type, text: str) -> Value:
    """The inverse of `printed`. Raises ValueError if the type has no such value in the instance."""
    value = from_value(domains, type_, _read(domains, type_, text))
    if not domains.contains_value(type_, value):
        raise ValueError(text)
    return value


def _read(domains: Domains, type_: ty.Type, text: str) -> ShownValue:
    match type_:
        case ty.Int() | ty.Range():
            return int(text)
        case ty.Option(item):
            return None if text == "none" else _read(domains, item, text)
        case ty.Map(key, item) | ty.Set(ty.Entry(key=key, value=item)):
            return MapValue(_read_entries(domains, key, item, text))
        case ty.Bag(item):
            counts = _read_entries(domains, item, ty.Int(), text)
            if not all(isinstance(n, int) and n > 0 for _, n in counts):
                raise ValueError(text)
            return BagValue(tuple((each, n) for each, n in counts if isinstance(n, int)))
        case ty.Set(item):
            return SetValue(tuple(_read(domains, item, each) for each in _parts(text, "{", "}")))
        case ty.Seq(_, item):
            return SeqValue(tuple(_read(domains, item, each) for each in _parts(text, "[", "]")))
        case ty.Record() if union := ty.union_decl(domains.spec, type_):
            for name, fields in zip(_all_values(domains, union.fields[0][1]), union.cases, strict=True):
                with suppress(ValueError):
                    if union.untagged:
                        return to_value(domains, fields[0][1], read_printed(domains, fields[0][1], text))
                    return _read_record(domains, str(name), fields, text)
            raise ValueError(text)
        case ty.Record(name) | ty.Message(name):
            return _read_record(domains, name, domains.fields(type_), text)
        case ty.Bool() | ty.Sort() | ty.Order() | ty.Enum() | ty.Quorum():
            values = _all_values(domains, type_)
            return values[[*map(_compact, values)].index(text)]
        case ty.Queue():  # only the network has queues
            raise ValueError(text)
        case _:
            assert_never(type_)


def _read_record(domains: Domains, name: str, fields: Sequence[tuple[str, ty.Type]], text: str) -> RecordValue:
    given = [] if text == name else map(parse_argument, _parts(text, f"{name}(", ")"))
    found = [(label or field, _read(domains, t, x)) for (field, t), (label, x) in zip(fields, given, strict=True)]
    return RecordValue(name, tuple(found))


def _read_entries(
    domains: Domains, key: ty.Type, item: ty.Type, text: str
) -> tuple[tuple[ShownValue, ShownValue], ...]:
    entries: list[tuple[ShownValue, ShownValue]] = []
    for entry in _parts(text.replace("->", "→"), "[", "]"):
        left, right = split_outside_brackets(entry, "→")
        if left == "_":
            listed = {printed(domains, key, from_value(domains, key, each)) for each, _ in entries}
            keys = [each for each in _all_values(domains, key) if _compact(each) not in listed]
        else:
            keys = [_read(domains, key, left)]
        entries += ((each, _read(domains, item, right)) for each in keys)
    if len({from_value(domains, key, each) for each, _ in entries}) < len(entries):
        raise ValueError(text)
    return tuple(entries)


def _parts(text: str, opening: str, closing: str) -> list[str]:
    if not (text.startswith(opening) and text.endswith(closing)):
        raise ValueError(text)
    return list(split_outside_brackets(text[len(opening) : -1], ","))


def _all_values(domains: Domains, type_: ty.Type) -> list[ShownValue]:
    return [to_value(domains, type_, each) for each in domains.values(type_, domains.spec.span)]


def _compact(value: ShownValue) -> str:
    return "".join(brief_text(value).split())
