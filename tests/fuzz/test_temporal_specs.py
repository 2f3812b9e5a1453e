"""Random specs with initial predicates, constraints, messages in transit and all forms of liveness."""

import re
from collections.abc import Callable
from itertools import product

import pytest

from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.checks.liveness import fair_runs_agree
from tests.fuzz.checks.temporal import temporal_forms_agree
from tests.fuzz.liveness_specs import liveness_text
from tests.fuzz.solvers import solving_here
from tests.fuzz.step_formula_specs import step_formulas_text
from tests.fuzz.temporal_specs import temporal_text


def compare(seed: int, numbers: range, *checks: str) -> None:
    campaign = Campaign(seed)
    for number, check in product(numbers, checks):
        assert campaign.examine(temporal_text(seed, number), check) is None, (number, check)
    assert all(campaign.checked[check] - campaign.unsupported[check] >= 2 for check in checks)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("check", "specs"), [(temporal_forms_agree, 8), (fair_runs_agree, 1)])
def test_formulas_about_steps_have_their_direct_definitions(check: Callable[[Case], object], specs: int) -> None:
    for number in range(specs):
        case = Case(step_formulas_text(0, number))
        assert case.whole is not None and check(case) is None, number


@pytest.mark.costly
@pytest.mark.slow
def test_initial_states_and_fair_runs_have_their_direct_definitions() -> None:
    compare(1, range(0, 30, 2), "initial_states_agree", "temporal_forms_agree")


@pytest.mark.costly
@pytest.mark.slow
def test_compiled_code_finds_the_same_fair_runs() -> None:
    compare(2, range(0, 10, 2), "fair_runs_agree", "export_agrees")


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_the_messages_in_transit() -> None:
    compare(2, range(1, 9, 2), "compiled_code_agrees", "export_agrees")


@pytest.mark.costly
@pytest.mark.slow
def test_proofs_and_bounds_agree_on_eventually_always() -> None:
    campaign = Campaign(5)
    for number in range(0, 20, 2):
        text = re.sub(r"(?m)^    (always )?eventually ", "    eventually always ", liveness_text(5, number))
        with solving_here():
            assert [campaign.examine(text, check) for check in ("bounds_hide_nothing", "rankings_hold")] == [None, None]
