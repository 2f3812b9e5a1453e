"""Network namespaces that have only loopback, for programs that contact other addresses by default."""

import fcntl
import ipaddress
import shutil
import socket
import struct
import subprocess
import sys
from pathlib import Path

import pytest

_GET_FLAGS, _SET_FLAGS, _UP = 0x8913, 0x8914, 1  # netdevice(7)
_REQUEST = struct.Struct("16sH22x")


def namespace_command() -> list[str] | None:
    """The words before a command that give it a new network namespace, or None if this machine allows none."""
    if shutil.which("unshare") is not None:
        for words in (["unshare", "--net"], ["unshare", "--net", "--user", "--map-root-user"]):
            if subprocess.run([*words, "true"], capture_output=True).returncode == 0:
                return words
    return None


def unshare() -> list[str]:
    """Like `namespace_command`, but skips the test if there is none, and fails unless the namespace is new."""
    words = namespace_command() or pytest.skip("needs a network namespace")
    subprocess.run([*words, sys.executable, __file__], check=True)
    return words


def start_loopback() -> None:
    """Start loopback in a new namespace. Fails in any other, so that a scenario cannot run on a real network."""
    with socket.socket() as control:
        for _, name in socket.if_nameindex():
            _, flags = _REQUEST.unpack(fcntl.ioctl(control, _GET_FLAGS, _REQUEST.pack(name.encode(), 0)))
            assert not flags & _UP, f"`{name}` is up, so this is not a new network namespace"
        fcntl.ioctl(control, _SET_FLAGS, _REQUEST.pack(b"lo", _UP))


def attempts_to_leave() -> int:
    """The kernel's count of connections and packets in this namespace that had no route, including those of DNS."""
    names, values = (line.split() for line in Path("/proc/net/snmp").read_text().splitlines()[:2])
    counts = dict(zip(names, values, strict=True))
    counts.update(line.split() for line in _lines("snmp6"))
    return int(counts["OutNoRoutes"]) + int(counts.get("Ip6OutNoRoutes", 0))


def listening() -> set[ipaddress.IPv4Address | ipaddress.IPv6Address]:
    """The addresses of all TCP servers in this namespace."""
    found = set()
    for _, local, _, state, *_ in (line.split() for name in ("tcp", "tcp6") for line in _lines(name)[1:]):
        if state == "0A":
            digits = local.partition(":")[0]
            words = (int(digits[at : at + 8], 16).to_bytes(4, sys.byteorder) for at in range(0, len(digits), 8))
            address = ipaddress.ip_address(b"".join(words))
            found.add(getattr(address, "ipv4_mapped", None) or address)
    return found


def _lines(name: str) -> list[str]:
    path = Path("/proc/net") / name
    return path.read_text().splitlines() if path.exists() else []


if __name__ == "__main__":
    start_loopback()
