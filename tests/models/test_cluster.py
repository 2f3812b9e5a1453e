"""Clusters of processes under load, with kills, restarts and membership changes: no acknowledged operation is lost."""

import asyncio
import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest
from click.testing import CliRunner
from quorate.conform.conformance import conform
from quorate.language.load import load
from quorate.verdict import Conforms

from models import tcp
from models.cluster import Cluster, Prompt, demonstrate, main, running
from models.codec import encode_envelope
from models.disk import whole_lines
from models.node import Effects, Envelope, Event, Receive, Start
from models.protocols import PROTOCOLS
from models.raft import Vote
from models.tcp import HOST, RETRY, Link, TcpHost, make_secret
from models.trace import line
from tests.processes import ends, interruptible, runs

ROOT = Path(__file__).parent.parent.parent


def demonstrated(cluster: Cluster, clients: int, operations: int) -> tuple[list[str], list[str]]:
    """The lost writes, and the output."""
    output: list[str] = []

    async def run() -> list[str]:
        async with running(cluster):
            return await demonstrate(cluster, output.append, clients, operations)

    return asyncio.run(asyncio.wait_for(run(), 900)), output


SPECS = {("raft", False): "raft_membership", ("raft", True): "raft_complete", ("zab", False): "zab_election"}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    ("protocol", "size", "snapshots"),
    [("raft", 3, 40), ("raft", 5, None), ("multi-paxos", 3, None), ("zab", 3, None)],
)
def test_no_acknowledged_write_is_lost(protocol: str, size: int, snapshots: int | None, tmp_path: Path) -> None:
    cluster = Cluster(protocol, size, tmp_path, snapshots, sync=False)  # a kill loses no written data
    lost, output = demonstrated(cluster, clients=3, operations=60)
    assert lost == []
    assert any(line.startswith("kill") for line in output)
    if protocol == "raft":
        assert {f"add s{size}", f"add s{size + 1}"} <= set(output)
        assert len(cluster.members) == size + 1
    assert [log.read_text() for log in tmp_path.glob("*.log") if log.stat().st_size] == []
    done = [event for event in cluster.history if event["type"] == "ok"]
    assert len(done) > 80
    restarts = [e for path in tmp_path.glob("s*.ndjson") for e in whole_lines(path)[1:] if e["action"] == "restart"]
    assert len(restarts) == 3
    spec = SPECS.get((protocol, snapshots is not None), protocol.replace("-", "_"))
    assert_conforms(protocol, ROOT / "specs" / f"{spec}.spec", tmp_path)


def assert_conforms(protocol: str, spec: Path, directory: Path) -> None:
    """The logs of all nodes, which have no common clock, form a run of the spec."""
    logs = sorted(str(path) for path in directory.glob("s*.ndjson"))
    answer = conform(load(spec).spec, logs)
    assert answer.answer is Conforms.YES, answer.fault or answer.reason
    assert answer.events > 1000
    taken = dict(answer.actions)
    if protocol != "multi-paxos":  # its acceptors do not lose their state
        assert taken["Server.crash"] == 3
    if protocol == "raft":
        assert taken["Server.change_membership"] == 3


def test_messages_wait_until_the_receiver_listens(tmp_path: Path) -> None:
    """An ordered channel loses messages only in a crash, also while a cluster starts."""

    async def run() -> bytes:
        found: asyncio.Queue[bytes] = asyncio.Queue()

        async def take(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            await found.put(await reader.readline())
            writer.close()

        link = Link(tmp_path / "s1.port", b"secret ")
        link.send(b"first\n")
        await asyncio.sleep(3 * RETRY)
        server = await asyncio.start_server(take, HOST, 0)
        (tmp_path / "s1.port").write_text(str(server.sockets[0].getsockname()[1]))
        link.send(b"second\n")
        try:
            return await asyncio.wait_for(found.get(), 120)
        finally:
            link.close()
            server.close()

    assert asyncio.run(run()) == b"secret first\n"


class Listener:
    """A machine that only stores its events."""

    def __init__(self) -> None:
        self.heard: list[Event] = []

    def step(self, event: Event, now: float) -> Effects:
        self.heard.append(event)
        return Effects()


def heard(directory: Path, *connections: bytes) -> list[Event]:
    """Return the messages that a host passes to its machine when each connection sends its bytes. The last one sends
    them after the host has closed the others."""
    machine = Listener()

    async def run() -> None:
        host = TcpHost("s0", machine, directory, PROTOCOLS["raft"].messages, lambda message: (), lambda effects: None)
        await host.start()
        port = int((directory / "s0.port").read_text())
        for sent in connections:
            reader, writer = await asyncio.open_connection(HOST, port)
            writer.write(sent)
            with suppress(ConnectionError):  # the host may close it before it has read everything
                assert await reader.read() == b""
            writer.close()
        await host.stop()

    asyncio.run(asyncio.wait_for(run(), 120))
    return machine.heard


MESSAGE = Envelope("s1.0.1", "s1", "s0", Vote(7, True))
LINE = f"{line(encode_envelope(MESSAGE))}\n".encode()
END = b"the end\n"  # not a message, so the host closes the connection


def test_connections_without_the_secret_are_closed(tmp_path: Path) -> None:
    make_secret(tmp_path)
    assert (tmp_path / "secret").stat().st_mode & 0o077 == 0, "others can read the secret"
    secret = (tmp_path / "secret").read_bytes()
    strangers = [LINE * 10, secret[:-1] + b"?" + LINE, b"GET / HTTP/1.1\r\n" * 10, bytes(10**6)]
    assert heard(tmp_path, *strangers, secret + LINE + END) == [Start(), Receive(MESSAGE)]


def test_a_host_tolerates_invalid_messages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tcp, "LIMIT", 2**16)
    make_secret(tmp_path)
    secret = (tmp_path / "secret").read_bytes()
    other = line({**encode_envelope(MESSAGE), "type": "Nonsense"}).encode() + b"\n"
    damaged = [END, b"[" * 30_000 + b"\n", b"x" * 2**18, b"\xff\n", b"null\n", other, LINE.replace(b"7", b'"7"')]
    assert heard(tmp_path, *(secret + bad for bad in damaged), secret + LINE + END) == [Start(), Receive(MESSAGE)]


_CLUSTER = """
import asyncio, sys
from pathlib import Path
from models.cluster import Cluster, running

async def run():
    async with running(Cluster("raft", 3, Path(sys.argv[1]), sync=False)) as cluster:
        print(*(process.pid for process in cluster.processes.values()), flush=True)
        await asyncio.Event().wait()

asyncio.run(run())
"""


def test_servers_end_when_their_cluster_is_killed(tmp_path: Path) -> None:
    cluster = subprocess.Popen([sys.executable, "-c", _CLUSTER, str(tmp_path)], stdout=subprocess.PIPE, cwd=ROOT)
    assert cluster.stdout is not None
    with cluster.stdout:
        servers = [int(number) for number in cluster.stdout.readline().split()]
        assert len(servers) == 3 and all(runs(server) for server in servers)
        cluster.kill()
        cluster.wait()
    assert all(ends(server) for server in servers)


@pytest.mark.costly
@pytest.mark.slow
def test_the_prompt(tmp_path: Path) -> None:
    script = "put x 5\nget x\ncas x 5 six\ncas x 5 7\nkill s1\nget x\nrestart s1\nadd s3\nstatus\nkill s9\nquit\n"
    done = subprocess.run(
        [sys.executable, "-m", "models.cluster", "--nodes", "3", "--directory", str(tmp_path / "files")],
        input=script,
        capture_output=True,
        text=True,
        timeout=600,
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
    )
    assert done.returncode == 0, done.stderr
    lines = done.stdout.splitlines()
    assert lines[0].startswith("s0, s1, s2 are up")
    assert lines[1:9] == [
        "5",
        "5",
        '"six"',
        'no: it is "six"',
        "done",
        '"six"',
        "done",
        "done",
    ]
    assert [text.split()[0] for text in lines[9:13]] == ["s0", "s1", "s2", "s3"]
    assert lines[13].startswith("cannot do that now: kill s9")
    history = [json.loads(text) for text in (tmp_path / "files" / "history.ndjson").read_text().splitlines()]
    assert [event["type"] for event in history] == ["invoke", "ok"] * 3 + ["invoke", "fail"] + ["invoke", "ok"]


@pytest.mark.slow
def test_invalid_commands_at_the_prompt(tmp_path: Path) -> None:
    """A node that has died on its own can be killed and restarted. Unknown names are refused."""

    async def run() -> list[str]:
        cluster = Cluster("raft", 3, tmp_path, sync=False)
        async with running(cluster):
            prompt = Prompt(cluster)
            cluster.processes["s1"].kill()  # without the cluster's knowledge
            await cluster.processes["s1"].wait()
            lines = ["status", "kill s1", "restart s1", "add ../s3", "add c1", "put x", "load many", "put x 1"]
            return [(await prompt.execute(line.split())).splitlines()[0] for line in lines] + [prompt.status()]

    *answers, status = asyncio.run(asyncio.wait_for(run(), 600))
    assert answers == [
        "s0 up",
        "done",
        "done",
        *(f"cannot do that now: {line}" for line in ("add ../s3", "add c1", "put x", "load many")),
        "1",
    ]
    assert [line.split()[1] for line in status.splitlines()] == ["up", "up", "up"]


@pytest.mark.slow
def test_the_history_of_an_interrupted_run_is_saved(tmp_path: Path) -> None:
    files = tmp_path / "files"
    with interruptible():
        process = subprocess.Popen(
            [sys.executable, "-m", "models.cluster", "--directory", str(files)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            cwd=ROOT,
            start_new_session=True,
        )
    assert process.stdin and process.stdout
    process.stdin.write("put x 1\nload 100000\n")
    process.stdin.flush()
    for _ in range(3):
        process.stdout.readline()
    os.killpg(process.pid, signal.SIGINT)
    _, errors = process.communicate(timeout=600)
    assert process.returncode == 1
    assert "Traceback" not in errors
    history = [json.loads(text) for text in (files / "history.ndjson").read_text().splitlines()]
    assert [event["type"] for event in history[:2]] == ["invoke", "ok"]


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--nodes", "0"], "is not in the range"),
        (["--snapshot-every", "0"], "is not in the range"),
        (["--directory", "FILE/below"], "Not a directory"),
        (["--directory", "FULL"], "is not empty"),
    ],
)
def test_invalid_clusters_are_refused(options: list[str], message: str, tmp_path: Path) -> None:
    (tmp_path / "FILE").write_text("")
    (tmp_path / "FULL").mkdir()
    (tmp_path / "FULL" / "history.ndjson").write_text("")
    places = [str(tmp_path / o) if o.startswith("F") else o for o in options]
    result = CliRunner().invoke(main, places)
    assert result.exit_code in (1, 2)
    assert message in result.output
    assert isinstance(result.exception, SystemExit)
