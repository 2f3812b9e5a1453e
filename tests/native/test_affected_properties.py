"""Affected properties: a step can only change those properties that read a variable that it writes."""

import pytest
from quorate.language.analyses.expressions import Analysis
from quorate.language.control_paths import control_paths_of
from quorate.native.compiler.affected_properties import AffectedGoals
from quorate.search.options import Options
from quorate.search.problem import Problem

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

HEAD = """
state a: 0..3 = 0
state b: 0..3 = 0
state unread: Bool = false
define sum = a + b
define twice = 2 * the_b
define the_b = b
message Told(n: 0..3)
network lossy, duplicating, reordering

action write_a
    a := 1
action write_b
    b := 1
action write_both
    a := b
    b := a
action write_unread
    unread := true
action tell
    send Told(a)
action write_one
    if a == 0
        a := 1
    else
        b := 1
"""


def question(properties: str) -> Problem:
    spec = spec_of(HEAD + properties)
    return question_of(spec, first(spec), Options())


def touched(task: Problem) -> dict[str, list[set[str]]]:
    """For each action, the properties that each of its paths affects."""
    spec = task.interpreter.spec
    touch = AffectedGoals(Analysis(spec), task.goals)
    names = {touch.goal_bit(i): goal.name for i, goal in enumerate(task.goals) if goal.kind != "probe"}
    return {
        action.qualified: [
            {name for bit, name in names.items() if touch.goal_bits_of(path) & bit}
            for path in control_paths_of(spec, action)
        ]
        for action in spec.actions
    }


def test_a_step_touches_the_properties_that_read_what_it_writes() -> None:
    assert touched(
        question("""
invariant OfA
    a < 3
invariant OfBoth
    sum < 6
lemma ThroughTwoDefinitions
    twice < 6
reachable OfMessages
    sent Told(1)
""")
    ) == {
        "write_a": [{"OfA", "OfBoth"}],
        "write_b": [{"OfBoth", "ThroughTwoDefinitions"}],
        "write_both": [{"OfA", "OfBoth", "ThroughTwoDefinitions"}],
        "write_unread": [set()],
        "tell": [{"OfMessages"}],
        "write_one": [{"OfA", "OfBoth"}, {"OfBoth", "ThroughTwoDefinitions"}],
    }


@pytest.mark.parametrize(
    ("condition", "still"),
    [
        ("old(a) <= a", False),
        ("a >= old(a)", False),
        ("old(a) == a or b == 0", False),
        ("a == 1 => old(a) == 1", False),
        ("unread and a == 1 => old(unread)", False),
        ("forall k in 0..3: a == k => old(a) == k", False),
        ("old(sum) <= sum", False),
        ("old(a) < a", True),
        ("a != old(a)", True),
        ("old(a) <= b", True),
        ("a == 1", True),
        ("a == 1 => old(a) == 2", True),
        ("exists k in 0..3: a == k => old(a) == k", True),
    ],
)
def test_a_step_property_may_fail_in_a_step_that_changes_nothing(condition: str, still: bool) -> None:
    """A step property is affected by every step, unless it is clearly true for steps that change nothing."""
    task = question(f"\nstep Property\n    {condition}\n")
    spec = task.interpreter.spec
    touch = AffectedGoals(Analysis(spec), task.goals)
    (number,) = (i for i, goal in enumerate(task.goals) if goal.kind == "step")
    assert bool(touch.still & touch.goal_bit(number)) is still
    everywhere = all(
        touch.goal_bits_of(path) & touch.goal_bit(number)
        for action in spec.actions
        for path in control_paths_of(spec, action)
    )
    assert everywhere is still


def test_goals_beyond_the_word_share_its_last_bit() -> None:
    task = question("".join(f"\ninvariant I{i}\n    {'a' if i < 70 else 'b'} < 4\n" for i in range(72)))
    spec = task.interpreter.spec
    touch = AffectedGoals(Analysis(spec), task.goals)
    assert [touch.goal_bit(i) for i in (0, 54, 55, 64, 71)] == [1, 1 << 54, 1 << 55, 1 << 55, 1 << 55]
    by = {
        action.qualified: touch.goal_bits_of(path) for action in spec.actions for path in control_paths_of(spec, action)
    }
    assert by["write_a"] == 2**56 - 1
    assert by["write_b"] == 1 << 55
    assert by["write_unread"] == 0


ROLES = """
sort Node
message Told(n: 0..3) from Node
network lossy, duplicating, reordering
state shared: 0..3 = 0

role Node
    durable count: 0..3 = 0
    durable peer: 0..3 = 0

    action increment
        require count < 3
        count := count + 1
        send Told(count)

    action copy(other in Node)
        peer := if other == self then 0 else 1

action share
    shared := 1

instance two
    Node = 2
"""


def nodes(property_: str) -> set[str] | None:
    """The actions that can affect a property only for the node that takes the step. None: the property is not local."""
    spec = spec_of(ROLES + property_)
    task = question_of(spec, first(spec), Options())
    touch = AffectedGoals(Analysis(spec), task.goals)
    if 0 not in touch.local:
        return None
    return {
        action.name
        for action in spec.actions
        for path in control_paths_of(spec, action)
        if touch.affected_node(path) is not None
    }


@pytest.mark.parametrize(
    ("property_", "actions"),
    [
        ("invariant P\n    forall n in Node: n.count < 4", {"increment"}),
        ("invariant P\n    forall n in Node, k in 0..3: sent Told(k) from n => k <= n.count", {"increment"}),
        ("invariant P\n    forall n in Node: n.count < 4 or shared == 0", {"increment"}),
        ("invariant P\n    forall n in Node: n.count < 4 or sent Told(0)", set()),
        ("invariant P\n    forall m, n in Node: m.count == n.count", None),
        ("step P\n    forall n in Node: old(n.count) <= n.count", None),
        ("invariant P\n    exists n in Node: n.count < 4", None),
        ("invariant P\n    shared < 4", None),
        ("reachable P\n    forall n in Node: n.count == 3", None),
    ],
)
def test_a_step_affects_local_properties_only_for_its_node(property_: str, actions: set[str] | None) -> None:
    assert nodes(f"\n{property_}\n") == actions
