"""The first line that the note of a liveness violation suggests leads towards the goal."""

import re

import pytest
from quorate.report.text.style import wrap
from quorate.verdict import Status

from tests.edits import replaced
from tests.search.exploring import result, verdict_of

TEXT = """
message Publish from Relay to Consumer
network duplicating, reordering
state noise: 0..3 = 0
action distract
    require noise < 3
    noise := noise + 1
single role Relay
    action publish
        send Publish to Consumer
single role Consumer
    durable applied: Bool = false
    on Publish
        applied := true
liveness Delivered
    eventually Consumer.applied
instance one
    allow deadlock
"""


def test_pasting_the_first_suggestions_makes_the_property_hold() -> None:
    text = TEXT
    for line in ("fair Relay.publish", "fair Consumer.on Publish"):
        note = result(verdict_of(text), "Delivered").message
        for width in range(40, 80):
            assert re.findall(r"`(fair .*?)`", "\n".join(wrap(note, width))) == [line]
        text += f"{line}\n"
    assert result(verdict_of(text), "Delivered").status is Status.HOLDS


LINK = """
state up: Bool = true
state pending: Bool = true
state seen: Bool = false
action drop
    up := false
    pending := false
action restore
    fair
    up := true
action receive
    fair
    require up and pending
    seen := true
liveness L
    {}
    eventually seen
"""


@pytest.mark.parametrize(("line", "is_advised"), [("", True), ("assuming no drop", False), ("assuming up", False)])
def test_no_advice_contradicts_an_assumption(line, is_advised):
    second_drop_helps = ("    pending := false", "    seen := seen or not pending\n    pending := false")
    found = result(verdict_of(replaced(LINK.format(line), second_drop_helps)), "L")
    assert found.status is Status.VIOLATED and ("fair drop" in found.message) == is_advised


@pytest.mark.parametrize("line", ["fair drop", "strongly fair drop", "fair any drop or receive"])
def test_a_fair_step_that_is_assumed_to_stop_and_cannot_does_not_pass(line):
    found = result(verdict_of(LINK.format("assuming no drop") + line), "L")
    assert found.status is Status.UNKNOWN and "`assuming no drop` contradicts" in found.message
