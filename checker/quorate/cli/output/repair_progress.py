"""The progress of a search for lemmas, and the answers that it has before its end."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.output.console import Console
from quorate.cli.output.progress import FIRST_PLAIN_SECONDS, ProgressLine
from quorate.cli.proof_limits import ProofLimits
from quorate.report.stored_names import strip_branch
from quorate.report.text.repair import first_counterexample, inductive_lemma_lines, proved_property_lines
from quorate.report.text.style import format_seconds
from quorate.support.budget import Budget, Stopwatch
from quorate.support.plurals import count
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.infer.results import RepairProgress

STAGES = {
    "guessing": "testing the guesses",
    "ranking": "searching for a ranking",
    "checking": "checking the proof as it is",
    "exploring": "exploring small instances",
    "searching": "searching for lemmas",
    "reducing": "removing needless lemmas",
    "proving": "proving the result",
    "weakening": "dropping needless assumptions",
}


class LemmaSearchProgress(ProgressLine):
    """The progress callback of a search for lemmas."""

    def __init__(self, console: Console, label: str, memory: int | None) -> None:
        super().__init__(console, label)
        self.text, self.limits = "starting", ProofLimits(Budget(memory=memory))

    def __call__(self, now: RepairProgress) -> None:
        self.limits.check()
        counts = [count(now.counterexamples, "counterexample"), count(now.lemmas, "candidate")]
        self.text = ", ".join([STAGES[now.stage], *(counts if now.counterexamples else [])])
        self.text += f", to prove {strip_branch(now.subject)}" if now.subject else ""

    def refresh(self) -> None:
        self.limits.tick()
        elapsed = self.clock.seconds
        if self.is_due(elapsed):
            self.show(f"{format_seconds(elapsed)}, {self.text}", elapsed)


class EarlyAnswers:
    """Prints each proved property and lemma once, and one counterexample. A short search leaves them to its report."""

    def __init__(self) -> None:
        self._clock = Stopwatch()
        self._lines, self._names = set[str](), set[str]()
        self._has_counterexample = False

    def print_news(self, found: ProofRepair, line: ProgressLine) -> None:
        if self._clock.seconds < FIRST_PLAIN_SECONDS:
            return
        for text in (*inductive_lemma_lines(found), *proved_property_lines(found, self._names)):
            if text not in self._lines:
                self._lines.add(text)
                line.print_permanent(text)
        self._names.update(p.name for p in found.proved_properties)
        style = replace(line.console.style, color=False)
        if not self._has_counterexample and (text := first_counterexample(found.repaired or found.verdict, style)):
            self._has_counterexample = True
            line.print_permanent("an obligation that is still open:")
            line.console.note(f"\n{text}\n")
