"""Gives a long hunt a faster model, as the plain search gets one. A seed takes the same steps with both."""

from __future__ import annotations

from contextlib import suppress

from quorate.native.build import BuildError, Compilation
from quorate.native.engine import SECONDS_PER_CHARACTER
from quorate.native.walks.walker import Walker
from quorate.support.budget import Stopwatch

PATIENCE = 15
"""The processor time before the compiler starts, as a multiple of its own. It saves only 10 to 25 % of a step."""

LEAST_SECONDS = 15.0
"""The same for a small model, for which the compiler still needs about a second."""


class Optimiser:
    """Compiles the model of a walker again in the background. Call `look` from time to time, and `close` at the end."""

    def __init__(self, walker: Walker) -> None:
        self._walker, self._clock = walker, Stopwatch()
        self._due: float | None = max(LEAST_SECONDS, PATIENCE * SECONDS_PER_CHARACTER * len(walker.program.text))
        self._compilation: Compilation | None = None

    def look(self) -> None:
        """Start the compiler when it is due. When it is done, the walks that start afterwards use its result."""
        if self._due is not None and self._clock.processor_seconds >= self._due:
            self._due = None
            with suppress(BuildError):  # the current code is also correct, only slower
                self._compilation = Compilation(self._walker.optimised)
        if self._compilation is not None and self._compilation.done:
            self._walker.model = self._compilation.library() or self._walker.model
            self.close()

    def close(self) -> None:
        if self._compilation is not None:
            self._compilation.close()
            self._compilation = None
