"""Fair runs in random graphs, as the reference and compiled code find them, compared with the definition of fairness.

The definition is applied to every set of states.
"""

from collections.abc import Iterator
from contextlib import closing
from itertools import combinations, pairwise, permutations
from pathlib import Path
from random import Random

import pytest
from quorate.native import library as native
from quorate.native.build import FAIR_RUNS, CompileJob, build, find_compiler
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.library import FairStatus, Library, SearchEnd, Settings, Stop
from quorate.search.liveness.fair_graph import FairGraph, GraphStep
from quorate.search.liveness.fair_runs import Lasso, RunPattern, find_fair_run

from tests.catalogue import seeds

ACTIONS = 3


def action_of(group: int) -> int:
    return group // 2 % ACTIONS


def random_graph(random: Random) -> FairGraph:
    """Return a graph with up to six states and four groups. Steps of each action can also be unfair."""
    states, groups = range(random.randint(1, 6)), random.randint(0, 4)
    strong = [action for action in range(ACTIONS) if random.random() < 0.4]
    steps: list[list[GraphStep]] = []
    enabled: list[frozenset[int]] = []
    density = random.choice((0.15, 0.3, 0.5))
    for state in states:
        out = []
        for target in states:
            for group in (None, *range(groups)):
                if target != state and random.random() < density / (groups + 1) * 2:
                    action = random.randrange(ACTIONS) if group is None else action_of(group)
                    out.append(GraphStep(target, action, group))
        cut = {group for group in range(groups) if random.random() < 0.05}
        steps.append(out)
        enabled.append(frozenset(cut | {step.group for step in out if step.group is not None}))
    return FairGraph(steps, enabled, frozenset(group for group in range(groups) if action_of(group) in strong))


def random_wanted(random: Random, graph: FairGraph) -> tuple[frozenset[int], RunPattern]:
    """Return the initial states, and the runs to look for."""
    states = range(len(graph.steps))

    def some(share: float) -> frozenset[int]:
        return frozenset(state for state in states if random.random() < share)

    initial = some(0.3) | {0}
    begin, during, finally_ = some(0.5), some(0.8), some(random.choice((0.8, 1.0)))
    excluded = frozenset(action for action in range(ACTIONS) if random.random() < 0.15)
    return initial, RunPattern(begin.__contains__, during.__contains__, finally_.__contains__, excluded)


# --- the definition ---------------------------------------------------------------------------------


def is_fair(graph: FairGraph, often: frozenset[int], excluded: frozenset[int]) -> bool:
    """Whether a fair run can visit exactly these states infinitely often, without these actions."""
    steps = [
        (s, step) for s in often for step in graph.steps[s] if step.target in often and step.action not in excluded
    ]
    if any(often - closure({state}, [(s, step.target) for s, step in steps]) for state in often):
        return False
    for group in frozenset().union(*graph.enabled):
        enabled = [group in graph.enabled[state] for state in often]
        must = any(enabled) if group in graph.strong else all(enabled)
        if must and not any(step.group == group for _, step in steps):
            return False
    return True


def closure(start: set[int], steps: list[tuple[int, int]]) -> set[int]:
    """Return the states that these steps reach."""
    while new := {b for a, b in steps if a in start} - start:
        start = start | new
    return start


def ends(graph: FairGraph, initial: frozenset[int], wanted: RunPattern) -> Iterator[frozenset[int]]:
    """Yield each set of states that some wanted run visits infinitely often."""
    steps = [(state, step.target) for state, out in enumerate(graph.steps) for step in out]
    begin = {s for s in closure(set(initial), steps) if wanted.begin(s) and wanted.during(s)}
    pending = closure(begin, [(a, b) for a, b in steps if wanted.during(b)])
    lasting = [state for state in pending if wanted.finally_(state)]
    for size in range(1, len(lasting) + 1):
        for often in map(frozenset, combinations(lasting, size)):
            if is_fair(graph, often, wanted.excluded):
                yield often


# --- comparison -------------------------------------------------------------------------------------


def is_wanted(graph: FairGraph, initial: frozenset[int], wanted: RunPattern, run: Lasso) -> bool:
    """Whether a run satisfies the definition."""
    states, loop = run.states, run.states[run.loop_from :]
    connected = all(any(step.target == b for step in graph.steps[a]) for a, b in pairwise(states))
    begins = any(
        wanted.begin(state) and all(map(wanted.during, states[n:]))
        for n, state in enumerate(states[: run.loop_from + 1])
    )
    return (
        states[0] in initial
        and connected
        and begins
        and states[-1] == loop[0]
        and all(map(wanted.finally_, loop))
        and is_fair_loop(graph, loop, wanted.excluded)
    )


def is_fair_loop(graph: FairGraph, loop: tuple[int, ...], excluded: frozenset[int]) -> bool:
    """Whether the steps of the loop itself are fair: other steps between its states do not count."""
    own = set(pairwise(loop))
    steps = [[step for step in out if (state, step.target) in own] for state, out in enumerate(graph.steps)]
    return is_fair(FairGraph(steps, graph.enabled, graph.strong), frozenset(loop), excluded)


class CompiledRuns:
    """Fair runs as compiled code finds them."""

    def __init__(self, *defines: str) -> None:
        source = (Path(__file__).parent / "graph_model.c").read_text(encoding="ascii")
        self.c = build(CompileJob(source, defines, "-O1", FAIR_RUNS))
        self.library = Library(self.c)

    def find(self, graph: FairGraph, initial: frozenset[int], wanted: RunPattern, within_bounds: bool) -> Lasso | None:
        states = range(len(graph.steps))
        truths = [(wanted.begin(s), not wanted.during(s), wanted.finally_(s)) for s in states]
        goals = bytes(sum(true << FIRST_GOAL + n for n, true in enumerate(each)) for each in truths)
        steps = bytes(number for state in states for step in self.steps(graph, state) for number in step)
        is_initial = bytes(s in initial for s in states)
        self.c.set_graph(len(states), is_initial, goals, len(steps) // 4, steps)  # it keeps pointers to them
        search = self.library.search(Settings(1, [Stop.NEVER] * self.library.shape.findings))
        strong = {action_of(group) for group in graph.strong}
        begin, avoid, lasting = (1 << FIRST_GOAL + n for n in range(3))
        excluded = [action in wanted.excluded for action in range(ACTIONS)]
        with closing(search):
            assert search.run(lambda: None, 1) is SearchEnd.COMPLETE
            with closing(search.fair_graph(b"\xff", [action in strong for action in range(ACTIONS)])) as fair:
                found = fair.find_run(native.NativeQuery(begin, avoid, lasting, False, within_bounds, excluded))
                assert fair.status is FairStatus.NONE
        return None if found is None else Lasso(tuple(packed[0] for packed in found[0]), found[1])

    def steps(self, graph: FairGraph, state: int) -> Iterator[tuple[int, int, int, int]]:
        """The steps from a state, as in `GraphStep`."""
        for step in graph.steps[state]:
            yield state, step.target, step.action, 0 if step.group is None else step.group + 1
        for group in graph.enabled[state] - {step.group for step in graph.steps[state]}:
            yield state, state, action_of(group), group + 1


@pytest.fixture(scope="module")
def compiled() -> CompiledRuns | None:
    return CompiledRuns() if find_compiler() else None


def agreed(
    complete: FairGraph, initial: frozenset[int], wanted: RunPattern, within_bounds: bool, engines: list[CompiledRuns]
) -> Lasso | None:
    """Return the run of the reference, after comparing it and those of compiled code with the definition."""
    graph = complete.without_cut_groups() if within_bounds else complete
    runs = [find_fair_run(graph, initial, graph.reachable_states(initial, lambda _: True), wanted)]
    runs += (engine.find(complete, initial, wanted, within_bounds) for engine in engines)
    exists = next(ends(graph, initial, wanted), None) is not None
    assert all(is_wanted(graph, initial, wanted, run) if run else not exists for run in runs)
    assert len({run and (run.loop_from, len(run.states) - 1 == run.loop_from) for run in runs}) == 1
    return runs[0]


@pytest.mark.costly
@pytest.mark.parametrize("seed", range(50))
@pytest.mark.slow
def test_a_fair_run_is_found_exactly_if_there_is_one(seed: int, compiled: CompiledRuns | None) -> None:
    random, found = Random(seed), 0
    for _ in range(200):
        complete = random_graph(random)
        initial, wanted = random_wanted(random, complete)
        found += agreed(complete, initial, wanted, random.random() < 0.3, [compiled] if compiled else []) is not None
    assert 60 < found < 140  # both answers are common


# --- symmetry ---------------------------------------------------------------------------------------

RENAMINGS = [*permutations(range(3))]
ORBITS = {
    1: [[0] * 6],
    2: [[(side + sum(a > b for a, b in combinations(to, 2))) % 2 for to in RENAMINGS] for side in range(2)],
    3: [[to[element] for to in RENAMINGS] for element in range(3)],
    6: [[RENAMINGS.index(tuple(to[e] for e in order)) for to in RENAMINGS] for order in RENAMINGS],
}
"""All ways in which renamings of three elements can permute things: those that mention no element, the directions of
a ring, the elements, and their orders. Each thing has a list of its images."""

Images = dict[int, list[int]]


def random_images(random: Random) -> tuple[Images, Images]:
    """Return the images of up to ten states, and of the groups of each action."""
    states: Images = {}
    while (first := len(states)) + (size := random.choice((1, 2, 3, 3, 3, 6))) <= 10:
        states |= {first + n: [first + image for image in images] for n, images in enumerate(ORBITS[size])}
    groups = {
        2 * (n * ACTIONS + action): [2 * (image * ACTIONS + action) for image in images]
        for action in range(ACTIONS)
        for n, images in enumerate(ORBITS[random.choice((1, 2, 3, 3, 6))])
    }
    return states, groups


def symmetric_graph(random: Random, states: Images, groups: Images) -> FairGraph:
    """Return a graph that has all images of each step. Few runs can stop, so that loops decide most answers."""
    steps: list[list[GraphStep]] = [[] for _ in states]
    enabled: list[set[int]] = [set() for _ in states]
    for source in sorted({min(images) for images in states.values()}):
        for number in range(random.randint(1, 4)):
            target, group = random.choice([*states]), random.choice([*groups])
            fair = random.random() < (0.5 if number else 0.95)
            for a, b, image in sorted({*zip(states[source], states[target], groups[group], strict=True)}):
                enabled[a] |= {image} if fair else set()
                steps[a] += [GraphStep(b, action_of(group), image if fair else None)] if a != b else []
    strong = [action for action in range(ACTIONS) if random.random() < 0.4]
    return FairGraph(steps, [*map(frozenset, enabled)], frozenset(g for g in groups if action_of(g) in strong))


def symmetric_wanted(random: Random, graph: FairGraph, states: Images) -> tuple[frozenset[int], RunPattern]:
    """As `random_wanted`, but all images of a state are alike."""
    initial, wanted = random_wanted(random, graph)
    first, begin, during, finally_ = (
        frozenset(state for state, images in states.items() if holds(min(images)))
        for holds in (initial.__contains__, wanted.begin, wanted.during, wanted.finally_)
    )
    return first, RunPattern(begin.__contains__, during.__contains__, finally_.__contains__, wanted.excluded)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(range(50), 12))
@pytest.mark.compiler
def test_symmetry_reduction_changes_no_answer(seed: int, compiled: CompiledRuns) -> None:
    random, reduced, runs = Random(seed), CompiledRuns("SORTS=1"), []
    for _ in range(200):
        states, groups = random_images(random)
        tables = [bytes(i for n in range(max(of) + 1) for i in of.get(n, [0] * 6)) for of in (states, groups)]
        reduced.c.set_images(*tables)  # it keeps pointers to them
        graph = symmetric_graph(random, states, groups)
        initial, wanted = symmetric_wanted(random, graph, states)
        runs.append(agreed(graph, initial, wanted, random.random() < 0.3, [compiled, reduced]))
    assert runs.count(None) > 30 and sum(run.loop_from + 1 < len(run.states) for run in runs if run) > 30
