"""Scenario generation: short runs of a spec that together cover it, to test an implementation step by step.

A `search` finds a run to each of the `goals`, and `steps` extends it. The scenarios that are written in an instance
become runs too. Random `walks` can follow them.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice

from quorate.check.scenarios.running import scenario_traces
from quorate.check.steering.route import replay_saved_run
from quorate.check.steering.saved_runs import SavedRun, run_from_trace
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language.control_paths import control_paths_of
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.scenarios import written_scenarios
from quorate.scenarios.goals import OPTIONAL_KINDS, Goals
from quorate.scenarios.path_labels import PathLabels
from quorate.scenarios.runs import CoverageGoal, CoveringRun, merge_prefixes, saved_goal, walk_goal
from quorate.scenarios.search import GoalSearch
from quorate.scenarios.steps import Scenario, choices_of, enabled_steps, scenario_of
from quorate.scenarios.walks import Counting, Moves, random_runs
from quorate.search.problem import first_state
from quorate.search.walks import MAX_STARTS, Walks
from quorate.source import SpecError
from quorate.support.budget import STOPS, UNLIMITED, Budget, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import Cut


@frozen
class Suite:
    """All scenarios of one instance.

    `missed`: the goals that no run reached; `exhausted`: all states were visited, so no run can reach them;
    `cut`: what stopped the search or the walks from outside, so there may be more scenarios;
    `unfit`: the written scenarios whose steps are not possible.
    """

    driver: Driver
    labels: PathLabels
    instance: str
    scenarios: tuple[Scenario, ...]
    missed: tuple[CoverageGoal, ...] = ()
    states: int = 0
    exhausted: bool = False
    cut: Cut = ""
    unfit: tuple[CoverageGoal, ...] = ()


def generate(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    most_states: int,
    budget: Budget = UNLIMITED,
    progress: Counting | None = None,
    covered: frozenset[CoverageGoal] = frozenset(),
) -> Suite:
    """Generate scenarios for all goals that are not `covered` yet, and for the written scenarios of the instance.

    Raises SpecError if the instance cannot be explored.
    """
    labels = PathLabels(spec)
    driver = _driver_for(spec, decl, labels)
    goals = Goals(driver.spec, labels)
    search = GoalSearch(driver, goals, [goal for goal in goals.ways if goal not in covered])
    written = dict[CoverageGoal, Scenario | None]()
    cut: Cut = ""
    try:
        with guard_recursion(spec):
            written.update(_written_runs(spec, decl, driver, budget))
            search.run(most_states, budget, progress)
    except STOPS as stop:
        cut = cause_of(stop)
    runs = [_with_action_goals(run, covered) for run in search.runs]
    reached = {goal for run in runs for goal in run.covers}
    wanted = (*(CoverageGoal("action", name) for name in dict.fromkeys(map(labels.title, labels.actions))), *goals.ways)
    missed = (goal for goal in wanted if goal.kind not in OPTIONAL_KINDS and goal not in covered | reached)
    scenarios = merge_prefixes([*runs, *filter(None, written.values())], choices_of)
    unfit = tuple(goal for goal, run in written.items() if run is None)
    return Suite(
        driver, labels, decl.name, tuple(scenarios), tuple(missed), search.states, search.exhausted, cut, unfit
    )


def generate_from_run(
    spec: ir.Spec, decl: ir.InstanceDecl, saved: SavedRun, walks: Walks | None, budget: Budget, progress: Counting
) -> Scenarios:
    """Generate one scenario with the steps of a saved run, and the `walks`. Raises SpecError if it does not fit."""
    labels = PathLabels(spec)
    driver = _driver_for(spec, decl, labels)
    with guard_recursion(spec):
        suite = Suite(driver, labels, decl.name, (_repeat_run(driver, saved, saved_goal(saved.about)),))
    return Scenarios(spec, (_add_walks(suite, walks, budget, progress) if walks else suite,))


def _driver_for(spec: ir.Spec, decl: ir.InstanceDecl, labels: PathLabels) -> Driver:
    """The instance with all that a scenario shows or a goal reads. Raises SpecError if it has no initial state."""
    properties = tuple(p for p in spec.properties if p.kind in ("assume", "reachable"))
    decl = replace(decl, engine=None)
    kept = [variable.name for variable in labels.spec.variables]
    prepared = prepare_for_instance(replace(without_liveness(spec), properties=properties), decl, kept=kept)
    driver = Driver(instantiate(prepared, decl))
    first_state(driver)
    return driver


def _with_action_goals(run: Scenario, covered: frozenset[CoverageGoal]) -> Scenario:
    """The run to a path also covers its action."""
    names = (goal.name.partition(": ")[0] for goal in run.covers if goal.kind == "path")
    return run._replace(covers=(*run.covers, *{CoverageGoal("action", name) for name in names} - covered))


def _written_runs(
    spec: ir.Spec, decl: ir.InstanceDecl, driver: Driver, budget: Budget
) -> Iterator[tuple[CoverageGoal, Scenario | None]]:
    blocks = written_scenarios(spec, decl.name)
    for block, trace in zip(blocks, scenario_traces(spec, decl, blocks, budget) if blocks else (), strict=True):
        goal = CoverageGoal("scenario", block.name.text)
        try:
            yield goal, None if trace is None else _repeat_run(driver, run_from_trace(trace), goal)
        except SpecError:
            yield goal, None


def _repeat_run(driver: Driver, saved: SavedRun, goal: CoverageGoal) -> Scenario:
    """The saved run, without a last step that leaves the instance. Raises SpecError if it does not fit."""
    run, _ = replay_saved_run(driver, saved)
    steps = run.steps[:-1] if run.is_cut_off else run.steps
    return scenario_of(driver, replace(run, steps=steps))._replace(covers=(goal,))


def _add_walks(suite: Suite, walks: Walks, budget: Budget, progress: Counting | None) -> Suite:
    driver, found = suite.driver, list[Scenario]()

    def steps(state: State, action: int) -> Iterable[tuple[TakenStep, State]]:
        return ((each, each.taken.state) for each in enabled_steps(driver, state, action))

    moves = Moves([not action.prevents_deadlock for action in driver.spec.actions], steps)
    try:
        starts = [*islice(driver.initial(), MAX_STARTS)]
        for states, taken in random_runs(starts, suite.scenarios, moves, walks, budget):
            found.append(CoveringRun(states, taken, (walk_goal(len(found) + 1),)))
            if progress is not None:
                progress(len(found), walks.number)
    except STOPS as stop:
        suite = replace(suite, cut=cause_of(stop))
    return replace(suite, scenarios=(*suite.scenarios, *found))


# --- all instances ---------------------------------------------------------------------------------


@frozen
class Scenarios:
    """The suites of a spec, one for each instance, and the reasons why some goals are not covered.

    `impossible`: paths whose conditions contradict each other; `excluded`: paths that are disabled in all states that
    satisfy the invariants; `proved`: whether these invariants are proved. Both include the actions that have only
    such paths.
    """

    spec: ir.Spec
    suites: tuple[Suite, ...]
    impossible: tuple[CoverageGoal, ...] = ()
    excluded: tuple[CoverageGoal, ...] = ()
    proved: bool = False

    @property
    def missed_goals(self) -> tuple[CoverageGoal, ...]:
        """The goals that no instance reached and that are not proved to be unreachable."""
        known = {*self.impossible, *(self.excluded if self.proved else ())}
        return tuple(goal for goal in _unreached_goals(self.suites) if goal not in known)

    @property
    def exhausted(self) -> bool:
        """Whether all states of these instances were visited, so that no run of them reaches the missed goals."""
        return all(suite.exhausted for suite in self.suites)


def generate_all(
    spec: ir.Spec,
    decls: Sequence[ir.InstanceDecl],
    most_states: int,
    timeout: float | None = None,
    progress: Counting | None = None,
    walks: Walks | None = None,
) -> Scenarios:
    """Generate a suite for each instance, for the goals that earlier instances do not cover, and with the `walks`.

    Half of the time is for the search. One quarter is for the proof before it that paths are impossible, and one
    quarter for the walks and the proof after it that paths are unreachable.
    """
    suites: list[Suite] = []
    budget = Budget(timeout)
    impossible = _impossible_paths(spec, budget.first_fraction(0.25))
    covered = frozenset(impossible)
    for decl in decls:
        suite = generate(spec, decl, most_states, budget.first_fraction(0.75), progress, covered)
        covered |= {goal for scenario in suite.scenarios for goal in scenario.covers}
        if walks and suite.cut in ("", "time"):
            suite = _add_walks(suite, walks, budget, progress)
        suites.append(suite)
        if suite.cut:
            return Scenarios(spec, tuple(suites), impossible)
    return _add_excluded_paths(Scenarios(spec, tuple(suites), impossible), budget)


def _unreached_goals(suites: Sequence[Suite]) -> tuple[CoverageGoal, ...]:
    """The goals that no instance has reached. Not each instance has each goal."""
    reached = {goal for suite in suites for scenario in suite.scenarios for goal in scenario.covers}
    return tuple(dict.fromkeys(goal for suite in suites for goal in suite.missed if goal not in reached))


def _prover_path_names(spec: ir.Spec) -> dict[CoverageGoal, set[tuple[str, str]]]:
    """The prover's names for the paths of each path or action. It also has branches that only update ghost state."""
    labels, found = PathLabels(spec), dict[CoverageGoal, set[tuple[str, str]]]()
    for action in spec.actions:
        found.setdefault(whole := CoverageGoal("action", labels.title(action.qualified)), set())
        for path in control_paths_of(spec, action):
            goal = CoverageGoal("path", labels.path(action.qualified, path.branches))
            for each in (goal, whole):
                found.setdefault(each, set()).add((action.qualified, path.label))
    return found


def _impossible_paths(spec: ir.Spec, budget: Budget) -> tuple[CoverageGoal, ...]:
    """The paths whose conditions contradict each other, and the actions that have no others."""
    from quorate.prove.infeasible_paths import find_contradictory_paths

    try:
        never = find_contradictory_paths(spec, budget)
    except SpecError:  # the prover does not support the spec
        never = frozenset()
    return tuple(goal for goal, ways in sorted(_prover_path_names(spec).items(), key=str) if ways <= never)


def _add_excluded_paths(found: Scenarios, budget: Budget) -> Scenarios:
    """Add the paths that the invariants exclude."""
    from quorate.prove.infeasible_paths import find_excluded_paths

    unreached = set(_unreached_goals(found.suites))
    wanted = {goal: ways for goal, ways in _prover_path_names(found.spec).items() if goal in unreached}
    try:
        answer = find_excluded_paths(found.spec, set().union(*wanted.values()), budget) if wanted else None
    except SpecError:
        return found
    if answer is None:
        return found
    never = tuple(goal for goal, ways in wanted.items() if ways <= answer.paths)
    return replace(found, excluded=never, proved=answer.proved)
