"""Adds the results of a search to the verdict about a module."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.search.answer import End
from quorate.search.extent import Extent
from quorate.search.options import Options
from quorate.tla.direct.model.possible import REACHABLE_KIND
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.replay import DEADLOCK_RESULT
from quorate.tla.reporting.soundness import NO_BEHAVIOUR
from quorate.verdict import Assurance, Census, PropertyResult, Status, Verdict

COVERED = Assurance.EXHAUSTIVE, Assurance.BOUNDED
EXIT = 'TLCSet("exit", TRUE)'
"""The `depth_limit` of a verdict whose search the module has ended."""
WITHOUT_LEVEL = 'states without TLCGet("level")'
"""The `view` of a search that merges the states that differ only in their level, as TLC does."""
RESUMED = "resumed from a checkpoint"
"""The first words of the note of a search that has done so."""
_DEADLOCK_ADVICE = "if the deadlock is an intended end, add `CHECK_DEADLOCK FALSE` to the configuration"


def was_resumed(verdict: Verdict) -> bool:
    return any(note.startswith(RESUMED) for note in verdict.notes)


def has_all_states(verdict: Verdict, end: End) -> bool:
    return end is End.COMPLETE and not any(each.is_error for each in verdict.properties)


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
    if result.kind == REACHABLE_KIND:
        is_whole = reach.assurance is Assurance.EXHAUSTIVE
        return replace(result, status=Status.UNREACHED) if is_whole else replace(result, message="not reached so far")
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
    """Return the verdict with the violations and the witnesses that only an earlier search has found."""
    found = results_with_runs(verdict)
    missed = [each for key, each in results_with_runs(earlier).items() if key not in found]
    return mark_if_violated(with_results(verdict, missed))


def results_with_runs(verdict: Verdict) -> dict[tuple[str, str], PropertyResult]:
    """Return the results that a run has decided, by their names and kinds."""
    decided = (each for each in verdict.properties if each.status in (Status.VIOLATED, Status.REACHED))
    return {(each.name, each.kind): each for each in decided}


def with_view(verdict: Verdict, system: System) -> Verdict:
    """Return the verdict with the view that it assumes, or with its limit on the depth.

    Registers need no view: `RegisterRules` refuses each read by which a search could observe a change.
    """
    has_deadlock = any(each.kind == DEADLOCK_RESULT.kind for each in verdict.properties)
    if limit := system.depth_limit(has_deadlock=has_deadlock):
        verdict = replace(verdict, depth_limit=limit)
    declared = system.model.config.view
    view = f"VIEW {declared.text}" if declared else WITHOUT_LEVEL if system.has_level and not limit else ""
    return replace(verdict, view=view, assumes_view=bool(view))


def with_exit(verdict: Verdict) -> Verdict:
    note = f"`{EXIT}` has ended the search at depth {verdict.census.depth:,}"
    return replace(verdict, depth_limit=EXIT, notes=(*verdict.notes, note))


def without_compiled_code(verdict: Verdict, fault: str, options: Options) -> Verdict:
    """Return the verdict of the reference's search, which has replaced the evaluator because of a `fault`.

    That search decides no liveness, and misses the warnings about actions and premises that never occur.
    """
    note = f"the search is slow and uses no symmetry, because {fault}"
    of_runs = [each for each in verdict.properties if each.kind == ClaimLevel.IN_RUNS.kind]
    verdict = with_results(verdict, [replace(each, message=f"not checked: {fault}") for each in of_runs])
    verdict = replace(verdict, notes=(*verdict.notes, note))
    if verdict.assurance not in (*COVERED, Assurance.VIOLATED) or not (of_runs or options.denies_warnings):
        return verdict
    reason = f"{'liveness' if of_runs else '`deny-warnings`'} needs compiled code, but {fault}"
    return mark_if_violated(replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, error_free=None))


def as_random_sample(verdict: Verdict, seed: int) -> Verdict:
    """Return the verdict for a module that has drawn random values. Nothing holds, because others can be drawn."""
    note = f"the module draws random values with the seed {seed}, so this is only a sample; try other seeds too"
    return _as_sample(verdict, "random values", note)


def as_timed_sample(verdict: Verdict) -> Verdict:
    """Return the verdict for a module that reads the clock. Nothing holds, because other times can occur."""
    return _as_sample(verdict, "times", 'the module reads `TLCGet("duration")`, so this is only a sample')


def _as_sample(verdict: Verdict, values: str, note: str) -> Verdict:
    is_decided = all(each.status not in (Status.UNKNOWN, Status.UNREACHED) for each in verdict.properties)
    unseen = {Status.HOLDS: "violated", Status.UNREACHED: "reached"}
    results = (
        replace(each, status=Status.UNKNOWN, message=f"not {unseen[each.status]} with these {values}")
        if each.status in unseen and each.message != NO_BEHAVIOUR  # `soundness.py` must see this message
        else each
        for each in verdict.properties
    )
    verdict = replace(verdict, properties=(*results,), error_free=None, notes=(*verdict.notes, note))
    if verdict.violations or verdict.assurance not in (*COVERED, Assurance.VIOLATED):
        return verdict
    if is_decided:
        return replace(verdict, assurance=Assurance.SAMPLED, agenda=())
    return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=f"a property is not decided for the {values}")


def mark_if_violated(verdict: Verdict) -> Verdict:
    return replace(verdict, assurance=Assurance.VIOLATED, reason="") if verdict.violations else verdict
