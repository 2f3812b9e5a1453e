"""Marks for messages that arrive again or late."""

from random import Random

import pytest
import quorate
from quorate.report.arrivals import MAX_MARKS, arrival_marks
from quorate.report.html.page import page
from quorate.report.text.style import Style
from quorate.report.text.trace import render_trace
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, Step, Trace, Variable

A, B, C = (RecordValue(name, ()) for name in "ABC")


def sends(node, *sent):
    return Step("Node.act", "action", (), node, None, sent)


def gets(node, received, *sent, role="Node"):
    return Step(f"{role}.on {received.name}", "on", (), node, received, sent)


def has(node, kind, *sent):
    return Step(f"Node.{kind}", kind, (), node, None, sent)


def run(*steps):
    states = tuple((MapValue((("a", n),)),) for n in range(len(steps) + 1))
    return Trace((Variable("Node.x", "Node"),), states, steps)


def test_a_second_arrival_at_the_same_node_is_marked_in_text_and_html():
    trace = run(sends("a", A), gets("b", A), gets("c", A), gets("b", A))
    mark = "again: sent in step 1, already received in step 2"
    assert arrival_marks(trace) == {4: mark}
    assert f"! {mark}" in render_trace(trace, Style(80)) and mark in page(trace)


def test_each_copy_that_was_sent_can_arrive_once_without_a_mark():
    assert not arrival_marks(run(*(sends("a", A), gets("b", A)) * 2))
    assert list(arrival_marks(run(sends("a", A, A), *[gets("b", A)] * 3))) == [4]


def test_a_lost_copy_does_not_excuse_a_duplicate():
    lost = Step("Node.lose A", "lose", (), "b", A)
    assert list(arrival_marks(run(sends("a", A), lost, sends("a", A), gets("b", A), gets("b", A)))) == [5]
    assert not arrival_marks(run(sends("a", A), gets("b", A), lost, sends("a", A), gets("b", A)))


TILL = """spec Till
message Coin from Buyer to Shop
network {network}
single role Buyer
    durable coins: 0..2 = 2
    action pay
        require coins > 0
        coins := coins - 1
        send Coin to Shop
single role Shop
    durable takings: 0..2 = 0
    on Coin
        takings := min(takings + 1, 2)
{start}
invariant Poor
    Shop.takings < 2
instance one
    allow deadlock
"""


@pytest.mark.parametrize("start", ["", "initially forall n in 1..2: send Coin from Buyer to Shop"])
@pytest.mark.parametrize("network", ["fifo", "lossy, fifo", "reordering", "lossy, duplicating, reordering"])
def test_only_a_network_that_duplicates_delivers_again(network, start):
    (result,) = quorate.loads(TILL.format(network=network, start=start)).check(engine="interpreter").violations
    kinds = [mark.partition(":")[0] for mark in arrival_marks(result.trace).values()]
    assert kinds == ["again"] * ("duplicating" in network)


def test_a_loss_is_not_an_arrival_and_ordered_roles_have_different_nodes():
    lost = Step("Node.lose A", "lose", (), "0", A)
    assert not arrival_marks(run(sends("a", A), lost, gets("0", A), gets("0", A, role="Other")))


def test_a_late_message_names_what_happened_in_between():
    for between, what in (
        (has("a", "crash"), "a crashed"),
        (has("b", "crash"), "b crashed"),
        (has("b", "timeout"), "the timeout of b"),
        (Step("wipe", "action", (("n", "a"),)), "wipe changed a"),
    ):
        assert arrival_marks(run(sends("a", A), between, gets("b", A))) == {
            3: f"late: sent in step 1, before {what} in step 2"
        }
    assert not arrival_marks(run(sends("a", A), has("c", "crash"), gets("b", A)))


def test_a_message_is_not_late_if_a_copy_may_be_in_time():
    assert not arrival_marks(run(sends("a", A), has("a", "crash", A), gets("b", A)))
    assert not arrival_marks(run(sends("a", A), sends("a", B), sends("a", A), gets("b", B), gets("b", A)))
    assert not arrival_marks(run(sends("a", B), sends("a", A), sends("a", B), gets("b", B), gets("b", A)))


def test_overtaking_agrees_with_the_transitive_closure_of_causes():
    total = 0
    for seed in range(100):
        random, steps, past, origins, late = Random(seed), {}, {}, {}, {}
        for n in range(1, 16):
            node, own = random.choice("abc"), RecordValue(f"M{n}", ())
            earlier = [k for k in steps if steps[k].node == node]
            origin = random.choice([0, *(k for k in steps if k not in origins.values())])
            steps[n] = gets(node, steps[origin].sent[0], own) if origin else sends(node, own)
            past[n] = {j for k in (*earlier, origin) if k for j in (k, *past[k])}
            origins[n] = origin
            for k in [k for k in earlier if origin in past.get(origins[k], ())][:1]:
                late[n] = f"late: sent in step {origin}, overtaken by M{origins[k]} in step {k}"
        assert arrival_marks(run(*steps.values())) == late
        total += len(late)
    assert total > 50


def test_a_long_run_has_only_the_first_and_the_last_marks():
    found = arrival_marks(run(sends("a", C), *[gets("b", C)] * 99))
    assert (len(found), min(found), max(found)) == (MAX_MARKS, 3, 100)


def test_effects_are_below_their_events_if_the_columns_are_too_narrow():
    long = RecordValue("AppendEntries", (("term", 1), ("previous", 0), ("committed", 0)))
    trace = run(sends("a", long), gets("a", long, long))
    assert "\n         sends AppendEntries(term: 1, previous: 0, committed: 0)\n" in render_trace(trace, Style(80))
    assert len(render_trace(trace, Style(160)).splitlines()) == 3


def test_a_message_of_the_first_state_is_the_earliest_copy():
    def marked(network, *steps):
        return arrival_marks(Trace((Variable("net", network=True),), ((network,),) * (len(steps) + 1), steps))

    for network in (SetValue((A,)), BagValue(((A, 1),)), MapValue((("a", SeqValue((A,))),))):
        assert not marked(network, sends("a", B), sends("a", A), gets("b", A), gets("b", B))
        late = marked(network, sends("a", A), has("b", "timeout"), gets("b", A))
        assert late == {3: "late: sent at the start and in step 1, before the timeout of b in step 2"}
        again = marked(network, gets("b", A), gets("b", A))
        assert again == {2: "again: sent at the start, already received in step 1"}
    for network in (BagValue(((A, 2),)), MapValue((("a", SeqValue((A, A))),))):
        assert list(marked(network, *[gets("b", A)] * 3)) == [3]


def test_actions_outside_of_roles_do_not_cause_each_other():
    assert not arrival_marks(run(sends(None, A), sends(None, B), gets("b", B), gets("b", A)))
