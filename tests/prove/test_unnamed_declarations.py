"""A property may have the keyword of an unnamed declaration as its name. A proof does not confuse the two."""

import pytest
from quorate.prove.instance.induction import prove_instance
from quorate.verdict import Assurance

from tests.fuzz.solvers import solving_here, without_cross_check
from tests.prove.proving import failed, spec, verdict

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


@pytest.mark.slow
def test_an_unnamed_terminal_is_not_a_premise():
    text = """define d = x >= 0
folded d
lemma terminal
    d
terminal
    d and x * 3 != 231
invariant Bad
    x * 3 != 231
proof Bad from terminal
"""
    found = verdict(COUNTER + text)
    assert found.assurance is not Assurance.PROVED and failed(found)


@pytest.mark.parametrize("keyword", ["terminal", "assume"])
def test_induction_on_an_instance_is_about_the_named_property(keyword):
    loaded = spec(f"{COUNTER}{keyword}\n    true\ninvariant {keyword}\n    x * 3 != 231\ninstance i\n")
    assert [p.name for p in loaded.properties] == [f"unnamed {keyword}", keyword]
    assert prove_instance(loaded, loaded.instances[0], 1, 10.0).assurance is not Assurance.INDUCTIVE
