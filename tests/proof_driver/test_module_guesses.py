"""`infer --guesses` for a module drops the wrong guesses, keeps the useful ones, and trusts none."""

import json
from pathlib import Path

import jsonschema
import pytest
import quorate
from quorate.cli import run
from quorate.proof_driver import module_guesses
from quorate.verdict.repair import ProofRepair

from tests.edits import replaced
from tests.proof_driver.lease import CONFIG, LEASE, write_lease

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

SCHEMA = Path(__file__).parents[2] / "docs" / "verdict.schema.json"
ANSWER = r"""These may help:
```tla
AtMostOne(S) == \A m, n \in S : m = n
Busy == holder # {} \/ grants # {}
Facts ==
    /\ free => ~Busy
    /\ holder # {} => epoch = 1
    /\ epoch >=
    /\ holder # {} => epoch >= 1
Exclusive ==
    /\ AtMostOne(grants)  \* one grant
    /\ \/ grants = {}
       \/ holder = {}
Inv == Facts /\ Exclusive /\ Mutex
```
"""
SAVED = r"""EXTENDS Lease

AtMostOne(S) == \A m, n \in S : m = n

Busy == holder # {} \/ grants # {}

Facts ==
    /\ free => ~Busy

Exclusive ==
    /\ AtMostOne(grants)  \* one grant
    /\ \/ grants = {}
       \/ holder = {}

====
"""


@pytest.fixture
def infer(tmp_path, capfd, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def command(guesses, *options, name="guesses.md"):
        Path(name).write_bytes(guesses.encode())
        code = run(["infer", write_lease(tmp_path), f"--guesses={name}", "--jobs=1", *options])
        return code, capfd.readouterr().out

    return command


@pytest.fixture
def without_search(monkeypatch):
    """Let the search for lemmas find nothing, as on a large module."""

    def find_nothing(translation, options, *_):
        return ProofRepair(translation.prove(options), "")

    monkeypatch.setattr(module_guesses, "infer_with_algorithm", find_nothing)


@pytest.mark.costly
def test_the_used_guesses_are_saved_as_they_are_written(infer):
    code, out = infer("\ufeff" + ANSWER.replace("\n", "\r\n"), "--write", "--json")
    jsonschema.validate(document := json.loads(out), json.loads(SCHEMA.read_text()))
    (repair,) = document["repairs"]
    (false,) = repair["false_guesses"]
    assert (false["place"]["file"], false["place"]["line"], len(false["trace"]["steps"])) == ("guesses.md", 7, 5)
    unused = {each["place"]["line"]: each["reason"] for each in repair["unused_guesses"]}
    assert unused.keys() == {8, 9} and "not valid TLA+" in unused[8] and "not preserved by Enter" in unused[9]
    assert code == 0 and Path("LeaseProved.tla").read_text().endswith(SAVED)
    assert run(["prove", "LeaseProved.tla", "--jobs=1"]) == 0


def test_the_guesses_can_be_a_module_that_names_definitions(infer):
    code, out = infer("---- MODULE Ideas ----\nEXTENDS Lease\nInv == Idle /\\ First /\\ Single\n====", name="Ideas.tla")
    assert code == 4 and "The guess First is violated after 5 steps" in out
    assert "Inv ==\n    /\\ Idle\n    /\\ Single\n" in out and "repair found" in out


@pytest.mark.costly
def test_the_search_goes_on_from_the_guesses(tmp_path):
    found = quorate.load(write_lease(tmp_path)).infer(jobs=1, guesses="One == \\A p, q \\in grants : p = q")
    assert found.proved and found.verdict.assurance is quorate.Assurance.INCONCLUSIVE
    assert [lemma.name for lemma in found.lemmas] == ["One", "Lemmas"] and not found.guesses.unused
    assert found.lemmas[0].text == "One == \\A p, q \\in grants : p = q"


@pytest.mark.costly
@pytest.mark.usefixtures("without_search")
def test_without_a_proof_the_brief_report_has_all_for_the_next_round(infer):
    code, out = infer("/\\ epoch >= 0\n/\\ epoch < 1\n/\\ grnts = {}\n", "--json", "--brief")
    repair = json.loads(out)["results"][0]["repair"]
    assert code == 4 and repair["lemmas"] == ["Lemmas ==\n    /\\ epoch >= 0"] and "Mutex" not in repair["proved"]
    assert [(each["at"], len(each["steps"])) for each in repair["false_guesses"]] == [("guesses.md:2", 1)]
    assert [each["at"] for each in repair["unused_guesses"]] == ["guesses.md:3"]
    assert repair["open_counterexamples"][0]["obligation"] == "Mutex is not preserved by Enter"


@pytest.mark.parametrize("guesses", ["Idle\nSingle", "FALSE", "Mutex == TRUE\nNext == FALSE\nASSUME FALSE"])
def test_no_guess_proves_a_false_invariant(tmp_path, guesses):
    path = write_lease(tmp_path, replaced(LEASE, ("Grant(n) == free /\\ ", "Grant(n) == ")))
    found = quorate.load(path).infer(jobs=1, guesses=guesses)
    assert not found.proved and [each.name for each in found.verdict.violations] == ["Mutex"]


@pytest.mark.costly
def test_a_guess_that_holds_only_in_the_configuration_proves_nothing(tmp_path):
    text = replaced(LEASE, ("Small ==", "Low == epoch < 40\nSmall =="))
    path = write_lease(tmp_path, text, replaced(CONFIG, ("Mutex", "Low")))
    assert not quorate.load(path).infer(jobs=1, guesses="epoch <= 4", hunt=False, total=20).proved


def test_a_guess_without_a_translation_spoils_no_other(tmp_path):
    guesses = "Idle\nRandomElement({1, 2}) > 0\nepoch ^ epoch > 0 \\/ epoch = 0\n6 \\div (1 - epoch) # 77\nSingle"
    found = quorate.load(write_lease(tmp_path)).infer(jobs=1, guesses=guesses)
    assert found.proved and [each.text for each in found.lemmas] == ["Lemmas ==\n    /\\ Idle\n    /\\ Single"]
    assert [each.place.line for each in found.guesses.unused] == [2, 3, 4]


def test_a_false_lemma_beside_the_guesses_is_still_violated(tmp_path):
    found = quorate.load(write_lease(tmp_path)).with_lemmas("First").infer(jobs=1, guesses="\ufeffIdle\r\nSingle\r\n")
    assert found.proved and [each.name for each in found.false_lemmas] == ["First"] and not found.guesses.unused


@pytest.mark.costly
def test_a_proved_module_gets_no_guess(tmp_path):
    module = quorate.load(write_lease(tmp_path)).with_lemmas("Idle", "Single")
    found = module.infer(jobs=1, guesses="epoch >= 0")
    assert found.verdict.assurance is quorate.Assurance.PROVED and found.repaired is None and not found.lemmas
