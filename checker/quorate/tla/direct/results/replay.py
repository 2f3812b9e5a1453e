"""The results for the runs that a search has found. The reference evaluator repeats each of them."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from quorate.interpret.spans import span_place
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import NoValue, Row
from quorate.tla.direct.model.possible import PossibleCondition
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.traces import TraceBuilder, TraceFormatter
from quorate.tla.direct.search.liveness import Lasso
from quorate.tla.errors import Difference, PerhapsUndefined, Undefined
from quorate.tla.reference import Evaluator
from quorate.tla.reference.lazy_sets import incomparable_error
from quorate.tla.reference.temporal import Form
from quorate.tla.reporting.slicing import add_slice
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import LEVEL, InexactNumber, State
from quorate.tla.values.incomparable import incomparable_within
from quorate.verdict import PropertyResult, Status, Trace
from quorate.verdict.check import ERROR_NAMES

DEADLOCK_RESULT = PropertyResult("Deadlock", "deadlock", Status.UNKNOWN)


def undecided_result(claim: Claim) -> PropertyResult:
    return PropertyResult(claim.name, claim.level.kind, Status.UNKNOWN, span_place(claim.span) if claim.span else None)


def no_initial_state_error(model: Model) -> Undefined:
    span = model.behaviour().inits[0].expr.span
    return Undefined("the model has no initial state", span, "check `Init`, the constants and the constraints")


def error_result(error: Undefined, trace: Trace) -> PropertyResult:
    status = Status.UNKNOWN if isinstance(error, PerhapsUndefined) else Status.VIOLATED
    at = span_place(error.span) if error.span else None
    kind = "undefined"
    return PropertyResult(ERROR_NAMES[kind], kind, status, at, trace, (), error.message, error.code_of_result)


class ClaimEvaluator:
    """Evaluates the constraints and the claims of safety with the reference. Its methods raise a Refusal."""

    def __init__(self, system: System, reference: Evaluator, wording: TraceFormatter) -> None:
        self._system, self._reference, self._wording = system, reference, wording
        self._config = system.model.config

    def state_of(self, row: Row) -> State:
        return dict(zip(self._system.names, row, strict=True))

    def is_within_constraints(self, row: Row, before: Row | None) -> bool:
        return self.cutting_constraint(row, before) is None

    def cutting_constraint(self, row: Row, before: Row | None) -> str | None:
        """Return the name of the first constraint that is false for a state, or for the step to it."""
        level = {LEVEL: 1} if self._system.level_limits else {}  # the caller bounds the depth
        holds, state = self._reference.holds, {**level, **self.state_of(row)}
        for word in self._config.constraints:
            if not holds(word.text, state):
                return word.text
        for word in self._config.action_constraints:
            if before is not None and not holds(word.text, {**level, **self.state_of(before)}, state):
                return word.text
        return None

    def check_comparable(self, state: State, span: Span | None) -> None:
        """Raise Undefined if a set in a state has incomparable values."""
        for name, value in state.items():
            if kinds := incomparable_within(value, self._system.model.order):
                if isinstance(kinds, InexactNumber):
                    error = incomparable_error(kinds)
                    raise Undefined(error.message, span, error.hint)
                message = "`{}` gets a set that has both {} and {}".format(name, *kinds)
                raise Undefined(message, span, incomparable_error(kinds).hint)

    def violation_at_end(self, claim: Claim, run: Sequence[Row]) -> PropertyResult | None:
        """Return the result without a trace if the end of a run violates a claim of safety, or else None."""
        is_invariant = any(word.text == claim.origin for word in self._config.invariants)
        form = Form.NOW if is_invariant or claim.level is ClaimLevel.INITIALLY else Form.ALWAYS
        is_of_step = claim.level is ClaimLevel.IN_STEPS
        states = [*map(self.state_of, run[-2 if is_of_step else -1 :])]
        if (reason := self._reference.explain_violation(claim.origin, states, len(states) - 1, {form})) is None:
            return None
        if is_of_step and len(states) == 2:  # the first false conjunct can be an invariant
            of_step = self._reference.explain_step_violation(claim.origin, *states)
            if of_step is None and any(self._reference.explain_violation(claim.origin, [x], 0, {form}) for x in states):
                return None
            reason = of_step or reason
        clause = self._wording.clause(reason, is_of_step=is_of_step)
        return replace(undecided_result(claim), status=Status.VIOLATED, clauses=(clause,))

    def may_stop_in_violation(self, claim: Claim, run: Sequence[Row]) -> bool:
        """Whether it is fair to stay in the last state of a run forever, and that violates a claim of liveness."""
        states, last = [*map(self.state_of, run)], len(run) - 1
        is_fair = self._reference.violated_fairness(states, last) is None
        return is_fair and self._reference.explain_violation(claim.origin, states, last, {Form.LIVENESS}) is not None

    def ends_in_witness(self, condition: PossibleCondition, run: Sequence[Row]) -> bool:
        """Whether the last state or step of a run satisfies a condition, within the constraints."""
        rows = run[-2 if condition.is_of_steps else -1 :]
        if condition.is_of_steps and len(rows) < 2:
            return False
        is_within = self.is_within_constraints(rows[-1], rows[0] if condition.is_of_steps else None)
        return is_within and self._reference.holds(condition.name, *map(self.state_of, rows))


class Replay(ClaimEvaluator):
    """Confirms the runs of a search with the reference evaluator, and makes results of them.

    Its methods raise Difference if the module does not confirm a run, and a Refusal if it cannot be evaluated.
    """

    def __init__(self, system: System, reference: Evaluator, traces: TraceBuilder) -> None:
        super().__init__(system, reference, traces)
        self.traces = traces

    def successors(self, row: Row) -> Iterator[Row]:
        before = self.state_of(row)
        level = [] if (current_level := before.get(LEVEL)) is None else [int(current_level) + 1]  # type: ignore[arg-type]
        return ((*state.values(), *level) for state in self._reference.successors(before))

    # --- findings -----------------------------------------------------------------------------------

    def confirm_violation(self, claim: Claim, run: Sequence[Row]) -> PropertyResult:
        try:
            self.check_run(run)
            result = self.violation_at_end(claim, run)
        except Undefined:
            return self.confirm_error(run)
        if result is None:
            raise Difference(f"a counterexample of the search does not violate `{claim.name}` in the module")
        return self._add_slice(replace(result, trace=self.traces.trace(run)), run, claim.origin)

    def confirm_witness(self, condition: PossibleCondition, run: Sequence[Row]) -> PropertyResult:
        try:
            self.check_run(run)
            if not self.ends_in_witness(condition, run):
                raise Difference(f"a witness of the search does not satisfy `{condition.name}` in the module")
        except Undefined:
            return self.confirm_error(run)
        return replace(condition.undecided_result, status=Status.REACHED, trace=self.traces.trace(run))

    def confirm_deadlock(self, run: Sequence[Row]) -> PropertyResult:
        try:
            self.check_run(run)
            if any(True for _ in self.successors(run[-1])):
                raise Difference("a deadlock of the search has a step in the module")
        except Undefined:
            return self.confirm_error(run)
        return self._add_slice(replace(DEADLOCK_RESULT, status=Status.VIOLATED, trace=self.traces.trace(run)), run)

    def confirm_liveness_violation(self, claim: Claim, lasso: Lasso) -> PropertyResult:
        try:
            states = self.confirm_behaviour(lasso)
            reason = self._reference.explain_violation(claim.origin, states, lasso.loop_from, {Form.LIVENESS})
        except Undefined as error:
            return self._error_result(error, lasso.states)
        if reason is None:
            raise Difference(f"a counterexample of the search does not violate `{claim.name}` in the module")
        trace = self.traces.trace(lasso.states, lasso.loop_from)
        note = self.traces.untaken_steps_note(lasso)
        clause = self.traces.clause(reason, is_of_step=False)
        result = replace(undecided_result(claim), status=Status.VIOLATED, trace=trace, clauses=(clause,), message=note)
        return self._add_slice(result, lasso.states, claim.origin)

    def _add_slice(self, result: PropertyResult, run: Sequence[Row], formula: str = "") -> PropertyResult:
        return add_slice(result, formula, self._system.model, [*map(self.state_of, run)])

    def confirm_behaviour(self, lasso: Lasso) -> list[State]:
        """Check that a lasso satisfies the whole specification, and return its different states."""
        self.check_run(lasso.states)
        states = [*map(self.state_of, lasso.states[: max(lasso.loop_from + 1, len(lasso.states) - 1)])]
        if lasso.states[-1] != lasso.states[lasso.loop_from]:
            raise Difference("a loop of the search does not return to its first state")
        if span := self._reference.violated_fairness(states, lasso.loop_from):
            raise Difference(f"a fair run of the search violates the specification at {span.place}")
        return states

    def check_run(self, run: Sequence[Row]) -> None:
        """Raise Difference unless the states are a run of the module."""
        first = {name: value for name, value in self.state_of(run[0]).items() if name != LEVEL}
        if not self._reference.is_initial(first) or any(b not in self.successors(a) for a, b in pairwise(run)):
            raise Difference("a run of the search is not a run of the module")

    # --- errors -------------------------------------------------------------------------------------

    def confirm_error(self, run: Sequence[Row]) -> PropertyResult:
        """Return the result for the first undefined operation on a run. Raises NoValue if the module has none there."""
        for end in (len(run),) if self._is_run(run) else range(1, len(run) + 1):
            try:
                if result := self._error_at_end(run[:end]):
                    return result
            except Undefined as error:
                return self._error_result(error, run[:end])
        raise NoValue

    def initial_error(self) -> Exception:
        """Return the exception to raise if the search has failed to list the initial states."""
        try:
            for state in self._reference.initial_states():
                self.check_comparable(state, self._system.model.behaviour().inits[0].expr.span)
                self.is_within_constraints((*state.values(), *[1] * self._system.has_level), None)
        except Undefined as error:
            return error
        return NoValue()

    def _is_run(self, run: Sequence[Row]) -> bool:
        try:
            self.check_run(run)
        except Undefined:
            return False
        return True

    def _error_at_end(self, run: Sequence[Row]) -> PropertyResult | None:
        """Evaluate all that a search does in the last state. In one that a constraint cuts, that is only safety.

        Raises an error in that state, and returns the result for a constraint that is undefined after one more step.
        """
        system = self._system
        last = run[-1]
        before = run[-2] if len(run) > 1 else None
        for claim in system.safety_claims:
            if claim.level is not ClaimLevel.INITIALLY or before is None:
                self.violation_at_end(claim, run)
        for condition in system.possible:
            self.ends_in_witness(condition, run)
        if not self.is_within_constraints(last, before):
            return None
        for word in filter(None, [self._config.view]):
            self._reference.value(word.text, self.state_of(last))
        for after in self.successors(last):
            self.check_comparable(self.state_of(after), system.model.behaviour().next.expr.span)
            try:
                self.is_within_constraints(after, last)
            except Undefined as error:
                return self._error_result(error, [*run, after])
        for length in (1, 2) if system.liveness_claims else ():
            states = [*map(self.state_of, run[-length:])]
            self._reference.evaluate_liveness([claim.origin for claim in system.liveness_claims], states)
        return None

    def _error_result(self, error: Undefined, run: Sequence[Row]) -> PropertyResult:
        return self._add_slice(error_result(error, self.traces.trace(run)), run)
