"""The three results for a run that is suspected of violating a liveness property."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TypeAlias

from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status


@frozen
class Confirmed:
    """The system without bounds has the run, which is fair and is this `violation`."""

    violation: PropertyResult


@frozen
class Refuted:
    """With larger bounds, the run is not possible, reaches its goal, is not fair, or has faults that the instance rules
    out. Other runs may still be real."""


@frozen
class Open:
    """Neither is shown, for a `reason`. `run` has its real steps. A check with the `larger` bounds sees more of it.

    If it `is_likely` to be real, the property is unknown. Correct specs can have the other open runs, such as a loop
    that ends after a thousand rounds, so those are warnings.
    """

    run: PropertyResult
    reason: str
    larger: Mapping[str, int]
    is_likely: bool = False

    def result(self, command: str) -> PropertyResult:
        """Return the undecided result that shows the run. `command` repeats the check of the instance."""
        options = "".join(f" --set {name}={value}" for name, value in self.larger.items())
        advice = f"; to test it with larger bounds, run: {command}{options}" if options else ""
        return replace(self.run, status=Status.UNKNOWN, message=self.reason + advice)


Judgement: TypeAlias = Confirmed | Refuted | Open
