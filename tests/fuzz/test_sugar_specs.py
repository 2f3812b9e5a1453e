"""The engines agree on random specs with short forms."""

import pytest

from tests.fuzz.campaign import Campaign
from tests.fuzz.solvers import solving_here


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("kind", ["sugar", "huge-keys"])
def test_engines_agree(kind: str) -> None:
    campaign = Campaign(0)
    with solving_here():
        assert campaign.compare(1, kind) is None
    assert campaign.checked and not campaign.refused
