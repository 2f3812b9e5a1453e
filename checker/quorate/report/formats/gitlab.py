"""A report as GitLab's code-quality JSON: one issue for each finding, shown beside the lines of a merge request.

It is the subset of the Code Climate format that GitLab reads.
"""

import json
from typing import Any

from quorate.report.findings import Finding, collect_findings
from quorate.report.results import Report

_SEVERITY = {"error": "critical", "warning": "minor", "note": "info"}


def gitlab(report: Report) -> str:
    """The complete file, as text. GitLab shows only one issue for each fingerprint, so duplicates are left out."""
    issues = {issue["fingerprint"]: issue for issue in (_issue(report, f) for f in reversed(collect_findings(report)))}
    return json.dumps(list(reversed(issues.values())), indent=1) + "\n"


def _issue(report: Report, finding: Finding) -> dict[str, Any]:
    path = report.path(finding.source or ".")
    known = " (listed as known)" if finding.known else ""
    return {
        "description": f"{finding.title}{known}",
        "check_name": finding.rule,
        "fingerprint": finding.fingerprint(report),
        "severity": _SEVERITY[finding.level],
        "location": {"path": path, "lines": {"begin": finding.line}},
    }
