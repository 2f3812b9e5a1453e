"""The clock, the limits on time and memory, and the exceptions that end work early.

Work that can give a partial result catches `STOPS`, and reports their cause. All other work lets them pass.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import field, replace
from math import inf
from typing import Literal

from quorate.support import machine
from quorate.support.frozen import frozen
from quorate.support.machine import memory_used

Limit = Literal["time", "memory", "superseded"]
"""Work is *superseded* if other work has given the answer."""

Cause = Literal[Limit, "interrupted"]


class Stopped(BaseException):
    """A limit is reached. `except Exception` does not catch it. The message is shown if there is no partial result.

    `budget` is the one whose `check` has raised it.
    """

    def __init__(self, limit: Limit, budget: Budget | None = None) -> None:
        super().__init__(f"out of {limit} before the first result")
        self.limit, self.budget = limit, budget


STOPS = (Stopped, MemoryError, KeyboardInterrupt)
"""The exceptions that cut work short."""


def cause_of(stop: BaseException) -> Cause:
    """The cause of one of `STOPS`."""
    return stop.limit if isinstance(stop, Stopped) else "memory" if isinstance(stop, MemoryError) else "interrupted"


def stop_for(why: Cause) -> BaseException:
    """The exception that passes a stop on, after a part of the work has caught it."""
    return KeyboardInterrupt() if why == "interrupted" else Stopped(why)


class Stopwatch:
    """Measures the time since it was made."""

    def __init__(self) -> None:
        self._began, self._used = time.monotonic(), time.process_time()

    @property
    def seconds(self) -> float:
        return time.monotonic() - self._began

    @property
    def processor_seconds(self) -> float:
        """The time that the threads of this process have had. It stands still while the process is suspended."""
        return time.process_time() - self._used


class ProcessorStopwatch(Stopwatch):
    """Measures only the time of this process, so that the load of the machine does not decide what fits a limit."""

    @property
    def seconds(self) -> float:
        return self.processor_seconds


@frozen
class Budget:
    """The `seconds` that some work may take, and the bytes of `memory` that the process may use. None means no limit.

    The time runs from the moment when the budget is made. So all parts of the work that get the same budget share it,
    and none needs to know what the others have spent.
    """

    seconds: float | None = None
    memory: int | None = None
    clock: Stopwatch = field(default_factory=Stopwatch, compare=False, repr=False)

    @property
    def seconds_left(self) -> float | None:
        return None if self.seconds is None else max(0.0, self.seconds - self.clock.seconds)

    @property
    def memory_left(self) -> int:
        """The bytes that the process may still allocate. Without a limit, it may fill 80 % of the machine."""
        return max(0, (self.memory or machine.memory() // 10 * 8) - memory_used())

    @property
    def is_late(self) -> bool:
        return self.seconds is not None and self.clock.seconds >= self.seconds

    def check_time(self) -> None:
        """Raise Stopped if the time is up."""
        if self.seconds is not None and self.clock.seconds >= self.seconds:
            raise Stopped("time", self)

    def check(self) -> None:
        """Raise Stopped if a limit is reached. This asks the system, so a fast loop should not do it in each round."""
        self.check_time()
        if self.memory is not None and memory_used() > self.memory:
            raise Stopped("memory", self)

    def sub_budget(self, seconds: float) -> Budget:
        """The budget for a part of the work that begins now. It ends after these seconds, or with this budget."""
        left = self.seconds_left
        return Budget(min(seconds, inf if left is None else left), self.memory, type(self.clock)())

    def reproduction_budget(self, spent: float) -> Budget:
        """The `sub_budget` for making a result repeatable that took these seconds.

        It is generous, so it seldom ends.
        """
        return self.sub_budget(60 + 4 * spent)

    def first_fraction(self, fraction: float) -> Budget:
        """The budget that ends after this fraction of the whole time."""
        return self if self.seconds is None else replace(self, seconds=fraction * self.seconds)

    @contextmanager
    def suppress_own_stop(self) -> Iterator[None]:
        """A block that ends without an exception if this budget is used up. The stops of other budgets pass."""
        try:
            yield
        except Stopped as stop:
            if stop.budget is not self:
                raise


UNLIMITED = Budget()
