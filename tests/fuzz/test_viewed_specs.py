"""A view changes no result of a random spec, unless the verdict names it as an assumption."""

import pytest
from quorate.language.passes import views

from tests.fuzz.campaign import Campaign


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_views_change_no_result() -> None:
    campaign = Campaign(0, ["cleared_views_hide_nothing", "compiled_views_agree"])
    assert [campaign.compare(number, "views") for number in range(2)] == [None] * 2
    assert campaign.checked["compiled_views_agree"] > campaign.unsupported["compiled_views_agree"]


@pytest.mark.slow
def test_an_analysis_that_clears_every_view_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(views, "influential_variables", lambda *_: frozenset())
    campaign = Campaign(0, ["cleared_views_hide_nothing"])
    assert any(campaign.compare(number, "views") for number in range(9))
