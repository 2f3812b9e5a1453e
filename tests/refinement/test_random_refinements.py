"""Refinements between random specs mean what their definition says, in every engine."""

from dataclasses import replace

import pytest
from quorate.language import ir
from quorate.language.refinement import elaboration, steps

from tests.fuzz.campaign import Campaign
from tests.fuzz.solvers import solving_here

COUNTER = """\
spec Random
sort Node
state n: 0..20 = 0
action add
    require n < {}
    n := n + 1
instance i
    Node = 1
"""


def finds(check: str, specs: int) -> bool:
    campaign = Campaign(7, [check])
    with solving_here():
        return any(campaign.compare(number) for number in range(specs))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("check", "specs"), [("refinements_agree", 40), ("refinements_are_properties", 6)])
def test_random_refinements_agree(check: str, specs: int) -> None:
    assert not finds(check, specs)


def test_the_comparison_finds_guards_that_are_ignored(monkeypatch: pytest.MonkeyPatch) -> None:
    def unguarded(step: ir.AbstractStep) -> ir.Expr:
        return steps.step_formula(
            replace(step, body=tuple(each for each in step.body if not isinstance(each, ir.Require)))
        )

    monkeypatch.setattr(elaboration, "step_formula", unguarded)
    assert any(Campaign(0).examine(COUNTER.format(most), "refinements_agree") for most in range(1, 20))
