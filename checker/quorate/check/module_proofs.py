"""The proof of a module of TLA+ for every size. All commands, the API and `ci` load it here.

A configuration gives the constants their types, and names the behaviour and the properties.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from itertools import count

from quorate.language import ir
from quorate.language.load import Loaded, reload
from quorate.prove.missing_intersections import with_intersections
from quorate.prove.preview import Preview
from quorate.prove.prove import prove
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import Diagnostic, Source, SpecError
from quorate.tla.errors import BadConfiguration, Unsupported, UnsupportedProperty
from quorate.tla.importer import Import
from quorate.tla.loading import deep_calls
from quorate.tla.proofs.suggestions import drop_false_suggestions
from quorate.tla.proofs.verdicts import ModuleVerdicts
from quorate.tla.request import Request
from quorate.tla.watching import ModuleWatcher
from quorate.verdict import Verdict
from quorate.verdict.repair import NewLemma, ProofRepair

_Prover = Callable[[ir.Spec, ProofOptions], Verdict]
_Tick = Callable[[], None]


def _nothing() -> None:
    pass


class ModuleProof:
    """The constructor and the methods raise SpecError. A method calls its `tick` several times a second."""

    def __init__(self, request: Request, watches: Sequence[str] = ()) -> None:
        self.request, self._watches = replace(request, for_proof=True, is_kept=True, unbounded=True), watches
        self._notes: tuple[str, ...] = ()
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
    def sources(self) -> tuple[Source, ...]:
        return self._import.module.sources

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._import.warnings

    def prove(self, options: ProofOptions, tick: _Tick = _nothing, *, has_liveness: bool = True) -> Verdict:
        """The verdict of the prover alone."""

        def prover(spec: ir.Spec, own: ProofOptions) -> Verdict:
            return with_intersections(spec, prove(spec, own, lambda _: tick()))

        return self.verdict(self.prepared(options, tick), options, prover, has_liveness=has_liveness)

    def prepared(self, options: ProofOptions, tick: _Tick = _nothing) -> ir.Spec:
        """The translation, in which a property that follows from others has a `proof` that says so."""
        with self._in_module():
            derivations = self.drop_guesses(options, tick).derivations()
            lines = (f"proof {name} from {', '.join(premises)}\n" for name, premises in derivations.items())
            return reload(self.spec, "declared", "\n".join([self.spec.source.text, *lines]))

    def verdict(
        self, prepared: ir.Spec, options: ProofOptions, prover: _Prover, *, has_liveness: bool = True
    ) -> Verdict:
        """That of a `prover`, about the module. Unless the proof `has_liveness`, it leaves out such properties."""
        explore = 0.0 if self._import.runs.translation.numbers.has_cut_quantifier else options.explore
        with self._in_module():
            found = prover(
                prepared, replace(options, failures=None, explore=explore)
            )  # a stored run lacks its instance
            found = replace(found, notes=(*self._notes, *found.notes))
            return drop_false_suggestions(self.verdicts().verdict(found, has_liveness=has_liveness), self.request)

    def repair(self, found: ProofRepair, options: ProofOptions, tick: _Tick = _nothing) -> ProofRepair:
        """The lemmas that were `found` for the translation, as one definition. The module is proved with its text."""
        with self._in_module():
            verdicts = self.verdicts()
            plain = ProofRepair(
                verdicts.verdict(replace(found.verdict, notes=()) if found.repaired else found.verdict),
                self.sources[0].text,
                candidates=tuple(map(verdicts.formula, found.candidates)),
                stuck=verdicts.obligation_name(found.stuck),
                counterexamples=found.counterexamples,
                seconds=found.seconds,
                last_obligation=verdicts.obligation_name(found.last_obligation),
                undecided=tuple(map(verdicts.obligation_name, found.undecided)),
            )
            if found.repaired is None or found.false_lemmas:
                return plain
            names = {each.name for each in found.lemmas}
            clauses = [
                x
                for each in reload(self.spec, "declared", found.text).properties
                if each.name in names
                for x in each.clauses
            ]
            lines = verdicts.printer.conjunction(clauses)
        return self._with_lemmas(plain, lines, options, tick)

    def _with_lemmas(self, plain: ProofRepair, lines: Sequence[str], options: ProofOptions, tick: _Tick) -> ProofRepair:
        if not lines:  # the search has only found which properties follow from others
            return replace(plain, verdict=self.prove(options, tick))
        body, model = "\n".join(f"    {each}" for each in lines), self._import.module.model
        name = next(word for n in count(1) if (word := f"Lemmas{n if n > 1 else ''}") not in model.order.words)
        try:
            repaired = ModuleProof(replace(self.request, lemmas=(*self.request.lemmas, body))).prove(options, tick)
        except SpecError as error:
            note = f"these lemmas prove the translation, but not yet the module: {error.diagnostics[0].message}"
            verdict = replace(plain.verdict, reason="lemmas were found that the module cannot read", notes=(note,))
            return replace(plain, verdict=verdict, candidates=(" ".join(body.split()),))
        return replace(plain, repaired=repaired, lemmas=(NewLemma(name, f"{name} ==\n{body}"),))

    def drop_guesses(self, options: ProofOptions, tick: _Tick = _nothing) -> Preview:
        """Drops the guess that a variable has only natural numbers, unless that is easy to prove."""
        signed = set[str]()
        while True:
            with self._in_module():
                preview, variables = Preview(self.spec, options, tick), self._import.runs.written.variables
            if not (new := {variables[each] for each in preview.open_ranges()} - signed):
                return preview
            signed |= new
            self._import.allow_negative_numbers(new)

    def verdicts(self) -> ModuleVerdicts:
        return ModuleVerdicts(self.request, self._import, self._watches)

    @contextmanager
    def _in_module(self) -> Iterator[None]:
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
