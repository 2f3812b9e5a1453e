"""The files of a recording, each of which can be compressed as `NAME.xz`.

`s1.log` is the log of the server s1, `s1/` its disk at the end, and `kill2-s1/` its disk after the second kill of the
run. `history.ndjson` has the operations of the clients.
"""

import lzma
import re
import struct
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

SERVERS = ("s1", "s2", "s3")


class Unsupported(Exception):
    """A recording that the adapter cannot translate."""


class Kind(Enum):
    """The lines of ZooKeeper 3.8.0 that the adapter reads. `i` is a packet that comes in, and `o` one that goes out."""

    START = r"Snapshot loaded .* highest zxid is 0x(?P<zxid>[0-9a-f]+)"
    VOTE = r"New election\. .* zxid=0x(?P<zxid>[0-9a-f]+)"
    ELECTED = r"About to leave FLE instance: leader=(?P<server>\d+)"
    NEW_FILE = r"Creating new log file: log\.(?P<zxid>[0-9a-f]+)"
    APPLIES = r"Committing request:: .*? zxid:0x(?P<zxid>[0-9a-f]+)"

    CONNECTED = r"Follower sid: (?P<server>\d+)"
    ANSWERED = r"Synchronizing with Learner .* peerLastZxid=0x(?P<zxid>[0-9a-f]+)"
    SENT_NEWLEADER = r"o NEWLEADER (?P<zxid>[0-9a-f]+)"
    SYNCHRONISED = r"Received NEWLEADER-ACK"
    ESTABLISHED = r"Have quorum of supporters.* zxid: 0x(?P<zxid>[0-9a-f]+)"
    PROPOSES = r"Proposing:: sessionid:0x(?P<session>\w+) .*? cxid:0x(?P<cxid>\w+) zxid:0x(?P<zxid>[0-9a-f]+)"
    SENT_PROPOSAL = r"o PROPOSAL (?P<zxid>[0-9a-f]+)"
    ACK = r"Ack zxid: 0x(?P<zxid>[0-9a-f]+)"
    SENT_COMMIT = r"o COMMIT (?P<zxid>[0-9a-f]+)"
    DISCONNECTED = r"\*+ GOODBYE"

    LEADERINFO = r"i UNKNOWN17 (?P<zxid>[0-9a-f]+)"
    NEWLEADER = r"i NEWLEADER (?P<zxid>[0-9a-f]+)"
    SYNCHRONISING = r"Peer state changed: following - synchronization$"
    UPTODATE = r"i UPTODATE"
    PROPOSAL = r"i PROPOSAL (?P<zxid>[0-9a-f]+)"
    COMMIT = r"i COMMIT (?P<zxid>[0-9a-f]+)"


_PATTERNS = {kind: re.compile(kind.value) for kind in Kind}
_LAYOUT = re.compile(r"(?P<time>\S+ \S+) - \w+ +\[(?P<thread>.*?):[\w$]+@\d+\] - (?P<text>.*)")
_PACKET = re.compile(r"[io] ([A-Z]\w+) ")
_OTHER_PACKETS = {"ACK", "DIFF", "UPTODATE", "PING", "REQUEST", "REVALIDATE", "SYNC"}
"""Another line shows the step of the first three. The rest are not a part of Zab."""


@dataclass(frozen=True)
class Line:
    """`socket` is the follower's address, if the thread serves one. `request` identifies a client's request."""

    kind: Kind
    place: str
    time: str
    socket: str
    zxid: int
    server: str
    request: str


@dataclass(frozen=True)
class Transaction:
    zxid: int
    request: str
    content: bytes


@dataclass(frozen=True)
class Disk:
    name: str
    accepted: int
    current: int
    transactions: tuple[Transaction, ...]


def find(directory: Path, name: str) -> Path:
    for path in (directory / name, directory / f"{name}.xz"):
        if path.is_file():
            return path
    raise Unsupported(f"`{directory / name}` is missing")


def read_log(directory: Path, server: str) -> Iterator[Line | None]:
    """Each line of a log; None for one that is of no `Kind`."""
    for number, raw in enumerate(_content(find(directory, f"{server}.log")).splitlines(), 1):
        parts = _LAYOUT.match(raw.decode(errors="replace"))
        yield _line(f"{server}.log:{number}", **parts.groupdict()) if parts else None


def _line(place: str, time: str, thread: str, text: str) -> Line | None:
    for kind, pattern in _PATTERNS.items():
        if match := pattern.match(text):
            found = match.groupdict()
            server = f"s{found['server']}" if "server" in found else ""
            request = f"{found['session']}/{found['cxid']}" if "session" in found else ""
            return Line(kind, place, time, thread.partition("-/")[2], int(found.get("zxid", "0"), 16), server, request)
    if (packet := _PACKET.match(text)) and packet[1] not in _OTHER_PACKETS:
        raise Unsupported(f"{place}: the adapter does not support the packet {packet[1]}")
    return None


def read_disks(directory: Path, server: str) -> Iterator[Disk]:
    """The disk at the end of each of the server's processes."""
    for folder in [*_numbered(directory, f"kill*-{server}"), directory / server]:
        accepted, current = (_number(find(folder, name)) for name in ("acceptedEpoch", "currentEpoch"))
        transactions = tuple(each for path in _numbered(folder, "log.*") for each in _transactions(path))
        yield Disk(folder.name, accepted, current, transactions)


def _transactions(path: Path) -> Iterator[Transaction]:
    """The format of `FileTxnLog`: a header of 16 bytes, records that end with the letter B, and then zeros."""
    data, start = _content(path), 16
    end = len(data.rstrip(b"\0"))
    while start < end:
        checksum, size = int.from_bytes(data[start : start + 8]), int.from_bytes(data[start + 8 : start + 12])
        content = data[start + 12 : start + 12 + size]
        if zlib.adler32(content) != checksum:
            raise Unsupported(f"`{path}` has a damaged record at byte {start}")
        session, cxid, zxid = struct.unpack_from(">QIQ", content)
        yield Transaction(zxid, f"{session:x}/{cxid:x}", content)
        start += 13 + size


def _number(path: Path) -> int:
    if not (text := _content(path).strip()).isdigit():
        raise Unsupported(f"`{path}` does not contain a number")
    return int(text)


def _numbered(directory: Path, pattern: str) -> list[Path]:
    return sorted(directory.glob(pattern), key=lambda path: (len(path.name.removesuffix(".xz")), path.name))


def _content(path: Path) -> bytes:
    try:
        return lzma.decompress(path.read_bytes()) if path.suffix == ".xz" else path.read_bytes()
    except lzma.LZMAError as error:
        raise Unsupported(f"`{path}` cannot be read: {error}") from error
