"""What an engine preserves of the semantics of a spec, and which options it accepts.

The choice of an engine and the wording of its verdicts follow from these values.
"""

from enum import Flag, auto

from quorate.source import Diagnostic, SpecError


class Preserves(Flag):
    """What the answers of an engine can be relied on for, besides the violations that they show."""

    NOTHING = 0
    COUNTS = auto()  # it can count distinct reachable states, without any reduction
    SHORTEST_RUNS = auto()  # no shorter run shows the same finding
    DEADLOCKS = auto()
    FAIRNESS = auto()  # it finds the fair runs, which decide liveness properties
    EVERYTHING = COUNTS | SHORTEST_RUNS | DEADLOCKS | FAIRNESS


class Accepts(Flag):
    """The options that only some engines support."""

    NOTHING = 0
    SYMMETRY = auto()
    HASH_COMPACT = auto()
    DISK = auto()
    VIEW = auto()
    EVERYTHING = SYMMETRY | HASH_COMPACT | DISK | VIEW


class Unavailable(Exception):
    """An engine cannot solve a problem. The message gives the reason in one clause."""


def needs_compiler_error(purpose: str, reason: Unavailable | str) -> SpecError:
    """Return the error for a command or an option that does not work without compiled code."""
    hint = "a plain `quorate check` also works without it, but is much slower"
    return SpecError([Diagnostic("Q0714", f"{purpose} needs compiled code, but {reason}", hint=hint)])
