"""Repeats a search whose values have outgrown the heap, while memory is left.

A value is the number of a unit of the heap, and has 31 bits. With units of 8 bytes, a heap ends at 16 GiB. Larger units
waste some bytes after each value, and need another compilation of the evaluator. So only such a search gets them.
"""

from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass, replace

from quorate.search.capabilities import Unavailable
from quorate.support.budget import Budget, Stopped
from quorate.support.machine import memory_used
from quorate.tla.direct.encoding.image import UNIT
from quorate.verdict import Verdict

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


def repeat_with_wider_heap(
    search: Callable[[], Verdict], merge: Callable[[Verdict, Verdict], Verdict], *, stop_at_first: bool
) -> Verdict:
    """Return the verdict of the first `search` whose heap is large enough. `merge` also gets the one before."""
    planning = heap_plan.set(plan := HeapPlan())
    try:
        verdict = search()
        with suppress(Unavailable, Stopped):  # without a compiler, or without the time for it
            while plan.wanted_unit > plan.unit and verdict.cut == "memory" and not (stop_at_first and verdict.failures):
                plan.unit = plan.wanted_unit
                note = f"the search was repeated with a larger heap of values after {verdict.census.states:,} states"
                verdict = merge(search(), verdict)
                verdict = replace(verdict, notes=(*verdict.notes, note))
    finally:
        heap_plan.reset(planning)
    return verdict
