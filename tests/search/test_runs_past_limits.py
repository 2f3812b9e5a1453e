"""A loop may need more faults than the limit before it repeats, or may end only when a set is large."""

import pytest
from quorate.verdict import Status

from tests.edits import replaced
from tests.search.exploring import result, verdict_of

pytestmark = pytest.mark.slow

FENCING = """
order Epoch from zero
state fence: Epoch = zero
single role Writer
    fault crash where failing
    durable epoch: Epoch = zero
    volatile opened: Bool = false
    volatile failing: Bool = false
    on restart
        epoch := epoch.next
action open
    fair
    require not Writer.opened and not Writer.failing
    fence := Writer.epoch
    if Writer.epoch > fence
        Writer.opened := true
    else
        Writer.failing := true
liveness Opens
    assuming always eventually not Writer.failing
    eventually Writer.opened
instance small
    Epoch = 3
    crashes <= 1
    allow deadlock
"""

BATCH = """
order Id from zero
state last: Id = zero
state batch: Set[Id] = {}
state flushed: Bool = false
action add
    fair
    require not flushed
    last := last.next
    batch := batch union {last}
action flush_early
    require batch != {}
    flushed := true
action flush
    fair
    require size(batch) >= 20
    flushed := true
liveness Flushes
    eventually flushed
instance small
    Id = 3
    allow deadlock
"""


@pytest.mark.parametrize(("limit", "status"), [("1", Status.VIOLATED), ("0", Status.UNKNOWN)])
def test_assumptions_that_need_endless_crashes_get_them_unless_there_are_none(limit, status):
    assert result(verdict_of(replaced(FENCING, ("<= 1", f"<= {limit}"))), "Opens").status is status


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("guard", "holds"), [(">= 20", True), ("== 20", False)])
def test_a_loop_is_refuted_only_if_a_size_enables_the_goal_for_good(guard, holds):
    found = result(verdict_of(replaced(BATCH, (">= 20", guard))), "Flushes")
    assert (found.status is Status.HOLDS, found.only_within_bounds) == (holds, holds)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    "guard",
    ["fair\n    require size(batch) >= 19", "require size(batch) >= 500", "require (sum i in batch: 4) >= 1024"],
)
def test_a_loop_is_not_refuted_if_a_size_also_lets_it_begin_again(guard):
    text = replaced(BATCH, ("liveness Flushes", f"action evict\n    {guard}\n    batch := {{}}\nliveness Flushes"))
    assert result(verdict_of(text), "Flushes").status is not Status.HOLDS


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("head", "end"),
    [
        ("state f: Bool = false\naction shed\n    require f\n    batch := {}\naction add", "f := size(batch) == 8"),
        ("action add(sheds in Bool)", "require sheds => size(batch) == 8\n    if sheds\n        batch := {}"),
    ],
    ids=["a variable", "a parameter"],
)
def test_a_loop_is_not_refuted_if_a_size_reaches_a_guard_in_another_way(head, end):
    text = replaced(BATCH, ("action add", head), ("action flush_early", f"    {end}\naction flush_early"))
    assert result(verdict_of(text), "Flushes").status is not Status.HOLDS
