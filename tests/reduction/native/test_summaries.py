"""Properties over all nodes, on a product of 7**14 elements, which no search can enumerate."""

import signal

import pytest
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import Reductions
from quorate.reduction.split import split
from quorate.search.answer import ERROR, End
from quorate.search.options import Options
from quorate.support.budget import Budget

from tests.processes import interruptible
from tests.reduction.native.test_reduced_search import problem_of, shows

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

METERS = """
sort Meter
role Meter
    durable used: 0..6 = 0
    action tick
        require used < 6
        used := used + 1
define total = sum m in Meter: m.used
define busy = {m in Meter | m.used > 0}
define rank(m in Meter) = size({n in Meter | n.used < m.used})
"""
INSTANCE = "instance many\n    Meter = 14\n"

NOT_HIT = (
    "invariant: total == 0 or exists m in Meter: m.used > 0",
    "invariant: size(busy) <= total",
    "invariant: (sum m in busy: m.used) == total",
    "invariant: total <= 14 * (max x in {m.used for m in Meter})",
    "invariant: exists m in Meter: m.used < 6 or m.used > 1",
    "invariant: forall m in Meter: m.used <= total",
    "invariant: forall m in Meter: m.used == 0 => rank(m) == 0",
    "invariant: total == 84 => forall m, n in Meter: m.used == n.used",
    "invariant: exists m, n in Meter: m.used <= n.used",
    "reachable: (forall m in Meter: m.used > 1) and total < 28",
    "reachable: (forall m, n in Meter: m.used == n.used) and total == 15",
    "step: total <= old(total) + 1",
)
HIT = (
    "invariant: total < 84",
    "invariant: not (size(busy) == 13 and total == 78)",
    "invariant: (min x in {m.used for m in Meter}) < 6",
    "invariant: exists m in Meter: m.used != 5",
    "invariant: forall m in Meter: m.used == 1 => rank(m) < 13",
    "reachable: (forall m, n in Meter: m.used == n.used) and total == 70",
    "step: old(total) == 83 => total == 83",
)


def searched(*goals, progress=None, **options):
    """The end of the search, and the goals that it finds, each with a run that shows it."""
    kinds_and_clauses = (goal.split(": ", 1) for goal in goals)
    lines = "".join(f"{kind} G{i}\n    {clause}\n" for i, (kind, clause) in enumerate(kinds_and_clauses))
    question = problem_of(METERS + lines + INSTANCE)
    reductions = Reductions.ALL & ~Reductions.SYMMETRY
    result = search(question, split(question), Options(threads=1, **options), progress, reductions=reductions)
    found = [each for each in result.found if each.subject < len(goals)]
    assert all(shows(question, each.subject, *(None, *each.run)[-2:]) for each in found if each.subject != ERROR)
    return result.end, {"undefined" if each.subject == ERROR else goals[each.subject] for each in found}


@pytest.mark.costly
def test_aggregates_are_decided():
    assert searched(*NOT_HIT, *HIT) == (End.COMPLETE, set(HIT))


def test_an_undefined_term_is_reported_and_hides_no_violation():
    hidden = "invariant: (sum m in Meter: 12 / (5 - m.used)) < 14 * 12"
    assert searched(hidden, NOT_HIT[0]) == (End.COMPLETE, {"undefined", hidden})


def test_a_term_is_not_undefined_where_it_is_not_evaluated():
    assert searched("invariant: size(busy) < 14 or (sum m in Meter: 6 / m.used) >= 14") == (End.COMPLETE, set())


WITHOUT_SUMMARY = "invariant: (sum m, n in Meter: m.used * n.used) == total * total"


def test_the_time_limit_ends_a_large_product():
    assert searched(WITHOUT_SUMMARY, budget=Budget(0)) == (End.TIME, set())


def test_ctrl_c_ends_a_large_product():
    with interruptible():
        assert searched(WITHOUT_SUMMARY, progress=lambda _: signal.raise_signal(signal.SIGINT))[0] is End.INTERRUPTED
