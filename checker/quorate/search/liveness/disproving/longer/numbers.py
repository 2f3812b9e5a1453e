"""How steps and formulas use numbers that can grow forever: those of unbounded types, and sizes of what has them.

An unbounded type is like an order if its values are only compared, and moved by bounded distances. The bounded numbers
with which they are compared are like fixed elements. A remainder by a bounded number is a periodic fact about elements.

Only stored values are sure to be in their declared ranges. Within a formula, a `Set[0..3]` can have any integer.
"""

from collections.abc import Iterable
from functools import reduce
from math import inf, lcm
from typing import NamedTuple, assert_never

from quorate.bounds import Limit
from quorate.interpret.domains import Domains
from quorate.interpret.instance import Valuation
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import counter_type_name
from quorate.language.traverse import binders, children, computed_binders, expressions, statements


def is_broadcast(expr: ir.Expr) -> bool:
    """Return whether the expression is a `forall` that sends into a bag.

    Unlike in other folds, no element sees what the others add.
    """
    return isinstance(expr, ir.Fold) and expr.kind == "forall" and isinstance(expr.type, ty.Bag)


class _Term(NamedTuple):
    """The integers in a value: one of the unbounded kind `plus`, minus one of the kind `minus`, give or take `slack`.

    `exact` is the value of a constant integer.
    """

    slack: float = 0
    plus: str | None = None
    minus: str | None = None
    exact: int | None = None

    @property
    def is_unbounded(self) -> bool:
        return bool(self.plus or self.minus)


_OTHER = "another growing number"
_MAX_DIVISOR = 16  # of those that are not constant


class NumberMeasures:
    """The measures of the steps and goals of a spec, in a valuation. `growing` names orders and types.

    `max_compared` is at least each bounded number that a growing one is `compared` with. `moves` is at least the sum of
    the distances in one step or formula, or infinite if a number is not used like an element of an order. A shift by
    `modulus` changes no remainder of a growing number.
    """

    def __init__(self, spec: ir.Spec, world: Valuation, growing: Iterable[str]) -> None:
        self._spec = spec
        self._valuation = world
        self._growing = {*growing, _OTHER}
        self._types = {v.name: v.type for v in spec.variables} | {c.name: c.type for c in spec.constants}
        self._names: dict[int, _Term] = {}
        self.compared: set[float] = {0}
        self.moves: float = 0
        self.modulus = 1
        self.has_long_intervals = False  # such as `0..delay`, whose cost grows with the number
        for action in spec.actions:
            self._moved: float = 0
            self._fields: dict[tuple[ty.Type, str], _Term] = {}  # with what this step or formula has put there so far
            self._bind(action.parameters)
            self._measure_statements(action.body)
            for where in filter(None, (condition.where for condition in action.fairness_conditions)):
                self._term(where)
            self.moves = max(self.moves, self._moved)
        for property_ in spec.liveness:
            self._moved, self._fields = 0, {}
            for clause in property_.clauses:
                self._bind(clause.binders)
                self._term(clause.goal)
            self._terms(property_.assumed)
            self.moves = max(self.moves, self._moved)

    @property
    def max_compared(self) -> float:
        return max(self.compared)

    def _measure_statements(self, body: Iterable[ir.Statement]) -> None:
        for statement in statements(body):
            match statement:
                case ir.Within(bound=Limit()):
                    pass
                case ir.Assign(variable, value):
                    self._compare_terms(self._term(value), self._term_of_type(self._types[variable]))
                case ir.Let(binder, value):
                    self._names[binder.uid] = self._term(value)
                case ir.Pick(binder, where):
                    self._bind([binder])
                    self._terms(filter(None, [where]))
                case ir.Invoke(name, arguments):
                    called = next(procedure for procedure in self._spec.procedures if procedure.name == name)
                    self._bind_arguments(called.parameters, arguments)
                    self._measure_statements(called.body)
                case _:
                    self._terms(expressions(statement))

    def _bind(self, names: Iterable[ir.Binder]) -> None:
        """Record the terms of these names.

        A name of an unbounded type stands for an element of it, also if its domain has only fixed numbers.
        """
        for binder in names:
            declared = self._term_of_type(binder.type)
            self._names[binder.uid] = declared if binder.domain is None else self._term(binder.domain)
            if declared.is_unbounded:
                self._compare_terms(self._names[binder.uid], declared)

    def _bind_arguments(self, parameters: Iterable[ir.Binder], arguments: Iterable[ir.Expr]) -> None:
        self._names.update(zip((parameter.uid for parameter in parameters), self._terms(arguments), strict=True))

    def _terms(self, values: Iterable[ir.Expr]) -> list[_Term]:
        return [*map(self._term, values)]

    def _term_of_type(self, type_: ty.Type) -> _Term:
        """Return the term for the integers of a type outside of records. A field of a record has its own type."""
        match type_:
            case ty.Range() if name := counter_type_name(type_):
                return _Term(0, name)
            case ty.Range():
                return _Term(max(map(abs, self._valuation.domains.bounds(type_))))
            case ty.Int():
                return _Term(inf)
            case ty.Option(item) | ty.Set(item) | ty.Map(_, item) | ty.Seq(_, item):
                return self._term_of_type(item)
            case (
                ty.Bool() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum() | ty.Record() | ty.Message() | ty.Bag()
                | ty.Queue()
            ):  # fmt: skip
                return _Term()
            case _:
                assert_never(type_)

    def _field_term(self, record: ty.Record | ty.Message, name: str) -> _Term:
        return self._fields.get((record, name)) or self._term_of_type(dict(ty.fields(self._spec, record))[name])

    def _store_field_term(self, record: ty.Record | ty.Message, name: str, term: _Term) -> None:
        if isinstance(record, ty.Record):
            term = self._term_as_type(dict(ty.fields(self._spec, record))[name], term)
        self._fields[record, name] = self._compare_terms(self._field_term(record, name), term)

    def _term_as_type(self, type_: ty.Type, term: _Term) -> _Term:
        """Return the term for a value of this type, which is irregular for a growing number in a bounded range.

        `FormulaReach` would overlook such a number.
        """
        is_hidden = (
            term.plus in self._growing and (told := self._term_of_type(type_)).slack < inf and not told.is_unbounded
        )
        return self._irregular_term(term) if is_hidden else term

    def _arbitrary_term(self, type_: ty.Type) -> _Term:
        """Return the term for a value that a repetition computes.

        It can have any integers, also in its records.
        """
        for part in ty.types_in(type_, self._spec):
            if isinstance(part, ty.Record | ty.Message):
                for name, field in ty.fields(self._spec, part):
                    self._store_field_term(part, name, self._term_of_type(ty.erase_ranges(field)))
        return self._term_of_type(ty.erase_ranges(type_))

    def _term(self, expr: ir.Expr) -> _Term:
        """Measure an expression, and return the term for its integers."""
        return self._term_as_type(expr.type, self._arithmetic_term(expr))

    def _arithmetic_term(self, expr: ir.Expr) -> _Term:
        match expr:
            case ir.Const(value, type=ty.Int() | ty.Range()):
                return _constant(value)
            case ir.Read(origin=ir.Origin.BOUND):  # the guard of a slow step repeats the tests for headroom
                return _Term()
            case ir.Read(name, type=ty.Int() | ty.Range()) if name in self._valuation.constants:
                return _constant(self._valuation.constants[name])
            case ir.Read(name):
                return self._term_of_type(self._types[name])
            case ir.Local(uid=uid):
                return self._names.get(uid) or self._term_of_type(expr.type)
            case ir.Binary("+" | "-" as operator, left, right):
                return self._sum(self._term(left), self._term(right), subtracts=operator == "-")
            case ir.Divide("%", left, right):
                return self._remainder(self._term(left), self._term(right))
            case ir.Binary("*", left, right) | ir.Divide(_, left, right):
                a, b = self._term(left), self._term(right)
                if isinstance(expr, ir.Binary) and a.exact is not None and b.exact is not None:
                    return _constant(a.exact * b.exact)
                return (
                    self._irregular_term(a, b)
                    if a.is_unbounded or b.is_unbounded
                    else _Term(max(a.slack, 1) * max(b.slack, 1))
                )
            case ir.Size(whole) | ir.QueueLength(whole):
                items = self._term(whole)
                parts = [*ty.types_in(whole.type, self._spec)]
                if isinstance(whole, ir.Read):
                    return self._size_term(whole.type)
                terms = [items, *(term for (record, _), term in self._fields.items() if record in parts)]
                most = max(term.slack for term in terms)
                return (
                    self._irregular_term()
                    if any(term.is_unbounded for term in terms)
                    else self._size_term(whole.type, most)
                )
            case ir.Interval(low, high):
                a, b = self._term(low), self._term(high)
                self.has_long_intervals |= b.is_unbounded
                return self._compare_terms(a, b)
            case ir.SizeOf(of):
                return _constant(self._valuation.domains.size(of))
            case ir.Length(ir.Node(type=ty.Seq(index, _)) as whole):
                self._term(whole)
                return self._term_of_type(index)
            case ir.Call(name, arguments):
                called = next(definition for definition in self._spec.definitions if definition.name == name)
                self._bind_arguments(called.parameters, arguments)
                return self._term(called.body)
            case ir.LetIn(binder, value, body):
                self._bind_arguments([binder], [value])
                return self._term(body)
            case _:
                return self._structure_term(expr)._replace(exact=None)

    def _structure_term(self, expr: ir.Expr) -> _Term:
        match expr:
            case ir.FieldOf(ir.Node(type=ty.Record() | ty.Message() as record) as whole, name):
                self._term(whole)
                return self._field_term(record, name)
            case ir.WithField(whole, name, value, type=ty.Record() as record):
                self._term(whole)
                self._store_field_term(record, name, self._term(value))
            case (
                ir.Construct(values, type=record)
                | ir.SentMatch(ir.Node(type=ty.Set(record)), values)
                | ir.InTransit(_, values, type=ty.Bag(record))
            ) if isinstance(record, ty.Record | ty.Message):
                self._terms(children(expr)[: isinstance(expr, ir.SentMatch)])
                for given, (name, field) in zip(values, ty.fields(self._spec, record), strict=True):
                    self._store_field_term(
                        record, name, self._term_of_type(field) if given is None else self._term(given)
                    )
            case ir.At(whole, key) | ir.WithAt(whole, key) | ir.Prefix(whole, key) | ir.Suffix(whole, key):
                self._compare_terms(self._term(key), self._term_of_type(ty.component_types(whole.type, self._spec)[0]))
                return self._common_term(child for child in children(expr) if child is not key)
            case ir.Fold() | ir.Closure() | ir.Recursive() | ir.Recur() | ir.Positions() if not is_broadcast(expr):
                self._bind(binders(expr))
                for binder in binders(expr) if isinstance(expr, ir.Closure) else computed_binders(expr):
                    self._names[binder.uid] = self._arbitrary_term(binder.type)
                terms = [self._common_term(children(expr)), *(self._size_term(binder.type) for binder in binders(expr))]
                is_growing = any(term.is_unbounded for term in terms)
                return self._irregular_term() if is_growing else self._arbitrary_term(expr.type)
            case _:
                self._bind(binders(expr))
                domains = [binder.domain for binder in binders(expr)]
                term = self._common_term(
                    part for part in children(expr) if not any(part is domain for domain in domains)
                )
                if isinstance(expr, ir.Extreme):
                    return self._names[expr.binder.uid]
                return term if _has_integers(expr.type) else _Term()
        return _Term()

    def _common_term(self, values: Iterable[ir.Expr]) -> _Term:
        """Return the term for values that are compared with each other, or any of which can be the result."""
        terms = ((self._term(value), value.type) for value in values)
        numbers = [term for term, type_ in terms if _has_integers(type_)]
        return reduce(self._compare_terms, numbers) if numbers else _Term()

    def _compare_terms(self, a: _Term, b: _Term) -> _Term:
        """Record that two terms are compared, and return one that covers both."""
        a, b = sorted((a, b), key=lambda term: not term.is_unbounded)
        if not a.is_unbounded:
            return _Term(max(a.slack, b.slack))
        if b.is_unbounded:
            is_alike = a.plus == b.plus and not a.minus and not b.minus
            return a._replace(slack=max(a.slack, b.slack)) if is_alike else self._irregular_term()
        if a.plus in self._growing:
            self._moved += b.slack if a.minus else 0
            self.compared.add(a.slack + b.slack)
        return a

    def _sum(self, a: _Term, b: _Term, *, subtracts: bool) -> _Term:
        if a.exact is not None and b.exact is not None:
            return _constant(a.exact - b.exact if subtracts else a.exact + b.exact)
        b = _Term(b.slack, b.minus, b.plus) if subtracts else b
        total = _Term(a.slack + b.slack, a.plus or b.plus, a.minus or b.minus)
        if (a.plus and b.plus) or (a.minus and b.minus) or (total.minus and total.minus != total.plus):
            return self._irregular_term(total)
        if total.plus in self._growing:
            self._moved += sum(term.slack for term in (a, b) if not term.is_unbounded)
        return total

    def _remainder(self, dividend: _Term, divisor: _Term) -> _Term:
        if divisor.is_unbounded or dividend.plus == _OTHER:
            return self._irregular_term(dividend, divisor)
        if dividend.plus in self._growing:
            if divisor.exact is None and divisor.slack > _MAX_DIVISOR:
                return self._irregular_term(dividend, divisor)
            self.modulus = lcm(self.modulus, *([divisor.exact] if divisor.exact else range(1, int(divisor.slack) + 1)))
        return _Term(divisor.slack)

    def _size_term(self, type_: ty.Type, most: float = 0) -> _Term:
        """Return the term for the number of values in a collection, or of a type.

        Its integers may also be up to `most`.
        """
        parts = [*ty.types_in(type_, self._spec)]
        if any(counter_type_name(part) in self._growing for part in parts):
            return self._irregular_term()
        if any(isinstance(part, ty.Bag | ty.Queue) for part in parts):
            return _Term(0, _OTHER)
        if isinstance(type_, ty.Quorum):
            return _Term(max(map(len, self._valuation.domains.families[type_.name]), default=0))
        item = type_.item if isinstance(type_, ty.Set) else type_
        domains = self._valuation.domains
        if isinstance(item, ty.Int) or most == inf:
            return _Term(2 * most + 1)

        def bounds(range_: ty.Range) -> tuple[int, int]:
            ends = (*domains.bounds(range_), -int(most), int(most))
            return min(ends), max(ends)

        return _Term(Domains(domains.spec, domains.sizes, domains.families, bounds, domains.names).size(item))

    def _irregular_term(self, *operands: _Term) -> _Term:
        """Record that a number is not used like an element of an order, and return a term for it."""
        self._moved = inf
        return _Term(sum(term.slack for term in operands), _OTHER)


def _constant(value: int) -> _Term:
    return _Term(abs(value), exact=value)


def _has_integers(type_: ty.Type) -> bool:
    """Return whether a value can have integers outside of records. Keys do not count."""
    while isinstance(type_, ty.Option | ty.Set | ty.Map | ty.Seq):
        type_ = ty.component_types(type_)[-1]
    return isinstance(type_, ty.Int | ty.Range)
