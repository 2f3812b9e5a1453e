"""The generated guard of a slow step agrees with the fairness that the interpreter sees."""

from dataclasses import replace
from itertools import islice

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_fair_graphs
from quorate.language.passes.slow_steps import with_slow_steps
from quorate.search.liveness.fair_steps import FairSteps

from tests.fuzz.case import STATES, UNDEFINED, Case, Finding


def slow_steps_wait(case: Case) -> Finding | None:
    """An added slow step can be taken exactly in the states that enable no fair step."""
    spec = prepare_for_fair_graphs(case.spec, case.decl)
    if not spec.liveness or any(v.origin in (ir.Origin.ARRIVALS, ir.Origin.FAULTS_END) for v in spec.variables):
        return case.skip("no liveness property that can have slow steps")
    probe = ir.ActionDecl("slow probe", spec.span, "timeout", None, (), ())
    property_ = replace(spec.liveness[0], slow=(ir.SlowStep(probe.name, None, spec.span),))
    slowed = with_slow_steps(replace(spec, actions=(probe, *spec.actions)), property_)
    slow = Interpreter(instantiate(replace(slowed, actions=slowed.actions[:1]), case.decl))
    plain = FairSteps(Interpreter(instantiate(spec, case.decl)))
    states = [*islice(plain.interpreter.initial(), STATES // 10)]
    for state in islice(states, STATES):
        try:
            enabled = plain.enabled(state)
        except EvaluationError:
            return case.skip(UNDEFINED)
        steps = [*slow.steps((*state[:-1], True, state[-1]))]
        fires = any(isinstance(step, EnabledStep) for step in steps)
        if fires and enabled.cut and not any(group for _, group in enabled.steps):
            case.excuse("a step passes the end of an order before a guard that is false")
        elif fires == bool(enabled.groups) or any(isinstance(step, FailedStep) for step in steps):
            return Finding("slow steps", "", f"in {state}, fair steps: {set(enabled.groups)}, slow step: {steps}")
        states += {step.state: None for step, _ in enabled.steps if step.state not in states}
    return None
