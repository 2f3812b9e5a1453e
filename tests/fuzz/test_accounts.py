"""Each engine decides each pair of features that it supports, and no check leaves anything out in silence."""

import ast
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest
from quorate.source import SpecError

from tests.catalogue import seeds
from tests.edits import replaced
from tests.fuzz.accounts import Engine, Excused, Pair, Skipped, named
from tests.fuzz.aiming import CHECKS, aimed, check_of, required_gaps
from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.combined_specs import NETWORKS, text_with
from tests.fuzz.features import ONLY_IN_CAMPAIGNS, of_claims
from tests.fuzz.features import Feature as F
from tests.fuzz.mutated_specs import mutated_text, originals
from tests.fuzz.refusals import ENGINES, LANGUAGE, UNUSED, is_allowed, reasons
from tests.fuzz.solvers import solving_here


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


def text(*features: F) -> str:
    return text_with(set(features), Random(0))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("seed", seeds(range(3), 1))
def test_each_engine_decides_each_pair(seed: int) -> None:
    campaign = Campaign(seed)
    engines = [*Engine]
    for spec, checks in aimed(campaign.accounts, seed, engines):
        found = campaign.compare_text(spec, checks)
        assert found is None, f"{found[0].said}\nin:\n{spec}"
    missing = [f"{engine}: {named(pair)}" for engine in engines for pair in required_gaps(campaign.accounts, engine)]
    assert not missing, "\n".join(["never decided:", *missing, *campaign.accounts.omissions()])
    decided = campaign.accounts.decided
    assert [(each, named(pair)) for each in Engine for pair in decided[each] if not is_allowed(pair, each)] == []


@pytest.mark.parametrize("pair", LANGUAGE, ids=named)
def test_the_language_refuses_the_listed_pairs(pair: Pair) -> None:
    with pytest.raises(SpecError, match=LANGUAGE[pair]):
        Case(text(*pair))


REFUSED = [(engine, pair) for engine in CHECKS for pair in ENGINES[engine] if not pair & {F.VIEW, *ONLY_IN_CAMPAIGNS}]


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize(("engine", "pair"), REFUSED, ids=[f"{engine}: {named(pair)}" for engine, pair in REFUSED])
def test_the_engines_refuse_the_listed_pairs(engine: Engine, pair: Pair) -> None:
    campaign, reason = Campaign(0), ENGINES[engine][pair]
    networks = [each for each in NETWORKS if is_allowed({*pair, each})]
    spec = text(*pair, min(networks, key=lambda each: len(reasons({*pair, each}, engine))))
    assert campaign.compare_text(spec, [check_of(engine, pair)]) is None
    assert not campaign.accounts.decided[engine][pair], "the engine decides this pair, so the list is out of date"
    if reason is UNUSED:
        assert campaign.accounts.decided[engine]
    else:
        assert reason in "\n".join(campaign.accounts.omissions())


@pytest.mark.costly(per_commit=8)
@pytest.mark.parametrize("feature", sorted({*F} - {F.DEADLOCK, F.SYMMETRY, F.VIEW}))
@pytest.mark.slow
def test_a_feature_is_recognised_only_where_it_is(feature: F) -> None:
    def features(case: Case) -> set[F]:
        return case.features | of_claims(case.spec, case.spec.claims)

    assert feature in features(Case(text(feature)))
    assert feature not in features(Case(text(F.FIFO if feature is F.BAG else F.BAG)))


def test_a_fault_that_cannot_happen_does_not_count() -> None:
    spec = text(F.STOP, F.LIMIT, F.BAG)
    assert F.STOP in Case(spec).features
    assert F.STOP not in Case(replaced(spec, ("crashes <= 1", "crashes <= 0"))).features


def test_an_engine_that_steps_aside_decides_nothing() -> None:
    campaign = Campaign(0)
    assert campaign.compare_text(text(F.INITIAL_MESSAGES, F.FLYING), ["reductions_agree"]) is None
    assert not campaign.accounts.decided[Engine.REDUCED]
    assert campaign.accounts.omitted == {("reductions_agree", Skipped("`…` reads the messages in transit")): 1}
    assert "1 skipped: `…` reads the messages in transit" in campaign.table()


def test_an_excuse_is_counted() -> None:
    campaign, case = Campaign(0), Case(text(F.BAG))
    case.variant(case.text).excuse("it rains")
    campaign.check("constants_exist", case)
    assert campaign.accounts.omitted == {("constants_exist", Excused("it rains")): 1} and not case.entries


def silent(source: str) -> Iterator[int]:
    """The lines at which a check returns None before its end, or suppresses an exception."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Name) and node.id == "suppress":
            yield node.lineno
        if isinstance(node, ast.FunctionDef) and node.returns and ast.unparse(node.returns) == "Finding | None":
            returns = (each for each in ast.walk(node) if isinstance(each, ast.Return) and each is not node.body[-1])
            yield from (each.lineno for each in returns if ast.unparse(each) in ("return", "return None"))


def test_no_check_ends_in_silence() -> None:
    assert [*silent("def f(case) -> Finding | None:\n    if case:\n        return None\n    return None")] == [3]
    checks = sorted((Path(__file__).parent / "checks").glob("*.py"))
    places = [f"{path.name}:{line}" for path in checks for line in silent(path.read_text(encoding="utf-8"))]
    assert checks and not places, "write `return case.skip(reason)`"


def test_mutants_are_valid_specs_that_differ_from_their_originals() -> None:
    assert {name.split("/")[0] for name, _ in originals()} >= {"specs", "docs"}
    mutants = {Case(mutated_text(0, number)).text for number in range(4)}
    assert len(mutants - {original for _, original in originals()}) >= 3
