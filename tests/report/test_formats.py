"""Every format, for every outcome, is read by an external reader or validated against its schema."""

import json
import re
import xml.etree.ElementTree as ET
from dataclasses import replace
from typing import Any

import itf_py
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from junitparser import Error, Failure, JUnitXml, Skipped
from quorate.report.findings import collect_findings, spec_warnings
from quorate.report.formats.github import MAX_SHOWN, markdown_summary, workflow_commands
from quorate.report.formats.gitlab import gitlab
from quorate.report.formats.itf import exported_traces, itf_document, value_to_itf
from quorate.report.formats.json import read_results, report_to_json
from quorate.report.formats.junit import junit
from quorate.report.formats.mermaid import MAX_STEPS, sequence_diagram
from quorate.report.formats.sarif import sarif
from quorate.report.html.page import html
from quorate.report.results import Report, Result, verdict_result
from quorate.report.text.style import Style
from quorate.report.text.summary import failure_reports, results_table, totals_line
from quorate.source import Diagnostic, Severity, Source, Span
from quorate.verdict import Clause, Outcome, Place, RecordValue, Step, Trace, Verdict

from tests.report.format_examples import GITLAB, HARMLESS, SARIF, VERDICTS, report, result
from tests.report.report_examples import disagreement, holding, violated, violated_as_expected

ALL = tuple(Outcome)
BAD = tuple(outcome for outcome in Outcome if outcome not in HARMLESS)


def read_junit(given: Report) -> JUnitXml:
    return JUnitXml.fromroot(ET.fromstring(junit(given)))


def read_sarif(given: Report) -> dict[str, Any]:
    data = json.loads(sarif(given))
    SARIF.validate(data)
    (run,) = data["runs"]
    return dict(run)


# --- distinct outcomes ------------------------------------------------------------------------------


@pytest.mark.parametrize("outcome", ALL)
def test_json_fits_its_schema_and_has_the_outcome(outcome: Outcome) -> None:
    data = json.loads(json.dumps(report_to_json(report(outcome))))
    VERDICTS.validate(data)
    assert [r["outcome"] for r in data["results"]] == [outcome.name.lower()]


@pytest.mark.parametrize("outcome", ALL)
def test_junit_distinguishes_failures_errors_and_successes(outcome: Outcome) -> None:
    suite = read_junit(report(outcome))
    answers = [answer for each in suite for case in each for answer in case.result]
    failures = [a for a in answers if isinstance(a, Failure)]
    errors = [a for a in answers if isinstance(a, Error)]
    skipped = [a for a in answers if isinstance(a, Skipped)]
    counts = (suite.failures, suite.errors, sum(each.skipped for each in suite))
    assert counts == (len(failures), len(errors), len(skipped))
    match outcome:
        case Outcome.PASSED:
            assert answers == []
        case Outcome.KNOWN | Outcome.SKIPPED:
            assert failures == errors == [] and skipped
        case Outcome.VIOLATED | Outcome.WEAK:
            assert failures and not errors
        case _:
            assert errors and {e.type for e in errors} == {outcome.value}


@pytest.mark.parametrize("outcome", ALL)
def test_sarif_has_an_error_for_each_unsuccessful_result(outcome: Outcome) -> None:
    run = read_sarif(report(outcome, exit_code=0 if outcome in HARMLESS else 4))
    levels = {r["level"] for r in run["results"]}
    assert ("error" in levels) == (outcome in BAD)
    (invocation,) = run["invocations"]
    known = (Outcome.VIOLATED, Outcome.WEAK, Outcome.NOTHING)
    assert invocation["executionSuccessful"] == (outcome in HARMLESS or outcome in known)
    assert invocation["exitCode"] == (0 if outcome in HARMLESS else 4)


@pytest.mark.parametrize("outcome", ALL)
def test_gitlab_and_annotations_have_an_error_for_each_unsuccessful_result(outcome: Outcome) -> None:
    issues = json.loads(gitlab(report(outcome)))
    GITLAB.validate(issues)
    assert any(issue["severity"] == "critical" for issue in issues) == (outcome in BAD)
    lines = workflow_commands(report(outcome))
    assert any(line.startswith("::error ") for line in lines) == (outcome in BAD)


@pytest.mark.parametrize("outcome", BAD)
def test_the_page_never_says_that_an_unsuccessful_result_holds(outcome: Outcome) -> None:
    page = html(report(outcome))
    (word,) = set(re.findall(r'class="line \w+">(\w+)', page))
    assert word == ("violated" if outcome is Outcome.VIOLATED else "unknown")
    text = re.sub(r"<[^>]*>", " ", page)
    given = result(outcome)
    if given.verdict is None:
        assert f"unknown: {outcome.value}: {given.message}" in " ".join(text.split())


def test_all_outcomes_are_different_in_every_format() -> None:
    def rules(outcome: Outcome) -> tuple[str, ...]:
        return tuple(sorted({f.rule for f in collect_findings(report(outcome)) if f.level == "error"}))

    by_outcome = {outcome: rules(outcome) for outcome in BAD}
    assert len(set(by_outcome.values())) == len(BAD), by_outcome
    rows = {results_table(report(outcome), Style()) for outcome in ALL}
    sums = {totals_line(report(outcome), Style()) for outcome in ALL}
    assert len(rows) == len(sums) == len(ALL)
    for outcome in BAD:
        assert "holds" not in results_table(report(outcome), Style())
        assert ":white_check_mark:" not in markdown_summary(report(outcome))
        assert "as they should be" not in markdown_summary(report(outcome)) or "not as expected" in markdown_summary(
            report(outcome)
        )


@pytest.mark.costly
@pytest.mark.slow
@settings(max_examples=30)
@given(st.lists(st.sampled_from(ALL), max_size=6))
def test_failures_are_kept_in_any_mixture(outcomes: list[Outcome]) -> None:
    mixed = report(*outcomes)
    wrong = any(outcome in BAD for outcome in outcomes)
    suite = read_junit(mixed)
    assert bool(suite.failures + suite.errors) == wrong
    assert any(r["level"] == "error" for r in read_sarif(mixed)["results"]) == wrong
    VERDICTS.validate(json.loads(json.dumps(report_to_json(mixed))))


# --- JUnit ------------------------------------------------------------------------------------------


def test_junit_has_a_suite_for_each_instance_and_a_case_for_each_property() -> None:
    (suite,) = read_junit(report(Outcome.VIOLATED))
    assert (suite.name, suite.timestamp) == ("Paxos small", "2026-01-02T03:04:05Z")
    assert [(case.classname, case.name) for case in suite] == [
        ("specs.paxos.small", name) for name in ("Agreement", "SomethingIsChosen", "Deadlock")
    ]
    (failure,) = next(iter(suite)).result
    assert failure.message == "Agreement is violated after 12 steps"
    assert "  3  a1 on Prepare(ballot: 0)" in failure.text and "with v = v0, w = v1" in failure.text
    assert {p.name: p.value for p in suite.properties()}.items() >= {"states": "5120", "assurance": "violated"}.items()


def test_junit_reports_an_expected_violation_as_success() -> None:
    (suite,) = read_junit(Report((verdict_result(violated_as_expected()),)))
    answers = {case.name: case.result for case in suite}
    assert answers["Agreement"] == answers["expect violated Agreement after 12 steps"] == []


@pytest.mark.slow
@given(st.text())
def test_junit_is_well_formed_for_any_message(text: str) -> None:
    odd = replace(result(Outcome.UNKNOWN), message=text, verdict=None)
    ET.fromstring(junit(Report((odd,))).encode("utf-8", "replace"))


def test_cached_results_took_no_time() -> None:
    (suite,) = read_junit(Report((replace(result(Outcome.PASSED), cached=True),)))
    assert suite.time == 0
    assert {p.name: p.value for p in suite.properties()}["cached"] == "true"


# --- SARIF ------------------------------------------------------------------------------------------


def test_a_counterexample_is_a_code_flow_whose_one_thread_has_all_steps() -> None:
    (found,) = [r for r in read_sarif(report(Outcome.VIOLATED))["results"] if r["ruleId"] == "violated-invariant"]
    place = found["locations"][0]["physicalLocation"]
    assert place["artifactLocation"] == {"uri": "specs/paxos.spec", "uriBaseId": "%SRCROOT%"}
    assert place["region"]["startLine"] == 51
    (flow,) = found["codeFlows"]
    threads = {t["id"]: [step["executionOrder"] for step in t["locations"]] for t in flow["threadFlows"]}
    assert threads == {"run": list(range(1, 13))}
    first = flow["threadFlows"][0]["locations"][1]["location"]
    assert first["physicalLocation"]["region"]["startLine"] == 22
    assert first["message"]["text"].startswith("2. a0 on Prepare(ballot: 0); promised: none → 0; sends Promise(")


def test_a_file_name_is_not_a_link_in_sarif() -> None:
    whole = report(Outcome.BUDGET)
    run = read_sarif(replace(whole, results=(replace(whole.results[0], file="[x](y).spec"),)))
    assert "[x] (y).spec" in run["invocations"][0]["toolExecutionNotifications"][0]["message"]["text"]


def test_a_known_violation_is_suppressed() -> None:
    (found,) = read_sarif(report(Outcome.KNOWN))["results"]
    assert (found["level"], found["suppressions"][0]["kind"]) == ("note", "external")


def test_rules_are_listed_once_with_their_pages() -> None:
    run = read_sarif(report(*BAD))
    rules = run["tool"]["driver"]["rules"]
    ids = [rule["id"] for rule in rules]
    assert len(ids) == len(set(ids))
    assert all(ids[r["ruleIndex"]] == r["ruleId"] for r in run["results"])
    assert "Q0201" in ids and rules[ids.index("Q0201")]["help"]["markdown"].startswith("# Q0201")


def test_a_fingerprint_survives_a_move_and_differs_between_instances() -> None:
    def prints(verdict: Verdict, name: str = "small") -> list[str]:
        results = read_sarif(Report((replace(verdict_result(verdict), name=name),)))["results"]
        return [r["partialFingerprints"]["quorate/v1"] for r in results]

    verdict = violated()
    first = verdict.properties[0]
    moved = replace(
        verdict, properties=(replace(first, place=Place("specs/paxos.spec", 99, 1)), *verdict.properties[1:])
    )
    assert prints(verdict) == prints(moved) != prints(verdict, "large")


def test_paths_are_relative_to_the_repository() -> None:
    given = replace(report(Outcome.VIOLATED), base="sub")
    assert given.path("specs/a.spec") == "sub/specs/a.spec"
    assert given.path("../specs/a.spec") == "specs/a.spec"
    assert given.path("/home/me/repo/x/a.spec") == "x/a.spec"
    elsewhere = Report((replace(result(Outcome.NOT_RUN), file="/tmp/a b.spec"),))
    location = read_sarif(elsewhere)["results"][0]["locations"][0]["physicalLocation"]["artifactLocation"]
    assert location == {"uri": "file:///tmp/a%20b.spec"}


# --- GitHub and GitLab ------------------------------------------------------------------------------


def test_annotations_have_a_place_and_no_line_breaks() -> None:
    lines = workflow_commands(report(Outcome.VIOLATED))
    assert lines[0].startswith(
        "::error file=specs/paxos.spec,line=51,col=5,title=Quorate%3A violated-invariant::Agreement"
    )
    assert all("\n" not in line for line in lines) and "%0A   3  a1 on Prepare" in lines[0]


def test_text_of_a_spec_cannot_send_commands_to_the_runner() -> None:
    odd = replace(result(Outcome.UNKNOWN), verdict=None, message="x\n::set-output name=a::b\r100%", file="a,b:c.spec")
    (line,) = workflow_commands(Report((odd,)))
    assert line.startswith("::error file=a%2Cb%3Ac.spec,") and "%0A::set-output" in line and "%0D100%25" in line


def test_annotations_are_limited_to_the_number_that_is_shown() -> None:
    many = Report(tuple(replace(result(Outcome.NOT_RUN), name=f"i{n}") for n in range(25)))
    lines = workflow_commands(many)
    assert len(lines) == MAX_SHOWN
    assert lines[-1] == "::error title=Quorate::16 more; see the summary of this run"


def test_the_summary_has_a_table_a_diagram_and_the_trace() -> None:
    text = markdown_summary(report(Outcome.PASSED, Outcome.VIOLATED, exit_code=1))
    assert text.startswith("## Quorate: 1 of 2 not as expected\n")
    assert "| :white_check_mark: | specs/paxos.spec | small | holds: all 3,921 reachable states" in text
    assert "```mermaid\nsequenceDiagram\n" in text
    assert "<details><summary>Full report</summary>\n\n```text\nAgreement is violated" in text


@pytest.mark.slow
def test_a_truncated_summary_says_what_is_missing() -> None:
    long = tuple(replace(result(Outcome.VIOLATED), name=f"i{n}") for n in range(600))
    text = markdown_summary(Report(long, exit_code=1))
    assert len(text.encode()) < 1 << 20
    assert re.search(r"\*\*\d+ more findings do not fit here;\*\*", text)


def test_gitlab_issues_have_different_fingerprints() -> None:
    twice = Report(
        (result(Outcome.VIOLATED), replace(result(Outcome.VIOLATED), name="large"), result(Outcome.VIOLATED))
    )
    prints = [issue["fingerprint"] for issue in json.loads(gitlab(twice))]
    assert len(prints) == len(set(prints)) == 2


# --- Mermaid ----------------------------------------------------------------------------------------


def test_a_diagram_has_lanes_arrows_and_notes() -> None:
    lines = sequence_diagram(disagreement()).splitlines()
    assert lines[:5] == [
        "sequenceDiagram",
        "    participant n0 as environment",
        "    participant n1 as a0",
        "    participant n2 as a1",
        "    participant n3 as a2",
    ]
    assert "    n0->>n1: 2. Prepare(ballot: 0)" in lines
    assert "    Note over n1: promised: none → 0<br/>sends Promise(ballot: 0, last: none)" in lines


def test_a_diagram_shows_losses_crashes_and_messages_between_nodes() -> None:
    note = RecordValue("Note", (("text", "x"), ("from", "n10"), ("to", "n2")))
    steps = (
        Step("on Note", "on", (), "n2", note),
        Step("lose Note", "lose", (), None, note),
        Step("crash", "crash", (), "n2"),
    )
    text = sequence_diagram(Trace((), ((), (), (), ()), steps))
    assert text.splitlines()[1:] == [
        "    participant n0 as n2",
        "    participant n1 as n10",
        "    n1->>n0: 1. Note(text: x)",
        "    n1-xn0: 2. Note(text: x) is lost",
        "    Note over n0: 3. crashes and restarts",
    ]


def test_a_truncated_diagram_says_what_is_missing() -> None:
    steps = tuple(Step(f"go; #{n}", "action", (), "n0") for n in range(MAX_STEPS + 7))
    text = sequence_diagram(Trace((), ((),) * (len(steps) + 1), steps))
    assert "Note over n0: 7 steps before are not drawn" in text
    assert text.count("Note over") == MAX_STEPS + 1
    assert "8. go#59; #35;7" in text and ";" not in re.sub(r"#\w+;", "", text)


# --- ITF --------------------------------------------------------------------------------------------


def test_the_official_reader_reads_itf_traces() -> None:
    (shown,) = exported_traces(report(Outcome.VIOLATED))
    read = itf_py.trace_from_json(json.loads(itf_document(shown, report(Outcome.VIOLATED))))
    assert read.vars == ["Acceptor.promised", "Acceptor.voted", "sent", "count"]
    assert len(read.states) == 13 and read.loop is None
    assert dict(read.states[3].values["Acceptor.promised"]) == {"a0": 0, "a1": 0, "a2": "none"}
    (first,) = read.states[1].values["sent"]
    assert (type(first).__name__, first.ballot) == ("Prepare", 0)
    assert read.meta["property"] == "Agreement" and read.meta["status"] == "violation"
    assert read.meta["clauses"][0]["witnesses"] == {"v": "v0", "w": "v1"}
    assert read.states[4].meta["action"] == "propose"
    assert read.states[4].meta["picks"]["q"] == {"#set": ["a0", "a1"]}
    assert read.states[2].meta["sent"] == [
        {"tag": "Promise", "value": {"ballot": {"#bigint": "0"}, "last": "none", "sender": "a0"}}
    ]
    assert [s.meta["index"] for s in read.states] == list(range(13))


def test_itf_has_params_for_constants() -> None:
    verdict = violated()
    first = verdict.properties[0]
    assert first.trace is not None
    changed = replace(first, trace=replace(first.trace, constants=(("Limit", 3),)))
    given = Report((verdict_result(replace(verdict, properties=(changed,))),))
    data = json.loads(itf_document(exported_traces(given)[0], given))
    assert data["params"] == ["Limit"] and data["states"][0]["Limit"] == {"#bigint": "3"}


def test_itf_encodes_integers_and_renames_reserved_fields() -> None:
    assert value_to_itf(2**70) == {"#bigint": str(2**70)} and value_to_itf(True) is True
    odd = RecordValue("M", (("from", "n0"), ("sender", 1)))
    assert value_to_itf(odd) == {"tag": "M", "value": {"from": "n0", "sender": {"#bigint": "1"}}}


def test_witnesses_are_exported_on_request() -> None:
    given = Report((verdict_result(holding()),))
    assert exported_traces(given) == ()
    (shown,) = exported_traces(given, frozenset({"SomethingIsChosen"}))
    assert shown.status == "ok" and shown.file_name == "Paxos-small-SomethingIsChosen.itf.json"


# --- findings ---------------------------------------------------------------------------------------


def test_warnings_of_files_are_findings_with_their_place() -> None:
    span = Span(Source("a.spec", "spec A\n"), 1, 6, 1, 7)
    given = Report((), (Diagnostic("Q0802", "nothing to check", span, severity=Severity.WARNING),))
    (found,) = collect_findings(given)
    assert (found.rule, found.level, found.place, found.end) == (
        "Q0802",
        "warning",
        Place("a.spec", 1, 6, "spec A"),
        (1, 7),
    )
    region = read_sarif(given)["results"][0]["locations"][0]["physicalLocation"]["region"]
    assert region == {"startLine": 1, "startColumn": 6, "endLine": 1, "endColumn": 7, "snippet": {"text": "spec A"}}


def idle(verdict: Verdict, *names: str) -> Result:
    counts = tuple(replace(a, taken=0) if a.name in names else a for a in verdict.census.actions)
    vacuous = (Clause("a => b", (), Place("specs/paxos.spec", 7, 1)),) if names else ()
    return verdict_result(replace(verdict, census=replace(verdict.census, actions=counts, vacuous=vacuous)))


def test_an_action_is_reported_only_if_no_instance_takes_it() -> None:
    one, other = idle(holding(), "prepare", "propose"), idle(holding(), "propose")
    assert [f.title for f in spec_warnings([one, other])] == [
        "propose is never taken in any instance; a bound may prevent it",
        "vacuous: the left side of `a => b` is never true in any instance",
    ]
    assert spec_warnings([one, idle(holding())]) == ()
    assert spec_warnings([idle(violated(), "propose")]) == (), "after a search that ended early, this is unknown"


def test_the_overview_shows_traces_of_new_violations_only() -> None:
    assert len(failure_reports(report(Outcome.VIOLATED, Outcome.KNOWN, Outcome.PASSED), Style())) == 1
    text = totals_line(report(Outcome.PASSED, Outcome.PASSED), Style())
    assert text == "1 spec, 2 instances, no proofs: all as expected"


def test_results_in_a_document_keep_their_files() -> None:
    data = json.loads(json.dumps(report_to_json(report(Outcome.INVALID, Outcome.VIOLATED, Outcome.PASSED))))
    assert [(r.file, r.outcome) for r in read_results(data)] == [
        ("specs/paxos.spec", Outcome.VIOLATED),
        ("specs/paxos.spec", Outcome.PASSED),
    ]


def test_sarif_has_the_version_of_a_commit_as_a_semantic_version() -> None:
    (run,) = json.loads(sarif(Report((), version="0.1.1.dev12+g0123abc")))["runs"]
    assert run["tool"]["driver"]["semanticVersion"] == "0.1.1-dev.12+g0123abc"
