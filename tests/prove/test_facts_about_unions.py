"""A counterexample to induction writes the values of unions, and of enums with fields, as a spec does."""

import pytest

from tests.prove.proving import verdict


@pytest.mark.parametrize(
    ("type_", "guard", "facts"),
    [
        ("Set[G]", "G(c) in x", {"G(c0) in x"}),
        ("Set[Job]", "held(c) in x and idle not in x", {"held(c0) in x", "idle not in x"}),
        ("Map[Owner, Bool]", "x[c]", {"x[c0]"}),
        ("Owner", "x == 1", {"x is Int", "x == 1"}),
        ("Job", "x == late(1)", {"x is late", "x.days == 1"}),
    ],
)
def test_a_fact_does_not_show_the_inner_form(type_: str, guard: str, facts: set[str]) -> None:
    found = verdict(f"""
spec S
sort C
type Owner = C | 0..1
record G(owner: Owner)
enum Job = idle, held(who: C), late(days: 0..1)
state x: {type_} = any
state bad: Bool = false
action go(c in C)
    require {guard}
    bad := true
invariant Good
    not bad
""")
    (failure,) = (o.failure for o in found.obligations if o.failure is not None)
    assert set(failure.relevant) == facts
