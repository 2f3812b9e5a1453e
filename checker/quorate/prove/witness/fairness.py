"""Whether a fair run of a small instance reaches the premise of a property and satisfies its assumptions.

A fair step that needs ever more elements of an order makes each run stop at the end of the instance. Such a run counts
only if nothing that must happen after this end can break the assumptions.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import cache

from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.liveness import fair_leaders
from quorate.language.traverse import reached
from quorate.search.liveness.fair_runs import Wanted, fair_run
from quorate.search.liveness.fair_steps import Enabled, FairSteps
from quorate.search.liveness.state_space import state_space
from quorate.support.budget import UNLIMITED

_STATES = 300  # the most in which fair runs are looked for

_Room = Mapping[int, Callable[[State], bool]]
"""For fair actions, the test that a state leaves them an element to choose. If not, a longer order may enable them."""


def has_fair_run(interpreter: Interpreter, property_: ir.Liveness, begun: Iterable[State], room: _Room) -> bool:
    """Whether such a run passes one of the states `begun`. Raises TooManyStates, Undefined and EvaluationError."""
    space = state_space(_Steps(interpreter, property_, room), UNLIMITED, most=_STATES)
    states, starts, is_assumed = space.states, set(begun), interpreter.predicate(property_.assumed)
    excluded = frozenset(n for n, a in enumerate(interpreter.spec.actions) if a.qualified in property_.excluded)
    wanted = Wanted(lambda n: states[n] in starts, lambda _: True, lambda n: is_assumed(states[n]), excluded)
    return fair_run(space.graph, space.initial, range(len(states)), wanted) is not None


class _Steps(FairSteps):
    """A fair step that a bound disables need not be taken if it is harmless for the assumptions."""

    def __init__(self, interpreter: Interpreter, property_: ir.Liveness, room: _Room) -> None:
        super().__init__(interpreter)
        self._room = room
        self._is_harmless = cache(lambda leader: _is_harmless(interpreter.spec, property_, leader))

    def enabled(self, state: State) -> Enabled:
        found = super().enabled(state)
        cut = found.cut.union((self._leaders[n], ()) for n, has_room in self._room.items() if not has_room(state))
        return replace(found, cut=frozenset(group for group in cut if not self._is_harmless(group[0])))


def _is_harmless(spec: ir.Spec, property_: ir.Liveness, leader: int) -> bool:
    """Whether the assumptions stay true in the steps of a fair action, and in all fair steps that these can affect."""
    leaders, analysis = fair_leaders(spec), Analysis(spec)
    fair = {n: action for n, action in enumerate(spec.actions) if action.fairness is not None}
    todo = [fair.pop(n) for n in [*fair] if leaders[n] == leader]
    updates: list[ir.Assign] = []
    while todo:
        action = todo.pop()
        if action.qualified in property_.excluded:
            return False
        updates += (part for part in reached(spec, action.body) if isinstance(part, ir.Assign))
        changed = {each.variable for each in updates}
        todo += [fair.pop(n) for n in [*fair] if not changed.isdisjoint(reads(spec, fair[n]))]
    return all(_stays(spec, part, updates) for x in property_.assumed for part in conjuncts(analysis.inlined(x)))


def _stays(spec: ir.Spec, formula: ir.Expr, updates: list[ir.Assign]) -> bool:
    """Whether the formula reads nothing that is updated, or is a flag or lower bound that the updates keep."""
    read = reads(spec, formula)
    relevant = [each for each in updates if each.variable in read]
    match formula:
        case ir.Binary(">" | ">=", ir.Read() as high, low) | ir.Binary("<" | "<=", low, ir.Read() as high):
            advances = all(isinstance(each.value, ir.Next) and each.value.operand == high for each in relevant)
            return advances and {each.variable for each in relevant} <= {high.name} - reads(spec, low)
        case ir.Read() | ir.Not(ir.Read()):
            wanted = isinstance(formula, ir.Read)
            return all(isinstance(each.value, ir.Const) and each.value.value is wanted for each in relevant)
        case _:
            return not relevant


def reads(spec: ir.Spec, root: ir.Expr | ir.ActionDecl) -> set[str]:
    """The constants and variables that a formula or an action reads."""
    return {part.name for part in reached(spec, root) if isinstance(part, ir.Read)}
