"""Hash-consed expressions in a normal form. The typed form hashes whole trees, which is too slow for rewriting."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import count
from typing import NamedTuple

from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import binders, children, rebuild

type Operation = type[ir.Node] | ir.BinaryOperator


class Term:
    """An expression, and the terms of its children. Equal terms are identical."""

    __match_args__ = ("operation", "parts")

    def __init__(self, expr: ir.Expr, root: int, parts: tuple[Term, ...], number: int) -> None:
        self.expr, self.root, self.parts, self.type = expr, root, parts, expr.type
        self.operation: Operation = expr.operator if isinstance(expr, ir.Binary) else type(expr)
        self.size: int = sum(part.size for part in parts) + (not isinstance(expr, ir.Lift | ir.Unwrap | ir.At))
        self.rank = self.size, number
        """An order that does not depend on addresses."""
        bound = {binder.uid for binder in binders(expr)}
        inner = (x for part in parts for x in part.variables if not bound or x.uid not in bound)
        self.variables: tuple[Term, ...] = (self,) if isinstance(expr, ir.Local) else tuple(dict.fromkeys(inner))
        self.reads: bool = isinstance(expr, ir.Read) or any(part.reads for part in parts)
        self.is_literal = not self.reads and not self.variables

    @property
    def uid(self) -> int:
        assert isinstance(self.expr, ir.Local)
        return self.expr.uid

    def subterms(self) -> Iterator[Term]:
        yield self
        for part in self.parts:
            yield from part.subterms()

    def entry(self) -> tuple[Term, tuple[Term, ...]]:
        """The term without its last lookups, and their keys: `x` and `(i, j)` for `x[i][j]`."""
        if self.operation is not ir.At:
            return self, ()
        whole, keys = self.parts[0].entry()
        return whole, (*keys, self.parts[1])

    def tests_of_entry(self) -> tuple[Term, ...]:
        """Return the conjuncts of `exists i in 1..length(s): …`, or nothing for another term."""
        match self:
            case Term(ir.Quantified, (Term(ir.Interval, (_, Term(ir.Length))), body), expr=ir.Quantified("exists")):
                return body.parts if body.operation is ir.And else (body,)
        return ()

    def location(self) -> tuple[Location, tuple[Term, ...]]:
        """Like `entry`, but fields can come between the keys."""
        if not isinstance(self.expr, ir.At | ir.FieldOf):
            return Location(self, ()), ()
        (variable, path), keys = self.parts[0].location()
        step = self.expr.field if isinstance(self.expr, ir.FieldOf) else None
        return Location(variable, (*path, step)), (*keys, *self.parts[1:])


class Location(NamedTuple):
    """A part of a variable, whatever its keys are. The `path` has the name of each field, and None for each key."""

    variable: Term
    path: tuple[str | None, ...]


def _side_sort_key(term: Term) -> tuple[object, ...]:
    """The sort key for the sides of an equation: the longer side is on the left, and a literal on the right."""
    return term.is_literal, -term.size, term.rank


class Terms:
    """Makes the terms about one spec. Formulas are in negation normal form, without `>`, `>=` and `=>`."""

    def __init__(self, spec: ir.Spec) -> None:
        self.make, self.spec, self.analysis = ExpressionMaker(spec), spec, Analysis(spec)
        self.binders: dict[Term, ir.Binder] = {}
        """The binder of each variable that was made here."""
        self.universals: set[Term] = set()
        """The variables over which a fact quantifies."""
        self._roots: dict[ir.Expr, int] = {}
        self._made: dict[tuple[int, tuple[Term, ...]], Term] = {}
        self._converted: dict[int, tuple[ir.Expr, Term]] = {}  # by identity, so it keeps the expression alive
        self._hole = build.boolean(True, spec.span)
        self.compare, self.negated, self.needs = cache(self._compare), cache(self._negated), cache(self._needs)
        self._universal, self._bound = (cache(lambda type_, _: self.variable(type_)) for _ in range(2))
        self.true, self.false = (self.intern(build.boolean(value, spec.span)) for value in (True, False))

    def intern(self, expr: ir.Expr) -> Term:
        if id(expr) not in self._converted:
            parts, erased = tuple(map(self.intern, children(expr))), replace(expr, type=ty.erase_ranges(expr.type))
            root = self._roots.setdefault(rebuild(erased, [self._hole] * len(parts)), len(self._roots))
            self._converted[id(expr)] = expr, self._term(erased, root, parts)
        return self._converted[id(expr)][1]

    def with_parts(self, term: Term, parts: Iterable[Term]) -> Term:
        return self._term(term.expr, term.root, tuple(parts))

    def substitute(self, term: Term, values: Mapping[Term, Term]) -> Term:
        if term in values or not term.parts:
            return values.get(term, term)
        return self.with_parts(term, [self.substitute(part, values) for part in term.parts])

    def _term(self, like: ir.Expr, root: int, parts: tuple[Term, ...]) -> Term:
        if (term := self._made.get((root, parts))) is None:
            term = Term(rebuild(like, [part.expr for part in parts]), root, parts, len(self._made))
            term = self._made[root, parts] = self._normalise(term)
            self._converted[id(term.expr)] = term.expr, term
        return term

    # --- constructors

    def variable(self, type_: ty.Type) -> Term:
        binder = self.make.binder(type_)
        self.binders[term := self.intern(self.make.reference(binder))] = binder
        return term

    def universal(self, type_: ty.Type, beside: Iterable[Term] = ()) -> Term:
        """The first universal variable of a type that does not occur in these terms."""
        taken = {x for term in beside for x in term.variables}
        found = next(x for number in count() if (x := self._universal(type_, number)) not in taken)
        self.universals.add(found)
        return found

    def bound_variable(self, type_: ty.Type, around: Term) -> Term:
        """A variable for a new quantifier around a term. It is free in no fact, and not bound in this term."""
        return self._bound(type_, around.size)

    def constant(self, type_: ty.Type, value: int) -> Term:
        return self.intern(self.make.constant(type_, value))

    def at(self, whole: Term, key: Term) -> Term:
        return self.intern(ir.At(whole.expr, key.expr, type=ty.component_types(whole.type)[1], span=self.make.span))

    def length(self, sequence: Term) -> Term:
        return self.intern(ir.Length(sequence.expr, type=ty.component_types(sequence.type)[0], span=self.make.span))

    def sequence_contains(self, item: Term, sequence: Term) -> Term:
        """Return the formula that some entry is the item. For a new record, it has an equation for each field."""
        position, numbers = self.bound_variable(ty.Int(), item), ty.Set(ty.Int())
        entry = self.at(sequence, position)
        pairs = zip(self.fields(entry), item.parts, strict=True) if self._is_plain_record(item) else [(entry, item)]
        equations = self.all_of([self.compare(own, "==", value) for own, value in pairs])
        ends = self.constant(ty.Int(), 1).expr, self.length(sequence).expr
        binder = replace(self.binders[position], domain=ir.Interval(*ends, type=numbers, span=self.make.span))
        return self.intern(build.quantified("exists", [binder], equations.expr))

    def _is_plain_record(self, value: Term) -> bool:
        return value.operation is ir.Construct and not ty.union_decl(self.spec, value.type)

    def arithmetic(self, left: Term, operator: ir.BinaryOperator, right: Term) -> Term:
        return self.intern(ir.Binary(operator, left.expr, right.expr, type=ty.Int(), span=self.make.span))

    def fields(self, record: Term) -> list[Term]:
        assert isinstance(record.type, ty.Record | ty.Message)
        return [self.field(record, name) for name, _ in ty.fields(self.spec, record.type)]

    def field(self, record: Term, name: str) -> Term:
        assert isinstance(record.type, ty.Record | ty.Message)
        type_ = dict(ty.fields(self.spec, record.type))[name]
        return self.intern(ir.FieldOf(record.expr, name, type=type_, span=self.make.span))

    def record(self, type_: ty.Type, fields: Iterable[Term]) -> Term:
        return self.intern(ir.Construct(tuple(each.expr for each in fields), type=type_, span=self.make.span))

    def content(self, option: Term) -> Term:
        return self.intern(build.unwrap(option.expr))

    def lift(self, value: Term) -> Term:
        return self.intern(ir.Lift(value.expr, type=ty.Option(value.type), span=self.make.span))

    def is_present(self, option: Term) -> Term:
        return self.compare(option, "!=", self.intern(ir.NoneValue(type=option.type, span=self.make.span)))

    def all_of(self, items: Sequence[Term]) -> Term:
        return self.intern(build.all_of([item.expr for item in items])) if items else self.true

    def any_of(self, items: Sequence[Term]) -> Term:
        return self.intern(build.any_of([item.expr for item in items])) if items else self.false

    def _compare(self, left: Term, operator: ir.BinaryOperator, right: Term) -> Term:
        return self.intern(build.compare(left.expr, operator, right.expr))

    def _negated(self, formula: Term) -> Term:
        return self.intern(build.not_(formula.expr))

    def _needs(self, term: Term) -> tuple[Term, ...]:
        """The conditions under which a term is defined. Parts that are not always evaluated must protect themselves."""
        parts = () if binders(term.expr) else term.parts[:1] if term.operation in (ir.And, ir.Or, ir.If) else term.parts
        sides = (side for test in term.tests_of_entry() if test.operation == "==" for side in test.parts)
        parts += tuple(side for side in sides if {*side.variables} <= {*term.variables})
        own = list(map(self.intern, self.make.guards(term.expr)))
        match term:
            case Term(ir.At, (Term(type=ty.Map(ty.Range(low, high) as keys)), key)):
                if key not in self.binders or self.binders[key].type != keys:
                    own = [self.compare(self.intern(low), "<=", key), self.compare(key, "<=", self.intern(high))]
        return tuple(dict.fromkeys((*(need for part in parts for need in self.needs(part)), *own)))

    # --- the normal form

    def _normalise(self, term: Term) -> Term:
        """The normal form of a term whose parts are normal."""
        match term:
            case Term(ir.Lift, (Term(ir.Unwrap, (inner,)),)) | Term(ir.Unwrap, (Term(ir.Lift, (inner,)),)):
                return inner
            case Term(ir.At, (Term(ir.MapOf, (body,), expr=ir.MapOf(binder)), key)):
                return self.substitute(body, {self.intern(build.use(binder)): key})
            case Term(ir.At, (Term(ir.WithAt, (whole, written, value)), key)):
                parts = self.compare(key, "==", written), value, self.at(whole, key)
                return self.intern(ir.If(*(part.expr for part in parts), type=term.type, span=self.make.span))
            case Term(ir.MapOf, (Term(ir.At, (whole, key)),), expr=ir.MapOf(binder)) if whole.type == term.type:
                return whole if key is self.intern(build.use(binder)) and key not in whole.variables else term
            case Term(ir.FieldOf, (Term(ir.Construct, items, type=ty.Record() | ty.Message() as kind),)):
                assert isinstance(term.expr, ir.FieldOf)
                return items[list(dict(ty.fields(self.spec, kind))).index(term.expr.field)]
            case Term(ir.SentMatch, (messages, *given), expr=ir.SentMatch(fields=fields)) if all(fields):
                return self.compare(self.record(ty.component_types(messages.type)[0], given), "in", messages)
            case Term(ir.If, (Term(ir.Const) as test, then, otherwise)):
                return then if test is self.true else otherwise
            case Term(ir.And | ir.Or):
                return self._normalise_junction(term)
            case Term(ir.Not, (operand,)):
                return self._push_negation(operand) or term
            case Term("=>", (left, right)):
                return self.any_of((self.negated(left), right))
            case Term("in", (item, group)):
                return self._expand_membership(item, group) or term
            case Term(parts=(left, right), expr=ir.Binary(operator)) if operator in ir.OPPOSITES:
                return self._normalise_comparison(left, operator, right) or term
            case _:
                return term

    def _normalise_junction(self, term: Term) -> Term:
        join = self.all_of if term.operation is ir.And else self.any_of
        flat = (x for part in term.parts for x in (part.parts if part.operation is term.operation else (part,)))
        items = tuple(item for item in dict.fromkeys(flat) if item is not join(()))
        if (decisive := self.negated(join(()))) in items:
            return decisive
        return term if items == term.parts and len(items) > 1 else join(items)

    def _push_negation(self, formula: Term) -> Term | None:
        match formula.expr:
            case ir.Const(value):
                return self.false if value else self.true
            case ir.Not():
                return formula.parts[0]
            case ir.And() | ir.Or():
                join = self.any_of if formula.operation is ir.And else self.all_of
                return join([self.negated(part) for part in formula.parts])
            case ir.Binary(operator) if operator in ir.OPPOSITES:
                return self.compare(formula.parts[0], ir.OPPOSITES[operator], formula.parts[1])
            case ir.Quantified(kind, body=body) as whole:
                return self.intern(
                    replace(whole, kind="forall" if kind == "exists" else "exists", body=build.not_(body))
                )
            case _:
                return None

    def _expand_membership(self, item: Term, group: Term) -> Term | None:
        match group.expr:
            case ir.SetLiteral():
                return self.any_of([self.compare(item, "==", each) for each in group.parts])
            case ir.Binary("union"):
                return self.any_of([self.compare(item, "in", each) for each in group.parts])
            case ir.SetOf((binder,), where, ir.Local(uid=uid)) if uid == binder.uid:
                tests = [] if binder.domain is None else [self.compare(item, "in", group.parts[0])]
                tests += [] if where is None else [self.substitute(self.intern(where), {group.parts[-1]: item})]
                return self.all_of(tests)
            case _:
                return None

    def _normalise_comparison(self, left: Term, operator: ir.BinaryOperator, right: Term) -> Term | None:
        if operator in (">", ">="):
            return self.compare(right, "<" if operator == ">" else "<=", left)
        if left is right:
            return self.true if operator in ("==", "<=") else self.false
        if operator in ("==", "!=") and _side_sort_key(right) < _side_sort_key(left):
            return self.compare(right, operator, left)
        match left.expr, operator, right.expr:
            case ir.Lift(), _, ir.Lift():
                return self.compare(left.parts[0], operator, right.parts[0])
            case (ir.Const(), "==" | "!=", ir.Const()) | (ir.Lift(), "==" | "!=", ir.NoneValue()):
                return self.false if operator == "==" else self.true
            case _, "==" | "!=", ir.Const(value, type=ty.Bool()):
                return left if bool(value) is (operator == "==") else self.negated(left)
            case _, "!=", ir.Const(0, type=ty.Order()):
                return self.compare(right, "<", left)
            case _, "<" | "<=", ir.Const(0, type=ty.Order()):
                return self.false if operator == "<" else self.compare(left, "==", right)
            case ir.Const(0, type=ty.Order()), "<=", _:
                return self.true
            case _:
                return None
