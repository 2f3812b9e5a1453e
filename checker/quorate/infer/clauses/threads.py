"""What the search knows about processes: sets of positions as atoms, and the positions at which each field is set.

A fact about a thread is mostly true along a stretch of its process. So a clause about one position is widened to the
neighbouring ones at which the sample confirms it, and one lemma replaces one for each position, or for each pair.
All results are only candidates.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cache

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.defaults import default_value
from quorate.language.ir import build
from quorate.language.threads import PositionTest, merge_position_tests, pause_positions
from quorate.language.traverse import with_fresh_uids

_FIELD_COST = 0.5
"""The cost of a clause that says where a field is set. It is low, because each step keeps it by itself."""


def thread_value(make: ExpressionMaker, variable: str, keys: tuple[ir.Binder, ...]) -> ir.Expr:
    value = make.read(next(each for each in make.spec.variables if each.name == variable))
    for key in keys:
        value = build.at(value, make.reference(key))
    return value


def position_atoms(make: ExpressionMaker) -> Iterator[tuple[tuple[ir.Binder, ...], PositionTest]]:
    """Tests for each position, each pause, and all that only follows a position. Each has its parameters."""
    for process in make.spec.processes:
        keys = tuple(make.binder(each.type) for each in process.parameters)
        successors, everywhere = _successors(make.spec, process), range(len(process.positions))
        sets = [frozenset({each}) for each in everywhere]
        sets += (values for _, values in pause_positions(process))
        sets += (frozenset(everywhere) - _find_positions_avoiding(successors, each) for each in everywhere[1:])
        position = thread_value(make, process.variable, keys)
        yield from ((keys, PositionTest(process, position, values)) for values in dict.fromkeys(sets))


def field_clauses(make: ExpressionMaker) -> Iterator[Conjecture]:
    """The clauses that each field is blank where no later step reads it, and otherwise has a value."""
    for process in make.spec.processes:
        keys = tuple(make.binder(each.type) for each in process.parameters)
        position = thread_value(make, process.variable, keys)
        for field in (each for each in process.fields if each.kind not in ("variable", "attempt")):
            value = thread_value(make, field.variable, keys)
            live = frozenset(number for number, each in enumerate(process.positions) if field.variable in each.live)
            is_live = PositionTest(process, position, live)
            blank = default_value(value.type, make.span)
            is_blank = build.not_(value) if value.type == ty.Bool() else build.compare(value, "==", blank)
            claims = {"blank": build.any_of([is_blank, is_live.formula])}
            if field.is_wrapped:
                claims["set"] = build.any_of([is_live.negation.formula, build.not_(is_blank)])
            for word, claim in claims.items():
                formula = with_fresh_uids(build.quantified("forall", keys, claim))
                yield Conjecture(f"{word} {field.variable}", formula, _FIELD_COST, is_derived=True)


def _successors(spec: ir.Spec, process: ir.Process) -> list[set[int]]:
    found: list[set[int]] = [set() for _ in process.positions]
    for step in (action.process_step for action in spec.actions):
        if step is not None and step.process == process.qualified:
            found[step.position].update(step.targets)
    return found


def _find_positions_avoiding(successors: list[set[int]], avoided: int) -> set[int]:
    found = [ir.IDLE]
    for position in found:  # the list grows
        found += sorted(successors[position].difference(found, [avoided]))
    return set(found)


class ClauseWidener:
    """Widens the clauses of one spec. `is_true` tests a closed formula in the sample."""

    def __init__(self, spec: ir.Spec, is_true: Callable[[ir.Expr], bool]) -> None:
        self._spec, self._is_true = spec, is_true
        self._successors = cache(lambda process: _successors(spec, process))

    def widen(self, formula: ir.Expr) -> ir.Expr | None:
        """A stronger clause that makes the same claim at more positions, if there is one."""
        if not isinstance(formula, ir.Quantified) or formula.kind != "forall" or formula.where is not None:
            return self._widen_body(formula, lambda body: body)
        return self._widen_body(formula.body, lambda body: replace(formula, body=body))

    def _widen_body(self, body: ir.Expr, close: Callable[[ir.Expr], ir.Expr]) -> ir.Expr | None:
        literals = merge_position_tests(self._spec, [*_literals(body)], is_conjunction=False)
        first, refuted = list(literals), set[tuple[int, int]]()

        def clause(items: list[ir.Expr | PositionTest]) -> ir.Expr:
            kept = (each for each in items if not isinstance(each, PositionTest) or each.values)
            parts = [build.not_(x.negation.formula) if isinstance(x, PositionTest) else x for x in kept]
            return close(build.any_of(parts or [build.boolean(False, body.span)]))

        before = None
        while literals != before:  # the threads take turns, so that none leaves the others without room
            before = list(literals)
            for number, test in enumerate(before):
                for value in self._border(test) if isinstance(test, PositionTest) else ():
                    if (number, value) not in refuted and isinstance(now := literals[number], PositionTest):
                        only_here = now.with_values(frozenset({value})).negation
                        if self._is_true(clause([*literals[:number], only_here, *literals[number + 1 :]])):
                            literals[number] = now.with_values(now.values - {value})
                        else:
                            refuted.add((number, value))
        return None if literals == first else with_fresh_uids(clause(literals))

    def _border(self, exempt: PositionTest) -> list[int]:
        """The positions that a clause exempts, and that are one step away from those at which it makes its claim."""
        successors, claimed = self._successors(exempt.process), exempt.negation.values
        later = {target for position in claimed for target in successors[position]}
        return [each for each in sorted(exempt.values) if each in later or successors[each] & claimed - {ir.IDLE}]


def _literals(clause: ir.Expr) -> Iterator[ir.Expr]:
    match clause:
        case ir.Or(items):
            parts = [*items]
        case ir.Binary("=>", premise, claim):
            parts = [build.negate(premise), claim]
        case ir.Not(ir.And(items)):
            parts = [*map(build.negate, items)]
        case _:
            yield clause
            return
    for part in parts:
        yield from _literals(part)
