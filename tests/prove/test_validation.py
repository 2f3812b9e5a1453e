"""The formulas of a proof are validated against the interpreter: planted faults cause an alarm, and only they do."""

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
from quorate.language.load import load
from quorate.prove import prove as prover
from quorate.prove.options import ProofOptions
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import default_work_units, validate_plan
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.report.text.trace import View
from quorate.verdict import Assurance

from tests.catalogue import PROTOCOLS, THOROUGH, loaded, seeds
from tests.effort import counted
from tests.fuzz.campaign import Campaign
from tests.fuzz.solvers import solving_here, without_cross_check
from tests.prove.planted_formulas import FORMULAS, REVERTED, TEXT
from tests.prove.proving import SPECS, spec, verdict

OPTIONS = ProofOptions(explore=0.0, jobs=1, cache=False)
WITH_TEXT = 600_000


@pytest.fixture(autouse=True)
def validation_alone() -> Iterator[None]:
    with solving_here(), patch.object(prover, "_cross_check_proof", lambda _, found, _constraints: found):
        yield


# --- planted faults ---------------------------------------------------------------------------------


@pytest.mark.parametrize("name", REVERTED)
def test_false_proof_is_refused_if_its_repair_is_reverted(name):
    fault = REVERTED[name]
    with fault.planted():
        with without_cross_check():
            assert verdict(fault.spec).assurance is Assurance.PROVED
        with pytest.raises(FalseProof, match="the formulas of the proof differ from the spec"):
            verdict(fault.spec)


@pytest.mark.costly(per_commit=8)
@pytest.mark.parametrize("seed", seeds(range(3), 1))
@pytest.mark.parametrize("name", FORMULAS)
@pytest.mark.slow
def test_planted_fault_is_an_alarm(name, seed):
    with FORMULAS[name].planted(), pytest.raises(FalseProof):
        validate_plan(build_full_plan(spec(FORMULAS[name].spec)), seed)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("name", TEXT)
def test_planted_fault_in_the_solvers_text_is_an_alarm(name):
    plan = build_full_plan(spec(TEXT[name].spec))
    validate_plan(plan, work=WITH_TEXT, text=True)
    with TEXT[name].planted(), pytest.raises(FalseProof, match="in the encoding"):
        validate_plan(plan, work=WITH_TEXT, text=True)


@pytest.mark.slow
def test_specs_of_planted_faults_cause_no_alarm_without_them():
    for text in dict.fromkeys(fault.spec for fault in (*REVERTED.values(), *FORMULAS.values())):
        assert validate_plan(build_full_plan(spec(text))).untested == (), text


def test_alarm_shows_the_state_and_the_step():
    fault = REVERTED["needs_exact_integers"]
    with fault.planted(), pytest.raises(FalseProof, match=r"`retire` is undefined.*heir = none.*a = 4711, b = 815"):
        verdict(fault.spec)


# --- every proof ------------------------------------------------------------------------------------

COUNTER = """spec Counter
state x: 0..5 = 0
action up
    require x < 5
    if x > 7
        x := 0
    else
        x := x + 1
invariant Natural
    x >= 0
"""


def test_full_report_lists_the_paths_without_a_test():
    found = verdict(COUNTER)
    assert found.assurance is Assurance.PROVED
    assert (found.validation.paths, found.validation.untested) == (2, ("up [x > 7]",))
    assert "not tested: up [x > 7]" in report(found, Style(), View(full=True))
    assert "not tested" not in report(found, Style())


def test_property_of_a_failed_proof_is_validated():
    assert verdict(COUNTER + "invariant Small\n    x < 4\n").validation.steps


def test_cached_proof_is_validated():
    fault, cache = REVERTED["skipped_argument"], HintCache(None)
    with fault.planted():
        with without_cross_check():
            prove(spec(fault.spec), OPTIONS, hints=cache)
        with pytest.raises(FalseProof):
            prove(spec(fault.spec), OPTIONS, hints=cache)


def test_abstract_spec_is_validated(tmp_path):
    fault = REVERTED["skipped_argument"]
    (tmp_path / "abstract.spec").write_text(fault.spec)
    mapping = "refinement R of abstract\n    heir = none\n    retired = false\n    waiting = {}\n"
    (tmp_path / "idle.spec").write_text("spec Idle\nsort Node\nstate x: Bool = false\n" + mapping)
    with fault.planted(), pytest.raises(FalseProof, match="`retire`"):
        prove(load(tmp_path / "idle.spec").spec, OPTIONS)


def test_proof_says_if_no_state_was_validated():
    found = verdict("spec S\nstate m: Map[0..99999, Bool] = any\ninvariant Any\n    m[0] or not m[0]\n")
    assert found.assurance is Assurance.PROVED and found.validation.untested == ("the initial states",)
    assert any("no state was small enough" in note for note in found.notes)


# --- no false alarms --------------------------------------------------------------------------------

CORRECT = {
    "subsets that occur nowhere": """
        sort Node
        constant Group: Set[Node]
        state asked: Set[Node] = {}
        state groups: Set[Set[Node]] = {}
        action ask(n in Node)
            require exists g in subsets(Group): n in g and g not in groups
            asked := asked union {n}
        invariant Members
            asked subset Group
    """,
    "witness far from all literals": """
        state x: 0..90 = 0
        state s: Set[0..700] = {}
        action grow
            require exists k in 0..700: k * 2 == x * 14
            s := s union {x * 7}
        invariant Any
            x * 7 in s
    """,
    "quorum in a constant": """
        sort Node
        quorum Majority of Node meets Majority
        record Plan(by: Majority)
        constant Chosen: Plan
        state up: Set[Node] = {}
        action wake(n in Chosen.by)
            up := up union {n}
        invariant Planned
            up subset Chosen.by
    """,
    "undefined range": """
        constant N: Int
        assume N > 0
        constant Most: 0..(6 / N)
        state x: Bool = false
        action flip
            x := Most > 0
        invariant Some
            x => Most > 0
    """,
    "refused step": """
        sort Node
        state x: 0..9 = 0
        state up: Bool = false
        action add(b in Bool)
            if b
                x := sum g in {Node}: size(g)
            else
                x := 0
        invariant Down
            not up
    """,
}


@pytest.mark.parametrize("text", CORRECT.values(), ids=CORRECT)
def test_correct_formulas_cause_no_alarm(text):
    plan = build_full_plan(spec("spec S" + text.replace("\n        ", "\n").rstrip() + "\n"))
    assert all(validate_plan(plan, seed).steps for seed in range(2))


PROOFS = [path for path in PROTOCOLS if "\nlemma " in path.read_text(encoding="utf-8")]
USUAL = ("paxos", "fast_paxos", "sharded_store", "ring_election", "multi_paxos_log")


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("path", [p for p in PROOFS if THOROUGH or p.stem in USUAL], ids=lambda path: path.stem)
def test_gallery_is_validated_at_length(path):
    plan = build_full_plan(loaded(path).spec)
    found = validate_plan(plan, seed=1, work=(4 if THOROUGH else 2) * default_work_units(plan) + WITH_TEXT, text=True)
    assert 2 * len(found.untested) < found.paths and found.refuted


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("kind", ["safety", "values", "formulas", "hints", "counting", "transit"])
def test_random_specs_are_validated(kind):
    campaign = Campaign(4, ["formulas_agree"])
    for number in seeds(range(60), 4):
        assert campaign.compare(number, kind) is None, number
    assert campaign.checked["formulas_agree"] > 2 * campaign.unsupported["formulas_agree"]


# --- work -------------------------------------------------------------------------------------------


def test_work_is_limited_however_costly_a_formula_is():
    slow = "invariant Slow\n    forall a, b in 0..999: forall c in 0..999: a + b + c >= x - x\n"
    plan = build_full_plan(spec("spec S\nstate x: 0..999 = 0\n" + slow))
    found, calls = counted(lambda: validate_plan(plan))
    assert found.abandoned and calls < 1_000_000


@pytest.mark.costly
@pytest.mark.slow
def test_result_depends_only_on_the_seed():
    program = (
        "import sys; from quorate.language.load import load; from quorate.prove.prove import build_full_plan;"
        "from quorate.prove.validation.validate import validate_plan;"
        "plan = build_full_plan(load(sys.argv[1]).spec);"
        "print(validate_plan(plan, 0)); print(validate_plan(plan, 1))"
    )

    def results(path: Path, hashes: str) -> list[str]:
        environment = {**os.environ, "PYTHONHASHSEED": hashes}
        return subprocess.check_output([sys.executable, "-c", program, path], env=environment, text=True).splitlines()

    first, second = (results(SPECS / "fast_paxos.spec", hashes) for hashes in "12")
    assert first == second and first[0] != first[1]
