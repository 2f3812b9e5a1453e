"""The engines agree on random specs whose roles verify messages, read shared state, or have slow steps."""

import pytest

from tests.fuzz.accounts import Engine, Pair
from tests.fuzz.campaign import Campaign
from tests.fuzz.features import Feature as F
from tests.fuzz.solvers import solving_here


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize(
    ("number", "feature", "engine"),
    [(0, F.SLOW, Engine.NATIVE), (1, F.SIGNATURE, Engine.REDUCED), (2, F.SHARED, Engine.REDUCED)],
)
def test_engines_agree(number: int, feature: F, engine: Engine) -> None:
    campaign = Campaign(0, ["fair_runs_agree", "slow_steps_wait", "reductions_agree", "proofs_hold", "export_agrees"])
    with solving_here():
        assert campaign.compare(number, "beyond-a-node") is None
    assert campaign.accounts.decided[engine][Pair({feature})]
