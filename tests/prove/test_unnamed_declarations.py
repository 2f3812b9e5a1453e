"""A property may have the keyword of an unnamed declaration as its name. A proof does not confuse the two."""

import pytest
from quorate.prove.instance.induction import prove_instance
from quorate.verdict import Assurance

from tests.fuzz.solvers import solving_here, without_cross_check
from tests.prove.proving import spec

COUNTER = """spec Counter
state x: 0..100 = 0
action up
    require x < 100
    x := x + 1
"""


@pytest.fixture(autouse=True)
def solvers():
    with solving_here(), without_cross_check():
        yield


@pytest.mark.parametrize("keyword", ["terminal", "assume"])
def test_induction_on_an_instance_is_about_the_named_property(keyword):
    loaded = spec(f"{COUNTER}{keyword}\n    true\ninvariant {keyword}\n    x * 3 != 231\ninstance i\n")
    assert [p.name for p in loaded.properties] == [f"unnamed {keyword}", keyword]
    assert prove_instance(loaded, loaded.instances[0], 1, 10.0).assurance is not Assurance.INDUCTIVE
