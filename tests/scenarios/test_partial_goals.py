"""The goals of `generate` in steps that can be undefined, out of range or impossible."""

import pytest
from quorate.language.load import load_source
from quorate.scenarios.documents import to_json
from quorate.scenarios.generation import generate_all
from quorate.source import Source

pytestmark = pytest.mark.slow

SPEC = """
spec Parts
state open: Bool = false
state x: 0..2 = 0
state s: Set[0..2] = {{}}
state q: Seq[0..2, 0..2] = []
state seen: Map[0..2, Bool] = []
state alarm: Bool = false
action toggle
    open := not open
action up
    require x < 2
    x := x + 1
    s := s union {{x}}
    q := append(q, x)
    seen[x] := true
action look{}
invariant Anything
    true
instance one
"""


def generated(text):
    spec = load_source(Source("x.spec", text)).spec
    return generate_all(spec, spec.instances, 1000)


def steps_by_goal(found):
    return {goal: each["steps"] for each in to_json(found)["instances"][0]["scenarios"] for goal in each["covers"]}


@pytest.mark.parametrize(
    "part",
    [
        "seen[2]",
        "4 / (x + 1) == 1",
        "4 % (x + 1) == 1",
        "(max e in s union {0}) == 2",
        "(choose e in {x, 2}) == 2",
        "updated(seen, x, false)[1]",
        "total(x) == 3",
        "2 in (reach e in {0} by s)",
        "(sum e in s: 2 / e) == 3",
        "length(q + []) == 2",
    ],
)
def test_a_part_is_only_the_only_false_one_where_the_later_ones_are_true(part):
    total = "define total(n in 0..2): 0..3 = if n == 0 then 0 else n + total(n - 1)\n    decreases n"
    found = steps_by_goal(generated(SPEC.format(f"\n    if open and {part}\n        alarm := true\n{total}")))
    claims = [goal for goal in found if "`open` is false" in goal]
    assert {goal.split()[0] for goal in claims} == {"condition", "case"}
    for goal in claims:  # the part is true only after `up` has run twice
        actions = [step["action"] for step in found[goal]]
        assert actions[:3] == ["up", "up", "look"]


@pytest.mark.parametrize(
    ("guard", "part"),
    [
        ("x > 0", "2 / x == 1"),
        ("x > 0", "seen[x - 1]"),
        ("x > 0", "updated(seen, x - 1, true)[2]"),
        ("x > 0", "updated(q, 1, 0) == [0]"),
        ("x > 0", "tail(q) == [2]"),
        ("x > 0", "q[..1] == [1]"),
        ("x < 2", "append(q, 0) == [0]"),
        ("s != {}", "(min e in s) + 1 == 2"),
        ("s != {}", "(choose e in s) == 1"),
    ],
)
def test_a_part_can_be_the_only_false_one_where_a_later_one_is_undefined(guard, part):
    found = generated(SPEC.format(f"\n    if {guard} and {part}\n        alarm := true"))
    assert f"condition look: only `{guard}` is false" in steps_by_goal(found)
    assert found.exhausted or not found.missed_goals


def test_no_goal_is_claimed_or_called_unreachable_if_its_formula_is_undefined():
    found = generated(
        SPEC.format("\n    if x < 2 and (max e in s union {0} by e / 2 + e % 2) == 0\n        alarm := true")
    )
    assert "condition look: only `x < 2` is false" in map(str, found.missed_goals) and not found.exhausted


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    "body",
    [
        "\n    x := x - 1",
        "\n    x := x - 1\n    x := 0",
        "\n    assert x == 2\n    alarm := true",
        "\n    let unused = q[2]\n    alarm := true",
        "\n    s := s union {x - 2}",
        "\n    seen[x - 1] := false",
        "\n    q := tail(q)",
        "\n    q := updated(q, 1, x - 2)",
        "(k in 0..2)\n    require 2 / k == x\n    alarm := true",
        "\n    pick k in 0..2 where q[k] == 2\n    x := k",
    ],
)
def test_a_goal_is_found_although_its_step_fails_in_the_first_states(body):
    found = generated(SPEC.format(body))
    assert not found.missed_goals
    assert "look" in [step["action"] for step in steps_by_goal(found)["path look"]]


COUNTS = """
spec Counts
type Count = 0..
state n: Count = 0
state q: Seq[Count, Count] = []
action up
    n := n + 1
action push
    q := append(q, n - 1)
instance one
    Count <= 2
"""


def test_an_unbounded_type_has_a_border_above_and_an_error_below():
    assert {"path push", "border Count <= 2"} <= steps_by_goal(generated(COUNTS)).keys()


SENDS = """
spec Sends
message Ping(n: 0..1) from Node to Node
network {}
sort Node
role Node
    durable x: 0..2 = 0
    action up
        require x < 2
        x := x + 1
    action ping
        send Ping(x - 2) to self
    on Ping(m)
        x := m.n
instance one
    Node = 1
"""


@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "lossy, reordering", "fifo"])
def test_a_goal_is_found_although_its_first_message_is_out_of_range(network):
    assert not generated(SENDS.format(network)).missed_goals


CRASHES = """
spec Crashes
{}role Node
    fault crash where {}
    durable d: 0..3 = 0
    volatile busy: Bool = false
    action count
        require d < 3
        d := d + 1
        busy := not busy
define is_even(n in 0..3) = n % 2 == 0
instance one
{}
"""


@pytest.mark.parametrize("where", ["d != 1", "not busy", "is_even(d)"])
@pytest.mark.parametrize(("role", "sizes"), [("single ", ""), ("sort Node\n", "    Node = 2\n    crashes <= 1")])
def test_a_crash_follows_the_first_change_after_which_it_is_allowed(where, role, sizes):
    steps = steps_by_goal(generated(CRASHES.format(role, where, sizes)))["crash after Node.count changes d"]
    assert [step["action"] for step in steps[:3]] == ["count", "count", "crash"]


@pytest.mark.parametrize(
    "body",
    [
        "require x > 1 and x < 1\n    x := 0",
        "require x > 1\n    require x < 1\n    if open\n        x := 0",
        "require false",
    ],
)
def test_an_action_is_impossible_if_all_its_paths_are(body):
    found = generated(SPEC.format(f"\n    {body}"))
    assert "action look" in map(str, found.impossible) and not found.missed_goals


def test_an_action_with_a_possible_path_is_not_impossible():
    found = generated(SPEC.format("\n    require x > 1\n    if x < 1\n        x := 0"))
    assert [*map(str, found.impossible)] == ["path look: x < 1"] and "action look" in steps_by_goal(found)


def test_a_goal_that_only_one_instance_has_is_reported():
    text = """spec G2
state x: 0..50 = 0
action up
    require x < 50
    x := x + 1
invariant Small
    x <= 50
reachable High
    x == 40
instance all
    allow deadlock
instance safety
    check Small
    allow deadlock
"""
    spec = load_source(Source("x.spec", text.replace("50", "5000").replace("40", "4000"))).spec
    assert [*map(str, generate_all(spec, spec.instances, 10).missed_goals)] == ["reachable High"]
