"""The cases of the benchmark of the search for lemmas are specs, and have the parts that they should."""

from itertools import islice
from pkgutil import resolve_name

import pytest
from quorate.infer.clauses.source import ClauseSource
from quorate.language import ir
from quorate.language.load import load_source
from quorate.prove.prove import spec_with_proof_network
from quorate.source import Source

from bench.ablation import Times, is_decided
from bench.inference import (
    EDITS,
    INSIGHTS,
    PROTOCOLS,
    RAFT_PARTS,
    SAFETY,
    SPECS,
    Case,
    draw_removals,
    files,
    raft_part,
    seconds,
)
from bench.without_source import SWITCHES, switch_off


def loaded(case: Case) -> ir.Spec:
    return load_source(Source(str(SPECS / "case.spec"), case.text)).spec


def lemmas(spec: ir.Spec) -> set[str]:
    return {p.name for p in spec.properties if p.kind == "lemma"}


@pytest.mark.parametrize("case", files(PROTOCOLS), ids=lambda case: case.name)
def test_a_protocol_has_properties_and_no_lemmas(case: Case) -> None:
    spec = loaded(case)
    assert spec.properties and not lemmas(spec)


@pytest.mark.parametrize("case", files(EDITS), ids=lambda case: case.name)
def test_an_edit_inherits_a_proof_and_adds_no_lemma(case: Case) -> None:
    assert lemmas(loaded(case)) and "\nlemma " not in case.text


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", RAFT_PARTS)
def test_a_part_of_raft_has_only_its_properties(name: str) -> None:
    spec = loaded(raft_part(name))
    names = {p.name for p in spec.properties}
    assert not spec.proofs and not spec.step_proofs
    assert ("elected" in {variable.name for variable in spec.variables}) == (name != "election")
    if name == "no_helpers":
        assert names > {*SAFETY, *INSIGHTS} and "TermsGrow" not in names
    else:
        expected = {"election": SAFETY[:1], "matching": SAFETY[:2], "four": SAFETY, "insights": SAFETY + INSIGHTS}
        assert names == set(expected[name])


def test_a_removal_lacks_one_to_three_clauses_and_depends_only_on_the_seed() -> None:
    def clause_count(case: Case) -> int:
        return sum(len(p.clauses) for p in loaded(case).properties if p.kind == "lemma")

    cases, again = (list(islice(draw_removals([SPECS / "lock_epochs.spec"], 1), 8)) for _ in range(2))
    (whole,) = files(SPECS, ["lock_epochs"])
    assert cases == again
    assert {clause_count(whole) - clause_count(case) for case in cases} == {1, 2, 3}


@pytest.mark.costly
@pytest.mark.slow
def test_a_case_has_a_time_only_if_it_is_proved() -> None:
    (case,) = files(PROTOCOLS, ["toy_consensus_epr"])
    assert seconds(case, 600) is not None
    assert seconds(Case(case.name, case.text, search=False), 600) is None


@pytest.mark.parametrize("source", SWITCHES)
def test_a_switch_replaces_entry_points_that_exist_and_restores_them(source: str) -> None:
    def replaced_names() -> set[str]:
        entries = SWITCHES[source].items()
        return {name for name, stub in entries if resolve_name(f"quorate.infer.clauses.{name}") is stub}

    with switch_off(source):
        assert replaced_names() == SWITCHES[source].keys()
    assert not replaced_names()


@pytest.mark.slow
@pytest.mark.compiler
def test_a_source_that_is_switched_off_proposes_no_clause() -> None:
    spec = spec_with_proof_network(loaded(*files(PROTOCOLS, ["toy_consensus_epr"])))
    assert ClauseSource(spec).derived_candidates
    with switch_off("derivation"):
        assert not ClauseSource(spec).derived_candidates


@pytest.mark.parametrize(
    ("with_source", "without_source", "expected"),
    [
        ((9, 15), (None, None), True),
        ((9, 16), (None, None), False),
        ((9, None), (None, None), False),
        ((9, 15), (None, 29), False),
    ],
)
def test_a_source_decides_a_case_only_with_a_margin_and_with_each_seed(
    with_source: Times, without_source: Times, expected: bool
) -> None:
    assert is_decided(with_source, without_source, limit=30) == expected
