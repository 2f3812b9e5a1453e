"""Proofs about maps whose keys are sets."""

from quorate.verdict import Assurance

from tests.prove.proving import verdict

SINGLETONS = """spec Singletons
sort Node
state m: Map[Set[Node], 0..2] = []
action add(n in Node)
    m[{n}] := 1
invariant I
    forall x in Node: m[{x}] >= m[{}] and m[{}] == 0
"""


def test_more_keys_than_nodes_are_no_contradiction():
    assert verdict(SINGLETONS).assurance is Assurance.PROVED
