"""The verdict of random walks through a spec, for instances that are too large to explore."""

import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice

from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.answer import Answer
from quorate.search.check import to_verdict
from quorate.search.interpreted.excluded_starts import with_excluded_starts
from quorate.search.interpreted.history_errors import unchecked_history_notes
from quorate.search.interpreted.stepping import SpecStepper
from quorate.search.options import Options
from quorate.search.problem import Problem, problem
from quorate.search.progress import OnProgress
from quorate.search.reporting.unchecked import with_unchecked_liveness
from quorate.search.walks import MAX_STARTS, RandomWalker, Walks, WalkSample, extent_of_walks
from quorate.verdict import Verdict

type Sampler = Callable[[Problem, Walks, Options, OnProgress], WalkSample]


def walk_with_interpreter(problem: Problem, walks: Walks, options: Options, progress: OnProgress) -> WalkSample:
    """Take walks with the interpreter."""
    stepper = SpecStepper(problem)

    def draw_starts() -> Iterator[State]:
        starts = list(islice(stepper.initial_states(), MAX_STARTS))
        yield from random.Random(walks.seed).sample(starts, min(len(starts), walks.number))

    def is_enough(runs: Mapping[int, Sequence[State]]) -> bool:
        return problem.last_level(runs) is not None

    walker = RandomWalker(stepper, walks, options.budget, progress, has_deadlock=problem.deadlock, is_enough=is_enough)
    return walker.take_walks(draw_starts())


def simulate(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    walks: Walks,
    options: Options | None = None,
    progress: OnProgress = None,
    *,
    sampler: Sampler = walk_with_interpreter,
) -> Verdict:
    """Take random walks through one instance. A walk ends at its full length, or when no step changes the state.

    The options `budget`, `stop_at_first` and `deadlock` apply. The verdict contains only those expectations of the
    instance that a sample can decide. Raises SpecError if the instance cannot be made finite.
    """
    options = options or Options()
    with guard_recursion(spec):
        search_problem = problem(Interpreter(instantiate(prepare_for_instance(spec, decl), decl)), options)
        samples: list[WalkSample] = []

        def walk() -> Answer:
            samples.append(sampler(search_problem, walks, options, progress))
            return samples[0].answer

        answer = with_excluded_starts(search_problem, options, walk)
        verdict = to_verdict(
            search_problem, answer, extent_of_walks(answer, walks, sum(sample.walks for sample in samples))
        )
        verdict = with_unchecked_liveness(verdict, search_problem.interpreter.spec)
    decided = tuple(e for e in verdict.expectations if e.met is not None)
    notes = (*answer.notes, *unchecked_history_notes(spec, decl, search_problem.interpreter.spec))
    return replace(verdict, expectations=decided, notes=notes)
