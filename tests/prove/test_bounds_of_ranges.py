"""In formulas about an instance, the bound of a range has the value that it has in the interpreter."""

import pytest

from tests.edits import replaced
from tests.prove.proving import spec
from tests.prove.test_instance_modes import explored, inductive


@pytest.mark.parametrize(
    ("type_", "value"), [("0..Most", "1"), ("Set[0..Most]", "{1}"), ("0..twice", "1"), ("(0..Most)?", "1")]
)
@pytest.mark.parametrize("limit", [6, 7])
def test_a_constant_can_be_declared_after_a_range_that_uses_it(type_: str, value: str, limit: int) -> None:
    read = spec(f"""
spec S
constant Early: {type_}
constant Most: Int
define twice = 2 * Most
state over: Bool = false
action compare
    over := Most > {limit}
invariant Within
    not over
instance i
    Most = 7
    Early = {value}
""")
    assert explored(read, 2) == ({"Within": 1} if limit == 6 else {})
    assert inductive(read) is (limit == 7)


@pytest.mark.parametrize("bound", ["size(Backups)", "spare", "2 * spare - size(Backups)"])
@pytest.mark.parametrize(
    "step",
    [
        "action a\n    over := exists k in 0..BOUND: k > 0",
        "record R(k: 0..BOUND)\naction a(r in R)\n    over := r.k > 0",
    ],
    ids=["quantifier", "field"],
)
def test_a_bound_can_count_integers_that_occur_nowhere_else(bound: str, step: str) -> None:
    read = spec(f"""
spec S
constant Backups: Set[101..109]
define spare = size(Backups)
state over: Bool = false
{replaced(step, ("BOUND", bound))}
invariant Within
    not over
instance i
    Backups = {{101}}
""")
    assert explored(read, 2) == {"Within": 1}
    assert not inductive(read)
