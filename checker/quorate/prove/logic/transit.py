"""Translation of the operations on messages in transit. `queues` explains the values.

A message in the queue from `a` to `b` has this sender and this receiver. So a pattern that names them reads one queue.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial, reduce
from itertools import product
from typing import Literal, assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import subterms
from quorate.prove.logic import terms as t
from quorate.prove.logic.queues import ONE, ZERO, BagV, Lane, QueuedCopy, QueueV, copies_in_lane, is_older, number_if
from quorate.prove.logic.symbols import Element
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import (
    MapV,
    NotInLogic,
    RecordV,
    SetV,
    Signature,
    SymbolicValue,
    ValuePattern,
    add_shape_totals,
    as_term,
)
from quorate.support.frozen import frozen_by_identity

type _Fields = Mapping[str, SymbolicValue]
type _Kind = Literal["forall", "exists"]
_ENDPOINT_FIELDS = ("from", "to")


@frozen_by_identity
class _Link:
    """The queue for each value of the variables for which `exists` is true."""

    variables: tuple[Term, ...]
    exists: Term
    queue: QueueV[SymbolicValue]


def queue_pattern_of(domain: ir.Expr | None) -> ir.InTransit | None:
    """The pattern, if this is a set of messages in queues, or of their positions."""
    match domain:
        case ir.BagItems(ir.InTransit(ir.Node(type=ty.Map())) as pattern) | ir.Positions(pattern):
            return pattern
        case _:
            return None


class TransitTranslator:
    """Translates operations in one environment. Raises NotInLogic if the spec has an abstract network."""

    def __init__(self, signature: Signature, operand: Callable[[ir.Expr], SymbolicValue]) -> None:
        if signature.spec.has_abstract_network:
            raise NotInLogic("this proof does not support the messages in transit in a bag or a queue")
        self.signature, self._operand = signature, operand

    def value(self, expr: ir.OfTransit) -> SymbolicValue:
        match expr:
            case ir.Empty(type=ty.Queue(kinds)):
                return QueueV(dict.fromkeys(kinds, Lane()))
            case ir.Empty():
                return BagV(lambda _: t.FALSE, lambda _, __: ZERO)
            case ir.BagWith(bag, message):
                one = SetV(
                    self._equality_test(message), members=lambda: iter([ValuePattern((), self._operand(message))])
                )
                return self._bag_value(bag).with_one_of_each(one, one.contains)
            case ir.BagWithAll(bag, messages):
                new = self._operand(messages)
                assert isinstance(new, SetV)
                return self._bag_value(bag).with_one_of_each(new, new.contains)
            case ir.BagWithout(bag, message):
                return self._bag_value(bag).without_one_of_each(self._equality_test(message))
            case ir.BagItems(ir.InTransit() as pattern):
                sources = _added_sets(self._operand(pattern.store))
                return SetV(partial(self._contains, pattern), sources=sources)
            case ir.BagItems(bag):
                stored = self._bag_value(bag)
                return SetV(stored.contains, sources=_added_sets(stored))
            case ir.Enqueue(queue, message):
                return self._queue_value(queue).with_message_appended(ty.show(message.type), self._operand(message))
            case ir.Dequeue(queue):
                whole = self._queue_value(queue)
                return replace(
                    whole, lanes={k: x.without_first(_starts_with_kind(whole, k)) for k, x in whole.lanes.items()}
                )
            case ir.Heads():
                return SetV(partial(self._is_head, expr))
            case ir.QueueLength(ir.InTransit() as pattern):
                return self.sum_over_copies(pattern, lambda _: ONE)
            case ir.Ahead(first, second):
                return self._translate_ahead(first, second)
            case ir.Positions():
                return SetV(lambda i: self.quantify_over_queues("exists", expr, lambda j: t.eq(as_term(i), as_term(j))))
            case ir.InTransit() | ir.QueueLength():
                raise NotInLogic("proofs for every size do not support a limit on the messages in transit")
            case _:
                assert_never(expr)

    def _bag_value(self, expr: ir.Expr) -> BagV[SymbolicValue]:
        return _as_bag(self._operand(expr))

    def _queue_value(self, expr: ir.Expr, *keys: SymbolicValue) -> QueueV[SymbolicValue]:
        return _as_queue(self._operand(expr), *keys)

    def _equality_test(self, message: ir.Expr) -> Callable[[SymbolicValue], Term]:
        value = self._operand(message)
        return lambda other: self.signature.equal(message.type, other, value)

    # --- patterns

    def _given_fields(self, pattern: ir.InTransit) -> _Fields:
        pairs = zip(self.signature.messages[pattern.kind], pattern.fields, strict=True)
        return {name: self._operand(field) for (name, _), field in pairs if field is not None}

    def _match_formula(self, kind: str, given: _Fields, message: SymbolicValue) -> Term:
        types = dict(self.signature.messages[kind])
        return t.and_(*(self.signature.equal(types[name], _fields(message)[name], x) for name, x in given.items()))

    def _field_patterns(self, type_: ty.Type, given: SymbolicValue | None, is_wide: bool = False) -> list[ValuePattern]:
        """The patterns for the values of a field."""
        if given is None and isinstance(type_, ty.Sort) and type_.name in self.signature.spec.fixed_sizes:
            given = t.app(Element(0, type_), (), type_)
        if given is not None:
            return [ValuePattern((), given)]
        return [self.signature.row_pattern(type_)] if is_wide else self.signature.shapes(type_)

    def _matching_links(self, channels: ir.Expr, given: _Fields) -> Iterator[_Link]:
        """The queues that can have a message with these fields."""
        assert isinstance(channels.type, ty.Map) and isinstance(channels.type.value, ty.Map)
        types = channels.type.key, channels.type.value.key
        for a, b in product(*map(self._field_patterns, types, map(given.get, _ENDPOINT_FIELDS))):
            exists = t.and_(*map(self.signature.within_ranges_formula, types, (a.value, b.value)))
            yield _Link(a.variables + b.variables, exists, self._queue_value(channels, a.value, b.value))

    def _matching_copies(
        self, link: _Link, kind: str, given: _Fields
    ) -> Iterator[tuple[QueuedCopy[SymbolicValue], Term]]:
        """The messages of a kind in a queue, each with the condition that it has these fields."""
        for copy in copies_in_lane(self.signature, link.queue, kind):
            yield copy, t.and_(link.exists, self._match_formula(kind, given, copy.message))

    # --- formulas

    def quantify_over_queues(self, kind: _Kind, domain: ir.Expr, body: Callable[[SymbolicValue], Term]) -> Term:
        """A quantifier over messages in queues, or over their positions.

        Its variables are places of messages, not fields.
        """
        pattern, is_position = queue_pattern_of(domain), isinstance(domain, ir.Positions)
        assert pattern is not None
        return self._quantify_over_copies(
            kind, pattern, self._given_fields(pattern), lambda c: body(c.position if is_position else c.message)
        )

    def _quantify_over_copies(
        self, kind: _Kind, pattern: ir.InTransit, given: _Fields, body: Callable[[QueuedCopy[SymbolicValue]], Term]
    ) -> Term:
        found = []
        for link in self._matching_links(pattern.store, given):
            for copy, matches in self._matching_copies(link, pattern.kind, given):
                claim = body(copy)
                present = copy.presence_condition(matches, claim)
                found.append(
                    _make_guarded_quantifier(kind, link.variables + copy.variables, t.and_(present, matches), claim)
                )
        return t.or_(*found) if kind == "exists" else t.and_(*found)

    def _contains(self, pattern: ir.InTransit, message: SymbolicValue) -> Term:
        matches = self._match_formula(pattern.kind, self._given_fields(pattern), message)
        if isinstance(pattern.store.type, ty.Bag):
            return t.and_(self._bag_value(pattern.store).contains(message), matches)
        return self._quantify_over_copies("exists", pattern, _fields(message), lambda _: matches)

    def _is_head(self, expr: ir.Heads, message: SymbolicValue) -> Term:
        (link,) = self._matching_links(expr.channels, {**_fields(message), "to": self._operand(expr.receiver)})
        leads = _starts_with_kind(link.queue, expr.kind)
        lane = link.queue.lanes[expr.kind]
        firsts = [(lane.is_first_added(i), each.message) for i, each in enumerate(lane.added)]
        if link.queue.store is not None:
            is_stored = t.le(lane.first_number, lane.stored) if firsts else t.TRUE
            firsts.append((is_stored, self.signature.queued_message(link.queue, expr.kind, lane.first_number)))
        matches = (t.and_(is_first, self._match_formula(expr.kind, _fields(x), message)) for is_first, x in firsts)
        return t.and_(link.exists, leads, t.or_(*matches))

    def _translate_ahead(self, first: ir.InTransit, second: ir.InTransit) -> Term:
        early, late, found = self._given_fields(first), self._given_fields(second), []
        for link in self._matching_links(first.store, {**late, **early}):
            pairs = product(
                self._matching_copies(link, first.kind, early), self._matching_copies(link, second.kind, late)
            )
            for (a, is_first), (b, is_second) in pairs:
                before = a.is_ahead_of(b)
                both = t.and_(
                    a.presence_condition(is_first, before), is_first, b.presence_condition(is_second, before), is_second
                )
                found.append(
                    _make_guarded_quantifier("exists", link.variables + a.variables + b.variables, both, before)
                )
        return t.or_(*found)

    # --- numbers

    def sum_over_copies(self, pattern: ir.InTransit, number: Callable[[SymbolicValue], Term]) -> Term:
        """The sum of a number over all copies of the messages of a pattern."""
        given, layout = self._given_fields(pattern), dict(self.signature.messages[pattern.kind])
        if isinstance(pattern.store.type, ty.Map):
            data = {name: value for name, value in given.items() if name not in _ENDPOINT_FIELDS}

            def term(message: SymbolicValue) -> Term:
                return number_if(self._match_formula(pattern.kind, data, message), number(message))

            return add_shape_totals(
                [self._sum_in_link(x, pattern.kind, term) for x in self._matching_links(pattern.store, given)]
            )
        bag, totals = self._bag_value(pattern.store), []
        is_wide = self.signature.is_wide(ty.Message(pattern.kind))
        for shapes in product(
            *(self._field_patterns(type_, given.get(name), is_wide) for name, type_ in layout.items())
        ):
            message = RecordV({name: shape.value for name, shape in zip(layout, shapes, strict=True)})
            each = number_if(t.and_(*(s.condition for s in shapes)), bag.times(message, number(message)))
            totals.append(t.total(tuple(v for s in shapes for v in s.variables), each))
        return add_shape_totals(totals)

    def _sum_in_link(self, link: _Link, kind: str, term: Callable[[SymbolicValue], Term]) -> Term:
        """The sum over the stored messages, which a step seldom changes, and then the difference that it makes."""
        lane, i, found = link.queue.lanes[kind], self.signature.fresh_variable(t.INT), ZERO

        def summed(condition: Term, number: Term, *more: Term) -> Term:
            where = t.and_(link.exists, condition)
            return t.total(*_eliminate_fixed_variables((*link.variables, *more), where, number_if(where, number)))

        if link.queue.store is not None:
            each = term(self.signature.queued_message(link.queue, kind, i))
            is_stored = t.and_(t.le(ONE, i), t.le(i, lane.stored))
            found = summed(t.TRUE, lane.stored) if each == ONE else summed(is_stored, each, i)
            for number, is_taken in enumerate(lane.taken, start=1):
                head = term(self.signature.queued_message(link.queue, kind, t.integer(number)))
                found = t.arithmetic("sub", found, summed(is_taken, head))
        return reduce(partial(t.arithmetic, "add"), (summed(x.present, term(x.message)) for x in lane.added), found)


def translate_forall_send(
    signature: Signature, loop: ir.Fold, sent_for: Callable[[SymbolicValue], SymbolicValue]
) -> SymbolicValue:
    """The bag or the queues after `forall x in D: send …`. Only one choice of `x` can affect a message or a queue."""
    field = _field_of_bound_name(signature, loop)
    if isinstance(loop.type, ty.Map):
        return MapV(lambda a: MapV(lambda b: _as_queue(sent_for(a if field == "from" else b), a, b)))

    def bag(message: SymbolicValue) -> BagV[SymbolicValue]:
        return _as_bag(sent_for(_fields(message)[field]))

    return BagV(lambda m: bag(m).contains(m), lambda m, n: bag(m).times(m, n))


def repeating_loops(loop: ir.Fold) -> list[ir.Fold]:
    """The nested loops of a `forall` whose choices each add one message to a bag, if two of these can be equal."""
    loops = [loop]
    while isinstance(inner := loops[-1].body, ir.Fold):
        loops.append(inner)
    if not isinstance(inner, ir.BagWith) or not isinstance(inner.message, ir.Construct):
        return []
    fields = {field.uid for field in inner.message.fields if isinstance(field, ir.Local)}
    return [] if all(each.binders[0].uid in fields for each in loops) else loops


def _field_of_bound_name(signature: Signature, loop: ir.Fold) -> str:
    """The field of the message that is the bound name. Raises NotInLogic if this name or a later one has none."""
    if isinstance(loop.body, ir.Fold):
        _field_of_bound_name(signature, loop.body)
    name, is_bag = loop.binders[0], isinstance(loop.type, ty.Bag)
    for part in subterms(loop.body):
        match part:
            case ir.Enqueue(_, m) | ir.BagWith(_, m) | ir.BagWithAll(_, ir.SetOf(item=m)):
                assert isinstance(m, ir.Construct)
                for (field, _), x in zip(signature.messages[ty.show(m.type)], m.fields, strict=True):
                    if isinstance(x, ir.Local) and x.uid == name.uid and (is_bag or field in _ENDPOINT_FIELDS):
                        return field
    needed = "a field of the same type" if is_bag else "the sender or the receiver"
    raise NotInLogic(f"proofs on the declared network need each name of this `forall` to be from a set, and {needed}")


def _added_sets(store: SymbolicValue) -> tuple[SetV, ...]:
    return tuple(each for each in store.added if isinstance(each, SetV)) if isinstance(store, BagV) else ()


def _as_bag(value: SymbolicValue) -> BagV[SymbolicValue]:
    assert isinstance(value, BagV)
    return value


def _as_queue(value: SymbolicValue, *keys: SymbolicValue) -> QueueV[SymbolicValue]:
    for key in keys:
        assert isinstance(value, MapV)
        value = value.at(key)
    assert isinstance(value, QueueV)
    return value


def _fields(message: SymbolicValue) -> _Fields:
    assert isinstance(message, RecordV)
    return message.fields


def _starts_with_kind(queue: QueueV[SymbolicValue], kind: str) -> Term:
    """Whether the queue begins with a message of this kind."""
    has = {other: t.le(lane.first_number, lane.stored) for other, lane in queue.lanes.items()}
    stored_first = t.FALSE
    if queue.store is not None:
        ages = {other: queue.age(other, lane.first_number) for other, lane in queue.lanes.items()}
        others = (t.implies(has[x], is_older(kind, ages[kind], x, ages[x])) for x in has if x != kind)
        stored_first = t.and_(has[kind], *others)
    rivals = [(other, x) for other, lane in queue.lanes.items() if other != kind for x in lane.added]
    added_first = (
        t.and_(own.present, *(t.implies(x.present, is_older(kind, own.age, other, x.age)) for other, x in rivals))
        for own in queue.lanes[kind].added
    )
    return t.or_(stored_first, t.and_(t.not_(t.or_(*has.values())), t.or_(*added_first)))


def _make_guarded_quantifier(kind: _Kind, variables: Sequence[Term], where: Term, claim: Term) -> Term:
    if kind == "forall":
        return t.forall(*_eliminate_fixed_variables(variables, where, t.implies(where, claim)))
    return t.exists(*_eliminate_fixed_variables(variables, both := t.and_(where, claim), both))


def _eliminate_fixed_variables(variables: Sequence[Term], where: Term, body: Term) -> tuple[tuple[Term, ...], Term]:
    """The variables and a body that only matters `where` a conjunction is true, without those that it fixes."""
    equations = (x.args for x in (where.args if where.op == "and" else (where,)) if x.op == "eq")
    for v, value in (pair for a, b in equations for pair in ((a, b), (b, a))):
        if v in variables and v.name not in value.free and not value.quantified:
            rest = [other for other in variables if other != v]
            return _eliminate_fixed_variables(rest, *(t.substitute(x, {v.name: value}) for x in (where, body)))
    return tuple(variables), body
