"""The engines agree on specs with guards after effects, and with assertions."""

from __future__ import annotations

import pytest

from tests.fuzz.campaign import Campaign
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
