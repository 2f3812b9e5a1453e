"""The readers of the names that saved verdicts and runs have."""

import pytest
from quorate.report.stored_names import interrupted_step, lost_message_type, negated_name, short_step_name
from quorate.verdict import ObligationResult, Status, Step


@pytest.mark.parametrize(
    ("action", "parts"),
    [("A.crash", ("", "")), ("A.crash in Prepare", ("Prepare", "")), ("A.stop in vote at sync 2", ("vote", "2"))],
)
def test_a_crash_names_the_step_that_it_interrupts(action: str, parts: tuple[str, str]) -> None:
    assert interrupted_step(Step(action, "crash")) == parts


def test_the_subject_of_a_handler_or_a_loss_is_its_message() -> None:
    assert short_step_name(Step("A.on Prepare", "on")) == short_step_name(Step("lose Prepare", "lose")) == "Prepare"


def test_only_a_loss_has_a_lost_message() -> None:
    assert lost_message_type("Prepare(ballot: 0) to a0 is lost") == lost_message_type("Prepare is lost") == "Prepare"
    assert lost_message_type("a0 on Prepare(ballot: 0)") == ""


@pytest.mark.parametrize(("name", "denial"), [("x initially defined", "x can be undefined initially"), ("other", "")])
def test_only_a_known_wording_has_a_denial(name: str, denial: str) -> None:
    assert negated_name(ObligationResult(name, "defined", "", "", Status.UNKNOWN)) == denial
