"""The sequential specification of a generator of unique ids."""

from collections.abc import Hashable, Sequence

from quorate.history.objects.base import ObjectModel, ObjectState
from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import show_value


class IdGenerator(ObjectModel):
    """`generate` returns a value that it has not returned before."""

    operations = frozenset({"generate"})
    initial: frozenset[Hashable] = frozenset()

    def parse_state(self, value: Hashable) -> ObjectState:
        raise ValueError("a generator of ids has no start value")

    def describe_operation(self, operation: Operation) -> str:
        return f"gives {show_value(operation.result)}"

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        assert isinstance(state, frozenset)
        if not operation.is_completed:
            return (state,)
        return None if operation.result in state else (state | {operation.result},)

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        first: dict[Hashable, Operation] = {}
        for o in operations:
            if o.is_completed and first.setdefault(o.result, o) is not o:
                return Inconsistency("an id is generated twice", (first[o.result], o))
        return None

    def needs_search(self, operations: Sequence[Operation]) -> bool:
        return False
