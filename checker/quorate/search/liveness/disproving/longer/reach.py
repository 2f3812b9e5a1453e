"""How far formulas can see in an order. The arguments of `headroom` and `endless/forever.py` depend on it."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import assert_never

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import counter_type_name, unbounded_types
from quorate.language.traverse import binders, children, subterms
from quorate.search.liveness.disproving.longer.numbers import is_broadcast


class Reach:
    """Measures of the steps of a spec and of some formulas, for some orders and unbounded types.

    The measures of operands that contain elements add up, because one can continue where the other ends. Only for
    alternatives is the greatest one enough.
    """

    def __init__(self, spec: ir.Spec, formulas: Iterable[ir.Expr], orders: Collection[str]) -> None:
        self._spec, self._orders = spec, orders
        self._has_numbers = any(name in orders for name in unbounded_types(spec))
        conditions = (a.fairness.where for a in spec.actions if a.fairness is not None)
        self._formulas, self._conditions = list(formulas), [each for each in conditions if each is not None]
        self._definitions = {definition.name: definition.body for definition in spec.definitions}
        self._defined: dict[int, float] = {}

    def distance(self, period: float = 1) -> float:
        """The number of elements from which on no formula can tell how many there are, if their facts have a period."""
        return (period + self._neighbours()) * 2 ** self._quantifiers()

    def _neighbours(self) -> int:
        """At least the greatest number of times that one step or formula applies `.next` or `.prev` to an element."""
        bodies = [
            [*expressions(path)] for action in self._spec.actions for path in cp.control_paths_of(self._spec, action)
        ]
        found = [max(map(self._moves, body), default=0) for body in [self._formulas, self._conditions]]
        return max(found + [sum(map(self._moves, body)) for body in bodies])

    def _moves(self, expr: ir.Expr) -> int:
        """The number of moves to a neighbour. A move by any distance counts as none: its `_depth` is infinite."""
        inner = int(self._of_operands(expr, self._moves))
        match expr := ir.as_expr_union(expr):
            case ir.Call():
                return inner + self._moves(self._definitions[expr.name])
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

    def _of_operands(self, expr: ir.Expr, measure: Callable[[ir.Expr], float]) -> float:
        operands = [(measure(each), self._arity(each.type) > 0) for each in children(expr)]
        if isinstance(expr, ir.If) or (isinstance(expr, ir.Binary) and expr.operator == "union"):
            return max(value for value, _ in operands)
        if isinstance(expr, ir.Call | ir.LetIn) or any(self._arity(binder.type) for binder in binders(expr)):
            return sum(value for value, _ in operands)
        others = max((value for value, has_elements in operands if not has_elements), default=0)
        return others + sum(value for value, has_elements in operands if has_elements)

    def _quantifiers(self) -> float:
        """At least the depth to which quantifiers over the orders are nested, with parameters, choices and maxima as
        quantifiers. Infinite if something is not first-order, such as the size of a set of elements."""
        steps = [self._of_path(path, a) for a in self._spec.actions for path in cp.control_paths_of(self._spec, a)]
        return max([0, *steps, *map(self._depth, self._formulas)])

    def _of_path(self, path: cp.Path, action: ir.ActionDecl) -> float:
        chosen = [*path.parameters, *(item.binder for item in path.items if isinstance(item, cp.Choose))]
        for item in path.items:
            if isinstance(item, cp.Define):
                self._defined[item.binder.uid] = self._depth(item.value)
        where = [action.fairness.where] if action.fairness and action.fairness.where else []
        depths = [self._depth(expr) for expr in (*expressions(path), *where)]
        depths += [self._depth(u.value) + self._compared(u.value.type) for u in path.updates if self._is_whole(u)]
        domains = sum(self._depth(binder.domain) for binder in chosen if binder.domain is not None)
        return sum(map(self._bound, chosen)) + domains + max(depths, default=0)

    def _is_whole(self, update: cp.Update) -> bool:
        """Whether an update can change any number of members or entries."""
        for part in subterms(update.value):
            made = isinstance(part, ir.Read | ir.Local | ir.Call | ir.Prefix) and self._is_collection(part.type)
            own = isinstance(part, ir.Read) and part.name == update.variable
            if (made and not own) or (isinstance(part, ir.SetOf | ir.MapOf) and any(map(self._bound, binders(part)))):
                return self._is_collection(update.value.type)
        return False

    def _depth(self, expr: ir.Expr) -> float:
        expr = ir.as_expr_union(expr)
        if isinstance(expr, ir.Binary):
            return self._of_binary(expr)
        inner = self._of_operands(expr, self._depth)
        bound = sum(map(self._bound, binders(expr)))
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
                return inner + self._compared(key.type) + (self._arity(expr.type) > 0)
            case ir.At(key=key) | ir.WithAt(key=key):
                return inner + self._compared(key.type)
            case ir.SentMatch():
                compared = max((self._compared(field.type) for field in expr.fields if field is not None), default=0)
                return inner + compared + (None in expr.fields and self._arity(expr.messages.type) > 0)
            case ir.Size(counted) | ir.QueueLength(counted):
                return math.inf if self._arity(counted.type) else inner
            case ir.First():
                return math.inf if self._arity(expr.type) else inner
            case ir.SizeOf():
                return math.inf if self._arity(expr.of) else inner
            case ir.Fold(binders=(each, _)) if is_broadcast(expr) and not self._arity(each.type):
                return inner
            case ir.InTransit() | ir.Suffix() | ir.Concat() | ir.Fold() | ir.Closure() | ir.Recursive() | ir.Subsets():
                types = [each.type for each in (expr, *children(expr))] + [each.type for each in binders(expr)]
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

    def _of_binary(self, expr: ir.Binary) -> float:
        inner = self._of_operands(expr, self._depth)
        match expr.operator:
            case "==" | "!=" | "subset":
                return inner + self._compared(expr.left.type)
            case "in":  # the quantifiers that find the element are around the condition of the set
                return inner + self._compared(expr.left.type)
            case "=>" | "<=>" | "<" | "<=" | ">" | ">=" | "+" | "-" | "*" | "union" | "intersect" | "minus":
                return inner
            case _:
                assert_never(expr.operator)

    def _compared(self, type_: ty.Type) -> int:
        """The quantifiers that it takes to compare two values."""
        return self._arity(type_) if self._is_collection(type_) else 0

    def _bound(self, binder: ir.Binder) -> float:
        """The quantifiers for a name. The elements of a stored member are close to each other, so one is enough.

        A choice among all maps or sequences chooses an element for each entry, and the instance says how many.
        """
        tables = (part for part in ty.types_in(binder.type, self._spec) if isinstance(part, ty.Map | ty.Seq))
        if self._is_collection(binder.type) or (binder.domain is None and any(map(self._arity, tables))):
            return math.inf
        arity = self._arity(binder.type)
        return min(arity, 1) if isinstance(binder.domain, ir.Read | ir.BagItems | ir.Heads) else arity

    def _arity(self, type_: ty.Type) -> int:
        """The elements in a value. An expression has no range in its type, so each integer may be one."""
        parts = ty.types_in(type_, self._spec)
        return sum(counter_type_name(p) in self._orders or (self._has_numbers and isinstance(p, ty.Int)) for p in parts)

    def _is_collection(self, type_: ty.Type) -> bool:
        """Whether a value can contain any number of elements."""
        for part in ty.types_in(type_, self._spec):
            match part:
                case ty.Set(key) | ty.Map(key, _) | ty.Seq(key, _) if self._arity(key):
                    return True
        return False


def expressions(path: cp.Path) -> Iterator[ir.Expr]:
    found = [*(binder.domain for binder in path.parameters), *(update.value for update in path.updates)]
    for item in path.items:
        match item:
            case cp.Guard(condition) | cp.Bound(condition):
                found.append(condition)
            case cp.Define(_, value):
                found.append(value)
            case cp.Check(_, value):
                found += [] if value in found else [value]
            case cp.Choose(binder, where):
                found += [binder.domain, where]
            case _:
                assert_never(item)
    return (expr for expr in found if expr is not None)
