"""The limits and options of a search, of a spec or of a module."""

from collections.abc import Callable
from math import inf
from typing import TYPE_CHECKING, Literal

from quorate.search.progress import OnProgress
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.search.visited import VisitedStates


@frozen
class Options:
    """The limits of a search: `depth` in steps, the `budget` that all of its parts share, `threads` (None: all cores).

    `stop_at_first`: end after the level of the first violation that is neither expected by the instance nor in `known`;
    otherwise continue and find a violation of each property. `deadlock`: look for deadlocks. `symmetry`: use symmetry
    reduction or say why not; with None, an engine uses it if it can. `hash_compact`: store hashes instead of states.
    `states`: stop after about this number of states.
    """

    depth: int | None = None
    budget: Budget = UNLIMITED
    stop_at_first: bool = True
    known: frozenset[str] = frozenset()
    deadlock: bool = True
    threads: int | None = None
    symmetry: bool | None = None
    hash_compact: bool = False
    states: int | None = None
    interpreted_fair_states: float = inf
    """A further limit for a search for fair runs that the much slower interpreter has to do."""
    reduced_work: float = inf
    """The most passes through the loops of a reduced search. With more, it raises TooCostly."""
    keep_states: Callable[[VisitedStates], None] | None = None
    """Gets the states when a plain search ends, if it has begun and has stored them whole in memory."""
    coverage: bool = False
    unread_ghosts: Literal["trial", "stored"] | frozenset[str] = "trial"
    """How to treat ghost state that no checked property reads, if an error can depend on it; see `history_errors`.
    A set names the variables to store."""
    denies_warnings: bool = False
    """Whether warnings fail the build. They must then not depend on which engine is first."""
    ends_early: bool = True
    """Whether a hunt ends when it has found all violations and witnesses that it looks for, and not only at a limit."""
    arguments: tuple[str, ...] = ()
    """The user's options that a recommended command must repeat, such as `--set`."""
    is_refuted: Callable[[str, OnProgress], bool] | None = None
    """Whether a larger instance violates a liveness property. A long attempt to prove it beyond the bounds asks."""
    proved: frozenset[str] = frozenset()
    """The liveness properties that a proof of the same spec has shown for every size."""

    @property
    def inspects_states(self) -> bool:
        """Whether the caller needs the steps or states of the plain search, and not only its verdict."""
        return self.coverage or self.keep_states is not None
