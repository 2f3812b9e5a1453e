"""A runtime that is compiled quickly at first, and optimised once it has run for long enough to repay this.

Optimising takes several times as long as a typical search. A fresh machine of a CI service should not wait for it, but
a cache that lasts should get it. So the cache counts the seconds in which the quick code has run.
"""

import ctypes
from dataclasses import replace
from pathlib import Path

from quorate.native.build import Optimiser, cache_store, library_name, load_cached
from quorate.native.kernels import QUICK, runtime_job
from quorate.support.budget import Stopwatch

QUICK_CODE_SECONDS = 20
"""The processor seconds of quick code in which it loses about as much as the compiler needs to optimise it."""


class TieredRuntime:
    """The `work` for the code to start with. Call `poll` while this runs, and `close` afterwards."""

    def __init__(self, file: Path) -> None:
        optimised = runtime_job(file)
        is_optimised = load_cached(optimised) is not None
        self.work = optimised if is_optimised else replace(optimised, level=QUICK)
        self.optimiser = Optimiser(None if is_optimised else optimised)
        self._entry, self._clock, self._seconds = f"{library_name(self.work)}.seconds", Stopwatch(), 0
        self._counts = not is_optimised

    def poll(self) -> ctypes.CDLL | None:
        """The optimised library, once, when it is ready."""
        if self._counts and (seconds := int(self._clock.processor_seconds)):
            store, self._clock = cache_store(), Stopwatch()
            self._seconds = seconds + max(self._seconds, int(store.get(self._entry) or 0))
            store.put(self._entry, str(self._seconds).encode())
            self._counts = self._seconds < QUICK_CODE_SECONDS
        return self.optimiser.poll(lambda _: not self._counts)

    def close(self) -> None:
        self.optimiser.close()
