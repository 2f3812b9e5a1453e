"""Liveness with a found symmetry has the verdicts and the counts of a plain search."""

from collections import Counter
from dataclasses import replace

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.results import stuck
from quorate.tla.direct.search import orbits, unfolding
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.direct.symmetric_modules import random_fair_module
from tests.tla.importing import written

pytestmark = pytest.mark.compiler

_ALL = Options(threads=2, stop_at_first=False, ends_early=False)


@pytest.fixture(autouse=True)
def _from_the_first_level(monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 0)


def summary(verdict):
    results = [(each.name, each.status, each.vacuous, each.only_within_bounds) for each in verdict.properties]
    return results, verdict.assurance, verdict.census.states, verdict.census.transitions, verdict.census.bounds


def compared(path):
    """Return the status of the first property, and whether its graph was made from orbits. Each lasso is replayed."""
    check, plain_check = DirectCheck(Request(path)), DirectCheck(Request(path))
    verdict, plain = check.check(_ALL), plain_check.check(replace(_ALL, symmetry=False))
    assert [each.code for each in check.warnings] == [each.code for each in plain_check.warnings]
    assert summary(verdict) == summary(plain)
    notes = " ".join(verdict.notes)
    return verdict.properties[0].status, "is symmetric in" in notes and "of its own" not in notes


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 900 if THOROUGH else 30, 30))
def test_random_modules_have_the_fair_runs_of_a_plain_search(first, tmp_path, monkeypatch):
    kinds = Counter()
    for seed in range(first, first + 30):
        monkeypatch.setattr(orbits, "MIN_STATES", [0, 3, 10][seed % 3])
        kinds[compared(written(tmp_path, random_fair_module(seed)))] += 1
    assert (
        kinds[Status.HOLDS, True] and kinds[Status.VIOLATED, True] and not all(is_unfolded for _, is_unfolded in kinds)
    )


LOCK = r"""EXTENDS Integers
CONSTANTS Node, Some, Nil
VARIABLE owner
Take(n) == owner = Nil /\ owner' = n
Leave(n) == owner = n /\ owner' = Nil
Next == \E n \in Node : Take(n) \/ Leave(n)
Spec == owner = Nil /\ [][Next]_owner /\ \A n \in Node : SF_owner(Take(n)) /\ WF_owner(Leave(n))
Served == \A n \in Node : []<>(owner = n)
-- SPECIFICATION Spec PROPERTY Served CONSTANTS Node = {a, b, c} Some = {a, b} Nil = Nil"""
_SERVED = r"\A n \in Node : []<>(owner = n)"
_PASS = r"Leave(n) == owner = n /\ owner' = Nil", r"Leave(n) == owner = n /\ owner' \in Node \ {n}"


@pytest.mark.parametrize(
    ("edits", "status", "is_unfolded"),
    [
        ([], Status.HOLDS, True),
        ([("SF_owner(Take(n))", "WF_owner(Take(n))")], Status.VIOLATED, True),
        ([("SF_owner(Take(n))", r"SF_owner(\E k \in Node : Take(k))")], Status.VIOLATED, True),
        ([_PASS], Status.VIOLATED, True),  # each loop is a step from an orbit to itself
        ([_PASS, (_SERVED, r"\A n \in Node : owner = n ~> owner # n")], Status.HOLDS, True),
        ([(_SERVED, r"\A n \in Node : SF_owner(Take(n))")], Status.HOLDS, True),
        ([(r"\A n \in Node : SF", r"\A n \in Some : SF")], Status.VIOLATED, False),
        ([(r"\A n \in Node : SF", r"\A n \in Node \ Some : SF")], Status.VIOLATED, False),
        ([(_SERVED, r"[]<>(owner \in Some)"), ("SF_", "WF_")], Status.VIOLATED, False),
        ([(_SERVED, r"[]<>(owner \in Node \ Some)"), ("SF_", "WF_")], Status.VIOLATED, False),
        ([(_SERVED, r"<>[](owner = Nil \/ owner = CHOOSE k \in Node : owner # Nil)")], Status.VIOLATED, False),
        ([(_SERVED, r"<>[](owner = Nil \/ owner # CHOOSE k \in Node : owner # Nil)")], Status.VIOLATED, False),
    ],
)
def test_fairness_and_properties_for_each_node_keep_their_verdicts(edits, status, is_unfolded, tmp_path, monkeypatch):
    """The goals for stuck states read the fairness and the property. So they can make the symmetry smaller."""
    path = written(tmp_path, replaced(LOCK, *edits))
    assert is_unfolded or compared(path)[0] is status
    monkeypatch.setattr(stuck, "_tests_of_claim", lambda *_: [])
    assert compared(path) == (status, is_unfolded)


def test_a_value_that_only_a_property_names_is_not_swapped(tmp_path):
    text = replaced(LOCK, (_SERVED, "[]<>(owner = Some)"), ("Some = {a, b}", "Some = a"))
    assert compared(written(tmp_path, text)) == (Status.HOLDS, True)


@pytest.mark.parametrize("odd", ["owner", "n"])
def test_a_loop_that_ends_early_hides_no_error_in_a_property(odd, tmp_path):
    test = rf"owner = Nil \/ \E k \in Node : <<TRUE>>[IF k = {odd} THEN 2 ELSE 1]"
    path = written(tmp_path, replaced(LOCK, (_SERVED, rf"\A n \in Node : []<>({test})")))
    assert not compared(path)[1] and any(each.is_error for each in DirectCheck(Request(path)).check(_ALL).properties)


@pytest.mark.parametrize(("nodes", "is_unfolded"), [("{a, b, c}", True), ("{a, b, c, d, e}", False)])
def test_small_orbits_of_a_large_group_are_not_unfolded(nodes, is_unfolded, tmp_path, monkeypatch):
    monkeypatch.setattr(unfolding, "SMALL_TABLE", 0)
    assert compared(written(tmp_path, replaced(LOCK, ("{a, b, c}", nodes)))) == (Status.HOLDS, is_unfolded)
