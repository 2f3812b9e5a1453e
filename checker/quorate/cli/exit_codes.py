"""Exit codes: the code for each outcome, and the precedence if there are several.

They are documented in `quorate explain exit-codes`.
"""

from collections.abc import Iterable
from enum import IntEnum

from quorate.verdict import Outcome


class Exit(IntEnum):
    OK = 0
    VIOLATED = 1
    USAGE = 2
    INTERNAL = 3
    INCONCLUSIVE = 4
    NOTHING = 5
    INTERRUPTED = 130


_WORST_FIRST = (
    Exit.INTERNAL,
    Exit.USAGE,
    Exit.VIOLATED,
    Exit.INTERRUPTED,
    Exit.INCONCLUSIVE,
    Exit.NOTHING,
    Exit.OK,
)

_CODES = {
    Outcome.PASSED: Exit.OK,
    Outcome.KNOWN: Exit.OK,
    Outcome.VIOLATED: Exit.VIOLATED,
    Outcome.WEAK: Exit.INCONCLUSIVE,
    Outcome.BUDGET: Exit.INCONCLUSIVE,
    Outcome.UNKNOWN: Exit.INCONCLUSIVE,
    Outcome.NOTHING: Exit.NOTHING,
    Outcome.INTERRUPTED: Exit.INTERRUPTED,
    Outcome.INVALID: Exit.USAGE,
    Outcome.INTERNAL: Exit.INTERNAL,
    Outcome.NOT_RUN: Exit.INCONCLUSIVE,
    Outcome.SKIPPED: Exit.NOTHING,
}


def worst_exit_code(codes: Iterable[Exit]) -> Exit:
    """The exit code of a command with several outcomes. Without an outcome, it is `NOTHING`."""
    found = set(codes)
    return next((code for code in _WORST_FIRST if code in found), Exit.NOTHING)


def exit_code_for(outcome: Outcome) -> Exit:
    """The exit code for one outcome."""
    return _CODES[outcome]
