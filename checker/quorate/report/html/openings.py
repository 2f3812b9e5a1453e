"""The top of a page, before its runs: its verdict, with the results of a project or the lemmas of a search."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from quorate.report.findings import spec_warnings
from quorate.report.results import PLAIN, Report, Result
from quorate.report.text import conform, program, repair, summary
from quorate.report.text.style import NBSP, printable
from quorate.support.frozen import frozen
from quorate.verdict import Outcome
from quorate.verdict.check import COMPLETE
from quorate.verdict.program import ProgramVerdict
from quorate.verdict.repair import ProofRepair
from quorate.verdict.words import Word, word_of_verdict

TONES = ("bad", "warn", "expected", "plain", "good")
"""The tones of results and runs, in the order in which a page shows them."""

_OUTCOMES = {
    Outcome.VIOLATED: "bad",
    Outcome.INVALID: "bad",
    Outcome.INTERNAL: "bad",
    Outcome.KNOWN: "expected",
    Outcome.SKIPPED: "plain",
    Outcome.PASSED: "good",
}


@frozen
class ResultRow:
    """One result of a project. `number` is its position in the report, and `runs` has the key and title of each run."""

    number: int
    title: str
    tone: str
    answer: str
    time: str
    errors: tuple[str, ...]
    runs: Sequence[tuple[str, str]]


@frozen
class TextListing:
    """Text of a spec under a heading."""

    heading: str
    text: str


@frozen
class PageHeader:
    """A headline and its sentences, with results or listings below them."""

    title: str
    tone: str
    sentences: tuple[str, ...]
    rows: tuple[ResultRow, ...] = ()
    listings: tuple[TextListing, ...] = ()


def page_headers(
    report: Report, runs: Mapping[int, Sequence[tuple[str, str]]], first_run_tone: str
) -> list[PageHeader]:
    """Return the headers of a report, the worst first. `runs` has the runs to link to, by the position of their result.

    A check or a proof needs none if the headline of the first run is its verdict: a violation, or an expected one if
    all results pass.
    """
    if report.is_project:
        return [_project_header(report, runs)]
    headers, others = list[PageHeader](), dict[int, Result]()
    for number, result in enumerate(report.results):
        if result.program is not None:
            headers.append(_program_header(result.program))
        elif result.repair is not None:
            headers.append(_repair_header(result, result.repair))
        else:
            others[number] = result
    have_passed = all(result.outcome is Outcome.PASSED for result in others.values())
    is_run_verdict = first_run_tone == "bad" or (first_run_tone == "expected" and have_passed)
    if others and (headers or not is_run_verdict):
        headers.append(_verdict_header(others, runs))
    return sorted(headers, key=lambda header: TONES.index(header.tone))


def answer_tone(result: Result) -> str:
    """Return the tone of the first words of an answer. Unlike in a terminal, the notes after them do not change it."""
    if result.log is not None:
        return conform.answer(result.log)[1]
    if result.outcome is not Outcome.PASSED or (verdict := result.verdict) is None:
        return _OUTCOMES.get(result.outcome, "warn")
    match word_of_verdict(verdict):
        case Word.VIOLATED:
            return "expected"
        case Word.UNREACHABLE:
            return "good"
        case Word.PROVED | Word.HOLDS if verdict.assurance in COMPLETE and not verdict.assumes_view:
            return "good"
        case _:
            return "warn"


def _verdict_header(results: Mapping[int, Result], runs: Mapping[int, Sequence[tuple[str, str]]]) -> PageHeader:
    """Return the answer of the worst result with its limits, and a row for each result if there are several."""
    rows = [_result_row(n, result, runs.get(n, ())) for n, result in results.items()]
    rows = [replace(row, tone=answer_tone(results[row.number]), time="") for row in rows]  # equal in each run
    rows.sort(key=lambda row: (row.tone != "bad", results[row.number].outcome is Outcome.PASSED, TONES.index(row.tone)))
    worst = rows[0]
    title, *remarks = worst.answer.split("; ", 1)
    sentences = (*remarks, *map(printable, summary.result_gaps(results[worst.number])), worst.title)
    return PageHeader(title, worst.tone, sentences, tuple(rows) if len(rows) > 1 or worst.errors else ())


def _project_header(report: Report, runs: Mapping[int, Sequence[tuple[str, str]]]) -> PageHeader:
    rows = [_result_row(n, result, runs.get(n, ())) for n, result in enumerate(report.results)]
    rows.sort(key=lambda row: TONES.index(row.tone))
    tones = {row.tone for row in rows}
    if "bad" in tones:
        title, tone = "Failed", "bad"
    elif report.exit_code or "warn" in tones:
        title, tone = "Not passed", "warn"
    elif tones <= {"plain"}:
        title, tone = "Nothing was checked", "plain"
    else:
        title, tone = "Passed, with known violations" if "expected" in tones else "Passed", "good"
    texts = {"Warnings": [each.render() for each in report.warnings], "Notes": []}
    for each in spec_warnings(report.results):
        texts["Notes" if each.level == "note" else "Warnings"].append(f"{each.title} ({each.source}:{each.line})")
    listings = _listings(texts)
    return PageHeader(title, tone, (summary.totals_line(report, PLAIN),), tuple(rows), listings)


def _result_row(number: int, result: Result, runs: Sequence[tuple[str, str]]) -> ResultRow:
    tone = _OUTCOMES.get(result.outcome, "warn")
    errors = tuple(_printable_lines(each.render()) for each in result.diagnostics)
    answer, _ = summary.result_answer(result)
    return ResultRow(
        number, printable(result.title), tone, printable(answer), summary.duration_text(result), errors, runs
    )


def _repair_header(result: Result, found: ProofRepair) -> PageHeader:
    is_written = found.repaired is not None and result.verdict is found.repaired
    answer, tone = repair.answer(found, result.file if is_written else "")
    head, _, rest = answer.partition(": ")
    sentences = [
        *filter(None, [rest]),
        *repair.advice(found),
        *(found.repaired.notes if found.repaired is not None else ()),
    ]
    if found.repaired is not None and not is_written:
        how = "declare the invariant in it, and replace `--invariant` by" if found.invariants else "add"
        sentences.append(f"{result.file} is unchanged: {how} `--write` to put this into the file")
        sentences.append("the results below the lemmas are those of the unchanged file")
    listed: dict[str, Sequence[str]] = {
        "New lemmas": [lemma.text for lemma in found.lemmas],
        "New and changed proofs": found.proofs,
        "Proofs that are taken out": [f"proof {name}" for name in found.dropped],
        "Lemmas that a run violates": [lemma.name for lemma in found.false_lemmas],
        "Candidates that are true in all explored states, but NOT proved": () if found.proved else found.candidates,
    }
    title = printable(f"{found.verdict.spec}: {head}")
    return PageHeader(title, tone, tuple(map(printable, sentences)), listings=_listings(listed))


def _program_header(found: ProgramVerdict) -> PageHeader:
    answer, tone = program.answer(found)
    details = program.report(found, PLAIN, with_steps=False).split("\n\n")[2:]  # without the title and the answer
    sentences = (program.title(found).replace(NBSP, " "),)
    return PageHeader(answer, tone, sentences, listings=_listings({"Details": details}))


def _listings(texts: Mapping[str, Sequence[str]]) -> tuple[TextListing, ...]:
    return tuple(
        TextListing(heading, _printable_lines("\n\n".join(parts))) for heading, parts in texts.items() if parts
    )


def _printable_lines(text: str) -> str:
    return "\n".join(map(printable, text.expandtabs(4).split("\n")))
