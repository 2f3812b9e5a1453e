"""A verdict as text for people, whether an exploration or a proof gave it."""

from collections.abc import Iterable

from quorate.report.text import exploration, proof
from quorate.report.text.style import Cell, Style, paint_answer, table
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.verdict import PropertyResult, Verdict


def report(verdict: Verdict, style: Style, view: View = DEFAULT_VIEW, witness: frozenset[str] = frozenset()) -> str:
    """The whole answer. `witness` names the `reachable`s whose witnesses are shown as traces too."""
    if is_proof(verdict):
        return proof.report(verdict, style, view)
    return exploration.report(verdict, style, view, witness)


def answer(verdict: Verdict) -> Cell:
    """The answer and its scope, on one line, and its tone."""
    return proof.answer(verdict) if is_proof(verdict) else exploration.answer(verdict)


def status_cell(result: PropertyResult, verdict: Verdict) -> Cell:
    """The word for one property with its scope or reason, and its tone."""
    return proof.status_cell(result, verdict) if is_proof(verdict) else exploration.status_cell(result, verdict)


def recap_table(verdicts: Iterable[Verdict], style: Style) -> str:
    """A table with the answer for each instance."""
    rows: list[list[Cell]] = [[(f"{v.spec} {v.instance}", "strong"), answer(v)] for v in verdicts]
    return table(rows, style, indent=0)


def verdict_line(verdict: Verdict, style: Style) -> str:
    """One sentence: the answer and its scope."""
    return paint_answer(answer(verdict), style)


def is_proof(verdict: Verdict) -> bool:
    return verdict.graph is not None or bool(verdict.obligations)
