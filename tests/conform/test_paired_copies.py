"""A rejection is certain only if the trace shows which copies are of one broadcast."""

import pytest
from quorate.conform.conformance import ConformanceOptions
from quorate.conform.read.events import TraceFiles
from quorate.conform.runs import RunChecker
from quorate.verdict import Conformance, Conforms

from tests.conform.checking import Json, spec_of

pytestmark = pytest.mark.slow

YES, NO, UNKNOWN = Conforms.YES, Conforms.NO, Conforms.UNKNOWN

RESEND = """
spec Resend
sort Node
message Gossip(item: 1..3, urgent: Bool) from Node
network lossy, duplicating, reordering
role Node
    durable last: 0..3 = 0
    timeout resend
        require last == 0
        forall i in 1..2: send Gossip(i, false)
    timeout announce
        send Gossip(1, false)
    on Gossip(m)
        last := m.item
"""
HEAD = {"trace": 1, "messages": True, "ordered": True, "nodes": {"Node": ["a", "b", "c"]}}
NO_FIELDS = (None, None, None, None)


def sending(items: tuple[int | None, ...], action: str = "resend") -> Json:
    """Return an event of `a` with the copies `b1`, `b2`, `c1` and `c2`, which give these items."""
    sent = [
        {"id": name, "type": "Gossip", "to": name[0], "fields": {} if item is None else {"item": item}}
        for name, item in zip(("b1", "b2", "c1", "c2"), items, strict=True)
    ]
    return {"node": "a", "action": action, "sent": sent}


def receipt(name: str, last: int) -> Json:
    return {"node": name[0], "action": "on Gossip", "received": name, "set": {"last": last}}


def answer(*events: Json, inputs: bool = False, more: str = "", window: int = 20_000) -> Conformance:
    checker = RunChecker(spec_of(RESEND + more), options=ConformanceOptions(window=window))
    return checker.check([{**HEAD, "inputs": inputs}, *events]).answer


@pytest.mark.parametrize(
    ("items", "expected"),
    [
        (NO_FIELDS, UNKNOWN),
        ((1, 2, None, None), UNKNOWN),
        ((None, None, 2, 1), UNKNOWN),
        ((1, 2, 2, 1), YES),
        ((1, 2, 1, 2), NO),
        ((1, 3, None, None), NO),
    ],
)
def test_peers_can_get_two_broadcasts_in_different_orders(items: tuple[int | None, ...], expected: Conforms) -> None:
    found = answer(sending(items), receipt("b1", 1), receipt("c1", 2))
    assert found.answer is expected
    assert ("which copies of `Gossip`" in found.reason) is (expected is UNKNOWN)


def test_a_guess_that_fits_leaves_nothing_unchecked() -> None:
    found = answer(sending(NO_FIELDS), receipt("b1", 1), receipt("c1", 1))
    assert (found.answer, found.not_done) == (YES, ())


def test_an_input_has_the_same_doubt() -> None:
    assert answer(sending(NO_FIELDS), receipt("b1", 3), inputs=True).answer is UNKNOWN
    assert answer(sending((1, 2, 2, 1)), receipt("b1", 3), inputs=True).answer is NO


def test_the_doubt_reaches_later_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(TraceFiles, "is_longer", lambda *_: True)
    assert answer(sending(NO_FIELDS), *[receipt("b1", 1)] * 12, receipt("c1", 2), window=40).answer is UNKNOWN


def test_an_invariant_is_not_violated_by_a_guess() -> None:
    different = "invariant Different\n    forall p, q in Node: p != q and p.last > 0 => p.last != q.last\n"
    receipts = ({"node": name[0], "action": "on Gossip", "received": name} for name in ("b1", "c1"))
    assert answer(sending(NO_FIELDS), *receipts, more=different).answer is UNKNOWN


@pytest.mark.parametrize(
    "events",
    [
        [{"node": "b", "action": "on Gossip", "received": {"type": "Gossip"}}, sending(NO_FIELDS)],
        [sending((1, 2, 1, 2)), receipt("b1", 1), receipt("c1", 2)],
        [sending(NO_FIELDS, "announce"), receipt("b1", 2)],
    ],
    ids=["before the guess", "with fields that tell the copies apart", "with only one message to pair"],
)
def test_a_deviation_that_no_pairing_can_explain_is_certain(events: list[Json]) -> None:
    assert answer(*events).answer is NO
