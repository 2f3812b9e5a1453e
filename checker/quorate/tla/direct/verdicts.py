"""Adds the results of a search to the verdict about a module."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.search.check import Extent
from quorate.tla.direct.replay import DEADLOCK_RESULT
from quorate.tla.direct.system import Occasion
from quorate.verdict import Assurance, Census, PropertyResult, Status, Verdict

COVERED = Assurance.EXHAUSTIVE, Assurance.BOUNDED
_DEADLOCK_ADVICE = "if the deadlock is an intended end, add `CHECK_DEADLOCK FALSE` to the configuration"


def up_to_error(reach: Extent, results: Sequence[PropertyResult]) -> Extent:
    error = next((each for each in results if each.is_error), None)
    return reach if error is None else Extent(Assurance.INCONCLUSIVE, error.message, cut=reach.cut)


def with_reach(verdict: Verdict, results: Sequence[PropertyResult], reach: Extent, census: Census) -> Verdict:
    """The verdict with the results of a search for safety."""
    unseen = (_unseen(each, reach) for each in verdict.properties if each.kind != Occasion.IN_RUNS.kind)
    notes = [_DEADLOCK_ADVICE] * any(each.kind == DEADLOCK_RESULT.kind for each in results)
    return replace(
        with_results(with_results(verdict, [*unseen]), results),
        assurance=reach.assurance,
        reason=reach.reason,
        depth_bound=reach.depth,
        cut=reach.cut,
        census=census,
        notes=(*verdict.notes, *notes),
        error_free=reach.assurance if reach.assurance in COVERED else None,
    )


def _unseen(result: PropertyResult, reach: Extent) -> PropertyResult:
    return replace(result, status=Status.HOLDS) if reach.assurance in COVERED else replace(result, message=reach.unseen)


def with_results(verdict: Verdict, results: Sequence[PropertyResult]) -> Verdict:
    """The verdict with these results in place of those for the same properties, and with the first error."""
    new = {(each.name, each.kind): each for each in reversed(results)}
    kept = [new.pop((each.name, each.kind), each) for each in verdict.properties]
    return replace(verdict, properties=(*kept, *new.values()))


def concluded(verdict: Verdict) -> Verdict:
    return replace(verdict, assurance=Assurance.VIOLATED, reason="") if verdict.violations else verdict
