"""The `Prover` for a module of TLA+ with one configuration."""

from collections.abc import Sequence

from quorate.language import ir
from quorate.prove.options import ProofOptions
from quorate.proving.by_search import prove_by_search, search_limits
from quorate.proving.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, InferOptions, Observer
from quorate.proving.scopes import prove_with_algorithm
from quorate.proving.translation import ModuleTranslation
from quorate.source import Diagnostic, Source, digests
from quorate.tla.direct.disabled import refuse_disabled_actions
from quorate.tla.proofs.verdicts import never_enabled_actions
from quorate.tla.request import Request
from quorate.verdict import Verdict
from quorate.verdict.repair import ProofRepair


class ModuleProver:
    """The proof of a module. For the arguments and the errors of the constructor, see `ModuleTranslation`."""

    def __init__(self, request: Request, watches: Sequence[str] = (), *, has_liveness: bool | None = None) -> None:
        self.translation = ModuleTranslation(request, watches, has_liveness=has_liveness)

    @property
    def request(self) -> Request:
        return self.translation.request

    @property
    def path(self) -> str:
        return self.request.path

    @property
    def proof_name(self) -> str:
        return self.request.proof_name

    @property
    def spec(self) -> ir.Spec:
        return self.translation.spec

    @property
    def sources(self) -> Sequence[Source]:
        return self.translation.sources

    @property
    def inputs(self) -> object:
        return digests(self.sources), self.request, self.translation.has_liveness

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self.translation.warnings

    def prove(
        self, options: ProofOptions, diagnosis: Diagnosis = NO_DIAGNOSIS, observer: Observer = NO_OBSERVER
    ) -> Verdict:
        if verdict := prove_by_search(self.translation, options, observer):
            return verdict
        verdict = prove_with_algorithm(self.translation, options, diagnosis, observer)
        self._refuse_disabled_actions(verdict, options)
        return verdict

    def infer(self, options: ProofOptions, search: InferOptions, observer: Observer = NO_OBSERVER) -> ProofRepair:
        from quorate.proving.module_inference import infer_with_algorithm

        with observer.stage("checking", options.total):
            if verdict := prove_by_search(self.translation, options, observer):
                return ProofRepair(verdict, self.sources[0].text, seconds=verdict.seconds)
        repair = infer_with_algorithm(self.translation, options, search, observer)
        self._refuse_disabled_actions(repair.verdict, options)
        return repair

    def _refuse_disabled_actions(self, verdict: Verdict, options: ProofOptions) -> None:
        if not (verdict.violations or verdict.cut):
            refuse_disabled_actions(self.translation.module, search_limits(options), never_enabled_actions(verdict))
