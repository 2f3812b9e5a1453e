"""The facts that an obligation may assume, each with the reason why it is true."""

from enum import Enum, auto

from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen


class Basis(Enum):
    """Why a fact may be assumed. Only `GIVEN` facts need no proof."""

    GIVEN = auto()
    """An axiom, or a part of the situation: a guard, an initial condition, or the premise of a liveness property."""
    ASSUMED = auto()
    """A clause of an `assume`, which has an obligation that it is defined."""
    COUNTING = auto()
    """A fact about sizes, which has an obligation of its own."""
    RANGE = auto()
    """A variable is within its ranges in the state from which the obligation starts."""
    CHECKED = auto()
    """A condition of the step: an operation is defined, or an assigned value is within its range."""
    CURRENT = auto()
    """A consequence of a clause being defined and true in the state from which the obligation starts."""
    NEXT = auto()
    """The same in the state after the step. For an `assert`, this is its condition in the step."""
    INDUCTION = auto()
    """The goal itself, for lesser elements of an order."""


class LawKind(Enum):
    """A kind of law of `reach` or of positions. These are always true, so they say nothing of a counterexample."""

    BASIC = auto()
    PROLIFIC = auto()
    """Its instances give new elements, and so further instances. Only queries with all premises get it."""


@frozen
class Assumption:
    """A formula that may be assumed. Unless it is given, it rests on the obligations about this `clause` of `source`.

    The name must not contain line numbers: it is part of the text for the solver, which must not change when other
    parts of the spec are edited.
    """

    name: str
    formula: Term
    source: str = ""
    basis: Basis = Basis.GIVEN
    clause: int = 0
    is_guard: bool = False
    law: LawKind | None = None
