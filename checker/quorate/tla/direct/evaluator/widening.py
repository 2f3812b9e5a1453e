"""Chooses a larger heap for a search whose values have outgrown theirs, while memory is left.

A value is the number of a unit of the heap, and has 31 bits. With units of 8 bytes, a heap ends at 16 GiB. Larger units
waste some bytes after each value, and need another compilation of the evaluator. So only such a search gets them.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

from quorate.support.budget import Budget
from quorate.support.machine import memory_used
from quorate.tla.direct.encoding.image import UNIT

MAX_UNIT = 32  # words, for a heap of 256 GiB
_MIN_GROWTH = 1.25  # of the memory in use. The larger units would take the gain of a smaller one


@dataclass
class HeapPlan:
    """The `unit` of all heaps of a search, in words, and the one with which they could fill the memory."""

    unit: int = UNIT
    wanted_unit: int = UNIT

    def note_outgrown_heap(self, budget: Budget) -> None:
        """Plan a heap that grows in proportion to the memory of the search. Call this while the search has it."""
        growth = 1 + budget.memory_left / max(1, memory_used())
        while growth >= _MIN_GROWTH and self.wanted_unit < min(MAX_UNIT, self.unit * growth):
            self.wanted_unit *= 2


heap_plan: ContextVar[HeapPlan | None] = ContextVar("heap_plan", default=None)


@contextmanager
def use_heaps(unit: int) -> Iterator[HeapPlan]:
    """Give this unit to each heap that is opened in a `with` block. Yield the plan that learns if one is outgrown."""
    with heap_plan.set(plan := HeapPlan(unit, unit)):
        yield plan
