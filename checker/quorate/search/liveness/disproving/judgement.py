"""The three results for a run that is suspected of violating a liveness property."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from dataclasses import replace
from typing import TypeAlias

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
        words = shlex.split(command)
        for name, value in self.larger.items():
            given = (n for n, word in enumerate(words) if words[n - 1] == "--set" and word.startswith(f"{name}="))
            place = next(given, len(words) + 1)
            words[place - 1 : place + 1] = "--set", f"{name}={value}"
        advice = f"to test it with larger bounds, run: {shlex.join(words)}" if self.larger else ""
        message = note_text(self.reason, Note(NoteKind.BOUNDS, "", advice))
        return replace(self.run, status=Status.UNKNOWN, message=message)


Judgement: TypeAlias = Confirmed | Refuted | Open
