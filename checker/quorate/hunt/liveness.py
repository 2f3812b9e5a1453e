"""The hunt for fair runs that violate liveness properties. It never says that a property holds.

It has the graphs of `search.liveness.check`, but each round samples only a part of one. The same `RunClassifier` judges
the runs that it finds. As in `rounds`, results count in order, so a seed repeats the hunt on any number of threads.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from random import Random

from quorate.hunt.fair_walker import IDLE_ROUNDS, ROUNDS_PER_TURN, UNDEFINED, FairRound, FairWalker, plan_round
from quorate.hunt.rounds import (
    MAX_STARTS,
    ROUND_MEMORY,
    SAMPLED_STARTS,
    STEPS_PER_DROPPED,
    WAIT_FACTOR,
    Hunt,
)
from quorate.hunt.strategies import draw_strategy, single_field_views
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.ir import build
from quorate.native.fair_goals import FairGoals
from quorate.native.kernels import MAX_CAPACITY, compile_errors_as_unavailable
from quorate.native.library import SearchEnd
from quorate.native.monitoring import POLL_SECONDS
from quorate.native.walks.walker import WalkResult, WalkTask, first_capacity
from quorate.search.capabilities import Unavailable
from quorate.search.liveness.disproving.classification import ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.disproving.longer.fairness import order_end_reason
from quorate.search.liveness.disproving.longer.resizing import resized_interpreter
from quorate.search.liveness.graphs import liveness_graph_specs, unsupported_results
from quorate.search.liveness.queries import FoundRun, TruncatedRun
from quorate.search.liveness.results import LivenessResults, undecided_result
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress, Progress
from quorate.search.walks import WalkProgress
from quorate.source import SpecError
from quorate.support import machine
from quorate.support.budget import STOPS, Stopwatch
from quorate.verdict import PropertyResult, Status

BEYOND_ROUNDS = 12
"""After so many rounds, the interpreter looks once near the initial states for a run that the bounds hide."""

MORE_ELEMENTS = 8
"""Those of each unbounded order in a round that only looks for truncated runs."""

LONGER_WORK_FACTOR = 8
"""The truncated runs of such a round are longer and more often real, so they get this multiple of the work."""

MAX_RUNS = 16
"""The runs of a round, after one was not confirmed. They keep such runs from hiding the others."""

type _Outcome = tuple[WalkResult, list[tuple[ir.LeadsTo, FoundRun]], list[TruncatedRun]]


class _FairGraph:
    """A spec of `liveness_graph_specs`, which is compiled when a round first needs it.

    Its methods may raise Unavailable.
    """

    def __init__(self, confirmation: RunClassifier, interpreter: Interpreter, capacity: int) -> None:
        self.confirmation, self.interpreter = confirmation, interpreter
        self._walker: FairWalker | None = None
        self._starts: dict[str, list[State]] = {}
        self._capacity, self._rounds, self._may_grow_from = capacity, 0, ROUNDS_PER_TURN

    @cached_property
    def longer_graph(self) -> _FairGraph:
        """The graph with longer orders, which only gives truncated runs. Raises SpecError and EvaluationError.

        In a short order, a run that recovers can last longer than one that needs some elements to get stuck.
        """
        spec, orders = self.interpreter.spec, self.confirmation.bounds.orders
        interpreter = resized_interpreter(
            self.interpreter.instance, spec, {name: n + MORE_ELEMENTS for name, n in orders.items()}
        )
        return _FairGraph(self.confirmation, interpreter, min(2 * self._capacity, MAX_CAPACITY))

    @cached_property
    def goals(self) -> FairGoals:
        with compile_errors_as_unavailable():
            return FairGoals(self.interpreter, sampled=True)

    @cached_property
    def _all_starts(self) -> list[State] | None:
        return self.interpreter.initial_if_few(MAX_STARTS)

    def starts(self, property_: ir.Liveness, rng: Random) -> Sequence[State]:
        """Initial states. If possible, only those from which a run can violate the property."""
        if self._all_starts is None:
            return self._relevant_starts(property_, self.interpreter.sample_initial(SAMPLED_STARTS, rng))
        if property_.name not in self._starts:
            self._starts[property_.name] = self._relevant_starts(property_, self._all_starts)
        return self._starts[property_.name]

    def _relevant_starts(self, property_: ir.Liveness, states: list[State]) -> list[State]:
        tests = [_violable_start_test(self.interpreter, clause) for clause in property_.clauses]
        with suppress(EvaluationError):  # a round reports it
            return [state for state in states if any(test(state) for test in tests)] or states
        return states

    def walker(self, starts: Sequence[State]) -> FairWalker:
        if self._walker is None or self._walker.program.capacity < self._capacity:
            problem = Problem(self.interpreter, tuple(self.goals.goals))
            self._walker = FairWalker.compile_problem(problem, self._capacity, self._all_starts or starts)
        return self._walker

    def record_round(self, result: WalkResult) -> None:
        """Lists grow ever later if they are often full, as in `rounds`."""
        self._rounds += 1
        is_full = STEPS_PER_DROPPED * result.dropped > result.steps
        if is_full and self._rounds >= self._may_grow_from and self._walker is not None:
            self._capacity = min(2 * self._walker.program.capacity, MAX_CAPACITY)
            self._may_grow_from = WAIT_FACTOR * self._rounds + ROUNDS_PER_TURN


@dataclass
class _HuntedProperty:
    """The clauses of a property that one graph has. `result`: a violation, or why there is none so far."""

    graph: _FairGraph
    property_: ir.Liveness
    result: PropertyResult | None = None
    is_hunted: bool = True
    rounds: int = 0
    """Those that have begun."""
    idle: int = 0
    """The last rounds that have run out of new states."""
    has_unconfirmed: bool = False
    has_looked_beyond: bool = False
    truncated: list[TruncatedRun] = field(default_factory=list)
    """Those of this turn."""
    can_lengthen: bool = True
    suspected_run: OpenRun | None = None
    """The first run of the instance that is open."""

    @property
    def open_run(self) -> PropertyResult | None:
        found = self.suspected_run or self.graph.confirmation.unbounded.open_run(self.property_)
        return None if found is None else self.graph.confirmation.result_with_run(found)

    @property
    def is_suspected(self) -> bool:
        """Whether a run may violate it."""
        return self.result is not None and self.result.trace is not None


@dataclass
class LivenessHunt:
    """The hunt for the liveness properties of an instance. The caller gives it turns, and then reads its `results`.

    The options `budget` and `threads` apply.
    """

    spec: ir.Spec
    decl: ir.InstanceDecl
    plan: Hunt
    options: Options
    report: OnProgress = None
    clock: Stopwatch = field(default_factory=Stopwatch)
    rounds: int = 0
    states: int = 0
    """The most that a round has kept."""
    steps: int = 0
    offers: int = 0
    depth: int = 0
    taken: Counter[str] = field(default_factory=Counter)
    """The steps of each action, by its name."""
    violated: dict[str, PropertyResult] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.properties = checked_liveness(self.spec, self.decl)
        self._is_confirming = False
        self._refused: Sequence[PropertyResult] = ()
        self._hunted: list[_HuntedProperty] | None = None

    @property
    def is_over(self) -> bool:
        """Whether no further turn has a round."""
        return self._hunted is not None and (not self._open_properties() or self._rounds_left <= 0)

    @property
    def _rounds_left(self) -> int:
        """Those of the next turn. A plan gives the rounds for each property."""
        if self.offers >= self.plan.offers:
            return 0
        most = None if self.plan.rounds is None else self.plan.rounds * len(self._hunted or ())
        return ROUNDS_PER_TURN if most is None else min(ROUNDS_PER_TURN, most - self.rounds)

    @property
    def suspected_names(self) -> set[str]:
        """The properties with a run that may violate them."""
        return {each.property_.name for each in self._open_properties() if each.is_suspected}

    @property
    def is_idle(self) -> bool:
        """Whether the rounds have long found no new states."""
        return self._hunted is not None and all(each.idle >= IDLE_ROUNDS for each in self._open_properties())

    def take_turn(self) -> None:
        """Run and count some rounds, up to the first violation. Raises one of `STOPS`, but keeps what it has found.

        Raises NotARun if the interpreter finds a run that compiled code reports not to be a fair run.
        """
        if self._hunted is None:
            self._hunted = self._prepare_properties()
        self.options.budget.check_time()
        free = self.options.budget.memory_left // 2  # rounds for safety may still be running
        threads = max(1, min(ROUNDS_PER_TURN, self.options.threads or machine.cores(), free // ROUND_MEMORY))
        memory = min(ROUND_MEMORY, free // threads)
        rounds = [
            each for number in range(self._rounds_left) if (each := self._make_round(self.rounds + number, memory))
        ]
        with ThreadPoolExecutor(threads) as pool:
            try:
                futures = [pool.submit(_run_round, walking) for _, walking in rounds]
                for (hunted, walking), future in zip(rounds, futures, strict=True):
                    if self._finish_round(hunted, walking, future):
                        return
                    self.offers += walking.counts.offers
                    if self.offers >= self.plan.offers:
                        return
                    self._report_progress()
            finally:
                pool.shutdown(wait=False, cancel_futures=True)
                for _, walking in rounds:
                    walking.stop()
        for hunted in self._open_properties() if self.plan.follows_leads else ():
            if run := self._find_unbounded_run(hunted, memory):
                hunted.result = hunted.graph.confirmation.result_with_run(run)
                if hunted.result.status is Status.VIOLATED:
                    self.violated[hunted.result.name] = hunted.result

    def results(self) -> LivenessResults:
        """A result for each property. One without a violation is unknown."""
        others = [*(each.result for each in self._hunted or () if each.result), *self._refused]
        known = {result.name: result for result in reversed(others)} | self.violated
        found = tuple(known.get(p.name) or undecided_result(p, "not violated so far") for p in self.properties)
        open_runs = {run.name: run for each in self._hunted or () if (run := each.open_run)}
        found = tuple(each if each.trace else replace(each, open_run=open_runs.get(each.name)) for each in found)
        results = LivenessResults(found, states=self.states, unseen=frozenset(p.name for p in found).difference(known))
        hunted = dict.fromkeys(
            each.property_.name for each in self._open_properties() if each.rounds and not each.is_suspected
        )
        if self.violated or not hunted:
            return results
        note = f"the hunt found no fair run that violates {', '.join(hunted)}, which proves nothing"
        return replace(results, notes=(note,))

    def _prepare_properties(self) -> list[_HuntedProperty]:
        if refused := unsupported_results(self.spec, self.decl):
            self._refused = refused
            return []
        _, specs, self._refused = liveness_graph_specs(self.spec, self.decl)
        judges = (
            RunClassifier.for_graph(each, self.spec, self.decl, self.options, self._forward_progress) for each in specs
        )
        graphs = (_FairGraph(j, j.steps.interpreter, first_capacity(j.steps.interpreter.spec)) for j in judges)
        return [_HuntedProperty(graph, property_) for graph in graphs for property_ in graph.interpreter.spec.liveness]

    def _open_properties(self) -> list[_HuntedProperty]:
        return [each for each in self._hunted or () if each.is_hunted and each.property_.name not in self.violated]

    def _make_round(self, number: int, memory: int) -> tuple[_HuntedProperty, FairRound] | None:
        """The round with this number. The properties take turns, as far as they can be hunted."""
        rng = Random(f"liveness {self.plan.seed} {number}")
        while open_ := self._open_properties():
            hunted = min(open_, key=lambda each: each.rounds)
            try:
                if (walking := self._plan_walks(hunted, rng, memory)) is not None:
                    hunted.rounds += 1
                    return hunted, walking
            except Unavailable as reason:
                hunted.result = undecided_result(
                    hunted.property_, f"not checked: a hunt needs compiled code, but {reason}"
                )
            hunted.is_hunted = False
        return None

    def _plan_walks(self, hunted: _HuntedProperty, rng: Random, memory: int) -> FairRound | None:
        """None if the clauses are about no initial state, or have no choice of their names."""
        graph, property_, number = hunted.graph, hunted.property_, hunted.rounds
        starts = graph.starts(property_, rng)
        if not starts or not any(graph.goals.choices[id(clause)] for clause in property_.clauses):
            return None
        walker = graph.walker(starts)
        steps, strategy = plan_round(self.plan, number, walker.facts, rng)
        task = WalkTask(starts, rng.getrandbits(64), steps, memory)
        is_last = number % ROUNDS_PER_TURN == ROUNDS_PER_TURN - 1
        with_truncated = self.plan.follows_leads and is_last and graph.confirmation.unbounded.can_search(property_)
        most = MAX_RUNS if hunted.has_unconfirmed else 1
        return FairRound(walker, graph.goals, property_, task, strategy, most, with_leads=with_truncated)

    def _finish_round(self, hunted: _HuntedProperty, walking: FairRound, future: Future[_Outcome]) -> bool:
        """Wait for a round, and count it. The result is whether it has a violation."""
        try:
            result, runs, truncated = self._await_round(walking, future)
        except STOPS:
            self._record_round(hunted, *future.result()[:2])
            raise
        if walking.is_undefined:
            hunted.result = hunted.result or undecided_result(hunted.property_, UNDEFINED)
        hunted.truncated += truncated
        return self._record_round(hunted, result, runs)

    def _await_round(self, walking: FairRound, future: Future[_Outcome]) -> _Outcome:
        try:
            while not wait([future], POLL_SECONDS).done:
                self.options.budget.check_time()
                self._report_progress(walking.counts.states, walking.counts.steps)
        finally:
            walking.stop()
        return future.result()

    def _forward_progress(self, now: Progress) -> None:
        if self.report is not None:
            self.report(replace(now, seconds=self.clock.seconds, is_confirming=self._is_confirming))

    def _report_progress(self, states: int = 0, steps: int = 0, *, is_confirming: bool = False) -> None:
        self._is_confirming = is_confirming
        if self.report is not None:
            counts = max(self.states, states), self.steps + steps, self.depth
            self.report(WalkProgress(*counts, 0, self.clock.seconds, stage="fair runs", is_confirming=is_confirming))

    def _record_round(
        self, hunted: _HuntedProperty, result: WalkResult, runs: Sequence[tuple[ir.LeadsTo, FoundRun]]
    ) -> bool:
        if result.ending is SearchEnd.MEMORY and not result.steps:
            raise MemoryError
        self.rounds += 1
        self.states, self.steps = max(self.states, result.states), self.steps + result.steps
        self.depth = max(self.depth, result.depth)
        for action, taken in zip(hunted.graph.interpreter.spec.actions, result.taken, strict=True):
            self.taken[action.qualified] += taken
        hunted.graph.record_round(result)
        hunted.idle = hunted.idle + 1 if result.ending is SearchEnd.COMPLETE else 0
        confirmation = hunted.graph.confirmation
        for clause, run in runs:
            with suppress(EvaluationError):  # a step beside the loop is undefined, which the hunt for safety reports
                match confirmation.classify(hunted.property_, clause, run):
                    case ConfirmedRun(found):
                        self.violated[found.name] = found
                        return True
                    case (
                        OpenRun() as suspected
                    ):  # a search of all states may still refute it, so it does not end a check
                        hunted.suspected_run = hunted.suspected_run or suspected
                hunted.result = hunted.result or undecided_result(
                    hunted.property_, order_end_reason(confirmation.bounds)
                )
            hunted.has_unconfirmed = True
        return False

    def _find_unbounded_run(self, hunted: _HuntedProperty, memory: int) -> ConfirmedRun | OpenRun | None:
        """A run that the bounds hide.

        If no truncated run of the turn gives one, a round with longer orders is tried.
        """
        graph = hunted.graph
        unbounded = hunted.graph.confirmation.unbounded
        truncated = hunted.truncated
        hunted.truncated = []
        self._report_progress()
        if not hunted.has_looked_beyond and (hunted.rounds >= BEYOND_ROUNDS or hunted.idle >= IDLE_ROUNDS):
            hunted.has_looked_beyond = True
            if run := unbounded.find(hunted.property_):
                return run
        if not truncated or hunted.is_suspected:
            return None
        on_loop = partial(self._report_progress, is_confirming=True)
        run = unbounded.continue_truncated_runs(hunted.property_, truncated, graph.interpreter, self.states, on_loop)
        if run is None and unbounded.bounds.orders and hunted.can_lengthen and not hunted.idle:
            try:
                truncated = self._longer_truncated_runs(hunted, memory)
            except Unavailable, SpecError, EvaluationError:  # a domain is too large, or a constant is undefined
                hunted.can_lengthen = False
            else:
                worth = LONGER_WORK_FACTOR * self.states
                run = unbounded.continue_truncated_runs(
                    hunted.property_, truncated, graph.longer_graph.interpreter, worth, on_loop
                )
        return run

    def _longer_truncated_runs(self, hunted: _HuntedProperty, memory: int) -> list[TruncatedRun]:
        graph, property_ = hunted.graph.longer_graph, hunted.property_
        rng = Random(f"leads {self.plan.seed} {hunted.rounds}")
        if not (starts := graph.starts(property_, rng)):
            return []
        walker, task = graph.walker(starts), WalkTask(starts, rng.getrandbits(64), self.plan.steps // 2, memory)
        strategy = draw_strategy(single_field_views, walker.facts, rng)
        walking = FairRound(walker, graph.goals, property_, task, strategy, 0, with_leads=True)
        with ThreadPoolExecutor(1) as pool:
            result, _, truncated = self._await_round(walking, pool.submit(_run_round, walking))
        graph.record_round(result)
        return truncated


def _violable_start_test(interpreter: Interpreter, clause: ir.LeadsTo) -> Callable[[State], bool]:
    """A test of initial states. It fails if the goal is reached at once, or if the constants exclude the premise."""
    if clause.premise is None:
        needed = [build.not_(clause.goal)] * (clause.form == "eventually")
    else:
        variables, analysis = {variable.name for variable in interpreter.spec.variables}, Analysis(interpreter.spec)
        parts = clause.premise.items if isinstance(clause.premise, ir.And) else (clause.premise,)
        needed = [part for part in parts if variables.isdisjoint(analysis.variables_read(part))]
    return lambda state: any(
        all(interpreter.evaluate(each, state, names) for each in needed)
        for names in bindings(interpreter, clause.binders, state, {})
    )


def _run_round(walking: FairRound) -> _Outcome:
    return walking.run(), walking.runs(), walking.truncated_runs()
