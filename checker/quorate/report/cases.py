"""A result as test cases, one for each entry of its checklist, for JUnit reports and for pytest.

A violation is a `failure`. If the answer is unknown, the case is an `error` whose `type` gives the reason. A result
that is not a success has at least one case that is not a success.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Literal

from quorate.report.results import KNOWN_GAP, PLAIN, Result
from quorate.report.text import proof
from quorate.report.text.exploration import headline, render_result
from quorate.report.text.summary import result_answer
from quorate.report.text.unchecked import unchecked_warning
from quorate.report.text.verdicts import answer, status_cell
from quorate.support.frozen import frozen
from quorate.verdict import ObligationResult, Outcome, PropertyResult, Status, Verdict
from quorate.verdict.agenda import Standing
from quorate.verdict.check import Entry, uncovered
from quorate.verdict.words import Word

CaseStatus = Literal["", "failure", "error", "skipped"]

NOT_DECIDED = "not decided"
"""The type of cases that are undecided because the search ended with the violation of another property."""

NOT_CHECKED = "not checked"
"""The type of cases that are open although the result is a success."""


@frozen
class Case:
    """One test case: an entry of the checklist, or the result as a whole. `answer` is empty for success.

    `row` is the result as a table of the text has it. Without one, a case that is not a success is unknown.
    """

    name: str
    answer: CaseStatus = ""
    type: str = ""
    message: str = ""
    text: str = ""
    row: str = ""

    @property
    def line(self) -> str:
        """The word of a case that is not a success, with its reason."""
        reasons = (Word.UNKNOWN.value, self.type if self.answer == "error" else "", self.message)
        return self.row or ": ".join(dict.fromkeys(filter(None, reasons)))


_STATUS_BY_OUTCOME: dict[Outcome, CaseStatus] = {
    Outcome.PASSED: "",
    Outcome.KNOWN: "skipped",
    Outcome.VIOLATED: "failure",
    Outcome.WEAK: "failure",
    Outcome.SKIPPED: "skipped",
    Outcome.NOT_RUN: "error",
    Outcome.BUDGET: "error",
    Outcome.UNKNOWN: "error",
    Outcome.NOTHING: "error",
    Outcome.INTERRUPTED: "error",
    Outcome.INVALID: "error",
    Outcome.INTERNAL: "error",
}


def cases_of_result(result: Result) -> tuple[Case, ...]:
    """The test cases of one result: at least one. If the result is not a success, at least one is not either."""
    if result.program is not None:
        from quorate.report.text.program import report

        text = report(result.program, PLAIN)
        return (Case(result.name, message=text) if result.program.passed else replace(overall_case(result), text=text),)
    found = tuple(_checklist_cases(result))
    last = overall_case(result)
    if not found or last.answer == "error" or (last.answer and all(case.answer != last.answer for case in found)):
        return (*found, last)
    return found


def overall_case(result: Result) -> Case:
    """The result as a whole as a case, with the name of its instance."""
    verdict = result.verdict
    message = result.message or (answer(verdict)[0] if verdict is not None else result.outcome.value)
    text = "\n\n".join(d.render() for d in result.diagnostics) or message
    return Case(
        result.name or "spec",
        _STATUS_BY_OUTCOME[result.outcome],
        result.outcome.value,
        message,
        text,
        result_answer(result)[0],
    )


def _checklist_cases(result: Result) -> Iterator[Case]:
    if (verdict := result.verdict) is not None:
        unchecked = {entry.item for entry in result.unchecked_entries}
        open_entries = uncovered(verdict, result.known)
        for entry in result.entries:
            if entry.item in unchecked:
                yield Case(entry.item.name, "skipped", NOT_CHECKED, unchecked_warning([entry], verdict))
            elif entry in open_entries:
                yield Case(entry.item.name, *_undecided_status(result), unchecked_warning([entry], verdict))
            elif result.outcome is Outcome.WEAK and entry.falls_short_of(result.accepted):
                yield replace(overall_case(result), name=entry.item.name)
            elif entry.standing is Standing.PASSED and entry.falls_short_of(result.accepted):
                why = f"bounded to depth {verdict.depth_bound}, but the settings require all states"
                yield Case(entry.item.name, *_undecided_status(result), why)
            else:
                yield _entry_case(result, verdict, entry)
        for item in verdict.left_out:
            yield Case(item.name, "skipped", NOT_CHECKED, "not proved: without a ranking, only instances check it")


def _entry_case(result: Result, verdict: Verdict, entry: Entry) -> Case:
    name, p, expectation = entry.item.name, entry.result, entry.expectation
    if entry.standing is Standing.PASSED:
        return Case(name, message=p.message if p is not None and (p.is_scenario or p in verdict.qualified) else "")
    if entry.is_known_gap:
        return Case(name, "skipped", Outcome.KNOWN.value, f"{KNOWN_GAP}: {(p and p.message) or 'not decided'}")
    if p is not None and p in (*verdict.failures, *verdict.doubts):
        text, title, row = render_result(p, verdict, PLAIN), headline(p, verdict), status_cell(p, verdict)[0]
        if entry.standing is Standing.KNOWN:
            known = Outcome.KNOWN.value
            return Case(name, "skipped", known, f"{known}: {title}", text, f"{row}; {known}")
        if entry.is_open:
            return Case(name, *_undecided_status(result), title, text, row)
        return Case(name, "failure", p.kind, title, "\n\n".join([text, *proof.assumption_advice(verdict)]), row)
    if p is not None:
        return Case(
            name, *_undecided_status(result), p.message or "not decided", "\n\n".join(_unproved_reasons(verdict, p))
        )
    if expectation is not None and entry.standing is Standing.FAILED:
        found = f"found {expectation.found}"
        return Case(name, "failure", "expectation not met", found, row=f"{Word.VIOLATED} expectation: {found}")
    return Case(name, *_undecided_status(result), "not decided" + (f": {expectation.found}" if expectation else ""))


def _undecided_status(result: Result) -> tuple[CaseStatus, str]:
    """The answer and type of an undecided case, by the outcome of the result as a whole."""
    if result.outcome in (Outcome.PASSED, Outcome.KNOWN):
        return "skipped", NOT_CHECKED
    if result.outcome is Outcome.VIOLATED:
        return "skipped", NOT_DECIDED  # the violation has a case of its own
    return "error", result.outcome.value


def _unproved_reasons(verdict: Verdict, p: PropertyResult) -> Iterator[str]:
    """The reasons why a property is not proved."""

    def reason(o: ObligationResult) -> str:
        if o.failure is not None:
            return proof.render_failure(o, PLAIN)
        return f"{o.name}: {proof.undecided_reason(o) or o.status.value}"

    return (reason(o) for o in verdict.obligations if o.property == p.name and o.status is not Status.HOLDS)


def result_statistics(result: Result) -> Iterator[tuple[str, str]]:
    """The scope and the statistics of a result, as names and texts."""
    yield "outcome", result.outcome.value
    yield "cached", "true" if result.cached else "false"
    verdict = result.verdict
    if verdict is None:
        return
    yield "assurance", verdict.assurance.value
    limits = {
        "assumption": verdict.assumption or verdict.size_limit,
        "not proved": ", ".join(item.name for item in verdict.left_out),
        "not covered": ", ".join(verdict.scope.uncovered if verdict.scope else ()),
        "warning": ", and ".join(translation.sentence for translation in verdict.stale_translations),
    }
    yield from ((name, text) for name, text in limits.items() if text)
    yield "engine", verdict.engine
    if verdict.obligations:
        yield "obligations", str(len(verdict.obligations))
    elif verdict.census.reduced:
        yield "reduced states", str(verdict.census.states)
    else:
        yield "states", str(verdict.census.states)
        yield "steps", str(verdict.census.transitions)
        yield "depth", str(verdict.census.depth)
    if verdict.seed is not None:
        yield "seed", str(verdict.seed)
    yield from ((f"size {name}", size) for name, size in verdict.sizes)
