"""The sequential specification of a lock."""

from collections.abc import Hashable, Sequence

from quorate.history.objects.base import ObjectModel, ObjectState
from quorate.history.operations import Operation


class Mutex(ObjectModel):
    """A lock with `acquire` and `release`, which must alternate. Any process can release it, as in Knossos."""

    operations = frozenset({"acquire", "release"})
    initial = False

    def parse_state(self, value: Hashable) -> ObjectState:
        raise ValueError("a lock is always free at the start")

    def describe_operation(self, operation: Operation) -> str:
        return ""

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        held = operation.f == "acquire"
        return (held,) if held != state or not operation.is_completed else None


def drop_first_pairs(operations: Sequence[Operation], count: int) -> list[Operation]:
    """The operations without the acquires and releases that completed first, at most `count` and as many of each.

    A linearizable history stays linearizable: of two equal operations, the one that ends later can take the later
    place. Omitting any other operation of a lock could cause a fault that the history does not have.
    """
    ends = [sorted(o.end for o in operations if o.f == f and o.end is not None) for f in Mutex.operations]
    omitted = {end for pair in [*zip(*ends, strict=False)][:count] for end in pair}
    return [o for o in operations if o.end not in omitted]
