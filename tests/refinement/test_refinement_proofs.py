"""Refinements in proofs: abstract invariants are lemmas only if they and the refinement are proved."""

from dataclasses import replace
from pathlib import Path
from textwrap import dedent

import pytest
from quorate.ci.plan import plan_specs
from quorate.ci.settings import ProjectSettings
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.prove import prove, prove_abstract_specs
from quorate.prove.solver.budget import Budget
from quorate.report.formats.cache import VerdictCache
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.verdict import Assurance, Status, Verdict

from tests.edits import replaced
from tests.fuzz.solvers import solving_here, without_cross_check
from tests.refinement.pairs import loaded

OPTIONS = ProofOptions(timeout=1.0, explore=0.0, cache=False, jobs=1, budget=Budget(shrink=0.0))

MUTEX = """
    sort Node
    state inside: Set[Node] = {}
    action enter(n in Node)
        require inside == {}
        inside := inside union {n}
    action leave(n in inside)
        inside := inside minus {n}
    invariant Exclusion
        forall m, n in inside: m == n
"""
FLAG = """
    sort Node
    state taken: Bool = false
    state holds: Map[Node, Bool] = [n in Node -> false]
    action take(n in Node)
        require not taken
        taken := true
        holds[n] := true
    action release(n in Node)
        require holds[n]
        taken := false
        holds[n] := false
    lemma Taken
        forall n in Node: holds[n] => taken
    refinement R of abstract
        inside = {n in Node | holds[n]}
"""


def proof(text: str, abstract: str = MUTEX, options: ProofOptions = OPTIONS) -> Verdict:
    """The verdict without the test by the interpreter, which would turn a wrong one into an internal error."""
    with solving_here(), without_cross_check():
        return prove(loaded(text, abstract).spec, options)


def proved(verdict: Verdict) -> set[str]:
    return {p.name for p in verdict.properties if p.status is Status.HOLDS}


def test_an_abstract_invariant_serves_as_a_lemma() -> None:
    verdict = proof(FLAG)
    assert verdict.assurance is Assurance.PROVED and verdict.graph is not None
    needs = dict(verdict.graph.needs)
    assert "R.Exclusion" in needs["Taken"] and needs["R.Exclusion"] == ("R", "R.initially")
    assert proved(proof(FLAG, MUTEX.partition("    invariant")[0])) == {"R.initially"}


def test_a_false_abstract_invariant_is_not_a_lemma() -> None:
    verdict = proof(replaced(FLAG, ("require not taken", "skip")), replaced(MUTEX, ("require inside == {}", "skip")))
    assert not proved(verdict) & {"R.Exclusion", "Taken"}
    assert any("does not prove Exclusion" in note for note in verdict.notes)


def test_an_invariant_that_the_abstract_spec_does_not_prove_can_be_proved_here() -> None:
    verdict = proof(FLAG, replaced(MUTEX, ("require inside == {}", "skip")))
    assert verdict.assurance is Assurance.PROVED
    assert not any(o.kind == "inherited" for o in verdict.obligations)


def test_nothing_is_inherited_through_a_step_that_breaks_the_refinement() -> None:
    verdict = proof(replaced(FLAG, ("require not taken", "skip")))
    assert proved(verdict) == {"R.initially"}
    assert "fails:   `enter` requires inside == {}" in report(verdict, Style())


@pytest.mark.parametrize("hint", ["", "proof R.initially from R.Exclusion"])
def test_nothing_is_inherited_from_a_wrong_initial_state(hint: str) -> None:
    abstract = replaced(MUTEX, ("= {}\n", "= any\n    initially forall m, n in inside: m == n\n"), count=1)
    text = replaced(FLAG, ("[n in Node -> false]", "any"), ("Bool = false", "Bool = true"))
    assert not proved(proof(f"{text}    {hint}\n", abstract)) & {"R", "R.initially", "R.Exclusion"}


def test_the_refinement_does_not_assume_its_own_consequences_after_the_step() -> None:
    """With `Single` after the step, `take` would look like `enter`."""
    single = "    invariant Single\n        forall m, n in Node: holds[m] and holds[n] => m == n\n"
    text = replaced(FLAG, ("require not taken", "skip")) + single + "    proof Single from R.Exclusion\n"
    assert proved(proof(text)) == {"R.initially"}


def test_the_premises_of_a_step_can_be_named() -> None:
    assert proof(FLAG + "    proof R by take from Taken\n").assurance is Assurance.PROVED
    assert "R" not in proved(proof(FLAG + "    proof R by take from R.Exclusion\n"))


def test_an_unsupported_abstract_step_costs_the_refinement_and_what_it_gives() -> None:
    own = "    invariant Own\n        taken or not taken\n"
    verdict = proof(FLAG + own, replaced(MUTEX, ("require inside == {}", "require (sum g in {inside}: size(g)) == 0")))
    assert "Own" in proved(verdict) and "R" not in proved(verdict)


def test_inherited_liveness_needs_a_ranking() -> None:
    head = "sort Node\nstate done: Set[Node] = {}\naction finish(n in Node)\n    fair\n    done := done union {n}\n"
    abstract = head + "liveness Ends\n    forall n in Node: eventually n in done\n"
    text = head + "refinement R of abstract\n"
    assert proved(proof(text, abstract)) == {"R", "R.initially"}
    ranking = "proof R.Ends\n    decreases {m in Node | m == n and m not in done}\n"
    assert proof(text + ranking, abstract).assurance is Assurance.PROVED


def test_the_files_for_other_solvers_include_the_abstract_proof(tmp_path: Path) -> None:
    proof(FLAG, options=replace(OPTIONS, audit=Audit(tmp_path)))
    assert list(tmp_path.glob("*.smt2")) and list(tmp_path.glob("Abstract/*.smt2"))


def test_cached_verdicts_depend_on_the_abstract_file(tmp_path: Path) -> None:
    def keys(abstract: str) -> set[str | None]:
        (tmp_path / "abstract.spec").write_text(f"spec Abstract\n{dedent(abstract)}")
        (tmp_path / "flag.spec").write_text(f"spec Flag\n{dedent(FLAG)}instance two\n    Node = 2\n")
        jobs = plan_specs(
            ProjectSettings(tmp_path), [str(tmp_path / "flag.spec")], VerdictCache(tmp_path / "cache")
        ).jobs
        return {job.key for job in jobs}

    before = keys(MUTEX)
    assert len(before) == 2 and before == keys(MUTEX)
    assert before.isdisjoint(keys(replaced(MUTEX, ("require inside == {}", "skip"))))


@pytest.mark.parametrize(("guard", "is_decided"), [("require a < 9", True), ("skip", False)])
def test_the_abstract_proof_ends_when_a_step_can_leave_a_range(guard: str, is_decided: bool) -> None:
    """Nothing can be inherited then, so no work goes to the obligations that are not easy."""
    counted = f"""
    state a: 1..9 = 1
    action count
        {guard}
        a := a + 1
    invariant Light
        (sum n in inside: 2) <= 2
    """
    reports = []
    with solving_here():
        known = prove_abstract_specs(loaded(FLAG + "        a = 1\n", MUTEX + counted).spec, OPTIONS, reports.append)
    assert any(now.latest and now.latest.name == "Light by enter" for now in reports) == is_decided
    assert any("within their ranges" in note for note in known.notes) != is_decided


def test_an_abstract_invariant_with_an_unsupported_construct_is_named() -> None:
    abstract = replaced(MUTEX, ("forall m, n in inside: m == n", "size({s in subsets(inside) | s != {}}) <= 1"))
    (note,) = prove_abstract_specs(loaded(FLAG, abstract).spec, OPTIONS, lambda _: None).notes
    assert "does not prove Exclusion" in note
