"""Freedom from deadlock as an invariant: in each reachable state, the enabling condition of some action is true.

A search looks for a state in which all are false, like for any other goal. If it finds none, there is no deadlock. If
it finds one, nothing is known. Each variable that the conditions read costs time, and each kind of messages costs
states. So random runs suggest which variables are enough.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.reduction.enabling import enabling_conditions
from quorate.search.answer import DEADLOCK, ERROR, Answer, End
from quorate.search.capabilities import Preserves
from quorate.search.interpreted.sample import MIN_WORK_UNITS, EnginesDiffer, SampledSteps
from quorate.search.problem import Goal, Problem
from quorate.support.frozen import frozen

_SAME_ON_EACH_NETWORK = ("state", "durable", "volatile", "fault", "sent")
"""The kinds of variables that have the same values in a run of the declared problem and in that of its
over-approximation.
"""


@frozen
class _Condition:
    action: str
    formula: ir.Expr
    reads: frozenset[str]


@frozen
class EnablingGuess:
    """Some conditions, of which one may be true in each reachable state."""

    conditions: tuple[_Condition, ...]

    def add_probe_goal(self, problem: Problem, *, ends_search: bool) -> Problem:
        """The problem with a last goal, which refutes the guess."""
        refuted = build.not_(build.any_of([each.formula for each in self.conditions]))
        goals = (*problem.goals, Goal("Deadlock", "probe", (refuted,), refuted.span))
        return replace(problem, goals=goals, stop_on=problem.stop_on | ({len(problem.goals)} if ends_search else set()))

    def interpret_answer(self, problem: Problem, answer: Answer) -> Answer:
        """The answer to a problem, from that to the problem with the guess. It may then preserve deadlocks."""
        found = tuple(each for each in answer.found if each.subject != len(problem.goals))
        if answer.end is not End.COMPLETE or found != answer.found or any(each.subject == ERROR for each in found):
            return replace(answer, found=found)
        names = ", ".join(dict.fromkeys(f"`{each.action}`" for each in self.conditions))
        note = f"there is no deadlock, because in each state one of these is possible, but for the bounds: {names}"
        return replace(answer, preserves=Preserves.DEADLOCKS, notes=(note, *answer.notes))


def enabling_guesses(problem: Problem, approximation: Problem, *, with_messages: bool) -> Iterator[EnablingGuess]:
    """The guesses that random runs do not refute, the cheapest first. Raises EnginesDiffer."""
    spec = problem.interpreter.spec
    shared = {
        (v.name, v.kind, v.type) for v in approximation.interpreter.spec.variables if v.kind in _SAME_ON_EACH_NETWORK
    }
    usable = [v for v in spec.variables if (v.name, v.kind, v.type) in shared]
    fields = [v.name for v in usable if v.kind != "sent"]
    messages = [v.name for v in usable if v.kind == "sent" and with_messages]
    analysis, everything = Analysis(spec), frozenset((*fields, *messages))
    found = (_Condition(name, formula, analysis.variables_read(formula)) for name, formula in enabling_conditions(spec))
    if not (conditions := [each for each in found if each.reads <= everything]):
        return
    sample = _sample_true_conditions(problem, conditions)

    def suffices(variables: frozenset[str]) -> bool:
        return all(any(reads <= variables for reads in state) for state in sample)

    least = everything
    for name in (*messages, *fields):
        least -= {name} if suffices(least - {name}) else set()
    choices = filter(suffices, (least, least.union(fields), everything))
    for chosen in dict.fromkeys(tuple(each for each in conditions if each.reads <= read) for read in choices):
        if chosen:
            yield EnablingGuess(chosen)


def _sample_true_conditions(problem: Problem, conditions: Sequence[_Condition]) -> set[frozenset[frozenset[str]]]:
    """For the states of some random runs, what each of the true conditions reads."""
    steps = SampledSteps(replace(problem, goals=()), (DEADLOCK, ERROR), MIN_WORK_UNITS // 2)
    runs, found = list[list[State]](), set[frozenset[frozenset[str]]]()
    with steps.explore_then_check():
        steps.add_random_runs(runs)
    ends = dict.fromkeys(run[-1] for run in runs)  # they have the fewest steps, so they come first
    with steps.explore_then_check():
        for state in ends | dict.fromkeys(state for run in runs for state in run):
            true = [each for each in conditions if steps.interpreter.holds((each.formula,), state)]
            if true and state in ends and steps.expand(state).stuck and not steps.interpreter.may_stop(state):
                raise EnginesDiffer(problem, f"it assumes that `{true[0].action}` is possible in a deadlock")
            found.add(frozenset(each.reads for each in true))
    return found
