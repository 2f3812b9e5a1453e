"""Each run that may violate a property beyond the bounds is confirmed, refuted, or shown as open."""

from enum import Enum
from pathlib import Path
from random import Random
from unittest.mock import patch

import pytest
from quorate.language.load import load
from quorate.search.check import check
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.disproving.unbounded import attempt, find
from quorate.search.liveness.disproving.unbounded.find import UnboundedRunSearch
from quorate.search.liveness.graphs import liveness_graph_specs
from quorate.search.options import Options
from quorate.support.budget import Stopped
from quorate.support.work import TooCostly
from quorate.verdict import Outcome, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.search.exploring import engine_named, first, result, spec_of, verdict_of

Answer = Enum("Answer", "VIOLATED UNKNOWN CLEAN")
VIOLATED, UNKNOWN, CLEAN = Answer


def answer(text, engine="interpreter"):
    """CLEAN: no run is shown. The two other answers have one."""
    found = result(verdict_of(text, engine_named(engine), threads=1), "L")
    if found.trace is not None:
        return VIOLATED if found.status is Status.VIOLATED else UNKNOWN
    return CLEAN


BACKOFF = """
type Count = 0..
state delay: Count = 1
state total: Count = 0
state done: Bool = false
define twice(n in Count) = 2 * n
action call
    fair
    require not done
    pick answered in Bool
    if answered
        done := true
    else
        delay := delay * 2
liveness L
    eventually done
instance small
    Count <= 8
    allow deadlock
"""


def backoff(*statements, more=""):
    return replaced(BACKOFF, ("delay := delay * 2", "\n        ".join(statements)), ("liveness", f"{more}\nliveness"))


def rescue(guard):
    return f"action rescue\n    fair\n    require {guard}\n    done := true"


@pytest.mark.parametrize(
    "update",
    [
        "delay * 2",
        "twice(delay) + 1",
        "delay + delay",
        "delay * 100",
        "delay + 100",
        "delay * delay + 1",
        "delay * 3 / 2 + 1",
        "max(delay * 2, 50)",
        "if delay < 1000 then delay * 2 else 1",
        "if delay < 1000 then delay * 2 else delay + 1",
        "if delay % 2 == 0 then delay + 1 else delay * 2",
    ],
)
def test_a_number_that_grows_can_repeat_a_loop(update):
    assert answer(backoff(f"delay := {update}")) is VIOLATED
    assert answer(backoff(f"let later = {update}", "delay := later")) is VIOLATED


@pytest.mark.parametrize("total", ["total + 1", "total + delay", "delay", "3 * total + 1"])
def test_numbers_can_grow_at_different_rates(total):
    assert answer(backoff(f"total := {total}", "delay := delay * 2")) is VIOLATED


@pytest.mark.parametrize(
    ("guard", "expected"),
    [
        ("delay > 100", CLEAN),
        ("delay > 1000000000", CLEAN),
        ("delay / 1000 > 1000", CLEAN),
        ("delay > 1000 * total", UNKNOWN),  # no recurrent set shows that these two stay enabled
        ("delay % 1048576 == 0", UNKNOWN),
        ("delay / 1000000000 > 1000000000", UNKNOWN),
        ("delay == 1048576", VIOLATED),  # it is enabled only once
        ("delay % 3 == 0", VIOLATED),
        ("delay < total", VIOLATED),
    ],
)
def test_a_fair_step_can_end_a_backoff_late(guard, expected):
    assert answer(backoff("total := total + 1", "delay := delay * 2", more=rescue(guard))) is expected


@pytest.mark.parametrize("test", ["delay == 1048576", "delay in {1048576}", "size({delay, 1048576}) == 1"])
def test_a_backoff_can_end_at_one_value(test):
    assert answer(backoff("delay := delay * 2", f"done := {test}")) is CLEAN


def test_a_backoff_can_count_its_attempts_with_an_order():
    more = "order Try from zero\nstate now: Try = zero"
    assert answer(backoff("delay := delay * 2", "now := now.next", more=more) + "    Try = 3\n") is VIOLATED


def test_a_run_whose_rounds_get_longer_is_shown():
    wait = "action wait\n    fair\n    require total > 0\n    total := total - 1"
    text = backoff("delay := delay * 2", "total := delay", more=wait)
    assert answer(replaced(text, ("not done", "not done and total == 0"))) is UNKNOWN


@pytest.mark.parametrize("period", [5, 10, 45])
def test_a_loop_must_be_fair_for_a_whole_period(period):
    more = replaced(rescue(f"delay % {period} == 0"), ("fair", "strongly fair"))
    assert answer(backoff("delay := delay + 1", more=more)) is CLEAN


@pytest.mark.parametrize(
    ("clause", "expected"),
    [
        ("eventually always done or delay > 20", UNKNOWN),
        ("eventually always done or delay < 20", VIOLATED),
        ("eventually always done or delay % 16 != 0", VIOLATED),
        ("delay > 20 leads to done", VIOLATED),
    ],
)
def test_a_clause_can_change_its_value_beyond_the_bound(clause, expected):
    assert answer(replaced(backoff("delay := delay + 1"), ("eventually done", clause))) is expected


def test_a_harmless_fair_step_does_not_refute_a_livelock():
    alarm = "state odd: Bool = false\nstate lit: Bool = false\naction alarm\n    strongly fair\n"
    alarm += "    require odd and delay > 5000\n    lit := not lit"
    assert answer(backoff("delay := delay * 2", "odd := not odd", more=alarm)) is VIOLATED


@pytest.mark.parametrize("good", [1, 2])
def test_each_choice_after_the_end_of_a_loop_is_tried(good):
    choice = "state way: 0..2 = 0\naction choose_way\n    fair\n    require delay > 5000 and way == 0\n"
    choice += f"    pick w in 1..2\n    way := w\n{rescue(f'way == {good}')}"
    text = replaced(backoff("delay := delay * 2", more=choice), ("not done", "not done and delay <= 5000"))
    with patch("quorate.search.liveness.check.LargerInstances.find_violation", return_value=None):
        assert answer(text) is VIOLATED


def test_a_choice_below_a_growing_number_keeps_that_number_small():
    (run,) = verdict_of(backoff("pick jitter in 0..delay", "delay := 2 * delay + jitter")).doubts
    assert "for 7 rounds" in run.message


ROTATION = """
sort Node
type View = 0..
constant F: 0..5
state view: View = 0
state leader: (0..40)? = 0
timeout suspect
    fair
    require leader != none
    view := view + 1
    leader := none
action install
    fair
    leader := view % 3
liveness L
    eventually always leader != none
instance small
    Node = 4
    F = 2
    View <= 6
    allow deadlock
"""


@pytest.mark.parametrize(
    "leader", ["view % 3", "(view + 1) % size(Node)", "view % (2 * F + 1)", "view % 20", "view / 2 % 3", "2 * view % 5"]
)
def test_a_remainder_by_a_constant_is_periodic(leader):
    assert answer(replaced(ROTATION, ("view % 3", leader))) is VIOLATED


@pytest.mark.parametrize("last", ["view % 13 == 12", "view % 40 == 39", "view % 7 == 6 and view % 9 == 8"])
def test_a_remainder_can_end_a_loop_late(last):
    assert answer(replaced(ROTATION, ("require leader != none", f"require leader != none and not ({last})"))) is CLEAN


RETRIES = """
message Order from Client to Shop
message Confirm from Shop to Client
network fair lossy, reordering
single role Client
    durable tries: 0..30 = 0
    durable confirmed: Bool = false
    timeout retry
        fair
        require not confirmed and tries < 3
        tries := tries + 1
        send Order to Shop
    on Confirm
        confirmed := true
single role Shop
    on Order
        send Confirm to Client
liveness L
    eventually Client.confirmed
instance small
    timeouts <= 2
    allow deadlock
"""
UNBOUNDED = ("0..30", "Count"), ("message Order", "type Count = 0..\nmessage Order"), ("timeouts <= 2", "Count <= 2")
NETWORKS = ["fair lossy, reordering", "fair lossy, duplicating, reordering", "lossy, reordering\nfair handlers"]


@pytest.mark.parametrize("network", NETWORKS)
@pytest.mark.parametrize("most", [3, 25])
def test_a_client_that_gives_up_beyond_a_bound_is_violated(network, most):
    text = replaced(RETRIES, (NETWORKS[0], network), ("tries < 3", f"tries < {most}"))
    assert answer(text) is answer(replaced(text, *UNBOUNDED)) is VIOLATED
    with patch.object(UnboundedRunSearch, "find", return_value=None):  # the run of the wider system is enough
        assert answer(text) is answer(text, "evaluator") is VIOLATED


@pytest.mark.parametrize("most", [20, 5000])
def test_a_client_that_doubles_its_delay_and_gives_up_is_violated(most):
    edits = ("tries < 3", f"tries < {most}"), ("tries + 1", "2 * tries + 1")
    assert answer(replaced(RETRIES, *UNBOUNDED, *edits)) is VIOLATED


def test_a_request_can_carry_a_number_that_doubles():
    edits = (" and tries < 3", ""), ("tries + 1", "2 * tries + 1"), ("Order to", "Order(tries) to")
    assert answer(replaced(RETRIES, *UNBOUNDED, *edits, ("Order from", "Order(n: Count) from"))) is VIOLATED


@pytest.mark.parametrize("test", ["lost", "not lost"])
def test_the_replay_of_a_wider_run_keeps_its_choices(test):
    text = f"""
        type Count = 0..
        state n: Count = 1
        state idle: Count = 0
        state tries: 0..4 = 0
        state heard: Bool = false
        state done: Bool = false
        timeout retry
            tries := min(tries + 1, 4)
        action finish
            fair
            require tries < 4 or idle > 5 or heard
            done := true
        action tick
            fair
            require tries == 4
            pick lost in Bool
            n := n + 1
            heard := heard or {test}
        liveness L
            eventually done
        instance i
            timeouts <= 2
            Count <= 4
        """
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(text) is VIOLATED


ATTEMPTS = """
type Count = 0..
state n: Count = 20
state tries: 0..12 = 0
state done: Bool = false
timeout retry
    require tries < 12
    tries := tries + 1
    pick ok in Bool
    if ok
        n := n + 1
action finish
    fair
    require tries < 12 or n > 20
    done := true
liveness L
    eventually done
instance i
    timeouts <= 1
    Count <= 22
    allow deadlock
"""


@pytest.mark.parametrize("test", ["if ok", "if not ok"])
def test_the_steps_before_a_loop_keep_their_choices(test):
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(replaced(ATTEMPTS, ("if ok", test))) is VIOLATED


def test_a_bound_that_cannot_be_lifted_refutes_no_run():
    text = replaced(ATTEMPTS, ("Count = 0..", "Count = -1.."), ("if ok", "if true"), (" or n > 20", ""))
    assert answer(text) is answer(replaced(text, ("    timeouts <= 1\n", ""))) is UNKNOWN


def test_a_limit_on_sent_messages_hides_no_run():
    edits = (NETWORKS[0], NETWORKS[1]), ("Order from", "Order(n: 0..3) from"), ("Order to", "Order(tries) to")
    assert answer(replaced(RETRIES, *edits, ("timeouts <= 2", "messages <= 2"))) is VIOLATED


@pytest.mark.parametrize(("stride", "expected"), [(3, VIOLATED), (9, UNKNOWN)])
def test_a_replay_that_uses_up_an_order_refutes_no_run(stride, expected):
    order = ("type Count = 0..", "order Count from zero"), ("= 20", "= zero"), ("Count <= 22", "Count = 3")
    edits = ("if ok", "if true"), (" or n > 20", ""), ("        n := n + 1\n", "        n := n.next\n" * stride)
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(replaced(ATTEMPTS, *order, *edits)) is expected


def test_each_counterpart_of_a_wider_run_is_judged():
    text = """
        type Count = 0..
        message Report(n: Count) from Meter to Log
        network reordering
        single role Meter
            durable phase: 0..9 = 0
            durable count: Count = 0
            timeout tick
                require phase < 8
                phase := phase + 1
                count := count + 1
            action flush
                require phase == 8
                phase := 9
                send Report(1) to Log
                send Report(count) to Log
        single role Log
            durable last: Count = 0
            on Report(m)
                require last == 0
                last := m.n
        liveness L
            initially Meter.phase == 0: always Log.last < 2
        instance i
            allow deadlock
            timeouts <= 1
            Count <= 5
        """
    assert answer(text) is VIOLATED


IDLE_AT_FIRST = """
type Count = 0..
state tries: 0..12 = 0
state phase: 0..4 = 0
state count: Count = 0
state copy: Count = 0
state done: Bool = false
timeout retry
    tries := min(tries + 1, 12)
action finish
    fair
    require tries < 12
    done := true
action advance
    fair
    require tries == 12 and phase < 4
    phase := phase + 1
action tick
    fair
    require phase == 4
    phase := 0
    count := count + 1
action save
    strongly fair
    require phase == 2
    copy := count
liveness L
    eventually done
instance i
    timeouts <= 1
    Count <= 2
"""
TWO_ELEMENTS = """
state n: 0..12 = 0
state done: Bool = false
timeout t
    require n < 12
    n := n + 1
action f
    fair
    require n < 12
    done := true
order E from zero
state a: E = zero
state b: E = zero
state x: Bool = false
action up
    fair
    require b == zero
    b := b.next
action u(e in {a, b})
    strongly fair
    require n == 12 and not x
    x := true
action r
    fair
    x := false
liveness L
    eventually done
instance i
    allow deadlock
    timeouts <= 1
    E = 3
"""
TWO_MESSAGES = """
order E from zero
message P(e: E) from A to B
network lossy, duplicating, reordering
strongly fair handlers
single role A
    durable k: 0..12 = 0
    durable ok: Bool = false
    timeout t
        require k < 12
        k := k + 1
    action f
        fair
        require k < 12
        ok := true
    action s
        fair
        require k == 12
        send P(zero) to B
        send P(zero.next) to B
single role B
    durable x: Bool = false
    on P
        require not x
        x := true
    action r
        fair
        x := false
liveness L
    eventually A.ok
instance i
    allow deadlock
    timeouts <= 1
    E = 3
"""


@pytest.mark.parametrize(
    ("text", "expected"),
    [(TWO_ELEMENTS, VIOLATED), (TWO_MESSAGES, UNKNOWN), (IDLE_AT_FIRST, UNKNOWN)],
    ids=["step", "on", "idle"],
)
def test_a_replay_that_neglects_one_choice_refutes_no_run(text, expected, monkeypatch):
    monkeypatch.setattr(UnboundedRunSearch, "find", lambda *_: None)
    monkeypatch.setattr("quorate.search.liveness.disproving.unbounded.find.search_near_break_offs", lambda *_: None)
    assert answer(text) is expected


def test_a_finite_run_of_the_wider_system_is_replayed():
    text = replaced(RETRIES, ("eventually Client.confirmed", "initially Client.tries == 0: always Client.tries < 3"))
    found = result(verdict_of(text), "L")
    assert found.status is Status.VIOLATED and not found.trace.goes_on


@pytest.mark.parametrize("guard", ["exists k in seen: k % 20 == 0", "size(seen) > 12"])
def test_a_set_of_numbers_can_end_a_loop_late(guard):
    more = f"state seen: Set[Count] = {{}}\n{rescue(guard)}"
    assert answer(backoff("delay := delay + 1", "seen := seen union {delay}", more=more)) is UNKNOWN


UPLOAD = """
order Block from zero
state at: Block = zero
state copied: Bool = false
state tries: 0..3 = 0
state done: Bool = false
action copy
    fair
    if exists b in Block: b > at
        at := at.next
    else
        copied := true
timeout commit
    fair
    require copied and not done and tries < 3
    pick ok in Bool
    done := ok
    tries := tries + 1
liveness L
    {}
instance i
    Block = 3
    timeouts <= 2
    allow deadlock
"""


@pytest.mark.parametrize(
    "clause",
    [
        "initially tries == 0: always tries < 3",
        "initially not done: always tries < 9\n    initially tries == 0: always tries < 3",
        "initially tries == 0: always tries < size(Block)",
        "initially tries == 0: always tries < 3 or exists b in Block: b > at",
        "eventually done",
    ],
)
def test_a_run_past_an_observed_end_is_neither_refuted_nor_confirmed(clause):
    assert answer(UPLOAD.format(clause)) is UNKNOWN


@pytest.mark.parametrize(("more", "expected"), [("", {"Count"}), ("action put(a, b in Count)\n    total := a", set())])
def test_a_number_that_a_step_chooses_keeps_its_bound(more, expected):
    spec = spec_of(backoff("delay := delay + 1", more=f"{rescue('delay > 250')}\n{more}"))
    (graph,) = liveness_graph_specs(spec, first(spec))[1]
    (larger,) = RunClassifier.for_graph(graph, spec, first(spec), Options(), None).bounds.bounds_past_constants()
    assert larger.keys() == expected


@pytest.mark.parametrize("engine", ["interpreter", "evaluator"])
def test_an_undefined_clause_does_not_hide_the_run_of_another(engine):
    clauses = "eventually Client.confirmed", "6 / (25 - Client.tries) > 9 leads to true"
    text = replaced(RETRIES, *UNBOUNDED, ("tries < 3", "tries < 25"), (clauses[0], "\n    ".join(clauses)))
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(text, engine) is VIOLATED


def test_two_readings_of_an_order_do_not_both_refute_a_run():
    assert answer(replaced(UPLOAD.format("eventually done"), ("require copied and", "require"))) is UNKNOWN


def test_a_limit_of_zero_excludes_a_run_of_the_wider_system():
    assert answer(replaced(RETRIES, ("timeouts <= 2", "timeouts <= 0"))) is CLEAN


RESTARTS = """
single role Job
    fault crash
    durable starts: 0..3 = 0
    durable done: Bool = false
    volatile running: Bool = false
    action start
        fair
        require not running and starts < 3
        starts := starts + 1
        running := true
    action finish
        fair
        require running
        done := true
liveness L
    assuming no Job.crash
    eventually Job.done
instance small
    crashes <= 1
    allow deadlock
"""


def test_a_run_with_more_faults_than_the_limit_is_a_violation():
    (violation,) = verdict_of(RESTARTS).failures
    assert "needs crashes=3" in violation.message
    assert answer(replaced(RESTARTS, ("crashes <= 1", "crashes <= 3"))) is VIOLATED


def test_a_limit_on_nodes_that_stop_is_a_claim_of_the_design():
    edits = ("single role", "sort Job\nrole"), ("fault crash", "fault stop"), ("    assuming no Job.crash\n", "")
    verdict = verdict_of(replaced(RESTARTS, *edits, ("Job.done", "exists j in Job: j.done")) + "    Job = 2\n")
    assert verdict.outcome is Outcome.PASSED and not verdict.open_runs
    assert "L needs its limit on crashes: it fails if 2 nodes stop" in verdict.notes


def test_a_run_with_more_faults_does_not_hide_one_without():
    tires = "    durable naps: 0..9 = 0\n    timeout nap\n        naps := min(naps + 1, 9)\n    action start"
    text = replaced(RESTARTS, ("    action start", tires), ("require running", "require running and naps < 9"))
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(text + "    timeouts <= 1\n") is VIOLATED


PAGES = """
order Id from zero
state table: Set[Id] = {}
state done: Set[Id] = {}
state awake: Bool = true
define first(ids in Set[Id]) = {i in ids | size({k in ids | k < i}) < 2}
action insert(i in Id)
    require i not in done
    table := table union {i}
action poll
    fair
    require awake
    let page = first(table)
    done := done union page
    table := table minus page
    awake := page != {}
liveness L
    forall i in Id: i in table leads to i in done
instance small
    Id = 3
    allow deadlock
"""


@pytest.mark.parametrize("page", ["first(table)", "{i in table | size({k in table | k < i}) < 2}"])
def test_a_name_for_a_set_changes_no_verdict(page):
    assert answer(replaced(PAGES, ("first(table)", page))) is VIOLATED


def test_a_run_that_may_owe_its_fairness_to_an_end_is_shown():
    found = result(verdict_of(replaced(PAGES, ("k in ids", "k in Id"))), "L")
    assert found.status is Status.UNKNOWN and found.trace.loop_from == 2 and found.message.endswith("--set Id=6")


@pytest.mark.parametrize("work", [3_000, 6_000, 10_000, 30_000])
def test_a_loop_is_not_dropped_when_the_budget_ends(work, monkeypatch):
    monkeypatch.setattr(attempt, "WORK", work)
    assert answer(BACKOFF) is not CLEAN


THIRD_START = """
single role C
    fault crash
    volatile up: Bool = false
    durable boots: 0..3 = 0
    durable busy: Bool = false
    durable done: Bool = false
    action boot
        fair
        require not up
        up := true
        boots := min(boots + 1, 3)
    action ask
        fair
        require up and not busy
        busy := true
    action answer
        fair
        require busy
        busy := false
        done := done or boots < 3
liveness L
    assuming no C.crash
    eventually C.done
instance i
    crashes <= 1
"""


@pytest.mark.parametrize(
    "edit",
    [
        ("    eventually", "    assuming always eventually taken C.answer\n    eventually"),
        ("liveness L", "strongly fair any C.answer or C.ask\nliveness L"),
        ("liveness L", "fair any C.answer or C.boot\nliveness L"),
    ],
)
def test_a_wider_run_is_replayed_with_its_copies_of_actions(edit):
    text = replaced(THIRD_START, edit)
    assert answer(text) is answer(replaced(text, ("crashes <= 1", "crashes <= 2"))) is VIOLATED
    assert answer(replaced(text, ("boots < 3", "boots < 4"))) is CLEAN


UNHEARD = """
message M from C to B
network fair lossy, duplicating, reordering
single role B
    durable x: Bool = false
    durable got: Bool = false
    action flip
        fair
        x := not x
    on M
        require x
        got := true
"""
IDLE_HANDLER = """
type Count = 0..
message M from C to B
network lossy, duplicating, reordering
single role B
    durable written: Count = 0
    durable saved: Count = 0
    durable x: Bool = false
    action flip
        fair
        x := not x
    action write
        fair
        written := written + 1
    on M
        strongly fair
        require x
        saved := written
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("other", "bound"),
    [(UNHEARD, ""), (replaced(UNHEARD, ("duplicating, ", "")), ""), (IDLE_HANDLER, "    Count <= 2\n")],
    ids=["lost", "lost_from_bag", "idle_handler"],
)
def test_a_message_to_another_node_refutes_no_wider_run(other, bound):
    text = other + replaced(THIRD_START, ("up := true", "up := true\n        send M to B")) + bound
    run = result(verdict_of(text), "L")
    assert run.trace is not None and "crashes=2" in run.message
    assert answer(replaced(text, ("crashes <= 1", "crashes <= 2"))) is VIOLATED
    assert answer(replaced(text, ("boots < 3", "boots < 4"))) is CLEAN


def test_a_wider_run_is_replayed_with_its_losses(monkeypatch):
    busy = "    durable busy: Bool = false\n    action tidy\n        fair\n        busy := not busy\n"
    edits = (NETWORKS[0], NETWORKS[1]), ("    on Order\n", f"{busy}    on Order\n        require not busy\n")
    text = replaced(RETRIES, *edits, ("tries < 3", "tries < 20"))
    monkeypatch.setattr("quorate.search.liveness.disproving.unbounded.find.search_near_break_offs", lambda *_: None)
    with patch.object(UnboundedRunSearch, "find", return_value=None):
        assert answer(text) is VIOLATED
    fixes = (" and tries < 20", ""), ("tries + 1", "min(tries + 1, 20)"), ("        require not busy\n", "")
    assert answer(replaced(text, *fixes)) is CLEAN


def test_an_unfair_wider_run_does_not_hide_a_real_one():
    text = """
        order Epoch from zero
        message Hello(epoch: Epoch) from Client to Server
        message Welcome from Server to Client
        network fair lossy, duplicating, reordering
        single role Client
            fault crash
            volatile up: Bool = false
            durable epoch: Epoch = zero
            durable boots: 0..3 = 0
            durable done: Bool = false
            action boot
                fair
                require not up
                up := true
                epoch := epoch.next
                boots := min(boots + 1, 3)
            action retry
                fair
                require up and not done
                send Hello(epoch) to Server
            on Welcome
                done := done or boots < 3
        single role Server
            on Hello
                send Welcome to Client
        liveness L
            assuming no Client.crash
            eventually Client.done
        instance i
            Epoch = 4
            crashes <= 1
            allow deadlock
        """
    assert (answer(text), answer(replaced(text, ("crashes <= 1", "crashes <= 2")))) == (UNKNOWN, VIOLATED)
    assert answer(replaced(text, ("boots < 3", "boots < 4"))) is CLEAN


def verdict_of_design(name):
    spec = load(Path(__file__).parent / "designs" / f"{name}.spec").spec
    return check(spec, first(spec), Options(threads=1), engine=engine_named("evaluator"))


@pytest.mark.slow
def test_a_remainder_is_periodic_beside_slow_steps_and_old_messages():
    found = result(verdict_of_design("deaf_replica"), "Settles")
    assert found.status is Status.VIOLATED and found.trace.repeats.forever


@pytest.mark.slow
def test_a_result_within_the_bounds_has_its_reason():
    verdict = verdict_of_design("clock_four_clients")
    assert result(verdict, "Stays").only_within_bounds and not verdict.open_runs
    assert any("needs more work than its budget" in note for note in verdict.notes)


def random_counting(chance):
    """The text of a spec with one run, and whether that run reaches its goal within 300 steps."""
    updates = ["a + 1", "a + 3", "a * 2", "a * 3 + 1", "a + b", "a + a / 2 + 1", "a + a % 3 + 1", "max(a, b) + 2"]
    tests = ["a % K == 1", "b % K == 0", "a > b * K", "b > a + K", "a / K == 5", "a == K * K", "(a + b) % K == 2"]
    a, b = chance.choice(updates), chance.choice(["b", "b + 1", "b + 5", "b * 2", "a", "a % 7"])
    goal = " and ".join(each.replace("K", str(chance.randint(2, 16))) for each in chance.sample(tests, 2))
    values, is_reached = {"a": 1, "b": 1}, False
    for _ in range(300):
        is_reached |= eval(goal.replace("/", "//"), values)
        exec(f"a = {a}; b = {b}".replace("/", "//"), values)
    text = f"type N = 0..\nstate a: N = 1\nstate b: N = 1\naction go\n    fair\n    a := {a}\n    b := {b}\n"
    return f"{text}liveness L\n    eventually {goal}\ninstance i\n    N <= 6\n", is_reached


@pytest.mark.costly
@pytest.mark.slow
def test_random_arithmetic_is_violated_only_if_its_run_misses_the_goal():
    answers = []
    for seed in range(300 if THOROUGH else 12):
        text, is_reached = random_counting(Random(seed))
        answers.append(answer(text))
        assert answers[-1] in ((CLEAN, UNKNOWN) if is_reached else (VIOLATED, UNKNOWN)), text
    assert {VIOLATED, CLEAN} <= {*answers}


CONSTRAINED = """
type Count = 0..
state tries: Count = 0
state busy: Bool = false
state done: Bool = false
action begin
    fair
    require not busy
    busy := true
timeout abort
    require busy and not done
    busy := false
    tries := tries + 1
action finish
    fair
    require busy
    done := true
liveness L
    eventually done
instance small
    Count <= 3
    constraint tries <= 100
    allow deadlock
"""
WITH_ORDER = (
    ("type Count = 0..", "order Count from zero\nstate used: Set[Count] = {}"),
    ("Count = 0", "Count = zero"),
    ("tries := tries + 1", "tries := tries.next\n    used := used union {tries}"),
    ("Count <= 3", "Count = 4"),
    ("tries <= 100", "size(used) <= 8"),
)


@pytest.mark.parametrize("edits", [(), [("timeout abort", "action abort\n    fair")], [("<= 100", "<= 5")], WITH_ORDER])
def test_a_constraint_that_stops_a_loop_does_not_refute_it(edits):
    assert answer(replaced(CONSTRAINED, *edits)) is UNKNOWN


def test_a_loop_that_ends_before_its_constraint_is_refuted():
    assert answer(replaced(CONSTRAINED, ("busy and not done", "busy and not done and tries < 20"))) is CLEAN


WEARING_OUT = """
type Count = 0..
sort Server
role Server
    fault crash
    durable restarts: 0..3 = 0
    durable done: Bool = false
    durable epoch: Count = 0
    on restart
        restarts := min(restarts + 1, 3)
        epoch := epoch + 1
    action work
        fair
        require restarts < 3
        done := true
liveness L
    eventually exists s in Server: s.done
instance small
    Server = 1
    Count <= 2
    crashes <= 1
    allow deadlock
"""


def test_a_wider_run_is_open_if_the_bounds_cannot_be_lifted():
    branches = "".join(f"    if k == {n + 1}\n        k := {n}\n" for n in range(13))
    assert (
        answer(replaced(WEARING_OUT, ("liveness", f"state k: 0..13 = 0\naction sort_out\n{branches}liveness")))
        is UNKNOWN
    )


@pytest.mark.parametrize("part", ["UnboundedSystem", "ClauseView", "classify_approximate_run"])
def test_a_wider_run_is_open_if_its_replay_cannot_begin(part, monkeypatch):
    monkeypatch.setattr(UnboundedRunSearch, "find", lambda *_: None)
    with patch.object(find, part, side_effect=TooCostly):
        found = result(verdict_of(WEARING_OUT, engine_named("interpreter"), threads=1), "L")
    assert "was not replayed" in found.message and found.status is Status.UNKNOWN


def test_a_run_with_too_many_stops_hides_none_with_restarts():
    assert (
        answer(replaced(WEARING_OUT, ("Server = 1", "Server = 2"), ("fault crash", "fault crash\n    fault stop")))
        is VIOLATED
    )


def test_a_wider_run_is_open_if_the_real_one_needs_more_sends():
    text = """
        message Request from Client to Server
        network reordering
        shared is_open: Bool = false
        single role Client
            action ask
                require not is_open
                send Request to Server
        single role Server
            durable got: 0..12 = 0
            durable done: Bool = false
            on Request
                require is_open
                got := min(got + 1, 12)
            action finish
                fair
                require is_open and got < 12
                done := true
        action open
            fair
            is_open := true
        liveness L
            eventually Server.done
        instance small
            messages <= 2
            allow deadlock
        """
    advice = result(verdict_of(text, engine_named("interpreter"), threads=1), "L").message
    assert answer(replaced(text, ("messages <= 2", f"messages <= {advice.rpartition('messages=')[2]}"))) is VIOLATED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "formula"),
    [
        ("", "eventually always done or n % 1000 >= 100"),
        ("action win\n    fair\n    require n >= 20 and n < 600\n    done := true\n", "eventually done"),
        ("action win\n    fair\n    require n % 1000 >= 20\n    done := true\n", "eventually done"),
        ("action flip\n    strongly fair\n    require n % 300 == 299\n    bit := not bit\n", "eventually done"),
    ],
)
def test_some_rounds_do_not_refute_a_loop_with_a_longer_period(more, formula, monkeypatch):
    monkeypatch.setattr(attempt, "WORK", attempt.WORK // 10)
    text = "type Count = 0..\nstate n: Count = 0\nstate bit: Bool = false\nstate done: Bool = false\n"
    text += "action tick\n    fair\n    require not done\n    n := n + 1\n"
    text += "action end\n    require n == 0\n    done := true\n"
    found = answer(f"{text}{more}liveness L\n    {formula}\ninstance i\n    Count <= 3\n    allow deadlock")
    assert found is (VIOLATED if "n < 600" in more else UNKNOWN)  # from 600 on, the run is periodic


@pytest.mark.parametrize(("guard", "expected"), [("n >= 100 and n < 100000", VIOLATED), ("n >= 100", CLEAN)])
def test_unfair_rounds_refute_a_loop_only_if_they_last(guard, expected):
    text = "type Count = 0..\nstate n: Count = 1\nstate done: Bool = false\naction cancel\n    done := true\n"
    text += f"action tick\n    fair\n    require not done\n    n := n * 2\naction end\n    fair\n    require {guard}\n"
    text += "    done := true\nliveness L\n    eventually done\ninstance i\n    Count <= 3\n    allow deadlock"
    assert answer(text) is expected


@pytest.mark.parametrize(
    ("updates", "fairness", "guard"),
    [
        (["delay := delay * 2", "warned := delay > 10000"], "fair", "delay > 3000 and delay < 100000"),
        (
            ["delay := delay + 1", "warned := delay > 60", "if delay < 25", "    total := total + 40"],
            "strongly fair",
            "delay > 50 and delay < total and delay % 2 == 0",
        ),
    ],
)
def test_a_fair_step_that_waits_for_a_while_refutes_no_loop(updates, fairness, guard):
    more = f"state warned: Bool = false\n{rescue(guard).replace('fair', fairness)}"
    assert answer(replaced(backoff(*updates, more=more), ("Count <= 8", "Count <= 45"))) is not CLEAN


@pytest.mark.parametrize(
    "formula",
    [
        "assuming delay < 30 or delay > 500\n    eventually done",
        "always eventually done or (delay > 30 and delay < 500)",
        "not done leads to done or (delay > 30 and delay < 500)",
    ],
)
def test_a_goal_or_an_assumption_that_changes_for_a_while_refutes_no_loop(formula):
    assert answer(replaced(BACKOFF, ("eventually done", formula))) is not CLEAN


@pytest.mark.parametrize("guard", ["not done", "not done and delay <= 20"])
def test_a_fair_step_that_ends_the_retries_refutes_their_loop(guard):
    assert answer(replaced(backoff("delay := delay + 1", more=rescue("delay > 20")), ("not done", guard))) is CLEAN


@pytest.mark.parametrize(("reset", "expected"), [("", UNKNOWN), ("\n    delay := 1", CLEAN)])
def test_a_loop_has_not_ended_if_it_can_begin_again_with_its_numbers(reset, expected):
    ask = f"action ask\n    fair\n    require done\n    done := false{reset}"
    text = backoff("done := delay > 30 and delay < 500", "delay := delay * 2", more=ask)
    assert answer(replaced(text, ("eventually done", "not done leads to done"))) is expected


WINDOW = """
type Count = 0..
state n: Count = 1
state late: Bool = false
state done: Bool = false
action tick
    fair
    require not done and n < 3000
    n := n + 10
action finish
    fair
    require not done and n > 1000 and n < 1500
    done := true
action cancel
    done := true
liveness L
    eventually done
instance small
    Count <= 100
    allow deadlock
"""


@pytest.mark.parametrize(
    "edits",
    [
        (),
        (("n + 10", "n * 2"), ("3000", "1000000000000"), ("n > 1000 ", "n > 100000000 "), ("1500", "10000000000")),
    ],
)
def test_a_loop_can_stop_without_its_goal_after_a_fair_step_has_waited(edits):
    assert answer(replaced(WINDOW, *edits)) is VIOLATED


def is_at(position):
    steps = ["n" + ".prev" * count for count in range(position + 1)]
    return "(" + " and ".join([*(f"{each} != zero" for each in steps[:-1]), f"{steps[-1]} == zero"]) + ")"


@pytest.mark.parametrize("more", [f"require not {is_at(6)}", f"late := late or {is_at(4)}"])
def test_a_loop_in_an_order_can_differ_in_its_first_rounds(more):
    edits = (
        ("type Count = 0..", "order Count from zero"),
        ("Count = 1", "Count = zero"),
        (" and n < 3000\n    n := n + 10", f"\n    {more}\n    n := n.next"),
        ("not done and n > 1000 and n < 1500", " or ".join(map(is_at, (3, 4, 5)))),
        ("action cancel", "action cancel\n    require n == zero and not late"),
        ("Count <= 100", "Count = 3"),
    )
    assert answer(replaced(WINDOW, *edits)) is VIOLATED


QUOTA = """
order Block from zero
type Count = 0..
state at: Block = zero
state n: Count = 0
state done: Bool = false
action copy
    fair
    require not done and n < 20
    if exists b in Block: b > at
        at := at.next
        n := n + 1
    else
        done := true
liveness L
    eventually done
instance small
    Block = 3
    Count <= 3
    allow deadlock
"""


@pytest.mark.parametrize("edits", [(), (("0..\n", "0..20\n"), ("    Count <= 3\n", ""))])
def test_a_loop_can_stop_before_an_order_ends_that_the_spec_observes(edits):
    assert answer(replaced(QUOTA, *edits)) is not CLEAN


def test_a_premise_can_begin_within_a_late_loop():
    text = """
        order Id from zero
        state now: Id = zero
        state seen: Set[Id] = {}
        state phase: 0..4 = 0
        state off: Bool = false
        action cancel
            require seen == {}
            off := true
        action work
            fair
            require phase < 4 and not off
            phase := phase + 1
        action retry
            fair
            require phase == 4 and not off
            phase := 0
            if size(seen) < 60
                seen := seen union {now}
                now := now.next
        liveness L
            phase == (if size(seen) < 60 then 0 else 3) leads to off or (phase == 4 and size(seen) % 10 == 9)
        instance small
            Id = 3
            allow deadlock
        """
    assert answer(text) is not CLEAN


def test_a_loop_is_not_refuted_by_other_choices():
    step = "pick k in {0, 1}\n    if k == 1\n        late := n >= 3000\n        n := n * 2\n    else\n"
    step += "        require n >= 3000 and not late\n        n := n / 2"
    edits = (" and n < 3000", ""), ("n := n + 10", step), ("1500", "1000000000"), ("Count <= 100", "Count <= 4")
    assert answer(replaced(WINDOW, *edits)) is VIOLATED


def test_an_open_run_is_shown_when_the_time_is_up():
    def stop_after_search(find_run):
        find_run()
        raise Stopped("time")

    with patch("quorate.search.liveness.check._PropertyChecker.abstract_failure", side_effect=stop_after_search):
        found = result(verdict_of(CONSTRAINED, engine_named("interpreter"), threads=1), "L")
    assert found.status is Status.UNKNOWN and found.open_run is not None


def test_a_slow_step_does_not_make_an_order_finite():
    text = """
        order Ballot from zero
        state ballot: Ballot = zero
        state done: Bool = false
        action campaign
            fair
            require not done
            pick higher in Ballot where higher > ballot
            ballot := higher
        timeout decide
            fair
            done := true
        liveness L
            assuming slow timeouts
            eventually done
        instance small
            Ballot = 3
            allow deadlock
        """
    assert answer(text) is not CLEAN


def test_a_stop_that_an_adapted_round_adds_refutes_no_loop():
    text = """
        type N = 0..
        sort W
        constant boss: W
        shared x: N = 0
        shared p: 0..9 = 0

        action tick
            fair
            require not exists w in W: w.done
            x := x + 1
            if x * x == 400
                p := 1
            if x * x == 529
                p := 2
        role W
            fault stop
            durable done: Bool = false
            action finish
                fair
                require self == boss or (p == 1)
                done := true
        liveness L
            eventually exists w in W: w.done
        instance i
            W = 2
            N <= 3
            crashes <= 1
            allow deadlock
        """
    assert answer(text) is VIOLATED


def test_a_loop_can_stop_in_the_middle_of_a_round():
    text = """
        type Count = 0..
        state n: Count = 0
        state done: Bool = false
        state p: 0..3 = 0
        action a
            require p == 0
            n := n * 2 + 1
            p := 1
        action g
            require p == 1 and n < 10000000000
            p := 2
        action u
            require p == 1 or p == 2
            require p == 2 or not (n < 10000000000)
            p := if p == 2 then 0 else 3
        action v0
            fair
            require p == 0
            done := true
        action v1
            fair
            require p == 1 and n < 10000000000
            done := true
        action v2
            fair
            require p == 2
            done := true
        action v3
            fair
            require p == 3
            done := true
        liveness L
            eventually done
        instance i
            allow deadlock
            Count <= 3
        """
    assert answer(text) is VIOLATED


def test_a_loop_is_not_refuted_by_a_step_with_its_first_element():
    text = """
        order T from zero
        state used: Set[T] = {}
        state now: T = zero
        state ready: Bool = false
        state late: 0..20 = 0
        state done: Bool = false
        action prep
            fair
            require not ready
            ready := true
            done := false
        action write(t in T)
            require ready and (t == now.next or (late > 0 and t < now))
            ready := false
            if t > now
                now := t
                used := used union {t}
                if size(used) >= 11 and late < 20
                    done := true
                    late := late + 1
            else
                done := true
        action finish
            fair
            require ready
            done := true
        liveness L
            always eventually done
        instance i
            T = 3
            allow deadlock
        """
    assert answer(text) is not CLEAN


def test_an_early_goal_is_no_sign_that_an_order_ends():
    text = """
        order Id from zero
        state now: Id = zero
        state used: Set[Id] = {}
        action tick
            fair
            used := used union {now}
            now := now.next
        liveness L
            used != {} leads to size(used) in {4, 6}
        instance small
            Id = 5
            allow deadlock
        """
    assert answer(text) is not CLEAN


def test_a_run_is_not_refuted_if_it_violates_a_clause_for_another_element():
    text = """
        order T from zero
        type C = 0..
        state cur: T = zero
        state n: C = 0
        state quit: Bool = false
        action leave
            require n == 0
            quit := true
        action go
            fair
            require n < 30 and not quit
            cur := cur.next
            n := n + 1
        liveness L
            forall t in T: cur == t leads to n == 25 or quit
        reachable R
            quit
        instance i
            T = 3
            C <= 3
            allow deadlock
        """
    assert answer(text) is not CLEAN


def test_a_loop_can_outlive_an_order_whose_end_it_observes():
    text = """
        order T from zero
        order U from zero
        state now: T = zero
        state u: U = zero
        state b: Bool = false
        state done: Bool = false
        action tick
            require not done
            now := now.next
            b := not b
            if exists v in U: v > u
                u := u.next
        action fin
            fair
            require b
            done := true
        fair any tick or fin
        liveness L
            eventually done
        instance i
            allow deadlock
            T = 3
            U = 2
        """
    assert answer(text) is not CLEAN


@pytest.mark.parametrize(
    "clauses",
    [
        "eventually delay > 20 or done\n    delay * delay > 90000 leads to done",
        "forall k in {0, 1}: delay * delay > 90000 * k leads to done or (k == 0 and delay > 20)",
    ],
)
def test_a_period_for_one_clause_refutes_no_run_for_another(clauses):
    assert answer(replaced(backoff("delay := delay + 1"), ("eventually done", clauses))) is not CLEAN
