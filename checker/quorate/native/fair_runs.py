"""Fair runs in compiled code: a search of all states, then the algorithm of the reference on the stored states.

The search ignores the other properties of the instance. All formulas become goals of the program, one for each choice
of the names that a clause binds. Symmetry reduction does not rename the chosen elements.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, nullcontext
from dataclasses import dataclass, replace
from functools import cache, partial

from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.analyses.unbounded_orders import node_orders, stepped_orders
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.build import FAIR_RUNS, CompileJob, Optimiser, build
from quorate.native.compiler.program import Program, generate
from quorate.native.engine import settings
from quorate.native.fair_comparison import compare_graph
from quorate.native.fair_goals import FairGoals, GoalChoice
from quorate.native.fair_limits import LIMITS, check_graph
from quorate.native.kernels import QUICK, THOROUGH, TooManyItems, capacities_to_try, compile_errors_as_unavailable
from quorate.native.library import (
    FairStatus,
    Library,
    NativeFairGraph,
    NativeQuery,
    OutOfMemory,
    Search,
    SearchEnd,
)
from quorate.native.models import GeneratedModel, NativeModel
from quorate.native.monitoring import SearchMonitor
from quorate.native.spread import mask_of
from quorate.search.answer import TooManyStates
from quorate.search.capabilities import Unavailable
from quorate.search.engine import GOALS, require_supported
from quorate.search.liveness.queries import FoundRun, RunQuery, TruncatedRun, counting_states_on_stop
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import Progress
from quorate.support.budget import Stopped, Stopwatch, stop_for

ALLOWED = Allowlist(
    "the compiled graph of fair runs",
    groups.CORE
    | groups.SENT
    | groups.IN_TRANSIT
    | groups.ROUNDS
    | groups.FAULTS
    | groups.DISKS
    | groups.LIVENESS
    | GOALS,
)

OPTIMISE_FROM_STATES = 200_000
"""From this number of states on, optimised code is compiled."""


@dataclass
class NativeRuns:
    """The fair runs of an instance, in compiled code. `compare` tests the graph, once, before it excludes a run.

    `confirm` raises Unavailable if the model has given up, and `release` frees it.
    """

    goals: FairGoals
    model: NativeModel
    search: Search
    graph: NativeFairGraph
    compare: Callable[[], None]
    states: int
    confirm: Callable[[], None]
    release: Callable[[], None] = lambda: None
    notes: tuple[str, ...] = ()

    def find(self, question: RunQuery) -> FoundRun | None:
        for choice, wanted in self._queries(question):
            found = self.graph.find_run(wanted)
            self._check_graph_status()
            if found is not None:
                states, loop_from = found
                return FoundRun(tuple(map(self.model.unpack_state, states)), loop_from, choice.names)
        self.compare()
        return None

    def dead_end(self, question: RunQuery) -> Sequence[State] | None:
        needed = [action.qualified in question.needed for action in self.goals.interpreter.spec.actions]
        for _, wanted in self._queries(question):
            found = self.graph.dead_end(wanted, needed)
            self._check_graph_status()
            if found is not None:
                return tuple(map(self.model.unpack_state, found[0]))
        return None

    def truncated_runs(self, property_: ir.Liveness) -> Iterator[TruncatedRun]:
        for clause in property_.clauses:
            for choice, wanted in self._queries(RunQuery(property_, clause)):
                found = self.graph.truncated_runs(wanted)
                self._check_graph_status()
                yield from (
                    TruncatedRun(clause, choice.names, passes, map(self.model.unpack_state, run))
                    for passes, run in found
                )

    def _queries(self, question: RunQuery) -> Iterator[tuple[GoalChoice, NativeQuery]]:
        spec, property_, clause = self.goals.interpreter.spec, question.property_, question.clause
        excluded = [action.qualified in property_.excluded for action in spec.actions]
        for choice in self._choices(clause):
            initial = clause is not None and clause.premise is None
            assumed = self.goals.assumed[property_.name]
            wanted = NativeQuery(choice.premise, choice.goal, assumed, initial, question.within_bounds, excluded)
            if clause is not None and clause.form == "eventually always":
                wanted = replace(wanted, avoid=0, missed=choice.goal)
            yield choice, wanted

    def _check_graph_status(self) -> None:
        check_graph(self.search, self.graph)
        try:
            self.confirm()
        except Unavailable:  # renaming needs nothing but memory
            raise Stopped("memory") from None

    def has_true_premise(self, clause: ir.LeadsTo) -> bool:
        return any(self.graph.goals_occur(choice.premise) for choice in self.goals.choices[id(clause)])

    def bound_disables_fair_step(self) -> bool:
        return self.graph.bound_cuts_fair_step()

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        initial = clause is not None and clause.premise is None
        regions = (NativeQuery(each.premise, each.goal, 0, initial, False, ()) for each in self._choices(clause))
        found = any(map(self.graph.meets_bound, regions))
        check_graph(self.search, self.graph)
        return found

    def close(self) -> None:
        self.graph.close()
        self.search.close()
        self.release()

    def _choices(self, clause: ir.LeadsTo | None) -> Sequence[GoalChoice]:
        return [GoalChoice({}, 0, 0)] if clause is None else self.goals.choices[id(clause)]


def native_runs(
    interpreter: Interpreter,
    options: Options,
    progress: Callable[[Progress], None] | None = None,
    states: int = 0,
) -> NativeRuns:
    """Explore all states. `states` is their number as far as it is known, which decides how well the code is optimised.

    Raises Unavailable if the reference has to do it, Stopped, and TooManyStates.
    """
    if options.hash_compact:
        raise Unavailable("with `--hash-compact`, no states are stored")
    clock = Stopwatch()
    for capacity in capacities_to_try():
        with compile_errors_as_unavailable():
            goals = FairGoals(interpreter)
            problem = Problem(interpreter, tuple(goals.goals), exact=True)
            require_supported(ALLOWED, problem)
            program = generate(problem, capacity, options.symmetry is not False, fairness=True)
            library = Library(
                build(CompileJob(program.text, (), THOROUGH if states > OPTIMISE_FROM_STATES else QUICK, FAIR_RUNS))
            )
        model, monitor = GeneratedModel(program, interpreter.instance), SearchMonitor(progress, clock, Optimiser(None))
        found = explore_fair_runs(
            goals, problem, model, library, options, observed_bits(interpreter, program), monitor.run
        )
        if found is not None:
            return found
    raise TooManyItems


def explore_fair_runs(
    goals: FairGoals,
    problem: Problem,
    model: NativeModel,
    library: Library,
    options: Options,
    observed: bytes,
    run: Callable[[Search], SearchEnd],
    confirm: Callable[[], None] = lambda: None,
    building: Callable[[Search], AbstractContextManager[object]] = nullcontext,
    first_states: int | None = None,
) -> NativeRuns | None:
    """The fair runs of a model, whose search is done by `run`. None if a collection exceeds the compiled capacity.

    `building` gives the block in which the model takes all steps again, for the graph. With `first_states`, the graph
    has only the levels with at most so many states together, within the depth, and so cannot exclude a run.
    """
    try:
        search = library.search(settings(problem, replace(options, depth=None)))
    except OutOfMemory:
        raise Stopped("memory") from None
    with ExitStack() as unless_returned, counting_states_on_stop(lambda: search.counts().states):
        unless_returned.callback(search.close)
        if first_states is not None:
            search.set_break(first_states, options.depth)
        outcome = run(search)
        if search.stopped:
            raise stop_for(search.stopped)
        if outcome is SearchEnd.CAPACITY:
            return None
        if outcome is SearchEnd.STATES:
            raise TooManyStates(search.counts().states)
        if outcome not in (SearchEnd.COMPLETE, SearchEnd.STEPS):
            raise Stopped(LIMITS[outcome])
        with building(search):
            graph = search.fair_graph(observed, strong_actions(goals.interpreter))
        unless_returned.callback(graph.close)
        if not search.stopped:
            confirm()
            if graph.status is FairStatus.STOPPED and graph.outcome is SearchEnd.CAPACITY:
                return None  # a list in a formula
        check_graph(search, graph)
        spec = goals.interpreter.spec
        if node_orders(spec) & stepped_orders(spec) and graph.bound_cuts_fair_step():
            raise Unavailable("a fair step may pass the last node of an order")
        unless_returned.pop_all()
    compare = (
        cache(partial(compare_graph, problem, model, library, search, graph)) if first_states is None else lambda: None
    )
    return NativeRuns(goals, model, search, graph, compare, search.counts().states, confirm)


def strong_actions(interpreter: Interpreter) -> list[bool]:
    """For each action, whether its fairness is strong."""
    fairness = [action.fairness for action in interpreter.spec.actions]
    return [each is not None and each.strength == "strong" for each in fairness]


def observed_bits(interpreter: Interpreter, program: Program) -> bytes:
    """The bits of a state whose change counts: not ghost state, and not the counters of limits."""
    kinds = {v.name: v.kind for v in interpreter.spec.variables}
    observed = (field for field in program.layout.fields if kinds.get(field.name) not in ("ghost", "limit"))
    return mask_of(observed).to_bytes(program.layout.state_bytes, "little")
