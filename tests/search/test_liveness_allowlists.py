"""The analyses of liveness step aside for a construct that is not on their lists."""

from dataclasses import replace

import pytest
from quorate.language import ir
from quorate.language.constructs.allowlist import Form
from quorate.language.passes import fair_loss, observers
from quorate.search.liveness import graphs
from quorate.search.liveness.disproving.longer import bounds
from quorate.search.liveness.proving import scope
from quorate.verdict import Outcome, Status

from tests.search.exploring import result, verdict_of
from tests.search.test_endless_runs import DUEL
from tests.search.test_fair_loss import IN_A_HANDLER
from tests.search.test_liveness_scope import job

FLUSH = IN_A_HANDLER.removeprefix("spec Flush")


@pytest.fixture
def forget(monkeypatch):
    """Remove a construct from the list of a module, as if it were new."""

    def remove(module, form):
        known = module.ALLOWED.constructs
        assert form in known.handled
        less = replace(known, handled=known.handled - {form})
        monkeypatch.setattr(module, "ALLOWED", replace(module.ALLOWED, constructs=less))

    return remove


@pytest.mark.parametrize(
    ("module", "form", "text", "name"),
    [
        (graphs, Form(ir.LeadsTo, "form", "eventually always"), FLUSH, "Whole"),
        (fair_loss, Form(ir.ActionDecl, "interrupts"), FLUSH, "Whole"),
        (observers, Form(ir.Next), job("eventually taken finish"), "L"),
    ],
    ids=["check", "fair loss", "observers"],
)
def test_a_property_is_undecided(module, form, text, name, forget) -> None:
    assert result(verdict_of(text), name).status is Status.HOLDS
    forget(module, form)
    verdict = verdict_of(text)
    assert verdict.outcome is Outcome.UNKNOWN and f"does not support {form}" in result(verdict, name).message


def test_a_property_holds_only_within_the_bounds(forget) -> None:
    forget(scope, Form(ir.Next))
    verdict = verdict_of(job())
    assert result(verdict, "L").only_within_bounds and any("does not support `Next`" in note for note in verdict.notes)


def test_no_run_beyond_the_bounds_is_reported(forget) -> None:
    forget(bounds, Form(ir.Next))
    verdict = verdict_of(DUEL)
    assert result(verdict, "L").status is Status.UNKNOWN
    assert any("does not support `Next`" in note for note in verdict.notes)
