"""Whether steps that repeat up to a shift of orders can do so forever.

Let each round make the changes of the round before, shifted by the same distance. Then the state after k rounds is a
word u v...v w over the positions of the orders, with k copies of v, up to a constant. That a round is possible, is
fair, and keeps the goal pending, is a first-order sentence about this word. A sentence with q nested quantifiers cannot
tell 2^q copies from more (Ehrenfeucht and Fraisse), or r times as many if it sees r copies from each element. So what
is true for that many rounds is true for all.

This needs that `FormulaReach` can measure the steps and the formulas, and that the part of the word which the run has
not reached has only one letter. A run shows nothing about that part, so the constants and initial states must be
uniform.

These words are finite. So the argument assumes that the spec does not test whether an order has a last element.
"""

import math
import sys
from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from typing import NamedTuple

from quorate.language import ir
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.disproving.longer.numbers import NumberMeasures
from quorate.search.liveness.disproving.longer.reach import FormulaReach
from quorate.search.liveness.disproving.unbounded.ends import OpenTerms
from quorate.search.liveness.disproving.unbounded.facts import Element, StatePart
from quorate.search.liveness.disproving.unbounded.unrolling import RepeatedRun
from quorate.support.frozen import frozen


class _Change(NamedTuple):
    """What a step does: its action and choices, and the facts that it removes and adds."""

    action: int
    choices: frozenset[StatePart]
    removed: frozenset[StatePart]
    added: frozenset[StatePart]

    @property
    def elements(self) -> set[Element]:
        return {element for fact in self.choices | self.removed | self.added for element in fact.elements}

    def with_shift(self, shift: Callable[[Element], Element]) -> _Change:
        def of(facts: Iterable[StatePart]) -> frozenset[StatePart]:
            return frozenset(fact._replace(elements=tuple(map(shift, fact.elements))) for fact in facts)

        return _Change(self.action, of(self.choices), of(self.removed), of(self.added))


@frozen
class Period:
    """The way in which the end of a run repeats itself.

    From the state `start` on, each `length` steps repeat those before them, with a `shift` of each order. No later step
    is about the moving elements below `front`. The run goes on like this forever if it does so for `rounds` more
    rounds, with `headroom` unused elements at the end of each order.
    """

    start: int
    length: int
    shift: tuple[int, ...]
    front: tuple[float, ...]
    rounds: float
    headroom: float

    def first_round(self, run: RepeatedRun) -> tuple[int, int]:
        """Return the first and last state of the first periodic round in which the goal is pending."""
        start = max(run.rounds[0], self.start)
        violation = run.view.violation
        while violation.premise is None and start > self.start and violation.assumed(run.states[start - 1]):
            start -= 1
        return start, start + self.length


def number_measures(run: RepeatedRun) -> NumberMeasures:
    """Measure the numbers in the steps that matter for a run, for the orders in which it moves on."""
    return NumberMeasures(
        _without_idle_handlers(run),
        run.system.interpreter.instance.valuations[run.view.target.valuation],
        run.moving_orders,
    )


def find_period(run: RepeatedRun, *, counts: bool = False) -> Period | None:
    """Return the period of a run, if its last rounds differ only by a shift. `counts` is for `FormulaReach`."""
    view, end, bounds = run.view, len(run.steps), run.system.bounds
    length = end - run.rounds[-2]
    tops = [view.system.abstract_state(state, frozenset()).tops for state in run.states]
    shift = tuple(after - before for before, after in zip(tops[end - length], tops[end], strict=True))
    changes = _step_changes(run)
    last = set[Element]().union(*(change.elements for change in changes[-length:]))
    staying = last.intersection(e for change in changes[: end // 2] for e in change.elements)
    cuts = [max((at for of, at in staying if of == order), default=-1) for order in range(len(shift))]

    def shifted(element: Element) -> Element:
        order, at = element
        return order, at + shift[order] * (at > cuts[order])

    start = end - length
    while start > 0 and changes[start - 1].with_shift(shifted) == changes[start - 1 + length]:
        start -= 1
    moving = {order: [at for of, at in last - staying if of == order] for order, by in enumerate(shift) if by}
    if not moving or min(shift) < 0 or not all(moving.values()) or end - start < 3 * length:
        return None
    window = max(math.ceil((max(at) - min(at) + 1) / shift[order]) for order, at in moving.items())
    passed = [max([tops[start][order], *(at for of, at in view.fixed if of == order)]) for order in range(len(shift))]
    numbers, first = number_measures(run), len(bounds.orders)
    passed[first:] = (max(top, int(min(numbers.max_compared, sys.maxsize))) for top in passed[first:])
    done = min((min(at) - passed[order] - 1) // shift[order] for order, at in moving.items())
    needed, unused = _required_rounds_and_headroom(
        run, [view.system.facts.orders[order] for order in moving], window, numbers, counts=counts
    )
    if any(by % numbers.modulus for by in shift[first:]):  # the copies of v would differ in their remainders
        needed = math.inf
    front = tuple(min(moving[order]) - by if by else math.inf for order, by in enumerate(shift))
    return Period(start, length, shift, front, max(0, needed - done), unused)


def _step_changes(run: RepeatedRun) -> list[_Change]:
    facts = run.system.facts
    return [
        _Change(step.action, frozenset([facts.fact_of_choices(step)]), *facts.changed_facts(before, step.state))
        for step, before in zip(run.steps, run.states, strict=False)
    ]


def _required_rounds_and_headroom(
    run: RepeatedRun, moving: list[str], window: int, numbers: NumberMeasures, *, counts: bool
) -> tuple[float, float]:
    """Return the numbers of rounds and of unused elements from which on no formula can tell a difference.

    One round changes facts about the elements of `window` rounds.
    """
    system, target = run.system, run.view.target
    spec = _without_idle_handlers(run)
    start = system.start
    orders = system.bounds.orders
    if system.bounds.counted or not start.is_uniform:
        return math.inf, math.inf
    assumed = (clause for p in spec.properties if p.kind == "assume" for clause in p.clauses)  # they can end an order
    formulas = [target.clause.goal, *target.property_.assumed, *assumed]
    premises = [] if target.clause.premise is None else [target.clause.premise]
    domains = [
        binder.domain for binder in target.clause.binders if binder.domain is not None
    ]  # evaluated in the instance
    terms = OpenTerms(spec, [*formulas, *premises, *domains], orders)
    if terms.may_find_the_last or any(map(terms.occur_in, domains)):
        return math.inf, math.inf
    formulas += filter(terms.occur_in, premises)  # any other premise stays true with more elements

    def distance(names: Collection[str], beside: float) -> float:
        return FormulaReach(spec, formulas, names, counts=counts).distance(beside)

    moves = 0 if set(moving) <= orders.keys() else numbers.moves
    unused = distance(orders, 1)
    resting = {name: size for name, size in orders.items() if name not in moving}
    if resting:  # their facts are finitely many, as in a loop of the instance
        unused = min(unused, max(distance(orders.keys() & moving, 1), headroom(spec, resting) or math.inf))
    return distance(moving, window + moves) + 2 * window, unused + moves


def _without_idle_handlers(run: RepeatedRun) -> ir.Spec:
    """Return the spec of the run without the handlers of messages that it never has."""
    spec = run.spec
    stores = [(number, v.message) for number, v in enumerate(spec.variables) if v.kind in ("sent", "flying")]
    present = {kind for number, kind in stores if any(state[number] for state in run.states)}
    absent = {kind for _, kind in stores if kind not in present and spec.network_of(kind).kind != "fifo"}
    taken = [run.system.bounds.spec.actions[number] for number in {step.action for step in run.steps}]
    actions = (a for a in spec.actions if a in taken or not (a.is_handler and a.message in absent))
    return replace(spec, actions=tuple(actions))
