"""The replay of a run of a wider system in the real one, with larger bounds.

The two systems differ in their counters and in their messages in transit. So a real step stands for a step of the wider
run if it has the same name, and gives all other variables the same values. A step that changes none of these, such as
the receipt of a duplicate, needs no counterpart.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice

from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.analyses.unbounded import instance_type_bounds, unbounded_types_in
from quorate.language.passes.limits import counts_action
from quorate.search.liveness.disproving.endless.attempt import OBSTACLES, Attempt, LooseEnd
from quorate.search.liveness.disproving.endless.confirm import judge_loop
from quorate.search.liveness.disproving.endless.graph import OutlineGraph
from quorate.search.liveness.disproving.endless.loops import LoopCandidate
from quorate.search.liveness.disproving.endless.showing import result_with_run
from quorate.search.liveness.disproving.endless.view import ClauseChoice, ClauseView
from quorate.search.liveness.disproving.judgement import Judgement, Open, Refuted, Suspicion
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.resizing import initial_states, label_of
from quorate.search.liveness.questions import WiderRun
from quorate.search.liveness.results import violated

_MOST_COUNTERPARTS = 32


def targets_of(wider: WiderRun, property_: ir.Liveness, instance: Instance) -> Iterator[ClauseChoice]:
    """Yield the clause of a property and the world of the instance that a run is about, if there are such."""
    constants = wider.instance.valuations[wider.run.start[-1]].constants
    for clause in (each for each in property_.clauses if each.span == wider.clause.span):
        names = {a.uid: wider.names[b.uid] for a, b in zip(clause.binders, wider.clause.binders, strict=True)}
        for number, world in enumerate(instance.valuations):
            if all(world.constants[name] == constants[name] for name in instance.open):
                yield ClauseChoice(property_, clause, number, names)


def judge_wider_run(view: ClauseView, wider: WiderRun, attempt: Attempt) -> Judgement:
    """Judge a run by its counterparts in the system of a view. Raises Stopped and `OBSTACLES`.

    It is refuted only if it has faults that the instance rules out. A counterpart can confirm it. But the real run may
    have further steps that the wider system cannot see, or other messages and choices, so a failure refutes nothing.
    """
    replay, why = _Replay(view, wider), "no real run with all of its steps was found"
    try:
        for run in islice(replay.counterparts(attempt), _MOST_COUNTERPARTS):
            first, edges = OutlineGraph(view).begin_after(run).stem()
            stem = sum(step is not None for step, _ in replay.path[: wider.loop_from + 1])
            candidate = LoopCandidate(edges[stem - 1].target if stem else first, edges[stem:])
            attempt.loose_ends.append(LooseEnd(view.target, run, view.outline(run.states[-1]).tops))
            match judge_loop(view, candidate, attempt, exact=False):
                case Refuted() | Open(suspicion=Suspicion.REMOTE):
                    why = "no fair way to continue it was found"
                case judgement:
                    return judgement
    except OBSTACLES as obstacle:
        why = attempt.reason_of(obstacle)
    return unconfirmed_run(view.system.bounds, wider, view.target, why, replay)


def unconfirmed_run(
    bounds: Bounds, wider: WiderRun, target: ClauseChoice, why: str, replay: _Replay | None = None
) -> Open | Refuted:
    """Judge a wider run that no counterpart has confirmed. If none has begun, it shows only an initial state."""
    actions = [wider.instance.spec.actions[step.action] for step in wider.run.steps]
    for name, most in bounds.limits.items():
        if sum(counts_action(name, each) and (each.kind == "stop" or not most) for each in actions) > most:
            return Refuted()
    if replay is None or replay.longest is None:
        start = Run(next(initial_states(bounds.instance, target.world)), ())
        shown = violated(bounds.instance, target.property_, target.clause, target.names, start, None)
        reason = f"a wider system has a run that violates it, which was not replayed: {why}"
        return Open(shown, reason, _larger_bounds(bounds, wider, bounds.doubled))
    orders = {name: 2 * replay.view.system.facts.domains.sizes[name] for name in bounds.orders}
    larger = _larger_bounds(bounds, wider, orders | bounds.exceeded(replay.longest.steps))
    reason = f"a run may violate it after these steps, but was not replayed to the end: {why}"
    return Open(result_with_run(replay.view, replay.longest), reason, larger)


def _larger_bounds(bounds: Bounds, wider: WiderRun, known: dict[str, int]) -> dict[str, int]:
    """The `known` bounds, and others with room for one element in each step of the wider run."""
    steps, given = len(wider.run.steps), instance_type_bounds(bounds.spec, bounds.instance.instance.decl)
    larger = known | {each.name: each.most + steps for each in given}
    limits = {"timeouts": bounds.limits.get("timeouts"), "messages": "messages" in bounds.names and bounds.messages}
    return larger | {name: max(most, steps) for name, most in limits.items() if most} or bounds.doubled


class _Replay:
    """A depth-first search. For each state of the wider run so far, `path` has the real step, if any, and state."""

    def __init__(self, view: ClauseView, wider: WiderRun) -> None:
        self._system, self._wider, self._states = view.system, wider, wider.run.states
        self._world = view.target.world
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

    def counterparts(self, attempt: Attempt) -> Iterator[Run]:
        """Yield a real run for each state in which one can end, and for each state in which its loop can begin."""
        starts = initial_states(self._system.interpreter, self._world)
        todo: list[Iterator[tuple[EnabledStep | None, State]]] = [((None, state) for state in starts)]
        seen: set[tuple[int, State, State | None]] = set()
        while todo:
            attempt.count_state()
            at = len(self.path)
            entry = self.path[self._wider.loop_from][1] if at > self._wider.loop_from else None
            if (move := next(todo[-1], None)) is None:
                del todo[-1], self.path[-1:]
            elif (at, move[1], entry) not in seen and self._agrees(move[1], at):
                seen.add((at, move[1], entry))
                self.path.append(move)
                if len(self.path) > self._farthest:
                    self.longest, self._farthest = self.run, len(self.path)
                if len(self.path) < len(self._states):
                    todo.append(self._moves(move[1], at))
                else:
                    yield self.run
                    self.path.pop()

    def _agrees(self, state: State, number: int) -> bool:
        return all(state[ours] == self._states[number][theirs] for ours, theirs in self._shared)

    def _moves(self, state: State, number: int) -> Iterator[tuple[EnabledStep | None, State]]:
        """The ways to follow the step with this number: with its choices, with others, or not at all.

        The copies of an action lead to the same states, but serve other fairness conditions. So its own copy is first.
        """
        bounds, wanted = self._system.bounds, self._wider.run.steps[number]
        theirs = self._wider.instance.spec.actions
        name, copy = theirs[wanted.action].qualified, _copy_number(theirs, wanted.action)
        actions = [n for n, each in enumerate(bounds.spec.actions) if each.qualified == name and not bounds.excludes(n)]
        steps = [each.taken for action in actions for each in self._system.steps_of_action(state, action)]
        steps.sort(key=lambda step: label_of(step)[1] != label_of(wanted)[1])
        steps.sort(key=lambda step: _copy_number(bounds.spec.actions, step.action) != copy)
        yield from ((step, step.state) for step in steps)
        yield None, state


def _copy_number(actions: Sequence[ir.ActionDecl], action: int) -> int:
    """The number of earlier actions with the same name."""
    return sum(each.qualified == actions[action].qualified for each in actions[:action])
