"""How steps and formulas use numbers that can grow forever: those of unbounded types, and sizes of what has them.

An unbounded type is like an order if its values are only compared, and moved by bounded distances. The bounded numbers
with which they are compared are like fixed elements. A remainder by a bounded number is a periodic fact about elements.

Only stored values are sure to be in their declared ranges. Within a formula, a `Set[0..3]` can have any integer.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import reduce
from math import inf, lcm
from typing import NamedTuple, assert_never

from quorate.bounds import Limit
from quorate.interpret.domains import Domains
from quorate.interpret.instance import Valuation
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import counter_type_name
from quorate.language.traverse import binders, children, computed_binders, expressions, statements


def is_broadcast(expr: ir.Expr) -> bool:
    """Whether it is a `forall` that sends into a bag. Unlike in other folds, no element sees what the others add."""
    return isinstance(expr, ir.Fold) and expr.kind == "forall" and isinstance(expr.type, ty.Bag)


class _Term(NamedTuple):
    """The integers in a value: one of the unbounded kind `plus`, minus one of the kind `minus`, give or take `most`.

    `exact` is the value of a constant integer.
    """

    most: float = 0
    plus: str | None = None
    minus: str | None = None
    exact: int | None = None

    @property
    def is_unbounded(self) -> bool:
        return bool(self.plus or self.minus)


_OTHER = "another growing number"
_MOST_DIVISOR = 16  # of those that are not constant


class Numbers:
    """The measures of the steps and goals of a spec, in a world. `growing` names orders and types.

    `fixed` is at least each bounded number that a growing one is `compared` with. `moves` is at least the sum of the
    distances in one step or formula, or infinite if a number is not used like an element of an order. A shift by
    `modulus` changes no remainder of a growing number.
    """

    def __init__(self, spec: ir.Spec, world: Valuation, growing: Iterable[str]) -> None:
        self._spec, self._world, self._growing = spec, world, {*growing, _OTHER}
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
            self._run(action.body)
            for where in filter(None, (each.where for each in action.fairness_conditions)):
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
    def fixed(self) -> float:
        return max(self.compared)

    def _run(self, body: Iterable[ir.Statement]) -> None:
        for statement in statements(body):
            match statement:
                case ir.Within(bound=Limit()):
                    pass
                case ir.Assign(variable, value):
                    self._meet(self._term(value), self._of_type(self._types[variable]))
                case ir.Let(binder, value):
                    self._names[binder.uid] = self._term(value)
                case ir.Pick(binder, where):
                    self._bind([binder])
                    self._terms(filter(None, [where]))
                case ir.Invoke(name, arguments):
                    called = next(each for each in self._spec.procedures if each.name == name)
                    self._give(called.parameters, arguments)
                    self._run(called.body)
                case _:
                    self._terms(expressions(statement))

    def _bind(self, names: Iterable[ir.Binder]) -> None:
        """A name of an unbounded type stands for an element of it, also if its domain has only fixed numbers."""
        for each in names:
            declared = self._of_type(each.type)
            self._names[each.uid] = declared if each.domain is None else self._term(each.domain)
            if declared.is_unbounded:
                self._meet(self._names[each.uid], declared)

    def _give(self, parameters: Iterable[ir.Binder], arguments: Iterable[ir.Expr]) -> None:
        self._names.update(zip((each.uid for each in parameters), self._terms(arguments), strict=True))

    def _terms(self, values: Iterable[ir.Expr]) -> list[_Term]:
        return [*map(self._term, values)]

    def _of_type(self, type_: ty.Type) -> _Term:
        """A field of a record has its own type, so only the integers outside of records count."""
        match type_:
            case ty.Range() if name := counter_type_name(type_):
                return _Term(0, name)
            case ty.Range():
                return _Term(max(map(abs, self._world.domains.bounds(type_))))
            case ty.Int():
                return _Term(inf)
            case ty.Option(item) | ty.Set(item) | ty.Map(_, item) | ty.Seq(_, item):
                return self._of_type(item)
            case (
                ty.Bool() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum() | ty.Record() | ty.Message() | ty.Bag()
                | ty.Queue()
            ):  # fmt: skip
                return _Term()
            case _:
                assert_never(type_)

    def _field(self, record: ty.Record | ty.Message, name: str) -> _Term:
        return self._fields.get((record, name)) or self._of_type(dict(ty.fields(self._spec, record))[name])

    def _put(self, record: ty.Record | ty.Message, name: str, term: _Term) -> None:
        if isinstance(record, ty.Record):
            term = self._as(dict(ty.fields(self._spec, record))[name], term)
        self._fields[record, name] = self._meet(self._field(record, name), term)

    def _as(self, type_: ty.Type, term: _Term) -> _Term:
        """The term for a value of this type. `Reach` would overlook a growing number in a bounded range."""
        is_hidden = term.plus in self._growing and (told := self._of_type(type_)).most < inf and not told.is_unbounded
        return self._other(term) if is_hidden else term

    def _any(self, type_: ty.Type) -> _Term:
        """The term for a value that a repetition computes. Its integers can be any, also those in its records."""
        for part in ty.types_in(type_, self._spec):
            if isinstance(part, ty.Record | ty.Message):
                for name, field in ty.fields(self._spec, part):
                    self._put(part, name, self._of_type(ty.erase_ranges(field)))
        return self._of_type(ty.erase_ranges(type_))

    def _term(self, expr: ir.Expr) -> _Term:
        return self._as(expr.type, self._of_number(expr))

    def _of_number(self, expr: ir.Expr) -> _Term:
        match expr:
            case ir.Const(value, type=ty.Int() | ty.Range()):
                return _constant(value)
            case ir.Read(origin=ir.Origin.BOUND):  # the guard of a slow step repeats the tests for room
                return _Term()
            case ir.Read(name, type=ty.Int() | ty.Range()) if name in self._world.constants:
                return _constant(self._world.constants[name])
            case ir.Read(name):
                return self._of_type(self._types[name])
            case ir.Local(uid=uid):
                return self._names.get(uid) or self._of_type(expr.type)
            case ir.Binary("+" | "-" as operator, left, right):
                return self._sum(self._term(left), self._term(right), subtracts=operator == "-")
            case ir.Divide("%", left, right):
                return self._remainder(self._term(left), self._term(right))
            case ir.Binary("*", left, right) | ir.Divide(_, left, right):
                a, b = self._term(left), self._term(right)
                if isinstance(expr, ir.Binary) and a.exact is not None and b.exact is not None:
                    return _constant(a.exact * b.exact)
                return self._other(a, b) if a.is_unbounded or b.is_unbounded else _Term(max(a.most, 1) * max(b.most, 1))
            case ir.Size(whole) | ir.QueueLength(whole):
                items, parts = self._term(whole), [*ty.types_in(whole.type, self._spec)]
                if isinstance(whole, ir.Read):
                    return self._size(whole.type)
                terms = [items, *(term for (record, _), term in self._fields.items() if record in parts)]
                most = max(term.most for term in terms)
                return self._other() if any(term.is_unbounded for term in terms) else self._size(whole.type, most)
            case ir.Interval(low, high):
                a, b = self._term(low), self._term(high)
                self.has_long_intervals |= b.is_unbounded
                return self._meet(a, b)
            case ir.SizeOf(of):
                return _constant(self._world.domains.size(of))
            case ir.Length(ir.Node(type=ty.Seq(index, _)) as whole):
                self._term(whole)
                return self._of_type(index)
            case ir.Call(name, arguments):
                called = next(each for each in self._spec.definitions if each.name == name)
                self._give(called.parameters, arguments)
                return self._term(called.body)
            case ir.LetIn(binder, value, body):
                self._give([binder], [value])
                return self._term(body)
            case _:
                return self._of_structure(expr)._replace(exact=None)

    def _of_structure(self, expr: ir.Expr) -> _Term:
        match expr:
            case ir.FieldOf(ir.Node(type=ty.Record() | ty.Message() as record) as whole, name):
                self._term(whole)
                return self._field(record, name)
            case ir.WithField(whole, name, value, type=ty.Record() as record):
                self._term(whole)
                self._put(record, name, self._term(value))
            case (
                ir.Construct(values, type=record)
                | ir.SentMatch(ir.Node(type=ty.Set(record)), values)
                | ir.InTransit(_, values, type=ty.Bag(record))
            ) if isinstance(record, ty.Record | ty.Message):
                self._terms(children(expr)[: isinstance(expr, ir.SentMatch)])
                for given, (name, field) in zip(values, ty.fields(self._spec, record), strict=True):
                    self._put(record, name, self._of_type(field) if given is None else self._term(given))
            case ir.At(whole, key) | ir.WithAt(whole, key) | ir.Prefix(whole, key) | ir.Suffix(whole, key):
                self._meet(self._term(key), self._of_type(ty.component_types(whole.type, self._spec)[0]))
                return self._all(each for each in children(expr) if each is not key)
            case ir.Fold() | ir.Closure() | ir.Recursive() | ir.Recur() | ir.Positions() if not is_broadcast(expr):
                self._bind(binders(expr))
                for each in binders(expr) if isinstance(expr, ir.Closure) else computed_binders(expr):
                    self._names[each.uid] = self._any(each.type)
                terms = [self._all(children(expr)), *(self._size(each.type) for each in binders(expr))]
                is_growing = any(term.is_unbounded for term in terms)
                return self._other() if is_growing else self._any(expr.type)
            case _:
                self._bind(binders(expr))
                domains = [each.domain for each in binders(expr)]
                found = self._all(part for part in children(expr) if not any(part is each for each in domains))
                if isinstance(expr, ir.Extreme):
                    return self._names[expr.binder.uid]
                return found if _has_integers(expr.type) else _Term()
        return _Term()

    def _all(self, values: Iterable[ir.Expr]) -> _Term:
        """The term for values that are compared with each other, or any of which can be the result."""
        terms = ((self._term(value), value.type) for value in values)
        numbers = [term for term, type_ in terms if _has_integers(type_)]
        return reduce(self._meet, numbers) if numbers else _Term()

    def _meet(self, a: _Term, b: _Term) -> _Term:
        a, b = sorted((a, b), key=lambda term: not term.is_unbounded)
        if not a.is_unbounded:
            return _Term(max(a.most, b.most))
        if b.is_unbounded:
            is_alike = a.plus == b.plus and not a.minus and not b.minus
            return a._replace(most=max(a.most, b.most)) if is_alike else self._other()
        if a.plus in self._growing:
            self._moved += b.most if a.minus else 0
            self.compared.add(a.most + b.most)
        return a

    def _sum(self, a: _Term, b: _Term, *, subtracts: bool) -> _Term:
        if a.exact is not None and b.exact is not None:
            return _constant(a.exact - b.exact if subtracts else a.exact + b.exact)
        b = _Term(b.most, b.minus, b.plus) if subtracts else b
        found = _Term(a.most + b.most, a.plus or b.plus, a.minus or b.minus)
        if (a.plus and b.plus) or (a.minus and b.minus) or (found.minus and found.minus != found.plus):
            return self._other(found)
        if found.plus in self._growing:
            self._moved += sum(term.most for term in (a, b) if not term.is_unbounded)
        return found

    def _remainder(self, dividend: _Term, divisor: _Term) -> _Term:
        if divisor.is_unbounded or dividend.plus == _OTHER:
            return self._other(dividend, divisor)
        if dividend.plus in self._growing:
            if divisor.exact is None and divisor.most > _MOST_DIVISOR:
                return self._other(dividend, divisor)
            self.modulus = lcm(self.modulus, *([divisor.exact] if divisor.exact else range(1, int(divisor.most) + 1)))
        return _Term(divisor.most)

    def _size(self, type_: ty.Type, most: float = 0) -> _Term:
        """The term for the number of values in a collection, or of a type. Its integers may also be up to `most`."""
        parts = [*ty.types_in(type_, self._spec)]
        if any(counter_type_name(part) in self._growing for part in parts):
            return self._other()
        if any(isinstance(part, ty.Bag | ty.Queue) for part in parts):
            return _Term(0, _OTHER)
        if isinstance(type_, ty.Quorum):
            return _Term(max(map(len, self._world.domains.families[type_.name]), default=0))
        item, known = type_.item if isinstance(type_, ty.Set) else type_, self._world.domains
        if isinstance(item, ty.Int) or most == inf:
            return _Term(2 * most + 1)

        def bounds(range_: ty.Range) -> tuple[int, int]:
            ends = (*known.bounds(range_), -int(most), int(most))
            return min(ends), max(ends)

        return _Term(Domains(known.spec, known.sizes, known.families, bounds, known.names).size(item))

    def _other(self, *operands: _Term) -> _Term:
        self._moved = inf
        return _Term(sum(term.most for term in operands), _OTHER)


def _constant(value: int) -> _Term:
    return _Term(abs(value), exact=value)


def _has_integers(type_: ty.Type) -> bool:
    """Whether a value can have integers outside of records. Keys do not count."""
    while isinstance(type_, ty.Option | ty.Set | ty.Map | ty.Seq):
        type_ = ty.component_types(type_)[-1]
    return isinstance(type_, ty.Int | ty.Range)
