"""The searches for the verdict about a module: for safety, and then for fair runs."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, nullcontext
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from quorate.bounds import Bound, Constraint
from quorate.native.library import Search, Stop
from quorate.search.answer import Answer, End
from quorate.search.extent import Extent, search_extent
from quorate.search.options import Options
from quorate.search.progress import OnProgress, Progress, stage_progress
from quorate.search.reporting.forecast import Forecast
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NodeFlag, NoValue, Runtime, open_runtime
from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.direct.model.possible import PossibleCondition
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.fair_verdicts import LivenessCheck
from quorate.tla.direct.results.findings import census_of, confirm_runs, limited_reference
from quorate.tla.direct.results.postconditions import DeepestRun, Postconditions
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, Replay, no_initial_state_error, undecided_result
from quorate.tla.direct.results.sampling import Sampler
from quorate.tla.direct.results.stuck import StuckStates
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.results.unfinished import UnfinishedTests
from quorate.tla.direct.results.verdicts import (
    COVERED,
    extent_after_errors,
    mark_if_violated,
    with_exit,
    with_results,
    with_safety_results,
    with_view,
    with_violations_of,
)
from quorate.tla.direct.search.coverage import BranchMarker, variable_spread
from quorate.tla.direct.search.liveness import AllStates, UndefinedInGraph
from quorate.tla.direct.search.orbits import Orbits, SymmetryBroken, TooManyTwins, named_atoms
from quorate.tla.direct.search.safety import (
    DEADLOCK,
    ERROR,
    FIRST_GOAL,
    NO_BREAKS,
    Breaks,
    FinishedSearch,
    Goal,
    run_search,
    with_goals,
)
from quorate.tla.direct.search.stored_states import StoredStates
from quorate.tla.direct.search.symmetry import Symmetry
from quorate.tla.direct.search.ties import TieRule, Ties, list_tied_actions
from quorate.tla.errors import Difference
from quorate.tla.loading import LoadedModule
from quorate.verdict import Assurance, Census, Verdict
from quorate.verdict.coverage import Coverage

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

_FOLLOW_UP_STATES = 10_000_000
_STATES_WITHOUT_VIEW = 100_000
_FIRST_PROBE, _PROBE_SHARE = 1 << 12, 16
"""Added steps can lead to endless states. From so many on, a search tests whether it ends with a share of them."""


class Searches:
    """The searches for one verdict.

    They add their flags to `flagged`, and recommend the command `hunt` if they are too long. `storage` is for the
    states of the search for safety, which `keep` gets when it has ended in memory. If they `replace_tlc`, they trust
    a declared symmetry.
    """

    def __init__(
        self,
        system: System,
        module: LoadedModule,
        remarks: FlaggedPlaces,
        hunt: str,
        storage: Storage | None = None,
        keep: Callable[[StoredStates], None] | None = None,
        *,
        replace_tlc: bool = False,
    ) -> None:
        self._storage, self._keep = storage, keep
        self._trusts_symmetry = replace_tlc
        self._must_repeat = False  # the last search has met a tie under a symmetry, so only its violations count
        self._watches_ties = True  # until an unreachable image has misled a search; see ties.py
        self._uses_view = self._counts_twins = self._seeks_stuck_states = True
        self.system, self._module = system, module
        self.reference, self._host = module.reference, module.host
        self._asks_depth_first = bool(module.host and module.host.asks_depth_first)
        self.flagged = remarks
        self._hunt_command = hunt
        self._config = system.model.config
        self._possible = dict(enumerate(system.possible, FIRST_GOAL + len(system.safety_claims)))  # by their findings
        self._premises = [*dict.fromkeys(system.premises(system.safety_claims))]
        self._liveness: LivenessCheck | None = None
        self._tests: UnfinishedTests | None = None
        self._postconditions: Postconditions | None = None

    def decide(self, verdict: Verdict, options: Options, progress: OnProgress, post: Postconditions) -> Verdict:
        """Search for violations of safety, and then for fair runs. Return the verdict with the results.

        Those of the postconditions are not in it: `post` keeps them.
        """
        self._postconditions = post if post.results else None
        self._liveness = liveness = self.make_liveness(options, progress)
        self._tests = tests = UnfinishedTests(liveness, liveness.undecided_claims(verdict))
        try:
            decided, end = self._check_safety(verdict, options, progress)
            is_known = {each.name for each in tests.add_violations(decided).violations} <= options.known
            if end is End.FOUND and options.stop_at_first and is_known:
                decided, end = self._run_follow_up(verdict, decided, options, stage_progress(progress, "follow-up"))
            if (wanted := liveness.undecided_claims(decided)) and _has_all_states(decided, end):
                decided = liveness.decide(decided, liveness.open_runtime(options.budget), self._next_breaks)
            elif wanted:
                why = "not checked: the search did not cover all states"
                decided = with_results(decided, [replace(undecided_result(each), message=why) for each in wanted])
                decided = replace(decided, error_free=None)
        except UndefinedInGraph as failure:
            self._storage = self._liveness = self._tests = None
            decided, _ = self._check_safety(verdict, replace(options, symmetry=False), progress, failure.goals)
            if not decided.cut and not any(each.is_error for each in decided.properties):
                raise NoValue from None
        decided = tests.test_at_limit(decided)
        if tests.ends_check and decided.cut == "superseded":  # a test has ended the search for fair runs
            decided = replace(decided, cut="")
        return tests.add_violations(decided)

    def make_liveness(self, options: Options, progress: OnProgress) -> LivenessCheck:
        return LivenessCheck(self.system.without_level(), self.reference, self.flagged, options, progress)

    def _next_breaks(self) -> Breaks:
        return self._tests.breaks if self._tests else NO_BREAKS

    def search_without_view(self, verdict: Verdict, options: Options, progress: OnProgress) -> Verdict:
        """Search in memory for violations of safety, and merge no states. No other search may follow."""
        self._storage = self._keep = self._liveness = self._tests = self._postconditions = None
        self._uses_view = False
        return mark_if_violated(self._check_safety(verdict, options, progress)[0])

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
        self._uses_view = uses_view
        without_steps = replace(options, depth=0, symmetry=False, threads=1)
        return self._check_safety(verdict, without_steps, progress, on_end=on_end)[0]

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

        if system.model.config.view or system.has_level:  # the hidden states count too, but they may never end
            self._uses_view, options = False, replace(options, states=_STATES_WITHOUT_VIEW)
        undecided = Verdict("", "", "", Assurance.INCONCLUSIVE, ())
        _, end = self._check_safety(undecided, options, None, goals, keep_findings)
        return met, end is End.COMPLETE

    def _run_follow_up(
        self, undecided: Verdict, first: Verdict, options: Options, progress: OnProgress
    ) -> tuple[Verdict, End]:
        """Search further for errors, after the known violations have ended the first search."""
        if not first.violations or any(each.is_error for each in first.properties):
            return first, End.FOUND
        longer = replace(options, states=first.census.states + _FOLLOW_UP_STATES, ends_early=False)
        further, end = self._check_safety(undecided, longer, progress)
        return (first, End.FOUND) if end is End.STATES else (further, end)

    def open_runtime(self, kernel: Kernel, options: Options) -> AbstractContextManager[Runtime]:
        system = self.system
        return open_runtime(kernel, system.lowering, system.model.order, options.budget, self.flagged)

    def _make_replay(self, runtime: Runtime) -> Replay:
        return Replay(self.system, self.reference, TraceBuilder(self.system, runtime))

    def _make_sampler(self, runtime: Runtime) -> Sampler:
        return Sampler(
            self.system,
            self.reference,
            self._make_replay(runtime),
            may_clash=bool(self.flagged.places[NodeFlag.INCOMPARABLE]),
        )

    # --- safety -------------------------------------------------------------------------------------

    def _check_safety(
        self,
        verdict: Verdict,
        options: Options,
        progress: OnProgress,
        extra_goals: Sequence[Goal] = (),
        on_end: Callable[[Runtime, Search], None] = lambda *_: None,
    ) -> tuple[Verdict, End]:
        """Search for violations of safety, and again without symmetry if that turns out to be broken or in doubt."""
        try:
            first, end = self._search_once(verdict, options, progress, extra_goals, on_end)
        except TooManyTwins:
            self._storage, self._counts_twins = None, False  # a checkpoint has the counts of all states
            return self._check_safety(verdict, options, progress, extra_goals, on_end)
        except SymmetryBroken:
            self._storage = self._storage and replace(self._storage, resume=False)
            if self._tie_rule(options, extra_goals) in (TieRule.EQUAL_ORBITS, TieRule.ADD_STEPS):
                self._watches_ties = False
                return self._check_safety(verdict, options, progress, extra_goals, on_end)
            return self._search_once(verdict, replace(options, symmetry=False), progress, extra_goals, on_end)
        if not self._must_repeat:
            return first, end
        self._must_repeat, self._storage = False, None  # the storage has the states of the first search
        progress = stage_progress(progress, "without symmetry")
        whole, end = self._search_once(verdict, replace(options, symmetry=False), progress, extra_goals, on_end)
        return with_violations_of(replace(whole, notes=(*dict.fromkeys((*first.notes, *whole.notes)),)), first), end

    def _tie_rule(self, options: Options, extra_goals: Sequence[Goal]) -> TieRule:
        """Return the rule of the next search. It adds steps only if nothing but its confirmed findings is used."""
        system = self.system
        if options.symmetry is False or options.coverage:
            return TieRule.UNWATCHED
        if system.symmetry is None:
            return TieRule.UNWATCHED if system.liveness_claims else TieRule.EQUAL_STEPS
        if self._trusts_symmetry or not self._watches_ties:
            return TieRule.UNWATCHED
        uses_states = extra_goals or self._keep or self._postconditions or system.liveness_claims
        has_view = self._config.view or system.has_level  # an unreachable state could hide a reachable one
        uses_counts = options.denies_warnings  # an added step could hide that an action is never taken
        return TieRule.EQUAL_ORBITS if uses_states or has_view or uses_counts else TieRule.ADD_STEPS

    def _probing_breaks(self, ties: Ties, options: Options) -> Breaks:
        """Return breaks that raise SymmetryBroken if the added steps have led to most of the states."""

        def probe(stored: int, _: int) -> Breaks:
            if ties.has_added_steps:
                trusting = Searches(self.system, self._module, FlaggedPlaces(), self._hunt_command, replace_tlc=True)
                undecided = Verdict("", "", "", Assurance.INCONCLUSIVE, ())
                limits = replace(options, states=stored // _PROBE_SHARE, stop_at_first=False, ends_early=False)
                if trusting._check_safety(undecided, limits, None)[1] in (End.COMPLETE, End.FOUND):
                    raise SymmetryBroken
            return Breaks(4 * stored, on_break=probe)

        return Breaks(_FIRST_PROBE, on_break=probe)

    def _search_once(
        self,
        verdict: Verdict,
        options: Options,
        progress: OnProgress,
        extra_goals: Sequence[Goal],
        on_end: Callable[[Runtime, Search], None],
    ) -> tuple[Verdict, End]:
        """Run one search for safety, in memory or on disk. `extra_goals` are also evaluated. Raises SymmetryBroken."""
        system, g = self.system, self.system.graph
        goals, deadlock = self.safety_goals(verdict, options)
        first_premise = FIRST_GOAL + len(goals)
        goals += (*(Goal(ClaimLevel.IN_STATES, each.occurs) for each in self._premises), *extra_goals)
        is_symmetric = system.symmetry is not None and options.symmetry is not False
        stuck = self._make_stuck_states(FIRST_GOAL + len(goals), deadlock, options, is_symmetric=is_symmetric)
        goals += stuck.goals
        goals += [Goal(ClaimLevel.IN_STATES, g.false)] if self._postconditions else []  # for the run to a deepest state
        has_view = is_symmetric or (self._uses_view and (self._config.view is not None or system.has_level))
        roots = with_goals(system, system.roots(), goals)._replace(view=system.view * has_view)
        if rule := self._tie_rule(options, extra_goals):
            roots = roots._replace(tied_actions=list_tied_actions(system))
        if self._uses_view and self._config.view:
            roots = roots._replace(step_goals=[*roots.step_goals, *self._goals_for_merged_states()])
        stops = [deadlock, Stop.ALONE, *(each.stop for each in goals)]
        forecast = Forecast(options, self._hunt_command)
        branches = BranchMarker(system) if options.coverage else None

        def report(now: Progress) -> None:
            warning = forecast.warning_after(now)
            if progress is not None:
                progress(replace(now, warning=warning))

        def conclude(search: FinishedSearch) -> tuple[Verdict, End]:
            if ties.may_have_false_flags or (ties.has_added_steps and search.end is End.MEMORY):
                raise SymmetryBroken
            self.flagged.add_from(runtime)
            notes = list[str]()
            if orbits and orbits.are_merged:
                is_allowed = self._make_replay(runtime).is_within_constraints
                search = replace(search, connect=partial(orbits.connect_run, is_allowed=is_allowed))
                notes.append(orbits.describe(search.rows))
            answer = self._answer_of(search)
            assert self._host is not None
            registers = system.register_updates.apply(self._host.registers, runtime.stored_values)
            has_exited = search.end is End.DEPTH and answer.depth != options.depth and runtime.has_exited
            reach = search_extent(answer, replace(options, depth=None) if has_exited else options)
            try:
                result = self._with_findings(verdict, runtime, search, answer, reach, first_premise)
            except Difference, NoValue:
                if ties.may_have_false_runs:
                    raise SymmetryBroken from None
                raise
            result = replace(result, notes=(*result.notes, *filter(None, [forecast.final_note(answer)]), *notes))
            result = self._with_reductions(result, symmetry, ties)
            if orbits and orbits.are_merged and not orbits.counts_twins:
                result = replace(
                    result, census=replace(result.census, symmetry=(*orbits.moved_sets,), upper_bound=True)
                )
            result = with_exit(result) if has_exited else result
            if (
                self._postconditions
                and answer.states
                and not self._must_repeat
                and _has_all_states(result, End.COMPLETE if has_exited else search.end)
            ):
                deepest = partial(self._find_deepest_run, runtime, search, len(stops) - 1)
                is_deepest = has_exited and self._is_depth_of_exit_certain(runtime, search, answer)
                self._host.registers = registers  # a replay has changed them
                self._postconditions.evaluate(
                    system,
                    result,
                    deepest,
                    may_exit=bool(system.effects.exits),
                    has_exited=runtime.has_exited,
                    has_final_depth=is_deepest,
                )
            return result, search.end

        def with_liveness(result: Verdict, search: FinishedSearch) -> tuple[Verdict, End]:
            """If all states are in memory, the graph of fair runs uses them."""
            if liveness and isinstance(search.results, Search) and _has_all_states(result, search.end):
                stored = AllStates.of_search(search.results, orbits)
                return liveness.decide(result, nullcontext(runtime), self._next_breaks, stored), search.end
            return result, search.end

        def load() -> None:
            runtime.load_model(system.root_node(roots), system.variables, len(stops))
            runtime.obey_exit()
            if symmetry:
                runtime.set_permutations(*symmetry.group)
                ties.start(symmetry.group)

        def breaks() -> Breaks:
            return self._probing_breaks(ties, options) if rule is TieRule.ADD_STEPS else self._next_breaks()

        liveness = None if has_view or self._keep else self._liveness
        liveness = liveness if liveness and liveness.undecided_claims(verdict) else None
        with ExitStack() as stack:
            kernel = Kernel.VIEW if has_view else Kernel.FAIR if liveness else Kernel.PLAIN
            runtime = stack.enter_context(self.open_runtime(kernel, options))
            system.lowering.statements.finish()
            symmetric = system.root_node(roots._replace(initial=g.true, initial_goals=()))
            symmetry = Symmetry(system, runtime, [symmetric]) if is_symmetric else None
            roots = roots._replace(next=branches.mark_branches(roots.next)) if branches else roots
            ties = Ties(runtime, rule)
            load()
            orbits = None if symmetry else self._make_orbits(runtime, ties, options, has_liveness=liveness is not None)
            if self._storage is not None:
                reduction = symmetry or orbits
                return self._search_on_disk(
                    verdict,
                    runtime,
                    load,
                    stops,
                    reduction,
                    ties,
                    breaks,
                    options,
                    progress,
                    lambda x: with_liveness(conclude(x)[0], x),
                )
            watch = partial(stuck.watch, runtime, orbits, self._make_replay(runtime))
            running = run_search(runtime, stops, options, report, (), watch, orbits, stuck.add_breaks(breaks()))
            search, end = stack.enter_context(running)
            if stuck.goals and search.finding(ERROR):  # it may be in one of these goals
                stack.close()
                self._seeks_stuck_states = False
                return self._search_once(verdict, options, progress, extra_goals, on_end)
            on_end(runtime, search)
            result, _ = conclude(in_memory := FinishedSearch.from_memory(runtime, search, end))
            has_ended = options.stop_at_first and any(each.name not in options.known for each in result.violations)
            if self._tests and end not in (End.COMPLETE, End.INTERRUPTED) and not has_ended:
                self._tests.record(stuck.confirm_violations())
            if branches:
                is_complete = end is End.COMPLETE and not result.assumes_view
                coverage = Coverage(is_complete, branches.coverage(runtime), variable_spread(system, runtime, search))
                result = replace(result, coverage=coverage)
            if self._keep is not None:
                rows = (runtime.unpack(search.state(number)) for number in range(search.counts().states))
                self._keep(StoredStates(self._answer_of(in_memory), system.model, rows, stack.pop_all()))
            return with_liveness(result, in_memory)

    def _make_stuck_states(self, first: int, deadlock: Stop, options: Options, *, is_symmetric: bool) -> StuckStates:
        """Return the look for stuck states. It has no goals if they could change a checkpoint, a symmetry or a draw."""
        is_wanted = self._seeks_stuck_states and not (self._storage or is_symmetric or self.system.draws)
        claims = self._tests.claims if self._tests and is_wanted else []
        ending = [each for each in claims if options.stop_at_first and each.name not in options.known]
        return StuckStates(self.system, claims, first, ending, seeks_deadlocks=deadlock is Stop.ALONE)

    def _goals_for_merged_states(self) -> Iterator[Node]:
        """Yield a goal of steps for each condition about states. As in TLC, a state that a view drops is a witness."""
        system, g = self.system, self.system.graph
        for number, condition in self._possible.items():
            if not condition.is_of_steps:
                yield g.node(Code.LIST, g.primed(system.witness_test(condition)), detail=number)

    def _is_depth_of_exit_certain(self, runtime: Runtime, search: FinishedSearch, answer: Answer) -> bool:
        """Whether TLC has the depth of this search when the module exits. Depth-first, it may go on before that."""
        if any(answer.bounds.values()) or not self.system.exits_in_deepest_state():
            return False
        stored = search.results
        assert isinstance(stored, Search)
        deepest = (runtime.unpack(stored.state(n)) for n in range(answer.states - answer.frontier, answer.states))
        return not self._asks_depth_first or not any(runtime.successors(row) or runtime.has_failed for row in deepest)

    def _find_deepest_run(self, runtime: Runtime, search: FinishedSearch, spare_finding: int) -> DeepestRun:
        assert isinstance(search.results, Search)
        runtime.move_finding_to_last_state(search.results, spare_finding)
        run = search.run_to(spare_finding) or []
        replay = self._make_replay(runtime)
        replay.check_run(run)
        return DeepestRun(replay.traces.trace(run), [*map(replay.state_of, run[-2:])])

    def _make_orbits(self, runtime: Runtime, ties: Ties, options: Options, *, has_liveness: bool) -> Orbits | None:
        """Return the means to find a symmetry of the loaded model, unless the search must store all states."""
        system = self.system
        needs_all_states = options.coverage or self._keep or self._postconditions or system.effects.exits
        may_resume = self._storage is not None  # a search on disk does not notice the rivals for a view
        if (runtime.has_view and may_resume) or needs_all_states or options.symmetry is False:
            return None
        temporal = [*system.assumed, *(each.formula for each in system.liveness_claims)] if has_liveness else []
        fixed = named_atoms(temporal)
        return Orbits(
            runtime, fixed, may_resume=may_resume, is_listed=has_liveness, counts_twins=self._counts_twins, ties=ties
        )

    def _search_on_disk(
        self,
        verdict: Verdict,
        runtime: Runtime,
        load: Callable[[], None],
        stops: Sequence[Stop],
        symmetry: Symmetry | Orbits | None,
        ties: Ties,
        breaks: Callable[[], Breaks],
        options: Options,
        progress: OnProgress,
        conclude: Callable[[FinishedSearch], tuple[Verdict, End]],
    ) -> tuple[Verdict, End]:
        from quorate.native.disk.errors import SearchSuspended
        from quorate.tla.direct.disk.search import DiskSearch

        assert self._storage is not None
        goals = [f"{claim.name} {claim.level.name}" for claim in self.system.safety_claims]
        goals += (f"{condition.name} POSSIBLE" for condition in self.system.possible)
        try:
            search = DiskSearch(self.system, runtime, load, stops, goals, self._storage, symmetry, ties, breaks)
            (result, end), notes = search.run(options, progress, conclude)
        except SearchSuspended as reason:
            nothing = Answer(reason.end, 0, 0, 0, 0, (), (), {}, ())
            return with_safety_results(verdict, (), search_extent(nothing, options), Census()), reason.end
        return replace(result, notes=(*notes, *result.notes)), end

    def safety_goals(self, verdict: Verdict, options: Options) -> tuple[list[Goal], Stop]:
        """Return the goals, and whether a deadlock ends the search.

        The first goals are the violation of each claim of safety, and then a witness of each `_POSSIBLE`.
        """
        system, g = self.system, self.system.graph
        has_deadlock = DEADLOCK_RESULT in verdict.properties
        names = [*(each.name for each in system.safety_claims), *[DEADLOCK_RESULT.name] * has_deadlock]
        ending = {*names} - options.known if options.stop_at_first else set()
        uses_states = system.liveness_claims or system.possible or self._storage or self._keep or options.coverage
        needs_all = uses_states or not options.ends_early

        def stop(name: str) -> Stop:
            return Stop.ALONE if name in ending else Stop.NEVER if ending or needs_all else Stop.TOGETHER

        goals = [Goal(each.level, g.negation(each.formula), stop(each.name)) for each in system.safety_claims]
        witnesses = [Goal(_level_of(each), system.witness_test(each)) for each in system.possible]
        goals += witnesses
        # A goal that is found is no longer evaluated. These are never found, so they show each undefined value.
        goals += (Goal(each.level, g.conjunction([each.test, g.false])) for each in witnesses)
        unwanted = Stop.NEVER if self._storage else Stop.IGNORED  # a search that resumes may ask for deadlocks
        return goals, stop(DEADLOCK_RESULT.name) if has_deadlock else unwanted

    def _with_findings(
        self,
        verdict: Verdict,
        runtime: Runtime,
        search: FinishedSearch,
        answer: Answer,
        reach: Extent,
        first_premise: int,
    ) -> Verdict:
        """Return the verdict with the confirmed findings of a search. A "holds" is tested on samples first."""
        system, replay = self.system, self._make_replay(runtime)
        last = FIRST_GOAL + len(system.safety_claims) + len(system.possible)
        runs = {  # the search keeps no run to a deadlock that it ignores
            number: run
            for number in range(DEADLOCK if DEADLOCK_RESULT in verdict.properties else ERROR, last)
            if (run := search.run_to(number)) is not None
        }
        if runs.get(ERROR) == []:
            with limited_reference(self.reference, runtime):
                raise replay.initial_error()
        results = confirm_runs(system, self.reference, runtime, runs, verdict)
        reach = extent_after_errors(reach, results)
        if reach.assurance in COVERED:
            if not results and not answer.states:
                raise no_initial_state_error(system.model)
            origins = {claim.origin for number, claim in enumerate(system.safety_claims, FIRST_GOAL) if number in runs}
            held = [claim for claim in system.safety_claims if claim.origin not in origins]
            unreached = [condition for number, condition in self._possible.items() if number not in runs]
            self._make_sampler(runtime).check_search(runtime, search, held, unreached)
        violated = [claim for number, claim in enumerate(system.safety_claims, FIRST_GOAL) if number in runs]
        is_whole = reach.assurance is Assurance.EXHAUSTIVE
        vacuous = self._vacuous_implications(search, violated, first_premise) if is_whole else ()
        return with_safety_results(verdict, results, reach, census_of(system, answer, vacuous))

    def _answer_of(self, search: FinishedSearch) -> Answer:
        counts, (taken, discovered, cuts) = search.results.counts(), search.results.action_counts()
        bounds: dict[Bound, int] = {}
        for each, count in zip(self.system.constraints, cuts, strict=False):
            bounds[Constraint(each.name)] = bounds.get(Constraint(each.name), 0) + count
        sizes = counts.states, counts.transitions, counts.depth, counts.states - counts.expanded
        return Answer(search.end, *sizes, (*taken,), (*discovered,), bounds, (), search.seconds)

    def _vacuous_implications(self, search: FinishedSearch, violated: Iterable[Claim], first: int) -> Iterator[Span]:
        """Return the implications whose premise is true for none of their uses.

        That is not known for a violated claim. `first` is the finding of the first premise.
        """
        occurring = {each.span for number, each in enumerate(self._premises, first) if search.results.finding(number)}
        occurring |= {each.span for each in self.system.premises(violated)}
        return iter(dict.fromkeys(each.span for each in self._premises if each.span not in occurring))

    def _with_reductions(self, verdict: Verdict, symmetry: Symmetry | None, ties: Ties) -> Verdict:
        """Return the verdict with the view and the symmetry that it assumes."""
        verdict = with_view(verdict, self.system) if self._uses_view else verdict
        config = self._config
        notes = list[str]()
        assumed = [verdict.view] if verdict.view else []
        if symmetry and config.symmetry and (moved := symmetry.moved_atoms):
            sets = [
                x.name.text for x in config.settings if isinstance(x.value, frozenset) and x.value and x.value <= moved
            ]
            verdict = replace(verdict, census=replace(verdict.census, symmetry=(*sets,) or (config.symmetry.text,)))
            if unsettled := [each for each in symmetry.asymmetric_operations() if not ties.is_settled(each)]:
                assumed.append(f"SYMMETRY {config.symmetry.text}")
                where = min((each.span.place for each in unsettled if each.span), default="one place")
                self._must_repeat = verdict.assurance in COVERED and not self._trusts_symmetry
                remedy = (
                    ", so the search was repeated without symmetry; `--no-symmetry` begins with that"
                    if self._must_repeat
                    else "; `--no-symmetry` checks all states"
                )
                notes.append(f"the result at {where} may distinguish symmetric values{remedy}")
            elif ties.has_added_steps:
                notes.append(ties.describe_added_steps())
            verdict = replace(verdict, census=replace(verdict.census, upper_bound=ties.has_added_steps))
        if symmetry and config.symmetry and symmetry.is_partial:
            notes.append(
                f"`{config.symmetry.text}` has too many permutations, so only {symmetry.group.size:,} are used"
            )
        if symmetry and config.symmetry and symmetry.is_reduced:
            notes.append(
                f"a constant distinguishes values that `{config.symmetry.text}` permutes, so these are not merged"
            )
        return replace(verdict, view=", ".join(assumed), assumes_view=bool(assumed), notes=(*verdict.notes, *notes))


def _level_of(condition: PossibleCondition) -> ClaimLevel:
    return ClaimLevel.IN_STEPS if condition.is_of_steps else ClaimLevel.IN_STATES


def _has_all_states(verdict: Verdict, end: End) -> bool:
    return end is End.COMPLETE and not any(each.is_error for each in verdict.properties)
