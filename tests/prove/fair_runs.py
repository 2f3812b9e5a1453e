"""A direct definition of fair runs on small state graphs, to compare with proofs."""

from collections.abc import Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import Any

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.language import ir

Group = tuple[str, object, tuple[Any, ...]]
"""The strength, the action or choice, and the values of the parameters."""
Names = dict[int, Any]


@dataclass(frozen=True)
class Edge:
    """A step that changes the state. It counts for the fairness of the `groups`."""

    action: str
    groups: frozenset[Group]
    to: State


class Runs:
    """The reachable states of an instance, and its fair runs."""

    def __init__(self, spec: ir.Spec) -> None:
        self.interpreter = Interpreter(instantiate(spec, spec.instances[0]))
        self.spec = spec
        self.edges: dict[State, list[Edge]] = {}
        todo = list(self.interpreter.initial())
        while todo:
            state = todo.pop()
            if state not in self.edges:
                self.edges[state] = list(self.steps(state))
                todo += [edge.to for edge in self.edges[state]]

    def steps(self, state: State) -> Iterator[Edge]:
        for taken in self.interpreter.steps(state):
            assert isinstance(taken, EnabledStep)
            if taken.state != state:
                yield Edge(self.spec.actions[taken.action].qualified, frozenset(self.groups(state, taken)), taken.state)

    def groups(self, state: State, taken: EnabledStep) -> Iterator[Group]:
        action = self.spec.actions[taken.action]
        names = {binder.uid: value for binder, value in taken.choices[: len(action.parameters)]}
        values = tuple(names.values())
        for fair in action.fairness_conditions:
            if self.true(fair.where, state, names) and self.true(fair.outcome, taken.state, names, state):
                if fair.choice is None:
                    yield fair.strength, taken.action, values
                else:
                    yield fair.strength, fair.span.line, tuple(values[i] for i in fair.choice.parameters)

    def true(self, expr: ir.Expr | None, state: State, names: Names, old: State | None = None) -> bool:
        return expr is None or bool(self.interpreter.evaluate(expr, state, names, old))

    def violate(self, property_: ir.Liveness) -> bool:
        """Whether some fair run violates the property."""
        (clause,) = property_.clauses
        return any(self.avoids(property_, clause, names) for names in self.choices(clause.binders, {}))

    def choices(self, binders: tuple[ir.Binder, ...], names: Names) -> Iterator[Names]:
        if not binders:
            yield names
            return
        first = next(iter(self.edges))
        for value in self.interpreter.choices(binders[0], first, names):
            yield from self.choices(binders[1:], {**names, binders[0].uid: value})

    def avoids(self, property_: ir.Liveness, clause: ir.LeadsTo, names: Names) -> bool:
        """Whether a fair run never reaches the goal after the premise."""
        if clause.premise is None:
            begin = [state for state in self.edges if self.interpreter.is_initial(state)]
        else:
            begin = [state for state in self.edges if self.true(clause.premise, state, names)]
        todo = [state for state in begin if not self.true(clause.goal, state, names)]
        region: set[State] = set()
        while todo:
            state = todo.pop()
            if state not in region:
                region.add(state)
                todo += [edge.to for edge in self.edges[state] if not self.true(clause.goal, edge.to, names)]
        assumed = {state for state in region if all(self.true(f, state, names) for f in property_.assumed)}
        if property_.slow:
            return SlowRuns(self, property_).has_fair_run(assumed, property_.excluded)
        return self.has_fair_run(assumed, property_.excluded)

    def has_fair_run(self, states: AbstractSet[State], excluded: Iterable[str]) -> bool:
        """Whether a run can stay among the states forever, and be fair. It may also stop in one of them."""
        inside = {s: [e for e in self.edges[s] if e.to in states and e.action not in excluded] for s in states}
        for component in components(inside):
            taken = {g for s in component for e in inside[s] if e.to in component for g in e.groups}
            enabled = {s: {g for e in self.edges[s] for g in e.groups} for s in component}
            strong = {g for g in set().union(*enabled.values()) if g[0] == "strong"} - taken
            bad = {s for s in component if enabled[s] & strong}
            if bad:
                if self.has_fair_run(component - bad, excluded):
                    return True
            elif not set.intersection(*enabled.values()) - taken:
                return True
        return False


class SlowRuns:
    """The ends of runs under `assuming slow`. Its `requiring` must not read parameters."""

    def __init__(self, runs: Runs, property_: ir.Liveness) -> None:
        slow = {line.action for line in property_.slow}
        self.quiet = {s for s, out in runs.edges.items() if not any(e.groups and e.action not in slow for e in out)}

        def is_allowed(state: State, edge: Edge) -> bool:
            return all(runs.true(x.condition, state, {}) for x in property_.slow if x.action == edge.action)

        self.own = {s: [e for e in out if is_allowed(s, e)] for s, out in runs.edges.items()}
        self.edges = {s: [e for e in out if s in self.quiet or e.action not in slow] for s, out in self.own.items()}

    def has_fair_run(self, states: AbstractSet[State], excluded: Iterable[str]) -> bool:
        """A weakly fair step is also due if its own guards are always true, and some state is quiet."""
        inside = {s: [e for e in self.edges[s] if e.to in states and e.action not in excluded] for s in states}
        for component in components(inside):
            taken = {g for s in component for e in inside[s] if e.to in component for g in e.groups}
            enabled = {s: {g for e in self.edges[s] for g in e.groups} - taken for s in component}
            bad = {s for s in component if any(g[0] == "strong" for g in enabled[s])}
            if set.intersection(*({g for e in self.own[s] for g in e.groups} - taken for s in component)):
                bad |= component & self.quiet
            if self.has_fair_run(component - bad, excluded) if bad else not set.intersection(*enabled.values()):
                return True
        return False


def components(edges: Mapping[State, Iterable[Edge]]) -> list[set[State]]:
    """The strongly connected components, by reachability in both directions."""
    reach = {s: closure(s, {a: {e.to for e in out} for a, out in edges.items()}) for s in edges}
    return [set(c) for c in {frozenset(t for t in reach[s] if s in reach[t]) for s in edges}]


def closure(start: State, edges: Mapping[State, AbstractSet[State]]) -> set[State]:
    found, todo = {start}, [start]
    while todo:
        new = edges[todo.pop()] - found
        found |= new
        todo += new
    return found
