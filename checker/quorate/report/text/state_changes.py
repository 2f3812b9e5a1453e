"""The difference of two values as short text: only the parts of a value that changed, if that is shorter."""

from collections import Counter

from quorate.support.frozen import frozen
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue, show
from quorate.verdict.values import TlaFunction, TlaSequence, field_name

SHORT_VALUE_LENGTH = 28
"""A value of at most this number of characters is shown in full instead of as a difference."""

_MAX_DEPTH = 8
"""The longest path to a change. A link that is added to a chain changes the entries at each depth."""


@frozen
class Change:
    """One change: its path within the variable (`[n2]`, `.term`), and its text (`[] → [(1, x)]`)."""

    path: str
    text: str


def diff_values(before: ShownValue, after: ShownValue, arrow: str = "→", depth: int = 0) -> list[Change]:
    """The differences between two values; empty if they are equal. They are parts at this `depth` of a variable."""
    if before == after and type(before) is type(after):
        return []
    if depth >= _MAX_DEPTH and isinstance(after, MapValue | SeqValue) and _is_long(before, after):
        return [Change("", "changed further inside")]
    match before, after:
        case MapValue(old), MapValue(new):  # in TLA+, `f[a, b]` is one entry
            return _diff_entries(dict(old), dict(new), arrow, depth, joins_keys=not isinstance(after, TlaFunction))
        case RecordValue(), RecordValue() if _is_long(before, after) and before.name == after.name:
            pairs = zip(before.fields, after.fields, strict=True)
            return [
                Change(f".{name}{change.path}", change.text)
                for (name, old_field), (_, new_field) in pairs
                for change in diff_values(old_field, new_field, arrow, depth + 1)
            ]
        case SetValue(old_items), SetValue(new_items) if _is_long(before, after):
            return _diff_members(dict.fromkeys(old_items, 1), dict.fromkeys(new_items, 1))
        case BagValue(old_counts), BagValue(new_counts):
            return _diff_members(dict(old_counts), dict(new_counts))
        case SeqValue(), SeqValue() if _is_long(before, after):
            return _diff_sequences(before, after, arrow, depth)
        case _:
            return [Change("", f"{brief_text(before)} {arrow} {brief_text(after)}")]


def brief_text(value: ShownValue) -> str:
    """A value on one line. Records and messages with more than two fields show the names of the fields."""
    match value:
        case TlaFunction() | TlaSequence():
            return show(value)
        case RecordValue(name, fields) if len(fields) > 2:
            return f"{name}({', '.join(f'{k}: {brief_text(v)}' for k, v in fields)})"
        case RecordValue(name, fields):
            return f"{name}({', '.join(brief_text(v) for _, v in fields)})" if fields else name
        case SetValue(items):
            return "{" + ", ".join(map(brief_text, items)) + "}"
        case BagValue(items):
            return brief_text(MapValue(items, sparse=True))
        case SeqValue(items):
            return "[" + ", ".join(map(brief_text, items)) + "]"
        case MapValue(entries, sparse=True):
            return "[" + ", ".join(f"{brief_text(k)} -> {brief_text(v)}" for k, v in entries) + "]"
        case MapValue(entries):
            return _brief_map(entries)
        case _:
            return show(value)


def selector_text(*keys: ShownValue) -> str:
    """The path to the entries at these keys: `[n1, n2]`, or `.term` for the field of a record of TLA+."""
    return f".{name}" if (name := field_name(keys[0])) else f"[{', '.join(map(brief_text, keys))}]"


def _brief_map(entries: tuple[tuple[ShownValue, ShownValue], ...]) -> str:
    """A map in which `_` stands for the keys with the most frequent value: `[a2 -> 3, _ -> none]`."""
    pairs = [(brief_text(key), brief_text(value)) for key, value in entries]
    for usual, keys in Counter(value for _, value in pairs).most_common(1):
        if keys > _MAX_KEYS:
            pairs = [*(pair for pair in pairs if pair[1] != usual), ("_", usual)]
    return "[" + ", ".join(f"{key} -> {value}" for key, value in pairs) + "]"


_MAX_KEYS = 2
"""The most keys with the same value that are listed one by one."""


def _is_long(before: ShownValue, after: ShownValue) -> bool:
    return max(len(brief_text(before)), len(brief_text(after))) > SHORT_VALUE_LENGTH


def _diff_entries(
    old: dict[ShownValue, ShownValue], new: dict[ShownValue, ShownValue], arrow: str, depth: int, *, joins_keys: bool
) -> list[Change]:
    """Entries that were added, changed and removed. With `joins_keys`, keys with equal changes share one line."""
    alike: dict[tuple[tuple[Change, ...], ShownValue], list[ShownValue]] = {}
    for key, before in old.items():
        if found := tuple(diff_values(before, new.get(key, before), arrow, depth + 1)):
            alike.setdefault((found, None if joins_keys else key), []).append(key)
    return [
        *(Change(selector_text(key), f"+ {brief_text(value)}") for key, value in new.items() if key not in old),
        *(Change(selector_text(*keys) + each.path, each.text) for (found, _), keys in alike.items() for each in found),
        *(Change(selector_text(key), f"- {brief_text(value)}") for key, value in old.items() if key not in new),
    ]


def _diff_members(before: dict[ShownValue, int], after: dict[ShownValue, int]) -> list[Change]:
    """Elements added and removed, with their numbers if greater than one."""
    marks = []
    for item in [*after, *(x for x in before if x not in after)]:
        more = after.get(item, 0) - before.get(item, 0)
        if more:
            times = f" x{abs(more)}" if abs(more) > 1 else ""
            marks.append(f"{'+' if more > 0 else '-'} {brief_text(item)}{times}")
    return [Change("", ", ".join(marks))]


def _diff_sequences(before: SeqValue, after: SeqValue, arrow: str, depth: int) -> list[Change]:
    """Changes of a sequence that was extended, truncated, or changed at some positions."""
    old, new, first = before.items, after.items, after.first
    common = min(len(old), len(new))
    if old[:common] != new[:common] and len(old) != len(new):
        return [Change("", f"{brief_text(before)} {arrow} {brief_text(after)}")]
    if len(new) > len(old):
        return [Change(f"[{first + i}]", f"+ {brief_text(new[i])}") for i in range(common, len(new))]
    if len(new) < len(old):
        return [Change(f"[{first + i}]", f"- {brief_text(old[i])}") for i in range(common, len(old))]
    return [
        Change(f"[{first + i}]{change.path}", change.text)
        for i in range(common)
        for change in diff_values(old[i], new[i], arrow, depth + 1)
    ]
