"""How far formulas can see in an order. The arguments of `headroom` and `unbounded/forever.py` depend on it."""

import math
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import assert_never

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import counter_type_name, unbounded_types
from quorate.language.traverse import binders, children, subterms
from quorate.search.liveness.disproving.longer.numbers import is_broadcast


class FormulaReach:
    """Measures of the steps of a spec and of some formulas, for some orders and unbounded types.

    The measures of operands that contain elements add up, because one can continue where the other ends. Only for
    alternatives is the greatest one enough. Only a measure that `counts` handles the size of a set of elements.
    """

    def __init__(
        self, spec: ir.Spec, formulas: Iterable[ir.Expr], orders: Collection[str], *, counts: bool = False
    ) -> None:
        self._spec, self._orders, self._counts = spec, orders, counts
        self._has_numbers = any(name in orders for name in unbounded_types(spec))
        conditions = (condition.where for a in spec.actions for condition in a.fairness_conditions)
        self._formulas = list(formulas)
        self._conditions = [condition for condition in conditions if condition is not None]
        self._definitions = {definition.name: definition.body for definition in spec.definitions}
        self._defined: dict[int, float] = {}

    def distance(self, period: float = 1) -> float:
        """Return the number of elements from which on no formula can count them, if their facts have a period."""
        distance = (period + self._max_neighbour_moves()) * 2 ** self._max_quantifier_depth()
        return distance if distance == math.inf else math.ceil(distance)

    def _max_neighbour_moves(self) -> int:
        """Return an upper bound on how often one step or formula applies `.next` or `.prev` to an element."""
        bodies = [
            [*path_expressions(path)]
            for action in self._spec.actions
            for path in cp.control_paths_of(self._spec, action)
        ]
        counts = [max(map(self._neighbour_moves, body), default=0) for body in [self._formulas, self._conditions]]
        return max(counts + [sum(map(self._neighbour_moves, body)) for body in bodies])

    def _neighbour_moves(self, expr: ir.Expr) -> int:
        """Return the number of moves to a neighbour in an expression.

        A move by any distance counts as none, because its `_depth` is infinite.
        """
        inner = int(self._measure_operands(expr, self._neighbour_moves))
        match expr := ir.as_expr_union(expr):
            case ir.Call():
                return inner + self._neighbour_moves(self._definitions[expr.name])
            case ir.Next() | ir.Previous() | ir.Append():
                return inner + (self._arity(expr.type) > 0)
            case ir.SeqLiteral():
                return inner + len(expr.items) * (self._arity(expr.type) > 0)
            case (
                ir.Const() | ir.NoneValue() | ir.Local() | ir.Read() | ir.Old() | ir.Lift() | ir.Unwrap() | ir.FieldOf()
                | ir.Construct() | ir.WithField() | ir.At() | ir.WithAt() | ir.Not() | ir.And() | ir.Or() | ir.Binary()
                | ir.If() | ir.Quantified() | ir.SetOf() | ir.MapOf() | ir.SetLiteral() | ir.Extreme() | ir.Size()
                | ir.SizeOf() | ir.Length() | ir.Prefix() | ir.Suffix() | ir.Concat() | ir.SentMatch() | ir.Divide()
                | ir.Interval() | ir.Subsets() | ir.Fold() | ir.Closure() | ir.Recursive() | ir.Recur() | ir.BagWith()
                | ir.BagWithAll() | ir.BagWithout() | ir.BagItems() | ir.InTransit() | ir.Heads() | ir.Enqueue()
                | ir.Dequeue() | ir.QueueLength() | ir.Empty() | ir.First() | ir.LetIn() | ir.Ahead() | ir.Positions()
            ):  # fmt: skip
                return inner
            case _:
                assert_never(expr)

    def _measure_operands(self, expr: ir.Expr, measure: Callable[[ir.Expr], float]) -> float:
        """Combine the measures of the operands of an expression, by a sum or a maximum as the class describes."""
        operands = [(measure(child), self._arity(child.type) > 0) for child in children(expr)]
        if isinstance(expr, ir.If) or (isinstance(expr, ir.Binary) and expr.operator == "union"):
            return max(value for value, _ in operands)
        if isinstance(expr, ir.Call | ir.LetIn) or any(self._arity(binder.type) for binder in binders(expr)):
            return sum(value for value, _ in operands)
        others = max((value for value, has_elements in operands if not has_elements), default=0)
        return others + sum(value for value, has_elements in operands if has_elements)

    def _max_quantifier_depth(self) -> float:
        """Return an upper bound on the depth to which quantifiers over the orders are nested.

        Parameters, choices and maxima count as quantifiers. It is infinite if something is not first-order, such as the
        size of a set of elements; but see `_counting_depth`.
        """
        steps = [self._path_depth(path, a) for a in self._spec.actions for path in cp.control_paths_of(self._spec, a)]
        return max([0, *steps, *map(self._depth, self._formulas)])

    def _path_depth(self, path: cp.Path, action: ir.ActionDecl) -> float:
        chosen = [*path.parameters, *(item.binder for item in path.items if isinstance(item, cp.Choose))]
        for item in path.items:
            if isinstance(item, cp.Define):
                self._defined[item.binder.uid] = self._depth(item.value)
        where = [condition.where for condition in action.fairness_conditions if condition.where]
        depths = [self._depth(expr) for expr in (*path_expressions(path), *where)]
        depths += [
            self._depth(u.value) + self._comparison_depth(u.value.type)
            for u in path.updates
            if self._updates_many_entries(u)
        ]
        domains = sum(self._depth(binder.domain) for binder in chosen if binder.domain is not None)
        return self._choice_depth(chosen, action) + domains + max(depths, default=0)

    def _choice_depth(self, chosen: Iterable[ir.Binder], action: ir.ActionDecl) -> float:
        """Return the number of quantifiers that the parameters and choices of an action count as."""
        return sum(map(self._binder_depth, chosen))

    def _updates_many_entries(self, update: cp.Update) -> bool:
        """Return whether an update can change any number of members or entries."""
        for part in subterms(update.value):
            made = isinstance(part, ir.Read | ir.Local | ir.Call | ir.Prefix) and self._is_collection(part.type)
            is_old_value = isinstance(part, ir.Read) and part.name == update.variable
            if (made and not is_old_value) or (
                isinstance(part, ir.SetOf | ir.MapOf) and any(map(self._binder_depth, binders(part)))
            ):
                return self._is_collection(update.value.type)
        return False

    def _depth(self, expr: ir.Expr) -> float:
        """Return an upper bound on the nesting of quantifiers over the orders in an expression."""
        expr = ir.as_expr_union(expr)
        if isinstance(expr, ir.Binary):
            return self._binary_depth(expr)
        inner = self._measure_operands(expr, self._depth)
        bound = sum(map(self._binder_depth, binders(expr)))
        match expr:
            case ir.Local():
                return self._defined.get(expr.uid, 0)
            case ir.Call():
                return inner + self._depth(self._definitions[expr.name])
            case ir.SetOf(binders=(binder,), item=ir.Local() as item) if item.uid == binder.uid and bound < math.inf:
                return inner  # its condition takes the place of each test for membership
            case ir.Quantified() | ir.SetOf() | ir.MapOf():
                return inner + bound
            case ir.Extreme():
                return inner + 2 * bound
            case ir.At(key=key) if self._arity(key.type):  # an entry relates its key to the elements of its value
                return inner + self._comparison_depth(key.type) + (self._arity(expr.type) > 0)
            case ir.At(key=key) | ir.WithAt(key=key):
                return inner + self._comparison_depth(key.type)
            case ir.SentMatch():
                compared = max(
                    (self._comparison_depth(field.type) for field in expr.fields if field is not None), default=0
                )
                return inner + compared + (None in expr.fields and self._arity(expr.messages.type) > 0)
            case ir.Size(counted) | ir.QueueLength(counted):
                return math.inf if self._arity(counted.type) else inner
            case ir.First():
                return math.inf if self._arity(expr.type) else inner
            case ir.SizeOf():
                return math.inf if self._arity(expr.of) else inner
            case ir.Fold(binders=(fold_binder, _)) if is_broadcast(expr) and not self._arity(fold_binder.type):
                return inner
            case ir.InTransit() | ir.Suffix() | ir.Concat() | ir.Fold() | ir.Closure() | ir.Recursive() | ir.Subsets():
                types = [part.type for part in (expr, *children(expr))] + [
                    name_binder.type for name_binder in binders(expr)
                ]
                return math.inf if any(map(self._arity, types)) else inner
            case (
                ir.Const() | ir.NoneValue() | ir.Read() | ir.Old() | ir.Lift() | ir.Unwrap() | ir.FieldOf()
                | ir.Construct() | ir.WithField() | ir.Not() | ir.And() | ir.Or() | ir.If() | ir.SetLiteral()
                | ir.SeqLiteral() | ir.Next() | ir.Previous() | ir.Length() | ir.Append() | ir.Prefix() | ir.Divide()
                | ir.Interval() | ir.Recur() | ir.BagWith() | ir.BagWithAll() | ir.BagWithout() | ir.BagItems()
                | ir.Heads() | ir.Enqueue() | ir.Dequeue() | ir.Empty() | ir.LetIn() | ir.Ahead() | ir.Positions()
            ):  # fmt: skip
                return inner
            case _:
                assert_never(expr)

    def _binary_depth(self, expr: ir.Binary) -> float:
        if (counting := self._counting_depth(expr)) is not None:
            return counting
        inner = self._measure_operands(expr, self._depth)
        match expr.operator:
            case "==" | "!=" | "subset":
                return inner + self._comparison_depth(expr.left.type)
            case "in":  # the quantifiers that find the element are around the condition of the set
                return inner + self._comparison_depth(expr.left.type)
            case "=>" | "<=>" | "<" | "<=" | ">" | ">=" | "+" | "-" | "*" | "union" | "intersect" | "minus":
                return inner
            case _:
                assert_never(expr.operator)

    def _counting_depth(self, expr: ir.Binary) -> float | None:
        """Return the depth of a comparison of the size of a set with a number k, or None for any other expression.

        A quantifier chooses one element, which cuts a word in two and so doubles the distance. This comparison chooses
        at most k + 1 elements, which cut it into k + 2 parts.
        """
        match expr.left, expr.right:
            case (ir.Size(counted), ir.Const(int(most))) | (ir.Const(int(most)), ir.Size(counted)):
                is_plain_set = isinstance(counted.type, ty.Set) and self._arity(counted.type) == 1
                if self._counts and is_plain_set and expr.operator in ("==", "!=", "<", "<=", ">", ">="):
                    return self._depth(counted) + math.log2(abs(most) + 2)
        return None

    def _comparison_depth(self, type_: ty.Type) -> int:
        """Return the number of quantifiers that it takes to compare two values."""
        return self._arity(type_) if self._is_collection(type_) else 0

    def _binder_depth(self, binder: ir.Binder) -> float:
        """Return the number of quantifiers that a bound name counts as.

        The elements of a stored member are close to each other, so one is enough. A choice among all maps or sequences
        chooses an element for each entry, and the instance says how many.
        """
        tables = (part for part in ty.types_in(binder.type, self._spec) if isinstance(part, ty.Map | ty.Seq))
        if self._is_collection(binder.type) or (binder.domain is None and any(map(self._arity, tables))):
            return math.inf
        arity = self._arity(binder.type)
        return min(arity, 1) if isinstance(binder.domain, ir.Read | ir.BagItems | ir.Heads) else arity

    def _arity(self, type_: ty.Type) -> int:
        """Return the number of elements of the orders in a value of this type.

        An expression has no range in its type, so each integer may be one.
        """
        parts = ty.types_in(type_, self._spec)
        return sum(counter_type_name(p) in self._orders or (self._has_numbers and isinstance(p, ty.Int)) for p in parts)

    def _is_collection(self, type_: ty.Type) -> bool:
        """Return whether a value can contain any number of elements."""
        for part in ty.types_in(type_, self._spec):
            match part:
                case ty.Set(key) | ty.Map(key, _) | ty.Seq(key, _) if self._arity(key):
                    return True
        return False


def path_expressions(path: cp.Path) -> Iterator[ir.Expr]:
    exprs = [*(binder.domain for binder in path.parameters), *(update.value for update in path.updates)]
    for item in path.items:
        match item:
            case cp.Guard(condition) | cp.Bound(condition):
                exprs.append(condition)
            case cp.Define(_, value):
                exprs.append(value)
            case cp.Check(_, value):
                exprs += [] if value in exprs else [value]
            case cp.Choose(binder, where):
                exprs += [binder.domain, where]
            case _:
                assert_never(item)
    return (expr for expr in exprs if expr is not None)
