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
define total(n in 0..2): 0..3 = if n == 0 then 0 else n + total(n - 1)
    decreases n
action toggle
    open := not open
action up
    require x < 2
    x := x + 1
    s := s union {{x}}
    q := append(q, x)
    seen[x] := true
action look{}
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
    found = steps_by_goal(generated(SPEC.format(f"\n    if open and {part}\n        alarm := true")))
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
