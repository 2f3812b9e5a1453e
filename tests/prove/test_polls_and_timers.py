"""Checks and proofs with `fair lossy by kind`, and with slow steps that take turns. Each design has broken twins."""

import pytest
from quorate.export.tla import export
from quorate.formatting.formatter import format_unchecked
from quorate.prove.liveness.plan import add_liveness_obligations
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.solver.finite_scope import FiniteCheck, UnsatCore, uniform_scope
from quorate.search.liveness.check import check_liveness
from quorate.search.liveness.reference import ReferenceRuns
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import PropertyResult, Status

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees
from tests.language.typed import diagnostics
from tests.prove.fair_runs import Runs
from tests.prove.proving import spec, verdict
from tests.prove.random_rankings import Generator

pytestmark = pytest.mark.slow

POLL = """spec Poll

order Version from zero

message Get from Client to Register
message Current(version: Version) from Register to Client
network fair lossy by kind, duplicating, reordering

single role Client
    durable done: Bool = false

    timeout get
        fair
        require not done
        send Get to Register

    on Current(m)
        done := true

single role Register
    durable version: Version = zero

    action write
        version := version.next

    on Get
        send Current(version) to Client

liveness Goal
    eventually Client.done

proof Goal
    decreases {b in Bool | not Client.done}

instance small
    Version = 3
    allow deadlock
"""
POLL_IN_BAG = replaced(POLL, ("duplicating, ", "")) + "    messages <= 2\n"

TIMERS = """spec Timers
message Poll from Client to Server
network reordering
single role Client
    timeout poll
        fair
        send Poll to Server
single role Server
    durable expired: Bool = false
    durable heard: Bool = false
    on Poll
        fair
        heard := not heard
    timeout deadline
        fair
        expired := true
liveness Goal
    assuming slow timeouts
    eventually Server.expired
proof Goal
    decreases {b in Bool | not Server.expired}
instance small
    messages <= 2
    allow deadlock
"""
TIMERS_ON_LINKS = replaced(TIMERS, ("network reordering", "network fair lossy, duplicating, reordering"))
ASKING = "    timeout poll", "    action ask\n        send Poll to Server\n    timeout poll"

CAMPAIGN = """spec Campaign
state phase: 0..2 = 0
action advance
    fair
    phase := min(phase + 1, 2)
timeout give_up
    phase := 0
liveness Goal
    assuming slow timeouts requiring phase != 2
    eventually always phase == 2
proof Goal
    decreases {i in 0..2 | i > phase}
instance only
    allow deadlock
"""

DESIGNS = {"poll": POLL, "bag": POLL_IN_BAG, "timers": TIMERS, "links": TIMERS_ON_LINKS, "campaign": CAMPAIGN}
TWINS = {
    "only equal messages": (POLL, (" by kind", "")),
    "only equal messages in a bag": (POLL_IN_BAG, (" by kind", "")),
    "no retry": (POLL, ("        fair\n", "")),
    "only the first version counts": (POLL, ("done := true", "done := done or m.version == zero")),
    "only the first version is taken": (POLL, ("done := true", "require m.version == zero\n        done := true")),
    "a reply is optional": (POLL, ("    on Get\n", "    on Get\n        pick b in Bool\n        if b\n    ")),
    "polls keep fair links busy": (TIMERS_ON_LINKS, ("timeout poll", "action poll")),
    "each poll resets the deadline": (TIMERS, ("expired := true", "require heard\n        expired := true")),
    "polls are not slow": (TIMERS, ("timeout poll", "action poll")),
    "requests are not slow": (TIMERS, ASKING),
    "the deadline is not fair": (TIMERS, ("fair\n        expired", "expired")),
    "the deadline is ruled out": (TIMERS, ("slow timeouts", "slow timeouts requiring Server.heard")),
    "the leader gives up": (CAMPAIGN, (" requiring phase != 2", "")),
    "the candidate is slow too": (CAMPAIGN, ("action advance", "timeout advance")),
}


def checked(text: str) -> tuple[PropertyResult, ...]:
    loaded = spec(text)
    return check_liveness(loaded, loaded.instances[0], lambda steps, _: ReferenceRuns(steps, UNLIMITED)).properties


def is_proved(text: str) -> bool:
    return next(p for p in verdict(text).properties if p.name == "Goal").status is Status.HOLDS


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", DESIGNS)
def test_a_design_holds_and_is_proved(name: str) -> None:
    assert [result.status for result in checked(DESIGNS[name])] == [Status.HOLDS]
    assert is_proved(DESIGNS[name])


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("name", TWINS)
def test_a_broken_twin_is_violated_and_not_proved(name: str) -> None:
    text = replaced(*TWINS[name])
    assert [result.status for result in checked(text)] == [Status.VIOLATED]
    assert not is_proved(text)


def test_a_counterexample_names_the_choice_only_if_changing_messages_are_lost() -> None:
    assert "`fair lossy by kind`" in checked(replaced(POLL, (" by kind", "")))[0].message
    assert "by kind" not in checked(replaced(POLL, (" by kind", ""), ("        fair\n", "")))[0].message


def test_each_sender_has_a_link_of_its_own() -> None:
    text = replaced(
        POLL,
        ("spec Poll\n", "spec Poll\nsort Register\n"),
        ("single role Register", "role Register"),
        ("done: Bool = false", "heard: Set[Register] = {}"),
        ("timeout get", "timeout get(r in Register)"),
        ("        require not done\n", ""),
        ("send Get to Register", "send Get to r"),
        ("done := true", "heard := heard union {m.from}"),
        ("eventually Client.done", "eventually Client.heard == Register"),
        ("{b in Bool | not Client.done}", "{r in Register | r not in Client.heard}"),
        ("Version = 3", "Version = 2\n    Register = 2"),
    )
    assert [(result.status, result.only_within_bounds) for result in checked(text)] == [(Status.HOLDS, False)]
    assert is_proved(text)


def test_the_duplicates_of_one_message_end() -> None:
    text = replaced(
        POLL,
        ("send Get to Register", "done := true\n        send Get to Register"),
        (
            "    on Current(m)\n        done := true",
            "    durable odd: Bool = false\n    on Current\n        odd := not odd",
        ),
        ("eventually Client.done", "eventually always Client.odd or not Client.done"),
        ("odd := not odd", "odd := not odd\n    action repair\n        fair\n        odd := true"),
        ("version := version.next", "skip"),
    )
    assert checked(text)[0].status is Status.HOLDS
    assert checked(replaced(text, (" by kind", "")))[0].status is Status.VIOLATED


def test_an_assumption_that_contradicts_the_turn_of_a_slow_step_gives_no_verdict() -> None:
    text = replaced(TIMERS, ("    eventually Server.expired", "    assuming not Server.expired\n    eventually false"))
    (result,) = checked(text)
    assert result.status is Status.UNKNOWN
    assert "no fair run" in result.message


def test_the_words_are_formatted_and_exports_step_aside() -> None:
    assert format_unchecked(Source("poll.spec", replaced(POLL, (" by kind", "  by   kind")))) == POLL
    (error,) = diagnostics(replaced(POLL, ("by kind", "by kinds")))
    assert (error.code, "fair lossy by kind" in error.hint) == ("Q0405", True)
    with pytest.raises(SpecError, match="fair lossy by kind"):
        export(loaded := spec(POLL), loaded.instances)


def test_the_export_has_the_same_turns() -> None:
    case = Case(TIMERS)
    assert export_agrees(case) is None
    goal = export(case.spec, [case.decl])[-1].text.partition("Goal ==")[2]
    assert "slow_step_1_waits" in goal and "other_steps_end" in goal


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("seed", [*range(6), 26, 120])  # the last two depend on the turns
def test_random_slow_steps_agree_with_the_definition(seed: int) -> None:
    text = Generator(seed).slow_spec(claims=4, choices=2 * (seed % 4 == 3))
    loaded = spec(text)
    runs = Runs(loaded)
    false = {p.name for p in loaded.liveness if runs.violate(p)}
    assert {result.name for result in checked(text) if result.status is Status.VIOLATED} == false
    plan = add_liveness_obligations(plan_obligations(loaded))
    check = FiniteCheck(uniform_scope(plan, 2), 5.0)
    try:
        for o in plan.obligations:
            if o.about in false and not isinstance(check.decide((*o.givens, *o.hypotheses), o.goal, False), UnsatCore):
                false.remove(o.about)
    finally:
        check.close()
    assert not false


SPINNER = """spec Spinner
order Slot from zero
state used: Set[Slot] = {}
state slot: Slot = zero
state is_odd: Bool = false
state done: Bool = false
action spin(s in Slot)
    fair
    slot := s.next
    is_odd := not is_odd
action clear
    require forall s in Slot: s in used
    used := {}
timeout finish
    fair
    done := true
liveness Done
    assuming slow timeouts
    eventually done
proof Done
    decreases {b in Bool | not done}
instance one
    Slot = 3
"""


def test_a_step_that_one_parameter_takes_past_the_end_of_an_order_keeps_slow_steps_waiting() -> None:
    (result,) = verdict(SPINNER).properties
    assert result.status is Status.UNKNOWN and "the end of the order `Slot`" in result.message


TICKETS = """spec Tickets
order Ticket from zero
state issued: Set[Ticket] = {}
state cur: Ticket = zero
state phase: 0..2 = 0
action follow(t in Ticket)
    fair
    require t.next == cur and t in issued
    issued := issued minus {t}
action issue
    issued := issued union {cur}
    cur := cur.next
action advance
    fair
    phase := min(phase + 1, 2)
timeout give_up
    phase := 0
liveness Goal
    assuming slow timeouts
    eventually always phase == 2
proof Goal
    decreases {i in 0..2 | i > phase}
reachable R
    phase == 1
instance two
    Ticket = 3
"""


def test_a_fair_step_that_tries_the_successor_of_each_element_excludes_no_slow_step() -> None:
    assert not is_proved(TICKETS)
