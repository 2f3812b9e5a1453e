"""Chooses the reductions of a search, and gives them up one by one when the search must start again."""

from collections.abc import Callable
from dataclasses import replace
from enum import Enum, auto
from typing import TYPE_CHECKING, Literal, NamedTuple

from quorate.search.answer import End
from quorate.search.capabilities import Unavailable
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.tla.direct.encoding.image import UNIT
from quorate.tla.direct.evaluator.widening import MAX_UNIT
from quorate.tla.direct.results.verdicts import with_violations_of
from quorate.tla.direct.search.task import Needs, SearchTask
from quorate.tla.direct.search.ties import TieRule
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage


@frozen
class SearchPlan:
    """The reductions and the storage of one search."""

    symmetry: Literal["none", "declared", "found"]
    ties: TieRule
    storage: Storage | None = None
    uses_view: bool = True
    counts_twins: bool = True  # a found symmetry counts the states that it does not store
    may_seek_stuck_states: bool = True
    heap_unit: int = UNIT


class Restart(Enum):
    """Why a search must start again."""

    TOO_MANY_TWINS = auto()  # the found symmetry holds, but its counts would overflow
    SYMMETRY_BROKEN = auto()  # the found symmetry is none, or an unreachable image has misled the search; see ties.py
    TIE_DECIDES = auto()  # a result may differ between states that the declared symmetry merges
    STUCK_GOAL_UNDEFINED = auto()  # an error may be in the goals for stuck states, and not in the module


class HeapFull(NamedTuple):
    """A search must start again, because its values need a heap with a larger `unit`; see widening.py."""

    unit: int


class SearchResult(NamedTuple):
    """The end of one search. With a reason to `restart`, only the violations and witnesses of the verdict count."""

    verdict: Verdict
    end: End
    restart: Restart | HeapFull | None = None


def first_plan(task: SearchTask, storage: Storage | None = None, *, uses_view: bool = True) -> SearchPlan:
    """Return the strongest reductions that keep all that the task needs."""
    system, needs = task.system, task.needs
    plain = SearchPlan("none", TieRule.UNWATCHED, storage, uses_view)
    if task.options.symmetry is False:
        return plain
    if system.symmetry is not None:
        if system.has_view and not uses_view:  # a declared symmetry is applied to the view
            return plain
        watching = TieRule.EQUAL_ORBITS if Needs.ONLY_REACHABLE in needs else TieRule.ADD_STEPS
        return replace(plain, symmetry="declared", ties=TieRule.UNWATCHED if Needs.NO_IMAGES in needs else watching)
    if Needs.NO_ORBITS in needs or (storage and uses_view and system.has_view):  # a disk misses the rivals for a view
        return plain
    return replace(plain, symmetry="found", ties=TieRule.UNWATCHED if system.liveness_claims else TieRule.EQUAL_STEPS)


def next_plan(plan: SearchPlan, reason: Restart | HeapFull) -> SearchPlan:
    """Return a strictly weaker plan, so that each chain of plans ends.

    The files of a search fit only its plan. The next search replaces them after a broken symmetry. Otherwise it runs in
    memory, and leaves them for `--resume`.
    """
    replacing = plan.storage and replace(plan.storage, resume=False)
    match reason:
        case Restart.TOO_MANY_TWINS if plan.symmetry == "found" and plan.counts_twins:
            return replace(plan, counts_twins=False, storage=None)
        case Restart.SYMMETRY_BROKEN if plan.symmetry == "declared" and plan.ties is not TieRule.UNWATCHED:
            return replace(plan, ties=TieRule.UNWATCHED, storage=replacing)
        case Restart.SYMMETRY_BROKEN | Restart.TOO_MANY_TWINS if plan.symmetry != "none":
            return replace(plan, symmetry="none", ties=TieRule.UNWATCHED, storage=replacing)
        case Restart.TIE_DECIDES if plan.symmetry == "declared":
            return replace(plan, symmetry="none", ties=TieRule.UNWATCHED, storage=None)
        case Restart.STUCK_GOAL_UNDEFINED if plan.may_seek_stuck_states:
            return replace(plan, may_seek_stuck_states=False)
        case HeapFull(unit) if plan.heap_unit < unit <= MAX_UNIT:
            return replace(plan, heap_unit=unit)
    raise AssertionError(f"a search with {plan} cannot end with {reason}")


def follow_plans(plan: SearchPlan, search: Callable[[SearchPlan], SearchResult]) -> SearchResult:
    """Search with weaker and weaker plans, and return the first result that stands, with all earlier violations."""
    result = latest = search(plan)
    notes: tuple[str, ...] = ()
    with_full_heap = None
    while (reason := latest.restart) is not None:
        if isinstance(reason, HeapFull):
            states = latest.verdict.census.states
            notes += (f"the search was repeated with a larger heap of values after {states:,} states",)
            with_full_heap = result._replace(restart=None)
        else:
            notes += latest.verdict.notes
        plan = next_plan(plan, reason)
        try:
            latest = search(plan)
        except Unavailable, Stopped:
            if with_full_heap is None:
                raise
            return with_full_heap  # a larger heap needs a compiler, and the time for it
        verdict = replace(latest.verdict, notes=(*dict.fromkeys((*notes, *latest.verdict.notes)),))
        result = latest._replace(verdict=with_violations_of(verdict, result.verdict))
    return result
