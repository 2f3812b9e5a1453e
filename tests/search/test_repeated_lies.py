"""A search delays a lie only if the spec cannot notice it."""

import pytest
import quorate
from quorate.check.engines import engine
from quorate.verdict import Outcome, Status

from tests.search.exploring import result, verdict_of

SHOP = """
message Pay from Eve to Shop
message Close from Eve to Shop
network {network}
single role Eve
    fault byzantine where true
single role Shop
    durable paid: 0..2 = 0
    durable early: Bool = false
    durable closed: Bool = false
    on Pay
        require {ready}
        if not closed and paid < 2
            paid := paid + 1
    on Close
        closed := true
{use}
instance i
    allow deadlock
    {limit}
"""
AUDIT = "action audit\n    require sent {} and Shop.paid == 0\n    Shop.early := true\n"
COUNTER = "ghost told: 0..2 = 0\nafter Eve.lie Pay\n    told := min(told + 1, 2)\n"
ON_RECEIPT = "ghost seen: 0..2 = 0\nafter Shop.on Pay\n    if sent Close\n        seen := Shop.paid\n"
FAIR = "fair Shop.on Pay\nfair Shop.on Close\n"
BAGS, ALL = ["reordering", "synchronous"], ["reordering", "synchronous", "fifo"]

NOTICING = {
    "step_reads_sent": (["fifo"], "early", AUDIT.format("Close") + "invariant P\n    Shop.early => Shop.paid < 2"),
    "step_sends_behind": (
        ["fifo"],
        "early",
        "action audit\n    require not Shop.early\n    Shop.early := true\n    send Close from Eve to Shop\n"
        "invariant P\n    Shop.paid < 2",
    ),
    "ghost_counts": (ALL, "true", COUNTER + "invariant P\n    told == 2 => Shop.paid > 0 or Shop.closed"),
    "copies": (ALL, "true", "invariant P\n    copies(flying Pay) < 2"),
    "ahead": (
        ["fifo"],
        "true",
        "invariant P\n    ahead(flying Pay, flying Close) => not ahead(flying Close, flying Pay)",
    ),
    "positions": (["fifo"], "true", "invariant P\n    forall m in flying Pay: positions(m) == {1}"),
    "step_property": (ALL, "true", "step P\n    Shop.paid > old(Shop.paid) => not flying Pay"),
    "constraint": (ALL, "true", "invariant P\n    Shop.paid < 2"),
    "liveness": (["reordering", "fifo"], "true", FAIR + "liveness P\n    always eventually not flying Pay"),
}
CASES = [(name, network) for name, (networks, _, _) in NOTICING.items() for network in networks]
CASES.remove(("ghost_counts", "synchronous"))  # the end of a round also removes a lie

UNAFFECTED = {
    "nothing": (ALL, "invariant P\n    Shop.paid <= 2"),
    "invariant": (ALL, "invariant P\n    Shop.paid > 0 or flying Pay => sent Pay"),
    "step_reads_sent": (BAGS, AUDIT.format("Pay") + "invariant P\n    Shop.early => sent Pay"),
    "ghost_reads_sent": (BAGS, ON_RECEIPT + "invariant P\n    seen <= Shop.paid"),
    "step_property": (ALL, "step P\n    old(Shop.paid) <= Shop.paid"),
}


def noticing(name, network, limit):
    _, ready, use = NOTICING[name]
    text = SHOP.format(network=network, ready=ready, use=use, limit=limit)
    return text + "    constraint Shop.paid > 0 => flying Pay\n" if name == "constraint" else text


def bounds(verdict):
    return [bound for bound, _ in verdict.census.bounds]


@pytest.mark.parametrize("using", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
@pytest.mark.parametrize(("name", "network"), CASES)
def test_a_violation_that_needs_two_equal_lies_is_found(name, network, using):
    assert result(verdict_of(noticing(name, network, "messages <= 3"), engine(using)), "P").status is Status.VIOLATED


@pytest.mark.parametrize(("name", "network"), CASES)
def test_each_of_these_violations_is_missed_if_the_lies_wait(name, network, monkeypatch):
    monkeypatch.setattr("quorate.language.passes.lies._can_delay_lies", lambda *_: True)
    monkeypatch.setattr("quorate.search.check.sample_declared", lambda *_, **__: None)
    assert result(verdict_of(noticing(name, network, "messages <= 3")), "P").status is Status.HOLDS


@pytest.mark.parametrize("name", ["step_reads_sent", "copies", "ahead", "positions", "step_property"])
def test_without_a_limit_on_messages_the_verdict_names_the_bound(name):
    verdict = verdict_of(noticing(name, "fifo", ""))
    assert result(verdict, "P").status is Status.HOLDS and verdict.outcome is Outcome.UNKNOWN
    assert "the limit equal lies in transit <= 1 disabled steps" in quorate.as_text(verdict)
    assert verdict.unchecked == ("repeated lies",) and "add a limit such as" in " ".join(
        quorate.as_text(verdict).split()
    )


@pytest.mark.parametrize(
    ("name", "network"), [(n, each) for n, (networks, _) in UNAFFECTED.items() for each in networks]
)
def test_lies_that_cannot_be_noticed_need_no_limit(name, network):
    verdict = verdict_of(SHOP.format(network=network, ready="true", use=UNAFFECTED[name][1], limit=""))
    assert result(verdict, "P").status is Status.HOLDS and bounds(verdict) == [] and not verdict.unchecked


def shop(network, ready, use, limit):
    return quorate.loads("spec T\n" + SHOP.format(network=network, ready=ready, use=use, limit=limit))


def test_an_initial_message_does_not_keep_an_equal_lie_from_a_property_of_steps():
    sends = "initially\n    send Pay from Eve to Shop\n    send Close from Eve to Shop\n"
    use = f"{sends}step P\n    Shop.closed"
    assert result(shop("reordering", "early", use, "messages <= 3").check(), "P").status is Status.VIOLATED


def test_the_state_that_a_constraint_cuts_off_can_have_a_second_lie():
    use, limits = "invariant P\n    Shop.paid == 1 => not flying Pay", "messages <= 3\n    constraint Shop.paid == 0"
    assert result(shop("reordering", "true", use, limits).check(), "P").status is Status.VIOLATED


def test_the_bound_is_named_if_only_the_errors_of_a_ghost_need_it():
    use = "ghost told: 0..1 = 0\nafter Eve.lie Pay\n    told := told + 1\ninvariant P\n    Shop.paid == 0"
    assert shop("reordering", "early", use, "").check().unchecked == ("repeated lies",)
    assert [p.kind for p in shop("reordering", "early", use, "messages <= 2").check().failures] == ["range"]


@pytest.mark.parametrize("how", ["", pytest.param(" by hunt", marks=[pytest.mark.slow, pytest.mark.compiler])])
def test_the_bound_is_named_if_only_the_follow_up_meets_it(how):
    use = COUNTER + "invariant P\n    not sent Close\ninvariant Q\n    told <= 2"
    lines = f"check P, Q\n    expect violated P{how}"
    verdict = shop("reordering", "early", use, lines).check()
    assert (verdict.unchecked, bounds(verdict)) == (("repeated lies",), ["equal lies in transit <= 1"])


def test_the_bound_is_named_if_only_liveness_needs_it():
    verdict = shop("reordering", "true", NOTICING["liveness"][2], "").check()
    assert "only within the bounds of equal lies in transit" in result(verdict, "P").message
    assert verdict.unchecked == ("repeated lies",)


@pytest.mark.parametrize(
    "using", ["interpreter", pytest.param("reduced", marks=[pytest.mark.slow, pytest.mark.compiler])]
)
def test_the_warning_depends_neither_on_the_engine_nor_on_a_claim_about_all_states(using):
    lines = "allow unchecked errors\n    expect violated P"
    assert shop("reordering", "true", COUNTER + "invariant P\n    told < 2", lines).check(engine=using).unchecked == (
        "repeated lies",
    )


def test_a_proof_with_rounds_covers_a_repeated_lie():
    text = """spec Rounds
sort Node
constant faulty: Set[Node]
message A from Node to Node
network synchronous
role Node
    fault byzantine where self in faulty
    on A
        skip
ghost twice: Bool = false
after Node.lie A
    if forall m in flying A: old(m in flying A)
        twice := true
invariant Never
    not twice
"""
    assert quorate.loads(text).prove().assurance is not quorate.Assurance.PROVED
