"""If a proof fails with a set of strings or numbers as a sort, it is repeated with that set as configured."""

from dataclasses import replace

import pytest
import quorate as api
from quorate.check.module_proofs import ModuleProof
from quorate.cli import run
from quorate.cli.output import progress
from quorate.prove.solver.discharge import ProofOptions
from quorate.support.budget import Budget, Stopped
from quorate.tla.request import Request
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.tla.importing import written

FOLD = r"""EXTENDS Integers, FiniteSetsExt
CONSTANT W
VARIABLES v, best
Init == v = [w \in W |-> 0] /\ best = 0
Next == \/ \E w \in W : v' = [v EXCEPT ![w] = 1] /\ UNCHANGED best
        \/ best' = FoldSet(LAMBDA w, a : IF v[w] > 0 THEN v[w] ELSE a, 0, W) /\ UNCHANGED v
Inv == best >= 0
-- CONSTANT W = {1, 2, 3} INVARIANT Inv"""
TURNS = r"""CONSTANT W
VARIABLE turn
Init == turn \in W
Next == turn' = CHOOSE q \in W : q # turn
Inv == turn \in W
-- CONSTANT W = {"a", "b"} INVARIANT Inv"""
COUNT = r"""CONSTANT W
VARIABLE s
Init == s = {}
Next == \E w \in W : s' = s \cup {w}
Inv == Cardinality(s) <= 2
-- CONSTANT W = {"a", "b"} INVARIANT Inv"""
BOUNDED = replaced(
    COUNT, ("CONSTANT W\n", "CONSTANTS W, Max\n"), ("<= 2", "< 2 + Max"), ("INVARIANT", "Max = 1 INVARIANT")
)
LAGGING = r"""CONSTANT W
VARIABLES s, x, y
Init == s = {} /\ x = 0 /\ y = 0
Next == \E w \in W : s' = s \cup {w} /\ x' = y /\ y' = x
Inv == Cardinality(s) <= 2 /\ x = 0
-- CONSTANT W = {"a", "b"} INVARIANT Inv"""
ASSUMED = "assumes W_is_as_configured"
OPTIONS = ProofOptions(jobs=1, explore=0.0)


@pytest.mark.slow
@pytest.mark.parametrize("text", [FOLD, TURNS, COUNT], ids=["refused", "undefined", "violated"])
@pytest.mark.parametrize("command", ["prove", "infer"])
def test_a_command_shows_only_the_proof_for_the_configured_set(command, text, tmp_path, capsys, monkeypatch):
    monkeypatch.setattr(progress, "FIRST_PLAIN_SECONDS", 0.0)
    assert run([command, written(tmp_path, text), "--jobs", "1", "--no-cache"]) == 0
    shown = "".join(capsys.readouterr())
    assert ASSUMED in shown
    assert not any(words in shown for words in ("Q0902", "undefined", "not preserved", "violate", "unknown"))


@pytest.mark.slow
def test_the_api_falls_back_too(tmp_path):
    verdict = api.load(written(tmp_path, COUNT)).prove(jobs=1)
    assert verdict.assurance is Assurance.PROVED and ASSUMED in verdict.size_limit


@pytest.mark.slow
def test_safety_is_proved_as_configured_beside_open_liveness(tmp_path):
    text = replaced(COUNT, ("Inv ==", "Live == <>(s = W)\nInv =="), ("INVARIANT", "PROPERTY Live INVARIANT"))
    assert ModuleProof(Request(written(tmp_path, text))).prove(OPTIONS).reason == "no proof of Live"


@pytest.mark.every_commit
@pytest.mark.parametrize(("claim", "is_proved"), [("<= 1", False), (">= 0", True)])
def test_the_wider_verdict_stays_unless_the_configured_set_proves_more(claim, is_proved, tmp_path):
    verdict = ModuleProof(Request(written(tmp_path, replaced(COUNT, ("<= 2", claim))))).prove(OPTIONS)
    assert (verdict.assurance is Assurance.PROVED) is is_proved
    assert ASSUMED not in verdict.size_limit


def test_the_wider_proof_leaves_time_for_the_configured_set(tmp_path):
    def attempt(proof, options):
        if proof.has_identifier_sorts:
            assert options.total.seconds <= 500
            raise Stopped("time")
        return proof.prove_once(options)

    proof = ModuleProof(Request(written(tmp_path, COUNT)))
    assert proof.prove_widest(replace(OPTIONS, total=Budget(1000)), attempt).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("text", [BOUNDED, LAGGING], ids=["assumption", "lemma"])
def test_a_repair_for_the_configured_set_is_saved_and_proved(text, tmp_path, capsys):
    assert run(["infer", written(tmp_path, text), "--jobs", "1", "--write"]) == 0
    capsys.readouterr()
    assert run(["prove", str(tmp_path / "MainProved.tla"), "--jobs", "1"]) == 0
    assert "W_is_as_configured" in capsys.readouterr().out
