"""The proof of a module of TLA+ for every size. All commands, the API and `ci` load it here.

A configuration gives the constants their types, and names the behaviour and the properties.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial

from quorate.check.algorithms import decide_with_algorithm
from quorate.failed_proofs.growing import ShortSearches
from quorate.failed_proofs.suspects import MAX_HUNT_SECONDS, find_refutation, with_hunt
from quorate.language import ir
from quorate.language.load import LoadedSpec, reload
from quorate.prove.missing_intersections import add_intersection_advice
from quorate.prove.preview import ProofPreview
from quorate.prove.prove import prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Budget, Stopped, cause_of
from quorate.tla.errors import BadConfiguration, Unsupported, UnsupportedProperty
from quorate.tla.importer import Import
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.proofs.config_match import require_matching_config
from quorate.tla.proofs.fixed_constants import is_only_configured_instance
from quorate.tla.proofs.suggestions import drop_false_suggestions
from quorate.tla.proofs.verdicts import ModuleVerdicts
from quorate.tla.request import Request
from quorate.tla.verdict_mapping import VerdictMapper
from quorate.tla.watching import ModuleWatcher
from quorate.verdict import Assurance, Status, Verdict
from quorate.verdict.outcome import Cut

_Prover = Callable[[ir.Spec, ProofOptions], Verdict]
_Attempt = Callable[["ModuleProof", ProofOptions], Verdict]
Tick = Callable[[], None]

_ONE_INSTANCE = "all constants are fixed, so this proof shows no more than a complete `quorate check`"


def no_tick() -> None:
    pass


def is_safety_proved(verdict: Verdict) -> bool:
    """Return whether the proof has shown all that it was asked to, except for liveness, which it never covers."""
    properties = () if verdict.assurance is Assurance.SELECTED else verdict.properties
    statuses = {obligation.status for obligation in verdict.obligations} | {
        result.status for result in properties if result.kind != "liveness"
    }
    return verdict.assurance is Assurance.PROVED or (statuses == {Status.HOLDS} and not verdict.cut)


def is_refuted(verdict: Verdict) -> bool:
    """Return whether a run violates something else than a lemma, which may be meant only for the configured sets."""
    return any(result.kind != "lemma" for result in verdict.violations)


class ModuleProof:
    """The proof of one module, through its translation to a spec.

    The constructor and the methods raise SpecError. A method calls its `tick` several times a second.
    """

    def __init__(self, request: Request, watches: Sequence[str] = ()) -> None:
        self.request = replace(request, for_proof=True, is_kept=True, unbounded=True)
        self._watches = watches
        self._notes: tuple[str, ...] = ()
        self._signed_variables: set[str] = set()
        if request.is_saved:
            require_matching_config(request)
        try:
            self._import = Import(self.request)
        except (Unsupported, UnsupportedProperty) as error:
            at = f" at {error.span.place}" if error.span else ""
            self._notes = (f"this is about the finite sets of the configuration, because{at} {error.message}",)
            self.request = replace(self.request, keeps_limits=True)
            try:
                self._import = Import(self.request)
            except SpecError:
                raise error from None
        ModuleWatcher(self._import.module, watches)
        if not self.spec.provable_claims:
            hint = "list an invariant in the configuration, or name one with `--invariant`"
            raise BadConfiguration(f"`{request.config_path}` has no property of safety to prove", None, hint)

    @property
    def spec(self) -> ir.Spec:
        return self._import.loaded.spec

    @property
    def loaded(self) -> LoadedSpec:
        return self._import.loaded

    @property
    def is_compared(self) -> bool:
        """Whether the translation was compared with the module. Each `run_prover` that proves something does that."""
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

    def make_algorithm_proof(self, request: Request) -> ModuleProof:
        """Return the proof for the `algorithm_request` of its module."""
        return ModuleProof(replace(request, keeps_limits=False), self._watches)

    def with_formulas(self, *, assumptions: Sequence[str] = (), lemmas: Sequence[str] = ()) -> ModuleProof:
        """Return the proof of the module with these formulas of TLA+."""
        if not (assumptions or lemmas):
            return self
        request = replace(self.request, lemmas=(*self.request.lemmas, *lemmas), keeps_limits=False)
        return ModuleProof(replace(request, assumptions=(*request.assumptions, *assumptions)), self._watches)

    @property
    def has_identifier_sorts(self) -> bool:
        """Whether a set of strings or numbers is a sort, so that the proof is about other values of it too."""
        return self._import.has_identifier_sorts

    def with_configured_sets(self) -> ModuleProof:
        """Return the proof that is only about the configured value of each set of strings or numbers."""
        return ModuleProof(replace(self.request, keeps_sets=True, keeps_limits=False), self._watches)

    def prove_widest(self, options: ProofOptions, attempt: _Attempt) -> Verdict:
        """Return the verdict of an `attempt` for the widest scope, also with the algorithm of a stale translation."""

        def decide(proof: ModuleProof, total: Budget) -> Verdict:
            return proof._widen_or_narrow(replace(options, total=total), attempt)

        return decide_with_algorithm(self.module, self, self.make_algorithm_proof, decide, options.total)

    def _widen_or_narrow(self, options: ProofOptions, attempt: _Attempt) -> Verdict:
        """Return the verdict with this proof, or else with the configured sets if that proves more and hides no run.

        The first attempt gets half of the time. If it is stopped and the second succeeds, a hunt gets the rest. A
        proof then has the cut of the first attempt, so that no cache keeps it.
        """
        if not self.has_identifier_sorts:
            return attempt(self, options)
        seconds, wide = options.total.seconds_left, None
        cut: Cut = ""
        try:
            wide = attempt(self, replace(options, total=Budget(seconds and seconds / 2, options.total.memory)))
        except Stopped as stop:
            cut = cause_of(stop)
        except SpecError:
            pass
        if wide and (wide.cut == "interrupted" or is_refuted(wide) or is_safety_proved(wide)):
            return wide
        if not wide or wide.cut:
            narrow = attempt(self.with_configured_sets(), options)
            if (cut := wide.cut if wide else cut) and is_safety_proved(narrow):
                return self.find_refutation(options) or replace(narrow, cut=cut)
            return narrow
        with suppress(SpecError, Stopped):
            narrow = attempt(self.with_configured_sets(), replace(options, explore=0.0))
            if narrow.cut == "interrupted":
                return narrow
            if is_safety_proved(narrow):
                return self.find_refutation(options) or narrow
        return wide

    def find_refutation(self, options: ProofOptions) -> Verdict | None:
        """Hunt for a run that violates safety or is undefined, and return its verdict if the module confirms it."""
        names = [claim.name for claim in self.spec.properties if claim.kind in ("invariant", "step")]
        with suppress(SpecError, Stopped), self.errors_in_module():
            searches = ShortSearches(self.spec, options.seed, options.jobs, None)
            if found := find_refutation(searches, names, options.total.sub_budget(MAX_HUNT_SECONDS), or_undefined=True):
                verdict = self.run_prover(self.spec, options, lambda *_: found, has_liveness=False)
                return verdict if is_refuted(verdict) else None
        return None

    def prove(self, options: ProofOptions, tick: Tick = no_tick, *, has_liveness: bool | None = None) -> Verdict:
        """Run the prover, and return its verdict for the widest scope; see `prove_widest`."""
        return self.prove_widest(options, partial(ModuleProof._prove_or_refute, tick=tick, has_liveness=has_liveness))

    def prove_as_read(self, options: ProofOptions, tick: Tick) -> Verdict:
        """Do what `prove` does, but without the algorithm of a stale translation."""
        return self._widen_or_narrow(options, partial(ModuleProof._prove_or_refute, tick=tick, has_liveness=None))

    def _prove_or_refute(self, options: ProofOptions, tick: Tick, has_liveness: bool | None) -> Verdict:
        """Run the prover. If a proof with the configured sets may follow, hunt for a run that this would hide."""
        return self.prove_once(options, tick, has_liveness=has_liveness, hunts=self.has_identifier_sorts)

    def prove_once(
        self,
        options: ProofOptions,
        tick: Tick = no_tick,
        *,
        has_liveness: bool | None = None,
        hints: HintCache | None = None,
        hunts: bool = False,
        derives: bool = True,
    ) -> Verdict:
        """Run the prover on only this translation. If it `hunts`, a failed proof is followed by a hunt for a run.

        Unless it `derives`, each invariant is proved by induction.
        """

        def prover(spec: ir.Spec, prover_options: ProofOptions) -> Verdict:
            verdict = prove(spec, prover_options, lambda _: tick(), hints)
            if hunts and not prover_options.only:
                verdict = with_hunt(spec, verdict, prover_options.total, prover_options.jobs, lambda _: tick())
            return verdict if prover_options.hasty else add_intersection_advice(spec, verdict)

        prepared = self.prepare_spec(options, tick, derives=derives)
        return self.run_prover(prepared, options, prover, has_liveness=has_liveness)

    def adopt_verdict(
        self, verdict: Verdict, options: ProofOptions, tick: Tick, *, has_liveness: bool | None
    ) -> Verdict:
        """Return the prover's verdict about the `spec` as one about the module. A corrected spec is proved again."""
        proved = self.spec

        def prover(spec: ir.Spec, prover_options: ProofOptions) -> Verdict:
            return verdict if spec is proved else prove(spec, prover_options, lambda _: tick())

        return self.run_prover(proved, options, prover, has_liveness=has_liveness)

    def is_evidently_inductive(self, options: ProofOptions, tick: Tick) -> bool:
        """Return whether short queries prove all obligations. This only chooses what to try, and is not a proof."""
        brief = replace(options, only=("*",), uses_scopes=False, portfolio=False, failures=None)
        with suppress(SpecError), self.errors_in_module():
            self.drop_range_guesses(options, tick)
            if (verdict := prove(self.spec, brief, lambda _: tick())).cut == "interrupted":
                raise KeyboardInterrupt
            return verdict.assurance is Assurance.SELECTED
        return False

    def prepare_spec(self, options: ProofOptions, tick: Tick = no_tick, *, derives: bool = True) -> ir.Spec:
        """Return the translation, in which a property that follows from others has a `proof` that says so."""
        with self.errors_in_module():
            preview = self.drop_range_guesses(options, tick)
            if not (derives and (derivations := preview.find_derivable_invariants())):
                return self.spec
            lines = (f"proof {name} from {', '.join(premises)}\n" for name, premises in derivations.items())
            return reload(self.spec, "declared", "\n".join([self.spec.source.text, *lines]))

    def run_prover(
        self, prepared: ir.Spec, options: ProofOptions, prover: _Prover, *, has_liveness: bool | None = None
    ) -> Verdict:
        """Run a `prover` on the prepared spec, and return its verdict in terms of the module.

        Liveness properties are left out unless `has_liveness` is true. By default, only a saved proof leaves them out.
        """
        has_liveness = not self.request.is_saved if has_liveness is None else has_liveness
        explore = 0.0 if self._import.runs.translation.numbers.has_cut_quantifier else options.explore
        with self.errors_in_module():
            verdict = prover(
                prepared, replace(options, failures=None, explore=explore)
            )  # a stored run lacks its instance
        if not self.is_compared and any(result.status is Status.HOLDS for result in verdict.properties):
            text_before = self.spec.source.text
            self._import.finish_comparison()
            if self.spec.source.text != text_before:
                return self.run_prover(self.prepare_spec(options), options, prover, has_liveness=has_liveness)
        with self.errors_in_module():
            verdict = replace(verdict, notes=(*self._notes, *verdict.notes))
            verdict = self.verdict_translator().convert_verdict(verdict, has_liveness=has_liveness)
            is_fixed = verdict.size_limit and is_only_configured_instance(self.spec, self.runs, self.module)
            if is_fixed and any(result.status is Status.HOLDS for result in verdict.properties):
                verdict = replace(verdict, notes=(*verdict.notes, _ONE_INSTANCE))
            return drop_false_suggestions(verdict, self.request)

    def drop_range_guesses(self, options: ProofOptions, tick: Tick = no_tick) -> ProofPreview:
        """Drop each guess that a variable has only natural numbers, unless it is easy to prove.

        Returns the preview of the resulting translation.
        """
        while True:
            with self.errors_in_module():
                preview = ProofPreview(self.spec, options, tick)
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
