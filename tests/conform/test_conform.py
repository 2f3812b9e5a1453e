"""Conformance of recorded runs: which traces are accepted, how errors are explained, and what a trace may leave out."""

import json
import random
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from quorate.cli.app import quorate
from quorate.cli.exit_codes import Exit
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.match.messages import Hypothesis, MessageMatcher
from quorate.conform.resolve.map_file import read_map
from quorate.conform.stepping.single_step import BlockedStep, Driver, TakenStep
from quorate.language.ir import Spec
from quorate.language.load import load_source
from quorate.source import Source, SpecError
from quorate.verdict import Conformance, Conforms, SetValue

from models.plan import Features, planned
from models.protocols import PROTOCOLS
from models.simulator import simulate
from tests.catalogue import loaded

ROOT = Path(__file__).parent.parent.parent
TRACES = ROOT / "tests" / "models" / "traces"
RAFT, SNAPSHOTS, PAXOS, MULTI, ZAB = (
    loaded(ROOT / "specs" / f"{name}.spec").spec
    for name in ("raft", "raft_snapshots", "paxos", "multi_paxos", "zab_election")
)

Json = dict[str, Any]


def lines(name: str) -> list[Json]:
    return [json.loads(line) for line in (TRACES / f"{name}.ndjson").read_text().splitlines()]


@pytest.fixture
def follow(tmp_path: Path) -> Callable[..., Conformance]:
    """Check the events of one file or several."""

    def check(spec: Spec, *files: Iterable[Json], map_text: str | None = None, **options: Any) -> Conformance:
        paths = []
        for i, events in enumerate(files):
            paths.append(str(tmp_path / f"{i}.ndjson"))
            Path(paths[-1]).write_text("".join(json.dumps(event) + "\n" for event in events))
        renaming = None
        if map_text is not None:
            (tmp_path / "map.toml").write_text(map_text)
            renaming = read_map(str(tmp_path / "map.toml"))
        return conform(spec, paths, renaming, ConformanceOptions(**options))

    return check


# --- traces of the models -------------------------------------------------------------------------


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("spec", "name"), [(RAFT, "raft"), (PAXOS, "paxos"), (MULTI, "multi-paxos"), (ZAB, "zab")])
def test_the_samples_conform(spec: Spec, name: str) -> None:
    answer = conform(spec, [str(TRACES / f"{name}.ndjson")])
    assert answer.answer is Conforms.YES and answer.accepted == answer.events == len(lines(name)) - 1


def test_the_trace_of_the_documentation_conforms(follow: Callable[..., Conformance]) -> None:
    text = (ROOT / "docs" / "trace-format.md").read_text()
    block = text.split("<!-- trace of: specs/raft.spec -->\n```json\n")[1].split("```")[0]
    answer = follow(RAFT, [json.loads(line) for line in block.splitlines()])
    assert answer.answer is Conforms.YES and answer.accepted == 7


@pytest.mark.parametrize("seed", range(12))
def test_a_wrong_value_is_located(follow: Callable[..., Conformance], seed: int) -> None:
    """If an event has a wrong term, ballot or index, that event is reported."""
    rng = random.Random(seed)
    spec, name, fields = rng.choice([(RAFT, "raft", ("term", "last", "commit")), (PAXOS, "paxos", ("promised",))])
    events = lines(name)
    number = rng.choice([i for i, e in enumerate(events) if i and any(f in e.get("set", {}) for f in fields)])
    field = next(f for f in fields if f in events[number]["set"])
    events[number]["set"][field] += 1
    answer = follow(spec, events)
    assert answer.answer is Conforms.NO and answer.fault is not None
    assert answer.fault.line == number + 1 and answer.accepted == number - 1
    said = [d for o in answer.fault.obstacles for d in o.differences]
    assert any(f".{field} " in d or d.startswith(f"{field} ") for d in said), said


def test_a_missing_event_is_detected(follow: Callable[..., Conformance]) -> None:
    events = lines("paxos")
    gone = next(i for i, e in enumerate(events) if e.get("action") == "on Accept")
    answer = follow(PAXOS, events[:gone] + events[gone + 1 :])
    assert answer.answer is Conforms.NO and answer.accepted >= gone - 1


def test_the_blocking_guard_is_reported_with_its_values(follow: Callable[..., Conformance]) -> None:
    head = {"trace": 1, "nodes": {"Acceptor": ["a0", "a1", "a2"]}, "ordered": True}
    events = [
        head,
        {"action": "prepare", "args": {"b": 1}, "sent": [{"id": "p", "type": "Prepare", "fields": {"ballot": 1}}]},
        {"node": "a0", "action": "on Prepare", "received": "p"},
        {"node": "a0", "action": "on Prepare", "received": "p"},
    ]
    answer = follow(PAXOS, events)
    assert answer.fault is not None and answer.accepted == 2
    (obstacle,) = answer.fault.obstacles
    assert obstacle.kind == "guard" and obstacle.clause is not None
    assert obstacle.clause.text == "promised < m.ballot"
    assert ("promised", 1) in [pair for fact in obstacle.clause.because for pair in fact.witnesses]
    assert obstacle.clause.place is not None and obstacle.clause.place.line == 32


TWO = {"trace": 1, "ordered": True, "nodes": {"Node": ["a", "b"]}}
ROUNDS = {**TWO, "constants": {"rounds": 2, "input": {"a": 0, "b": 0}}}
CUT = {**TWO, "constants": {"home": "a", "consistent": True}}
WRITE = {"node": "a", "action": "write", "sent": [{"id": "w", "type": "Copy"}]}


@pytest.mark.parametrize(
    ("name", "events", "reason"),
    [
        ("floodset", [ROUNDS, {"node": "a", "action": "flood"}, {"node": "a", "action": "flood"}], "has already taken"),
        ("floodset", [ROUNDS, {"node": "a", "action": "flood"}, {"node": "b", "action": "on Flood"}], "not all nodes"),
        ("floodset", [ROUNDS, {"node": "a", "action": "stop"}, {"node": "a", "action": "flood"}], "node has stopped"),
        ("floodset", [ROUNDS, {"node": "a", "action": "crash"}, {"node": "a", "action": "restart"}], "no step of the"),
        ("cap", [CUT, WRITE, {"action": "partition", "args": {"side": ["b"]}},
                 {"node": "b", "action": "on Copy", "received": "w"}], "the link from the sender"),
        ("cap", [CUT, WRITE, {"node": "b", "action": "on Ask", "received": "w"}], "w is a Copy, which this step"),
    ],
)  # fmt: skip
def test_conditions_without_source_text_are_described(
    follow: Callable[..., Conformance], name: str, events: list[Json], reason: str
) -> None:
    answer = follow(loaded(ROOT / "specs" / f"{name}.spec").spec, events)
    assert answer.answer is Conforms.NO and answer.fault is not None and answer.accepted == len(events) - 2
    assert any(reason in difference for obstacle in answer.fault.obstacles for difference in obstacle.differences)


def test_actions_are_counted_once_in_all_possible_states(follow: Callable[..., Conformance]) -> None:
    events = [{"node": n, "action": "flood"} for n in "ab"] + [{"node": "a", "action": "on Flood"}]
    head = {**TWO, "nodes": {"Node": ["a", "b"], "Value": [0, 1]}, "constants": {"rounds": 2}}
    answer = follow(loaded(ROOT / "specs" / "floodset.spec").spec, [head, *events])
    assert answer.actions == (("Node.flood", 2), ("Node.on Flood", 1)) and answer.steps == 3


def test_a_global_step_does_not_excuse_a_wrong_receipt(follow: Callable[..., Conformance]) -> None:
    """A resource manager handles a Commit as Abort. The earlier messages to the transaction manager do not matter."""
    spec = loaded(ROOT / "specs" / "two_phase_commit.spec").spec
    votes = [{"node": n, "action": "prepare", "sent": [{"id": n, "type": "Prepared"}]} for n in ("r1", "r2")]
    heard = [{"node": "tm", "action": "hear", "args": {"r": n}, "heard": [n]} for n in ("r1", "r2")]
    commit = {"node": "tm", "action": "decide_commit", "sent": [{"id": "c", "type": "Commit"}]}
    answer = follow(spec, [*votes, *heard, commit, {"node": "r1", "action": "on Abort", "received": "c"}])
    assert answer.answer is Conforms.NO and answer.accepted == 5


# --- missing information --------------------------------------------------------------------------


def stripped(events: list[Json], *members: str, keep: Callable[[Json], bool] = lambda e: True) -> list[Json]:
    head = {k: v for k, v in events[0].items() if k not in ("complete", "messages")}
    return [head, *({k: v for k, v in e.items() if k not in members} for e in events[1:] if keep(e))]


@pytest.mark.parametrize("members", [("set",), ("args",), ("set", "args"), ("received",), ("time", "heard")])
def test_missing_information_is_inferred(follow: Callable[..., Conformance], members: tuple[str, ...]) -> None:
    events = lines("paxos")
    kept = stripped(events, *members)
    answer = follow(PAXOS, kept)
    assert answer.answer is Conforms.YES, answer.fault


def test_names_of_actions_may_be_left_out(follow: Callable[..., Conformance]) -> None:
    events = [{k: v for k, v in e.items() if k != "action" or v in ("crash", "restart")} for e in lines("paxos")]
    assert follow(PAXOS, events).answer is Conforms.YES


def test_messages_can_have_missing_fields(follow: Callable[..., Conformance]) -> None:
    events = lines("paxos")
    for event in events[1:]:
        for message in event.get("sent", ()):
            if message["type"] in ("Accept", "Promise"):
                del message["fields"]
    assert follow(PAXOS, events).answer is Conforms.YES
    events[-9]["set"] = {"voted": {"ballot": 2, "value": "another"}}  # of a message whose value is not in the trace
    assert follow(PAXOS, events).answer is Conforms.NO


def test_missing_events_are_inferred_from_numbers(follow: Callable[..., Conformance]) -> None:
    events = lines("paxos")
    numbers: dict[str, int] = {}
    for event in events[1:]:
        numbers[event["node"]] = event["seq"] = numbers.get(event["node"], 0) + 1
    gone = next(i for i, e in enumerate(events) if e.get("action") == "on Accept")
    events[0].pop("messages")
    later = next(e for e in events[gone + 1 :] if e["node"] == events[gone]["node"])
    assert later["seq"] == events[gone]["seq"] + 1
    fewer = events[:gone] + events[gone + 1 :]
    answer = follow(PAXOS, fewer)
    assert answer.answer is Conforms.YES and "the search added 1 step " in answer.notes[0]


def test_hidden_steps(follow: Callable[..., Conformance]) -> None:
    events = [e for e in lines("raft") if e.get("action") != "advance_commit"]
    map_text = 'hidden = ["Server.advance_commit"]\nmost_hidden = 1\nunlogged = ["commit"]\n'
    assert follow(RAFT, events).answer is Conforms.NO
    assert follow(RAFT, events, map_text=map_text).answer is Conforms.YES


def test_logs_of_several_nodes_are_merged(follow: Callable[..., Conformance]) -> None:
    events = lines("raft")
    head = {k: v for k, v in events[0].items() if k != "ordered"}
    nodes = sorted({e["node"] for e in events[1:]}, reverse=True)
    files = [[head, *(e for e in events[1:] if e["node"] == node)] for node in nodes]
    answer = follow(RAFT, *files)
    assert answer.answer is Conforms.YES and answer.accepted == len(events) - 1


def test_a_message_cannot_be_received_before_it_is_sent(follow: Callable[..., Conformance]) -> None:
    events = lines("paxos")
    sent = next(i for i, e in enumerate(events) if e.get("action") == "on Prepare")
    events[sent - 1], events[sent] = events[sent], events[sent - 1]
    answer = follow(PAXOS, events)
    assert answer.fault is not None and answer.fault.line == sent
    assert "was not sent before" in answer.fault.obstacles[0].differences[0]


def test_an_untried_order_is_inconclusive(follow: Callable[..., Conformance]) -> None:
    events = lines("paxos")
    head = {k: v for k, v in events[0].items() if k not in ("ordered", "complete")}
    events = [head, *({k: v for k, v in e.items() if k != "heard"} for e in events[1:])]
    propose = [e for e in events if e.get("action") == "propose"]
    rest = [e for e in events if e.get("action") != "propose"]
    answer = follow(PAXOS, [events[0], *propose], rest)
    assert answer.answer is Conforms.UNKNOWN and "order" in answer.reason


def test_too_many_possible_states_are_inconclusive(follow: Callable[..., Conformance]) -> None:
    head = {"trace": 1, "nodes": {"Acceptor": ["a0", "a1", "a2"]}, "ordered": True}
    values = [{"action": "prepare", "args": {"b": 30}}, *({"action": "prepare"} for _ in range(4))]
    assert follow(PAXOS, [head, *values], most_states=100).answer is Conforms.YES
    never = {"node": "a0", "action": "on Prepare", "is": {"promised": None}}
    answer = follow(PAXOS, [head, *values, never], most_states=100)
    assert answer.answer is Conforms.UNKNOWN and "100 alternative states" in answer.reason


def test_orders_are_as_large_as_the_run_needs(follow: Callable[..., Conformance]) -> None:
    """The trace does not give the highest term."""
    head = {"trace": 1, "nodes": {"Server": ["s0", "s1", "s2"]}}
    answer = follow(RAFT, [head, *({"node": "s0", "action": "start_election"} for _ in range(40))])
    assert answer.answer is Conforms.YES
    assert int(dict(answer.sizes)["Term"]) > 40


def test_the_size_of_an_order_covers_unnamed_choices(follow: Callable[..., Conformance]) -> None:
    """Each `prepare` uses another ballot that the trace does not name, and the order's bound must not prevent this."""
    head = {"trace": 1, "nodes": {"Acceptor": ["a0", "a1", "a2"]}, "ordered": True}
    answer = follow(PAXOS, [head, *({"action": "prepare"} for _ in range(5))])
    assert answer.answer is Conforms.YES
    answer = follow(PAXOS, [head, {"action": "prepare"}, {"node": "a0", "action": "on Accept"}])
    assert answer.answer is Conforms.NO


def test_nodes_of_an_order_are_those_in_the_trace(follow: Callable[..., Conformance]) -> None:
    """With a fourth server, which never fails, server 0 could not be the tail. The header must list all nodes."""
    spec = loaded(ROOT / "specs" / "chain_replication.spec").spec
    fails = [{"node": n, "action": "fail"} for n in (1, 2)]
    downs = [{"node": 0, "action": "on Down", "received": {"type": "Down", "from": n}} for n in (1, 2)]
    update = [{"node": 0, "action": "update"}, {"node": 0, "action": "reply"}]
    events = [{"trace": 1, "ordered": True}, *fails, *downs, *update]
    assert follow(spec, events).answer is Conforms.YES
    events[0]["nodes"] = {"Server": [0, 1]}
    with pytest.raises(SpecError, match="`2` is not an element of Server"):
        follow(spec, events)


def test_a_constant_over_many_elements(follow: Callable[..., Conformance]) -> None:
    """If the trace gives the value of a constant, the other values are not enumerated."""
    spec = loaded(ROOT / "specs" / "viewstamped_replication.spec").spec
    nodes = ["a", "b", "c"]
    primary = {str(view): nodes[view % 3] for view in range(40)}
    head = {
        "trace": 1,
        "nodes": {"Replica": nodes, "View": list(range(40))},
        "constants": {"primary": primary, "first": "a"},
    }
    events = [head, *({"node": n, "action": "give_up"} for n in nodes)]
    assert follow(spec, events).answer is Conforms.YES


def test_the_state_after_a_crash_is_checked(follow: Callable[..., Conformance]) -> None:
    head = {"trace": 1, "nodes": {"Server": ["s0", "s1"]}, "ordered": True}
    begin = {"node": "s0", "action": "start_election", "set": {"term": 1}}
    for fields, answer in (({"term": 1, "mode": "follower"}, Conforms.YES), ({"term": 0}, Conforms.NO)):
        assert follow(RAFT, [head, begin, {"node": "s0", "action": "crash", "set": fields}]).answer is answer


def test_arguments_distinguish_actions(follow: Callable[..., Conformance]) -> None:
    """An action without such a parameter, or with one of another type, does not match the event."""
    head = {"trace": 1, "nodes": {"Server": ["s0", "s1"]}, "ordered": True}
    begin = [{"node": "s0", "action": "start_election"}, {"node": "s1", "action": "on RequestVote"}]
    lead = [{"node": "s0", "action": "on Vote"}, {"node": "s0", "action": "become_leader"}]
    answer = follow(RAFT, [head, *begin, *lead, {"node": "s0", "args": {"v": "x"}, "is": {"last": 1}}])
    assert answer.answer is Conforms.YES and dict(answer.actions)["Server.client_request"] == 1
    answer = follow(RAFT, [head, {"node": "s0", "args": {"v": "x"}, "set": {"term": 1}}])
    assert answer.answer is Conforms.NO


def test_reports_omit_old_messages(follow: Callable[..., Conformance]) -> None:
    head = {"trace": 1, "nodes": {"Server": ["s0", "s1"]}, "ordered": True}
    many = [{"node": "s0", "action": "start_election"} for _ in range(150)]
    answer = follow(
        RAFT, [head, *many, {"node": "s1", "action": "on RequestVote"}, {"node": "s1", "action": "become_leader"}]
    )
    assert answer.answer is Conforms.NO and answer.trace is not None
    shown = [v for state in answer.trace.states for v in state if isinstance(v, SetValue)]
    assert 1 <= max(len(value.items) for value in shown) <= 9


# --- other networks and steps ---------------------------------------------------------------------

QUEUES = """
spec Queues

sort Node

message Count(number: 0..9) from Node to Node

network {network}

role Node
    durable sent_up_to: 0..9 = 0
    durable heard: Map[Node, 0..9] = [n in Node -> 0]

    action count(n in Node)
        require n != self
        pick by in 1..2 where sent_up_to + by <= 9
        sent_up_to := sent_up_to + by
        send Count(sent_up_to) to n

    on Count(m)
        require m.to == self
        heard[m.from] := m.number
"""


def counting(order: tuple[str, ...], by: int = 1) -> list[Json]:
    head = {"trace": 1, "ordered": True, "complete": ["sent_up_to", "heard"], "messages": True}
    sends = [
        {"node": "a", "action": "count", "args": {"n": "b", "by": by}, "set": {"sent_up_to": by * k},
         "sent": [{"id": f"m{k}", "type": "Count", "to": "b", "fields": {"number": by * k}}]}
        for k in (1, 2, 3)
    ]  # fmt: skip
    number = {f"m{k}": by * k for k in (1, 2, 3)}
    receipts = [{"node": "b", "action": "on Count", "received": m, "set": {"heard[a]": number[m]}} for m in order]
    return [head, *sends, *receipts]


@pytest.mark.parametrize(
    ("network", "order", "accepted"),
    [
        ("fifo", ("m1", "m2", "m3"), 6),
        ("fifo", ("m2",), 3),
        ("reordering", ("m2", "m1", "m3"), 6),
        ("reordering", ("m2", "m2"), 4),
        ("lossy, duplicating, reordering", ("m2", "m2", "m1"), 6),
        ("fifo", ("m1", "m3"), 4),
        ("lossy, fifo", ("m1", "m3"), 5),
        ("lossy, fifo", ("m3",), 4),
        ("lossy, fifo", ("m2", "m1", "m3"), 4),
    ],
)
@pytest.mark.parametrize("by", [1, 2])
def test_networks(
    follow: Callable[..., Conformance], network: str, order: tuple[str, ...], accepted: int, by: int
) -> None:
    spec = load_source(Source("queues.spec", QUEUES.format(network=network))).spec
    answer = follow(spec, counting(order, by))
    assert answer.accepted == accepted, answer.fault


@pytest.mark.parametrize(("last", "expected"), [("c8", Conforms.YES), ("c0", Conforms.NO)])
def test_a_receipt_by_id_tries_no_losses_in_other_queues(
    follow: Callable[..., Conformance], last: str, expected: Conforms
) -> None:
    spec = load_source(Source("queues.spec", QUEUES.format(network="lossy, fifo"))).spec
    sends = [
        {"node": n, "action": "count", "args": {"by": 1}, "sent": [{"id": f"{n}{k}", "type": "Count", "to": "b"}]}
        for n in "acd"
        for k in range(9)
    ]
    receipts = [{"node": "b", "action": "on Count", "received": m} for m in ("a0", "a2", "c1", "a5", "a6", last)]
    assert follow(spec, [{"trace": 1, "ordered": True}, *sends, *receipts], most_states=5).answer is expected


def test_an_id_that_nobody_sends_is_rejected_in_one_order(follow: Callable[..., Conformance]) -> None:
    spec = load_source(Source("queues.spec", QUEUES.format(network="lossy, fifo"))).spec
    events: list[Json] = [{"trace": 1, "messages": True}]
    for k in range(9):
        for n, to in ("ab", "cd"):
            sent = [{"id": f"{n}{k}", "type": "Count", "to": to}]
            events.append({"node": n, "action": "count", "args": {"by": 1}, "sent": sent})
            events.append({"node": to, "action": "on Count", "received": f"{n}{k}"})
    answer = follow(spec, [*events, {"node": "b", "action": "on Count", "received": "x"}], most_states=5)
    assert (answer.answer, answer.accepted) == (Conforms.NO, 36)


def test_alternative_choices_are_considered(follow: Callable[..., Conformance]) -> None:
    spec = load_source(Source("queues.spec", QUEUES.format(network="fifo"))).spec
    events = counting(("m1",))
    events[2]["args"]["by"] = 2
    answer = follow(spec, events)
    assert answer.accepted == 1


# --- long runs ------------------------------------------------------------------------------------


LONG = {
    "raft": (RAFT, "raft", Features(), 100),
    "raft with snapshots": (SNAPSHOTS, "raft", Features(snapshots=True), 100),
    "zab": (ZAB, "zab", Features(), 360),
}
"""The spec, and the protocol, features and number of operations of the run, by name."""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("name", "apart"), [("raft", True), *((name, False) for name in LONG)])
def test_each_of_ten_thousand_events_is_tried_once(
    name: str, apart: bool, follow: Callable[..., Conformance], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only the few messages in transit are stored, even if the trace has only parts of them."""
    spec, protocol, features, operations = LONG[name]
    kept: list[int] = []
    tried: Counter[str] = Counter()

    def after(messages: MessageMatcher, *args: Any) -> Iterator[Hypothesis]:
        for run in followed(messages, *args):
            kept.append(len(run.known) + sum(len(v) for v in run.state if isinstance(v, frozenset)))
            yield run

    def attempt(driver: Driver, *args: Any) -> Iterator[TakenStep | BlockedStep]:
        tried["steps"] += 1
        return attempted(driver, *args)

    followed, attempted = MessageMatcher.runs_after_event, Driver.try_action
    monkeypatch.setattr(MessageMatcher, "runs_after_event", after)
    monkeypatch.setattr(Driver, "try_action", attempt)
    plan = replace(planned(protocol, 3, 5, features), operations=operations, end=1e6)
    head, *events = simulate(plan, PROTOCOLS[protocol], record=True).trace
    assert len(events) >= 10_000
    files = [[head, *events]]
    if apart:
        head = {**head, "ordered": False}
        files = [[head, *(e for e in events if e["node"] == n)] for n in dict.fromkeys(e["node"] for e in events)]
    answer = follow(spec, *files, invariants=False)
    assert answer.answer is Conforms.YES
    assert tried["steps"] <= len(events)
    assert max(kept) <= 90

    if spec is SNAPSHOTS:
        assert dict(answer.actions)["Server.on InstallSnapshot"] >= 20


# --- constants ------------------------------------------------------------------------------------


def test_a_given_constant_is_not_enumerated(follow: Callable[..., Conformance]) -> None:
    """Seven servers could have their ids in 8^7 ways."""
    events = simulate(planned("zab", 1, 7), PROTOCOLS["zab"], record=True).trace
    assert follow(ZAB, events, invariants=False).answer is Conforms.YES
    events[0]["constants"]["id"]["s1"] = 0  # the same as s0
    with pytest.raises(SpecError) as error:
        follow(ZAB, events)
    assert [d.code for d in error.value.diagnostics] == ["Q0509"]
    events[0]["constants"]["id"]["s1"] = "one"
    with pytest.raises(SpecError) as error:
        follow(ZAB, events)
    assert [d.code for d in error.value.diagnostics] == ["Q1003"]


# --- maps -----------------------------------------------------------------------------------------


def test_a_map_translates_names(follow: Callable[..., Conformance]) -> None:
    head = {"trace": 1, "ordered": True, "nodes": {"Server": ["10.0.0.1", "10.0.0.2"]}, "complete": ["currentTerm"]}
    events = [
        head,
        {"node": "10.0.0.1", "action": "tick"},
        {
            "node": "10.0.0.1",
            "action": "becomeCandidate",
            "set": {"currentTerm": 1, "votedFor": "10.0.0.1", "role": "CANDIDATE", "timer": 7},
            "sent": [{"id": "x", "type": "VoteReq", "fields": {"term": 1, "last_index": 0, "last_term": 0}}],
        },
        {
            "node": "10.0.0.2",
            "action": "handleVoteReq",
            "received": "x",
            "set": {"votedFor": "10.0.0.1", "currentTerm": 1},
        },
        {"node": "10.0.0.2", "action": "noop", "is": {"role": "FOLLOWER"}},
        {"node": "10.0.0.1", "action": "noop", "is": {"commit": -1}},
    ]
    map_text = """
        ignore = ["tick"]
        unlogged = ["timer"]
        actions = { becomeCandidate = "start_election", handleVoteReq = "on RequestVote", noop = "" }
        fields = { currentTerm = "term", votedFor = "voted_for", role = "mode" }
        messages = { VoteReq = "RequestVote" }
        nodes = { "10.0.0.1" = "s0", "10.0.0.2" = "s1" }
        [values]
        role = { CANDIDATE = "candidate", FOLLOWER = "follower" }
        commit = { "-1" = 0 }
        [none]
        votedFor = -1
    """
    answer = follow(RAFT, events, map_text=map_text)
    assert answer.answer is Conforms.YES, answer.fault
    assert answer.events == 4 and answer.steps == 2


@pytest.mark.parametrize(
    "text", ["hiden = []", "ignore = 3", "values = {a = 3}", "fields = {a = 3}", "hidden = ['x']", "[", "none = 1"]
)
def test_invalid_maps_are_refused(follow: Callable[..., Conformance], text: str) -> None:
    with pytest.raises(SpecError) as error:
        follow(RAFT, [{"trace": 1, "nodes": {"Server": ["s0", "s1"]}}], map_text=text)
    assert error.value.diagnostics[0].code == "Q1004"


def test_a_size_that_is_too_small_is_refused() -> None:
    with pytest.raises(SpecError, match="the trace requires"):
        conform(RAFT, [str(TRACES / "raft.ndjson")], None, ConformanceOptions(overrides={"Term": "2"}))


@pytest.mark.parametrize(
    ("event", "code", "message"),
    [
        ({"node": "s0", "action": "start_elektion"}, "Q1002", "no action `start_elektion`"),
        ({"node": "s0", "action": "client_request", "args": {"value": 3}}, "Q1002", "no parameter `value`"),
        ({"node": "s0", "action": "start_election", "set": {"trem": 1}}, "Q1002", "no field `trem`"),
        ({"node": "s0", "action": "start_election", "set": {"term": "1"}}, "Q1003", "of type Term must be an integer"),
        ({"node": "s0", "action": "start_election", "set": {"mode": "boss"}}, "Q1003", "not a value of Mode"),
        ({"node": "s0", "action": "start_election", "set": {"log.x": 1}}, "Q1003", "not a valid field path"),
        ({"node": "s0", "action": "start_election", "sent": [{"type": "Ask"}]}, "Q1002", "no message `Ask`"),
        ({"node": "s9", "action": "start_election"}, "Q1003", "not an element of Server"),
        ({"node": "s0", "aktion": "start_election"}, "Q1001", "no member `aktion`"),
        ({"node": "s0", "seq": "first"}, "Q1001", "must be an integer"),
    ],
)
def test_invalid_requests_are_refused(follow: Callable[..., Conformance], event: Json, code: str, message: str) -> None:
    with pytest.raises(SpecError, match=message) as error:
        follow(RAFT, [{"trace": 1, "nodes": {"Server": ["s0", "s1"]}}, event])
    assert error.value.diagnostics[0].code == code


# --- the command ----------------------------------------------------------------------------------


def run(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(quorate, ["conform", *arguments], standalone_mode=False)
    assert result.exception is None, result.exception
    return result.return_value, result.output


def test_exit_codes_and_json(tmp_path: Path) -> None:
    spec, trace = str(ROOT / "specs" / "paxos.spec"), str(TRACES / "paxos.ndjson")
    code, out = run(spec, "--trace", trace)
    assert code is Exit.OK and "conforms: all 24 events" in out
    bad = tmp_path / "bad.ndjson"
    bad.write_text(Path(trace).read_text().replace('"set": {"promised": 2}', '"set": {"promised": 3}', 1))
    code, out = run(spec, "--trace", str(bad), "--html", str(tmp_path / "page.html"))
    assert code is Exit.VIOLATED and "would be 2; the trace has 3" in out
    assert "Conformance" in (tmp_path / "page.html").read_text()
    code, out = run(spec, "--trace", str(bad), "--json")
    result = json.loads(out)
    assert result["answer"] == "no" and result["fault"]["line"] == 11 and result["accepted"] == 9
    (tmp_path / "empty.ndjson").write_text("")
    assert run(spec, "--trace", str(tmp_path / "empty.ndjson"))[0] is Exit.NOTHING
