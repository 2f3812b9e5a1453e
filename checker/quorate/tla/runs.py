"""A verdict about a written spec as one about its module. The reference evaluator replays each counterexample."""

from __future__ import annotations

import re
from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass, replace
from functools import cached_property
from itertools import pairwise
from typing import Any, TypeVar

from quorate.interpret.replay import span_place
from quorate.source import Source, Span
from quorate.tla.comparison import Misfit
from quorate.tla.decoding import Decoder
from quorate.tla.errors import Difference, PerhapsUndefined, Undefined
from quorate.tla.samples import Row, Samples
from quorate.tla.shown import shown
from quorate.tla.translate.properties import Kind
from quorate.tla.translate.translation import Translation
from quorate.tla.write.spec import Written
from quorate.verdict import Assurance, Clause, Place, PropertyResult, ShownValue, Status, Step, Trace, Verdict, show
from quorate.verdict.agenda import NO_DEADLOCK, Item
from quorate.verdict.check import ERROR_NAMES
from quorate.verdict.notes import NoteKind, note_text, notes_in
from quorate.verdict.trace import ReadPart, Watched

_Named = TypeVar("_Named", PropertyResult, Item)
_TAKEN = frozenset({NO_DEADLOCK.name, *ERROR_NAMES.values()})

_ADVICE = {
    NoteKind.DEADLOCK: "if the deadlock is an intended end, add `CHECK_DEADLOCK FALSE` to the configuration",
    NoteKind.VIEW: "check it without the `VIEW` of the configuration",
}
"""The advice for a module. That of any other note is left out, because it is about the text of a spec."""


def advise_for_module(text: str) -> str:
    """A note or a message with its facts, and with the advice for a module."""
    return note_text(*(replace(note, advice=_ADVICE.get(note.kind, "")) for note in notes_in(text)))


class Runs:
    def __init__(self, source: Source, written: Written, translation: Translation, samples: Samples) -> None:
        self._source, self.written, self.translation, self._samples = source, written, translation, samples
        self._reference, self._config = samples.reference, translation.model.config
        self._decoder = Decoder(written, translation)

    def about(self, written: Written, samples: Samples | None = None) -> Runs:
        """The same for another instance."""
        return Runs(self._source, written, self.translation, samples or self._samples)

    # --- replay -------------------------------------------------------------------------------------

    def confirmed(self, verdict: Verdict) -> Verdict:
        """Raises Misfit or Difference. A run that the module does not confirm for a known reason decides nothing."""
        try:
            results = tuple(
                self.confirmed_result(each) if each.status is Status.VIOLATED else self._plain(each)
                for each in verdict.properties
            )
        except Misfit:
            if verdict.cut == "interrupted":  # a misfit would start the next search
                raise KeyboardInterrupt from None
            raise
        doubts = [
            new.message for old, new in zip(verdict.properties, results, strict=True) if new.status is not old.status
        ]
        verdict = replace(verdict, properties=results)
        if doubts and not verdict.violations:
            return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=doubts[0])
        return verdict

    def _plain(self, result: PropertyResult) -> PropertyResult:
        """A `WF` or an `SF` that holds because its action does not stay enabled is not vacuous."""
        own = self.written.properties.get(result.name)
        is_whole = result.vacuous and not result.only_within_bounds and not self.translation.has_temporal_assumptions
        return replace(result, vacuous=False, message="") if own and own.is_fairness and is_whole else result

    def confirmed_result(self, result: PropertyResult) -> PropertyResult:
        assert result.trace is not None
        run, reference = self._rows(result.trace), self._reference
        if result.is_error:
            return self._of_error(result, run)
        self._follow(run)
        states, own = [*map(self._samples.state, run)], self.written.properties.get(result.name)
        if own is not None and own.kind is Kind.LIVENESS:
            return self._of_liveness(result, own.origin, run)
        if result.kind == "deadlock":
            is_real = not self._samples.successors(run[-1])
        elif own is not None and any(word.text == own.origin for word in self._config.invariants):
            is_real = not reference.value(own.origin, states[-1])
        else:
            states = states[-1:] if own and own.is_initial else states
            is_real = own is None or not reference.satisfies(own.origin, states, len(states) - 1)
        if not is_real:
            raise Difference(f"a counterexample of the translation does not violate `{result.name}` in the module")
        if own and own.needs_behaviour and not self.translation.is_machine_closed:
            message = f"a finite run violates `{own.origin}`, but the specification may exclude all that can follow it"
            return replace(result, status=Status.UNKNOWN, message=message)
        return result

    def _of_liveness(self, result: PropertyResult, name: str, run: Sequence[Row]) -> PropertyResult:
        assert result.trace is not None
        if (start := result.trace.loop_from) is None:
            message = f"`{name}` may be violated by a run that never repeats a state, which cannot be replayed"
            return replace(result, status=Status.UNKNOWN, message=message)
        states = [*map(self._samples.state, run[: max(start + 1, len(run) - 1)])]
        if self._reference.satisfies(name, states, start):
            raise Difference(f"a counterexample of the translation does not violate `{name}` in the module")
        if self.translation.has_all_fairness and (span := self._reference.unfair(states, start)):
            message = f"a run violates `{name}`, but also the fairness of an action outside of `Next`, at {span.place}"
            return replace(result, status=Status.UNKNOWN, message=message, trace=None)
        return result

    def _follow(self, run: Sequence[Row]) -> None:
        samples = self._samples
        if not self._reference.is_initial(samples.state(run[0])) or any(
            after not in samples.successors(before) for before, after in pairwise(run)
        ):
            raise Difference("a counterexample of the translation is not a run of the module")

    def _of_error(self, result: PropertyResult, run: Sequence[Row]) -> PropertyResult:
        """The run up to where the module is undefined. That can be before the spec fails, and for another reason."""
        assert result.trace is not None
        if self._error(run) is None:
            span = Span(self._source, result.place.line, 1, result.place.line, 1) if result.place else None
            raise Misfit(run[-1], result.code, result.message, span)
        last = bisect_left(range(len(run) - 1), True, key=lambda end: self._error(run[: end + 1]) is not None)
        error, trace = self._error(run[: last + 1]), result.trace
        assert error is not None
        watched = tuple(
            Watched(each.expression, each.values[: last + 1], tuple(gap for gap in each.undefined if gap[0] <= last))
            for each in trace.watched
        )
        trace = Trace(trace.variables, trace.states[: last + 1], trace.steps[:last], trace.constants, watched=watched)
        at, kind = span_place(error.span) if error.span else None, "undefined"
        status = Status.UNKNOWN if isinstance(error, PerhapsUndefined) else result.status
        return PropertyResult(ERROR_NAMES[kind], kind, status, at, trace, (), error.message, error.code_of_result)

    def _error(self, run: Sequence[Row]) -> Undefined | None:
        """Why TLC would stop on a run. In a state that a constraint cuts, it checks only safety."""
        samples, config, left_out = self._samples, self._config, self.translation.left_out
        states = [*map(samples.state, run)]
        try:
            self._follow(run)
            if is_explored := samples.is_explored(run[-1], run[-2] if len(run) > 1 else None):
                for after in samples.successors(run[-1]):  # a constraint is part of its step
                    samples.is_explored(after, run[-1])
            for word in (*config.invariants, *filter(None, [config.view if is_explored else None])):
                word.text in left_out or self._reference.value(word.text, states[-1])
            liveness = {each.origin for each in self.translation.properties if each.kind is Kind.LIVENESS}
            for name in (word.text for word in config.properties if word.text not in left_out):
                is_whole = is_explored or name not in liveness
                list(self._reference.conjuncts(name, states, len(run) - 1, liveness=is_whole))
        except Undefined as error:
            return error
        return None

    def _rows(self, trace: Trace) -> list[Row]:
        positions = {self.written.variables[each.name]: number for number, each in enumerate(trace.variables)}
        ty, names = self.translation.ty, self._reference.variables
        return [
            tuple(self._decoder.value(each[positions[name]], ty.variable(name)) for name in names)
            for each in trace.states
        ]

    # --- the module's names and places --------------------------------------------------------------

    def origin(self, line: int) -> Span | None:
        """The place in the module from which a line of the spec comes."""
        return self.written.origins[line - 1] if line <= len(self.written.origins) else None

    def renamed(self, verdict: Verdict) -> Verdict:
        """The verdict in the words of the module. It omits settings such as `a = a`."""
        order = self.translation.model.order
        constants = {name: (each.word, order.text(each.value)) for name, each in self.written.constants.items()}
        settings = (constants.get(name, (name, self._text(value))) for name, value in verdict.sizes)
        sizes = tuple((name, value) for name, value in settings if name != value)
        notes = tuple(map(advise_for_module, verdict.notes))
        properties = tuple(map(self.with_own_name, verdict.properties))
        agenda = tuple(map(self.with_own_name, verdict.agenda))
        renamed: Verdict = self.renamed_part(
            replace(verdict, sizes=sizes, notes=notes, properties=properties, agenda=agenda)
        )
        return renamed

    @cached_property
    def property_names(self) -> Mapping[str, str]:
        """The names that the spec has changed, with those of the module. Of several parts, the first gets it."""
        parts = [*self.written.properties.items()][::-1]
        first = {part.word: name for name, part in parts if part.word == part.origin not in _TAKEN}
        return {name: word for word, name in first.items() if name != word}

    @property
    def left_out_notes(self) -> list[str]:
        return [f"`{name}` of the module is left out" for name in sorted(self.translation.left_out)]

    def with_own_name(self, named: _Named) -> _Named:
        return replace(named, name=self.property_names.get(named.name, named.name))

    def renamed_part(self, part: Any) -> Any:
        match part:
            case Place() if part.file == self._source.name:
                return span_place(span) if (span := self.origin(part.line)) else None
            case Trace():
                return self._trace(part)
            case Clause():
                return self._clause(part, is_whole=True)
            case PropertyResult() if part.message and part.code != Undefined.code:  # that one has the module's words
                inner = self.renamed_part(replace(part, message=""))
                return replace(inner, message=self._text(advise_for_module(part.message)))
            case str() if self._source.name in part:
                return re.sub(rf"{re.escape(self._source.name)}:(\d+)", self._line, part)
            case tuple():
                return tuple(map(self.renamed_part, part))
            case _ if is_dataclass(part) and not isinstance(part, type):
                return replace(
                    part, **{each.name: self.renamed_part(getattr(part, each.name)) for each in fields(part)}
                )
        return part

    def _line(self, found: re.Match[str]) -> str:
        return span.place if (span := self.origin(int(found[1]))) else "in a library"

    def _text(self, text: str) -> str:
        """A text of a report with the model values in place of the elements of sorts."""
        elements, order = self.written.elements, self.translation.model.order
        return re.sub(r"\w+", lambda found: order.text(elements[found[0]]) if found[0] in elements else found[0], text)

    def _formula(self, text: str) -> str:
        """A formula of the spec with the literals of the module. A word after `.` or before `:` is not a value."""
        literals = {"true": True, "false": False, **self.written.types.atoms, **self.written.elements}
        texts = {word: show(shown(value, self.translation.model.order)) for word, value in literals.items()}
        return re.sub(r"(?<![\w.])\w+\b(?![:(])", lambda found: texts.get(found[0], found[0]), text)

    def _value(self, value: ShownValue, expression: str = "") -> ShownValue:
        """The value of an expression of the spec. Its type in the module is known only if it is a variable."""
        variable = self.written.variables.get(expression)
        type_ = () if variable is None else self.translation.ty.variable(variable)
        return shown(self._decoder.value(value, type_), self.translation.model.order)

    def _watched(self, watched: Watched) -> Watched:
        gaps = dict(watched.undefined)
        values = (None if n in gaps else self._value(each, watched.expression) for n, each in enumerate(watched.values))
        return replace(watched, values=tuple(values))

    def _trace(self, trace: Trace) -> Trace:
        order, declared = self.translation.model.order, {self.written.variables[v.name]: v for v in trace.variables}
        return replace(
            trace,
            variables=tuple(replace(declared[name], name=name) for name in self._reference.variables),
            states=tuple(tuple(shown(each, order) for each in row) for row in self._rows(trace)),
            steps=tuple(map(self._step, trace.steps)),
            watched=tuple(map(self._watched, trace.watched)),
            origin=None,
        )

    def _step(self, step: Step) -> Step:
        case = self.written.actions[step.action]
        pairs = zip(case.parameters, step.arguments, strict=False)
        order, decode = self.translation.model.order, self._decoder.value
        arguments = tuple((name.word, shown(decode(value, name.type), order)) for (name, _), (_, value) in pairs)
        return replace(step, action=case.word, arguments=arguments, place=self.renamed_part(step.place))

    def _clause(self, clause: Clause, *, is_whole: bool) -> Clause:
        """Its parts keep the operators of the spec."""
        span = self.origin(clause.place.line) if clause.place and clause.place.file == self._source.name else None
        names = self.written.variables
        return Clause(
            self.translation.model.modules.code(span) if span and is_whole else self._formula(clause.text),
            tuple((self._formula(name), self._value(value, name)) for name, value in clause.witnesses),
            self.renamed_part(clause.place),
            tuple(self._clause(each, is_whole=False) for each in clause.because),
            tuple(
                ReadPart(names[each.variable], tuple(map(self._value, each.keys)), each.old)
                for each in clause.reads
                if each.variable in names
            ),
        )
