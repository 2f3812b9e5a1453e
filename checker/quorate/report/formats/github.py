"""A report for GitHub Actions: annotations on source lines, and a Markdown summary for the page of the run.

Annotations are workflow commands in the output of the step. GitHub shows at most ten of each level, so only the first
finding of each property is reported.
"""

from collections.abc import Iterable

from quorate.report.findings import Finding, collect_findings
from quorate.report.formats.mermaid import MAX_STEPS, sequence_diagram
from quorate.report.results import Report, Result
from quorate.report.text.style import printable
from quorate.report.text.summary import duration_text, result_answer, result_gaps
from quorate.verdict import Outcome

MAX_SHOWN = 10
"""The most annotations of one level that GitHub shows for a step."""

_MAX_UNITS = 4_096  # of UTF-16; the runner cuts a longer annotation
_GAP = "\n\n  … see the summary of this run …\n\n"
_MAX_BYTES = 900_000  # GitHub takes a summary of 1 MiB
_MARKDOWN = "\\`*_{}[]<>|~$&!#@"
_MARKS = {
    Outcome.PASSED: ":white_check_mark:",
    Outcome.KNOWN: ":ballot_box_with_check:",
    Outcome.SKIPPED: ":heavy_minus_sign:",
}


# --- annotations ------------------------------------------------------------------------------------


def workflow_commands(report: Report) -> list[str]:
    """The lines to print: the first findings of each level, and a line with the number of the others."""
    found = collect_findings(report)
    lines = []
    for level in ("error", "warning"):
        mine = [f for f in found if f.level == level]
        shown = mine if len(mine) <= MAX_SHOWN else mine[: MAX_SHOWN - 1]
        lines += [_annotation(report, f) for f in shown]
        if left := len(mine) - len(shown):
            lines.append(f"::{level} title=Quorate::{left} more; see the summary of this run")
    return lines


def _annotation(report: Report, finding: Finding) -> str:
    place = finding.place
    properties = {"file": report.path(finding.source), "line": str(finding.line)}
    if place is not None:
        properties["col"] = str(place.column)
    if finding.end is not None:
        properties |= {"endLine": str(finding.end[0]), "endColumn": str(finding.end[1])}
    properties["title"] = f"Quorate: {finding.rule}"
    options = ",".join(f"{name}={_percent_escape(value, ':,')}" for name, value in properties.items())
    text = finding.title if finding.trace is None else f"{finding.title}\n\n{finding.text}"
    if finding.excerpt and _truncate_annotation(text) != text:
        text = f"{finding.title}\n\n{finding.excerpt}"
    return f"::{finding.level} {options}::{_percent_escape(_truncate_annotation(text))}"


def _truncate_annotation(text: str) -> str:
    """A text that fits into an annotation. It keeps more of its start, which has the clause of a long run."""
    units = text.encode("utf-16-le", "replace")
    if len(units) <= 2 * _MAX_UNITS:
        return text
    quarter = 2 * ((_MAX_UNITS - len(_GAP)) // 4)
    start, end = (part.decode("utf-16-le", "ignore") for part in (units[: 3 * quarter], units[-quarter:]))
    return (start.rpartition("\n")[0] or start) + _GAP + (end.partition("\n")[2] or end)


def _percent_escape(text: str, more: str = "") -> str:
    for character in ("%", "\r", "\n", *more):
        text = text.replace(character, f"%{ord(character):02X}")
    return printable(text)


# --- the summary ------------------------------------------------------------------------------------


def markdown_summary(report: Report) -> str:
    """Markdown with a table of all results, then each finding with its diagram and trace."""
    errors = [f for f in collect_findings(report) if f.level != "note"]
    blocks = [f"## Quorate: {_summary_headline(report)}", _table(report.results)]
    size = len("".join(blocks).encode())
    for i, finding in enumerate(errors):
        block = _finding_block(report, finding)
        size += len(block.encode()) + 2
        if size > _MAX_BYTES:
            left = len(errors) - i
            blocks.append(f"**{left} more findings do not fit here;** see the output of the step.")
            break
        blocks.append(block)
    return "\n\n".join(blocks) + "\n"


def _summary_headline(report: Report) -> str:
    bad = [r for r in report.results if r.outcome not in _MARKS]
    if not report.results:
        return "nothing was checked"
    if not bad:
        return f"all {len(report.results)} as they should be" if report.exit_code == 0 else "not as expected"
    return f"{len(bad)} of {len(report.results)} not as expected"


def _table(results: Iterable[Result]) -> str:
    rows = ["| | spec | what | answer | time |", "|---|---|---|---|---|"]
    for r in results:
        said = "<br>".join(map(_escape_markdown, (result_answer(r)[0], *result_gaps(r))))
        mark = _MARKS.get(r.outcome, ":x:")
        rows.append(
            f"| {mark} | {_escape_markdown(r.file)} | {_escape_markdown(r.name)} | {said} | {duration_text(r)} |"
        )
    return "\n".join(rows)


def _escape_markdown(text: str) -> str:
    """The text, escaped so that it cannot contain a link, an image or the end of a table cell."""
    return "".join(f"\\{c}" if c in _MARKDOWN else c for c in printable(text))


def _finding_block(report: Report, finding: Finding) -> str:
    where = report.path(finding.source)
    parts = [f"### {_escape_markdown(finding.title)}", f"`{finding.rule}`, {_escape_markdown(where)}:{finding.line}"]
    if finding.trace is not None and finding.trace.steps:
        parts.append(_code_fence(sequence_diagram(finding.trace), "mermaid"))
        if len(finding.trace.steps) > MAX_STEPS:
            parts.append(f"The run has {len(finding.trace.steps)} steps; the last {MAX_STEPS} are drawn.")
    if finding.text != finding.title:
        parts.append(f"<details><summary>Full report</summary>\n\n{_code_fence(finding.text, 'text')}\n\n</details>")
    return "\n\n".join(parts)


def _code_fence(text: str, kind: str) -> str:
    fence = "```"
    while fence in text:
        fence += "`"
    return f"{fence}{kind}\n{text.rstrip()}\n{fence}"
