"""Finds the `obstacles` of a liveness result that stays open."""

from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from random import Random

from quorate.bounds import EQUAL_LIES, Bound, Constraint, EndOf, Limit
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.liveness import original_action_numbers
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT
from quorate.language.passes.recurrences import is_recurrence_action, without_violation_tick
from quorate.language.passes.slow_steps import is_slow
from quorate.language.traverse import walk_with_callees
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.graphs import smallest_graphs
from quorate.search.liveness.labelling import label_fair_run
from quorate.search.liveness.obstacles import (
    NO_LIMIT,
    BlockingBound,
    BoundsUsedUp,
    LargeConstant,
    UnprovedBeyondBounds,
    VacuousWithinBounds,
    bound_name,
)
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction.check import Reason
from quorate.search.liveness.proving.over_approximation import OverApproximation
from quorate.search.liveness.queries import FairRuns, FoundRun
from quorate.search.liveness.replay import loop_from_state, unserved_groups
from quorate.search.liveness.vacuity import missing_run_reason, quantifies_over_nothing, vacuity_reason
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.support.work import PER_SECOND, Meter

_SAMPLES, _MAX_STEPS = 8, 300  # the searches for disabled steps, and the steps that each may evaluate
_SAMPLING_WORK = PER_SECOND // 4  # for all of these searches
_MIN_LARGE_CONSTANT = 200  # the least constant that may be the reason why a search beyond the bounds is too large


@contextmanager
def _dispensable() -> Iterator[None]:
    """A block that a limit or an error ends silently, because the result that it explains is known already."""
    try:
        yield
    except Stopped as stop:
        if stop.limit == "superseded":
            raise
    except Exception:  # also TooCostly and MemoryError
        return


@frozen
class Diagnosis:
    """Finds the obstacles for one graph of an instance."""

    confirmation: RunClassifier
    wider: OverApproximation

    def find_used_up(self, property_: ir.Liveness, found: FoundRun) -> BoundsUsedUp:
        """Return the fair steps that are due at the end of a run, which is fair only because bounds disable them."""
        steps = self.confirmation.steps
        actions = steps.interpreter.spec.actions
        excluded = {number for number, action in enumerate(actions) if action.qualified in property_.excluded}
        with _dispensable():
            loop = loop_from_state(
                steps, label_fair_run(steps, found.states, found.loop_from, excluded), found.loop_from
            )
            due = unserved_groups(steps, loop)
            cuts = [
                cut for state in loop.states for cut in self._cut_steps_at(state) if steps.is_in_groups(state, cut, due)
            ]
            return BoundsUsedUp(self._blocking_bounds(cuts), any(is_slow(actions[cut.action]) for cut in cuts))
        return BoundsUsedUp((), has_slow_step=False)

    def find_vacuous(self, property_: ir.Liveness, runs: FairRuns) -> VacuousWithinBounds | None:
        """Return the bounds that may be the reason why a property says nothing about these runs."""
        stops: tuple[BlockingBound, ...] = ()
        with _dispensable():
            stops = () if quantifies_over_nothing(runs, property_) else self._sample_blocking_bounds()
            for stop in stops:
                is_cause = self._causes_vacuity(stop, property_, runs.states)
                if is_cause is not None:
                    return VacuousWithinBounds((stop,), is_cause=True) if is_cause else None
        return VacuousWithinBounds(stops, is_cause=False) if stops else None

    def find_unproved(self, property_: ir.Liveness, failure: Reason) -> LargeConstant | UnprovedBeyondBounds | None:
        """Return the obstacle of a property that holds in the instance, and that no abstraction has shown."""
        with _dispensable():
            return self._unproved(property_, failure)
        return None

    def _unproved(self, property_: ir.Liveness, failure: Reason) -> LargeConstant | UnprovedBeyondBounds | None:
        bounds = self.confirmation.bounds
        constant = max(self._numeric_constants(property_), key=lambda each: (each.value, each.is_open), default=None)
        was_cut = bounds.has_distant_constant or self.wider.was_too_large(property_.name)
        if was_cut and constant is not None and constant.value >= _MIN_LARGE_CONSTANT:
            return constant
        stops = self._sample_blocking_bounds()
        whole = scope.observed_bounds(bounds.spec, self.wider.decl).difference(stop.name for stop in stops)
        if not (stops or whole or bounds.counters):
            return None
        return UnprovedBeyondBounds(stops, tuple(sorted(whole)), failure if bounds.counters else None)

    def _causes_vacuity(self, stop: BlockingBound, property_: ir.Liveness, states: int) -> bool | None:
        """Search with the larger value of one bound, beyond an instance with so many `states`.

        Returns True if the clauses of this graph are not vacuous there, and False if no bound matters there.
        """
        wider = self.wider
        spans = {clause.span for clause in property_.clauses}
        if stop.larger is None:
            return None
        if isinstance(stop.larger, int):
            decl = wider.with_bounds(property_.name, {stop.name: stop.larger})
        else:
            decl = wider.without_limit(property_.name, stop.name)
        with wider.optional_search(states, decl, is_brief=True) as runs_of:
            graphs = smallest_graphs(wider.spec, decl)[1]
            for graph in (each for each in graphs if each.spec.liveness[0].clauses[0].span in spans):
                steps = FairSteps.for_instance(graph.spec, decl)
                spec = steps.interpreter.spec
                with closing(graph.fair_runs(steps, runs_of)) as runs:
                    larger = without_violation_tick(spec.liveness[0])
                    if not (vacuity_reason(runs, larger) or missing_run_reason(runs, spec, larger)):
                        return True
                    if runs.meets_bound(None) or not scope.bounds_only_stop_steps(spec, decl):
                        return None
                return False
        return None

    def _sample_blocking_bounds(self) -> tuple[BlockingBound, ...]:
        """Return the bounds that the instance meets, with the steps that a few short searches see disabled."""
        cuts: list[CutStep] = []
        with _dispensable():
            interpreter = MeteredInterpreter(self.confirmation.steps.interpreter, Meter(_SAMPLING_WORK))
            for seed in range(_SAMPLES):
                cuts.extend(self._sample_cuts(interpreter, Random(seed)))
        return self._blocking_bounds(cuts, self.wider.met)

    def _sample_cuts(self, interpreter: Interpreter, rng: Random) -> Iterator[CutStep]:
        """Yield the cut steps of a depth-first search, which tries the steps in random order."""
        todo = interpreter.sample_initial(1, rng)
        seen = set[State]()
        work = 0
        while todo and work < _MAX_STEPS:
            if (state := todo.pop()) not in seen:
                seen.add(state)
                outcomes = [*interpreter.steps(state)]
                yield from self._primary_cuts(outcomes)
                work += len(outcomes) + 1
                rng.shuffle(outcomes)
                todo += (step.state for step in outcomes if isinstance(step, EnabledStep))

    def _cut_steps_at(self, state: State) -> list[CutStep]:
        return self._primary_cuts(self.confirmation.steps.interpreter.steps(state))

    def _primary_cuts(self, outcomes: Iterable[object]) -> list[CutStep]:
        """Return the cut steps of a state, without the slow ones that only wait for another cut step."""
        actions = self.confirmation.steps.interpreter.spec.actions
        cuts = [step for step in outcomes if isinstance(step, CutStep)]
        of_fast = {cut.bound for cut in cuts if actions[cut.action].fairness and not is_slow(actions[cut.action])}
        return [cut for cut in cuts if cut.bound not in of_fast or not is_slow(actions[cut.action])]

    def _blocking_bounds(self, cuts: Iterable[CutStep], met: Iterable[Bound] = ()) -> tuple[BlockingBound, ...]:
        spec = self.confirmation.steps.interpreter.spec
        first = original_action_numbers(spec)
        real_ends = {EndOf(name) for name in node_orders(spec)}
        steps: dict[Bound, dict[str, None]] = {bound: {} for bound in met}
        for cut in sorted(cuts, key=lambda cut: cut.action):
            names = steps.setdefault(cut.bound, {})
            action = spec.actions[cut.action]
            is_tick = is_recurrence_action(spec.actions[first[action.qualified]])
            if not is_tick and action.origin is not ir.Origin.TURNS:  # these are not steps of the spec
                names[action.family_name] = None
        bounds = sorted(steps.keys() - real_ends, key=str)
        return tuple(BlockingBound(bound, (*steps[bound],), self._larger_value(bound)) for bound in bounds)

    def _larger_value(self, bound: Bound) -> int | str | None:
        """Return a larger value for `--set`, if any. More nodes that stop would be another assumption about faults."""
        spec, name = self.wider.spec, bound_name(bound)
        if isinstance(bound, Constraint) or bound == EQUAL_LIES:
            return None
        if isinstance(bound, Limit):
            if name == "crashes" and any(action.kind == "stop" for action in spec.actions):
                return None
            return NO_LIMIT if name in ACTION_KINDS_BY_LIMIT else 2 * bound.most + 1
        if any(ty.Order(name) in ty.types_in(constant.type, spec) for constant in spec.constants):
            return None  # it may need an entry for each element
        return 2 * self.confirmation.steps.interpreter.instance.valuations[0].domains.sizes[name]

    def _numeric_constants(self, property_: ir.Liveness) -> Iterator[LargeConstant]:
        """Yield the numbers in the steps, the types of variables, and the property."""
        spec, valuations = self.confirmation.bounds.spec, self.confirmation.steps.interpreter.instance.valuations
        for part in walk_with_callees(spec, (spec.actions, spec.variables, property_)):
            match part:
                case ir.Read(origin=ir.Origin.BOUND):
                    pass
                case ir.Read(name, type=ty.Int() | ty.Range()) if name in valuations[0].constants:
                    yield LargeConstant(name, max(valuation.constants[name] for valuation in valuations), is_open=True)
                case ir.Const(value, type=ty.Int() | ty.Range()):
                    yield LargeConstant(span_text(part.span), value, is_open=False)
                case _:
                    pass
