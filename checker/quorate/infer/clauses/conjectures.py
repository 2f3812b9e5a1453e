"""The results of a search for clauses."""

from dataclasses import field

from quorate.language import ir
from quorate.support.frozen import frozen


@frozen
class Conjecture:
    """A clause that is true in all sampled states. It is defined in every state."""

    key: str
    """A text that is equal for clauses that differ only in the names of variables and the order of literals."""
    formula: ir.Expr = field(compare=False, repr=False)
    """A `forall` over an `Or` of literals, or the `Or` alone. A partial literal comes after those that guard it."""
    cost: float = field(compare=False)
    """The cost, which is lower for a simpler clause. A simple atom costs about 1."""
    is_derived: bool = field(default=False, compare=False)
    """Whether it is offered before any search. A formula from `derivation/` can be an implication."""
    is_fitted: bool = field(default=False, compare=False)
    """Whether it comes from the integers of the sample."""


@frozen
class Exclusion:
    """A clause that is false in a state. `also` has the positions of the other given states in which it is false."""

    conjecture: Conjecture
    also: frozenset[int]


@frozen
class Exclusions:
    """The clauses that a search found, the best first. `exhausted`: more effort would not find others."""

    found: tuple[Exclusion, ...]
    exhausted: bool
