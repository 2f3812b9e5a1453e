"""A bound name takes all values of its type, and no others."""

import pytest
import quorate
from quorate.verdict import Conforms

from tests.conform.checking import check


@pytest.mark.parametrize(
    "guard", ["exists i in 0..1: i == n", "exists i in 0..1: i in {n}", "exists s in Set[0..1]: s == {n}"]
)
def test_an_equation_gives_no_value_outside_of_the_range(tmp_path, guard):
    spec = quorate.loads(f"spec A\nstate n: 0..3 = 2\naction go\n    require {guard}\n    n := 3\n").typed
    assert check(tmp_path, spec, [{"action": "go"}]).answer is Conforms.NO


def test_a_record_that_is_not_logged_can_have_a_new_element(tmp_path):
    text = "spec F\nsort V\nrecord K(v: V)\nstate m: Set[K] = {}\n"
    spec = quorate.loads(f"{text}action put(k in K)\n    require k not in m\n    m := m union {{k}}\n").typed
    events = [{"action": "put", "args": {"k": {"v": "a"}}}, {"action": "put"}]
    assert check(tmp_path, spec, events).answer is Conforms.YES
