"""Makes the verdict of a finished search for safety, with the reductions that it assumes and its postconditions."""

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from quorate.bounds import Bound, Constraint
from quorate.native.library import Search
from quorate.search.answer import Answer, End
from quorate.search.extent import Extent, search_extent
from quorate.search.reporting.forecast import Forecast
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import NodeFlag, NoValue
from quorate.tla.direct.model.system import Claim, System
from quorate.tla.direct.results.findings import census_of, confirm_runs, limited_reference
from quorate.tla.direct.results.postconditions import DeepestRun
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, no_initial_state_error
from quorate.tla.direct.results.sampling import Sampler
from quorate.tla.direct.results.verdicts import (
    COVERED,
    extent_after_errors,
    has_all_states,
    with_exit,
    with_safety_results,
    with_view,
)
from quorate.tla.direct.search.loaded import LoadedSearch
from quorate.tla.direct.search.orbits import SymmetryBroken
from quorate.tla.direct.search.plan import Restart, SearchResult
from quorate.tla.direct.search.safety import DEADLOCK, ERROR, FIRST_GOAL, FinishedSearch
from quorate.tla.errors import Difference
from quorate.verdict import Assurance, Verdict


def conclude(loaded: LoadedSearch, search: FinishedSearch, forecast: Forecast) -> SearchResult:
    """Confirm the findings of a search, and evaluate the postconditions if it stands. Raises SymmetryBroken."""
    task, runtime, ties = loaded.task, loaded.runtime, loaded.ties
    system, options, host = task.system, task.options, task.host
    if ties.may_have_false_flags or (ties.has_added_steps and search.end is End.MEMORY):
        raise SymmetryBroken
    task.flagged.add_from(runtime)
    if orbits := loaded.orbits if loaded.orbits and loaded.orbits.are_merged else None:
        is_allowed = loaded.make_replay().is_within_constraints
        search = replace(search, connect=partial(orbits.connect_run, is_allowed=is_allowed))
    answer = answer_of(system, search)
    registers = system.register_updates.apply(host.registers, runtime.stored_values)
    has_exited = search.end is End.DEPTH and answer.depth != options.depth and runtime.has_exited
    reach = search_extent(answer, replace(options, depth=None) if has_exited else options)
    try:
        verdict = _with_findings(loaded, search, answer, reach)
    except Difference, NoValue:
        if ties.may_have_false_runs:
            raise SymmetryBroken from None
        raise
    notes = filter(None, [forecast.final_note(answer), orbits.describe(search.rows) if orbits else ""])
    verdict = replace(verdict, notes=(*verdict.notes, *notes))
    verdict = with_view(verdict, system) if loaded.plan.uses_view else verdict
    verdict, restart = _with_declared_symmetry(loaded, verdict)
    if orbits and not orbits.counts_twins:
        verdict = replace(verdict, census=replace(verdict.census, symmetry=(*orbits.moved_sets,), upper_bound=True))
    verdict = with_exit(verdict) if has_exited else verdict
    is_whole = has_all_states(verdict, End.COMPLETE if has_exited else search.end)
    if task.postconditions and answer.states and is_whole and not restart:
        is_deepest = has_exited and _is_depth_of_exit_certain(loaded, search, answer)
        host.registers = registers  # a replay has changed them
        task.postconditions.evaluate(
            system,
            verdict,
            partial(_find_deepest_run, loaded, search),
            may_exit=bool(system.effects.exits),
            has_exited=runtime.has_exited,
            has_final_depth=is_deepest,
        )
    return SearchResult(verdict, search.end, restart)


def answer_of(system: System, search: FinishedSearch) -> Answer:
    counts, (taken, discovered, cuts) = search.results.counts(), search.results.action_counts()
    bounds: dict[Bound, int] = {}
    for each, count in zip(system.constraints, cuts, strict=False):
        bounds[Constraint(each.name)] = bounds.get(Constraint(each.name), 0) + count
    sizes = counts.states, counts.transitions, counts.depth, counts.states - counts.expanded
    return Answer(search.end, *sizes, (*taken,), (*discovered,), bounds, (), search.seconds)


def _with_findings(loaded: LoadedSearch, search: FinishedSearch, answer: Answer, reach: Extent) -> Verdict:
    """Return the verdict with the confirmed findings of a search. A "holds" is tested on samples first."""
    task, runtime, replay = loaded.task, loaded.runtime, loaded.make_replay()
    system, reference, verdict = task.system, task.module.reference, task.verdict
    first = DEADLOCK if DEADLOCK_RESULT in verdict.properties else ERROR  # an ignored deadlock has no run
    last = FIRST_GOAL + len(system.safety_claims) + len(system.possible)
    runs = {number: run for number in range(first, last) if (run := search.run_to(number)) is not None}
    if runs.get(ERROR) == []:
        with limited_reference(reference, runtime):
            raise replay.initial_error()
    results = confirm_runs(system, reference, runtime, runs, verdict)
    reach = extent_after_errors(reach, results)
    violated = [claim for number, claim in enumerate(system.safety_claims, FIRST_GOAL) if number in runs]
    if reach.assurance in COVERED:
        if not results and not answer.states:
            raise no_initial_state_error(system.model)
        held = [claim for claim in system.safety_claims if all(claim.origin != each.origin for each in violated)]
        unreached = [condition for number, condition in loaded.possible.items() if number not in runs]
        sampler = Sampler(system, reference, replay, may_clash=bool(task.flagged.places[NodeFlag.INCOMPARABLE]))
        sampler.check_search(runtime, search, held, unreached)
    vacuous = _vacuous_implications(loaded, search, violated) if reach.assurance is Assurance.EXHAUSTIVE else ()
    return with_safety_results(verdict, results, reach, census_of(system, answer, vacuous))


def _vacuous_implications(loaded: LoadedSearch, search: FinishedSearch, violated: Iterable[Claim]) -> Iterable[Span]:
    """Return the implications whose premise is true for none of their uses. That is not known for a violated claim."""
    occurring = {each.span for number, each in loaded.premises.items() if search.results.finding(number)}
    occurring |= {each.span for each in loaded.task.system.premises(violated)}
    return dict.fromkeys(each.span for each in loaded.premises.values() if each.span not in occurring)


def _with_declared_symmetry(loaded: LoadedSearch, verdict: Verdict) -> tuple[Verdict, Restart | None]:
    """Return the verdict with the symmetry that it has used or assumes, and whether a search without it must follow."""
    symmetry, ties, config = loaded.symmetry, loaded.ties, loaded.task.system.model.config
    if not (symmetry and config.symmetry):
        return verdict, None
    name, notes, restart = config.symmetry.text, list[str](), None
    if moved := symmetry.moved_atoms:
        sets = [x.name.text for x in config.settings if isinstance(x.value, frozenset) and x.value and x.value <= moved]
        census = replace(verdict.census, symmetry=(*sets,) or (name,), upper_bound=ties.has_added_steps)
        verdict = replace(verdict, census=census)
        if unsettled := [each for each in symmetry.asymmetric_operations() if not ties.is_settled(each)]:
            verdict = replace(
                verdict, view=", ".join(filter(None, [verdict.view, f"SYMMETRY {name}"])), assumes_view=True
            )
            where = min((each.span.place for each in unsettled if each.span), default="one place")
            remedy = "; `--no-symmetry` checks all states"
            if verdict.assurance in COVERED and not loaded.task.replaces_tlc:
                restart = Restart.TIE_DECIDES
                remedy = ", so the search was repeated without symmetry; `--no-symmetry` begins with that"
            notes.append(f"the result at {where} may distinguish symmetric values{remedy}")
        elif ties.has_added_steps:
            notes.append(ties.describe_added_steps())
    if symmetry.is_partial:
        notes.append(f"`{name}` has too many permutations, so only {symmetry.group.size:,} are used")
    if symmetry.is_reduced:
        notes.append(f"a constant distinguishes values that `{name}` permutes, so these are not merged")
    return replace(verdict, notes=(*verdict.notes, *notes)), restart


def _is_depth_of_exit_certain(loaded: LoadedSearch, search: FinishedSearch, answer: Answer) -> bool:
    """Whether TLC has the depth of this search when the module exits. Depth-first, it may go on before that."""
    task, runtime, stored = loaded.task, loaded.runtime, search.results
    if any(answer.bounds.values()) or not task.system.exits_in_deepest_state():
        return False
    assert isinstance(stored, Search)
    deepest = (runtime.unpack(stored.state(n)) for n in range(answer.states - answer.frontier, answer.states))
    return not task.host.asks_depth_first or not any(runtime.successors(row) or runtime.has_failed for row in deepest)


def _find_deepest_run(loaded: LoadedSearch, search: FinishedSearch) -> DeepestRun:
    assert isinstance(search.results, Search)
    spare_finding, replay = len(loaded.stops) - 1, loaded.make_replay()
    loaded.runtime.move_finding_to_last_state(search.results, spare_finding)
    run = search.run_to(spare_finding) or []
    replay.check_run(run)
    return DeepestRun(replay.traces.trace(run), [*map(replay.state_of, run[-2:])])
