"""The three notations of a history: JSON, Jepsen's EDN and Jepsen's text logs. Each is read one record at a time."""

import json
import re
from collections.abc import Hashable, Iterator
from contextlib import suppress
from decimal import Decimal
from enum import Enum, auto
from functools import lru_cache
from typing import Any

from quorate.files import STRAY_BYTE, is_text, stray_byte_error, strip_escapes
from quorate.history.read import edn
from quorate.history.values import to_hashable
from quorate.source import Diagnostic, Source, Span, SpecError

FORMATS = "a history has a JSON object or an EDN map for each event, or lines such as `0 :invoke :read nil`"

_EDN = re.compile(r"\s*+(?:\[\s*+)?(?:[;(]|#[\w_]|\{\s*:)")
_JSON = re.compile(r"\s*+(?:\[\s*+)?(?:[{\]]|\Z)")


class Notation(Enum):
    JSON = auto()
    EDN = auto()
    TEXT = auto()


def notation_of(source: Source) -> Notation:
    """The notation of a file, by its name or its first characters."""
    if source.name.endswith(".edn") or _EDN.match(source.text):
        return Notation.EDN
    return Notation.JSON if source.name.endswith(("json", ".jsonl")) or _JSON.match(source.text) else Notation.TEXT


def read_records(source: Source, notation: Notation) -> Iterator[tuple[Any, int]]:
    """Each value of a file with its line. A line of a text log without an operation is `{}`. Raises SpecError."""
    if notation is not Notation.TEXT and not source.text.isascii() and STRAY_BYTE.search(source.text):
        raise stray_byte_error(source)
    match notation:
        case Notation.JSON:
            return _json_array(source) if re.match(r"\s*\[", source.text) else _json_lines(source)
        case Notation.EDN:
            return _edn_records(source)
        case Notation.TEXT:
            return _text_records(source)


def parse_value(text: str, notation: Notation) -> Hashable:
    """A value from the command line, in the notation of the files or else in the other one. Raises ValueError."""
    readers = (
        (_DECODER.decode, edn.read_only_value) if notation is Notation.JSON else (edn.read_only_value, _DECODER.decode)
    )
    if text == "null":  # a symbol in EDN
        return None
    for read in readers:
        with suppress(*_INVALID):
            return to_hashable(read(text))
    raise ValueError("it is neither JSON nor EDN")


def error_in(source: Source, line: int, message: str, hint: str | None = None, code: str = "Q1001") -> SpecError:
    """An error that shows a line."""
    return SpecError([Diagnostic(code, message, Span(source, line, 1, line, len(source.line(line)) + 1), hint)])


def _nonblank_lines(text: str) -> Iterator[tuple[str, int]]:
    """The lines that are not blank, with their numbers. A list of all lines would double the memory."""
    for number, found in enumerate(re.finditer(r".*\n?", text), start=1):
        if line := found[0].strip():
            yield line, number


# --- JSON -----------------------------------------------------------------------------------------


def _reject_constant(name: str) -> None:
    raise ValueError(f"{name} is not valid JSON")


_DECODER = json.JSONDecoder(parse_float=Decimal, parse_constant=_reject_constant)
_INVALID = (ValueError, ArithmeticError, RecursionError)
_START, _COMMA, _END = re.compile(r"\s*\[\s*"), re.compile(r"\s*,\s*"), re.compile(r"\s*\]\s*\Z")


def _json_lines(source: Source) -> Iterator[tuple[Any, int]]:
    for line, number in _nonblank_lines(source.text):
        try:
            value, end = _DECODER.raw_decode(line)
        except _INVALID:
            end = 0
        if end < len(line):
            raise error_in(source, number, "this line is not valid JSON", FORMATS)
        yield value, number


def _json_array(source: Source) -> Iterator[tuple[Any, int]]:
    text, line, start, end = source.text, 1, 0, 0
    separator = _START.match(text)
    if separator and _END.match(text, separator.end()):
        return
    while separator:
        line += text.count("\n", start, start := separator.end())
        try:
            item, end = _DECODER.raw_decode(text, start)
        except _INVALID as error:
            raise error_in(source, getattr(error, "lineno", line), "this is not valid JSON", FORMATS) from None
        yield item, line
        separator = _COMMA.match(text, end)
    if not _END.match(text, end):
        message = "this is not valid JSON: a `,` or the final `]` must follow"
        raise error_in(source, line + text.count("\n", start, end), message, FORMATS)


# --- Jepsen ---------------------------------------------------------------------------------------


def _edn_records(source: Source) -> Iterator[tuple[Any, int]]:
    try:
        yield from edn.read_values(source.text)
    except edn.EdnError as error:
        raise error_in(source, error.line, f"this is not valid EDN: {error}") from None


_LOGGED = re.compile(
    r'(?:^|\bjepsen\.\w++(?::| -)?\s++)[:"]?([-\w.]++)"?\s++:(invoke|ok|fail|info)(?:\s++|$)(.*)',
)
_OPERATION = re.compile(r"(?:^|\d\s++):(?:invoke|ok|fail|info)\s++:\w")
_TORN_START = re.compile(rf"{_OPERATION.pattern}|\bjepsen\.ut")
_START_OF_OPERATION = re.compile(r"(?:^|\bjepsen\.util(?::| -)?\s++)\d++(?:\s++:|$)")


def first_damaged_line(source: Source) -> int | None:
    """The first line of a text log, other than its last, that may have an operation which is not read."""
    damaged = None
    for line, number in _nonblank_lines(source.text):
        if damaged is not None:
            return damaged
        if found := _LOGGED.search(line):
            may_hide = _OPERATION.search(found[3]) or _TORN_START.search(line, 0, found.start())  # joined lines
        else:
            may_hide = _OPERATION.search(line) or _START_OF_OPERATION.search(line)
        is_plain = line.isascii() and line.replace("\t", " ").isprintable()
        if may_hide or not (is_plain or is_text(strip_escapes(line.encode(errors="surrogateescape")))):
            damaged = number
    return None


def _text_records(source: Source) -> Iterator[tuple[Any, int]]:
    """The operations of `jepsen.log` or `history.txt`."""
    for line, number in _nonblank_lines(source.text):
        try:
            members = _parse_log_line(line)
            if members and not line.isascii() and members != _parse_log_line(STRAY_BYTE.sub("?", line)):
                raise stray_byte_error(source, number)
        except ValueError as error:
            raise error_in(source, number, f"this operation cannot be read: {error}") from None
        yield members, number


@lru_cache(maxsize=4096)
def _parse_log_line(line: str) -> dict[str, Any]:
    """The event in a line: process, type, operation and value. Any text can follow. Raises ValueError."""
    found = _LOGGED.search(line)
    if found is None:
        return {}
    process, kind, rest = found.groups()
    if process == "nemesis":
        return {"process": process, "type": kind}
    f, value = edn.read_first_pair(rest)
    return {
        "process": int(process) if re.fullmatch(r"-?\d+", process) else process,
        "type": kind,
        "f": f,
        "value": value,
    }
