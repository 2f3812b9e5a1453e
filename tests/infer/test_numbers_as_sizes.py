"""A number such as `N` in `Map[1..N, T]` grows like the size of a sort when a proof fails."""

import pytest
from quorate.infer.repair import repair
from quorate.infer.results import RepairOptions
from quorate.infer.search.sizes import ScopeSizes
from quorate.language.analyses.sizes import all_sizes, with_sizes
from quorate.prove.options import ProofOptions
from quorate.prove.prove import build_full_plan
from quorate.refute.growing import ShortSearches
from quorate.refute.suspects import find_refutation
from quorate.support.budget import UNLIMITED

from tests.prove.proving import spec

pytestmark = pytest.mark.compiler

OPTIONS = RepairOptions(ProofOptions(jobs=1, cache=False))

DOORS = """\
spec Doors
sort Key
constant N: Int
constant F: Int
assume {assumed}
state inside: Map[1..N, Bool] = [n in 1..N -> false]
state left: Map[1..N, Bool] = [n in 1..N -> false]
state alarm: Bool = false

action enter(n in 1..N)
    require not left[n]
    inside[n] := true

action leave(n in 1..N)
    inside[n] := false
    left[n] := true

action ring(n in 1..N)
    require {guard}
    alarm := true

invariant Quiet
    not alarm

instance small
    Key = 1
    N = {n}
    F = 2
"""


def test_only_a_number_that_ends_the_keys_of_a_map_is_a_size():
    doors = spec(DOORS.format(assumed="N > 0", guard="false", n=3))
    assert all_sizes(doors, doors.instances[0]) == {"Key": 1, "N": 3}
    assert all_sizes(doors, with_sizes(doors.instances[0], {"Key": 2, "N": 4})) == {"Key": 2, "N": 4}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("assumed", "guard", "n"),
    [
        ("N > 0", "exists a, b, c, d in 1..N: a < b and b < c and c < d and d < n", 3),
        ("F >= 2 and N > 3 * F", "true", 7),
    ],
)
def test_a_lemma_is_found_for_a_step_that_needs_a_large_number(assumed, guard, n):
    text = DOORS.format(assumed=assumed, guard=f"inside[n] and left[n] and {guard}", n=n)
    assert repair(spec(text), OPTIONS).proved


def test_a_run_is_found_with_a_larger_number_than_that_of_the_instance():
    text = DOORS.format(assumed="N > 0", guard="armed", n=2) + (
        "state armed: Bool = false\n"
        "action arm(a in 1..N, b in 1..N, c in 1..N)\n"
        "    require a < b and b < c and left[a] and inside[b] and left[c]\n"
        "    armed := true\n"
    )
    verdict = find_refutation(ShortSearches(spec(text), seed=0, threads=1), ["Quiet"], UNLIMITED)
    assert [p.name for p in verdict.violations] == ["Quiet"]
    assert verdict.notes[0].endswith("-i small --set=N=3")


@pytest.mark.parametrize(("assumed", "last"), [("N > 0", 3), ("N == 10", 10), ("F >= 2 and N > 3 * F", 7)])
def test_the_first_scope_has_all_integers_up_to_the_least_size(assumed, last):
    plan = build_full_plan(spec(DOORS.format(assumed=assumed, guard="false", n=10)))
    integers = ScopeSizes(plan).first_scopes()[0].integers
    assert set(range(last + 1)) <= set(integers) and last + 2 not in integers


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("item", ["Set[Key]", "Map[Key, Bool]", "Seq[0..1, Key]", "Bunch"])
def test_a_size_that_proofs_do_not_support_is_not_used_as_a_lemma(item: str) -> None:
    text = f"""
spec Rings
sort Key
record Bunch(keys: Set[Key])
state made: 0..2 = 0
state rings: Set[{item}] = {{}}
action make(r in {item})
    require made < 2
    made := made + 1
    rings := rings union {{r}}
invariant Few
    forall a, b, c in rings: a == b or b == c or a == c
instance small
    Key = 2
"""
    found = repair(spec(text), OPTIONS)
    assert found.proved or found.stuck == "Few by make"
