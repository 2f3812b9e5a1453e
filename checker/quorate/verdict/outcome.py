"""The status of a property, the assurance of a verdict, and the outcome of a command."""

from enum import Enum
from typing import TYPE_CHECKING, Literal


class Status(Enum):
    """The result for one property."""

    HOLDS = "holds"
    VIOLATED = "violated"
    REACHED = "reached"  # for `reachable`: a witness was found
    UNREACHED = "unreached"  # for `reachable`: no reachable state is a witness
    UNKNOWN = "unknown"


class Assurance(Enum):
    """The scope of a verdict."""

    VIOLATED = "violated"
    SAMPLED = "sampled"
    BOUNDED = "bounded to depth"
    EXHAUSTIVE = "exhaustive for this instance"
    INDUCTIVE = "inductive for this instance"
    PROVED = "proved for every size"
    SELECTED = "selected obligations only"
    INCONCLUSIVE = "inconclusive"


class Outcome(Enum):
    """The outcome of a check, whether or not it has a verdict. Only `PASSED` is a success.

    `KNOWN`: a failure that is listed as known. `WEAK`: less assurance than required. `BUDGET`: out of time or memory.
    `UNKNOWN`: the engine finished without a decision. `INVALID`: the spec has errors. `NOT_RUN`: not started, because
    another check failed. `SKIPPED`: excluded by the settings.
    """

    PASSED = "passed"
    KNOWN = "known violation"
    VIOLATED = "violated"
    WEAK = "weaker than required"
    BUDGET = "out of budget"
    UNKNOWN = "unknown"
    NOTHING = "nothing to check"
    INTERRUPTED = "interrupted"
    INVALID = "error in the spec"
    INTERNAL = "internal error"
    NOT_RUN = "not run"
    SKIPPED = "skipped"


class HasOutcome:
    """A result that is true only if it has passed, so that `assert spec.check()` cannot hide a failure.

    The exit code follows from the same `outcome`. To test whether there is a result, compare it with None.
    """

    if TYPE_CHECKING:

        @property
        def outcome(self) -> Outcome: ...

    @property
    def passed(self) -> bool:
        return self.outcome is Outcome.PASSED

    def __bool__(self) -> bool:
        return self.passed


Cut = Literal["", "time", "memory", "disk", "states", "interrupted", "superseded"]
"""Only a part of a check is `superseded`, by another engine. No reported verdict has this cut."""


def cut_text(cut: Cut) -> str:
    """The words for a cut in the reason of a verdict. They are only for readers: programs look at the cut."""
    return {"interrupted": "interrupted", "superseded": "another engine has ended the check"}.get(cut, f"out of {cut}")
