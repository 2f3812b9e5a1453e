"""A hunt for safety and liveness properties. Their rounds alternate in a fixed order, so a seed repeats it."""

from collections.abc import Set as AbstractSet
from dataclasses import replace

from quorate.hunt.fair_walker import ROUNDS_PER_TURN
from quorate.hunt.liveness import LivenessHunt
from quorate.hunt.rounds import Hunt, run_rounds
from quorate.language import ir
from quorate.search.answer import Answer, End
from quorate.search.interpreted.excluded_starts import with_excluded_starts
from quorate.search.liveness.results import LivenessResults
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.support.budget import STOPS


def hunt_with_liveness(
    spec: ir.Spec, problem: Problem, asked: AbstractSet[str], plan: Hunt, options: Options, progress: OnProgress
) -> tuple[Answer, LivenessResults]:
    """The answer for the problem, with the end and the counts of the whole hunt, and the results for liveness.

    The hunt ends with an unexpected violation, or when it has found all that was `asked` for, if that is anything.
    Otherwise it also ends with a run that may be a violation.
    """
    decl = problem.interpreter.instance.decl
    fair = LivenessHunt(spec, decl, plan, options, progress)
    names = {property_.name for property_ in fair.properties}
    expected = options.known | decl.expected_violations

    def has_enough(*, of_safety: bool) -> bool:
        if options.stop_at_first and (
            fair.violated.keys() - expected or (not asked and fair.suspected_names - expected)
        ):
            return True
        has_all = bool(asked) and asked & names <= fair.violated.keys() and (of_safety or asked <= names)
        return has_all and options.ends_early

    def after_round(number: int) -> bool:
        if number % ROUNDS_PER_TURN == 1 and not fair.is_over:
            fair.take_turn()
        if number == 1 and not (fair.is_over or has_enough(of_safety=False)):
            fair.take_turn()  # the first turn has only short rounds
        return has_enough(of_safety=False)

    answer = with_excluded_starts(problem, options, lambda: run_rounds(problem, plan, options, progress, after_round))
    end, of_safety = answer.end, answer.end is End.FOUND
    is_stopped = any(found.subject in problem.stop_on for found in answer.found)
    if end in (End.FOUND, End.COMPLETE, End.STATES) and not is_stopped:
        try:
            while not (has_enough(of_safety=of_safety) or fair.is_over or fair.is_idle):
                fair.take_turn()
            end = End.STATES if of_safety and names - fair.violated.keys() else end
        except STOPS as stop:
            end = End.from_exception(stop)
    if end is not End.INTERRUPTED and has_enough(of_safety=of_safety):
        end = End.FOUND
    return replace(_add_liveness_counts(answer, problem, fair), end=end), fair.results()


def _add_liveness_counts(answer: Answer, problem: Problem, fair: LivenessHunt) -> Answer:
    actions = zip(problem.interpreter.spec.actions, answer.taken, strict=True)
    return replace(
        answer,
        states=max(answer.states, fair.states),
        transitions=answer.transitions + fair.steps,
        depth=max(answer.depth, fair.depth),
        taken=tuple(taken + fair.taken[action.qualified] for action, taken in actions),
        seconds=fair.clock.seconds,
    )
