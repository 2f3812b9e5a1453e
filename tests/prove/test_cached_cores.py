"""After an edit, the solver gets only the obligations whose goal has changed, or a fact that their proof has used."""

from pathlib import Path

import pytest
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import spec

CHAIN = """spec Chain
type Number = ..
state a: Number = 0
state b: Number = 0
state c: Number = 0
action raise_a
    a := a + 1
action copy_a
    b := a
action raise_c
    c := c + 1
lemma Known
    c >= 0
    a >= 0
invariant Copied
    b >= 0
"""
OPTIONS = ProofOptions(explore=0.0, jobs=1)


def discharge(text: str, place: Path, options: ProofOptions = OPTIONS):
    """Return the results of the solver by their names."""
    plan, hints = build_full_plan(spec(text)), HintCache(place)
    results = Discharger(plan, options, hints).run(o for o in plan.obligations if not o.decided)
    hints.save()
    return {result.obligation.name: result for result in results}


@pytest.mark.slow
def test_a_proof_survives_the_edit_of_a_lemma_that_it_has_not_used(tmp_path):
    discharge(CHAIN, tmp_path)
    results = discharge(replaced(CHAIN, ("    c >= 0\n", "    c >= -2\n    c >= -1\n")), tmp_path)
    assert {name for name, result in results.items() if not result.has_known_core} == {
        "Known.1 by raise_c",
        "Known.2 by raise_c",
    }
    assert results["Copied by copy_a"].used == ("Known.3",)


@pytest.mark.parametrize(
    "edit",
    [("a >= 0", "a >= -1"), ("    a >= 0\n", ""), ("b := a", "b := a - 1"), ("b >= 0", "b >= 0 and b != 5")],
    ids=["weaker lemma", "no lemma", "step", "goal"],
)
@pytest.mark.slow
def test_a_core_proves_nothing_after_an_edit_of_its_formulas(edit, tmp_path):
    assert discharge(CHAIN, tmp_path)["Copied by copy_a"].status == "proved"
    assert discharge(replaced(CHAIN, edit), tmp_path)["Copied by copy_a"].status == "refuted"


@pytest.mark.slow
def test_a_core_does_not_survive_a_new_value_of_an_enum(tmp_path):
    text = """spec Colours
enum Colour = red, green
state shown: Colour = red
action show(colour in Colour)
    shown := colour
invariant Familiar
    shown == red or shown == green
"""
    assert discharge(text, tmp_path)["Familiar by show"].status == "proved"
    assert (
        discharge(replaced(text, ("red, green", "red, green, blue")), tmp_path)["Familiar by show"].status == "refuted"
    )


@pytest.mark.slow
def test_a_known_core_rests_on_its_lemma(tmp_path):
    hints = HintCache(tmp_path)
    assert prove(spec(CHAIN), OPTIONS, hints=hints).assurance is Assurance.PROVED
    verdict = prove(spec(replaced(CHAIN, ("a := a + 1", "a := a - 1"))), OPTIONS, hints=hints)
    assert next(o for o in verdict.obligations if o.name == "Copied by copy_a").status is Status.HOLDS
    assert all(result.status is not Status.HOLDS for result in verdict.properties)


@pytest.mark.slow
def test_an_audit_gets_the_text_of_each_proof(tmp_path):
    discharge(CHAIN, tmp_path)
    results = discharge(CHAIN, tmp_path, ProofOptions(jobs=1, audit=Audit(smt2=tmp_path / "out")))
    assert results and all(result.script for result in results.values())
