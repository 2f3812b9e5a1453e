"""Hints in proofs: each changes what the solver gets, and none lets it prove something false."""

from pathlib import Path

import pytest
from quorate.prove.planning.obligations import Obligation, plan_obligations
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import failed, spec, verdict

CHAIN = """spec Chain
order Term from zero
state done: Set[Term] = {zero}
state flag: Bool = false

action finish(t in Term)
    require t != zero and t.prev in done
    done := done union {t}

action flip
    flag := not flag

define below(t in Term) = forall u in Term: u <= t => u in done

lemma Step
    forall t in Term: t in done and t != zero => t.prev in done
"""
ALL_BELOW = "lemma AllBelow\n    forall t in Term: t in done => below(t)\n"


def obligation(text: str, name: str) -> Obligation:
    return next(o for o in plan_obligations(spec(text)).obligations if o.name == name)


def sources(o: Obligation) -> set[str]:
    return {fact.source for fact in o.hypotheses}


def test_a_proof_with_all_hints() -> None:
    found = verdict(
        CHAIN
        + """
folded below
after finish(t)
    assert WasBelow: old(below(t.prev))
proof WasBelow from AllBelow(t.prev)
proof Step by every step from Step
explicit lemma AllBelow
    forall t in Term: t in done => below(t)
proof AllBelow from Step(t) unfolding below
    induction on t
invariant Closed
    forall t, u in Term: t in done and u < t => u in done
proof Closed from AllBelow(t) unfolding below
step OnlyNext
    forall t in Term: t in done and t != zero => old(t.prev in done)
proof OnlyNext by finish(v) from Step(t)
"""
    )
    assert found.assurance is Assurance.PROVED
    used = {o.name: o.used for o in found.obligations}
    assert {"Step(t)", "induction"} <= set(used["AllBelow from Step"])
    assert "AllBelow(t.prev)" in used["WasBelow by finish"]


# --- folded definitions -----------------------------------------------------------------------------

CLOSED = "lemma Closed\n    forall t, u in Term: t in done and u < t => u in done\n"


def test_a_folded_body_is_unknown_and_gives_no_counterexample() -> None:
    text = CHAIN + CLOSED + ALL_BELOW + "folded below\nproof AllBelow from Closed"
    assert obligation(text, "AllBelow from Closed").folded == ("below",)
    (result,) = (o for o in verdict(text, timeout=0.3).obligations if o.status is not Status.HOLDS)
    assert (result.name, result.status, result.failure) == ("AllBelow from Closed", Status.UNKNOWN, None)
    assert failed(verdict(text + " unfolding below\n")) == []


def test_a_step_that_changes_a_folded_definition_does_not_preserve_it() -> None:
    text = CHAIN + "define small = done == {zero}\nfolded small\nlemma Small\n    small or flag != flag\n"
    text += "proof Small by every step from Small\n"
    assert [obligation(text, f"Small by {step}").folded for step in ("finish", "flip")] == [(), ("small",)]
    assert failed(verdict(text)) == ["Small by finish"]


def test_a_counterexample_uses_the_body_of_a_folded_definition() -> None:
    text = CHAIN + "folded below\nlemma Wrong\n    forall t in Term: below(t)\nproof Wrong from Step\n"
    (result,) = (o for o in verdict(text).obligations if o.status is not Status.HOLDS)
    assert result.status is Status.VIOLATED


# --- instances and induction ------------------------------------------------------------------------


def test_only_the_instances_are_given() -> None:
    text = CHAIN + "lemma Two\n    forall t, u in Term: t in done => t in done\nproof Two from Step(u), Step(zero)\n"
    o = obligation(replaced(text, ("=> t in done\nproof", "=> u in done\nproof")), "Two from Step")
    assert [fact.name for fact in o.hypotheses] == ["Step(u)", "Step(zero)"]
    assert not any(fact.formula.quantified for fact in o.hypotheses)
    assert o.unguided is not None and [fact.name for fact in o.unguided.hypotheses] == ["Step"]


def test_a_hint_applies_to_the_clauses_that_bind_its_names() -> None:
    text = CHAIN + "lemma Both\n    forall t in Term: t in done\n    forall u in Term: u in done\n"
    text += "proof Both from Step(t), Step(u.next), Step(_)\n"
    names = [[f.name for f in obligation(text, f"Both.{i} from Step").hypotheses] for i in (1, 2)]
    assert names == [["Step(t)", "Step(_)"], ["Step(u.next)", "Step(_)"]]


# --- explicit lemmas, and proofs by every step ------------------------------------------------------


def test_an_explicit_lemma_is_given_only_where_it_is_named() -> None:
    text = CHAIN + "explicit " + ALL_BELOW + CLOSED + "lemma Third\n    zero in done\n"
    text += "proof Third by every step from AllBelow\n"
    assert sources(obligation(text, "Closed by finish")) == {"Step", "Closed", "Third"}
    partial = text + "lemma Top\n    (max t in done) in done\n"
    assert sources(obligation(partial, "Top is defined after finish")) == {"Step", "Closed", "Third", "Top"}
    assert sources(obligation(text, "AllBelow by finish")) == {"Step", "AllBelow", "Closed", "Third"}
    assert sources(obligation(text, "Third by finish")) == {"AllBelow"}
    assert sources(obligation(text + "proof Third by finish from Step\n", "Third by finish")) == {"Step"}


# --- assertions -------------------------------------------------------------------------------------


def test_an_assertion_is_given_to_later_ones_and_to_the_properties() -> None:
    text = CHAIN + "after finish(t)\n    assert One: zero in done\n    assert Two: t.prev in done\n"
    given = {name: {f.source for f in obligation(text, f"{name} by finish").givens} for name in ("One", "Two", "Step")}
    assert [given[name] & {"One", "Two"} for name in given] == [set(), {"One"}, {"One", "Two"}]


@pytest.mark.parametrize("engine", ["interpreter", "plain"])
def test_a_search_finds_a_false_assertion(engine: str) -> None:
    text = CHAIN + "after finish(t)\n    if flag\n        let before = t.prev\n        assert First: before == zero\n"
    loaded = spec(text + f"instance three\n    Term = 3\n    engine {engine}\n")
    (violation,) = check(loaded, loaded.instances[0], Options()).violations
    assert violation.name == "First"
    assert violation.trace is not None and len(violation.trace.steps) == 3
    assert violation.clauses[0].text == "before == zero"


def test_an_instance_can_do_without_lemmas_and_their_ghost_state() -> None:
    text = CHAIN + "ghost flips: 0..2 = 0\nafter flip\n    flips := min(2, flips + 1)\n    assert Few: flips < 2\n"
    text += "invariant without\n    zero in done\ninstance a\n    Term = 2\n    check without lemmas\n"
    loaded = spec(text + "instance b\n    Term = 2\n    check without\n")
    assert [each.only for each in loaded.instances] == [("without", "Deadlock"), ("without",)]
    found = check(loaded, loaded.instances[0], Options())
    assert not found.violations and found.census.states == 4


# --- errors -----------------------------------------------------------------------------------------

GOAL = "lemma Goal\n    forall t in Term, b in Bool: t in done\n    forall u in Term: u in done\n"


@pytest.mark.parametrize(
    ("lines", "code", "message"),
    [
        ("proof Goal from Goal(t, b)", "Q0413", "the proof of `Goal` is circular"),
        ("proof Goal from Step(t, t)", "Q0303", "`Step` takes 1 argument (`t`), got 2"),
        ("proof Goal from Step(b)", "Q0301", "expected `Term`"),
        ("proof Goal from Step(w)", "Q0201", "unknown name `w`"),
        ("proof Goal from Step(max(t, u))", "Q0429", "no clause of `Goal` binds all of `t`, `u`"),
        ("proof Goal by finish(t) from Step(t)", "Q0202", "`t` is declared twice"),
        ("proof Goal by finish from Step(old(t))", "Q0407", "`old`"),
        ("proof Goal induction on b", "Q0429", "induction needs an element of an order, but `b` is `Bool`"),
        ("proof Goal induction on w", "Q0429", "unknown name `w`"),
        ("proof Goal unfolding done", "Q0428", "unknown definition `done`"),
        ("after flip\n    assert Goal: true", "Q0202", "`Goal` is declared twice"),
        ("after flip\n    assert A: true\nproof A by finish from Step", "Q0427", "`A` is asserted after `flip`"),
        ("after flip\n    assert A: 1\nproof A from Step", "Q0301", "expected `Bool`"),
    ],
)
def test_errors(lines: str, code: str, message: str) -> None:
    with pytest.raises(SpecError) as error:
        spec(f"{CHAIN}{GOAL}{lines}\n")
    (found,) = error.value.diagnostics
    assert found.code == code and message in found.message


@pytest.mark.parametrize("mapping", ["", "    ghost_done = done\n"])
def test_a_refinement_needs_no_image_for_the_assertions_of_its_abstract_spec(mapping: str, tmp_path: Path) -> None:
    ghost = "ghost ghost_done: Set[Term] = {zero}\nafter finish(t)\n    ghost_done := done\n    assert In: t in done\n"
    (tmp_path / "chain.spec").write_text(CHAIN + ghost)
    text = replaced(CHAIN, ("lemma Step", "invariant Own")) + "refinement R of chain\n    flag = flag\n" + mapping
    names = {p.name for p in spec(text, str(tmp_path / "concrete.spec")).properties}
    assert names == {"Own", "R", "R.initially", "R.Step"}


def test_the_start_of_a_refinement_takes_no_arguments(tmp_path: Path) -> None:
    (tmp_path / "chain.spec").write_text(CHAIN + "initially forall t in Term: t in done => t == zero\n")
    text = CHAIN + "refinement R of chain\n    flag = flag\nproof Step from R.initially(t)\n"
    with pytest.raises(SpecError, match=r"`R\.initially` takes no arguments"):
        spec(text, str(tmp_path / "concrete.spec"))
