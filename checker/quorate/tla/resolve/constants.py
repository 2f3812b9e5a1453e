"""The values of constant expressions, for the settings of a configuration and for what has no translation."""

import itertools
import math
import operator
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Any

from quorate.source import Span
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.expressions import Definition, Op
from quorate.tla.values.forms import Function, Order, Value, entries, has_one_text, is_same, make_function, mixes_kinds
from quorate.tla.values.incomparable import incomparable_kinds, incomparable_with_element

_COSTLY_WORK, _MAX_WORK, _WORK_OF_A_CHOICE = 1000, 300_000, 3_000_000
_FAILURES = ValueError, TypeError, LookupError, ArithmeticError, AttributeError, RecursionError

_ANY, _BOOL, _INT, _SET = (), (bool,), (int,), (frozenset,)
_SEQ, _TEXT, _TABLE = (tuple,), (tuple, str), (tuple, Function)

_SIGNS: dict[str, Callable[[Any, Any], Any]] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul,
    "/": lambda number, divisor: number // divisor if divisor > 0 else _fail(),
    "%": lambda number, divisor: number % divisor if divisor > 0 else _fail(),
    "^": lambda base, power: base**power if 0 <= power < 64 and (base or power) else _fail(),
    "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge,
}  # fmt: skip
_STRICT: dict[Op, Callable[..., Any]] = {
    Op.NOT: operator.not_, Op.IFF: operator.eq, Op.NEGATIVE: operator.neg,
    Op.EQUAL: lambda a, b: is_same(a, b) or (bool(incomparable_kinds(a, b)) and _fail()),
    Op.IN: lambda item, among: item in among or (bool(incomparable_with_element(among, item)) and _fail()),
    Op.SET: lambda *items: frozenset(items), Op.UNION: frozenset.union, Op.INTERSECTION: frozenset.intersection,
    Op.DIFFERENCE: frozenset.difference, Op.SUBSET_EQ: frozenset.issubset,
    Op.FLATTEN: lambda sets: frozenset().union(*(_require_kind(each, _SET) for each in sets)),
    Op.CARDINALITY: len, Op.LENGTH: len, Op.CONCAT: operator.add,
    Op.TUPLE: lambda *items: items, Op.APPEND: lambda items, item: (*items, item), Op.HEAD: lambda items: items[0],
    Op.TAIL: lambda items: items[1:] if items else _fail(),
    Op.SUBSEQUENCE: lambda s, i, j: s[:0] if i > j else s[i - 1 : j] if i > 0 and j <= len(s) else _fail(),
    Op.APPLY: lambda whole, key: entries(whole)[key], Op.DOMAIN: lambda whole: frozenset(entries(whole)),
    Op.SINGLETON: lambda key, value: make_function({key: value}), Op.IS_FUNCTION: lambda value: type(value) in _TABLE,
    Op.MERGE: lambda first, second: make_function({**entries(second), **entries(first)}),
}  # fmt: skip
_KINDS: dict[Op, tuple[tuple[type, ...], ...]] = {
    **dict.fromkeys((Op.EQUAL, Op.SET, Op.TUPLE, Op.SINGLETON, Op.IS_FUNCTION), (_ANY,)),
    **dict.fromkeys((Op.UNION, Op.INTERSECTION, Op.DIFFERENCE, Op.SUBSET_EQ, Op.FLATTEN, Op.CARDINALITY), (_SET,)),
    **dict.fromkeys((Op.PRODUCT, Op.SUBSETS, Op.RECORDS, Op.FUNCTIONS), (_SET,)),
    **dict.fromkeys((Op.NEGATIVE, Op.ARITHMETIC, Op.COMPARE, Op.RANGE), (_INT,)),
    **dict.fromkeys((Op.LENGTH, Op.CONCAT, Op.TAIL), (_TEXT,)),
    Op.NOT: (_BOOL,), Op.IFF: (_BOOL,), Op.IN: (_ANY, _SET), Op.HEAD: (_SEQ,), Op.APPEND: (_SEQ, _ANY),
    Op.SUBSEQUENCE: (_TEXT, _INT), Op.APPLY: (_TABLE, _ANY), Op.DOMAIN: (_TABLE,), Op.MERGE: (_TABLE,),
}  # fmt: skip
"""The types that each operand can have. The last entry applies to all further operands."""
_COMPARED: dict[Op, Callable[..., Iterable[Value]]] = {
    **dict.fromkeys((Op.UNION, Op.INTERSECTION, Op.DIFFERENCE, Op.SUBSET_EQ), itertools.chain),
    Op.SET: lambda *items: items, Op.IN: lambda item, among: (item, *among), Op.FLATTEN: itertools.chain.from_iterable,
    Op.APPLY: lambda whole, key: (key, *entries(whole)) if key in (0, 1) or not isinstance(key, int) else (),
    Op.MERGE: lambda first, second: (*entries(first), *entries(second)),
}  # fmt: skip
"""The values that an operator compares as Python does."""


def _fail() -> Any:
    raise ValueError


def _require_kind(value: Any, kinds: tuple[type, ...]) -> Any:
    """Return a value, or fail unless it has one of these types.

    Python would add truth values, or take the length of a set.
    """
    return value if not kinds or type(value) in kinds else _fail()


def _require_unmixed_kinds(values: Iterable[Value]) -> None:
    if mixes_kinds(values):
        _fail()


class ConstantEvaluator:
    """Evaluates what is cheap and defined."""

    def __init__(self, order: Order) -> None:
        self._order, self._work = order, 0
        self._results: dict[Definition, tuple[Value, int]] = {}
        self._failed: set[object] = set()
        self.has_used_order = False
        """Whether a value may depend on the order of values other than numbers, which the configuration decides."""
        self._ties: list[Span] = []
        self._choices: list[tuple[Span, Value, Iterator[Value]]] = []
        """Each `CHOOSE` that is not yet tested for a tie, with its value and the others that TLC may take."""

    def value(self, closure: Closure) -> Value | None:
        if closure.is_constant and closure.expr not in self._failed:
            self._work = 0
            with suppress(*_FAILURES):
                return self._value(closure)  # type: ignore[no-any-return]
            self._failed.add(closure.expr)
        return None

    def is_costly(self, call: Closure) -> bool:
        """Whether a definition without parameters has a value that takes long to compute."""
        return self.value(call) is not None and self._results.get(call.expr.data, (None, 0))[1] > _COSTLY_WORK

    def _spend(self, work: int) -> None:
        self._work += work
        if self._work > _MAX_WORK:
            _fail()

    def _value(self, closure: Closure) -> Any:
        if closure.value is None:
            self._spend(1)
            closure.value = self._compute(closure, closure.op, closure.parts)
            self._spend(len(closure.value) // 4 if isinstance(closure.value, frozenset) else 0)
        return closure.value

    def _boolean_value(self, closure: Closure) -> Any:
        return _require_kind(self._value(closure), _BOOL)

    def _set_value(self, closure: Closure) -> Any:
        return _require_kind(self._value(closure), _SET)

    def _operands(self, op: Op, parts: list[Closure]) -> list[Any]:
        kinds = _KINDS[op]
        return [_require_kind(self._value(each), kinds[min(i, len(kinds) - 1)]) for i, each in enumerate(parts)]

    def _compute(self, closure: Closure, op: Op, parts: list[Closure]) -> Any:
        value, truth, data = self._value, self._boolean_value, closure.expr.data
        if op is Op.IN and parts[1].op in (Op.NAT, Op.INT):
            return type(item := value(parts[0])) is int and (item >= 0 or parts[1].op is Op.INT)
        if op in _STRICT:
            operands = self._operands(op, parts)
            _require_unmixed_kinds(_COMPARED[op](*operands) if op in _COMPARED else ())
            return _STRICT[op](*operands)
        match op:
            case Op.LITERAL:
                return data
            case Op.BOUND:
                return value(closure.env[data])
            case Op.CALL if isinstance(data, Definition) and not data.facts.free and not parts:
                return (self._results.get(data) or self._evaluate_definition(closure, data))[0]
            case Op.CALL:
                return value(closure.call_body())
            case Op.ARITHMETIC | Op.COMPARE:
                return _SIGNS[data](*self._operands(op, parts))
            case Op.AND | Op.OR:
                return (all if op is Op.AND else any)(map(truth, parts))
            case Op.IMPLIES:
                return not truth(parts[0]) or truth(parts[1])
            case Op.IF:
                return value(parts[1] if truth(parts[0]) else parts[2])
            case Op.ASSERT:
                return truth(parts[0]) or _fail()
            case Op.TO_STRING:
                return self._order.text(shown) if has_one_text(shown := value(parts[0])) else _fail()
            case Op.RECORD:
                return make_function(dict(zip(data, map(value, parts), strict=True)))
            case Op.EXCEPT:
                table = entries(_require_kind(value(parts[0]), _TABLE))
                key = value(parts[1])
                _require_unmixed_kinds([key, *table])
                return make_function(
                    {**table, key: value(closure.bind(closure_of_value(table[key])))} if key in table else table
                )
            case Op.SELECT:
                return tuple(
                    item
                    for item in _require_kind(value(parts[0]), _SEQ)
                    if truth(parts[1].apply_to(closure_of_value(item)))
                )
            case Op.CHOOSE:
                fitting = (
                    item for item in self._sorted_elements(parts[0]) if truth(closure.bind(closure_of_value(item)))
                )
                chosen = next(itertools.chain(fitting, iter(_fail, None)))
                self.has_used_order |= not isinstance(chosen, int)
                if not isinstance(chosen, int) and closure.expr.span:
                    rivals = (item for item in fitting if not self._order.is_known_less(chosen, item))
                    self._choices.append((closure.expr.span, chosen, rivals))
                return chosen
            case Op.FOLD:
                result = value(parts[1])
                for item in self._order.sorted(self._set_value(parts[2])):
                    self.has_used_order |= not isinstance(item, int)
                    result = value(parts[0].apply_to(closure_of_value(item), closure_of_value(result)))
                return result
        return (
            self._evaluate_binder(closure, parts)
            if closure.expr.binds
            else self._enumerate_set(op, data, self._operands(op, parts))
        )

    def ties(self, tested: Container[tuple[Span, Value]]) -> list[Span]:
        """Return the first `CHOOSE` for which TLC may take another value, in a list.

        No search sees a choice that is evaluated here. The reference evaluator has `tested` some places and results.
        They get a short test, as arguments can differ.
        """
        if not self._ties:
            tied = (at for at, value, rest in [*self._choices] if self._may_have_values(rest, (at, value) in tested))
            self._ties += itertools.islice(tied, 1)
        self._choices.clear()
        return self._ties

    def _may_have_values(self, values: Iterator[Value], is_tested: bool) -> bool:
        self._work = _MAX_WORK - (10 * _COSTLY_WORK if is_tested else _WORK_OF_A_CHOICE)
        try:
            return next(values, None) is not None
        except _FAILURES:
            return not is_tested

    def _evaluate_definition(self, call: Closure, definition: Definition) -> tuple[Value, int]:
        """Return the value of a definition, and its work.

        A choice gets more work, which a spec would repeat in each state.
        """
        before = self._work
        is_choice = definition.body.op is Op.CHOOSE
        if is_choice and definition in self._failed:
            _fail()
        self._failed.add(definition)
        self._work = start = -_WORK_OF_A_CHOICE if is_choice else before
        self._results[definition] = self._value(call.call_body()), self._work - start
        self._work = before if is_choice else self._work
        return self._results[definition]

    def _sorted_elements(self, among: Closure) -> Iterable[Value]:
        """Return the elements of a set in their order. Functions are made only when they are needed."""
        if among.op is not Op.FUNCTIONS:
            return (item for (item,) in self._product([self._order.sorted(self._set_value(among))]))
        keys, values = (self._order.sorted(self._set_value(each)) for each in among.parts)
        return (make_function(dict(zip(keys, each, strict=True))) for each in self._product([values] * len(keys)))

    def _evaluate_binder(self, closure: Closure, parts: list[Closure]) -> Any:
        choices = self._product([*map(self._set_value, parts[:-1])])
        body = self._boolean_value if closure.op in (Op.FORALL, Op.EXISTS, Op.FILTER) else self._value
        results = ((choice[0], body(closure.bind(*map(closure_of_value, choice)))) for choice in choices)
        match closure.op:
            case Op.FORALL | Op.EXISTS:
                return (all if closure.op is Op.FORALL else any)(result for _, result in results)
            case Op.FILTER:
                return frozenset(item for item, fits in results if fits)
            case Op.IMAGE:
                _require_unmixed_kinds(items := [result for _, result in results])
                return frozenset(items)
            case _:
                return make_function(dict(results))

    def _enumerate_set(self, op: Op, data: Any, values: list[Any]) -> frozenset[Value]:
        match op:
            case Op.RANGE:
                return frozenset(each for (each,) in self._product([range(values[0], values[1] + 1)]))
            case Op.PRODUCT:
                return frozenset(self._product(values))
            case Op.SUBSETS:
                masks = self._product([(False, True)] * len(values[0]))
                return frozenset(frozenset(itertools.compress(values[0], mask)) for mask in masks)
            case Op.RECORDS | Op.FUNCTIONS:
                keys, sets = (data, values) if op is Op.RECORDS else ([*values[0]], values[1:] * len(values[0]))
                return frozenset(make_function(dict(zip(keys, each, strict=True))) for each in self._product(sets))
        raise ValueError

    def _product(self, sets: Sequence[Any]) -> Iterable[tuple[Value, ...]]:
        self._spend(math.prod(map(len, sets)))
        return itertools.product(*sets)
