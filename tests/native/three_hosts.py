"""A Ray cluster of three hosts on one machine. As a program, it runs a search on them and kills two.

Each host has its own namespaces for the network, processes and mounts, and so its own address and disk. The program
must start in a new network namespace, where a bridge joins the hosts. Nothing has a route to the outside.
"""

import json
import os
import secrets
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.native.disk.local.directory import CHECKPOINT

from tests import loopback
from tests.native.on_disk import COMMIT, within_level

STATES = 8832  # of the instance `five`
SUBNET = "192.0.2"  # reserved for documentation, RFC 5737
HEAD = f"{SUBNET}.1:6379"

PIPES = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}

RECIPE = {"http_proxy": "http://", "https_proxy": "http://", "no_proxy": "", "NO_PROXY": ""}
IMPATIENT = {
    "RAY_health_check_initial_delay_ms": "15000",
    "RAY_health_check_period_ms": "500",
    "RAY_health_check_timeout_ms": "2000",
    "RAY_health_check_failure_threshold": "3",
}
"""By default, Ray waits about a minute for a silent host."""


def ip(*words: str, on: Host | None = None) -> str:
    command = [*(on.enter if on else ()), "ip", *words]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


class Host:
    """On this host, the directory `local` shows the directory `disk`."""

    def __init__(self, number: int, disk: Path, local: Path) -> None:
        self.address, self.cable, self.disk, self.local = f"{SUBNET}.{number}", f"cable{number}", disk, local
        disk.mkdir()
        namespaces = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
        boot = ["sh", "-c", 'mount --bind "$0" "$1" && echo && read -r _', disk, local]
        self.power = subprocess.Popen([*namespaces, *boot], **PIPES)
        assert self.power.stdout.readline()
        own = f"/proc/{self.power.pid}/ns"
        self.enter = ["nsenter", f"--net={own}/net", f"--mount={own}/mnt", f"--pid={own}/pid_for_children", "--wd=."]
        ip("link", "add", "name", self.cable, "type", "veth", "peer", "name", "eth0", "netns", str(self.power.pid))
        ip("link", "set", self.cable, "master", "switch", "up")
        ip("address", "add", f"{self.address}/24", "dev", "eth0", on=self)
        for device in ("lo", "eth0"):
            ip("link", "set", device, "up", on=self)
        assert [route["dst"] for route in json.loads(ip("-json", "route", on=self))] == [f"{SUBNET}.0/24"]

    def python(self, *arguments: object, **options: object) -> subprocess.Popen:
        return subprocess.Popen([*self.enter, sys.executable, "-m", *map(str, arguments)], text=True, **options)

    def start_ray(self, *options: str) -> subprocess.Popen:
        size = ["--num-cpus=1", f"--object-store-memory={80 << 20}"]
        return self.python("ray.scripts.scripts", "start", f"--node-ip-address={self.address}", *size, *options)

    def check(self, directory: str, *options: str, pauses: str = "") -> subprocess.Popen:
        """Start `quorate check`. In the levels of `pauses`, it prints a line and waits for one."""
        search = ["check", COMMIT, "-i", "five", "--no-symmetry", "--json", *options]
        where = ["--disk", self.local / directory, "--cluster", HEAD]
        return self.python(__spec__.name, "quorate", pauses, *search, *where, **PIPES)

    def kill(self) -> None:
        """As in a loss of power, the other hosts get no signal."""
        ip("link", "set", self.cable, "down")
        self.power.kill()
        self.power.wait()


def notes_of_exact(search: subprocess.Popen) -> str:
    """The notes of a search that has ended with the right number of states."""
    output, _ = search.communicate()
    assert search.returncode == 0, output
    (verdict,) = json.loads(output)["verdicts"]
    assert (verdict["assurance"], verdict["census"]["states"]) == ("exhaustive", STATES)
    return "\n".join(verdict["notes"])


def wait_for_level(search: subprocess.Popen, depth: int) -> None:
    line = search.stdout.readline()
    assert line == f"{depth}\n", line


def scenario(home: Path, local: Path) -> None:
    loopback.start_loopback()
    ip("link", "add", "name", "switch", "up", "type", "bridge")
    os.environ |= {**RECIPE, **IMPATIENT, "RAY_AUTH_TOKEN": secrets.token_hex(32), "RAY_TMPDIR": str(local)}
    first, second, third = hosts = [Host(number, home / f"disk{number}", local) for number in (1, 2, 3)]
    assert first.start_ray("--head", "--port=6379", "--disable-usage-stats", "--include-dashboard=false").wait() == 0
    assert [start.wait() for start in [host.start_ray(f"--address={HEAD}") for host in (second, third)]] == [0, 0]

    assert "on 3 shards" in notes_of_exact(third.check("whole"))
    assert all((host.disk / "whole" / CHECKPOINT).exists() for host in hosts)

    search = second.check("interrupted", pauses="3 6")
    wait_for_level(search, 3)
    third.kill()
    print(file=search.stdin, flush=True)
    wait_for_level(search, 6)  # it has continued by itself
    second.kill()
    notes = notes_of_exact(first.check("interrupted", "--resume"))
    assert "resumed from a checkpoint" in notes and "on 1 shard" in notes, notes


def pausing_quorate(pauses: str, *arguments: str) -> int:
    def pause(depth: int, _: object) -> None:
        print(depth, file=sys.__stdout__, flush=True)
        sys.stdin.readline()

    with pytest.MonkeyPatch.context() as patch:
        for depth in map(int, pauses.split()):
            patch.setattr("quorate.native.disk.levels.SHORT_LEVELS", 0.0)
            within_level(patch, depth, partial(pause, depth))
        return run(list(arguments))


if __name__ == "__main__":
    if sys.argv[1] == "quorate":
        sys.exit(pausing_quorate(*sys.argv[2:]))
    with tempfile.TemporaryDirectory(dir="/tmp") as short:  # the paths of Ray's sockets must be short
        scenario(Path(sys.argv[2]), Path(short))
