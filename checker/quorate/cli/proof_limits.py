"""`--time-limit` and `--memory` for a proof, whose work is spread over this process and those of the solvers."""

from quorate.support import machine, processes
from quorate.support.budget import Budget, Limit, Stopped, Stopwatch

_GRACE_SECONDS = 2.0  # seconds in which the work can end with a partial result
_GRACE_SHARE = 0.1  # of the time so far, if that is more: a large proof tests its proved properties before it ends


class ProofLimits:
    """Stops work at its next report of progress after a limit is `reached`, or wherever it is a little later."""

    def __init__(self, budget: Budget) -> None:
        self.budget = budget
        self.reached: Limit | None = None
        self._clock, self._since = Stopwatch(), Stopwatch()
        self._update_reached()

    def check(self) -> None:
        """Raises Stopped if a limit is reached. It is cheap enough for each report of progress."""
        if self.reached is not None:
            raise Stopped(self.reached)
        self.budget.check_time()

    def tick(self) -> None:
        """The callback for a `ResourceGuard`."""
        if self.reached is None:
            self._update_reached()
        elif self._since.seconds >= self._grace_seconds:
            self._since = Stopwatch()
            raise Stopped(self.reached)

    @property
    def _grace_seconds(self) -> float:
        return max(_GRACE_SECONDS, _GRACE_SHARE * self._clock.seconds if self.reached == "time" else 0)

    def _update_reached(self) -> None:
        self._since = Stopwatch()
        if self.budget.is_late:
            self.reached = "time"
        elif self.budget.memory is not None and _memory_used() > self.budget.memory:
            self.reached = "memory"


def _memory_used() -> int:
    return machine.memory_used() + sum(map(machine.resident_memory, processes.running_pids()))
