"""A proof of liveness does not use the size of an endless order, and says which types it takes as endless or finite."""

from __future__ import annotations

import pytest
from quorate.verdict import Assurance, Status

from tests.edits import replaced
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


def assuming(condition: str) -> str:
    return replaced(JOURNAL, ("liveness Served\n", f"liveness Served\n    assuming {condition}\n"))


ENDS = {
    "equal": JOURNAL + "assume size(Index) == Capacity + 1",
    "negated": JOURNAL + "assume not (size(Index) > 3)",
    "both sides": JOURNAL + "assume size(Index) >= 2 * size(Index) - 3",
    "definition": JOURNAL + "define room = size(Index)\nassume 2 <= room and room <= 3",
    "type": JOURNAL + "constant spare: size(Index)..3",
    "initially": JOURNAL + "state k: 0..3 = any\ninitially k == size(Index)",
    "assuming": assuming("size(Index) <= 3"),
    "state": assuming("small") + "state small: Bool = size(Index) <= 3",
    "step": assuming("small") + "state small: Bool = false\naction look\n    small := size(Index) <= 3",
    "set": JOURNAL + "assume size({i in Index | true}) <= 3",
    "set and constant": JOURNAL + "assume size({i in Index | i > zero}) == Capacity",
    "large set": JOURNAL + "initially size({i in Index | i > zero}) <= 20",
    "subset": JOURNAL + "assume size({i in Index | i > zero}) <= 2",
    "constant set": JOURNAL + "constant every: Set[Index]\nassume every == Index and size(every) <= 3",
}


@pytest.mark.parametrize("text", ENDS.values(), ids=ENDS)
def test_liveness_is_not_proved_if_a_size_gives_the_order_an_end(text: str) -> None:
    (served,) = verdict(text + "\n").properties
    assert served.status is Status.UNKNOWN and "an end" in served.message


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
