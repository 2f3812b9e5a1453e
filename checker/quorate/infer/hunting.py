"""The hunt beside a search for lemmas. Most specs that get this far are correct, so it has a fifth of the time."""

from collections.abc import Collection

from quorate.refute.growing import ShortSearches
from quorate.refute.suspects import MAX_HUNT_SECONDS, find_refutation
from quorate.support.budget import Budget
from quorate.verdict import Verdict

_SHARE = 1 / 5
_FIRST_TURN = 1.0  # seconds; a shorter turn would only compile
HEAD_START = 30.0
"""The seconds for which a search that has not failed runs alone. Its sample of states already shows most violations."""


class HuntInTurns:
    """A hunt for violations of the properties `names`."""

    def __init__(self, searches: ShortSearches, names: Collection[str], *, has_false_lemma: bool) -> None:
        self.searches, self.names, self.has_false_lemma = searches, names, has_false_lemma
        self.is_done = False

    def find_violation(self, budget: Budget) -> Verdict | None:
        """Continue with the instance in which the last turn has ended."""
        found = find_refutation(self.searches, self.names, budget, has_false_lemma=self.has_false_lemma)
        self.is_done = not budget.is_late
        return found


def seconds_due(elapsed: float, hunted: float) -> float:
    """The length of a turn that begins now, or 0. Turns double, because each repeats the search that was cut short."""
    due = (_SHARE * elapsed - hunted) / (1 - _SHARE)
    return due if due >= max(_FIRST_TURN, hunted) and hunted < MAX_HUNT_SECONDS else 0.0


def seconds_at_end(limit: float | None, hunted: float) -> float:
    """The length of the turn after the search has failed."""
    return MAX_HUNT_SECONDS if limit is None else min(MAX_HUNT_SECONDS, _SHARE * limit - hunted)
