"""The steps from one state, as a model gives them to a search."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from quorate.bounds import Bound
from quorate.support.frozen import frozen


@frozen
class Expansion:
    """All steps from one state.

    `steps`: the number of the action and the new state for each step, including duplicates. `cut`: the bounds that
    disable a step. `faulty`: a step is undefined.
    """

    steps: Sequence[tuple[int, Any]]
    cut: frozenset[Bound] = frozenset()
    faulty: bool = False
