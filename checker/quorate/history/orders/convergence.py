"""Eventual consistency of sets and counters: the last read of each client shows all adds."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.history.objects.base import is_completed_read
from quorate.history.objects.counter import number_of
from quorate.history.objects.sets import GrowingSet, elements_of
from quorate.history.operations import Inconsistency, Operation, unwritten_read_fault
from quorate.history.undecided import UndecidableHistory
from quorate.history.values import show_value
from quorate.support.budget import Budget

_UNSETTLED = "an add without a known outcome may still take effect"


def find_set_fault(operations: Sequence[Operation], of: GrowingSet) -> Inconsistency | None:
    """A read of an element that was not added, or a last read that lacks one. Raises UndecidableHistory."""
    begun = {o.value: o for o in reversed(operations) if o.f == "add"}
    done = {o.value: o for o in operations if o.f == "add" and o.is_completed}
    seen = set(of.initial)
    for read in sorted(filter(is_completed_read, operations), key=lambda o: o.end or 0):
        new = elements_of(read) - seen
        if invented := frozenset(e for e in new if e not in begun or read.precedes(begun[e])):
            return unwritten_read_fault(replace(read, result=invented))
        seen |= new
    last = _last_reads(operations)
    for read in last:
        if missing := of.initial.union(done) - elements_of(read):
            element = min(missing, key=str)
            adds = [done[element]] if element in done else []
            more = f" and {len(missing) - 1:,} more" if len(missing) > 1 else ""
            return Inconsistency(f"the last read of a client lacks {show_value(element)}{more}", (*adds, read))
    if any(elements_of(read) != seen for read in last):
        raise UndecidableHistory(_UNSETTLED)
    return None


def find_counter_fault(operations: Sequence[Operation], initial: int, budget: Budget) -> Inconsistency | None:
    """A last read that is not the sum of all completed adds and some unknown ones.

    Raises UndecidableHistory and Stopped.
    """
    last = _last_reads(operations)
    certain = initial + sum(number_of(o) for o in operations if o.f == "add" and o.is_completed)
    unknown = sorted((o for o in operations if o.f == "add" and not o.is_completed), key=lambda o: -o.begin)
    sums = {certain}
    for read in sorted(last, key=lambda o: o.end or 0):
        while read.result not in sums and unknown and not read.precedes(unknown[-1]):
            budget.check_time()
            amount = number_of(unknown.pop())
            sums |= {each + amount for each in sums}
        if read.result not in sums:
            message = f"the last read of a client gives {read.result}, but the completed adds give {certain}"
            return Inconsistency(message, (read,))
    amounts = [*(number_of(o) for o in operations if o.f == "add" and o.is_completed), number_of(last[0]) - certain]
    low, high = (initial + sum(side(0, amount) for amount in amounts) for side in (min, max))
    beyond = next((o for o in operations if is_completed_read(o) and not low <= number_of(o) <= high), None)
    if beyond is not None and all(o.is_completed for o in operations if o.f == "add"):
        return Inconsistency(f"a read gives {beyond.result}, but the adds give a value from {low} to {high}", (beyond,))
    if beyond is not None or len({read.result for read in last}) > 1:
        raise UndecidableHistory(_UNSETTLED)
    return None


def _last_reads(operations: Sequence[Operation]) -> list[Operation]:
    """The last answered read of each client after the last completed add.

    Raises UndecidableHistory if there are none.
    """
    over = max((o.end for o in operations if o.f == "add" and o.end is not None), default=None)
    if over is None:
        raise UndecidableHistory("no add succeeded")
    reads = list({o.process: o for o in operations if is_completed_read(o) and o.begin > over}.values())
    if not reads:
        raise UndecidableHistory("no client reads after the last add")
    return reads
