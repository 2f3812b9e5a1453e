"""The input and the result of a search over nodes and inboxes."""

from __future__ import annotations

from enum import Flag

from quorate.bounds import Bound
from quorate.explore.search import End, Found
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.support.frozen import frozen


class Reductions(Flag):
    """The reductions, which work in any combination. docs/reduction.md explains them."""

    NONE = 0
    EAGER = 1
    DEAD = 2
    SUBSUMPTION = 4
    LAZY = 8
    SYMMETRY = 16
    ALL = 31


@frozen
class Observed:
    """Sent messages that a step or a goal can see, other than as the message of a handler.

    `fields` has a literal or None (any value) for each field of the layout; if it is empty, all messages match.
    `exact`: one more such message may disable or change a step, or hide a goal or an undefined operation.
    """

    message: str
    fields: tuple[ir.Expr | None, ...]
    exact: bool


@frozen
class Split:
    """The division of a state into nodes and the centre.

    `local`: the variables of nodes, which are maps from a sort or order. `owners`: for each action, the position of the
    parameter that is its node, or None. An action uses local variables only at its node, and each handler has one.
    """

    local: frozenset[str]
    owners: tuple[int | None, ...]
    observed: tuple[Observed, ...]


@frozen
class Searched:
    """The result of a search. Its counts are about reduced states, and vary with the number of threads.

    Each run in `found` is a run of the spec, but need not be a shortest one; a probe has none. `taken`: for each
    action, whether it has a step. `bounds`: those that disable a step. `symmetry`: the permuted sorts. `combinations`:
    on request, all reachable states, with empty sets of sent messages.
    """

    end: End
    stored: int
    expanded: int
    transitions: int
    found: tuple[Found, ...]
    taken: tuple[bool, ...]
    bounds: frozenset[Bound]
    symmetry: tuple[str, ...] = ()
    combinations: frozenset[State] = frozenset()
