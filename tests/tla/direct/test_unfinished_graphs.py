"""Liveness on the first levels of a graph finds real violations, and clears nothing."""

from dataclasses import replace

import pytest
from quorate.native.disk.storage import Storage
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.results import stuck, unfinished
from quorate.tla.direct.search import orbits, safety
from quorate.tla.errors import TooLarge
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.direct.random_modules import random_temporal_module
from tests.tla.direct.symmetric_modules import random_fair_module
from tests.tla.importing import direct_verdict_of, written

pytestmark = pytest.mark.compiler

ENDLESS = r"""VARIABLES n, phase
vars == <<n, phase>>
Ask == phase = "idle" /\ phase' = "waiting" /\ n' = n + 1
Serve == phase = "waiting" /\ phase' = "idle" /\ n' = n
Jam == phase = "waiting" /\ phase' = "jammed" /\ n' = n
Spec == n = 0 /\ phase = "idle" /\ [][Ask \/ Serve \/ Jam]_vars /\ WF_vars(Serve)
Served == phase = "waiting" ~> phase = "idle"
Small == n < 100000
Phase == phase
-- SPECIFICATION Spec PROPERTY Served"""
_SERVED = r'phase = "waiting" ~> phase = "idle"'
_WITHOUT_JAM = r" \/ Jam]", "]"
_LATE_JAM = "Jam == ", r"Jam == n = 400 /\ "


@pytest.fixture(autouse=True)
def without_stuck_states(request, monkeypatch):
    """Most runs here stop, so the search itself would find them."""
    if "random_module" not in request.fixturenames:
        monkeypatch.setattr(stuck, "_tests_of_claim", lambda *_: [])


def result_for(verdict, name="Served"):
    (result,) = (each for each in verdict.properties if each.name == name)
    return result


@pytest.mark.parametrize(
    "edits",
    [
        [],
        [_LATE_JAM],
        [(_SERVED, r'[](phase = "waiting" => <>(phase = "idle" /\ <>(phase # "jammed")))')],
        [("PROPERTY", "VIEW Phase PROPERTY")],
        [("PROPERTY", "CONSTRAINT Small PROPERTY")],
    ],
    ids=["plain", "late", "automaton", "view", "constraint"],
)
def test_a_violation_ends_a_search_that_would_go_on(edits, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, replaced(ENDLESS, *edits)), Options(states=10**6, threads=2))
    assert (verdict.assurance, result_for(verdict).status, verdict.cut) == (Assurance.VIOLATED, Status.VIOLATED, "")
    assert verdict.census.states < 300_000


def test_threads_and_the_disk_change_neither_the_run_nor_the_counts(tmp_path):
    path = written(tmp_path, replaced(ENDLESS, ("n' = n + 1", r"n' \in (n + 1)..(n + 9)")))
    first = direct_verdict_of(path)
    other = DirectCheck(Request(path)).check(Options(threads=3), storage=Storage(tmp_path / "states"))
    assert first.violations and (first.violations, first.census) == (other.violations, other.census)


@pytest.mark.parametrize("limit", [{"depth": 2}, {"states": 2000}])
@pytest.mark.parametrize(("edits", "status"), [([], Status.VIOLATED), ([_WITHOUT_JAM], Status.UNKNOWN)])
def test_a_limit_gets_a_test_in_which_the_last_states_do_not_stop(limit, edits, status, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, replaced(ENDLESS, *edits)), Options(threads=1, **limit))
    assert result_for(verdict).status is status


def test_a_test_stays_within_the_depth(tmp_path):
    assert result_for(direct_verdict_of(written(tmp_path, ENDLESS), Options(depth=1))).status is Status.UNKNOWN


@pytest.mark.parametrize(
    ("cut", "limit"), [("time", {"seconds": 0.01}), ("memory", {"memory": 2_000_000}), ("time", {"seconds": 1e-9})]
)
def test_a_search_that_runs_out_of_time_or_memory_is_tested(cut, limit, tmp_path, monkeypatch):
    limits, settings_of = [limit], safety.settings_from_options
    monkeypatch.setattr(unfinished, "SHARE", 1 << 40)
    monkeypatch.setattr(
        safety, "settings_from_options", lambda *given: replace(settings_of(*given), **limits.pop() if limits else {})
    )
    verdict = direct_verdict_of(written(tmp_path, ENDLESS), Options(threads=1))
    assert (verdict.cut, result_for(verdict).status) == (cut, Status.VIOLATED)


@pytest.mark.parametrize("goes_on", [{"stop_at_first": False}, {"known": frozenset({"Served"})}])
def test_an_accepted_violation_does_not_end_the_search(goes_on, tmp_path, monkeypatch):
    monkeypatch.setattr(unfinished, "FIRST_TEST_STATES", 4)
    path = written(tmp_path, replaced(ENDLESS, ("100000", "200"), ("PROPERTY", "INVARIANT Small PROPERTY")))
    verdict = direct_verdict_of(path, Options(threads=1, states=2000, **goes_on))
    assert {each.name for each in verdict.violations} == {"Served", "Small"}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 10, 10))
@pytest.mark.parametrize("random_module", [random_temporal_module, random_fair_module])
def test_tests_after_each_level_change_no_status(random_module, first, tmp_path, monkeypatch):
    """The check itself replays each run that a test finds."""
    monkeypatch.setattr(orbits, "MIN_STATES", 0)
    ended_early = 0
    for seed in range(first, first + 10):
        path = written(tmp_path, random_module(seed))
        try:
            whole = direct_verdict_of(path, Options(threads=2))
        except TooLarge:  # the automaton of a deeply nested formula
            continue
        with monkeypatch.context() as patch:
            for name, value in {"FIRST_TEST_STATES": 1, "SHARE": 1, "GROWTH": 2}.items():
                patch.setattr(unfinished, name, value)
            patch.setattr(stuck, "FIRST_LOOK_STATES", 1)
            tested = direct_verdict_of(path, Options(threads=2))
        assert tested.assurance is whole.assurance, seed
        assert {each.name for each in tested.violations} <= {each.name for each in whole.violations}, seed
        assert whole.violations or (tested.properties, tested.census) == (whole.properties, whole.census), seed
        ended_early += tested.census.frontier > 0
    assert ended_early
