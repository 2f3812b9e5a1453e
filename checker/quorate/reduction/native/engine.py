"""Runs the search over nodes and inboxes for a problem, and returns its results as values of the interpreter."""

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace

from quorate.interpret.interpreter import State
from quorate.interpret.replay import NotARun
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.compiler.lower.encoding import VALUATION_FIELD
from quorate.native.kernels import FIRST_CAPACITY, MAX_CAPACITY, TooManyItems, compile_errors_as_unavailable
from quorate.native.library import SearchEnd
from quorate.native.runtimes import TieredRuntime
from quorate.reduction.native import coverage, parts
from quorate.reduction.native.description import Description
from quorate.reduction.native.library import SEARCH, FindingFlags, ReducedSearch, build_libraries
from quorate.reduction.native.program import generate
from quorate.reduction.native.task import ReducedResult, Reductions, Split
from quorate.search.answer import ERROR, End, SearchFinding
from quorate.search.engine import GOALS, require_supported
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress, ReducedProgress
from quorate.support import machine
from quorate.support.budget import STOPS, Stopwatch
from quorate.support.work import TooCostly

ALLOWED = Allowlist("the reduced search", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS)


def search(
    problem: Problem,
    split: Split,
    options: Options,
    progress: OnProgress = None,
    *,
    reductions: Reductions = Reductions.ALL,
    census: bool = False,
    clock: Stopwatch | None = None,
) -> ReducedResult:
    """Search a problem on the set network, without a deadlock check. The reported time is that of `clock`.

    Of the options, only the threads, the budget and the limits on states and work count. With `census`, the result has
    the `combinations`. Raises Unavailable if there is no compiler or the engine does not support something, and
    SpecError if an initial value is undefined. Without `census`, a sample tests a complete search.
    """
    require_supported(ALLOWED, problem)
    require_supported(parts.ALLOWED, problem)
    clock, capacity, careful = clock or Stopwatch(), FIRST_CAPACITY, False
    symmetric = Reductions.SYMMETRY in reductions
    while capacity <= MAX_CAPACITY:
        try:
            with compile_errors_as_unavailable():
                program = generate(problem, split, capacity, symmetric=symmetric, careful=careful)
                description = Description(problem, split, program)
                task = description.task(careful=careful)
                runtime = TieredRuntime(SEARCH)
                libraries = build_libraries(runtime, program.text)
            task.reductions, task.census, task.threads = reductions.value, census, options.threads or machine.cores()
            task.most_bytes = options.budget.memory_left
            task.most_states = min(options.states or 1 << 63, 1 << 63)
            running = ReducedSearch(*libraries, task)
        except STOPS as stop:
            return ReducedResult(
                End.from_exception(stop), 0, 0, 0, (), (False,) * len(problem.interpreter.spec.actions), frozenset()
            )
        with closing(running), closing(runtime):
            ending = _run_with_progress(running, runtime, options, clock, progress)
            if ending not in (SearchEnd.CAPACITY, SearchEnd.CAREFUL):
                searched = _results(description, running, ending.end)
                found = {each.subject for each in searched.found}
                if searched.end is not End.COMPLETE or ERROR in found or census:
                    return searched
                ending = coverage.check_coverage(description, running, found, task.renaming_count)
                return replace(searched, end=ending.end)
        capacity *= 2 if ending is SearchEnd.CAPACITY else 1
        careful |= ending is SearchEnd.CAREFUL
    raise TooManyItems


def _run_with_progress(
    running: ReducedSearch, runtime: TieredRuntime, options: Options, clock: Stopwatch, progress: OnProgress
) -> SearchEnd:
    def check_work() -> None:
        if running.counts().work > options.reduced_work:
            raise TooCostly

    def poll() -> None:
        check_work()
        if (optimised := runtime.poll()) is not None:
            running.switch_library(optimised)
        counts = running.counts()
        if options.budget.is_late:
            running.stop("time")
        if progress is not None:
            progress(ReducedProgress(counts.stored, counts.transitions, 0, counts.waiting, clock.seconds))

    ending = running.run(poll)
    check_work()
    if ending is not SearchEnd.INTERRUPTED:
        runtime.optimiser.finish(options.budget)
    return ending


def _results(description: Description, running: ReducedSearch, end: End) -> ReducedResult:
    counts, program, actions = running.counts(), description.program, len(description.spec.actions)
    return ReducedResult(
        end=end,
        stored=counts.stored,
        expanded=counts.expanded,
        transitions=counts.transitions,
        found=tuple(sorted(_collect_findings(description, running), key=lambda each: (len(each.run), each.subject))),
        taken=tuple(map(running.occurs, range(actions))),
        bounds=frozenset(bound for i, bound in enumerate(program.bounds, actions) if running.occurs(i)),
        symmetry=tuple(sort.name for sort in program.sorts),
        combinations=frozenset(_unpack_state(description, packed) for packed in running.reachable_variables()),
    )


def _collect_findings(description: Description, running: ReducedSearch) -> Iterator[SearchFinding]:
    for number, subject in enumerate(description.problem.subjects):
        run = running.run_to(number)
        if run == [] and FindingFlags.WITH_RUN in description.finding_flags(subject):
            raise NotARun("a step of the reduced search has no real message")
        if run is not None:
            yield SearchFinding(subject, tuple(_with_all_messages(description, run)))


def _with_all_messages(description: Description, run: Sequence[bytes]) -> Iterator[State]:
    """The states of a run, in which the packed ones have only the latest messages."""
    sets = {i: frozenset[object]() for i, v in enumerate(description.spec.variables) if v.kind == "sent"}
    for packed in run:
        state = _unpack_state(description, packed)
        sets = {i: before | state[i] for i, before in sets.items()}
        yield tuple(sets.get(i, value) for i, value in enumerate(state))


def _unpack_state(description: Description, packed: bytes) -> State:
    """A packed state in the form of the interpreter. If it ends after the variables, no message has been sent."""
    layout = description.program.regions.state
    values = dict(zip(layout.field_by_name, layout.decode(packed), strict=True))
    return (*(values[variable.name] for variable in description.spec.variables), values.get(VALUATION_FIELD, 0))
