"""The judgement of a candidate by a real run, which the interpreter replays and checks for fairness."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cache, cached_property, partial

from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.search.liveness.advice import advice
from quorate.search.liveness.assumptions import listed
from quorate.search.liveness.disproving.endless.attempt import OBSTACLES, Attempt
from quorate.search.liveness.disproving.endless.ends import EndsWith, ignores_earlier_ends, ignores_the_end, may_observe
from quorate.search.liveness.disproving.endless.forever import Period, measured, period
from quorate.search.liveness.disproving.endless.graph import SPARE
from quorate.search.liveness.disproving.endless.growth import recurrent_start
from quorate.search.liveness.disproving.endless.loops import LoopCandidate
from quorate.search.liveness.disproving.endless.showing import Excerpt, result_with_run
from quorate.search.liveness.disproving.endless.system import System
from quorate.search.liveness.disproving.endless.unrolling import Blocked, NoRoom, RepeatedRun, Stuck
from quorate.search.liveness.disproving.endless.view import ClauseView
from quorate.search.liveness.disproving.judgement import Confirmed, Judgement, Open, Refuted
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.fairness import doubt_about_ends
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.proving.scope import seen_whole
from quorate.search.liveness.replay import loop_of
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.support.work import TooCostly

ROUNDS, MOST_ROUNDS = 12, 80
"""The number of times that a loop must repeat to be reported, and the most rounds to show that it does so forever."""

_MOST = 400  # rounds, and elements of an order, beyond those of the instance
_MOST_ADVISED = 1_000_000  # the greatest bound in a command
_NO_WORK = "more rounds would exceed the budget"
_LEAST = 4  # rounds, with which a run shows where it goes
_NEEDED, _EXTRA = 1 / 2, 1 / 32  # shares of the remaining work: for rounds that a judgement needs, and for others


def judge_loop(source: ClauseView, candidate: LoopCandidate, attempt: Attempt, *, exact: bool = True) -> Judgement:
    """Judge the run that repeats the loop, if that is `exact`, and else the run that adapts it. Raises Stopped.

    Where the loop cannot go on, the system may give up, or go on in another loop. So only both runs refute it.
    """
    for adapts in (False, True) if exact else (True,):
        trial = _Trial(source, candidate, attempt, adapts)
        try:
            return trial.judgement()
        except (Stuck, NotARun):
            continue
        except EndsWith as end:
            attempt.notes[f"steps can put off {attempt.name} until {end} ends, which the spec observes"] = None
            break
        except OBSTACLES as obstacle:
            return trial.untried(attempt.reason_of(obstacle))
    return Refuted()


def _loop_start(run: RepeatedRun) -> int:
    """The number of the state to which a run comes back, or in which it stops."""
    return next(number for number in run.rounds if run.states[number] == run.states[-1])


def _first_round(run: RepeatedRun, start: int) -> tuple[int, int]:
    """The first and last state of the earliest round from which on a run takes the steps that it takes from `start`."""
    length = len(run.steps) - start
    labels = [(step.action, run.system.facts.of_choices(step).shape) for step in run.steps]
    while start > run.rounds[0] and labels[start - 1] == labels[start - 1 + length]:
        start -= 1
    return start, start + length


@frozen
class _Trial:
    """The real runs for a candidate. Its methods raise Stuck or NotARun to refute it, EndsWith, and `OBSTACLES`."""

    source: ClauseView
    candidate: LoopCandidate
    attempt: Attempt
    adapts: bool

    @cached_property
    def bounds(self) -> Bounds:
        """Those of the spec without the steps that neither the run nor fairness needs."""
        bounds = self.source.system.bounds
        losses = (number for number, action in enumerate(bounds.spec.actions) if self.adapts and action.kind == "lose")
        return bounds.only({*losses, *(step.action for step in self.candidate.steps)})

    @property
    def most(self) -> int:
        """The most rounds, and the size from which on an order is not made longer."""
        return _MOST + max(self.bounds.counters.values(), default=0)

    def judgement(self) -> Judgement:
        run = self.unrolled(ROUNDS, self.source.system.sizes, _EXTRA if self.adapts else _NEEDED)
        if found := self.certain(run):
            return found
        if 0 < (counted := self.counted_rounds(run)) <= self.most and not run.obstacle:
            run = self.continued(run, ROUNDS + int(counted), _EXTRA if self.adapts else _NEEDED)
            if found := self.certain(run):
                return found
        found = self.uncertain(run)
        if found.is_likely or run.obstacle or (self.adapts and self.attempt.open is not None):
            return found
        run = self.continued(run, self.most, _EXTRA)
        return self.certain(run) or self.uncertain(run)

    def has_numbers(self, run: RepeatedRun) -> bool:
        return not self.bounds.numbers.keys().isdisjoint(run.moving)

    def counted_rounds(self, run: RepeatedRun) -> float:
        """The number up to which a guard may count the rounds."""
        numbers = measured(run)
        return numbers.fixed + (numbers.moves + numbers.modulus - 1 if self.has_numbers(run) else 0)

    # --- runs that are shown to be endless ----------------------------------------------------------

    def certain(self, run: RepeatedRun) -> Judgement | None:
        """The judgement of a run that comes back to a state, or is shown to go on forever."""
        if run.is_closed:
            return self.closed(run)
        if len(run.rounds) > _LEAST:
            ignored = [ignores_the_end(run, order) for order in run.moving if order in self.bounds.orders]
            if not all(ignored):
                return None
            guess = period(run)
            with suppress(NotARun, SpecError, TooCostly):
                is_near = guess is not None and max(guess.rounds, guess.headroom) <= MOST_ROUNDS
                if guess and is_near and (found := self.forever(run, guess)):
                    return found
        return self.growing(run) if self.has_numbers(run) else None

    def closed(self, run: RepeatedRun) -> Judgement:
        """The judgement of a run that stops or comes back to a state. It must be fair with enough unused elements."""
        bounds, hint = self.bounds, self.check_fair(run, _loop_start(run), None)
        longer = self.with_headroom(run, bounds.orders)
        if longer is not None and not longer.is_closed:
            raise Stuck
        if longer is not None and longer is not run:
            self.check_fair(longer, _loop_start(longer), None)
        shown = Excerpt(run, _loop_start(run), len(run.steps))
        given = shown.view.system.facts.domains.sizes.items() >= bounds.orders.items()
        if not given and (invented := run.system.start.tables):
            reason = f"a run violates it if longer orders repeat the pattern of {listed([f'`{n}`' for n in invented])}"
        elif longer is None or bounds.counted:
            reason = doubt_about_ends(bounds)
        else:
            return self.confirmed(shown, hint)
        is_near = self.candidate.start.inside or any(edge.grows for edge in self.candidate.loop)
        return Open(shown.result(), reason, bounds.doubled_orders | self.needed(shown), is_near and not self.adapts)

    def with_headroom(self, run: RepeatedRun, orders: Mapping[str, int]) -> RepeatedRun | None:
        """The run with so many unused elements of these orders that more would enable no other fair step."""
        if (more := headroom(self.bounds.spec, orders)) is None:
            return None
        enough = tuple(max(top + 1 + more, size) for top, size in zip(run.tops, run.system.sizes, strict=True))
        if enough == run.system.sizes:
            return run
        longer = self.unrolled(max(len(run.rounds) - 1, ROUNDS * run.is_closed), enough)
        return None if longer.obstacle else longer

    def forever(self, short: RepeatedRun, guess: Period) -> Judgement | None:
        """The run, if it is periodic and fair for so many rounds that it is forever."""
        rounds, tops = int(guess.rounds), short.view.outline(short.states[-1]).tops
        sizes = [top + rounds * by + int(guess.headroom) + SPARE + 1 for top, by in zip(tops, guess.shift, strict=True)]
        run = self.unrolled(len(short.rounds) - 1 + rounds, [*map(max, sizes, self.source.system.sizes)])
        if run.obstacle or run.is_closed:
            return None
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
        return self.confirmed(Excerpt(run, *found.first_round(run)), hint)

    def growing(self, short: RepeatedRun) -> Judgement | None:
        """The run, if its last rounds stay in a recurrent set."""
        bounds, meter = self.bounds, self.attempt.meter
        named = [binder.uid for each in bounds.spec.liveness for clause in each.clauses for binder in clause.binders]
        seen = seen_whole(bounds.spec, bounds.instance.instance.decl, named)
        whole = {name: size for name, size in bounds.orders.items() if name in seen}
        if bounds.counted or not short.system.start.is_uniform or not whole.keys().isdisjoint(short.moving):
            return None
        run, start = self.with_headroom(short, whole) if whole else short, None
        if run is None or run.moving != short.moving:
            return None
        with suppress(SpecError, NotARun), meter.at_most(int(_EXTRA * meter.left)):
            start = recurrent_start(run)
        if start is None:
            return None
        loop_of(run.system, run.execution, start, run.view.violation, lambda _: False)  # the goal must be pending
        return self.confirmed(Excerpt(run, *_first_round(run, start)), "")

    def confirmed(self, shown: Excerpt, hint: str) -> Judgement:
        """The judgement of a real run. A limit on faults may be a claim of the design, as that a majority survives.

        For nodes that stop for good, it is always such a claim: hardly any design survives the loss of all.
        """
        if not (faults := self.further_faults(shown)):
            return Confirmed(shown.result(hint))
        bounds, name = self.bounds, self.attempt.name
        if stopped := bounds.exceeded(s for s in shown.run.steps if bounds.spec.actions[s.action].kind == "stop"):
            self.attempt.notes[f"{name} needs its limit on crashes: it fails if {stopped['crashes']} nodes stop"] = None
            return Refuted()
        more = listed([f"`{each} <= {bounds.limits[each]}`" for each in faults])
        reason = f"a fair run violates it, but has more faults than {more} allows"
        advice = "if the design need not survive them, exclude their effect with `assuming`"
        return Open(shown.result(), f"{reason}; {advice}", self.needed(shown))

    def further_faults(self, shown: Excerpt) -> list[str]:
        """The limits on faults that a run exceeds, other than by repeating a loop that a graph has within them."""
        return [name for name in self.bounds.exceeded(shown.run.steps) if self.adapts and name != "timeouts"]

    def needed(self, shown: Excerpt) -> dict[str, int]:
        """The bounds that an instance needs for these steps, as far as they are larger."""
        bounds = self.bounds
        sizes = {name: size for name, size in shown.sizes.items() if size > bounds.counters[name]}
        return bounds.as_options(sizes) | bounds.exceeded(shown.run.steps)

    # --- open runs ----------------------------------------------------------------------------------

    def uncertain(self, run: RepeatedRun) -> Open:
        """The judgement of a run that is fair so far, but is not shown to go on forever."""
        rounds, counted = len(run.rounds) - 1, self.counted_rounds(run)
        if rounds < _LEAST:
            return self.untried(run.obstacle, run)
        start, guess = run.rounds[rounds // 3 if self.adapts else -4], period(run)
        before, after = run.view.outline(run.states[start]), run.view.outline(run.states[-1])
        if after.extent == before.extent and not self.adapts:
            raise Stuck
        front = [top if top < later else math.inf for top, later in zip(before.tops, after.tops, strict=True)]
        self.check_fair(run, start, front)
        is_regular = guess is not None or not (self.adapts or self.has_numbers(run))
        if guess is None and self.adapts:
            shown = Excerpt(run, run.rounds[0], run.rounds[min(rounds, ROUNDS)])
            result = result_with_run(shown.view, shown.run)
        else:
            shown = Excerpt(run, *(guess.first_round(run) if guess else run.rounds[:2]))
            result = shown.result(forever=False)
        is_too_long = run.obstacle == _NO_WORK and not self.adapts and max([rounds, *run.tops]) > counted
        is_counted = rounds >= ROUNDS + counted or (is_too_long and (rounds >= ROUNDS or guess is not None))
        is_likely = is_regular and is_counted and counted <= self.most and not self.further_faults(shown)
        if is_likely:
            why = result.message
        elif counted > self.most:
            why = "a step may end it later, since it computes with a number that grows"
        else:
            why = run.obstacle if is_regular and run.obstacle else "its rounds differ by more than a shift"
        reason = f"a fair run misses the goal for {rounds} rounds, and may do so forever: {why}"
        return Open(result, reason, self.further_bounds(run), is_likely)

    def further_bounds(self, run: RepeatedRun) -> dict[str, int]:
        """Bounds with room for twice the run, and for all that a guard may count."""
        counts = (0, measured(run).fixed, self.counted_rounds(run))
        bounds, least = self.bounds, int(max(each for each in counts if each < _MOST_ADVISED)) + SPARE
        tops = dict(zip(bounds.counters, run.tops, strict=True))
        sizes = {n: max(min(2 * tops[n], _MOST_ADVISED), 2 * bounds.counters[n], least) + 1 for n in run.moving}
        limits = {name: max(2 * count, least) for name, count in bounds.exceeded(run.steps).items()}
        return bounds.as_options(sizes) | limits or bounds.doubled

    def untried(self, obstacle: str, run: RepeatedRun | None = None) -> Open:
        """The judgement of a loop that could hardly be repeated. Without a `run`, it shows the way into the loop."""
        first, stem = self.candidate.start.stem()
        way_in = Run(first.state, tuple(self.candidate.steps[: len(stem) + 1]))
        result = result_with_run(self.source, way_in) if run is None else result_with_run(run.view, run.execution)
        reason = f"a loop after these steps may miss the goal forever, but was not tried to the end: {obstacle}"
        return Open(result, reason, self.bounds.doubled)

    # --- taking the steps ---------------------------------------------------------------------------

    def continued(self, run: RepeatedRun, rounds: int, share: float) -> RepeatedRun:
        """The run with this many rounds, or with as many as possible."""
        longer = self.unrolled(rounds, run.system.sizes, share)
        if longer.is_closed or len(longer.rounds) > len(run.rounds):
            return longer
        run.end_early(longer.obstacle)
        return run

    def unrolled(self, rounds: int, sizes: Sequence[int], share: float = _NEEDED) -> RepeatedRun:
        """The run with this many rounds, or up to its first loop or an obstacle, in orders with at least these sizes.

        It begins no round after it has used its `share` of the remaining work.
        """
        meter, sizes = self.attempt.meter, self.bounds.with_huge_numbers(sizes)
        end = meter.spent + share * meter.left
        while True:
            view, run = ClauseView(self.system_of(tuple(sizes)), self.source.target), None
            try:
                run = RepeatedRun(view, self.candidate.start, self.source, self.attempt)
                self.add_rounds(run, rounds, end)
                return run
            except NoRoom as short:
                if run is not None and sizes[short.order] >= self.most:
                    name = view.system.facts.orders[short.order]
                    run.end_early(f"it needs more than {sizes[short.order]:,} values of {name}")
                    return run
                sizes = [size * (1 + (order == short.order)) for order, size in enumerate(sizes)]

    @cached_property
    def system_of(self) -> Callable[[tuple[int, ...]], System]:
        return cache(partial(self.source.system.with_sizes, bounds=self.bounds, meter=self.attempt.meter))

    def add_rounds(self, run: RepeatedRun, rounds: int, end: float) -> None:
        try:
            while len(run.rounds) <= rounds and not run.is_closed:
                if self.attempt.meter.spent > end and len(run.rounds) > _LEAST:
                    return run.end_early(_NO_WORK)
                (run.adapt if self.adapts else run.repeat)(self.candidate.loop)
        except Blocked:
            run.end_early("a constraint or a fixed bound stops it")
        except OBSTACLES as obstacle:
            run.end_early(self.attempt.reason_of(obstacle))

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

        with self.attempt.meter.in_one_piece():  # or the work for the run would be lost
            loop = loop_of(system, run.execution, start, run.view.violation, is_due)
            return advice(run.system.interpreter, loop, run.view.violation)
