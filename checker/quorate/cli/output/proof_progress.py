"""The observer of `quorate prove`: it shows the progress of a proof, and ends the proof at the user's limits."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.output.console import Console
from quorate.cli.output.progress import FIRST_PLAIN_SECONDS, ProofProgressLine
from quorate.cli.proof_limits import ProofLimits
from quorate.proof_driver.prover import Observer, Stage
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.report.text.proof import render_failure
from quorate.report.text.style import format_seconds
from quorate.support.budget import UNLIMITED, Budget, Stopwatch
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict import ObligationResult

if TYPE_CHECKING:
    from quorate.prove.prove import ProofProgress

_PREPARATION_SECONDS = 300.0  # additional seconds without progress, after which a proof is considered to hang
_PREPARATIONS = {"testing": "testing the lemmas", "translating": "translating the module"}


class ProofObserver(Observer):
    """Each stage has its own line and guard. `solver_seconds` is the limit for one obligation."""

    def __init__(self, console: Console, name: str, solver_seconds: float) -> None:
        self._line = ProofProgressLine(console, f"{name} obligations")
        self._hang_seconds = _PREPARATION_SECONDS + hang_timeout_seconds(seconds_to_steps(solver_seconds))
        self._limits = ProofLimits(UNLIMITED)
        self._guard = ResourceGuard()
        self._work = ""
        self._clock = Stopwatch()
        self._first: ObligationResult | None = None
        self._has_printed_first = False

    @contextmanager
    def stage(self, name: Stage, budget: Budget) -> Iterator[None]:
        is_solving = name == "solving"
        self._limits = ProofLimits(budget)
        self._line = ProofProgressLine(self._line.console, self._line.label)
        self._work = _PREPARATIONS.get(name, "translating the spec")
        self._guard = ResourceGuard(self._hang_seconds if is_solving else None, tick=self._on_timer)
        try:
            with self._line if is_solving else self._line.start_early(), self._guard:
                yield
        finally:
            self._limits = ProofLimits(UNLIMITED)

    def tick(self) -> None:
        self._limits.check()

    def on_obligation(self, progress: ProofProgress) -> None:
        self._guard.renew()
        self.tick()
        if progress.refused:
            self._line.record_refusals(progress.refused)
        else:
            self._line.record_result(progress.latest)
            self._line(progress.decided, progress.obligations)
        if progress.latest and progress.latest.failure and progress.latest.failure.relevant:
            self.on_counterexample(progress.latest)

    def on_counterexample(self, failed: ObligationResult) -> None:
        self._first = self._first or failed
        self._print_first_counterexample()

    def _print_first_counterexample(self) -> None:
        """Print it once, with its state. A short proof leaves it to its report."""
        if self._first and not self._has_printed_first and self._clock.seconds >= FIRST_PLAIN_SECONDS:
            self._has_printed_first, console = True, self._line.console
            self._line.print_permanent("the first counterexample; the proof goes on:")
            console.note(f"\n{render_failure(self._first, replace(console.style, color=False))}\n")

    def on_hunt(self) -> None:
        self._guard.renew()
        self.tick()
        if self._line.is_due(elapsed := self._line.clock.seconds):
            self._line.show(f"not all are proved; hunting for a violation, {format_seconds(elapsed)}", elapsed)

    def _on_timer(self) -> None:
        self._limits.tick()
        self._print_first_counterexample()
        self._line.show_preparation(self._work)
