"""How many more elements the orders need, so that the fair steps of a run are enabled as with unbounded orders.

A run stores finitely many elements. After them, a state is uniform, or repeats the pattern of a table, or is defined by
a first-order formula of the start. A first-order formula with q nested quantifiers that sees r elements from each one
has the same value for r * 2^q such elements as for more. So this many are enough, if the number covers the start, the
fair steps and the formulas of other steps about all elements, and if no step can move facts about all elements.
"""

import math
from collections.abc import Iterable, Mapping
from dataclasses import replace

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import without_unused_parts
from quorate.language.traverse import binders, children, computed_binders, walk_with_callees
from quorate.search.liveness.disproving.longer.reach import FormulaReach, path_expressions
from quorate.search.liveness.disproving.longer.start import InitialFacts

_MAX_HEADROOM = 128


def headroom(spec: ir.Spec, orders: Mapping[str, int]) -> int | None:
    """Return how many more elements make orders of these sizes enable the same fair steps as unbounded ones.

    None if no number is known to be enough, or if it is too large to try.
    """
    start, bare = InitialFacts(spec, orders), replace(spec, actions=())
    stored = not _may_have_unstored_elements(start)
    paths = [path for action in spec.actions for path in cp.control_paths_of(spec, action)]
    repeated = (
        part for part in walk_with_callees(spec, spec.actions) if isinstance(part, ir.Fold | ir.Closure | ir.Recursive)
    )
    if not start.is_uniform and any(start.has_elements(part.type) for part in repeated):
        return None  # it can follow a table for any distance
    for part in walk_with_callees(spec, [_computed_values(path) for path in paths if _updates_table(start, path)]):
        if not isinstance(part, ir.SetOf | ir.MapOf) or not any(
            _ranges_over_order(start, binder) for binder in binders(part)
        ):
            continue
        if _UnusedElementsReach(bare, children(part), start, stored=stored).distance() > 1:
            return None  # each such step can move the entries further
    fair = replace(spec, actions=tuple(action for action in spec.actions if action.fairness is not None))
    formulas = [expr for path in paths for expr in path_expressions(path) if start.is_about_all(expr)]
    steps = _UnusedElementsReach(fair, formulas, start, stored=stored)
    needed = steps.distance(max(orders.values()) if start.has_tables else 1)
    needed *= FormulaReach(bare, start.formulas, orders).distance()
    return int(needed) if needed <= _MAX_HEADROOM else None


class _UnusedElementsReach(FormulaReach):
    """The measures for the elements after the stored ones.

    Sequences and messages in transit have only stored elements, and so have all sets if they are `stored`. An operation
    on these is a finite combination of formulas about its operands, which has no further quantifier.
    """

    def __init__(self, spec: ir.Spec, formulas: Iterable[ir.Expr], start: InitialFacts, *, stored: bool) -> None:
        super().__init__(spec, formulas, start.orders)
        self._start, self._stored = start, stored
        self._is_uniform = start.is_uniform

    def _depth(self, expr: ir.Expr) -> float:
        match expr:
            case ir.InTransit() | ir.Suffix() | ir.Concat() | ir.QueueLength():
                is_finite = True
            case ir.Size(counted):
                is_finite = self._stored or isinstance(counted.type, ty.Bag)
            case ir.At(key=key) if self._is_uniform and not self._comparison_depth(key.type):
                is_finite = True  # its value has stored elements, or those of the key
            case ir.Subsets():
                is_finite = self._stored
            case ir.Fold():
                is_finite = self._stored and not self._start.is_about_all(expr) and not self._neighbour_moves(expr)
            case _:
                is_finite = False
        return self._measure_operands(expr, self._depth) if is_finite else super()._depth(expr)

    def _comparison_depth(self, type_: ty.Type) -> int:
        """Return the number of quantifiers that it takes to compare two values.

        Only keys, and members of sets that are not stored, need any.
        """
        inner = max(map(self._comparison_depth, ty.component_types(type_, self._spec)), default=0)
        match type_:
            case ty.Map(key, _):
                return inner + self._arity(key)
            case ty.Set(item) if not self._stored:
                return inner + self._arity(item)
            case _:
                return inner

    def _binder_depth(self, binder: ir.Binder) -> float:
        if self._stored and binder.domain is not None:
            return 0
        depth = super()._binder_depth(binder)
        return 1 if depth == math.inf and isinstance(binder.domain, ir.BagItems | ir.Heads) else depth


def _computed_values(path: cp.Path) -> list[ir.Expr]:
    return [*(u.value for u in path.updates), *(item.value for item in path.items if isinstance(item, cp.Define))]


def _updates_table(start: InitialFacts, path: cp.Path) -> bool:
    types = (part for update in path.updates for part in ty.types_in(update.value.type, start.spec))
    return any(isinstance(part, ty.Set | ty.Map) and start.has_elements(part) for part in types)


def _ranges_over_order(start: InitialFacts, binder: ir.Binder) -> bool:
    return binder.domain is None and start.has_elements(binder.type)


def _may_have_unstored_elements(start: InitialFacts) -> bool:
    """Return whether a set may contain elements that no step has stored."""

    def collects(part: object) -> bool:
        match part:
            case ir.SetOf():
                return any(_ranges_over_order(start, binder) for binder in part.binders)
            case ir.Binder(domain=None) | ir.ConstantDecl() | ir.VariableDecl(initial=None):
                return any(
                    isinstance(inner_type, ty.Set) and start.has_elements(inner_type)
                    for inner_type in ty.types_in(part.type, spec)
                )
            case _:
                return False

    spec = without_unused_parts(replace(start.spec, liveness=(), properties=()))
    parts = [*walk_with_callees(spec, spec)]
    computed = {id(binder) for part in parts for binder in computed_binders(part)}
    return any(collects(part) for part in parts if id(part) not in computed)
