"""Deadlocks, constraints and errors, against their definitions. All engines share the code that this check avoids."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import islice
from random import Random

from quorate.bounds import EndOf
from quorate.check.engines import engine, has_compiler
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.constraints import state_constraints, step_constraints
from quorate.language.passes.lies import without_new_lie_guard
from quorate.language.passes.limits import with_limits
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Status

from tests.fuzz.accounts import Engine
from tests.fuzz.case import CLAIMS, STATES, Case, Finding

_FAULT = re.compile(r"(crash|stop|partition)$|(crash|stop) in |(lose|lie|cut) ")
ERROR = "an error"


class _Undecided(Exception):
    """The instance has too many states, or none."""


def findings_match_definitions(case: Case, name: str = "interpreter") -> Finding | None:
    """The shortest violations are those of the spec with all ghost state, where constraints only stop the search.

    The instance checks deadlocks, and perhaps only some properties. It gets a constraint that tends to cut a violation.
    """
    spec = without_liveness(case.spec)
    decl = _varied(spec, case.decl, Random(case.text))
    expected = _shortest(spec, decl)
    if expected is None:
        return case.skip("the instance has many states or none, or a formula is undefined")
    verdict = check(spec, decl, Options(stop_at_first=False, threads=1), engine=engine(name))
    violated = (p for p in verdict.violations if p.status is Status.VIOLATED)
    found = {ERROR if p.kind in ("undefined", "range") else p.name: len(p.trace.steps) for p in violated}
    if found == expected:
        return case.decided(Engine.NATIVE if name == "plain" else Engine(name), verdict)
    added = "; ".join(each.span.text for each in decl.constraints)
    return Finding("meaning", name, f"with `{added}` for {decl.only}, {name} finds {found}, and not {expected}")


def compiled_findings_match_definitions(case: Case) -> Finding | None:
    return findings_match_definitions(case, "plain") if has_compiler() else case.skip("no C compiler")


def taken_matches_steps(case: Case) -> Finding | None:
    """The property `Never`, which is `not taken a`, is false just for the changes that a step of `a` can make."""
    never = next((p for p in case.spec.properties if p.name == "Never"), None)
    if never is None:
        return case.skip("the spec has no property `Never`")
    name = never.clauses[0].span.text.removeprefix("not taken ")
    model = Interpreter(instantiate(without_liveness(case.spec), replace(case.decl, constraints=(), limits=())))
    named = {i for i, action in enumerate(model.spec.actions) if name in (action.qualified, action.family_name)}
    for state in islice(todo := list(model.initial()), STATES):
        steps = list(model.enabled_steps(state))
        changes = [step.state for step in steps if step.action in named and _differ(model, state, step.state)]
        for after in (step.state for step in steps):
            if model.holds(never.clauses, after, state) != all(_differ(model, each, after) for each in changes):
                return Finding("meaning", "taken", f"`taken {name}` is wrong from {state} to {after}")
            todo += [after] * (after not in todo)
    return None


def _differ(model: Interpreter, one: State, other: State) -> bool:
    return any(one[i] != other[i] for i, v in enumerate(model.spec.variables) if v.kind not in ("ghost", "limit"))


def _varied(spec: ir.Spec, decl: ir.InstanceDecl, random: Random) -> ir.InstanceDecl:
    analysis, ghosts = Analysis(spec), {v.name for v in spec.variables if v.kind == "ghost"}
    clauses = [clause for p in spec.properties if p.kind in ("invariant", "lemma") for clause in p.clauses]
    fitting = [
        clause for clause in clauses if analysis.is_total(clause) and not analysis.variables_read(clause) & ghosts
    ]
    only = [p.name for p in spec.properties if p.kind in CLAIMS and random.random() < 0.7]
    constraints = (*decl.constraints, *random.sample(fitting, min(2, len(fitting))))
    return replace(decl, only=(*only, "Deadlock"), allow_deadlock=False, expected=(), constraints=constraints)


def _shortest(spec: ir.Spec, decl: ir.InstanceDecl) -> dict[str, int] | None:
    """The steps to each violation. None if there are many states or none, or if a formula is undefined."""
    free = replace(decl, constraints=())
    model = Interpreter(instantiate(with_limits(_with_free_lies(spec, decl), decl), free))
    found: dict[str, int] = {}
    try:
        for name, steps in _violations(model, decl):
            found[name] = min(steps, found.get(name, steps))
    except EvaluationError, _Undecided:
        return None
    return found


def _with_free_lies(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec in which no lie waits for another one in transit, if a limit keeps their number finite."""
    carried = {a.message for a in spec.actions if a.is_handler and spec.network_of(a.message).kind != "set"}
    free = carried if "messages" in dict(decl.limits) else ()
    return replace(spec, actions=tuple(without_new_lie_guard(a) if a.message in free else a for a in spec.actions))


def _violations(model: Interpreter, decl: ir.InstanceDecl) -> Iterator[tuple[str, int]]:
    claims = [p for p in model.spec.properties if p.name in decl.only]
    depths = dict.fromkeys(model.initial_if_few(STATES) or (), 0)
    if not any(model.holds(state_constraints(decl.constraints), state) for state in depths):
        raise _Undecided
    for state in (todo := list(depths)):
        depth = depths[state]
        yield from ((p.name, depth) for p in claims if p.kind != "step" and not model.holds(p.clauses, state))
        if not model.holds(state_constraints(decl.constraints), state):
            continue
        steps = list(model.steps(state))
        real = (s for s in steps if not (isinstance(s, CutStep) and s.bound in map(EndOf, node_orders(model.spec))))
        if all(_FAULT.match(model.spec.actions[step.action].label) for step in real) and not model.may_stop(state):
            yield "Deadlock", depth
        if any(isinstance(step, FailedStep) for step in steps):
            yield ERROR, depth
        for after in (step.state for step in steps if isinstance(step, EnabledStep)):
            broken = (p for p in claims if p.kind == "step" and not model.holds(p.clauses, after, state))
            yield from ((p.name, depth + 1) for p in broken)
            if _differ(model, state, after) and not model.holds(step_constraints(decl.constraints), after, state):
                yield from ((p.name, depth + 1) for p in claims if not model.holds(p.clauses, after, state))
            elif after not in depths:
                depths[after] = depth + 1
                todo.append(after)
        if len(depths) > STATES:
            raise _Undecided
