"""Liveness beyond the bounds: wider systems, links that keep only the last messages, and numbers as orders."""

from collections import Counter
from unittest.mock import patch

import pytest
from quorate.language.load import load
from quorate.language.passes.widening import counters
from quorate.search.check import check
from quorate.search.liveness import graphs
from quorate.search.liveness.disproving.unbounded import confirm
from quorate.search.liveness.proving.abstraction.check import Failure
from quorate.search.liveness.proving.over_approximation import OverApproximation
from quorate.search.options import Options
from quorate.verdict import Status

from tests.catalogue import ROOT, THOROUGH
from tests.edits import replaced
from tests.search.exploring import engine_named, first, result, verdict_of
from tests.search.retry_specs import retry_text
from tests.search.token_specs import token_text

ALL, WITHIN, VIOLATED, UNKNOWN = "all runs", "within the bounds", "violated", "unknown"
WITHOUT_WIDER = patch.multiple(
    OverApproximation, satisfies=lambda *_: False, abstract_failure=lambda *_: Failure.COARSE
)


def answer(text, engine="evaluator"):
    found = result(verdict_of(text, engine_named(engine), threads=1), "Ends")
    if found.status is Status.HOLDS:
        return WITHIN if found.only_within_bounds else ALL
    return VIOLATED if found.status is Status.VIOLATED else UNKNOWN


def compared(seed, text_of=retry_text, more=1):
    """The answer for a random spec, after comparing it with other ways to get it."""
    text = text_of(seed, as_order=True)
    found = answer(text)
    assert answer(text_of(seed, as_order=False)) == found, f"as a number:\n{text}"
    if "fair lossy, duplicating" in text:
        with patch.object(graphs, "resending_preserves_verdict", return_value=False):
            assert answer(text) == found, f"with all messages in transit:\n{text}"
    if found == ALL:
        with WITHOUT_WIDER:
            assert answer(text_of(seed, as_order=True, more=more)) != VIOLATED, f"with greater bounds:\n{text}"
    elif seed % 4 == 0:
        assert answer(text, "interpreter") == found, f"in the interpreter:\n{text}"
    return found


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 1, 100))
def test_random_specs_get_the_same_answer_in_each_way(first):
    answers = Counter(map(compared, range(first, first + (100 if THOROUGH else 12))))
    assert answers[ALL] and answers[VIOLATED]


@pytest.mark.costly
@pytest.mark.slow
def test_random_specs_with_tokens_get_the_same_answer_in_each_way():
    answers = Counter(compared(seed, token_text, more=3) for seed in range(100 if THOROUGH else 3))
    assert answers[ALL] and answers[VIOLATED]


RETRY = """
type Count = 0..
message Ask(n: Count) from Client to Server
message Answer(n: Count) from Server to Client
network reordering
single role Client
    durable count: Count = 0
    durable done: Bool = false
    timeout retry
        fair
        require not done
        count := count + 1
        send Ask(count) to Server
    on Answer(m)
        fair
        done := true
single role Server
    fault crash
    volatile busy: Bool = false
    on Ask(m)
        fair
        send Answer(m.n) to Client
liveness Ends
    eventually Client.done
instance i
    Count <= 3
    messages <= 2
    crashes <= 1
    allow deadlock
"""
LOSSY = "network reordering", "network fair lossy, reordering"
SAME = "Ask(count)", "Ask(0)"
SLOW = "    eventually", "    assuming slow timeouts\n    eventually"
LATEST = "done := true", "done := done or m.n == count"


@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ((), ALL),
        ((SLOW,), ALL),
        ((LOSSY, SAME), ALL),
        ((LOSSY,), VIOLATED),  # each number can be lost
        ((LATEST,), VIOLATED),
        ((("done := true", "done := done or m.n > 1"),), ALL),
        ((("require not done", "require not done and count < 5"), ("done := true", "done := m.n > 5")), VIOLATED),
        ((("network reordering", "network fair lossy, duplicating, reordering"), SAME, SLOW), ALL),
    ],
)
def test_a_retry_is_decided_without_its_bounds(edits, expected):
    assert answer(replaced(RETRY, *edits), "auto") == expected


def test_messages_that_become_equal_must_not_become_fair():
    with patch.object(counters, "_may_lose_messages", return_value=False):
        assert answer(replaced(RETRY, LOSSY), "auto") == ALL


PING = """
order Count from zero
message Ping(n: Count) from Server to Server
network reordering
single role Server
    durable n: Count = zero
    durable busy: Bool = false
    durable open: Bool = false
    durable done: Bool = false
    action ping
        fair
        require not busy
        busy := true
        open := true
        send Ping(n) to Server
        n := n.next
    action close
        open := false
    on Ping
        strongly fair where open
        busy := false
        done := done or open
liveness Ends
    assuming always eventually not Server.busy
    eventually Server.done
instance i
    Count = 3
"""


@pytest.mark.parametrize("network", ["reordering", "fifo"])
def test_each_of_the_messages_that_become_equal_can_arrive_at_a_bad_time(network):
    assert answer(replaced(PING, ("reordering", network)), "auto") != ALL


ISSUER = """
type Token = 0..
state newest: Token = 0
state kept: Token = 0
state hit: Bool = false
action issue
    fair
    kept := newest
    newest := newest + 1
    hit := newest != kept
liveness Ends
    always eventually hit
instance i
    Token <= 4
    allow deadlock
"""


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ((), ALL),
        ((("!= kept", "< kept"),), VIOLATED),
        ((("!= kept", "== 1 or newest == kept"),), VIOLATED),
        ((("kept := newest", "kept := kept + 1"),), VIOLATED),
        ((("hit := newest != kept", "pick k in 1..2\n    hit := newest == k or newest == kept"),), VIOLATED),
        ((("hit := newest != kept", "let k = 1\n    hit := newest == k or newest == kept"),), VIOLATED),
        ((("kept := newest", "newest := newest + 1\n    kept := newest"), ("!=", "==")), VIOLATED),
    ],
)
def test_each_token_is_new(edits, expected):
    assert answer(replaced(ISSUER, *edits)) == expected


def test_messages_with_different_tokens_do_not_share_their_strong_fairness():
    text = replaced(
        PING, ("        send Ping(n) to Server\n", ""), ("n.next", "n.next\n        send Ping(n) to Server")
    )
    text = replaced(text, ("on Ping", "on Ping(m)"), ("or open", "or (open and m.n == n)"), ("Count = 3", "Count = 4"))
    assert answer(text) == VIOLATED


def result_in_file(path, name):
    spec = load(ROOT / path).spec
    return result(check(spec, first(spec), Options(threads=1), engine=engine_named("evaluator")), name)


@pytest.mark.slow
def test_a_step_that_is_not_fair_can_keep_a_lease_from_ending():
    found = result_in_file("bench/live_designs/seen/lease_cache_recall_broken.spec", "WriteHappens")
    assert found.status is Status.VIOLATED


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "name"),
    [("specs/chubby_liveness.spec", "LocksAreReleased"), ("bench/live_designs/seen/retry_attempts.spec", "GetsAnswer")],
)
def test_some_designs_hold_on_all_runs_only_by_the_over_approximation(path, name):
    found = result_in_file(path, name)
    assert found.status is Status.HOLDS and not found.only_within_bounds
    with patch.object(OverApproximation, "satisfies", return_value=False):
        assert result_in_file(path, name).only_within_bounds


@pytest.mark.costly
@pytest.mark.slow
def test_a_livelock_with_a_capped_delay_is_confirmed_only_by_a_recurrent_set():
    design = "bench/live_designs/seen/retry_circuit_breaker_broken.spec", "RequestSucceeds"
    assert result_in_file(*design).status is Status.VIOLATED
    with patch.object(confirm, "recurrent_start", return_value=None):
        found = result_in_file(*design)
    assert found.status is Status.UNKNOWN and found.trace is not None


def test_a_message_that_is_sent_twice_arrives_only_twice():
    twice = ("timeout retry", "action begin"), ("not done", "count == 0"), ("Ask(count) to Server", "Ask(0) to Server")
    text = replaced(
        RETRY, *twice, ("        count := count + 1\n", "        count := 1\n        send Ask(0) to Server\n")
    )
    toggles = (
        ("send Answer(m.n) to Client", "busy := not busy"),
        ("eventually Client.done", "eventually always not Server.busy"),
    )
    text = replaced(text, *toggles, ("    fault crash\n    volatile", "    durable"), ("    crashes <= 1\n", ""))
    assert answer(replaced(text, ("messages <= 2", "messages <= 1")), "auto") == ALL


CLOCK = """
type Time = 0..
shared now: Time = 0
state since: Time? = none
action tick
    fair
    now := now + 1
action ask
    require since == none
    since := now
timeout give_up
    fair
    require since != none and now >= since + 3
    since := none
liveness Ends
    since != none leads to since == none
instance i
    Time <= 4
"""
RENEW = "liveness", "action renew\n    require since != none and now - since == 2\n    since := now\nliveness"


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("engine", ["interpreter", "evaluator"])
@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ((), WITHIN),
        ((RENEW,), VIOLATED),
        ((("timeout give_up\n    fair", "timeout give_up"),), VIOLATED),
        ((("since + 3", "since + 40"),), UNKNOWN),  # no instance up to three times the bound reaches the goal
    ],
)
@WITHOUT_WIDER
def test_a_clock_that_always_ticks_gets_an_answer(edits, expected, engine):
    assert answer(replaced(CLOCK, *edits), engine) == expected


@pytest.mark.parametrize("due", ["now >= since + 20", "now - since >= 20", "now / 10 >= 2"])
@WITHOUT_WIDER
def test_a_late_timeout_is_no_livelock(due):
    text = replaced(CLOCK, ("now >= since + 3", due))
    assert answer(replaced(text, ("Time <= 4", "Time <= 25")), "auto") == WITHIN


COUNTING = """
type Count = 0..
type Delay = 0..
record Timer(due: Delay)
state n: Count = 0
state most: Count = 0
state delay: Delay = 0
state done: Bool = false
action end
    done := true
action tick
    fair
    require not done
    TICK
liveness Ends
    eventually done
instance i
    Count <= 5
    Delay <= 60
    allow deadlock
"""
FINISH = "n := n + 1\naction finish\n    fair\n    {}\n    done := true"


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    "tick",
    [
        FINISH.format("delay := delay + 50\n    require n > delay"),
        FINISH.format("let timer = Timer(delay + 50)\n    require n > timer.due"),
        "n := n + 1\n    done := size(20..n) > 20",
        "n := if n < most then n + 1 else 0\n    most := if n == 0 then most + 1 else most\n    done := most >= 20",
    ],
)
@WITHOUT_WIDER
def test_a_count_that_ends_late_is_no_livelock(tick):
    assert answer(replaced(COUNTING, ("TICK", tick)), "auto") == WITHIN


DUEL = """
order Ballot from zero
state promised: Ballot = zero
state seen: Set[Ballot] = {}
state done: Bool = false
action raise
    fair
    require not done
    promised := promised.next
action gossip(news in Set[Ballot])
    require done
    seen := seen union news
liveness Ends
    eventually done
instance i
    Ballot = 3
    allow deadlock
"""


def counting_to(most):
    step = f"    seen := seen union {{promised}}\n    done := size(seen) >= {most}\n    promised := promised.next"
    return replaced(
        DUEL, ("    promised := promised.next", step), ("liveness", "action end\n    done := true\nliveness")
    )


TOO_WIDE = "(news in Set[Ballot])", "(news in Set[Ballot], more in Set[Ballot])\n    fair"


def test_a_step_that_is_not_needed_does_not_prevent_a_confirmation():
    assert answer(DUEL, "auto") == VIOLATED


@pytest.mark.parametrize("text", [replaced(counting_to(9), TOO_WIDE), counting_to(1000)])
def test_a_loop_that_is_not_tried_to_the_end_is_reported(text):
    verdict = verdict_of(text)
    (doubt,) = verdict.doubts
    assert any("not tried to the end" in note or "cut short" in note for note in (doubt.message, *verdict.notes))


@pytest.mark.parametrize("more", ["state s: Set[Count] = any", "action put(a, b, c in Count)\n    n := max(a, b)"])
def test_numbers_that_do_not_grow_do_not_hide_a_livelock(more):
    unused = (
        f"type Count = 0..\nstate n: Count = 0\n{more}\naction end\n    fair\n    require n > 1000\n    done := true"
    )
    assert answer(replaced(DUEL, ("liveness", f"{unused}\nliveness")) + "    Count <= 3\n", "auto") == VIOLATED


def test_a_loop_must_repeat_more_often_than_a_guard_counts():
    verdict = verdict_of(counting_to(30))
    assert result(verdict, "Ends").status is Status.HOLDS and not any("warning" in note for note in verdict.notes)


@pytest.mark.parametrize(
    "body",
    [
        "if exists b in Ballot: b > promised\n        promised := promised.next\n    else\n        done := true",
        "require promised != max b in Ballot\n    promised := promised.next\n"
        "action end\n    fair\n    require forall b in Ballot: b <= promised\n    done := true",
        "promised := promised.next\n    done := size({b in Ballot | b > promised}) == 0",
    ],
)
def test_a_loop_is_no_violation_if_the_spec_observes_the_end_of_its_order(body):
    verdict = verdict_of(replaced(DUEL, ("promised := promised.next", body)))
    assert result(verdict, "Ends").status is Status.HOLDS
    assert any("until Ballot ends" in note for note in verdict.notes)


SEALED = """
state sealed: Bool = false
state turn: Bool = false
state done: Bool = false
action seal
    sealed := true
timeout retry
    fair
    require not done
    turn := not turn
    done := not sealed
liveness Ends
    ASSUMPTION
    eventually done
instance i
    allow deadlock
"""


@pytest.mark.parametrize("engine", ["interpreter", "evaluator", "plain"])
def test_a_state_that_only_an_excluded_fair_step_leaves_is_not_cleared(engine):
    ends = result(verdict_of(replaced(SEALED, ("ASSUMPTION", "assuming no retry")), engine_named(engine)), "Ends")
    assert ends.status is Status.UNKNOWN and ends.message.startswith("after `seal`,")


@pytest.mark.parametrize("engine", ["interpreter", "evaluator", "plain"])
@pytest.mark.parametrize("assumption", ["assuming not sealed", "assuming always eventually not sealed"])
def test_a_state_that_the_assumptions_exclude_is_reported(assumption, engine):
    verdict = verdict_of(replaced(SEALED, ("ASSUMPTION", assumption)), engine_named(engine))
    assert result(verdict, "Ends").status is Status.HOLDS
    assert any(note.startswith("warning") and "after `seal`," in note for note in verdict.notes)


@pytest.mark.parametrize("engine", ["interpreter", "evaluator"])
def test_a_state_that_can_still_satisfy_the_assumptions_is_not_reported(engine):
    text = replaced(SEALED, ("ASSUMPTION", "assuming not sealed"), ("sealed := true", "sealed := not sealed"))
    assert not any("warning" in note for note in verdict_of(text, engine_named(engine)).notes)


def test_no_advice_excludes_a_fair_step():
    assert "assuming no" not in result(verdict_of(replaced(RETRY, LATEST)), "Ends").message


@pytest.mark.parametrize(("claim", "has_caveat"), [("n <= 1", False), ("forall k in Count: k >= n or k == 0", True)])
def test_a_limit_that_does_not_matter_gets_no_caveat(claim, has_caveat):
    text = f"type Count = 0..\nstate n: Count = 0\naction a\n    n := 1\ninvariant I\n    {claim}\n"
    text += "instance i\n    Count <= 3\n"
    assert any("only within the limit" in note for note in verdict_of(text).notes) == has_caveat


def test_the_length_of_a_run_that_repeats_is_not_compared():
    verdict = verdict_of(DUEL + "    expect violated Ends after 7 steps\n")
    assert [each.met for each in verdict.expectations] == [True]
    assert any("is met with 1 steps" in note for note in verdict.notes)


@pytest.mark.parametrize("network", ["lossy, reordering", "fifo"])
def test_a_condition_of_fairness_that_fails_beyond_the_bound_is_not_dropped(network: str) -> None:
    text = f"""type Count = 0..
message Try(n: Count) from Client to Client
network {network}
single role Client
    durable tries: Count = 0
    durable left: 0..3 = 3
    durable lit: Bool = false
    action retry
        require left > 0
        tries := tries + 1
        left := left - 1
        send Try(tries) to Client
    action blink
        fair
        lit := not lit
    on Try
        fair where 6 / left > 1
        skip
liveness L
    always eventually Client.lit
instance short
    Count <= 2
"""
    assert result(verdict_of(text), "L").only_within_bounds
    assert not result(verdict_of(text.replace("6 / left", "6 * left")), "L").only_within_bounds


PAST_THE_END = """
    order Epoch from zero
    define has_two_more(e in Epoch) = e.next.next > e
    state done: Bool = false
    state turn: Bool = false
    action finish
        done := true
        turn := not turn
    action poll(b in Bool)
        turn := not turn
    timeout idle
        turn := not turn
    liveness Ends
        {}
    instance limited
        Epoch = 2
        timeouts <= 1
"""


@pytest.mark.parametrize(
    "lines",
    [
        "assuming always eventually taken finish or poll(has_two_more(zero))\n        eventually done",
        "assuming always eventually taken poll(has_two_more(zero))\n        always eventually done",
        "assuming always eventually taken finish or poll(not has_two_more(zero))\n        turn leads to done",
    ],
)
def test_an_argument_past_the_end_of_an_order_depends_on_its_size(lines):
    text = PAST_THE_END.format(lines)
    assert answer(replaced(text, ("Epoch = 2", "Epoch = 3")), "interpreter") == VIOLATED
    assert answer(text, "interpreter") != ALL


FAR_PARAMETER = """
    type Count = 0..
    define sizes: Set[{}] = {{{}}}
    state n: Count = 0
    state m: Count = 0
    state done: Bool = false
    action tick
        fair
        require m <= n
        m := n
        n := n + 1
    action finish(k in sizes)
        fair
        done := true
    liveness Ends
        eventually done
    instance two
        Count <= 2
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "form", [("Count", "50"), ("Count?", "50"), ("Set[Count]", "{50}"), ("Seq[0..1, Count]", "[50]")]
)
def test_a_livelock_cannot_put_off_a_fair_step_with_a_fixed_parameter(form):
    assert answer(FAR_PARAMETER.format(*form)) != VIOLATED
