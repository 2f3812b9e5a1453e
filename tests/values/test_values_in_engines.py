"""Sequences, arithmetic, subsets, folds, unions, graphs and `forall` statements mean the same in all engines.

The invariants of the specs beside this file state the right values.
"""

from functools import cache
from pathlib import Path

import pytest
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.search.options import Options
from quorate.verdict import Outcome

from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.checks import export
from tests.fuzz.solvers import solving_here
from tests.native.agreeing import both

each_spec = pytest.mark.parametrize("name", sorted(path.stem for path in Path(__file__).parent.glob("*.spec")))


@cache
def case(name: str) -> Case:
    return Case((Path(__file__).parent / f"{name}.spec").read_text(encoding="utf-8"))


@pytest.mark.costly(per_commit=3)
@each_spec
def test_the_interpreter_finds_the_stated_values(name: str) -> None:
    verdict = check(case(name).spec, case(name).decl, Options(), engine=interpreter_up_to(1000))
    assert verdict.outcome is Outcome.PASSED


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@each_spec
def test_native_code_agrees(name: str) -> None:
    interpreted, compiled = both(case(name).spec, case(name).decl)
    assert interpreted == compiled


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@each_spec
def test_the_exported_module_agrees(name: str) -> None:
    assert export.export_agrees(case(name)) is None


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_random_specs() -> None:
    checks = ["compiled_code_agrees", "export_agrees", "meanings_agree", "steps_agree", "bounded_runs_agree"]
    campaign = Campaign(1, checks)
    with solving_here():
        assert [campaign.compare(number, "values") for number in range(20)] == [None] * 20
    assert {"Suffix", "Concat", "Divide", "Interval", "Subsets", "Fold", "Recur", "UnionDecl"} <= {*campaign.constructs}
