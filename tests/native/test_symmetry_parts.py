"""The memo for the parts of a state does not change canonical forms, which files on disk contain."""

import pytest
from quorate.native.compiler.lower.functions import symmetry
from quorate.native.compiler.program import generate
from quorate.native.engine import explore
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.options import Options

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

VOTES = """
sort Node
sort Value
message Offer(value: Value) from Node to Node
network lossy, duplicating, reordering
role Node
    durable offered: Value? = none
    durable heard: Set[Node] = {}
    action offer(v in Value, n in Node)
        require offered == none
        offered := v
        send Offer(v) to n
    on Offer(m)
        heard := heard union {m.from}
reachable AllHear
    forall n in Node: n.heard != {}
reachable OneHearsAll
    exists n in Node: forall m in Node: m in n.heard
instance i
    Node = 4
    Value = 2
    allow deadlock
"""


def test_a_search_with_the_memo_has_the_same_states_and_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    spec, options = spec_of(VOTES), Options(symmetry=True, threads=1)
    question = question_of(spec, first(spec), options)
    assert "#define PARTS" in generate(question, FIRST_CAPACITY, True).text
    quick = explore(question, options)
    monkeypatch.setattr(symmetry, "memoised_parts", lambda *_: [])
    plain = explore(question, options)
    assert len(plain.found) >= 2
    assert (quick.states, quick.transitions, quick.found) == (plain.states, plain.transitions, plain.found)
