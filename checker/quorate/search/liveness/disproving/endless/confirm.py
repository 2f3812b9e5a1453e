"""The judgement of a candidate by a real run, which the interpreter replays and checks for fairness."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.search.liveness.advice import advice
from quorate.search.liveness.assumptions import listed
from quorate.search.liveness.disproving.endless.attempt import OBSTACLES, Attempt
from quorate.search.liveness.disproving.endless.ends import EndsWith, ignores_earlier_ends, ignores_the_end, may_observe
from quorate.search.liveness.disproving.endless.forever import Period, measured, period
from quorate.search.liveness.disproving.endless.graph import SPARE
from quorate.search.liveness.disproving.endless.growth import NeverFair, recurrent_start
from quorate.search.liveness.disproving.endless.loops import LoopCandidate
from quorate.search.liveness.disproving.endless.repeating import BLOCKED, EXTRA, LEAST_ROUNDS, NEEDED, NO_WORK, LoopRuns
from quorate.search.liveness.disproving.endless.showing import Excerpt, result_with_run
from quorate.search.liveness.disproving.endless.unrolling import RepeatedRun, Stuck
from quorate.search.liveness.disproving.endless.view import ClauseView
from quorate.search.liveness.disproving.judgement import Confirmed, Judgement, Open, Refuted, Suspicion
from quorate.search.liveness.disproving.longer.fairness import doubt_about_ends
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.replay import Loop, loop_of
from quorate.source import SpecError
from quorate.support.work import TooCostly
from quorate.verdict import PropertyResult
from quorate.verdict.notes import Note, NoteKind, note_text, prefix_fact

ROUNDS, MOST_ROUNDS = 12, 80
"""The number of times that a loop must repeat to be reported, and the most rounds to show that it does so forever."""

_MOST_ADVISED = 1_000_000  # the greatest bound in a command


def judge_loop(source: ClauseView, candidate: LoopCandidate, attempt: Attempt, *, exact: bool = True) -> Judgement:
    """Judge the run that repeats the loop, if that is `exact`, and else the run that adapts it. Raises Stopped.

    Where the loop cannot go on, the system may give up, or go on in another loop. So that place is kept for another
    search. These runs give up as soon as a round looks wrong, so only a `_PlainTrial` can refute the loop.
    """
    observed: EndsWith | None = None
    for adapts in (False, True) if exact else (True,):
        trial = _Trial(source, candidate, attempt, adapts)
        try:
            found = trial.judgement()
            if not (exact and adapts and isinstance(found, Refuted)):  # adapting it can add faults
                return found
        except (Stuck, NotARun):
            if adapts != exact and trial.latest is not None and (end := trial.latest.loose_end()):
                attempt.loose_ends.append(end)
        except EndsWith as order:
            observed = order
            break
        except OBSTACLES as obstacle:
            return trial.untried(attempt.reason_of(obstacle))
    if not exact or attempt.open is not None:  # a run is shown anyway
        return trial.unrepeated()
    found = _PlainTrial(source, candidate, attempt, adapts=True).last_judgement()
    if observed is not None and isinstance(found, Refuted):
        attempt.notes[f"steps can put off {attempt.name} until {observed} ends, which the spec observes"] = None
    return found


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


class _Trial(LoopRuns):
    """Judges the runs. Its methods raise Stuck or NotARun if they fail, EndsWith, and `OBSTACLES`."""

    def judgement(self) -> Judgement:
        run = self.unrolled(ROUNDS, self.source.system.sizes, EXTRA if self.adapts else NEEDED)
        if found := self.certain(run):
            return found
        if 0 < (counted := self.counted_rounds(run)) <= self.most and not run.obstacle:
            run = self.continued(run, ROUNDS + int(counted), EXTRA if self.adapts else NEEDED)
            if found := self.certain(run):
                return found
        if run.obstacle or (self.adapts and self.attempt.has_possible_run):
            return self.uncertain(run)
        try:
            if (found := self.uncertain(run)).suspicion is Suspicion.LIKELY:
                return found
        except Stuck:
            if self.counted_rounds(run) < len(run.rounds):  # otherwise later rounds may be fair
                raise
        run = self.continued(run, self.most, EXTRA)
        return self.certain(run) or self.uncertain(run)

    def has_numbers(self, run: RepeatedRun) -> bool:
        return not self.bounds.numbers.keys().isdisjoint(run.moving)

    def cycle_of_remainders(self, run: RepeatedRun) -> int:
        """The rounds after which the numbers have the same remainders again."""
        modulus = measured(run).modulus
        guess = period(run) if modulus > 1 and len(run.rounds) > LEAST_ROUNDS else None
        return modulus // math.gcd(modulus, *guess.shift[len(self.bounds.orders) :]) if guess else modulus

    def counted_rounds(self, run: RepeatedRun) -> float:
        """The number up to which a guard may count the rounds, and then one period of the remainders."""
        numbers = measured(run)
        return numbers.fixed + (numbers.moves + 2 * (self.cycle_of_remainders(run) - 1) if self.has_numbers(run) else 0)

    # --- runs that are shown to be endless ----------------------------------------------------------

    def certain(self, run: RepeatedRun) -> Judgement | None:
        """The judgement of a run that comes back to a state, or is shown to go on forever."""
        if run.is_closed:
            return self.closed(run)
        if len(run.rounds) > LEAST_ROUNDS:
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
        bounds, loop = self.bounds, self.fair_loop(run, _loop_start(run), None)
        longer = self.with_headroom(run, bounds.orders)
        if longer is not None and not longer.is_closed:
            raise Stuck
        if longer is not None and longer is not run:
            self.fair_loop(longer, _loop_start(longer), None)
        shown = Excerpt(run, _loop_start(run), len(run.steps))
        given = shown.view.system.facts.domains.sizes.items() >= bounds.orders.items()
        if not given and (invented := run.system.start.tables):
            reason = f"a run violates it if longer orders repeat the pattern of {listed([f'`{n}`' for n in invented])}"
        elif longer is None or bounds.counted:
            reason = doubt_about_ends(bounds)
        else:
            with run.system.uncounted():
                return self.confirmed(shown, advice(run.system.interpreter, loop, run.view.violation))
        is_near = self.candidate.start.inside or any(edge.grows for edge in self.candidate.loop)
        suspicion = Suspicion.LIKELY if is_near and not self.adapts else Suspicion.POSSIBLE
        return Open(shown.result(), reason, bounds.doubled_orders | self.needed(shown), suspicion)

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
        """The judgement of a run that is periodic for so many rounds that it is forever."""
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
        if any(map(run.view.violation.goal, run.states[-found.length :])):
            return Refuted() if self.has_each_goal_forever(run) else None
        self.fair_loop(run, len(run.steps) - found.length, found.front)
        return self.confirmed(Excerpt(run, *found.first_round(run)))

    def has_each_goal_forever(self, run: RepeatedRun) -> bool:
        """For a periodic run that has its goal in each round. The period says nothing about other clauses, nor about
        the numbers that other values of the clause's names bring in."""
        target = run.view.target
        has_others = len(target.property_.clauses) > 1 or any(
            not isinstance(each.type, ty.Order | ty.Sort) for each in target.clause.binders
        )
        middle = run.rounds[len(run.rounds) // 2]
        return not (has_others or run.has_guessed or run.misses_some_goal(middle, must_be_fair=False))

    def growing(self, short: RepeatedRun) -> Judgement | None:
        """The run, if its last rounds stay in a recurrent set."""
        bounds, meter = self.bounds, self.attempt.meter
        whole = {name: size for name, size in bounds.orders.items() if name in bounds.whole_orders}
        if bounds.counted or not short.system.start.is_uniform or not whole.keys().isdisjoint(short.moving):
            return None
        run, start = self.with_headroom(short, whole) if whole else short, None
        if run is None or run.moving != short.moving:
            return None
        try:
            with suppress(SpecError), meter.at_most(int(EXTRA * meter.left)):
                start = recurrent_start(run)
        except NeverFair as loop:
            if run.neglects_step_to_goal(loop.start):
                raise
        if start is None:
            return None
        loop_of(run.system, run.execution, start, run.view.violation, lambda _: False)  # the goal must be pending
        return self.confirmed(Excerpt(run, *_first_round(run, start)))

    def confirmed(self, shown: Excerpt, hint: str = "") -> Judgement:
        """The judgement of a real run. A limit on faults may be a claim of the design, as that a majority survives.

        For nodes that stop for good, it is always such a claim: hardly any design survives the loss of all.
        """
        if not (faults := self.further_faults(shown)):
            return Confirmed(shown.result(hint))
        bounds, name = self.bounds, self.attempt.name
        if stopped := bounds.exceeded_stops(shown.run.steps):
            self.attempt.notes[f"{name} needs its limit on crashes: it fails if {stopped['crashes']} nodes stop"] = None
            return Refuted()
        more = listed([f"`{each} <= {bounds.limits[each]}`" for each in faults])
        reason = f"a fair run violates it, but has more faults than {more} allows"
        advice = "if the design need not survive them, exclude their effect with `assuming`"
        return Open(shown.result(), note_text(Note(NoteKind.ASSUMPTION, reason, advice)), self.needed(shown))

    def further_faults(self, shown: Excerpt) -> list[str]:
        """The limits on faults that a run exceeds, other than by repeating a loop that a graph has within them."""
        stem = (edge.step.taken for edge in self.candidate.start.stem()[1])
        return [name for name in self.bounds.exceeded(shown.run.steps if self.adapts else stem) if name != "timeouts"]

    def needed(self, shown: Excerpt) -> dict[str, int]:
        """The bounds that an instance needs for these steps, as far as they are larger."""
        bounds = self.bounds
        sizes = {name: size for name, size in shown.sizes.items() if size > bounds.counters[name]}
        return bounds.as_options(sizes) | bounds.exceeded(shown.run.steps)

    # --- open runs ----------------------------------------------------------------------------------

    def uncertain(self, run: RepeatedRun) -> Open:
        """The judgement of a run that is fair so far, but is not shown to go on forever."""
        rounds, counted = len(run.rounds) - 1, self.counted_rounds(run)
        if rounds < LEAST_ROUNDS:
            return self.untried(run.obstacle, run)
        guess, cycle = period(run), max(3, self.cycle_of_remainders(run))
        is_regular = (guess is not None or not (self.adapts or self.has_numbers(run))) and cycle < rounds
        if not (is_regular and self.is_fair_lately(run, cycle)):
            # Many rounds show a strongly fair step that is neglected, and few show a weakly fair one that begins late.
            windows = [rounds - rounds // 3] if self.adapts else [rounds - rounds // 3, max(3, rounds // 4)]
            if (is_regular and not self.adapts) or not all(self.is_fair_lately(run, each) for each in windows):
                raise Stuck
            is_regular = False
        if self.adapts and not is_regular:
            shown = Excerpt(run, run.rounds[0], run.rounds[min(rounds, ROUNDS)])
            result = result_with_run(shown.view, shown.run)
        else:
            shown = Excerpt(run, *(guess.first_round(run) if guess else run.rounds[:2]))
            result = shown.result(forever=False)
        is_too_long = run.obstacle == NO_WORK and not self.adapts and max([rounds, *run.tops]) > counted
        is_counted = rounds >= ROUNDS + counted or (is_too_long and (rounds >= ROUNDS or guess is not None))
        is_likely = is_regular and is_counted and counted <= self.most and not self.further_faults(shown)
        if is_likely:
            why = result.message
        elif run.obstacle == BLOCKED or (run.obstacle and is_regular and counted <= self.most):
            why = run.obstacle
        elif counted > self.most:
            why = "a step may end it later, since it computes with a number that grows"
        else:
            why = "its rounds differ by more than a shift"
        reason = prefix_fact(f"a fair run misses the goal for {rounds} rounds, and may do so forever: ", why)
        larger = {} if run.obstacle == BLOCKED else self.further_bounds(run)
        return Open(result, reason, larger, Suspicion.LIKELY if is_likely else Suspicion.POSSIBLE)

    def is_fair_lately(self, run: RepeatedRun, rounds: int) -> bool:
        """Whether so many last rounds are fair, violate the property, and use up more, unless they are adapted."""
        start = run.rounds[-1 - rounds]
        before, after = run.view.outline(run.states[start]), run.view.outline(run.states[-1])
        if self.adapts or after.extent != before.extent:
            with suppress(NotARun):
                self.fair_loop(
                    run, start, [a if a < b else math.inf for a, b in zip(before.tops, after.tops, strict=True)]
                )
                return True
        return False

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
        result = self.way_in() if run is None else result_with_run(run.view, run.execution)
        reason = f"a loop after these steps may miss the goal forever, but was not tried to the end: {obstacle}"
        return Open(result, reason, self.bounds.doubled)

    def unrepeated(self) -> Open:
        """The judgement of a loop whose trials have failed."""
        reason = "a loop after these steps misses the goal at first; no fair way to repeat it forever was found"
        run = self.latest
        larger = self.further_bounds(run) if run and len(run.rounds) > 1 else self.bounds.doubled
        return Open(self.way_in(), reason, larger, Suspicion.REMOTE)

    def way_in(self) -> PropertyResult:
        """The stem and the first step of the loop, which are real steps."""
        first, stem = self.candidate.start.stem()
        return result_with_run(self.source, Run(first.state, tuple(self.candidate.steps[: len(stem) + 1])))

    def fair_loop(self, run: RepeatedRun, start: int, front: Sequence[float] | None) -> Loop:
        """The steps from a state on, after a check that they are fair, and that the run violates the property.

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
            return loop_of(system, run.execution, start, run.view.violation, is_due)


class _PlainTrial(_Trial):
    """Judges the run that takes the actions of the loop again and again, whatever states they lead to."""

    def add_round(self, run: RepeatedRun) -> None:
        run.repeat_actions(self.candidate.loop)

    def certain(self, run: RepeatedRun) -> Judgement | None:
        """A run that uses up an order whose end the spec observes is not a violation. This applies only if it
        gets that far and uses up nothing else. The guard of a slow step does not count as a test for the end."""
        try:
            return super().certain(run)
        except EndsWith:
            has_slow_steps = any(each.origin is ir.Origin.SLOWING for each in self.bounds.spec.variables)
            uses_more = len(run.moving) > 1 or self.has_numbers(run) or self.bounds.exceeded(run.steps)
            if not has_slow_steps and not uses_more and period(run) is not None:
                raise
        return None

    def last_judgement(self) -> Judgement:
        """Finitely many rounds say little about later ones. So the run is refuted only if all of it is known: it stops,
        comes back to a state, stays in a recurrent set, or uses up an order that ends."""
        with suppress(Stuck, *OBSTACLES):
            try:
                found = self.judgement()
                return replace(found, suspicion=Suspicion.REMOTE) if isinstance(found, Open) else found
            except (NotARun, EndsWith) as failure:
                if (run := self.latest) is not None and not run.has_guessed:
                    is_endless = isinstance(failure, NeverFair | EndsWith)
                    is_known = run.is_closed and not self.may_begin_again(run)
                    if is_endless or (is_known and not run.misses_some_goal(_loop_start(run), must_be_fair=True)):
                        return Refuted()
        return self.unrepeated()

    def may_begin_again(self, run: RepeatedRun) -> bool:
        """Whether a loop that has stopped may go on later with its numbers, as after the next premise."""
        actions = {edge.step.taken.action for edge in self.candidate.loop}
        has_stopped = _loop_start(run) == len(run.steps)
        return bool(actions and self.bounds.numbers) and has_stopped and run.can_go_on_with(actions)
