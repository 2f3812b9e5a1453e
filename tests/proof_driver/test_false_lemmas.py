"""A false lemma is reported as violated, and hides no proof of the other properties. It supports none either."""

import pytest
import quorate
from quorate import Status
from quorate.cli import run

from tests.edits import replaced
from tests.proof_driver.lease import CONFIG, LEASE, write_lease

pytestmark = pytest.mark.slow

TURNS = """
spec Turns
state asked: Bool = false
state granted: Bool = false
state inside: Bool = false
action ask
    asked := true
action grant
    require asked
    granted := true
action enter
    require granted
    inside := true
invariant HasAsked
    inside => asked
lemma NeverGranted
    not granted
"""
NEEDED = "lemma GrantFollowsRequest\n    granted => asked\n"


def statuses(verdict):
    return {result.name: result.status for result in verdict.properties}


@pytest.mark.parametrize(
    ("more", "status"),
    [
        (NEEDED, Status.HOLDS),
        (NEEDED + "proof HasAsked by enter from NeverGranted, GrantFollowsRequest\n", Status.HOLDS),
        (NEEDED + "lemma NeverAsked\n    not asked\n", Status.HOLDS),
        ("", Status.UNKNOWN),
    ],
)
def test_a_spec_is_proved_without_its_false_lemma(more, status):
    verdict = quorate.loads(TURNS + more).prove(jobs=1)
    assert verdict.assurance is quorate.Assurance.VIOLATED and verdict.violations
    assert statuses(verdict)["HasAsked"] is status and statuses(verdict)["NeverGranted"] is not Status.HOLDS


@pytest.mark.parametrize(
    ("lemmas", "status"), [(("Idle", "First", "Begun", "Single"), Status.HOLDS), (("free /\\ Idle",), Status.UNKNOWN)]
)
def test_a_module_is_proved_without_its_false_lemma(tmp_path, lemmas, status):
    verdict = quorate.load(write_lease(tmp_path)).with_lemmas(*lemmas).prove(jobs=1)
    (false,) = verdict.violations
    assert verdict.assurance is quorate.Assurance.VIOLATED and false.kind == "lemma" and false.trace.steps
    assert statuses(verdict)["Mutex"] is status


@pytest.mark.compiler
@pytest.mark.parametrize(("needed", "answer"), [("Single", "proved for every size"), ("Begun", "unknown")])
def test_the_first_answer_hides_no_proof(tmp_path, capfd, needed, answer):
    lemmas = (f"--lemma={name}" for name in ("Idle", "First", "Begun", needed))
    assert run(["prove", write_lease(tmp_path), *lemmas, "--jobs=1"]) == 1
    out = " ".join(capfd.readouterr().out.split())
    assert f"Mutex invariant {answer}" in out and "First lemma violated" in out


def test_a_false_lemma_proves_no_false_invariant(tmp_path):
    text = replaced(LEASE, ("Grant(n) == free /\\ ", "Grant(n) == "))
    module = quorate.load(write_lease(tmp_path, text)).with_lemmas("Idle", "Single")
    assert statuses(module.prove(jobs=1))["Mutex"] is not Status.HOLDS


@pytest.mark.compiler
@pytest.mark.parametrize("nodes", ["{a, b}", '{"a", "b"}'])
def test_the_search_proves_a_module_without_its_false_lemma(tmp_path, nodes):
    path = write_lease(tmp_path, config=replaced(CONFIG, ("{a, b}", nodes)))
    found = quorate.load(path).with_lemmas("Idle", "First", "Single").infer(jobs=1)
    assert found.proved and not found.lemmas and not found.repaired.size_limit
    assert [lemma.name for lemma in found.false_lemmas] == ["First"]
    assert found.verdict.assurance is quorate.Assurance.VIOLATED


@pytest.mark.compiler
def test_the_saved_proof_lacks_the_false_lemma(tmp_path, capfd):
    lemmas = ["--lemma=Idle", "--lemma=epoch < 2", "--lemma=Single"]
    assert run(["infer", write_lease(tmp_path), *lemmas, "--write", "--jobs=1"]) == 0
    assert "is violated after 4 steps" in capfd.readouterr().out
    text = (tmp_path / "LeaseProved.tla").read_text()
    assert "--lemma Idle --lemma Single\n" in text and "epoch" not in text
