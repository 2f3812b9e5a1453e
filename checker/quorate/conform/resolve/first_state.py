"""Whether the headers of a trace give one first state.

A check begins with `Header.start`, which combines the first headers of all files. Two headers can describe different
moments, so only these forms count as one state:

* The first line of the first file has the whole state. Files of other nodes may repeat parts of it.
* Each file has only events of the nodes whose state it gives, and no other file has events of them. The files agree on
  the other variables, and list messages on different links.
"""

from collections.abc import Iterator, Mapping
from itertools import combinations

from quorate.conform.read.events import Event, EventSource, Json, TraceFiles, TraceLine
from quorate.conform.resolve.map_file import NameMap
from quorate.support.frozen import frozen


@frozen
class UnclearStart:
    """A header whose `start` may not fit the others. It `is_later` if it only repeats nodes that have begun before."""

    where: TraceLine
    is_later: bool


def unclear_starts(trace: TraceFiles, renaming: NameMap) -> Iterator[UnclearStart]:
    """The headers among the lines that were read that are not part of one of these forms."""
    if not trace.starts:
        return
    lanes = {
        file: {renaming.rename_lane(lane): line for lane, line in reversed(trace.lanes.get(file, {}).items())}
        for file in trace.files
    }
    used = trace.header.start
    clear = used if _is_split_by_node(trace, lanes) else trace.headers[trace.files[0]].start
    for where, written in trace.starts.items():
        parts, own = [renaming.rename_event(part) or part for part in written], lanes[where.file]
        before = {lane for lane, line in own.items() if line < where.line}
        earlier = set[EventSource]().union(*(lanes[file] for file in trace.files[: trace.files.index(where.file)]))
        continues = before or any(not own or lane in own or not isinstance(lane, str) for lane in earlier)
        if continues or not all(part.is_among(clear) for part in parts):
            begun = {each.lane for each in used if each.node is not None} | earlier | before
            is_later = bool(continues) and all(each.where != where for each in used)
            yield UnclearStart(where, is_later and all(part.node is None or part.lane in begun for part in parts))


def _is_split_by_node(trace: TraceFiles, lanes: Mapping[str, Mapping[EventSource, int]]) -> bool:
    """Whether the trace has the second form. `lanes` has the sources of each file's events."""
    for file, own in lanes.items():
        if not own.keys() <= {part.lane for part in trace.headers[file].start if part.node is not None}:
            return False
    if any(a.keys() & b.keys() for a, b in combinations(lanes.values(), 2)):
        return False
    # A file without events can be one that was just rotated.
    return all(lanes[part.where.file] or part.where.file == trace.files[0] for part in trace.header.start) and all(
        _are_compatible(a, b) for a, b in combinations(trace.header.start, 2)
    )


def _are_compatible(a: Event, b: Event) -> bool:
    if a.node is not None or b.node is not None:
        return a.lane != b.lane
    return (a.set == b.set or not b.set) and not any(_may_share_link(x, y) for x in a.sent or () for y in b.sent or ())


def _may_share_link(a: Mapping[str, Json], b: Mapping[str, Json]) -> bool:
    return all(None in (a.get(end), b.get(end)) or str(a[end]) == str(b[end]) for end in ("from", "to"))
