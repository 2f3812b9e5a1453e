"""Steps that look at a consumed message or at lies, and assertions in the `after` blocks of recorded steps."""

import json
from pathlib import Path

import pytest
import quorate
from quorate.conform.conformance import conform
from quorate.language.load import load_source
from quorate.source import Source
from quorate.verdict import Conformance, Conforms

SPEC = """spec S
sort N
message M from N to N
network {}
ghost g: Bool = false
role N
    durable begun: Bool = false
    action go
        begun := true
        send M to self
    action wait
        skip
    on M
        skip
{}
"""


def go(name: str) -> dict[str, object]:
    return {"node": "a", "action": "go", "sent": [{"id": name, "type": "M", "to": "a"}]}


def answer(directory: Path, text: str, *events: object) -> Conformance:
    path = directory / "trace.ndjson"
    path.write_text("".join(json.dumps(each) + "\n" for each in ({"trace": 1}, *events)), encoding="utf-8")
    return conform(load_source(Source("s.spec", text)).spec, [str(path)])


@pytest.mark.parametrize("network", ["fifo", "reordering"])
@pytest.mark.parametrize(
    ("domain", "name", "fits"), [("flying", "1", False), ("flying", "3", True), ("sent", "1", True)]
)
def test_a_consumed_message_is_not_in_transit(tmp_path: Path, network: str, domain: str, name: str, fits: bool) -> None:
    text = SPEC.format(network, f"action look(m in {domain} M)\n    skip")
    take, look = {"node": "a", "action": "on M", "received": "1"}, {"node": "a", "action": "look", "received": name}
    assert answer(tmp_path, text, *map(go, "123"), take, look).answer is (Conforms.YES if fits else Conforms.NO)


@pytest.mark.parametrize(
    ("network", "guard", "fits"),
    [
        ("fifo", "ahead(flying M, flying M)", True),
        ("fifo", "positions(flying M) == {1}", False),
        ("lossy, fifo", "positions(flying M) == {1}", True),
        ("lossy, fifo", "3 in positions(flying M)", False),
    ],
)
def test_a_step_sees_the_order_after_any_losses(tmp_path: Path, network: str, guard: str, fits: bool) -> None:
    text = SPEC.format(network, f"action look\n    require {guard}")
    found = answer(tmp_path, text, go("1"), go("2"), {"node": "a", "action": "look"})
    assert found.answer is (Conforms.YES if fits else Conforms.NO)


@pytest.mark.parametrize("order", ["MK", "KM"])
@pytest.mark.parametrize("sender", ["a", "b"])
def test_sends_of_two_nodes_enter_one_queue_in_either_order(tmp_path: Path, order: str, sender: str) -> None:
    steps = "action post(n in N)\n    send K from n to n\naction look\n    require ahead(flying {}, flying {})"
    text = SPEC.format("fifo", "    on K\n        skip\nmessage K from N to N\n" + steps.format(*order))
    post = {"node": sender, "action": "post", "sent": [{"id": "K", "type": "K", "from": "a", "to": "a"}]}
    receipts = [{"node": "a", "action": f"on {kind}", "received": kind} for kind in order]
    expected = Conforms.NO if (sender, order) == ("a", "KM") else Conforms.YES
    for rest in (receipts, [{"node": sender, "action": "look"}]):
        assert answer(tmp_path, text, go("M"), post, *rest).answer is expected


def test_an_assertion_is_checked_or_named(tmp_path: Path) -> None:
    text = SPEC.format("fifo", "after N.go\n    if begun\n        g := true\n        assert not {}")
    assert answer(tmp_path, text.format("begun"), go("1")).answer is Conforms.NO
    assert "s.spec:18 was not checked" in answer(tmp_path, text.format("g"), go("1")).notes[0]


def test_an_assertion_about_other_nodes_decides_the_order(tmp_path: Path) -> None:
    text = SPEC.format("fifo", "after N.wait\n    assert forall n in N: not n.begun")
    found = answer(tmp_path, text, go("1"), {"node": "b", "action": "wait"})
    assert found.answer is Conforms.YES and not found.notes


@pytest.mark.parametrize(
    ("network", "look"),
    [
        ("fifo", "flying M"),
        ("fifo", "ahead(flying M, flying M)"),
        ("fifo", "2 in positions(flying M)"),
        ("reordering", "not flying M"),
        ("reordering", "copies(flying M) > 1"),
        ("synchronous", "copies(flying M) > 1"),
    ],
)
def test_no_step_depends_on_the_limit_of_lies(network: str, look: str) -> None:
    lines = "    fault byzantine where true\naction look\n    require "
    quorate.loads(SPEC.format("reordering", lines + "flying M"))
    with pytest.raises(quorate.SpecError, match="second equal lie"):
        quorate.loads(SPEC.format(network, lines + look))


@pytest.mark.parametrize("network", ["fifo", "lossy, duplicating, reordering"])
def test_a_node_verifies_a_message_that_another_one_has_received(tmp_path: Path, network: str) -> None:
    text = SPEC.format(network, "    action verify\n        require sent M\n    action cite(m in sent M)\n        skip")
    take, verify = {"node": "a", "action": "on M", "received": "1"}, {"node": "b", "action": "verify"}
    for step in (verify, {"node": "b", "action": "cite", "received": "1"}):
        assert answer(tmp_path, text, go("1"), take, step).answer is Conforms.YES
    assert answer(tmp_path, text, verify).answer is Conforms.NO


@pytest.mark.parametrize("guard", ["late", "not late"])
def test_a_node_reads_shared_state_before_or_after_a_concurrent_change(tmp_path: Path, guard: str) -> None:
    rest = f"    action look\n        require {guard}\nshared late: Bool = false\naction tick\n    late := true"
    tick, look = {"node": "a", "action": "tick"}, {"node": "b", "action": "look"}
    for events in ((tick, look), (look, tick)):
        assert answer(tmp_path, SPEC.format("fifo", rest), *events).answer is Conforms.YES


def test_a_filter_of_a_named_message_waits_for_other_messages(tmp_path: Path) -> None:
    rest = "    action idle\n        skip\n    action cite(m in {k in sent M | sent V})\n        skip\n"
    rest += "    action vote\n        send V\n    on V\n        skip\nmessage V from N"
    cite, idle = {"node": "a", "action": "cite", "received": "1"}, {"node": "b", "action": "idle"}
    vote = {"node": "b", "action": "vote", "sent": [{"id": "2", "type": "V"}]}
    text = SPEC.format("lossy, duplicating, reordering", rest)
    assert answer(tmp_path, text, go("1"), cite, idle, idle, vote).answer is Conforms.YES
    assert answer(tmp_path, text, go("1"), cite, idle).answer is Conforms.NO
