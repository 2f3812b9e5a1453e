"""Reads a key of a function that a trace writes in TLA+, such as `<<a, 1>>`."""

import re
from functools import lru_cache

from quorate.conform.read.events import Json

_TOKEN = re.compile(r'"[^"]*"|<<|>>|\|->|:>|@@|-?\w+|\S')
_CLOSING_BRACKETS = {"<<": ">>", "{": "}", "[": "]", "(": ")"}
_BOOLEANS = {"TRUE": True, "true": True, "FALSE": False, "false": False}


@lru_cache(1 << 12)
def key_as_json(text: str) -> Json:
    """Return the key as a trace writes a value. `a, 1` is a tuple. A text that is not TLA+ is a string."""
    tokens = [">>", *_TOKEN.findall(text)[::-1]]
    try:
        items = _parse_items(tokens, "<<")
    except IndexError, ValueError, RecursionError:
        return text
    return text if tokens or not items or text != text.strip() else items if len(items) > 1 else items[0]


def _parse_value(tokens: list[str]) -> Json:
    if (token := tokens.pop()) in _CLOSING_BRACKETS:
        items = _parse_items(tokens, token)
        return {str(each["key"]): each["value"] for each in items} if token == "[" else items
    return int(token) if re.fullmatch(r"-?[0-9]+", token) else _BOOLEANS.get(token, token.strip('"'))


def _parse_items(tokens: list[str], opening: str) -> list[Json]:
    """Read the items up to the closing bracket. The `tokens` are in reverse order."""
    items, arrow = list[Json](), {"[": "|->", "(": ":>"}.get(opening)
    while tokens[-1] != _CLOSING_BRACKETS[opening]:
        if items:
            _expect(tokens, "@@" if opening == "(" else ",")
        item = _parse_value(tokens)
        if arrow:
            _expect(tokens, arrow)
            item = {"key": item, "value": _parse_value(tokens)}
        items.append(item)
    tokens.pop()
    return items


def _expect(tokens: list[str], token: str) -> None:
    if tokens.pop() != token:
        raise ValueError(token)
