"""A ranking whose proof fails is tested on instances, which shows whether a lemma can help."""

import re

import pytest
from quorate.prove.liveness.advice import find_ranking_flaw
from quorate.verdict import Status

from tests.edits import replaced
from tests.prove.proving import SPECS, spec, verdict, without_lemma

PATIENT = 600.0
TICKET_LOCK = (SPECS / "ticket_lock_liveness.spec").read_text(encoding="ascii")
FIRST_SET = "{t in Number | now_serving <= t < ticket[p]}"

UNDEFINED_AT_THE_GOAL = """\
spec Collect
sort Node
state topic: Node? = none
state acks: Map[Node, Set[Node]] = [n in Node -> {}]
action open(n in Node)
    require topic == none
    topic := n
action ack(n in Node)
    fair
    require topic != none
    acks[the topic] := acks[the topic] union {n}
action finish
    fair
    require topic != none and acks[the topic] == Node
    topic := none
liveness Finishes
    topic != none leads to topic == none
proof Finishes
    decreases {n in Node | n not in acks[the topic]}
instance two
    Node = 2
"""


def flaw(text: str) -> str:
    of = spec(text)
    return find_ranking_flaw(of, of.liveness[0], PATIENT)


def test_a_ranking_that_only_needs_a_lemma_has_no_flaw() -> None:
    assert flaw(without_lemma(TICKET_LOCK, "EachNumberIsHeld")) == ""


def test_a_set_that_grows_in_a_reachable_state_is_named() -> None:
    found = flaw(replaced(TICKET_LOCK, (" and ticket[q] == now_serving", "")))
    assert "instance three, `draw` makes `{q in Process | phase[q] == waiting}` larger" in found


def test_a_ranking_that_lacks_a_set_has_a_state_in_which_no_step_helps() -> None:
    text = re.sub(r"decreases .*(\n +\{.*)*", f"decreases {FIRST_SET}", TICKET_LOCK)
    assert "no fair step always makes the ranking smaller" in flaw(text)


@pytest.mark.slow
def test_that_state_is_shown_if_the_last_step_makes_the_ranking_undefined() -> None:
    (failed,) = (o for o in verdict(UNDEFINED_AT_THE_GOAL).obligations if o.status is not Status.HOLDS)
    assert failed.kind == "helpful" and failed.failure is not None
    assert "no fair step always makes the ranking smaller" in flaw(UNDEFINED_AT_THE_GOAL)
