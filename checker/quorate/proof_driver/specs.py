"""The `Prover` for a spec. Its steps also prove the translation of a module."""

from collections.abc import Sequence

from quorate.language import ir
from quorate.proof_driver.false_lemmas import prove_without_false_lemmas
from quorate.proof_driver.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, InferOptions, Observer
from quorate.prove.missing_intersections import add_intersection_advice
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import Obligation
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.cache import HintCache
from quorate.source import Diagnostic, Source, digests
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Outcome, Verdict
from quorate.verdict.repair import ProofRepair


@frozen
class SpecProver:
    """The proof of a spec. `hints` replaces the cache of proofs on disk."""

    spec: ir.Spec
    path: str = ""
    hints: HintCache | None = None

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def proof_name(self) -> str:
        return "proof"

    @property
    def sources(self) -> Sequence[Source]:
        return self.spec.source, *self.spec.bases

    @property
    def inputs(self) -> object:
        return digests((*self.sources, *self.spec.source.invariants))

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return ()  # all warnings about a spec come with its file

    def list_obligations(self, options: ProofOptions) -> Sequence[Obligation]:
        return build_full_plan(self.spec, only=options.only).obligations

    def prove(
        self, options: ProofOptions, diagnosis: Diagnosis = NO_DIAGNOSIS, observer: Observer = NO_OBSERVER
    ) -> Verdict:
        with observer.stage("solving", options.total):
            verdict = prove(self.spec, options, observer.on_obligation, self.hints)
            if verdict.assurance is not Assurance.PROVED:
                verdict = self._diagnose_failure(verdict, options, diagnosis, observer)
            if verdict.outcome is Outcome.PASSED:
                observer.tick()  # a search that tests the proof may have caught a stop
        return verdict

    def _diagnose_failure(
        self, verdict: Verdict, options: ProofOptions, diagnosis: Diagnosis, observer: Observer
    ) -> Verdict:
        """Return the verdict with a run that a hunt finds, with advice on missing assumptions, and with lemmas."""
        has_run = bool(verdict.violations)
        if has_run:  # a property that this proves needs no hunt
            verdict = prove_without_false_lemmas(self.spec, verdict, options, observer, self.hints)
        if diagnosis.hunt and not options.only:
            from quorate.refute.suspects import with_hunt

            with options.profile.phase("exploration"):
                verdict = with_hunt(
                    self.spec, verdict, options.total, options.jobs, lambda _: observer.on_hunt(), engine=options.engine
                )
        if not has_run:
            verdict = prove_without_false_lemmas(self.spec, verdict, options, observer, self.hints)
        if not (options.only or options.effort.fail_fast):
            verdict = add_intersection_advice(self.spec, verdict)
        if diagnosis.suggest == "none" or verdict.cut:
            return verdict
        from quorate.infer.suggest import with_first_suggestion, with_suggestions

        suggest = with_first_suggestion if diagnosis.suggest == "first" else with_suggestions
        return suggest(self.spec, verdict, options, observer.on_obligation)

    def infer(self, options: ProofOptions, search: InferOptions, observer: Observer = NO_OBSERVER) -> ProofRepair:
        from quorate.proof_driver.lemma_search import LemmaSearch

        return LemmaSearch(search, observer).run(self.spec, options, observer.on_checkpoint)
