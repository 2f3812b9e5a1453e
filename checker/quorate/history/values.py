"""Values read from JSON and EDN in a hashable form, and their text.

Two values are equal here only if they are equal in the file: Python treats `True` as 1 and cannot hash lists or dicts.
"""

from __future__ import annotations

import json
from collections.abc import Hashable
from enum import Enum
from typing import Any

from quorate.support.frozen import frozen

_DEEPEST = 100
_WIDEST = 60
_PLAIN = frozenset({int, str, type(None)})


class Truth(Enum):
    FALSE = "false"
    TRUE = "true"


@frozen
class Dictionary:
    items: frozenset[tuple[Hashable, Hashable]]


def immutable(value: Any, depth: int = 0) -> Hashable:
    """The value in a hashable form. Raises ValueError if it is nested too deeply."""
    if depth > _DEEPEST:
        raise ValueError("it is nested too deeply")
    match value:
        case _ if type(value) in _PLAIN:
            return value  # type: ignore[no-any-return]
        case bool():
            return Truth.TRUE if value else Truth.FALSE
        case list() | tuple():
            return tuple([item if type(item) in _PLAIN else immutable(item, depth + 1) for item in value])
        case set() | frozenset():
            return frozenset(immutable(item, depth + 1) for item in value)
        case dict():
            return Dictionary(frozenset((immutable(k, depth + 1), immutable(v, depth + 1)) for k, v in value.items()))
        case _:
            assert isinstance(value, Hashable)
            return value


def shown(value: Hashable) -> str:
    """The value as text. Strings have quotes only where they could be mistaken for another value."""
    text = _text(value)
    if value is None:
        text = "nothing"
    elif isinstance(value, str) and value != "nothing" and not _is_json(value):
        text = value
    return text if len(text) <= _WIDEST else text[: _WIDEST - 3] + "..."


def _text(value: Hashable) -> str:
    match value:
        case Truth():
            return value.value
        case tuple():
            return f"[{', '.join(map(_text, value))}]"
        case frozenset():
            return f"{{{', '.join(_text(item) for item in _sorted(value))}}}"
        case Dictionary(items):
            return f"{{{', '.join(f'{_text(k)}: {_text(v)}' for k, v in _sorted(items))}}}"
        case None | str() | int() | float():
            return json.dumps(value)
        case _:
            return str(value)


def _sorted(items: frozenset[Any]) -> list[Any]:
    """Numbers in numerical order, then everything else in the order of its text."""
    return sorted(items, key=lambda v: (0, v, "") if isinstance(v, int | float) else (1, 0, _text(v)))


def _is_json(text: str) -> bool:
    try:
        json.loads(text)
    except (ValueError, RecursionError):
        return False
    return True
