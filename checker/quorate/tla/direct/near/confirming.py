"""Replays the failures of the search with the reference evaluator, and makes results of obligations of them."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

from quorate.interpret.spans import span_place
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import Row, Successor
from quorate.tla.direct.model.system import Claim, ClaimLevel
from quorate.tla.direct.near.model import Conjunct
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.errors import FalseAssertion, Refusal
from quorate.tla.loading import LoadedModule
from quorate.tla.reference.reasons import FalseConjunct, Reason
from quorate.tla.reference.temporal import Form
from quorate.tla.reporting.clauses import path_text, reason_to_clause
from quorate.tla.reporting.slicing import add_slice
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import Function, Order, State, Value, entries, is_same
from quorate.verdict import Clause, InductionFailure, ObligationResult, PropertyResult, Status, Trace
from quorate.verdict.proof import WITHOUT_SOLVER

_MAX_WORK, _MAX_WORK_OF_STEP = 2_000_000, 100_000


class Finding(NamedTuple):
    """Steps from the `first` state that break a conjunct. Without one, the last step fails, and has only its action.

    The first state is an initial state, or else it is edited from the `reachable` one.
    """

    conjunct: Conjunct | None
    first: Row
    steps: Sequence[Successor]
    reachable: Row | None = None


class Confirmer:
    """Confirms findings in the module as a proof reads it. Runs come first, since a false conjunct is not a premise."""

    def __init__(self, module: LoadedModule, conjuncts: Sequence[Conjunct], traces: TraceBuilder) -> None:
        self._model, self._reference, self._traces = module.model, module.reference, traces
        self._claims = {each.claim.name: each.claim for each in conjuncts}
        self._has_true_assumptions = not module.unchecked
        self._sizes = describe_sizes(module.model)
        self._refuted: list[Conjunct] = []

    def is_refuted(self, conjunct: Conjunct | None) -> bool:
        return conjunct in self._refuted

    def confirm(self, finding: Finding) -> ObligationResult | None:
        """Return the failed obligation, or None if the reference cannot confirm it."""
        with suppress(Refusal), self._reference.work_limit(_MAX_WORK):
            taken = finding.steps if finding.conjunct else finding.steps[:-1]
            rows = [finding.first, *(step.values for step in taken)]
            states = [dict(zip(self._model.variables, row, strict=False)) for row in rows]
            if self._is_run(finding, states) and (clause := self._explain_end(finding.conjunct, states)):
                return self._to_obligation(finding, states, self._traces.trace_with_steps(rows, taken), clause)
        return None

    def _is_run(self, finding: Finding, states: Sequence[State]) -> bool:
        """Whether the steps are those of the module, from an initial state or through states with all premises."""
        if finding.reachable is None:
            with self._reference.without_last_number():
                is_allowed = self._has_true_assumptions and self._reference.is_initial(states[0])
        else:
            with self._reference.list_numbers_past(max(_largest_number((*x.values(),)) for x in states)):
                is_allowed = all(map(self._has_all_premises, states[:-1] if finding.conjunct else states))
        return is_allowed and all(self._reference.is_step(*pair, _MAX_WORK_OF_STEP) for pair in pairwise(states))

    def _has_all_premises(self, state: State) -> bool:
        for claim in (claim for claim in self._claims.values() if claim.level is ClaimLevel.IN_STATES):
            refuted = [conjunct for conjunct in self._refuted if conjunct.claim is claim]
            if not self._is_invariant(claim):
                if not refuted and self._reference.explain_violation(claim.origin, [state], 0, {Form.ALWAYS}):
                    return False
            elif not all(
                any(_is_part(x, y) for y in refuted) for x in self._reference.false_conjuncts(claim.name, state)
            ):
                return False
        return True

    def _is_invariant(self, claim: Claim) -> bool:
        return any(word.text == claim.name for word in self._model.config.invariants)

    def _explain_end(self, conjunct: Conjunct | None, states: Sequence[State]) -> Clause | None:
        """Return the clause that fails at the end, if one does."""
        if conjunct is None:
            return self._find_false_assertion(states[-1])
        reason = self._reason_against(conjunct, states)
        return reason and reason_to_clause(reason, self._model, is_of_step=conjunct.claim.level is ClaimLevel.IN_STEPS)

    def _reason_against(self, conjunct: Conjunct, states: Sequence[State]) -> Reason | None:
        reference, claim = self._reference, conjunct.claim
        if self._is_invariant(claim):
            false = reference.false_conjuncts(claim.name, states[-1])
            return next((each.reason for each in false if each.reason and _is_part(each, conjunct)), None)
        with reference.without_last_number():
            if claim.level is ClaimLevel.IN_STEPS:
                return reference.explain_step_violation(claim.origin, *states[-2:])
            form = Form.NOW if claim.level is ClaimLevel.INITIALLY else Form.ALWAYS
            return reference.explain_violation(claim.origin, states[-1:], 0, {form})

    def _find_false_assertion(self, state: State) -> Clause | None:
        try:
            with self._reference.without_last_number():
                for _ in self._reference.successors(state):
                    pass
        except FalseAssertion as error:
            return Clause(error.message, place=span_place(error.span)) if error.span else None
        return None

    # --- results ------------------------------------------------------------------------------------

    def _to_obligation(
        self, finding: Finding, states: Sequence[State], trace: Trace, clause: Clause
    ) -> ObligationResult:
        conjunct, last = finding.conjunct, self._traces.step(finding.steps[-1]) if finding.steps else None
        if conjunct is None:
            assert last is not None and clause.place is not None
            name, kind = f"{last.action}: the assertion in line {clause.place.line} always holds", "defined"
        elif last is not None:
            name = f"{conjunct.name} by {last.action}"
            kind = "step" if conjunct.claim.level is ClaimLevel.IN_STEPS else "kept"
        else:
            name, kind = conjunct.name + " initially" * (conjunct.claim.level is ClaimLevel.IN_STATES), "initially"
        if finding.reachable is None:
            failure = self._describe_run(conjunct, states, trace, clause)
            self._refuted += filter(None, [conjunct])
        else:
            failure = self._describe_edits(finding.reachable, states, trace, clause)
        return ObligationResult(
            name,
            kind,
            conjunct.claim.name if conjunct else "definedness",
            last.action if last else "",
            Status.VIOLATED,
            WITHOUT_SOLVER,
            place=clause.place,
            action_place=last.place if last else None,
            failure=failure,
        )

    def _describe_run(
        self, conjunct: Conjunct | None, states: Sequence[State], trace: Trace, clause: Clause
    ) -> InductionFailure:
        result = PropertyResult("", "", Status.VIOLATED, trace=trace, clauses=(clause,))
        run = add_slice(result, "", self._model, states).trace
        count = min(len(trace.steps), 1 if conjunct else 0)
        end = replace(trace, states=trace.states[-1 - count :], steps=trace.steps[len(trace.steps) - count :])
        relevant = self._describe_state(states[-1 - count :], clause, ())
        return InductionFailure(end, self._sizes, relevant, clause, True, run, run_clauses=(clause,))

    def _describe_edits(
        self, reachable: Row, states: Sequence[State], trace: Trace, clause: Clause
    ) -> InductionFailure:
        edits = {
            name: [*_describe_difference(name, (), old, states[0][name], self._model.order)]
            for name, old in zip(self._model.variables, reachable, strict=False)
        }
        relevant = self._describe_state(states, clause, (name for name in edits if edits[name]))
        facts = tuple(fact for each in edits.values() for fact in each)
        return InductionFailure(trace, self._sizes, relevant, clause, edits=facts)

    def _describe_state(self, states: Sequence[State], clause: Clause, edited: Iterable[str]) -> tuple[str, ...]:
        """Return the variables of the first state that are edited, or that the steps or the clause read."""
        names = {*edited, *(part.variable for part in clause.reads)}
        try:
            with self._reference.work_limit(_MAX_WORK_OF_STEP):
                names.update(name for pair in pairwise(states) for name, _ in self._reference.deciding_parts(*pair))
        except Refusal:
            names.clear()
        shown = (name for name in self._model.variables if name in names or not (names and clause.reads))
        return tuple(f"{name} = {self._model.order.text(states[0][name])}" for name in shown)


def describe_sizes(model: Model) -> tuple[tuple[str, str], ...]:
    """Return the settings that are sets, numbers or Booleans. A large configuration has dozens of others."""
    settings = ((each.name.written, each.value) for each in model.config.settings)
    return tuple((name, model.order.text(value)) for name, value in settings if isinstance(value, frozenset | int))


def _largest_number(value: Value) -> int:
    if isinstance(value, tuple | Function):
        return max(map(_largest_number, (*entries(value), *entries(value).values())), default=0)
    if isinstance(value, frozenset):
        return max(map(_largest_number, value), default=0)
    return abs(value) if isinstance(value, int) else 0


def _is_part(false: FalseConjunct, conjunct: Conjunct) -> bool:
    """Whether a false formula of the reference belongs to a conjunct. Only its place may include parentheses."""
    if (written := conjunct.written) is None:
        return True
    is_inner = any(_lies_within(span, written) for span in false.within)
    return is_inner or any(_lies_within(written, span) for span in false.within[-1:])


def _lies_within(inner: Span, outer: Span) -> bool:
    start = inner.line, inner.column
    is_inside = (outer.line, outer.column) <= start < (outer.end_line, outer.end_column)
    return is_inside and inner.source.name == outer.source.name


def _describe_difference(name: str, keys: tuple[Value, ...], old: Value, new: Value, order: Order) -> Iterator[str]:
    """Yield the formulas that are true for the new value of a place, and false for the old one."""
    place, text = path_text(name, keys, order), order.text
    if is_same(old, new):
        return
    if isinstance(old, frozenset) and isinstance(new, frozenset):
        yield from (f"{text(each)} \\in {place}" for each in order.sorted(new - old))
        yield from (f"{text(each)} \\notin {place}" for each in order.sorted(old - new))
    elif isinstance(old, tuple | Function) and isinstance(new, tuple | Function) and _is_alike(old, new):
        before, after = entries(old), entries(new)
        for key in order.sorted(after):
            if key in before:
                yield from _describe_difference(name, (*keys, key), before[key], after[key], order)
            else:
                yield f"{path_text(name, (*keys, key), order)} = {text(after[key])}"
        yield from (f"{text(key)} \\notin DOMAIN {place}" for key in order.sorted(before) if key not in after)
    else:
        yield f"{place} = {text(new)}"


def _is_alike(old: tuple[Value, ...] | Function, new: tuple[Value, ...] | Function) -> bool:
    """Whether a function is best described by its entries that differ."""
    if isinstance(old, tuple) and isinstance(new, tuple) and len(old) != len(new):
        return old in (new[:-1], new[:-2]) or new == old[:-1]
    return len(entries(old).keys() ^ entries(new).keys()) <= 1
