"""`assuming slow`: from some point on, a slow step is enabled only if no other fair step is."""

import pytest
from quorate.check.steering.saved_runs import run_from_trace
from quorate.export.tla import export
from quorate.formatting.formatter import format_unchecked
from quorate.search.liveness.check import check_liveness
from quorate.search.liveness.proving import over_approximation
from quorate.search.liveness.reference import ReferenceRuns
from quorate.source import Source
from quorate.support.budget import UNLIMITED
from quorate.verdict import Status

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees
from tests.language.typed import diagnostics
from tests.search.exploring import spec_of, verdict_of

LINE = "    assuming slow timeouts\n"
RETRY = f"""sort Node
order Try from zero
message Ask(try: Try) from Node to Node
network fifo
role Node
    durable try: Try = zero
    durable done: Bool = false
    timeout ask
        fair
        require not done
        try := try.next
        send Ask(try) to self
    on Ask(m)
        fair
        done := done or m.try == try
liveness Done
{LINE}    forall n in Node: eventually n.done
instance small
    Node = 1
    Try = 4
    allow deadlock
"""
LIVELOCK = replaced(RETRY, ("m.try == try", "m.try > try"))


def by_hand(text: str, busy: str) -> str:
    flag = "state stable: Bool = false\naction stabilise\n    fair\n    stable := true\n"
    timeout = f"""timeout ask(n in Node)
    fair
    require not n.done and not (stable and {busy})
    n.try := n.try.next
    send Ask(n.try) from n to n
"""
    return replaced(text, (LINE, ""), (text[text.index("    timeout") : text.index("    on Ask")], "")) + flag + timeout


def answer(text: str) -> tuple[Status, bool, int]:
    spec = spec_of(text)
    found = check_liveness(spec, spec.instances[0], lambda steps, _: ReferenceRuns(steps, UNLIMITED))
    return found.properties[0].status, found.properties[0].only_within_bounds, found.states


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    ("text", "network", "busy", "status"),
    [
        (RETRY, "fifo", "flying Ask", Status.HOLDS),
        (RETRY, "lossy, reordering", "flying Ask", Status.VIOLATED),
        (RETRY, "lossy, duplicating, reordering", "sent Ask(n.try)", Status.HOLDS),
        (LIVELOCK, "lossy, duplicating, reordering", "false", Status.VIOLATED),
    ],
    ids=["queues", "losses", "duplicates", "idle duplicates"],
)
@pytest.mark.slow
def test_the_line_means_a_flag_and_a_guard(text: str, network: str, busy: str, status: Status, monkeypatch) -> None:
    # It allows the line, but not `flying`.
    monkeypatch.setattr(
        over_approximation.abstraction, "try_abstractions", lambda *_: over_approximation.abstraction.Failure.COARSE
    )
    text = replaced(text, ("network fifo", f"network {network} "))
    assert answer(text)[0] is status
    assert answer(text)[1] == answer(by_hand(text, busy))[1]
    without_turns = replaced(text, ("timeout ask\n        fair", "timeout ask\n        strongly fair"))
    assert answer(without_turns)[2] == answer(by_hand(text, busy))[2]


@pytest.mark.slow
def test_safety_does_not_assume_it_and_the_verdict_names_it() -> None:
    slow, plain = verdict_of(RETRY), verdict_of(replaced(RETRY, (LINE, "")))
    assert slow.census.states == plain.census.states
    assert any("Done assumes partial synchrony: from some point on, Node.ask happens only" in n for n in slow.notes)
    assert not any("synchrony" in note for note in plain.notes)


def test_a_saved_run_has_only_steps_of_the_spec() -> None:
    trace = next(each.trace for each in verdict_of(LIVELOCK).properties if each.name == "Done")
    assert "timeouts become slow" in [step.action for step in trace.steps]
    assert len(run_from_trace(trace).without_fair_steps(spec_of(LIVELOCK)).steps) == len(trace.steps) - 1


@pytest.mark.slow
def test_each_such_property_is_exported_with_its_own_steps() -> None:
    other = "liveness Other\n    assuming slow Node.on Ask\n    eventually false\n"
    case = Case(f"spec T\n{RETRY}{other}")
    found = [[*module.configurations] for module in export(case.spec, [case.decl])]
    assert found == [["T_small.cfg"], ["T_small_Done_fair_runs.cfg"], ["T_small_Other_fair_runs.cfg"]]
    assert export_agrees(case) is None


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ("fifo", "synchronous", "Q0436"),
        ("timeout ask", "action ask", "Q0436"),
        ("timeouts", "timeouts(n)", "Q0303"),
        ("timeouts", "ask", "Q0201"),
        ("forall n in Node: eventually n.done", "initially true: always true", "Q0424"),
    ],
)
def test_misuses_are_errors(old: str, new: str, code: str) -> None:
    assert [each.code for each in diagnostics("spec T\n" + replaced(RETRY, (old, new)))] == [code]


def test_the_words_stay_names() -> None:
    lines = "    assuming slow\n    assuming slow or requiring(slow)\n"
    lines += "    assuming slow Node.ask(n)\n        requiring (slow or n.done) and requiring(slow)\n"
    text = replaced(RETRY, (LINE, lines)) + "state slow: Bool = true\ndefine requiring(b in Bool) = b\n"
    (property_,) = spec_of(text).liveness
    assert (len(property_.assumed), len(property_.slow)) == (2, 1)
    assert format_unchecked(Source("words.spec", text)) == text


def test_a_counterexample_says_that_other_fair_steps_starve_a_slow_one():
    verdict = verdict_of(f"""state busy: Bool = true
state turn: Bool = false
state done: Bool = false
action work
    fair
    require busy
    turn := not turn
timeout finish
    fair
    done := true
liveness Done
{LINE}    eventually done
instance only
    allow deadlock
""")
    (failure,) = verdict.failures
    assert "`finish` is slow, and is never enabled in the loop" in failure.message
