"""Searches with the evaluator, for safety and for fair runs.

A *brief* search raises Unavailable as soon as generated code seems the faster way to its end.
"""

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager
from dataclasses import replace

from quorate.interpret.domains import MAX_VALUES
from quorate.interpret.interpreter import Interpreter
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.build import BREADTH_FIRST, FAIR_RUNS, Optimiser, compiler_notes
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.interchangeable_sorts import (
    PermutedSort,
    explain_unpermuted_sorts,
    fix_liveness_elements,
    permuted_sorts,
)
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.lower.functions.views import compile_view
from quorate.native.engine import build_answer, settings
from quorate.native.evaluator.hand_over import allowance
from quorate.native.evaluator.library import Allowance, GaveUp, Trouble, liveness_macros, open_runtime, safety_macros
from quorate.native.evaluator.program import OBSERVED, EvaluatedModel
from quorate.native.fair_goals import FairGoals
from quorate.native.fair_runs import NativeRuns, explore_fair_runs
from quorate.native.kernels import FIRST_CAPACITY, compile_errors_as_unavailable
from quorate.native.library import Search, SearchEnd
from quorate.native.monitoring import POLL_SECONDS, SearchMonitor
from quorate.search.answer import Answer, End
from quorate.search.capabilities import Unavailable
from quorate.search.engine import GOALS, empty_answer, require_supported
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.support.budget import STOPS, Stopped, Stopwatch, cause_of, stop_for

ALLOWED = Allowlist(
    "the evaluator",
    groups.CORE
    | groups.SENT
    | groups.IN_TRANSIT
    | groups.ROUNDS
    | groups.FAULTS
    | groups.DISKS
    | groups.LIVENESS
    | GOALS,
)

BRIEFLY_LISTED = 20_000
"""The most initial states of a brief search, and the most values of a type that it iterates over."""


def explore(
    problem: Problem, options: Options, progress: OnProgress = None, *, brief: bool = False, unreduced: int = 0
) -> Answer:
    """Solve a problem. Up to `unreduced` states are counted without symmetry reduction. Raises Unavailable."""
    clock, symmetric = Stopwatch(), options.symmetry is not False and not problem.exact
    sorts, why = _sorts(problem) if symmetric else ((), ())
    defines = safety_macros(has_view=problem.view is not None)
    try:
        with _model(problem, options, sorts, BREADTH_FIRST, defines, brief) as model, _raise_if_gave_up(model):
            running = _SearchRunner(model, progress, clock, brief)
            if sorts and unreduced and running.ends_within(unreduced, problem, options):
                symmetric = False
            else:
                model.use_symmetry()
            with running.search(problem, options) as search:
                outcome = running.run(search)
                end = End(search.stopped) if search.stopped else outcome.end
                answer = build_answer(problem, model, model.runtime.library, search, end)
            if unchecked := model.runtime.unchecked_states:
                answer = replace(answer, states=answer.states - unchecked)
    except STOPS as stop:
        answer = empty_answer(problem, End.from_exception(stop))
    notes = (*(why if options.symmetry else ()), *compiler_notes())
    return replace(answer, seconds=clock.seconds, notes=notes, up_to_symmetry=symmetric, is_evaluated=True)


def fair_runs(
    interpreter: Interpreter,
    options: Options,
    progress: OnProgress = None,
    *,
    brief: bool = False,
    first_states: int | None = None,
) -> NativeRuns:
    """Like `native_runs`. `first_states` is for `explore_fair_runs`."""
    clock, options = Stopwatch(), replace(options, threads=1, coverage=False, keep_states=None)
    with compile_errors_as_unavailable():
        goals = FairGoals(interpreter)
    problem = Problem(interpreter, tuple(goals.goals), exact=True)
    sorts = () if options.symmetry is False else tuple(fix_liveness_elements(_sorts(problem)[0], interpreter.spec))
    with ExitStack() as resources:
        model = resources.enter_context(_model(problem, options, sorts, FAIR_RUNS, liveness_macros(len(sorts)), brief))
        model.use_symmetry()
        running = _SearchRunner(model, progress, clock, brief)
        library = model.runtime.library
        confirm = model.runtime.confirm
        try:
            runs = explore_fair_runs(
                goals,
                problem,
                model,
                library,
                options,
                OBSERVED,
                running.run,
                confirm,
                running.graph_building_block,
                first_states,
            )
        except Stopped as stop:
            if brief and cause_of(stop) == "memory":
                raise GaveUp(Trouble.NO_MEMORY) from None
            raise
        assert runs is not None, "the evaluator has no capacities"
        return replace(runs, release=resources.pop_all().close)


def _sorts(problem: Problem) -> tuple[tuple[PermutedSort, ...], tuple[str, ...]]:
    """The sorts that generated code permutes, and why it does not permute others."""
    try:
        encoding = encoding_of(problem.interpreter.instance, FIRST_CAPACITY)
        if problem.view is not None:
            encoding = replace(encoding, layout=compile_view(encoding, problem.view).layout)
        sorts = permuted_sorts(encoding, problem.evaluated_goals)
        return sorts, tuple(explain_unpermuted_sorts(encoding, problem.evaluated_goals, sorts))
    except UnsupportedError as reason:
        if problem.orbits:
            raise Unavailable(str(reason)) from None
        return (), (f"symmetry reduction is not used: {reason}",)


@contextmanager
def _model(
    problem: Problem,
    options: Options,
    sorts: tuple[PermutedSort, ...],
    kernel: str,
    defines: Sequence[str],
    brief: bool,
) -> Iterator[EvaluatedModel]:
    if options.hash_compact or options.inspects_states:
        raise Unavailable("the evaluator does not store hashes, count branches or keep its states")
    require_supported(ALLOWED, problem)
    with compile_errors_as_unavailable(), open_runtime(kernel, defines, options.budget, brief=brief) as runtime:
        model = EvaluatedModel(runtime, problem, sorts, BRIEFLY_LISTED if brief else MAX_VALUES)
        try:
            model.load(options.budget, fairness=kernel == FAIR_RUNS)
        except SpecError as error:  # generated code lists less, and otherwise reports it again
            raise Unavailable(error.diagnostics[0].message) from None
        yield model


@contextmanager
def _raise_if_gave_up(model: EvaluatedModel) -> Iterator[None]:
    """If the evaluator gives up in this block, GaveUp replaces its result, and any error that follows from this."""
    try:
        yield
    except Exception:
        model.runtime.confirm()
        raise
    model.runtime.confirm()


class _SearchRunner:
    """Runs the searches of a model."""

    def __init__(self, model: EvaluatedModel, progress: OnProgress, clock: Stopwatch, brief: bool) -> None:
        self._runtime, self._brief = model.runtime, brief
        self._allowance = allowance(model.instance, model.size) if brief else Allowance()
        report: OnProgress = None if progress is None else lambda now: progress(replace(now, is_brief=brief))
        self._monitor = SearchMonitor(report, clock, Optimiser(None))

    def search(self, problem: Problem, options: Options) -> closing[Search]:
        return closing(self._runtime.library.search(replace(settings(problem, options), threads=1)))

    def run(self, search: Search) -> SearchEnd:
        """Raises GaveUp. A brief search also does so at the memory limit, since generated code may need less."""
        with self._runtime.limit_work(search, self._allowance):
            outcome = search.run(lambda: self._monitor.report(search), POLL_SECONDS)
        if search.stopped and self._runtime.trouble:
            raise stop_for(search.stopped)
        self._runtime.confirm()
        if outcome is SearchEnd.MEMORY and self._brief and not search.stopped:
            raise GaveUp(Trouble.NO_MEMORY)
        self._monitor.report_limit(search, outcome)
        return outcome

    def graph_building_block(self, search: Search) -> AbstractContextManager[None]:
        """The block in which the graph of fair runs is built. It may take twice the work of a search."""
        most = self._runtime.work + 2 * self._allowance.most
        return self._runtime.limit_work(search, Allowance(most, most) if self._brief else Allowance())

    def ends_within(self, states: int, problem: Problem, options: Options) -> bool:
        with self.search(problem, replace(options, states=min(states, options.states or states))) as search:
            self.run(search)
            if search.stopped:
                raise stop_for(search.stopped)
            return search.counts().states <= states
