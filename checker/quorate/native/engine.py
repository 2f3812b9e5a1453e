"""The native engine: generates and compiles a C program for a problem, runs the search, and returns Python values.

If a state does not fit into the lists of the program, the program is generated again with longer lists. So no state is
ignored.
"""

import weakref
from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial

from quorate.interpret.interpreter import State
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.build import CompileJob, Optimiser, build, compiler_notes, load_cached
from quorate.native.capacities import Capacities, probe_capacities
from quorate.native.comparison import compare_with_interpreter
from quorate.native.compiler.lower.functions.branches import branch_findings
from quorate.native.compiler.program import Program, generate
from quorate.native.kernels import QUICK, THOROUGH, compile_errors_as_unavailable
from quorate.native.library import Library, OutOfMemory, Search, SearchEnd, Settings, Stop
from quorate.native.models import GeneratedModel, NativeModel, packed_form, state_of
from quorate.native.monitoring import (
    SearchMonitor,
    SearchResults,
    settings_from_options,
)
from quorate.native.spread import measure_spread
from quorate.native.symmetric_runs import concretise_run
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, SearchFinding
from quorate.search.engine import GOALS, empty_answer, require_supported
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import Progress
from quorate.search.visited import VisitedStates
from quorate.support.budget import STOPS, UNLIMITED, Budget, Stopwatch
from quorate.verdict.notes import gap_note

ALLOWED = Allowlist(
    "compiled code",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS,
)


Searcher = Callable[[Problem, Options, Program, Library, "SearchMonitor"], Answer | None]
"""Runs a search with one program. Returns None if the lists of the program are too short."""


def explore(
    problem: Problem,
    options: Options,
    progress: Callable[[Progress], None] | None = None,
    searcher: Searcher | None = None,
    clock: Stopwatch | None = None,
) -> Answer:
    """Solve a problem with compiled code on all cores, by default in memory. The reported time is that of `clock`.

    Raises Unavailable if there is no compiler or the engine does not support something, and SpecError if an initial
    value is undefined.
    """
    require_supported(ALLOWED, problem)
    clock = clock or Stopwatch()
    symmetry = options.symmetry is not False and not problem.exact
    unused = ("hash compaction is not used: the instance has a view",) if problem.view and options.hash_compact else ()
    if problem.view is not None:  # with more threads, chance would decide which state of a view comes first
        options = replace(options, threads=1, hash_compact=False)
    # A checkpoint on disk has the capacities with which its search began.
    is_whole = searcher is None and options.depth is None and not problem.starts
    capacities = None if is_whole else Capacities()
    while True:
        try:
            with compile_errors_as_unavailable():
                capacities = capacities or probe_capacities(problem.interpreter)
                program = generate(problem, capacities.most, symmetry, (*capacities.shorter.items(),))
                work = CompileJob(program.text, ("HASH_COMPACT",) if options.hash_compact else (), THOROUGH)
                library, better = load_first_library(work, options.budget)
        except STOPS as stop:
            return replace(empty_answer(problem, End.from_exception(stop)), seconds=clock.seconds)
        monitor = SearchMonitor(progress, clock, Optimiser(better))
        answer = (searcher or _search_in_memory)(problem, options, program, library, monitor)
        if answer is not None:
            unreduced = program.unreduced if options.symmetry else ()
            notes = (*answer.notes, *unreduced, *unused, *program.unoptimised, *compiler_notes())
            return replace(answer, seconds=clock.seconds, notes=notes, up_to_symmetry=symmetry)
        capacities = capacities.grow_after_overflow(program.layout, monitor.used_bits)


def load_first_library(work: CompileJob, budget: Budget = UNLIMITED) -> tuple[Library, CompileJob | None]:
    """The library to start with, and the work to compile an optimised one, unless it is cached already."""
    found = load_cached(work)
    if found is not None:
        return Library(found), None
    return Library(build(replace(work, level=QUICK), budget)), work


def _search_in_memory(
    problem: Problem, options: Options, program: Program, library: Library, monitor: SearchMonitor
) -> Answer | None:
    """The `Searcher` that keeps all states in memory."""
    try:
        starts = [packed_form(program, state) for state in problem.starts]
    except ValueError:
        return None
    try:
        search = library.search(replace(settings(problem, options), starts=starts))
    except OutOfMemory:
        return empty_answer(problem, End.MEMORY)

    def state(number: int) -> State:
        return state_of(program, search.state(number))

    keep, is_kept = None if options.hash_compact else options.keep_states, False
    try:
        outcome = monitor.run(search)
        monitor.report_limit(search, outcome)
        if outcome is SearchEnd.CAPACITY:
            monitor.used_bits = search.used_bits()
            return empty_answer(problem, End(search.stopped)) if search.stopped else None
        model = GeneratedModel(program, problem.interpreter.instance)
        answer = build_answer(problem, model, library, search, End(search.stopped) if search.stopped else outcome.end)
        if problem.marked is not None:
            taken = frozenset(i for i, number in enumerate(branch_findings(problem)) if search.finding(number))
            spread = None if options.hash_compact else measure_spread(problem.interpreter.spec, program.layout, search)
            answer = replace(answer, branches=taken, spread=spread)
        if keep is not None:
            is_kept = True
            weakref.finalize(state, search.close)
            keep(VisitedStates(problem.interpreter, answer, state))
        return answer
    finally:
        monitor.close()
        if not is_kept:
            search.close()


def settings(problem: Problem, options: Options) -> Settings:
    return settings_from_options(options, [Stop.for_subject(problem, subject) for subject in problem.subjects])


def build_answer(problem: Problem, model: NativeModel, library: Library, search: SearchResults, end: End) -> Answer:
    """The results of a search as Python values. Raises EnginesDiffer if a sample contradicts a "holds"."""
    counts = search.counts()
    taken, discovered, bounds = search.action_counts()
    actions = len(problem.interpreter.spec.actions)
    named = zip(model.bounds, bounds, strict=True)
    answer = Answer(
        end=end,
        states=counts.states,
        transitions=counts.transitions,
        depth=counts.depth,
        frontier=counts.states - counts.expanded,
        taken=tuple(taken[:actions]),
        discovered=tuple(discovered[:actions]),
        bounds={bound: count for bound, count in named if count},
        found=_collect_findings(problem, model, library, search),
        notes=(_hash_compaction_note(counts.states),) if library.shape.hash_compact and counts.states > 1 else (),
        symmetry=tuple(sort.name for sort in model.sorts),
        view=problem.view,
    )
    if end in (End.COMPLETE, End.DEPTH) and all(each.subject != ERROR for each in answer.found):
        compare_with_interpreter(problem, model, library, search, answer)
    return answer


def _hash_compaction_note(states: int) -> str:
    """The note about hash compaction."""
    loss = states * (states - 1) / 2 / 2**64
    return gap_note(f"states were compared by 64-bit hashes; the expected number of missed states is {loss:.1g}")


def _collect_findings(
    problem: Problem, model: NativeModel, library: Library, search: SearchResults
) -> tuple[SearchFinding, ...]:
    """All findings, with their runs as Python values. Probes have no run."""
    subjects = problem.subjects
    found = []
    canonical = cache(partial(_canonical, model, library))  # runs to a target share states
    for number, subject in enumerate(subjects):
        finding = search.finding(number)
        if finding is None or problem.ignores(subject) or (subject == DEADLOCK and not problem.deadlock):
            continue
        if subject >= 0 and problem.goals[subject].kind == "probe":
            found.append(SearchFinding(subject, ()))
            continue
        depth, is_step = finding
        length = depth + 1 + is_step
        if subject == problem.target and isinstance(search, Search):
            runs = list(search.runs_to_target(number, length))
        else:
            runs = [search.run_to(number, length)]
        for packed in runs:
            if model.sorts and problem.view is None:
                # If a step violates a step property, the state after it is not canonical yet.
                forms = [library.canonical(state) for state in packed]
                run = concretise_run(problem, subject, is_step, forms, canonical)
            else:
                run = tuple(model.unpack_state(state) for state in packed)
            found.append(SearchFinding(subject, run))
    return tuple(sorted(found, key=lambda each: (len(each.run), each.subject)))


def _canonical(model: NativeModel, library: Library, state: State) -> bytes | None:
    try:
        packed = model.pack_state(state, lambda work: None)
    except ValueError:  # a list is too short for it, so the search did not reach this state
        return None
    return library.canonical(packed)
