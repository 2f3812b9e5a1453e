"""The witness of a proof of liveness: a run in which the premise is true, and then or later all of `assuming`.

If the states are few, one fair run must have both (`fairness`).

The interpreter searches some instances breadth first. If their states are too many, it is enough to have a state in
which the premise, `assuming` and all invariants are true. For unbounded orders, see `liveness.order_ends`.
"""

from collections.abc import Callable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from contextlib import suppress
from dataclasses import replace
from enum import Enum, auto
from functools import cached_property
from itertools import chain
from typing import assert_never

from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.ir import build
from quorate.language.passes.pipelines import prepare_for_fair_graphs
from quorate.language.passes.slow_turns import with_partial_synchrony
from quorate.prove.kernel import MissingWitness
from quorate.prove.liveness.order_ends import OrderEndAnalysis, clause_conditions, premise_of
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.values import SymbolicValue
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import invariants_and_lemmas
from quorate.prove.witness.existence import solver_finds_witness
from quorate.prove.witness.fairness import has_fair_run
from quorate.prove.witness.proposals import (
    CONFIRMATION_ERRORS,
    Proposal,
    declared_proposals,
    proposals_from_scopes,
    small_proposals,
)
from quorate.prove.witness.start import InitialStateSearch
from quorate.search.answer import TooManyStates
from quorate.search.liveness.queries import UndefinedFormula
from quorate.support.breadth_first import BreadthFirst
from quorate.support.work import PER_SECOND, Meter

_WORK_PER_INSTANCE = PER_SECOND // 2  # for each instance
_WORK_PER_STATE = 20
_MAX_VALUATIONS = 64


class _SearchOutcome(Enum):
    """The result of the search in one instance."""

    FAIR_RUN = auto()
    RUN = auto()  # there are too many states to say whether a fair run continues it
    NO_FAIR_RUN = auto()
    NO_RUN = auto()
    UNDECIDED = auto()
    REJECTED = auto()  # the interpreter found no values of the constants


def find_missing_run_witness(starts: InitialStateSearch, property_: ir.Liveness) -> MissingWitness | None:
    """What is missing from a witness for a property with one clause, in a spec that has an initial state, or None."""
    search, spec = _RunSearch(starts, property_), starts.plan.spec
    instances, guessed = declared_proposals(spec), small_proposals(spec, {})
    if any(search.outcome_for(each) in (_SearchOutcome.FAIR_RUN, _SearchOutcome.RUN) for each in instances):
        return None
    is_unfair = False  # if so, only a fair run is better evidence
    for each in chain(instances, guessed, [*starts.witnesses], search.witness_state_proposals()):
        found = search.outcome_for(each)
        if found is _SearchOutcome.FAIR_RUN or (found is _SearchOutcome.RUN and not is_unfair):
            return None
        is_unfair |= found is _SearchOutcome.NO_FAIR_RUN
    if is_unfair:
        return MissingWitness.FAIR_RUN
    first = instances or [each for each in guessed if search.outcome_for(each) is not _SearchOutcome.REJECTED][:1]
    is_open = not first or any(search.outcome_for(each) is not _SearchOutcome.NO_RUN for each in first)
    return None if is_open and search.has_witness_state() else MissingWitness.RUN


class _RunSearch:
    def __init__(self, starts: InitialStateSearch, property_: ir.Liveness) -> None:
        self.starts = starts
        self.plan = starts.plan
        self.property_ = property_
        self.ends = OrderEndAnalysis(starts.plan.spec)
        self.clause = property_.clauses[0]
        self.results: dict[int, tuple[Proposal, _SearchOutcome]] = {}

    def outcome_for(self, proposal: Proposal) -> _SearchOutcome:
        if id(proposal) not in self.results:
            self.results[id(proposal)] = proposal, self._search_instance(proposal)
        return self.results[id(proposal)][1]

    def _search_instance(self, proposal: Proposal) -> _SearchOutcome:
        meter, failure = Meter(_WORK_PER_INSTANCE), _SearchOutcome.REJECTED
        with suppress(*CONFIRMATION_ERRORS):
            spec = prepare_for_fair_graphs(self.plan.spec, proposal.decl)
            if self.property_.slow and (self.property_.assumed or self.property_.excluded):  # they may contradict it
                spec = with_partial_synchrony(spec, self.property_)
            interpreter = proposal.make_interpreter(spec, meter, _MAX_VALUATIONS)
            failure = _SearchOutcome.UNDECIDED
            is_assumed = interpreter.predicate(self.property_.assumed)
            for state, has_begun in self._explore_states(interpreter, meter):
                if has_begun and is_assumed(state):
                    return self._check_fairness(Interpreter(interpreter.instance))
            return (
                _SearchOutcome.NO_RUN
                if len(interpreter.instance.valuations) < _MAX_VALUATIONS
                else _SearchOutcome.UNDECIDED
            )
        return failure

    def _explore_states(self, interpreter: Interpreter, meter: Meter) -> Iterator[tuple[State, bool]]:
        """The states of the runs that are also runs without an end, each with whether the premise has been true."""
        spec, is_spare = interpreter.spec, _make_headroom_test(interpreter, self.ends.spared_orders)
        begins = interpreter.predicate((premise_of(self.plan.spec, self.clause, self.ends.spared_orders),))
        blind = {n for n, action in enumerate(spec.actions) if not self.ends.is_observed_in(action, spec)}
        found = BreadthFirst[tuple[State, bool]]()

        def enter(node: tuple[State, bool], parent: tuple[State, bool] | None) -> Iterator[tuple[State, bool]]:
            meter.spend(_WORK_PER_STATE)
            if node not in found and is_spare(node[0]):
                found.add(node, parent)
                yield node

        for state in interpreter.initial():
            yield from enter((state, begins(state)), None)
        for (state, has_begun), _ in found:
            for step in interpreter.enabled_steps(state):
                if step.action in blind:
                    is_begun = has_begun or (self.clause.premise is not None and begins(step.state))
                    yield from enter((step.state, is_begun), (state, has_begun))

    def _check_fairness(self, interpreter: Interpreter) -> _SearchOutcome:
        if not self.property_.assumed and not self.property_.excluded:
            return _SearchOutcome.FAIR_RUN
        with suppress(TooManyStates, UndefinedFormula, *CONFIRMATION_ERRORS):
            begun = (
                state for state, has_begun in self._explore_states(interpreter, Meter(_WORK_PER_INSTANCE)) if has_begun
            )
            has_headroom = _make_headroom_test(interpreter, self.ends.unbounded)
            property_ = interpreter.spec.liveness[0] if self.property_.slow else self.property_
            if has_fair_run(interpreter, property_, begun, has_headroom):
                return _SearchOutcome.FAIR_RUN
            return (
                _SearchOutcome.NO_FAIR_RUN
                if any(map(has_headroom, interpreter.initial()))
                else _SearchOutcome.UNDECIDED
            )
        return _SearchOutcome.RUN

    # --- single states

    def has_witness_state(self) -> bool:
        """Whether a single state can take the place of a run that is too long, or whose states are too large."""
        spec, clause = self.plan.spec, self.clause
        if self.ends.observed_orders:
            return False  # the state may need an end
        has_names = not any(
            b.domain is not None or nonempty_type_conditions(b.type, spec, b.span) for b in clause.binders
        )
        is_trivial = has_names and all(map(_is_true, (*clause_conditions(spec, clause), *self.property_.assumed)))
        if is_trivial and not self.ends.spared_orders:
            return True  # each initial state is one
        if self._witness_state is None:
            return not self.ends.spared_orders and solver_finds_witness(
                self.plan, (*self._witness_facts, *self.plan.initial), {}
            )
        return self.outcome_for(self._witness_state) in (
            _SearchOutcome.UNDECIDED,
            _SearchOutcome.REJECTED,
        ) and self.starts.confirm_proposal(self._witness_state)

    def witness_state_proposals(self) -> Iterator[Proposal]:
        """A confirmed state from a finite scope, if there is one. Its instance has the sizes that the formulas need."""
        if self._witness_state is not None:
            yield self._witness_state

    @cached_property
    def _witness_state(self) -> Proposal | None:
        return next(
            filter(
                self._is_witness_state, proposals_from_scopes(self.plan, self._witness_facts, self._symbolic_state, {})
            ),
            None,
        )

    @property
    def _symbolic_state(self) -> Mapping[str, SymbolicValue]:
        """The state of the formulas. For a clause with `initially`, it is an initial state."""
        return self.plan.state if self.clause.initially is None else self.plan.start

    @cached_property
    def _witness_facts(self) -> tuple[Assumption, ...]:
        plan, formula = self.plan, build.all_of((premise_of(self.plan.spec, self.clause), *self.property_.assumed))
        wanted = Assumption("wanted", plan.evaluator.truth(formula, Environment({}, self._symbolic_state.__getitem__)))
        state = (*plan.ranges, *plan.invariants) if self.clause.initially is None else plan.initial
        return (*plan.axioms, *state, wanted)

    def _is_witness_state(self, proposal: Proposal) -> bool:
        spec, is_first = self.plan.spec, self.clause.initially is not None
        invariants = (
            clause for p in invariants_and_lemmas(spec) if p.name not in self.plan.refused for clause in p.clauses
        )
        premise = premise_of(self.plan.spec, self.clause, self.ends.spared_orders)
        formulas = (*(spec.initially if is_first else invariants), premise, *self.property_.assumed)
        with suppress(*CONFIRMATION_ERRORS):
            interpreter = proposal.make_interpreter(replace(spec, actions=()), Meter(4 * _WORK_PER_INSTANCE))
            state = proposal.proposed_state(interpreter, initial=is_first)
            return (
                state is not None
                and _make_headroom_test(interpreter, self.ends.spared_orders)(state)
                and interpreter.holds(formulas, state)
            )
        return False


def _is_true(formula: ir.Expr) -> bool:
    return isinstance(formula, ir.Const) and formula.value is True


def _make_headroom_test(interpreter: Interpreter, orders: AbstractSet[str]) -> Callable[[State], bool]:
    """The test that a state and its valuation leave the last elements of some orders unused."""
    spec = interpreter.spec

    def has_headroom(state: State) -> bool:
        valuation = interpreter.instance.valuations[state[-1]]
        values = [(c.type, valuation.constants[c.name]) for c in spec.constants]
        values += [(v.type, value) for v, value in zip(spec.variables, state, strict=False)]
        return all(
            valuation.domains.sizes[name] > 1
            and not any(_contains_last_element(valuation.domains, name, *each) for each in values)
            for name in orders
        )

    return has_headroom if orders else lambda _: True


def _contains_last_element(domains: Domains, order: str, type_: ty.Type, value: Value) -> bool:
    """Whether the last element of the order is a part of the value, other than as a key or in the entry at that key.

    The members of a set of elements count as keys.
    """
    own = ty.Order(order)
    if value is None or own not in ty.types_in(type_, domains.spec):
        return False
    parts: Iterator[tuple[ty.Type, Value]]
    match type_:
        case ty.Order():
            return bool(value == domains.sizes[order] - 1)
        case ty.Option(item):
            parts = iter([(item, value)])
        case ty.Record() | ty.Message():
            parts = zip((field for _, field in domains.fields(type_)), value, strict=True)
        case ty.Set(item):
            parts = ((item, each) for each in value if item != own)
        case ty.Map(key, item):
            parts = ((item, each) for each in (value[:-1] if key == own else value))
        case ty.Seq(index, item):
            parts = chain([(index, len(value))], ((item, each) for each in value))
        case ty.Bag(item):
            parts = ((item, message) for message, _ in value)
        case ty.Queue():
            parts = ((ty.Message(kind), message) for kind, message in value)
        case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Enum() | ty.Quorum():
            return True  # these have no element of an order
        case _:
            assert_never(type_)
    return any(_contains_last_element(domains, order, *each) for each in parts)
