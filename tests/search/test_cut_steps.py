"""Formulas about steps, together with the shortcuts of a search and with fairness."""

import pytest
from quorate.verdict import Status

from tests.search.exploring import result, verdict_of


@pytest.mark.parametrize("bound", ["constraint n >= old(n)", "constraint n >= 1", "timeouts <= 0"])
@pytest.mark.parametrize(("part", "status"), [("n > old(n)", Status.VIOLATED), ("n < old(n)", Status.HOLDS)])
def test_a_cut_step_enables_only_its_own_part(bound: str, part: str, status: Status) -> None:
    text = "state n: 0..2 = 1\ntimeout a\n    require n == 1\n    n := 0\naction win\n    require n == 1\n    n := 2\n"
    text += (
        f"fair any (a where {part})\nliveness L\n    eventually n == 2\ninstance i\n    allow deadlock\n    {bound}\n"
    )
    assert result(verdict_of(text), "L").status is status
