"""The names that compiled code adds to a state are not those of a spec."""

import pytest
from quorate.check.engines import engine
from quorate.search.check import check

from tests.prove.proving import spec

TEXT = """spec Names
constant c: Bool
state world: 0..1 = 0
state t: 0..300 = 0
action tick
    require t < 300
    t := t + 1
invariant I
    not (c and world == 0 and t == 300)
instance i
    allow deadlock
"""


@pytest.mark.parametrize("name", ["plain", "reduced"])
@pytest.mark.slow
def test_a_variable_may_be_named_world(name):
    loaded = spec(TEXT)
    (violation,) = check(loaded, loaded.instances[0], engine=engine(name)).violations
    assert (violation.name, len(violation.trace.steps)) == ("I", 300)
