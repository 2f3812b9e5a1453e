"""A liveness result that depends on a constraint names it."""

import pytest

from tests.tla.importing import direct_verdict_of, written

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

_COUNTER = """VARIABLE x
Init == x = 0
Next == x' = x + 1
Spec == Init /\\ [][Next]_x
Fair == Spec /\\ WF_x(Next)
Small == x < 3
Loose == x < 9
Short == x' < 3
Ends == <>(x = 7)
Answers == x = 7 ~> x = 8
"""


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        ("Fair PROPERTY Ends CONSTRAINT Small Loose", "every fair run leaves the constraints (`CONSTRAINT Small`);"),
        ("Fair PROPERTY Ends ACTION_CONSTRAINT Short", "leaves the constraints (`ACTION_CONSTRAINT Short`);"),
        ("Spec PROPERTY Answers CONSTRAINT Small", "is never true, perhaps only because of `CONSTRAINT Small`;"),
    ],
)
def test_an_open_result_names_the_constraint_that_cuts_steps(tmp_path, config, expected):
    verdict = direct_verdict_of(written(tmp_path, f"{_COUNTER}-- SPECIFICATION {config}\n"))
    (found,) = (each for each in verdict.properties if each.kind == "liveness")
    assert expected in found.message
