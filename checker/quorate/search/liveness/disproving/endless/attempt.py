"""The work on one property beyond the bounds: its budget, and what it has left open."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple, assert_never

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.runs import Run
from quorate.search.liveness.disproving.endless.view import ClauseChoice
from quorate.search.liveness.disproving.judgement import Confirmed, Judgement, Open, Refuted, Suspicion
from quorate.search.progress import OnProgress, StageMeter
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.work import TooCostly

WORK = 60_000_000
"""The budget of one search for loops, together with their trials."""

_AFTER_OPEN = 10  # divides the budget, once there is a run to show
_PER_STATE, _PER_ELEMENT = 300, 10  # work for the outline and the key of a state

OBSTACLES = (EvaluationError, SpecError, TooCostly)
"""The exceptions with which a step beyond the bounds can fail. They refute nothing."""


class LooseEnd(NamedTuple):
    """A real run to where a suspected one could not go on as expected, and its greatest elements there."""

    target: ClauseChoice
    run: Run
    tops: tuple[int, ...]


class Attempt:
    """The searches for the property with this `name`. If they decide nothing, its result gets the `notes`, and the
    most suspicious `open` run as a warning."""

    def __init__(self, name: str, budget: Budget, progress: OnProgress) -> None:
        self.name, self._budget, self._progress = name, budget, progress
        self.notes: dict[str, None] = {}
        self.open: Open | None = None
        self.loose_ends: list[LooseEnd] = []
        self.renew_budget()

    @property
    def has_possible_run(self) -> bool:
        """Whether an open run is more than remote. Further searches then get less work."""
        return self.open is not None and self.open.suspicion > Suspicion.REMOTE

    def renew_budget(self, activity: str = "looking for") -> None:
        stage = f"{activity} runs that violate {self.name} beyond the bounds"
        work = WORK // _AFTER_OPEN if self.has_possible_run else WORK
        self.meter = StageMeter(stage, work, self._budget, self._progress)

    def count_state(self, elements: int = 0) -> None:
        """Count the work for one state with so many elements. Raises Stopped and TooCostly."""
        self._budget.check()
        self.meter.spend(_PER_STATE + _PER_ELEMENT * elements)

    def record(self, judgement: Judgement) -> Confirmed | Open | None:
        """Return the judgement if it decides the result of the property. Keep any other open run."""
        match judgement:
            case Confirmed() | Open(suspicion=Suspicion.LIKELY):
                return judgement
            case Open():
                if self.open is None or self.open.suspicion < judgement.suspicion:
                    self.open = judgement
                if judgement.suspicion is Suspicion.POSSIBLE:
                    self.meter.limit = min(self.meter.limit, self.meter.spent + WORK // _AFTER_OPEN)
            case Refuted():
                pass
            case _:
                assert_never(judgement)
        return None

    @contextmanager
    def of_a_search(self) -> Iterator[None]:
        """A block that looks for loops. One of the `OBSTACLES` ends it with a note."""
        try:
            yield
        except OBSTACLES as error:
            self.note_cut(self.reason_of(error))

    def note_cut(self, reason: str) -> None:
        self.notes[f"the search for runs that violate {self.name} beyond the bounds was cut short: {reason}"] = None

    def reason_of(self, obstacle: Exception) -> str:
        """Return the words for one of the `OBSTACLES`."""
        if isinstance(obstacle, EvaluationError):
            return f"`{obstacle.span.text}` fails there"
        return "its budget is used up" if self.meter.left <= 0 else "with larger bounds, a step has too many choices"
