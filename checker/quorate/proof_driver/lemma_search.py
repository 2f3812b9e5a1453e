"""Runs the searches for lemmas of one file within one time limit, and reports them to an observer."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.infer.answers import find_lemmas
from quorate.infer.results import RepairProgress
from quorate.language import ir
from quorate.proof_driver.prover import InferOptions, Observer
from quorate.prove.options import ProofOptions
from quorate.support.budget import Budget
from quorate.verdict.repair import ProofRepair


@dataclass
class LemmaSearch:
    options: InferOptions
    observer: Observer

    @cached_property
    def _budget(self) -> Budget:
        """The time limit, which begins with the first search."""
        return Budget(self.options.seconds)

    def run(
        self,
        spec: ir.Spec,
        proof: ProofOptions,
        on_checkpoint: Callable[[ProofRepair], None],
        guessed_lemmas: Sequence[str] = (),
    ) -> ProofRepair:
        """Search in a spec, or in the translation of a module. All results are in the words of that spec."""

        def report_progress(now: RepairProgress) -> None:
            self.observer.on_search(replace(now, subject="") if spec.source.is_for_proof else now)

        def report_checkpoint(so_far: ProofRepair) -> None:
            self._report_candidates(so_far)
            on_checkpoint(so_far)

        with self.observer.stage("searching", self._budget):
            repair = find_lemmas(
                spec,
                proof,
                self._budget.seconds_left,
                self.options.candidates,
                report_progress,
                hunt=self.options.hunt,
                guesses=self.options.guesses,
                guessed_lemmas=guessed_lemmas,
                on_checkpoint=report_checkpoint,
            )
        self._report_candidates(repair)
        return repair

    def _report_candidates(self, repair: ProofRepair) -> None:
        if formulas := (*repair.proved_clauses, *repair.candidates):
            self.observer.on_candidates(formulas)
