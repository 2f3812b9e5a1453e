"""Which values of a model may be compared with each other: a flow analysis by unification, after Steensgaard.

Two expressions are in one class if the value of one may reach the other, or if they may be compared. A set is in the
class of its elements. A function has classes for its keys and its entries. All calls of a definition share its classes,
so the analysis can join too much, but never too little.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable
from enum import Enum, auto

from quorate.tla.resolve.expressions import Definition, Expr, Op

_WITHOUT_FLOW = frozenset({
    Op.NOT, Op.AND, Op.OR, Op.IMPLIES, Op.IFF, Op.ARITHMETIC, Op.COMPARE, Op.NEGATIVE, Op.RANGE, Op.CARDINALITY,
    Op.LENGTH, Op.IS_FUNCTION, Op.ASSERT, Op.UNCHANGED, Op.COMPOSITION, Op.ENABLED, Op.BOX, Op.ANGLE, Op.ALWAYS,
    Op.EVENTUALLY, Op.LEADS_TO, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS,
})  # fmt: skip
_LIKE_OPERANDS = frozenset({
    Op.SET, Op.UNION, Op.INTERSECTION, Op.DIFFERENCE, Op.FLATTEN, Op.SUBSETS, Op.PRIME, Op.MERGE,
})  # fmt: skip


class _Part(Enum):
    """A part of a function. An entry with a literal key has this key instead, until some use has a computed one."""

    KEYS = auto()
    ENTRIES = auto()


class ValueFlow:
    """The classes of some expressions. These must include their parts and the bodies of the called definitions."""

    def __init__(self, expressions: Iterable[Expr]) -> None:
        self._parents: dict[Hashable, Hashable] = {}
        self._parts: dict[Hashable, dict[Hashable, Hashable]] = defaultdict(dict)
        for expr in expressions:
            self._add_expression(expr)

    def class_of(self, expr: Expr) -> Hashable:
        """Return the class of a value, or for a record that of the names of its fields."""
        return self._root(self._part(expr, _Part.KEYS) if expr.op in (Op.RECORD, Op.RECORDS) else expr)

    def _add_expression(self, expr: Expr) -> None:
        join, part, args = self._join, self._part, expr.args
        if expr.op is not Op.EXCEPT:
            for binder, domain in zip(expr.binds, args, strict=False):
                join(binder, domain)
        match expr.op:
            case op if op in _WITHOUT_FLOW or op in (Op.FORALL, Op.EXISTS, Op.LITERAL):
                pass
            case op if op in _LIKE_OPERANDS:
                join(expr, *args)
            case Op.EQUAL | Op.IN | Op.SUBSET_EQ:
                join(*args)
            case Op.VARIABLE | Op.BOUND:
                join(expr, expr.data)
            case Op.IF | Op.IMAGE:
                join(expr, *(args[1:] if expr.op is Op.IF else args[-1:]))
            case Op.CHOOSE | Op.FILTER:
                join(expr, args[0])
            case Op.CALL if isinstance(expr.data, Definition):
                join(expr, expr.data.body)
                for parameter, argument in zip(expr.data.parameters, args, strict=True):
                    join(parameter, argument)
            case Op.RECORD | Op.RECORDS | Op.TUPLE | Op.PRODUCT:
                for key, entry in zip(expr.data or range(1, len(args) + 1), args, strict=True):
                    join(part(expr, key), entry)
            case Op.FUNCTION | Op.FUNCTIONS | Op.SINGLETON:
                join(part(expr, _Part.KEYS), args[0])
                join(part(expr, _Part.ENTRIES), args[1])
            case Op.DOMAIN:
                join(expr, part(args[0], _Part.KEYS))
            case Op.APPLY:
                join(expr, self._entry_at(*args))
            case Op.EXCEPT:
                join(expr, args[0])
                join(self._entry_at(*args[:2]), args[2], *expr.binds)
            case Op.HEAD:
                join(expr, part(args[0], _Part.ENTRIES))
            case Op.SEQUENCES:
                join(part(expr, _Part.ENTRIES), args[0])
            case Op.APPEND | Op.CONCAT | Op.TAIL | Op.SUBSEQUENCE:
                join(expr, *(args if expr.op is Op.CONCAT else args[:1]))
                join(part(expr, _Part.ENTRIES), *(args[1:] if expr.op is Op.APPEND else ()))
            case _:
                self._join_all(expr)

    def _join_all(self, expr: Expr) -> None:
        """Put the value, the operands and all their parts into one class, which is safe for any operator."""
        passed = (expr.data.body, *expr.data.parameters) if isinstance(expr.data, Definition) else ()
        called = (expr.data,) if expr.op is Op.CALL else ()
        self._join(expr, *expr.args, *passed, *called, self._part(expr, _Part.KEYS), self._part(expr, _Part.ENTRIES))

    def _entry_at(self, function: Expr, key: Expr) -> Hashable:
        self._join(self._part(function, _Part.KEYS), key)
        return self._part(function, key.data if key.op is Op.LITERAL else _Part.ENTRIES)

    def _part(self, whole: Hashable, name: Hashable) -> Hashable:
        part, holder = object(), object()
        self._parts[holder][name] = part
        self._join(whole, holder)
        return part

    def _root(self, node: Hashable) -> Hashable:
        while (parent := self._parents.get(node, node)) != node:
            self._parents[node] = self._parents.get(parent, parent)
            node = parent
        return node

    def _join(self, first: Hashable, *others: Hashable) -> None:
        todo = [(first, other) for other in others]
        while todo:
            root, other = map(self._root, todo.pop())
            if root == other:
                continue
            self._parents[other] = root
            parts = self._parts[root]
            todo += [(parts.setdefault(name, part), part) for name, part in self._parts.pop(other, {}).items()]
            if _Part.ENTRIES in parts:
                todo += [(parts[_Part.ENTRIES], parts.pop(name)) for name in [*parts] if not isinstance(name, _Part)]
