"""A proof of liveness does not use the size of an endless order, and says which types it takes as endless or finite."""

import pytest
from quorate.verdict import Assurance

from tests.prove.proving import verdict

JOURNAL = """
spec S
order Index from zero
constant Capacity: Int
state journal: Seq[Index, Bool] = []
state waiting: Bool = false
action request
    waiting := true
action serve
    fair
    require waiting
    journal := append(journal, true)
    waiting := false
proof Served
    decreases {b in Bool | waiting}
liveness Served
    waiting leads to not waiting
"""


@pytest.mark.costly
@pytest.mark.parametrize("line", ["", "assume size(Index) >= 2 and Capacity < size(Index)\n"])
def test_the_report_names_the_endless_order_which_may_have_a_lower_bound(line: str) -> None:
    found = verdict(JOURNAL + line)
    assert found.assurance is Assurance.PROVED
    assert "liveness is proved for Index without an end" in found.notes


@pytest.mark.parametrize(
    ("declaration", "finite"),
    [("record Try(b: B, n: N)", "B, N"), ("enum Try = early(b: B), late(n: N)", "B, N"), ("quorum Try of N", "N")],
)
def test_the_report_names_the_finite_types_inside_the_elements_of_a_ranking(declaration: str, finite: str) -> None:
    found = verdict(f"""
spec S
order B
sort N
{declaration}
state tried: Set[Try] = {{}}
action retry(t in Try)
    fair
    tried := tried union {{t}}
liveness All
    eventually forall t in Try: t in tried
proof All
    decreases {{t in Try | t not in tried}}
""")
    assert f"liveness is proved for any finite number of elements of {finite}" in found.notes
