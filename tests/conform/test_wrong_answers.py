"""Traces of small specs for which `quorate conform` once gave a wrong answer, each with the cause."""

import json
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import conform
from quorate.conform.resolve.map_file import read_map
from quorate.language.load import load_source
from quorate.source import Source, SpecError
from quorate.verdict import Conformance, Conforms

from tests.catalogue import loaded

Json = dict[str, Any]
YES, NO = Conforms.YES, Conforms.NO

ROOT = Path(__file__).parent.parent.parent

NODES = """
spec Little
sort Node
message M(v: 0..3) from Node to Node
network {}
role Node
    {}
    durable x: 0..3 = 0
    durable y: 0..3 = 0
    durable log: Map[0..3, 0..3] = [i in 0..3 -> 0]
    volatile z: 0..3 = 0
    action put(n in Node, v in 0..3)
        require n != self
        send M(v) to n
    action twice(n in Node, v in 0..3)
        send M(v) to n
        send M(v) to n
    action two(n in Node, v in 0..2)
        send M(v) to n
        send M(v + 1) to n
    action tick
        require x < 3
        x := x + 1
    action volatile_tick
        require z < 3
        z := z + 1
    action write(i in 0..3, v in 0..3)
        log[i] := v
    on M(m)
        y := m.v
state g: 0..3 = 0
"""

BAG = NODES.format("reordering", "")
SET = NODES.format("lossy, duplicating, reordering", "")
FIFO = NODES.format("fifo", "")
LOSSY = NODES.format("lossy, fifo", "")
BREAKING = NODES.format("fifo, breaking", "")
LINKS = NODES.format("reordering", "fault link")
BREAKING_LINKS = NODES.format("fifo, breaking", "fault link")

CHANNELS = """
spec Little
sort Node
message M(v: 0..3) from Node to Node
message Unheard(v: 0..3) from Node to Node
network fifo, breaking
role Node
    {} x: 0..3 = 0
    action both(n in Node)
        send Unheard(1) to n
        send M(1) to n
    on M(m)
        x := m.v
state g: 0..3 = 0
action look(m in sent M)
    g := m.v
"""

TOKENS = """
spec Little
sort Node
role Node
    durable tokens: 0..9 = 3
    durable n: 0..9 = 0
    action burn
        require tokens > 0
        tokens := tokens - 1
    action count
        n := n + 1
action hand_over(p in Node, q in Node)
    require p != q and p.tokens > 0
    p.tokens := p.tokens - 1
    q.tokens := q.tokens + 1
"""

ROUNDS = """
spec Little
sort Node
message Step(r: 0..5) from Node to Node
network synchronous
role Node
    durable r: 0..5 = 0
    action walk
        require r < 5
        r := r + 1
        send Step(r) to each n in Node where n != self
    on Step(m)
        r := r
state saw: Bool = false
action look(n in Node)
    saw := n.moved
"""

VALUES = """
spec Little
sort V
order B
{}
state m: Map[V, Bool] = [v in V -> false]
state x: V? = none
state b: B? = none
action add(v in V)
    require not m[v]
    m[v] := true
action remove(v in V)
    require m[v]
    m[v] := false
action put(v in V)
    require {}
    x := v
action raise(c in B)
    require {}
    b := c
"""

LOGS = """
spec Little
sort V
order I from zero
sort Node
message M(v: 0..3) from Node to Node
network reordering
role Node
    durable log: Seq[I, V?] = []
    durable seen: V? = none
    action append(v in V)
        log := append(log, v)
    action hole
        log := append(log, none)
    action one(n in Node)
        require n != self
        send M(1) to n
    action keep(v in V)
        seen := v
    on M(m)
        log := []
"""

TWO_ROLES = """
spec Little
{kind} A{zero}
{kind} B{zero}
role A
    durable x: 0..3 = 0
    action up
        x := x + 1
role B
    durable y: 0..3 = 0
    action down
        y := y + 1
"""

COUNTER = """
spec Little
state g: 0..3 = 0
action up
    g := g + 1
"""

HEARD = """
spec Little
sort Client
sort Server
message Write(v: 0..3) from Client to Server
message Ack(v: 0..3) from Server
network lossy, duplicating, reordering
role Server
    on Write(m)
        send Ack(m.v)
state got: 0..3 = 0
action write(c in Client, s in Server, v in 0..3)
    send Write(v) from c to s
action done(m in sent Ack)
    got := m.v
"""


@pytest.fixture
def follow(tmp_path: Path) -> Any:
    """Check files of lines, with the text of a spec and of a map."""

    def check(spec: str, *files: list[Json], map_text: str = "") -> Conformance:
        for i, lines in enumerate(files):
            (tmp_path / f"{i}.ndjson").write_text("".join(json.dumps(line) + "\n" for line in lines))
        (tmp_path / "map.toml").write_text(map_text)
        paths = [str(tmp_path / f"{i}.ndjson") for i in range(len(files))]
        return conform(load_source(Source("little.spec", spec)).spec, paths, read_map(str(tmp_path / "map.toml")))

    return check


def head(**more: Any) -> Json:
    return {"trace": 1, **more}


def nodes(*names: Any, **more: Any) -> Json:
    return head(nodes={"Node": [*names]}, **more)


AB, ORDERED = nodes("a", "b"), nodes("a", "b", ordered=True)


def event(node: Any, action: str, **more: Any) -> Json:
    return {**({} if node is None else {"node": node}), "action": action, **more}


def message(v: int | None, name: str | None = None, to: str | None = "b") -> Json:
    fields = {} if v is None else {"fields": {"v": v}}
    return {"type": "M", **fields, **({"id": name} if name else {}), **({"to": to} if to else {})}


def put(v: int, *sent: Json) -> Json:
    return event("a", "put", args={"n": "b", "v": v}, sent=[*sent])


def receive(name: str, **more: Any) -> Json:
    return event("b", "on M", received=name, **more)


def both(n: str, name: str, **more: Any) -> Json:
    sent = [{**message(1, f"unheard {name}", n), "type": "Unheard"}, message(1, name, n)]
    return event("b" if n == "a" else "a", "both", args={"n": n}, sent=sent, **more)


ANY_ORDER = VALUES.format("", "true", "true")
LOGGED = nodes("a", "b", messages=True)
TWO = event("a", "two", args={"n": "b", "v": 1}, sent=[message(1, "1"), message(2, "2")])

ACCEPTED = {
    # Each line under `ignore` allowed any step of the node.
    "an ignored line is not a missing event": (BAG, [[ORDERED,
        event("a", "tick", seq=1, **{"is": {"x": 1}}), event("a", "noise", seq=2),
        event("a", "tick", seq=3, **{"is": {"x": 3}})]], 'ignore = ["noise"]'),
    # With several messages, each needed only some match, perhaps the same one.
    "two messages are not one": (BAG, [[AB, event("a", "twice", args={"n": "b", "v": 1}, sent=[message(1)])]], ""),
    "one message is not two": (BAG, [[AB, put(1, message(1), message(1))]], ""),
    "a queue is ordered": (FIFO, [[AB,
        event("a", "two", args={"n": "b", "v": 1}, sent=[message(2), message(1)])]], ""),
    # Messages were identified only by their content.
    "a message is received once": (BAG, [[AB,
        put(1, message(1, "1")), put(1, message(1, "2")), receive("1"), receive("1")]], ""),
    "equal messages are received in order": (FIFO, [[ORDERED,
        put(1, message(1, "1")), put(1, message(1, "2")), receive("2"), receive("1")]], ""),
    # The key "1" and the value 1 became two elements if the key came first.
    "a key is an element": (ANY_ORDER, [[head(ordered=True),
        event(None, "add", set={"m": {"1": True}}), event(None, "add", args={"v": 1})]], ""),
    # After a restart, only durable fields were compared.
    "a restart sets a volatile field": (SET, [[AB,
        event("a", "volatile_tick"), event("a", "restart", set={"z": 1})]], ""),
    "a restart after a crash sets a volatile field": (SET, [[AB,
        event("a", "volatile_tick"), event("a", "crash"), event("a", "restart", set={"z": 1})]], ""),
    "a restart sets a global variable": (SET, [[AB, event("a", "restart", set={"g": 3})]], ""),
    # If a crash breaks channels, only a restart was considered a step.
    "a crash forgets without a restart": (BREAKING, [[ORDERED,
        event("a", "volatile_tick"), event("a", "crash"), event("a", "volatile_tick", **{"is": {"z": 2}})]], ""),
    "a crash sets a volatile field": (BREAKING, [[ORDERED,
        event("a", "volatile_tick"), event("a", "crash", set={"z": 1})]], ""),
    # `heard` was ignored if the order was known.
    "a message is heard before it is sent": (HEARD, [[head(nodes={"Client": ["c"], "Server": ["s"]}, ordered=True),
        event("c", "write", heard=["2"]), event("s", "on Write", sent=[{"id": "2", "type": "Ack"}])]], ""),
    "a message is heard that was never sent": (HEARD, [[
        head(nodes={"Client": ["c"], "Server": ["s"]}, ordered=True, messages=True),
        event("c", "write", heard=["9"], sent=[{"id": "1", "type": "Write", "to": "s"}])]], ""),
    # A message without `to` matched any receiver.
    "a message to all is not a message to b": (LOGS, [[nodes("a", "b", "c", ordered=True),
        event("a", "one", args={"n": "b"}, sent=[message(1, "1", None)])]], ""),
    # `[nodes]` renamed every text that looked like a node.
    "a value is not a node": (LOGS, [[nodes("a", "b", "c", ordered=True),
        event("a", "keep", args={"v": "alice"}, set={"seen": "alice"}),
        event("a", "one", **{"is": {"seen": "b"}})]], '[nodes]\nalice = "b"'),
}  # fmt: skip
"""Traces that are not behaviours, but were accepted: the spec, the files, and the map."""

REFUSED = {
    # A global step writes what a node reads, but only the step that was refused itself was tried again later.
    "a global step may come first": (TOKENS, [[AB,
        *(event("a", "burn") for _ in range(4)), event(None, "hand_over", args={"p": "b", "q": "a"})]], ""),
    "a message is received before the link is cut": (LINKS, [[AB,
        put(1, message(1, "1")), event("a", "cut Node"), receive("1")]], ""),
    # The message was forgotten because an equal one had not been received.
    "a message with missing fields is kept": (SET, [[AB,
        put(1, message(None, "1")), put(1, message(1, "2")), receive("1")]], ""),
    # Missing steps were tried only directly before the next event of their node.
    "a missing step sends what others receive": (BAG, [[ORDERED,
        event("a", "tick", seq=1), event("b", "on M", received={"type": "M", "fields": {"v": 3}}, seq=1),
        event("a", "tick", seq=3)]], ""),
    "a missing step sends what others receive by name": (BAG, [[nodes("a", "b", messages=True),
        event("a", "tick", seq=1), event("b", "on M", received="9", seq=1, **{"is": {"y": 3}}),
        event("a", "tick", seq=3)]], ""),
    # The claims in one file's header were applied to all files.
    "a file claims complete messages for itself only": (BAG, [
        [nodes("a", messages=True), put(1, message(1, "1"))],
        [nodes("b"), event("b", "put", args={"n": "a", "v": 0})]], ""),
    "a file claims complete fields for itself only": (BAG, [
        [nodes("a", complete=["x"]), event("a", "tick", set={"x": 1})], [nodes("b"), event("b", "tick")]], ""),
    "a crash without a restart is a step": (BREAKING, [[ORDERED,
        event("a", "volatile_tick"), event("a", "crash"), event("a", "volatile_tick", **{"is": {"z": 1}})]], ""),
    # Only the action determined whether the order matters, not the fields in `is`.
    "an event has a field of a peer": (BAG, [[AB, event("a", "tick", **{"is": {"b.x": 1}}), event("b", "tick")]], ""),
    # `is` was treated like `set`, where all other fields keep their initial values.
    "a restart omits fields": (SET, [[AB, event("a", "write", args={"i": 1, "v": 2}),
        event("a", "write", args={"i": 2, "v": 3}), event("a", "restart", **{"is": {"log[1]": 2}})]], ""),
    # Sorts and orders were enlarged only for a free choice, or when an order's bound was reached.
    "a constant is an unnamed element": (VALUES.format("constant noop: V", "v != noop", "true"), [[
        head(ordered=True), event(None, "put", args={"v": "a"})]], ""),
    "a constant is an unnamed position": (VALUES.format("constant top: B", "true", "c < top"), [[
        head(ordered=True), event(None, "raise", args={"c": 2})]], ""),
    "a variable begins with an unnamed element": (VALUES.format("state w: V = any", "v != w", "true"), [[
        head(ordered=True), event(None, "put", args={"v": "a"})]], ""),
    "there is an unnamed element": (VALUES.format("", "exists w in V: w != v", "true"), [[
        head(ordered=True), event(None, "put", args={"v": "a"})]], ""),
    "there is an unnamed position": (VALUES.format("", "true", "exists d in B: d > c"), [[
        head(ordered=True), event(None, "raise", args={"c": 2})]], ""),
    # The end of a round and the loss of a message were not tried between unobserved steps.
    "rounds end between missing steps": (ROUNDS, [[nodes("a", ordered=True),
        event("a", "walk", seq=1, **{"is": {"r": 1}}), event("a", "walk", seq=4, **{"is": {"r": 4}})]], ""),
    "rounds end between hidden steps": (ROUNDS, [[nodes("a", ordered=True),
        event("a", "walk", **{"is": {"r": 1}}), event("a", "walk", **{"is": {"r": 3}})]], 'hidden = ["Node.walk"]'),
    "a message is lost before a missing receipt": (LOSSY, [[ORDERED,
        event("a", "two", args={"n": "b", "v": 1}), event("b", "tick", seq=2, **{"is": {"y": 2}})]], ""),
    "a message is lost before a hidden receipt": (LOSSY, [[ORDERED,
        event("a", "two", args={"n": "b", "v": 1}), event("b", "tick", **{"is": {"y": 2}})]], 'hidden = ["Node.on M"]'),
    "a missing step is a global one": (TOKENS, [[ORDERED,
        event("a", "count", seq=1), event("a", "count", seq=3, **{"is": {"tokens": 2, "b.tokens": 4}})]], ""),
    # If a field was set, its values on all nodes were compared.
    "an event has fields of its own node": (TOKENS, [[ORDERED,
        event("a", "hand_over", args={"p": "a", "q": "b"}, set={"tokens": 2})]], ""),
    # The counterpart of "a key is an element".
    "a key in a place is an element": (ANY_ORDER, [[head(ordered=True),
        event(None, "add", set={"m[1]": True}), event(None, "remove", args={"v": 1})]], ""),
    # If the present round was possible, no other was tried.
    "a global step comes in the next round": (ROUNDS, [[nodes("a", ordered=True),
        event("a", "walk", **{"is": {"r": 1}}), event(None, "look", args={"n": "a"}),
        event("a", "walk", **{"is": {"saw": False}})]], ""),
    "events without a node have any order": (COUNTER, [
        [head(), event(None, "up", **{"is": {"g": 2}})], [head(), event(None, "up", **{"is": {"g": 1}})]], ""),
    # `null` was treated as the end of the sequence.
    "none is an item": (LOGS, [[ORDERED,
        event("a", "append", args={"v": "x"}), event("a", "hole", set={"log[2]": None})]], ""),
    # The first role with such a node was assumed.
    "nodes of two roles have one number": (TWO_ROLES.format(kind="order", zero=" from zero"), [[
        head(nodes={"A": [0, 1], "B": [0, 1]}), event(0, "up"), event(1, "down")]], ""),
    "nodes of two roles have one name": (TWO_ROLES.format(kind="sort", zero=""), [[
        head(nodes={"A": ["n"], "B": ["n"]}), event("n", "up"), event("n", "down", **{"is": {"y": 1}})]], ""),
    # If a crash breaks channels, each message without a receipt was assumed to be lost by a restart.
    "a missing step receives what was sent after a restart": (BREAKING, [[LOGGED,
        TWO, event("b", "restart", seq=1), receive("2", seq=3)]], ""),
    "a hidden step receives what was sent after a restart": (BREAKING, [[LOGGED,
        TWO, event("b", "restart"), receive("2")]], 'hidden = ["Node.on M"]'),
    "a message is received without its name after a restart": (BREAKING, [[LOGGED,
        TWO, event("b", "restart"), event("b", "on M"), receive("2")]], ""),
    "a message that no node handles is not lost": (CHANNELS.format("volatile"), [[LOGGED,
        both("b", "1"), event("b", "restart"), receive("1")]], ""),
    "a message is lost when its link is cut": (BREAKING_LINKS, [[LOGGED,
        event("b", "restart"), event("b", "put", args={"n": "a", "v": 3}, sent=[message(3, "3", "a")]),
        event("a", "on M", received="3"), put(1, message(1, "1")), event("a", "cut Node"), event("a", "mend Node"),
        put(2, message(2, "2")), receive("2")]], ""),
    # A restart was tried in only one order, although it was unknown which messages it removes.
    "a message without a receiver is lost": (BREAKING, [[LOGGED,
        event("b", "restart"), receive("2"), put(1, message(1, "1", None)), put(2, message(2, "2"))]], ""),
    "a message is received before the first of two crashes": (BREAKING, [[LOGGED,
        put(1, message(1, "1")), event("a", "crash"), event("a", "crash"), event("b", "tick"), receive("1")]], ""),
    # Reading a message was treated as its receipt, and a restart without a step as one that breaks channels.
    "a message is read after its sender restarted": (CHANNELS.format("volatile"), [[LOGGED,
        both("b", "1"), event("a", "restart"), both("b", "2"), event("b", "look", received="1", heard=["2"])]], ""),
    "a restart without a step does not break channels": (CHANNELS.format("durable"), [[LOGGED,
        both("b", "1"), both("a", "2", heard=["1"]), event("b", "restart"), receive("1")]], ""),
}  # fmt: skip
"""Behaviours that were refused."""


@pytest.mark.parametrize("name", ACCEPTED)
def test_traces_that_are_not_behaviours_are_refused(name: str, follow: Any) -> None:
    spec, files, map_text = ACCEPTED[name]
    assert follow(spec, *files, map_text=map_text).answer is NO


@pytest.mark.parametrize("name", REFUSED)
def test_behaviours_are_accepted(name: str, follow: Any) -> None:
    spec, files, map_text = REFUSED[name]
    answer = follow(spec, *files, map_text=map_text)
    assert answer.answer is YES, answer.fault or answer.reason


@pytest.mark.parametrize(
    ("fields", "map_text", "message"),
    [
        ({"N": 5, "n": 1}, '[fields]\nN = "n"', "renames both `N` and `n` to `n`"),
        ({"n": 5, "a.n": 1}, "", "different values for the same place"),
    ],
)
def test_contradictory_values_of_one_place_are_refused(fields: Json, map_text: str, message: str, follow: Any) -> None:
    """The last of the two values was used."""
    with pytest.raises(SpecError, match=message):
        follow(TOKENS, [ORDERED, event("a", "count", set=fields)], map_text=map_text)


@pytest.mark.parametrize(
    ("spec", "trace"),
    [("chubby", "chubby"), ("dynamo", "dynamo"), ("raft_lease_read", "raft_lease_read"), ("zab", "zab_crash")],
)
def test_generated_runs_conform_as_separate_logs(spec: str, trace: str) -> None:
    """Runs of `quorate generate`, one log after the other: clocks are global actions, and a crash is one line."""
    path = Path(__file__).parent / "traces" / f"{trace}.ndjson"
    assert conform(loaded(ROOT / "specs" / f"{spec}.spec").spec, [str(path)]).answer is YES
