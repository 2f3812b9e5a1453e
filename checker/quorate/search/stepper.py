"""Single steps of a spec or a module. The state graph is written against this interface.

`interpreted/stepping.py` implements it for specs, and `tla/direct/walks/graphs.py` for modules.
"""

from collections.abc import Collection, Container, Hashable, Iterable, Iterator, Sequence
from typing import Protocol

from quorate.interpret.expansion import Expansion
from quorate.verdict import ShownValue, Step, Variable


class Stepper[State: Hashable](Protocol):
    """The states and steps of one instance, what they show, and their form in reports.

    A *finding* is an index into `goal_names`, `DEADLOCK`, or `ERROR` for an undefined operation. Once a finding has
    been passed as `known`, it may be left out.
    """

    @property
    def goal_names(self) -> Sequence[str]: ...

    def initial_states(self) -> Iterator[State]:
        """Yield the initial states within the constraints. If there is none, raise an error that says why."""

    def successors(self, state: State) -> Expansion: ...

    # --- findings -----------------------------------------------------------------------------------

    def state_findings(self, state: State, known: Container[int] = (), *, is_initial: bool) -> Iterable[int]: ...

    def stuck_findings(self, state: State) -> Iterable[int]:
        """Return the findings of a state without steps: `DEADLOCK`, unless a run may end there."""

    # --- display ------------------------------------------------------------------------------------

    def show_variables(self, state: State) -> tuple[Variable, ...]: ...

    def show_state(self, state: State) -> tuple[ShownValue, ...]: ...

    def show_steps(self, state: State) -> Iterable[tuple[Step, State, Collection[int]]]:
        """Return the different steps within the constraints, each with the state after it and with its findings."""
