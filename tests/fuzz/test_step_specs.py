"""The engines agree on specs with guards after effects, with assertions, and with formulas about steps."""

import pytest

from tests.fuzz.accounts import Engine, Pair
from tests.fuzz.campaign import Campaign
from tests.fuzz.features import Feature
from tests.fuzz.solvers import solving_here


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "check"), [("steps", "steps_agree"), ("late-guards", "lifetimes_hold"), ("late-liveness", "export_agrees")]
)
def test_engines_agree_on_rearranged_steps(kind: str, check: str) -> None:
    campaign = Campaign(0, [check])
    with solving_here():
        assert [campaign.compare(number, kind) for number in range(6)] == [None] * 6
    assert campaign.checked[check] - campaign.unsupported[check] >= 3


@pytest.mark.slow
def test_formulas_about_steps_match_their_definitions_and_the_export() -> None:
    campaign = Campaign(0, ["taken_matches_steps", "findings_match_definitions", "export_agrees"])
    assert [campaign.compare(number, "two-states") for number in range(5)] == [None] * 5
    for engine in (Engine.INTERPRETER, Engine.EXPORT):
        assert {Pair({Feature.TAKEN}), Pair({Feature.STEP_CONSTRAINT})} <= campaign.accounts.decided[engine].keys()
