"""Comparisons with direct definitions of initial states and of fair runs, which use no solver, observer or group."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.specialise import for_instance
from quorate.support.graphs import components
from quorate.verdict import Status

from tests.fuzz.accounts import Engine
from tests.fuzz.case import INCOMPLETE, Case, Finding


def initial_states_agree(case: Case) -> Finding | None:
    """The solutions of `initially` are the states that pass it as a filter, each of them once."""
    spec = for_instance(case.spec, case.decl)
    if any(v.initial is None and v.of_network for v in spec.variables):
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
    condition: object  # the fairness condition that it serves, or None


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
            condition, fairness = None, action.fairness
            if fairness and self.true(fairness.where, state, names):
                values = tuple(names[binder.uid] for binder in action.fair_parameters)
                condition = (fairness.strength, fairness.span, values)
            if step.state != state:
                inside = self.interpreter.holds(self.constraints, step.state)
                yield _Step(state, step.state if inside else None, action, names, condition)

    def true(self, formula: ir.Expr | None, state: State, names: dict) -> bool:
        return formula is None or self.interpreter.evaluate(formula, state, names)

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

        def pending(step: _Step) -> bool:
            matches = (m.where for m in clause.taken if m.action == step.action.qualified)
            taken = any(self.true(where, step.before, names | step.names) for where in matches)
            return clause.form == "eventually always" or (missed(step.after) and not taken)

        starts = [state for state in self.initial if self.true(clause.initially, state, names)]
        if clause.premise is not None or clause.form == "always":
            starts = [state for state in self.reached(starts, bool) if self.true(clause.premise, state, names)]
        if clause.form == "always":
            return any(map(missed, starts))
        region = self.reached([*filter(missed, starts)], pending)
        region = {state for state in region if self.interpreter.holds(property_.assumed, state)}
        ends = self.fair_ends(region, lambda step: pending(step) and step.action.qualified not in property_.excluded)
        return any(missed(state) for end in ends for state in end)

    def fair_ends(self, states: set[State], allowed: Callable[[_Step], bool]) -> Iterator[set[State]]:
        """The greatest sets of these states that a fair run can visit infinitely often (Emerson and Lei)."""
        inner = {state: [s for s in self.steps[state] if s.after in states and allowed(s)] for state in states}
        for end in map(set, components({state: [s.after for s in steps] for state, steps in inner.items()})):
            served = {None, *(s.condition for state in end for s in inner[state] if s.after in end)}
            waiting = {state: {s.condition for s in self.steps[state]} - served for state in end}
            if starving := {state for state in end for c in waiting[state] if c[0] == "strong"}:
                yield from self.fair_ends(end - starving, allowed)
            elif not set.intersection(*waiting.values()):
                yield end
