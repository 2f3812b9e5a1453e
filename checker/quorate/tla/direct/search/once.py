"""Runs one search for safety with one plan, in memory or on disk."""

from contextlib import ExitStack, nullcontext
from dataclasses import replace
from functools import partial

from quorate.native.library import Search
from quorate.search.answer import Answer, End
from quorate.search.extent import search_extent
from quorate.search.progress import OnProgress, Progress, stage_progress
from quorate.search.reporting.forecast import Forecast
from quorate.tla.direct.evaluator.interface import FlaggedPlaces
from quorate.tla.direct.results.conclusion import answer_of, conclude
from quorate.tla.direct.results.verdicts import has_all_states, with_safety_results
from quorate.tla.direct.search.coverage import variable_spread
from quorate.tla.direct.search.liveness import AllStates
from quorate.tla.direct.search.loaded import LoadedSearch
from quorate.tla.direct.search.orbits import SymmetryBroken, TooManyTwins
from quorate.tla.direct.search.plan import Restart, SearchPlan, SearchResult
from quorate.tla.direct.search.safety import ERROR, Breaks, FinishedSearch, run_search
from quorate.tla.direct.search.stored_states import StoredStates
from quorate.tla.direct.search.task import NO_PROPERTIES, SearchTask
from quorate.tla.direct.search.ties import TieRule
from quorate.verdict import Census
from quorate.verdict.coverage import Coverage

_FIRST_PROBE, _PROBE_SHARE = 1 << 12, 16
"""The steps that ties add can make a search endless. So from `_FIRST_PROBE` states on, a short search without them
tests whether the module has only a small share of the states so far."""


def search_once(task: SearchTask, plan: SearchPlan) -> SearchResult:
    """Search for violations of safety, and for fair runs if those can use its states. Raises UndefinedInGraph."""
    is_repeated = task.system.symmetry is not None and plan.symmetry == "none" and task.options.symmetry is not False
    progress = stage_progress(task.progress, "without symmetry") if is_repeated else task.progress
    forecast = Forecast(task.options, task.hunt_command)
    try:
        with ExitStack() as resources:
            loaded = LoadedSearch(task, plan, resources)
            if plan.storage is not None:
                return _search_on_disk(loaded, forecast, progress)
            return _search_in_memory(loaded, forecast, progress, resources)
    except SymmetryBroken as failure:
        reason = Restart.TOO_MANY_TWINS if isinstance(failure, TooManyTwins) else Restart.SYMMETRY_BROKEN
        return SearchResult(task.verdict, End.INTERRUPTED, reason)


def _search_in_memory(
    loaded: LoadedSearch, forecast: Forecast, progress: OnProgress, resources: ExitStack
) -> SearchResult:
    task, runtime, stuck, options = loaded.task, loaded.runtime, loaded.stuck, loaded.task.options

    def report(now: Progress) -> None:
        warning = forecast.warning_after(now)
        if progress is not None:
            progress(replace(now, warning=warning))

    watch = partial(stuck.watch, runtime, loaded.orbits, loaded.make_replay())
    breaks = stuck.add_breaks(_next_breaks(loaded))
    running = run_search(runtime, loaded.stops, options, report, on_start=watch, orbits=loaded.orbits, breaks=breaks)
    search, end = resources.enter_context(running)
    if stuck.goals and search.finding(ERROR):
        return SearchResult(task.verdict, end, Restart.STUCK_GOAL_UNDEFINED)
    if task.on_end:
        task.on_end(runtime, search)
    finished = FinishedSearch.from_memory(runtime, search, end)
    verdict, _, restart = conclude(loaded, finished, forecast)
    has_ended = options.stop_at_first and any(each.name not in options.known for each in verdict.violations)
    if task.tests and end not in (End.COMPLETE, End.INTERRUPTED) and not has_ended:
        task.tests.record(stuck.confirm_violations())
    if loaded.branches:
        is_complete = end is End.COMPLETE and not verdict.assumes_view
        branches, spread = loaded.branches.coverage(runtime), variable_spread(task.system, runtime, search)
        verdict = replace(verdict, coverage=Coverage(is_complete, branches, spread))
    if task.keep:
        rows = (runtime.unpack(search.state(number)) for number in range(search.counts().states))
        task.keep(StoredStates(answer_of(task.system, finished), task.system.model, rows, resources.pop_all()))
    return _with_liveness(loaded, finished, SearchResult(verdict, end, restart))


def _search_on_disk(loaded: LoadedSearch, forecast: Forecast, progress: OnProgress) -> SearchResult:
    from quorate.native.disk.errors import SearchSuspended
    from quorate.tla.direct.disk.search import DiskSearch

    def finish(search: FinishedSearch) -> SearchResult:
        return _with_liveness(loaded, search, conclude(loaded, search, forecast))

    task = loaded.task
    try:
        result, notes = DiskSearch(loaded, partial(_next_breaks, loaded)).run(task.options, progress, finish)
    except SearchSuspended as reason:
        reach = search_extent(Answer(reason.end, 0, 0, 0, 0, (), (), {}, ()), task.options)
        return SearchResult(with_safety_results(task.verdict, (), reach, Census()), reason.end)
    return result._replace(verdict=replace(result.verdict, notes=(*notes, *result.verdict.notes)))


def _with_liveness(loaded: LoadedSearch, search: FinishedSearch, result: SearchResult) -> SearchResult:
    """Add the results for liveness, if the graph of fair runs can use the states in memory."""
    if not (loaded.liveness and isinstance(search.results, Search) and has_all_states(result.verdict, search.end)):
        return result
    stored = AllStates.of_search(search.results, loaded.orbits)
    verdict = loaded.liveness.decide(result.verdict, nullcontext(loaded.runtime), loaded.task.next_breaks, stored)
    return result._replace(verdict=verdict)


def _next_breaks(loaded: LoadedSearch) -> Breaks:
    """Return the breaks of a search. If it adds steps, they raise SymmetryBroken when those lead to most states."""
    task = loaded.task

    def probe(stored: int, _: int) -> Breaks:
        if loaded.ties.has_added_steps:
            limits = replace(task.options, states=stored // _PROBE_SHARE, stop_at_first=False, ends_early=False)
            quiet = replace(task, verdict=NO_PROPERTIES, options=limits, flagged=FlaggedPlaces(), progress=None)
            without_added_steps = SearchPlan("declared", TieRule.UNWATCHED)  # so it has no probes of its own
            if search_once(quiet, without_added_steps).end in (End.COMPLETE, End.FOUND):
                raise SymmetryBroken
        return Breaks(4 * stored, on_break=probe)

    return Breaks(_FIRST_PROBE, on_break=probe) if loaded.plan.ties is TieRule.ADD_STEPS else task.next_breaks()
