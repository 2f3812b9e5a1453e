"""The verdicts of hunts and simulations of a module."""

from collections.abc import Callable
from dataclasses import replace

from quorate.hunt.hunt import extent_of_hunt
from quorate.hunt.rounds import Hunt
from quorate.native.library import Search
from quorate.search.answer import Answer
from quorate.search.extent import Extent
from quorate.search.options import Options
from quorate.search.progress import OnProgress, stage_progress
from quorate.search.walks import ENGINE as SIMULATION
from quorate.search.walks import Walks, extent_of_walks
from quorate.tla.direct.evaluator.interface import Kernel, Row, Runtime
from quorate.tla.direct.results.findings import census_of, confirm_runs
from quorate.tla.direct.results.unfinished import UnfinishedTests
from quorate.tla.direct.results.verdicts import (
    COVERED,
    extent_after_errors,
    mark_if_violated,
    with_results,
    with_safety_results,
)
from quorate.tla.direct.search.stages import Searches
from quorate.tla.direct.walks.fair_hunting import NOT_VIOLATED, FairHunter, hunt_in_turns
from quorate.tla.direct.walks.hunting import ModuleHunter, ModuleWalks, build_hunt_library, sampled_states
from quorate.tla.direct.walks.simulation import Simulation
from quorate.verdict import PropertyResult, Status, Verdict

_STATES_BESIDE_WALKS = 1 << 14


def hunt_module(searches: Searches, verdict: Verdict, plan: Hunt, options: Options, progress: OnProgress) -> Verdict:
    """Hunt for violations of safety, and in turns for fair runs that violate liveness."""
    system, of_runs = searches.system, list[PropertyResult]()

    def hunt(walker: ModuleWalks) -> tuple[Answer, Extent]:
        hunter = ModuleHunter(system, plan, options, progress)
        hunter.use(walker)
        if system.liveness_claims:
            with searches.open_runtime(Kernel.WALKS, options) as runtime:
                stage = stage_progress(progress, "fair runs")
                fair = FairHunter(system, searches.reference, runtime, walker.starts, plan, options, stage)
                answer = hunt_in_turns(hunter, fair)
                searches.flagged.add_from(runtime)
            of_runs.extend(fair.results())
        else:
            answer = hunter.build_answer(hunter.run())
        return answer, extent_after_errors(extent_of_hunt(answer, options), of_runs)

    verdict = _walk(searches, verdict, options, progress, plan.seed, hunt, is_simulation=False)
    verdict = mark_if_violated(with_results(verdict, of_runs))
    if verdict.violations or not (hunted := [each.name for each in of_runs if each.message == NOT_VIOLATED]):
        return verdict
    note = f"the hunt found no fair run that violates {', '.join(hunted)}, which proves nothing"
    return replace(verdict, notes=(*verdict.notes, note))


def simulate_safety(
    searches: Searches, verdict: Verdict, walks: Walks, options: Options, progress: OnProgress
) -> Verdict:
    """Take random walks, which use no view."""

    def simulate(walker: ModuleWalks) -> tuple[Answer, Extent]:
        sample = Simulation(walker, walks, options.budget, progress).take_walks()
        return sample.answer, extent_of_walks(sample.answer, walks, sample.walks)

    to_the_end = replace(options, ends_early=False)
    verdict = _walk(searches, verdict, to_the_end, progress, walks.seed, simulate, is_simulation=True)
    return replace(verdict, engine=SIMULATION, seed=walks.seed, agenda=())


def check_first_levels(searches: Searches, verdict: Verdict, options: Options, progress: OnProgress) -> Verdict:
    """Add the violations of liveness that the first levels have."""
    tests = UnfinishedTests(searches.make_liveness(options, progress), searches.system.liveness_claims)
    return tests.test_up_to(_STATES_BESIDE_WALKS, verdict, options.budget)


def _walk(
    searches: Searches,
    verdict: Verdict,
    options: Options,
    progress: OnProgress,
    seed: int,
    take_walks: Callable[[ModuleWalks], tuple[Answer, Extent]],
    *,
    is_simulation: bool,
) -> Verdict:
    """Return the verdict of some walks. A search without steps first lists and checks the initial states."""
    system, starts = searches.system, list[Row]()

    def keep_starts(runtime: Runtime, search: Search) -> None:
        starts.extend(sampled_states(runtime, search, seed))

    stage = stage_progress(progress, "initial states")
    first = searches.check_initial_states(verdict, options, stage, keep_starts, uses_view=not is_simulation)
    if first.assurance not in COVERED or not starts:
        return mark_if_violated(first)
    goals, deadlock = searches.safety_goals(verdict, options)
    initial = [each for each in first.properties if each.status in (Status.VIOLATED, Status.REACHED)]
    with searches.open_runtime(Kernel.WALKS, options) as runtime:
        library = build_hunt_library(options.budget)
        walker = ModuleWalks(system, runtime, library, starts, goals, deadlock, is_simulation=is_simulation)
        answer, reach = take_walks(walker)
        runs = {walker.subjects.index(each.subject): each.run for each in answer.found}
        results = [*initial, *confirm_runs(system, searches.reference, runtime, runs, verdict)]
        searches.flagged.add_from(runtime)
    verdict = with_safety_results(verdict, results, extent_after_errors(reach, results), census_of(system, answer))
    sample = f"the walks begin in {len(starts):,} of the {first.census.states:,} initial states"
    notes = dict.fromkeys((*verdict.notes, *answer.notes, *[sample] * (len(starts) < first.census.states)))
    return mark_if_violated(replace(verdict, engine=answer.engine, seed=seed, notes=(*notes,)))
