"""Proofs about operands that can fail, and about initial states that depend on the messages in transit."""

import pytest
from quorate.verdict import Assurance, Status

from tests.prove.proving import verdict

LATE = """
spec Late
order N
constant last: N
assume forall n in N: n <= last
message M from N to N
network reordering
state clock: 0..1000 = 0
state seen: Map[N, Map[N, Bool]] = [a in N -> [b in N -> false]]
state done: Bool = false
role N
    on M
        skip
action tick
    require clock < 1000
    clock := clock + 1
action go
    require clock == 1000
    {statement}
    done := true
invariant Never
    not done
"""


@pytest.mark.parametrize(
    ("statement", "is_disabled"),
    [
        ("forall n in N where n != last: send M from n to each p in {n.next}", False),
        ("forall n in N where n == last: send M from n to each p in {n.next}", True),
        ("forall n in N where done: seen[last.next][n] := true", False),
        ("forall n in N where not done or n == last: seen[last.next][n] := true", True),
    ],
)
def test_only_a_choice_disables_a_step(statement, is_disabled):
    (never,) = verdict(LATE.format(statement=statement)).properties
    assert (never.status is Status.HOLDS) is is_disabled


START = """
spec Start
sort N
constant z: N
message A(v: 0..2) from N to N
message B(v: 0..2) from N to N
network {network}
state c: 0..2 = any
state d: 0..2 = any
role N
    action count
        skip
    on A
        skip
    on B
        skip
initially
    send A(0) from z to z
    send A(0) from z to z
    {line}
    d == c
invariant True
    {invariant}
instance one
    N = 1
    allow deadlock
"""


@pytest.mark.parametrize(
    ("network", "line", "invariant"),
    [
        ("synchronous", "c == copies(flying A)", "d == 2"),
        ("synchronous", "send B(copies(flying A)) from z to z", "d == c"),
        ("reordering", "flying A and c == 2", "d == 2"),
        ("reordering", "forall m in flying A: send B(2) from z to m.to", "d == c"),
        ("fifo", "c == copies(flying A)", "d == 2"),
    ],
)
@pytest.mark.slow
def test_a_start_that_counts_messages_is_neither_proved_nor_refuted(network, line, invariant):
    found = verdict(START.format(network=network, line=line, invariant=invariant), explore=0.2)
    assert found.assurance is Assurance.INCONCLUSIVE and not found.violations
