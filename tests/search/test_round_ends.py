"""Synchronous rounds end in spite of faults, and faults can still lose each message in each round."""

import pytest
from quorate.check.engines import engine
from quorate.check.steering.saved_runs import run_from_trace
from quorate.debugger.session import Session
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source
from quorate.verdict import Status

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees
from tests.search.exploring import result, verdict_of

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


def spec(text):
    return load_source(Source("rounds.spec", text)).spec


def results(text):
    loaded = spec(text)
    found = check(loaded, loaded.instances[0], Options(threads=1), engine=engine("interpreter"))
    return {result.name: result for result in found.properties}


def test_a_link_can_fail_in_each_round_before_the_message_arrives() -> None:
    text = replaced(BEATS, ("always eventually taken Node.tick(n)", "eventually n.heard")) + "fair Node.mend Node\n"
    trace, loaded = results(text)["Goal"].trace, spec(text)
    assert "next round" in [step.action for step in trace.steps[trace.loop_from :]]
    run = run_from_trace(trace).without_fair_steps(loaded)
    assert Session(loaded, loaded.instances[0]).repeat_saved_run(run) == len(run.steps)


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


@pytest.mark.parametrize("network", ["synchronous", "reordering"])
@pytest.mark.parametrize("fault", ["stop", "byzantine where true"])
def test_it_is_a_deadlock_if_all_nodes_have_failed(fault, network) -> None:
    text = replaced(STOPPING, ("synchronous", network), ("fault stop\n    fault crash", f"fault {fault}"))
    text = replaced(text, ("    allow deadlock\nliveness L\n", "    messages <= 1\n"))
    assert len(result(verdict_of(text), "Deadlock").trace.steps) == (fault == "stop")
