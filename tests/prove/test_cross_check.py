"""The interpreter tests each proof: it must catch a prover that proves everything, and stay within its time."""

import time

import pytest
from quorate.prove import prove as prover
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.smtlib import Script
from quorate.prove.validation.cross_check import FalseProof, _time_limit, cross_check
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import spec, verdict


@pytest.fixture
def unsound(monkeypatch):
    """Plant a false proof: the solver proves every obligation."""

    def lying(self, obligations, *_):
        return tuple(DischargeResult(o, "proved", script=Script((), ())) for o in obligations)

    monkeypatch.setattr(prover.Discharger, "run", lying)


COUNTER = "spec S\nstate x: 0..5 = 0\naction up\n    require x < 5\n    x := x + 1\n"
JOINING = "spec S\nsort Node\nstate up: Set[Node] = {}\naction join(n in Node)\n    up := up union {n}\n"
AT_MOST_TWO = "invariant Few\n    forall a, b, c in up: a == b or b == c or a == c\n"
LIMIT = """spec S
constant N: Int
constant M: Int
assume N > 10 and M < N
state x: 0..N = 0
action up
    require x < N
    x := x + 1
"""


FALSE_PROOFS = {
    "invariant": (COUNTER + "invariant Small\n    x < 4\n", "`Small` was proved, but is violated"),
    "lemma": (COUNTER + "lemma Moved\n    x > 0\n", "`Moved` was proved, but is violated"),
    "step": (COUNTER + "step Early\n    old(x) < 3\n", "`Early` was proved, but is violated"),
    "range": (replaced(COUNTER, ("x < 5", "x < 6")) + "invariant Any\n    x >= 0\n", "undefined or out of range"),
    "undefined": ("spec S\nstate x: Bool? = none\ninvariant Some\n    the x or true\n", "but is undefined"),
    "no instance": (JOINING + "invariant One\n    forall a, b in up: a == b\n", r"`default` \(Node = 2\)"),
    "later instance": (JOINING + AT_MOST_TWO + "instance a\n    Node = 1\ninstance b\n    Node = 3\n", "`b`"),
    "broken instance": (JOINING + "invariant Nobody\n    up == {}\ninstance huge\n    Node = 99999\n", "`Nobody`"),
    "integer constants": (LIMIT + "invariant Below\n    x < N\n", "`Below`"),
    "three elements": (JOINING + "assume exists a, b, c in Node: a != b and b != c and a != c\n" + AT_MOST_TWO, "Few"),
}


@pytest.mark.usefixtures("unsound")
@pytest.mark.parametrize(("text", "message"), FALSE_PROOFS.values(), ids=FALSE_PROOFS)
def test_planted_false_proof_is_an_error(text, message):
    with pytest.raises(FalseProof, match=message):
        verdict(text)


def test_proof_says_if_the_interpreter_could_not_test_it():
    text = "spec S\nconstant C: Set[0..99]\nstate x: Bool = false\ninvariant Off\n    not x\n"
    found = verdict(text)
    assert found.assurance is Assurance.PROVED
    assert any("the interpreter did not test" in note for note in found.notes)


def test_slow_formula_is_interrupted_and_the_next_instance_is_tested():
    """The invariant takes seconds in the first state of `large`."""
    slow = "invariant Slow\n    forall a, b in Node: forall c, d in Node: a != b or c != d or a not in up\n"
    loaded = spec(JOINING + slow + "instance large\n    Node = 300\n")
    begin = time.thread_time()
    with pytest.raises(FalseProof, match="`default`"):
        cross_check(loaded, loaded.properties, 0.2, complete=True)
    assert time.thread_time() - begin < 5


def test_time_limit_does_not_end_a_finaliser():
    """Python would print the exception, and go on without a limit."""
    finished = []

    class Slow:
        def __del__(self):
            end = time.thread_time() + 0.05
            while time.thread_time() < end:
                pass
            finished.append(True)

    with _time_limit(0.01):
        Slow()
    assert finished
