"""Faults that are planted in the passes, and that the comparison with the declared spec must notice."""

from dataclasses import replace

import pytest
from quorate.interpret.replay import NotARun
from quorate.language import ir
from quorate.language.passes import history, lies, pipelines
from quorate.search.check import check
from quorate.search.interpreted.sample import EnginesDiffer
from quorate.verdict import Status

from tests.edits import replaced
from tests.language.typed import spec

DOOR = """spec Door
state unlocked: Bool = false
state opened: Bool = false
action unlock
    fair
    unlocked := true
action enter
    require unlocked
    opened := true
CLAIM
instance only
    allow deadlock
"""

FALSE = "invariant Claim\n    not opened"
TRUE = "invariant Claim\n    opened => unlocked"
LIVE = "liveness Claim\n    initially true: always (opened => unlocked)"

COPIES = """spec Copies
sort Node
message Vote from Node to Node
network reordering
constant faulty: Set[Node]
role Node
    fault byzantine where self in faulty
    on Vote
        skip
invariant Claim
    copies(flying Vote) <= 2
instance two
    Node = 2
    faulty = {n0}
    messages <= 3
    allow deadlock
"""

COUNTING = """spec Counting
state lit: Bool = false
ghost flips: 0..3 = 0
action flip
    lit := not lit
after flip
    flips := flips + 1
instance only
"""

REDUCTIONS = ["without_unread_history", "with_delayed_lies"]
BOUNDS = ["select_claims", "with_constraints", "with_limits"]
"""The reference has these passes too, so only a replay can notice a fault in them."""
OF_FAIR_RUNS = ["with_round_ends", "with_losses", "with_arrival_observer", "with_fair_copies", "without_outcomes"]


def verdict(text):
    typed = spec(text)
    return check(typed, typed.instances[0])


def door(claim):
    return verdict(replaced(DOOR, ("CLAIM", claim))).properties[0].status


def plant(monkeypatch, name, change):
    """Makes a pass also change the body of the action `enter`."""
    right = getattr(pipelines, name)

    def wrong(*arguments, **options):
        found = right(*arguments, **options)
        return replace(found, actions=tuple(change(a) if a.name == "enter" else a for a in found.actions))

    monkeypatch.setattr(pipelines, name, wrong)


def without_guards(action):
    return replace(action, body=tuple(each for each in action.body if not isinstance(each, ir.Require)))


def test_the_claims_have_their_answers_without_a_fault():
    assert [*map(door, (FALSE, TRUE, LIVE))] == [Status.VIOLATED, Status.HOLDS, Status.HOLDS]
    assert verdict(COPIES).properties[0].status is Status.VIOLATED
    assert [each.kind for each in verdict(COUNTING).failures] == ["range"]


@pytest.mark.parametrize("name", REDUCTIONS)
def test_the_sample_notices_a_pass_that_loses_a_step(name, monkeypatch):
    plant(monkeypatch, name, lambda action: replace(action, body=()))
    with pytest.raises(EnginesDiffer, match="`Claim` is violated"):
        door(FALSE)


@pytest.mark.parametrize("name", [*REDUCTIONS, *BOUNDS, *OF_FAIR_RUNS])
def test_the_replay_notices_a_pass_that_adds_a_step(name, monkeypatch):
    plant(monkeypatch, name, without_guards)
    with pytest.raises(NotARun, match="the declared spec does not have step 1"):
        door(LIVE if name in OF_FAIR_RUNS else TRUE)


def test_the_replay_notices_a_deadlock_that_a_pass_has_made(monkeypatch):
    plant(monkeypatch, "with_limits", lambda action: replace(action, body=(*action.body, *closed.body)))
    closed = spec(replaced(DOOR, ("CLAIM", ""), ("require unlocked", "require false"))).actions[1]
    text = replaced(DOOR, ("CLAIM", ""), ("    allow deadlock\n", ""), ("    fair\n", "    require not unlocked\n"))
    with pytest.raises(NotARun, match="not a deadlock of the declared spec"):
        verdict(text)


def test_the_sample_notices_lies_that_wait_although_they_are_counted(monkeypatch):
    monkeypatch.setattr(lies, "_can_delay_lies", lambda *_: True)
    with pytest.raises(EnginesDiffer, match="`Claim` is violated"):
        verdict(COPIES)


def test_the_sample_notices_an_error_in_a_ghost_that_was_removed(monkeypatch):
    monkeypatch.setattr(history._HistoryDependencies, "needed_variables", lambda _: frozenset())
    with pytest.raises(EnginesDiffer, match="a step is undefined or out of range"):
        verdict(COUNTING)
