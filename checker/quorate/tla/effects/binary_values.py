"""The binary form of values that TLC has in the files of `IOSerialize` and `IODeserialize`.

Model values are not supported, because the form has only their numbers in one run of TLC. It also keeps only one byte
of each character.
"""

import gzip
import struct
import zlib
from collections.abc import Iterator
from enum import IntEnum
from io import BytesIO

from quorate.tla.errors import Unsupported
from quorate.tla.values.forms import InexactNumber, ModelValue, Order, Value, make_function, mixes_kinds
from quorate.tla.values.inexact import inexact_number_error

_MAX_PARTS = 10_000_000
MAX_BYTES = 200_000_000
_GZIP_START = b"\x1f\x8b"
_UNSORTED_KEYS = 2


class _Tag(IntEnum):
    BOOLEAN = 0
    NUMBER = 1
    STRING = 3
    RECORD = 4
    SET = 5
    TUPLE = 7
    FUNCTION = 9
    MODEL_VALUE = 21
    INTERVAL = 23
    REPETITION = 26


def write_binary(value: Value, order: Order, *, is_compressed: bool) -> bytes:
    """Return the content of a file. Raises a Refusal."""
    content = b"".join(_write(value, order))
    return gzip.compress(content, mtime=0) if is_compressed else content


def _write(value: Value, order: Order) -> Iterator[bytes]:
    """Yield the pieces of a value. Sets and keys are marked as unsorted, because each run of TLC has its own order."""
    parts: list[Value] = []
    match value:
        case bool():
            yield struct.pack(">b?", _Tag.BOOLEAN, value)
        case int():
            yield struct.pack(">bi", _Tag.NUMBER, value)
        case str() if value.isascii():
            yield struct.pack(">biii", _Tag.STRING, 0, -1, len(value)) + value.encode()
        case str() | ModelValue():
            raise _unsupported_value_error()
        case InexactNumber():
            raise inexact_number_error(value)
        case frozenset():
            yield struct.pack(">bi", _Tag.SET, -len(value))
            parts = order.sorted(value)
        case tuple():
            yield bytes([_Tag.TUPLE]) + _write_count(len(value))
            parts = [*value]
        case _:
            if all(isinstance(key, str) for key in value):
                yield struct.pack(">bi", _Tag.RECORD, -len(value))
            else:
                yield bytes([_Tag.FUNCTION]) + _write_count(len(value)) + bytes([_UNSORTED_KEYS])
            parts = [part for key in order.sorted(value) for part in (key, value[key])]
    for part in parts:
        yield from _write(part, order)


def _write_count(count: int) -> bytes:
    return struct.pack(">h", count) if count < 1 << 15 else struct.pack(">i", -count)


def _unsupported_value_error() -> Unsupported:
    message = "a binary file with a model value, or with a character outside of ASCII, is not supported"
    return Unsupported(message, None, "use `JsonSerialize` and `JsonDeserialize`")


def parse_binary(content: bytes) -> Value:
    """Return the value in a file. Raises Unsupported, and ValueError with a reason that quotes none of it."""
    try:
        if content.startswith(_GZIP_START):
            content = gzip.GzipFile(fileobj=BytesIO(content)).read(MAX_BYTES)
        stream = BytesIO(content)
        value = _Reader(stream).read_value()
        if not stream.read(1):
            return value
    except RecursionError:
        raise ValueError("is nested too deeply") from None
    except struct.error, zlib.error, LookupError, OSError, EOFError:
        pass
    raise ValueError(f"is not a whole file of `IOSerialize` with at most {MAX_BYTES:,} bytes")


class _Reader:
    """A string or a compound value has a number, in the order of their starts, by which the file can repeat it."""

    def __init__(self, stream: BytesIO) -> None:
        self._stream = stream
        self._started = self._parts = 0
        self._finished: dict[int, tuple[Value, int]] = {}  # each with the number of its parts

    def read_value(self) -> Value:
        self._count_parts(1)
        match tag := self._read("b"):
            case _Tag.BOOLEAN:
                return bool(self._read("b"))
            case _Tag.NUMBER:
                return self._read("i")
            case _Tag.INTERVAL:
                return frozenset(self._read_interval())
            case _Tag.MODEL_VALUE:
                raise _unsupported_value_error()
            case _Tag.REPETITION:
                value, parts = self._finished[self._read_count()]
                self._count_parts(parts)
                return value
        number, parts_before = self._started, self._parts
        self._started += 1
        value = self._read_numbered(tag)
        self._finished[number] = value, self._parts - parts_before
        return value

    def _read_numbered(self, tag: int) -> Value:
        match tag:
            case _Tag.STRING:
                *_, length = (self._read("i") for _ in range(3))
                (text,) = struct.unpack(f"{length}s", self._stream.read(length))
                if not text.isascii():
                    raise _unsupported_value_error()
                return str(text, "ascii")
            case _Tag.TUPLE:
                return tuple(self._read_values(self._read_count()))
            case _Tag.SET:
                return frozenset(_require_one_kind(self._read_values(abs(self._read("i")))))
            case _Tag.RECORD:
                return self._read_pairs(abs(self._read("i")))
            case _Tag.FUNCTION:
                count = self._read_count()
                if self._read("b"):
                    return self._read_pairs(count)
                return make_function({key: self.read_value() for key in self._read_interval()})
        raise LookupError(tag)

    def _read_pairs(self, count: int) -> Value:
        parts = self._read_values(2 * count)
        return make_function(dict(zip(_require_one_kind(parts[::2]), parts[1::2], strict=True)))

    def _read_values(self, count: int) -> list[Value]:
        return [self.read_value() for _ in range(count)]

    def _read_interval(self) -> range:
        numbers = range(self._read("i"), self._read("i") + 1)
        self._count_parts(len(numbers))
        return numbers

    def _read_count(self) -> int:
        first = self._read("h")
        return first if first >= 0 else -(first << 16 | self._read("H"))

    def _read(self, code: str) -> int:
        return int(*struct.unpack(f">{code}", self._stream.read(struct.calcsize(code))))

    def _count_parts(self, count: int) -> None:
        self._parts += count
        if self._parts > _MAX_PARTS:
            raise ValueError(f"has a value with more than {_MAX_PARTS:,} parts")


def _require_one_kind(values: list[Value]) -> list[Value]:
    if mixes_kinds(values):
        raise ValueError("has a set or a domain with values of different kinds")
    return values
