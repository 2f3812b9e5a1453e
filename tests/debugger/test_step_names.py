"""The name that a user types selects only the steps of that node."""

import pytest
from quorate.debugger.step_names import matching

NAMES = ["s1 on Ping from s0", "Ping from s1 to s0 lost", "s1 no longer reaches s0"]


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("s0 on Ping", []),
        ("s1 on Ping", [0]),
        ("on Ping from s0", [0]),
        ("on Ping from s1", []),
        ("Ping from s0 lost", []),
        ("Ping to s0 lost", [1]),
        ("s0 no longer reaches s1", []),
    ],
)
def test_a_node_matches_only_in_its_own_place(text, found):
    assert matching(text, NAMES) == found
