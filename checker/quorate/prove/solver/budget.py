"""Work limits for solvers, counted in the solver's own steps, so that results do not depend on the machine's load."""

from quorate.support.frozen import frozen

STEPS_PER_SECOND = 5_000_000
"""The steps that count as one second of work. Z3 takes five to eight million a second on an idle core."""

LITERALS_PER_SECOND = 50_000
"""The literals whose grounding counts as one second of work."""

_MAX_STEPS = 4_000_000_000  # what fits into the solver's counter


@frozen
class Budget:
    """Seconds of work for shrinking one counterexample, and for exploring its instance."""

    shrink: float = 2.0
    explore: float = 3.0


def seconds_to_steps(seconds: float) -> int:
    """The number of steps for a number of seconds."""
    return max(1, min(_MAX_STEPS, int(seconds * STEPS_PER_SECOND)))


def hang_timeout_seconds(count: int) -> float:
    """The elapsed seconds after which a process with this many steps counts as hung, even on a busy machine."""
    return 30.0 + 10.0 * count / STEPS_PER_SECOND
