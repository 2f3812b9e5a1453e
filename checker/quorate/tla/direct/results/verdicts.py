"""Adds the results of a search to the verdict about a module."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.search.extent import Extent
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.replay import DEADLOCK_RESULT
from quorate.tla.effects.operators import Effect
from quorate.verdict import Assurance, Census, PropertyResult, Status, Verdict

COVERED = Assurance.EXHAUSTIVE, Assurance.BOUNDED
EXIT = 'TLCSet("exit", TRUE)'
"""The `depth_limit` of a verdict whose search the module has ended."""
_DEADLOCK_ADVICE = "if the deadlock is an intended end, add `CHECK_DEADLOCK FALSE` to the configuration"


def extent_after_errors(reach: Extent, results: Sequence[PropertyResult]) -> Extent:
    """Return the extent of a search, which is inconclusive if a result is an error."""
    error = next((each for each in results if each.is_error), None)
    return reach if error is None else Extent(Assurance.INCONCLUSIVE, error.message, cut=reach.cut)


def with_safety_results(verdict: Verdict, results: Sequence[PropertyResult], reach: Extent, census: Census) -> Verdict:
    """Return the verdict with the results, the extent and the statistics of a search for safety."""
    unseen = (
        _result_without_finding(each, reach) for each in verdict.properties if each.kind != ClaimLevel.IN_RUNS.kind
    )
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


def _result_without_finding(result: PropertyResult, reach: Extent) -> PropertyResult:
    return (
        replace(result, status=Status.HOLDS)
        if reach.assurance in COVERED
        else replace(result, message=reach.open_message)
    )


def with_results(verdict: Verdict, results: Sequence[PropertyResult]) -> Verdict:
    """Return the verdict with these results in place of those for the same properties, and with the first error."""
    new = {(each.name, each.kind): each for each in reversed(results)}
    kept = [new.pop((each.name, each.kind), each) for each in verdict.properties]
    return replace(verdict, properties=(*kept, *new.values()))


def with_violations_of(verdict: Verdict, earlier: Verdict) -> Verdict:
    """Return the verdict with the violations that only an earlier search has found."""
    found = {(each.name, each.kind) for each in verdict.violations}
    missed = [each for each in earlier.violations if (each.name, each.kind) not in found]
    return mark_if_violated(with_results(verdict, missed))


def with_view(verdict: Verdict, system: System) -> Verdict:
    """Return the verdict with the view that it assumes, or with its limit on the depth."""
    config, notes = system.model.config, list[str]()
    has_deadlock = any(each.kind == DEADLOCK_RESULT.kind for each in verdict.properties)
    if limit := system.depth_limit(has_deadlock=has_deadlock):
        verdict = replace(verdict, depth_limit=limit)
    elif system.has_level and not config.view:
        notes.append(
            'as in TLC, states that differ only in `TLCGet("level")` are merged; '
            "to check them all, count the steps in a variable"
        )
    if any(use.effect is Effect.GET for use in system.effects.registers.values()) and not config.view:
        notes.append("as in TLC, states that differ only in registers are merged; to check them all, use a variable")
    whole = f"<<{', '.join(system.model.variables)}>>"
    view = f"VIEW {config.view.text if config.view else whole}" if config.view or notes else ""
    return replace(verdict, view=view, assumes_view=bool(view), notes=(*verdict.notes, *notes))


def with_exit(verdict: Verdict) -> Verdict:
    note = f"`{EXIT}` has ended the search at depth {verdict.census.depth:,}"
    return replace(verdict, depth_limit=EXIT, notes=(*verdict.notes, note))


def as_random_sample(verdict: Verdict, seed: int) -> Verdict:
    """Return the verdict for a module that has drawn random values. Nothing holds, because others can be drawn."""
    note = f"the module draws random values with the seed {seed}, so this is only a sample; try other seeds too"
    return _as_sample(verdict, "random values", note)


def as_timed_sample(verdict: Verdict) -> Verdict:
    """Return the verdict for a module that reads the clock. Nothing holds, because other times can occur."""
    return _as_sample(verdict, "times", 'the module reads `TLCGet("duration")`, so this is only a sample')


def _as_sample(verdict: Verdict, values: str, note: str) -> Verdict:
    is_decided = all(each.status is not Status.UNKNOWN for each in verdict.properties)
    results = (
        replace(each, status=Status.UNKNOWN, message=f"not violated with these {values}")
        if each.status is Status.HOLDS
        else each
        for each in verdict.properties
    )
    verdict = replace(verdict, properties=(*results,), error_free=None, notes=(*verdict.notes, note))
    if verdict.assurance not in COVERED:
        return verdict
    if is_decided:
        return replace(verdict, assurance=Assurance.SAMPLED, agenda=())
    return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=f"a property is not decided for the {values}")


def mark_if_violated(verdict: Verdict) -> Verdict:
    return replace(verdict, assurance=Assurance.VIOLATED, reason="") if verdict.violations else verdict
