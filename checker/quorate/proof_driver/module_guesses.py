"""`infer` for a module with guessed lemmas: drops the wrong ones, keeps the inductive ones, and searches on from them.

No guess is trusted. The module is proved again with only the text that is kept.
"""

from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.spans import span_place
from quorate.proof_driver.module_answers import verdict_without_repair
from quorate.proof_driver.module_inference import infer_with_algorithm
from quorate.proof_driver.prover import InferOptions, Observer
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation, is_refuted, is_safety_proved
from quorate.prove.options import EXPLAINING, PARTIAL, ProofOptions
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.tla.direct.near.answers import find_counterexamples, load_for_search
from quorate.tla.loading import LoadedModule
from quorate.tla.proof_mapping.guesses import Guess, ModuleGuesses, as_added_definition
from quorate.tla.request import Request
from quorate.verdict import Assurance, ObligationResult, ProofGraph, PropertyResult, Status, Verdict, cut_text
from quorate.verdict.repair import Guesses, ProofRepair

_MAX_SEARCHES = 3  # near the reachable states
_BRIEF_SECONDS = 3.0  # of work for each obligation, while it is unknown which guesses are inductive


def infer_with_guesses(
    module: LoadedModule,
    translate: Callable[[], ModuleTranslation],
    options: ProofOptions,
    search: InferOptions,
    observer: Observer,
) -> ProofRepair:
    """Return the guesses, lemmas and assumptions that the module lacks. Raises SpecError and Stopped.

    `translate` returns the translation without any guess. The first answer does not need it.
    """
    assert search.guesses is not None
    budget = Budget(search.seconds, options.total.memory)
    with observer.stage("guessing", budget):
        guesses = ModuleGuesses(module.request, search.guesses, budget)
    session = _Session(module, translate, guesses, options, observer)
    try:
        repair = session.run(replace(search, guesses=None), budget)
    except STOPS as stop:
        repair, cut = session.result_so_far(), cause_of(stop)
        repaired = None if repair.repaired is None else replace(repair.repaired, cut=cut)
        repair = replace(repair, verdict=replace(repair.verdict, cut=cut, reason=cut_text(cut)), repaired=repaired)
    return replace(repair, guesses=session.describe_guesses(repair), seconds=budget.clock.seconds)


class _Session:
    def __init__(
        self,
        module: LoadedModule,
        translate: Callable[[], ModuleTranslation],
        guesses: ModuleGuesses,
        options: ProofOptions,
        observer: Observer,
    ) -> None:
        self._module, self._translate_module = module, translate
        self._guesses, self._options, self._observer = guesses, options, observer
        self._text = module.sources[0].text
        self._open: dict[str, str] = {}
        """The properties and guesses that are known not to be inductive, each with the reason."""
        self._false_lemmas: set[str] = set()
        """The names of the user's own lemmas that a run violates. The search for lemmas reports them."""
        self._trial: Verdict | None = None
        """The verdict with all guesses that may be inductive, which shows those that are."""
        self._counterexamples: tuple[ObligationResult, ...] = ()
        self._kept: Collection[Guess] = ()

    def run(self, search: InferOptions, budget: Budget) -> ProofRepair:
        half = budget.first_fraction(0.5)  # the rest is for the search
        with self._observer.stage("guessing", half), half.suppress_own_stop():
            self._report_progress()
            self._find_inductive_guesses(half)
            self._report_progress()
        if self._trial is not None and is_refuted(self._trial):
            return ProofRepair(self._without_guesses(self._trial), self._text)
        if (
            self._trial is not None
            and self._is_enough()
            and (repair := self._prove_text(ProofRepair(self._trial, self._text))) is not None
        ):
            return repair
        found = self._search_for_lemmas(replace(search, seconds=budget.seconds_left), budget)
        if not self._guesses.remaining:
            return found
        if is_refuted(found.verdict):
            return replace(found, verdict=self._without_guesses(found.verdict))
        if is_safety_proved(found.final_verdict) and (repair := self._prove_text(found)) is not None:
            return repair
        return self._build_unfinished_result(found)

    def _search_for_lemmas(self, search: InferOptions, budget: Budget) -> ProofRepair:
        """Search with the inductive guesses as lemmas, and with the other remaining ones as candidates."""
        remaining, inductive = self._guesses.remaining, self._holding_guesses(self._trial)
        request = replace(self._module.request, definitions=self._guesses.definitions_for(remaining))
        with self._observer.stage("checking", budget):
            start = self._translate(_with_lemmas(request, [guess.name for guess in inductive]))
        others = [guess.name for guess in remaining if guess not in inductive]
        return infer_with_algorithm(start, self._options, search, self._observer, others)

    def _translate(self, request: Request) -> ModuleTranslation:
        """Return the translation. With other lemmas, it leaves liveness out, like a saved proof."""
        if request == self._module.request:
            return self._translate_module()
        return ModuleTranslation(replace(request, has_cache=self._options.cache), has_liveness=False)

    def _request_with_guesses(self, guesses: Sequence[Guess]) -> Request:
        request = self._module.request_without_lemmas(self._false_lemmas)
        request = replace(request, definitions=self._guesses.definitions_for(guesses))
        return _with_lemmas(request, [guess.name for guess in guesses])

    # --- the inductive guesses ----------------------------------------------------------------------

    @property
    def _candidates(self) -> list[Guess]:
        """The guesses that may be inductive."""
        return [guess for guess in self._guesses.remaining if guess.name not in self._open]

    def _find_inductive_guesses(self, budget: Budget) -> None:
        """Test the guesses, prove the others together, and do so again without those that turn out to be wrong."""
        self._test_without_solver(budget)
        while self._candidates:
            try:
                verdict = self._prove_briefly(budget)
            except SpecError as error:
                self._drop_untranslatable(error)
                if not self._open:  # the evaluator may have refused the same guess
                    self._test_without_solver(budget)
                continue
            if verdict.cut == "interrupted":
                raise KeyboardInterrupt
            refused = {o.property: o.message for o in verdict.obligations if o.kind == "refused"}
            for guess in [guess for guess in self._guesses.remaining if guess.name in refused]:
                self._guesses.drop(guess, refused[guess.name])
            if not self._drop_violated(verdict.properties):
                self._trial = verdict
                self._counterexamples = self._counterexamples or tuple(o for o in verdict.obligations if o.failure)
                return

    def _test_without_solver(self, budget: Budget) -> None:
        """Drop the guesses that a run refutes, and set aside those that have a counterexample to induction.

        Other guesses may have rested on these, so the search is repeated without them.
        """
        for _ in range(_MAX_SEARCHES):
            tested = self._candidates
            with suppress(SpecError):
                module = load_for_search(self._request_with_guesses(tested))
                found = find_counterexamples(module, self._options.seed, budget, self._observer.tick)
                self._drop_violated(found.properties)
                for name, error in found.undefined:
                    for guess in self._guesses.guesses_named(name):
                        self._guesses.drop_undefined(guess, error.diagnostics[0])
                if not self._open:  # a guess that is set aside would exclude later ones
                    self._counterexamples = found.open
                messages = {result.name: result.message for result in found.properties}
                self._open |= {o.property: messages.get(o.property, "") for o in found.open}
                self._report_progress()
            if self._has_open_property() or not any(guess.name in self._open for guess in tested):
                return

    def _has_open_property(self) -> bool:
        """Whether the guesses are known to be too weak."""
        return bool(self._open.keys() - self._guesses.names - self._module.lemmas)

    def _prove_briefly(self, budget: Budget) -> Verdict:
        """Return a verdict in which the inductive guesses hold."""
        options = replace(
            self._options,
            timeout=min(self._options.timeout, _BRIEF_SECONDS),
            total=budget,
            budget=replace(self._options.budget, explore=0.0),
            effort=PARTIAL if self._has_open_property() else EXPLAINING,
        )
        translation = self._translate(self._request_with_guesses(self._candidates))
        return translation.prove(options, observer=self._observer, derives=False)

    def _drop_untranslatable(self, error: SpecError) -> None:
        """Drop the guesses at the place of an error, or else the first one with which the translation fails."""
        first = error.diagnostics[0]
        if not (culprits := self._guesses.guesses_at(span_place(first.span) if first.span else None)):
            self._translate_module()  # the error may not be that of a guess
            candidates = self._candidates
            good, bad = 0, len(candidates)
            while bad - good > 1:
                middle = (good + bad) // 2
                try:
                    self._translate(self._request_with_guesses(candidates[:middle]))
                    good = middle
                except SpecError as earlier:
                    bad, first = middle, earlier.diagnostics[0]
            culprits = [candidates[good]]
        for guess in culprits:
            self._guesses.drop_with_error(guess, first)

    def _drop_violated(self, results: Sequence[PropertyResult]) -> bool:
        """Leave out the guesses and the lemmas that are violated. Return whether there are any."""
        guesses, has_run = self._guesses, False
        for result in (result for result in results if result.status is Status.VIOLATED):
            for guess in guesses.guesses_at(result.place) if result.is_error else guesses.guesses_named(result.name):
                guesses.drop_violated(guess, result)
                has_run = True
            if result.name in self._module.lemmas - self._false_lemmas:
                self._false_lemmas.add(result.name)
                has_run = True
        return has_run

    def _holding_guesses(self, verdict: Verdict | None) -> list[Guess]:
        names = (
            {result.name for result in verdict.properties if result.status is Status.HOLDS}
            if verdict is not None
            else ()
        )
        return [guess for guess in self._guesses.remaining if guess.name in names]

    def _is_enough(self) -> bool:
        """Whether the inductive guesses seem to prove the module."""
        if self._trial is None or self._false_lemmas:
            return False
        return all(result.status is Status.HOLDS for result in self._without_guesses(self._trial).properties)

    def _without_guesses(self, verdict: Verdict) -> Verdict:
        names = self._guesses.names
        return replace(
            verdict,
            properties=tuple(result for result in verdict.properties if result.name not in names),
            obligations=tuple(o for o in verdict.obligations if o.property not in names),
            agenda=tuple(item for item in verdict.agenda if item.name not in names),
        )

    # --- results ------------------------------------------------------------------------------------

    def _prove_text(self, found: ProofRepair) -> ProofRepair | None:
        """Prove the module with the text of the guesses that a proof has needed, or else of all that it has proved."""
        verdict = found.final_verdict
        proved = self._holding_guesses(verdict)
        needed = _needed_names(verdict, self._guesses.names)
        start = self._module.request_without_lemmas([lemma.name for lemma in found.false_lemmas])
        for kept in dict.fromkeys([tuple(guess for guess in proved if guess.name in needed), (*proved,)]):
            repair = self._with_kept_text(found, kept)
            definitions = tuple(map(as_added_definition, (*repair.definitions, *repair.lemmas)))
            request = replace(start, definitions=definitions, assumptions=found.assumptions)
            request = _with_lemmas(request, [lemma.name for lemma in repair.lemmas])
            with suppress(SpecError), self._observer.stage("proving", self._options.total):
                options = replace(self._options, explore=0.0)
                final = prove_with_algorithm(self._translate(request), options, observer=self._observer)
                if final.cut == "interrupted":
                    raise KeyboardInterrupt
                if is_safety_proved(final):
                    self._kept = kept
                    if request == self._module.request:
                        return replace(repair, verdict=final, repaired=None)
                    return replace(repair, verdict=self._verdict_as_it_is(found, final), repaired=final)
        return None

    def _with_kept_text(self, found: ProofRepair, kept: Collection[Guess]) -> ProofRepair:
        definitions, lemmas = self._guesses.write_lemmas(kept, [x.text.partition("\n")[2] for x in found.lemmas])
        return replace(found, definitions=(*definitions,), lemmas=(*lemmas,))

    def _verdict_as_it_is(self, found: ProofRepair, repaired: Verdict) -> Verdict:
        return self._without_guesses(found.verdict) if found.false_lemmas else verdict_without_repair(repaired)

    def _build_unfinished_result(self, found: ProofRepair) -> ProofRepair:
        """Return the result of a failed search, with the guesses that are inductive."""
        verdict = self._trial if found.repaired is None and self._trial is not None else found.final_verdict
        self._kept = kept = self._holding_guesses(verdict)
        if not kept and found.repaired is None:
            return replace(found, verdict=self._without_guesses(found.verdict))
        assurance = Assurance.INCONCLUSIVE if verdict.assurance is Assurance.PROVED else verdict.assurance
        verdict = replace(verdict, assurance=assurance, cut=found.verdict.cut)
        return replace(
            self._with_kept_text(found, kept),
            verdict=replace(self._verdict_as_it_is(found, verdict), cut=verdict.cut),
            repaired=verdict,
            proved_clauses=(*(guess.name for guess in kept), *found.proved_clauses),
        )

    def result_so_far(self) -> ProofRepair:
        """Return what is known before the search for lemmas."""
        model, left_out = self._module.model, {*self._module.lemmas, *self._module.request.without}
        words = (word for word in model.config.invariants if word.text not in left_out)
        rows = tuple(PropertyResult(word.text, "invariant", Status.UNKNOWN, span_place(word.span)) for word in words)
        verdict = Verdict(
            model.modules.root.name, "every size", "prover", Assurance.INCONCLUSIVE, rows, graph=ProofGraph()
        )
        return self._build_unfinished_result(ProofRepair(verdict, self._text))

    def _report_progress(self) -> None:
        if self._module.stale_translations:  # an early answer would be only about the translation
            return
        so_far = replace(self.result_so_far(), guesses=self._guesses_so_far())
        if self._is_enough():  # the open guesses do not matter then
            repaired = None if so_far.repaired is None else self._without_guesses(so_far.repaired)
            so_far = replace(so_far, repaired=repaired, guesses=self._guesses.dropped, proved_clauses=())
        self._observer.on_checkpoint(so_far)

    def _guesses_so_far(self) -> Guesses:
        return replace(self._guesses.dropped, counterexamples=self._counterexamples)

    def describe_guesses(self, repair: ProofRepair) -> Guesses:
        """Return the guesses that are left out of a result, and the counterexamples to induction if it is no proof."""
        reasons = {result.name: result.message for result in self._trial.properties} if self._trial is not None else {}
        reasons |= self._open
        inductive = {*self._kept, *self._holding_guesses(self._trial)}
        for guess in [guess for guess in self._guesses.remaining if guess not in inductive]:
            if reason := reasons.get(guess.name):
                self._guesses.drop(guess, f"it may be true, but {reason}")
        return self._guesses.dropped if repair.proved or is_refuted(repair.verdict) else self._guesses_so_far()


def _with_lemmas(request: Request, names: Sequence[str]) -> Request:
    return replace(request, lemmas=(*request.lemmas, *names)) if names else request


def _needed_names(verdict: Verdict, guesses: Collection[str]) -> set[str]:
    """Return the properties other than the guesses, and those that their proofs use."""
    needs = dict(verdict.graph.needs if verdict.graph else ())
    names = [name for name in needs if name not in guesses]
    for name in names:  # the list grows
        names += [premise for premise in needs.get(name, ()) if premise not in names]
    return {*names}
