"""An unsupported construct costs only the properties that need it, and these are never proved."""

from __future__ import annotations

import pytest
from quorate.cli import run
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.source import SpecError
from quorate.verdict import Assurance, Status, Verdict

from tests.edits import replaced
from tests.prove.proving import verdict

VOTES = """\
spec Votes
sort Node
state asked: Set[Node] = {}
state yes: Set[Node] = {}
state done: Bool = false
action ask(n in Node)
    asked := asked union {n}
action vote(n in asked)
    yes := yes union {n}
invariant OnlyAsked
    yes subset asked
"""
FINISH = "action finish\n    require size(yes) % 2 == 1\n    done := true\n"
SIZE = "proofs for every size support `size` only in comparisons of sums, such as `free + size(used) == N`"


def proved(found: Verdict) -> set[str]:
    assert found.assurance is not Assurance.PROVED
    return {p.name for p in found.properties if p.status is Status.HOLDS}


def message(found: Verdict, name: str) -> str:
    return next(p.message for p in found.properties if p.name == name)


def test_a_property_is_refused_by_name_and_the_others_are_proved() -> None:
    found = verdict(VOTES + "invariant Few\n    size(yes) % 2 <= size(asked)\n")
    assert proved(found) == {"OnlyAsked"}
    assert message(found, "Few") == f"{SIZE} (line 13)"
    assert "not proved: an unsupported construct prevents the proof of Few" in report(found, Style())


def test_no_clause_of_a_refused_property_is_assumed() -> None:
    refused = "lemma Wrong\n    yes == {}\n    size(yes) % 2 == 0\n"
    found = verdict(VOTES + refused + "action finish(n in yes)\n    done := true\ninvariant Open\n    not done\n")
    assert proved(found) == {"OnlyAsked"}


def test_a_proof_from_a_refused_property_is_refused() -> None:
    lemmas = "lemma Few\n    size(yes) % 2 <= size(asked)\nlemma A\n    true\nlemma B\n    true\n"
    found = verdict(VOTES + lemmas + "proof A from Few\nproof B from A\n")
    assert proved(found) == {"OnlyAsked"}
    assert message(found, "B") == f"it depends on `Few`, and {SIZE} (line 13)"


def test_a_step_costs_the_properties_that_read_what_it_writes() -> None:
    properties = (
        "invariant Open\n    not done\nstep Stays\n    done == old(done)\nstep Grows\n    old(yes) subset yes\n"
    )
    found = verdict(VOTES + FINISH + properties + "invariant Needs\n    true\nproof Needs from Open\n")
    assert proved(found) == {"OnlyAsked", "Grows"}
    assert message(found, "Open") == f"it depends on the step `finish`, and {SIZE} (line 13)"


def test_a_step_property_must_hold_for_a_refused_step_that_changes_nothing_that_it_reads() -> None:
    counter = "spec C\nsort Node\nstate s: Set[Node] = any\nstate on: Bool = false\nstate done: Bool = false\n"
    steps = "action flip\n    on := not on\naction finish\n    require size(s) % 2 > 0\n    done := true\n"
    found = verdict(counter + steps + "step Flips\n    on != old(on)\ninvariant Any\n    true\n", timeout=0.2)
    assert [p.name for p in found.properties if p.status is Status.HOLDS] == ["Any"]


def test_the_range_of_a_variable_that_a_refused_step_writes_is_not_assumed() -> None:
    count = "state count: 0..1 = 0\naction tally\n    count := size(yes) * size(yes)\n"
    copy = "action finish\n    require count > 1\n    done := true\ninvariant Open\n    not done\n"
    assert proved(verdict(VOTES + count + copy, timeout=0.2)) == {"OnlyAsked"}


@pytest.mark.parametrize(
    "start",
    [
        "state many: Bool = (sum n in Node: 1) > 1\n",
        "state many: Bool = any\nconstant Some: Set[Node]\ninitially many == ((sum n in Some: 1) > 1)\n",
    ],
)
def test_an_initial_state_costs_the_properties_that_read_it(start: str) -> None:
    found = verdict(VOTES + start + "invariant Single\n    not many\n")
    assert proved(found) == {"OnlyAsked"} and "`sum`" in message(found, "Single")


def test_a_proof_without_an_assumption_is_not_complete() -> None:
    found = verdict(VOTES + "constant Some: Set[Node]\nassume (sum n in Some: 1) < 0\n")
    assert proved(found) == {"OnlyAsked"}


def test_it_is_an_error_if_no_property_is_left() -> None:
    with pytest.raises(SpecError) as error:
        verdict(replaced(VOTES, ("yes subset asked", "not done")) + FINISH)
    assert [(d.code, d.message) for d in error.value.diagnostics] == [("Q0902", SIZE)]


def test_initial_conditions_are_hypotheses() -> None:
    start = replaced(VOTES, ("= {}", "= any"))
    assert verdict(start).assurance is Assurance.VIOLATED
    assert verdict(start + "initially yes subset asked\n").assurance is Assurance.PROVED
    assert "vacuous" in verdict(start + "initially yes subset asked and done\n").reason


def test_no_search_for_lemmas_is_recommended(tmp_path, capsys) -> None:
    path = tmp_path / "votes.spec"
    path.write_text(VOTES + "invariant Few\n    size(yes) % 2 <= 1\ninvariant Weak\n    done => yes == {}\n")
    assert run(["prove", str(path), "--no-hunt"]) == 4
    assert capsys.readouterr().err.endswith("quorate explain Q0902\n")
