"""The one way to read a file that a user names.

A file can be compressed, `-` is standard input, and text can be UTF-8, UTF-16 or UTF-32, with or without a byte order
mark. All readers get UTF-8 without the mark. Bytes that are not valid UTF-8 are passed on, because only the reader of
a format knows whether they matter.

A file can be joined from parts. All of them are read if they are compressed, or if they are text in one encoding.
The usual other mixtures are errors. A reader that skips lines must ask `is_text`, to notice all others.
"""

from __future__ import annotations

import codecs
import io
import os
import re
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import closing, suppress
from typing import Any, Final, TypeVar

from quorate.source import Diagnostic, SpecError
from quorate.support.checkout import ALLOW_VARIABLE, why_forbidden
from quorate.support.nesting import stack_limit

STANDARD_INPUT: Final = "-"
BLOCK_SIZE: Final = 1 << 16

observers: Final[list[Callable[[str], None]]] = []
"""They get the name of each file before it is opened."""

_LONGEST_LINE = 1 << 26
_MAGIC = 5  # the bytes that `_COMPRESSED` needs
_COMPRESSED = re.compile(rb"(?P<gzip>\x1f\x8b)|(?P<bzip2>BZh[1-9][1\x17])|(?P<xz>\xfd7zXZ)|(?P<zstd>\x28\xb5\x2f\xfd)")
# A search with one pattern for each is much faster than with alternatives, because each begins with fixed bytes.
_PACKED = {
    "gzip data": re.compile(rb"\x1f\x8b\x08[\0-\x1f]"),
    "bzip2 data": re.compile(rb"BZh[1-9]1AY&SY.{4}[\0-\x07]", re.DOTALL),
    "xz data": re.compile(rb"\xfd7zXZ\0"),
    "zstd data": re.compile(rb"\x28\xb5\x2f\xfd"),
    "lzma data": re.compile(rb"\]\0\0..\xff{8}", re.DOTALL),
    "lz4 data": re.compile(rb"\x04\x22\x4d\x18"),
    "zip data": re.compile(rb"PK\x03\x04"),
}
_NOT_IN_UTF8 = {**_PACKED, "text in UTF-16 or UTF-32": re.compile(rb"\0(?:[\t-~]\0{1,3}){7}\n")}
_NOT_IN_WIDE = {**_PACKED, "text in UTF-8": re.compile(rb"[ -~]{6}[a-z]{3} [a-z]{2}[ -~]{12}")}
_WIDE_LINE_END = re.compile(rb"(?:[\r -~](\0|\0\0\0))(?:[\r -~]\1){3}\n")
_OVERLAP = 32  # more bytes than any of these patterns needs
_JOIN_HINT = "unpack each part and save it as UTF-8, and then join them; or compress each part before you join them"
# Without a byte order mark, the zero bytes of the first character show the encoding, as in RFC 4627.
_WIDE = {
    "utf-32-le": re.compile(rb"\xff\xfe\0\0|[\t-~]\0\0\0"),
    "utf-32-be": re.compile(rb"\0\0\xfe\xff|\0\0\0[\t-~]"),
    "utf-16-le": re.compile(rb"\xff\xfe|[\t-~]\0"),
    "utf-16-be": re.compile(rb"\xfe\xff|\0[\t-~]"),
}

_CONTROL = re.compile(r"[\0-\x08\x0e-\x1f]")
_NARROW_LINE = re.compile(rb"[ -~]{9}\r?\n")
_ESCAPE = re.compile(r"\x1b(?:\[[0-?]{0,40}[@-~]|[()][0-~])")

_Pause = TypeVar("_Pause", bytes, None)
"""None stands for "nothing new yet" in a file that is still being written."""


def read_bytes(name: str, most: int | None = None) -> bytes:
    """The content of a file as UTF-8, or its start if it has more than `most` bytes. Raises SpecError."""
    content = bytearray()
    with closing(read_blocks(name)) as parts:
        for block in parts:
            content += block
            if most is not None and len(content) > most:
                break
    return bytes(content)


def read_text(name: str) -> str:
    """The text of a file in which each byte matters. Raises SpecError, with Q0703 for a byte that is not UTF-8."""
    content = read_bytes(name)
    try:
        return text_of(content, "strict")
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise read_error("Q0703", name, f"line {line} is not UTF-8", "save it with the encoding UTF-8") from None


def read_toml(name: str) -> dict[str, Any]:
    """The content of a TOML file. Raises SpecError if it cannot be read, and ValueError if it is not TOML."""
    import tomllib

    content = read_bytes(name)
    try:
        found = tomllib.loads(text_of(content))
        if repr(found) != repr(tomllib.loads(text_of(content, "ignore"))):
            raise ValueError("a text in it is not UTF-8")
    except RecursionError:
        raise ValueError(f"it is nested too deeply: {stack_limit()}") from None
    return found


def text_of(content: bytes, errors: str = "replace") -> str:
    """UTF-8 as text, with line ends as `\\n` and without a byte order mark."""
    return content.decode("utf-8-sig", errors).replace("\r\n", "\n").replace("\r", "\n")


def read_file_lines(name: str) -> Iterator[bytes]:
    """The lines of a file as UTF-8, with their line ends. Raises SpecError."""
    return split_lines(name, read_blocks(name))


def read_blocks(name: str) -> Generator[bytes, None, None]:
    """The content of a file as UTF-8, in parts. Raises SpecError (Q0701, Q0702, Q0705, Q1020)."""
    with open_stored(name) as stream:
        try:
            yield from as_utf8(reject_mixed_content(name, _decompress(name, stream)))
        except OSError as error:
            raise unreadable_error(name, error) from None


def open_stored(name: str) -> io.BufferedReader:
    """The bytes of a file as they are stored. Raises SpecError (Q0701, Q0702, Q0705, Q0726)."""
    if name != STANDARD_INPUT and (reason := why_forbidden(name)):
        directory = os.path.join(os.path.dirname(os.path.realpath(name)), "")
        hint = f"copy it into the project; or, if its directory has no secrets, set `{ALLOW_VARIABLE}={directory}`"
        raise read_error("Q0726", name, reason, hint)
    for observe in observers:
        observe(name)
    try:
        return open(0, "rb", closefd=False) if name == STANDARD_INPUT else open(name, "rb")
    except (OSError, ValueError) as error:
        raise unreadable_error(name, error) from None


def unreadable_error(name: str, error: OSError | ValueError) -> SpecError:
    """The error for a file that cannot be opened or read."""
    if isinstance(error, FileNotFoundError):
        return SpecError([Diagnostic("Q0701", f"there is no file `{name}`", hint="check the path")])
    if isinstance(error, IsADirectoryError):
        return SpecError([Diagnostic("Q0702", f"`{name}` is a directory", hint="name one of its files")])
    reason = error.strerror if isinstance(error, OSError) and error.strerror else str(error)
    return read_error("Q0705", name, reason, "check its name and its permissions")


def read_error(code: str, name: str, reason: str, hint: str) -> SpecError:
    return SpecError([Diagnostic(code, f"`{name}` cannot be read: {reason}", hint=hint)])


# --- compression ------------------------------------------------------------------------------------


def compression_of(start: bytes) -> str | None:
    """The program that compressed a file with this start, or None."""
    found = _COMPRESSED.match(start)
    return found and found.lastgroup


def pipe_hint(method: str, name: str) -> str:
    return f"pipe the output of `{method} -dc {name}` into the command, and name the file `-`"


def _decompress(name: str, stream: io.BufferedReader) -> Iterator[bytes]:
    data = stream.read(_MAGIC)
    if compression_of(data) is None:
        yield data
        yield from iter(lambda: stream.read1(BLOCK_SIZE), b"")
        return
    while method := compression_of(data):
        data = yield from _decompress_part(name, method, data, stream)
        while len(data := data.lstrip(b"\0")) < _MAGIC and (more := stream.read1(BLOCK_SIZE)):  # zeros are padding
            data += more
    if data:
        raise read_error("Q1020", name, "its compressed data is followed by other data", _JOIN_HINT)


def _decompress_part(name: str, method: str, data: bytes, stream: io.BufferedReader) -> Generator[bytes, None, bytes]:
    """The content of the compressed part that begins with `data`. Returns the bytes that were read beyond its end."""
    if method == "zstd":
        raise read_error("Q1020", name, "it is compressed with zstd", pipe_hint(method, name))
    unpacker, damage = _decompressor(method)
    with suppress(damage):
        while True:
            yield (block := unpacker.decompress(data, BLOCK_SIZE))
            if unpacker.eof:
                return bytes(unpacker.unused_data)
            data = unpacker.unconsumed_tail if method == "gzip" else b""
            if not block and not data and not (data := stream.read1(BLOCK_SIZE)):
                break
    raise read_error("Q1020", name, f"its {method} data is damaged or incomplete", f"test it with `{method} -t`")


def _decompressor(method: str) -> tuple[Any, type[Exception]]:
    """A decompressor for one part, and the error that damaged data causes.

    The file classes of `bz2` and `lzma` cannot be used, because they ignore data after the last valid part.
    """
    if method == "gzip":
        import zlib

        return zlib.decompressobj(16 + zlib.MAX_WBITS), zlib.error
    if method == "bzip2":
        import bz2

        return bz2.BZ2Decompressor(), OSError
    import lzma

    return lzma.LZMADecompressor(), lzma.LZMAError


def reject_mixed_content(name: str, parts: Iterable[bytes | _Pause]) -> Iterator[bytes | _Pause]:
    """The parts of a text. Raises SpecError (Q1020) if it contains compressed data, or lines in another encoding."""
    start, recent, line, size = b"", b"", 1, 0
    for part in parts:
        if part is not None:
            start, recent = start + part[: 4 - len(start)], recent[-_OVERLAP:] + part
            line, size = line + part.count(b"\n"), size + len(part)
            if _has_other_wide_line(encoding_of(start), recent, size - len(recent)):
                raise read_error(
                    "Q1020", name, "it continues with text in another form of UTF-16 or UTF-32", _JOIN_HINT
                )
            for what, pattern in (_NOT_IN_UTF8 if encoding_of(start) == "utf-8" else _NOT_IN_WIDE).items():
                if found := pattern.search(recent):
                    line -= recent.count(b"\n", found.start())
                    raise read_error("Q1020", name, f"it continues with {what} in line {line}", _JOIN_HINT)
        yield part


def _has_other_wide_line(encoding: str, data: bytes, offset: int) -> bool:
    """Whether a line in this part of UTF-16 or UTF-32 text has another width, byte order or alignment."""
    end = "\n".encode(encoding)
    return len(end) > 1 and any(
        (len(each[1]) + 1, (offset + each.end() - 1) % len(end)) != (len(end), end.index(b"\n"))
        for each in _WIDE_LINE_END.finditer(data)
    )


# --- encodings and lines ----------------------------------------------------------------------------


def encoding_of(start: bytes) -> str:
    """The encoding of a text with these first four bytes."""
    return next((name for name, pattern in _WIDE.items() if pattern.match(start)), "utf-8")


def strip_escapes(line: bytes) -> str:
    """A line of a log without the escape sequences of a terminal, such as colours."""
    return _ESCAPE.sub("", line.decode(errors="replace"))


def is_text(line: str) -> bool:
    """Whether a `strip_escapes` was read in its own encoding, and is not binary data.

    Its only control characters are white space, and fewer than half of its bytes are not UTF-8. If it has letters, it
    has some ASCII. Narrow text that is read as wide has none, or gives a line of ASCII if it is encoded again.
    """
    if _CONTROL.search(line):
        return False
    if (line := line.strip()).isascii():
        return True
    if any(_NARROW_LINE.search(line.encode(wide)) for wide in ("utf-16-le", "utf-16-be")):
        return False
    return 2 * line.count("\ufffd") < len(line) and (min(line).isascii() or not any(map(str.isalpha, line)))


def as_utf8(parts: Iterable[bytes | _Pause]) -> Iterator[bytes | _Pause]:
    """The parts of a text in UTF-8, without a byte order mark."""
    start, rest = b"", iter(parts)
    for part in rest:
        if part is None:
            yield part
        elif len(start := start + part) >= 4:
            break
    encoding = encoding_of(start)
    if encoding == "utf-8":
        yield start.removeprefix(codecs.BOM_UTF8)
        yield from rest
        return
    decode = codecs.getincrementaldecoder(encoding)("replace").decode
    yield decode(start).removeprefix("\ufeff").encode()
    for part in rest:
        yield part if part is None else decode(part).encode()
    yield decode(b"", True).encode()


def split_lines(name: str, parts: Iterable[bytes | _Pause]) -> Iterator[bytes | _Pause]:
    """The lines in the parts of a text. CR alone ends a line only in a file without any LF."""
    rest, has_lf = bytearray(), False
    for part in parts:
        if part is None:
            yield part
        elif end := part.rfind(b"\n") + 1:
            yield from io.BytesIO(rest + part[:end])
            rest, has_lf = bytearray(part[end:]), True
        else:
            rest += part
            if len(rest) > _LONGEST_LINE:
                raise read_error("Q1020", name, "a line is longer than 64 MiB", "write one event on each line")
    yield from io.BytesIO(rest if has_lf else rest.replace(b"\r", b"\n"))
