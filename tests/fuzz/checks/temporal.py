"""Comparisons with direct definitions of initial states and of fair runs, which use no solver, observer or group."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.support.graphs import strong_components
from quorate.verdict import Status

from tests.fuzz.accounts import Engine
from tests.fuzz.case import INCOMPLETE, Case, Finding


def initial_states_agree(case: Case) -> Finding | None:
    """The solutions of `initially` are the states that pass it as a filter, each of them once."""
    spec = prepare_for_instance(case.spec, case.decl)
    if any(v.initial is None and v.is_network_state for v in spec.variables):
        return case.skip("the initial messages depend on the state")
    solver = Interpreter(instantiate(spec, case.decl))
    candidates = Interpreter(instantiate(replace(spec, initially=()), case.decl)).initial()
    expected, found = {state for state in candidates if solver.holds(spec.initially, state)}, [*solver.initial()]
    if expected != set(found) or len(found) != len(expected):
        return Finding("initially", "", f"{len(expected)} states pass the filter, and the solver finds {len(found)}")
    return None


def temporal_forms_agree(case: Case) -> Finding | None:
    """A liveness property is violated exactly if a run of the graph is fair and violates it."""
    if not case.spec.liveness:
        return case.skip("no liveness property")
    if case.whole is None:
        return case.skip(INCOMPLETE)
    results, graph = {p.name: p for p in case.whole.properties}, _Graph(case)
    for property_ in case.spec.liveness:
        expected = any(graph.violates(property_, clause) for clause in property_.clauses)
        if expected != (results[property_.name].status is Status.VIOLATED):
            return Finding("temporal", "", f"`{property_.name}`: violated is {expected} by the definition")
    return case.decided(Engine.INTERPRETER, case.whole)


@dataclass(frozen=True)
class _Step:
    """A step that changes the state. `after` is None if a constraint cuts it."""

    before: State
    after: State | None
    action: ir.ActionDecl
    names: dict
    conditions: frozenset  # the fairness conditions that it serves


class _Graph:
    def __init__(self, case: Case) -> None:
        self.interpreter = Interpreter(instantiate(case.spec, case.decl))
        self.constraints = case.decl.constraints
        self.initial = [
            state for state in self.interpreter.initial() if self.interpreter.holds(self.constraints, state)
        ]
        self.steps: dict[State, list[_Step]] = {}
        todo = [*self.initial]
        while todo:
            if (state := todo.pop()) not in self.steps:
                self.steps[state] = [*self.steps_from(state)]
                todo += (step.after for step in self.steps[state] if step.after)

    def steps_from(self, state: State) -> Iterator[_Step]:
        for step in self.interpreter.steps(state):
            action, names = self.interpreter.spec.actions[step.action], {b.uid: value for b, value in step.choices}
            if step.state != state:
                after = step.state if self.interpreter.holds(self.constraints, step.state) else None
                conditions = frozenset(
                    (each.strength, each.span, *(names[b.uid] for b in replace(action, fairness=each).fair_parameters))
                    for each in action.fairness_conditions
                    if self.true(each.where, state, names)
                    and (not after or self.true(each.outcome, after, names, state))
                )
                yield _Step(state, after, action, names, conditions)

    def true(self, formula: ir.Expr | None, state: State, names: dict, old: State | None = None) -> bool:
        return formula is None or self.interpreter.evaluate(formula, state, names, old)

    def is_among(self, step: _Step, matches: tuple[ir.StepMatch, ...], names: dict) -> bool:
        return step.after is not None and any(
            all(self.true(part, step.after, names | step.names, step.before) for part in (m.where, m.condition))
            for m in matches
            if m.action in (None, step.action.qualified)
        )

    def reached(self, starts: list[State], allowed: Callable[[_Step], bool]) -> set[State]:
        seen = set(starts)
        while new := {s.after for state in seen for s in self.steps[state] if s.after and allowed(s)} - seen:
            seen |= new
        return seen

    def violates(self, property_: ir.Liveness, clause: ir.LeadsTo) -> bool:
        choices = bindings(self.interpreter, clause.binders, self.initial[0], {})
        return any(self.violates_for(property_, clause, names) for names in choices)

    def violates_for(self, property_: ir.Liveness, clause: ir.LeadsTo, names: dict) -> bool:
        def missed(state: State) -> bool:
            return not self.true(clause.goal, state, names)

        def taken(step: _Step) -> bool:
            return self.is_among(step, clause.taken, names)

        def pending(step: _Step) -> bool:
            return clause.form == "eventually always" or (missed(step.after) and not taken(step))

        def lasting(step: _Step) -> bool:
            assumed = self.interpreter.holds(property_.assumed_of_steps, step.after, step.before)
            return assumed and pending(step) and step.action.qualified not in property_.excluded

        starts = [state for state in self.initial if self.true(clause.initially, state, names)]
        if clause.premise is not None or clause.form == "always":
            starts = [state for state in self.reached(starts, bool) if self.true(clause.premise, state, names)]
        steps = [step for state in starts for step in self.steps[state]]
        if clause.form == "always":
            return any(map(missed, starts)) or any(map(taken, steps))
        if clause.trigger:
            starts = [step.after for step in steps if self.is_among(step, clause.trigger, names) and not taken(step)]
        region = self.reached([state for state in starts if clause.form != "eventually" or missed(state)], pending)
        region = {state for state in region if self.interpreter.holds(property_.assumed, state)}
        for end in self.fair_ends(region, lasting):
            loop = [step for state in end for step in self.steps[state] if step.after in end and lasting(step)]
            misses = any(map(missed, end)) or any(map(taken, loop))
            if misses and all(self.recurs(each, end, loop) for each in property_.recurring):
                return True
        return False

    def recurs(self, recurrence: ir.Recurrence, states: set[State], steps: list[_Step]) -> bool:
        return all(
            any(self.true(recurrence.goal, state, names) for state in states)
            or any(self.is_among(step, recurrence.taken, names) for step in steps)
            for names in bindings(self.interpreter, recurrence.binders, self.initial[0], {})
        )

    def fair_ends(self, states: set[State], allowed: Callable[[_Step], bool]) -> Iterator[set[State]]:
        """The greatest sets of these states that a fair run can visit infinitely often (Emerson and Lei)."""
        inner = {state: [s for s in self.steps[state] if s.after in states and allowed(s)] for state in states}
        for end in map(set, strong_components({state: [s.after for s in steps] for state, steps in inner.items()})):
            served = {c for state in end for s in inner[state] if s.after in end for c in s.conditions}
            waiting = {state: {c for s in self.steps[state] for c in s.conditions} - served for state in end}
            if starving := {state for state in end for c in waiting[state] if c[0] == "strong"}:
                yield from self.fair_ends(end - starving, allowed)
            elif not set.intersection(*waiting.values()):
                yield end
