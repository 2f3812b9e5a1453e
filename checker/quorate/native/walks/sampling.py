"""The walks of `simulate` in compiled code."""

import random
from dataclasses import replace

from quorate.native.build import compiler_notes
from quorate.native.library import SearchEnd, run_in_thread
from quorate.native.monitoring import POLL_SECONDS
from quorate.native.walks.walker import Walker, WalkResult, WalkSearch, WalkTask, first_capacity
from quorate.native.walks.walker import Walks as CompiledWalks
from quorate.search.answer import Answer, End, SearchFinding
from quorate.search.capabilities import Preserves, Unavailable
from quorate.search.engine import empty_answer
from quorate.search.interpreted.simulate import walk_with_interpreter
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.search.walks import ENGINE, MAX_STARTS, WalkProgress, Walks, WalkSample
from quorate.support.budget import STOPS, Budget, Stopwatch

_ENDS = {SearchEnd.STEPS: End.COMPLETE, SearchEnd.FOUND: End.FOUND, SearchEnd.MEMORY: End.MEMORY}


def sample(problem: Problem, walks: Walks, options: Options, progress: OnProgress) -> WalkSample:
    """Take walks in compiled code, or else with the interpreter, whose walks for the same seed are different ones."""
    clock = Stopwatch()
    try:
        taken = _sample_compiled(problem, walks, options, progress, clock)
    except Unavailable as reason:
        taken = walk_with_interpreter(problem, walks, options, progress)
        notes: tuple[str, ...] = (f"simulated by the interpreter, which is much slower than compiled code: {reason}",)
    except STOPS as stop:
        taken, notes = WalkSample(replace(empty_answer(problem, End.from_exception(stop)), engine=ENGINE), 0), ()
    else:
        notes = compiler_notes()
    return replace(taken, answer=replace(taken.answer, notes=notes, seconds=clock.seconds))


def _sample_compiled(
    problem: Problem, walks: Walks, options: Options, progress: OnProgress, clock: Stopwatch
) -> WalkSample:
    """If a list of the model is too short, all walks are taken again with longer ones."""
    rng, interpreter = random.Random(walks.seed), problem.interpreter
    starts = interpreter.initial_if_few(MAX_STARTS) or interpreter.sample_initial(min(walks.number, MAX_STARTS), rng)
    memory = options.budget.memory_left
    task, capacity = WalkTask(starts, rng.getrandbits(64), walks.length, memory), first_capacity(interpreter.spec)
    while True:
        walker = Walker.compile_problem(problem, capacity, starts)
        walking = walker.prepare_sample(task, walks.number)
        result = _run_with_progress(walking, progress, clock, options.budget)
        if walking.stopped or result.ending is not SearchEnd.CAPACITY:
            break
        capacity = 2 * walker.program.capacity
    end = _ENDS.get(result.ending) or End(walking.stopped)
    return WalkSample(build_answer(walker, result, end), result.walks + (end is End.FOUND))


def _run_with_progress(walking: WalkSearch, progress: OnProgress, clock: Stopwatch, budget: Budget) -> WalkResult:
    def poll() -> None:
        counts = walking.counts
        if budget.is_late:
            walking.stop("time")
        if progress is not None:
            progress(WalkProgress(counts.states, counts.steps, counts.depth, 0, clock.seconds))

    return run_in_thread(walking.run, poll, POLL_SECONDS, walking.stop)


def build_answer(walker: CompiledWalks, result: WalkResult, end: End) -> Answer:
    """Return the answer of a sample, with the states of its runs."""
    found = [
        SearchFinding(subject, walker.prepare_shrink(subject, labelled, 0).run_to_states())
        for subject, labelled in result.found.items()
    ]
    return Answer(
        end=end,
        states=result.states,
        transitions=result.steps,
        depth=result.depth,
        frontier=0,
        taken=result.taken,
        discovered=result.discovered,
        bounds=result.bounds,
        found=tuple(sorted(found, key=lambda each: (len(each.run), each.subject))),
        engine=ENGINE,
        preserves=Preserves.COUNTS | Preserves.DEADLOCKS,
    )
