"""The `Prover` for a module of TLA+ with one configuration."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from quorate.language import ir
from quorate.proof_driver.by_search import may_prove_by_search, prove_by_search, search_limits
from quorate.proof_driver.first_answer import add_first_answer, find_first_answer, may_hide_proof
from quorate.proof_driver.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, InferOptions, Observer
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation, is_safety_proved
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import Obligation
from quorate.source import Diagnostic, Source, SpecError, digests
from quorate.tla.direct.near.answers import load_for_search
from quorate.tla.direct.suspects import refuse_early_mistakes, refuse_mistakes
from quorate.tla.loading import LoadedModule
from quorate.tla.proof_mapping.config_match import require_matching_config
from quorate.tla.proof_mapping.verdicts import never_enabled_actions
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.tla.request import ForProof, Request
from quorate.verdict import Verdict
from quorate.verdict.repair import ProofRepair


class ModuleProver:
    """The proof of a module. For the arguments and the errors of the constructor, see `ModuleTranslation`.

    One that `is_lazy` only reads the module, and raises the errors of the translation when it needs that.
    """

    def __init__(
        self, request: Request, watches: Sequence[str] = (), *, has_liveness: bool | None = None, is_lazy: bool = False
    ) -> None:
        self.request, self._watches = replace(request, purpose=ForProof()), watches
        self._has_liveness = not request.is_saved if has_liveness is None else has_liveness
        self._translation: ModuleTranslation | None = None
        self._searched = self._load_for_search() if is_lazy else None
        self._module = self._searched or self.translation.module

    def _load_for_search(self) -> LoadedModule | None:
        """Return None for a module with an error, which the translation then reports."""
        with suppress(SpecError):
            if self.request.is_saved:
                require_matching_config(self.request)
            ModuleWatcher(module := load_for_search(self.request), self._watches)
            return module
        return None

    @property
    def translation(self) -> ModuleTranslation:
        return self._translate(has_cache=False)

    def _translate(self, *, has_cache: bool) -> ModuleTranslation:
        if self._translation is None:
            request = replace(self.request, has_cache=has_cache)
            translation = ModuleTranslation(request, self._watches, has_liveness=self._has_liveness)
            if self._searched and digests(self._searched.sources) != digests(translation.sources):
                message = f"`{self.path}` or a file that it reads changed while the command was running"
                raise SpecError([Diagnostic("Q0734", message, hint="run the command again")])
            self._translation = translation
        return self._translation

    @property
    def name(self) -> str:
        return self._module.model.modules.root.name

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
        return self._module.sources

    @property
    def inputs(self) -> object:
        return digests(self.sources), self.request, self._has_liveness

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._translation.warnings if self._translation else (*self._module.warnings(),)

    def list_obligations(self, options: ProofOptions) -> Sequence[Obligation]:
        return self.translation.list_obligations(options)

    def prove(
        self, options: ProofOptions, diagnosis: Diagnosis = NO_DIAGNOSIS, observer: Observer = NO_OBSERVER
    ) -> Verdict:
        refuse_early_mistakes(self._module, options.total)
        first = None if diagnosis.search == "none" else self._find_first_answer(options, observer)
        if (
            first is not None
            and diagnosis.search == "or solver"
            and not may_hide_proof(first, self._module, options, observer)
        ):
            return first
        if first is not None:
            observer.on_counterexample(first.obligations[0])
        # The solver may not find these runs, and its proofs may use a false lemma.
        if first is not None and first.violations:
            options = replace(options, effort=replace(options.effort, finds_inductive_part=True))
        with observer.stage("translating", options.total):
            translation = self._translate(has_cache=options.cache)
        if (verdict := prove_by_search(translation, options, observer)) is not None:
            return verdict
        verdict = prove_with_algorithm(translation, options, diagnosis, observer)
        self._refuse_mistakes(verdict, options)
        return add_first_answer(verdict, first) if first is not None else verdict

    def _find_first_answer(self, options: ProofOptions, observer: Observer) -> Verdict | None:
        """Search near the reachable states, unless a counterexample to induction would not rule out the proof."""
        module = None if options.only else self._searched or self._load_for_search()
        if module is None or may_prove_by_search(module, options):
            return None
        return find_first_answer(module, self._watches, options, observer)

    def infer(self, options: ProofOptions, search: InferOptions, observer: Observer = NO_OBSERVER) -> ProofRepair:
        from quorate.proof_driver.module_guesses import infer_with_guesses
        from quorate.proof_driver.module_inference import infer_with_algorithm
        from quorate.proof_driver.module_rankings import add_rankings

        refuse_early_mistakes(self._module, options.total)
        if may_prove_by_search(self._module, options):
            with observer.stage("checking", options.total):
                if (verdict := prove_by_search(self.translation, options, observer)) is not None:
                    return ProofRepair(verdict, self.sources[0].text, seconds=verdict.seconds)
        if search.guesses is None:
            repair = infer_with_algorithm(self.translation, options, search, observer)
        else:
            translate = partial(self._translate, has_cache=options.cache)
            repair = infer_with_guesses(self._module, translate, options, search, observer)
        self._refuse_mistakes(repair.verdict, options)
        if not is_safety_proved(repair.final_verdict):
            return repair
        return add_rankings(self.translation, repair, options, search, observer)

    def _refuse_mistakes(self, verdict: Verdict, options: ProofOptions) -> None:
        if not (verdict.violations or verdict.cut):
            refuse_mistakes(self._module, search_limits(options), never_enabled_actions(verdict))
