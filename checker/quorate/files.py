"""The one way to read a file that a user names.

A file can be compressed, and `-` is standard input. Text is UTF-8, with an optional byte order mark, and
`decode_text` refuses anything else. A log can have damaged lines, so its reader gets bytes and decides whether they
matter. A reader that skips lines must ask `is_text` about each.

A file can be joined from parts, which must be all compressed or all plain. xopen is not used, because it silently
drops text after a bzip2 or xz stream.
"""

import codecs
import errno
import io
import os
import re
import shlex
import stat
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import closing, suppress
from typing import Any, Final

from quorate.source import Diagnostic, Source, Span, SpecError
from quorate.support.checkout import ALLOW_VARIABLE, why_forbidden
from quorate.support.nesting import stack_limit

STANDARD_INPUT: Final = "-"
BLOCK_SIZE: Final = 1 << 16

STRAY_BYTE: Final = re.compile("[\udc80-\udcff]")
"""A byte that is not UTF-8, in a text that was decoded with `surrogateescape`."""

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
_OVERLAP = 32  # more bytes than any of these patterns needs
_JOIN_HINT = "unpack each part, and then join them; or compress each part before you join them"
# UTF-16 and UTF-32 can be valid UTF-8 with zero bytes, which in a log would pass for the hole after a crash.
_WIDE_START = re.compile(rb"\xff\xfe|\xfe\xff|\0{1,3}[^\0]|[^\0]\0")
_WIDE_LINE = re.compile(rb"\0(?:[\t-~]\0{1,3}){7}\n")

_CONTROL = re.compile(r"[\0-\x08\x0e-\x1f]")
_ESCAPE = re.compile(r"\x1b(?:\[[0-?]{0,40}[@-~]|[()][0-~])")


class UnreadableFile(SpecError):
    """The error for a file in another encoding (Q0703), or one that the system refuses to read (Q0705)."""


def read_bytes(name: str, most: int | None = None) -> bytes:
    """The content of a file, or its start if it has more than `most` bytes. Raises SpecError."""
    content = bytearray()
    with closing(read_blocks(name)) as parts:
        for block in parts:
            content += block
            if most is not None and len(content) > most:
                break
    return bytes(content)


def read_text(name: str) -> str:
    """The text of a file. Raises SpecError."""
    return decode_text(name, read_bytes(name))


def read_toml(name: str) -> dict[str, Any]:
    """The content of a TOML file. Raises SpecError if it cannot be read, and ValueError if it is not TOML."""
    import tomllib

    try:
        return tomllib.loads(read_text(name))
    except RecursionError:
        raise ValueError(f"it is nested too deeply: {stack_limit()}") from None


def read_file_lines(name: str) -> Iterator[bytes]:
    """The lines of a file, with their line ends. Raises SpecError."""
    return split_lines(name, read_blocks(name))


def read_blocks(name: str) -> Generator[bytes]:
    """The content of a file in parts, without a byte order mark. Raises SpecError (Q0701 to Q0705, Q1020)."""
    with open_stored(name) as stream:
        try:
            yield from checked_blocks(name, _decompress(name, stream))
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


def may_be_file(path: str | os.PathLike[str]) -> bool:
    """Like `os.path.isfile`, but also true if a missing permission or another error hides the answer.

    Use it where a missing file would be skipped or replaced by another. Reading the file then reports the reason.
    """
    return _may_be(stat.S_ISREG, path)


def may_be_directory(path: str | os.PathLike[str]) -> bool:
    return _may_be(stat.S_ISDIR, path)


def _may_be(is_kind: Callable[[int], bool], path: str | os.PathLike[str]) -> bool:
    try:
        return is_kind(os.stat(path).st_mode)
    except (OSError, ValueError) as error:
        return not means_absent(error)


def means_absent(error: OSError | ValueError) -> bool:
    """Whether an error shows that there is nothing to read at a path."""
    absent = errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.ENAMETOOLONG
    return isinstance(error, ValueError) or error.errno in absent


def unreadable_error(
    name: str, error: OSError | ValueError, hint: str = "check its name and its permissions"
) -> SpecError:
    """The error for a file that cannot be opened or read."""
    if isinstance(error, FileNotFoundError):
        return SpecError([Diagnostic("Q0701", f"there is no file `{name}`", hint="check the path")])
    if isinstance(error, IsADirectoryError):
        return SpecError([Diagnostic("Q0702", f"`{name}` is a directory", hint="name one of its files")])
    reason = error.strerror if isinstance(error, OSError) and error.strerror else str(error)
    return UnreadableFile(read_error("Q0705", name, reason, hint).diagnostics)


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
    if method == "zstd":
        from compression import zstd

        return zstd.ZstdDecompressor(), zstd.ZstdError
    import lzma

    return lzma.LZMADecompressor(), lzma.LZMAError


# --- text and lines ---------------------------------------------------------------------------------


def decode_text(name: str, content: bytes) -> str:
    """The text of a file with this content, as `text_of` gives it. Raises UnreadableFile."""
    try:
        text = text_of(content, "strict")
    except UnicodeDecodeError:
        raise stray_byte_error(Source(name, text_of(content, "surrogateescape"))) from None
    if "\0" in text:
        line = text.count("\n", 0, text.index("\0")) + 1
        raise encoding_error(name, f"line {line} is not UTF-8 text: it has a zero byte", "UTF-16")
    return text


def text_of(content: bytes, errors: str = "replace") -> str:
    """UTF-8 as text, with line ends as `\\n` and without a byte order mark."""
    return content.decode("utf-8-sig", errors).replace("\r\n", "\n").replace("\r", "\n")


def line_end_of(content: bytes) -> str:
    """The end of the first line, which new lines of a file get too."""
    found = re.search(rb"\r\n?|\n", content)
    return found[0].decode() if found else "\n"


def encoding_error(name: str, reason: str, likely: str, span: Span | None = None) -> UnreadableFile:
    """The error for a file that is not UTF-8, with a command that converts it from the `likely` encoding."""
    command = shlex.join(["iconv", "-f", likely, "-t", "UTF-8", name])
    hint = f"save it as UTF-8; if it is {likely}, `{command}` prints the converted text"
    return UnreadableFile([Diagnostic("Q0703", f"`{name}` cannot be read: {reason}", span, hint)])


def stray_byte_error(source: Source, first_line: int = 1) -> UnreadableFile:
    """The error for the first byte from this line on that is not UTF-8. `surrogateescape` must have kept it."""
    lines = enumerate(source.lines[first_line - 1 :], first_line)
    line, found = next((number, found) for number, text in lines if (found := STRAY_BYTE.search(text)))
    span = Span(Source(source.name, STRAY_BYTE.sub("\ufffd", source.text)), line, found.end(), line, found.end() + 1)
    return encoding_error(source.name, f"line {line} is not UTF-8", "LATIN1", span)


def checked_blocks[Pause: (bytes, None)](name: str, parts: Iterable[bytes | Pause]) -> Iterator[bytes | Pause]:
    """The parts of a text, without its byte order mark. None means "nothing new yet" in a file that still grows.

    Raises SpecError if the text is UTF-16 or UTF-32, or continues with such text (Q0703) or compressed data (Q1020).
    """
    recent, line = b"", 1
    for part in _without_mark(name, parts):
        if part is not None:
            recent = recent[-_OVERLAP:] + part
            line += part.count(b"\n")
            for what, pattern in _PACKED.items():
                if found := pattern.search(recent):
                    line -= recent.count(b"\n", found.start())
                    raise read_error("Q1020", name, f"it continues with {what} in line {line}", _JOIN_HINT)
            if found := _WIDE_LINE.search(recent):
                raise _wide_text_error(name, line - recent.count(b"\n", found.start()))
        yield part


def _without_mark[Pause: (bytes, None)](name: str, parts: Iterable[bytes | Pause]) -> Iterator[bytes | Pause]:
    start, rest = b"", iter(parts)
    for part in rest:
        if part is None:
            yield part
        elif len(start := start + part) >= 4:
            break
    if _WIDE_START.match(start):
        raise _wide_text_error(name, 1)
    yield start.removeprefix(codecs.BOM_UTF8)
    yield from rest


def _wide_text_error(name: str, line: int) -> UnreadableFile:
    return encoding_error(name, f"line {line} is not UTF-8, but UTF-16, UTF-32 or binary data", "UTF-16")


def strip_escapes(line: bytes) -> str:
    """A line of a log without the escape sequences of a terminal, such as colours."""
    return _ESCAPE.sub("", line.decode(errors="replace"))


def is_text(line: str) -> bool:
    """Whether a line of a log, as `strip_escapes` returns it, is text and not binary data.

    Its only control characters are white space, and fewer than half of its bytes are not UTF-8.
    """
    return not _CONTROL.search(line) and 2 * line.count("\ufffd") < max(len(line.strip()), 1)


def split_lines[Pause: (bytes, None)](name: str, parts: Iterable[bytes | Pause]) -> Iterator[bytes | Pause]:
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
