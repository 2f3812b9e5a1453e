"""Whether a property also holds without the bounds of an instance, because it holds in a wider system that is finite.

That system has no limits, and `language.passes.widening` may have changed it. It must pass the test of `scope`. A
violation in it is only a suspected run.

For example, a client numbers its attempts, and the server ignores the number. In the wider system, the number stays at
0, and timeouts have no limit. If each fair run is answered there, the same is true of the real system.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import NamedTuple

from quorate.bounds import Bound, EndOf
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import node_orders, unbounded_orders
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded import counter_type_name, instance_type_bounds
from quorate.language.ir import build
from quorate.language.passes.constraints import disable_action
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT, counts_action
from quorate.language.passes.pipelines import Pass, prepare_for_fair_runs, prepare_for_liveness
from quorate.language.passes.widening.bags import approximable_bags, with_duplicating_networks, with_saturating_bags
from quorate.language.passes.widening.counters import with_saturating_counters
from quorate.language.traverse import walk_with_callees
from quorate.search.answer import TooManyStates
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.graphs import Graph, smallest_graphs
from quorate.search.liveness.labelling import labelled
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction import check as abstraction
from quorate.search.liveness.proving.giving_up import Refutation, until_refuted
from quorate.search.liveness.questions import FairRuns, Question, RunsOf, Undefined, WiderRun
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped

_LEAST_STATES, _FACTOR = 300_000, 4  # the most states: so many, and a multiple of those of the instance
_LEAST_MESSAGES = 8  # the limit for queues and bags that are not widened, so that the search ends early
_BRIEF_STATES = 20_000  # in place of `_LEAST_STATES`, for a search that only explains a result
_ROOM = 3  # the factor for larger bounds

_Test = Callable[[FairSteps, FairRuns, Question], bool]


class _System(NamedTuple):
    """A spec with its instance, and a pass for each of its graphs."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    change: Pass = lambda graph: graph


@dataclass
class WiderSystem:
    """Decides this for the properties of an instance. `met` has bounds that are known to stop steps in it."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    runs_of: RunsOf
    met: Collection[Bound]
    progress: OnProgress = None
    notes: dict[str, None] = field(default_factory=dict)
    _known: dict[str, bool] = field(default_factory=dict)
    _too_large: set[str] = field(default_factory=set)
    _violations: list[tuple[str, _System, WiderRun]] = field(default_factory=list)

    def satisfies(self, name: str, states: int) -> bool:
        """Whether a property is shown to hold, which has needed so many `states` in the instance. Raises Stopped."""
        if name not in self._known:
            systems = (x for x in self._systems(*self._alone(name)) if scope.bounds_only_stop_steps(x.spec, x.decl))
            self._known[name] = any(self._each_graph(each, states, partial(self._holds, each)) for each in systems)
        return self._known[name]

    def _holds(self, system: _System, steps: FairSteps, runs: FairRuns, question: Question) -> bool:
        """Whether a clause holds in a system. Otherwise this keeps the run that violates it, if there is one."""
        property_, clause, spec = question.property_, question.clause, steps.interpreter.spec
        assert clause is not None
        if (found := runs.find(question)) is None:
            return not scope.is_stopped(runs, clause)
        excluded = {number for number, action in enumerate(spec.actions) if action.qualified in property_.excluded}
        run = labelled(steps, found.states, found.loop_from, excluded)
        self._violations.append(
            (property_.name, system, WiderRun(steps.interpreter.instance, clause, found.names, run, found.loop_from))
        )
        return False

    def violations(self, name: str, states: int) -> Iterator[WiderRun]:
        """Yield the runs for which `satisfies` has failed. Raises Stopped.

        A run with too many faults may hide one without. So its system is searched again: with the limits on faults,
        and without nodes that stop for good.
        """
        kept = tuple(
            (each, n) for each, n in self.decl.limits if each in ACTION_KINDS_BY_LIMIT and (each != "timeouts" or not n)
        )
        for about, system, found in self._violations:  # the list grows
            if about == name:
                yield found
                actions = [found.instance.spec.actions[step.action] for step in found.run.steps]
                if any(sum(counts_action(each, action) for action in actions) > most for each, most in kept):
                    limited = system._replace(decl=replace(system.decl, limits=(*system.decl.limits, *kept)))
                    again = [limited] * set(kept).isdisjoint(system.decl.limits)
                    again += [system._replace(change=_without_stops)] * any(each.kind == "stop" for each in actions)
                    for each_system in again:
                        self._each_graph(each_system, states, partial(self._holds, each_system))

    def abstract_failure(
        self, name: str, budget: Budget, is_refuted: Callable[[str, OnProgress], bool] | None = None
    ) -> abstraction.Failure | None:
        """None if a system of `abstraction` satisfies the property. These cover more specs, but take longer."""
        try:
            return abstraction.failure_of(*self._alone(name), budget, until_refuted(name, self.progress, is_refuted))
        except Refutation:
            return abstraction.Failure.REFUTED
        except Stopped as stop:
            if stop.limit != "memory":
                raise
            return abstraction.Failure.COSTLY

    def _alone(self, name: str) -> tuple[ir.Spec, ir.InstanceDecl]:
        decl = replace(self.decl, only=(name,), limits=())
        return prepare_for_liveness(self.spec, decl), decl

    def has_room(self, name: str, states: int) -> bool:
        """Whether each goal that is due within the bounds is reached within larger ones, before a run ends there.

        A clock that always ticks ends each run at its bound, some of them just after the premise. So the goals get
        `_ROOM` times the bounds, and the result is unknown if that is not enough.
        """
        endless = unbounded_orders(self.spec)
        sizes = {order: size for order, size in self.decl.sizes if order in endless}
        bounds = {each.name: each.most for each in instance_type_bounds(self.spec, self.decl)}
        last = {order: size - 1 for order, size in sizes.items()} | bounds
        larger = {each: _ROOM * size for each, size in sizes.items()} | {
            n: _ROOM * most + 2 for n, most in bounds.items()
        }
        decl = self.with_bounds(name, larger)
        return bool(last) and self._each_graph(_System(self.spec, decl, partial(_due_within, last)), states, _ends_well)

    def with_bounds(self, name: str, larger: Mapping[str, int]) -> ir.InstanceDecl:
        """The instance for one property, with other sizes, bounds and limits."""
        numbers = {each: ir.Const(most, type=ty.Int(), span=self.decl.span) for each, most in larger.items()}
        return replace(
            self.decl,
            only=(name,),
            sizes=tuple((each, larger.get(each, size)) for each, size in self.decl.sizes),
            constants=tuple((each, numbers.get(each, value)) for each, value in self.decl.constants),
            limits=tuple((each, larger.get(each, most)) for each, most in self.decl.limits),
        )

    def without_limit(self, name: str, limit: str) -> ir.InstanceDecl:
        """The instance for one property, without one of its limits."""
        return replace(self.decl, only=(name,), limits=tuple(each for each in self.decl.limits if each[0] != limit))

    def was_too_large(self, name: str) -> bool:
        """Whether a search for a property has ended at its limit on states."""
        return name in self._too_large

    def _systems(self, declared: ir.Spec, decl: ir.InstanceDecl) -> Iterator[_System]:
        stopped = with_saturating_counters(declared)
        if stopped is not declared or not self._meets_bound(prepare_for_fair_runs(declared, decl)):
            yield from self._with_networks(stopped, decl, is_new=stopped is not declared or bool(self.decl.limits))

    @property
    def _limits(self) -> tuple[tuple[str, int], ...]:
        return (("messages", max(_LEAST_MESSAGES, 2 * dict(self.decl.limits).get("messages", 0))),)

    def _with_networks(self, spec: ir.Spec, decl: ir.InstanceDecl, *, is_new: bool) -> Iterator[_System]:
        """Those for a spec, which `is_new` unless the instance has its runs. Finite bags may need exact counts."""
        counted = with_duplicating_networks(spec, decl)
        if (wider := with_saturating_bags(counted)) is not counted:
            stores = sum(variable.kind in ("flying", "channels") for variable in counted.variables)
            yield _System(
                wider, replace(decl, limits=self._limits if stores > len([*approximable_bags(counted)]) else ())
            )
        if counted is not spec or is_new:
            yield _System(counted, replace(decl, limits=self._limits if counted.has_transit else ()))

    def _each_graph(self, system: _System, states: int, test: _Test) -> bool:
        """Whether each clause of the only property passes a test. False if the search is too large, or fails."""
        spec, decl, change = system
        passed: list[bool] = []
        with self.optional_search(states, decl) as runs_of:
            _, graphs, refused = smallest_graphs(spec, decl)
            for graph in (Graph(change(each.spec), each.resent and change(each.resent)) for each in graphs):
                steps = FairSteps.of(graph.spec, decl)
                if next(steps.interpreter.initial(), None) is not None:
                    with closing(graph.fair_runs(steps, runs_of)) as runs:
                        (property_,) = steps.interpreter.spec.liveness
                        passed += (test(steps, runs, Question(property_, clause)) for clause in property_.clauses)
            return all(passed) and not refused
        return False

    @contextmanager
    def optional_search(self, states: int, decl: ir.InstanceDecl, *, is_brief: bool = False) -> Iterator[RunsOf]:
        """A block that searches `decl`, beyond an instance with so many `states`. It ends if that is too large, or
        fails."""
        most = (_BRIEF_STATES if is_brief else _LEAST_STATES) + _FACTOR * states
        try:
            yield lambda steps, _: self.runs_of(steps, most)
        except Undefined as undefined:
            self.notes[f"a search beyond the bounds was cut short: `{undefined.error.span.text}` may fail there"] = None
        except TooManyStates:
            self._too_large.update(decl.only or ())
        except SpecError:
            pass
        except Stopped as stop:
            if stop.limit != "memory":
                raise

    def _meets_bound(self, runs: ir.Spec) -> bool:
        """Whether a search is hopeless, because steps can pass the bound of a counter that the instance has met."""
        orders = (each.name for each in passed_orders(runs, runs.actions) if isinstance(each, ty.Order))
        bounds: set[Bound] = {EndOf(name) for name in orders if name not in node_orders(runs)}
        bounds.update(part.bound for part in walk_with_callees(runs, runs.actions) if isinstance(part, ir.Within))
        return not bounds.isdisjoint(self.met)


def _without_stops(graph: ir.Spec) -> ir.Spec:
    return replace(
        graph, actions=tuple(disable_action(each) if each.kind == "stop" else each for each in graph.actions)
    )


def _ends_well(_: FairSteps, runs: FairRuns, question: Question) -> bool:
    return runs.find(replace(question, within_bounds=True)) is None


def _due_within(last: Mapping[str, int], graph: ir.Spec) -> ir.Spec:
    """The graph in which premises count, and steps become slow, only until a counter passes its `last` value."""
    inside = [each for v in graph.variables for each in _at_most(build.read(v), v.type, last)]
    (stated,) = graph.liveness
    clauses = tuple(replace(c, premise=c.premise and build.all_of([*inside, c.premise])) for c in stated.clauses)
    slow = (build.read(v) for v in graph.variables if v.origin is ir.Origin.SLOWING and inside)
    guards = [ir.Require(build.any_of([each, build.all_of(inside)]), each.span) for each in slow]
    actions = tuple(replace(action, body=(*action.body, *guards)) for action in graph.actions)
    return replace(graph, actions=actions, liveness=(replace(stated, clauses=clauses),))


def _at_most(value: ir.Expr, type_: ty.Type, last: Mapping[str, int]) -> Iterator[ir.Expr]:
    """The conditions that a counter, or each one in a map, is within its bound."""
    if (name := counter_type_name(type_)) in last:
        yield build.compare(value, "<=", ir.Const(last[str(name)], type=value.type, span=value.span))
    elif isinstance(type_, ty.Map):
        key = ir.Binder("key", type_.key, None, value.span)
        inner = _at_most(build.at(value, build.use(key)), type_.value, last)
        yield from (build.quantified("forall", [key], each) for each in inner)
