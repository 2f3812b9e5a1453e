"""The three results for a run that is suspected of violating a liveness property."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from enum import IntEnum
from typing import TypeAlias

from quorate.search.reporting.forecast import with_settings
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status
from quorate.verdict.notes import Note, NoteKind, note_text

BEYOND_INSTANCE = "the run was found beyond the bounds of this instance"


@frozen
class Confirmed:
    """The system without bounds has the run, which is fair and is this `violation`."""

    violation: PropertyResult


@frozen
class Refuted:
    """With larger bounds, the run is shown to be impossible, unfair or no violation, or it has faults that the
    instance rules out. Other runs may still be real."""


class Suspicion(IntEnum):
    """The evidence for an open run. Correct specs can have the first two kinds, so those are warnings."""

    REMOTE = 0
    """The real runs that were tried did not violate the property, but others that repeat the loop may."""
    POSSIBLE = 1
    """The run could not be followed to its end. A loop may end after a thousand rounds."""
    LIKELY = 2
    """No guard seems to end the run, so the property is unknown."""


@frozen
class Open:
    """Neither is shown, for a `reason`. `run` has its real steps. A check with the `larger` bounds sees more of it."""

    run: PropertyResult
    reason: str
    larger: Mapping[str, int]
    suspicion: Suspicion = Suspicion.POSSIBLE

    def result(self, command: str) -> PropertyResult:
        """Return the undecided result that shows the run. `command` repeats the check of the instance."""
        advice = f"to test it with larger bounds, run: {with_settings(command, self.larger)}" if self.larger else ""
        message = note_text(self.reason, Note(NoteKind.BOUNDS, "", advice))
        return replace(self.run, status=Status.UNKNOWN, message=message)


Judgement: TypeAlias = Confirmed | Refuted | Open
