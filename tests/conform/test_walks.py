"""Random runs of every spec as traces: they conform, even if information is missing, and damaged ones do not.

A search through all behaviours gives the correct answer.
"""

import json
import random
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.resolve.map_file import NameMap
from quorate.verdict import Conformance, Conforms

from tests.catalogue import by_spec, seeds
from tests.conform.oracle import Oracle
from tests.conform.random_traces import differs
from tests.conform.random_traces import observed as random_trace
from tests.conform.walks import NAMELESS, EventWriter, walk, writer_for

Json = dict[str, Any]

ROOT = Path(__file__).parent.parent.parent
SPECS = sorted((ROOT / "specs").glob("*.spec"))
every_spec = pytest.mark.parametrize("path", by_spec(SPECS))


@pytest.fixture
def follow(tmp_path: Path) -> Callable[..., Conformance]:
    """Check events of an instance, from one file or several."""

    def check(writer: EventWriter, *files: Iterable[Json], renaming: NameMap | None = None) -> Conformance:
        paths = []
        for i, events in enumerate(files):
            paths.append(str(tmp_path / f"{i}.ndjson"))
            Path(paths[-1]).write_text("".join(json.dumps(event) + "\n" for event in events))
        return conform(writer.full_spec, paths, renaming, ConformanceOptions(overrides=writer.overrides()))

    return check


@pytest.mark.costly(per_commit=9)
@every_spec
def test_runs_conform(path: Path, follow: Callable[..., Conformance]) -> None:
    writer = writer_for(path)
    for seed in range(2):
        events = walk(writer, random.Random(seed), 25).events()
        answer = follow(writer, events)
        assert answer.answer is Conforms.YES and answer.accepted == len(events) - 1, answer.fault


@pytest.mark.costly(per_commit=11)
@every_spec
def test_a_changed_field_is_located(path: Path, follow: Callable[..., Conformance]) -> None:
    """The trace has complete information."""
    writer = writer_for(path)
    for seed in range(10, 12):
        rng = random.Random(seed)
        events = walk(writer, rng, 20).events()
        changed = [(i, place) for i, e in enumerate(events) for place in e.get("set", {})]
        if not changed:
            continue
        line, place = rng.choice(changed)
        others = [e["set"][place] for e in events[1:] if place in e.get("set", {})]
        other = next((v for v in others if v != events[line]["set"][place]), None)
        if other is None:
            del events[line]["set"][place]
        else:
            events[line]["set"][place] = other
        answer = follow(writer, events)
        assert answer.answer is Conforms.NO and answer.fault is not None
        assert answer.fault.line == line + 1 and answer.accepted == line - 1
        assert any(place.split(".")[-1] in d for o in answer.fault.obstacles for d in o.differences)


@pytest.mark.costly(per_commit=8)
@every_spec
def test_a_missing_cause_is_detected(path: Path, follow: Callable[..., Conformance]) -> None:
    """A message is not received before it is sent, or without being sent, even if there are similar messages."""
    writer = writer_for(path)
    for seed in range(20, 22):
        rng = random.Random(seed)
        events = walk(writer, rng, 20).events()
        at = {m["id"]: i for i, e in enumerate(events) for m in e.get("sent", ())}
        receipts = [(i, at[e["received"]]) for i, e in enumerate(events) if isinstance(e.get("received"), str)]
        if not receipts:
            continue
        receipt, cause = rng.choice(receipts)
        late = [*events[:cause], *events[cause + 1 : receipt + 1], events[cause], *events[receipt + 1 :]]
        never = [*events[:cause], *events[cause + 1 :]]
        for damaged in (late, never):
            answer = follow(writer, damaged)
            assert answer.answer is Conforms.NO and answer.fault is not None
            assert answer.fault.line <= receipt


@pytest.mark.costly(per_commit=7)
@every_spec
def test_a_log_for_each_node(path: Path, follow: Callable[..., Conformance]) -> None:
    """If the order follows from the messages only, a run conforms. Conditions on other state may need another order."""
    writer = writer_for(path)
    for seed in range(30, 32):
        rng = random.Random(seed)
        events = walk(writer, rng, 25).events()
        head = {**events[0], "ordered": False}
        names = list(dict.fromkeys(e.get("node") for e in events[1:]))
        rng.shuffle(names)
        answer = follow(writer, *([head, *(e for e in events[1:] if e.get("node") == name)] for name in names))
        assert answer.answer is not Conforms.NO, answer.fault
        network = writer.spec.network
        if None not in names and network is not None and network.kind == "set":
            assert answer.answer is Conforms.YES, answer.reason


@pytest.mark.parametrize("name", ["floodset", "byzantine_generals"])
def test_ends_of_rounds_are_inferred(name: str, follow: Callable[..., Conformance]) -> None:
    """The logs do not contain ends of rounds and lost messages, and each node has its own log."""
    writer = writer_for(ROOT / "specs" / f"{name}.spec")
    for seed in range(4):
        rng = random.Random(seed)
        events = [e for e in walk(writer, rng, 40).events() if e.get("action") != "next round"]
        events = [e for e in events if not e.get("action", "").startswith("lose ")]
        assert follow(writer, events).answer is Conforms.YES
        head = {**events[0], "ordered": False}
        names = list(dict.fromkeys(e["node"] for e in events[1:]))
        rng.shuffle(names)
        logs = [[head, *(e for e in events[1:] if e["node"] == name)] for name in names]
        answer = follow(writer, *logs)
        assert answer.answer is Conforms.YES or "stop" in str(events), answer.reason


@pytest.mark.costly(per_commit=6)
@every_spec
def test_a_map_translates_all_names(path: Path, follow: Callable[..., Conformance]) -> None:
    """The system uses its own names for everything."""
    writer = writer_for(path)
    events = walk(writer, random.Random(40), 15).events()
    nodes = {f"10.0.0.{i}:7": n for i, n in enumerate(n for s in events[0]["nodes"].values() for n in s)}
    fields = {f"my{f.title()}": f for f in events[0]["complete"]}
    renaming = NameMap(
        actions={f"do {a.name}": a.label for a in writer.spec.actions},
        fields=fields,
        messages={f"{m.name}Request": m.name for m in writer.spec.messages},
        nodes={name: node for name, node in nodes.items() if isinstance(node, str)},
    )
    back = {node: name for name, node in renaming.nodes.items()}
    words = {v: k for table in (renaming.fields, renaming.messages) for k, v in table.items()}
    acts = {v: k for k, v in renaming.actions.items()}

    def place(text: str) -> str:
        owner, dot, field = text.rpartition(".")
        return f"{back.get(owner, owner)}{dot}{words.get(field, field)}"

    def value(raw: Any) -> Any:
        if isinstance(raw, dict):
            return {back.get(k, k): value(v) for k, v in raw.items()}
        return [value(v) for v in raw] if isinstance(raw, list) else back.get(raw, raw)

    def message(raw: Any) -> Any:
        if not isinstance(raw, dict):
            return raw
        fields = {words.get(k, k): value(v) for k, v in raw["fields"].items()}
        return {
            **raw,
            **{e: value(raw[e]) for e in ("from", "to") if e in raw},
            "type": words[raw["type"]],
            "fields": fields,
        }

    head = {**events[0], "complete": [words[f] for f in events[0]["complete"]]}
    head["nodes"] = {s: [back.get(n, n) for n in names] for s, names in events[0]["nodes"].items()}
    head["constants"] = {name: value(raw) for name, raw in events[0]["constants"].items()}
    renamed = [
        {
            **e,
            **({"node": back.get(e["node"], e["node"])} if "node" in e else {}),
            **({"received": message(e["received"])} if "received" in e else {}),
            "action": acts.get(e["action"], e["action"]),
            "args": {words.get(k, k): value(v) for k, v in e.get("args", {}).items()},
            "set": {place(k): value(v) for k, v in e.get("set", {}).items()},
            "sent": [message(m) for m in e.get("sent", ())],
        }
        for e in events[1:]
    ]
    answer = follow(writer, [head, *renamed], renaming=renaming)
    assert answer.answer is Conforms.YES, answer.fault


# --- partial observation, compared with a full search ----------------------------------------------


def observed(events: list[Json], rng: random.Random) -> list[Json]:
    """Return the observed part of a run: members of events, fields and arguments are missing. Messages have no ids, so
    only their content is known."""
    found = [{k: v for k, v in events[0].items() if k not in ("complete", "messages")}]
    share = rng.choice((0.3, 0.6, 0.9))
    for event in events[1:]:
        kept = {k: v for k, v in event.items() if k in ("node", "action") or rng.random() < share}
        if event["action"].split()[0] in NAMELESS and rng.random() > share:
            del kept["action"]
        for member in ("set", "args"):
            if member in kept and event["action"] != "restart":
                kept[member] = {k: v for k, v in kept[member].items() if rng.random() < share}
        found.append(kept)
    return found


def damaged(events: list[Json], rng: random.Random) -> list[Json]:
    """Return the events with one removed, or moved, or with the fields of another one."""
    a, b = sorted(rng.sample(range(1, len(events)), 2))
    match rng.randrange(3):
        case 0:
            return [*events[:a], *events[a + 1 :]]
        case 1:
            return [*events[:a], events[b], *events[a + 1 : b], events[a], *events[b + 1 :]]
        case _:
            fields = events[b].get("set", {})
            if events[a].get("node") != events[b].get("node") or "restart" in (
                events[a].get("action"),
                events[b].get("action"),
            ):
                fields = {}
            return [*events[:a], {**events[a], "set": {**events[a].get("set", {}), **fields}}, *events[a + 1 :]]


@pytest.mark.costly(per_commit=3)
@every_spec
def test_missing_information_is_inferred_exactly(path: Path, follow: Callable[..., Conformance]) -> None:
    writer, compared = writer_for(path), 0
    for seed in range(50, 56):
        rng = random.Random(seed)
        run = walk(writer, rng, 7)
        events = observed(run.events(plain=True), rng)
        if seed % 2:
            events = damaged(events, rng)
        expected = Oracle(writer, [events], limit=500).answer()
        if expected is None:
            continue
        answer = follow(writer, events)
        assert (answer.answer, answer.accepted) == (Conforms.YES if expected[0] else Conforms.NO, expected[1])
        compared += 1
    assert compared >= 2


@pytest.mark.costly(per_commit=5)
@every_spec
def test_logs_without_a_known_order_never_get_a_wrong_answer(path: Path, follow: Callable[..., Conformance]) -> None:
    """The answer may be inconclusive, but it is never wrong."""
    writer = writer_for(path)
    for seed in range(70, 74):
        rng = random.Random(seed)
        events = walk(writer, rng, 6).events()
        events = [
            events[0],
            *({k: v for k, v in e.items() if k != rng.choice(("set", "args", "x"))} for e in events[1:]),
        ]
        del events[0]["complete"]
        if seed % 2 and len(events) > 2:
            events = damaged(events, rng)
        events[0] = {**events[0], "ordered": False, "messages": False}
        answer, expected = follow(writer, events), Oracle(writer, [events], limit=500).answer()
        if answer.answer is not Conforms.UNKNOWN and expected is not None:
            assert (answer.answer is Conforms.YES) is expected[0], answer.fault


# --- gaps, hidden steps, several files and partial headers -------------------------------------------


def compared(chosen: Iterable[int], directory: Path) -> int:
    """Compare many random traces with all behaviours of their specs, and return the number of traces. There must be no
    difference."""
    count = 0
    for seed in chosen:
        wrong = differs(random_trace(random.Random(seed)), directory)
        assert not wrong, f"python tests/conform/random_traces.py --seed {seed}: {wrong}"
        count += wrong is not None
    return count


@pytest.mark.costly
@pytest.mark.slow
def test_random_traces_of_small_specs(tmp_path: Path) -> None:
    assert compared(range(60), tmp_path) >= 50


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", seeds(range(1000, 6000, 500), 3))
def test_many_random_traces_of_small_specs(first: int, tmp_path: Path) -> None:
    assert compared(range(first, first + 500), tmp_path) >= 450
