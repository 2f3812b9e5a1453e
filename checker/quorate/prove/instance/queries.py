"""The queries of k-induction, in terms of what their formulas state about the numbered states of a run."""

from enum import Enum, auto

from quorate.support.frozen import frozen


class StatementKind(Enum):
    """What a formula states about a state."""

    ENTERED = auto()
    """A step leads to it from the state before. State 0 is an initial state."""
    SEEN = auto()
    """The same, but a constraint may cut it off. Properties must hold in such a state too."""
    RANGES = auto()
    """Its variables are within their ranges."""
    DEFINED = auto()
    """All steps from the state before are defined, and stay within the ranges."""
    CLAUSE = auto()
    """A clause is defined and true in it, or for the step that leads to it."""


@frozen
class Statement:
    """The label of a formula. `clause` is the name of a property and a position in it."""

    kind: StatementKind
    state: int
    clause: tuple[str, int] = ("", 0)


@frozen
class RunQuery:
    """The claim that the goal follows from the facts, for one interpretation of the constants."""

    valuation: int
    facts: tuple[Statement, ...]
    goal: Statement
