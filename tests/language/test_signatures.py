"""A node can test that a message was sent, but cannot notice that one was not."""

import pytest

from tests.language.typed import diagnostics

SPEC = """spec Signed
sort Node
quorum Quorum of Node
constant stake: Map[Node, 0..2]
constant debt: Map[Node, -1..1]
message Vote(value: Bool) from Node
message Done(signers: Set[Node]) from Node
network lossy, duplicating, reordering
define voters = {n in Node | sent Vote(true) from n}
define enough(s in Set[Node]) = 2 * size(s) > size(Node)
define few(s in Set[Node]) = not enough(s)
role Node
    durable done: Bool = false
    procedure verify
        require enough(voters)
    procedure doubt
        require few(voters)
    procedure store(b in Bool)
        done := b
    on Vote
        skip
"""


def errors(*lines: str) -> list[str]:
    return [each.message for each in diagnostics(SPEC + "    " + "\n        ".join(lines) + "\n")]


@pytest.mark.parametrize(
    "body",
    [
        "require sent Vote",
        "require done => not few(voters)",
        "require exists q in Quorum: q subset voters",
        "require forall n in m.signers: if done then sent Vote(_) from n else n in voters",
        "require 3 * (sum n in voters: stake[n]) > 4",
        "let s = {v.from for v in sent Vote where v.value}; require s minus {self} != {}",
        "pick v in sent Vote where sent Done from v.from; done := v.value",
        "verify(); send Vote(true); sync",
    ],
)
def test_a_guard_can_wait_for_messages(body: str) -> None:
    assert errors("on Done(m)", *body.split("; ")) == []


@pytest.mark.parametrize(
    "body",
    [
        "require not sent Vote",
        "require sent Vote => done",
        "require enough(voters) and few(voters)",
        "require size(voters) == 1",
        "require forall v in sent Vote: v.value",
        "require (sum n in voters: debt[n]) > 0",
        "require if sent Vote then done else true",
        "require sent Done(voters)",
        "let s = voters; pick n in Node where n not in s",
        "if done;     doubt()",
    ],
)
def test_more_messages_cannot_disable_a_step(body: str) -> None:
    assert errors("action act", *body.split("; ")) == ["a node cannot know that a message was not sent"]


@pytest.mark.parametrize(
    "body", ["done := sent Vote", "if sent Vote;     skip", "send Done(voters)", "store(sent Vote)"]
)
def test_more_messages_cannot_change_a_step(body: str) -> None:
    assert errors("on Done", *body.split("; ")) == ["a node can use `sent` only in a guard"]


def test_the_rule_applies_to_parameters_and_to_the_guards_of_a_role() -> None:
    assert errors("action act(n in voters)", "skip") == errors("require enough(voters)") == []
    assert errors("action act(n in {self} minus voters)", "skip") == errors("require few(voters)") != []


def test_faults_do_not_see_messages() -> None:
    refused = ["a fault or a restart cannot use `sent`"]
    assert errors("fault stop where sent Vote") == errors("on restart", "done := sent Vote") == refused
