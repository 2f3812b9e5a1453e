"""The witness of a proof of liveness: a run in which the premise is true, and then or later all of `assuming`.

If the states are few, one fair run must have both (`fairness`).

The interpreter searches some instances breadth first. If their states are too many, it is enough to have a state in
which the premise, `assuming` and all invariants are true. For endless orders, see `liveness.ends`.
"""

from __future__ import annotations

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
from quorate.prove.kernel import Lack
from quorate.prove.liveness.ends import Ends, conditions_of, premise_of
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.values import SymbolicValue
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import stated
from quorate.prove.witness.existence import exists
from quorate.prove.witness.fairness import has_fair_run
from quorate.prove.witness.proposals import UNCONFIRMED, Proposal, declared, from_scopes, small
from quorate.prove.witness.start import Starts
from quorate.search.answer import TooManyStates
from quorate.search.liveness.questions import Undefined
from quorate.support.work import PER_SECOND, Meter

_WORK = PER_SECOND // 2  # for each instance
_PER_STATE = 20
_WORLDS = 64


class _Found(Enum):
    """The result of the search in one instance."""

    FAIR_RUN = auto()
    RUN = auto()  # there are too many states to say whether a fair run continues it
    NO_FAIR_RUN = auto()
    NO_RUN = auto()
    UNDECIDED = auto()
    REJECTED = auto()  # the interpreter found no values of the constants


def lack_of_run(starts: Starts, property_: ir.Liveness) -> Lack | None:
    """What is missing from a witness for the property, in a spec that has an initial state; None if there is one."""
    search, spec = _RunSearch(starts, property_), starts.plan.spec
    instances, guessed = declared(spec), small(spec, {})
    if any(search.result(each) in (_Found.FAIR_RUN, _Found.RUN) for each in instances):
        return None
    is_unfair = False  # if so, only a fair run is better evidence
    for each in chain(instances, guessed, [*starts.found], search.states()):
        found = search.result(each)
        if found is _Found.FAIR_RUN or (found is _Found.RUN and not is_unfair):
            return None
        is_unfair |= found is _Found.NO_FAIR_RUN
    if is_unfair:
        return Lack.FAIR_RUN
    first = instances or [each for each in guessed if search.result(each) is not _Found.REJECTED][:1]
    is_open = not first or any(search.result(each) is not _Found.NO_RUN for each in first)
    return None if is_open and search.has_state() else Lack.RUN


class _RunSearch:
    def __init__(self, starts: Starts, property_: ir.Liveness) -> None:
        self.starts, self.plan, self.property_, self.ends = starts, starts.plan, property_, Ends(starts.plan.spec)
        self.clause = property_.clauses[0]
        self.results: dict[int, tuple[Proposal, _Found]] = {}

    def result(self, proposal: Proposal) -> _Found:
        if id(proposal) not in self.results:
            self.results[id(proposal)] = proposal, self._searched(proposal)
        return self.results[id(proposal)][1]

    def _searched(self, proposal: Proposal) -> _Found:
        meter, failure = Meter(_WORK), _Found.REJECTED
        with suppress(*UNCONFIRMED):
            spec = prepare_for_fair_graphs(self.plan.spec, proposal.decl)
            interpreter = proposal.interpreter(spec, meter, _WORLDS)
            failure = _Found.UNDECIDED
            is_assumed = interpreter.predicate(self.property_.assumed)
            for state, has_begun in self._states(interpreter, meter):
                if has_begun and is_assumed(state):
                    return self._fairness(Interpreter(interpreter.instance))
            return _Found.NO_RUN if len(interpreter.instance.valuations) < _WORLDS else _Found.UNDECIDED
        return failure

    def _states(self, interpreter: Interpreter, meter: Meter) -> Iterator[tuple[State, bool]]:
        """The states of the runs that are also runs without an end, each with whether the premise has been true."""
        spec, is_spare = interpreter.spec, _spare(interpreter, self.ends.spared)
        begins = interpreter.predicate((premise_of(self.plan.spec, self.clause, self.ends.spared),))
        blind = {n for n, action in enumerate(spec.actions) if not self.ends.is_observed_in(action, spec)}
        found: list[tuple[State, bool]] = []
        seen: set[tuple[State, bool]] = set()

        def entered(state: State, has_begun: bool) -> Iterator[tuple[State, bool]]:
            meter.spend(_PER_STATE)
            if (state, has_begun) not in seen and is_spare(state):
                seen.add((state, has_begun))
                found.append((state, has_begun))
                yield state, has_begun

        for state in interpreter.initial():
            yield from entered(state, begins(state))
        for state, has_begun in found:  # grows
            for step in interpreter.enabled_steps(state):
                if step.action in blind:
                    is_begun = has_begun or (self.clause.premise is not None and begins(step.state))
                    yield from entered(step.state, is_begun)

    def _fairness(self, interpreter: Interpreter) -> _Found:
        if not self.property_.assumed and not self.property_.excluded:
            return _Found.FAIR_RUN
        with suppress(TooManyStates, Undefined, *UNCONFIRMED):
            begun = (state for state, has_begun in self._states(interpreter, Meter(_WORK)) if has_begun)
            room = _spare(interpreter, self.ends.endless)
            if has_fair_run(interpreter, self.property_, begun, room):
                return _Found.FAIR_RUN
            return _Found.NO_FAIR_RUN if any(map(room, interpreter.initial())) else _Found.UNDECIDED
        return _Found.RUN

    # --- single states

    def has_state(self) -> bool:
        """Whether a single state can take the place of a run that is too long, or whose states are too large."""
        spec, clause = self.plan.spec, self.clause
        if self.ends.observed:
            return False  # the state may need an end
        has_names = not any(
            b.domain is not None or nonempty_type_conditions(b.type, spec, b.span) for b in clause.binders
        )
        is_trivial = has_names and all(map(_is_true, (*conditions_of(spec, clause), *self.property_.assumed)))
        if is_trivial and not self.ends.spared:
            return True  # each initial state is one
        if self._state is None:
            return not self.ends.spared and exists(self.plan, (*self._facts, *self.plan.initial), {})
        return self.result(self._state) in (_Found.UNDECIDED, _Found.REJECTED) and self.starts.confirm(self._state)

    def states(self) -> Iterator[Proposal]:
        """A confirmed state from a finite scope, if there is one. Its instance has the sizes that the formulas need."""
        if self._state is not None:
            yield self._state

    @cached_property
    def _state(self) -> Proposal | None:
        return next(filter(self._is_state, from_scopes(self.plan, self._facts, self._symbolic, {})), None)

    @property
    def _symbolic(self) -> Mapping[str, SymbolicValue]:
        """The state of the formulas. For a clause with `initially`, it is an initial state."""
        return self.plan.state if self.clause.initially is None else self.plan.start

    @cached_property
    def _facts(self) -> tuple[Assumption, ...]:
        plan, formula = self.plan, build.all_of((premise_of(self.plan.spec, self.clause), *self.property_.assumed))
        wanted = Assumption("wanted", plan.evaluator.truth(formula, Environment({}, self._symbolic.__getitem__)))
        state = (*plan.ranges, *plan.invariants) if self.clause.initially is None else plan.initial
        return (*plan.axioms, *state, wanted)

    def _is_state(self, proposal: Proposal) -> bool:
        spec, is_first = self.plan.spec, self.clause.initially is not None
        invariants = (clause for p in stated(spec) if p.name not in self.plan.refused for clause in p.clauses)
        premise = premise_of(self.plan.spec, self.clause, self.ends.spared)
        formulas = (*(spec.initially if is_first else invariants), premise, *self.property_.assumed)
        with suppress(*UNCONFIRMED):
            interpreter = proposal.interpreter(replace(spec, actions=()), Meter(4 * _WORK))
            state = proposal.state(interpreter, initial=is_first)
            return (
                state is not None
                and _spare(interpreter, self.ends.spared)(state)
                and interpreter.holds(formulas, state)
            )
        return False


def _is_true(formula: ir.Expr) -> bool:
    return isinstance(formula, ir.Const) and formula.value is True


def _spare(interpreter: Interpreter, orders: AbstractSet[str]) -> Callable[[State], bool]:
    """The test that a state and its world leave the last elements of some orders unused."""
    spec = interpreter.spec

    def is_spare(state: State) -> bool:
        world = interpreter.instance.valuations[state[-1]]
        values = [(c.type, world.constants[c.name]) for c in spec.constants]
        values += [(v.type, value) for v, value in zip(spec.variables, state, strict=False)]
        return all(
            world.domains.sizes[name] > 1 and not any(_has_last(world.domains, name, *each) for each in values)
            for name in orders
        )

    return is_spare if orders else lambda _: True


def _has_last(domains: Domains, order: str, type_: ty.Type, value: Value) -> bool:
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
        case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Enum() | ty.Quorum() | ty.Bag() | ty.Queue():
            return True  # the first have no element of an order, and proofs of liveness have no bag or queue
        case _:
            assert_never(type_)
    return any(_has_last(domains, order, *each) for each in parts)
