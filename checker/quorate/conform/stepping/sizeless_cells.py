"""Cells for slices that hold for every number of unnamed elements: what depends on this number reads `SIZES`."""

from collections.abc import Collection, Iterable, Mapping, Set
from typing import Final

from quorate.conform.stepping.action_bodies import pick_binders
from quorate.conform.stepping.cells import Cell, Cells, Effect
from quorate.conform.stepping.single_step import Driver
from quorate.conform.stepping.trace_values import sorts_in
from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.traverse import binders, walk_with_callees

SIZES: Final = -1
"""A variable that no spec has."""


class SizelessCells(Cells):
    """The sizes of `growing` are unknown, and the constants in `given` are known."""

    def __init__(self, driver: Driver, domains: Domains, growing: Set[str], given: Collection[str]) -> None:
        super().__init__(driver, domains)
        self._growing, self._open = growing, {c.name for c in self._spec.constants if c.name not in given}
        self._free: set[int] = set()  # the choices of elements that some step in `effect` has left open
        self.unknown = {SIZES}
        for i, variable in enumerate(self._spec.variables):
            if variable.initial is None or self.reads([variable.initial], {}):
                self.unknown.add(i)

    def effect(self, number: int, names: Mapping[int, Value]) -> Effect:
        action = self._spec.actions[number]
        choices = (*action.parameters, *pick_binders(self._spec, action.body))
        free = [b for b in choices if b.uid not in names and b.domain is None]
        self._free |= {b.uid for b in free if sorts_in(b.type, self._spec) & self._growing}
        found = super().effect(number, names)
        if sorts_in_bounds(self._spec, free) & self._growing:
            found.inputs.add((SIZES,))
        return found

    def reads(self, exprs: Iterable[ir.Expr | None], names: Mapping[int, Value]) -> set[Cell]:
        parts = list(filter(None, exprs))
        return super().reads(parts, names) | {(SIZES,) for part in parts if self._depends_on_size(part)}

    def deciding_cells(self, formula: ir.Expr, verdict: bool, state: State, names: Env) -> set[Cell]:
        return {(SIZES,)} if self._depends_on_size(formula) else super().deciding_cells(formula, verdict, state, names)

    def _depends_on_size(self, expr: ir.Expr) -> bool:
        if isinstance(expr, ir.Read):
            return expr.name in self._open
        if isinstance(expr, ir.Local):
            return expr.uid in self._free
        return bool(
            self._driver.monitor.ranges_over(expr) or sorts_in_bounds(self._spec, binders(expr)) & self._growing
        )


def sorts_in_bounds(spec: ir.Spec, part: object) -> set[str]:
    """The sorts, orders and unbounded types whose size is in a bound of a range in this part of the spec."""
    bounds = [(each.low, each.high) for each in walk_with_callees(spec, part) if isinstance(each, ty.Range)]
    sizes = (each.of for each in walk_with_callees(spec, bounds) if isinstance(each, ir.SizeOf))
    return {name for each in sizes for name in sorts_in(each, spec)} | {
        n for _, high in bounds for n in type_bounds_read(high)
    }
