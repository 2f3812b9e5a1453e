"""The classification of a candidate by a real run, which the interpreter replays and checks for fairness."""

import math
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.search.liveness.advice import fairness_advice
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.disproving.classification import (
    Classification,
    ConfirmedRun,
    Evidence,
    OpenRun,
    RefutedRun,
)
from quorate.search.liveness.disproving.longer.fairness import order_end_reason
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.disproving.unbounded.attempt import OBSTACLES, PropertySearch
from quorate.search.liveness.disproving.unbounded.ends import (
    EndsWith,
    ignores_earlier_ends,
    ignores_the_end,
    may_observe_end,
)
from quorate.search.liveness.disproving.unbounded.excerpts import RunExcerpt, result_with_run
from quorate.search.liveness.disproving.unbounded.forever import Period, find_period, number_measures
from quorate.search.liveness.disproving.unbounded.graph import SPARE
from quorate.search.liveness.disproving.unbounded.growth import NeverFair, recurrent_start
from quorate.search.liveness.disproving.unbounded.loops import LoopCandidate
from quorate.search.liveness.disproving.unbounded.repeating import (
    BLOCKED,
    EXTRA_SHARE,
    MIN_ROUNDS,
    NEEDED_SHARE,
    NO_WORK,
    LoopRuns,
)
from quorate.search.liveness.disproving.unbounded.unrolling import CannotFollow, RepeatedRun
from quorate.search.liveness.disproving.unbounded.view import ClauseView
from quorate.search.liveness.fair_steps import Group
from quorate.search.liveness.replay import Loop, checked_loop
from quorate.source import SpecError
from quorate.support.work import TooCostly
from quorate.verdict import PropertyResult
from quorate.verdict.notes import Note, note_text, prefix_fact

ROUNDS, MAX_ROUNDS = 12, 80
"""The number of times that a loop must repeat to be reported, and the most rounds to show that it does so forever."""

_MAX_ADVISED = 1_000_000  # the greatest bound in a command


def classify_loop(
    source: ClauseView, candidate: LoopCandidate, attempt: PropertySearch, *, exact: bool = True
) -> Classification:
    """Classify the run that repeats the loop, if that is `exact`, and else the run that adapts it. Raises Stopped.

    Where the loop cannot go on, the system may give up, or go on in another loop. So that place is kept for another
    search. These runs give up as soon as a round looks wrong, so only a `_ActionsOnlyTrial` can refute the loop.
    """
    observed: EndsWith | None = None
    for adapts in (False, True) if exact else (True,):
        trial = _LoopTrial(source, candidate, attempt, adapts)
        try:
            classification = trial.classify()
            if not (exact and adapts and isinstance(classification, RefutedRun)):  # adapting it can add faults
                return classification
        except CannotFollow, NotARun:
            if adapts != exact and trial.latest is not None and (end := trial.latest.break_off_point()):
                attempt.break_off_points.append(end)
        except EndsWith as order:
            observed = order
            break
        except OBSTACLES as obstacle:
            return trial.open_as_untried(attempt.obstacle_text(obstacle))
    if not exact or attempt.open_run is not None:  # a run is shown anyway
        return trial.open_as_unrepeated()
    classification = _ActionsOnlyTrial(source, candidate, attempt, adapts=True).classify_or_refute()
    if observed is not None and isinstance(classification, RefutedRun):
        attempt.notes[f"steps can put off {attempt.name} until {observed} ends, which the spec observes"] = None
    return classification


def _loop_start(run: RepeatedRun) -> int:
    """Return the number of the state to which a run comes back, or in which it stops."""
    return next(number for number in run.rounds if run.states[number] == run.states[-1])


def _first_round(run: RepeatedRun, start: int) -> tuple[int, int]:
    """Return the first and last state of the earliest round that has the steps which follow `start`.

    All later rounds have these steps too.
    """
    length = len(run.steps) - start
    labels = [(step.action, run.system.facts.fact_of_choices(step).shape) for step in run.steps]
    while start > run.rounds[0] and labels[start - 1] == labels[start - 1 + length]:
        start -= 1
    return start, start + length


class _LoopTrial(LoopRuns):
    """Classifies a candidate by runs that repeat its loop.

    Its methods raise CannotFollow or NotARun if they fail, and can also raise EndsWith and `OBSTACLES`.
    """

    counts = False
    """Whether it takes as many rounds as a guard on the size of a set needs."""

    def classify(self) -> Classification:
        """Repeat the loop for more and more rounds, until the run is confirmed, refuted or left open."""
        run = self.unroll_loop(ROUNDS, self.source.system.sizes, EXTRA_SHARE if self.adapts else NEEDED_SHARE)
        if classification := self.classify_if_certain(run):
            return classification
        if 0 < (counted := self.counted_rounds(run)) <= self.max_rounds and not run.obstacle:
            run = self.extend_run(run, ROUNDS + int(counted), EXTRA_SHARE if self.adapts else NEEDED_SHARE)
            if classification := self.classify_if_certain(run):
                return classification
        if run.obstacle or (self.adapts and self.attempt.has_possible_run):
            return self.classify_uncertain(run)
        try:
            if (classification := self.classify_uncertain(run)).evidence is Evidence.LIKELY:
                return classification
        except CannotFollow:
            if self.counted_rounds(run) < len(run.rounds):  # otherwise later rounds may be fair
                raise
        run = self.extend_run(run, self.max_rounds, EXTRA_SHARE)
        return self.classify_if_certain(run) or self.classify_uncertain(run)

    def has_growing_numbers(self, run: RepeatedRun) -> bool:
        return not self.bounds.numbers.keys().isdisjoint(run.moving_orders)

    def cycle_of_remainders(self, run: RepeatedRun) -> int:
        """Return the number of rounds after which the numbers have the same remainders again."""
        modulus = number_measures(run).modulus
        guess = find_period(run) if modulus > 1 and len(run.rounds) > MIN_ROUNDS else None
        return modulus // math.gcd(modulus, *guess.shift[len(self.bounds.orders) :]) if guess else modulus

    def counted_rounds(self, run: RepeatedRun) -> float:
        """Return the number of rounds that a guard may count, plus one period of the remainders."""
        numbers = number_measures(run)
        return numbers.max_compared + (
            numbers.moves + 2 * (self.cycle_of_remainders(run) - 1) if self.has_growing_numbers(run) else 0
        )

    # --- runs that are shown to be infinite ----------------------------------------------------------

    def classify_if_certain(self, run: RepeatedRun) -> Classification | None:
        """Classify a run that comes back to a state, or is shown to go on forever. Return None for any other."""
        if run.is_closed:
            return self.classify_closed(run)
        if len(run.rounds) > MIN_ROUNDS:
            ignored = [ignores_the_end(run, order) for order in run.moving_orders if order in self.bounds.orders]
            if not all(ignored):
                return None
            guess = find_period(run, counts=self.counts)
            try:
                most = self.max_rounds if self.counts else MAX_ROUNDS
                is_near = guess is not None and max(guess.rounds, guess.headroom) <= most
                if guess and is_near and (classification := self.classify_periodic(run, guess)):
                    return classification
            except (NotARun, SpecError, TooCostly) as failure:
                if self.counts and isinstance(failure, NeverFair):
                    raise
        return self.classify_growing(run) if self.has_growing_numbers(run) else None

    def classify_closed(self, run: RepeatedRun) -> Classification:
        """Classify a run that stops or comes back to a state. It must be fair with enough unused elements."""
        bounds = self.bounds
        loop = self.require_fair_loop(run, _loop_start(run), None)
        longer = self.with_headroom(run, bounds.orders)
        if longer is not None and not longer.is_closed:
            raise CannotFollow
        if longer is not None and longer is not run:
            self.require_fair_loop(longer, _loop_start(longer), None)
        shown = RunExcerpt(run, _loop_start(run), len(run.steps))
        given = shown.view.system.facts.domains.sizes.items() >= bounds.orders.items()
        if not given and (invented := run.system.start.tables):
            reason = (
                f"a run violates it if longer orders repeat the pattern of {join_words([f'`{n}`' for n in invented])}"
            )
        elif longer is None or bounds.counted:
            reason = order_end_reason(bounds)
        else:
            with run.system.unmetered():
                return self.classify_real_run(shown, fairness_advice(run.system.interpreter, loop, run.view.violation))
        is_near = self.candidate.start.inside or any(edge.grows for edge in self.candidate.loop)
        suspicion = Evidence.LIKELY if is_near and not self.adapts else Evidence.POSSIBLE
        return OpenRun(shown.result(), reason, bounds.doubled_orders | self.required_bounds(shown), suspicion)

    def with_headroom(self, run: RepeatedRun, orders: Mapping[str, int]) -> RepeatedRun | None:
        """Return the run with so many unused elements of these orders that more would enable no other fair step."""
        if (more := headroom(self.bounds.spec, orders)) is None:
            return None
        enough = tuple(max(top + 1 + more, size) for top, size in zip(run.tops, run.system.sizes, strict=True))
        if enough == run.system.sizes:
            return run
        longer = self.unroll_loop(max(len(run.rounds) - 1, ROUNDS * run.is_closed), enough)
        return None if longer.obstacle else longer

    def classify_periodic(self, short: RepeatedRun, guess: Period) -> Classification | None:
        """Classify a run that stays periodic for so many rounds that it does so forever. Otherwise return None."""
        rounds = int(guess.rounds)
        tops = short.view.abstract_state(short.states[-1]).tops
        sizes = [top + rounds * by + int(guess.headroom) + SPARE + 1 for top, by in zip(tops, guess.shift, strict=True)]
        run = self.unroll_loop(len(short.rounds) - 1 + rounds, [*map(max, sizes, self.source.system.sizes)])
        if run.obstacle or run.is_closed:
            return None
        long_period = find_period(run, counts=self.counts)
        used = [*enumerate(run.view.abstract_state(run.states[-1]).tops)]
        used += (element for step in run.steps for element in run.system.facts.fact_of_choices(step).elements)
        if (
            long_period is None
            or long_period.rounds
            or any(at + long_period.headroom >= run.system.sizes[order] for order, at in used)
        ):
            return None
        rests_on_sizes = self.counts and ((plain := find_period(run)) is None or plain.rounds)
        if rests_on_sizes and run.may_branch():
            return None
        # A spec may observe only the end of a long order.
        observable = [
            order for order in run.moving_orders if order in self.bounds.orders and may_observe_end(run, order)
        ]
        late = len(run.rounds) - 3
        if not all(ignores_the_end(run, order, late) for order in observable):
            return None
        # It may also observe only one length, or only the ends of several orders together.
        if len(observable) > 1 or not all(ignores_earlier_ends(run, order, late) for order in observable):
            return None
        if any(map(run.view.violation.goal, run.states[-long_period.length :])):
            return RefutedRun() if self.always_reaches_goals(run) else None
        start = len(run.steps) - long_period.length
        if self.counts and run.neglects_step_to_goal(start, without_elements=True):
            raise NeverFair(start)
        self.require_fair_loop(run, start, long_period.front)
        return self.classify_real_run(RunExcerpt(run, *long_period.first_round(run)))

    def always_reaches_goals(self, run: RepeatedRun) -> bool:
        """Return whether a periodic run that has its goal in each round also satisfies the whole property.

        The period says nothing about other clauses, nor about the numbers that other values of the clause's names bring
        in.
        """
        target = run.view.target
        has_others = len(target.property_.clauses) > 1 or any(
            not isinstance(binder.type, ty.Order | ty.Sort) for binder in target.clause.binders
        )
        middle = run.rounds[len(run.rounds) // 2]
        return not (has_others or run.has_guessed or run.misses_some_goal(middle, must_be_fair=False))

    def classify_growing(self, short: RepeatedRun) -> Classification | None:
        """Classify the run as real if its last rounds stay in a recurrent set. Otherwise return None."""
        bounds, meter = self.bounds, self.attempt.meter
        whole = {name: size for name, size in bounds.orders.items() if name in bounds.whole_orders}
        if bounds.counted or not short.system.start.is_uniform or not whole.keys().isdisjoint(short.moving_orders):
            return None
        run = self.with_headroom(short, whole) if whole else short
        start = None
        if run is None or run.moving_orders != short.moving_orders:
            return None
        try:
            with suppress(SpecError), meter.limit_work(int(EXTRA_SHARE * meter.left)):
                start = recurrent_start(run)
        except NeverFair as loop:
            if run.neglects_step_to_goal(loop.start):
                raise
        if start is None:
            return None
        checked_loop(run.system, run.execution, start, run.view.violation, lambda _: False)  # the goal must be pending
        return self.classify_real_run(RunExcerpt(run, *_first_round(run, start)))

    def classify_real_run(self, shown: RunExcerpt, hint: str = "") -> Classification:
        """Classify a real run: it is confirmed, unless more nodes stop for good than the limit allows.

        That limit is a claim of the design, since hardly any design survives the loss of all nodes.
        """
        if not self.exceeded_fault_limits(shown):
            return ConfirmedRun(shown.result(hint))
        bounds, name = self.bounds, self.attempt.name
        if stopped := bounds.exceeded_stops(shown.run.steps):
            self.attempt.notes[f"{name} needs its limit on crashes: it fails if {stopped['crashes']} nodes stop"] = None
            return RefutedRun()
        needed = ", ".join(f"{bound}={value}" for bound, value in self.required_bounds(shown).items())
        advice = "if the design need not survive them, exclude their effect with `assuming`"
        note = Note(f"this run has more faults than the instance, and needs {needed}", advice)
        return ConfirmedRun(shown.result(note_text(note, hint)))

    def exceeded_fault_limits(self, shown: RunExcerpt) -> list[str]:
        """Return the names of the limits on faults that a run exceeds.

        It does not count if the run exceeds them only by repeating a loop that a graph has within them.
        """
        stem = (edge.step.taken for edge in self.candidate.start.stem()[1])
        return [
            name for name in self.bounds.exceeded_limits(shown.run.steps if self.adapts else stem) if name != "timeouts"
        ]

    def required_bounds(self, shown: RunExcerpt) -> dict[str, int]:
        """Return the bounds that an instance needs for these steps, as far as they are larger."""
        bounds = self.bounds
        sizes = {name: size for name, size in shown.sizes.items() if size > bounds.counters[name]}
        return bounds.as_options(sizes) | bounds.exceeded_limits(shown.run.steps)

    # --- open runs ----------------------------------------------------------------------------------

    def classify_uncertain(self, run: RepeatedRun) -> OpenRun:
        """Classify as open a run that is fair so far, but is not shown to go on forever."""
        rounds = len(run.rounds) - 1
        counted = self.counted_rounds(run)
        if rounds < MIN_ROUNDS:
            return self.open_as_untried(run.obstacle, run)
        guess = find_period(run)
        cycle = max(3, self.cycle_of_remainders(run))
        is_regular = (guess is not None or not (self.adapts or self.has_growing_numbers(run))) and cycle < rounds
        if not (is_regular and self.is_fair_lately(run, cycle)):
            # Many rounds show a strongly fair step that is neglected, and few show a weakly fair one that begins late.
            windows = [rounds - rounds // 3] if self.adapts else [rounds - rounds // 3, max(3, rounds // 4)]
            if (is_regular and not self.adapts) or not all(self.is_fair_lately(run, window) for window in windows):
                raise CannotFollow
            is_regular = False
        if self.adapts and not is_regular:
            shown = RunExcerpt(run, run.rounds[0], run.rounds[min(rounds, ROUNDS)])
            result = result_with_run(shown.view, shown.run)
        else:
            shown = RunExcerpt(run, *(guess.first_round(run) if guess else run.rounds[:2]))
            result = shown.result(forever=False)
        is_too_long = run.obstacle == NO_WORK and not self.adapts and max([rounds, *run.tops]) > counted
        is_counted = rounds >= ROUNDS + counted or (is_too_long and (rounds >= ROUNDS or guess is not None))
        has_too_many_stops = bool(self.bounds.exceeded_stops(shown.run.steps))
        is_likely = is_regular and is_counted and counted <= self.max_rounds and not has_too_many_stops
        if is_likely:
            why = result.message
        elif run.obstacle == BLOCKED or (run.obstacle and is_regular and counted <= self.max_rounds):
            why = run.obstacle
        elif counted > self.max_rounds:
            why = "a step may end it later, since it computes with a number that grows"
        else:
            why = "its rounds differ by more than a shift"
        reason = prefix_fact(f"a fair run misses the goal for {rounds} rounds, and may do so forever: ", why)
        larger = {} if run.obstacle == BLOCKED else self.suggested_bounds(run)
        return OpenRun(result, reason, larger, Evidence.LIKELY if is_likely else Evidence.POSSIBLE)

    def is_fair_lately(self, run: RepeatedRun, rounds: int) -> bool:
        """Return whether so many last rounds are fair and violate the property.

        Unless they are adapted, they must also use up more.
        """
        start = run.rounds[-1 - rounds]
        before, after = run.view.abstract_state(run.states[start]), run.view.abstract_state(run.states[-1])
        if self.adapts or after.extent != before.extent:
            with suppress(NotARun):
                self.require_fair_loop(
                    run, start, [a if a < b else math.inf for a, b in zip(before.tops, after.tops, strict=True)]
                )
                return True
        return False

    def suggested_bounds(self, run: RepeatedRun) -> dict[str, int]:
        """Return bounds with headroom for twice the run, and for all that a guard may count."""
        counts = (0, number_measures(run).max_compared, self.counted_rounds(run))
        bounds = self.bounds
        least = int(max(candidate for candidate in counts if candidate < _MAX_ADVISED)) + SPARE
        tops = dict(zip(bounds.counters, run.tops, strict=True))
        sizes = {n: max(min(2 * tops[n], _MAX_ADVISED), 2 * bounds.counters[n], least) + 1 for n in run.moving_orders}
        limits = {name: max(2 * count, least) for name, count in bounds.exceeded_limits(run.steps).items()}
        return bounds.as_options(sizes) | limits or bounds.doubled_bounds

    def open_as_untried(self, obstacle: str, run: RepeatedRun | None = None) -> OpenRun:
        """Classify as open a loop that an obstacle has kept from being repeated often enough.

        Without a `run`, the result shows the way into the loop.
        """
        result = self.result_for_stem() if run is None else result_with_run(run.view, run.execution)
        reason = f"a loop after these steps may miss the goal forever, but was not tried to the end: {obstacle}"
        return OpenRun(result, reason, self.bounds.doubled_bounds)

    def open_as_unrepeated(self) -> OpenRun:
        """Classify as open, with remote evidence, a loop whose trials have failed."""
        reason = "a loop after these steps misses the goal at first; no fair way to repeat it forever was found"
        run = self.latest
        larger = self.suggested_bounds(run) if run and len(run.rounds) > 1 else self.bounds.doubled_bounds
        return OpenRun(self.result_for_stem(), reason, larger, Evidence.REMOTE)

    def result_for_stem(self) -> PropertyResult:
        """Return the result that shows the stem and the first step of the loop, which are real steps."""
        first, stem = self.candidate.start.stem()
        return result_with_run(self.source, Run(first.state, tuple(self.candidate.steps[: len(stem) + 1])))

    def require_fair_loop(self, run: RepeatedRun, start: int, front: Sequence[float] | None) -> Loop:
        """Return the loop from the state `start` on, after checking that it is fair and violates the property.

        Steps about elements from `front` on can still be taken later, unless a parameter is a table that extends to the
        end of an order: no run gets past that. Raises NotARun.
        """
        system = run.system

        def is_due(group: Group) -> bool:
            elements = system.group_parameters(group).elements
            action = system.bounds.spec.actions[group[0]]
            if front is None or all(at < front[order] for order, at in elements):
                return True
            has_table = any(system.start.is_table(parameter.type) for parameter in action.fair_parameters)
            return has_table and any(at + 1 == system.sizes[order] for order, at in elements)

        with self.attempt.meter.ignore_limit():  # or the work for the run would be lost
            return checked_loop(system, run.execution, start, run.view.violation, is_due)


class _ActionsOnlyTrial(_LoopTrial):
    """Classifies the run that takes the actions of the loop again and again, whatever states they lead to."""

    counts = True

    def add_round(self, run: RepeatedRun) -> None:
        run.repeat_actions(self.candidate.loop)

    def classify_if_certain(self, run: RepeatedRun) -> Classification | None:
        """Classify the run as the base class does, but raise EndsWith only if the end of the order refutes it.

        A run that uses up an order whose end the spec observes is not a violation. This applies only if it gets that
        far and uses up nothing else. The guard of a slow step does not count as a test for the end.
        """
        try:
            return super().classify_if_certain(run)
        except EndsWith:
            has_slow_steps = any(variable.origin is ir.Origin.SLOWING for variable in self.bounds.spec.variables)
            uses_more = (
                len(run.moving_orders) > 1 or self.has_growing_numbers(run) or self.bounds.exceeded_limits(run.steps)
            )
            if not has_slow_steps and not uses_more and find_period(run) is not None:
                raise
        return None

    def classify_or_refute(self) -> Classification:
        """Classify the run, and refute it only if all of it is known.

        Finitely many rounds say little about later ones. So it must stop, come back to a state, stay in a recurrent
        set, be periodic for good, or use up an order that ends.
        """
        with suppress(CannotFollow, *OBSTACLES):
            try:
                classification = self.classify()
                return (
                    replace(classification, evidence=Evidence.REMOTE)
                    if isinstance(classification, OpenRun)
                    else classification
                )
            except (NotARun, EndsWith) as failure:
                if (run := self.latest) is not None and not run.has_guessed:
                    is_infinite = isinstance(failure, NeverFair | EndsWith)
                    is_known = run.is_closed and not self.may_begin_again(run)
                    if is_infinite or (is_known and not run.misses_some_goal(_loop_start(run), must_be_fair=True)):
                        return RefutedRun()
        return self.open_as_unrepeated()

    def may_begin_again(self, run: RepeatedRun) -> bool:
        """Return whether a loop that has stopped may go on later with its numbers, as after the next premise."""
        actions = {edge.step.taken.action for edge in self.candidate.loop}
        has_stopped = _loop_start(run) == len(run.steps)
        return bool(actions and self.bounds.numbers) and has_stopped and run.can_go_on_with(actions)
