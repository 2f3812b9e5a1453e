"""A set of strings or numbers is taken as configured if a proof for every size fails, and no run refutes it."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run
from quorate.cli.output import progress
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.report.formats.cache import is_final
from quorate.support.budget import Budget, Stopped
from quorate.tla.request import Request
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.entry_points import WAYS, run_through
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
BOUNDED = replaced(FOLD, ("CONSTANT W\n", "CONSTANTS W, Max\n"), (">= 0", "> -Max"), ("INVARIANT", "Max = 1 INVARIANT"))
PAIRS = r"""EXTENDS Naturals
CONSTANTS W, V
VARIABLES s, t
Init == s = {} /\ t = {}
Next == \E w \in W, v \in V : s' = s \cup {w} /\ t' = t \cup {v}
Inv == (\A a, b \in s : a = b) \/ (\A a, b \in t : a = b)
-- CONSTANTS W = {"a"} V = {7} INVARIANT Inv"""
LAGGING = r"""CONSTANT W
VARIABLES s, x, y
Init == s = {} /\ x = 0 /\ y = 0
Next == \E w \in W : s' = s \cup {w} /\ x' = y /\ y' = x
Inv == Cardinality(s) <= 2 /\ x = 0
-- CONSTANT W = {"a", "b"} INVARIANT Inv"""
SWAPPING = replaced(
    FOLD,
    ("v, best\nInit ==", "v, best, x, y\nInit == x = 0 /\\ y = 0 /\\"),
    ("UNCHANGED best", "UNCHANGED <<best, x, y>>"),
    ("UNCHANGED v", "UNCHANGED v /\\ x' = y /\\ y' = x"),
    (">= 0", ">= 0 /\\ x = 0"),
)
ASSUMED = "assumes W_is_as_configured"
PROVE = ModuleTranslation.prove
OPTIONS = ProofOptions(jobs=1, explore=0.0)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("text", [FOLD, TURNS], ids=["refused", "undefined"])
@pytest.mark.parametrize("command", ["prove", "infer"])
def test_a_command_shows_only_the_proof_for_the_configured_set(command, text, tmp_path, capsys, monkeypatch):
    monkeypatch.setattr(progress, "FIRST_PLAIN_SECONDS", 0.0)
    assert run([command, written(tmp_path, text), "--jobs", "1", "--no-cache"]) == 0
    shown = "".join(capsys.readouterr())
    assert ASSUMED in shown
    assert not any(words in shown for words in ("Q0902", "undefined", "not preserved", "violate", "unknown"))


@pytest.mark.costly
@pytest.mark.slow
def test_the_api_falls_back_too(tmp_path):
    verdict = api.load(written(tmp_path, FOLD)).prove(jobs=1)
    assert verdict.assurance is Assurance.PROVED and ASSUMED in verdict.size_limit


@pytest.mark.slow
def test_safety_is_proved_as_configured_beside_open_liveness(tmp_path):
    text = replaced(FOLD, ("Inv ==", "Live == <>(best = 1)\nInv =="), ("INVARIANT", "PROPERTY Live INVARIANT"))
    assert (
        prove_with_algorithm(ModuleTranslation(Request(written(tmp_path, text))), OPTIONS).reason == "no proof of Live"
    )


@pytest.mark.slow
@pytest.mark.parametrize(("claim", "is_proved"), [("<= 1", False), (">= 0", True)])
def test_the_wider_verdict_stays_unless_the_configured_set_proves_more(claim, is_proved, tmp_path):
    verdict = prove_with_algorithm(
        ModuleTranslation(Request(written(tmp_path, replaced(COUNT, ("<= 2", claim))))), OPTIONS
    )
    assert (verdict.assurance is Assurance.PROVED) is is_proved
    assert ASSUMED not in verdict.size_limit


@pytest.mark.slow
@pytest.mark.parametrize(("claim", "assurance"), [(">= 0", Assurance.PROVED), ("<= 2", Assurance.VIOLATED)])
def test_the_wider_proof_leaves_time_for_the_configured_set_and_a_hunt(claim, assurance, tmp_path, monkeypatch):
    def attempt(proof, options, *_, **__):
        if proof.has_identifier_sorts:
            assert options.total.seconds <= 500
            raise Stopped("time")
        return PROVE(proof, options)

    monkeypatch.setattr(ModuleTranslation, "prove", attempt)
    proof = ModuleTranslation(Request(written(tmp_path, replaced(COUNT, ("<= 2", claim)))))
    verdict = prove_with_algorithm(proof, replace(OPTIONS, total=Budget(1000)))
    assert verdict.assurance is assurance and is_final(verdict) == (assurance is Assurance.VIOLATED)


def test_a_run_counts_even_if_the_wider_proof_is_then_cut(tmp_path, monkeypatch):
    def attempt(proof, *arguments, **keywords):
        return replace(PROVE(proof, *arguments, **keywords), cut="time" if proof.has_identifier_sorts else "")

    monkeypatch.setattr(ModuleTranslation, "prove", attempt)
    assert prove_with_algorithm(ModuleTranslation(Request(written(tmp_path, COUNT))), OPTIONS).violations


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize("command", ["prove", "infer"])
@pytest.mark.parametrize(
    "text",
    [COUNT, replaced(COUNT, ('"a", "b"', "1, 2")), replaced(COUNT, ('"a", "b"', "a, b")), PAIRS, LAGGING],
    ids=["strings", "numbers", "model values", "two sets", "needs a lemma"],
)
def test_a_run_with_more_elements_fails_until_its_assumption_is_pasted(text, command, tmp_path, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "300")
    path = Path(written(tmp_path, text))
    assert run([command, str(path), "--jobs", "1", "--no-cache"]) == 1
    assumption = re.search(r"ASSUME .*?= \d", " ".join(capsys.readouterr().out.split()))[0]
    path.write_text(replaced(path.read_text(), ("====", f"{assumption}\n====")))
    assert run(["infer", str(path), "--jobs", "1", "--write"] if text == LAGGING else [command, str(path)]) == 0


@pytest.mark.slow
@pytest.mark.parametrize("is_saved", [False, True])
@pytest.mark.parametrize("way", WAYS)
def test_a_run_with_more_elements_fails_each_way(way, is_saved, tmp_path):
    written(tmp_path, COUNT)
    (tmp_path / "quorate.toml").write_text('assurance = "proved"\n[[module]]\npath = "Main.tla"\n')
    if is_saved:
        text = "---- MODULE MainProved ----\n\\* quorate: prove --config Main.cfg\nEXTENDS Main\n====\n"
        (tmp_path / "MainProved.tla").write_text(text)
    ran = run_through(way, tmp_path, "prove", "MainProved.tla" if is_saved else "Main.tla")
    assert ran.code == 1 and "ASSUME Cardinality(W) = 2" in " ".join(ran.out.split())


@pytest.mark.slow
def test_the_api_reports_a_run_with_more_elements(tmp_path):
    module = api.load(written(tmp_path, COUNT))
    assert module.prove(jobs=1).violations and module.infer(jobs=1).verdict.violations


@pytest.mark.slow
def test_a_lemma_may_be_true_only_for_the_configured_set(tmp_path, capsys):
    path = written(tmp_path, replaced(COUNT, ("<= 2", ">= 0")))
    assert run(["prove", path, "--lemma", "Cardinality(s) <= 2"]) == 0 and ASSUMED in capsys.readouterr().out


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("text", [BOUNDED, SWAPPING], ids=["assumption", "lemma"])
def test_a_repair_for_the_configured_set_is_saved_and_proved(text, tmp_path, capsys):
    assert run(["infer", written(tmp_path, text), "--jobs", "1", "--write"]) == 0
    capsys.readouterr()
    assert run(["prove", str(tmp_path / "MainProved.tla"), "--jobs", "1"]) == 0
    assert "W_is_as_configured" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("command", ["prove", "infer"])
@pytest.mark.parametrize("lemma", [[], ["--lemma", "Cardinality(W) <= 2"]])
def test_an_assertion_that_fails_with_more_elements_is_a_violation(command, lemma, tmp_path, capsys):
    check = r"""W : Assert(w \in s \/ \A a, b \in s : a = b, "full") /\ s'"""
    text = replaced(COUNT, ("W : s'", check), ("Cardinality(s) <= 2", r"s \subseteq W"))
    assert run([command, written(tmp_path, text), "--jobs", "1", "--no-cache", *lemma]) == 1
    assert "ASSUME Cardinality(W) = 2" in " ".join(capsys.readouterr().out.split())
