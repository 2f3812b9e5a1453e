"""Synchronous rounds end in spite of faults, and faults can still lose each message in each round."""

from __future__ import annotations

import pytest
from quorate.debugger.session import Session
from quorate.engines import engine
from quorate.explore.check import check
from quorate.explore.problem import Options
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.source import Source
from quorate.steering.saved_runs import run_of
from quorate.verdict import Status

from tests.edits import replaced
from tests.explore.exploring import result, verdict_of
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees

BEATS = """spec Beats
sort Node
message Beat from Node to Node
network synchronous
role Node
    fault link
    durable heard: Bool = false
    action tick
        send Beat to each n in Node where n != self
    on Beat(m)
        heard := true
liveness Goal
    forall n in Node: always eventually taken Node.tick(n)
instance two
    Node = 2
"""
LIES = """spec Lies
sort Node
constant liar: Node
message Poke from Node to Node
message Memo from Node to Node
network synchronous
role Node
    fault byzantine where self == liar
    action tick
        skip
    on Poke(m)
        send Memo to self
    on Memo(m)
        skip
liveness Goal
    forall n in Node where n != liar: always eventually taken Node.tick(n)
instance two
    Node = 2
    liar = n0
    messages <= 3
"""


def spec(text):
    return load_source(Source("rounds.spec", text)).spec


def results(text):
    loaded = spec(text)
    found = check(loaded, loaded.instances[0], Options(threads=1), engine=engine("interpreter"))
    return {result.name: result for result in found.properties}


@pytest.mark.parametrize("text", [BEATS, replaced(BEATS, ("fault link", "fault partition")) + "fair heal\n", LIES])
def test_faults_do_not_keep_a_round_from_ending(text) -> None:
    assert results(text)["Goal"].status is Status.HOLDS


def test_a_link_can_fail_in_each_round_before_the_message_arrives() -> None:
    text = replaced(BEATS, ("always eventually taken Node.tick(n)", "eventually n.heard")) + "fair Node.mend Node\n"
    trace, loaded = results(text)["Goal"].trace, spec(text)
    assert "next round" in [step.action for step in trace.steps[trace.loop_from :]]
    run = run_of(trace).for_spec(loaded)
    assert Session(loaded, loaded.instances[0]).repeat(run) == len(run.steps)


def test_faults_go_on_after_the_last_round() -> None:
    text = replaced(BEATS, ("    action tick\n", "    action tick\n        require false\n")) + "    allow deadlock\n"
    text = replaced(
        text,
        (
            "forall n in Node: always eventually taken Node.tick(n)",
            "forall m, n in Node: eventually always m.reaches(n)",
        ),
    )
    assert results(text + "fair Node.mend Node\n")["Goal"].status is Status.VIOLATED


def test_a_round_that_handlers_prolong_is_explained() -> None:
    text = replaced(BEATS, ("heard := true", "send Beat to m.from"))
    assert results(text)["Goal"].message.startswith("the round never ends")


def test_the_advice_names_only_steps_of_the_spec() -> None:
    text = replaced(BEATS, ("always eventually taken Node.tick(n)", "eventually always n.moved"))
    found = results(text + "    partitions <= 0\n")["Goal"]
    assert found.status is Status.VIOLATED
    assert "faults of the round" not in found.message


def test_the_export_has_the_end_of_faults() -> None:
    loaded = spec(BEATS)
    safety, fair = export(loaded, loaded.instances)
    assert ("faults" in safety.text, "faults" in fair.text) == (False, True)
    assert export_agrees(Case(BEATS)) is None


POSTS = """spec Posts
sort Node
message Card from Node to Node
network synchronous
state posted: Bool = false
role Node
    fault link
    durable got: Bool = false
    on Card
        got := true
action post(a in Node, b in Node)
    require not posted
    posted := true
    send Card from a to b
invariant NeverLost
    forall m in sent Card: m.to.got or m in flying Card
instance two
    Node = 2
"""


def test_a_round_loses_messages_although_no_role_has_an_action() -> None:
    assert results(POSTS + "    allow deadlock\n")["NeverLost"].trace.steps[-1].action == "next round"
    assert results(replaced(POSTS, ("    fault link\n", "")))["Deadlock"].status is Status.VIOLATED


STOPPING = """
sort Node
network synchronous
message Note from Node to Node
role Node
    fault stop
    fault crash
    volatile awake: Bool = false
    action wake
        awake := true
    on Note
        skip
instance one
    Node = 1
    allow deadlock
liveness L
"""


@pytest.mark.parametrize(
    "lines", ["always eventually taken next round", "assuming no next round\n    eventually false"]
)
def test_no_round_follows_when_all_nodes_have_stopped(lines: str) -> None:
    assert result(verdict_of(f"{STOPPING}    {lines}\n"), "L").status is Status.VIOLATED


def test_a_round_ends_also_if_no_role_has_an_action() -> None:
    text = """
sort Node
network synchronous
message Note from Node to Node
role Node
    fault link
    durable got: Bool = false
    on Note
        got := true
initially
    forall a, b in Node: send Note from a to b
liveness L
    eventually not flying Note
instance two
    Node = 2
    allow deadlock
"""
    assert result(verdict_of(text), "L").status is Status.HOLDS


@pytest.mark.parametrize("network", ["synchronous", "reordering"])
@pytest.mark.parametrize("fault", ["stop", "byzantine where true"])
def test_it_is_a_deadlock_if_all_nodes_have_failed(fault, network) -> None:
    text = replaced(STOPPING, ("synchronous", network), ("fault stop\n    fault crash", f"fault {fault}"))
    text = replaced(text, ("    allow deadlock\nliveness L\n", "    messages <= 1\n"))
    assert len(result(verdict_of(text), "Deadlock").trace.steps) == (fault == "stop")


@pytest.mark.parametrize(
    ("network", "fairness", "guard", "status"),
    [
        ("reordering", "fair", "true", Status.HOLDS),
        ("reordering", "fair", "ready", Status.VIOLATED),
        ("reordering", "strongly fair", "ready", Status.HOLDS),
        ("synchronous", "fair", "true", Status.VIOLATED),
    ],
)
def test_crashes_at_a_sync_are_fair_if_they_disable_a_weakly_fair_step(network, fairness, guard, status) -> None:
    text = f"""
sort Node
network {network}
message Note from Node to Node
role Node
    volatile ready: Bool = false
    durable done: Bool = false
    action finish
        {fairness}
        require {guard}
        sync
        done := true
    on Note
        skip
action prepare(n in Node)
    fair
    n.ready := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
"""
    assert result(verdict_of(text), "L").status is status
