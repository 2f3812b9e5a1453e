"""A sort is not permuted if the order of its elements decides whether a step is cut off or has an error."""

from __future__ import annotations

import pytest
from quorate.engines import engine
from quorate.native.compiler.interchangeable_sorts import permuted_sorts, why_unreduced
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.verdict import Outcome

from tests.explore.exploring import interpreter_of, verdict_of

SPEC = """
sort Node
sort Value
order Round from zero
quorum Majority of Node
state answer: Bool? = none
state round: Round = zero
state value: Value? = none
state log: Seq[Round, Bool] = []
state chosen: Map[Node, Bool] = [n in Node -> false]
define fails(n in Node) = if chosen[n] then the answer else round.next > round
action choose(n in Node)
    require forall m in Node: not chosen[m]
    chosen[n] := true
action go
    require exists n in Node: chosen[n]
    STEP
instance two
    Node = 2
    Value = 2
    Round = 1
    allow deadlock
"""
ORDERED = [
    "require forall n in Node: fails(n)",
    "require {n in Node | fails(n)} != {}",
    "forall n in Node: chosen[n] := fails(n)",
    "require chosen[max n in Node where fails(n) by round]",
    "require exists q in Majority: if exists n in q: chosen[n] then the answer else round.next > round",
    "require exists s in Set[Node]: if exists n in s: chosen[n] then the answer else round.next > round",
    "require forall n in Node: if chosen[n] then the answer else append(log, true) != log",
]
SYMMETRIC = [
    "require forall n in Node: chosen[n] or round.next > round",
    "require forall n in Node: chosen[n] or the answer",
    "require round.next > round and forall n in Node: chosen[n] or the answer",
    "require forall i in 0..1: if i == 0 then the answer else round.next > round",
    "pick n in Node where fails(n)",
]


@pytest.mark.parametrize("step", [*ORDERED, *SYMMETRIC])
def test_only_the_sort_of_a_loop_that_can_fail_in_both_ways_is_not_permuted(step):
    encoding = encoding_of(interpreter_of(SPEC.replace("STEP", step)).instance, 16)
    sorts = permuted_sorts(encoding)
    assert [sort.name for sort in sorts] == (["Value"] if step in ORDERED else ["Node", "Value"])
    notes = [*why_unreduced(encoding, (), sorts)]
    assert ["for `Node`: a loop over it (t.spec:18)" in note for note in notes] == [True] * (step in ORDERED)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["native", "reduced"])
@pytest.mark.parametrize("test", ["if chosen[n]", "if not chosen[n]"])
def test_the_undefined_operation_is_found_whichever_element_has_it(name, test):
    text = SPEC.replace("STEP", ORDERED[0]).replace("if chosen[n]", test)
    assert verdict_of(text, engine(name), symmetry=True).outcome is Outcome.VIOLATED
