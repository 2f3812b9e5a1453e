"""A claim that no step confirms is rejected, or is named in the verdict."""

import pytest
from quorate.conform.read.events import Event, TraceLine
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.resolve.members import EventForm, unused_members
from quorate.report.text.conform import answer_sentence
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.checking import check, spec_of

HEAD = {"trace": 1, "nodes": {"Node": ["a", "b", "c"]}, "ordered": True}
ALL = {**HEAD, "messages": True}
CRASH, RESTART = ({"node": "a", "action": name} for name in ("crash", "restart"))

TOKENS = """spec Tokens
sort Node
message Token from Node to Node
network reordering
action give(n, p in Node)
    send Token from n to p
action spread(n in Node)
    send Token from n to each p in Node where p != n
"""
NODES = """spec Nodes
sort Node
order Index from zero
record Entry(value: Bool?)
record Disk(marks: Map[Index, Bool])
message Hello from Node to Node
network reordering
role Node
    durable log: Map[Index, Bool] = []
    durable queue: Seq[0..3, Entry] = []
    volatile awake: Bool = false
    action greet(p in Node)
        send Hello to p
    action push
        queue := append(queue, Entry(none))
    action sleep
        awake := false
    on Hello
        skip
action wake(n in Node)
    n.awake := true
"""
GREETING = NODES.replace("    on Hello", "    on restart\n        send Hello to self\n    on Hello")
IN_RECORD = NODES.replace("    volatile", "    durable disk: Disk = Disk([i in Index -> false])\n    volatile")
GREET = {"node": "a", "action": "greet", "sent": [{"id": "m", "type": "Hello", "to": "b"}]}
PUSH, SLEEP = ({"node": "a", "action": name} for name in ("push", "sleep"))
COMPLETE, WAKE = {**HEAD, "complete": ["awake"]}, {"action": "wake", "args": {"n": "a"}}


def token(node, action, **ends):
    return {"node": node, "action": action, "args": {"n": "a"}, "sent": [{"type": "Token", **ends}]}


def based(start):
    return {**HEAD, "base": {"Index": 5}, "start": start}


CLAIMS = {
    "a message to one node without `to`": ("went to all nodes", TOKENS, HEAD, token("a", "give")),
    "a message to all without `to`": ("", TOKENS, HEAD, token("a", "spread")),
    "a node that is not a sender": ("", TOKENS, HEAD, token("proxy", "give", to="b")),
    "a node that may be one": ("the sender of", TOKENS, token("b", "give", to="c")),
    "another sender in `from`": ("", TOKENS, HEAD, token("b", "give", to="b", **{"from": "a"})),
    "a message that its receiver hears": ("", NODES, HEAD, GREET, {"node": "b", "heard": ["m"]}),
    "a message that another hears": ("in `heard`", NODES, HEAD, GREET, *[SLEEP] * 3, {"node": "c", "heard": ["m"]}),
    "a complete field of the node": ("", NODES, COMPLETE, {**WAKE, "node": "a", "set": {"awake": True}}),
    "a complete field of another": ("`complete` for `awake`", NODES, COMPLETE, {**WAKE, "node": "b"}, *[PUSH] * 3),
    "that field in `set`": ("", NODES, COMPLETE, {**WAKE, "node": "b", "set": {"a.awake": True}}),
    "a lone crash that sends": ("`on restart`", GREETING, ALL, CRASH, {"node": "a", "action": "on Hello"}),
    "a lone crash with an empty `sent`": ("`on restart`", GREETING, HEAD, {**CRASH, "sent": []}),
    "a lone crash without a claim": ("", GREETING, HEAD, CRASH),
    "entries under `base`": ("", NODES, based({"a": {"log[5]": True}}), SLEEP),
    "a whole map under `base`": ("up to `base`", NODES, based({"a": {"log": {"5": True}}}), SLEEP),
    "a flat start under `base`": ("up to `base`", NODES, based({"a.log[5]": True}), SLEEP),
    "a map in a record under `base`": ("up to `base`", IN_RECORD, based({"a": {}}), SLEEP),
    "a whole map in a restart": ("up to `base`", NODES, HEAD, {**RESTART, "base": {"Index": 5}, "set": {"log": {}}}),
    "a part of an item": ("", NODES, HEAD, {**PUSH, "is": {"queue[1].value": None}}),
    "a part of a missing item": ("does not exist", NODES, HEAD, {**PUSH, "is": {"queue[2].value": None}}),
    "such a part without a step": ("does not exist", NODES, HEAD, {"node": "a", "is": {"queue[1].value": None}}),
    "a change while down": ("changes a node", NODES, HEAD, CRASH, WAKE, {**RESTART, "set": {"awake": True}}),
    "a line while down": ("other lines", NODES, HEAD, CRASH, {"node": "a", "is": {"awake": False}}, RESTART),
}  # fmt: skip


@pytest.mark.parametrize("window", [2, 100])
@pytest.mark.parametrize("name", CLAIMS)
def test_a_claim_is_confirmed_or_named(name, window, tmp_path):
    named, spec, *lines = CLAIMS[name]
    found = check(tmp_path, spec_of(spec), lines, window=max(window, 4 * ("hears" in name)))
    verdict = answer_sentence(found)
    assert verdict.startswith("conforms in part:" if named else "conforms:") and named in verdict


def test_the_node_of_an_event_is_the_sender_also_without_a_role(tmp_path):
    assert check(tmp_path, spec_of(TOKENS), [HEAD, token("b", "give", to="c")]).answer is Conforms.NO


def test_an_id_that_is_only_heard_is_named(tmp_path):
    assert "no event sends" in answer_sentence(check(tmp_path, spec_of(NODES), [HEAD, {"node": "a", "heard": ["m"]}]))


def test_a_hidden_action_outside_of_roles_can_change_a_node_that_is_down(tmp_path):
    lines = [HEAD, CRASH, {**RESTART, "set": {"awake": True}}]
    assert "changes a node" in answer_sentence(
        check(tmp_path, spec_of(NODES), lines, renaming=NameMap(hidden=("wake",)))
    )


def test_events_with_unknown_messages_conform_only_in_part(tmp_path):
    lines = [{**HEAD, "start": {"a": {}}}, SLEEP, {"node": "a", "action": "on Hello", "received": "old"}]
    assert answer_sentence(check(tmp_path, spec_of(NODES), lines)).startswith("conforms in part: 1 of 2 events")


@pytest.mark.parametrize("place", [{"queue[2]": {}}, {"queue[2].value": True}, {"queue[1].value": None}])
def test_a_value_after_the_end_of_a_sequence_is_an_error(place, tmp_path):
    with pytest.raises(SpecError, match=r"ends the sequence before|different values"):
        check(tmp_path, spec_of(NODES), [HEAD, {**SLEEP, "set": {**place, "queue[1]": None}}])


def test_an_empty_id_and_an_empty_base_count_as_members():
    event = Event(TraceLine("log", 1, ""), received="", base={})
    assert unused_members(event, EventForm.NO_STEP) == ["received", "base"]
