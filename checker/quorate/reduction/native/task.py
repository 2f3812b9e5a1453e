"""The input and the result of a search over nodes and inboxes."""

from enum import Flag

from quorate.bounds import Bound
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.search.answer import End, SearchFinding
from quorate.support.frozen import frozen


class Reductions(Flag):
    """The reductions, which work in any combination. The docstring of `quorate.reduction` explains them."""

    NONE = 0
    EAGER = 1
    DEAD = 2
    SUBSUMPTION = 4
    LAZY = 8
    SYMMETRY = 16
    ALL = 31


@frozen
class ObservedPattern:
    """Sent messages that a step or a goal can see, other than as the message of a handler."""

    message: str
    fields: tuple[ir.Expr | None, ...]
    """A literal or None (any value) for each field of the layout. If it is empty, all messages match."""
    exact: bool
    """Whether one more such message may disable or change a step, or hide a goal or an undefined operation."""


@frozen
class Lifetime:
    """Tests whether something may read the handled message with `sent`. A test that is None is always true.

    A message is dead if `in_centre` is false, or if no node of the `role` can reach a state in which `at_node` is true.
    """

    message: str
    role: ir.Type | None
    at_node: ir.Expr | None
    """Reads only the variables of the acting node."""
    in_centre: ir.Expr | None
    """Reads only messages without a lifetime. If it is false, it is false with more messages, too."""


@frozen
class Split:
    """The division of a state into nodes and the centre. An action uses local variables only at its node."""

    local: frozenset[str]
    """The variables of nodes, which are maps from a sort or order."""
    owners: tuple[int | None, ...]
    """For each action, the position of the parameter that is its node, or None. Each handler has one."""
    observed: tuple[ObservedPattern, ...]
    """The messages that the centre keeps."""
    lifetimes: tuple[Lifetime, ...] = ()
    """For the kinds that it need not keep forever."""
    delayable: frozenset[int] = frozenset()
    """The actions of nodes that read only messages in the centre, and that no further message disables or changes."""

    def lifetime(self, message: str | None) -> Lifetime:
        return next(
            (each for each in self.lifetimes if each.message == message), Lifetime(str(message), None, None, None)
        )


@frozen
class ReducedResult:
    """The result of a search. Its counts are about reduced states, and vary with the number of threads."""

    end: End
    stored: int
    expanded: int
    transitions: int
    found: tuple[SearchFinding, ...]
    """Each run is a run of the spec, but need not be a shortest one. A probe has none."""
    taken: tuple[bool, ...]
    """For each action, whether it has a step."""
    bounds: frozenset[Bound]
    """The bounds that disable a step."""
    symmetry: tuple[str, ...] = ()
    """The permuted sorts."""
    combinations: frozenset[State] = frozenset()
    """On request, all reachable states, with empty sets of sent messages. Subsumption omits higher counters."""
