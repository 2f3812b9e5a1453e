"""Formulas about steps, where TLC would give them another meaning."""

import pytest
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.source import Source, SpecError

LIMITED = """spec Limited
state n: 0..2 = 0
timeout t
    n := if n == 1 then 2 else 1
fair any (t where n < old(n))
liveness L
    n == 1 leads to n == 2
instance i
    timeouts <= 1
"""


def test_a_part_of_a_limited_step_is_refused():
    spec = load_source(Source("limited.spec", LIMITED)).spec
    with pytest.raises(SpecError, match="that the instance limits"):
        export(spec, spec.instances)


LOSSY = """spec Loss
sort Node
message M from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable x: 0..2 = 0
    action go
        fair
        require x == 0
        x := 1
        send M to self
    on M(m)
        x := 2
liveness Arrives
    forall n in Node: eventually n.x == 2
instance one
    Node = 1
    allow deadlock
    constraint exists n in Node: n.x > old(n.x)
"""


def test_a_constraint_that_would_cut_losses_is_refused():
    spec = load_source(Source("lossy.spec", LOSSY)).spec
    with pytest.raises(SpecError, match="under a constraint on steps"):
        export(spec, spec.instances)
