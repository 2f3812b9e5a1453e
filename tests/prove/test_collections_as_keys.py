"""Proofs about maps whose keys are sets, sequences or maps."""

import pytest
import quorate
from quorate.verdict import Status

LATE = """\
spec Late
sort Node
state m: Map[{keys}, 0..2] = []
state clock: 0..60 = 0
action tick
    require clock < 60
    clock := clock + 1
action add(n in Node)
    require clock == 60 and m[{key}] == 0
    m[{key}] := m[{key}] + 1
    clock := 0
invariant Unrelated
    clock >= 0
invariant Once
    forall k in keys(m): m[k] == 1
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("keys", "key"), [("Set[Node]", "{n}"), ("Seq[0..1, Node]", "[n]"), ("Map[Bool, Node]", "[b in Bool -> n]")]
)
def test_a_step_can_compute_its_key(keys: str, key: str) -> None:
    text = LATE.format(keys=keys, key=key)
    assert {p.status for p in quorate.loads(text).prove().properties} == {Status.HOLDS}
    wrong = quorate.loads(f"{text}invariant Never\n    m == []\n").prove()
    assert [p.name for p in wrong.violations] == ["Never"]
