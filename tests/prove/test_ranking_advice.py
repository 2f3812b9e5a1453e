"""Rankings are checked on instances if their proof fails, and `infer` looks for better ones."""

from __future__ import annotations

import re

import pytest
from quorate.prove.liveness.advice import find_ranking_flaw, suggest_ranking
from quorate.prove.solver.budget import Budget
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import SPECS, spec, verdict, without_lemma

PATIENT = 600.0
TICKET_LOCK = (SPECS / "ticket_lock_liveness.spec").read_text(encoding="ascii")
FIRST_SET = "{t in Number | now_serving <= t < ticket[p]}"


def ranked(text: str, line: str) -> str:
    """Return the spec with another line `decreases`."""
    return re.sub(r"decreases .*(\n +\{.*)*", line, text)


def advice(text: str) -> tuple[str, str]:
    of = spec(text)
    return find_ranking_flaw(of, of.liveness[0], PATIENT), suggest_ranking(of, of.liveness[0], PATIENT)


def test_a_ranking_that_only_needs_a_lemma_gets_no_advice() -> None:
    assert advice(without_lemma(TICKET_LOCK, "EachNumberIsHeld")) == ("", "")


def test_a_set_that_grows_in_a_reachable_state_is_named() -> None:
    fault, _ = advice(replaced(TICKET_LOCK, (" and ticket[q] == now_serving", "")))
    assert "instance three, `draw` makes `{q in Process | phase[q] == waiting}` larger" in fault


def test_an_incomplete_ranking_is_continued() -> None:
    fault, line = advice(ranked(TICKET_LOCK, f"decreases {FIRST_SET}"))
    assert "no fair step always makes the ranking smaller" in fault
    assert line.startswith(f"decreases {FIRST_SET}, {{") and advice(ranked(TICKET_LOCK, line)) == ("", "")


def test_no_ranking_is_suggested_for_a_false_property() -> None:
    assert advice(replaced(TICKET_LOCK, ("fair leave\n", "")))[1] == ""


@pytest.mark.slow
@pytest.mark.parametrize("name", ["ticket_lock", "two_phase_commit"])
def test_a_suggested_ranking_completes_the_proof(name: str) -> None:
    text = (SPECS / f"{name}_liveness.spec").read_text(encoding="ascii")
    found = verdict(re.sub(r"proof \w+\n +\n", "", ranked(text, "")), budget=Budget(suggest=PATIENT))
    assert found.assurance is Assurance.INCONCLUSIVE
    (line,) = re.findall("`(decreases .*)`", "\n".join(found.notes))
    assert verdict(ranked(text, line)).assurance is Assurance.PROVED
