"""Compiled code tests the cheap side of an implication first, unless one side can be undefined."""

import pytest
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.options import Options

from tests.native.agreeing import both, question_of
from tests.search.exploring import first, spec_of

SYSTEM = """
sort Node
record Note(level: 0..3)
state count: Map[Node, 0..3] = [n in Node -> 0]
state note: Note? = none
state done: Bool = false
action increment(n in Node)
    require count[n] < 3
    count[n] := count[n] + 1
action write(n in Node)
    require count[n] == 3
    note := Note(count[n])
action finish
    require note != none
    done := true
instance two
    Node = 2
    allow deadlock
invariant Checked
"""
COSTLY = "(exists m in Node: count[m] > 2)"
CASES = [
    (f"{COSTLY} => done", True),
    (f"forall n in Node: {COSTLY} and count[n] == 1 => done", True),
    (f"{COSTLY} => done or note.level == 3", False),
    (f"forall n in Node: {COSTLY} and count[n] == 1 => done or note.level == 3", False),
    ("(exists m in Node: count[m] > 2 or note.level == 1) => not done", False),
]


@pytest.mark.parametrize(("formula", "is_swapped"), CASES)
def test_only_defined_sides_are_swapped(formula: str, is_swapped: bool) -> None:
    spec = spec_of(f"{SYSTEM}    {formula}\n")
    program = generate(question_of(spec, first(spec), Options()), FIRST_CAPACITY, symmetric=False)
    goal = program.text.partition("goal_0_Checked")[2]
    reads_done = f"(s->w[0] >> {program.layout.field_by_name['done'].at} & 1)"
    assert (goal.index(reads_done) < goal.index(" m_ = ")) == is_swapped
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled and interpreted.runs
