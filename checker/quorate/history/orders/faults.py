"""Decides a consistency level of single operations, and finds a small inconsistent part if it fails."""

from collections.abc import Iterable, Sequence

from quorate.history.objects.bank import Bank
from quorate.history.objects.base import NO_ORDER, ObjectModel
from quorate.history.objects.counter import SharedCounter
from quorate.history.objects.mutex import Mutex
from quorate.history.objects.sets import GrowingSet
from quorate.history.operations import Inconsistency, Operation
from quorate.history.orders import convergence
from quorate.history.orders.linearizability import general_search, is_linearizable, try_quick_check
from quorate.history.orders.sequential_consistency import is_sequential
from quorate.history.orders.session_guarantees import SESSIONS, find_convergence_fault, group_by_key
from quorate.history.orders.shrink import Test, shrink_history
from quorate.support.budget import Budget

_ALTERNATES = "alternates between acquire and release"

_VIOLATION_TEXTS = {
    "read-your-writes": "a client does not read its own write",
    "monotonic-reads": "a client reads an older value than before",
    "monotonic-writes": "the writes of one client are seen in another order",
    "writes-follow-reads": "a write is seen before a write that its writer had read",
}


def find_fault(operations: Sequence[Operation], of: ObjectModel, level: str, budget: Budget) -> Inconsistency | None:
    """The fault, or None if the level holds. Raises UndecidableHistory and Stopped."""
    if isinstance(of, Bank) and (wrong := of.find_wrong_balances(operations)):
        return wrong
    match level:
        case "linearizable":
            return _linearizability_fault([*group_by_key(operations).values()], of, budget)
        case "sequential":
            return _sequential_fault(operations, of, budget)
        case "eventual" if isinstance(of, GrowingSet):
            return convergence.find_set_fault(operations, of)
        case "eventual" if isinstance(of, SharedCounter):
            return convergence.find_counter_fault(operations, of.initial, budget)
        case "eventual":
            return find_convergence_fault(operations, of.initial)
        case "within-bounds":
            assert isinstance(of, SharedCounter)
            return of.find_out_of_bounds(operations)
        case "constant-total":
            assert isinstance(of, Bank)
            return None
        case _:
            holds = SESSIONS[level]
            return _shrink_first_failure(
                [operations], of, lambda part, _: holds(part, of.initial), _VIOLATION_TEXTS[level], budget
            )


def _linearizability_fault(
    keys: Sequence[Sequence[Operation]], of: ObjectModel, budget: Budget
) -> Inconsistency | None:
    """Tries the cheap methods on all keys first, so that a hard key does not hide the fault of another one."""

    def shrunk(part: Sequence[Operation]) -> Inconsistency:
        message = f"no order of these operations {_ALTERNATES}" if isinstance(of, Mutex) else NO_ORDER
        return shrink_history(part, of, lambda some, turn: is_linearizable(some, of, turn), message, budget)

    for part in keys:
        budget.check_time()
        if fault := of.find_fault(part):
            return fault
    hard = []
    for part in filter(of.needs_search, keys):
        if (answer := try_quick_check(part, of, budget)) is None:
            hard.append(part)
        elif not answer:
            return shrunk(part)
    return next((shrunk(part) for part in hard if not general_search(part, of, budget)), None)


def _sequential_fault(operations: Sequence[Operation], of: ObjectModel, budget: Budget) -> Inconsistency | None:
    """A fault of sequential consistency. It is not local, but a fault that one key shows is clearest on that key."""
    if not of.needs_search(operations) and of.find_fault(operations) is None:
        return None  # linearizable
    keys = [*group_by_key(operations).values()]
    goal = _ALTERNATES if isinstance(of, Mutex) else "explains the reads"
    message = f"no single order of these operations {goal} of all clients"
    parts = [*keys, operations] if len(keys) > 1 else keys
    return _shrink_first_failure(parts, of, lambda part, turn: is_sequential(part, of, turn), message, budget)


def _shrink_first_failure(
    parts: Iterable[Sequence[Operation]], of: ObjectModel, test: Test, message: str, budget: Budget
) -> Inconsistency | None:
    return next((shrink_history(part, of, test, message, budget) for part in parts if not test(part, budget)), None)
