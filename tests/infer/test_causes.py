"""Clauses from the cause of a counterexample prove specs without the grammar and without derived clauses."""

import pytest
from quorate.infer.clauses.conjectures import Exclusions
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.repair import repair
from quorate.infer.results import RepairOptions
from quorate.prove.options import ProofOptions

from tests.edits import replaced
from tests.prove.proving import spec

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

JOURNAL = """
spec Journal
sort Writer
order Line from zero
message Size(lines: Line) from Disk to Writer
message Write(line: Line) from Writer to Disk
network lossy, duplicating, reordering

single role Disk
    durable lines: Seq[Line, Line] = []
    action announce(w in Writer)
        send Size(length(lines)) to w
    on Write(m)
        if m.line > length(lines)
            lines := append(lines, m.line)

role Writer
    volatile known: Line = zero
    on Size(m)
        known := m.lines
    action write
        send Write(known.next) to Disk

invariant Numbered
    forall i in Line where zero < i <= length(Disk.lines): Disk.lines[i] == i
"""

PERMITS = """
spec Permits
sort Guest
state waiting: Set[Guest] = {}
state paid: Set[Guest] = {}
state called: Guest? = none
state inside: Set[Guest] = {}
action pay(g in Guest)
    paid := paid union {g}
    waiting := waiting union {g}
action call(g in waiting)
    waiting := waiting minus {g}
    called := g
action enter
    require called != none
    inside := inside union {the called}
invariant HasPaid
    inside subset paid
"""

MISTAKES = {
    JOURNAL: ("Write(known.next)", "Write(known.next.next)"),
    PERMITS: ("call(g in waiting)", "call(g in Guest)"),
}
with_each_spec = pytest.mark.parametrize("text", MISTAKES, ids=["journal", "permits"])


@pytest.fixture(autouse=True)
def only_causes(monkeypatch):
    monkeypatch.setattr(ClauseSource, "search_exclusions", lambda *_: Exclusions((), exhausted=True))
    monkeypatch.setattr(ClauseSource, "derived_candidates", [])


def repaired(text):
    return repair(spec(text), RepairOptions(ProofOptions(jobs=1, cache=False)))


@pytest.mark.costly
@with_each_spec
def test_causes_give_the_lemmas(text):
    found = repaired(text)
    assert found.proved and found.patch is not None and found.patch.lemmas


@pytest.mark.costly(per_commit=1)
@with_each_spec
def test_a_mistake_is_not_proved(text):
    found = repaired(replaced(text, MISTAKES[text]))
    assert not found.proved and found.verdict.violations
