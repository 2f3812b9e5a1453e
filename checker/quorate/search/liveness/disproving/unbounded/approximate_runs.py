"""The replay of a run of an over-approximation in the real system, with larger bounds.

The two systems differ in their counters and in their messages in transit. So a real step stands for a step of the
approximate run if it has the same name, and gives all other variables the same values. A step that changes none of
these, such as the receipt of a duplicate, needs no counterpart.

Only this replay finds some bugs beyond the limits, such as that of a client which gives up after 25 attempts, in an
instance with `timeouts <= 2`. Without it, that check passes within the bounds.
"""

from collections.abc import Iterator, Sequence
from itertools import islice

from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.analyses.unbounded_types import instance_type_bounds, unbounded_types_in
from quorate.language.passes.limits import counts_action
from quorate.search.liveness.disproving.classification import Classification, Evidence, OpenRun, RefutedRun
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.resizing import initial_states, label_of
from quorate.search.liveness.disproving.unbounded.attempt import OBSTACLES, BreakOffPoint, PropertySearch
from quorate.search.liveness.disproving.unbounded.confirm import classify_loop
from quorate.search.liveness.disproving.unbounded.excerpts import result_with_run
from quorate.search.liveness.disproving.unbounded.graph import AbstractGraph
from quorate.search.liveness.disproving.unbounded.loops import LoopCandidate
from quorate.search.liveness.disproving.unbounded.view import ClauseChoice, ClauseView
from quorate.search.liveness.queries import ApproximateRun
from quorate.search.liveness.results import violation_result

_MAX_COUNTERPARTS = 32


def targets_of_run(approx: ApproximateRun, property_: ir.Liveness, instance: Instance) -> Iterator[ClauseChoice]:
    """Yield the clause of a property and the valuation of the instance that a run is about, if there are such."""
    constants = approx.instance.valuations[approx.run.start[-1]].constants
    for clause in (candidate for candidate in property_.clauses if candidate.span == approx.clause.span):
        names = {a.uid: approx.names[b.uid] for a, b in zip(clause.binders, approx.clause.binders, strict=True)}
        for number, valuation in enumerate(instance.valuations):
            if all(valuation.constants[name] == constants[name] for name in instance.open):
                yield ClauseChoice(property_, clause, number, names)


def classify_approximate_run(view: ClauseView, approx: ApproximateRun, attempt: PropertySearch) -> Classification:
    """Classify a run by its counterparts in the system of a view. Raises Stopped and `OBSTACLES`.

    It is refuted only if it has faults that the instance rules out. A counterpart can confirm it. But the real run may
    have further steps that the over-approximation cannot see, or other messages and choices, so a failure refutes
    nothing.
    """
    replay, why = _Replay(view, approx), "no real run with all of its steps was found"
    try:
        for run in islice(replay.counterparts(attempt), _MAX_COUNTERPARTS):
            first, edges = AbstractGraph(view).begin_after(run).stem()
            stem = sum(step is not None for step, _ in replay.path[: approx.loop_from + 1])
            candidate = LoopCandidate(edges[stem - 1].target if stem else first, edges[stem:])
            attempt.break_off_points.append(BreakOffPoint(view.target, run, view.abstract_state(run.states[-1]).tops))
            match classify_loop(view, candidate, attempt, exact=False):
                case RefutedRun() | OpenRun(evidence=Evidence.REMOTE):
                    why = "no fair way to continue it was found"
                case classification:
                    return classification
    except OBSTACLES as obstacle:
        why = attempt.obstacle_text(obstacle)
    return unconfirmed_run(view.system.bounds, approx, view.target, why, replay)


def unconfirmed_run(
    bounds: Bounds, approx: ApproximateRun, target: ClauseChoice, why: str, replay: _Replay | None = None
) -> OpenRun | RefutedRun:
    """Classify an approximate run that no counterpart has confirmed.

    If none has begun, it shows only an initial state.
    """
    actions = [approx.instance.spec.actions[step.action] for step in approx.run.steps]
    for name, limit in bounds.limits.items():
        if sum(counts_action(name, action) and (action.kind == "stop" or not limit) for action in actions) > limit:
            return RefutedRun()
    if replay is None or replay.longest is None:
        start = Run(next(initial_states(bounds.instance, target.valuation)), ())
        shown = violation_result(bounds.instance, target.property_, target.clause, target.names, start, None)
        reason = f"a wider system has a run that violates it, which was not replayed: {why}"
        return OpenRun(shown, reason, _larger_bounds(bounds, approx, bounds.doubled_bounds))
    orders = {name: 2 * replay.view.system.facts.domains.sizes[name] for name in bounds.orders}
    larger = _larger_bounds(bounds, approx, orders | bounds.exceeded_limits(replay.longest.steps))
    reason = f"a run may violate it after these steps, but was not replayed to the end: {why}"
    return OpenRun(result_with_run(replay.view, replay.longest), reason, larger)


def _larger_bounds(bounds: Bounds, approx: ApproximateRun, base_bounds: dict[str, int]) -> dict[str, int]:
    """Return the `base_bounds`, and others with headroom for one element in each step of the approximate run."""
    steps = len(approx.run.steps)
    given = instance_type_bounds(bounds.spec, bounds.instance.instance.decl)
    larger = base_bounds | {bound.name: bound.most + steps for bound in given}
    limits = {"timeouts": bounds.limits.get("timeouts"), "messages": "messages" in bounds.names and bounds.messages}
    return larger | {name: max(limit, steps) for name, limit in limits.items() if limit} or bounds.doubled_bounds


class _Replay:
    """A depth-first search for real runs that follow an approximate one.

    For each state of the approximate run so far, `path` has the real step, if any, and the real state.
    """

    def __init__(self, view: ClauseView, wider: ApproximateRun) -> None:
        self._system = view.system
        self._approx = wider
        self._states = wider.run.states
        self._valuation = view.target.valuation
        theirs = {variable.name: number for number, variable in enumerate(wider.instance.spec.variables)}
        self._shared = [
            (number, theirs[v.name])
            for number, v in enumerate(view.system.bounds.spec.variables)
            if v.name in theirs
            and not (v.holds_messages or v.origin is ir.Origin.ARRIVALS or view.system.facts.mentions(v.type))
            and not unbounded_types_in(v.type, view.system.bounds.spec)
        ]
        self.path: list[tuple[EnabledStep | None, State]] = []
        self.view = view
        self.longest: Run | None = None  # the first path that has followed the most steps
        self._farthest = 0

    @property
    def run(self) -> Run:
        return Run(self.path[0][1], tuple(step for step, _ in self.path if step is not None))

    def counterparts(self, attempt: PropertySearch) -> Iterator[Run]:
        """Yield a real run for each state in which one can end, and for each state in which its loop can begin."""
        starts = initial_states(self._system.interpreter, self._valuation)
        todo: list[Iterator[tuple[EnabledStep | None, State]]] = [((None, state) for state in starts)]
        seen: set[tuple[int, State, State | None]] = set()
        while todo:
            attempt.count_state()
            at = len(self.path)
            entry = self.path[self._approx.loop_from][1] if at > self._approx.loop_from else None
            if (move := next(todo[-1], None)) is None:
                del todo[-1], self.path[-1:]
            elif (at, move[1], entry) not in seen and self._agrees_with_state(move[1], at):
                seen.add((at, move[1], entry))
                self.path.append(move)
                if len(self.path) > self._farthest:
                    self.longest, self._farthest = self.run, len(self.path)
                if len(self.path) < len(self._states):
                    todo.append(self._ways_to_follow(move[1], at))
                else:
                    yield self.run
                    self.path.pop()

    def _agrees_with_state(self, state: State, number: int) -> bool:
        return all(state[ours] == self._states[number][theirs] for ours, theirs in self._shared)

    def _ways_to_follow(self, state: State, number: int) -> Iterator[tuple[EnabledStep | None, State]]:
        """Yield the ways to follow the step with this number: with its choices, with others, or not at all.

        The copies of an action lead to the same states, but serve other fairness conditions. So its own copy is first.
        """
        bounds = self._system.bounds
        wanted = self._approx.run.steps[number]
        theirs = self._approx.instance.spec.actions
        name = theirs[wanted.action].qualified
        copy = _copy_number(theirs, wanted.action)
        actions = [
            n for n, decl in enumerate(bounds.spec.actions) if decl.qualified == name and not bounds.forbids_action(n)
        ]
        steps = [fair_step.taken for action in actions for fair_step in self._system.steps_of_action(state, action)]
        steps.sort(key=lambda step: label_of(step)[1] != label_of(wanted)[1])
        steps.sort(key=lambda step: _copy_number(bounds.spec.actions, step.action) != copy)
        yield from ((step, step.state) for step in steps)
        yield None, state


def _copy_number(actions: Sequence[ir.ActionDecl], action: int) -> int:
    """Return the number of earlier actions with the same name."""
    return sum(earlier.qualified == actions[action].qualified for earlier in actions[:action])
