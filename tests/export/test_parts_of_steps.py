"""Fairness for the outcomes of a step, where TLC would give it another meaning."""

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
