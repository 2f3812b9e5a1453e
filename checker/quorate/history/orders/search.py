"""Depth-first search for an order of operations in which each operation returns the result that it had.

This is the algorithm of Wing and Gong, "Testing and Verifying Concurrent Objects" (1993), with the memoisation of Lowe,
"Testing for Linearizability" (2017). A `Frontier` decides which orders are allowed, so that linearizability and
sequential consistency use the same search.

The search does not branch if an operation can safely be next: it never changes anything, or nothing else depends on it.
Otherwise it prunes choices that make the result of a later operation impossible (`Lookahead`).
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import Protocol

from quorate.history.objects.base import ObjectModel, ObjectState
from quorate.history.operations import Operation
from quorate.support.budget import Budget


class Frontier(Protocol):
    """The operations that can be next, given those that are in the order already.

    Operations are identified by their index in `known`, the completed operations, or in `unknown`, the operations
    without a known outcome, which need not be part of the order.
    """

    known: list[Operation]
    unknown: list[Operation]
    first_suffices: bool
    """Whether it is enough to try the first of several equal operations."""

    @property
    def progress_key(self) -> Hashable:
        """The set of completed operations that are in the order already."""
        ...

    def ready_operations(self) -> Iterable[int]:
        """The completed operations that can be next."""
        ...

    def unknown_ready_test(self) -> Callable[[int], bool]:
        """A function that says whether an operation of `unknown` can be next, if it is not in the order already."""
        ...

    def take(self, i: int) -> None:
        """Appends completed operation `i` to the order."""
        ...

    def put_back(self, i: int) -> None: ...


def has_valid_order(frontier: Frontier, of: ObjectModel, budget: Budget) -> bool:
    """Whether an order of all completed operations and some of the others exists. Raises Stopped."""
    return _OrderSearch(frontier, of).run(budget)


_Choice = tuple[bool, int]
"""Whether the operation is a completed one, and its index."""


class _OrderSearch:
    def __init__(self, frontier: Frontier, of: ObjectModel) -> None:
        self.frontier = frontier
        self.of = of
        self.lookahead = of.lookahead([*frontier.known, *frontier.unknown])
        self.states: dict[Hashable, ObjectState] = {o.key: of.initial for o in (*frontier.known, *frontier.unknown)}
        self.left = len(frontier.known)
        self.ends = [o.end or 0 for o in frontier.known]  # operations that ended first are tried first
        self.used = 0  # bit mask of the operations of `unknown` in the order
        self.same = self.group_equal(frontier.unknown)
        self.failed: dict[Hashable, list[int]] = {}  # values of `used` that failed, by completed operations and states
        self.choices: list[list[_Choice | None]] = []
        self.trail: list[tuple[_Choice, ObjectState]] = []  # the order so far, with the state before each operation
        self.marks: list[int] = []  # the length of the trail at each choice

    def run(self, budget: Budget) -> bool:
        if self.lookahead.is_impossible:
            return False
        while True:
            budget.check_time()
            self.append_safe(budget)
            if not self.left:
                return True
            self.marks.append(len(self.trail))
            self.choices.append([] if self.was_visited() else self.alternatives())
            if not self.backtrack():
                return False

    # --- steps without a choice -------------------------------------------------------------------

    def append_safe(self, budget: Budget) -> None:
        """Appends operations that can be next in every order."""
        while free := [*self.safe_completed()] or [*self.safe_unknown()]:
            budget.check_time()
            for choice in free:
                if self.is_safe_next(self.operation(choice)):  # the operations before it may have changed that
                    self.apply_choice(choice)

    def safe_completed(self) -> Iterator[_Choice]:
        return ((True, i) for i in self.frontier.ready_operations() if self.is_safe_next(self.frontier.known[i]))

    def safe_unknown(self) -> Iterator[_Choice]:
        for same in self.same:
            operation = self.frontier.unknown[same[0]]
            if self.is_safe_next(operation) and self.is_useful(operation):
                yield from self.first_ready_choice(same)

    def is_safe_next(self, operation: Operation) -> bool:
        state = self.states[operation.key]
        following = self.of.step(state, operation)
        return following is not None and self.lookahead.is_safe_next(operation, state)

    def backtrack(self) -> bool:
        """Backtracks to the last choice with an alternative, and takes it. Returns False if there is none."""
        while self.choices:
            self.undo_to(self.marks[-1])
            if self.choices[-1]:
                choice = self.choices[-1].pop()
                if choice is not None:
                    self.apply_choice(choice)
                    return True
                self.choices[-1].extend(self.unknown_alternatives())
            else:
                self.choices.pop()
                self.marks.pop()
        return False

    # --- choices ----------------------------------------------------------------------------------

    def alternatives(self) -> list[_Choice | None]:
        """The candidates for the next operation, the best one last. None stands for those of `unknown`."""
        ready = sorted(self.frontier.ready_operations(), key=self.ends.__getitem__)
        known = [(True, i) for i in ready if self.is_possible(self.frontier.known[i])]
        if self.frontier.first_suffices:
            known = self.distinct_choices(known)
        return [None, *reversed(known)]

    def unknown_alternatives(self) -> Iterator[_Choice]:
        """The operations of `unknown` that can be next and may be needed; one of each group of equal operations."""
        for same in self.same:
            if self.is_useful(self.frontier.unknown[same[0]]):
                yield from self.first_ready_choice(same)

    def first_ready_choice(self, same: Sequence[int]) -> Iterator[_Choice]:
        ready = self.frontier.unknown_ready_test()
        i = next((i for i in same if not self.used >> i & 1 and ready(i)), None)
        if i is not None:
            yield False, i

    def distinct_choices(self, choices: Sequence[_Choice]) -> list[_Choice]:
        operations = [self.operation(choice) for choice in choices]
        return [choices[same[0]] for same in self.group_equal(operations)]

    def group_equal(self, operations: Sequence[Operation]) -> list[list[int]]:
        """The indices of operations, grouped by equality."""
        found: dict[Hashable, list[int]] = {}
        for i, operation in enumerate(operations):
            found.setdefault((operation.f, operation.key, operation.value, operation.result), []).append(i)
        return list(found.values())

    def is_useful(self, operation: Operation) -> bool:
        if not self.lookahead.is_needed(operation) or not self.is_possible(operation):
            return False
        state = self.states[operation.key]
        return self.of.step(state, operation) != (state,)

    def is_possible(self, operation: Operation) -> bool:
        """Whether the operation can be next without making the result of another one impossible."""
        state = self.states[operation.key]
        return self.of.step(state, operation) is not None and not self.lookahead.blocks(operation, state)

    def was_visited(self) -> bool:
        """Whether this configuration failed before with at least the same operations of `unknown` left."""
        before = self.failed.setdefault((self.frontier.progress_key, self.lookahead.state_key(self.states)), [])
        if any(used & self.used == used for used in before):
            return True
        before.append(self.used)
        return False

    def operation(self, choice: _Choice) -> Operation:
        is_known, i = choice
        return self.frontier.known[i] if is_known else self.frontier.unknown[i]

    # --- doing and undoing ------------------------------------------------------------------------

    def apply_choice(self, choice: _Choice) -> None:
        is_known, i = choice
        operation = self.operation(choice)
        state = self.states[operation.key]
        following = self.of.step(state, operation)
        assert following is not None
        self.states[operation.key] = following[0]
        self.lookahead.update_remaining(operation, -1)
        if is_known:
            self.frontier.take(i)
            self.left -= 1
        else:
            self.used |= 1 << i
        if self.choices:  # backtracking never goes back past the first choice
            self.trail.append((choice, state))

    def undo_to(self, mark: int) -> None:
        while len(self.trail) > mark:
            choice, state = self.trail.pop()
            is_known, i = choice
            operation = self.operation(choice)
            self.states[operation.key] = state
            self.lookahead.update_remaining(operation, 1)
            if is_known:
                self.frontier.put_back(i)
                self.left += 1
            else:
                self.used &= ~(1 << i)
