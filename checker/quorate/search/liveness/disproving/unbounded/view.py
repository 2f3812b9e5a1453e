"""The keys by which states are merged for one clause of a property."""

from collections.abc import Hashable, Iterator
from itertools import islice
from typing import NamedTuple

from quorate.interpret.closures import Env
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.search.liveness.disproving.longer.resizing import initial_states
from quorate.search.liveness.disproving.unbounded.abstract_states import AbstractState, Ranks
from quorate.search.liveness.disproving.unbounded.system import UnboundedSystem
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.replay import Violation, violation_of
from quorate.support.frozen import frozen


@frozen
class ClauseChoice:
    """A clause of a property for one valuation and one choice of its names."""

    property_: ir.Liveness
    clause: ir.LeadsTo
    valuation: int
    names: Env


def clause_choices(instance: Interpreter, property_: ir.Liveness) -> Iterator[ClauseChoice]:
    """Yield each clause for each valuation of the instance and each choice of its names."""
    for valuation in range(len(instance.instance.valuations)):
        for state in islice(initial_states(instance, valuation), 1):
            for clause in property_.clauses:
                for names in bindings(instance, clause.binders, state, {}):
                    yield ClauseChoice(property_, clause, valuation, names)


class MergeKey(NamedTuple):
    """The key of a state. States with equal keys are merged.

    `pending`: the premise was true, and the goal was false since. `again`: a loop can begin here; see `Violation`.
    """

    pattern: Hashable
    pending: bool
    assumed: bool
    again: bool


class ClauseView:
    """The states of a system as they matter for a target."""

    def __init__(self, system: UnboundedSystem, target: ClauseChoice) -> None:
        self.system, self.target = system, target
        self.fixed = system.fixed_elements(target.valuation, target.clause.binders, target.names)
        self.violation: Violation = violation_of(system.interpreter, target.property_, target.clause, target.names)

    def abstract_state(self, state: State) -> AbstractState:
        return self.system.abstract_state(state, self.fixed)

    def key(self, state: State, before: MergeKey | None) -> MergeKey:
        """Return the key of a state that follows one with the key `before`, or is initial. Raises EvaluationError."""
        premise = self.violation.premise
        begun = before is None if premise is None else premise(state)
        pending = (begun or (before is not None and before.pending)) and not self.violation.goal(state)
        assumed = pending and self.violation.assumed(state)
        return MergeKey(self.abstract_state(state).pattern, pending, assumed, assumed and self.violation.again(state))

    def name(self, group: Group, outline: AbstractState) -> tuple[Hashable, Ranks]:
        """Return a fairness group with ranks in place of elements."""
        parameters = self.system.group_parameters(group)
        return (group[0], parameters.shape), outline.ranks(parameters.elements)
