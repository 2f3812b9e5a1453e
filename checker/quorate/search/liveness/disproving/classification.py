"""The three results for a run that is suspected of violating a liveness property."""

from collections.abc import Mapping
from dataclasses import replace
from enum import IntEnum

from quorate.search.reporting.forecast import with_settings
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status
from quorate.verdict.notes import Note, note_text

BEYOND_INSTANCE = "the run was found beyond the bounds of this instance"


@frozen
class ConfirmedRun:
    """A run that the system without bounds has. It is fair, and is this `violation`."""

    violation: PropertyResult


@frozen
class RefutedRun:
    """A run that is shown with larger bounds to be impossible, unfair or no violation.

    A run with faults that the design rules out is refuted too. Other runs may still be real.
    """


class Evidence(IntEnum):
    """The evidence for an open run. Each makes the property unknown, unless it is then proved beyond the bounds."""

    REMOTE = 0
    """The real runs that were tried did not violate the property, but others that repeat the loop may."""
    POSSIBLE = 1
    """The run could not be followed to its end. A loop may end after a thousand rounds."""
    LIKELY = 2
    """No guard seems to end the run, so no further search or proof is tried."""


@frozen
class OpenRun:
    """A run that is neither confirmed nor refuted, for a `reason`.

    `run` has its real steps. A check with the `larger_bounds` sees more of it.
    """

    run: PropertyResult
    reason: str
    larger_bounds: Mapping[str, int]
    evidence: Evidence = Evidence.POSSIBLE

    def undecided_result(self, command: str) -> PropertyResult:
        """Return the undecided result that shows the run. `command` repeats the check of the instance."""
        advice = (
            f"to test it with larger bounds, run: {with_settings(command, self.larger_bounds)}"
            if self.larger_bounds
            else ""
        )
        message = note_text(self.reason, Note("", advice))
        return replace(self.run, status=Status.UNKNOWN, message=message)


type Classification = ConfirmedRun | RefutedRun | OpenRun
