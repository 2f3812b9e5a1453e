"""The steps from one state, as a model gives them to a search."""

from collections.abc import Sequence
from typing import Any

from quorate.bounds import Bound
from quorate.support.frozen import frozen


@frozen
class Expansion:
    """All steps from one state.

    `steps`: the number of the action and the new state for each step, including duplicates. `cut`: the bounds that
    disable a step. `has_error`: a step is undefined. `only_faults`: none of all these steps prevents a deadlock.
    `beyond`: the new states of the steps that only a constraint cuts.
    """

    steps: Sequence[tuple[int, Any]]
    cut: frozenset[Bound] = frozenset()
    has_error: bool = False
    only_faults: bool = False
    beyond: Sequence[Any] = ()

    @property
    def stuck(self) -> bool:
        """Whether the state is a deadlock, unless it is allowed to be the last one."""
        return self.only_faults or not (self.steps or self.cut or self.has_error)
