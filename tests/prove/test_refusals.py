"""An unsupported construct costs only the properties that need it, and these are never proved."""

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
FINISH = "action finish\n    require (sum g in {yes}: size(g)) % 2 == 1\n    done := true\n"
SIZE = "proofs for every size cannot count values that contain sets, maps or sequences"


def proved(found: Verdict) -> set[str]:
    assert found.assurance is not Assurance.PROVED
    return {p.name for p in found.properties if p.status is Status.HOLDS}


def message(found: Verdict, name: str) -> str:
    return next(p.message for p in found.properties if p.name == name)


def test_a_property_is_refused_by_name_and_the_others_are_proved() -> None:
    found = verdict(VOTES + "invariant Few\n    (sum g in {yes}: size(g)) % 2 <= size(asked)\n")
    assert proved(found) == {"OnlyAsked"}
    assert message(found, "Few") == f"{SIZE} (line 13)"
    assert "not proved: an unsupported construct prevents the proof of Few" in report(found, Style())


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
    path.write_text(
        VOTES + "invariant Few\n    (sum g in {yes}: size(g)) % 2 <= 1\ninvariant Weak\n    done => yes == {}\n"
    )
    assert run(["prove", str(path), "--no-hunt"]) == 4
    assert capsys.readouterr().err.endswith("quorate explain Q0902\n")


@pytest.mark.parametrize(
    "step",
    [
        "procedure close(k in 0..1)\n    let b = size({yes, asked}) > k\n    done := b\naction finish\n    close(1)\n",
        "action finish\n    done := exists n in yes: size({{n}, yes}) > 1\n    done := not done\n",
        "action finish\n    done := size({yes, asked}) > 1\n    if done\n        done := exists n in yes: done\n",
    ],
)
def test_a_refused_step_with_generated_names_is_refused_once(step) -> None:
    assert proved(verdict(VOTES + step)) == {"OnlyAsked"}


def test_a_refusal_is_reported_before_the_search_for_a_witness(
    monkeypatch: pytest.MonkeyPatch, tmp_path, capsys
) -> None:
    def interrupt(*_: object) -> bool:
        raise KeyboardInterrupt

    monkeypatch.setattr("quorate.cli.output.progress.FIRST_PLAIN_SECONDS", 0.0)
    monkeypatch.setattr("quorate.prove.witness.start.InitialStateSearch.has_witness", interrupt)
    (path := tmp_path / "votes.spec").write_text(f"{VOTES}{FINISH}invariant Late\n    done => yes != {{}}\n")
    assert run(["prove", str(path), "--no-cache"]) != 0
    assert SIZE in " ".join(capsys.readouterr().err.split())
