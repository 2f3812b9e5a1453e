"""The result of a search by any engine: why it ended, its counts, and its findings. Its input is a `Problem`."""

from collections.abc import Mapping
from enum import Enum
from typing import TYPE_CHECKING, Any

from quorate.bounds import Bound
from quorate.search.capabilities import Preserves
from quorate.support.budget import cause_of
from quorate.support.frozen import frozen
from quorate.verdict.coverage import Spread

if TYPE_CHECKING:
    from quorate.language.passes.views import AppliedView

MAX_WITNESSES = 64
"""The most runs to a target, as in runtime.h."""


class End(Enum):
    """Why a search ended. `FOUND`: it found the subjects that end it before it had covered all states.

    A finding can hide that the budget is used up, which the next search sees as well. It never hides an interrupt.
    """

    COMPLETE = "complete"
    FOUND = "found"
    DEPTH = "depth"
    STATES = "states"
    MEMORY = "memory"
    DISK = "disk"
    TIME = "time"
    INTERRUPTED = "interrupted"
    SUPERSEDED = "superseded"

    @staticmethod
    def from_exception(stop: BaseException) -> End:
        """Return the reason why a search ended that has caught one of `STOPS`."""
        return End(cause_of(stop))


# Subjects other than monitors, whose subject is their position.
DEADLOCK = -1
ERROR = -2


@frozen
class SearchFinding:
    """A finding. `subject` is the position of a monitor, `DEADLOCK` or `ERROR`; `run` shows it.

    For a monitor on steps, the last two states of the run are the step. For an error, an expression or a step property
    is undefined in the last state. The last state of a violation or error can be outside of a constraint.
    """

    subject: int
    run: tuple[Any, ...]


@frozen
class Answer:
    """The result of a search. `frontier`: states found but not expanded. `depth`: the depth of the deepest state.

    `taken`: the steps of each action. `discovered`: the new states of each action; a state counts for the action with
    the lowest number that leads to it from the previous level. `bounds`: the states in which each bound disables a
    step. `engine`: the engine that did the search, with what it `preserves`. `notes`: sentences to show with the
    result. `symmetry`: the sorts that symmetry reduction was applied to. `up_to_symmetry`: states that differ only by
    a renaming were counted as one. `view`: so were the states that agree in this view.
    """

    end: End
    states: int
    transitions: int
    depth: int
    frontier: int
    taken: tuple[int, ...]
    discovered: tuple[int, ...]
    bounds: Mapping[Bound, int]
    found: tuple[SearchFinding, ...]
    seconds: float = 0.0
    engine: str = ""
    notes: tuple[str, ...] = ()
    symmetry: tuple[str, ...] = ()
    preserves: Preserves = Preserves.NOTHING
    up_to_symmetry: bool = False
    view: AppliedView | None = None
    branches: frozenset[int] = frozenset()
    """If the problem is `marked`, the numbers of the branches that were taken."""
    spread: Spread | None = None
    view_hides: bool = False
    """Whether the view has been seen to hide behaviour."""
    is_evaluated: bool = False
    """Whether the model of a native search was the evaluator, and not generated code."""


class TooManyStates(Exception):
    """There are more states than the caller has allowed."""

    def __init__(self, seen: int) -> None:
        super().__init__(f"more than {seen} states")
        self.seen = seen


@frozen
class ReducedAnswer(Answer):
    """The result of a search in which one state represents many. `taken` and `bounds` count only zero or one.

    `unconfirmed` has the subjects that were found with more runs than the instance has, and could not be replayed.
    """

    unconfirmed: frozenset[int] = frozenset()
