"""A search frees the values that it no longer needs, and has the same results however often it does so."""

from dataclasses import replace

import pytest
from quorate.native.disk.storage import Storage
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration, interface
from quorate.tla.direct.evaluator.acceleration import CompileMode
from quorate.tla.direct.search import orbits
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.tla.direct.random_modules import random_module
from tests.tla.direct.symmetric_modules import random_symmetric_module
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = pytest.mark.compiler

_ALL = Options(threads=3, stop_at_first=False, ends_early=False, depth=4)
_FAIR = r"""
all == <<up, count, boss, sent>>
Spec == Init /\ [][Next]_all /\ WF_all(Next)
Returns == []<>(up \cup {k \in Node : count[k] > 0} # {})
Settles == <>[](sent = {}) \/ [](up = {} => <>(sent # {}))
-- SPECIFICATION Spec PROPERTIES Returns Settles CONSTRAINT Small
Small == Cardinality(up) + Cardinality({k \in Node : count[k] > 0 \/ boss[k] # Nil}) < 2
"""


def with_declared_symmetry(seed):
    """Its constants do not tell the nodes apart, and neither does any operation."""
    modules = map(random_symmetric_module, range(100 * seed, 100 * seed + 100))
    text = next(
        x for x in modules if "{b, c}}" in x and x.count("CHOOSE") + x.count("First") == 2 and "FoldSet" not in x
    )
    return text.replace("Integers", "Integers, TLC") + "\nSymmetry == Permutations(Node)\n-- SYMMETRY Symmetry"


_KINDS = {
    "plain": (random_module, replace(_ALL, depth=None)),
    "found symmetry": (random_symmetric_module, _ALL),
    "declared symmetry": (with_declared_symmetry, _ALL),
    "liveness": (lambda seed: random_symmetric_module(seed) + _FAIR, replace(_ALL, depth=None)),
}


def summary(verdict):
    """Which of several shortest runs is shown depends on the words of values. Each is replayed."""
    census = verdict.census
    results = [(each.name, each.status, each.trace is not None) for each in verdict.properties]
    return results, census.states, census.transitions, census.depth, [each.taken for each in census.actions]


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("timing", "seeds"),
    [
        (CompileMode.NEVER, range(60) if THOROUGH else range(11, 15)),
        (CompileMode.AT_ONCE, range(20) if THOROUGH else [18]),
    ],
    ids=["evaluated", "generated"],
)
@pytest.mark.parametrize("kind", _KINDS)
def test_a_collection_after_each_state_changes_no_result(kind, timing, seeds, tmp_path, monkeypatch):
    """Such a collection also overwrites what it frees."""
    monkeypatch.setattr(orbits, "MIN_STATES", 3)
    (text_of, options), states = _KINDS[kind], []
    for seed in seeds:
        path = written(tmp_path, text_of(seed))
        expected = direct_verdict_of(path, options)
        with monkeypatch.context() as patch:
            patch.setattr(interface, "MIN_GROWTH_TO_COLLECT", 0)
            patch.setattr(acceleration, "COMPILE_MODE", timing)
            assert summary(direct_verdict_of(path, options)) == summary(expected), seed
        states.append(expected.census.states)
    assert max(states) >= 10


_CUT = r"""VARIABLE s
Init == s \in {<<i>> : i \in 1..20}
Next == \E i \in 1..2 : s' = Append(s, {i, s[1] + 2})
Short == Len(s) < 3
Inv == Len(s) < 3 \/ s[1] # 1
Step == [][Len(s') < 3 \/ s[1] # 2]_s
-- CONSTRAINT Short INVARIANT Inv PROPERTY Step"""


def test_a_finding_keeps_a_state_that_is_not_stored(tmp_path, monkeypatch):
    monkeypatch.setattr(interface, "MIN_GROWTH_TO_COLLECT", 0)
    verdict = direct_verdict_of(written(tmp_path, _CUT), _ALL)
    assert [len(each.trace.steps) for each in verdict.violations] == [2, 2]


@pytest.mark.costly
def test_checkpoints_have_the_states_that_collections_have_kept(tmp_path, monkeypatch):
    monkeypatch.setattr(interface, "MIN_GROWTH_TO_COLLECT", 0)
    path = written(tmp_path, _CUT.replace("INVARIANT Inv PROPERTY Step", "").replace("< 3", "< 4"))
    for depth in (2, None):
        storage = Storage(tmp_path / "states", resume=True, interval=0.0)
        verdict = DirectCheck(Request(path)).check(Options(threads=2, depth=depth), storage=storage)
    assert result_of(verdict) == "140" and any("resumed" in each for each in verdict.notes)


_WASTEFUL = r"""VARIABLES k, kept
Init == k = 0 /\ kept = {{}}
Next == \E n \in {successors} : n <= 400 /\ k' = n /\ kept' = {{n, -n}}
Spec == Init /\ [][Next]_<<k, kept>> /\ WF_k(Next)
Waste == Len([i \in 1..40000 |-> k] \o <<k>>) > k
Inv == Waste
Live == <>[](Waste /\ k = 400)
-- SPECIFICATION Spec {checked}"""
_TWO_LEVELS = r"IF k = 0 THEN 1..20 ELSE IF k <= 20 THEN {k + 20 * i : i \in 1..19} ELSE {}"


@pytest.mark.parametrize(
    ("successors", "checked"),
    [("{k + 1}", "INVARIANT Inv"), (_TWO_LEVELS, "INVARIANT Inv"), ("{k + 1}", "PROPERTY Live")],
    ids=["deep", "wide", "graph of fair runs"],
)
def test_dropped_values_do_not_fill_the_memory(successors, checked, tmp_path, monkeypatch):
    """They need 128 MB."""
    monkeypatch.setattr(Budget, "memory_left", 64 << 20)
    assert (
        result_of(direct_verdict_of(written(tmp_path, _WASTEFUL.format(successors=successors, checked=checked))))
        == "401"
    )


def test_a_long_run_is_traced_within_the_memory(tmp_path, monkeypatch):
    """Each of its steps drops 48 KB."""
    monkeypatch.setattr(Budget, "memory_left", 8 << 20)
    text = r"""VARIABLE k
Long == [i \in 1..12000 |-> i]
Init == k = 0
Next == k' = k + 1 /\ Len(Append(Long, k)) > 0
Inv == k < 200
-- INVARIANT Inv"""
    (violation,) = direct_verdict_of(written(tmp_path, text)).violations
    assert len(violation.trace.steps) == 200


def test_a_small_value_between_dropped_ones_holds_no_more_than_its_page(tmp_path, monkeypatch):
    """The dropped sets grow, so none fits where an earlier one was."""
    monkeypatch.setattr(Budget, "memory_left", 16 << 20)
    text = r"""VARIABLE x
Init == x = <<0>>
Next == x[1] < 600 /\ Len([i \in 1..(9000 + 2 * x[1]) |-> x[1]] \o x) > 0 /\ x' = <<x[1] + 1>>
Inv == x[1] >= 0
-- INVARIANT Inv"""
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "601"
