"""Run three servers of Debian's package `zookeeper`, and kill their leaders. `__main__` starts this in namespaces."""

import json
import logging
import re
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from functools import partial
from itertools import islice
from pathlib import Path

from case_studies.zookeeper.recording import SERVERS

TIMEOUT = 400
"""Seconds for the whole run."""
WRITES = 6
"""Successful writes before and after each kill."""
ROUNDS = 150
"""The most rounds of operations while a server joins."""

PORTS = {server: 2180 + number for number, server in enumerate(SERVERS, 1)}
JARS = [Path("/usr/share/java", name) for name in ("zookeeper.jar", "slf4j-log4j12.jar", "log4j-1.2.jar")]
JAVA = [
    *("java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
    *("-cp", ":".join([".", *map(str, JARS)]), "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"),
]

# `commitLogCount` keeps all transactions in memory, so that a follower gets a DIFF and not a snapshot.
SETTINGS = f"""\
dataDir=./data
tickTime=1000
initLimit=20
syncLimit=10
maxSessionTimeout={TIMEOUT * 1000}
commitLogCount=10000
preAllocSize=64
admin.enableServer=false
clientPortAddress=127.0.0.1
server.1=127.0.0.1:2881:3881
server.2=127.0.0.1:2882:3882
server.3=127.0.0.1:2883:3883
"""

LOGGING = """\
log4j.rootLogger=TRACE, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d{ISO8601} - %-5p [%t:%C{1}@%L] - %m%n
"""


class Cluster:
    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._deadline = time.monotonic() + TIMEOUT
        self._running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, server: str) -> None:
        home = self._directory / "running" / server
        (home / "data").mkdir(parents=True, exist_ok=True)
        (home / "data" / "myid").write_text(server.removeprefix("s"))
        (home / "zoo.cfg").write_text(f"{SETTINGS}clientPort={PORTS[server]}\n")
        (home / "log4j.properties").write_text(LOGGING)
        with (self._directory / f"{server}.log").open("ab") as log:
            self._running[server] = subprocess.Popen(JAVA, cwd=home, stdout=log, stderr=log)

    def kill(self, server: str) -> None:
        with self._running.pop(server) as process:
            process.kill()

    def copy_disk(self, server: str, name: str) -> None:
        shutil.copytree(self._directory / "running" / server / "data" / "version-2", self._directory / name)

    def leader(self) -> str | None:
        """The leader, if all other running servers follow."""
        modes = {_mode(server): server for server in self._running}
        return modes["leader"] if modes.keys() == {"leader", "follower"} else None

    def settle(self) -> str:
        """Wait for a leader."""
        return next(leader for _ in self.until(lambda: False) if (leader := self.leader()))

    def until(self, condition: Callable[[], object]) -> Iterator[None]:
        while not condition():
            for server, process in self._running.items():
                if process.poll() is not None:
                    raise SystemExit(f"error: the server {server} has ended; see {self._directory / server}.log")
            if time.monotonic() > self._deadline:
                raise SystemExit(f"error: the run has not ended after {TIMEOUT} seconds")
            yield
            time.sleep(0.05)

    def close(self) -> None:
        for process in self._running.values():  # all at once, so that none begins a new epoch
            process.kill()
        for process in self._running.values():
            process.wait()


def _mode(server: str) -> str | None:
    with suppress(OSError), socket.create_connection(("127.0.0.1", PORTS[server]), timeout=0.5) as connection:
        connection.sendall(b"srvr")
        with connection.makefile() as answer:
            return match[1] if (match := re.search(r"Mode: (\w+)", answer.read())) else None
    return None


def require_isolation() -> None:
    """The servers have no authentication, and their ports are fixed."""
    routes = json.loads(subprocess.check_output(["ip", "-json", "route", "show", "table", "all"]))
    if routes:
        raise SystemExit("error: the servers run only in a new network namespace, and this one has a route")


def record(directory: Path, kills: int, calm: bool) -> None:
    require_isolation()
    if not all(jar.exists() for jar in JARS):
        raise SystemExit("error: ZooKeeper is missing: apt-get install zookeeper")
    from case_studies.zookeeper.clients import Clients  # only a live run needs kazoo

    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with closing(Cluster(directory)) as cluster, (directory / "history.ndjson").open("w") as history:
        for server in SERVERS:
            cluster.start(server)
        cluster.settle()
        clients = Clients(list(PORTS.values()), history, TIMEOUT)

        def write() -> None:
            cluster.settle()
            goal = clients.writes + WRITES
            for _ in cluster.until(lambda: clients.writes >= goal):
                clients.round()

        write()
        for kill in range(1, kills + 1):
            leader = cluster.settle()
            print(f"killing the leader {leader}", flush=True)
            clients.round(partial(cluster.kill, leader))
            cluster.copy_disk(leader, f"kill{kill}-{leader}")
            write()
            cluster.start(leader)
            for _ in islice(cluster.until(cluster.leader), 0 if calm else ROUNDS):
                clients.round()
            write()
    for server in SERVERS:
        cluster.copy_disk(server, server)
    shutil.rmtree(directory / "running")


if __name__ == "__main__":
    logging.getLogger("kazoo").setLevel(logging.ERROR)  # it warns of each lost connection
    record(Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3] == "calm")
