"""Differential test of a translated spec against its TLA+ module, which the reference evaluator runs.

It compares the initial states, steps, constraints, view and properties.
"""

import random
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from itertools import islice
from pathlib import Path

from quorate.bounds import Limit
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, FailedStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.language.canonical import protocol_digest
from quorate.language.passes.pipelines import prepare_for_fair_graphs, prepare_for_stepping
from quorate.search.liveness.fair_steps import FairSteps
from quorate.source import Span, SpecError
from quorate.support.memo import Memo
from quorate.support.waiting import on_wait
from quorate.support.work import Meter
from quorate.tla.errors import Difference, Undefined
from quorate.tla.importing.decoding import Decoder
from quorate.tla.importing.lassos import Lasso
from quorate.tla.importing.samples import Row, Samples
from quorate.tla.translate.translation import Translation
from quorate.tla.write.spec import WrittenSpec

_STEPS_PER_STATE, _INITIAL_SAMPLE_SIZE = 3, 200
_MAX_POSITIONS = 80
"""The total length of the behaviours on which temporal properties are compared."""
_TOO_SMALL_CODES = ("Q0608", "Q0609")


class TranslationMismatch(Exception):
    """The spec is undefined in a state in which the module is not, as when a guessed range is too small."""

    def __init__(self, row: Row | None, code: str, message: str, span: Span | None) -> None:
        super().__init__(message)
        self.row, self.message, self.span = row, message, span
        self.is_too_small = code in _TOO_SMALL_CODES
        self.is_tie = code == "Q0604"


class Comparison:
    """Compares a translated spec with its module in the sampled states and runs.

    Raises Difference if they disagree, TranslationMismatch if only the spec is undefined, and Undefined if only the
    module is. With a `meter`, it raises TooCostly when the meter's limit on work is reached.

    The directory `cache` keeps the successors of the spec's states, so the edit of a lemma does not repeat that work.
    They are still compared each time, and still count as work, so the result does not depend on the cache.
    """

    def __init__(
        self,
        spec: ir.Spec,
        written: WrittenSpec,
        translation: Translation,
        samples: Samples,
        cache: Path | None = None,
        meter: Meter | None = None,
    ) -> None:
        self._spec, self._written, self._translation, self._samples = spec, written, translation, samples
        self._config = translation.model.config
        self._reference = samples.reference
        self._decl = replace(spec.instances[0], constraints=(), view=None)
        self._interpreter = Interpreter(instantiate(prepare_for_stepping(spec, self._decl), self._decl))
        if meter is not None:
            self._interpreter = MeteredInterpreter(self._interpreter, meter)
        self._meter = meter or Meter(sys.maxsize)
        context = ("steps", protocol_digest(self._interpreter.spec), *sorted(written.types.infinite_types))
        self._known_steps = Memo(cache, *context, "metered" if meter else "")
        self._decoder = Decoder(written, translation)
        self._states: dict[Row, State] = {}
        variables = self._interpreter.spec.variables
        domains = self._interpreter.instance.valuations[0].domains
        columns = {
            written.variables[variable.name]: (number, variable.type) for number, variable in enumerate(variables)
        }
        self._columns = [
            (columns[name][0], self._decoder.decoder_for(columns[name][1], translation.ty.variable_type(name), domains))
            for name in self._reference.variables
        ]
        self._views: tuple[dict[object, object], dict[object, object]] = {}, {}
        self._search_continues: dict[Row, bool] = {}
        self._positions, self._lasso = 0, partial(Lasso, self._interpreter, {})

    def run(self) -> None:
        """Compare the initial states, each sampled state, and the temporal properties on the sampled runs."""
        try:
            self._compare_sampled_runs()
        finally:
            self._known_steps.save()

    def _compare_sampled_runs(self) -> None:
        run: list[Row] = []
        for longer in self._samples.sample_runs(self._compare_initial_states()):
            if longer[:-1] != run and run:
                self._compare_on_behaviour(run, len(run) - 1)
            run, last = [*longer], longer[-1]
            if last not in self._search_continues:
                self._search_continues[last] = self._compare_in_state(last)
            if last in run[:-1]:
                self._compare_on_behaviour(run[:-1], run.index(last))
            if not self._search_continues[last]:
                longer.clear()

    def _decode_state(self, state: State) -> Row:
        """Return the module's state for a state of the spec. Raises Difference if two states give the same one."""
        row = tuple(decode(state[number]) for number, decode in self._columns)
        if self._states.setdefault(row, state) != state:
            raise self._difference("two states of the spec stand for one", row)
        return row

    def _difference(self, what: str, row: Row) -> Difference:
        """Return the error that says in `what` the spec and the module differ in a state."""
        text = self._translation.model.order.text
        state = ", ".join(f"{name} = {text(value)}" for name, value in self._samples.named_state(row).items())
        return Difference(f"the translation differs from the module: {what}, in the state {state[:2000]}")

    def _compare_initial_states(self) -> Sequence[Row]:
        """Compare the initial states of the spec and the module, and return those from which to sample runs.

        If there are many, a sample is enough for a proof, and for an `Init` that is a conjunction of simple choices.
        """
        samples, interpreter = self._samples, self._interpreter
        try:
            if not samples.has_all_initial and (rows := self._compare_initial_samples()):
                return rows
            expected = samples.all_initial_states(self._translation.model.behaviour().inits[0].expr.span)
            spec_rows = set()
            for state in islice(interpreter.initial(), len(expected) + 1):
                on_wait.get()("comparing the initial states")
                spec_rows.add(self._decode_state(state))
        except SpecError as error:
            if (first := error.diagnostics[0]).code.startswith("Q06") and first.code != "Q0612":
                raise TranslationMismatch(None, first.code, first.message, first.span) from None
            raise
        for row in spec_rows ^ {*expected}:
            raise self._difference("only one of them starts", row)
        return expected

    def _compare_initial_samples(self) -> Sequence[Row]:
        """Return a sample of initial states that the spec and the module share, or [] if all must be compared.

        A proof stays valid if the spec has more initial states than the module. So for a proof, this only tests that
        the module's states are initial in the spec.
        """
        samples, is_for_proof = self._samples, self._spec.source.is_for_proof
        if not (is_for_proof or self._translation.start.is_plain):
            return []
        if not all(map(self._is_surely_initial, samples.some_initial)):
            return []
        if is_for_proof:
            return samples.some_initial
        rows = [*map(self._decode_state, self._interpreter.sample_initial(_INITIAL_SAMPLE_SIZE, random.Random(0)))]
        return rows if all(self._reference.is_initial(samples.named_state(row)) for row in rows) else []

    def _is_surely_initial(self, row: Row) -> bool:
        """Whether the spec surely has this initial state."""
        spec = self._interpreter.spec
        values = [*self._interpreter.initial_values(0)]
        domains = self._interpreter.domains((*values,))
        with suppress(LookupError, EvaluationError):
            for number, variable in enumerate(spec.variables):
                if variable.initial is None:
                    name = self._written.variables[variable.name]
                    value, type_ = self._samples.named_state(row)[name], self._translation.ty.variable_type(name)
                    values[number] = self._decoder.encode(value, type_, variable.type, domains)
            return self._interpreter.holds(spec.initially, (*values,)) and self._decode_state((*values,)) == row
        return False

    def _require_agreement[T](
        self, what: str, row: Row, in_spec: Callable[[], T], in_module: Callable[[], object]
    ) -> T | None:
        """Return the value on which the spec and the module agree, or None if both are undefined.

        Raises Difference if they disagree, and TranslationMismatch if only the spec is undefined.
        """
        try:
            actual = in_spec()
        except EvaluationError as error:
            try:
                in_module()
            except Undefined:
                return None
            raise TranslationMismatch(row, error.code, error.message, error.span) from None
        if actual != (expected := in_module()):
            raise self._difference(self._describe_difference(what, actual, expected), row)
        return actual

    def _describe_difference(self, what: str, actual: object, expected: object) -> str:
        if not (isinstance(actual, set) and isinstance(expected, set)):
            return what
        text = self._translation.model.order.text
        side, row = (
            ("spec", min(actual - expected, key=text))
            if actual - expected
            else ("module", min(expected - actual, key=text))
        )
        return f"only the {side} has a step to {text(row)[:2000]}"

    def _spec_successors(self, state: State) -> set[Row]:
        if known := self._known_steps.get(state):
            successors, work = known
            self._meter.spend(work)
        else:
            before, successors = self._meter.spent, [*self._take_steps(state)]
            self._known_steps.put(state, (successors, self._meter.spent - before))
        return {*map(self._decode_state, successors)}

    def _take_steps(self, state: State) -> Iterator[State]:
        for step in self._interpreter.steps(state):
            if isinstance(step, FailedStep):
                raise step.error
            if isinstance(step, CutStep):
                if isinstance(step.bound, Limit) and step.bound.name in self._written.types.infinite_types:
                    continue  # the reference evaluator ends its choices there, too
                raise EvaluationError(_TOO_SMALL_CODES[-1], "a bound is too small", self._spec.span, "range")
            yield step.state

    def _compare_in_state(self, row: Row) -> bool:
        """Compare the invariants, steps, constraints and view in a state. Return whether a search would go on."""
        on_wait.get()("comparing the translation with the module")
        state, samples, holds = self._states[row], self._samples, self._interpreter.holds
        is_within = not self._config.possible or samples.satisfies_constraints(row, None)
        for name in (word.text for word in (*self._config.invariants, *self._config.possible * is_within)):
            clauses = [
                clause
                for part in self._parts_of_property(name)
                if isinstance(part, ir.Property)
                for clause in part.clauses
            ]
            in_spec = partial(holds, clauses, state)
            in_module = partial(samples.holds, name, row)
            if clauses and not self._require_agreement(name, row, in_spec, in_module):
                return False
        if (
            self._require_agreement(
                "steps", row, partial(self._spec_successors, state), lambda: {*samples.successors(row)}
            )
            is None
        ):
            return False
        declared = self._spec.instances[0]
        for after in samples.successors(row)[:_STEPS_PER_STATE] if declared.constraints else ():
            is_explored = partial(holds, declared.constraints, self._states[after], state)
            self._require_agreement(
                "a constraint", row, is_explored, partial(samples.satisfies_constraints, after, row)
            )
        if declared.view and self._config.view:
            visible = (
                v
                for variable, v in zip(self._spec.variables, state, strict=False)
                if variable.name not in declared.view.hidden
            )
            module_view = self._reference.value(self._config.view.text, samples.named_state(row))
            try:
                spec_view = (*visible, *(self._interpreter.evaluate(expr, state) for expr in declared.view.values))
            except EvaluationError as error:
                raise TranslationMismatch(row, error.code, error.message, error.span) from None
            if (
                self._views[0].setdefault(spec_view, module_view) != module_view
                or self._views[1].setdefault(module_view, spec_view) != spec_view
            ):
                raise self._difference("the view", row)
        return True

    def _parts_of_property(self, origin: str) -> list[ir.Property | ir.Liveness]:
        """Return the properties of the spec that come from the module's property with this name."""
        declared: list[ir.Property | ir.Liveness] = [*self._spec.properties, *self._spec.liveness]
        return [
            part
            for part in declared
            if (translated := self._written.properties.get(part.name)) and translated.origin == origin
        ]

    def _compare_on_behaviour(self, run: Sequence[Row], loop_from: int) -> None:
        """Compare the temporal properties on a lasso.

        The spec may have more fair runs than the module, but not fewer.
        """
        if self._positions > _MAX_POSITIONS or not all(map(self._search_continues.get, run)):
            return
        self._positions += len(run)
        spec_states = [self._states[row] for row in run]
        states = [*map(self._samples.named_state, run)]
        lasso, start = self._lasso(spec_states, loop_from), self._lasso(spec_states[:1], 0)

        def satisfies(parts: Sequence[ir.Property | ir.Liveness]) -> bool:
            return all((start if self._written.properties[p.name].is_initial else lasso).satisfies(p) for p in parts)

        def in_module(name: str) -> bool:
            """Whether the module's property holds on the lasso.

            A translation for a proof may have only the safety part of a property. If that part holds, the module's
            safety conjuncts must hold too, and the others are ignored.
            """
            if self._reference.satisfies(name, states, loop_from):
                return True
            is_part = name in self._translation.unproved and satisfies(self._parts_of_property(name))
            return is_part and all(self._reference.conjunct_values(name, states, loop_from, liveness=False))

        is_fair = bool(self._spec.liveness) and self._translation.has_all_fairness
        is_fair = is_fair and not self._reference.violated_fairness(states, loop_from)
        for name in (word.text for word in self._config.properties):
            if self._parts_of_property(name) and (is_fair or not self._translation.has_temporal_assumptions):
                self._require_agreement(
                    name, run[-1], partial(satisfies, self._parts_of_property(name)), partial(in_module, name)
                )
        if is_fair:
            self._require_agreement("fairness", run[-1], lambda: lasso.is_fair(self._fair_steps), lambda: True)

    @cached_property
    def _fair_steps(self) -> FairSteps:
        return FairSteps(Interpreter(instantiate(prepare_for_fair_graphs(self._spec, self._decl), self._decl)))
