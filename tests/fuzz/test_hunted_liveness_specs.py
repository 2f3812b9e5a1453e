"""The hunt for liveness agrees with the exhaustive check on random specs, and finds most of its violations."""

import pytest
from quorate.hunt import fair_walker

from tests.catalogue import seeds
from tests.fuzz.accounts import Engine
from tests.fuzz.campaign import Campaign
from tests.fuzz.checks.hunted_liveness import MISSED, hunted_text

CHECK = "hunted_runs_are_fair"

pytestmark = [pytest.mark.slow, pytest.mark.compiler]


@pytest.mark.costly
@pytest.mark.parametrize("seed", seeds(range(3, 11), 1))
def test_the_exhaustive_check_clears_nothing_that_a_hunt_reports(seed):
    campaign = Campaign(seed)
    assert [campaign.examine(hunted_text(seed, number), CHECK) for number in range(4)] == [None] * 4
    assert campaign.accounts.decided[Engine.HUNT]
    assert not any(MISSED in line for line in campaign.accounts.omissions())


def test_the_comparison_notices_a_hunt_with_another_fairness(monkeypatch):
    monkeypatch.setattr(fair_walker.fair_runs, "observed_bits", lambda *_: b"")  # no step counts as enabled
    assert Campaign(2).examine(hunted_text(2, 1), CHECK).what == "NotARun"
