"""How far formulas can see in an order. The proof that a run repeats forever depends on it (see `forever`)."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.endless import parts
from quorate.language.traverse import binders, children, subterms


class Reach:
    """Measures of the steps of a spec and of some formulas, for some orders."""

    def __init__(self, spec: ir.Spec, formulas: Iterable[ir.Expr], orders: Collection[str]) -> None:
        self._spec, self._orders = spec, [ty.Order(name) for name in orders]
        conditions = (a.fairness.where for a in spec.actions if a.fairness is not None)
        self._formulas, self._conditions = list(formulas), [each for each in conditions if each is not None]
        self._definitions = {definition.name: definition.body for definition in spec.definitions}
        self._defined: dict[int, float] = {}

    def neighbours(self) -> int:
        """At least the greatest number of times that one step or formula applies `.next` or `.prev` to an element."""
        bodies = [[*_expressions(path)] for action in self._spec.actions for path in cp.paths(self._spec, action)]
        found = [max(map(self._moves, body), default=0) for body in [self._formulas, self._conditions]]
        return max(found + [sum(map(self._moves, body)) for body in bodies])

    def _moves(self, expr: ir.Expr) -> int:
        inner = max(map(self._moves, children(expr)), default=0)
        match expr:
            case ir.Call():
                return inner + self._moves(self._definitions[expr.name])
            case ir.Next() | ir.Previous() | ir.Append() | ir.SeqLiteral() if self._arity(expr.type):
                return inner + (len(expr.items) if isinstance(expr, ir.SeqLiteral) else 1)
            case _:
                return inner

    def quantifiers(self) -> float:
        """At least the depth to which quantifiers over the orders are nested, with parameters, choices and maxima as
        quantifiers. Infinite if something is not first-order, such as the size of a set of elements."""
        steps = [self._of_path(path, a) for a in self._spec.actions for path in cp.paths(self._spec, a)]
        return max([0, *steps, *map(self._depth, self._formulas)])

    def _of_path(self, path: cp.Path, action: ir.ActionDecl) -> float:
        chosen = [*path.parameters, *(item.binder for item in path.items if isinstance(item, cp.Choose))]
        for item in path.items:
            if isinstance(item, cp.Define):
                self._defined[item.binder.uid] = self._depth(item.value)
        where = [action.fairness.where] if action.fairness and action.fairness.where else []
        depths = [self._depth(expr) for expr in (*_expressions(path), *where)]
        depths += [self._depth(u.value) + self._arity(u.value.type) for u in path.updates if self._is_whole(u)]
        return sum(map(self._bound, chosen)) + max(depths, default=0)

    def _is_whole(self, update: cp.Update) -> bool:
        """Whether an update can change any number of members or entries."""
        for part in subterms(update.value):
            made = isinstance(part, ir.Read | ir.Local | ir.Call | ir.Prefix) and self._is_collection(part.type)
            own = isinstance(part, ir.Read) and part.name == update.variable
            if (made and not own) or (isinstance(part, ir.SetOf | ir.MapOf) and any(map(self._bound, binders(part)))):
                return self._is_collection(update.value.type)
        return False

    def _depth(self, expr: ir.Expr) -> float:
        inner = max(map(self._depth, children(expr)), default=0)
        bound = sum(map(self._bound, binders(expr)))
        match expr:
            case ir.Local():
                return self._defined.get(expr.uid, 0)
            case ir.Call():
                return inner + self._depth(self._definitions[expr.name])
            case ir.SetOf(binders=(binder,), item=ir.Local() as item) if item.uid == binder.uid and bound < math.inf:
                return inner  # its condition takes the place of each test for membership
            case ir.Extreme():
                return inner + 2 * bound
            case ir.Binary(operator="==" | "!=" | "subset") if self._is_collection(expr.left.type):
                return inner + self._arity(expr.left.type)
            case ir.InTransit() if self._arity(expr.type):
                return math.inf
            case ir.SentMatch():
                return inner + (None in expr.fields and self._arity(expr.messages.type) > 0)
            case ir.Size() | ir.QueueLength() if self._arity(expr.operand.type):
                return math.inf
            case ir.Suffix() | ir.Concat() | ir.Fold() | ir.Closure() | ir.Recursive() | ir.Subsets() if any(
                self._arity(type_) for type_ in (expr.type, *(binder.type for binder in binders(expr)))
            ):
                return math.inf
            case _:
                return inner + bound

    def _bound(self, binder: ir.Binder) -> float:
        """The quantifiers for a name. The elements of a stored member are close to each other, so one is enough."""
        if self._is_collection(binder.type):
            return math.inf
        arity = self._arity(binder.type)
        return min(arity, 1) if isinstance(binder.domain, ir.Read | ir.BagItems | ir.Heads) else arity

    def _arity(self, type_: ty.Type) -> int:
        return sum(part in self._orders for part in parts(self._spec, type_))

    def _is_collection(self, type_: ty.Type) -> bool:
        """Whether a value can contain any number of elements."""
        for part in parts(self._spec, type_):
            match part:
                case ty.Set(key) | ty.Map(key, _) | ty.Seq(key, _) if self._arity(key):
                    return True
        return False


def _expressions(path: cp.Path) -> Iterator[ir.Expr]:
    found = [*(binder.domain for binder in path.parameters), *(update.value for update in path.updates)]
    for item in path.items:
        match item:
            case cp.Guard(condition) | cp.Bound(condition):
                found.append(condition)
            case cp.Define(_, value):
                found.append(value)
            case cp.Choose(binder, where):
                found += [binder.domain, where]
    return (expr for expr in found if expr is not None)
