"""A verdict as text for people, whether an exploration or a proof gave it."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.report.text import exploration, proof
from quorate.report.text.style import Cell, Look, sentence, table
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.verdict import Verdict


def report(verdict: Verdict, look: Look, view: View = DEFAULT_VIEW, witness: frozenset[str] = frozenset()) -> str:
    """The whole answer. `witness` names the `reachable`s whose witnesses are shown as traces too."""
    if is_proof(verdict):
        return proof.report(verdict, look, view)
    return exploration.report(verdict, look, view, witness)


def answer(verdict: Verdict) -> Cell:
    """The answer and its scope, on one line, and its tone."""
    return proof.answer(verdict) if is_proof(verdict) else exploration.answer(verdict)


def recap(verdicts: Iterable[Verdict], look: Look) -> str:
    """A table with the answer for each instance."""
    rows: list[list[Cell]] = [[(f"{v.spec} {v.instance}", "strong"), answer(v)] for v in verdicts]
    return table(rows, look, indent=0)


def verdict_line(verdict: Verdict, look: Look) -> str:
    """One sentence: the answer and its scope."""
    return sentence(answer(verdict), look)


def is_proof(verdict: Verdict) -> bool:
    return verdict.graph is not None or bool(verdict.obligations)
