"""Whether a property also holds without the bounds of an instance, because it holds in an over-approximation that is
finite.

That system has no limits, and `language.passes.widening` may have changed it. It must pass the test of `scope`. A
violation in it is only a suspected run.

For example, a client numbers its attempts, and the server ignores the number. In the over-approximation, the number
stays at 0, and timeouts have no limit. If each fair run is answered there, the same is true of the real system.

Only this argument shows that `specs/chubby_liveness.spec` and `bench/live_designs/seen/retry_attempts.spec` hold on all
fair runs. The `abstraction` does not handle the parameter `m in sent Write` of the first, and is too coarse for the
second.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import NamedTuple

from quorate.bounds import Bound, EndOf
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import node_orders, unbounded_orders
from quorate.language.analyses.unbounded_types import counter_type_name, instance_type_bounds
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
from quorate.search.liveness.labelling import label_fair_run
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction import check as abstraction
from quorate.search.liveness.proving.giving_up import Refutation, until_refuted
from quorate.search.liveness.queries import ApproximateRun, FairRuns, RunQuery, RunsOf, UndefinedFormula
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped

_MIN_STATES, _FACTOR = 300_000, 4  # the most states: so many, and a multiple of those of the instance
_MIN_MESSAGES = 8  # the limit for queues and bags that are not widened, so that the search ends early
_BRIEF_STATES = 20_000  # in place of `_MIN_STATES`, for a search that only explains a result
_HEADROOM_FACTOR = 3  # the factor for larger bounds

_Test = Callable[[FairSteps, FairRuns, RunQuery], bool]


class _System(NamedTuple):
    """A spec with its instance, and a pass for each of its graphs."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    change: Pass = lambda graph: graph


@dataclass
class OverApproximation:
    """Tries to prove the properties of an instance without its bounds.

    `met` has bounds that are known to stop steps in it.
    """

    spec: ir.Spec
    decl: ir.InstanceDecl
    runs_of: RunsOf
    met: Collection[Bound]
    progress: OnProgress = None
    notes: dict[str, None] = field(default_factory=dict)
    _satisfied: dict[str, bool] = field(default_factory=dict)
    _too_large: set[str] = field(default_factory=set)
    _violations: list[tuple[str, _System, ApproximateRun]] = field(default_factory=list)

    def satisfies(self, name: str, states: int) -> bool:
        """Return whether an over-approximation shows that a property holds. Raises Stopped.

        `states` is the number of states that the property has needed in the instance.
        """
        if name not in self._satisfied:
            systems = (
                x
                for x in self._candidate_systems(*self._for_one_property(name))
                if scope.bounds_only_stop_steps(x.spec, x.decl)
            )
            self._satisfied[name] = any(
                self._all_clauses_pass(system, states, partial(self._clause_holds, system)) for system in systems
            )
        return self._satisfied[name]

    def _clause_holds(self, system: _System, steps: FairSteps, runs: FairRuns, query: RunQuery) -> bool:
        """Return whether a clause holds in a system. If a run violates it, record that run."""
        property_ = query.property_
        clause = query.clause
        spec = steps.interpreter.spec
        assert clause is not None
        if (violation := runs.find(query)) is None:
            return not scope.is_stopped_by_bound(runs, clause)
        excluded = {number for number, action in enumerate(spec.actions) if action.qualified in property_.excluded}
        run = label_fair_run(steps, violation.states, violation.loop_from, excluded)
        self._violations.append(
            (
                property_.name,
                system,
                ApproximateRun(steps.interpreter.instance, clause, violation.names, run, violation.loop_from),
            )
        )
        return False

    def violations(self, name: str, states: int) -> Iterator[ApproximateRun]:
        """Yield the runs for which `satisfies` has failed. Raises Stopped.

        A run with too many faults may hide one without. So its system is searched again: with the limits on faults,
        and without nodes that stop for good.
        """
        fault_limits = tuple(
            (limit_name, n)
            for limit_name, n in self.decl.limits
            if limit_name in ACTION_KINDS_BY_LIMIT and (limit_name != "timeouts" or not n)
        )
        for about, system, run in self._violations:  # the list grows
            if about == name:
                yield run
                actions = [run.instance.spec.actions[step.action] for step in run.run.steps]
                if any(
                    sum(counts_action(limit_name, action) for action in actions) > limit
                    for limit_name, limit in fault_limits
                ):
                    limited = system._replace(decl=replace(system.decl, limits=(*system.decl.limits, *fault_limits)))
                    again = [limited] * set(fault_limits).isdisjoint(system.decl.limits)
                    again += [system._replace(change=_without_stops)] * any(action.kind == "stop" for action in actions)
                    for each_system in again:
                        self._all_clauses_pass(each_system, states, partial(self._clause_holds, each_system))

    def abstract_failure(
        self, name: str, budget: Budget, is_refuted: Callable[[str, OnProgress], bool] | None = None
    ) -> abstraction.Reason | None:
        """Try to prove a property with the systems of `abstraction`. Return None on success, and else the failure.

        These systems cover more specs, but take longer.
        """
        try:
            return abstraction.try_abstractions(
                *self._for_one_property(name), budget, until_refuted(name, self.progress, is_refuted)
            )
        except Refutation:
            return abstraction.Failure.REFUTED
        except Stopped as stop:
            if stop.limit != "memory":
                raise
            return abstraction.Failure.COSTLY

    def _for_one_property(self, name: str) -> tuple[ir.Spec, ir.InstanceDecl]:
        decl = replace(self.decl, only=(name,), limits=())
        return prepare_for_liveness(self.spec, decl), decl

    def has_headroom(self, name: str, states: int) -> bool:
        """Return whether each goal that is due within the bounds is reached within larger ones.

        It must be reached before a run ends there. A clock that always ticks ends each run at its bound, some of them
        just after the premise. So the goals get `_HEADROOM_FACTOR` times the bounds, and the result is unknown if that
        is not enough.
        """
        unbounded = unbounded_orders(self.spec)
        sizes = {order: size for order, size in self.decl.sizes if order in unbounded}
        bounds = {bound.name: bound.most for bound in instance_type_bounds(self.spec, self.decl)}
        last = {order: size - 1 for order, size in sizes.items()} | bounds
        larger = {order: _HEADROOM_FACTOR * size for order, size in sizes.items()} | {
            n: _HEADROOM_FACTOR * limit + 2 for n, limit in bounds.items()
        }
        decl = self.with_bounds(name, larger)
        return bool(last) and self._all_clauses_pass(
            _System(self.spec, decl, partial(_with_bounded_premises, last)), states, _holds_within_bounds
        )

    def with_bounds(self, name: str, larger: Mapping[str, int]) -> ir.InstanceDecl:
        """Return the instance for one property, with other sizes, bounds and limits."""
        numbers = {
            bound_name: ir.Const(limit, type=ty.Int(), span=self.decl.span) for bound_name, limit in larger.items()
        }
        return replace(
            self.decl,
            only=(name,),
            sizes=tuple((bound_name, larger.get(bound_name, size)) for bound_name, size in self.decl.sizes),
            constants=tuple((bound_name, numbers.get(bound_name, value)) for bound_name, value in self.decl.constants),
            limits=tuple((bound_name, larger.get(bound_name, limit)) for bound_name, limit in self.decl.limits),
        )

    def without_limit(self, name: str, limit: str) -> ir.InstanceDecl:
        """The instance for one property, without one of its limits."""
        return replace(self.decl, only=(name,), limits=tuple(each for each in self.decl.limits if each[0] != limit))

    def was_too_large(self, name: str) -> bool:
        """Whether a search for a property has ended at its limit on states."""
        return name in self._too_large

    def _candidate_systems(self, declared: ir.Spec, decl: ir.InstanceDecl) -> Iterator[_System]:
        stopped = with_saturating_counters(declared)
        if stopped is not declared or not self._meets_bound(prepare_for_fair_runs(declared, decl)):
            yield from self._systems_by_network(stopped, decl, is_new=stopped is not declared or bool(self.decl.limits))

    @property
    def _message_limits(self) -> tuple[tuple[str, int], ...]:
        return (("messages", max(_MIN_MESSAGES, 2 * dict(self.decl.limits).get("messages", 0))),)

    def _systems_by_network(self, spec: ir.Spec, decl: ir.InstanceDecl, *, is_new: bool) -> Iterator[_System]:
        """Yield the systems for a spec: first with widened bags, and then with the exact counts that finite ones may
        need.

        The spec `is_new` unless the instance has its runs.
        """
        counted = with_duplicating_networks(spec, decl)
        if (widened := with_saturating_bags(counted)) is not counted:
            stores = sum(variable.kind in ("flying", "channels") for variable in counted.variables)
            yield _System(
                widened,
                replace(decl, limits=self._message_limits if stores > len([*approximable_bags(counted)]) else ()),
            )
        if counted is not spec or is_new:
            yield _System(counted, replace(decl, limits=self._message_limits if counted.has_transit else ()))

    def _all_clauses_pass(self, system: _System, states: int, test: _Test) -> bool:
        """Return whether each clause of the only property passes a test. False if the search is too large, or fails."""
        spec, decl, change = system
        passed: list[bool] = []
        with self.optional_search(states, decl) as runs_of:
            _, graphs, refused = smallest_graphs(spec, decl)
            for graph in (
                Graph(change(original.spec), original.resent and change(original.resent)) for original in graphs
            ):
                steps = FairSteps.for_instance(graph.spec, decl)
                if next(steps.interpreter.initial(), None) is not None:
                    with closing(graph.fair_runs(steps, runs_of)) as runs:
                        (property_,) = steps.interpreter.spec.liveness
                        passed += (test(steps, runs, RunQuery(property_, clause)) for clause in property_.clauses)
            return all(passed) and not refused
        return False

    @contextmanager
    def optional_search(self, states: int, decl: ir.InstanceDecl, *, is_brief: bool = False) -> Iterator[RunsOf]:
        """Run a block that searches `decl`, beyond an instance with so many `states`.

        The block ends without an error if its search is too large, or fails.
        """
        most = (_BRIEF_STATES if is_brief else _MIN_STATES) + _FACTOR * states
        try:
            yield lambda steps, _: self.runs_of(steps, most)
        except UndefinedFormula as undefined:
            self.notes[f"a search beyond the bounds was cut short: `{undefined.error.span.text}` may fail there"] = None
        except TooManyStates:
            self._too_large.update(decl.only or ())
        except SpecError:
            pass
        except Stopped as stop:
            if stop.limit != "memory":
                raise

    def _meets_bound(self, runs: ir.Spec) -> bool:
        """Return whether steps can pass the bound of a counter that the instance has met. A search is then hopeless."""
        orders = (order.name for order in passed_orders(runs, runs.actions) if isinstance(order, ty.Order))
        bounds: set[Bound] = {EndOf(name) for name in orders if name not in node_orders(runs)}
        bounds.update(part.bound for part in walk_with_callees(runs, runs.actions) if isinstance(part, ir.Within))
        return not bounds.isdisjoint(self.met)


def _without_stops(graph: ir.Spec) -> ir.Spec:
    return replace(
        graph, actions=tuple(disable_action(action) if action.kind == "stop" else action for action in graph.actions)
    )


def _holds_within_bounds(_: FairSteps, runs: FairRuns, query: RunQuery) -> bool:
    return runs.find(replace(query, within_bounds=True)) is None


def _with_bounded_premises(last: Mapping[str, int], graph: ir.Spec) -> ir.Spec:
    """Return the graph in which premises count, and steps become slow, only until a counter passes its `last` value."""
    inside = [condition for v in graph.variables for condition in _within_bound_conditions(build.read(v), v.type, last)]
    (stated,) = graph.liveness
    clauses = tuple(replace(c, premise=c.premise and build.all_of([*inside, c.premise])) for c in stated.clauses)
    slow = (build.read(v) for v in graph.variables if v.origin is ir.Origin.SLOWING and inside)
    guards = [ir.Require(build.any_of([flag, build.all_of(inside)]), flag.span) for flag in slow]
    actions = tuple(replace(action, body=(*action.body, *guards)) for action in graph.actions)
    return replace(graph, actions=actions, liveness=(replace(stated, clauses=clauses),))


def _within_bound_conditions(value: ir.Expr, type_: ty.Type, last: Mapping[str, int]) -> Iterator[ir.Expr]:
    """Yield the conditions that a counter, or each one in a map, is within its bound."""
    if (name := counter_type_name(type_)) in last:
        yield build.compare(value, "<=", ir.Const(last[str(name)], type=value.type, span=value.span))
    elif isinstance(type_, ty.Map):
        key = ir.Binder("key", type_.key, None, value.span)
        inner = _within_bound_conditions(build.at(value, build.use(key)), type_.value, last)
        yield from (build.quantified("forall", [key], formula) for formula in inner)
