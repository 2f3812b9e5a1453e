"""A report as JUnit XML: a suite for each instance and proof, a test case for each property and expectation.

The format has no standard. GitLab reads the `file` of a test case, which the schema `junit-10.xsd` of Jenkins
forbids. So a job of Jenkins gets no such attribute.
"""

import os
import re
import xml.etree.ElementTree as ET
from collections.abc import Sequence

from quorate.report.cases import Case, cases_of_result, result_statistics
from quorate.report.results import PLAIN, Report, Result
from quorate.report.text import history
from quorate.source import SUFFIXES
from quorate.verdict import Consistency, Outcome

_FORBIDDEN = re.compile(r"[^\t\n -\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]|[\x7f-\x9f\u202a-\u202e\u2066-\u2069]")
"""Characters that XML 1.0 forbids, carriage returns, which XML parsers normalise, and those that control a display."""


def junit(report: Report) -> str:
    """The whole file, as text."""
    return _document([_suite(report, result) for result in report.results])


def junit_of_histories(answers: Sequence[Consistency], refused: Sequence[Result] = ()) -> str:
    """A file with a suite for each history, and a test case for each consistency level or error."""
    suites = [_suite(Report(()), result) for result in refused]
    for file in dict.fromkeys(answer.file for answer in answers):
        timed = [(_level_case(answer), answer.seconds) for answer in answers if answer.file == file]
        suite = ET.Element("testsuite", {"name": file, "file": file})
        suite.extend([_testcase_element(case, file, file, seconds) for case, seconds in timed])
        suites.append(_set_counts(suite, [case for case, _ in timed], sum(seconds for _, seconds in timed)))
    return _document(suites)


def _level_case(answer: Consistency) -> Case:
    if answer.answer == "consistent" and not answer.is_empty:
        return Case(answer.level, message="\n".join(answer.notes))
    message, text = history.explanation(answer), history.report(answer, PLAIN)
    if answer.answer == "inconsistent":
        return Case(answer.level, "failure", Outcome.VIOLATED.value, message, text)
    return Case(answer.level, "error", Outcome.NOTHING.value if answer.is_empty else answer.answer, message, text)


def _document(suites: list[ET.Element]) -> str:
    root = ET.Element("testsuites", {"name": "quorate", **_totals(suites)})
    root.extend(suites)
    ET.indent(root)
    text = _FORBIDDEN.sub("?", ET.tostring(root, encoding="unicode"))
    return f'<?xml version="1.0" encoding="utf-8"?>\n{text}\n'


# --- XML --------------------------------------------------------------------------------------------


def _suite(report: Report, result: Result) -> ET.Element:
    spec = result.verdict.spec if result.verdict is not None else result.file
    path = report.path(result.file)
    suite = ET.Element("testsuite", {"name": f"{spec} {result.name}".rstrip(), "file": path})
    if report.started:
        suite.set("timestamp", report.started)
    properties = ET.SubElement(suite, "properties")
    for name, value in result_statistics(result):
        ET.SubElement(properties, "property", {"name": name, "value": value})
    found = cases_of_result(result)
    seconds = 0.0 if result.cached else result.seconds
    for i, case in enumerate(found):
        # one search answers all cases, so its time is reported for the first case only
        suite.append(_testcase_element(case, path, _class_name(path, result), seconds if i == 0 else 0.0))
    return _set_counts(suite, found, seconds)


def _set_counts(suite: ET.Element, found: Sequence[Case], seconds: float) -> ET.Element:
    counts = {"failures": "failure", "errors": "error", "skipped": "skipped"}
    suite.set("tests", str(len(found)))
    for attribute, answer in counts.items():
        suite.set(attribute, str(sum(case.answer == answer for case in found)))
    suite.set("time", f"{seconds:.3f}")
    return suite


def _testcase_element(case: Case, file: str, classname: str, seconds: float) -> ET.Element:
    element = ET.Element("testcase", {"classname": classname, "name": case.name, "time": f"{seconds:.3f}"})
    if "JENKINS_URL" not in os.environ:
        element.set("file", file)
    if case.answer:
        attributes = {"message": case.message}
        if case.answer != "skipped":
            attributes["type"] = case.type
        ET.SubElement(element, case.answer, attributes).text = case.text or case.message
    elif case.message and not case.type:  # what limits the success of a property
        ET.SubElement(element, "system-out").text = case.message
    return element


def _class_name(path: str, result: Result) -> str:
    """The path with dots, then the instance: what GitLab shows as the suite of a case."""
    stem = path.rpartition(".")[0] if path.endswith(SUFFIXES) else path
    parts = stem.strip("./").split("/")
    return ".".join([*parts, *([result.name] if result.name else [])])


def _totals(suites: list[ET.Element]) -> dict[str, str]:
    names = ("tests", "failures", "errors")
    totals = {name: str(sum(int(s.get(name, "0")) for s in suites)) for name in names}
    return {**totals, "time": f"{sum(float(s.get('time', '0')) for s in suites):.3f}"}
