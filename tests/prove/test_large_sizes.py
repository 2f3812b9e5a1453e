"""Assumptions that only a large instance satisfies do not make a proof vacuous."""

import pytest
from quorate.verdict import Assurance

from tests.prove.proving import verdict

TEXT = """
spec S
sort Node
sort Shard
order Slot
constant f: Int
state votes: Set[Node] = {}
action vote(n in Node)
    votes := votes union {n}
step Grows
    old(votes) subset votes
assume """


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    "assumed",
    [
        "size(Node) > 12",
        "size(Shard) == 16 and size(Node) == 3",
        "size(Slot) == 100",
        "size(Node) > 3 * f and f >= 5\ninstance i\n    Node = 16\n    Shard = 1\n    Slot = 1\n    f = 5",
    ],
)
def test_a_size_that_the_spec_names_is_tried(assumed: str) -> None:
    found = verdict(f"{TEXT}{assumed}\n")
    assert found.assurance is Assurance.PROVED
    assert found.size_limit == (f"it assumes {assumed}" if "==" in assumed else "")
    assert not any("not enabled" in note for note in found.notes)


def test_contradictory_sizes_prove_nothing() -> None:
    found = verdict(TEXT + "size(Node) > 16 and size(Node) < 14\n")
    assert found.assurance is Assurance.INCONCLUSIVE and "vacuous" in found.reason
