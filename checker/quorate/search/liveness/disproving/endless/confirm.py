"""Confirmation of a candidate by a real run, which the interpreter replays and checks for fairness."""

from __future__ import annotations

import math
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import Literal

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.search.liveness.advice import advice
from quorate.search.liveness.disproving.endless.attempt import Attempt, Unconfirmed
from quorate.search.liveness.disproving.endless.ends import ignores_earlier_ends, ignores_the_end, may_observe
from quorate.search.liveness.disproving.endless.forever import Period, measured, period
from quorate.search.liveness.disproving.endless.graph import SPARE, Node, OutlineGraph, ShiftEdge
from quorate.search.liveness.disproving.endless.loops import LoopCandidate, candidates
from quorate.search.liveness.disproving.endless.unrolling import NoRoom, RepeatedRun, Stuck
from quorate.search.liveness.disproving.endless.view import ClauseChoice, ClauseView
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.disproving.longer.resizing import retaken
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.replay import loop_of
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.support.work import TooCostly

ROUNDS, MOST_ROUNDS = 12, 80
"""The number of times that a loop must repeat to be reported, and the most rounds to show that it does so forever."""

_MOST = 400  # elements of an order
_TRIES = 12  # candidates of one graph


@frozen
class EndlessRun:
    """A run whose steps from the state `start` on repeat. `uses` has the bounds of which each round needs more.

    `repeats`: whether it comes back to the same state, goes on forever with a shift of orders, or has only been
    repeated for a number of rounds. Without `is_fair_with_more`, it may owe its fairness to the end of an order.
    `invented` names the constants of which it may use entries that the instance does not give.
    """

    target: ClauseChoice
    interpreter: Interpreter
    execution: Run
    start: int
    uses: tuple[str, ...]
    repeats: Literal["exactly", "shifted", "so far"]
    advice: str
    is_fair_with_more: bool = True
    invented: tuple[str, ...] = ()


class Trials:
    """Tries the fair loops of a graph, which may grow between two attempts."""

    def __init__(self, graph: OutlineGraph, attempt: Attempt) -> None:
        self._graph, self._attempt = graph, attempt
        self._refuted: set[int] = set()
        self._tries = 0

    def run(self, *, last: bool) -> EndlessRun | None:
        """A real run that follows a loop. Raises Stopped.

        Only the `last` attempt has steps that forget a fair one, or endless faults, which say least about a protocol.
        The same goes for ever more messages in transit, with which no run can be shown to repeat.
        """
        graph = self._graph

        def usable(node: Node, edge: ShiftEdge) -> bool:
            action = edge.step.taken.action
            if action in graph.view.violation.excluded or id(edge) in self._refuted:
                return False
            is_plain = set(graph.limits[action]) <= {"timeouts"} and not (edge.grows and graph.piles_up(edge))
            return last or (is_plain and not graph.forgets(node, edge))

        while self._tries < _TRIES and (candidate := next(candidates(graph, usable), None)):
            with self._attempt.of_a_loop(), suppress(Stuck, NotARun):
                return _Confirmation(graph.view, candidate, self._attempt.budget).result()
            self._tries += 1
            self._refuted.update(map(id, [edge for edge in candidate.loop if edge.grows][:1] or candidate.loop[:1]))
        return None


def _loop_start(run: RepeatedRun) -> int:
    """The number of the state to which a run comes back, or in which it stops. Raises Stuck if there is none."""
    start = next(number for number in run.rounds if run.states[number] == run.states[-1])
    if len(run.rounds) > 1 and start == len(run.steps):
        raise Stuck
    return start


@frozen
class _Confirmation:
    source: ClauseView
    candidate: LoopCandidate
    budget: Budget

    @cached_property
    def bounds(self) -> Bounds:
        """Those of the spec without the steps that neither the run nor fairness needs."""
        edges = (*self.candidate.start.stem()[1], *self.candidate.loop)
        return self.source.system.bounds.only({edge.step.taken.action for edge in edges})

    def result(self) -> EndlessRun:
        """Raises Stuck if the loop cannot repeat, NotARun if the run is not fair, and those of `Attempt.of_a_loop`."""
        run = self.unrolled(ROUNDS, self.source.system.sizes)
        if found := self.certain(run):
            return found
        numbers, has_numbers = measured(run), not self.bounds.numbers.keys().isdisjoint(run.moving)
        if most := numbers.fixed + (numbers.moves if has_numbers else 0):  # a guard may count up to there
            if most > _MOST:
                raise Unconfirmed("a step may end it after many rounds, since it computes with a number that grows")
            run = self.unrolled(ROUNDS + int(most), run.system.sizes)
            if found := self.certain(run):
                return found
        start, guess = run.rounds[-4], period(run)
        before, after = run.view.outline(run.states[start]), run.view.outline(run.states[-1])
        if after.extent == before.extent:
            raise Stuck
        if has_numbers and guess is None:
            raise Unconfirmed("its rounds differ by more than a shift of the numbers")
        front = [top if top < later else math.inf for top, later in zip(before.tops, after.tops, strict=True)]
        hint = self.check_fair(run, start, front)
        first, last = (run.rounds[0], run.rounds[1]) if guess is None else guess.first_round(run)
        return self.shown(run, first, last, "so far", hint)

    def certain(self, run: RepeatedRun) -> EndlessRun | None:
        """The result for a run that comes back to a state, or is shown to go on forever."""
        if not self.candidate.loop or run.is_closed:
            return self.closed(run)
        ignored = [ignores_the_end(run, order) for order in run.moving if order in self.bounds.orders]
        if not all(ignored):
            return None
        guess = period(run)
        with suppress(NotARun, SpecError, TooCostly, Unconfirmed):
            if guess is not None and max(guess.rounds, guess.headroom) <= MOST_ROUNDS:
                return self.forever(run, guess)
        return None

    def closed(self, run: RepeatedRun) -> EndlessRun:
        """The result for a run that stops or comes back to a state. It must be fair with enough unused elements."""
        bounds, sizes = run.system.bounds, run.system.sizes
        hint = self.check_fair(run, _loop_start(run), None)
        more = headroom(bounds.spec, bounds.orders)
        if more is not None:
            tops = map(max, zip(*(run.view.outline(state).tops for state in run.states), strict=True))
            enough = tuple(max(top + 1 + more, size) for top, size in zip(tops, sizes, strict=True))
            if enough != sizes:
                longer = self.unrolled(ROUNDS, enough)
                self.check_fair(longer, _loop_start(longer), None)
        found = self.shown(run, _loop_start(run), len(run.steps), "exactly", hint)
        given = found.interpreter.instance.worlds[0].domains.sizes.items() >= bounds.orders.items()
        invented = () if given else run.system.start.tables
        return replace(found, is_fair_with_more=more is not None and not bounds.counted, invented=invented)

    def forever(self, short: RepeatedRun, guess: Period) -> EndlessRun | None:
        """The run, if it is periodic and fair for so many rounds that it is forever."""
        rounds, tops = int(guess.rounds), short.view.outline(short.states[-1]).tops
        sizes = [top + rounds * by + int(guess.headroom) + SPARE + 1 for top, by in zip(tops, guess.shift, strict=True)]
        run = self.unrolled(len(short.rounds) - 1 + rounds, [*map(max, sizes, self.source.system.sizes)])
        found, used = period(run), [*enumerate(run.view.outline(run.states[-1]).tops)]
        used += (element for step in run.steps for element in run.system.facts.of_choices(step).elements)
        if found is None or found.rounds or any(at + found.headroom >= run.system.sizes[order] for order, at in used):
            return None
        # A spec may observe only the end of a long order.
        observable = [order for order in run.moving if order in self.bounds.orders and may_observe(run, order)]
        late = len(run.rounds) - 3
        if not all(ignores_the_end(run, order, late) for order in observable):
            return None
        # It may also observe only one length, or only the ends of several orders together.
        if len(observable) > 1 or not all(ignores_earlier_ends(run, order, late) for order in observable):
            return None
        hint = self.check_fair(run, len(run.steps) - found.length, found.front)
        return self.shown(run, *found.first_round(run), "shifted", hint)

    def unrolled(self, rounds: int, sizes: Sequence[int]) -> RepeatedRun:
        """The run with this many rounds, or up to its first loop, in orders with at least these sizes."""
        known = self.source.system
        system = known if tuple(sizes) == known.sizes else known.with_sizes(sizes, self.bounds)
        try:
            run = RepeatedRun(ClauseView(system, self.source.target), self.candidate.start, self.source, self.budget)
            for _ in range(rounds if self.candidate.loop else 0):
                run.repeat(self.candidate.loop)
                if run.is_closed:
                    break
        except NoRoom as short:
            if sizes[short.order] >= _MOST:
                raise Unconfirmed(f"it needs more than {_MOST} elements") from None
            return self.unrolled(rounds, [size * (1 + (order == short.order)) for order, size in enumerate(sizes)])
        return run

    def check_fair(self, run: RepeatedRun, start: int, front: Sequence[float] | None) -> str:
        """Checks that the run violates the property, and is fair from a state on. Returns advice.

        Steps about elements from `front` on can still be taken later, unless a parameter is a table that extends to
        the end of an order: no run gets past that. Raises NotARun.
        """
        system = run.system

        def is_due(group: Group) -> bool:
            elements, action = system.parameters(group).elements, system.bounds.spec.actions[group[0]]
            if front is None or all(at < front[order] for order, at in elements):
                return True
            has_table = any(system.start.is_table(parameter.type) for parameter in action.fair_parameters)
            return has_table and any(at + 1 == system.sizes[order] for order, at in elements)

        loop = loop_of(system, Run(run.states[0], tuple(run.steps)), start, run.view.violation, is_due)
        return advice(run.system.interpreter, loop, run.view.violation)

    def shown(
        self, run: RepeatedRun, start: int, end: int, repeats: Literal["exactly", "shifted", "so far"], hint: str
    ) -> EndlessRun:
        """The run up to the state `end`, in orders that are no longer than it needs."""
        system, states, bounds = run.system, run.states[: end + 1], run.system.bounds
        first, last = (run.view.outline(run.states[run.rounds[at]]) for at in (len(run.rounds) // 2, -1))
        uses = run.moving
        uses += dict.fromkeys(name for step in run.steps[start:end] for name in bounds.limits_of(step.action))
        uses += ["messages"] if first.extent[-1] < last.extent[-1] else []
        tops = map(max, zip(*(run.view.outline(state).tops for state in states), strict=True))
        small = system.with_sizes(max(top + 1, size) for top, size in zip(tops, bounds.counters.values(), strict=True))
        shown = Run(states[0], tuple(run.steps[:end]))
        again = retaken(shown, small.interpreter)
        if again is not None and (repeats != "exactly" or again.states[start] == again.states[end]):
            longer, goal = Counterparts(small.interpreter, system), ClauseView(small, run.view.target).violation.goal
            pairs = zip(again.states, states, strict=True)
            if all(longer.agree(state, real) and goal(state) == run.view.violation.goal(real) for state, real in pairs):
                system, shown = small, again
        return EndlessRun(run.view.target, system.interpreter, shown, start, tuple(uses), repeats, hint)
