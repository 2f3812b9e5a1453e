"""The sequential specification of a register."""

from collections import Counter
from collections.abc import Hashable, Sequence
from math import inf
from typing import Any, Literal

from quorate.history.objects.base import NO_ORDER, KeyedValue, Lookahead, ObjectModel, ObjectState
from quorate.history.operations import Inconsistency, Operation, timeline
from quorate.history.values import show_value


class Register(ObjectModel):
    """A register with `read`, `write` and `cas`, compare-and-set from an old value to a new one."""

    operations = frozenset({"read", "write", "cas"})
    initial = None

    def parse_state(self, value: Hashable) -> ObjectState:
        return value

    def parse_operation(self, operation: Operation) -> Operation:
        if operation.f == "cas" and not (isinstance(operation.value, tuple) and len(operation.value) == 2):
            raise ValueError("the value of a `cas` must be a pair `[old, new]`")
        return operation

    def describe_operation(self, operation: Operation) -> str:
        match operation.f, operation.value:
            case "cas", (old, new):
                return f"{show_value(old)} to {show_value(new)}"
            case _:
                return super().describe_operation(operation)

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        """The first value that was read, if no write had completed, and none had begun to write this value."""
        reads = [o for o in operations if o.is_completed and o.f != "write"]
        first = min(reads, key=lambda o: o.end or 0, default=None)
        if first is None or (place := keyed_read(first)) is None:
            return None
        writes = [o for o in operations if o.f != "read" and not first.precedes(o)]
        return None if any(o.precedes(first) or keyed_write(o) == place for o in writes) else place.value

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        stale = find_stale_read(operations, self.initial)
        return Inconsistency(NO_ORDER, stale) if stale else None

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        match operation.f:
            case "read":
                return (state,) if not operation.is_completed or operation.result == state else None
            case "write":
                return (operation.value,)
            case _:
                assert isinstance(operation.value, tuple)
                if state == operation.value[0]:
                    return (operation.value[1],)
                return None if operation.is_completed else (state,)

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _RegisterLookahead(operations, self.initial)

    def written_value(self, operation: Operation) -> Hashable | None:
        return keyed_write(operation)

    def observed_value(self, operation: Operation) -> Hashable | None:
        found = keyed_read(operation) if operation.is_completed else None
        return found if found is not None and found.value != self.initial else None


class _RegisterLookahead(Lookahead):
    """How many remaining operations read each value of each register, and how many write it.

    A write is free if no remaining operation reads its value or the present value. The next operation with an effect is
    then a write as well, and this one can come before it.
    """

    def __init__(self, operations: Sequence[Operation], initial: Hashable) -> None:
        self.certain = self._certain_operations(operations, initial)
        self.needed: Counter[KeyedValue] = Counter()  # read by operations that must be in the order
        self.useful: Counter[KeyedValue] = Counter()  # read by operations that may be in the order
        self.makers: Counter[KeyedValue] = Counter()
        for operation in operations:
            self.update_remaining(operation, 1)
        consumed = Counter(  # values that a cas replaces
            KeyedValue(o.key, o.value[0])
            for o in operations
            if id(o) in self.certain and o.f == "cas" and isinstance(o.value, tuple) and o.value[0] != o.value[1]
        )
        self.is_impossible = any(
            count > self.makers[place] + (place.value == initial) for place, count in consumed.items()
        ) or any(not self.makers[place] and place.value != initial for place in self.needed)

    @staticmethod
    def _certain_operations(operations: Sequence[Operation], initial: Hashable) -> frozenset[int]:
        """The operations that took effect: the completed ones, and those that alone wrote a value that these read."""
        makers: dict[KeyedValue | None, list[Operation]] = {}
        for operation in operations:
            makers.setdefault(keyed_write(operation), []).append(operation)
        todo = [o for o in operations if o.is_completed]
        found = {id(o) for o in todo}
        while todo:
            place = keyed_read(todo.pop())
            match makers.get(place, ()) if place is not None and place.value != initial else ():
                case [maker] if id(maker) not in found:
                    found.add(id(maker))
                    todo.append(maker)
        return frozenset(found)

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        if operation.f == "read":
            return True
        return operation.f == "write" and not any(
            self.needed[place] or self.useful[place]
            for place in (KeyedValue(operation.key, state), KeyedValue(operation.key, operation.value))
        )

    def blocks(self, operation: Operation, state: ObjectState) -> bool:
        present = KeyedValue(operation.key, state)
        others = self.needed[present] - (operation.f == "cas" and id(operation) in self.certain)
        return others > 0 and not self.makers[present]

    def is_needed(self, operation: Operation) -> bool:
        made = keyed_write(operation)
        return made is not None and (self.needed[made] > 0 or self.useful[made] > 0)

    def update_remaining(self, operation: Operation, by: Literal[1, -1]) -> None:
        if (made := keyed_write(operation)) is not None:
            self.makers[made] += by
        if (needed := keyed_read(operation)) is not None:
            (self.needed if id(operation) in self.certain else self.useful)[needed] += by


def keyed_write(operation: Operation) -> KeyedValue | None:
    """The value that a write or a cas leaves in a register."""
    match operation.f, operation.value:
        case "write", value:
            return KeyedValue(operation.key, value)
        case "cas", (_, new):
            return KeyedValue(operation.key, new)
        case _:
            return None


def keyed_read(operation: Operation) -> KeyedValue | None:
    """The value that a read or a cas must find in a register."""
    match operation.f, operation.value:
        case "read", _ if operation.is_completed:
            return KeyedValue(operation.key, operation.result)
        case "cas", (old, _):
            return KeyedValue(operation.key, old)
        case _:
            return None


def find_stale_read(operations: Sequence[Operation], initial: Hashable = None) -> tuple[Operation, ...]:
    """The first read of a value whose writes had all been overwritten when the read began. Empty if there is none.

    The result has the last write of the value, unless it is the initial one, then a later write, then the read.
    """
    last: dict[Hashable, tuple[float, tuple[Operation, ...]]] = {initial: (-1, ())}  # by value: its last write
    newest: Operation | None = None  # of the completed writes, the one that began last
    before: dict[int, Operation | None] = {}  # `newest` at the begin of each read
    for moment, o in timeline(operations):
        if o.f == "read":
            if moment == o.begin:
                before[id(o)] = newest
            elif (newer := before.pop(id(o))) and o.result in last and last[o.result][0] < newer.begin:
                return *last[o.result][1], newer, o
        elif moment == o.begin:
            value, end = new_value(o), inf if o.end is None else o.end
            if value not in last or last[value][0] < end:
                last[value] = end, (o,)
        elif newest is None or newest.begin < o.begin:
            newest = o
    return ()


def new_value(operation: Operation) -> Any:
    """The value of a write, or the new value of a cas."""
    value: Any = operation.value
    return value[1] if operation.f == "cas" else value


REGISTER = Register()
