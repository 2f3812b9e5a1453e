"""Compares a written spec with the reference evaluator: its initial states, steps, constraints, view and properties."""

from __future__ import annotations

import random
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from itertools import islice
from typing import TypeVar

from quorate.bounds import Limit
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, FailedStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_fair_graphs, prepare_for_stepping
from quorate.search.liveness.fair_steps import FairSteps
from quorate.source import Span, SpecError
from quorate.support.waiting import on_wait
from quorate.support.work import Meter
from quorate.tla.decoding import Decoder
from quorate.tla.errors import Difference, Undefined
from quorate.tla.lassos import Lasso
from quorate.tla.samples import Row, Samples
from quorate.tla.translate.translation import Translation
from quorate.tla.write.spec import Written

_T = TypeVar("_T")

_STEPS_PER_STATE, _SOME_INITIAL = 3, 200
_POSITIONS = 80
"""The total length of the behaviours on which temporal properties are compared."""
_TOO_SMALL = ("Q0608", "Q0609")


class Misfit(Exception):
    """The spec is undefined in a state in which the module is not, as when a guessed range is too small."""

    def __init__(self, row: Row | None, code: str, message: str, span: Span | None) -> None:
        super().__init__(message)
        self.row, self.message, self.span = row, message, span
        self.is_too_small, self.is_tie = code in _TOO_SMALL, code == "Q0604"


class Comparison:
    """Raises Difference or Misfit, or Undefined if only the module is undefined.

    With a `meter`, it raises TooCostly at the limit of that.
    """

    def __init__(
        self, spec: ir.Spec, written: Written, translation: Translation, samples: Samples, meter: Meter | None = None
    ) -> None:
        self._spec, self._written, self._translation, self._samples = spec, written, translation, samples
        self._config, self._reference = translation.model.config, samples.reference
        self._decl = replace(spec.instances[0], constraints=(), view=None)
        self._interpreter = Interpreter(instantiate(prepare_for_stepping(spec, self._decl), self._decl))
        if meter is not None:
            self._interpreter = MeteredInterpreter(self._interpreter, meter)
        self._decoder = Decoder(written, translation)
        self._states: dict[Row, State] = {}
        variables, domains = self._interpreter.spec.variables, self._interpreter.instance.valuations[0].domains
        columns = {written.variables[each.name]: (number, each.type) for number, each in enumerate(variables)}
        self._columns = [
            (columns[name][0], self._decoder.of(columns[name][1], translation.ty.variable(name), domains))
            for name in self._reference.variables
        ]
        self._views: tuple[dict[object, object], dict[object, object]] = {}, {}
        self._goes_on: dict[Row, bool] = {}
        self._positions, self._lasso = 0, partial(Lasso, self._interpreter, {})

    def run(self) -> None:
        run: list[Row] = []
        for longer in self._samples.runs(self._initial()):
            if longer[:-1] != run and run:
                self._behaviour(run, len(run) - 1)
            run, last = [*longer], longer[-1]
            if last not in self._goes_on:
                self._goes_on[last] = self._in_state(last)
            if last in run[:-1]:
                self._behaviour(run[:-1], run.index(last))
            if not self._goes_on[last]:
                longer.clear()

    def _row(self, state: State) -> Row:
        row = tuple(decoded(state[number]) for number, decoded in self._columns)
        if self._states.setdefault(row, state) != state:
            raise self._difference("two states of the spec stand for one", row)
        return row

    def _difference(self, what: str, row: Row) -> Difference:
        text = self._translation.model.order.text
        state = ", ".join(f"{name} = {text(value)}" for name, value in self._samples.state(row).items())
        return Difference(f"the translation differs from the module: {what}, in the state {state[:2000]}")

    def _initial(self) -> Sequence[Row]:
        """Samples are enough only for many states of a plain `Init`, and only if those of both sides agree."""
        samples, interpreter = self._samples, self._interpreter
        try:
            if not samples.has_all_initial and self._translation.start.is_plain:
                some = interpreter.sample_initial(_SOME_INITIAL, random.Random(0))
                rows = [*map(self._row, some)]
                is_sound = all(self._reference.is_initial(samples.state(row)) for row in rows)
                if is_sound and all(self._starts(row, some[0]) for row in samples.outer_initial):
                    return rows
            expected = samples.all_initial(self._translation.model.behaviour().inits[0].expr.span)
            found = set()
            for state in islice(interpreter.initial(), len(expected) + 1):
                on_wait.get()("comparing the initial states")
                found.add(self._row(state))
        except SpecError as error:
            if (first := error.diagnostics[0]).code.startswith("Q06") and first.code != "Q0612":
                raise Misfit(None, first.code, first.message, first.span) from None
            raise
        for row in found ^ {*expected}:
            raise self._difference("only one of them starts", row)
        return expected

    def _starts(self, row: Row, other: State) -> bool:
        """Whether the spec surely has this initial state. The `other` one gives the values that are not chosen."""
        spec, domains, values = self._interpreter.spec, self._interpreter.domains(other), [*other]
        with suppress(LookupError, EvaluationError):
            for number, variable in enumerate(spec.variables):
                if variable.initial is None:
                    name = self._written.variables[variable.name]
                    value, type_ = self._samples.state(row)[name], self._translation.ty.variable(name)
                    values[number] = self._decoder.encoded(value, type_, variable.type, domains)
            return self._interpreter.holds(spec.initially, (*values,)) and self._row((*values,)) == row
        return False

    def _agreed(self, what: str, row: Row, ours: Callable[[], _T], theirs: Callable[[], object]) -> _T | None:
        """The value on which both agree, or None if both are undefined."""
        try:
            found = ours()
        except EvaluationError as error:
            try:
                theirs()
            except Undefined:
                return None
            raise Misfit(row, error.code, error.message, error.span) from None
        if found != (expected := theirs()):
            raise self._difference(self._describe(what, found, expected), row)
        return found

    def _describe(self, what: str, found: object, expected: object) -> str:
        if not (isinstance(found, set) and isinstance(expected, set)):
            return what
        text = self._translation.model.order.text
        side, row = (
            ("spec", min(found - expected, key=text))
            if found - expected
            else ("module", min(expected - found, key=text))
        )
        return f"only the {side} has a step to {text(row)[:2000]}"

    def _successors(self, state: State) -> set[Row]:
        found = set()
        for step in self._interpreter.steps(state):
            if isinstance(step, FailedStep):
                raise step.error
            if isinstance(step, CutStep):
                if isinstance(step.bound, Limit) and step.bound.name in self._written.types.listed:
                    continue  # the reference evaluator ends its choices there, too
                raise EvaluationError(_TOO_SMALL[-1], "a bound is too small", self._spec.span, "range")
            found.add(self._row(step.state))
        return found

    def _in_state(self, row: Row) -> bool:
        """Compares all in a state. Returns whether a search would go on."""
        on_wait.get()("comparing the translation with the module")
        state, samples, holds = self._states[row], self._samples, self._interpreter.holds
        for name in (word.text for word in self._config.invariants):
            clauses = [clause for each in self._of(name) if isinstance(each, ir.Property) for clause in each.clauses]
            ours, theirs = partial(holds, clauses, state), partial(samples.holds, name, row)
            if clauses and not self._agreed(name, row, ours, theirs):
                return False
        if self._agreed("steps", row, partial(self._successors, state), lambda: {*samples.successors(row)}) is None:
            return False
        declared = self._spec.instances[0]
        for after in samples.successors(row)[:_STEPS_PER_STATE] if declared.constraints else ():
            is_explored = partial(holds, declared.constraints, self._states[after], state)
            self._agreed("a constraint", row, is_explored, partial(samples.is_explored, after, row))
        if declared.view and self._config.view:
            visible = (
                v for each, v in zip(self._spec.variables, state, strict=False) if each.name not in declared.view.hidden
            )
            wanted = self._reference.value(self._config.view.text, samples.state(row))
            try:
                found = (*visible, *(self._interpreter.evaluate(each, state) for each in declared.view.values))
            except EvaluationError as error:
                raise Misfit(row, error.code, error.message, error.span) from None
            if self._views[0].setdefault(found, wanted) != wanted or self._views[1].setdefault(wanted, found) != found:
                raise self._difference("the view", row)
        return True

    def _of(self, origin: str) -> list[ir.Property | ir.Liveness]:
        declared: list[ir.Property | ir.Liveness] = [*self._spec.properties, *self._spec.liveness]
        return [each for each in declared if (own := self._written.properties.get(each.name)) and own.origin == origin]

    def _behaviour(self, run: Sequence[Row], loop_from: int) -> None:
        """Compares the temporal properties. The spec may have more fair runs than the module, but not fewer."""
        if self._positions > _POSITIONS or not all(map(self._goes_on.get, run)):
            return
        self._positions += len(run)
        ours, states = [self._states[each] for each in run], [*map(self._samples.state, run)]
        lasso, start = self._lasso(ours, loop_from), self._lasso(ours[:1], 0)

        def satisfies(parts: Sequence[ir.Property | ir.Liveness]) -> bool:
            return all((start if self._written.properties[p.name].is_initial else lasso).satisfies(p) for p in parts)

        def in_module(name: str) -> bool:
            """A proof may have only the safety of a property. It must imply the conjuncts that TLC checks as such."""
            if self._reference.satisfies(name, states, loop_from):
                return True
            is_part = name in self._translation.unproved and satisfies(self._of(name))
            return is_part and all(self._reference.conjuncts(name, states, loop_from, liveness=False))

        is_fair = bool(self._spec.liveness) and self._translation.has_all_fairness
        is_fair = is_fair and not self._reference.unfair(states, loop_from)
        for name in (word.text for word in self._config.properties):
            if self._of(name) and (is_fair or not self._translation.has_temporal_assumptions):
                self._agreed(name, run[-1], partial(satisfies, self._of(name)), partial(in_module, name))
        if is_fair:
            self._agreed("fairness", run[-1], lambda: lasso.is_fair(self._fair_steps), lambda: True)

    @cached_property
    def _fair_steps(self) -> FairSteps:
        return FairSteps(Interpreter(instantiate(prepare_for_fair_graphs(self._spec, self._decl), self._decl)))
