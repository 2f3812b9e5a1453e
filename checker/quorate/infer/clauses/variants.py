"""Variants of a counterexample to induction: states that differ from it at random, and fail for the same reason.

Most of a solver's counterexample is arbitrary, and violates many true clauses that no proof needs. The clause that is
missing is false in the variants too, and these others are not.
"""

import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial

from quorate.infer.clauses.blocks import StateBlock
from quorate.infer.clauses.core import CConditions, int32_array
from quorate.infer.clauses.definedness import Definedness
from quorate.infer.clauses.gates import FALSE, MAX_REGISTERS, Gate, GateList
from quorate.infer.clauses.tables import NoTableFormError
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids, walk_parts

VARIANTS = ((0, 4), (1, 4), (2, 0), (3, 0), (0, 0), (5, 0), (6, 4), (7, 4), (0, 1), (9, 0), (10, 2), (11, 0))
"""For each variant, the number of the state that it comes from, and the odds to 4 that a cell is cleared. Some variants
lack all that they can, and others are full. The chains are short, because in a long one the cause itself can move."""

WORK_PER_VARIANT = 6_000_000
"""A unit takes about 3 ns. With less, more cells of a large state keep the values that the solver chose."""


class Variation:
    def __init__(self, gates: GateList, rng: random.Random) -> None:
        self._gates, self._rng, self._defined = gates, rng, Definedness(gates.spec)
        self._failures = cache(lambda goal, action: list(self._failure_gates(goal, action)))

    def variants(
        self,
        copies: Callable[[int], StateBlock],
        goal: ir.Expr | None,
        action: ir.ActionDecl | None,
        facts: Iterable[int],
    ) -> StateBlock:
        """A state, and variants in which the goal still fails and those of the facts stay true that are so now.

        The goal fails after a step of the action, or else in the state itself. Without a goal, the step is undefined.
        If this is not so in the state, there are no variants.
        """
        state = copies(1)

        def is_true(gate: int) -> bool:
            return not any(state.violations(gate))

        failure = next(filter(is_true, self._failures(goal, action)), None)
        if failure is None:
            return state
        gates = [self._fix_witnesses(failure, is_true), *filter(is_true, dict.fromkeys(facts))]
        read = [self._gates.inputs(gate) >> MAX_REGISTERS for gate in gates]
        reads = bytes(each >> table & 1 for table in range(len(self._gates.tables.keys)) for each in read)
        conditions, block = CConditions(int32_array(gates), reads, len(gates)), copies(1 + len(VARIANTS))
        for number, (parent, clear_odds) in enumerate(VARIANTS, 1):
            block.vary(number, parent, conditions, self._rng.getrandbits(64), clear_odds, WORK_PER_VARIANT)
        return block

    def _fix_witnesses(self, gate: int, is_true: Callable[[int], bool]) -> int:
        """A true formula with fixed witnesses, so that the same elements play the same parts in all variants."""
        gates = self._gates
        operation, a, b, c = gates.listed[gate]
        if operation is Gate.AND:
            return gates.and_gate(self._fix_witnesses(a, is_true), self._fix_witnesses(b, is_true))
        if operation is Gate.NOT and gates.listed[a][0] is Gate.AND:
            return self._fix_witnesses(next(filter(is_true, map(gates.not_gate, gates.listed[a][1:3]))), is_true)
        if operation is not Gate.SOME:
            return gate

        def at(value: int, body: int) -> int:
            chosen = gates.equal(ty.Int(), gates.gate(Gate.REGISTER, a), gates.constant(value))
            return gates.gate(Gate.SOME, a, b, gates.and_gate(chosen, body))

        witness = next((k for k in sorted(range(-128, 128), key=abs) if is_true(at(k, c))), None)
        return gate if witness is None else at(witness, self._fix_witnesses(c, lambda part: is_true(at(witness, part))))

    def _failure_gates(self, goal: ir.Expr | None, action: ir.ActionDecl | None) -> Iterator[int]:
        """A gate for each way in which the goal can be false or undefined, or without a goal, the step undefined."""
        gates, start = self._gates, CircuitTranslator(self._gates, {})
        for formula in (goal,) if goal is None else (goal, self._defined.condition_for(goal)):
            if action is None and formula is not None:
                with suppress(NoTableFormError):
                    yield gates.not_gate(start.wire(formula))
            for path in cp.control_paths_of(gates.spec, action) if action else ():
                with suppress(NoTableFormError):
                    yield start.exists_choice(
                        path.parameters, None, partial(self._path_fails, formula, path, path.items)
                    )

    def _path_fails(
        self, goal: ir.Expr | None, path: cp.Path, items: Sequence[cp.Item], wiring: CircuitTranslator
    ) -> int:
        """Whether the rest of a path can be taken and makes the goal false, or without a goal, is undefined."""
        gates = self._gates

        def undefined(*values: ir.Expr) -> int:
            defined = (wiring.wire(self._defined.condition_for(value)) for value in values)
            return gates.not_gate(gates.and_all(defined)) if goal is None else FALSE

        if not items and goal is None:
            return undefined(*(each.value for each in path.updates))
        if not items and goal is not None:
            after = replace(wiring, written={each.variable: wiring.wire(each.value) for each in path.updates})
            return gates.and_gate(self._is_within_orders(wiring, path.updates), gates.not_gate(after.wire(goal)))
        item, rest = items[0], partial(self._path_fails, goal, path, items[1:])
        if isinstance(item, cp.Choose):
            return wiring.exists_choice((item.binder,), item.where, rest)
        if isinstance(item, cp.Define):
            then = rest(wiring.bind(item.binder, wiring.wire(item.value)))
            return gates.or_gate(undefined(item.value), gates.and_gate(self._is_within_orders(wiring, item), then))
        if isinstance(item, cp.Guard):
            return gates.or_gate(undefined(item.condition), gates.and_gate(wiring.wire(item.condition), rest(wiring)))
        return rest(wiring)

    def _is_within_orders(self, wiring: CircuitTranslator, part: object) -> int:
        """Whether no `next` passes the end of its order."""
        gates = self._gates
        steps = [e for e in walk_parts(part) if isinstance(e, ir.Next) and free_uids(e) <= wiring.names.keys()]
        return gates.and_all(
            gates.less_than(wiring.wire(e), gates.gate(Gate.ELEMENTS, gates.tables.domain(e.type))) for e in steps
        )
