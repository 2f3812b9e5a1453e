"""The observer of `quorate infer`: the progress of a search for lemmas, and its answers before its end."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.output.console import Console
from quorate.cli.output.progress import FIRST_PLAIN_SECONDS, ProgressLine
from quorate.cli.proof_limits import ProofLimits
from quorate.proof_driver.prover import Observer, Stage
from quorate.report.stored_names import strip_branch
from quorate.report.text.repair import (
    dropped_guess_lines,
    first_open_counterexample,
    inductive_lemma_lines,
    proved_property_lines,
)
from quorate.report.text.style import format_seconds
from quorate.support.budget import UNLIMITED, Budget, Stopwatch
from quorate.support.plurals import count
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict.repair import Guesses, ProofRepair

if TYPE_CHECKING:
    from quorate.infer.results import RepairProgress

_STAGES = {
    "guessing": "testing the guesses",
    "ranking": "searching for a ranking",
    "checking": "checking the proof as it is",
    "exploring": "exploring small instances",
    "searching": "searching for lemmas",
    "reducing": "removing needless lemmas",
    "proving": "proving the result",
    "weakening": "dropping needless assumptions",
}


class SearchObserver(Observer):
    """Shows the progress of the search for the lemmas of the spec `name`, and ends it at the user's limits.

    `seconds` limits each stage around the search itself. `save_candidates` keeps what `--resume` needs.
    """

    def __init__(
        self,
        console: Console,
        name: str,
        seconds: float,
        memory: int | None,
        save_candidates: Callable[[Sequence[str]], None],
    ) -> None:
        self._line = ProgressLine(console, name)
        self._seconds = seconds
        self._memory = memory
        self._save_candidates = save_candidates
        self._limits = ProofLimits(UNLIMITED)
        self._text = ""
        self._early_answers = EarlyAnswers()

    @contextmanager
    def stage(self, name: Stage, budget: Budget) -> Iterator[None]:
        if name not in _STAGES:  # a part of a proof, within one of these stages
            yield
            return
        is_search = name == "searching"
        self._line = ProgressLine(self._line.console, self._line.label)
        self._limits = ProofLimits(Budget(memory=self._memory))
        self._text = "starting" if is_search else _STAGES[name]
        guard = ResourceGuard(budget.seconds_left if is_search else self._seconds, tick=self._on_timer)
        with self._line if is_search else self._line.start_early(), guard:
            yield

    def tick(self) -> None:
        self._limits.check()

    def on_search(self, progress: RepairProgress) -> None:
        self.tick()
        counts = [count(progress.counterexamples, "counterexample"), count(progress.lemmas, "candidate")]
        self._text = ", ".join([_STAGES[progress.stage], *(counts if progress.counterexamples else [])])
        self._text += f", to prove {strip_branch(progress.subject)}" if progress.subject else ""

    def on_checkpoint(self, so_far: ProofRepair) -> None:
        self._early_answers.print_news(so_far, self._line)

    def on_candidates(self, formulas: Sequence[str]) -> None:
        self._save_candidates(formulas)

    def _on_timer(self) -> None:
        self._limits.tick()
        self._early_answers.print_postponed(self._line)
        if self._line.is_due(elapsed := self._line.clock.seconds):
            self._line.show(f"{format_seconds(elapsed)}, {self._text}", elapsed)


class EarlyAnswers:
    """Prints each proved property and lemma once, and one counterexample. A short search leaves them to its report."""

    def __init__(self) -> None:
        self._clock = Stopwatch()
        self._lines, self._names = set[str](), set[str]()
        self._has_counterexample = False
        self._postponed: ProofRepair | None = None

    def print_postponed(self, line: ProgressLine) -> None:
        """Print what was found about guesses before the search counted as a long one."""
        if self._postponed is not None:
            self.print_news(self._postponed, line)

    def print_news(self, found: ProofRepair, line: ProgressLine) -> None:
        if self._clock.seconds < FIRST_PLAIN_SECONDS:
            self._postponed = self._postponed if found.guesses == Guesses() else found
            return
        self._postponed = None
        for text in (
            *dropped_guess_lines(found),
            *inductive_lemma_lines(found),
            *proved_property_lines(found, self._names),
        ):
            if text not in self._lines:
                self._lines.add(text)
                line.print_permanent(text)
        self._names.update(p.name for p in found.proved_properties)
        style = replace(line.console.style, color=False)
        if not self._has_counterexample and (text := first_open_counterexample(found, style)):
            self._has_counterexample = True
            line.print_permanent("an obligation that is still open:")
            line.console.note(f"\n{text}\n")
