"""An element that passes the end of an order does not hide an undefined operation at another element of a loop."""

import pytest
from quorate.check.engines import engine
from quorate.conform.stepping.sparse_evaluation import NarrowEvaluator
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import state_readers
from quorate.native.compiler.interchangeable_sorts import permuted_sorts
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.verdict import Outcome

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.search.exploring import interpreter_of, verdict_of

SPEC = """
sort Node
order Round from zero
quorum Majority of Node
network reordering
message Note(flag: Bool)
state answer: Bool? = ANSWER
state round: Round = zero
state log: Seq[Round, Bool] = []
state chosen: Map[Node, Bool] = [n in Node -> false]
state marks: Map[0..1, Bool] = [i in 0..1 -> false]
state counts: Map[0..1, 0..1] = [i in 0..1 -> 0]
state list: Seq[0..2, Bool] = []
state flags: Set[Bool] = {}
define fails(here in Bool) = if here == FIRST then the answer else round.next > round
define deep(k in 0..2, here in Bool): Bool = if k == 0 then fails(here) else forall b in Bool: deep(k - 1, b)
    decreases k
action choose(n in Node)
    require forall m in Node: not chosen[m]
    chosen[n] := true
action go
    require exists n in Node: chosen[n]
    STEP
instance two
    Node = 2
    Round = 1
    allow deadlock
"""
LOOPS = [
    "require forall n in Node: fails(chosen[n])",
    "require exists i in 0..1: fails(i == 0)",
    "require exists i, j in 0..1 where fails(i == 0 and j == 0): true",
    "require forall i in 0..1: exists j in 0..1: fails(i + j == 2)",
    "require forall i in 0..1, b in {fails(i == 0)}: b",
    "require {i in 0..1 | fails(i == 0)} != {}",
    "flags := flags union {fails(i == 0) for i in 0..1}",
    "forall i in 0..1: marks[i] := fails(i == 0)",
    "require [i in 0..1 -> fails(i == 0)] == marks",
    "forall i in 0..1: send Note(fails(i == 0))",
    "require (max i in 0..1 where fails(i == 0) by i) == 1",
    "require (sum i in 0..1 where fails(i == 0): 1) == 1",
    "require (fold i in 0..1 from a = 0: a + (if fails(i == 0) then 1 else 0)) == 1",
    "list := [fails(i == 1) for i in 1..2]",
    "require size(reach b in {false, true} by fails(b)) == 1",
    "require deep(1, true)",
    "require exists q in Majority, n in q: fails(chosen[n])",
    "require forall b in Bool: if b == FIRST then the answer else append(log, true) != log",
]
ONLY_CUT = [
    "require round.next > round and the answer",
    "require (fold i in 0..1 from a = round: if i == 0 then a.next else a.prev) == round",
    "forall i in 0..1: counts[i] := if (i == 0) == FIRST then 2 else if round.next > round then 1 else 0",
]


def spec_with(step: str, first: str, answer: str = "none") -> str:
    return replaced(SPEC, ("STEP", step), ("FIRST", first), ("ANSWER", answer))


def codes(text: str, name: str = "interpreter") -> list[str]:
    verdict = verdict_of(text, engine(name), symmetry=None if name == "interpreter" else True)
    found = [each.code for each in verdict.violations]
    assert (verdict.outcome is Outcome.VIOLATED) == bool(found)
    return found


@pytest.mark.parametrize("step", LOOPS)
@pytest.mark.parametrize("first", ["true", "false"])
def test_the_undefined_operation_counts_whichever_element_has_it(step, first):
    interpreter = interpreter_of(spec_with(step, first))
    (start,) = interpreter.initial()
    assert [interpreter.expand(state).has_error for _, state in interpreter.expand(start).steps] == [True, True]


@pytest.mark.parametrize("step", ONLY_CUT)
def test_what_needs_the_missing_element_is_not_evaluated(step):
    assert codes(spec_with(step, "true")) == []


@pytest.mark.costly(per_commit=5)
@pytest.mark.slow
@pytest.mark.parametrize("step", [*LOOPS, *ONLY_CUT])
@pytest.mark.parametrize("first", ["true", "false"] if THOROUGH else ["false"])
def test_compiled_code_agrees(step, first):
    assert codes(spec_with(step, first), "plain") == (["Q0601"] if step in LOOPS else [])


@pytest.mark.slow
@pytest.mark.parametrize("step", LOOPS if THOROUGH else LOOPS[:1])
def test_compiled_code_only_disables_the_step_if_each_element_is_defined(step):
    assert codes(spec_with(step, "true", "true"), "plain") == []


@pytest.mark.slow
def test_the_reduced_search_agrees():
    text = replaced(spec_with(LOOPS[1], "false"), ("reordering", "lossy, duplicating, reordering"))
    assert codes(text, "reduced") == ["Q0601"]


def test_the_sort_of_such_a_loop_is_symmetric():
    encoding = encoding_of(interpreter_of(spec_with(LOOPS[0], "true")).instance, 16)
    assert [sort.name for sort in permuted_sorts(encoding)] == ["Node"]


def test_the_evaluation_for_traces_agrees():
    step = "require [b in Round -> if b <= round then round.next.next > b else the answer] != [b in Round -> true]"
    text = replaced(spec_with(step, "true"), ("Round = 1", "Round = 2"))
    interpreter = interpreter_of(text)
    (start,) = interpreter.initial()
    evaluator = NarrowEvaluator(interpreter.instance.valuations[0].domains, state_readers(interpreter.instance))
    with pytest.raises(EvaluationError, match="answer"):
        evaluator.compile(interpreter.spec.actions[1].body[1].condition)(start, {})
