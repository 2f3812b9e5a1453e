"""Proofs about the messages that a step adds: with a set as a field, or to the outbox of a `fifo` network."""

import pytest
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import failed, verdict

ROSTER = """spec Roster
sort Host
order Round from zero
record Entry(round: Round, crew: Set[Host])
message List(round: Round, crew: Set[Host]) to Host
network lossy, reordering
state crew: Set[Host] = Host
state round: Round = zero
state history: Set[Entry] = {}
state copies: Map[Host, Set[Entry]] = [h in Host -> {}]
action retire(h in crew)
    crew := crew minus {h}
    round := round.next
    EFFECT
lemma Recorded
    round != zero => CLAIM
"""
BROADCAST = "send List(round, crew) to each x in crew"
FORMS = {
    "sent": (BROADCAST, "forall h in crew: exists m in sent List: m.to == h and m.round == round"),
    "pattern": (BROADCAST, "forall h in crew: sent List(round, _) to h"),
    "records": ("history := (history union {Entry(round, crew)}) minus {Entry(zero, {})}",
                "exists e in history: e.round == round"),
    "map": ("copies[h] := copies[h] union {Entry(round, crew)}", "exists h in Host, e in copies[h]: e.round == round"),
}  # fmt: skip


@pytest.mark.parametrize("form", FORMS)
def test_a_new_value_with_a_computed_set_is_a_witness(form):
    effect, claim = FORMS[form]
    text = replaced(ROSTER, ("CLAIM", claim))
    assert verdict(replaced(text, ("EFFECT", effect))).assurance is Assurance.PROVED
    mutant = replaced(text, ("EFFECT", replaced(effect, ("(round, crew)", "(zero, crew)"))))
    assert failed(verdict(mutant, timeout=0.2)) == ["Recorded by retire"]


@pytest.mark.parametrize(("sent", "failures"), [("round", []), ("zero", ["Recorded by retire"])])
def test_a_message_in_a_bag_is_a_witness(sent, failures):
    claim = "forall h in crew: h.seen == round or exists m in flying List: m.to == h and m.round == round"
    effect = f"send List({sent}, crew) to each x in crew"
    text = replaced(ROSTER, ("lossy, ", ""), ("EFFECT", effect), ("CLAIM", claim))
    text += "role Host\n    durable seen: Round = zero\n    on List(m)\n        seen := max(seen, m.round)\n"
    text += "lemma Past\n    forall h in Host: h.seen <= round\n    forall m in flying List: m.round <= round\n"
    assert failed(verdict(text, timeout=0.2)) == failures


LEDGER = """spec Ledger
sort Clerk
order Page from zero
message Receipt(page: Page) from Clerk to Clerk
message Hello from Clerk to Clerk
network fifo
role Clerk
    durable page: Page = zero
    buffered page
    action book(c in Clerk)
        page := page.next
        SEND
    on Receipt
        skip
    on Hello
        skip
invariant Stored
    forall m in flying Receipt: m.page <= synced(m.from.page)
lemma Pending
    forall c in Clerk: synced(c.page) <= c.page
    forall c in Clerk, m in c.queued(Receipt): m.page <= c.page
"""
SENDS = {
    "one": "send Receipt(page) to c after sync",
    "each": "send Receipt(page) to each x in Clerk after sync",
    "two kinds": "send Hello to c after sync\n        send Receipt(page) to c after sync",
}


@pytest.mark.slow
@pytest.mark.parametrize("form", SENDS)
def test_a_message_in_an_outbox_is_queued(form):
    text = replaced(LEDGER, ("SEND", SENDS[form]))
    assert verdict(text).assurance is Assurance.PROVED
    early = replaced(text, ("Receipt(page) to", "Receipt(page.next) to"))
    assert failed(verdict(early, timeout=0.2)) == ["Pending.2 by Clerk.book"]
