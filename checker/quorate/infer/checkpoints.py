"""The times at which a search proves and reports what it has, so that it can end at any moment without a loss."""

from collections.abc import Iterator
from contextlib import contextmanager
from math import inf

from quorate.support.budget import Budget

_FIRST_SECONDS = 5.0  # a shorter search only gives its result
_MAX_INTERVAL_SECONDS = 60.0
_LAST_FRACTION = 0.8  # of the time limit


class Checkpoints:
    """The intervals double, so checkpoints take a small share of the time. The last one is shortly before the limit."""

    def __init__(self, total: Budget) -> None:
        self._total = total
        self._last = inf if total.seconds is None else max(_LAST_FRACTION * total.seconds, total.seconds - 20.0)
        self._next = min(_FIRST_SECONDS, self._last)

    @property
    def is_due(self) -> bool:
        return self._total.clock.seconds >= self._next

    @contextmanager
    def take(self) -> Iterator[Budget]:
        """A block for a checkpoint, with the budget for its proofs."""
        start = self._total.clock.seconds
        self._next = inf
        try:
            yield self._total.sub_budget(max(_FIRST_SECONDS, start / 2))
        finally:
            now = self._total.clock.seconds
            self._next = now + max(min(now, _MAX_INTERVAL_SECONDS), 4 * (now - start))
            if now < self._last:
                self._next = min(self._next, self._last)
