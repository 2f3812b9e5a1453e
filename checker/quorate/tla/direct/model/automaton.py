"""Any temporal formula as one more variable and some fairness conditions, by the tableau of Manna and Pnueli.

A state of the automaton is the set of formulas that the rest of the run must satisfy. For `<>(P /\\ <>Q)`, it begins
with that formula, goes to `{<>Q}` in a state with P, and to `{}` in one with Q. A run must not keep a `<>` forever.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from quorate.tla.direct.model.graph import Code, Graph, Node
from quorate.tla.direct.model.temporal import AllOf, Always, AnyOf, Atom, Eventually, Fairness, Formula
from quorate.tla.errors import TooLarge

_MAX_TRANSITIONS = 5000
type _Obligations = frozenset[Formula]


class _Transition(NamedTuple):
    atoms: tuple[Atom, ...]
    target: _Obligations


class Automaton:
    """The tableau of some formulas. The number of its state is in `variable`, which is 0 at first."""

    def __init__(self, graph: Graph, formulas: Sequence[Formula]) -> None:
        self._graph = graph
        self.variable = graph.variable(Automaton)
        self._seen = dict.fromkeys(formulas)  # gives sets of formulas an order that does not depend on hashes
        self._states: dict[_Obligations, int] = {frozenset(formulas): 0}
        self._moves: dict[tuple[int, int], list[tuple[Atom, ...]]] = {}
        todo, count = [*self._states], 0
        for source in todo:
            for atoms, target in self._transitions(tuple(filter(source.__contains__, self._seen)), frozenset()):
                if (count := count + 1) > _MAX_TRANSITIONS:
                    raise TooLarge("a temporal formula has too many cases", None, "check its parts separately")
                if target not in self._states:
                    todo.append(target)
                key = self._states[source], self._states.setdefault(target, len(self._states))
                self._moves.setdefault(key, []).append(atoms)

    def _transitions(self, todo: tuple[Formula, ...], done: _Obligations) -> Iterator[_Transition]:
        """Yield the ways to satisfy formulas: what the next step must satisfy, and what is left for later."""
        if not todo:
            yield _Transition((), frozenset())
            return
        first, rest = todo[0], todo[1:]
        for now, later in [((), ())] if first in done else self._expand(first):
            self._seen |= dict.fromkeys(later)
            for atoms, target in self._transitions((*now, *rest), done | {first}):
                yield _Transition((first, *atoms) if isinstance(first, Atom) else atoms, target.union(later))

    def _expand(self, formula: Formula) -> list[tuple[tuple[Formula, ...], tuple[Formula, ...]]]:
        """Return the ways to satisfy a formula, as pairs of what must hold now and from the next state on."""
        match formula:
            case Atom():
                return [((), ())]
            case AllOf(parts):
                return [(parts, ())]
            case AnyOf(parts):
                return [((each,), ()) for each in parts]
            case Always(part):
                return [((part,), (formula,))]
            case Eventually(part):
                return [((part,), ()), ((), (formula,))]
            case Fairness(is_enabled, is_taken, is_strong):
                disabled = Atom(self._graph.negation(is_enabled))
                rests = Eventually(Always(disabled)) if is_strong else Always(Eventually(disabled))
                return [((rests,), ()), ((Always(Eventually(Atom(is_taken, False))),), ())]

    def _state_test(self, state: int) -> Node:
        return self._graph.node(Code.SAME, self.variable, self._graph.literal(state))

    def _move_guard(self, ways: Sequence[Sequence[Atom]], *, of_steps: bool) -> Node:
        """Return the test that all atoms of some way hold. Atoms about steps count only with `step_counterparts`."""
        tests = ([each.test for each in way if of_steps or each.on_stuttering is None] for way in ways)
        return self._graph.disjunction(map(self._graph.conjunction, tests))

    def product(self, step: Node) -> Node:
        """Return the statement for a step together with each move that fits it. The step must include stuttering."""
        g, moves = self._graph, list[Node]()
        for (source, target), ways in self._moves.items():
            move = g.node(Code.ASSIGN, g.primed(self.variable), g.literal(target))
            before, after = (self._move_guard(ways, of_steps=each) for each in (False, True))
            moves.append(g.node(Code.ALL, self._state_test(source), before, move, step, after))
        return g.node(Code.ANY, *moves)

    def fairness(self) -> Iterator[Fairness]:
        """Yield the acceptance conditions as fairness.

        A run must fulfil each `<>`, and can stop only where stuttering keeps the automaton in its state.
        """
        g, stays = self._graph, list[Node]()
        for promise in (each for each in self._seen if isinstance(each, Eventually)):
            waiting = (self._state_test(number) for state, number in self._states.items() if promise in state)
            yield Fairness(g.disjunction(waiting), g.false)
        for (source, target), ways in self._moves.items():
            idle = [way for way in ways if source == target and all(each.on_stuttering is not False for each in way)]
            stays += [g.conjunction([self._state_test(source), self._move_guard(idle, of_steps=False)])] * bool(idle)
        yield Fairness(g.negation(g.disjunction(stays)), g.true)
