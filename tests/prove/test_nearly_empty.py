"""A proof says when its assumptions allow only tiny sizes, or the image of a refinement never changes."""

import json
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest
from quorate.cli import run
from quorate.language.load import load
from quorate.prove.options import Effort, ProofOptions
from quorate.prove.prove import ProofProgress, prove
from quorate.prove.reporting import size_limits
from quorate.prove.reporting.scope import describe_proof_scope
from quorate.report.text.proof import answer
from quorate.support.budget import Stopped
from quorate.verdict import Assurance

from tests.fuzz.solvers import solving_here, without_cross_check

SEATS = """\
spec Seats
sort Guest
sort Table
order Rank from zero
constant rank: Map[Guest, Rank]
constant spare: 0..1
state seated: Set[Guest] = {}
state served: Set[Guest] = {}
%s
action sit(g in Guest)
    seated := seated union {g}
action serve(g in seated)
    served := served union {g}
invariant OnlySeatedAreServed
    served subset seated
"""
GROWING = """\
spec Growing
sort Guest
state known: Set[Guest] = {}
action add(g in Guest)
    known := known union {g}
"""
PROVED = "proved for every size"
SLIP = "assume forall g, h in Guest: g != h => rank[g] < rank[h]"
BUT = "proved, but the assumptions allow at most "


@pytest.fixture(autouse=True)
def directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    Path("growing.spec").write_text(GROWING)
    with solving_here(), without_cross_check():
        yield


def headline(lines: str, cache: bool = False) -> str:
    Path("seats.spec").write_text(SEATS % lines)
    verdict = prove(load("seats.spec").spec, ProofOptions(jobs=1, cache=cache))
    assert verdict.assurance is Assurance.PROVED
    return answer(verdict)[0]


@pytest.mark.parametrize(
    ("lines", "limit"),
    [
        (SLIP, "one element of Guest"),
        ("initially forall g, h in Guest: g == h or g in seated", "one element of Guest"),
        ("assume forall a, b in Set[Guest] where a != {} and b != {}: a intersect b != {}", "one element of Guest"),
        ("constant seat: size(Table)..2", "two elements of Table"),
        ("state free: size(Table)..1 = any", "one element of Table"),
        ("assume size(Table) <= spare", "one element of Table, and it assumes spare == 1"),
        ("assume forall r in Rank: r <= zero", "one element of Rank"),
        ("assume exists s, t in Table: forall u in Table: u == s or u == t", "two elements of Table"),
        (f"{SLIP}\nassume size(Table) <= 2", "one element of Guest and at most two elements of Table"),
    ],
)
def test_the_answer_names_a_sort_that_must_be_tiny(lines: str, limit: str) -> None:
    assert headline(lines) == BUT + limit


@pytest.mark.parametrize(
    "lines",
    [
        "assume forall g, h in Guest: g != h => rank[g] != rank[h]",
        "constant host: Map[Rank, Guest]\nassume forall r, s in Rank: host[r] == host[s] => r == s",
        "assume size(Guest) > 3",
        "assume size(Guest) > 50000",
        "constant f: Int\nassume size(Guest) == 3 * f + 1",
        "assume size(Guest) != 3",
    ],
)
def test_assumptions_that_allow_larger_sizes_get_no_message(lines: str) -> None:
    assert headline(lines) == PROVED


@pytest.mark.parametrize(
    ("lines", "assumed"),
    [
        ("assume size(Guest) > 1 and 1 == spare", "1 == spare"),
        ("assume size(Guest) == 4", "size(Guest) == 4"),
        ("constant vip: Bool\ndefine Plain = not vip\nassume Plain", "not vip"),
        ("assume size(Guest) == spare + 3\nassume spare == 0", "spare == 0 and size(Guest) == spare + 3"),
        ("assume spare + 1 == 2", "spare == 1"),
        ("constant vip: Bool\nassume vip != false", "vip == true"),
        ("assume size(Guest) == 3 * spare + 1", "size(Guest) <= 4"),
    ],
)
def test_the_answer_names_a_fixed_setting(lines: str, assumed: str) -> None:
    assert headline(lines) == f"proved, but it assumes {assumed}"
    assert all(
        each.endswith("that the assumptions allow") for each in describe_proof_scope(load("seats.spec").written).sizes
    )


def test_a_limit_that_is_not_proved_is_still_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(size_limits, "is_quickly_provable", lambda *_: False)
    assert headline(SLIP) == "proved, but no initial state was found with more than one element of Guest"


@pytest.mark.parametrize("image", ["{}", "served minus seated"])
def test_the_answer_names_a_refinement_whose_image_never_changes(image: str) -> None:
    """The proof of the first mapping must not be recalled for the second."""
    assert headline("refinement Grows of growing\n    known = seated", cache=True) == PROVED
    found = headline(f"refinement Grows of growing\n    known = {image}", cache=True)
    assert found == f"{PROVED}; Grows: no step changes its image in any small state"


@pytest.mark.parametrize("portfolio", [True, False], ids=["cut short", "first proof of infer"])
def test_an_incomplete_proof_also_names_an_image_that_never_changes(portfolio: bool) -> None:
    def stop(now: ProofProgress) -> None:
        if portfolio and now.decided == now.obligations:
            raise Stopped("time")

    unproved = "lemma Eager\n    seated subset served\n"
    Path("seats.spec").write_text(SEATS % "refinement Grows of growing\n    known = {}" + unproved)
    verdict = prove(
        load("seats.spec").spec, ProofOptions(jobs=1, cache=False, effort=Effort(portfolio=portfolio)), stop
    )
    assert bool(verdict.cut) == portfolio
    remark = "it was not decided whether any step" if verdict.cut else "no step changes its image in any small state"
    assert {p.name: p.message for p in verdict.properties}["Grows"].startswith(remark)


def test_remarks_end_at_their_limit_of_work_and_say_so(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.prove.reporting.proof_warnings._SECONDS", 0.0)
    Path("seats.spec").write_text(SEATS % "")
    verdict = prove(load("seats.spec").spec, ProofOptions(jobs=1, cache=False))
    assert verdict.assurance is Assurance.PROVED
    assert any("has ended at its limit of work" in note for note in verdict.notes)


def test_the_answer_names_a_refinement_whose_image_was_not_tested(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.prove.reporting.proof_warnings._SECONDS", 0.0)
    found = headline("refinement Grows of growing\n    known = {}")
    assert found == f"{PROVED}; Grows: it was not decided whether any step changes its image"


def test_a_proof_that_is_cut_short_in_its_remarks_keeps_its_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.prove.prove.add_vacuity_warnings", mock.Mock(side_effect=KeyboardInterrupt))
    Path("seats.spec").write_text(SEATS % f"{SLIP}\nrefinement Grows of growing\n    known = {{}}")
    verdict = prove(load("seats.spec").spec, ProofOptions(jobs=1, cache=False))
    assert verdict.cut == "interrupted"
    assert verdict.size_limit == "the assumptions allow at most one element of Guest"
    assert {p.name: p.message for p in verdict.properties}["Grows"].startswith("it was not decided whether any step")


@pytest.mark.parametrize(
    ("fail_fast", "claim", "has_remark"),
    [(False, "not lit", True), (True, "not lit", False), (True, "lit or not lit", True)],
)
def test_only_a_proof_that_another_one_follows_lacks_the_remarks(fail_fast: bool, claim: str, has_remark: bool) -> None:
    steps = "action flip\n    lit := true\naction never\n    require lit and not lit\n    lit := false\n"
    Path("flag.spec").write_text(f"spec Flag\nstate lit: Bool = false\n{steps}invariant Claim\n    {claim}\n")
    verdict = prove(
        load("flag.spec").spec, ProofOptions(jobs=1, cache=False, explore=0.0, effort=Effort(fail_fast=fail_fast))
    )
    assert any(note.startswith("never is not enabled") for note in verdict.notes) == has_remark


def test_no_line_says_proved_for_every_size_even_in_a_second_run(capsys: pytest.CaptureFixture[str]) -> None:
    Path("seats.spec").write_text(SEATS % SLIP)
    for _ in range(2):
        assert run(["prove", "seats.spec"]) == 0
        printed = capsys.readouterr().out
        assert BUT in printed and "proved for every size" not in printed


@pytest.mark.parametrize(
    ("lines", "rules"), [(SLIP, []), ("refinement Grows of growing\n    known = {}", ["vacuous-refinement"])]
)
def test_only_an_unchanged_image_is_a_warning(lines: str, rules: list[str]) -> None:
    """A sort with one element can be intended, and a warning would fail a project that denies them."""
    Path("seats.spec").write_text(SEATS % lines)
    assert run(["prove", "seats.spec", "--sarif", "found.sarif"]) == 0
    found = [result["ruleId"] for result in json.loads(Path("found.sarif").read_text())["runs"][0]["results"]]
    assert [rule for rule in found if not rule.startswith("Q08")] == rules
