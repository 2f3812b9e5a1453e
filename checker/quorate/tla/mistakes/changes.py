"""Decides whether `x' = e` certainly changes `x`, by its form, its guards, or the shapes of values."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from quorate.tla.mistakes.shapes import Part, Shape, domain_elements, may_be_equal
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Expr, Op
from quorate.tla.values.forms import is_same

_MAX_DEPTH = 12
_FIRST, _SECOND = Binder("first"), Binder("second")
_OPERANDS = tuple(Expr(Op.BOUND, (), None, name) for name in (_FIRST, _SECOND))


class Guard(NamedTuple):
    """An unfolded formula, with the value that it has in each step of an action."""

    formula: Closure
    truth: bool


def combine(op: Op, first: Closure, second: Closure) -> Closure:
    return Closure(Expr(op, _OPERANDS, None), {_FIRST: first, _SECOND: second})


def is_same_term(first: Closure, second: Closure, depth: int = _MAX_DEPTH) -> bool:
    """Whether the two are written alike behind their definitions, so that they have one value."""
    first, second = first.unfold(), second.unfold()
    a, b = first.expr, second.expr
    if a.op is not b.op or len(a.args) != len(b.args) or a.op is Op.UNSUPPORTED or not depth:
        return False
    if a.op is Op.BOUND:
        return first.env.get(a.data, a.data) is second.env.get(b.data, b.data)
    return is_same(a.data, b.data) and all(is_same_term(*pair, depth - 1) for pair in zip(first.parts, second.parts))  # noqa: B905


class ChangeTest:
    """Compares values in the steps that satisfy the `guards`. `shape_of` describes the values in all states."""

    def __init__(self, guards: Sequence[Guard], shape_of: Callable[[Closure], Shape] | None = None) -> None:
        self._guards, self._shape_of = guards, shape_of

    def differs(self, old: Closure, new: Closure, depth: int = _MAX_DEPTH) -> bool:
        """Whether the two are never equal. The keys of an `EXCEPT` are assumed to be in its domain."""
        new = new.unfold()
        if not depth or self._are_distinct(old, new) or self._is_moved(old, new):
            return bool(depth)
        if new.op is Op.IF:
            arms = [arm for arm in new.parts[1:] if arm.op is not Op.UNDEFINED]
            return all(self.differs(old, arm, depth - 1) for arm in arms)
        if any(self.differs(combine(Op.APPLY, old, key), self._entry(new, key), depth - 1) for key in _keys(new)):
            return True
        return self._is_never_in(new, lambda shape: shape, old)

    def _entry(self, function: Closure, key: Closure) -> Closure:
        """Return `function[key]`, if possible as the value that an `EXCEPT` or a record has for that key."""
        function = function.unfold()
        if function.op is Op.RECORD and (field := _literal(key)) in function.expr.data:
            return function.parts[int(function.expr.data.index(field))]
        if function.op is Op.EXCEPT:
            base, changed, _ = function.parts
            if is_same_term(changed, key):
                return Closure(function.expr.args[2], {**function.env, function.expr.binds[0]: self._entry(base, key)})
            if self._are_distinct(changed, key):
                return self._entry(base, key)
        return combine(Op.APPLY, function, key)

    def _related_terms(
        self, term: Closure, op: Op, *, truth: bool = True, is_symmetric: bool = False
    ) -> Iterator[Closure]:
        """Yield each `other` for which a guard says that `term op other` has this `truth`."""
        for formula, value in self._guards:
            if formula.op is op and value is truth:
                left, right = formula.parts
                yield from [right] * is_same_term(left, term)
                yield from [left] * (is_symmetric and is_same_term(right, term))

    def _values(self, term: Closure) -> list[object] | None:
        """Return literals among which the value of a term is, or None."""
        options = [[term], *([other] for other in self._related_terms(term, Op.EQUAL, is_symmetric=True))]
        for among in map(Closure.unfold, self._related_terms(term, Op.IN)):
            options += [among.parts] * (among.op is Op.SET)
            if among.op is Op.RANGE and type(low := _literal(among.parts[0])) is int:
                if type(high := _literal(among.parts[1])) is int and high - low < 1000:
                    return [*range(low, high + 1)]
            elif isinstance(listed := _literal(among), frozenset):
                return [*listed]
        for option in options:
            if None not in (values := [*map(_literal, option)]):
                return values
        return [truth for formula, truth in self._guards if is_same_term(formula, term)] or None

    def _are_distinct(self, first: Closure, second: Closure) -> bool:
        others = self._values(second)
        if others and (values := self._values(first)) and not any(is_same(a, b) for a in values for b in others):
            return True
        for formula, truth in self._guards:
            is_strict = formula.op is Op.COMPARE and (formula.expr.data in ("<", ">")) is truth
            if is_strict or (formula.op is Op.EQUAL and not truth):
                orders = formula.parts, formula.parts[::-1]
                if any(is_same_term(first, left) and is_same_term(second, right) for left, right in orders):
                    return True
        return False

    def _is_moved(self, old: Closure, new: Closure) -> bool:
        """Whether `new` applies an operation to `old` that has no fixed point."""
        parts = new.parts
        if new.op is Op.ARITHMETIC:
            return self._is_counted(old, new)
        if new.op in (Op.NOT, Op.APPEND, Op.TAIL):
            return is_same_term(parts[0], old)
        if new.op not in (Op.CONCAT, Op.UNION, Op.DIFFERENCE, Op.MERGE):
            return False
        orders = [parts] if new.op is Op.DIFFERENCE else [parts, parts[::-1]]
        for other in (other.unfold() for same, other in orders if is_same_term(same, old)):
            match new.op, other.op:
                case Op.CONCAT, Op.TUPLE:
                    return bool(other.parts)
                case Op.UNION, Op.SET:
                    return any(self._is_outside(item, old) for item in other.parts)
                case Op.DIFFERENCE, Op.SET:
                    return any(is_same_term(among, old) for x in other.parts for among in self._related_terms(x, Op.IN))
                case Op.MERGE, Op.SINGLETON:
                    return self._is_never_in(other.parts[0], domain_elements, old)
        return False

    def _is_outside(self, item: Closure, among: Closure) -> bool:
        if any(is_same_term(other, among) for other in self._related_terms(item, Op.IN, truth=False)):
            return True
        return self._is_never_in(item, lambda shape: shape.part(Part.ELEMENTS), among)

    def _is_never_in(self, item: Closure, part_of: Callable[[Shape], Shape], whole: Closure) -> bool:
        """Whether both have values, but that part of the whole is never the item."""
        if self._shape_of is None:
            return False
        of_item, of_whole = self._shape_of(item), self._shape_of(whole)
        return not (of_item.is_nothing or of_whole.is_nothing or may_be_equal(of_item, part_of(of_whole)))

    def _is_counted(self, old: Closure, new: Closure, modulus: int = 0) -> bool:
        """Whether `new` is `old + k` or `old - k` for k other than 0, also modulo a number, or `k - old` for odd k."""
        left, right = new.parts
        if new.expr.data == "%" and type(size := _literal(right)) is int and size > 0 and not modulus:
            return (inner := left.unfold()).op is Op.ARITHMETIC and self._is_counted(old, inner, size)
        is_left = is_same_term(left, old)
        if new.expr.data not in ("+", "-") or not (is_left or is_same_term(right, old)):
            return False
        steps = self._values(right if is_left else left) or [0]
        if new.expr.data == "-" and not is_left:
            return not modulus and all(type(step) is int and step % 2 for step in steps)
        return all(type(step) is int and (step % modulus if modulus else step) for step in steps)


def _literal(term: Closure) -> object:
    return whole.expr.data if (whole := term.unfold()).op is Op.LITERAL else None


def _keys(function: Closure) -> Iterator[Closure]:
    """Yield the fields of a record, or the keys that an `EXCEPT` changes."""
    if function.op is Op.RECORD:
        yield from (Closure(Expr(Op.LITERAL, (), None, field), {}) for field in function.expr.data)
    while function.op is Op.EXCEPT:
        yield function.parts[1]
        function = function.parts[0].unfold()
