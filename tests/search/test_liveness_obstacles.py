"""An open liveness result names its obstacle and a fix, and a run that is stuck names the messages that it ignores."""

import pytest
from quorate.search.liveness import diagnosis
from quorate.search.liveness.disproving.unbounded.find import UnboundedRunSearch
from quorate.search.liveness.proving import over_approximation
from quorate.support.budget import Stopped
from quorate.support.work import TooCostly
from quorate.verdict import Outcome, Status, Verdict

from tests.edits import replaced
from tests.search.exploring import result, verdict_of

pytestmark = pytest.mark.slow

CHECK = "quorate check t.spec -i i"


def note_on(verdict: Verdict, start: str) -> str:
    (note,) = (note for note in verdict.notes if note.startswith(start))
    return note


# --- a fair step uses up a bound --------------------------------------------------------------------

RESTLESS = """
    order Round from zero
    state round: Round = zero
    state done: Bool = false
    timeout advance
        fair
        round := round.next
        done := false
    action finish
        fair
        require round != zero and size({r in Round | r > round}) > 0
        done := true
    liveness L
        always eventually done
    instance i
        Round = 3
    """
BUSY = """
    type Count = 0..
    state count: Count = 0
    state done: Bool = false
    timeout work
        fair
        count := count + 1
        done := count * count == 1600
    liveness L
        eventually done
    instance i
        Count <= 2
    """


@pytest.mark.parametrize(
    ("text", "fact", "fix"),
    [
        (RESTLESS, "the end of Round disables the fair step `advance`", f"run: {CHECK} --set Round=6"),
        (BUSY, "the limit Count <= 2 disables the fair step `work`", f"run: {CHECK} --set Count=5"),
        (
            replaced(BUSY, ("Count <= 2", "Count <= 9\n        timeouts <= 2")),
            "the limit timeouts <= 2 disables the fair step `work`",
            f"run: {CHECK} --set timeouts=none",
        ),
        (
            replaced(BUSY, ("Count <= 2", "Count <= 9\n        constraint count < 3")),
            "the constraint `count < 3` disables the fair step `work`",
            "weaken the constraint",
        ),
    ],
    ids=["order", "number", "timeouts", "constraint"],
)
def test_an_undecided_property_names_the_bound_and_the_fair_step(text: str, fact: str, fix: str) -> None:
    verdict = verdict_of(text)
    assert verdict.reason == f"L is not decided: each fair run goes beyond the bounds of the instance: {fact}"
    assert result(verdict, "L").message.endswith(fix) and verdict.outcome is Outcome.UNKNOWN


# --- vacuous because of a bound ---------------------------------------------------------------------

RARE = """
    state tries: 0..3 = 0
    timeout retry
        require tries < 3
        tries := tries + 1
    liveness L
        tries == 3 leads to tries > 0
    instance i
        timeouts <= 1
        allow deadlock
    """
LATE = """
    order Round from zero
    state round: Round = zero
    state steps: 0..3 = 0
    action advance
        round := round.next
        steps := min(steps + 1, 3)
    liveness L
        steps == 3 leads to steps > 0
    instance i
        Round = 2
    """
CROWDED = """
    message Ping from Sender to Receiver
    network reordering
    single role Sender
        durable pings: 0..3 = 0
        action ping
            require pings < 3
            pings := pings + 1
            send Ping to Receiver
    single role Receiver
        on Ping
            require false
    liveness L
        Sender.pings == 3 leads to Sender.pings > 0
    instance i
        messages <= 2
        allow deadlock
    """


@pytest.mark.parametrize(
    ("text", "fact", "setting"),
    [
        (RARE, "the limit timeouts <= 1 disables `retry`", "timeouts=none"),
        (LATE, "the end of Round disables `advance`", "Round=4"),
        (CROWDED, "the limit messages <= 2 disables `Sender.ping`", "messages=5"),
    ],
    ids=["timeouts", "order", "messages"],
)
def test_a_larger_bound_shows_the_cause_of_vacuity(text: str, fact: str, setting: str) -> None:
    verdict = verdict_of(text)
    assert "is never true, but only because of a bound; only within" in result(verdict, "L").message
    expected = f"L is vacuous only because {fact}; to check more, run: {CHECK} --set {setting}"
    assert note_on(verdict, "L is vacuous") == expected and result(verdict, "L").vacuous


def test_a_cause_that_no_search_confirms_is_a_possibility() -> None:
    verdict = verdict_of(replaced(RARE, ("timeouts <= 1", "constraint tries < 2")))
    assert ", perhaps only because of a bound" in result(verdict, "L").message
    assert note_on(verdict, "L may") == (
        "L may be vacuous only because the constraint `tries < 2` disables `retry`; "
        "to check more, weaken the constraint"
    )


def test_a_bound_is_not_blamed_if_the_property_is_vacuous_without_it() -> None:
    verdict = verdict_of(replaced(RARE, ("tries == 3 leads", "tries > 3 leads")))
    assert result(verdict, "L").vacuous and "because" not in result(verdict, "L").message
    assert not any("vacuous" in note for note in verdict.notes)


def test_an_assumption_that_needs_endless_crashes_names_their_limit(monkeypatch) -> None:
    monkeypatch.setattr(UnboundedRunSearch, "find_with_more_faults", lambda *_: None)  # it would find the violation
    text = """
        order Boot from zero
        single role Job
            fault crash where stuck
            durable boot: Boot = zero
            durable last: Boot? = none
            volatile stuck: Bool = false
            on restart
                boot := boot.next
            action work
                fair
                last := boot
                stuck := last >= boot
        liveness L
            assuming always eventually not Job.stuck
            eventually Job.last > Job.boot
        instance i
            Boot = 3
            crashes <= 1
            allow deadlock
        """
    assert result(verdict_of(text), "L").message == (
        "no fair run satisfies the assumptions; "
        "L may be vacuous only because the limit crashes <= 1 disables `Job.crash`; "
        f"to check more, run: {CHECK} --set crashes=none"
    )


# --- only within the bounds -------------------------------------------------------------------------

WEARING = """
    constant top: Int
    state wear: 0..top = 0
    state done: Bool = false
    timeout slip
        require not done and wear < top
        wear := wear + 1
    action finish
        fair
        require wear < top
        done := true
    liveness L
        eventually done
    instance i
        top = 5000
        timeouts <= 2
        allow deadlock
    """


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("edits", "number", "fix"),
    [
        ((), "`top`, which is 5,000", f"run: {CHECK} --set top=10"),
        (
            (("constant top: Int", "define top = 5000"), ("        top = 5000\n", "")),
            "`top`, which is 5,000",
            "change it in the spec",
        ),
        (
            (("0..top", "Count"), ("constant", "type Count = 0..\n    constant"), ("timeouts <= 2", "Count <= 2")),
            "`top`, which is 5,000",
            f"run: {CHECK} --set top=10",
        ),
    ],
    ids=["range", "definition", "unbounded"],
)
def test_a_large_constant_is_named(
    edits: tuple[tuple[str, str], ...], number: str, fix: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(over_approximation, "_MIN_STATES", 4_000)
    verdict = verdict_of(replaced(WEARING, *edits))
    assert result(verdict, "L").only_within_bounds
    assert note_on(verdict, "L is not shown") == (
        f"L is not shown beyond the bounds: the searches there may have ended before a run reaches {number}; "
        f"to check a small value, {fix}"
    )


def test_properties_with_the_same_obstacle_share_a_note() -> None:
    edits = (
        ("top = 5000\n        timeouts <= 2", "top = 5\n        constraint wear < 2"),
        ("    instance", "    liveness M\n        always eventually done\n    instance"),
        ("        require wear < top\n        done", "        done"),
    )
    assert note_on(verdict_of(replaced(WEARING, *edits)), "L and M are not") == (
        "L and M are not shown beyond the bounds: the constraint `wear < 2` disables `slip`; "
        "to check more, weaken the constraint"
    )


# --- ignored messages -------------------------------------------------------------------------------

IMPATIENT = """
    message Ask from Client to Server
    message Answer from Server to Client
    network lossy, duplicating, reordering
    single role Server
        on Ask
            send Answer to Client
    single role Client
        durable asked: Bool = false
        durable patient: Bool = true
        durable done: Bool = false
        action ask
            fair
            require not asked
            asked := true
            send Ask to Server
        timeout give_up
            require asked
            patient := false
        on Answer
            done := done or patient
    fair handlers
    liveness L
        eventually Client.done
    instance i
        allow deadlock
        messages <= 3
    """


@pytest.mark.parametrize(
    "edits",
    [
        (),
        (("lossy, duplicating, reordering", "reordering"),),
        (("lossy, duplicating, reordering", "fifo"),),
        (("network lossy", "network fair lossy"), ("require not asked", "require not done")),
    ],
    ids=["set", "bag", "queue", "fair-lossy"],
)
def test_a_stuck_run_names_the_ignored_message_but_not_one_that_is_answered(edits: tuple[tuple[str, str], ...]) -> None:
    found = result(verdict_of(replaced(IMPATIENT, *edits)), "L")
    assert found.status is Status.VIOLATED
    assert found.message.endswith("; `Client` receives `Answer` and ignores it") and "`Ask`" not in found.message


def test_a_message_that_has_had_an_effect_is_not_ignored() -> None:
    found = result(verdict_of(replaced(IMPATIENT, ("done or patient", "true"), ("Client.done", "false"))), "L")
    assert found.status is Status.VIOLATED and "ignores" not in found.message


@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "reordering", "fifo"])
def test_a_stuck_run_names_the_handler_that_refuses_a_message(network: str) -> None:
    edits = ("lossy, duplicating, reordering", network), ("done := done or", "require patient\n            done :=")
    found = result(verdict_of(replaced(IMPATIENT, *edits)), "L")
    assert found.message.endswith("; `Answer` was sent, but `Client.on Answer` is not enabled for it")


@pytest.mark.parametrize("failure", [TooCostly(), Stopped("time"), MemoryError(), ValueError()], ids=repr)
def test_a_diagnosis_that_fails_keeps_the_result(monkeypatch: pytest.MonkeyPatch, failure: BaseException) -> None:
    text = """
        single role S
            fault crash
            durable boots: 0..2 = 0
            on restart
                boots := min(boots + 1, 2)
        liveness L
            S.boots == 2 leads to S.boots == 0
        instance i
            crashes <= 0
            allow deadlock
        """
    meters = []

    def fail(_: object, meter: object) -> None:
        meters.append(meter)
        raise failure

    expected = result(verdict_of(text), "L")
    monkeypatch.setattr(diagnosis, "MeteredInterpreter", fail)
    assert result(verdict_of(text), "L") == expected and expected.status is Status.HOLDS and meters
