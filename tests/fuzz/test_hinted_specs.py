"""Random hints prove nothing false, and the comparison would notice if they did."""

from collections.abc import Iterator

import pytest
from quorate.prove.planning import proof_hints

from tests.catalogue import seeds
from tests.fuzz.case import Case
from tests.fuzz.checks.guidance import hints_prove_nothing_false
from tests.fuzz.hint_specs import hints_text
from tests.fuzz.solvers import solving_here

pytestmark = pytest.mark.slow


def findings(seed: int) -> Iterator[str]:
    for number in range(30):
        if finding := hints_prove_nothing_false(Case(hints_text(seed, number))):
            yield f"spec {number}: {finding.said}"


@pytest.mark.costly
@pytest.mark.parametrize("seed", seeds(range(2, 8), 1))
def test_hints_prove_nothing_false(seed: int) -> None:
    with solving_here():
        assert list(findings(seed)) == []


def test_an_induction_that_assumes_its_goal_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        proof_hints.HintApplier, "_induction_hypothesis", lambda self, goal, *_: self.e.truth(goal.formula, goal.env)
    )
    with solving_here():
        assert any(findings(2))
