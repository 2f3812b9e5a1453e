"""The verdict of the prover about a translation as one about its module."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.load import make_expression_reader
from quorate.language.traverse import walk_parts
from quorate.source import SpecError
from quorate.tla.errors import Difference, Refusal
from quorate.tla.importing.comparison import TranslationMismatch
from quorate.tla.importing.importer import Import
from quorate.tla.proof_mapping.gaps import describe_gaps, name_likely_cause
from quorate.tla.proof_mapping.instances import CounterexampleInstance
from quorate.tla.proof_mapping.printer import ModulePrinter
from quorate.tla.proof_mapping.scope import describe_size_limit, module_scope
from quorate.tla.reporting.shown import from_shown
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.tla.reporting.weak_claims import with_weak_claims
from quorate.tla.request import Request
from quorate.tla.translate.behaviour.rankings import ranking_name
from quorate.verdict import (
    Assurance,
    Diagnosis,
    InductionFailure,
    ObligationResult,
    ProofGraph,
    PropertyResult,
    Status,
    Trace,
    Validation,
    Verdict,
)
from quorate.verdict.agenda import Item, Topic
from quorate.verdict.notes import Note, note_text, notes_in

_UNDECIDED_ADVICE = "name a lemma with `--lemma`, or give the solver more work with `--solver-limit`"
_LEMMA_ADVICE = "name a lemma with `--lemma`, or let `quorate infer` find one"
_MAY_BE_UNDEFINED = "a step may be undefined"
WRONG_GUESS = "the translation has added this lemma, but it is false"
_NEVER_ENABLED = re.compile(r"(\w+) is not enabled in any state .*")
_FAIRNESS_NOTE = re.compile(r"[\w, ]+ rel(?:y|ies) on fairness")
_UNDEFINED_ALIKE = ir.Call, ir.Unwrap, ir.At, ir.Suffix, ir.Append, ir.SeqLiteral


def _advice(diagnosis: Diagnosis) -> str:
    return _LEMMA_ADVICE if diagnosis.cause == "premises" else _UNDECIDED_ADVICE


def never_enabled_actions(verdict: Verdict) -> set[str]:
    """Return the actions that a proof has shown to be disabled in all states."""
    notes = verdict.notes if all(o.status is Status.HOLDS for o in verdict.obligations) else ()
    return {match[1] for match in map(_NEVER_ENABLED.fullmatch, notes) if match}


def _describe_exclusion(error: Refusal) -> str:
    return f"the module excludes its constants: {error.message}" + (f" at {error.span.place}" if error.span else "")


class ModuleVerdicts:
    """Puts the verdicts of the prover into the module's words.

    The reference evaluator replays each run that violates a property, with the constants of that run.
    """

    def __init__(self, request: Request, found: Import, watches: Sequence[str] = ()) -> None:
        self._request = request
        self._spec = found.loaded.spec
        self._runs = found.runs
        self._watches = watches
        self._module = found.module
        self.printer = ModulePrinter(self._spec, found.runs.written, found.runs.translation)
        self._instances: dict[str, CounterexampleInstance] = {}

    def formula_in_tla(self, text: str) -> str:
        """Return a formula about the translation as TLA+ about the module."""
        return self.printer.text(make_expression_reader(self.printer.spec, {})(" ".join(text.split()), ty.Bool()))

    def convert_verdict(self, original: Verdict, *, has_liveness: bool = True) -> Verdict:
        """Return the prover's verdict as one about the module.

        Unless it `has_liveness`, such properties are left out, and are not just undecided.
        """
        results = [*map(self._convert_result, original.properties)]
        if original.assurance is not Assurance.PROVED and not self._is_undefined_alike():
            results = [
                replace(x, status=Status.UNKNOWN, message=_MAY_BE_UNDEFINED)
                if x.status is Status.HOLDS and x.message
                else x
                for x in results
            ]
        if any(
            obligation.kind in ("defined", "range") and obligation.status is not Status.HOLDS
            for obligation in original.obligations
        ):
            results = [replace(x, message=_MAY_BE_UNDEFINED) if x.status is Status.HOLDS else x for x in results]
        real = {
            old.name for old, new in zip(original.properties, results, strict=True) if new.status is Status.VIOLATED
        }
        run = next((result.trace for result in original.properties if result.trace), None)
        instances = [self._instance_of(x.trace) for x in original.properties if x.trace and x.name in real]
        unconfigured = [instance.unconfigured for instance in instances]
        other_sizes = dict.fromkeys(note for instance in instances for note in instance.describe_other_sizes())
        obligations = [self.convert_obligation(o, is_real=o.property in real) for o in original.obligations]
        for old, new in zip(original.obligations, obligations, strict=True):
            if old.failure and not new.failure:
                results = [
                    replace(x, message=new.message) if x.name == new.property and x.status is Status.UNKNOWN else x
                    for x in results
                ]
        notes = map(self._convert_note, map(self._convert_fairness, self._merge_notes_about_actions(original.notes)))
        verdict = replace(
            original,
            spec=self._runs.translation.model.modules.root.name,
            properties=tuple(results),
            reason=self._runs.rename_actions(original.reason),
            sizes=self._settings_of(run) if run else (),
            obligations=tuple(obligations),
            notes=(
                *self._runs.left_out_notes,
                *self._module.describe_copies(),
                *describe_gaps(self._runs.translation),
                *filter(None, notes),
                *other_sizes,
            ),
            size_limit=describe_size_limit(
                original.size_limit, self._spec, self._runs, self.printer, self._module, is_saved=self._request.is_saved
            ),
            unconfigured=unconfigured[0] if unconfigured and all(unconfigured) else (),
            graph=original.graph and self._without_added_lemmas(original.graph),
            scope=original.scope and module_scope(self._spec, self._runs, self.printer, self._module),
            agenda=self._runs.rename_part(tuple(map(self._runs.with_module_name, original.agenda))),
            validation=original.validation and self._convert_validation(original.validation),
            stale_translations=self._module.stale_translations,
        )
        if original.assurance is Assurance.VIOLATED and not real:
            reason = "the module does not confirm a run of its translation"
            verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason)
        return self.add_unproved_liveness(verdict, is_open=has_liveness)

    def _convert_validation(self, validation: Validation) -> Validation:
        """Return it with the module's names for the untested paths, each of which may be only part of its action."""
        names = (f"a branch of {self.obligation_name(path)}" for path in validation.untested)
        return replace(validation, untested=tuple(dict.fromkeys(names)))

    def _without_added_lemmas(self, graph: ProofGraph) -> ProofGraph:
        """Return the graph without the translation's lemmas among the unused ones, as the user cannot remove them."""
        names = self._runs.property_names
        added = self._runs.translation.added_lemmas
        return replace(graph, unused=tuple(name for name in graph.unused if names.get(name, name) not in added))

    def _is_undefined_alike(self) -> bool:
        """Whether a claim about the defined steps of the translation is one about those of the module.

        Other operations can be undefined only in the translation: `EXCEPT` outside the domain, a negative divisor, or
        any that exceeds each bound under a quantifier that is cut. An abstraction evaluates some parts earlier.
        """
        analysis = Analysis(self._spec)
        parts = walk_parts((self._spec.actions, self._spec.definitions))
        partial = (part for part in parts if isinstance(part, ir.Expr) and not analysis.is_total_root(part))
        may_differ = self._runs.translation.numbers.has_cut_quantifier or self._runs.translation.abstracted
        return not may_differ and all(isinstance(part, _UNDEFINED_ALIKE) for part in partial)

    def add_unproved_liveness(self, verdict: Verdict, *, is_open: bool) -> Verdict:
        """Add the liveness properties to a verdict: as undecided if they are `is_open`, or else as left out."""
        return with_weak_claims(self._with_liveness(verdict, is_open=is_open), self._module)

    def _with_liveness(self, verdict: Verdict, *, is_open: bool) -> Verdict:
        places = {name: span_place(span) if span else None for name, span in self._runs.translation.unproved.items()}
        items = tuple(Item(Topic.PROPERTY, name, at) for name, at in places.items())
        if not (items and is_open and verdict.assurance is not Assurance.SELECTED):
            return replace(verdict, left_out=items)
        rows = (
            PropertyResult(name, "liveness", Status.UNKNOWN, at, message=f"it has no ranking `{ranking_name(name)}`")
            for name, at in places.items()
        )
        verdict = replace(verdict, properties=(*verdict.properties, *rows), agenda=(*verdict.agenda, *items))
        if verdict.assurance is not Assurance.PROVED:
            return verdict
        advice = f"to prove only safety, add {' '.join(f'`--without {name}`' for name in places)}"
        reason = f"no proof of {', '.join(places)}"
        return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, notes=(*verdict.notes, advice))

    def _merge_notes_about_actions(self, notes: Sequence[str]) -> Iterator[str]:
        """Yield the notes. An action of the module is never enabled only if that is true for each of its uses."""
        disabled = {match[1] for match in map(_NEVER_ENABLED.fullmatch, notes) if match}
        actions = self._runs.written.actions
        for note in notes:
            if not (match := _NEVER_ENABLED.fullmatch(note)):
                yield note
                continue
            uses = [name for name, case in actions.items() if case.word == actions[match[1]].word]
            if match[1] == uses[0] and disabled.issuperset(uses):
                yield note

    def _convert_fairness(self, note: str) -> str:
        """Return a note on the fair steps of a proof with the module's conditions in their place. Others stay."""
        if (match := _FAIRNESS_NOTE.match(note)) is None:
            return note
        translation = self._runs.translation
        spans = filter(None, (fairness.span for fairness in translation.fairness))
        texts = dict.fromkeys(f"`{translation.model.modules.one_line_text(span)}`" for span in spans)
        return f"{match[0]}: {', '.join(texts)}"

    def _convert_note(self, text: str) -> str:
        """Return the facts of a note, and its advice to add an assumption."""

        def parts(note: Note) -> Iterator[Note | str]:
            yield Note(self._runs.rename_actions(note.fact), is_gap=note.is_gap)
            if note.assumption:
                yield (
                    "if the real system guarantees it, add to the module: "
                    f"ASSUME {self.formula_in_tla(note.assumption)}"
                )

        return note_text(*(part for note in notes_in(text) for part in parts(note)))

    # --- runs ---------------------------------------------------------------------------------------

    def _instance_of(self, trace: Trace) -> CounterexampleInstance:
        assert trace.origin is not None, "a stored run lacks its instance"
        if (key := repr(trace.origin)) not in self._instances:
            self._instances[key] = CounterexampleInstance(self._request, self._runs, trace.origin)
        return self._instances[key]

    def _settings_of(self, trace: Trace) -> tuple[tuple[str, str], ...]:
        return tuple(self._instance_of(trace).settings.items())

    def _convert_trace(self, trace: Trace) -> Trace:
        instance = self._instance_of(trace)
        shown: Trace = replace(instance.runs.rename_part(trace), constants=())
        with suppress(Refusal):
            return ModuleWatcher(instance.module, self._watches).add_to_trace(shown) if self._watches else shown
        return shown

    def _convert_result(self, result: PropertyResult) -> PropertyResult:
        if (trace := result.trace) is None:
            is_unseen = result.status is Status.VIOLATED  # its run is not there to be replayed
            result = replace(result, status=Status.UNKNOWN, message="it may be violated") if is_unseen else result
            result = replace(result, message=self._runs.rename_actions(result.message))
            return self._runs.rename_part(self._runs.with_module_name(result))  # type: ignore[no-any-return]
        instance = self._instance_of(trace)
        result = self._runs.with_module_name(self._replay(result, instance))
        shown: PropertyResult = instance.runs.rename_part(replace(result, trace=None))
        return replace(shown, trace=result.trace and self._convert_trace(replace(result.trace, origin=trace.origin)))

    def _replay(self, result: PropertyResult, instance: CounterexampleInstance) -> PropertyResult:
        """Return the result if the module confirms its run, or else an unknown one with the reason."""
        if (part := self._runs.written.properties.get(result.name)) and not part.origin:
            return replace(result, status=Status.UNKNOWN, message=WRONG_GUESS, trace=None, clauses=())
        try:
            result = instance.replayer().confirm_violation(result)
            if self._runs.translation.numbers.has_cut_quantifier or instance.module.unchecked:
                reason = (
                    "that depends on a quantifier over an infinite set, or on an assumption that cannot be evaluated"
                )
            elif span := instance.find_excluding_assumption():
                reason = f"the assumption at {span.place} may exclude its constants; repeat it as your own `ASSUME`"
            elif name := instance.find_unfitting_replacement():
                settings = ", ".join(map(" = ".join, instance.settings.items()))
                reason = (
                    f"it has {settings}, for which the replacement of {name} may not be meant; `check` these values"
                )
            else:
                return result
        except Refusal as error:
            reason = _describe_exclusion(error)
        except Difference, TranslationMismatch:
            steps = result.trace.steps if result.trace else ()
            actions = {"", *(self._runs.rename_actions(step.action) for step in steps)}
            if result.is_error:  # the undefined step is not in the run
                actions.update(place.action for place in self._runs.translation.abstracted)
            reason = f"it is not a run of the module{name_likely_cause(self._runs.translation, actions)}"
        message = f"a run of the translation violates it, but {reason}"
        return replace(result, status=Status.UNKNOWN, message=message, trace=None, clauses=())

    # --- obligations --------------------------------------------------------------------------------

    def obligation_name(self, name: str) -> str:
        """Return a name with the actions and lines of the module, and without the branches of the translation."""
        return self._runs.rename_actions(re.sub(r"\bline (\d+)", self._convert_line, re.sub(r" \[.*\]", "", name)))

    def convert_obligation(self, o: ObligationResult, *, is_real: bool = False) -> ObligationResult:
        """Return an obligation in the module's words. It keeps its run only if the module confirms that (`is_real`)."""
        runs = self._runs
        case = runs.written.actions.get(o.action)
        action = case.word if case else o.action
        if not is_real and (why_unconfirmed := self._explain_unconfirmed_counterexample(o, action)):
            message = f"the translation has a counterexample to induction, but {why_unconfirmed}"
            o = replace(o, status=Status.UNKNOWN, message=message, failure=None, diagnosis=None)
        return replace(
            o,
            name=self.obligation_name(o.name),
            property=runs.property_names.get(o.property, o.property),
            action=action,
            place=runs.rename_part(o.place),
            action_place=runs.rename_part(o.action_place),
            message=runs.rename_part(runs.rename_actions(o.message)),
            failure=o.failure and self._convert_failure(o.failure, is_real=is_real),
            diagnosis=o.diagnosis and replace(o.diagnosis, advice=_advice(o.diagnosis)),
        )

    def _explain_unconfirmed_counterexample(self, o: ObligationResult, action: str) -> str:
        """Return why an obligation's counterexample may not be one of the module, or the empty string.

        It can break an assumption that the proof does not use, or have a value that only the abstraction allows.
        """
        translation, is_start = self._runs.translation, o.kind == "initially"
        cause = name_likely_cause(translation, {action}) if action or is_start else ""
        if not o.failure or not (cause or translation.unused_assumptions):
            return ""
        try:
            replayer = self._instance_of(o.failure.trace).replayer()
        except Refusal as error:
            return _describe_exclusion(error)
        if cause and not replayer.is_in_module(o.failure.trace, is_start=is_start):
            return f"the module does not confirm it{cause}"
        return ""

    def _convert_line(self, match: re.Match[str]) -> str:
        return f"line {span.line}" if (span := self._runs.origin(int(match[1]))) else "an expression"

    def _convert_failure(self, failure: InductionFailure, *, is_real: bool) -> InductionFailure:
        runs = self._instance_of(failure.trace).runs
        run = failure.run if is_real else None
        trace = self._convert_trace(failure.trace)
        order = runs.translation.model.order
        words = {word for fact in failure.relevant for word in re.findall(r"\w+", fact)}
        read = {original for name, original in runs.written.variables.items() if name in words}
        state = zip(trace.variables, trace.states[0], strict=True)
        suggestions = []
        for lemma in failure.suggestions:
            with suppress(SpecError):
                suggestions.append(self.formula_in_tla(lemma))
        return InductionFailure(
            trace,
            self._settings_of(failure.trace),
            tuple(
                f"{variable.name} = {order.text(from_shown(value))}"
                for variable, value in state
                if variable.name in read
            ),
            runs.rename_part(failure.clause),
            failure.reachable if run or not failure.reachable else None,
            run and self._convert_trace(run),
            tuple(suggestions),
            larger=self._settings_of(run) if run and self._settings_of(run) != self._settings_of(failure.trace) else (),
            run_clauses=self._instance_of(run).runs.rename_part(failure.run_clauses) if run else (),
            unconfigured=self._instance_of(run).unconfigured if run else (),
        )
