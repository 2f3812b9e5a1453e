"""Whether the headers of a trace give one first state.

A check begins with `Header.start`, which combines the first headers of all files. Two headers can describe
different moments, so only the forms in `_Starts.is_clear` count as one state. The verdict names any other.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from quorate.conform.read.events import Event, Json, TraceFiles, TraceLine
from quorate.conform.resolve.map_file import Renaming
from quorate.support.frozen import frozen


@frozen
class UnclearStart:
    """A header whose `start` may not fit the others. It `is_later` if it only repeats nodes that have begun before."""

    where: TraceLine
    is_later: bool


def unclear_starts(trace: TraceFiles, renaming: Renaming) -> Iterator[UnclearStart]:
    """The unclear headers among the lines that were read."""
    nodes = {
        file: {str(renaming.node(lane)) for lane in trace.lanes.get(file, ()) if isinstance(lane, str)}
        for file in trace.files
    }
    starts = _Starts(trace, nodes)
    for where, written in trace.starts.items():
        parts = [renaming.event(part) or part for part in written]
        if not all(map(starts.is_clear, parts)):
            is_used = any(each.where == where for each in trace.header.start)
            yield UnclearStart(where, not is_used and all(map(starts.has_begun, parts)))


@frozen
class _Starts:
    """`nodes` has the nodes with events in each file. All names are those of the spec."""

    trace: TraceFiles
    nodes: Mapping[str, set[str]]

    def is_clear(self, part: Event) -> bool:
        """Whether a part is used, or equals a used one, and is one of these:

        * the only state of a node, which has no events in an earlier file;
        * the only values of variables, which come before all events and name no field of a node that has a state;
        * messages on links that no other part mentions, in files that do not continue each other.
        """
        used = self.trace.header.start
        own = next((each for each in used if replace(part, where=each.where) == each), None)
        if own is None:
            return False
        others, earlier = [each for each in used if each is not own], self._before(own.where.file)
        if own.node is not None:
            is_only = all(each.lane != own.lane for each in others)
            return is_only and all(own.lane not in self.nodes[file] for file in earlier)
        lanes = self.trace.lanes
        is_first = not lanes.get(own.where.file) or not any(lanes.get(file) for file in earlier)
        prefixes = tuple(f"{each.node}." for each in others if each.node is not None)
        rivals = [each for each in others if each.node is None and each.set and each.set != own.set]
        if own.set and (rivals or not is_first or any(name.startswith(prefixes) for name in own.set)):
            return False
        if any(_may_share_link(a, b) for a in own.sent or () for each in others for b in each.sent or ()):
            return False
        return is_first or not own.sent or not any(self._may_continue(own.where.file, file) for file in earlier)

    def has_begun(self, part: Event) -> bool:
        """Whether the check has a first state of the part's node, or an earlier event of it."""
        file = part.where.file
        if part.node is None or any(each.lane == part.lane for each in self.trace.header.start):
            return True
        in_own_file = any(
            line < part.where.line for lane, line in self.trace.lanes.get(file, {}).items() if lane == part.lane
        )
        return in_own_file or any(part.lane in self.nodes[each] for each in self._before(file))

    def _before(self, file: str) -> tuple[str, ...]:
        return self.trace.files[: self.trace.files.index(file)]

    def _may_continue(self, file: str, earlier: str) -> bool:
        has_anonymous = any((each,) in self.trace.lanes.get(each, ()) for each in (file, earlier))
        return has_anonymous or not self.nodes[file].isdisjoint(self.nodes[earlier])


def _may_share_link(a: Mapping[str, Json], b: Mapping[str, Json]) -> bool:
    return all(None in (a.get(end), b.get(end)) or str(a[end]) == str(b[end]) for end in ("from", "to"))
