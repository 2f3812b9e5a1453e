"""Abstract interpretation: the shapes of all values that the variables of a model can get.

Each `x' = e` adds the shape of `e` to that of `x`, whatever its guards are, until no shape grows. Guards only decide
which updates are reported, so that an `EXCEPT` for a variant that the model never has is not a mistake.
"""

import operator
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from quorate.tla.mistakes.shapes import (
    ANY,
    BOOLEAN,
    FALSE,
    NOTHING,
    NUMBER,
    TRUE,
    Number,
    Origin,
    Part,
    Shape,
    all_entries,
    domain_elements,
    function_shape,
    join,
    join_all,
    limit_depth,
    make_shape,
    may_be_equal,
    record_shape,
    replace_entry,
    select_entry,
    set_shape,
    shape_of_value,
    truth_shape,
    with_origin,
)
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op
from quorate.tla.resolve.model import Behaviour
from quorate.tla.values.forms import ModelValue, Value

_MAX_CALLS = 30_000
_MAX_LISTED = 32

type Shapes = Mapping[Binder, Any]
"""A name stands for a Shape, an Operator or an _Argument."""


class TooComplex(Exception):
    """The analysis has no result for this model."""


class Operator(NamedTuple):
    """A definition with the meanings of its free names."""

    definition: Definition
    captured: tuple[tuple[Binder, Any], ...]


class Update(NamedTuple):
    """An `EXCEPT` with one key, and the shapes that one of its uses gives it."""

    expr: Expr
    function: Shape
    key: Shape


class _Argument(NamedTuple):
    """An argument with misses, which count only where the operator uses it."""

    shape: Shape
    misses: tuple[Update, ...]


class _Result(NamedTuple):
    """The result of a call, which is valid while the variables that it `reads` have these shapes."""

    shape: Shape
    misses: list[Update]
    reads: dict[str, Shape]


class _Recursion:
    """The arguments and results of all calls so far within one outer call."""

    def __init__(self, arguments: Sequence[Any]) -> None:
        self.arguments, self.result = tuple(arguments), NOTHING


class Flow:
    """The shapes of the variables. The methods raise TooComplex and a Refusal.

    `misses` has the updates that may be evaluated and whose key is outside of the domain, and `hits` the others.
    The `ignored` assignments give no value in steps. If it `hides_settings`, the results hold for any constants.
    With `constants`, it has the exact value of each guard that depends only on them.
    """

    def __init__(
        self, ignored: Container[Expr] = (), *, hides_settings: bool = False, constants: ConstantEvaluator | None = None
    ) -> None:
        self.misses: list[Update] = []
        self.hits: set[Update] = set()
        self._constants = constants
        self._values: dict[object, Value | None] = {}
        self._ignored, self._hides_settings = ignored, hides_settings
        self._variables: dict[str, Shape] = {}
        self._reads: dict[str, Shape] = {}
        self._results: dict[object, _Result] = {}
        self._literals: dict[Expr, Shape] = {}
        self._recursions: dict[Definition, _Recursion] = {}
        self._is_initial = self._assigns = False
        self._calls = 0

    def follow(self, behaviour: Behaviour) -> None:
        """Find the shapes of the variables in all states of a behaviour."""
        self._assigns = True
        misses = list[Update]()
        for self._is_initial, formulas in ((True, behaviour.inits), (False, [behaviour.next])):
            self._results.clear()
            before = None
            while before != self._variables:
                before, self.misses = dict(self._variables), [*misses]
                for formula in formulas:
                    self.shape_of(formula)
            misses = self.misses
        self._assigns = False

    def shape_of(self, closure: Closure) -> Any:
        """Return the Shape of a closure, or its Operator. A bound name can have any value."""
        meanings = ((name, closure.env.get(name)) for name in closure.expr.facts.free)
        return self._evaluate(closure.expr, {name: self.shape_of(x) for name, x in meanings if isinstance(x, Closure)})

    def _evaluate(self, e: Expr, env: Shapes) -> Any:
        if rule := _RULES.get(e.op):
            shape = rule(self, e, env)
        else:
            operands = [self._evaluate(each, env) for each in e.args]
            shape = _STRICT[e.op](*operands) if e.op in _STRICT else ANY
        if self._constants and isinstance(shape, Shape) and not (e.facts.level or e.facts.primes or shape.origin):
            value = self._constant_value(self._constants, e, env)
            if isinstance(value, int) or value == frozenset():
                return shape_of_value(value)
        return shape

    def _constant_value(self, constants: ConstantEvaluator, e: Expr, env: Shapes) -> Value | None:
        """Return the value of an expression without variables, if each of its names has only one value."""
        key = e, *(meanings := [env.get(name) for name in e.facts.free])
        if key not in self._values:
            values = (
                x.only_value if isinstance(x, Shape) and not (x.origin and x.origin.is_new) else None for x in meanings
            )
            known = {name: closure_of_value(x) for name, x in zip(e.facts.free, values, strict=True) if x is not None}
            self._values[key] = constants.value(Closure(e, known))
        return self._values[key]

    def _evaluate_if(self, is_reached: bool, e: Expr, env: Shapes) -> Shape:
        """Return the shape of an expression, and forget its misses unless it `is_reached`."""
        count = len(self.misses)
        shape: Shape = self._evaluate(e, env)
        if not is_reached:
            del self.misses[count:]
        return shape

    # --- names --------------------------------------------------------------------------------------

    def _literal(self, e: Expr, env: Shapes) -> Shape:
        if e not in self._literals:
            self._literals[e] = with_origin(shape_of_value(e.data), Origin())
        return self._literals[e]

    def _variable(self, e: Expr, env: Shapes) -> Shape:
        shape = self._variables.get(e.data, NOTHING)
        self._reads.setdefault(e.data, shape)
        return with_origin(shape, Origin(e.data, self._is_initial))

    def _prime(self, e: Expr, env: Shapes) -> Shape:
        shape: Shape = self._evaluate(e.args[0], env)
        return with_origin(shape, Origin(shape.origin.variable, True)) if shape.origin else shape

    def _operator(self, e: Expr, env: Shapes) -> Any:
        if isinstance(e.data, Definition):
            return Operator(e.data, tuple((name, env[name]) for name in e.data.facts.free if name in env))
        if isinstance(meaning := env.get(e.data, ANY), _Argument):
            self.misses += meaning.misses
            return meaning.shape
        return meaning

    def _argument(self, e: Expr, env: Shapes) -> Any:
        count = len(self.misses)
        meaning = self._evaluate(e, env)
        misses, self.misses[count:] = tuple(self.misses[count:]), ()
        return _Argument(meaning, misses) if misses else meaning

    def _call(self, e: Expr, env: Shapes) -> Shape:
        called = self._operator(e, env)
        read = self._evaluate if isinstance(called, Operator) and called.definition.is_recursive else self._argument
        result = self._apply(called, [read(each, env) for each in e.args])
        if not (isinstance(e.data, Definition) and e.data.setting and not e.args) or e.facts.level:
            return result
        is_name = isinstance(atom := result.only_atom, ModelValue) and atom.name == e.data.name
        return ANY if self._hides_settings and not is_name else with_origin(result, None)

    def _apply(self, called: Any, arguments: Sequence[Any]) -> Shape:
        self._calls += 1
        is_valid = isinstance(called, Operator) and len(arguments) == len(called.definition.parameters)
        if self._calls > _MAX_CALLS or not is_valid:
            raise TooComplex
        if arguments and called.definition.body.op is Op.UNSUPPORTED:  # an open constant can give them any value
            raise TooComplex
        if recursion := self._recursions.get(called.definition):
            pairs = zip(recursion.arguments, arguments, strict=True)
            recursion.arguments = tuple(_join_arguments(called.definition, *pair) for pair in pairs)
            return recursion.result
        known = self._results.get(key := (called, *arguments))
        if known is None or any(self._variables.get(name, NOTHING) is not old for name, old in known.reads.items()):
            outer = self.misses, self._reads
            self.misses, self._reads = [], {}
            known = _Result(self._evaluate_body(called, arguments), [*dict.fromkeys(self.misses)], self._reads)
            self.misses, self._reads = outer
            if not self._recursions:  # the result of an unfinished recursion may still grow
                self._results[key] = known
        self.misses += known.misses
        self._reads = known.reads | self._reads
        return known.shape

    def _evaluate_body(self, called: Operator, arguments: Sequence[Any]) -> Shape:
        definition = called.definition

        def evaluate(meanings: Iterable[Any]) -> Shape:
            env = dict(called.captured) | dict(zip(definition.parameters, meanings, strict=True))
            return _require_shape(self._evaluate(definition.body, env))

        if not definition.is_recursive:
            return evaluate(arguments)
        recursion = self._recursions[definition] = _Recursion(arguments)
        before = None
        while before != (recursion.arguments, recursion.result):
            before = recursion.arguments, recursion.result
            recursion.result = limit_depth(join(evaluate(recursion.arguments), recursion.result))
        return self._recursions.pop(definition).result

    # --- sets ---------------------------------------------------------------------------------------

    def _set(self, e: Expr, env: Shapes) -> Shape:
        return set_shape(join_all(self._evaluate(each, env) for each in e.args))

    # --- formulas -----------------------------------------------------------------------------------

    def _relation(self, e: Expr, env: Shapes) -> Shape:
        """Return the shape of `=`, `\\in` or `\\subseteq`, which can also give a variable its value."""
        left, right = self._evaluate(e.args[0], env), self._evaluate(e.args[1], env)
        if e.op is Op.EQUAL and right.origin and right.origin.is_new and not (left.origin and left.origin.is_new):
            left, right = right, left
        value = right.part(Part.ELEMENTS) if e.op is Op.IN else right
        if left.origin and left.origin.is_new and (name := left.origin.variable):
            if self._assigns and (self._is_initial or e not in self._ignored):
                self._variables[name] = limit_depth(join(self._variables.get(name, NOTHING), value))
            return BOOLEAN
        if e.op is Op.SUBSET_EQ:
            return BOOLEAN
        is_certain = e.op is Op.EQUAL and left.only_atom is not None and right.only_atom is not None
        may_be_true = may_be_equal(left, value)
        return truth_shape(may_be_true=may_be_true, may_be_false=not (is_certain and may_be_true))

    def _compare(self, e: Expr, env: Shapes) -> Shape:
        left, right = (self._evaluate(each, env).only_atom for each in e.args)
        if isinstance(left, Number) and isinstance(right, Number):
            return TRUE if _ORDERS[e.data](left, right) else FALSE
        return BOOLEAN

    def _and(self, e: Expr, env: Shapes) -> Shape:
        count = len(self.misses)
        parts = [self._evaluate(each, env) for each in e.args]
        if not all(part.may_be(True) for part in parts):
            del self.misses[count:]
            return FALSE
        return BOOLEAN if any(part.may_be(False) for part in parts) else TRUE

    def _or(self, e: Expr, env: Shapes) -> Shape:
        may_be_true, may_be_false = False, True
        for each in e.args:
            part = self._evaluate_if(may_be_false, each, env)
            may_be_true |= part.may_be(True)
            may_be_false &= part.may_be(False)
        return truth_shape(may_be_true=may_be_true, may_be_false=may_be_false)

    def _implies(self, e: Expr, env: Shapes) -> Shape:
        is_reached = self._evaluate(e.args[0], env).may_be(True)
        may_be_false = self._evaluate_if(is_reached, e.args[1], env).may_be(False) and is_reached
        return BOOLEAN if may_be_false else TRUE

    def _if(self, e: Expr, env: Shapes) -> Shape:
        test = self._evaluate(e.args[0], env)
        then = self._evaluate_if(test.may_be(True), e.args[1], env)
        other = self._evaluate_if(test.may_be(False), e.args[2], env)
        return join(then, other)

    # --- bound names --------------------------------------------------------------------------------

    def _bind(self, e: Expr, env: Shapes) -> tuple[Shape, Shape]:
        """Return the shapes of the first bound name and of the body."""
        elements = [self._evaluate(each, env).part(Part.ELEMENTS) for each in e.args[:-1]]
        inner = {**env, **dict(zip(e.binds, elements, strict=True))}
        body = self._evaluate_if(NOTHING not in elements, e.args[-1], inner)
        return elements[0], body

    def _quantifier(self, e: Expr, env: Shapes) -> Shape:
        elements, body = self._bind(e, env)
        is_exists = e.op is Op.EXISTS
        return BOOLEAN if body.may_be(is_exists) and elements is not NOTHING else FALSE if is_exists else TRUE

    def _choose(self, e: Expr, env: Shapes) -> Shape:
        elements, test = self._bind(e, env)
        return elements if test.may_be(True) else NOTHING

    def _function(self, e: Expr, env: Shapes) -> Shape:
        keys, entries = self._bind(e, env)
        among = e.args[0].facts
        fields = [atom for atom in keys.atoms if isinstance(atom, str)]
        is_fixed = not (among.level or among.free or among.settings or keys.parts)
        if fields and len(fields) == len(keys.atoms) and is_fixed:
            return make_shape(parts=dict.fromkeys(fields, entries))
        return function_shape(keys, entries)

    def _except(self, e: Expr, env: Shapes) -> Shape:
        function, key = self._evaluate(e.args[0], env), self._evaluate(e.args[1], env)
        is_hit = may_be_equal(domain_elements(function), key)
        if is_hit:
            self.hits.add(Update(e, NOTHING, key))
        elif function.parts and not key.is_nothing:
            self.misses.append(Update(e, function, key))
        new = self._evaluate_if(is_hit, e.args[2], {**env, e.binds[0]: select_entry(function, key)})
        return replace_entry(function, key, new)

    def _fold(self, e: Expr, env: Shapes) -> Shape:
        combine, base, among = (self._evaluate(each, env) for each in e.args)
        result, before = join(NOTHING, base), None
        while result is not before:
            before = result
            result = limit_depth(join(result, self._apply(combine, [among.part(Part.ELEMENTS), result])))
        return result

    def _select(self, e: Expr, env: Shapes) -> Shape:
        sequence, test = (self._evaluate(each, env) for each in e.args)
        is_kept = self._apply(test, [all_entries(sequence)]).may_be(True)
        return _sequence_shape(sequence) if is_kept else _sequence_shape()


def _require_shape(meaning: Any) -> Shape:
    if not isinstance(meaning, Shape):
        raise TooComplex
    return meaning


def _join_arguments(definition: Definition, old: Any, new: Any) -> Any:
    """Return a meaning for both arguments of a recursion. It must not hide a variable that may get a value."""
    if old == new:
        return old
    shapes = _require_shape(old), _require_shape(new)
    origins = (each.origin for each in shapes if each.origin and each.origin.variable)
    targets = {origin for origin in origins if origin.is_new or definition.facts.primes_names}
    if len(targets) > 1:
        raise TooComplex
    return with_origin(limit_depth(join(*shapes)), min(targets, default=None))


def _sequence_shape(*sequences: Shape) -> Shape:
    """Return the shape of a sequence with the items of these. A part of a string can be any string."""
    is_text = any(each.has_strings or each.is_any for each in sequences)
    return ANY if is_text else function_shape(NUMBER, join_all(map(all_entries, sequences)))


def _elements(among: Shape) -> Shape:
    return among.part(Part.ELEMENTS)


def _numbers(low: Shape, high: Shape) -> Shape:
    """Return the shape of the elements of `low..high`."""
    match low.only_atom, high.only_atom:
        case Number(int(first)), Number(int(last)) if 0 <= last - first < _MAX_LISTED:
            return make_shape(map(Number, range(first, last + 1)))
    return NUMBER


def _singleton(key: Shape, value: Shape) -> Shape:
    is_field = key.origin == Origin() and isinstance(key.only_atom, str)
    return record_shape([str(key.only_atom)], [value]) if is_field else function_shape(key, value)


_ORDERS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}
_FORMULAS = (
    Op.IFF, Op.ASSERT, Op.IS_FUNCTION, Op.COMPOSITION, Op.ENABLED, Op.BOX, Op.ANGLE, Op.ALWAYS, Op.EVENTUALLY,
    Op.LEADS_TO, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS,
)  # fmt: skip
_STRICT: dict[Op, Callable[..., Shape]] = {
    **dict.fromkeys(_FORMULAS, lambda *_: BOOLEAN),
    **dict.fromkeys((Op.ARITHMETIC, Op.NEGATIVE, Op.CARDINALITY, Op.LENGTH), lambda *_: NUMBER),
    **dict.fromkeys((Op.NAT, Op.INT), lambda *_: set_shape(NUMBER)),
    **dict.fromkeys((Op.INTERSECTION, Op.DIFFERENCE), lambda among, _: set_shape(_elements(among))),
    **dict.fromkeys((Op.TAIL, Op.SUBSEQUENCE), lambda sequence, *_: _sequence_shape(sequence)),
    Op.UNDEFINED: lambda: NOTHING,
    Op.NOT: lambda test: truth_shape(may_be_true=test.may_be(False), may_be_false=test.may_be(True)),
    Op.RANGE: lambda low, high: set_shape(_numbers(low, high)),
    Op.UNION: join,
    Op.FLATTEN: lambda sets: set_shape(_elements(_elements(sets))),
    Op.SUBSETS: lambda among: set_shape(set_shape(_elements(among))),
    Op.SEQUENCES: lambda among: set_shape(function_shape(NUMBER, _elements(among))),
    Op.PRODUCT: lambda *sets: set_shape(function_shape(NUMBER, join_all(map(_elements, sets)))),
    Op.FUNCTIONS: lambda keys, entries: set_shape(function_shape(_elements(keys), _elements(entries))),
    Op.TUPLE: lambda *items: function_shape(make_shape(map(Number, range(1, len(items) + 1))), join_all(items)),
    Op.APPLY: select_entry,
    Op.DOMAIN: lambda function: set_shape(domain_elements(function)),
    Op.SINGLETON: _singleton,
    Op.MERGE: join,
    Op.APPEND: lambda sequence, item: _sequence_shape(sequence, function_shape(NUMBER, item)),
    Op.HEAD: all_entries,
    Op.CONCAT: _sequence_shape,
}  # fmt: skip
"""The operators that need only the shapes of their operands. One that is in neither table can have any value."""
_RULES: dict[Op, Callable[[Flow, Expr, Shapes], Any]] = {
    Op.LITERAL: Flow._literal, Op.VARIABLE: Flow._variable, Op.PRIME: Flow._prime, Op.CALL: Flow._call,
    Op.BOUND: Flow._operator, Op.LAMBDA: Flow._operator, Op.COMPARE: Flow._compare, Op.AND: Flow._and,
    Op.OR: Flow._or, Op.IMPLIES: Flow._implies, Op.IF: Flow._if, Op.CHOOSE: Flow._choose, Op.FUNCTION: Flow._function,
    Op.EXCEPT: Flow._except, Op.FOLD: Flow._fold, Op.SELECT: Flow._select, Op.SET: Flow._set,
    **dict.fromkeys((Op.EQUAL, Op.IN, Op.SUBSET_EQ), Flow._relation),
    **dict.fromkeys((Op.FORALL, Op.EXISTS), Flow._quantifier),
    Op.UNCHANGED: lambda flow, e, env: BOOLEAN,
    Op.FILTER: lambda flow, e, env: set_shape(flow._choose(e, env)),
    Op.IMAGE: lambda flow, e, env: set_shape(flow._bind(e, env)[1]),
    Op.RECORD: lambda flow, e, env: record_shape(e.data, [flow._evaluate(each, env) for each in e.args]),
    Op.RECORDS: lambda flow, e, env: set_shape(
        record_shape(e.data, [_elements(flow._evaluate(each, env)) for each in e.args])
    ),
}  # fmt: skip
