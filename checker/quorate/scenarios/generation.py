"""Scenario generation: short runs of a spec that together cover it, to test an implementation step by step.

The goals are each action, each control path of an action, each `reachable`, and each limit of the instance. The search
is breadth-first, so it finds shortest runs. Random `walks` can follow them.
"""

import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice

from quorate.conform.stepping.action_bodies import statements
from quorate.conform.stepping.single_step import BlockedStep, Driver, TakenStep
from quorate.interpret.evaluation_errors import CutOff
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language.control_paths import Branch, control_paths_of
from quorate.language.passes.pipelines import prepare_for_instance, prepare_for_traces
from quorate.scenarios.shortest_runs import CoverageGoal, CoveringRun, ShortestRuns
from quorate.scenarios.walks import Counting, random_runs
from quorate.search.walks import MAX_STARTS, Walks
from quorate.source import Span, SpecError
from quorate.support.budget import STOPS, UNLIMITED, Budget, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import Cut

type Scenario = CoveringRun[State, TakenStep]


@frozen
class Suite:
    """All scenarios of one instance.

    `missed`: the goals that no run reached; `exhausted`: all states were visited, so no run can reach them;
    `cut`: what stopped the search or the walks from outside, so there may be more scenarios.
    """

    driver: Driver
    labels: PathLabels
    instance: str
    scenarios: tuple[Scenario, ...]
    missed: tuple[CoverageGoal, ...]
    states: int
    exhausted: bool
    cut: Cut = ""


def generate(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    most_states: int,
    budget: Budget = UNLIMITED,
    progress: Callable[[int, int], None] | None = None,
    covered: frozenset[CoverageGoal] = frozenset(),
) -> Suite:
    """Generate scenarios for all goals that are not `covered` yet.

    The search visits at most `most_states` states and ends with the time of the budget. If there are more
    states, some runs are then extended at random. Shorter runs may exist for the goals that these reach.

    Raises SpecError if the instance cannot be explored.
    """
    driver = Driver(instantiate(prepare_for_instance(spec, decl), decl))
    search = _CoverageSearch(driver, PathLabels(spec), most_states, budget, progress, covered)
    exhausted = False
    cut: Cut = ""
    try:
        exhausted = search.run()
        if not exhausted:
            search.dive(most_states // _DIVE_DIVISOR)
    except STOPS as stop:
        cut = cause_of(stop)
    missed = tuple(goal for goal in search.wanted if goal not in search.runs.reached)
    scenarios = tuple(search.runs.covering_runs())
    return Suite(
        driver,
        search.labels,
        decl.name,
        scenarios,
        missed,
        states=len(search.runs.states),
        exhausted=exhausted,
        cut=cut,
    )


def _add_walks(suite: Suite, walks: Walks, budget: Budget, progress: Counting | None) -> Suite:
    driver, found = suite.driver, list[Scenario]()

    def moves(state: State, action: int) -> list[tuple[TakenStep, State]]:
        return [
            (each, each.taken.state) for each in driver.try_action(state, action, {}) if isinstance(each, TakenStep)
        ]

    try:
        starts = [*islice(driver.initial(), MAX_STARTS)]
        for states, steps in random_runs(starts, len(driver.spec.actions), moves, walks, budget):
            found.append(CoveringRun(states, steps, (walk_goal(len(found) + 1),)))
            if progress is not None:
                progress(len(found), walks.number)
    except STOPS as stop:
        suite = replace(suite, cut=cause_of(stop))
    return replace(suite, scenarios=(*suite.scenarios, *found))


def walk_goal(number: int) -> CoverageGoal:
    return CoverageGoal("walk", str(number))


_DIVE_DIVISOR = 4  # dives visit at most a quarter of the number of states of the breadth-first search
_MAX_DIVE_STEPS = 40  # the maximal number of steps of a dive


class _CoverageSearch:
    """Breadth-first search that records where each goal was first reached: in a state, or by a step from it."""

    def __init__(
        self,
        driver: Driver,
        labels: PathLabels,
        most: int,
        budget: Budget,
        progress: Callable[[int, int], None] | None,
        covered: frozenset[CoverageGoal],
    ) -> None:
        self.driver, self.labels = driver, labels
        self.most, self.budget, self.progress = most, budget, progress
        self.covered = covered
        self.runs = ShortestRuns[State, TakenStep]()
        self.frontier: list[State] = []  # the states that were found but not expanded
        self.wanted = [goal for goal in _goals(driver.spec, labels) if goal not in covered]
        self.reachables = {p.name: driver.predicate(p.clauses) for p in driver.spec.properties if p.kind == "reachable"}

    def run(self) -> bool:
        """Search until all goals are reached. Returns whether all states were visited."""
        self.runs = ShortestRuns(self.driver.initial())
        for state in self.runs.states.nodes:
            self._check_reachables(state)
        for state, depth in self.runs.states:
            if self._is_over():
                self.frontier = [*self.runs.states.level(depth + 1), *self.runs.states.level(depth)]
                return False
            self._expand(state)
        return True

    def dive(self, states: int) -> None:
        """Take random steps from states of the frontier, always to a new state, until all goals are reached."""
        rng, self.most = random.Random(0), len(self.runs.states) + states
        stalled = 0
        while self.frontier and stalled < _MAX_DIVE_STEPS:
            known, state = len(self.runs.states), rng.choice(self.frontier)
            for _ in range(_MAX_DIVE_STEPS):
                if self._is_over():
                    return
                following = self._expand(state)
                if not following:
                    break
                state = rng.choice(following)
            stalled = 0 if len(self.runs.states) > known else stalled + 1

    def _is_over(self) -> bool:
        if self.progress is not None and len(self.runs.states) % 100 == 0:
            self.progress(len(self.runs.states), self.most)
        is_complete = all(goal in self.runs.reached for goal in self.wanted)
        return self.budget.is_late or len(self.runs.states) >= self.most or is_complete

    def _expand(self, state: State) -> list[State]:
        """Record the goals of the steps from a state, and return its successors that are new."""
        deadlock = True
        following: list[State] = []
        for number, action in enumerate(self.driver.spec.actions):
            for result in self.driver.try_action(state, number, {}):
                if isinstance(result, BlockedStep):
                    if isinstance(result.stop, CutOff):
                        self._record_goal(CoverageGoal("border", str(result.stop.bound)), state)
                    continue
                deadlock = False
                path = self.labels.path(action.qualified, result.branches)
                goals = CoverageGoal("action", action.qualified), CoverageGoal("path", path)
                new = result.taken.state
                if self.runs.add_step(state, result, new, [goal for goal in goals if goal not in self.covered]):
                    self._check_reachables(new)
                    following.append(new)
        if deadlock:
            self._record_goal(CoverageGoal("border", "no enabled step"), state)
        return following

    def _check_reachables(self, state: State) -> None:
        for name, holds in self.reachables.items():
            if CoverageGoal("reachable", name) not in self.runs.reached and holds(state):
                self._record_goal(CoverageGoal("reachable", name), state)

    def _record_goal(self, goal: CoverageGoal, state: State) -> None:
        if goal not in self.covered:
            self.runs.add_goal(goal, state)


class PathLabels:
    """Names of control paths. They consist of the branches taken, without those that only update ghost variables."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec = prepare_for_traces(spec)
        self.actions = {action.qualified: action for action in self.spec.actions}
        self._known = {name: frozenset(_conditions(self.spec, a)) for name, a in self.actions.items()}

    def path(self, action: str, branches: Iterable[Branch]) -> str:
        """The name of the path that takes these branches."""
        label = self.label(action, branches)
        return f"{action}: {label}" if label else action

    def label(self, action: str, branches: Iterable[Branch]) -> str:
        return "; ".join(text for text, condition in branches if condition in self._known[action])

    def all_paths(self) -> Iterator[str]:
        for name, action in self.actions.items():
            yield from (self.path(name, path.branches) for path in control_paths_of(self.spec, action))


def _conditions(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[Span]:
    """The positions of all conditions of branches. Their text is not enough: ghost updates can have the same text."""
    for statement in statements(spec, action.body):
        if isinstance(statement, ir.Choice):
            yield from (condition.span for condition, _ in statement.branches)


def _goals(spec: ir.Spec, labels: PathLabels) -> Iterator[CoverageGoal]:
    """The goals that are known before a search. Only the search finds the limits of the instance."""
    yield from (CoverageGoal("action", name) for name in labels.actions)
    yield from (CoverageGoal("path", name) for name in dict.fromkeys(labels.all_paths()))
    yield from (CoverageGoal("reachable", p.name) for p in spec.properties if p.kind == "reachable")


# --- all instances ---------------------------------------------------------------------------------


@frozen
class Scenarios:
    """The suites of a spec, one for each instance, and the reasons why some goals are not covered.

    `impossible`: paths whose conditions contradict each other; `excluded`: paths that are disabled in all states that
    satisfy the invariants; `proved`: whether these invariants are proved; `missed`: all other goals.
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
    progress: Callable[[int, int], None] | None = None,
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
        suites.append(suite := _add_walks(suite, walks, budget, progress) if walks and not suite.cut else suite)
        if suite.cut:
            return Scenarios(spec, tuple(suites), impossible)
    return _add_excluded_paths(Scenarios(spec, tuple(suites), impossible), budget)


def _unreached_goals(suites: Sequence[Suite]) -> tuple[CoverageGoal, ...]:
    return tuple(g for g in suites[-1].missed if all(g in suite.missed for suite in suites)) if suites else ()


def _prover_path_names(spec: ir.Spec) -> dict[CoverageGoal, set[tuple[str, str]]]:
    """The names that the prover uses for each path. It also distinguishes branches that only update ghost variables."""
    labels, found = PathLabels(spec), dict[CoverageGoal, set[tuple[str, str]]]()
    for action in spec.actions:
        for path in control_paths_of(spec, action):
            goal = CoverageGoal("path", labels.path(action.qualified, path.branches))
            found.setdefault(goal, set()).add((action.qualified, path.label))
    return found


def _impossible_paths(spec: ir.Spec, budget: Budget) -> tuple[CoverageGoal, ...]:
    """The paths whose conditions contradict each other; none if the prover does not support the spec."""
    from quorate.prove.infeasible_paths import find_contradictory_paths

    try:
        never = find_contradictory_paths(spec, budget)
    except SpecError:
        return ()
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
