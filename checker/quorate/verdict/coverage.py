"""The result of `check --coverage`: the branches that steps took, and how much each variable adds to the states."""

from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.trace import Place


@frozen
class BranchCoverage:
    """A branch of an `if`, and whether a step has `taken` it and completed; None if this could not be measured.

    For an `else`, `condition` is the last one before it. `no else` is the way past a statement without one.
    For a `disjunct` of an action in TLA+, it is that formula.
    """

    kind: Literal["if", "elif", "then", "else", "no else", "disjunct"]
    condition: str
    place: Place
    taken: bool | None


@frozen
class VariableSpread:
    """The distinct `values` of a variable, on all nodes together, and the states that still differ `without` it."""

    name: str
    values: int
    without: int


@frozen
class Spread:
    """The variables in the first `states` of a search. If `estimated`, large counts can be off by about 2 %."""

    states: int
    variables: tuple[VariableSpread, ...]
    estimated: bool = False


@frozen
class Coverage:
    """`complete`: the search took all steps of the instance, so a branch that was not taken never is.

    There is no `spread` if the search stored no states, or only their hashes.
    """

    complete: bool
    branches: tuple[BranchCoverage, ...]
    spread: Spread | None = None
