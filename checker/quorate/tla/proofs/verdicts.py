"""The verdict of the prover about a translation as one about its module."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.replay import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.load import make_expression_reader
from quorate.language.traverse import walk_parts
from quorate.source import SpecError
from quorate.tla.comparison import Misfit
from quorate.tla.errors import Difference, Refusal
from quorate.tla.importer import Import
from quorate.tla.proofs.instances import FoundInstance
from quorate.tla.proofs.printer import ModulePrinter
from quorate.tla.proofs.scope import module_scope, size_limit
from quorate.tla.request import Request
from quorate.tla.shown import value_of
from quorate.tla.watching import ModuleWatcher
from quorate.verdict import (
    Assurance,
    Diagnosis,
    InductionFailure,
    ObligationResult,
    ProofGraph,
    PropertyResult,
    Status,
    Trace,
    Verdict,
)
from quorate.verdict.agenda import Item, Topic
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.notes import Note, note_text, notes_in

_UNDECIDED = "name a lemma with `--lemma`, or give the solver more work with `--solver-limit`"
_LACKS_LEMMA = "name a lemma with `--lemma`, or let `quorate infer` find one"
_NO_LIVENESS = "proofs of modules do not cover liveness"
_MAY_BE_UNDEFINED = "a step may be undefined"
_UNDEFINED_ALIKE = ir.Call, ir.Unwrap, ir.At, ir.Suffix, ir.Append, ir.SeqLiteral


def _advice(diagnosis: Diagnosis) -> str:
    return _LACKS_LEMMA if diagnosis.cause == "premises" else _UNDECIDED


class ModuleVerdicts:
    """The reference evaluator replays each run that violates a property, with the constants of that run."""

    def __init__(self, request: Request, found: Import, watches: Sequence[str] = ()) -> None:
        self._request, self._spec, self._runs, self._watches = request, found.loaded.spec, found.runs, watches
        self._module = found.module
        self.printer = ModulePrinter(self._spec, found.runs.written, found.runs.translation)
        self._instances: dict[str, FoundInstance] = {}

    def formula(self, text: str) -> str:
        """A formula of the translation in TLA+."""
        return self.printer.text(make_expression_reader(self.printer.spec, {})(" ".join(text.split()), ty.Bool()))

    def verdict(self, found: Verdict, *, has_liveness: bool = True) -> Verdict:
        """Unless it `has_liveness`, such properties are left out, and are not just open."""
        results = [*map(self._result, found.properties)]
        if found.assurance is not Assurance.PROVED and not self._is_undefined_alike():
            results = [
                replace(x, status=Status.UNKNOWN, message=_MAY_BE_UNDEFINED)
                if x.status is Status.HOLDS and x.message
                else x
                for x in results
            ]
        if any(each.kind in ("defined", "range") and each.status is not Status.HOLDS for each in found.obligations):
            results = [replace(x, message=_MAY_BE_UNDEFINED) if x.status is Status.HOLDS else x for x in results]
        real = {old.name for old, new in zip(found.properties, results, strict=True) if new.status is Status.VIOLATED}
        run = next((each.trace for each in found.properties if each.trace), None)
        runs = (each.trace for each in found.properties if each.trace and each.name in real)
        unconfigured = [self._instance(each).unconfigured for each in runs]
        verdict = replace(
            found,
            spec=self._runs.translation.model.modules.root.name,
            properties=tuple(results),
            sizes=self._sizes(run) if run else (),
            obligations=tuple(self.obligation(each, is_real=each.property in real) for each in found.obligations),
            notes=(*self._runs.left_out_notes, *filter(None, map(self._note, found.notes))),
            size_limit=size_limit(
                found.size_limit, self._spec, self._runs, self.printer, self._module, is_saved=self._request.is_saved
            ),
            unconfigured=unconfigured[0] if unconfigured and all(unconfigured) else (),
            graph=found.graph and self._without_domain_lemmas(found.graph),
            scope=found.scope and module_scope(self._spec, self._runs, self.printer, self._module),
            agenda=self._runs.renamed_part(tuple(map(self._runs.with_own_name, found.agenda))),
            stale_translations=self._module.stale_translations,
        )
        if found.assurance is Assurance.VIOLATED and not real:
            reason = "the module does not confirm a run of its translation"
            verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason)
        return self._with_liveness(verdict, is_open=has_liveness)

    def _without_domain_lemmas(self, graph: ProofGraph) -> ProofGraph:
        """The user cannot remove a lemma that the translation adds, so it does not count as unused."""
        names, added = self._runs.property_names, self._runs.translation.domain_lemmas
        return replace(graph, unused=tuple(name for name in graph.unused if names.get(name, name) not in added))

    def _is_undefined_alike(self) -> bool:
        """Whether a claim about the defined steps of the translation is one about those of the module.

        Other operations can be undefined only in the translation: `EXCEPT` outside the domain, a negative divisor, or
        any that exceeds each bound under a quantifier that is cut.
        """
        analysis, parts = Analysis(self._spec), walk_parts((self._spec.actions, self._spec.definitions))
        partial = (each for each in parts if isinstance(each, ir.Expr) and not analysis.is_total_root(each))
        is_cut = self._runs.translation.numbers.has_cut_quantifier
        return not is_cut and all(isinstance(each, _UNDEFINED_ALIKE) for each in partial)

    def _with_liveness(self, verdict: Verdict, *, is_open: bool) -> Verdict:
        places = {name: span_place(span) if span else None for name, span in self._runs.translation.unproved.items()}
        items = tuple(Item(Topic.PROPERTY, name, at) for name, at in places.items())
        if not (items and is_open and verdict.assurance is not Assurance.SELECTED):
            return replace(verdict, left_out=items)
        rows = (
            PropertyResult(name, "liveness", Status.UNKNOWN, at, message=_NO_LIVENESS, code=UNSUPPORTED)
            for name, at in places.items()
        )
        verdict = replace(verdict, properties=(*verdict.properties, *rows), agenda=(*verdict.agenda, *items))
        if verdict.assurance is not Assurance.PROVED:
            return verdict
        advice = f"to prove only safety, add {' '.join(f'`--without {name}`' for name in places)}"
        reason = f"no proof of {', '.join(places)}"
        return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, notes=(*verdict.notes, advice))

    def _note(self, text: str) -> str:
        """Its facts, and the advice to add an assumption."""

        def parts(note: Note) -> Iterator[str]:
            yield note.fact
            if note.assumption:
                yield f"if the real system guarantees it, add to the module: ASSUME {self.formula(note.assumption)}"

        return note_text(*(each for note in notes_in(text) for each in parts(note)))

    # --- runs ---------------------------------------------------------------------------------------

    def _instance(self, trace: Trace) -> FoundInstance:
        assert trace.origin is not None, "a stored run lacks its instance"
        if (key := repr(trace.origin)) not in self._instances:
            self._instances[key] = FoundInstance(self._request, self._runs, trace.origin)
        return self._instances[key]

    def _sizes(self, trace: Trace) -> tuple[tuple[str, str], ...]:
        return tuple(self._instance(trace).settings.items())

    def _trace(self, trace: Trace) -> Trace:
        instance = self._instance(trace)
        shown: Trace = replace(instance.runs.renamed_part(trace), constants=())
        with suppress(Refusal):
            return ModuleWatcher(instance.module, self._watches).trace(shown) if self._watches else shown
        return shown

    def _result(self, result: PropertyResult) -> PropertyResult:
        if (trace := result.trace) is None:
            is_unseen = result.status is Status.VIOLATED  # its run is not there to be replayed
            result = replace(result, status=Status.UNKNOWN, message="it may be violated") if is_unseen else result
            return self._runs.renamed_part(self._runs.with_own_name(result))  # type: ignore[no-any-return]
        instance = self._instance(trace)
        result = self._runs.with_own_name(self._replayed(result, instance))
        shown: PropertyResult = instance.runs.renamed_part(replace(result, trace=None))
        return replace(shown, trace=result.trace and self._trace(replace(result.trace, origin=trace.origin)))

    def _replayed(self, result: PropertyResult, instance: FoundInstance) -> PropertyResult:
        try:
            result = instance.replaying().confirmed_result(result)
            if not (self._runs.translation.numbers.has_cut_quantifier or instance.module.unchecked):
                return result
            doubt = "that depends on a quantifier over an infinite set, or on an assumption that cannot be evaluated"
        except Refusal as error:
            doubt = f"the module excludes its constants: {error.message}" + (
                f" at {error.span.place}" if error.span else ""
            )
        except (Difference, Misfit):
            doubt = "it is not a run of the module"
        message = f"a run of the translation violates it, but {doubt}"
        return replace(result, status=Status.UNKNOWN, message=message, trace=None, clauses=())

    # --- obligations --------------------------------------------------------------------------------

    def obligation_name(self, name: str) -> str:
        """With the actions and lines of the module, and without the branches of the translation."""
        actions = self._runs.written.actions
        name = re.sub(r"\bline (\d+)", self._line, re.sub(r" \[.*\]", "", name))
        return re.sub(r"\w+", lambda found: actions[found[0]].word if found[0] in actions else found[0], name)

    def obligation(self, o: ObligationResult, *, is_real: bool = False) -> ObligationResult:
        runs = self._runs
        case = runs.written.actions.get(o.action)
        action = case.word if case else o.action
        return replace(
            o,
            name=self.obligation_name(o.name),
            property=runs.property_names.get(o.property, o.property),
            action=action,
            place=runs.renamed_part(o.place),
            action_place=runs.renamed_part(o.action_place),
            message=runs.renamed_part(o.message),
            failure=o.failure and self._failure(o.failure, is_real=is_real),
            diagnosis=o.diagnosis and replace(o.diagnosis, advice=_advice(o.diagnosis)),
        )

    def _line(self, found: re.Match[str]) -> str:
        return f"line {span.line}" if (span := self._runs.origin(int(found[1]))) else "an expression"

    def _failure(self, failure: InductionFailure, *, is_real: bool) -> InductionFailure:
        runs, run = self._instance(failure.trace).runs, failure.run if is_real else None
        trace, order = self._trace(failure.trace), runs.translation.model.order
        words = {word for fact in failure.relevant for word in re.findall(r"\w+", fact)}
        read = {own for name, own in runs.written.variables.items() if name in words}
        state = zip(trace.variables, trace.states[0], strict=True)
        suggestions = []
        for each in failure.suggestions:
            with suppress(SpecError):
                suggestions.append(self.formula(each))
        return InductionFailure(
            trace,
            self._sizes(failure.trace),
            tuple(f"{each.name} = {order.text(value_of(value))}" for each, value in state if each.name in read),
            runs.renamed_part(failure.clause),
            failure.reachable if run or not failure.reachable else None,
            run and self._trace(run),
            tuple(suggestions),
            larger=self._sizes(run) if run and self._sizes(run) != self._sizes(failure.trace) else (),
            run_clauses=self._instance(run).runs.renamed_part(failure.run_clauses) if run else (),
            unconfigured=self._instance(run).unconfigured if run else (),
        )
