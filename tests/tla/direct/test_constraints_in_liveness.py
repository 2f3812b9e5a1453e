"""A liveness result that depends on a constraint names it."""

import pytest
from quorate.verdict import Status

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


_TWO_STARTS = """VARIABLE x
Init == x \\in {0, 9}
Next == x' = IF x < 2 THEN x + 1 ELSE x
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Loose == x < 20
Small == x < 5
Ends == <>(x = 2)
"""


@pytest.mark.parametrize(
    ("config", "reached"),
    [("CONSTRAINT Small", 1), ("CONSTRAINT Loose Small ACTION_CONSTRAINT Loose", 1), ("CONSTRAINT Loose", 0)],
)
def test_a_constraint_that_drops_only_an_initial_state_limits_the_result(tmp_path, config, reached):
    verdict = direct_verdict_of(written(tmp_path, f"{_TWO_STARTS}-- SPECIFICATION Spec PROPERTY Ends {config}\n"))
    (found,) = (each for each in verdict.properties if each.kind == "liveness")
    assert verdict.census.bounds == (("constraint Small", 1),) * reached
    assert (found.status, found.only_within_bounds) == ((Status.HOLDS, True) if reached else (Status.VIOLATED, False))
