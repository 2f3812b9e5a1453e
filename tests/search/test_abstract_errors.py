"""The abstraction does not hide an operation that is undefined only beyond the bound, when `left` is 0."""

import pytest

from tests.edits import replaced
from tests.search.exploring import spec_of
from tests.search.test_abstraction import holds_abstractly

SPEC = """
type Count = 0..
state a: Count = 0
state b: Count = 0
state c: Count = 0
state last: Count? = none
state left: 0..5 = 5
state bit: 0..1 = 0
state done: Bool = false
state marks: Map[1..5, Count] = [k in 1..5 -> 0]
define former(x in Bool, y in Bool) = x
action tick
    require left > 0
    a := a + 1
    left := left - 1
action finish
    fair
    require c <= a
    done := true
action other
    bit := 1
liveness Ends
    always eventually done
instance i
    Count <= 3
    allow deadlock
"""
STEP, CLAIM = "bit := 1", "always eventually done"
EDITS = {
    "goal": (CLAIM, "always eventually (b == c and 5 / left == 9) or done"),
    "guard": (STEP, f"require b != c or 5 / left > 0\n    {STEP}"),
    "pick": (STEP, "pick k in 0..1 where b != c or 5 / left > 0\n    bit := k"),
    "argument": (STEP, f"require former(a >= b, 5 / left > 0)\n    {STEP}"),
    "equal_terms": (STEP, f"require marks[left] == marks[left]\n    {STEP}"),
    "new_map": (STEP, f"require [k in 1..5 -> a][left] >= b\n    {STEP}"),
    "disabled_step": (STEP, "fair\n    bit := if left == 0 then 2 else 0\n    require a < b"),
    "argument_of_a_position": (CLAIM, "forall v in Count: a >= v leads to former(a >= v, 5 / left > 0)"),
    "old_position": (CLAIM, "left > 9 leads to marks[left] > old(marks[left])"),
    "absent_position": (CLAIM, "forall v in Count: 5 / left > 0 and last == v leads to a >= v"),
}


@pytest.mark.parametrize("name", EDITS)
def test_a_spec_with_an_undefined_operation_does_not_hold(name):
    assert not holds_abstractly(spec_of(replaced(SPEC, EDITS[name])))


@pytest.mark.parametrize("name", [name for name in EDITS if "position" not in name])
def test_the_spec_holds_if_the_operation_is_always_defined(name):
    assert holds_abstractly(spec_of(replaced(SPEC, EDITS[name], ("require left > 0", "require left > 1"))))
