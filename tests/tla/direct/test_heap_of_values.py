"""A search whose values outgrow the heap is repeated with larger units."""

from dataclasses import replace

import pytest
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.tla.direct.encoding.image import FIRST_STORED, Evaluator
from quorate.tla.direct.evaluator import acceleration, interface, widening
from quorate.tla.direct.evaluator.acceleration import CompileMode

from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_OPTIONS = Options(threads=1, symmetry=False)
_STATES = 2**13 - 1
_TREE = rf"""VARIABLES n, wide
Init == n = 1 /\ wide = [i \in 1..200 |-> 0]
Next == \E m \in {{2 * n, 2 * n + 1}} : m <= {_STATES} /\ n' = m /\ wide' = [wide EXCEPT ![1] = m, ![100] = -m]
Spec == Init /\ [][Next]_<<n, wide>> /\ WF_n(Next)
Paired == wide[1] + wide[100] = 0
NotLast == wide[100] # -{_STATES}
NotEarly == n # 5
Ends == <>(2 * wide[1] > {_STATES})
-- SPECIFICATION Spec CHECK_DEADLOCK FALSE """
"""Its values need over 6 MiB."""


@pytest.fixture
def units(monkeypatch):
    """Gives each heap 2^19 units, which are 4 MiB at first. Returns the macros for the units of all heaps."""
    private_library, macros = interface.private_library, []

    def with_few_units(source, defines, _, *more):
        macros.extend([each for each in defines if each.startswith("UNIT=")] or ["usual"])
        return private_library(source, (*defines, f"MAX_UNITS={FIRST_STORED + 2**19}"), "-O0", *more)

    monkeypatch.setattr(interface, "private_library", with_few_units)
    return macros


def is_repeated(verdict):
    return any("repeated with a larger heap" in note for note in verdict.notes)


@pytest.mark.costly
@pytest.mark.parametrize("mode", [CompileMode.NEVER, CompileMode.AT_ONCE])
def test_a_search_that_outgrows_the_heap_has_all_states_and_runs(mode, units, tmp_path, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", mode)
    monkeypatch.setattr(interface, "MIN_GROWTH_TO_COLLECT", 1 << 18)
    options, install, compiled_units = replace(_OPTIONS, stop_at_first=False), Evaluator.install, set()

    def note_and_install(evaluator, *code):
        install(evaluator, *code)
        compiled_units.update([evaluator.unit] * evaluator.has_generated_code)

    monkeypatch.setattr(Evaluator, "install", note_and_install)
    verdict = direct_verdict_of(written(tmp_path, _TREE + "INVARIANTS Paired NotLast NotEarly"), options)
    assert [(each.status.value, each.trace and len(each.trace.steps)) for each in verdict.properties] == [
        ("holds", None),
        ("violated", 12),
        ("violated", 2),
    ]
    assert verdict.census.states == _STATES and is_repeated(verdict) and units == ["usual", "UNIT=32"]
    assert compiled_units == ({2, 32} if mode is CompileMode.AT_ONCE else set())


@pytest.mark.costly
def test_liveness_gets_the_larger_heap(units, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, _TREE + "PROPERTY Ends"), _OPTIONS)
    assert result_of(verdict) == str(_STATES) and is_repeated(verdict)


def test_a_search_that_fits_keeps_the_usual_heap(units, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, _TREE + "INVARIANT NotEarly"), _OPTIONS)
    assert result_of(verdict) == "violated" and units == ["usual"]


def test_the_largest_heap_ends_a_search_and_has_room_for_its_runs(units, tmp_path):
    text = replaced(_TREE, ("1..200", "1..2000")) + "INVARIANTS Paired NotEarly"
    verdict = direct_verdict_of(written(tmp_path, text), replace(_OPTIONS, stop_at_first=False))
    assert [each.status.value for each in verdict.properties] == ["unknown", "violated"]
    assert verdict.cut == "memory" and units == ["usual", "UNIT=32"]


def test_without_a_compiler_the_first_result_stays(units, tmp_path, monkeypatch):
    def refuse_wider(unit):
        if unit > 2:
            raise Unavailable("there is no compiler")
        return ()

    monkeypatch.setattr(interface, "unit_macros", refuse_wider)
    verdict = direct_verdict_of(written(tmp_path, _TREE + "INVARIANT Paired"), _OPTIONS)
    assert verdict.cut == "memory" and verdict.census.states > 1000 and not is_repeated(verdict)


@pytest.mark.parametrize(("limit", "unit"), [(36, 2), (48, 4), (64, 4), (100, 8), (10_000, 32)])
def test_the_heap_grows_in_proportion_to_the_memory(limit, unit, monkeypatch):
    for module in ("quorate.support.budget", widening.__name__):
        monkeypatch.setattr(f"{module}.memory_used", lambda: 32 << 30)
    (plan := widening.HeapPlan()).note_outgrown_heap(Budget(memory=limit << 30))
    assert plan.wanted_unit == unit
