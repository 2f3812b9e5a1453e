"""Specs with several networks, and steps that look at messages: their runs, traces and proofs."""

from pathlib import Path
from random import Random

import pytest
import quorate
from quorate.language.load import reload
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.verdict import Conforms, Status

from tests.conform.checking import check
from tests.conform.walks import EventWriter, walk
from tests.fuzz.campaign import Campaign
from tests.fuzz.network_specs import networks_text

SET = "lossy, duplicating, reordering"


def two_messages(default: str, own: str, look: str = "skip", more: str = "") -> quorate.Spec:
    return quorate.loads(f"""\
spec Two
message A from Node to Node
message B from Node to Node
network {default}
network {own} for B
state seen: Bool = false
single role Node
    durable begun: Bool = false
    durable a: 0..2 = 0
    durable b: 0..2 = 0
    action start
        fair
        require not begun
        begun := true
        send A to self
        send B to self
    on A
        fair
        a := min(a + 1, 2)
    on B
        fair
        b := min(b + 1, 2)
procedure test
    {look}
action look
    test()
    seen := true
{more}
instance only
    allow deadlock
""")


@pytest.mark.parametrize(
    ("default", "own", "events", "answer"),
    [
        (SET, "reordering", "A A B", Conforms.YES),
        (SET, "reordering", "A B B", Conforms.NO),
        ("fifo", SET, "B B A", Conforms.YES),
        ("fifo", SET, "B A A", Conforms.NO),
        ("fifo", "fifo", "B A", Conforms.YES),
    ],
)
def test_each_kind_follows_its_network(tmp_path: Path, default: str, own: str, events: str, answer: Conforms) -> None:
    start = {"node": "n", "action": "start", "sent": [{"id": kind, "type": kind, "to": "n"} for kind in "AB"]}
    receipts = ({"node": "n", "action": f"on {kind}", "received": kind} for kind in events.split())
    assert check(tmp_path, two_messages(default, own).typed, [start, *receipts]).answer is answer


@pytest.mark.parametrize("own", ["reordering", "lossy, reordering", "lossy, fifo"])
def test_a_step_can_see_a_loss_that_the_trace_omits(tmp_path: Path, own: str) -> None:
    spec = two_messages(SET, own, "require Node.begun and not flying B").typed
    found = check(tmp_path, spec, [{"node": "n", "action": "start"}, {"action": "look"}])
    assert found.answer is (Conforms.YES if "lossy" in own else Conforms.NO)


@pytest.mark.parametrize("own", ["reordering", "fifo", SET])
def test_fair_lossy_links_lose_only_their_messages(own: str) -> None:
    more = "liveness GetsA\n    eventually Node.a > 0\nliveness GetsB\n    eventually Node.b > 0"
    verdict = two_messages(f"fair {SET}", own, more=more).check(stop_at_first=False)
    found = {p.name: p.status for p in verdict.properties}
    assert (found["GetsA"], found["GetsB"]) == (Status.VIOLATED, Status.HOLDS)
    assert f"the networks are assumed to be `fair {SET}` for A; `{own}` for B" in verdict.notes


@pytest.mark.parametrize(
    ("look", "is_replaced"),
    [
        ("pick m in flying B", True),
        ("require seen or waits", True),
        ("require seen => forall n in Node: flying B to n", True),
        ("require waits => seen", False),
        ("require forall m in flying B: seen", False),
        ("require waits or 1 / Node.a == 1", False),
        ("seen := waits", False),
    ],
)
def test_proofs_replace_only_uses_that_allow_more_steps(look: str, is_replaced: bool) -> None:
    spec = reload(two_messages(SET, "fifo", look, "define waits = flying B to Node").typed, "set")
    assert any(transit_variables_read(spec, action) for action in spec.actions) is not is_replaced


@pytest.mark.costly
@pytest.mark.slow
def test_a_step_that_needs_the_absence_of_a_message_is_proved_on_the_declared_network() -> None:
    more = "invariant Early\n    seen => Node.b > 0\ninvariant Sent\n    Node.begun => sent B"
    verdict = two_messages(SET, "fifo", "require Node.begun and not flying B", more).prove(jobs=1)
    assert [p.status for p in verdict.properties] == [Status.UNKNOWN, Status.HOLDS]
    assert verdict.properties[0].message == "it is not preserved by look"
    lemma = "\nlemma Kept\n    Node.begun => Node.b > 0 or flying B"
    verdict = two_messages(SET, "fifo", "require Node.begun and not flying B", more + lemma).prove(jobs=1)
    assert [p.status for p in verdict.properties] == [Status.HOLDS] * 3


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("number", range(4, 10))
def test_random_specs_agree_with_their_longer_form_and_their_runs(tmp_path: Path, number: int) -> None:
    text = networks_text(0, number)
    assert Campaign(0).examine(text, "longer_forms_agree") is None
    spec = quorate.loads(text).typed
    run = walk(EventWriter(spec, spec.instances[0]), Random(number), 12)
    for plain in (True, False):
        found = check(tmp_path, spec, run.events(plain), invariants=False)  # a random invariant can be false
        assert found.answer is Conforms.YES, found.fault
