"""A result of the API is true only if its command would exit with 0."""

from dataclasses import replace

import pytest
import quorate
from quorate.verdict import Conformance, Conforms, Consistency

COUNTER = (
    "spec Counter\nstate n: 0..2 = 0\naction up\n    n := (n + 1) % 3\ninvariant Small\n    n <= {}\ninstance one\n"
)
SWAP = "spec Swap\nstate a: Bool = false\nstate b: Bool = false\naction swap\n    let c = a\n    a := b\n    b := c\n"
CONFORMS = Conformance("S", (), Conforms.YES, events=1, accepted=1, steps=1)
CONSISTENT = Consistency("h", "register", "linearizable", "consistent", operations=1, keys=1)


@pytest.mark.parametrize("method", ["check", "simulate", "prove", "infer"])
@pytest.mark.parametrize(("most", "passes"), [(2, True), (1, False)])
def test_a_violation_is_false(method, most, passes):
    verdict = getattr(quorate.loads(COUNTER.format(most)), method)()
    assert bool(verdict) is verdict.passed is passes


@pytest.mark.compiler
@pytest.mark.slow
def test_a_hunt_that_finds_a_violation_is_false():
    verdict = quorate.loads(COUNTER.format(1)).hunt(threads=1)
    assert verdict.failures and not verdict


def test_a_check_without_a_property_or_without_time_is_false():
    assert not quorate.loads(f"{SWAP}instance one\n").check(deadlock=False)
    assert not replace(quorate.loads(COUNTER.format(2)).check(), cut="interrupted")


def test_an_expected_violation_is_true():
    assert quorate.loads(COUNTER.format(1) + "    expect violated Small\n").check()


@pytest.mark.slow
def test_an_open_proof_is_false_until_lemmas_complete_it():
    spec = quorate.loads(f"{SWAP}invariant Off\n    not a\n")
    found = spec.infer(jobs=1)
    assert found and found.repaired and not found.verdict and not spec.prove(jobs=1)


@pytest.mark.parametrize(
    ("passed", "change"),
    [
        (CONFORMS, {"answer": Conforms.NO}),
        (CONFORMS, {"answer": Conforms.UNKNOWN}),
        (CONFORMS, {"events": 0}),
        (CONFORMS, {"cut": "interrupted"}),
        (CONSISTENT, {"answer": "inconsistent"}),
        (CONSISTENT, {"answer": "inconclusive"}),
        (CONSISTENT, {"is_empty": True}),
        (CONSISTENT, {"cut": "interrupted"}),
    ],
)
def test_the_answer_about_a_trace_or_a_history_is_true_only_if_it_has_passed(passed, change):
    assert passed and not replace(passed, **change)
