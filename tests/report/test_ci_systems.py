"""Reports follow the rules of the systems that read them: code scanning, GitLab, Jenkins and GitHub's runner."""

import json
import re
import xml.etree.ElementTree as ET
from dataclasses import replace
from pathlib import Path
from urllib.parse import unquote

import pytest
import quorate
from quorate.cli import run
from quorate.report.formats.github import workflow_commands
from quorate.report.formats.gitlab import gitlab
from quorate.report.formats.junit import junit
from quorate.report.formats.line_hashes import line_hashes
from quorate.report.results import Report, verdict_result
from quorate.verdict import Outcome

from tests.report.format_examples import SARIF, report

BASE = """spec Base
state seen: Set[0..1] = {}
action see(i in 0..1)
    seen := seen union {i}
invariant Blind
    seen == {}
"""


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_two_specs_that_violate_a_property_of_their_base_are_two_findings():
    Path("base.spec").write_text(BASE)
    for name in "ab":
        Path(f"{name}.spec").write_text(f"spec {name.upper()} extends base\ninstance one\n")
    assert run(["check", "a.spec", "b.spec", "--gitlab", "gitlab.json", "--sarif", "sarif.json"]) == 1
    issues = [each for each in json.loads(Path("gitlab.json").read_text()) if each["severity"] == "critical"]
    assert [each["location"]["path"] for each in issues] == ["base.spec", "base.spec"]
    SARIF.validate(log := json.loads(Path("sarif.json").read_text()))
    results = [each for each in log["runs"][0]["results"] if each["level"] == "error"]
    for result, issue, file in zip(results, issues, ["a.spec", "b.spec"], strict=True):
        places = (*result["locations"], *result["relatedLocations"])
        assert [each["physicalLocation"]["artifactLocation"]["uri"] for each in places] == [file, "base.spec"]
        expected = {"primaryLocationLineHash": line_hashes(file)[0], "quorate/v1": issue["fingerprint"]}
        assert result["partialFingerprints"] == expected
        step = result["codeFlows"][0]["threadFlows"][0]["locations"][0]["location"]
        assert "{{}} → {{0}}" in result["message"]["text"] and "{{0}}" in step["message"]["text"]


def test_warnings_have_their_own_fingerprints_whatever_their_words_and_lines():
    def prints(text, reword):
        warnings = tuple(replace(each, message=reword(each.message)) for each in quorate.loads(text, "a.spec").warnings)
        assert [each.code for each in warnings].count("Q0805") == 2
        return {each["fingerprint"] for each in json.loads(gitlab(Report((), warnings)))}, len(warnings)

    roles = "".join(f"sort {name}\nrole {name}\n    durable idle: Bool = true\n" for name in ("Left", "Right"))
    found, count = prints(f"spec A\n{roles}", str)
    assert len(found) == count and prints(f"\n\nspec A\n{roles}", str.upper) == (found, count)


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_line_hashes_are_those_of_githubs_uploader(end):
    """The expected values are those that github/codeql-action states for these texts."""
    Path("a.spec").write_bytes(end.join([" a", "b", "  \t\tc", " d"]).encode())
    assert line_hashes("a.spec") == [
        "271789c17abda88f:1",
        "54703d4cd895b18:1",
        "180aee12dab6264:1",
        "a23a3dc5e078b07b:1",
    ]
    Path("a.spec").write_bytes(f"Lorem ipsum dolor sit amet.{end}".encode() * 10)
    assert line_hashes("a.spec")[5:11:5] == ["a7f2ff13bc495cf2:6", "c129715d7a2bc9a3:1"]
    assert line_hashes("missing.spec") == []


JENKINS = {
    "testsuites": "name time tests failures errors",
    "testsuite": "name tests failures errors group time skipped timestamp hostname id package file log url version",
    "testcase": "name time classname group",
    "properties": "",
    "property": "name value",
    **dict.fromkeys(("failure", "error", "skipped"), "type message"),
}
"""The attributes that `junit-10.xsd` allows."""


def test_junit_has_only_attributes_that_jenkins_allows(monkeypatch):
    monkeypatch.setenv("JENKINS_URL", "http://localhost/")
    elements = list(ET.fromstring(junit(report(*Outcome))).iter())
    assert {each.tag for each in elements} == set(JENKINS)
    assert not [(each.tag, name) for each in elements for name in each.attrib if name not in JENKINS[each.tag].split()]


def test_junit_names_the_line_of_a_log_that_is_rejected():
    Path("base.spec").write_text(BASE)
    Path("log.jsonl").write_text('{"action": "see", "set": {"seen": [0]}}\n{"action": "see", "set": {"seen": []}}\n')
    assert run(["conform", "base.spec", "log.jsonl", "--junit", "junit.xml"]) == 1
    failure = ET.parse("junit.xml").find(".//failure")
    assert "line 2 of log.jsonl" in failure.get("message") and "by step 1" not in failure.text


def test_a_long_annotation_keeps_its_headline_and_the_false_clause():
    text = "spec A\nstate count: 0..300 = 0\naction up\n    count := count + 1\ninvariant Low\n    count < 200\n"
    text = text.replace("action up", f"action {'up' * 1100}")  # the steps are folded, so the name makes it long
    (line,) = workflow_commands(Report((verdict_result(quorate.loads(text, "a.spec").check(engine="interpreter")),)))
    message = unquote(line.split("::", 2)[2])
    assert len(message) <= 4096 and message.startswith("Low is violated after 200 steps")
    assert re.search(r"fails: +count < 200.*see the summary.*199 → 200", message, re.DOTALL)
