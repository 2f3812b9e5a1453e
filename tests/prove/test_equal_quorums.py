"""Quorums are sets: those with the same members are equal, and others differ."""

import pytest
from quorate.prove.planning.obligations import plan_obligations
from quorate.verdict import Assurance

from tests.prove.proving import spec, verdict

HEAD = """
spec S
sort Node
quorum Q of Node
define alike(p, q in Q) = forall n in Node: n in p <=> n in q
state last: Q = any
state mark: Bool = false
"""
SWAP = "action swap(q in Q)\n    require {}\n    last := q\n"
SAME = SWAP.format("alike(q, last)")


@pytest.mark.parametrize("claim", ["invariant P\n    forall p, q in Q: p == q", "step P\n    last == old(last)"])
def test_quorums_with_other_members_differ(claim: str) -> None:
    found = verdict(f"{HEAD}{SWAP.format('true')}{claim}\n")
    assert found.assurance is not Assurance.PROVED
    assert any(o.failure is not None for o in found.obligations)


def test_only_the_obligations_that_compare_quorums_get_the_axiom() -> None:
    found = plan_obligations(spec(HEAD + SAME + "invariant Other\n    not mark\nstep P\n    last == old(last)\n"))
    assert {o.about for o in found.obligations if any(fact.name == "equal Q" for fact in o.facts)} == {"P"}
