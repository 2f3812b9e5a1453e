"""Ranges in the keys of a map, and in the messages of a step that `taken` names."""

import pytest
import quorate
from quorate.source import SpecError

from tests.catalogue import ROOT, loaded
from tests.edits import replaced


@pytest.mark.parametrize(
    ("values", "inside", "outside"),
    [("0..2", "1", "0"), ("Bool", "true", "false"), ("Set[0..3]", "{1}", "{}"), ("Bool?", "true", "none")],
)
def test_a_map_over_a_smaller_range_has_the_default_elsewhere(values, inside, outside):
    text = f"spec A\nstate m: Map[0..3, {values}] = [k in 1..2 -> {inside}]\ninvariant I\n"
    text += f"    m[1] == {inside} and m[2] == {inside} and m[0] == {outside} and m[3] == {outside}\n"
    assert quorate.loads(text).check(engine="interpreter", deadlock=False).outcome is quorate.Outcome.PASSED


def test_a_map_without_a_default_needs_all_keys():
    with pytest.raises(SpecError, match="expected `Map"):
        quorate.loads("spec A\nenum E = a, b\nstate m: Map[0..3, E] = [k in 1..2 -> a]\n")


VOTES = """spec Votes
sort Node
message Vote(round: 0..2) from Node to Node
network lossy, duplicating, reordering
role Node
    durable r: 0..2 = 0
    {disk}
    action vote(a in Node, b in Node)
        require r < 1
        r := r + 1
        send Vote(r) to a
        send Vote(r) to b
    on Vote
        skip
step OnlyByVote
    forall n in Node: n.r > old(n.r) => taken Node.vote(n, _, _)
step Never
    not taken Node.vote
instance i
    Node = 2
    allow deadlock
    expect violated Never after 1 steps
"""


@pytest.mark.parametrize("disk", ["", "fault crash\n    buffered r\n    send Vote after sync"])
def test_taken_names_a_step_that_sends_one_kind_twice(disk):
    text = VOTES.format(disk=disk) + ("    crashes <= 0\n" if disk else "")
    assert quorate.loads(text).check(engine="interpreter").outcome is quorate.Outcome.PASSED


@pytest.mark.slow
@pytest.mark.parametrize("name", ["election", "lock_epochs", "paxos", "ticket_lock", "two_phase_commit", "peterson"])
def test_each_change_in_a_gallery_spec_is_a_step_that_is_taken(name):
    spec = loaded(ROOT / "specs" / f"{name}.spec").spec
    steps = " or ".join(action.qualified for action in spec.actions)
    first = spec.instances[0].name
    text = replaced(spec.source.text, (f"\ninstance {first}\n", f"\ninstance {first}\n    constraint taken {steps}\n"))
    plain, constrained = (
        quorate.loads(each).check(first, engine="interpreter", depth=4) for each in (spec.source.text, text)
    )
    assert constrained.census.states == plain.census.states > 1
