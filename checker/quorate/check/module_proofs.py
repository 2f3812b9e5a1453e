"""The proof of a module of TLA+ for every size. All commands, the API and `ci` load it here.

A configuration gives the constants their types, and names the behaviour and the properties.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace

from quorate.language import ir
from quorate.language.load import Loaded, reload
from quorate.prove.missing_intersections import with_intersections
from quorate.prove.preview import Preview
from quorate.prove.prove import prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Budget, Stopped
from quorate.tla.errors import BadConfiguration, Unsupported, UnsupportedProperty
from quorate.tla.importer import Import
from quorate.tla.loading import deep_calls
from quorate.tla.proofs.fit import require_fit
from quorate.tla.proofs.suggestions import drop_false_suggestions
from quorate.tla.proofs.verdicts import ModuleVerdicts
from quorate.tla.request import Request
from quorate.tla.runs import Runs
from quorate.tla.watching import ModuleWatcher
from quorate.verdict import Assurance, Status, Verdict

_Prover = Callable[[ir.Spec, ProofOptions], Verdict]
Tick = Callable[[], None]


def no_tick() -> None:
    pass


def is_safety_proved(verdict: Verdict) -> bool:
    """Whether the proof has done all that it was asked to, except for liveness, which it never covers."""
    properties = () if verdict.assurance is Assurance.SELECTED else verdict.properties
    statuses = {each.status for each in verdict.obligations} | {x.status for x in properties if x.kind != "liveness"}
    return verdict.assurance is Assurance.PROVED or (statuses == {Status.HOLDS} and not verdict.cut)


class ModuleProof:
    """The constructor and the methods raise SpecError. A method calls its `tick` several times a second."""

    def __init__(self, request: Request, watches: Sequence[str] = ()) -> None:
        self.request, self._watches = replace(request, for_proof=True, is_kept=True, unbounded=True), watches
        self._notes: tuple[str, ...] = ()
        self._signed: set[str] = set()
        if request.is_saved:
            require_fit(request)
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
        if not self.spec.provable:
            hint = "list an invariant in the configuration, or name one with `--invariant`"
            raise BadConfiguration(f"`{request.config_path}` has no property of safety to prove", None, hint)

    @property
    def spec(self) -> ir.Spec:
        return self._import.loaded.spec

    @property
    def loaded(self) -> Loaded:
        return self._import.loaded

    @property
    def is_compared(self) -> bool:
        """Whether the translation was compared with the module. Each `verdict` that proves something does that."""
        return self._import.is_compared

    @property
    def runs(self) -> Runs:
        return self._import.runs

    @property
    def sources(self) -> tuple[Source, ...]:
        return self._import.module.sources

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._import.warnings

    def extended(self, *, assumptions: Sequence[str] = (), lemmas: Sequence[str] = ()) -> ModuleProof:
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

    def prove_widest(self, options: ProofOptions, attempt: Callable[[ModuleProof, ProofOptions], Verdict]) -> Verdict:
        """Return the verdict of an `attempt` with this proof, or else with the configured sets if that proves more.

        The first attempt gets half of the time. If it is refused or stopped, the result is that of the second.
        """
        if not self.has_identifier_sorts:
            return attempt(self, options)
        seconds, wide = options.total.seconds_left, None
        with suppress(SpecError, Stopped):
            wide = attempt(self, replace(options, total=Budget(seconds and seconds / 2, options.total.memory)))
        if wide and (wide.cut == "interrupted" or is_safety_proved(wide)):
            return wide
        if not wide or wide.cut:
            return attempt(self.with_configured_sets(), options)
        with suppress(SpecError, Stopped):
            narrow = attempt(self.with_configured_sets(), replace(options, explore=0.0))
            if narrow.cut == "interrupted" or is_safety_proved(narrow):
                return narrow
        return wide

    def prove(self, options: ProofOptions, tick: Tick = no_tick, *, has_liveness: bool | None = None) -> Verdict:
        """The verdict of the prover alone, for the widest scope."""
        return self.prove_widest(options, lambda proof, own: proof.prove_once(own, tick, has_liveness=has_liveness))

    def prove_once(
        self,
        options: ProofOptions,
        tick: Tick = no_tick,
        *,
        has_liveness: bool | None = None,
        hints: HintCache | None = None,
    ) -> Verdict:
        """The verdict of the prover alone, about this translation."""

        def prover(spec: ir.Spec, own: ProofOptions) -> Verdict:
            verdict = prove(spec, own, lambda _: tick(), hints)
            return verdict if own.hasty else with_intersections(spec, verdict)

        return self.verdict(self.prepared(options, tick), options, prover, has_liveness=has_liveness)

    def prepared(self, options: ProofOptions, tick: Tick = no_tick) -> ir.Spec:
        """The translation, in which a property that follows from others has a `proof` that says so."""
        with self.in_module():
            derivations = self.drop_guesses(options, tick).derivations()
            lines = (f"proof {name} from {', '.join(premises)}\n" for name, premises in derivations.items())
            return reload(self.spec, "declared", "\n".join([self.spec.source.text, *lines]))

    def verdict(
        self, prepared: ir.Spec, options: ProofOptions, prover: _Prover, *, has_liveness: bool | None = None
    ) -> Verdict:
        """That of a `prover`, about the module. Unless the proof `has_liveness`, it leaves out such properties.

        By default, only a saved proof leaves them out.
        """
        has_liveness = not self.request.is_saved if has_liveness is None else has_liveness
        explore = 0.0 if self._import.runs.translation.numbers.has_cut_quantifier else options.explore
        with self.in_module():
            found = prover(
                prepared, replace(options, failures=None, explore=explore)
            )  # a stored run lacks its instance
        if not self.is_compared and any(each.status is Status.HOLDS for each in found.properties):
            unconfirmed = self.spec.source.text
            self._import.finish_comparison()
            if self.spec.source.text != unconfirmed:
                return self.verdict(self.prepared(options), options, prover, has_liveness=has_liveness)
        with self.in_module():
            found = replace(found, notes=(*self._notes, *found.notes))
            return drop_false_suggestions(self.verdicts().verdict(found, has_liveness=has_liveness), self.request)

    def drop_guesses(self, options: ProofOptions, tick: Tick = no_tick) -> Preview:
        """Drops the guess that a variable has only natural numbers, unless that is easy to prove."""
        while True:
            with self.in_module():
                preview, variables = Preview(self.spec, options, tick), self._import.runs.written.variables
            if not (new := {variables[each] for each in preview.open_ranges()} - self._signed):
                return preview
            self._signed |= new
            self._import.allow_negative_numbers(new)

    def verdicts(self) -> ModuleVerdicts:
        return ModuleVerdicts(self.request, self._import, self._watches)

    @contextmanager
    def in_module(self) -> Iterator[None]:
        """Gives the errors of the prover their places in the module."""
        try:
            with deep_calls(self.request.path):
                yield
        except SpecError as error:
            name, origin = self.spec.source.name, self._import.runs.origin
            own = (each for each in error.diagnostics if each.span and each.span.source.name == name)
            if moved := [replace(each, span=each.span and origin(each.span.line), notes=()) for each in own]:
                raise SpecError(moved) from None
            raise
