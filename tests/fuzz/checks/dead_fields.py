"""The reset of dead fields, tested with the interpreter as a bisimulation."""

from itertools import islice

from quorate.interpret.interpreter import State
from quorate.language.analyses.expressions import Analysis
from quorate.reduction.dead_fields import with_dead_fields_reset
from quorate.reduction.local_constraints import with_local_constraints
from quorate.reduction.over_approximation import over_approximate
from quorate.search.capabilities import Unavailable
from quorate.search.problem import Problem

from tests.fuzz.case import Case, Finding
from tests.fuzz.checks.reduction import question

MOST_PAIRS = 600


def resets_change_nothing(case: Case) -> Finding | None:
    """After the same steps, both problems have the same steps, bounds and errors, and the same values for the goals."""
    try:
        before = with_local_constraints(over_approximate(question(case.spec, case.decl)))
    except Unavailable as reason:
        return case.skip(str(reason))
    if (after := with_dead_fields_reset(before)) is before:
        return case.skip("no field can be dead")
    spec = before.interpreter.spec
    read = {name for goal in before.goals for clause in goal.clauses for name in Analysis(spec).variables_read(clause)}
    shown = [i for i, variable in enumerate(spec.variables) if variable.name in read or variable.kind == "sent"]

    def look(problem: Problem, state: State) -> tuple[object, list[State]]:
        steps, expansion = [*problem.interpreter.enabled_steps(state)], problem.interpreter.expand(state)
        labels = [(step.action, step.choices) for step in steps]
        return (labels, expansion.cut, expansion.has_error, [state[i] for i in shown]), [step.state for step in steps]

    pairs = [(state, state) for state in before.initial()]
    known = set(pairs)
    for whole, reset in islice(pairs, MOST_PAIRS):
        (expected, successors), (seen, others) = look(before, whole), look(after, reset)
        if seen != expected:
            return Finding("dead fields", "misses a use", f"{reset} does not behave like {whole}")
        pairs += [pair for pair in dict.fromkeys(zip(successors, others, strict=True)) if pair not in known]
        known.update(pairs[len(known) :])
    return None
