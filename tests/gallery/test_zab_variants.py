"""What the headers of the Zab specs claim: the runs that `zab_concurrent` adds, and the guards marked "in order"."""

import json

import pytest
import quorate
from quorate.conform.conformance import conform
from quorate.verdict import Conforms

from tests.catalogue import ROOT, loaded
from tests.edits import replaced

pytestmark = pytest.mark.slow


def synchronised(n):
    return f"a LastZxid<{n}, {n} NewLeader<a, {n} store_epoch, {n} acknowledge, a AckLeader<{n}"


GATHERED = "a elect s=a, b elect s=a, c elect s=a, a CEpoch<a, a CEpoch<b"
ANSWERED = "a new_epoch, a NewEpoch<a, b NewEpoch<a, a AckEpoch<a, a AckEpoch<b"
ESTABLISHED = f"{GATHERED}, {ANSWERED}, a new_leader, {synchronised('a')}, {synchronised('b')}, a establish"
PROPOSED = f"{ESTABLISHED}, a CommitLeader<a, b CommitLeader<a, a propose v=x"

RUNS = {
    "joins during discovery": (f"{GATHERED}, a new_epoch", "a CEpoch<c, c NewEpoch<a"),
    "joins during synchronisation": (
        f"{GATHERED}, {ANSWERED}, a new_leader",
        f"a CEpoch<c, c NewEpoch<a, {synchronised('c')}, {synchronised('a')}, a establish, c CommitLeader<a",
    ),
    "an answer is missing": (f"{GATHERED}, a CEpoch<c, {ANSWERED}", "a new_leader"),
    "own acknowledgment": (f"{PROPOSED}, a propose v=y, b Propose<a, a Ack<b, a Propose<a", "a advance_commit i=1"),
    "the follower closes": (f"{PROPOSED}, b give_up, b elect s=a, a CEpoch<b", "b NewEpoch<a, a LastZxid<b"),
}
"""Runs of three servers, split before the first step that `zab_sync` forbids. In `a Ack<b`, a receives from b."""


def event(text):
    node, action, *given = text.split()
    kind, _, sender = action.partition("<")
    if sender:
        return {"node": node, "action": f"on {kind}", "received": {"type": kind, "from": sender, "to": node}}
    args = {name: int(value) if value.isdigit() else value for name, value in (each.split("=") for each in given)}
    return {"node": node, "action": action, "args": args}


@pytest.fixture
def rejected(tmp_path):
    """Return the steps of a run from the first one that the spec forbids."""

    def rest(name, run):
        steps, path = run.split(", "), tmp_path / "run.ndjson"
        header = {"trace": 1, "nodes": {"Server": ["a", "b", "c"]}, "ordered": True}
        path.write_text("".join(json.dumps(line) + "\n" for line in (header, *map(event, steps))))
        found = conform(loaded(ROOT / "specs" / f"{name}.spec").spec, [str(path)])
        assert found.answer is (Conforms.YES if found.accepted == len(steps) else Conforms.NO)
        return ", ".join(steps[found.accepted :])

    return rest


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("common", "new"), RUNS.values(), ids=RUNS)
def test_only_the_concurrent_leader_has_the_run(common, new, rejected):
    assert rejected("zab_concurrent", f"{common}, {new}") == ""
    assert rejected("zab_sync", f"{common}, {new}") == new


def test_a_disconnected_follower_gets_no_further_proposal(rejected):
    run = f"{PROPOSED}, a disconnect s=b, a propose v=y, b Propose<a, b Propose<a"
    assert rejected("zab_concurrent", run) == "b Propose<a"


def test_the_acknowledgment_of_a_transaction_in_a_difference_counts(rejected):
    joined = f"{PROPOSED}, a Propose<a, a CEpoch<c, c NewEpoch<a, a LastZxid<c, c NewLeader<a, c log_transaction"
    counted = "c acknowledge_transaction i=1, a Ack<c, a advance_commit i=1"
    assert rejected("zab_concurrent", f"{joined}, c store_epoch, {counted}") == ""
    assert rejected("zab_concurrent", f"{joined}, {counted}") == counted


IN_ORDER = """
spec InOrder extends zab without proof

role Server
    define follows(s in Server, e in Epoch) = phase != discovery and s == leader and e == accepted

    extend on NewLeader(m)
        assert follows(m.from, m.epoch) and phase == synchronisation => current < m.epoch or last <= m.last
        inherited

    extend on CommitLeader(m)
        assert follows(m.from, m.epoch) and phase == synchronisation => m.epoch == current and m.commit <= last
        inherited

    extend on Propose(m)
        assert follows(m.from, m.epoch) => m.epoch == current and last < m.index and m.index.prev == last
        inherited

    extend on Commit(m)
        assert follows(m.from, m.epoch) and phase == broadcast => m.index <= last
        inherited

instance small
    Server = 2
    Value = 1
    Epoch = 3
    Index = 3
    timeouts <= 1
    crashes <= 1
    allow unchecked errors
    check OneLeader
"""
ONE_EPOCH = replaced(IN_ORDER, ("Epoch = 3", "Epoch = 2"), ("timeouts <= 1", "timeouts <= 0"))


def checked(text):
    return quorate.loads(text, str(ROOT / "specs" / "in_order.spec")).check(engine="plain", threads=1)


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.optimised
@pytest.mark.parametrize(
    ("text", "states"),
    [(IN_ORDER, 30_370), (replaced(ONE_EPOCH, ("Server = 2", "Server = 3")), 354_898)],
    ids=["two servers", "three servers"],
)
def test_no_message_is_out_of_order_on_fifo_channels(text, states):
    verdict = checked(text)
    assert (verdict.outcome, verdict.assurance) == (quorate.Outcome.PASSED, quorate.Assurance.EXHAUSTIVE)
    assert verdict.census.states == states


@pytest.mark.compiler
def test_a_loss_puts_a_message_out_of_order():
    verdict = checked(ONE_EPOCH + "replace network lossy, fifo\n")
    assert verdict.outcome is quorate.Outcome.VIOLATED and "assert follows" in quorate.as_text(verdict)
