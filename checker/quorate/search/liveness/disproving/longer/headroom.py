"""How many more elements the orders need, so that the fair steps of a run are enabled as with unbounded orders.

A run stores finitely many elements. After them, a state is uniform, or repeats the pattern of a table, or is defined by
a first-order formula of the start. A first-order formula with q nested quantifiers that sees r elements from each one
has the same value for r * 2^q such elements as for more. So this many are enough, if the number covers the start, the
fair steps and each other step that can see further elements, and if no step can move facts about all elements. A step
counts as a whole, because each statement can continue where the last one ended.

A step can move such facts if it stores a set or map whose entries look at other elements, as in
`{j in Job | not exists k in Job: k < j and waiting[k]}`. Repeated, it may reach any distance. A number is still enough
for a run in whose states the further elements are all alike. Count the element of an entry as one more quantifier.
Then each further element of a longer order has a counterpart among that many, for which the formula of an entry has the
same value. So if these entries are alike after the step, so are those of any longer order. By induction, each longer
order has the same run, with more such elements.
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


def headroom(spec: ir.Spec, orders: Mapping[str, int], *, stays_uniform: bool = False) -> int | None:
    """Return how many more elements make orders of these sizes enable the same fair steps as unbounded ones.

    None if no number is known to be enough, or if it is too large to try. With `stays_uniform`, the number is only
    for runs in which the further elements are all alike, which the caller has to test.
    """
    start, bare = InitialFacts(spec, orders), replace(spec, actions=())
    stored = not _may_have_unstored_elements(start)
    repeated = (
        part for part in walk_with_callees(spec, spec.actions) if isinstance(part, ir.Fold | ir.Closure | ir.Recursive)
    )
    if not start.is_uniform and any(start.has_elements(part.type) for part in repeated):
        return None  # it can follow a table for any distance
    moves_entries = any(_may_move_entries(start, action, stored=stored) for action in spec.actions)
    if moves_entries and not (stays_uniform and start.is_uniform):
        return None
    measured = (a for a in spec.actions if a.fairness is not None or not stored or _looks_at_all_elements(start, a))
    steps = _UnusedElementsReach(replace(spec, actions=tuple(measured)), (), start, stored=stored)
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

    def _choice_depth(self, chosen: Iterable[ir.Binder], action: ir.ActionDecl) -> float:
        """Return 0 for a step that is not fair, because only the choices that the run makes matter."""
        return 0 if action.fairness is None else super()._choice_depth(chosen, action)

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


def _looks_at_all_elements(start: InitialFacts, action: ir.ActionDecl) -> bool:
    """Return whether a formula of an action counts or tries all elements of an order."""
    paths = cp.control_paths_of(start.spec, action)
    return any(start.is_about_all(expr) for path in paths for expr in path_expressions(path))


def _may_move_entries(start: InitialFacts, action: ir.ActionDecl, *, stored: bool) -> bool:
    """Return whether an action stores a set or map over all elements whose entries look at other elements."""
    spec, bare = start.spec, replace(start.spec, actions=())
    values = [_computed_values(path) for path in cp.control_paths_of(spec, action) if _updates_table(start, path)]
    return any(
        isinstance(part, ir.SetOf | ir.MapOf)
        and any(_ranges_over_order(start, binder) for binder in binders(part))
        and _UnusedElementsReach(bare, children(part), start, stored=stored).distance() > 1
        for part in walk_with_callees(spec, values)
    )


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
