"""A small inconsistent part of an inconsistent history."""

from bisect import bisect_left
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import replace

from quorate.history.objects.base import READS, ObjectModel
from quorate.history.objects.mutex import Mutex, drop_first_pairs
from quorate.history.operations import Inconsistency, Operation, unwritten_read_fault
from quorate.support.budget import STOPS, UNLIMITED, Budget, cause_of
from quorate.verdict import Cut

_MAX_SHRINK_SECONDS = 30.0
"""The most seconds that are spent on making a failing history smaller."""

Test = Callable[[Sequence[Operation], Budget], bool]


def shrink_history(
    operations: Sequence[Operation], of: ObjectModel, test: Test, message: str, budget: Budget = UNLIMITED
) -> Inconsistency:
    """A small inconsistent part of the operations. The last one is the operation whose result makes it inconsistent."""
    part = list(operations)
    cut: Cut = ""
    try:
        for smaller in _shrinking_parts(operations, of, test, budget.sub_budget(_MAX_SHRINK_SECONDS)):
            part = smaller
    except STOPS as error:
        cut = cause_of(error)
    last = max((o for o in reversed(part) if o.end is not None), key=lambda o: o.end or 0)
    if of.reads_unwritten(last, {of.written_value(o) for o in part}):
        return replace(unwritten_read_fault(last), cut="interrupted" if cut == "interrupted" else "")
    return Inconsistency(message, (*(o for o in part if o is not last), last), cut=cut)


def _shrinking_parts(
    whole: Sequence[Operation], of: ObjectModel, test: Test, budget: Budget
) -> Iterator[list[Operation]]:
    """Smaller and smaller inconsistent parts. Raises Stopped.

    First, binary search finds the shortest inconsistent prefix; its last completed operation is the fault. Then groups
    of operations are removed, and finally single ones, each together with the operations that read its value.
    """
    ends = sorted(o.end for o in whole if o.end is not None)
    low, high = 0, len(ends) - 1
    while low < high:
        middle = (low + high) // 2
        if _fails(beginning := _prefix_until(whole, ends[middle]), test, budget):
            high = middle
            yield beginning
        else:
            low = middle + 1
    yield (part := _prefix_until(whole, ends[high]))
    last = next(o for o in part if o.end == ends[high])
    if of.reads_unwritten(last, {of.written_value(o) for o in part}):
        yield [last]
    elif isinstance(of, Mutex):
        yield _shrink_mutex(part, test, budget)
    else:
        yield from _failing_subsets(part, last.begin, of, test, budget)


def _shrink_mutex(part: Sequence[Operation], test: Test, budget: Budget) -> list[Operation]:
    """The last operations of a lock that are inconsistent, and one more pair, which shows the state before them."""
    pairs = min(sum(o.is_completed and o.f == f for o in part) for f in Mutex.operations)
    too_many = bisect_left(range(pairs + 1), True, key=lambda n: not _fails(drop_first_pairs(part, n), test, budget))
    some = drop_first_pairs(part, max(0, too_many - 2))
    return some if _fails(some, test, budget) else list(part)


def _failing_subsets(
    part: list[Operation], fault: int, of: ObjectModel, test: Test, budget: Budget
) -> Iterator[list[Operation]]:
    """Inconsistent subsets with the operation that begins at `fault`."""

    def will_do(some: Sequence[Operation]) -> bool:
        budget.check_time()
        return of.may_keep_only(some, part) and not test(some, budget)

    def is_optional(operation: Operation) -> bool:
        return operation.begin != fault and (operation.f in READS or not of.accumulates)

    for some in _recent_subsets(part, of) if not of.accumulates else ():
        if will_do(some):
            yield (part := some)
            break
    optional = [*filter(is_optional, part)]
    size = max(1, len(optional) // 2)
    while size:
        i = 0
        while i < len(optional):
            budget.check_time()
            omitted = {id(o) for o in optional[i : i + size]}
            fewer = _drop_orphan_reads([o for o in part if id(o) not in omitted], of)
            if any(o.begin == fault for o in fewer) and will_do(fewer):
                yield (part := fewer)
                optional = [*filter(is_optional, part)]
            else:
                i += size
        size //= 2


def _recent_subsets(part: Sequence[Operation], of: ObjectModel) -> Iterator[list[Operation]]:
    """The operations that completed last, in growing numbers, with those that wrote the values that they read."""
    makers: dict[Hashable, list[Operation]] = {}
    for operation in part:
        makers.setdefault(of.written_value(operation), []).append(operation)
    answered = sorted((o for o in part if o.end is not None), key=lambda o: o.end or 0, reverse=True)
    size = 4
    while size < len(part):
        todo, chosen = answered[:size], set[int]()
        while todo:
            operation = todo.pop()
            if operation.begin not in chosen:
                chosen.add(operation.begin)
                seen = of.observed_value(operation)
                todo += makers.get(seen, ()) if seen is not None else ()
        yield _drop_orphan_reads([o for o in part if o.begin in chosen], of)
        size *= 4


def _prefix_until(operations: Sequence[Operation], end: int) -> list[Operation]:
    """The prefix of a history up to an event; operations that have not completed by then have no known outcome."""
    return [
        o if o.end is None or o.end <= end else Operation(o.process, o.f, o.key, o.value, o.value, o.begin, None)
        for o in operations
        if o.begin < end
    ]


def _drop_orphan_reads(operations: Sequence[Operation], of: ObjectModel) -> list[Operation]:
    """The operations without those that read a value which none of them writes: these would be inconsistent alone."""
    rest = list(operations)
    while True:
        made = {of.written_value(o) for o in rest}
        fewer = [o for o in rest if (seen := of.observed_value(o)) is None or seen in made]
        if len(fewer) == len(rest):
            return [of.restrict_result(o, made) for o in rest]
        rest = fewer


def _fails(part: Sequence[Operation], test: Test, budget: Budget) -> bool:
    budget.check_time()
    return not test(part, budget)
