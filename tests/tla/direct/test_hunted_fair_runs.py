"""A hunt in a module finds the fair runs that the exhaustive search finds, and no others."""

from collections import Counter

import pytest
from quorate.check.modules import ModuleInstance
from quorate.hunt.fair_walker import UNDEFINED
from quorate.hunt.rounds import Hunt
from quorate.native.library import Stop
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.tla.direct.results.replay import Replay
from quorate.tla.direct.walks import hunting
from quorate.tla.errors import TooLarge
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.tla.direct.random_modules import random_temporal_module
from tests.tla.direct.symmetric_modules import random_fair_module
from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_BRIEF = Hunt(1, 4, 3000)


def hunted(path, plan=_BRIEF, **options):
    return ModuleInstance(Request(path)).hunt(plan, Options(**{"threads": 1} | options))


def violated(verdict):
    return [each.name for each in verdict.violations]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("first", range(0, 120 if THOROUGH else 10, 10))
@pytest.mark.parametrize("random_module", [random_temporal_module, random_fair_module])
def test_it_agrees_with_the_check_of_random_modules(random_module, first, tmp_path):
    kinds = Counter()
    for seed in range(first, first + 10):
        path = written(tmp_path, random_module(seed))
        checked = ModuleInstance(Request(path)).check(Options(threads=1, stop_at_first=False)).verdict
        found = hunted(path, Hunt(seed, 12 if checked.violations else 2, 3000), stop_at_first=False)
        if "too many cases" in checked.reason:
            continue  # a hunt can still find a run in one of the smaller cases
        assert violated(found) == violated(checked), seed
        assert all(each.status is not Status.HOLDS for each in found.properties), seed
        kinds[bool(found.violations)] += 1
    assert first or len(kinds) == 2


_RELAY = r"""VARIABLES x, noise
vars == <<x, noise>>
Init == x = 0 /\ noise = <<>>
Pass == x' = (x + 1) % 7 /\ UNCHANGED noise
Slip == x = 5 /\ x' = 4 /\ UNCHANGED noise
Chatter == \E k \in 1..9 : noise' = SubSeq(<<"n" \o ToString(k)>> \o noise, 1, Len(noise) + 1) /\ UNCHANGED x
Spec == Init /\ [][Pass \/ Slip \/ Chatter]_vars /\ WF_vars(Pass)
Low == x < 9
Shallow == TLCGet("level") < 5
Live == FORMULA
-- SPECIFICATION Spec INVARIANT Low PROPERTY Live
"""


def relay(tmp_path, formula, settings=""):
    """Return the path of a module with endless states, in which `x` goes round, or stays between 4 and 5."""
    return written(tmp_path, _RELAY.replace("FORMULA", formula) + f"-- {settings}")


@pytest.mark.costly
@pytest.mark.parametrize(
    ("formula", "is_violated"),
    [
        ("<>(x = 6)", True),
        ("<>(x = 5)", False),
        ("x = 4 ~> x = 0", True),
        ("<>[](x # 6)", True),
        ("[]<>(x = 4)", False),
        (r"\A k \in 3..6 : x = 2 ~> x = k", True),
        ("[]<>(x = 5) => <>(x = 6)", True),
        ("SF_x(x = 5 /\\ x' = 6)", True),
        ("WF_x(x = 5 /\\ x' \\in 0..6)", False),
        (r"[](x = 1 => <>(x = 3 /\ <>(x = 6)))", True),
        (r"[](x = 1 => <>(x = 3 /\ <>(x = 5)))", False),
    ],
)
def test_each_form_is_hunted_in_endless_states(formula, is_violated, tmp_path):
    verdict = hunted(relay(tmp_path, formula))
    assert violated(verdict) == ["Live"] * is_violated
    assert is_violated or "found no fair run that violates Live, which proves nothing" in " ".join(verdict.notes)


@pytest.mark.costly
def test_a_seed_repeats_a_run_on_any_threads_and_with_an_emptied_heap(tmp_path, monkeypatch):
    path = relay(tmp_path, "x = 4 ~> x = 0")
    (first,) = hunted(path).violations
    monkeypatch.setattr(hunting, "HEAP_BYTES", 0)
    assert hunted(path, threads=3).violations[0].trace == first.trace
    assert [step.action for step in first.trace.steps] == [*["Pass"] * 5, "Slip"]


def test_a_run_beyond_a_limit_on_the_level_is_none(tmp_path):
    assert not hunted(relay(tmp_path, "<>(x = 6)", "CONSTRAINT Shallow")).violations


def test_a_hunt_that_goes_on_finds_both_kinds_of_violations(tmp_path):
    path = written(tmp_path, _RELAY.replace("FORMULA", "<>(x = 6)").replace("x < 9", "x < 5"))
    assert violated(hunted(path, stop_at_first=False)) == ["Low", "Live"]


def test_the_time_ends_the_rounds(tmp_path):
    verdict = hunted(relay(tmp_path, "<>(x = 5)"), Hunt(1, None, 1000), budget=Budget(1.5))
    assert (verdict.cut, verdict.assurance) == ("time", Assurance.INCONCLUSIVE)


@pytest.mark.parametrize(
    ("formula", "assurance", "message"),
    [
        ("<>(x = 2)", Assurance.SAMPLED, "not violated so far"),
        ("<>(6 \\div (2 - x) = 7)", Assurance.INCONCLUSIVE, UNDEFINED),
        ("WF_x(x' = (x + 1) % 3 /\\ 6 \\div (2 - x) > 0)", Assurance.INCONCLUSIVE, UNDEFINED),
        ("\\E k \\in {x} : <>(x = k + 1)", Assurance.INCONCLUSIVE, "not checked: this set depends on the state"),
    ],
)
def test_a_sample_passes_only_if_its_liveness_was_hunted(formula, assurance, message, tmp_path):
    text = "VARIABLE x\nSpec == x = 0 /\\ [][x' = (x + 1) % 3]_x /\\ WF_x(x' = (x + 1) % 3)\n"
    path = written(tmp_path, f"{text}Live == {formula}\n-- SPECIFICATION Spec PROPERTY Live")
    verdict = ModuleInstance(Request(path)).sample(1, Options(threads=1))
    assert (verdict.assurance, verdict.properties[0].message) == (assurance, message)


@pytest.mark.parametrize("fairness", ["", " /\\ WF_x(Next)"])
def test_a_sample_is_unknown_if_only_the_hunt_for_loops_meets_an_undefined_step(fairness, tmp_path, monkeypatch):
    monkeypatch.setattr(hunting.ModuleWalks, "stop_on", lambda *_: Stop.IGNORED)  # the hunt for safety misses it
    text = f"VARIABLE x\nNext == x' = x + 1 + 0 \\div (2 - x)\nSpec == x = 0 /\\ [][Next]_x{fairness}\n"
    path = written(tmp_path, f"{text}Live == <>(x = 0 \\/ x = 1) /\\ []<>(x < 9)\n-- SPECIFICATION Spec PROPERTY Live")
    verdict = ModuleInstance(Request(path)).sample(1, Options(threads=1))
    assert (verdict.assurance, verdict.properties[0].message) == (Assurance.INCONCLUSIVE, UNDEFINED)


def test_a_loop_that_cannot_be_replayed_leaves_the_other_violations(tmp_path, monkeypatch):
    def refuse(*_):
        raise TooLarge("this set is too large", None)

    monkeypatch.setattr(Replay, "confirm_liveness_violation", refuse)
    path = written(tmp_path, _RELAY.replace("FORMULA", "<>(x = 6)").replace("x < 9", "x < 5"))
    verdict = hunted(path, stop_at_first=False)
    assert (
        violated(verdict) == ["Low"] and "cannot be replayed: this set is too large" in verdict.properties[-1].message
    )
