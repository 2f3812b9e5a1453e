"""An assumption that leaves a reachable state without a fair run must not hide a bug there."""

import pytest
from quorate.verdict import Outcome, Status

from tests.edits import replaced
from tests.search.exploring import engine_named, result, verdict_of

pytestmark = [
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
RESTART = "    on restart\n        recovering := true\n"
REPAIR = (
    "    on Request",
    "    action repair\n        require recovering\n        recovering := false\n    on Request",
)
HEARTBEAT = [
    ("network", "message Beat from Server to Client\nnetwork"),
    ("    on Reply", "    on Beat\n        skip\n    on Reply"),
    ("    on Request", "    action beat\n        fair\n        send Beat to Client\n    on Request"),
]
LOSES = (
    ("network reordering", "network lossy, reordering"),
    ("    eventually", "    assuming no lose Request\n    assuming no lose Reply\n    eventually"),
)
ROUNDS = [
    ("message Request", "order Round from zero\nmessage Request"),
    ("    durable waiting", "    durable round: Round = zero\n    durable waiting"),
    ("waiting := true", "waiting := true\n        round := round.next"),
    ("messages <= 2", "Round = 3"),
]
STUCK = {
    "losses and rounds that end": [*LOSES, *ROUNDS],
    "another crash would help": [("recovering := true", "recovering := not recovering")],
    "a step that is not fair would help": [REPAIR],
    "a step that is not fair would help again and again": [
        REPAIR,
        ("    assuming no Server.crash\n", ""),
        ("    eventually Client.answered", "    assuming no Server.crash\n    always eventually Client.answered"),
    ],
    "other fair steps meet the limit": HEARTBEAT,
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


def test_a_state_that_only_a_crash_would_leave_is_stuck(engine):
    edits = ("durable recovering", "volatile recovering"), ("on restart", "action reload")
    verdict = verdict_of(replaced(RETRY, *edits), engine_named(engine))
    assert verdict.outcome is Outcome.UNKNOWN and "`Server reload`" in result(verdict, "Answered").message


def test_a_strongly_fair_step_may_be_enabled_only_where_the_goal_is_true(engine):
    text = """
state leads: Bool = true
state broken: Bool = false
state settled: Bool = false
action settle
    fair
    require leads and not broken and not settled
    settled := true
action reload
    require not settled
    broken := true
action lose_lead
    fair
    require broken and leads
    leads := false
action regain
    fair
    require not leads
    leads := true
action step_down
    strongly fair
    require leads and not settled
    leads := false
liveness Stable
    assuming no step_down
    eventually always leads
instance i
    allow deadlock
"""
    assert result(verdict_of(text, engine_named(engine)), "Stable").status is Status.UNKNOWN


def test_a_loop_that_needs_a_step_that_is_not_fair_is_no_way_out(engine):
    text = """
state phase: 0..2 = 0
state turn: Bool = false
action jam
    require phase == 0
    phase := 1
action repair
    require phase == 1
    phase := 2
action finish
    fair
    require phase == 2
    phase := 0
timeout retry
    fair
    require phase == 1
    turn := not turn
liveness Works
    assuming no retry
    always eventually phase == 0
instance i
    allow deadlock
"""
    works = result(verdict_of(text, engine_named(engine)), "Works")
    assert works.status is Status.UNKNOWN and works.message.startswith("after `jam`,")


@pytest.mark.parametrize("most", [2, 5])
def test_a_state_that_only_a_limit_keeps_stuck_is_harmless(most, engine):
    text = replaced(
        RETRY,
        (RESTART, ""),
        ("network", "message Log from Server to Client\nnetwork"),
        ("    on Reply", "    on Log\n        skip\n    on Reply"),
        ("send Reply to Client", "send Reply to Client\n            send Log to Client"),
        ("messages <= 2", f"messages <= {most}"),
    )
    verdict = verdict_of(text, engine_named(engine))
    assert verdict.outcome is Outcome.PASSED and not result(verdict, "Answered").only_within_bounds


NEEDS_RETRIES = {
    "losses": [(RESTART, ""), *LOSES],
    "losses and a limit on retries": [(RESTART, ""), *LOSES, ("messages <= 2", "timeouts <= 1")],
    "losses and rounds that end": [(RESTART, ""), *LOSES, *ROUNDS],
    "a fair repair": [REPAIR, ("action repair\n", "action repair\n        fair\n")],
    "an assumed repair": [REPAIR, ("no Server.crash", "not Server.recovering")],
}


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("form", NEEDS_RETRIES)
def test_a_correct_design_may_need_the_excluded_step_for_a_while(form, engine):
    text = replaced(RETRY, *NEEDS_RETRIES[form])
    unfair = replaced(text, ("give_up\n        fair\n", "give_up\n"))
    assert [verdict_of(each, engine_named(engine)).outcome for each in (text, unfair)] == [
        Outcome.PASSED,
        Outcome.VIOLATED,
    ]


def test_the_remedy_shows_the_bug(engine):
    unfair = replaced(RETRY, ("give_up\n        fair\n", "give_up\n"))
    assert verdict_of(unfair, engine_named(engine)).outcome is Outcome.VIOLATED


def test_an_excluded_fair_step_is_harmless_if_no_state_needs_it_forever(engine):
    verdict = verdict_of(replaced(RETRY, ("recovering := true", "recovering := false")), engine_named(engine))
    assert verdict.outcome is Outcome.PASSED and not any(DEAD_END in gap for gap in verdict.not_covered)


def test_a_state_that_an_assumption_about_states_excludes_is_listed_as_not_covered(engine):
    edits = (*STUCK["no limit"], ("no Client.give_up", "not Server.recovering"))
    verdict = verdict_of(replaced(RETRY, *edits), engine_named(engine))
    assert verdict.outcome is Outcome.PASSED and any(
        f"after `Server crash`, {DEAD_END}" in gap for gap in verdict.not_covered
    )
