"""Whether the spec observes the end of an order that a loop uses up. Then the order is finite in the real system.

Only an open term (`analyses/open_terms.py`) can depend on the end. One that needs a stored element to be near the end
shows when the run is repeated in a short order. One that finds the last element by itself has the same value in all
finite orders, so only its form can show it.
"""

from collections import deque
from collections.abc import Collection, Iterable
from dataclasses import replace

from quorate.interpret.interpreter import State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.open_terms import (
    Polarity,
    compared_operands,
    open_orders,
    step_formulas_with_polarity,
    subterms_with_polarity,
)
from quorate.language.traverse import binders, children, computed_binders, subterms
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.disproving.longer.resizing import label_of, replay_prefix
from quorate.search.liveness.disproving.unbounded.unrolling import RepeatedRun
from quorate.search.liveness.disproving.unbounded.view import ClauseView

_ROUNDS = 3  # for which the short order has headroom
_MAX_STATES = 2_000  # that fair steps reach at the end of the short order


class EndsWith(Exception):
    """Raised if a loop uses up the order in the argument, and the spec goes on differently at its end."""


class OpenTerms:
    """The open terms for some orders, in the steps of a spec and in further formulas."""

    def __init__(self, spec: ir.Spec, formulas: Iterable[ir.Expr], orders: Collection[str]) -> None:
        self._finiteness = Finiteness(spec, frozenset(orders))
        actions = (replace(action, body=(*action.body, *action.ghost_updates)) for action in spec.actions)
        roots = [signed_formula for action in actions for signed_formula in step_formulas_with_polarity(spec, action)]
        roots += ((formula, True) for formula in formulas)
        inlined = self._finiteness.analysis.inline_calls
        self._terms = [part for root, wanted in roots for part in subterms_with_polarity(inlined(root), wanted)]
        built = (x for x, _ in self._terms if isinstance(x, ir.SetOf | ir.MapOf) and self._tries_all(x))
        self._collects = not all(map(self._finiteness.has_finite_parts, built))

    @property
    def has_any(self) -> bool:
        return any(self._is_open(x, wanted) for x, wanted in self._terms)

    def occur_in(self, formula: ir.Expr) -> bool:
        """Return whether a formula, which is one of the further ones, has an open term."""
        return any(
            self._is_open(*part)
            for part in subterms_with_polarity(self._finiteness.analysis.inline_calls(formula), True)
        )

    @property
    def may_find_the_last(self) -> bool:
        """Whether one is within a term about all elements, or computes a value from all of them, as `max` does."""
        outer = [x for x, _ in self._terms if binders(x) and (self._may_try_all(x) or self._is_open(x))]
        inner = (part for x in outer for child in children(x) for part in subterms(child))
        computing = (x for x in outer if not isinstance(x, ir.Quantified))
        return any(map(self._is_open, (*inner, *computing)))

    def _is_open(self, x: ir.Expr, wanted: Polarity = None) -> bool:
        """Return whether a term can depend on the end of an order.

        Unless a collection is built from all elements, each set has only the few that steps have put there.
        """
        can_be = self._collects or self._tries_all(x) or self._compares_maps(x)
        return can_be and bool(open_orders(self._finiteness, x, wanted))

    def _compares_maps(self, x: ir.Expr) -> bool:
        parts = (part for operand in compared_operands(x) for part in self._finiteness.contained_types(operand.type))
        return any(isinstance(part, ty.Map) and self._finiteness.unbounded_orders_in(part.key) for part in parts)

    def _may_try_all(self, x: ir.Expr) -> bool:
        """Return whether a name of the expression ranges over a whole order, or over a set that may reach its end."""
        names = [binder for binder in binders(x) if binder not in computed_binders(x)]
        return self._tries_all(x) or (self._collects and bool(self._finiteness.unbounded_binders(names, None)))

    def _tries_all(self, x: ir.Expr) -> bool:
        """Return whether a name of the expression ranges over a whole order."""
        whole = (binder for binder in binders(x) if binder.domain is None and binder not in computed_binders(x))
        return any(self._finiteness.unbounded_orders_in(binder.type) for binder in whole)


def may_observe_end(run: RepeatedRun, order: str) -> bool:
    """Return whether the steps or the goal have an open term for an order."""
    return OpenTerms(run.spec, [run.view.target.clause.goal], [order]).has_any


def ignores_the_end(run: RepeatedRun, order: str, rounds: int = _ROUNDS) -> bool:
    """Return whether the spec is shown to behave the same if an order ends after these rounds.

    Raises EndsWith if it behaves differently. A position that lags behind reaches the end only after the run has
    stopped. So if there are open terms, this also tries all schedules of the fair steps, from each state of the run
    that has the last element.
    """
    return _ignores_end_at(run, order, _greatest_elements(run, order)[run.rounds[rounds]], run.rounds[rounds - _ROUNDS])


def ignores_earlier_ends(run: RepeatedRun, order: str, rounds: int) -> bool:
    """Return whether the spec also ignores the end of each shorter order that fits the instance and the stem."""
    tops = _greatest_elements(run, order)
    start = run.rounds[0]
    lasts = range(max(run.system.bounds.orders[order] - 1, tops[start]), tops[run.rounds[rounds]])
    try:
        return all(_ignores_end_at(run, order, last, start) for last in lasts)
    except EndsWith:  # the longer order ignores its end, so the loop may still be real
        return False


def _greatest_elements(run: RepeatedRun, order: str) -> list[int]:
    """Return the greatest element of an order in each state of a run."""
    number = run.system.facts.orders.index(order)
    return [run.view.abstract_state(state).tops[number] for state in run.states]


def _ignores_end_at(run: RepeatedRun, order: str, last: int, start: int) -> bool:
    """Return whether the spec ignores the end of an order with this last element, from the state `start` on.

    Raises EndsWith.
    """
    system = run.system
    sizes = (last + 1 if name == order else size for name, size in zip(system.facts.orders, system.sizes, strict=True))
    short = ClauseView(system.with_sizes(sizes), run.view.target)
    is_open = may_observe_end(run, order)
    if (part := replay_prefix(Run(run.states[0], tuple(run.steps[:-1])), short.system.interpreter)) is None:
        return not is_open
    both, pairs = _ShortLongComparison(short, run, order), list(zip(part.states, run.states, strict=False))
    for pair in pairs[start:]:
        both.successors(*pair)
    if not is_open:
        return True
    first = next(at for at, top in enumerate(_greatest_elements(run, order)) if at >= run.rounds[0] and top >= last)
    at_the_end = both.reachable_pairs([*pairs[first:], pairs[-1]])
    if len(at_the_end) >= _MAX_STATES:
        return False
    # Other steps may make the goal of `eventually always` false again, so the run need not be harmless.
    return not any(
        run.view.violation.again(b) and not short.violation.again(a) for a, b in both.reachable_pairs(pairs[-1:])
    )


class _ShortLongComparison:
    """Pairs of a state with a short order and its counterpart in the system of a run."""

    def __init__(self, short: ClauseView, run: RepeatedRun, order: str) -> None:
        self._short = short
        self._long = run.view
        self._order = order
        self._attempt = run.attempt
        self._counterparts = Counterparts(short.system.interpreter, run.system)

    def reachable_pairs(self, starts: Collection[tuple[State, State]]) -> set[tuple[State, State]]:
        """Return the pairs that fair steps reach, up to a limit. Raises EndsWith."""
        seen, todo = set(starts), deque(starts)
        while todo and len(seen) < _MAX_STATES:
            self._attempt.count_state()
            new = [pair for pair in self.successors(*todo.popleft()) if pair not in seen]
            seen.update(new)
            todo.extend(new)
        return seen

    def successors(self, state: State, counterpart: State) -> list[tuple[State, State]]:
        """Return the pair of states after each fair step, unless the long system has the goal there.

        Raises EndsWith if only the short one has the goal, or a fair step that the long one lacks or does not force.
        """
        if self._long.violation.goal(counterpart):
            return []
        if self._short.violation.goal(state):
            raise EndsWith(self._order)
        fair = [fair_step.taken for fair_step in self._short.system.enabled(state).steps if fair_step.group is not None]
        unfair = {
            label_of(fair_step.taken)
            for fair_step in self._long.system.enabled(counterpart).steps
            if fair_step.group is None
        }
        pairs = []
        for step, other in zip(fair, self._counterparts.step_counterparts(fair, counterpart), strict=True):
            if other is None or label_of(step) in unfair or not self._counterparts.agree(step.state, other):
                raise EndsWith(self._order)
            if not self._long.violation.goal(other):
                pairs.append((step.state, other))
        return pairs
