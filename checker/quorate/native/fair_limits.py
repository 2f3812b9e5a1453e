"""The limits of the search for fair runs in C, and the errors for reaching them."""

from quorate.native.library import FairStatus, NativeFairGraph, Search, SearchEnd
from quorate.search.capabilities import Unavailable
from quorate.support.budget import Limit, Stopped, stop_for

MAX_GOALS = 62
"""A state has a word with a bit for each finding."""

MAX_FAIR_STEPS, MAX_STATES = 1 << 19, (1 << 31) - 2  # as in fair_graph.h

_UNSUPPORTED = (
    f"an operation is undefined, or there are more than {MAX_FAIR_STEPS:,} fair steps or {MAX_STATES:,} states"
)

LIMITS: dict[SearchEnd, Limit] = {SearchEnd.TIME: "time", SearchEnd.MEMORY: "memory"}


def check_graph(search: Search, graph: NativeFairGraph) -> None:
    """Raise Stopped or Unavailable if the work on the graph did not end."""
    if search.stopped:
        raise stop_for(search.stopped)
    match graph.status:
        case FairStatus.STOPPED:
            raise Stopped(LIMITS[graph.outcome])
        case FairStatus.MEMORY:
            raise Stopped("memory")
        case FairStatus.UNSUPPORTED:
            raise Unavailable(_UNSUPPORTED)
        case _:
            pass
