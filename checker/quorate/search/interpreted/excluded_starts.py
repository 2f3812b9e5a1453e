"""The initial states that a constraint leaves out. The interpreter checks them for all engines, before the search."""

import itertools
from collections.abc import Callable, Iterator
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.constraints import constraint_bound, state_constraints
from quorate.search.answer import Answer, End
from quorate.search.capabilities import Preserves
from quorate.search.interpreted.reference import INTERPRETER, CallbackModel, goal_monitor
from quorate.search.interpreted.search import Limits, Monitor, search
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen


def with_excluded_starts(problem: Problem, options: Options, solve: Callable[[], Answer]) -> Answer:
    """Return the answer of `solve`, with the findings in the initial states that constraints leave out."""
    first = check_excluded_starts(problem, options)
    return answer_if_decisive(problem, first) or with_findings(solve(), first)


def answer_if_decisive(problem: Problem, first: Answer) -> Answer | None:
    """Return the final answer if the excluded initial states end the search or use up a limit, and else None.

    These states are not counted.
    """
    if (
        first.end is End.COMPLETE
        and problem.last_level({finding.subject: finding.run for finding in first.found}) is None
    ):
        return None
    end = End.FOUND if first.end is End.COMPLETE else first.end
    return replace(first, end=end, states=0, frontier=0, engine=INTERPRETER.name, preserves=Preserves.EVERYTHING)


def with_findings(answer: Answer, first: Answer) -> Answer:
    """Return the answer of a search, with the findings of `check_excluded_starts`."""
    earlier_subjects = {finding.subject for finding in first.found}
    return replace(
        answer, found=(*first.found, *(finding for finding in answer.found if finding.subject not in earlier_subjects))
    )


def check_excluded_starts(problem: Problem, options: Options) -> Answer:
    """Check the invariants and lemmas in the initial states that constraints leave out.

    Raises SpecError if there are too many.
    """
    outside = problem.interpreter.cut_interpreter
    checked = [goal for goal in problem.goals if goal.is_violation and goal.kind != "step"]
    if outside is None or not checked or problem.starts:
        return Answer(End.COMPLETE, 0, 0, 0, 0, (), (), {}, ())
    analysis = Analysis(outside.spec)
    read = frozenset[str]().union(*(analysis.variables_read(clause) for goal in checked for clause in goal.clauses))
    monitors = [goal_monitor(outside, goal) if goal in checked else Monitor() for goal in problem.goals]
    limits = Limits(budget=options.budget, deadlock=False)
    model = CallbackModel(
        _ExcludedStarts(problem.interpreter, outside, read).initial, lambda _: Expansion(()), lambda _: True
    )
    return search(model, len(outside.spec.actions), monitors, limits)


def constraints_that_exclude_starts(problem: Problem) -> list[Constraint]:
    """Return a constraint that excludes an initial state, if one does, or all if these states are too many to list.

    This costs about as much as listing the initial states, so call it only after a complete search.
    """
    interpreter = problem.interpreter
    formulas = state_constraints(interpreter.instance.decl.constraints)
    if interpreter.cut_interpreter is None or not formulas or problem.starts:
        return []
    try:
        start = next(interpreter.cut_interpreter.initial(), None)
        false = (each for each in formulas if start and not interpreter.holds((each,), start))
        return [*map(constraint_bound, itertools.islice(false, 1))]
    except SpecError, EvaluationError:
        return [*map(constraint_bound, formulas)]


@frozen
class _ExcludedStarts:
    """The initial states of `outside`. Only the variables in `read` matter."""

    inside: Interpreter
    outside: Interpreter
    read: frozenset[str]

    def initial(self) -> Iterator[State]:
        names = [variable.name for variable in self.outside.spec.variables]
        for valuation in range(len(self.outside.instance.valuations)):
            for pattern in self._patterns(valuation):
                pools = zip(names, self.outside.machine(pattern).variable_values(pattern), strict=True)
                for values in itertools.product(*(pool if name in self.read else pool[:1] for name, pool in pools)):
                    yield (*values, valuation)

    def _patterns(self, valuation: int) -> list[State]:
        """Return the patterns to check.

        There are none if all initial states agree on what is read, and the search has one of them.
        """
        spec = self.outside.spec
        alike = all(v.initial is not None for v in spec.variables if v.name in self.read)
        if alike and any(self.inside.initial_solutions(valuation)):
            return []
        try:
            return self.outside.initial_solutions(valuation).all_solutions
        except SpecError as error:
            if error.diagnostics[0].code != "Q0508":
                raise
            why = error.diagnostics[0].message
        message = f"the constraints leave out too many initial states, in which the invariants must be checked ({why})"
        hint = "choose the initial states with `initially`, or choose smaller sizes"
        raise SpecError([Diagnostic("Q0508", message, spec.initially[-1].span, hint)])
