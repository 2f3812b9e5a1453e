"""A reader for EDN, the notation of Jepsen's histories, limited to what those histories contain.

The format is described at https://github.com/edn-format/edn. Vectors and lists become tuples, sets frozensets and maps
dicts. Keywords, symbols, characters, numbers with a point and tagged values become an `EdnValue`. Metadata is skipped.
A map at the top level is a record: it loses its tag (`#jepsen.history.Op{…}`), and its keys become strings.

Jepsen prints with Clojure's `prn`, so this also reads `#'var`, `#:namespace{…}` and `#<object>`.
"""

import re
import sys
from collections.abc import Hashable, Iterator
from decimal import MAX_EMAX, Decimal
from functools import lru_cache
from typing import Any

from quorate.history.read.times import parse_instant
from quorate.history.values import EdnType, EdnValue, to_hashable, untag

_TOKEN = re.compile(
    r"[\s,]+|;[^\n]*|("
    r'#_|#\{|#<[^\n]*?>(?=[\s,\])}]|$)|[\[\](){}]|"(?:[^"\\]|\\.)*"|\\(?:u[0-9a-fA-F]{4}|[a-zA-Z]+|\S)|\^(?=[{"])|#?[^\s,;\[\](){}"]+)',
    re.DOTALL,
)
_PLAIN_MAP = re.compile(r'([\s,]*+)(?:#jepsen\.history\.Op)?\{([^{}()";#^\\]*+)\}')
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f"}
_CHARACTERS = {"newline": "\n", "tab": "\t", "return": "\r", "space": " ", "backspace": "\b", "formfeed": "\f"}
_CLOSERS = {"[": "]", "(": ")", "{": "}", "#{": "}"}
_MAX_DEPTH = 100


class EdnError(ValueError):
    """The text is not valid EDN. `line` is the line number, from 1."""

    def __init__(self, message: str, line: int) -> None:
        super().__init__(message)
        self.line = line


def read_values(text: str) -> Iterator[tuple[Any, int]]:
    """All values of a text, or, if it is one vector or list, the items of that; each with its first line.

    Raises EdnError.
    """
    return _Reader(text).read_all()


@lru_cache(maxsize=4096)
def read_first_pair(text: str) -> tuple[Any, Any]:
    """The first two values of a text. Raises ValueError."""
    reader = _Reader(text)
    return reader.read_value(1), reader.read_value(1)


def read_only_value(text: str) -> Any:
    """The value of a text that has exactly one. Raises ValueError."""
    reader = _Reader(text)
    value = reader.read_value(1)
    if reader.next_token() is not None:
        raise reader.error("there is text after the value")
    return value


_END = object()
"""Marks the end of a collection."""


class _Reader:
    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0  # end of the last token
        self.begun = 1  # line of the last value at top level
        self.token = 0  # start of the last token
        self.line, self.counted = 1, 0  # line number of the offset `counted`

    def read_all(self) -> Iterator[tuple[Any, int]]:
        first = self.next_token()
        while first is not None and first[0] == "#" and first not in ("#_", "#{"):
            first = self.next_token()
        if first in ("[", "("):
            yield from self.read_items(_CLOSERS[first])
            if self.next_token() is not None:
                raise self.error("there is text after the end of the vector")
        else:
            self.at = 0
            yield from self.read_items(None)

    def read_items(self, closer: str | None) -> Iterator[tuple[Any, int]]:
        while True:
            yield from self.read_plain_maps()
            value = self.read_value(0, closer, closer is None)
            if value is _END:
                return
            yield {untag(k): v for k, v in value.items()} if type(value) is dict else value, self.begun

    def read_plain_maps(self) -> Iterator[tuple[Any, int]]:
        """The next maps, as long as they have only atoms and vectors, and a comma after each entry.

        Jepsen writes nearly all events so, and most of their entries repeat. This is much faster than `value`.
        """
        line = self.line_of(self.at)
        while found := _PLAIN_MAP.match(self.text, self.at):
            space, entries = found.groups()
            try:
                members = dict(map(_parse_plain_entry, entries.split(",")))
            except ValueError:
                return
            line += space.count("\n")
            yield members, line
            line += entries.count("\n")
            self.at = found.end()

    def read_value(self, depth: int, closer: str | None = None, may_end: bool = False) -> Any:
        """The next value; `_END` at `closer`, and at the end of the text if `may_end`."""
        if depth > _MAX_DEPTH:
            raise self.error(f"the value is nested too deeply: the limit is {_MAX_DEPTH} levels")
        token = self.next_token()
        while token == "#_" or (token is not None and token[0] == "^"):
            if token in ("#_", "^"):
                self.read_value(depth + 1)
            token = self.next_token()
        if depth == 0:
            self.begun = self.line_of(self.token)
        if token is None:
            if may_end:
                return _END
            raise self.error(f"the text ends before the closing `{closer}`" if closer else "the text ends too early")
        if token == closer:
            return _END
        if token in _CLOSERS:
            return self.read_collection(token, depth)
        if token in ("]", ")", "}"):
            raise self.error(f"`{token}` has no opening bracket")
        if token[0] == "#" and token[:2] not in ("##", "#'", "#<"):
            value = self.read_value(depth + 1)
            return _normalize_tagged(token, value) if depth else value
        try:
            return _parse_atom(token)
        except ValueError as error:
            raise self.error(str(error)) from None

    def read_collection(self, opener: str, depth: int) -> Any:
        items = []
        while (value := self.read_value(depth + 1, _CLOSERS[opener])) is not _END:
            items.append(value)
        if opener == "#{":
            return frozenset(map(to_hashable, items))
        if opener == "{":
            if len(items) % 2:
                raise self.error("a map has a key without a value")
            return dict(zip(map(to_hashable, items[::2]), items[1::2], strict=True))
        return tuple(items)

    def next_token(self) -> str | None:
        while self.at < len(self.text):
            found = _TOKEN.match(self.text, self.at)
            if found is None:
                self.token = self.at
                raise self.error(f"unexpected text {self.text[self.at : self.at + 20]!r}")
            self.at = found.end()
            if found[1] is not None:
                self.token = found.start()
                return found[1]
        self.token = self.at
        return None

    def line_of(self, place: int) -> int:
        if place < self.counted:
            return self.text.count("\n", 0, place) + 1
        self.line += self.text.count("\n", self.counted, place)
        self.counted = place
        return self.line

    def error(self, message: str) -> EdnError:
        return EdnError(message, self.line_of(self.token))


@lru_cache(maxsize=4096)
def _parse_plain_entry(text: str) -> tuple[str, Any]:
    """A key and its value, of atoms and vectors. Raises ValueError for anything else."""
    items: list[Any] = []
    outer: list[list[Any]] = []
    for token in text.replace("[", " [ ").replace("]", " ] ").split():
        if token.isdecimal():
            items.append(int(token))
        elif token not in ("[", "]"):
            items.append(_parse_atom(token))
        elif token == "[" and len(outer) < _MAX_DEPTH - 1:
            outer.append(items)
            items = []
        elif token == "]" and outer:
            outer[-1].append(tuple(items))
            items = outer.pop()
        else:
            raise ValueError(text)
    key, value = items
    if outer or not isinstance(untag(key), str):
        raise ValueError(text)
    return untag(key), value


@lru_cache(maxsize=4096)
def _parse_atom(token: str) -> Any:
    """The value of a token that is not a bracket. Raises ValueError for a number that is too large."""
    match token:
        case "nil":
            return None
        case "true" | "false":
            return token == "true"
    if token[0] == ":":
        return EdnValue(EdnType.KEYWORD, token[1:])
    if token[0] == '"':
        text = re.sub(r"\\(u[0-9a-fA-F]{4}|.)", lambda m: _unescape(m[1]), token[1:-1], flags=re.DOTALL)
        return text.encode("utf-16", "surrogatepass").decode("utf-16", "surrogatepass")  # joins surrogate pairs
    if token[0] == "\\":
        name = token[1:]
        is_code = re.fullmatch(r"u[0-9a-fA-F]{4}", name)
        return EdnValue(EdnType.CHARACTER, _unescape(name) if is_code else _CHARACTERS.get(name, name))
    if not re.fullmatch(r"[+-]?\d+(N|(\.\d*)?([eE][+-]?\d+)?M?)", token):
        return EdnValue(EdnType.SYMBOL, token)
    try:
        if token[-1] == "M":
            return EdnValue(EdnType.DECIMAL, Decimal(token[:-1]))
        return EdnValue(EdnType.FLOAT, float(token)) if re.search("[.eE]", token) else int(token.rstrip("N"))
    except ValueError, ArithmeticError:
        limits = f"{sys.get_int_max_str_digits():,} digits, and an exponent of {MAX_EMAX:,}"
        raise ValueError(f"a number is too large: the limits are {limits}") from None


def _unescape(text: str) -> str:
    return chr(int(text[1:], 16)) if len(text) == 5 else _ESCAPES.get(text, text)


def _normalize_tagged(tag: str, value: Any) -> Any:
    """A value with a tag, in one form for all ways to write it."""
    match tag, value:
        case "#uuid", str():
            value = value.lower()
        case "#inst", str():
            value = str(parse_instant(value) or value)
        case _, dict() if tag.startswith("#:"):
            return {_qualify_key(key, tag[2:]): item for key, item in value.items()}
    return EdnValue(tag, to_hashable(value))


def _qualify_key(key: Hashable, namespace: str) -> Hashable:
    """A key of a map that is written as `#:namespace{…}`."""
    match key:
        case EdnValue(EdnType.KEYWORD | EdnType.SYMBOL as kind, str(name)):
            return EdnValue(kind, name.removeprefix("_/") if "/" in name else f"{namespace}/{name}")
        case _:
            return key
