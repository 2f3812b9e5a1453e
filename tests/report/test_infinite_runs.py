"""Counterexamples of liveness properties: every format says that steps repeat forever, or that the run stops."""

import json
import re
import xml.etree.ElementTree as ET
from pathlib import Path
from typing import Any

import itf_py
import pytest
from junitparser import Failure, JUnitXml
from quorate.cli import run
from quorate.language.load import load_source
from quorate.report.formats.github import markdown_summary, workflow_commands
from quorate.report.formats.json import NotAVerdict, read_document, report_to_json, trace_to_json
from quorate.report.formats.mermaid import MAX_STEPS, sequence_diagram
from quorate.report.html.diagram import message_paths, step_lanes
from quorate.report.html.page import page
from quorate.report.results import PLAIN, Report, verdict_result
from quorate.report.text.verdicts import report
from quorate.search.check import check
from quorate.source import Source
from quorate.verdict import Step, Trace, Verdict

from tests.edits import replaced
from tests.report.format_examples import GITLAB, SARIF, VERDICTS
from tests.report.page_reading import Reading

RING = """spec Ring

sort Node

message Token from Node to Node

network reordering

state started: Bool = false

action start(a in Node, b in Node)
    fair
    require not started and a != b
    started := true
    send Token from a to b

role Node
    volatile seen: 0..1 = 0

    on Token(m)
        fair
        seen := 1 - seen
        send Token to m.from

reachable TokenIsReceived
    exists n in Node: n.seen == 1

liveness Ends
    always eventually not started

instance two
    Node = 2
"""
"""Two nodes pass a token back and forth."""

STOPPED = replaced(RING, ("    on Token(m)\n        fair\n", "    on Token(m)\n"))
LOOP, STOP = "steps 2 to 5 repeat forever", "the run stops after 1 step"


def verdict_of(text: str) -> Verdict:
    spec = load_source(Source("ring.spec", text)).spec
    return check(spec, spec.instances[0])


def trace_of(verdict: Verdict) -> Trace:
    (trace,) = (p.trace for p in verdict.violations)
    assert trace is not None
    return trace


@pytest.fixture(scope="module", params=[(RING, LOOP), (STOPPED, STOP)], ids=["loop", "stop"])
def example(request: pytest.FixtureRequest) -> tuple[Verdict, str]:
    """Return a verdict, and how its infinite run goes on."""
    text, words = request.param
    return verdict_of(text), words


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory with the reports of `quorate check`, and in `again`, those of `quorate show`."""
    place = tmp_path_factory.mktemp("formats")
    (place / "ring.spec").write_text(RING, encoding="utf-8")
    (place / "again").mkdir()
    assert run(["check", "-q", str(place / "ring.spec"), *_all_formats(place)]) == 1
    assert run(["show", str(place / "report.json"), *_all_formats(place / "again")]) == 0
    return place


def _all_formats(place: Path) -> list[str]:
    kinds = {"json": "json", "junit": "xml", "sarif": "sarif", "gitlab": "gitlab", "html": "html", "itf": "itf.json"}
    return [f"--{kind}={place}/report.{ending}" for kind, ending in kinds.items()]


def read_json(path: Path) -> Any:
    return json.loads(path.read_text(encoding="utf-8"))


# --- text and pages ---------------------------------------------------------------------------------


def test_the_text_says_how_the_run_goes_on(example: tuple[Verdict, str]) -> None:
    verdict, words = example
    text = report(verdict, PLAIN)
    assert f"Ends is violated if {words}" in text and f"\n  {words}\n" in text
    assert ("The last state:" in text) == (words == STOP)
    assert ("The state before and after the loop:" in text) == (words == LOOP)


def test_the_page_connects_the_steps_that_repeat(example: tuple[Verdict, str]) -> None:
    verdict, words = example
    text = page([verdict])
    looped = [int(n) for n in re.findall(r'<li class="step[^"]* looped[^"]*" id="r1-(\d+)">', text)]
    assert looped == list(trace_of(verdict).loop) == ([2, 3, 4, 5] if words == LOOP else [])
    assert len(re.findall(r'<li class="step[^"]* looped first" id="r1-2">', text)) == (words == LOOP)
    story = re.findall(r'<p class="verdict">✗ (.*?)</p>', text)
    assert story == [f"Ends is violated if {words}"]
    assert ("repeat forever: after the last one" in Reading(text).text) == (words == LOOP)


def test_the_page_lists_enabled_steps_that_are_not_fair() -> None:
    received = replaced(STOPPED, ("always eventually not started", "eventually exists n in Node: n.seen == 1"))
    text = page([verdict_of(received)])
    assert "<code>n1 on Token</code> is enabled in the last state, but not fair" in text
    assert "add the line <code>fair Node.on Token</code>" in text


def test_the_page_of_a_trace_alone_says_how_the_run_goes_on(example: tuple[Verdict, str]) -> None:
    verdict, words = example
    assert Reading(page(trace_of(verdict))).text.count(f": {words}") == 2  # in the heading, and after the last step


def test_the_page_shows_only_values_that_the_loop_keeps() -> None:
    goal = "forall n in Node: always eventually n.seen == 1 and not started"
    verdict = verdict_of(replaced(RING, ("always eventually not started", goal)))
    text = Reading(page([verdict])).text
    assert "Variables in this clause, which the loop does not change\nstarted = true since step 1 " in text


def test_messages_sent_in_a_loop_are_received_when_it_repeats() -> None:
    trace = trace_of(verdict_of(RING))
    assert [way.fate for way in message_paths(trace, step_lanes(trace))] == ["received"] * 4 + ["next"]
    assert "sent in step 5, received when the steps repeat" in page(trace)


# --- other formats ----------------------------------------------------------------------------------


def test_sequence_diagrams_have_a_frame_for_the_loop() -> None:
    lines = sequence_diagram(trace_of(verdict_of(RING))).splitlines()
    assert lines.index(f"    loop {LOOP}") < lines.index("    n1->>n2: 2. Token") and lines[-1] == "    end"
    assert "1. start" in lines[lines.index(f"    loop {LOOP}") - 1]
    assert sequence_diagram(trace_of(verdict_of(STOPPED))).endswith(f": {STOP}\n")


def test_a_truncated_sequence_diagram_begins_within_the_loop() -> None:
    steps = tuple(Step("go", "action", (), "n0") for _ in range(MAX_STEPS + 7))
    lines = sequence_diagram(Trace((), ((),) * (len(steps) + 1), steps, loop_from=2)).splitlines()
    assert lines[2:4] == [
        "    Note over n0: 7 steps before are not drawn",
        f"    loop steps 3 to {MAX_STEPS + 7} repeat forever",
    ]
    assert lines.count("    end") == 1


def test_github_shows_how_the_run_goes_on(example: tuple[Verdict, str]) -> None:
    verdict, words = example
    given = Report((verdict_result(verdict),), exit_code=1)
    (annotation,) = (line for line in workflow_commands(given) if line.startswith("::error"))
    assert "title=Quorate%3A violated-liveness" in annotation and annotation.count(words) == 3
    assert f"### Ends is violated if {words}" in markdown_summary(given)


def test_json_fits_its_schema_and_is_read_again(example: tuple[Verdict, str]) -> None:
    verdict, _ = example
    data = json.loads(json.dumps(report_to_json(Report((verdict_result(verdict),), exit_code=1))))
    VERDICTS.validate(data)
    assert read_document(data) == (verdict,)


def test_a_loop_that_does_not_close_is_refused() -> None:
    data = trace_to_json(trace_of(verdict_of(RING)))
    with pytest.raises(NotAVerdict, match="the last state differs from state 0"):
        read_document({**data, "loop_from": 0})


def test_junit_has_a_failure_with_the_run(files: Path) -> None:
    suite = JUnitXml.fromroot(ET.parse(files / "report.xml").getroot())
    cases = {case.name: case.result for each in suite for case in each}
    (failure,) = cases["Ends"]
    assert isinstance(failure, Failure) and failure.type == "liveness"
    assert failure.message == f"Ends is violated if {LOOP}" and f"\n  {LOOP}\n" in failure.text
    assert cases["TokenIsReceived"] == cases["Deadlock"] == []


def test_sarif_says_in_the_code_flow_that_the_steps_repeat(files: Path) -> None:
    data = read_json(files / "report.sarif")
    SARIF.validate(data)
    (result,) = data["runs"][0]["results"]
    assert result["ruleId"] == "violated-liveness" and result["locations"][0]["physicalLocation"]["region"]["startLine"]
    (flow,) = result["codeFlows"]
    steps = sorted((at for thread in flow["threadFlows"] for at in thread["locations"]), key=_order)
    texts = [at["location"]["message"]["text"] for at in steps]
    assert [text.endswith(f"; {LOOP}") for text in texts] == [False] * 4 + [True]


def _order(at: dict[str, Any]) -> int:
    return int(at["executionOrder"])


def test_gitlab_says_that_the_steps_repeat(files: Path) -> None:
    issues = read_json(files / "report.gitlab")
    GITLAB.validate(issues)
    assert [issue["description"] for issue in issues] == [f"Ends is violated if {LOOP} (Ring, two)"]


def test_the_official_reader_reads_the_loop_of_an_itf_trace(files: Path) -> None:
    read = itf_py.trace_from_json(read_json(files / "report.itf.json"))
    assert read.loop == 1 and len(read.states) == 5  # the state after the last step is that of the loop's beginning
    assert read.meta["property"] == "Ends" and read.meta["kind"] == "liveness"


def test_a_saved_verdict_gives_the_same_reports(files: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for name in ("report.html", "report.gitlab", "report.itf.json"):
        assert (files / name).read_text() == (files / "again" / name).read_text()
    for name in ("report.json", "report.xml", "report.sarif"):
        before, after = ((place / name).read_text() for place in (files, files / "again"))
        assert after.count("repeat forever") == before.count("repeat forever")
    assert read_document(read_json(files / "report.json")) == read_document(read_json(files / "again" / "report.json"))
    assert run(["check", str(files / "ring.spec")]) == 1
    checked = capsys.readouterr().out
    assert run(["show", str(files / "report.json")]) == 0
    assert _without_times(capsys.readouterr().out) == _without_times(checked)


def _without_times(text: str) -> str:
    return re.sub(r"<?[\d.]+ s\b", "", text.strip())
