"""Values read from JSON and EDN in a hashable form, and their text.

Two values are equal here only if they are equal in the file. Python treats `True` and `1.0` as 1, has no keywords, and
cannot hash lists or dicts.
"""

import json
from collections.abc import Hashable
from enum import Enum
from typing import Any

from quorate.support.frozen import frozen

_MAX_DEPTH = 100
_MAX_WIDTH = 60
_PLAIN = frozenset({int, str, type(None)})


class Truth(Enum):
    FALSE = "false"
    TRUE = "true"


@frozen
class Dictionary:
    items: frozenset[tuple[Hashable, Hashable]]


class EdnType(Enum):
    """The types of EDN whose values Python would confuse with strings or integers, and how they are written."""

    KEYWORD = ":{}"
    SYMBOL = "{}"
    CHARACTER = "\\{}"
    FLOAT = "{!r}"
    DECIMAL = "{}M"


@frozen
class EdnValue:
    """A value with its type, or with a tag such as `#uuid`."""

    tag: EdnType | str
    content: Hashable


def untag(value: Any) -> Any:
    """The value without its EDN type or tag, for places where only a name, a number or a collection makes sense."""
    return value.content if type(value) is EdnValue else value


def has_edn_value(value: Any) -> bool:
    """Whether a value or one of its items has a type of EDN, and so equals no value of JSON."""
    return type(value) is EdnValue or (isinstance(value, list | tuple) and any(map(has_edn_value, value)))


def to_hashable(value: Any, depth: int = 0) -> Hashable:
    """The value in a hashable form. Raises ValueError if it is nested too deeply."""
    if type(value) in _PLAIN:
        return value  # type: ignore[no-any-return]
    if depth > _MAX_DEPTH:
        raise ValueError(f"it is nested too deeply: the limit is {_MAX_DEPTH} levels")
    match value:
        case list() | tuple():
            return tuple([item if type(item) in _PLAIN else to_hashable(item, depth + 1) for item in value])
        case bool():
            return Truth.TRUE if value else Truth.FALSE
        case set() | frozenset():
            return frozenset(to_hashable(item, depth + 1) for item in value)
        case dict():
            return Dictionary(
                frozenset((to_hashable(k, depth + 1), to_hashable(v, depth + 1)) for k, v in value.items())
            )
        case _:
            assert isinstance(value, Hashable)
            return value


def show_value(value: Hashable) -> str:
    """The value as short text. Strings have quotes only where they could be mistaken for another value."""
    if value is None:
        return "nothing"
    is_word = isinstance(value, str) and value != "nothing" and value[:1] not in ":\\#" and not _is_json(value)
    text = str(value) if is_word else to_literal(value)
    return text if len(text) <= _MAX_WIDTH else text[: _MAX_WIDTH - 3] + "..."


def show_key(key: Hashable) -> str:
    """A key as short text. A keyword has no colon."""
    return show_value(untag(key))


def to_literal(value: Hashable, edn: bool = False) -> str:
    """The complete text of a value, in EDN or as close to JSON as its types allow."""
    match value:
        case Truth():
            return value.value
        case tuple():
            return f"[{', '.join(to_literal(item, edn) for item in value)}]"
        case frozenset():
            return f"{'#' * edn}{{{', '.join(to_literal(item, edn) for item in _sort_for_display(value))}}}"
        case Dictionary(items):
            entries = (
                f"{to_literal(k, edn)}{':' * (not edn and type(k) is str)} {to_literal(v, edn)}"
                for k, v in _sort_for_display(items)
            )
            return f"{{{', '.join(entries)}}}"
        case EdnValue(EdnType() as kind, inside):
            return kind.value.format(inside)
        case EdnValue(tag, inside):
            return f"{tag} {to_literal(inside, edn)}"
        case None:
            return "nil" if edn else "null"
        case str():
            return json.dumps(value)
        case _:
            return str(value)


def _sort_for_display(items: frozenset[Any]) -> list[Any]:
    """Integers in numerical order, then everything else in the order of its text."""
    return sorted(items, key=lambda v: (0, v, "") if isinstance(v, int) else (1, 0, to_literal(v)))


def _is_json(text: str) -> bool:
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return False
    return True
