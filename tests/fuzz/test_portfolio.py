"""Engines that take turns agree with the interpreter on random specs."""

import pytest

from tests.catalogue import seeds
from tests.fuzz.campaign import Campaign


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("seed", seeds(range(8), 1))
def test_turns_change_no_result(seed: int) -> None:
    campaign = Campaign(seed)
    assert [campaign.compare(number, "turns") for number in range(4)] == [None] * 4
    assert campaign.checked["turns_agree"] > campaign.unsupported["turns_agree"]
