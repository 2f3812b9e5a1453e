"""Several results as text: reports of the failures, a table of all results, and a line of totals."""

from collections import Counter

from quorate.report.results import Report, Result
from quorate.report.text import conform, exploration, proof
from quorate.report.text.style import Cell, Style, Tone, count_or_no, format_seconds, printable, table
from quorate.report.text.trace import View
from quorate.report.text.verdicts import answer
from quorate.verdict import Outcome, PropertyResult
from quorate.verdict.words import word_of_failure

_BLANK: Cell = ("", "plain")
_TONES: dict[Outcome, Tone] = {
    Outcome.PASSED: "good",
    Outcome.KNOWN: "warn",
    Outcome.SKIPPED: "soft",
    Outcome.NOT_RUN: "soft",
    Outcome.VIOLATED: "bad",
    Outcome.INVALID: "bad",
    Outcome.INTERNAL: "bad",
}


def failure_reports(report: Report, style: Style) -> list[str]:
    """The report of each result that fails, or has an open run."""
    return [text for result in report.results if (text := _failure_report(result, style))]


def _failure_report(result: Result, style: Style) -> str:
    verdict = result.verdict
    if verdict is None:
        return ""
    blocks = exploration.render_results(verdict.open_runs, verdict, style)
    if result.outcome in (Outcome.PASSED, Outcome.KNOWN):
        return "\n\n".join(blocks)
    of_proof = [o.failure.run for o in verdict.obligations if o.failure and o.failure.run]
    new = [p for p in verdict.failures if result.is_new(p) and p.trace not in of_proof]
    blocks += exploration.render_results(new, verdict, style)
    blocks += [exploration.render_result(p, verdict, style) for p in verdict.doubts if result.is_new(p)]
    blocks += [
        style.paragraph(printable(f"{p.name} is not proved: {p.message}"), "warn") for p in _untried_liveness(result)
    ]
    blocks += proof.counterexamples(verdict, style, View(), printable(f"`quorate prove --full {result.file}`"))
    blocks += [style.paragraph(printable(note), "warn") for note in proof.assumption_advice(verdict)]
    return "\n\n".join(blocks)


def _untried_liveness(result: Result) -> list[PropertyResult]:
    """The liveness properties for which a proof has no obligations, and so no other report."""
    verdict = result.verdict
    if verdict is None or result.kind != "proof" or verdict.cut or verdict.violations:
        return []
    tried = {o.property for o in verdict.obligations}
    return [p for p in verdict.properties if p.kind == "liveness" and p.name not in tried and result.is_new(p)]


def results_table(report: Report, style: Style) -> str:
    """A table with a row for each result, and a further row for each gap that its answer does not name."""
    rows: list[list[Cell]] = []
    for result in report.results:
        what, tone = result_answer(result)
        rows.append(
            [
                (printable(result.file), "plain"),
                (printable(result.name), "strong"),
                (duration_text(result), "soft"),
                (what, tone),
            ]
        )
        rows += ([_BLANK, _BLANK, _BLANK, (gap, "soft")] for gap in result_gaps(result))
    return table(rows, style, indent=0)


def result_line(result: Result) -> str:
    """A result on one line, for progress reports."""
    what, _ = result_answer(result)
    return f"{printable(result.title)}: {what} ({format_seconds(result.seconds)})"


def result_answer(result: Result) -> Cell:
    """The word of a result with its scope or reason. If the settings reject a verdict, their reason comes first."""
    outcome, verdict = result.outcome, result.verdict
    if result.log is not None:
        return conform.answer(result.log)
    if verdict is not None and outcome in (Outcome.KNOWN, verdict.outcome):
        found, tone = answer(verdict)
        parts = [found, result.label if outcome is Outcome.KNOWN else "", result.message]
    else:
        word, tone = word_of_failure(outcome), "warn"
        reasons = dict.fromkeys(filter(None, (word.value, result.label, result.message)))
        parts = [": ".join(reasons)]
        if verdict is not None and verdict.failures:
            parts.append(answer(verdict)[0])
    return printable("; ".join(filter(None, parts))), _TONES.get(outcome, tone)


def result_gaps(result: Result) -> list[str]:
    """What the verdict of a result does not cover, apart from what `result_answer` says."""
    return [] if result.verdict is None else exploration.gaps_beside(result_answer(result)[0], result.verdict)


def duration_text(result: Result) -> str:
    if result.cached:
        return "cached"
    return format_seconds(result.seconds) if result.verdict is not None else ""


def totals_line(report: Report, style: Style) -> str:
    """One line of totals: what was checked, the outcomes, and how many results came from the cache."""
    results = [r for r in report.results if not r.denies_warnings]
    files = len({r.file for r in results if r.file})
    instances = sum(r.kind == "instance" for r in results)
    proofs = sum(r.kind == "proof" for r in results)
    looked = f"{count_or_no(files, 'spec')}, {count_or_no(instances, 'instance')}, {count_or_no(proofs, 'proof')}"
    outcomes = {r.outcome for r in results}
    labels = Counter(r.label for r in sorted(results, key=lambda r: list(Outcome).index(r.outcome)))
    if not results:
        text, tone = "nothing to check", "warn"
    elif outcomes == {Outcome.PASSED}:
        text, tone = "all as expected", "good"
    else:
        text = ", ".join(f"{number} {label}" for label, number in labels.items())
        tone = "good" if outcomes <= {Outcome.PASSED, Outcome.KNOWN, Outcome.SKIPPED} else "bad"
    if denied := len(report.results) - len(results):
        text, tone = f"{text}, but `deny-warnings` fails for {count_or_no(denied, 'file')}", "bad"
    cached = sum(r.cached for r in results)
    known = f"; {cached} from the cache" if cached else ""
    return f"{looked}: {style.paint(text, tone)}{known}"  # type: ignore[arg-type]
