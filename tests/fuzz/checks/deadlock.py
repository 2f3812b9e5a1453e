"""Comparison of the reduced search's argument against deadlocks with the interpreter."""

from dataclasses import replace

from quorate.bounds import EndOf
from quorate.check.engines import engine
from quorate.interpret.interpreter import CutStep
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.claims import without_liveness
from quorate.reduction.enabling import enabling_conditions
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.source import SpecError
from quorate.verdict import Status

from tests.fuzz.case import INCOMPLETE, Case, Finding
from tests.fuzz.checks.reduction import INTERPRETED, OPTIONS, question


def conditions_enable(case: Case) -> Finding | None:
    """In the first states, an action has a step wherever its enabling condition is true."""
    interpreter = question(case.spec, case.decl).interpreter
    spec, todo = interpreter.spec, list(interpreter.initial())
    conditions, last_nodes, known = [*enabling_conditions(spec)], {*map(EndOf, node_orders(spec))}, set(todo)
    if not conditions:
        return case.skip("no action has an enabling condition")
    for state, _ in zip(todo, range(INTERPRETED // 5), strict=False):
        steps = [s for s in interpreter.steps(state) if not (isinstance(s, CutStep) and s.bound in last_nodes)]
        possible = {spec.actions[step.action].qualified for step in steps}
        for name, condition in conditions:
            is_true = interpreter.holds((condition,), state)
            if is_true and not (interpreter.may_stop(state) if name == "terminal" else name in possible):
                return Finding("deadlock", "condition", f"`{name}` is not possible in {state}")
        new = dict.fromkeys(step.state for step in interpreter.enabled_steps(state) if step.state not in known)
        known.update(new)
        todo += new
    return None


def no_deadlock_is_missed(case: Case) -> Finding | None:
    """If the reduced search shows that there is no deadlock, the interpreter finds none."""
    decl = replace(case.decl, only=("Deadlock",), implied_deadlock=False, allow_deadlock=False, expected=())
    spec, options = without_liveness(case.spec), replace(OPTIONS, deadlock=True)
    try:
        reduced = check(spec, decl, options, engine=engine("reduced"))
    except SpecError as error:
        return case.skip(error.diagnostics[0].message)
    if not any(p.kind == "deadlock" and p.status is Status.HOLDS for p in reduced.properties):
        return case.skip("the reduced search leaves deadlocks open")
    plain = check(spec, decl, options, engine=interpreter_up_to(INTERPRETED))
    if plain.violations:
        return Finding("deadlock", "verdict", f"the reduced search misses {plain.violations[0].name}")
    return case.skip(INCOMPLETE) if plain.cut else None
