"""Translation of expressions to the code of the evaluator. It follows `interpret.evaluate`, case by case."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NamedTuple

from quorate.bounds import EndOf
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import binders, subterms
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.evaluator.code import ANY_REGISTER, NONE, UNDEFINED, Code, CollectionKind, Op, Risk, Term, integer
from quorate.native.evaluator.types import Types
from quorate.native.evaluator.values import Values

_SCALARS = (ty.Bool, ty.Int, ty.Range, ty.Sort, ty.Order, ty.Quorum, ty.Enum)
_OF_VALUES = {
    "==": Op.EQUAL,
    "<=>": Op.EQUAL,
    "!=": Op.UNEQUAL,
    "+": Op.ADD,
    "-": Op.SUBTRACT,
    "*": Op.MULTIPLY,
    "<": Op.LESS,
    "<=": Op.AT_MOST,
    ">": Op.GREATER,
    ">=": Op.AT_LEAST,
}
_OF_SETS = {
    "subset": (Op.SUBSET, 0),
    "union": (Op.JOIN, CollectionKind.SET),
    "intersect": (Op.SELECT, 1),
    "minus": (Op.SELECT, 0),
}


class Variable(NamedTuple):
    """The key of the register of a variable. The name None stands for the number of the valuation."""

    name: str | None
    is_old: bool = False


@dataclass
class Expressions:
    """Translates expressions about the current state or, if it `is_old`, the one before the step.

    The methods raise Unsupported and GaveUp.
    """

    instance: Instance
    analysis: Analysis
    code: Code
    values: Values
    types: Types
    is_old: bool = False
    _definitions: dict[str, Term] = field(default_factory=dict, init=False)
    _recursions: list[tuple[ir.Recursive, Term]] = field(default_factory=list, init=False)

    @cached_property
    def _old_state_view(self) -> Expressions:
        return self if self.is_old else replace(self, is_old=True)

    def term(self, expr: ir.Expr | None) -> Term:
        """The code of an expression. A missing condition is true."""
        return self.code.constant(True) if expr is None else self.code.cache_if_costly(self._term(expr))

    def _term(self, expr: ir.Expr) -> Term:
        go, node, constant, domains = self.term, self.code.node, self.code.constant, self.values.domains
        match expr:
            case ir.Local(uid=uid):
                return self.code.name(uid)
            case ir.Const(value):
                return constant(integer(value))
            case ir.Read(name):
                return self._read(name)
            case ir.Binary():
                return self._binary(expr)
            case ir.FieldOf(operand, name):
                return node(Op.FIELD, go(operand), a=self.analysis.field_names(operand.type).index(name))
            case ir.At(operand, key):
                place, first = self._place(operand.type, key)
                return node(Op.AT, go(operand), place, a=first, risk=self._risk(expr))
            case ir.WithAt(operand, key, value):
                place, first = self._place(operand.type, key)
                return node(Op.WITH_AT, go(operand), place, go(value), a=first, risk=self._risk(expr))
            case ir.WithField(operand, name, value):
                place = constant(self.analysis.field_names(operand.type).index(name))
                return node(Op.WITH_AT, go(operand), place, go(value))
            case ir.NoneValue():
                return constant(NONE)
            case ir.Lift(operand):
                return go(operand)
            case ir.Unwrap(operand):
                return node(Op.UNWRAP, go(operand), risk=Risk.UNDEFINED)
            case ir.Old(operand):
                return self._old_state_view.term(operand)
            case ir.Not(operand):
                return node(Op.NOT, go(operand))
            case ir.And(items) | ir.Or(items):
                return self.junction(isinstance(expr, ir.And), *map(go, items))
            case ir.If(condition, then, otherwise):
                return node(Op.IF, go(condition), go(then), go(otherwise))
            case ir.Construct(items):
                return self.literal(*map(go, items))
            case ir.SetLiteral(items):
                return self.literal(*map(go, items), how=CollectionKind.SET)
            case ir.SeqLiteral(items):
                return self._short(self.literal(*map(go, items)), expr.type)
            case ir.Append(operand, item):
                return self._short(node(Op.JOIN, go(operand), self.literal(go(item))), expr.type)
            case ir.Concat(left, right):
                return self._short(node(Op.JOIN, go(left), go(right)), expr.type)
            case ir.Prefix(operand, end):
                return node(Op.PREFIX, go(operand), go(end), risk=Risk.UNDEFINED)
            case ir.Suffix(operand, start):
                return node(Op.SUFFIX, go(operand), go(start), risk=Risk.UNDEFINED)
            case ir.Size(operand) | ir.Length(operand):
                return node(Op.LENGTH, self._collection(operand))
            case ir.SizeOf(of):
                return constant(integer(domains.size(of)))
            case ir.Next(operand, type=ty.Order(name)):
                size = integer(domains.sizes[name])
                return node(Op.NEXT, go(operand), a=size, b=self.code.cut(EndOf(name)), risk=Risk.CUT)
            case ir.Previous(operand):
                return node(Op.PREVIOUS, go(operand), risk=Risk.UNDEFINED)
            case ir.Divide(sign, left, right):
                return node(Op.QUOTIENT if sign == "/" else Op.REMAINDER, go(left), go(right), risk=self._risk(expr))
            case ir.Interval(low, high):
                return node(Op.INTERVAL, go(low), go(high))
            case ir.Subsets(operand):
                return node(Op.SUBSETS, go(operand), a=ir.MAX_SUBSETS_OPERAND_SIZE, risk=Risk.UNDEFINED)
            case ir.First():
                return self._first(expr)
            case _:
                return self._with_names(expr)

    def junction(self, is_conjunction: bool, *items: Term) -> Term:
        needed = [item for item in items if item != self.code.constant(is_conjunction)]
        return needed[0] if len(needed) == 1 else self.code.node(Op.JUNCTION, *needed, a=is_conjunction)

    def literal(self, *items: Term, how: CollectionKind = CollectionKind.LIST) -> Term:
        if not items:
            return self.code.constant(self.values.runtime.list_of(()))
        return self.code.node(Op.LITERAL, *items, a=how)

    def _risk(self, expr: ir.Expr) -> Risk:
        return Risk.TOTAL if self.analysis.is_total_root(expr) else Risk.UNDEFINED

    def _read(self, name: str) -> Term:
        if name in self.analysis.variables:
            return self.code.name(Variable(name, self.is_old))
        codec = self.values.codec(next(each.type for each in self.instance.spec.constants if each.name == name))
        values = [codec.encode(world.constants[name]) for world in self.instance.valuations]
        if len({*values}) == 1:
            return self.code.constant(values[0])
        table = self.code.constant(self.values.runtime.list_of(values))
        return self.code.node(Op.AT, table, self.code.name(Variable(None)))

    def _binary(self, expr: ir.Binary) -> Term:
        node, left, right = self.code.node, expr.left, expr.right
        if expr.operator in _OF_VALUES:
            return node(_OF_VALUES[expr.operator], self.term(left), self.term(right))
        if expr.operator in _OF_SETS:
            op, variant = _OF_SETS[expr.operator]
            return node(op, self._collection(left), self._collection(right), a=variant)
        if expr.operator == "in":
            return node(Op.MEMBER, self.term(left), self._collection(right))
        if expr.operator == "=>":
            return node(Op.IF, self.term(left), self.term(right), self.code.constant(True))
        raise UnsupportedError(f"the evaluator does not support `{expr.operator}`")

    def _collection(self, expr: ir.Expr) -> Term:
        """The same as `term`, but a quorum becomes the set of its members."""
        if isinstance(expr.type, ty.Quorum):
            return self.code.node(Op.AT, self.code.constant(self.values.family(expr.type)), self.term(expr))
        return self.term(expr)

    def _place(self, whole: ty.Type, key: ir.Expr) -> tuple[Term, int]:
        """A key of a map or sequence as a number, and the number of the first key."""
        if not isinstance(whole, ty.Map):
            return self.term(key), 1
        if isinstance(whole.key, _SCALARS):
            first = self.values.domains.bounds(whole.key)[0] if isinstance(whole.key, ty.Range) else 0
            return self.term(key), integer(first)
        return self.code.cache_if_costly(
            self.code.node(Op.POSITION, self.term(key), a=self.values.domain(whole.key))
        ), 0

    def _short(self, sequence: Term, type_: ty.Type) -> Term:
        assert isinstance(type_, ty.Seq)
        if ty.is_unbounded_sequence(type_):
            return sequence
        failure, risk = UNDEFINED, Risk.UNDEFINED
        if isinstance(type_.index, ty.Order):
            failure, risk = self.code.cut(EndOf(type_.index.name)), Risk.CUT
        return self.code.node(
            Op.SHORT, sequence, a=integer(self.values.domains.max_length(type_)), b=failure, risk=risk
        )

    def _first(self, expr: ir.First) -> Term:
        spec = self.instance.spec
        for part in ty.types_in(expr.type, spec):
            is_sparse = isinstance(part, ty.Set) and isinstance(part.item, ty.Entry)
            keys = ty.types_in(part.key, spec) if isinstance(part, ty.Map) else ()
            if is_sparse or any(isinstance(each, ty.Set) for each in keys):
                raise UnsupportedError(
                    "the evaluator does not `choose` among maps that are sparse, or have sets as keys"
                )
        described = self.types.of(expr.type)
        return self.code.node(Op.FIRST, self.term(expr.operand), a=described.position, risk=Risk.UNDEFINED)

    # --- bound names --------------------------------------------------------------------------------

    def _with_names(self, expr: ir.Expr) -> Term:
        go, node, constant = self.term, self.code.node, self.code.constant
        match expr:
            case ir.Call(name, arguments):
                definition = self.analysis.definitions[name]
                if name not in self._definitions:
                    self._definitions[name] = go(definition.body)
                return self._let(self.names(definition.parameters), [*map(go, arguments)], self._definitions[name])
            case ir.LetIn(binder, value, body):
                return self._let(self.names([binder]), [go(value)], go(body))
            case ir.Quantified(kind, bound, where, body):
                usual = kind == "forall"
                inner = go(body) if where is None else node(Op.IF, go(where), go(body), constant(usual))
                for binder in reversed(bound):
                    inner = self.code.cache_if_costly(
                        self._loop(Op.EACH if inner.risk else Op.UNTIL, binder, inner, b=usual)
                    )
                return inner
            case ir.SetOf(bound, where, item):
                inner = self.junction(True, go(where), node(Op.YIELD, go(item)))
                for binder in reversed(bound):
                    inner = self._loop(Op.EACH, binder, inner)
                return node(Op.COLLECT, inner, a=CollectionKind.SET)
            case ir.MapOf(binder, body):
                return node(Op.COLLECT, self._loop(Op.EACH, replace(binder, domain=None), node(Op.YIELD, go(body))))
            case ir.Extreme(which, binder, where, key):
                found = self._loop(Op.EXTREME, binder, go(where), go(key), b=which == "max")
                return found._replace(risk=max(found.risk, Risk.UNDEFINED))
            case ir.Fold(_, bound, initial, where, body, chained):
                element, result = names = self.names(bound)
                inner = (go(body) if where is None else node(Op.IF, go(where), go(body), result)).with_bound(names)
                domain = self.domain(bound[0], in_order=True)
                return node(
                    Op.FOLD, domain, inner, go(initial), result.with_bound(names), a=element.register, b=chained
                )
            case ir.Closure(binder, successors):
                return self._loop(Op.CLOSURE, binder, go(successors))
            case ir.Recursive():
                return self._recursive(expr)
            case ir.Recur() if self._recursions:
                return self._recur(expr)
            case _:
                return self._network_term(expr)

    def names(self, bound: Sequence[ir.Binder]) -> list[Term]:
        return [self.code.name(binder.uid) for binder in bound]

    def domain(self, binder: ir.Binder, *, in_order: bool) -> Term:
        """The list of the values of a binder. Unless they are needed `in_order`, they can have any."""
        if binder.domain is None:
            return self.code.constant(self.values.domain(binder.type))
        items = self._collection(binder.domain)
        if not in_order or isinstance(binder.type, _SCALARS):
            return items
        return self.code.cache_if_costly(self.code.node(Op.ORDERED, items, a=self.types.of(binder.type).position))

    def _loop(self, op: Op, binder: ir.Binder, *parts: Term, b: int = 0) -> Term:
        """If several bounds cut the parts, the first one counts. Otherwise the order does not matter."""
        name = self.code.name(binder.uid)
        domain = self.domain(binder, in_order=any(part.risk is Risk.CUT for part in parts))
        return self.code.node(op, domain, *(part.with_bound([name]) for part in parts), a=name.register, b=b)

    def _let(self, names: Sequence[Term], values: Sequence[Term], body: Term) -> Term:
        if not names:
            return body
        return self.code.node(
            Op.LET, body.with_bound(names), *values, *(Term(name.operand) for name in names), a=len(names)
        )

    def _recursive(self, expr: ir.Recursive) -> Term:
        """The calls find the body through a register, because its position is known only afterwards."""
        self._recursions.append((expr, entry := self.code.name(object())))
        body = self.term(expr.body)
        self._recursions.pop()
        body = self.code.cache_if_costly(body._replace(reads=body.reads - {ANY_REGISTER}))
        self.code.registers[entry.register] = body.operand
        return self._let(self.names(expr.binders), [*map(self.term, expr.arguments)], body)

    def _recur(self, expr: ir.Recur) -> Term:
        (outer, entry), node, limit = self._recursions[-1], self.code.node, self.code.name(object())
        body = node(Op.JUMP, Term(entry.operand, frozenset([ANY_REGISTER])), risk=Risk.CUT)
        checked = node(Op.IF, node(Op.DECREASES, self.term(outer.measure), limit), body, body)
        call = self._let([*self.names(outer.binders), limit], [*map(self.term, (*expr.arguments, expr.limit))], checked)
        own = self.names([binder for part in subterms(outer) for binder in binders(part)])
        return node(Op.PRESERVING, call, *(Term(name.operand) for name in own))

    # --- networks -----------------------------------------------------------------------------------

    def _network_term(self, expr: ir.Expr) -> Term:
        go, node, number = self.term, self.code.node, self.values.kinds.index
        match expr:
            case ir.SentMatch(messages, fields):
                return self._match_term(go(messages), fields, any_one=True)
            case ir.InTransit(store, fields):
                bag = node(Op.QUEUED, go(store), a=number(expr.kind)) if isinstance(store.type, ty.Map) else go(store)
                return self._match_term(self.code.cache_if_costly(bag), fields, any_one=False)
            case ir.BagWith(whole, message):
                return node(Op.JOIN, go(whole), self.literal(go(message)), a=CollectionKind.BAG)
            case ir.BagWithAll(whole, messages):
                return node(Op.JOIN, go(whole), go(messages), a=CollectionKind.BAG)
            case ir.BagWithout(whole, message):
                return node(Op.WITHOUT_ONE, go(whole), go(message))
            case ir.BagItems(whole):
                return node(Op.JOIN, go(whole), self.literal(), a=CollectionKind.SET)
            case ir.Ahead(early, late):
                return node(Op.AHEAD, go(early), go(late), go(early.store), a=number(early.kind), b=number(late.kind))
            case ir.Positions(wanted):
                return node(Op.POSITIONS, go(wanted), go(wanted.store), a=number(wanted.kind))
            case ir.Heads(ir.Node(type=ty.Map(_, row)) as channels, kind, receiver):
                place, first = self._place(row, receiver)
                return node(Op.HEADS, go(channels), place, a=number(kind), b=first)
            case ir.Enqueue(queue, ir.Node(type=ty.Message(kind)) as message):
                queued = self.literal(self.code.constant(number(kind)), go(message))
                return node(Op.JOIN, go(queue), self.literal(queued))
            case ir.Dequeue(queue):
                return node(Op.DEQUEUE, go(queue))
            case ir.QueueLength(store):
                return node(Op.COUNT_MESSAGES, go(store), a=_maps_around(store.type))
            case ir.Empty():
                return self.literal()
            case _:
                raise UnsupportedError(f"the evaluator does not support `{type(expr).__name__}`")

    def _match_term(self, messages: Term, fields: Sequence[ir.Expr | None], *, any_one: bool) -> Term:
        given = {i: self.term(each) for i, each in enumerate(fields) if each is not None}
        return self.code.node(Op.MATCHING, *given.values(), messages, a=self.values.runtime.list_of(given), b=any_one)


def _maps_around(type_: ty.Type) -> int:
    return 1 + _maps_around(type_.value) if isinstance(type_, ty.Map) else 0
