"""An assumption that leaves a reachable state without a fair run must not hide a bug there."""

import pytest
from quorate.verdict import Outcome, Status
from quorate.verdict.gaps import list_gaps

from tests.edits import replaced
from tests.search.exploring import engine_named, result, verdict_of

pytestmark = [
    pytest.mark.every_commit,
    pytest.mark.parametrize("engine", ["interpreter", pytest.param("native", marks=pytest.mark.compiler)]),
]

RETRY = """
message Request from Client to Server
message Reply from Server to Client
network reordering
single role Client
    durable answered: Bool = false
    durable waiting: Bool = false
    action ask
        fair
        require not answered and not waiting
        waiting := true
        send Request to Server
    timeout give_up
        fair
        require waiting and not answered
        waiting := false
    on Reply
        answered := true
single role Server
    durable recovering: Bool = false
    fault crash
    on restart
        recovering := true
    on Request
        if not recovering
            send Reply to Client
fair handlers
liveness Answered
    assuming no Server.crash
    assuming no Client.give_up
    eventually Client.answered
instance small
    messages <= 2
    allow deadlock
"""
DEAD_END = "no fair run satisfies its assumptions"
DUPLICATING = ("network reordering", "network lossy, duplicating, reordering")
STUCK = {
    "a limit on messages": [],
    "no limit": [DUPLICATING, ("    messages <= 2\n", "")],
    "a limit on the excluded step": [("messages <= 2", "timeouts <= 1")],
    "a limit on crashes": [DUPLICATING, ("messages <= 2", "crashes <= 1"), ("    assuming no Server.crash\n", "")],
    "requests pile up": [("if not recovering\n            send", "require not recovering\n        send")],
}


@pytest.mark.parametrize("form", STUCK)
def test_a_state_that_needs_an_excluded_fair_step_forever_leaves_the_property_unknown(form, engine):
    verdict = verdict_of(replaced(RETRY, *STUCK[form]), engine_named(engine))
    answered = result(verdict, "Answered")
    assert (verdict.outcome, answered.status) == (Outcome.UNKNOWN, Status.UNKNOWN)
    assert "`Server crash`" in answered.message and "`fair` from Client.give_up" in answered.message


def test_the_remedy_shows_the_bug(engine):
    unfair = replaced(RETRY, ("give_up\n        fair\n", "give_up\n"))
    assert verdict_of(unfair, engine_named(engine)).outcome is Outcome.VIOLATED


def test_an_excluded_fair_step_is_harmless_if_no_state_needs_it_forever(engine):
    verdict = verdict_of(replaced(RETRY, ("recovering := true", "recovering := false")), engine_named(engine))
    assert verdict.outcome is Outcome.PASSED and not any(DEAD_END in gap for gap in list_gaps(verdict))


def test_a_state_that_an_assumption_about_states_excludes_is_listed_as_not_covered(engine):
    edits = (*STUCK["no limit"], ("no Client.give_up", "not Server.recovering"))
    verdict = verdict_of(replaced(RETRY, *edits), engine_named(engine))
    assert verdict.outcome is Outcome.PASSED and any(
        f"after `Server crash`, {DEAD_END}" in gap for gap in list_gaps(verdict)
    )
