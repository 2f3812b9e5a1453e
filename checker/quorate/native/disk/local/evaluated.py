"""A model for a shard that is not generated code, but the program of an evaluator with memory of its own."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Protocol

from quorate.native.library import Library


class OpenEvaluator(Protocol):
    """Its states mean the same in each process. Several threads can use it at once."""

    library: Library

    def run[T](self, task: Callable[[], T]) -> T:
        """The result of a task that takes steps. If the evaluator's memory is full, a table ends as if it were full."""

    def remarks(self) -> tuple[int, ...]:
        """For `StepTotals`. Call it at the end of a task."""

    def set_stopped(self, is_stopped: bool) -> None:
        """While it is stopped, each long evaluation fails."""


class EvaluatedModel(Protocol):
    """It can be pickled."""

    def open_evaluator(self, memory: int) -> AbstractContextManager[OpenEvaluator]:
        """Raises BuildError, DiskError and SearchSuspended."""
