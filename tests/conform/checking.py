"""Helpers for tests that check lists of events."""

import copy
import json
from collections.abc import Iterable
from functools import cache
from itertools import islice
from pathlib import Path
from typing import Any

from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.resolve.map_file import NameMap
from quorate.language.ir import Spec
from quorate.language.load import load_source
from quorate.source import Source
from quorate.verdict import Conformance

from bench.raft_log import RaftLog
from tests.catalogue import loaded
from tests.edits import replaced

Json = dict[str, Any]

ROOT = Path(__file__).parent.parent.parent

JOURNAL = """
spec Journal

sort Node
sort Value
order Index from zero

message Copy(index: Index, value: Value) from Node to Node

network lossy, duplicating, reordering

role Node
    durable log: Map[Index, Value?] = [i in Index -> none]
    durable last: Index = zero
    volatile busy: Bool = false

    action tick
        busy := false

    action write(v in Value)
        last := last.next
        log[last] := v

    action share(i in Index, n in Node)
        require log[i] != none
        send Copy(i, the log[i]) to n

    on Copy(m)
        require m.index == last.next
        last := m.index
        log[last] := m.value
"""
HEAD = {"trace": 1, "nodes": {"Node": ["a", "b"]}, "ordered": True, "messages": True, "complete": ["log", "last"]}


@cache
def journal(more: str = "", network: str = "lossy, duplicating, reordering") -> Spec:
    text = replaced(JOURNAL, ("lossy, duplicating, reordering", network)) + more
    return load_source(Source("journal.spec", text)).spec


@cache
def raft() -> Spec:
    return loaded(ROOT / "specs" / "raft.spec").spec


def write(i: int) -> Json:
    return {"node": "a", "action": "write", "args": {"v": f"v{i}"}, "set": {f"log[{i}]": f"v{i}", "last": i}}


def share(i: int, value: str = "") -> Json:
    message = {"id": f"m{i}", "type": "Copy", "to": "b", "fields": {"index": i, "value": value or f"v{i}"}}
    return {"node": "a", "action": "share", "args": {"i": i, "n": "b"}, "sent": [message]}


def store(i: int, value: str = "") -> Json:
    return {"node": "b", "action": "on Copy", "received": f"m{i}", "set": {f"log[{i}]": value or f"v{i}", "last": i}}


def raft_log(events: int, seed: int = 0) -> list[Json]:
    """The header and the events of a log that starts in the middle, with frequent elections and restarts."""
    log = RaftLog(seed)
    return [copy.deepcopy(line) for line in (log.header, *islice(log.events(rounds=6), events))]


def apart(lines: list[Json]) -> list[list[Json]]:
    """A log for each node."""
    nodes = sorted({event["node"] for event in lines[1:]}, reverse=True)
    return [[{**lines[0], "ordered": False}, *(e for e in lines[1:] if e["node"] == node)] for node in nodes]


def text(lines: Iterable[Json]) -> str:
    return "".join(json.dumps(line) + "\n" for line in lines)


def check(
    directory: Path, spec: Spec, *files: Iterable[Json], renaming: NameMap | None = None, **options: Any
) -> Conformance:
    paths = [directory / f"{i}.ndjson" for i in range(len(files))]
    for path, lines in zip(paths, files, strict=True):
        path.write_text(text(lines))
    return conform(spec, [str(path) for path in paths], renaming, ConformanceOptions(**options))


def spec_of(text: str) -> Spec:
    return load_source(Source("little.spec", text)).spec


def step(action: str, node: str | None = None, **args: object) -> Json:
    return {"node": node, "action": action, "args": args}
