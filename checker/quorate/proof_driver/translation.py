"""The translation of a module of TLA+ to a spec, on which the prover runs, and the way back for its verdicts.

A configuration gives the constants their types, and names the behaviour and the properties.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial

from quorate.language import ir
from quorate.proof_driver.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, Observer, Stage
from quorate.proof_driver.specs import SpecProver
from quorate.prove.options import SHORT_QUERIES, ProofOptions
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.prepared import PreparedSpec
from quorate.prove.preview import ProofPreview
from quorate.prove.prove import ProofProgress, build_full_plan, prepare_spec, prove
from quorate.prove.solver.cache import HintCache
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Budget
from quorate.support.cache_directory import directory
from quorate.tla.errors import BadConfiguration, Unsupported, UnsupportedProperty
from quorate.tla.importing.importer import Import
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.proof_mapping.config_match import require_matching_config
from quorate.tla.proof_mapping.fixed_constants import is_only_configured_instance
from quorate.tla.proof_mapping.free_constants import find_freeable_values, name_fixed_settings
from quorate.tla.proof_mapping.suggestions import drop_false_suggestions
from quorate.tla.proof_mapping.verdicts import WRONG_GUESS, ModuleVerdicts
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.tla.request import ForProof, Request
from quorate.tla.translate.translation import Translation
from quorate.verdict import Assurance, Status, Verdict

_ONE_INSTANCE = "all constants are fixed, so this proof shows no more than a complete `quorate check`"


def is_safety_proved(verdict: Verdict) -> bool:
    """Return whether the proof has shown all that it was asked to, except for liveness without a ranking."""
    properties = () if verdict.assurance is Assurance.SELECTED else verdict.properties
    statuses = {obligation.status for obligation in verdict.obligations} | {
        result.status for result in properties if result.kind != "liveness"
    }
    return verdict.assurance is Assurance.PROVED or (statuses == {Status.HOLDS} and not verdict.cut)


def is_refuted(verdict: Verdict) -> bool:
    """Return whether a run violates something else than a lemma, which may be meant only for the configured sets."""
    return any(result.kind != "lemma" for result in verdict.violations)


class _StillFixed(Exception):
    def __init__(self, names: Collection[str]) -> None:
        self.names = names


def _require_free(constants: frozenset[str], translation: Translation) -> None:
    """Raise _StillFixed if a translation has fixed some of these constants."""
    if fixed := constants & name_fixed_settings(translation):
        raise _StillFixed(fixed)


class ModuleTranslation:
    """A module with the spec that the prover gets for it. The constructor and the methods raise SpecError.

    `watches` are expressions of TLA+ for the states of each counterexample. If the proof `has_liveness`, such
    properties without a ranking are undecided, and otherwise left out. By default, only a saved proof leaves them out.
    For `screen`, see `Import`.
    """

    def __init__(
        self,
        request: Request,
        watches: Sequence[str] = (),
        *,
        has_liveness: bool | None = None,
        screen: Callable[[Translation], None] = lambda _: None,
    ) -> None:
        self.has_liveness = not request.is_saved if has_liveness is None else has_liveness
        purpose = replace(request.purpose, keeps_limits=False) if isinstance(request.purpose, ForProof) else ForProof()
        self.request = replace(request, purpose=purpose)
        self._watches = watches
        self._notes: tuple[str, ...] = ()
        self._signed_variables: set[str] = set()
        self._prepared: PreparedSpec | None = None
        self._variants: dict[tuple[str, bool], ModuleTranslation] = {}
        if request.is_saved:
            require_matching_config(request)
        try:
            self._import = Import(self.request, screen)
        except (Unsupported, UnsupportedProperty) as error:
            at = f" at {error.span.place}" if error.span else ""
            self._notes = (f"this is about the finite sets of the configuration, because{at} {error.message}",)
            self.request = replace(request, purpose=replace(purpose, keeps_limits=True))
            try:
                self._import = Import(self.request, screen)
            except SpecError:
                raise error from None
        ModuleWatcher(self._import.module, watches)
        is_part = self.has_liveness or request.assumptions  # of a proof that is then open, or of a search
        translation = self.runs.translation
        if not (any(claim.origin for claim in translation.properties) or (is_part and translation.unproved)):
            hint = "list an invariant in the configuration, or name one with `--invariant`"
            raise BadConfiguration(f"`{request.config_path}` has no property of safety to prove", None, hint)

    @property
    def spec(self) -> ir.Spec:
        return self._import.loaded.spec

    @property
    def is_compared(self) -> bool:
        """Whether the translation was compared with the module. Each `prove` that proves something does that."""
        return self._import.is_compared

    @property
    def runs(self) -> VerdictMapper:
        return self._import.runs

    @property
    def module(self) -> LoadedModule:
        return self._import.module

    @property
    def sources(self) -> tuple[Source, ...]:
        return self._import.module.sources

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._import.warnings

    def for_request(self, request: Request, *, may_have_liveness: bool = True) -> ModuleTranslation:
        """Return the translation for a changed request. Each is imported and compared with the module only once."""
        has_liveness = self.has_liveness and may_have_liveness
        if (key := (repr(request), has_liveness)) not in self._variants:
            self._variants[key] = ModuleTranslation(request, self._watches, has_liveness=has_liveness)
        return self._variants[key]

    def with_formulas(self, *, assumptions: Sequence[str] = (), lemmas: Sequence[str] = ()) -> ModuleTranslation:
        """Return the translation with these formulas of TLA+. Like a saved proof, it then leaves liveness out."""
        if not (assumptions or lemmas):
            return self
        lemmas, assumptions = (*self.request.lemmas, *lemmas), (*self.request.assumptions, *assumptions)
        return self.for_request(replace(self.request, lemmas=lemmas, assumptions=assumptions), may_have_liveness=False)

    def without_lemmas(self, names: Collection[str]) -> ModuleTranslation:
        """Return the translation without the lemmas of these names. Like a saved proof, it leaves liveness out."""
        return self.for_request(self.module.request_without_lemmas(names), may_have_liveness=False)

    @property
    def has_identifier_sorts(self) -> bool:
        """Whether a set of strings or numbers is a sort, so that the proof is about other values of it too."""
        return self._import.has_identifier_sorts

    def with_configured_sets(self) -> ModuleTranslation:
        """Return the translation that is only about the configured value of each set of strings or numbers."""
        return self.for_request(replace(self.request, purpose=ForProof(keeps_sets=True)))

    def with_free_constants(self, assumptions: Sequence[str] = ()) -> ModuleTranslation | None:
        """Return a translation that fixes fewer sets, functions and operators, and nothing else. None if none does."""
        with self.errors_in_module():
            free = find_freeable_values(self.runs.translation)
        while free:
            request = replace(
                self.request, purpose=ForProof(free=free), assumptions=(*self.request.assumptions, *assumptions)
            )
            screen = partial(_require_free, frozenset(free))
            try:
                wider = ModuleTranslation(request, has_liveness=self.has_liveness, screen=screen)
                screen(wider.runs.translation)
            except _StillFixed as still:
                free = {name: value for name, value in free.items() if name not in still.names}
                continue
            is_wider = name_fixed_settings(wider.runs.translation) < name_fixed_settings(self.runs.translation)
            return wider if is_wider and wider._notes == self._notes else None
        return None

    def prove(
        self,
        options: ProofOptions,
        diagnosis: Diagnosis = NO_DIAGNOSIS,
        observer: Observer = NO_OBSERVER,
        *,
        hints: HintCache | None = None,
        derives: bool = True,
        shows_failures: bool = False,
    ) -> Verdict:
        """Prove only this translation, and return the verdict in the words of the module.

        `hints` replaces the cache of proofs on disk. `derives`: whether an invariant may follow from others, without an
        induction of its own. `shows_failures`: whether the observer gets each obligation that fails. That would mislead
        if another attempt can still succeed.

        If only lemmas that the translation has added are open, the proof is repeated without them.
        """
        in_module = _ModuleObserver(observer, self if shows_failures else None)
        verdict = self._run_prover(
            self._prepare_spec(options, observer, derives=derives),
            options,
            lambda spec, own_options: SpecProver(spec, hints=hints).prove(own_options, diagnosis, in_module),
            has_liveness=self.has_liveness,
        )
        if options.only or not (obstacles := self._find_obstructing_lemmas(verdict)):
            return verdict
        request = replace(self.request, without=(*self.request.without, *obstacles))
        without = self.for_request(request)
        return without.prove(options, diagnosis, observer, hints=hints, derives=derives, shows_failures=shows_failures)

    def list_obligations(self, options: ProofOptions) -> list[Obligation]:
        """Return the obligations of this translation, with the names and lines of the module."""
        spec, shown_name = self._prepare_spec(options), self.verdict_translator().obligation_name
        with self.errors_in_module():
            plan = build_full_plan(spec, only=options.only, prepared=self._prepared, shown_name=shown_name)
        return [replace(o, name=shown_name(o.name)) for o in plan.obligations]

    def _find_obstructing_lemmas(self, verdict: Verdict) -> list[str]:
        """Return the translation's own lemmas that have failed, if nothing else has."""
        failed = {obligation.property for obligation in verdict.obligations if obligation.status is not Status.HOLDS}
        added = {name: part.word for name, part in self.runs.written.properties.items() if not part.origin}
        if not (verdict.obligations or verdict.violations):  # a run that the module does not confirm
            failed = {result.name for result in verdict.properties if result.message == WRONG_GUESS}
        return [added[name] for name in sorted(failed)] if failed <= added.keys() and not verdict.cut else []

    def convert_proof(self, verdict: Verdict, options: ProofOptions, observer: Observer) -> Verdict:
        """Return the prover's verdict about the `spec` as one about the module. A corrected spec is proved again."""
        proved = self.spec

        def prover(spec: ir.Spec, own_options: ProofOptions) -> Verdict:
            return verdict if spec is proved else prove(spec, own_options, lambda _: observer.tick())

        return self._run_prover(proved, options, prover, has_liveness=self.has_liveness)

    def convert_refutation(self, verdict: Verdict, options: ProofOptions) -> Verdict:
        """Return a verdict with a run of the `spec` as one about the module, which may not have that run."""
        return self._run_prover(self.spec, options, lambda *_: verdict, has_liveness=False)

    def is_evidently_inductive(self, options: ProofOptions, observer: Observer) -> bool:
        """Return whether short queries prove all obligations. This only chooses what to try, and is not a proof."""
        brief = replace(options, only=("*",), effort=SHORT_QUERIES).without_stored_failures()
        with suppress(SpecError), self.errors_in_module():
            self.drop_range_guesses(options, observer)
            if (verdict := prove(self.spec, brief, lambda _: observer.tick())).cut == "interrupted":
                raise KeyboardInterrupt
            return verdict.assurance is Assurance.SELECTED
        return False

    def _prepare_spec(
        self, options: ProofOptions, observer: Observer = NO_OBSERVER, *, derives: bool = True
    ) -> ir.Spec:
        """Return the translation, in which a property that follows from others has a `proof` that says so."""
        with observer.stage("translating", options.total), self.errors_in_module():
            preview = self.drop_range_guesses(options, observer)
            derivations = preview.find_derivable_invariants() if derives else {}
            prepared = prepare_spec(self.spec, directory() if options.cache else None)
            self._prepared = prepared.with_derivations(derivations)
            return self._prepared.declared

    def _run_prover(
        self,
        prepared: ir.Spec,
        options: ProofOptions,
        prover: Callable[[ir.Spec, ProofOptions], Verdict],
        *,
        has_liveness: bool,
    ) -> Verdict:
        """Run a `prover` on the prepared spec, and return its verdict in the words of the module.

        Before anything counts as proved, the translation is compared with the module. If that corrects the
        translation, the prover runs again.
        """
        explore = 0.0 if self._import.runs.translation.numbers.has_cut_quantifier else options.explore
        with self.errors_in_module():
            recall = replace(options.recall, failures=None, prepared=self._prepared)  # a stored run lacks its instance
            shown_name = self.verdict_translator().obligation_name
            verdict = prover(prepared, replace(options, explore=explore, recall=recall, shown_name=shown_name))
        if any(result.status is Status.HOLDS for result in verdict.properties) and not self.confirm_translation():
            return self._run_prover(self._prepare_spec(options), options, prover, has_liveness=has_liveness)
        with self.errors_in_module():
            verdict = replace(verdict, notes=(*self._notes, *verdict.notes))
            is_only_run = explore and verdict.violations and not verdict.obligations
            verdict = self.verdict_translator().convert_verdict(verdict, has_liveness=has_liveness)
        if is_only_run and not verdict.violations and self.runs.translation.abstracted:  # other properties may hold
            return self._run_prover(prepared, replace(options, explore=0.0), prover, has_liveness=has_liveness)
        with self.errors_in_module():
            is_fixed = verdict.size_limit and is_only_configured_instance(self.spec, self.runs, self.module)
            if is_fixed and any(result.status is Status.HOLDS for result in verdict.properties):
                verdict = replace(verdict, notes=(*verdict.notes, _ONE_INSTANCE))
            return drop_false_suggestions(verdict, self.request)

    def confirm_translation(self) -> bool:
        """Finish the comparison with the module, and return whether the `spec` has stayed the same."""
        text_before = self.spec.source.text
        if not self.is_compared:
            self._import.finish_comparison()
        return self.spec.source.text == text_before

    def drop_range_guesses(self, options: ProofOptions, observer: Observer) -> ProofPreview:
        """Drop each guess that a variable has only natural numbers, unless it is easy to prove.

        Returns the preview of the resulting translation.
        """
        while True:
            with self.errors_in_module():
                preview = ProofPreview(self.spec, options, observer.tick)
                variables = self._import.runs.written.variables
            if not (
                newly_signed := {variables[name] for name in preview.find_unproved_ranges()} - self._signed_variables
            ):
                return preview
            self._signed_variables |= newly_signed
            self._import.allow_negative_numbers(newly_signed)

    def verdict_translator(self) -> ModuleVerdicts:
        """Return the object that translates verdicts and formulas about the spec into the terms of the module."""
        return ModuleVerdicts(self.request, self._import, self._watches)

    @contextmanager
    def errors_in_module(self) -> Iterator[None]:
        """Move the errors that the prover raises in this block to their places in the module."""
        try:
            with allow_deep_calls(self.request.path):
                yield
        except SpecError as error:
            name, origin = self.spec.source.name, self._import.runs.origin
            in_spec = (
                diagnostic
                for diagnostic in error.diagnostics
                if diagnostic.span and diagnostic.span.source.name == name
            )
            if moved := [
                replace(diagnostic, span=diagnostic.span and origin(diagnostic.span.line), notes=())
                for diagnostic in in_spec
            ]:
                raise SpecError(moved) from None
            raise


@dataclass
class _ModuleObserver(Observer):
    """Passes on the progress of a proof, with its failures in the words of the module, or else without them."""

    observer: Observer
    translation: ModuleTranslation | None

    def stage(self, name: Stage, budget: Budget) -> AbstractContextManager[None]:
        return self.observer.stage(name, budget)

    def tick(self) -> None:
        self.observer.tick()

    def on_hunt(self) -> None:
        self.observer.on_hunt()

    def on_obligation(self, progress: ProofProgress) -> None:
        latest = progress.latest
        shown = ProofProgress(progress.decided, progress.obligations)
        if self.translation is not None and progress.refused:
            convert = self.translation.verdict_translator().convert_obligation
            shown = replace(shown, refused=tuple(map(convert, progress.refused)))
        elif self.translation is not None and latest is not None and latest.status is not Status.HOLDS:
            shown = replace(shown, latest=self.translation.verdict_translator().convert_obligation(latest))
        self.observer.on_obligation(shown)
