"""A report as SARIF 2.1.0, for code scanning: a result for each finding, a code flow for each counterexample.

A code flow has one thread flow with the steps of all nodes, because viewers show only the first. If a check could not
end, there is a result and a notification, and the invocation is marked as unsuccessful.
"""

import json
from collections.abc import Callable
from functools import cache
from urllib.parse import quote

from quorate.explain import codes, page
from quorate.report.findings import RULES, Finding, collect_findings
from quorate.report.formats.json import JsonObject
from quorate.report.formats.line_hashes import line_hashes
from quorate.report.results import PLAIN, Report
from quorate.report.text.trace import continuation_text, effect_texts, event_text
from quorate.verdict import Outcome, Place, Trace

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"

_MAX_RESULTS = 5_000
_MAX_STEPS = 1_000

_UNSUCCESSFUL = (
    Outcome.INTERRUPTED,
    Outcome.BUDGET,
    Outcome.UNKNOWN,
    Outcome.NOT_RUN,
    Outcome.INVALID,
    Outcome.INTERNAL,
)
"""Outcomes for which the analysis is incomplete."""


def sarif(report: Report) -> str:
    """The complete file, as text."""
    found = collect_findings(report)
    rules = list(dict.fromkeys(f.rule for f in found))
    hashes = cache(line_hashes)
    driver: JsonObject = {
        "name": "Quorate",
        "semanticVersion": report.version.replace(".dev", "-dev."),
        "rules": [_rule(name) for name in rules],
    }
    if report.version == "unknown":
        del driver["semanticVersion"]
    run: JsonObject = {
        "tool": {"driver": driver},
        "columnKind": "unicodeCodePoints",
        "automationDetails": {"id": "quorate/"},
        "originalUriBaseIds": {"%SRCROOT%": {"description": {"text": "The root of the repository."}}},
        "invocations": [_invocation(report, len(found) - _MAX_RESULTS)],
        "results": [_result(report, f, rules.index(f.rule), hashes) for f in found[:_MAX_RESULTS]],
    }
    return json.dumps({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}, indent=1) + "\n"


def _message(text: str) -> JsonObject:
    """Plain text, in which `[x](y)` would be a link (SARIF 3.11.6)."""
    return {"text": _escape_braces(text).replace("](", "] (")}


def _escape_braces(text: str) -> str:
    """A single brace would begin a placeholder (SARIF 3.11.5)."""
    return text.replace("{", "{{").replace("}", "}}")


def _rule(name: str) -> JsonObject:
    known = name in codes()
    sentence = page(name).title if known else RULES[name].sentence if name in RULES else name
    text = page(name).text if known else sentence
    camel = "".join(part.capitalize() for part in name.split("-"))
    return {
        "id": name,
        "name": camel,
        "shortDescription": _message(sentence),
        "fullDescription": _message(sentence),
        "help": {**_message(text), "markdown": _escape_braces(text)},
        "defaultConfiguration": {"level": "error"},
        "properties": {"tags": ["protocol", "model-checking"]},
    }


def _invocation(report: Report, left_out: int) -> JsonObject:
    invocation: JsonObject = {
        "executionSuccessful": not any(r.outcome in _UNSUCCESSFUL for r in report.results),
        "exitCode": report.exit_code,
    }
    if report.started:
        invocation["startTimeUtc"] = report.started
    notes: list[JsonObject] = [
        {
            "level": "error",
            "message": _message(f"{r.title}: {r.outcome.value}" + (f": {r.message}" if r.message else "")),
            "locations": [_location(report, Place(r.file, 1, 1))],
        }
        for r in report.results
        if r.outcome in _UNSUCCESSFUL and r.file
    ]
    if left_out > 0:
        notes.append({"level": "warning", "message": {"text": f"{left_out:,} more findings are not in this file"}})
    if notes:
        invocation["toolExecutionNotifications"] = notes
    return invocation


def _result(report: Report, finding: Finding, index: int, hashes: Callable[[str], list[str]]) -> JsonObject:
    """GitHub identifies an alert by its rule, its file and the hash of its line. So a finding in a base is placed in
    the spec that was checked, or those of several specs would be one alert."""
    inherited = finding.file != "" and report.path(finding.source) != report.path(finding.file)
    place = Place(finding.file, 1, 1) if inherited or finding.place is None else finding.place
    own, lines = finding.fingerprint(report), hashes(place.file)
    line_hash = lines[place.line - 1] if 0 < place.line <= len(lines) else f"{own}:1"
    result: JsonObject = {
        "ruleId": finding.rule,
        "ruleIndex": index,
        "level": finding.level,
        "message": _message(finding.title if finding.trace is None else f"{finding.title}\n\n{finding.text}"),
        "locations": [_location(report, place, None if inherited else finding.end)],
        "partialFingerprints": {"primaryLocationLineHash": line_hash, "quorate/v1": own},
    }
    if inherited and finding.place is not None:
        result["relatedLocations"] = [_location(report, finding.place, finding.end)]
    if finding.trace is not None and finding.trace.steps:
        result["codeFlows"] = [_code_flow(report, finding, finding.trace)]
    if finding.known:
        result["suppressions"] = [{"kind": "external", "justification": "listed as known in the configuration"}]
    return result


def _location(report: Report, place: Place, end: tuple[int, int] | None = None) -> JsonObject:
    region: JsonObject = {"startLine": max(1, place.line), "startColumn": max(1, place.column)}
    if end is not None:
        region |= {"endLine": end[0], "endColumn": end[1]}
    if place.text:
        region["snippet"] = {"text": place.text}
    path = report.path(place.file or ".")
    absolute = path.startswith("/")
    artifact: JsonObject = {"uri": ("file://" if absolute else "") + quote(path, errors="surrogateescape")}
    if not absolute:
        artifact["uriBaseId"] = "%SRCROOT%"
    return {"physicalLocation": {"artifactLocation": artifact, "region": region}}


def _code_flow(report: Report, finding: Finding, trace: Trace) -> JsonObject:
    """The steps of the run. Of a longer run only the last thousand steps are included."""
    first = max(0, len(trace.steps) - _MAX_STEPS)
    flow: list[JsonObject] = []
    last = [continuation_text(trace)] if trace.goes_on else []
    for n, step in enumerate(trace.steps[first:], first + 1):
        text = "; ".join([event_text(step), *effect_texts(trace, n, PLAIN), *(last if n == len(trace.steps) else [])])
        place = step.place or Place(finding.file, 1, 1)
        location = {**_location(report, place), "message": _message(f"{n}. {text}")}
        flow.append({"location": location, "executionOrder": n, "importance": "essential"})
    text = finding.title if first == 0 else f"{finding.title} (its last {_MAX_STEPS:,} steps)"
    return {"message": _message(text), "threadFlows": [{"id": "run", "message": _message(text), "locations": flow}]}
