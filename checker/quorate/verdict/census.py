"""The statistics of searches."""

from quorate.support.frozen import frozen
from quorate.verdict.trace import Clause, Place


@frozen
class ActionCount:
    """How often an action was taken, and how often that led to a new state."""

    name: str
    taken: int
    discovered: int
    place: Place | None = None


@frozen
class Census:
    """Statistics of a search: distinct states, steps, depth, and states not yet expanded (`frontier`).

    The depth is the greatest distance of a state from an initial state. `bounds` has, for the end of each order and
    each limit of the instance, the number of states in which it disabled a step. `vacuous` has implications whose
    premise was never true. `symmetry` has the sorts for which symmetry reduction was used: states that differ only by a
    permutation of their elements count as one.

    In a `reduced` search, each state stands for many. It knows no depth and no deadlocks, its runs may not be shortest,
    and the counts of `actions` and `bounds` are 1 for some and 0 for none. With `upper_bound`, the counts can include
    unreachable states and their steps.
    """

    states: int = 0
    transitions: int = 0
    depth: int = 0
    frontier: int = 0
    actions: tuple[ActionCount, ...] = ()
    bounds: tuple[tuple[str, int], ...] = ()
    vacuous: tuple[Clause, ...] = ()
    symmetry: tuple[str, ...] = ()
    reduced: bool = False
    upper_bound: bool = False


@frozen
class Contribution:
    """One of several searches that took turns: the properties that it `decided`, and what it covered.

    A random search has a `seed`.
    """

    engine: str
    decided: tuple[str, ...]
    census: Census
    seed: int | None = None
