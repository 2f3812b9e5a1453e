"""The notation of TLA+ in files, whose values have one form for specs and for modules.

A file marks the values of a module with the member `model_values`. Each other text in such a value is a string.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import is_dataclass
from functools import cache
from itertools import repeat
from typing import Any, cast, get_args, get_origin, get_type_hints

from quorate.verdict import MapValue, SeqValue, SetValue, ShownValue
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence

field_types: Callable[[type], dict[str, Any]] = cache(get_type_hints)


def model_values(data: object) -> list[str] | None:
    """The model values in a verdict or a trace. None if no value in it needs the notation of TLA+."""
    specific = (each for each in _walk_values(data) if type(each) not in (int, str, SetValue))
    if not isinstance(next(specific, None), TlaLiteral | TlaSequence | TlaFunction):
        return None
    return sorted({each for each in _walk_values(data) if isinstance(each, str)})


def quote_ambiguous_strings[T](data: T, names: Collection[str]) -> T:
    """The data in which a string has quotes if it is also among the `names` of the model values."""
    quoted: dict[ShownValue, ShownValue] = {TlaLiteral(name): json.dumps(name) for name in names}
    return map_values(data, lambda part: quoted.get(part, part))


def restore_notation[T](data: T, names: Collection[str]) -> T:
    """The data that JSON has stored, with values of TLA+. Raises ValueError if a string has unbalanced quotes."""

    def restore(part: ShownValue) -> ShownValue:
        match part:
            case bool():
                return TlaLiteral(part)
            case str() if part not in names:
                return TlaLiteral(json.loads(part) if part.startswith('"') else part)
            case SeqValue(items):
                return TlaSequence(items)
            case MapValue(entries):
                return TlaFunction(entries)
        return part

    return map_values(data, restore)


def _typed_members(data: Any, hint: Any) -> Iterable[tuple[Any, Any]]:
    """The members of a tuple or a data class, each with its declared type, which distinguishes values from names."""
    if isinstance(data, tuple) and get_origin(hint) is tuple:
        hints = get_args(hint)
        return zip(data, repeat(hints[0]) if hints[-1] is ... else hints, strict=False)
    types = field_types(type(data)) if is_dataclass(data) else {}
    return [(getattr(data, name), own) for name, own in types.items()]


def _walk_values(data: Any, hint: Any = None) -> Iterator[ShownValue]:
    """Each value in the data, and each part of a value. A watch of a module can have None, which is left out."""
    if hint == ShownValue and data is not None:
        yield data
    for member, own in _typed_members(data, hint):
        yield from _walk_values(member, own)


def map_values[T](data: T, convert: Callable[[ShownValue], ShownValue], hint: Any = None) -> T:
    """Convert each value in the data, after its parts."""
    found: Any = data
    if members := tuple(map_values(member, convert, own) for member, own in _typed_members(data, hint)):
        found = members if isinstance(data, tuple) else type(data)(*members)
    return cast("T", convert(found) if hint == ShownValue else found)
