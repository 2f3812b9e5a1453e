"""Which step of a run gave a part of the state its value. A part is an entry of a map or a sequence, or a member."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Mapping
from itertools import pairwise

from quorate.verdict import BagValue, MapValue, SeqValue, SetValue, ShownValue, Trace
from quorate.verdict.trace import ReadPart

type _Path = tuple[ShownValue, ...]

_MAX_CHANGES = 200  # within one part, from the latest one backwards
_ABSENT = "(absent)"


class Writes:
    """The changes of a run. Those of a variable are found when it is first asked for."""

    def __init__(self, trace: Trace) -> None:
        self._trace = trace
        self._unread = {variable.name: i for i, variable in enumerate(trace.variables)}
        self._at: dict[tuple[str, _Path], list[int]] = defaultdict(list)
        self._within: dict[tuple[str, _Path], list[tuple[int, _Path]]] = defaultdict(list)

    def writers(self, part: ReadPart, state: int) -> set[int]:
        """Return the steps whose changes of the part are still there in the state with this number."""
        if (position := self._unread.pop(part.variable, None)) is not None:
            self._find_changes(part.variable, position)
        within = self._within[part.variable, part.keys]
        end = bisect_right(within, state, key=lambda change: change[0])
        latest = {path: n for n, path in within[max(0, end - _MAX_CHANGES) : end]}
        around = (self._at[part.variable, part.keys[:length]] for length in range(len(part.keys) + 1))
        replaced = max((steps[end - 1] for steps in around if (end := bisect_right(steps, state))), default=0)
        return {n for n in (*latest.values(), replaced) if n >= max(replaced, 1)}

    def _find_changes(self, name: str, position: int) -> None:
        for n, (before, after) in enumerate(pairwise(self._trace.states), start=1):
            for path in _changed_paths(before[position], after[position]):
                self._at[name, path].append(n)
                for length in range(len(path)):
                    self._within[name, path[:length]].append((n, path))


def _changed_paths(old: ShownValue, new: ShownValue) -> Iterator[_Path]:
    if old is new or old == new:
        return
    before, after = _entries(old), _entries(new)
    if before is None or after is None:
        yield ()
        return
    for key in {**before, **after}:
        yield from ((key, *path) for path in _changed_paths(before.get(key, _ABSENT), after.get(key, _ABSENT)))


def _entries(value: ShownValue) -> Mapping[ShownValue, ShownValue] | None:
    match value:
        case MapValue(entries) | BagValue(entries):
            return dict(entries)
        case SeqValue(items, first):
            return dict(enumerate(items, first))
        case SetValue(items):
            return dict.fromkeys(items, True)
        case _:
            return None
