"""The first line that the note of a liveness violation suggests leads towards the goal."""

from __future__ import annotations

import re

from quorate.report.text.style import wrap
from quorate.verdict import Status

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
            assert re.findall(r"`(fair .*?)`", "\n".join(wrap(note, width))) == [line, "fair distract"]
        text += f"{line}\n"
    assert result(verdict_of(text), "Delivered").status is Status.HOLDS
