"""The sequential specifications of lists and strings with `append`."""

from abc import abstractmethod
from bisect import bisect_left, bisect_right, insort
from collections import Counter, defaultdict
from collections.abc import Callable, Container, Hashable, Sequence
from dataclasses import replace
from typing import Any, Literal

from quorate.history.objects.base import READS, KeyedValue, Lookahead, ObjectModel, ObjectState, is_completed_read
from quorate.history.operations import Operation
from quorate.history.values import EdnType, EdnValue, untag


class _SequenceModel(ObjectModel):
    """A sequence that can be read, appended to, or replaced by `put`."""

    empty: Any
    initial: Any

    @abstractmethod
    def written_items(self, operation: Operation) -> Any:
        """The sequence that an operation appends or puts."""

    @abstractmethod
    def visibility_test(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        """A function that says whether a read among these operations may show the value of a write."""

    def read_items(self, operation: Operation) -> Any:
        """The result of a read; `null` is the empty sequence."""
        return self.empty if operation.result is None else operation.result

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        if operation.f in READS:
            return (state,) if not operation.is_completed or self.read_items(operation) == state else None
        return (state + self.written_items(operation) if operation.f == "append" else self.written_items(operation),)

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _PrefixLookahead(self, operations)

    def may_keep_only(self, some: Sequence[Operation], whole: Sequence[Operation]) -> bool:
        kept, is_visible = {o.begin for o in some}, self.visibility_test(some)
        return not any(is_visible(o) for o in whole if o.f not in READS and o.begin not in kept)


class AppendList(_SequenceModel):
    """A list with `append` of one element, and `read`, which returns all elements in order."""

    operations = frozenset({"append", "read"})
    initial = empty = ()

    def parse_state(self, value: Hashable) -> ObjectState:
        if not isinstance(value, tuple):
            raise ValueError("the start value of a list must be an array")
        return value

    def parse_operation(self, operation: Operation) -> Operation:
        if not is_completed_read(operation):
            return operation
        if not isinstance(elements := untag(self.read_items(operation)), tuple):
            raise ValueError("the result of a `read` of a list must be an array")
        return replace(operation, result=elements) if isinstance(operation.result, EdnValue) else operation

    def written_items(self, operation: Operation) -> Any:
        return (operation.value,)

    def visibility_test(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        seen: dict[Hashable, set[Hashable]] = defaultdict(set)
        for read in filter(is_completed_read, operations):
            seen[read.key].update(self.read_items(read))
        return lambda write: write.value in seen[write.key]

    def written_value(self, operation: Operation) -> Hashable | None:
        return KeyedValue(operation.key, operation.value) if operation.f == "append" else None

    def restrict_result(self, operation: Operation, made: Container[Hashable]) -> Operation:
        if not is_completed_read(operation):
            return operation
        kept = (e for e in self.read_items(operation) if (operation.key, e) in made or e in self.initial)
        return replace(operation, result=tuple(kept))

    def reads_unwritten(self, operation: Operation, made: Container[Hashable]) -> bool:
        elements = self.read_items(operation) if is_completed_read(operation) else ()
        return any((operation.key, e) not in made and e not in self.initial for e in elements)


class AppendString(_SequenceModel):
    """A string with `get`, `put` and `append`."""

    operations = frozenset({"get", "put", "append"})
    initial = empty = ""

    def parse_state(self, value: Hashable) -> ObjectState:
        return _parse_string(value, "the start value")

    def parse_operation(self, operation: Operation) -> Operation:
        what = f"the value of `{operation.f}`"
        if operation.f != "get":
            return replace(operation, value=_parse_string(operation.value, what))
        return (
            replace(operation, result=_parse_string(operation.result, what))
            if operation.result is not None
            else operation
        )

    def written_items(self, operation: Operation) -> Any:
        return operation.value

    def visibility_test(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        seen: dict[Hashable, set[str]] = defaultdict(set)
        for read in filter(is_completed_read, operations):
            seen[read.key].add(self.read_items(read))
        return lambda write: any(self.written_items(write) in text for text in seen[write.key])


def _parse_string(value: Hashable, what: str) -> str:
    """A string, which a text log may have without quotes. Raises ValueError."""
    match value:
        case str(text) | EdnValue(EdnType.SYMBOL, str(text)):
            return text
        case _:
            raise ValueError(f"{what} must be a string")


class _PrefixLookahead(Lookahead):
    """The remaining reads and puts of each key. A read must begin with the present value or with that of a put."""

    def __init__(self, of: _SequenceModel, operations: Sequence[Operation]) -> None:
        self.of = of
        self.numbers: dict[Hashable, int] = defaultdict(lambda: len(self.numbers))
        self.reads: dict[Hashable, list[Any]] = defaultdict(list)  # sorted
        self.puts: dict[Hashable, Counter[Any]] = defaultdict(Counter)
        is_visible = of.visibility_test(operations)
        self.shown = {id(o) for o in operations if o.f not in READS and is_visible(o)}
        for operation in operations:
            self.update_remaining(operation, 1)

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        """A write that no read shows can be next if no read shows the present value either."""
        if operation.f in READS:
            return True
        return id(operation) not in self.shown and not self._continuations(operation.key, state)

    def blocks(self, operation: Operation, state: ObjectState) -> bool:
        following = self.of.step(state, operation)
        assert following is not None
        new, puts = self._sort_key(following[0]), self.puts[operation.key]
        return any(
            read[: len(new)] != new and not any(count and read.startswith(put) for put, count in puts.items())
            for read in self._continuations(operation.key, state)
        )

    def is_needed(self, operation: Operation) -> bool:
        return id(operation) in self.shown

    def state_key(self, states: dict[Hashable, ObjectState]) -> Hashable:
        """All values that no remaining read begins with have the same effect."""
        return tuple(state if self._continuations(key, state) else None for key, state in states.items())

    def update_remaining(self, operation: Operation, by: Literal[1, -1]) -> None:
        if operation.f == "put":
            self.puts[operation.key][operation.value] += by
        elif is_completed_read(operation):
            reads, read = self.reads[operation.key], self._sort_key(self.of.read_items(operation))
            if by == 1:
                insort(reads, read)
            else:
                del reads[bisect_left(reads, read)]

    def _continuations(self, key: Hashable, state: ObjectState) -> tuple[Any, ...]:
        """The least and the greatest remaining read that begin with a value. Empty if there is none."""
        reads, prefix = self.reads[key], self._sort_key(state)
        low = bisect_left(reads, prefix)
        high = bisect_right(reads, prefix, low, key=lambda read: read[: len(prefix)])
        return (reads[low], reads[high - 1]) if low < high else ()

    def _sort_key(self, value: Any) -> Any:
        return value if isinstance(value, str) else tuple(map(self.numbers.__getitem__, value))
