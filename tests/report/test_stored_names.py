"""The readers of the names that saved verdicts and runs have."""

import pytest
from quorate.report.stored_names import denial_of, interrupted_by, lost_in, subject_of
from quorate.verdict import ObligationResult, Status, Step


@pytest.mark.parametrize(
    ("action", "parts"),
    [("A.crash", ("", "")), ("A.crash in Prepare", ("Prepare", "")), ("A.stop in vote at sync 2", ("vote", "2"))],
)
def test_a_crash_names_the_step_that_it_interrupts(action: str, parts: tuple[str, str]) -> None:
    assert interrupted_by(Step(action, "crash")) == parts


def test_the_subject_of_a_handler_or_a_loss_is_its_message() -> None:
    assert subject_of(Step("A.on Prepare", "on")) == subject_of(Step("lose Prepare", "lose")) == "Prepare"


def test_only_a_loss_has_a_lost_message() -> None:
    assert lost_in("Prepare(ballot: 0) to a0 is lost") == lost_in("Prepare is lost") == "Prepare"
    assert lost_in("a0 on Prepare(ballot: 0)") == ""


@pytest.mark.parametrize(("name", "denial"), [("x initially defined", "x can be undefined initially"), ("other", "")])
def test_only_a_known_wording_has_a_denial(name: str, denial: str) -> None:
    assert denial_of(ObligationResult(name, "defined", "", "", Status.UNKNOWN)) == denial
