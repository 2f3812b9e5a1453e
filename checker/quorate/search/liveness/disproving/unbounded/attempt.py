"""The work on one property beyond the bounds: its budget, and what it has left open."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple, assert_never

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.runs import Run
from quorate.search.liveness.disproving.classification import (
    Classification,
    ConfirmedRun,
    Evidence,
    OpenRun,
    RefutedRun,
)
from quorate.search.liveness.disproving.unbounded.view import ClauseChoice
from quorate.search.progress import OnProgress, StageMeter
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.work import TooCostly

WORK = 60_000_000
"""The budget of one search for loops, together with their trials."""

_OPEN_RUN_DIVISOR = 10  # divides the budget, once there is a run to show
_PER_STATE, _PER_ELEMENT = 300, 10  # work for the abstract state and the key of a state

OBSTACLES = (EvaluationError, SpecError, TooCostly)
"""The exceptions with which a step beyond the bounds can fail. They refute nothing."""


class BreakOffPoint(NamedTuple):
    """A real run to where a suspected one could not go on as expected, and its greatest elements there."""

    target: ClauseChoice
    run: Run
    tops: tuple[int, ...]


class PropertySearch:
    """The searches for the property with this `name`. If they decide nothing, its result gets the `notes`, and the
    most suspicious `open_run`."""

    def __init__(self, name: str, budget: Budget, progress: OnProgress) -> None:
        self.name, self._budget, self._progress = name, budget, progress
        self.notes: dict[str, None] = {}
        self.open_run: OpenRun | None = None
        self.break_off_points: list[BreakOffPoint] = []
        self.renew_budget()

    @property
    def has_possible_run(self) -> bool:
        """Whether an open run is more than remote. Further searches then get less work."""
        return self.open_run is not None and self.open_run.evidence > Evidence.REMOTE

    def renew_budget(self, activity: str = "looking for") -> None:
        """Give the next search a new budget of work, which is smaller if there is already a run to show."""
        stage = f"{activity} runs that violate {self.name} beyond the bounds"
        work = WORK // _OPEN_RUN_DIVISOR if self.has_possible_run else WORK
        self.meter = StageMeter(stage, work, self._budget, self._progress)

    def count_state(self, elements: int = 0) -> None:
        """Count the work for one state with so many elements. Raises Stopped and TooCostly."""
        self._budget.check()
        self.meter.spend(_PER_STATE + _PER_ELEMENT * elements)

    def record(self, classification: Classification) -> ConfirmedRun | OpenRun | None:
        """Return the classification if it decides the result of the property. Keep any other open run."""
        match classification:
            case ConfirmedRun() | OpenRun(evidence=Evidence.LIKELY):
                return classification
            case OpenRun():
                if self.open_run is None or self.open_run.evidence < classification.evidence:
                    self.open_run = classification
                if classification.evidence is Evidence.POSSIBLE:
                    self.meter.limit = min(self.meter.limit, self.meter.spent + WORK // _OPEN_RUN_DIVISOR)
            case RefutedRun():
                pass
            case _:
                assert_never(classification)
        return None

    @contextmanager
    def noting_obstacles(self) -> Iterator[None]:
        """Run a block that looks for loops. One of the `OBSTACLES` ends it with a note."""
        try:
            yield
        except OBSTACLES as error:
            self.note_cut_short(self.obstacle_text(error))

    def note_cut_short(self, reason: str) -> None:
        self.notes[f"the search for runs that violate {self.name} beyond the bounds was cut short: {reason}"] = None

    def obstacle_text(self, obstacle: Exception) -> str:
        """Return the words for one of the `OBSTACLES`."""
        if isinstance(obstacle, EvaluationError):
            return f"`{obstacle.span.text}` fails there"
        return "its budget is used up" if self.meter.left <= 0 else "with larger bounds, a step has too many choices"
