"""Turns a verdict about a translated spec into one about its TLA+ module, and replays each counterexample there."""

import re
from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass, replace
from functools import cached_property
from itertools import pairwise
from typing import Any

from quorate.interpret.spans import span_place
from quorate.source import Source, Span
from quorate.tla.errors import Difference, PerhapsUndefined, Refusal, Undefined
from quorate.tla.importing.comparison import TranslationMismatch
from quorate.tla.importing.decoding import Decoder
from quorate.tla.importing.samples import Row, Samples
from quorate.tla.reporting.shown import to_shown
from quorate.tla.resolve.initial_claims import INITIAL_KIND
from quorate.tla.translate.behaviour.properties import Kind
from quorate.tla.translate.translation import Translation
from quorate.tla.write.spec import WrittenSpec
from quorate.verdict import Clause, Place, PropertyResult, ShownValue, Status, Step, Trace, show
from quorate.verdict.agenda import NO_DEADLOCK, Item
from quorate.verdict.check import ERROR_NAMES
from quorate.verdict.notes import gap_note, note_text, notes_in
from quorate.verdict.trace import ReadPart

_RESERVED_NAMES = frozenset({NO_DEADLOCK.name, *ERROR_NAMES.values()})
_WORK_FOR_STEP = 100_000


def without_advice(text: str) -> str:
    """Return only the facts of a note or a message, because its advice is about the text of a spec."""
    return note_text(*(replace(note, advice="") for note in notes_in(text)))


class VerdictMapper:
    """Replays the counterexamples of a written spec in its module, and gives verdicts the module's names."""

    def __init__(self, source: Source, written: WrittenSpec, translation: Translation, samples: Samples) -> None:
        self._source, self.written, self.translation, self._samples = source, written, translation, samples
        self._reference = samples.reference
        self._config = translation.model.config
        self._decoder = Decoder(written, translation)

    def for_instance(self, written: WrittenSpec, samples: Samples | None = None) -> VerdictMapper:
        """Return a mapper for another instance of the same spec."""
        return VerdictMapper(self._source, written, self.translation, samples or self._samples)

    # --- replay -------------------------------------------------------------------------------------

    def confirm_violation(self, result: PropertyResult) -> PropertyResult:
        """Replay one counterexample, and return its result for the module.

        Raises TranslationMismatch or Difference.
        """
        assert result.trace is not None
        run = self._decode_states(result.trace)
        reference = self._reference
        if result.is_error:
            return self._confirm_error(result, run)
        self._require_module_run(run)
        states = [*map(self._samples.named_state, run)]
        part = self.written.properties.get(result.name)
        if part is not None and part.kind is Kind.LIVENESS:
            return self._confirm_liveness(result, part.origin, run)
        if result.kind == "deadlock":
            is_real = not self._samples.successors(run[-1])
        elif part is not None and any(word.text == part.origin for word in self._config.invariants):
            is_real = not reference.value(part.origin, states[-1])
        else:
            states = states[-1:] if part and part.is_initial else states
            is_real = part is None or not reference.satisfies(part.origin, states, len(states) - 1)
        if not is_real:
            raise Difference(f"a counterexample of the translation does not violate `{result.name}` in the module")
        if part and part.needs_behaviour and not self.translation.is_machine_closed:
            message = f"a finite run violates `{part.origin}`, but the specification may exclude all that can follow it"
            return replace(result, status=Status.UNKNOWN, message=message)
        return result

    def _confirm_liveness(self, result: PropertyResult, name: str, run: Sequence[Row]) -> PropertyResult:
        """Confirm that a lasso violates a property of the module.

        The result is unknown if it cannot be replayed or is unfair.
        """
        assert result.trace is not None
        if (start := result.trace.loop_from) is None:
            message = f"`{name}` may be violated by a run that never repeats a state, which cannot be replayed"
            return replace(result, status=Status.UNKNOWN, message=message)
        states = [*map(self._samples.named_state, run[: max(start + 1, len(run) - 1)])]
        if self._reference.satisfies(name, states, start):
            raise Difference(f"a counterexample of the translation does not violate `{name}` in the module")
        unused = self.translation.unused_fairness
        if (self.translation.has_all_fairness or unused) and (span := self._reference.violated_fairness(states, start)):
            fairness = "fairness that the proof cannot use" if unused else "the fairness of an action outside of `Next`"
            message = f"a run violates `{name}`, but also {fairness}, at {span.place}"
            return replace(result, status=Status.UNKNOWN, message=message, trace=None)
        return result

    def _require_module_run(self, run: Sequence[Row]) -> None:
        samples = self._samples
        if not self._reference.is_initial(samples.named_state(run[0])) or any(
            after not in samples.successors(before) for before, after in pairwise(run)
        ):
            raise Difference("a counterexample of the translation is not a run of the module")

    def is_in_module(self, trace: Trace, *, is_start: bool) -> bool:
        """Whether the module confirms a counterexample to induction. False if it cannot be evaluated.

        With `is_start`, the trace's state must be initial. Otherwise, a trace of two states must be a step of the
        module, and in a trace of one state a step must be undefined.
        """
        before, *after = self._decode_states(trace)
        try:
            with self._reference.work_limit(_WORK_FOR_STEP):
                if is_start:
                    return self._reference.is_initial(self._samples.named_state(before))
                return any(row in after for row in self._samples.successors(before))
        except Undefined:
            return not (is_start or after)
        except Refusal, RecursionError:
            return False

    def _confirm_error(self, result: PropertyResult, run: Sequence[Row]) -> PropertyResult:
        """Return the result with the run up to where the module is undefined.

        That can be before the spec fails, and for another reason. Raises TranslationMismatch if the module is defined.
        """
        assert result.trace is not None
        if self._find_module_error(run) is None:
            span = Span(self._source, result.place.line, 1, result.place.line, 1) if result.place else None
            raise TranslationMismatch(run[-1], result.code, result.message, span)
        last = bisect_left(
            range(len(run) - 1), True, key=lambda end: self._find_module_error(run[: end + 1]) is not None
        )
        error = self._find_module_error(run[: last + 1])
        trace = result.trace
        assert error is not None
        trace = Trace(trace.variables, trace.states[: last + 1], trace.steps[:last], trace.constants)
        at = span_place(error.span) if error.span else None
        kind = "undefined"
        status = Status.UNKNOWN if isinstance(error, PerhapsUndefined) else result.status
        return PropertyResult(ERROR_NAMES[kind], kind, status, at, trace, (), error.message, error.code_of_result)

    def _find_module_error(self, run: Sequence[Row]) -> Undefined | None:
        """Return why TLC would stop on a run, or None. In a state that a constraint cuts, it checks only safety."""
        samples, config, left_out = self._samples, self._config, self.translation.left_out
        states = [*map(samples.named_state, run)]
        try:
            self._require_module_run(run)
            if is_explored := samples.satisfies_constraints(run[-1], run[-2] if len(run) > 1 else None):
                for after in samples.successors(run[-1]):  # a constraint is part of its step
                    samples.satisfies_constraints(after, run[-1])
            for word in filter(None, (*config.invariants, *[*config.possible, config.view] * is_explored)):
                word.text in left_out or self._reference.value(word.text, states[-1])
            liveness = {part.origin for part in self.translation.properties if part.kind is Kind.LIVENESS}
            for name in (word.text for word in config.properties if word.text not in left_out):
                is_whole = is_explored or name not in liveness
                list(self._reference.conjunct_values(name, states, len(run) - 1, liveness=is_whole))
        except Undefined as error:
            return error
        return None

    def _decode_states(self, trace: Trace) -> list[Row]:
        positions = {self.written.variables[variable.name]: number for number, variable in enumerate(trace.variables)}
        ty, names = self.translation.ty, self._reference.variables
        return [
            tuple(self._decoder.value(state[positions[name]], ty.variable_type(name)) for name in names)
            for state in trace.states
        ]

    # --- the module's names and places --------------------------------------------------------------

    def origin(self, line: int) -> Span | None:
        """Return the place in the module from which a line of the spec comes."""
        return self.written.origins[line - 1] if line <= len(self.written.origins) else None

    @cached_property
    def property_names(self) -> Mapping[str, str]:
        """Maps the spec's name of each renamed property to its name in the module.

        If a property is split into several, only the first part gets the module's name.
        """
        parts = [*self.written.properties.items()][::-1]
        first = {part.word: name for name, part in parts if part.word == part.origin not in _RESERVED_NAMES}
        return {name: word for word, name in first.items() if name != word}

    @property
    def left_out_notes(self) -> list[str]:
        return [gap_note(f"`{name}` of the module is left out") for name in sorted(self.translation.left_out)]

    def rename_actions(self, text: str) -> str:
        """Return a text with the module's names of actions. Several actions of the spec can come from one."""
        actions = self.written.actions
        return re.sub(r"\w+", lambda word: actions[word[0]].word if word[0] in actions else word[0], text)

    def with_module_name[Named: (PropertyResult, Item)](self, named: Named) -> Named:
        """Return a result or an item of the agenda with the module's name for its property.

        A property about initial states is an invariant in the spec, so its result also gets `INITIAL_KIND` back.
        """
        changes: dict[str, Any] = {"name": self.property_names.get(named.name, named.name)}
        part = self.written.properties.get(named.name)
        if part and part.is_initial and isinstance(named, PropertyResult) and not named.is_error:
            changes["kind"] = INITIAL_KIND
        return replace(named, **changes)

    def rename_part(self, part: Any) -> Any:
        """Return any part of a verdict with the module's places, values and names."""
        match part:
            case Place() if part.file == self._source.name:
                return span_place(span) if (span := self.origin(part.line)) else None
            case Trace():
                return self._convert_trace(part)
            case Clause():
                return self._convert_clause(part, is_whole=True)
            case PropertyResult() if part.message and part.code != Undefined.code:  # that one has the module's words
                inner = self.rename_part(replace(part, message=""))
                return replace(inner, message=self._rename_elements(without_advice(part.message)))
            case str() if self._source.name in part:
                return re.sub(rf"{re.escape(self._source.name)}:(\d+)", self._place_of_line, part)
            case tuple():
                return tuple(map(self.rename_part, part))
            case _ if is_dataclass(part) and not isinstance(part, type):
                return replace(
                    part, **{member.name: self.rename_part(getattr(part, member.name)) for member in fields(part)}
                )
        return part

    def _place_of_line(self, match: re.Match[str]) -> str:
        return span.place if (span := self.origin(int(match[1]))) else "in a library"

    def _rename_elements(self, text: str) -> str:
        """Return a text of a report with the model values in place of the elements of sorts."""
        elements = self.written.elements
        order = self.translation.model.order
        return re.sub(r"\w+", lambda word: order.text(elements[word[0]]) if word[0] in elements else word[0], text)

    def _rename_literals(self, text: str) -> str:
        """Return a formula of the spec with the module's literals. A word after `.` or before `:` is not a value."""
        literals = {"true": True, "false": False, **self.written.types.atoms, **self.written.elements}
        texts = {word: show(to_shown(value, self.translation.model.order)) for word, value in literals.items()}
        return re.sub(r"(?<![\w.])\w+\b(?![:(])", lambda name: texts.get(name[0], name[0]), text)

    def _convert_value(self, value: ShownValue, expression: str = "") -> ShownValue:
        """Return the value of an expression of the spec as the module shows it.

        Its type in the module is known only if it is a variable.
        """
        variable = self.written.variables.get(expression)
        type_ = () if variable is None else self.translation.ty.variable_type(variable)
        return to_shown(self._decoder.value(value, type_), self.translation.model.order)

    def _convert_trace(self, trace: Trace) -> Trace:
        order = self.translation.model.order
        declared = {self.written.variables[v.name]: v for v in trace.variables}
        return replace(
            trace,
            variables=tuple(replace(declared[name], name=name) for name in self._reference.variables),
            states=tuple(tuple(to_shown(value, order) for value in row) for row in self._decode_states(trace)),
            steps=tuple(map(self._convert_step, trace.steps)),
            origin=None,
        )

    def _convert_step(self, step: Step) -> Step:
        case = self.written.actions[step.action]
        pairs = zip(case.parameters, step.arguments, strict=False)
        order = self.translation.model.order
        decode = self._decoder.value
        arguments = tuple((name.word, to_shown(decode(value, name.type), order)) for (name, _), (_, value) in pairs)
        return replace(step, action=case.word, arguments=arguments, place=self.rename_part(step.place))

    def _convert_clause(self, clause: Clause, *, is_whole: bool) -> Clause:
        """Return a clause with the module's text and values. Its parts keep the operators of the spec."""
        span = self.origin(clause.place.line) if clause.place and clause.place.file == self._source.name else None
        names = self.written.variables
        return Clause(
            self.translation.model.modules.one_line_text(span)
            if span and is_whole
            else self._rename_literals(clause.text),
            tuple((self._rename_literals(name), self._convert_value(value, name)) for name, value in clause.witnesses),
            self.rename_part(clause.place),
            tuple(self._convert_clause(reason, is_whole=False) for reason in clause.because),
            tuple(
                ReadPart(names[read.variable], tuple(map(self._convert_value, read.keys)), read.old)
                for read in clause.reads
                if read.variable in names
            ),
        )
