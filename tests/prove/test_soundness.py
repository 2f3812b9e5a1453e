"""Regression tests for unsound proofs: specs that are false or undefined on an instance, but were once proved."""

from pathlib import Path

import pytest
from quorate.prove.prove import spec_with_proof_network

from tests.prove.proving import failed, spec, verdict


@pytest.mark.parametrize(
    "network",
    [
        "lossy, duplicating, reordering",
        "reordering",
        "lossy, reordering",
        "lossy, fifo",
        "fifo, breaking",
        "synchronous",
    ],
)
def test_proofs_cover_all_network_steps(network: str) -> None:
    """Every kind of step that an instance has is also part of the proof, for all faults and networks."""
    of = spec(f"""
spec Faulty
sort Node
constant liars: Set[Node]
message Ping from Node to Node
network {network}
role Node
    fault {"crash" if "breaking" in network else "stop"}
    fault byzantine where self in liars
    fault partition
    fault link
    action go
        send Ping to self
    on Ping(m)
        skip
action idle
    skip
invariant Fine
    true
""")
    assert {a.qualified for a in of.actions} <= {a.qualified for a in spec_with_proof_network(of).actions}


@pytest.mark.parametrize(
    ("name", "failure"),
    [("unused_argument", "stop: line 12 is defined"), ("later_assignment_first", "remember: line 14 is defined")],
)
def test_all_that_a_step_evaluates_must_be_defined(name, failure):
    text = (Path(__file__).parent.parent / "fuzz" / "found" / f"{name}.spec").read_text(encoding="utf-8")
    assert failed(verdict(text)) == [failure]
