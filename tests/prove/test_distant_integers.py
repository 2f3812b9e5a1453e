"""Reports are true of integers that the usual finite scopes lack: negative ones, and those computed from constants."""

import pytest
from quorate.infer.repair import repair
from quorate.infer.results import RepairOptions
from quorate.prove.options import ProofOptions
from quorate.verdict import Assurance

from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

VALVE = """
spec Valve
sort Tank
constant n: Int
state stuck: Bool = false
state burst: Bool = false
{}
action pump
    require {}
    burst := stuck
    stuck := burst
invariant Whole
    not burst
instance one
    Tank = 1
    n = 20
"""
FORMS = {
    "negative": ("", "n < 0"),
    "product": ("assume n >= 20\nstate level: 0..5*n = 5 * n\ninvariant Full\n    level == 5 * n", "true"),
    "entry": ("assume n == 20\nstate level: Map[Tank, 0..99] = any", "forall k in Tank: level[k] == 2 * n + 7"),
    "member": ("assume n >= 20\nstate marks: Set[0..3*n] = {2 * n}", "exists m in marks: m > n + n / 2"),
    "large": ("", "n == 60 * 60"),
}


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


@pytest.mark.parametrize("form", FORMS)
def test_a_missing_lemma_gets_a_counterexample_and_no_false_remark(form):
    found = verdict(VALVE.format(*FORMS[form]))
    assert found.assurance is Assurance.INCONCLUSIVE
    assert found.reason == "1 obligation has a counterexample to induction"
    assert not any("not enabled" in note or "needs" in note for note in found.notes)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("form", FORMS)
def test_the_missing_lemma_is_found(form):
    assert repair(spec(VALVE.format(*FORMS[form])), RepairOptions(ProofOptions(jobs=1, cache=False))).proved


@pytest.mark.parametrize(
    ("guard", "is_idle"),
    [
        ("n == 7 * 9", False),
        ("size(Tank) > 500", False),
        ("stuck", True),
        ("2 * n == 63", True),
        ("size({k in Tank | not burst}) > size(Tank)", True),
    ],
)
def test_an_action_is_called_disabled_only_if_no_size_or_number_enables_it(guard, is_idle):
    found = verdict(VALVE.format("lemma Free\n    not stuck", guard))
    assert found.assurance is Assurance.PROVED
    assert any("pump is not enabled" in note for note in found.notes) == is_idle
