"""Random traces of small specs, with parts left out or changed, compared with a search through all behaviours.

`python -m tests.conform.random_traces --seconds 600 --seed 1` runs for the given time. It saves the files of a trace
for which `quorate conform` and the reference implementation disagree.
"""

import argparse
import json
import random
import sys
import time
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.resolve.map_file import NameMap
from quorate.language.load import load_source
from quorate.source import Source
from quorate.verdict import Conformance, Conforms

from tests.conform.oracle import Oracle
from tests.conform.walks import NAMELESS, EventWriter, walk

Json = dict[str, Any]

SPEC = """
spec Little

sort Node
sort Client

message M(v: 0..2) from Node to Node
message N(v: 0..2) from Node to Node

network {network}

role Node
{faults}
    durable x: 0..2 = 0
    volatile y: 0..2 = 0

    action up
        require x < 2
        x := x + 1

    action put(n in Node, v in 1..2)
        require n != self and x > 0
        send M(v) to n

    action two(n in Node)
        require n != self
        send N(x) to n
        send M(1) to n

    on M(m)
        y := m.v

    on N(m)
        require x == m.v
        y := 2
{top}
instance two
    Node = 2
    Client = 1
"""

ROUNDS = """
spec Little

sort Node
sort Client

message M(v: 0..2) from Node to Node

network synchronous

role Node
{faults}
    durable x: 0..2 = 0
    durable y: 0..2 = 0

    action up
        require x < 2
        x := x + 1
        send M(x) to each n in Node where n != self

    action rest
        y := 0

    on M(m)
        y := m.v
{top}
instance two
    Node = 2
    Client = 1
"""

TOP = """
state g: 0..2 = 0

action tick
    require g < 2
    g := g + 1

action give(p in Node, q in Node)
    require p != q and p.x > 0 and q.x < 2
    p.x := p.x - 1
    q.x := q.x + 1
"""

NETWORKS = (
    "lossy, duplicating, reordering",
    "reordering",
    "lossy, reordering",
    "fifo",
    "lossy, fifo",
    "fifo, breaking",
)
HIDDEN = ("Node.up", "Node.on M", "Node.put")


@cache
def little(rounds: bool, network: str, fault: str, top: bool) -> EventWriter:
    """Return one of the small specs."""
    text = (ROUNDS if rounds else SPEC).format(
        network=network, faults=f"    fault {fault}\n" if fault else "", top=TOP if top else ""
    )
    spec = load_source(Source("little.spec", text)).spec
    return EventWriter(spec, spec.instances[0])


def some_spec(rng: random.Random) -> EventWriter:
    rounds = rng.random() < 0.15
    faults = ("", "stop") if rounds else ("", "", "link", "partition")
    return little(rounds, "" if rounds else rng.choice(NETWORKS), rng.choice(faults), rng.random() < 0.5)


@dataclass(frozen=True)
class Observed:
    """The observed part of a run: the lines of files, and a map file."""

    writer: EventWriter
    files: tuple[tuple[Json, ...], ...]
    hidden: tuple[str, ...] = ()
    most_hidden: int = 1
    ignore: frozenset[str] = field(default=frozenset({"noise"}))

    def expected(self) -> tuple[bool, int] | None:
        return Oracle(self.writer, self.files, self.hidden, self.most_hidden, self.ignore).answer()

    def found(self, directory: Path, **options: Any) -> Conformance:
        paths = []
        for i, lines in enumerate(self.files):
            paths.append(str(directory / f"{i}.ndjson"))
            Path(paths[-1]).write_text("".join(json.dumps(line) + "\n" for line in lines))
        renaming = NameMap(hidden=self.hidden, most_hidden=self.most_hidden, ignore=self.ignore, lost_steps=False)
        return conform(
            self.writer.full_spec, paths, renaming, ConformanceOptions(overrides=self.writer.overrides(), **options)
        )


def observed(rng: random.Random) -> Observed:
    """Return a trace of a random run of a small spec, perhaps with an error."""
    writer = some_spec(rng)
    head, *events = walk(writer, rng, rng.randrange(3, 10)).events()
    events = [e for e in events if e["action"] != "next round" and not e["action"].startswith("lose ")]
    events = [e for e in events if e["action"] not in ("crash", "restart") or rng.random() < 0.7]
    for event in events:  # the subject of a global action may also be a node
        if "node" not in event and rng.random() < 0.3:
            event["node"] = node = rng.choice(head["nodes"]["Node"])
            event["set"] = {place.removeprefix(f"{node}."): value for place, value in event["set"].items()}
    events = late_restarts(events, rng)
    contents = {m["id"]: {k: v for k, v in m.items() if k != "id"} for e in events for m in e.get("sent", ())}
    head = {k: v for k, v in head.items() if k not in ("complete", "messages", "ordered")}
    ordered = rng.random() < 0.4
    if rng.random() < 0.6:
        events = list(damaged(events, rng))
    events, hidden = without_some(events, {a.qualified for a in writer.spec.actions}, rng)
    share = rng.choice((0.3, 0.7, 1.0))
    groups = [events]
    if not ordered and rng.random() < 0.6:
        groups = [[e for e in events if e.get("node") == node] for node in {e.get("node"): 0 for e in events}]
    files, faults = [], {a.label for a in writer.spec.actions if a.kind not in NAMELESS}
    for group in groups or [[]]:
        claims: Json = {"ordered": True} if ordered else {}
        if rng.random() < 0.5:
            claims["complete"] = rng.sample(("x", "y"), rng.randrange(1, 3))
        if rng.random() < 0.5:
            claims["messages"] = True
        lines = [observed_part(event, claims, share, rng, faults) for event in group]
        for line in lines:
            if line.get("received") in contents and rng.random() < 0.1:
                line["received"] = contents[line["received"]]
        files.append(({**head, **claims}, *lines))
    return Observed(writer, tuple(files), hidden, rng.randrange(1, 3))


def late_restarts(events: list[Json], rng: random.Random) -> list[Json]:
    """Return the events, where nodes may remain down for a time."""
    found = list(events)
    for event in events:
        if event["action"] == "restart" and rng.random() < 0.5:
            at = next(i for i, each in enumerate(found) if each is event)
            later = (i for i in range(at + 1, len(found)) if found[i].get("node") == event["node"])
            end = next(later, len(found))
            found.insert(rng.randrange(at, end), found.pop(at))
    return found


def without_some(events: list[Json], names: Collection[str], rng: random.Random) -> tuple[list[Json], tuple[str, ...]]:
    """Return numbered events of which some are missing, and steps that are never recorded."""
    hidden: tuple[str, ...] = ()
    if rng.random() < 0.3:
        hidden = (rng.choice([name for name in HIDDEN if name in names]),)
        events = [e for e in events if f"Node.{e.get('action')}" not in hidden or rng.random() < 0.5]
    if rng.random() < 0.5:
        return events, hidden
    numbers = Counter[Any]()
    found = []
    for event in events:
        if "node" in event:
            if rng.random() < 0.1:
                numbers[event["node"]] += 1
                found.append({"node": event["node"], "action": "noise", "seq": numbers[event["node"]]})
            numbers[event["node"]] += 1
            event = {**event, "seq": numbers[event["node"]]}
            if rng.random() < 0.2:
                continue
        found.append(event)
    return found, hidden


def observed_part(event: Json, claims: Json, share: float, rng: random.Random, faults: Collection[str]) -> Json:
    """Return an event with a part of its members, but with those that the header promises."""
    if event["action"] in ("noise", "crash", "restart"):
        return event
    kept = {k: v for k, v in event.items() if k in ("node", "action", "seq") or rng.random() < share}
    for member in ("set", "sent"):
        if claims.get({"set": "complete", "sent": "messages"}[member]):
            kept[member] = event[member]
    if "set" in kept and not claims.get("complete") and rng.random() < 0.3:
        kept["is"] = kept.pop("set")
    if rng.random() < 0.1 and not (kept.get("args") and kept["action"] in faults):
        del kept["action"]
    for message in kept.get("sent", ()):
        if rng.random() > share:
            message["fields"] = {}
        if rng.random() < 0.1:
            message.pop("id", None)
    return kept


def damaged(events: list[Json], rng: random.Random) -> Iterator[Json]:
    """Return the events with one error: an event is removed, delayed or duplicated, or has wrong fields or messages."""
    if len(events) < 2:
        yield from events
        return
    a, b = sorted(rng.sample(range(len(events)), 2))
    fields = events[a].get("set", {})
    match rng.randrange(6):
        case 5 if fields and events[a]["action"] != "restart":
            place = rng.choice([*fields])
            yield from (*events[:a], {**events[a], "set": {**fields, place: rng.randrange(3)}}, *events[a + 1 :])
        case 0:
            yield from (*events[:a], *events[a + 1 :])
        case 1:
            yield from (*events[:a], *events[a + 1 : b + 1], events[a], *events[b + 1 :])
        case 2 if "sent" not in events[a] or not events[a]["sent"]:
            yield from (*events[:b], events[a], *events[b:])
        case 3 if all(events[a].get(member) == events[b].get(member) for member in ("node", "action")):
            yield from (*events[:a], {**events[a], "set": events[b].get("set", {})}, *events[a + 1 :])
        case _:
            received = [e["received"] for e in events if isinstance(e.get("received"), str)]
            for event in events:
                yield {**event, "received": rng.choice(received)} if "received" in event else event


def differs(trace: Observed, directory: Path) -> str | None:
    """Return a description of the difference. It is empty if the answers agree, and None if the correct answer is
    unknown."""
    expected = trace.expected()
    if expected is None:
        return None
    answer = trace.found(directory)
    conforms, accepted = expected
    if answer.answer is Conforms.UNKNOWN:
        return None
    if (answer.answer is Conforms.YES) is not conforms:
        return f"{answer.answer.value}, and it is not so"
    if answer.accepted == accepted or not trace.files[0][0].get("ordered"):
        return ""
    return f"accepts {answer.accepted} events, and it could be {accepted}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--directory", type=Path, default=Path("traces"))
    given = parser.parse_args()
    given.directory.mkdir(parents=True, exist_ok=True)
    until, seed, counts = time.monotonic() + given.seconds, given.seed, Counter[str]()
    while time.monotonic() < until:
        trace = observed(random.Random(seed))
        wrong = differs(trace, given.directory)
        counts["left open" if wrong is None else "wrong" if wrong else "compared"] += 1
        if wrong:
            (given.directory / "little.spec").write_text(trace.writer.full_spec.source.text)
            print(f"seed {seed}: {wrong}; hidden: {trace.hidden}; see {given.directory}")
            break
        seed += 1
    print(f"{dict(counts)}, seeds {given.seed} to {seed}")
    sys.exit(counts["wrong"])


if __name__ == "__main__":
    main()
