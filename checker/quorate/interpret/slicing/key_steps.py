"""The slice of a run, and the choice among its steps if it is long.

A step depends on those that wrote what it has read, in a value or in a guard, and on the one that sent its message.
The slice has all steps on which the end of the run depends. What is stuck also depends on the messages that were
ignored or lost. Nearly all steps of a shortest run are in its slice, but many do the same, such as the votes of a
quorum. So the sorts of steps take turns, and within a turn, the steps that are nearer to the end come first. A sort is
one turn ahead if it changes a variable of the clause, and one more if it is not a handler, which only answers another
step. If that would mark most of the run, only its `disruptions` are marked, if it has any.
"""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache
from heapq import nlargest
from typing import Protocol

from quorate.interpret.slicing.disruptions import find_disruptions
from quorate.interpret.slicing.writes import Writes
from quorate.support.frozen import frozen
from quorate.verdict import RecordValue, Trace
from quorate.verdict.folds import changed_variables, find_folds
from quorate.verdict.trace import LONG_RUN, MOST_KEY_STEPS, ReadPart

_MAX_FOLLOWED = 300  # steps of a slice
_MAX_KEY_SHARE = 0.5  # of the steps of a run


@frozen
class Reads:
    """The parts of a state and the messages that something depends on.

    `skipped` has the variables that a step assigns in the branches that it did not take. `losses` has the steps
    that have lost a message that a stuck run waits for.
    """

    parts: tuple[ReadPart, ...] = ()
    messages: tuple[RecordValue, ...] = ()
    skipped: frozenset[str] = frozenset()
    losses: tuple[int, ...] = ()


class RunReader(Protocol):
    """Says what a run has read, as far as that takes little work."""

    def read_clause(self) -> Reads:
        """Return what decides the clause at the end of the run."""

    def read_obstacles(self) -> Reads:
        """Return what disables the steps that the run waits for. It has nothing unless the run is stuck."""

    def read_step(self, n: int) -> Reads:
        """Return what step `n` has read, apart from its own message."""


def with_key_steps(trace: Trace, reader: Callable[[], RunReader], *, is_stuck: bool) -> Trace:
    """Return the trace with its key steps, if it is long. A run `is_stuck` if it shows that something never happens."""
    if len(trace.steps) >= LONG_RUN:
        with suppress(Exception):  # the run is confirmed, and no failure to explain it may cost the verdict
            return replace(trace, key_steps=find_key_steps(trace, reader(), is_stuck=is_stuck))
    return trace


def find_key_steps(trace: Trace, reader: RunReader, *, is_stuck: bool) -> tuple[int, ...]:
    """Return the first steps of the slice by rank, or its disruptions if those would be most steps of the run."""
    clause = reader.read_clause()
    read = {part.variable for part in clause.parts}
    seen: Counter[Hashable] = Counter()
    ranks = {}
    slicer = _Slicer(trace, reader)
    obstacles = reader.read_obstacles() if is_stuck else None
    for n in slicer.slice(clause, obstacles):
        seen[sort := _sort_of_step(trace, n)] += 1
        changes_clause = any(trace.variables[i].name in read for i in changed_variables(trace, n))
        ranks[n] = seen[sort] - changes_clause - (trace.steps[n - 1].kind != "on")
    most = int(_MAX_KEY_SHARE * len(trace.steps))
    chosen = sorted(ranks, key=ranks.__getitem__)[:MOST_KEY_STEPS]
    losses = obstacles.losses if obstacles else ()
    if len(chosen) > most and (disruptions := find_disruptions(trace, ranks, losses, slicer.find_causes)):
        ignoring = slicer.find_ignoring_steps(clause, obstacles) if obstacles else ()
        chosen = [*dict.fromkeys((*disruptions, *nlargest(1, ignoring)))]
    return tuple(chosen[:most])


def _sort_of_step(trace: Trace, n: int) -> Hashable:
    """Return what steps share that take the same way through an action."""
    step = trace.steps[n - 1]
    return step.action, changed_variables(trace, n), frozenset(each.name for each in step.sent)


class _Slicer:
    """A step within a fold is represented by the one that it repeats, so the work does not grow with the rounds."""

    def __init__(self, trace: Trace, reader: RunReader) -> None:
        self._trace, self._writes = trace, Writes(trace)
        self._read_step = cache(reader.read_step)
        self._last = len(trace.steps)
        self._positions = {each.name for each in trace.variables if each.thread and each.thread.kind == "position"}
        self._originals = {n: fold.original(n) for fold in find_folds(trace) for n in fold.steps}
        self._senders: dict[RecordValue, list[int]] = defaultdict(list)
        for n, step in enumerate(trace.steps, start=1):
            for message in step.sent:
                self._senders[message].append(n)

    def slice(self, clause: Reads, obstacles: Reads | None) -> list[int]:
        """Return the steps of the slice by their distance from the end. Of equally near ones, the later come first."""
        level = {*self._source_steps(clause, self._last), *(self._trace.loop or [self._last])}
        waiting: set[int] = set()
        if obstacles is not None:
            level.update(self.find_ignoring_steps(clause, obstacles))
            level.update(obstacles.losses)
            waiting.update(self._source_steps(obstacles, self._last))
        found: dict[int, None] = {}
        while level:
            new = sorted({self._originals.get(n, n) for n in level} - found.keys(), reverse=True)
            found |= dict.fromkeys(new := new[: _MAX_FOLLOWED - len(found)])
            level, waiting = waiting.union(*map(self.find_causes, new)), set()
        return list(found)

    def find_causes(self, n: int) -> Iterable[int]:
        reads, received = self._read_step(n), self._trace.steps[n - 1].received
        # Each step of a thread reads its position, so all earlier ones would count, whatever they have done.
        reads = replace(reads, parts=tuple(part for part in reads.parts if part.variable not in self._positions))
        return self._source_steps(replace(reads, messages=(*reads.messages, received)) if received else reads, n - 1)

    def _source_steps(self, reads: Reads, state: int) -> Iterator[int]:
        """Yield the steps up to this state that wrote the parts and sent the messages."""
        for part in reads.parts:
            yield from self._writes.writers(part, state - part.old)
        for message in reads.messages:
            senders = self._senders[message]
            if count := bisect_left(senders, state + 1):
                yield senders[count - 1]

    def find_ignoring_steps(self, clause: Reads, obstacles: Reads) -> Iterator[int]:
        """Yield the last step of each sort and node in which a handler has skipped a branch, if that may matter.

        It may if the handler has changed no variable, or if the branch assigns one that the run waits for.
        """
        trace, awaited = self._trace, {part.variable for part in (*clause.parts, *obstacles.parts)}
        handlers = (n for n, step in enumerate(trace.steps, start=1) if step.kind == "on" and n not in self._originals)
        for n in {(trace.steps[n - 1].node, _sort_of_step(trace, n)): n for n in handlers}.values():
            if (skipped := self._read_step(n).skipped) and (skipped & awaited or not changed_variables(trace, n)):
                yield n
