"""Helpers for tests of formats: external readers and schemas, and a report for each outcome."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import jsonschema
from quorate.report.cases import overall_case
from quorate.report.results import Report, Result, verdict_result
from quorate.source import Diagnostic
from quorate.verdict import Assurance, Outcome, PropertyResult, Status, Verdict

from tests.report.report_examples import holding, violated

HERE = Path(__file__).parent
SARIF = jsonschema.Draft4Validator(json.loads((HERE / "sarif-schema-2.1.0.json").read_text()))
"""The official schema of the standard (OASIS, SARIF 2.1.0 with errata 01)."""

VERDICTS = jsonschema.Draft202012Validator(json.loads((HERE.parents[1] / "docs" / "verdict.schema.json").read_text()))

GITLAB = jsonschema.Draft202012Validator(
    {
        "type": "array",
        "items": {
            "type": "object",
            "required": ["description", "check_name", "fingerprint", "severity", "location"],
            "properties": {
                "description": {"type": "string", "minLength": 1},
                "check_name": {"type": "string", "minLength": 1},
                "fingerprint": {"type": "string", "minLength": 1},
                "severity": {"enum": ["info", "minor", "major", "critical", "blocker"]},
                "location": {
                    "type": "object",
                    "required": ["path", "lines"],
                    "properties": {
                        "path": {"type": "string", "pattern": "^(?!\\./).+"},
                        "lines": {
                            "type": "object",
                            "required": ["begin"],
                            "properties": {"begin": {"type": "integer", "minimum": 1}},
                        },
                    },
                },
            },
        },
    }
)
"""The form of an issue in GitLab's documentation of code quality reports."""

SUCCESS = (Outcome.PASSED,)
HARMLESS = (Outcome.PASSED, Outcome.KNOWN, Outcome.SKIPPED)
"""Outcomes that are not failures."""


def cut_short(cut: Any, reason: str) -> Verdict:
    """Return the verdict of a search that was stopped."""
    properties = (PropertyResult("Agreement", "invariant", Status.UNKNOWN, message="not violated so far"),)
    return replace(
        holding(), assurance=Assurance.INCONCLUSIVE, properties=properties, cut=cut, reason=reason, expectations=()
    )


def result(outcome: Outcome) -> Result:
    """Return a result as `quorate ci` creates it, for each outcome."""
    plain = Result("specs/paxos.spec", "small", "instance", outcome)
    match outcome:
        case Outcome.PASSED:
            example = verdict_result(holding(), "specs/paxos.spec")
        case Outcome.VIOLATED:
            example = verdict_result(violated(), "specs/paxos.spec")
        case Outcome.KNOWN:
            example = replace(verdict_result(violated(), "specs/paxos.spec"), outcome=outcome, known=("Agreement",))
        case Outcome.WEAK:
            bounded = replace(holding(), assurance=Assurance.BOUNDED, depth_bound=3, expectations=())
            example = replace(verdict_result(bounded), outcome=outcome, message="exhaustive is required")
        case Outcome.BUDGET:
            example = verdict_result(cut_short("time", "out of time after 3.0 s"), "specs/paxos.spec")
        case Outcome.INTERRUPTED:
            example = verdict_result(cut_short("interrupted", "interrupted"), "specs/paxos.spec")
        case Outcome.UNKNOWN:
            example = verdict_result(cut_short("", "2 obligations were not decided"), "specs/paxos.spec")
        case Outcome.NOTHING:
            example = verdict_result(replace(holding(), properties=(), expectations=()), "specs/paxos.spec")
        case Outcome.INVALID:
            example = replace(plain, message="no", diagnostics=(Diagnostic("Q0201", "no such name"),))
        case Outcome.INTERNAL:
            example = replace(
                plain, message="KeyError: 3", diagnostics=(Diagnostic("Q0720", "an error inside Quorate"),)
            )
        case Outcome.NOT_RUN | Outcome.SKIPPED:
            example = replace(plain, message="left out")
    assert example.outcome is outcome and overall_case(example)
    return example


def report(*outcomes: Outcome, exit_code: int = 0) -> Report:
    results = tuple(map(result, outcomes))
    return Report(results, (), exit_code, "1.2.3", "/home/me/repo", "", "2026-01-02T03:04:05Z")
