"""The ranges that a search sets aside, so that one which is false for some size does not block the properties."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from quorate.prove.planning.transitions import DEFINEDNESS_IN_VERDICTS
from quorate.verdict import ObligationResult


@dataclass
class OpenRanges:
    """The subjects of the obligations about ranges that are `false`, and of those that are `postponed`."""

    false: set[str] = field(default_factory=set)
    postponed: set[str] = field(default_factory=set)
    was_resumed: bool = False

    @property
    def set_aside_subjects(self) -> set[str]:
        return self.false | self.postponed

    def remaining_obligations(self, failing: Sequence[ObligationResult]) -> list[ObligationResult]:
        """The obligations to work on. No lemma helps an initial value. Too long a sequence is also undefined."""
        left = [o for o in failing if o.kind == "range" and (o.property in self.set_aside_subjects or not o.action)]
        lines = {o.place.line for o in left if o.place}
        left += [o for o in failing if o.property == DEFINEDNESS_IN_VERDICTS and o.place and o.place.line in lines]
        return [o for o in failing if o not in left]

    def set_aside(self, failing: Sequence[ObligationResult], line: int, *, for_good: bool) -> bool:
        """Set aside the failed ranges of each step that has one in this line. False if there is none."""
        ranges = [o for o in failing if o.kind == "range" and (for_good or not self.was_resumed)]
        actions = {o.action for o in ranges if o.place and o.place.line == line}
        found = {o.property for o in ranges if o.action in actions} - self.set_aside_subjects
        (self.false if for_good else self.postponed).update(found)
        return bool(found)

    def resume(self) -> bool:
        """Take up the postponed ranges, for good. False if there are none."""
        found, self.postponed = self.postponed, set()
        self.was_resumed |= bool(found)
        return bool(found)
