"""The interface for finding fair runs of an instance, which the check of liveness uses."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Protocol

from quorate.interpret.closures import Env
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.search.liveness.fair_steps import FairSteps
from quorate.support.budget import Budget, Limit, Stopped
from quorate.support.frozen import frozen


@frozen
class RunQuery:
    """A query for fair runs that satisfy the assumptions of a property. With a `clause`, they must violate it.

    With `within_bounds`, a step that a bound of the instance disables does not count as enabled.
    `needed` is for `dead_end`, and has the names of some steps.
    """

    property_: ir.Liveness
    clause: ir.LeadsTo | None
    within_bounds: bool = False
    needed: frozenset[str] = frozenset()


@frozen
class FoundRun:
    """A run, with the values of the names that the clause binds. `loop_from` is as in `Trace`."""

    states: tuple[State, ...]
    loop_from: int
    names: Env


@frozen
class TruncatedRun:
    """A run that keeps the goal of a clause pending until a bound stops it. It may go on like this without the bound.

    `passes` says how often all fair steps had their turn on some way to its last state. Most of them are never
    followed, so the `states` are unpacked when they are read.
    """

    clause: ir.LeadsTo
    names: Env
    passes: int
    states: Iterable[State]


@frozen
class ApproximateRun:
    """A fair run of the `instance` of an over-approximation, which violates a clause there. It need not be real."""

    instance: Instance
    clause: ir.LeadsTo
    names: Env
    run: Run
    loop_from: int


class UndefinedFormula(Exception):
    """A formula is undefined in the last state of a run."""

    def __init__(self, run: tuple[State, ...], error: EvaluationError) -> None:
        super().__init__(error.message)
        self.run, self.error = run, error


class GraphUnfinished(Stopped):
    """A limit is reached while the graph is built, which has so many `states`."""

    def __init__(self, limit: Limit, states: int, budget: Budget | None = None) -> None:
        super().__init__(limit, budget)
        self.states = states


@contextmanager
def counting_states_on_stop(states: Callable[[], int]) -> Iterator[None]:
    """Run a block that builds a graph, and raise GraphUnfinished in place of Stopped."""
    try:
        yield
    except Stopped as stop:
        raise GraphUnfinished(stop.limit, states(), stop.budget) from None


class FairRuns(Protocol):
    """The fair runs of an instance. Its methods may raise Stopped and UndefinedFormula.

    `notes` are sentences to show with the results. `states` is the size of the graph.
    """

    notes: tuple[str, ...]
    states: int

    def find(self, query: RunQuery) -> FoundRun | None:
        """Return a run that the query describes: one that stops if there is any. None if there is no run."""

    def dead_end(self, query: RunQuery) -> Sequence[State] | None:
        """Return a shortest run to a state from which no fair run satisfies the assumptions, nor might beyond a bound.

        With a clause, its goal is pending in this state. If steps are `needed`, one of them is enabled there, no bound
        excuses the state, and the fair run must be unaided: it takes only fair steps, except from states in which an
        assumption is false.
        """

    def truncated_runs(self, property_: ir.Liveness) -> Iterator[TruncatedRun]:
        """Yield some truncated runs for the search beyond the bounds, or none."""

    def has_true_premise(self, clause: ir.LeadsTo) -> bool:
        """Return whether the premise of a clause is true in some state."""

    def bound_disables_fair_step(self) -> bool:
        """Return whether a bound of the instance disables a fair step."""

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        """Return whether a bound of the instance disables any step.

        With a clause: in a state in which its goal is pending.
        """

    def close(self) -> None:
        """Free the memory that it uses outside of Python."""


type RunsOf = Callable[[FairSteps, int | None], FairRuns]
"""Searches an instance, or at most so many of its states. Raises Stopped, TooManyStates and UndefinedFormula."""
