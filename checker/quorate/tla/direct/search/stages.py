"""The stages of the check of a module: a search for safety, its follow-up, and the search for fair runs."""

from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from quorate.native.library import Search, Stop
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.search.progress import OnProgress, stage_progress
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NoValue, Runtime, open_runtime
from quorate.tla.direct.evaluator.widening import use_heaps
from quorate.tla.direct.model.graph import Node
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.fair_verdicts import LivenessCheck
from quorate.tla.direct.results.postconditions import Postconditions
from quorate.tla.direct.results.replay import undecided_result
from quorate.tla.direct.results.unfinished import UnfinishedTests
from quorate.tla.direct.results.verdicts import has_all_states, mark_if_violated, with_results
from quorate.tla.direct.search.liveness import UndefinedInGraph
from quorate.tla.direct.search.loaded import safety_goals
from quorate.tla.direct.search.once import search_once
from quorate.tla.direct.search.plan import HeapFull, SearchPlan, SearchResult, first_plan, follow_plans
from quorate.tla.direct.search.safety import ERROR, FIRST_GOAL, Goal
from quorate.tla.direct.search.stored_states import StoredStates
from quorate.tla.direct.search.task import SearchTask
from quorate.tla.loading import LoadedModule
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

_FOLLOW_UP_STATES = 10_000_000
_STATES_WITHOUT_VIEW = 100_000


class Searches:
    """The searches of one module, in any order. `SearchTask` explains the arguments.

    Only `decide` uses `storage` and `keep`.
    """

    def __init__(
        self,
        system: System,
        module: LoadedModule,
        flagged: FlaggedPlaces,
        hunt_command: str,
        storage: Storage | None = None,
        keep: Callable[[StoredStates], None] | None = None,
        *,
        replace_tlc: bool = False,
    ) -> None:
        self.system, self.reference, self.flagged = system, module.reference, flagged
        self._task = SearchTask(system, module, flagged, hunt_command, replace_tlc)
        self._storage, self._keep = storage, keep

    def decide(self, verdict: Verdict, options: Options, progress: OnProgress, post: Postconditions) -> Verdict:
        """Search for violations of safety, and then for fair runs. Return the verdict with the results.

        Those of the postconditions are not in it: `post` keeps them.
        """
        liveness = self.make_liveness(options, progress)
        tests = UnfinishedTests(liveness, liveness.undecided_claims(verdict))
        task = replace(self._task, verdict=verdict, options=options, progress=progress, keep=self._keep)
        task = replace(task, postconditions=post if post.results else None, liveness=liveness, tests=tests)
        return follow_plans(first_plan(task, self._storage), partial(_decide_once, task, liveness, tests)).verdict

    def search_without_view(self, verdict: Verdict, options: Options, progress: OnProgress) -> Verdict:
        """Search in memory for violations of safety, and merge no states."""
        task = replace(self._task, verdict=verdict, options=options, progress=progress)
        return mark_if_violated(_check_safety(task, uses_view=False).verdict)

    def check_initial_states(
        self,
        verdict: Verdict,
        options: Options,
        progress: OnProgress,
        on_end: Callable[[Runtime, Search], None],
        *,
        uses_view: bool,
    ) -> Verdict:
        """Check the initial states without a symmetry, and pass the search that has stored them to `on_end`."""
        without_steps = replace(options, depth=0, symmetry=False, threads=1)
        task = replace(self._task, verdict=verdict, options=without_steps, progress=progress, on_end=on_end)
        return _check_safety(task, uses_view=uses_view).verdict

    def find_states(self, wanted: Sequence[Node], others: Sequence[Node], options: Options) -> tuple[set[Node], bool]:
        """Return the tests that some state satisfies, and whether all states were visited. The system has no claims.

        The search ends when it has met all that are `wanted`. Raises NoValue if a step or a test is undefined.
        """
        system, met = self.system, set[Node]()
        stops = dict.fromkeys(others, Stop.NEVER) | dict.fromkeys(wanted, Stop.TOGETHER)
        within = system.roots().constraints
        goals = [Goal(ClaimLevel.IN_STATES, system.graph.conjunction([*within, x]), stop) for x, stop in stops.items()]

        def keep_findings(_: Runtime, search: Search) -> None:
            if search.finding(ERROR) is not None:
                raise NoValue
            met.update(test for number, test in enumerate(stops, FIRST_GOAL) if search.finding(number) is not None)

        if system.has_view:  # the hidden states count too, but they may never end
            options = replace(options, states=_STATES_WITHOUT_VIEW)
        task = replace(self._task, options=options, extra_goals=goals, on_end=keep_findings)
        return met, _check_safety(task, uses_view=False).end is End.COMPLETE

    def safety_goals(self, verdict: Verdict, options: Options) -> tuple[list[Goal], Stop]:
        return safety_goals(replace(self._task, verdict=verdict, options=options))

    def make_liveness(self, options: Options, progress: OnProgress) -> LivenessCheck:
        return LivenessCheck(self.system.without_level(), self.reference, self.flagged, options, progress)

    def open_runtime(self, kernel: Kernel, options: Options) -> AbstractContextManager[Runtime]:
        return open_runtime(kernel, self.system.lowering, self.system.model.order, options.budget, self.flagged)


def _check_safety(task: SearchTask, *, uses_view: bool = True) -> SearchResult:
    return follow_plans(first_plan(task, uses_view=uses_view), partial(search_once, task))


def _decide_once(task: SearchTask, liveness: LivenessCheck, tests: UnfinishedTests, plan: SearchPlan) -> SearchResult:
    """Go through all stages with one plan. Any of them can fill the heap."""
    options = task.options
    with task.host.restoring_registers(), use_heaps(plan.heap_unit) as heaps:
        try:
            if (result := search_once(task, plan)).restart:
                return result
            is_known = {each.name for each in tests.add_violations(result.verdict).violations} <= options.known
            if result.end is End.FOUND and options.stop_at_first and is_known:
                result = _follow_up(task, plan, result)
            result = result._replace(verdict=_with_fair_runs(task, liveness, result))
        except UndefinedInGraph as failure:  # a search for safety finds a run to the error
            plain = replace(task, options=replace(options, symmetry=False), liveness=None, tests=None)
            result = _check_safety(replace(plain, extra_goals=failure.goals))
            if not result.verdict.cut and not any(each.is_error for each in result.verdict.properties):
                raise NoValue from None
        verdict = tests.test_at_limit(result.verdict)
    if tests.ends_check and verdict.cut == "superseded":  # a test has ended the search for fair runs
        verdict = replace(verdict, cut="")
    verdict = tests.add_violations(verdict)
    is_full = verdict.cut == "memory" and heaps.wanted_unit > heaps.unit
    # A search cannot be repeated once it has written to a directory, or has handed over its states.
    is_final = plan.storage or task.keep or (options.stop_at_first and verdict.failures)
    return SearchResult(verdict, result.end, HeapFull(heaps.wanted_unit) if is_full and not is_final else None)


def _follow_up(task: SearchTask, plan: SearchPlan, first: SearchResult) -> SearchResult:
    """Search further for errors, after the known violations have ended the first search."""
    if not first.verdict.violations or any(each.is_error for each in first.verdict.properties):
        return first
    options = replace(task.options, states=first.verdict.census.states + _FOLLOW_UP_STATES, ends_early=False)
    longer = replace(task, options=options, progress=stage_progress(task.progress, "follow-up"))
    further = follow_plans(plan, partial(search_once, longer))
    return first if further.end is End.STATES else further


def _with_fair_runs(task: SearchTask, liveness: LivenessCheck, safety: SearchResult) -> Verdict:
    """Return the verdict with the liveness properties that the search for safety has left undecided."""
    verdict = safety.verdict
    if not (wanted := liveness.undecided_claims(verdict)):
        return verdict
    if has_all_states(verdict, safety.end):
        return liveness.decide(verdict, liveness.open_runtime(task.options.budget), task.next_breaks)
    why = "not checked: the search did not cover all states"
    verdict = with_results(verdict, [replace(undecided_result(each), message=why) for each in wanted])
    return replace(verdict, error_free=None)
