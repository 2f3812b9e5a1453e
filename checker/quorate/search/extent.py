"""How much of a state space a search has covered, which limits the claims of its verdict."""

from quorate.search.answer import Answer, End, ReducedAnswer
from quorate.search.options import Options
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Cut, cut_text


@frozen
class Extent:
    """The part of the state space that a search covered.

    `reason`: why the search did not cover everything. `open_message`: the message for a property without a known
    violation. `cut`: the limit that ended the search, as in `Verdict`.
    """

    assurance: Assurance
    reason: str = ""
    depth: int | None = None
    seed: int | None = None
    open_message: str = "not violated so far"
    cut: Cut = ""


def search_extent(answer: Answer, options: Options) -> Extent:
    """Return the extent that follows from how a search ended. It does not take violations into account."""
    match answer.end:
        case End.COMPLETE:
            return Extent(Assurance.EXHAUSTIVE)
        case End.FOUND:
            return Extent(Assurance.INCONCLUSIVE, "the search ended with a violation")
        case End.DEPTH:
            return Extent(Assurance.BOUNDED, depth=answer.depth if options.depth is None else options.depth)
        case End.TIME:
            return Extent(Assurance.INCONCLUSIVE, f"out of time after {answer.seconds:.1f} s", cut="time")
        case End.STATES:
            states = "reduced states" if isinstance(answer, ReducedAnswer) else "states"
            return Extent(Assurance.INCONCLUSIVE, f"stopped after {answer.states:,} {states}", cut="states")
        case End.MEMORY:
            memory = options.budget.memory
            limit = "" if memory is None else f" of {memory / (1 << 20):,.0f} MiB"
            return Extent(Assurance.INCONCLUSIVE, f"out of memory: the limit{limit} is reached", cut="memory")
        case End.DISK:
            return Extent(Assurance.INCONCLUSIVE, "out of disk space", cut="disk")
        case End.INTERRUPTED:
            return Extent(Assurance.INCONCLUSIVE, "interrupted", cut="interrupted")
        case End.SUPERSEDED:
            return Extent(Assurance.INCONCLUSIVE, cut_text("superseded"), cut="superseded")
